//! The state of a cluster client, and its inputs and outputs for calls.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::IdMap;
use super::calls::{Calls, Owner};
use super::config::Config;
use super::connections::Connections;
use super::error::Error;
use super::login::Login;
use super::members::Members;
use super::message::{Attempt, Incoming, Message, OperationId, Outcome, Output};
use super::reports::Reports;
use super::revisions::Revisions;
use super::route::Protocol;
use super::runner::Recipes;
use crate::etcd::api::range::start_key;
use crate::etcd::api::{LeaseGrantRequest, Namespace, PutRequest, Request, StreamId};
use crate::random::Random;

/// The first and the longest backoff, in milliseconds.
const MIN_BACKOFF_MS: u64 = 50;
const MAX_BACKOFF_MS: u64 = 1_000;

/// A client of an etcd cluster, with failover, login and retries. See the [module](crate::etcd::client) for the
/// contract.
#[derive(Clone, Debug)]
pub struct ClusterClient {
    pub(super) config: Config,
    pub(super) now: u64,
    pub(super) members: Members,
    pub(super) connections: Connections,
    pub(super) login: Login,
    pub(super) calls: Calls,
    pub(super) revisions: Revisions,
    pub(super) recipes: Recipes,
    /// The purpose of each open stream.
    pub(super) streams: IdMap<Stream>,
    pub(super) outputs: VecDeque<Output>,
    /// The streams of silent watches, each with whether its tracker wants to know its progress; `None` unless an
    /// `HttpClient` wraps this client, because only that sends progress requests.
    pub(super) quiet_watches: Option<Vec<(StreamId, bool)>>,
    pub(super) reports: Reports,
    /// Whether the driver's HTTP client may send a request twice by itself, as browsers do.
    pub(super) may_repeat: bool,
    pub(super) phase: Phase,
    /// The highest ID so far. IDs are never reused.
    last_id: u64,
    random: Random,
}

/// The purpose of an open stream.
#[derive(Clone, Copy, Debug)]
pub(super) enum Stream {
    Call(OperationId),
    /// A health check of the member with this index.
    Probe(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    Open,
    /// Revoking the leases of the recipes.
    Closing,
    Closed,
}

impl ClusterClient {
    /// Creates a client. It contacts no member until it has an operation.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for an invalid setting.
    pub fn new(config: Config) -> Result<Self, Error> {
        Self::create(config, None)
    }

    /// Creates a client that also chooses each attempt's protocol and connections. It can then leave a failed member
    /// behind a balancer, or behind a name with several addresses. Its driver must obey [`Attempt::pool`],
    /// [`Attempt::generation`] and [`Attempt::is_grpc`]. Over gRPC, it must also obey [`Output::Write`].
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for an invalid setting.
    pub fn with_pools(config: Config, protocol: Protocol) -> Result<Self, Error> {
        if protocol != Protocol::Json && !cfg!(feature = "grpc") {
            return Err(Error::InvalidArgument("gRPC needs the feature `grpc`"));
        }
        Self::create(config, Some(protocol))
    }

    fn create(config: Config, protocol: Option<Protocol>) -> Result<Self, Error> {
        config.check()?;
        Ok(Self::of(Members::new(config.endpoints.len(), protocol), config))
    }

    fn of(members: Members, config: Config) -> Self {
        Self {
            now: 0,
            members,
            connections: Connections::default(),
            login: Login::default(),
            calls: Calls::default(),
            revisions: Revisions::default(),
            recipes: Recipes::default(),
            streams: IdMap::default(),
            outputs: VecDeque::new(),
            quiet_watches: None,
            reports: Reports::default(),
            may_repeat: false,
            phase: Phase::Open,
            last_id: 0,
            random: Random::new(config.seed),
            config,
        }
    }

    /// Returns a client without operations that has this one's settings, auth token, member and revisions, for example
    /// for another event loop. It is closed if this one is. `seed` replaces [`Config::seed`].
    #[must_use]
    pub fn sibling(&self, seed: u64) -> Self {
        let mut sibling = Self {
            now: self.now,
            login: self.login.sibling(),
            revisions: self.revisions,
            random: Random::new(seed),
            ..Self::of(self.members.sibling(), self.config.clone())
        };
        if self.phase != Phase::Open {
            sibling.close(self.now);
        }
        sibling
    }

    /// Starts a request, whose keys are relative to `namespace`. [`Output::Done`] follows within the timeout.
    ///
    /// A read or a deletion of a range with an empty `key` starts at the first key. `now` is in milliseconds.
    pub fn call(&mut self, mut request: Request, namespace: &Namespace, now: u64) -> OperationId {
        match &mut request {
            Request::Range(range) => start_key(&mut range.key, &range.range_end),
            Request::DeleteRange(delete) => start_key(&mut delete.key, &delete.range_end),
            _ => {}
        }
        let message = Message::Request(namespace.request(request));
        self.start_call(Owner::User(namespace.clone()), message, now)
    }

    /// Starts a put whose key is deleted after `ttl_s` seconds. It first grants a lease for the key, and both steps
    /// share one timeout. `now` is in milliseconds.
    pub fn put_with_ttl(&mut self, put: PutRequest, ttl_s: i64, namespace: &Namespace, now: u64) -> OperationId {
        if ttl_s < 1 || put.lease != 0 {
            return self.refuse(Error::InvalidArgument(
                "a put's TTL must be at least 1 second, and excludes a lease",
            ));
        }
        let grant = Request::LeaseGrant(LeaseGrantRequest { ttl: ttl_s, id: 0 });
        self.start_call(
            Owner::Grant(namespace.clone(), put.into()),
            Message::Request(grant),
            now,
        )
    }

    /// Starts a request to any gateway path, with a JSON body. [`Output::Done`] follows within the timeout.
    ///
    /// It is treated as a write, unless the path is known to be idempotent. `now` is in milliseconds.
    pub fn call_raw(&mut self, path: &str, body: Vec<u8>, now: u64) -> OperationId {
        if !path.starts_with('/') || !path.bytes().all(|byte| byte.is_ascii_graphic()) {
            let rule = "a gateway path must start with / and have only printable ASCII characters, without spaces";
            return self.refuse(Error::InvalidArgument(rule));
        }
        if matches!(path, "/v3/watch" | "/v3/election/observe") {
            return self.refuse(Error::InvalidArgument(
                "the response of this path never ends; use watch or observe",
            ));
        }
        let message = Message::Raw {
            path: path.into(),
            body,
        };
        self.start_call(Owner::User(Namespace::default()), message, now)
    }

    /// Cancels a call or stops a recipe. [`Output::Done`] follows, unless the operation was already done.
    ///
    /// A write that was not sent yet never will be. A recipe's lease is revoked first, which releases its lock or its
    /// place in a queue. If it had lost its lease, lock or leadership, `Done` has that error. `now` is in milliseconds.
    pub fn cancel(&mut self, id: OperationId, now: u64) {
        self.set_time(now);
        self.cancel_call(id);
        self.stop_recipe(id);
        self.dispatch();
    }

    /// Cancels all operations, and refuses new ones. [`Output::Closed`] follows once the leases are revoked. `now` is
    /// in milliseconds.
    pub fn close(&mut self, now: u64) {
        self.set_time(now);
        if self.phase == Phase::Open {
            self.phase = Phase::Closing;
            for id in self.calls.ids() {
                self.cancel_call(id);
            }
            for id in self.recipes.ids() {
                self.stop_recipe(id);
            }
        }
        self.dispatch();
    }

    /// Handles what a stream of an [`Output::Send`] received. `now` is in milliseconds.
    pub fn received(&mut self, stream: StreamId, incoming: Incoming, now: u64) {
        self.set_time(now);
        self.connections.release(stream, Some(&incoming), self.now);
        match self.streams.get(&stream).copied() {
            Some(Stream::Call(id)) => self.handle_call_result(id, stream, incoming),
            Some(Stream::Probe(member)) => {
                self.streams.remove(&stream);
                self.login.probed(stream, &incoming);
                self.handle_probe_result(member, incoming);
            }
            None => return,
        }
        self.dispatch();
    }

    /// Call this when a part of a response arrives. A request is not sent again while that goes on. `now` is in
    /// milliseconds.
    pub fn arriving(&mut self, stream: StreamId, now: u64) {
        self.set_time(now);
        if let Some(&Stream::Call(id)) = self.streams.get(&stream) {
            self.handle_arrival(id, stream);
        }
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        self.set_time(now);
        self.tick_recipes();
        self.tick_calls();
        self.tick_probes();
        self.dispatch();
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        // A timer for an idle client's probe would keep a Node program from ending.
        let probes = if self.calls.is_empty() {
            None
        } else {
            self.members.next_tick_ms()
        };
        let timers = [self.calls.next_tick_ms(), self.recipes.next_tick_ms(), probes];
        timers.into_iter().flatten().min()
    }

    /// Returns the time of the latest input, in milliseconds.
    pub fn now(&self) -> u64 {
        self.now
    }

    /// Returns the settings.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Returns the index of the member that currently gets new requests.
    pub fn member(&self) -> u32 {
        self.members.route(self.members.current).endpoint
    }

    pub(super) fn set_time(&mut self, now: u64) {
        self.now = self.now.max(now);
    }

    pub(super) fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn start_call(&mut self, owner: Owner, message: Message, now: u64) -> OperationId {
        if self.phase != Phase::Open {
            return self.refuse(Error::Closed);
        }
        self.set_time(now);
        let id = self.add_call(owner, message);
        self.dispatch();
        id
    }

    fn refuse(&mut self, error: Error) -> OperationId {
        let id = self.next_id();
        self.done(id, Err(error));
        id
    }

    pub(super) fn done(&mut self, id: OperationId, result: Result<Outcome, Error>) {
        self.outputs.push_back(Output::Done { id, result });
    }

    /// Sends whatever can be sent now. Every input ends with this.
    pub(super) fn dispatch(&mut self) {
        self.drop_unused_login();
        self.send_waiting_calls();
        if self.calls.is_empty() {
            self.stop_probing();
        } else {
            self.send_probes();
        }
        if self.phase == Phase::Closing && self.calls.is_empty() && self.recipes.is_empty() {
            self.phase = Phase::Closed;
            self.outputs.push_back(Output::Closed);
        }
    }

    pub(super) fn open_stream(&mut self, purpose: Stream, attempt: Attempt) {
        self.streams.insert(attempt.stream, purpose);
        self.outputs.push_back(Output::Send(attempt));
    }

    /// Aborts a stream, unless it has ended.
    pub(super) fn abort_stream(&mut self, stream: StreamId) {
        if self.streams.remove(&stream).is_some() {
            self.connections.release(stream, None, self.now);
            self.outputs.push_back(Output::Abort { stream });
        }
    }

    /// Like `backoff_until`, but stays short for the few seconds that an election takes.
    pub(super) fn short_backoff_until(&mut self, failures: u32) -> u64 {
        self.backoff_until(failures / 6)
    }

    /// Returns the time of the next attempt: exponential in `failures`, with 50% jitter.
    pub(super) fn backoff_until(&mut self, failures: u32) -> u64 {
        let wait = self.random.backoff(MIN_BACKOFF_MS, MAX_BACKOFF_MS, failures);
        self.now.saturating_add(wait)
    }
}
