//! etcd's client-side recipes, without IO: sessions that keep a lease alive, locks, elections, retried transactions
//! (STM) and watches that survive reconnects.
//!
//! Each recipe is a machine that emits requests and is given their responses. Keys and requests match those of etcd's
//! Go client (`client/v3/concurrency`), so a [`Mutex`] and `etcdctl lock` wait in the same queue.
//!
//! # Contract
//!
//! Call `poll` until it returns `None`, and handle each [`Output`]. Send each [`Call`] to etcd, through its gateway
//! ([`Request::path`](crate::revision::Request::path)) or otherwise, and pass the result to `answer`. Times are
//! milliseconds of any monotonic clock. Call `tick` at `next_tick_ms`, and before anything else after a long pause.
//! [`Client`] wraps any recipe, so that one loop can drive them all.
//!
//! A driver that cannot send [`Output::RequestProgress`] may ignore it; the watch is then reopened. After
//! [`Output::Failed`], a recipe can be started again.
//!
//! # Retries
//!
//! A request without a response is resent after 50 ms, backing off to 2 s, but an [`Stm`] commit ends with
//! [`Output::Unknown`]. As in the Go client, transient errors such as `no leader` are retried too. So are rejected auth
//! tokens: get a new one while `needs_token` is true. Any other error fails the recipe, except that a session retries
//! until its lease expires.
//!
//! # Leases
//!
//! Give each lock or candidate its own [`Session`]. With a shared lease, a delayed duplicate request can recreate a
//! released key until the lease ends. A recipe deletes only the key that it created, and leaves the queue when it
//! fails.
//!
//! # Watches
//!
//! A [`WatchTracker`] lists its keys again after a compaction, unless progress notifications covered it and one read
//! confirms them. It also does so if the server is behind or is another cluster, and emits [`Output::Restarted`] if
//! revisions have started over. After each reconnect, a read checks that the store still has what was reported, and the
//! keys are listed again if not. It trusts a progress notification only the second time, because etcd before 3.4.25 and
//! 3.5.8 can send one ahead of events.

// This folder has the recipes, which only make calls and watches, and know no members. It may import `api` and `store`.

mod any;
mod cache;
mod call;
mod election;
mod history;
mod mutex;
mod output;
mod queue;
mod session;
mod snowflake;
mod stm;
mod stm_ranges;
pub(super) mod tracker;
mod watchdog;
mod worker;

pub use super::api::message::LeaderKey;
pub use any::Client;
pub use cache::{CacheConfig, WatchCache};
pub use call::{Call, CallFailure};
pub use election::{Election, Observer};
pub use mutex::{Fence, Mutex, StaleToken};
pub use output::{EndReason, Failure, HAS_LEADER, Output, RelistReason};
pub use session::{Session, SessionConfig};
pub use snowflake::{IdError, Snowflake, SnowflakeConfig, WhenBehind};
pub use stm::{Isolation, Read, Stm};
pub use tracker::{TrackerConfig, WatchTracker};
pub use worker::Worker;
