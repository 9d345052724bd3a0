//! etcd's history of every key: a store that remembers each version, tells what changes, and forgets when told to.
//!
//! Every write makes a new revision, a number that only grows. A read may ask for any revision that is not forgotten, and a watch may begin
//! at one, so that nobody misses a change. [`Store`] is the state machine behind etcd's API without the server: requests and answers have
//! etcd's names, fields and texts, and with the feature `serde` the JSON of its gateway. With the feature `gateway` it also answers as that
//! does: [`Store::serve`].
//!
//! # Contract
//!
//! A [`Store`] is a plain value. Requests are methods, and answer at once. What watches are told, and which leases have ended, is drained
//! with [`Store::poll`] until it returns `None`. Time comes in as milliseconds of any clock that does not go back, and matters to leases and
//! progress alone: [`Store::tick`] it, and revoke the leases that have ended. The same requests in the same order give the same state, answers
//! and [hash](Store::state_hash) everywhere, so that a Raft group can [apply](Store::apply) them on each of its members.
//!
//! ```
//! use quorate::revision::{Config, Output, PutRequest, RangeRequest, Store, WatchCreateRequest, prefix_end};
//!
//! let mut store = Store::new(Config::default());                                                  // 1. make it
//! let put = |value: &str| PutRequest { key: b"queue/1".into(), value: value.into(), ..PutRequest::default() };
//! assert_eq!(store.put(&put("a"))?.header.revision, 2);                                           // 2. ask it for things
//! assert_eq!(store.put(&put("b"))?.header.revision, 3);
//!
//! let past = RangeRequest { key: b"queue/1".into(), revision: 2, ..RangeRequest::default() };
//! assert_eq!(*store.range(&past)?.kvs[0].value, *b"a");                                            // as it was
//!
//! let all = WatchCreateRequest { key: b"queue/".into(), range_end: prefix_end(b"queue/"), start_revision: 2, ..Default::default() };
//! store.watch(1, &all);
//! let mut seen = Vec::new();
//! while let Some(output) = store.poll() {                                                          // 3. do what it says
//!     if let Output::News { response, .. } = output {
//!         seen.extend(response.events.into_iter().map(|event| event.kv.mod_revision));
//!     }
//! }
//! assert_eq!(seen, [2, 3]);                                                                        // from the past on
//! # Ok::<(), quorate::revision::Error>(())
//! ```
//!
//! What clients of etcd do with it, from locks to watches that miss nothing, is [`client`].
//!
//! # What it does not do
//!
//! It keeps no file and replicates nothing: [`Store::snapshot`] gives it out whole, and [`raft`](crate::raft) orders commands. It does not
//! count its size against a quota.

mod auth;
pub mod client;
mod config;
mod error;
#[cfg(feature = "gateway")]
pub mod gateway;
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
pub mod proxy;
mod range;
mod read;
mod request;
mod slab;
mod snapshot;
mod store;
mod stream;
mod tally;
mod txn;
mod watch;
mod watching;

pub use auth::{Auth, AuthError, PermissionType};
pub use config::{Config, Profile};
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
pub use range::prefix_end;
pub use request::{Request, Response};
pub use snapshot::InvalidSnapshot;
pub use store::Store;
pub use stream::{Ask, Reply};
pub use watch::StreamId;
