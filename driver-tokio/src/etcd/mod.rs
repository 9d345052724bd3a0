//! A client of etcd, over its JSON gateway or gRPC. [`ClusterClient`] makes the decisions: the member, logins,
//! deadlines and retries.
//!
//! ```no_run
//! use quorate_tokio::etcd::{self, Error};
//!
//! #[tokio::main(flavor = "current_thread")]
//! async fn main() -> Result<(), Error> {
//!     let etcd = etcd::connect(["http://10.0.0.1:2379", "http://10.0.0.2:2379"])?;
//!     etcd.put("greeting", "hello").await?;
//!     let lock = etcd.lock("jobs", 10).await?;
//!     println!("{}", lock.token);
//!     lock.release().await
//! }
//! ```

mod driver;
mod holders;
mod listeners;
mod pages;
mod socket;
#[cfg(feature = "opentelemetry")]
mod spans;
mod transaction;

use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;

use quorate::revision::client::{
    self, Client, Election, Mutex, Output, Session, SessionConfig, Stm, WatchTracker, Worker,
};
pub use quorate::revision::client::{Isolation, SnowflakeConfig, TrackerConfig};
use quorate::revision::cluster::{ClusterClient, Outcome};
pub use quorate::revision::cluster::{Config, Error, Event, EventKind, Level, Protocol, Stats};
use quorate::revision::gateway::HttpClient;
use quorate::revision::{
    Compare, DeleteRangeRequest, KeyValue, Namespace, PutRequest, RangeRequest, Request, Response, TxnRequest,
    TxnResponse, prefix_end,
};

use crate::link::Tls;
use crate::rustls::ClientConfig;
use driver::{Driver, Operation};
pub use holders::{Changed, IdWorker, Leader, Lease, Lock, Observer, Watch};
pub use listeners::Events;
pub use pages::Pages;
use quorate_http2::client::Pools;
pub use transaction::Transaction;

/// Creates a client with the default settings, given its members' URLs. It connects when it is first used.
///
/// # Errors
/// The code `invalid_argument` for an invalid URL.
///
/// # Panics
/// Outside of a tokio runtime, as [`tokio::spawn`] does.
pub fn connect(endpoints: impl IntoIterator<Item = impl Into<String>>) -> Result<Etcd, Error> {
    Etcd::new(Config::new(endpoints))
}

/// A client of etcd. Clones share its connections, which close when the last clone, lock and watch is dropped.
///
/// It uses the first member that has a quorum, and changes when that one fails. A write that fails was not applied,
/// unless the error is [`Error::UnknownOutcome`]. Dropping a request's future cancels it: if it is
/// still unsent, it never will be sent.
///
/// Its tasks run on the runtime that created it, which needs IO and timers enabled. When that runtime shuts down, all
/// operations fail with [`Error::Closed`], and locks stay until their leases expire. So await [`close`](Self::close)
/// before `main` returns.
#[derive(Clone)]
pub struct Etcd {
    driver: Arc<Driver>,
    prefix: Vec<u8>,
}

/// Sends a request, and returns its response, which has the variant of the same name.
macro_rules! request {
    ($etcd:ident, $variant:ident($request:expr)) => {{
        let Response::$variant(response) = $etcd.request(Request::$variant($request)).await? else {
            return Err(mismatch());
        };
        response
    }};
}

impl Etcd {
    /// Creates a client with the given settings. Its endpoints are URLs, whose default port is 2379.
    ///
    /// # Errors
    /// The code `invalid_argument` for an invalid URL or setting.
    ///
    /// # Panics
    /// Outside of a tokio runtime, as [`tokio::spawn`] does.
    pub fn new(config: Config) -> Result<Self, Error> {
        Self::with_protocol(config, None, Protocol::Auto)
    }

    /// Creates a client like [`new`](Self::new), with rustls settings, for example to present a client certificate. All
    /// endpoints must then begin with `https://`.
    pub fn with_tls(config: Config, tls: Arc<ClientConfig>) -> Result<Self, Error> {
        Self::with_protocol(config, Some(tls), Protocol::Auto)
    }

    /// Creates a client like [`new`](Self::new) with a choice of protocol. `tls` replaces the default rustls settings.
    /// With gRPC and no user in `config`, etcd takes the Common Name of a client certificate as the user.
    pub fn with_protocol(
        mut config: Config,
        tls: Option<Arc<ClientConfig>>,
        protocol: Protocol,
    ) -> Result<Self, Error> {
        config.seed ^= RandomState::new().hash_one(std::process::id());
        let client = HttpClient::new(ClusterClient::with_pools(config, protocol)?);
        let pools = Pools::new(&client, tls.is_some())?;
        Ok(Self {
            driver: Driver::new(client, pools, tls.map(Tls::from).unwrap_or_default()),
            prefix: Vec::new(),
        })
    }

    /// Returns a view of this client whose keys, locks and elections all lie under `prefix`. It shares the connections.
    /// [`call`](Self::call) is not affected by the prefix.
    #[must_use]
    pub fn namespace(&self, prefix: impl AsRef<[u8]>) -> Self {
        Self {
            driver: Arc::clone(&self.driver),
            prefix: [&self.prefix, prefix.as_ref()].concat(),
        }
    }

    /// Fails the pending requests and watches of all clones, releases their locks and leases, and closes the connections.
    pub async fn close(&self) {
        self.driver.close().await;
    }

    /// Changes the password for all later logins. Without `user`, the user stays the same, and the present auth token
    /// serves until etcd refuses it.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for a password without a user.
    pub fn login(&self, user: Option<&str>, password: &str) -> Result<(), Error> {
        self.driver.input(|client, now| client.login(user, password, now))
    }

    /// Returns a stream of the events from now on. They also go to `tracing`, with the target `quorate`.
    pub fn events(&self) -> Events {
        Events(self.driver.events.subscribe())
    }

    /// Returns the statistics.
    pub fn stats(&self) -> Stats {
        self.driver.stats()
    }

    /// Gives each call, commit and acquisition of this client and its clones a span and a duration, and reports their
    /// statistics as `quorate.etcd.FIELD`.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] if the client has telemetry already.
    #[cfg(feature = "opentelemetry")]
    pub fn instrument(&self, telemetry: crate::Telemetry) -> Result<(), Error> {
        let driver = Arc::downgrade(&self.driver);
        let stats = move || Some(driver.upgrade()?.stats().fields().collect());
        let observer = telemetry.observe(spans::server_of(&self.driver), Arc::new(stats));
        self.driver.observer.set(observer).map_err(|unused| {
            unused.retire(std::iter::empty());
            Error::InvalidArgument("the client has telemetry already")
        })
    }

    // ---- requests

    /// Returns the value of a key, or `None` if it does not exist.
    pub async fn get(&self, key: impl AsRef<[u8]>) -> Result<Option<Vec<u8>>, Error> {
        let found = self.range(key.as_ref().into(), Vec::new()).await?;
        Ok(found.first().map(|kv| kv.value.to_vec()))
    }

    /// Returns the keys that start with `prefix`, in order, with their values and revisions.
    pub async fn get_prefix(&self, prefix: impl AsRef<[u8]>) -> Result<Vec<KeyValue>, Error> {
        self.range(prefix.as_ref().into(), prefix_end(prefix.as_ref())).await
    }

    /// Reads the keys that start with `prefix` in pages of up to `size` keys, all as of the first page's revision.
    pub fn pages(&self, prefix: impl AsRef<[u8]>, size: u32) -> Pages {
        let first = RangeRequest {
            key: prefix.as_ref().into(),
            range_end: prefix_end(prefix.as_ref()),
            limit: size.into(),
            ..RangeRequest::default()
        };
        Pages {
            etcd: self.clone(),
            next: Some(first),
        }
    }

    /// Writes a key, and returns the revision.
    pub async fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<i64, Error> {
        self.put_with_lease(key, value, 0).await
    }

    /// Writes a key that is deleted when the lease with this ID ends, and returns the revision.
    pub async fn put_with_lease(
        &self,
        key: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
        lease: i64,
    ) -> Result<i64, Error> {
        let put = PutRequest {
            key: key.as_ref().into(),
            value: value.as_ref().into(),
            lease,
            ..PutRequest::default()
        };
        Ok(request!(self, Put(put)).header.revision)
    }

    /// Writes a key that is deleted after `ttl_s` seconds, and returns the revision. Each such key gets its own lease.
    pub async fn put_with_ttl(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, ttl_s: i64) -> Result<i64, Error> {
        let put = PutRequest {
            key: key.as_ref().into(),
            value: value.as_ref().into(),
            ..PutRequest::default()
        };
        let namespace = Namespace::new(&self.prefix);
        let outcome = self
            .driver
            .call(|client, now| client.put_with_ttl(put, ttl_s, &namespace, now));
        let Outcome::Response(Response::Put(response)) = outcome.await? else {
            return Err(mismatch());
        };
        Ok(response.header.revision)
    }

    /// Deletes a key, and returns the number of keys deleted.
    pub async fn delete(&self, key: impl AsRef<[u8]>) -> Result<i64, Error> {
        self.delete_range(key.as_ref().into(), Vec::new()).await
    }

    /// Deletes the keys that start with `prefix`, and returns their number.
    pub async fn delete_prefix(&self, prefix: impl AsRef<[u8]>) -> Result<i64, Error> {
        self.delete_range(prefix.as_ref().into(), prefix_end(prefix.as_ref()))
            .await
    }

    /// Runs a transaction atomically: the requests of `success` if all comparisons hold, otherwise those of `failure`.
    pub async fn txn(&self, txn: TxnRequest) -> Result<TxnResponse, Error> {
        Ok(request!(self, Txn(txn)))
    }

    /// Sends any request, such as a range read with a limit, and returns its response.
    pub async fn request(&self, request: Request) -> Result<Response, Error> {
        let namespace = Namespace::new(&self.prefix);
        let outcome = self
            .driver
            .call(|client, now| client.call(request, &namespace, now))
            .await?;
        if let Outcome::Response(response) = outcome {
            Ok(response)
        } else {
            Err(mismatch())
        }
    }

    /// Sends JSON to any gateway path, such as `/v3/maintenance/status`, and returns the JSON response. Keys and values
    /// are base64 in both.
    pub async fn call(&self, path: &str, body: &str) -> Result<String, Error> {
        let outcome = self
            .driver
            .call(|client, now| client.call_raw(path, body.into(), now))
            .await?;
        if let Outcome::Raw(response) = outcome {
            Ok(response)
        } else {
            Err(mismatch())
        }
    }

    /// Calls `apply` with a [`Transaction`], commits its writes, and returns its result. After a conflict with another
    /// writer, `apply` is called again. If it fails, nothing is written.
    pub async fn stm<T, E: From<Error>, F: Future<Output = Result<T, E>>>(
        &self,
        isolation: Isolation,
        apply: impl FnMut(Transaction) -> F,
    ) -> Result<T, E> {
        Transaction::run(self.start(Stm::new(isolation))?, apply).await
    }

    // ---- leases, locks and elections

    /// Grants a lease of `ttl_s` seconds, and keeps it alive until it is released or dropped.
    pub async fn lease(&self, ttl_s: i64) -> Result<Lease, Error> {
        let mut session = session(ttl_s);
        session.start(self.now());
        let operation = self.start(session)?;
        let started = |event| {
            if let Output::Started { lease } = event {
                Some(lease)
            } else {
                None
            }
        };
        let id = operation.acquire(started).await?;
        Ok(Lease { operation, id })
    }

    /// Acquires a lock, in one queue with `etcdctl lock`. If this process dies, it is released after `ttl_s` seconds.
    ///
    /// The lock uses all keys below `name/`. The wait has no deadline, but fails if an outage outlasts its lease, or if
    /// the client has never reached etcd.
    /// Dropping the future leaves the queue.
    pub async fn lock(&self, name: impl AsRef<[u8]>, ttl_s: i64) -> Result<Lock, Error> {
        self.try_lock(name, ttl_s, Duration::MAX).await
    }

    /// Acquires a lock like [`lock`](Self::lock), but waits at most `timeout` for its holder. A free lock is acquired
    /// even with [`Duration::ZERO`].
    ///
    /// # Errors
    /// The code `locked` if another still holds it, or `unreachable`.
    pub async fn try_lock(&self, name: impl AsRef<[u8]>, ttl_s: i64, timeout: Duration) -> Result<Lock, Error> {
        let mut mutex = Mutex::with_session(name.as_ref(), session(ttl_s));
        mutex.lock();
        let operation = self.start(mutex)?;
        operation.limit_wait(timeout)?;
        let (operation, condition) = Self::acquire(operation).await?;
        Ok(Lock {
            operation,
            token: condition.create_revision,
            condition,
        })
    }

    /// Campaigns in an election until it wins. `value` is published to observers. It waits like [`lock`](Self::lock).
    pub async fn lead(&self, name: impl AsRef<[u8]>, value: impl AsRef<[u8]>, ttl_s: i64) -> Result<Leader, Error> {
        let mut election = Election::with_session(name.as_ref(), session(ttl_s));
        election.campaign(value.as_ref());
        let (operation, condition) = Self::acquire(self.start(election)?).await?;
        Ok(Leader {
            operation,
            token: condition.create_revision,
            condition,
        })
    }

    /// Claims the lowest free worker number under `name`, for Snowflake IDs with the layout `config`. If this process
    /// dies, the number is free again after `ttl_s` seconds.
    pub async fn worker(&self, name: impl AsRef<[u8]>, config: SnowflakeConfig, ttl_s: i64) -> Result<IdWorker, Error> {
        let invalid = |_| Error::InvalidArgument("the layout of the IDs is invalid; `Snowflake::new` gives the reason");
        let mut worker = Worker::new(name.as_ref(), ttl_s, config).map_err(invalid)?;
        worker.claim(holders::unix_ms(), self.now());
        let operation = self.start(worker)?;
        operation.acquire(is_acquired).await?;
        Ok(IdWorker { operation })
    }

    // ---- watches

    /// Watches a key.
    pub fn watch(&self, key: impl AsRef<[u8]>) -> Result<Watch, Error> {
        self.watch_with(TrackerConfig {
            key: key.as_ref().into(),
            ..TrackerConfig::default()
        })
    }

    /// Watches the keys that start with `prefix`.
    pub fn watch_prefix(&self, prefix: impl AsRef<[u8]>) -> Result<Watch, Error> {
        self.watch_with(TrackerConfig {
            key: prefix.as_ref().into(),
            range_end: prefix_end(prefix.as_ref()),
            ..TrackerConfig::default()
        })
    }

    /// Watches any range, optionally with previous values.
    pub fn watch_with(&self, config: TrackerConfig) -> Result<Watch, Error> {
        self.start(WatchTracker::new(config)).map(Watch)
    }

    /// Watches any range from `revision` on, without its current state. The watch fails with `compacted` if the
    /// revision before that one is gone.
    pub fn watch_from(&self, config: TrackerConfig, revision: i64) -> Result<Watch, Error> {
        if revision < 1 {
            return Err(Error::InvalidArgument("a watch's first revision must be at least 1"));
        }
        let mut tracker = WatchTracker::new(config);
        tracker.start_at(revision);
        self.start(tracker).map(Watch)
    }

    /// Follows the leader of an election, without being a candidate.
    pub fn observe(&self, name: impl AsRef<[u8]>) -> Result<Observer, Error> {
        self.start(client::Observer::new(name.as_ref())).map(Observer)
    }

    async fn range(&self, key: Vec<u8>, range_end: Vec<u8>) -> Result<Vec<KeyValue>, Error> {
        let range = RangeRequest {
            key,
            range_end,
            ..RangeRequest::default()
        };
        Ok(request!(self, Range(range)).kvs)
    }

    async fn delete_range(&self, key: Vec<u8>, range_end: Vec<u8>) -> Result<i64, Error> {
        let delete = DeleteRangeRequest {
            key,
            range_end,
            prev_kv: false,
        };
        Ok(request!(self, DeleteRange(delete)).deleted)
    }

    fn now(&self) -> u64 {
        self.driver.input(|_, now| now)
    }

    fn start(&self, recipe: impl Into<Client>) -> Result<Operation, Error> {
        Operation::start(&self.driver, recipe.into(), &Namespace::new(&self.prefix))
    }

    /// Runs a lock or a candidate until it is first in its queue, and returns its guard.
    async fn acquire(operation: Operation) -> Result<(Operation, Compare), Error> {
        if let Err(error) = operation.acquire(is_acquired).await {
            // A program that ends now would leave its key in the queue.
            if matches!(error.code(), "locked" | "key_without_lease" | "stale_token") {
                // It has held nothing, so there is no loss to report.
                let _ = operation.stop().await;
            }
            return Err(error);
        }
        let guard = operation.update(|recipe, _| {
            if let Client::Mutex(mutex) = recipe {
                return Some(mutex.guard());
            }
            if let Client::Election(election) = recipe {
                Some(election.guard())
            } else {
                None
            }
        })?;
        Ok((operation, guard.ok_or(Error::Closed)?))
    }
}

impl std::fmt::Debug for Etcd {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Etcd")
            .field("prefix", &self.prefix)
            .finish_non_exhaustive()
    }
}

fn session(ttl_s: i64) -> Session {
    Session::new(SessionConfig {
        ttl_s,
        ..SessionConfig::default()
    })
}

fn is_acquired(event: Output) -> Option<()> {
    matches!(event, Output::Held { .. } | Output::Elected { .. }).then_some(())
}

fn mismatch() -> Error {
    Error::InvalidResponse("the response does not match the request".into())
}
