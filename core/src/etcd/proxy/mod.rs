//! A proxy between many clients and the members of a cluster, like `etcd grpc-proxy`.
//!
//! Requests go to one member, and fail over to the next. Watches on the same range share one upstream watch,
//! keep-alives share one stream, and serializable reads are served from a cache. Clients with different auth tokens
//! share nothing.
//!
//! # Contract
//!
//! Pass client messages to [`Proxy::ask`] and member messages to [`Proxy::reply`], call [`Proxy::tick`] at
//! [`Proxy::next_tick_ms`], and drain [`Proxy::poll`]. `gateway::Gateway::of_proxy_at` adds HTTP on both sides.
//!
//! ```
//! use quorate::revision::proxy::{Config, Output, Proxy};
//! use quorate::revision::{Ask, WatchCreateRequest};
//!
//! let mut proxy = Proxy::new(Config::new(3));
//! for client in 1..=100 {
//!     proxy.ask(client, "", Ask::Watch(WatchCreateRequest { key: b"config".into(), ..Default::default() }), 0);
//! }
//! assert!(matches!(proxy.poll(), Some(Output::Ask { member: 0, ask: Ask::Watch(_), .. })));
//! assert_eq!(proxy.poll(), None); // all clients share one watch
//! ```
//!
//! # Limits
//!
//! The cache holds 1,024 responses of up to 64 KiB. Watches are shared whatever their start, filters and `prev_kv`. A
//! paused client gets another 16 MiB of events; then its watches leave the shared ones, and catch up from a member when
//! it resumes.

// This folder has the proxy's decisions, and in `upstream` its connections to the members. Its clients connect to
// `server`. It may import `api`, `store` and `wire`.

mod cache;
mod calls;
mod feeds;
mod pause;
#[cfg(feature = "gateway")]
pub(super) mod upstream;
mod watchers;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::api::{Ask, Reply, ResponseHeader, StreamId};
use crate::secrets::{debug_only, debug_variants};

/// Settings of a [`Proxy`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Config {
    /// The number of cluster members. They are identified by index, from 0.
    pub members: u32,
    /// The request timeout in milliseconds, and also the idle time after which a watch sends a progress request.
    /// Default 5,000.
    pub timeout_ms: u64,
    /// The maximum age of a cached response in milliseconds; 0 disables the cache. Default 1,000.
    pub cache_ms: u64,
}

impl Config {
    /// Returns the default settings for a cluster of `members` members.
    pub fn new(members: u32) -> Self {
        Self {
            members,
            timeout_ms: 5_000,
            cache_ms: 1_000,
        }
    }
}

/// An action that a [`Proxy`] asks its driver to perform. Handle outputs in order.
#[derive(Clone, PartialEq, Eq)]
pub enum Output {
    /// Send a message to a member. Open watch streams with the metadata [`HAS_LEADER`](super::recipes::HAS_LEADER).
    Ask {
        /// The member's index, from 0.
        member: u32,
        /// The ID of the upstream stream, chosen by the proxy.
        stream: StreamId,
        /// The auth token of the clients that the message is for; empty for none.
        token: String,
        /// The message to send.
        ask: Ask,
    },
    /// Send a message to a client.
    Reply {
        /// The ID of the client's stream.
        stream: StreamId,
        /// The message to send.
        reply: Reply,
    },
}

debug_variants! { Output: Ask { member, stream, ask; token }, Reply { stream, reply } }

/// An etcd proxy with failover, shared watches and a read cache. See the [module](self) for the contract.
#[derive(Clone)]
pub struct Proxy {
    config: Config,
    now: u64,
    /// The member that gets new requests.
    member: u32,
    /// The header with the highest revision seen so far.
    header: ResponseHeader,
    /// The highest ID so far. IDs are never reused.
    last_id: u64,
    upstreams: BTreeMap<StreamId, Upstream>,
    /// The deadline of each upstream stream.
    deadlines: BTreeSet<(u64, StreamId)>,
    calls: calls::Calls,
    feeds: feeds::Feeds,
    clients: BTreeMap<StreamId, watchers::Client>,
    /// The clients whose next queued watch may be created.
    ready: Vec<StreamId>,
    cache: cache::Cache,
    outputs: VecDeque<Output>,
}

debug_only!(Proxy { config });

/// A stream to a member.
#[derive(Clone, Debug)]
struct Upstream {
    member: u32,
    token: String,
    deadline: u64,
    /// The feed that the stream serves; `None` if it carries requests.
    feed: Option<u64>,
}

impl Proxy {
    /// Creates a proxy with no clients.
    pub fn new(config: Config) -> Self {
        Self {
            config,
            now: 0,
            member: 0,
            header: ResponseHeader::default(),
            last_id: 0,
            upstreams: BTreeMap::new(),
            deadlines: BTreeSet::new(),
            calls: calls::Calls::default(),
            feeds: feeds::Feeds::default(),
            clients: BTreeMap::new(),
            ready: Vec::new(),
            cache: cache::Cache::default(),
            outputs: VecDeque::new(),
        }
    }

    /// Handles a message from a client. The caller chooses the `stream` ID. `token` is the client's auth token, or
    /// empty. `now` is in milliseconds.
    pub fn ask(&mut self, stream: StreamId, token: &str, ask: Ask, now: u64) {
        self.now = self.now.max(now);
        match ask {
            Ask::Call(_) | Ask::Other { .. } => self.call(stream, token, ask),
            Ask::Watch(request) => self.watch(stream, token, request),
            Ask::Cancel(id) => self.cancel(stream, id),
            Ask::Progress => self.request_progress(stream),
            Ask::Close => self.remove_client(stream),
            Ask::Pause => self.pause(stream),
            Ask::Resume => self.resume(stream),
        }
        self.create_watches();
    }

    /// Handles a member's message on a stream opened by [`Output::Ask`]. Messages on closed streams are ignored.
    /// `now` is in milliseconds.
    pub fn reply(&mut self, stream: StreamId, reply: Reply, now: u64) {
        self.now = self.now.max(now);
        match (self.upstreams.get(&stream).map(|upstream| upstream.feed), reply) {
            (None, _) => {}
            (Some(None), reply) => self.handle_call_reply(stream, reply),
            (Some(Some(feed)), Reply::News(response)) => self.handle_feed_response(feed, response),
            (Some(Some(feed)), _) => self.feed_lost(feed),
        }
        self.create_watches();
    }

    /// Call this when part of a member's message has arrived, so that a large one does not time out while it is being
    /// received. `now` is in milliseconds.
    pub fn receiving(&mut self, stream: StreamId, now: u64) {
        self.now = self.now.max(now);
        let deadline = self.now.saturating_add(self.config.timeout_ms);
        if self
            .upstreams
            .get(&stream)
            .is_some_and(|upstream| upstream.deadline < deadline)
        {
            self.set_timeout(stream, self.config.timeout_ms);
        }
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        self.now = self.now.max(now);
        let due = self.deadlines.range(..=(self.now, StreamId::MAX));
        for (_, stream) in due.copied().collect::<Vec<_>>() {
            match self.upstreams.get(&stream).map(|upstream| upstream.feed) {
                Some(Some(feed)) => self.handle_feed_timeout(feed),
                Some(None) => self.handle_call_reply(stream, Reply::Lost),
                None => {}
            }
        }
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.deadlines.first().map(|(at, _)| *at)
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Returns the index of the member that currently gets new requests.
    pub fn member(&self) -> u32 {
        self.member
    }

    /// Returns the latest time, and the timeout.
    #[cfg(feature = "gateway")]
    pub(super) fn now_and_timeout(&self) -> (u64, u64) {
        (self.now, self.config.timeout_ms)
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn open(&mut self, token: &str, feed: Option<u64>) -> StreamId {
        let (stream, member, token) = (self.next_id(), self.member, token.into());
        self.upstreams.insert(
            stream,
            Upstream {
                member,
                token,
                deadline: 0,
                feed,
            },
        );
        self.set_timeout(stream, self.config.timeout_ms);
        stream
    }

    fn set_timeout(&mut self, stream: StreamId, milliseconds: u64) {
        if let Some(upstream) = self.upstreams.get_mut(&stream) {
            self.deadlines.remove(&(upstream.deadline, stream));
            upstream.deadline = self.now.saturating_add(milliseconds.max(1));
            self.deadlines.insert((upstream.deadline, stream));
        }
    }

    fn send(&mut self, stream: StreamId, ask: Ask) {
        if let Some(Upstream { member, token, .. }) = self.upstreams.get(&stream).cloned() {
            self.outputs.push_back(Output::Ask {
                member,
                stream,
                token,
                ask,
            });
        }
    }

    fn send_reply(&mut self, stream: StreamId, reply: Reply) {
        self.outputs.push_back(Output::Reply { stream, reply });
    }

    fn remove_upstream(&mut self, stream: StreamId) {
        if let Some(upstream) = self.upstreams.remove(&stream) {
            self.deadlines.remove(&(upstream.deadline, stream));
        }
    }

    fn close(&mut self, stream: StreamId) {
        self.send(stream, Ask::Close);
        self.remove_upstream(stream);
    }

    /// Fails over from the member of `stream`. If several of its streams fail, only the first causes a failover.
    pub(super) fn fail_over(&mut self, stream: StreamId) {
        if self
            .upstreams
            .get(&stream)
            .is_some_and(|upstream| upstream.member == self.member)
        {
            self.member = (self.member + 1) % self.config.members.max(1);
        }
    }

    fn observe_header(&mut self, header: ResponseHeader) {
        if header.revision >= self.header.revision {
            self.header = header;
        }
    }

    /// Disconnects all watch clients and clears the cache, after the cluster was restored or replaced.
    fn reset_history(&mut self) {
        while let Some(&stream) = self.clients.keys().next() {
            self.disconnect_client(stream);
        }
        self.header = ResponseHeader::default();
        self.cache = cache::Cache::default();
    }
}
