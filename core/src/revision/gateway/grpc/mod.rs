//! etcd's gRPC API, without IO and without HTTP/2.
//!
//! A server treats each gRPC call as a connection of its own, on which the driver's HTTP/2 library sends [`Frame`]s.
//! [`Gateway`](super::Gateway) and [`Front`](super::Front) recognize such a connection by its first byte, so they need
//! no other inputs. The crate `quorate-http2` is such a driver. For a client, see
//! [`HttpClient::for_grpc`](super::HttpClient::for_grpc).
//!
//! ```
//! use quorate::revision::gateway::grpc::{Frame, FrameDecoder};
//! use quorate::revision::gateway::{Gateway, Output};
//! use quorate::revision::{Config, Store};
//!
//! let mut gateway = Gateway::of_store(Store::new(Config::default()), "http://127.0.0.1:2379");
//! let (call, mut bytes) = (gateway.accept(), Vec::new());
//! Frame::Head("/etcdserverpb.KV/Put").encode(&mut bytes);
//! Frame::Data(b"\0\0\0\0\x05\x0a\x03foo").encode(&mut bytes);
//! gateway.received(call, &bytes, 0);
//!
//! let Some(Output::Send { bytes, .. }) = gateway.poll() else { panic!("expected a response") };
//! let mut frames = FrameDecoder::default();
//! frames.feed(&bytes);
//! assert!(matches!(frames.poll(), Some(Frame::Data(_))));
//! assert_eq!(frames.poll(), Some(Frame::Status { code: 0, message: "" }));
//! ```
//!
//! # Edge cases
//!
//! - A paused watch stream holds back only events. 64 MiB of other messages end it with `Unavailable`.
//! - An empty `range_end` that is encoded means one key, as in etcd 3.7 and at a proxy. With profiles up to `v3_6`, a
//!   read continues from that key, and needs permission for that whole range.
//! - A snapshot is the store's own, padded and with a SHA-256. A proxy passes on its member's.

// Design decisions:
// - A gRPC call reaches a server as a connection of its own, with frames. So a gateway, a world and their bindings have
//   no further inputs, and scripts record calls like any other bytes.
// - The messages are declared in Rust, so no build needs `protoc` or a derive macro. Those of Auth, Cluster,
//   Maintenance, Lock and Election are converted to the gateway's JSON, which the proxy forwards.

pub(super) mod client;
mod empty_end;
mod frame;
mod gzip;
mod messages;
mod methods;
mod schema;
pub(super) mod server;
mod transcoding;
mod wire;

pub use frame::{Frame, FrameDecoder, METADATA};
