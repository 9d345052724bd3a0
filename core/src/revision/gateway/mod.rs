//! etcd's JSON gateway, as request and response bodies ([`Store::serve`](super::Store::serve)) and as an HTTP server
//! without sockets ([`Gateway`]). [`HttpClient`] is the client's side. With the feature `grpc`, both also speak gRPC.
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
//! With authentication on, profiles from `v3_6` need a token for the member list, the status and the alarm list, and
//! root to change an alarm. Earlier ones need neither, like etcd 3.4.23 and 3.5.16, although 3.5.33 needs both. From
//! `v3_6`, unknown enum names in JSON are ignored. A proxy refuses them, and unknown sort options, in key and watch
//! requests.

mod about;
mod accounts;
mod client;
mod fields;
mod fragments;
mod front;
#[cfg(feature = "grpc")]
pub mod grpc;
mod http;
mod layers;
mod limits;
mod serve;
mod server;
mod service;
mod sockets;
mod standalone;
mod status;
mod text;
mod upstream;

pub use super::document::InvalidMessage;
pub use about::About;
pub use accounts::Accounts;
pub use client::{HttpClient, HttpFailure, HttpRequest};
pub use front::{Front, FrontOutput};
pub use server::Gateway;
pub use sockets::{LinkId, Output};
pub use text::Served;
