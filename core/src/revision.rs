//! etcd's multi-version key-value store (MVCC), with transactions, watches, leases and compaction.
//!
//! Every write creates a new revision, a number that only increases. Reads and watches can start at any revision that
//! has not been compacted, so a client need not miss a change. [`Store`] is the state machine behind etcd's API,
//! without the server. Requests, responses and errors have etcd's names, fields and texts. With the feature `serde`
//! they serialize to the JSON of etcd's gateway, and with the feature `gateway` [`Store::serve`] handles gateway
//! requests.
//!
//! # Contract
//!
//! A [`Store`] is a plain value. Each request is a method that returns its response immediately. Call [`Store::poll`]
//! until it returns `None` to get watch responses and expired leases. Times are milliseconds of any monotonic clock,
//! and affect only leases and progress notifications: call [`Store::tick`], and revoke the leases that it reports as
//! expired. The same requests in the same order produce the same state, responses and [hash](Store::state_hash)
//! everywhere, so a Raft group can [apply](Store::apply) them on each member.
//!
//! ```
//! use quorate::revision::{Config, Output, PutRequest, RangeRequest, Store, WatchCreateRequest, prefix_end};
//!
//! let mut store = Store::new(Config::default());
//! let put = |value: &str| PutRequest { key: b"queue/1".into(), value: value.into(), ..PutRequest::default() };
//! assert_eq!(store.put(&put("a"))?.header.revision, 2);
//! assert_eq!(store.put(&put("b"))?.header.revision, 3);
//!
//! // Read an old revision.
//! let past = RangeRequest { key: b"queue/1".into(), revision: 2, ..RangeRequest::default() };
//! assert_eq!(*store.range(&past)?.kvs[0].value, *b"a");
//!
//! // Watch a prefix, starting in the past.
//! let (key, range_end) = (b"queue/".to_vec(), prefix_end(b"queue/"));
//! let all = WatchCreateRequest { key, range_end, start_revision: 2, ..Default::default() };
//! store.watch(1, &all);
//! let mut seen = Vec::new();
//! while let Some(output) = store.poll() {
//!     if let Output::News { response, .. } = output {
//!         seen.extend(response.events.into_iter().map(|event| event.kv.mod_revision));
//!     }
//! }
//! assert_eq!(seen, [2, 3]);
//! # Ok::<(), quorate::revision::Error>(())
//! ```
//!
//! [`client`] has the client-side recipes, such as locks, elections and watches that survive reconnects. [`cluster`]
//! runs them, and plain requests, against the members of a real cluster.
//!
//! # What it does not do
//!
//! The store writes no files and replicates nothing: [`Store::snapshot`] serializes it, and [`raft`](crate::raft)
//! orders commands. It enforces no storage quota.
//!
//! # Cost of watches
//!
//! Idle watches cost almost nothing. A watch that catches up visits only its own keys and changes if they number at
//! most 4,096, and otherwise searches all changes since its revision.

// This file has only the public names, which releases have fixed. The code is in `etcd`.

pub use crate::etcd::api::*;
pub use crate::etcd::store::*;
#[cfg(feature = "gateway")]
pub use crate::etcd::wire::text::Served;
pub use crate::etcd::{client as cluster, proxy, recipes as client};

#[cfg(feature = "gateway")]
pub mod gateway {
    //! etcd's JSON gateway, as request and response bodies ([`Store::serve`](super::Store::serve)) and as an HTTP
    //! server without sockets ([`Gateway`]). [`HttpClient`] is the client's side. With the feature `grpc`, both also
    //! speak gRPC.
    //!
    //! ```
    //! use quorate::revision::gateway::{Gateway, Output};
    //! use quorate::revision::{Config, Store};
    //!
    //! let mut gateway = Gateway::of_store(Store::new(Config::default()), "http://127.0.0.1:2379");
    //! let link = gateway.accept(); // a client has connected
    //! gateway.received(link, b"POST /v3/kv/put HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"Zm9v\"}", 0);
    //! let Some(Output::Send { bytes, .. }) = gateway.poll() else { panic!("expected a response") };
    //! assert!(bytes.starts_with(b"HTTP/1.1 200 OK\r\n") && bytes.ends_with(br#"{"header":{"revision":"2"}}"#));
    //! ```
    //!
    //! # Status and metrics
    //!
    //! For a store, sizes are estimates of its snapshot, Raft indexes are the revision, and `hash` covers the keys.
    //! `/livez` and `/readyz` pass while there is a leader. `/metrics` has four gauges: the revision, the compacted
    //! revision, `has_leader` and `is_leader`.
    //!
    //! # Profiles
    //!
    //! With authentication on, profiles from `v3_6` need a token for the member list, the status and the alarm list,
    //! and root to change an alarm. Earlier ones need neither, like etcd 3.4.23 and 3.5.16, although 3.5.33 needs both.
    //! From `v3_6`, unknown enum names in JSON are ignored. A proxy refuses them, and unknown sort options, in key and
    //! watch requests.

    #[doc(no_inline)]
    pub use super::{InvalidMessage, Served};
    pub use crate::etcd::client::http::{HttpClient, HttpFailure, HttpRequest};
    #[cfg(feature = "grpc")]
    pub use crate::etcd::server::PasswordFilter;
    pub use crate::etcd::server::{About, Accounts, Admission, Front, FrontOutput, Gateway, Refusal};
    pub use crate::etcd::wire::sockets::{LinkId, Output};

    #[cfg(feature = "grpc")]
    pub mod grpc {
        //! etcd's gRPC API, without IO and without HTTP/2.
        //!
        //! A server treats each gRPC call as a connection of its own, on which the driver's HTTP/2 library sends
        //! [`Frame`]s. [`Gateway`](super::Gateway) and [`Front`](super::Front) recognize such a connection by its first
        //! byte, so they need no other inputs. The crate `quorate-http2` is such a driver. For a client, see
        //! [`HttpClient`](super::HttpClient).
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
        //! - An empty `range_end` that is encoded means one key, as in etcd 3.7 and at a proxy. With profiles up to
        //!   `v3_6`, a read continues from that key, and needs permission for that whole range.
        //! - A snapshot is the store's own, padded and with a SHA-256. A proxy passes on its member's.

        pub use crate::etcd::wire::grpc::frame::{Frame, FrameDecoder, METADATA};
    }
}
