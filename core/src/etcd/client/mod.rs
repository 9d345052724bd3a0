//! A client of a whole etcd cluster, without IO. It chooses the member, checks its health, logs in, enforces deadlines
//! and retries. The [recipes](super::recipes), such as locks and watches, run on it.
//!
//! # Contract
//!
//! After every input, call [`ClusterClient::poll`] until it returns `None`, and handle each [`Output`]. Pass what each
//! stream receives to [`ClusterClient::received`], and call [`ClusterClient::tick`] at
//! [`ClusterClient::next_tick_ms`]. Times are milliseconds of a clock that never goes back, and that keeps running
//! while the machine is suspended.
//!
//! Messages are typed, so any encoding can carry them. `gateway::HttpClient` adds the JSON gateway's.
//!
//! ```
//! use quorate::revision::cluster::{ClusterClient, Config, Incoming, Message, Outcome, Output};
//! use quorate::revision::{Namespace, PutRequest, Request, Store};
//!
//! let mut store = Store::new(Default::default()); // a stand-in for etcd
//! let mut client = ClusterClient::new(Config::new(["dead", "alive"]))?;
//! let put = PutRequest { key: b"a".into(), ..PutRequest::default() };
//! client.call(Request::Put(put), &Namespace::default(), 0);
//! while let Some(output) = client.poll() {
//!     match output {
//!         Output::Send(send) => match (send.member, &send.message) {
//!             (1, Message::Request(request)) => client.received(send.stream, store.apply(request, 0).into(), 0),
//!             _ => client.received(send.stream, Incoming::NotSent("connection refused".into()), 0),
//!         },
//!         Output::Done { result, .. } => assert!(matches!(result, Ok(Outcome::Response(_)))),
//!         _ => {}
//!     }
//! }
//! assert_eq!((store.revision(), client.member()), (2, 1));
//! # Ok::<(), quorate::revision::cluster::Error>(())
//! ```
//!
//! Behind a balancer, use [`ClusterClient::with_pools`]; `quorate_http2::client` turns its requests into bytes. A
//! client cannot be saved, because it holds a password and open streams.
//!
//! # Health checks
//!
//! A check is a linearizable read of the key `health`, which needs no permission. It precedes the first request, and a
//! write after a second without proof of a quorum. It also runs when a response is 500 ms late, and at
//! [`Config::health_interval_ms`]. If it fails or takes 250 ms, the next member, or a new connection to the only
//! endpoint, is checked too. The first to pass gets all reads, keep-alives and watches. Without a leader, serializable
//! reads, the status and the member list still work, except in browsers and before the first login.
//!
//! On a slow link, these waits grow by up to three measured round trips, which count for at most a second each.
//!
//! # Retries
//!
//! - Any request is resent, after 50 ms to 1 s with jitter, if it surely did not run: no connection, `no leader`, `too
//!   many requests`, a dropped proposal or a learner. After an expired token, one login serves all requests.
//! - A read is resent if a healthy member has not begun to answer within half the timeout. Then, or when a write times
//!   out in that way, older watches are reopened, because their connections may be dead too.
//! - A keep-alive waits for no check, and a copy follows after 500 ms. A holder or waiter then reads its own key.
//! - A shared stream of watches that is silent for the health interval gets a progress request, and is replaced if later
//!   checks overtake that. Where none can be sent, a watch reads its keys after a minute of silence, and is reopened
//!   30 s later if they have changed.
//! - After a check without the auth token, the token is checked too, because etcd may never answer one that is older
//!   than a restore from backup.

// This folder has the client: members, logins, deadlines and retries. `runner` runs recipes on it, and `http` encodes
// its messages. It may import `api`, `recipes` and `wire`.

// Design decisions:
// - The cluster client's messages are typed. `http` encodes them for gRPC, or as JSON, which needs only HTTP/1.
// - A route (`route.rs`) is one connection to an endpoint, so the search among members also works behind one address.
// - Each attempt has a stream of its own here. `http/streams.rs` carries watches and keep-alives on shared ones.
// - `retry.rs` decides what may be sent again, for the cluster client and the proxy. They choose members differently:
//   the proxy rotates after a failure, and recorded runs depend on that.
// - A recipe's events wait in the cluster client until they are asked for. So it can close a slow reader's watch, and
//   withdraw a `Held` that is no longer true.

mod calls;
mod config;
mod connections;
mod endpoint;
mod error;
#[cfg(feature = "gateway")]
pub(crate) mod http;
mod login;
mod machine;
mod members;
mod message;
mod reports;
mod revisions;
mod route;
mod runner;

pub use config::Config;
pub use endpoint::Endpoint;
pub use error::{Cause, Error};
pub use machine::ClusterClient;
pub use message::{Attempt, Incoming, Message, OperationId, Outcome, Output, Secret};
pub use reports::{Event, EventKind, Stats};
pub use route::Protocol;

pub use crate::level::Level;

/// A map by IDs that the client has chosen. Sort them wherever their order matters.
type IdMap<T> = hashbrown::HashMap<u64, T, foldhash::fast::FixedState>;

fn sorted(ids: impl Iterator<Item = u64>) -> alloc::vec::Vec<u64> {
    let mut ids = alloc::vec::Vec::from_iter(ids);
    ids.sort_unstable();
    ids
}
