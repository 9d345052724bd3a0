//! etcd's client-side recipes, without IO: sessions that keep a lease alive, locks, elections, retried transactions
//! (STM) and watches that survive reconnects.
//!
//! Each recipe is a machine that emits requests and is given their responses. Keys and requests match those of etcd's
//! Go client (`client/v3/concurrency`), so a [`Mutex`] and `etcdctl lock` wait in the same queue.
//!
//! # Contract
//!
//! Call `poll` until it returns `None`, and handle each [`Output`]. Send each [`Call`] to etcd, through its gateway
//! ([`Request::path`](super::Request::path)) or otherwise, and pass the result to `answer`. Times are milliseconds of
//! any monotonic clock. Call `tick` at `next_tick_ms`, and before anything else after a long pause. [`Client`] wraps
//! any recipe, so that one loop can drive them all.

mod any;
mod cache;
mod call;
mod election;
mod mutex;
mod output;
mod queue;
mod session;
mod snowflake;
mod stm;
mod stm_ranges;
mod tracker;
mod watchdog;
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
