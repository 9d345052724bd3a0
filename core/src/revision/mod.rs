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

// Design decisions:
// - Each version of a key has a fixed index, and a log lists the indices in order. Watches are cursors into that log. A
//   key caches the fact that no watch covers it.
// - A version points to its predecessor and to an older one (Myers' jump pointers), so any revision is found in few
//   steps.
// - The key index is a B+ tree that counts live keys per revision. A page's `count` needs no scan.
// - Compaction visits each change once, and can stop anywhere.
// - Answers share keys and values with the store. Arenas would make puts 10 to 30% faster and compaction twice as fast,
//   but repeated range reads three times as slow.
// - A client's cache is a store too. All clients share one `Output`, so one driver loop serves them.

mod apply;
mod auth;
pub mod client;
pub mod cluster;
mod config;
#[cfg(feature = "gateway")]
mod document;
mod error;
#[cfg(feature = "gateway")]
pub mod gateway;
#[cfg(test)]
mod growth_tests;
mod hash;
mod history;
mod index;
#[cfg(feature = "serde")]
mod json;
mod lease;
mod message;
mod mirror;
mod namespace;
mod order;
mod output;
mod profile;
pub mod proxy;
mod range;
mod read;
mod request;
mod retry;
mod slab;
mod snapshot;
mod store;
mod stream;
mod tally;
mod txn;
mod watch;
mod watch_delivery;

pub use auth::{Auth, AuthError, PermissionType};
pub use config::Config;
pub use error::{Error, ErrorClass};
#[cfg(feature = "gateway")]
pub use gateway::{InvalidMessage, Served};
pub use message::{
    CompactionRequest, CompactionResponse, Compare, CompareResult, CompareTarget, DeleteRangeRequest,
    DeleteRangeResponse, Event, EventType, HashKvRequest, HashKvResponse, KeyValue, LeaseGrantRequest,
    LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest, LeaseLeasesResponse,
    LeaseRevokeRequest, LeaseRevokeResponse, LeaseStatus, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, PutRequest,
    PutResponse, RangeRequest, RangeResponse, RequestOp, ResponseHeader, ResponseOp, SortOrder, SortTarget, TxnRequest,
    TxnResponse, WatchCreateRequest, WatchFilter, WatchResponse,
};
pub use namespace::Namespace;
pub use output::Output;
pub use profile::Profile;
pub use range::prefix_end;
pub use request::{Request, Response};
pub use snapshot::InvalidSnapshot;
pub use store::Store;
pub use stream::StreamId;
pub use stream::{Ask, Reply};
