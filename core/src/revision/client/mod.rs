//! What clients of etcd do, without the connections: leases that are kept alive, locks, elections, transactions that are tried again, and
//! watches that miss nothing.
//!
//! Each is a machine that says which requests to send, and is told their answers. Keys and requests are those of etcd's Go client
//! (`client/v3/concurrency`), so that a lock of ours and one of `etcdctl lock` stand in one queue.
//!
//! # Contract
//!
//! Drain `poll` until it returns `None`, and do what the [`Output`]s say. Send each [`Call`] to etcd, by its gateway
//! ([`Request::path`](super::Request::path)) or otherwise, and hand what came of it to `answer`. Time is milliseconds of any clock that does
//! not go back; call `tick` at `next_tick_ms`, and first of all after a long sleep. [`Client`] is any of them, for one loop that drives them all.

mod any;
mod cache;
mod call;
mod election;
mod mutex;
mod output;
mod queue;
mod session;
mod silence;
mod snowflake;
mod stm;
mod stm_ranges;
mod tracker;
mod worker;

pub use super::message::LeaderKey;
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
