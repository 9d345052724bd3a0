//! A proxy between many clients and the members of a cluster, as `etcd grpc-proxy` is.
//!
//! Requests go to one member, and to the next when that fails. Watches of one range share one watch there, keep-alives share one stream, and
//! serializable reads are answered from a cache. Nothing is shared between clients with different tokens.
//!
//! # Contract
//!
//! Hand what clients say to [`Proxy::ask`] and what members say to [`Proxy::reply`], call [`Proxy::tick`] at [`Proxy::next_tick_ms`], and drain
//! [`Proxy::poll`]. `gateway::Gateway::of_proxy` has HTTP on both sides of it.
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
//! assert_eq!(proxy.poll(), None);                                  // one watch for all
//! ```

mod cache;
mod calls;
mod feeds;
mod watchers;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::{Ask, Reply, ResponseHeader, StreamId};
use crate::hash::pinned;

/// Settings of a [`Proxy`].
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Config {
    /// How many members there are. They are called 0, 1 and so on.
    pub members: u32,
    /// How long a member may take to answer, and a watch may be quiet before the member is asked how far it is. Default 5,000.
    pub timeout_ms: u64,
    /// How old an answer from the cache may be; 0 for no cache. Default 1,000.
    pub cache_ms: u64,
}

impl Config {
    /// The defaults, for so many members.
    pub fn new(members: u32) -> Self {
        Self {
            members,
            timeout_ms: 5_000,
            cache_ms: 1_000,
        }
    }
}

/// What a [`Proxy`] wants done, in order.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Say this to a member. A watch is opened with [`HAS_LEADER`](super::client::HAS_LEADER).
    Ask {
        /// Which.
        member: u32,
        /// The proxy's own number for the stream.
        stream: StreamId,
        /// The token of the clients that it is for; empty for none.
        token: String,
        /// What.
        ask: Ask,
    },
    /// Say this to a client.
    Reply {
        /// The stream that it asked on.
        stream: StreamId,
        /// What.
        reply: Reply,
    },
}

/// See the [module](self).
#[pinned("Proxy config now member header last_number upstreams deadlines calls feeds clients ready cache outputs")]
#[derive(Clone, Debug)]
pub struct Proxy {
    config: Config,
    now: u64,
    /// Who is asked.
    member: u32,
    /// The one with the greatest revision so far.
    header: ResponseHeader,
    last_number: u64,
    upstreams: BTreeMap<StreamId, Upstream>,
    /// When each of these is looked at.
    deadlines: BTreeSet<(u64, StreamId)>,
    calls: calls::Calls,
    feeds: feeds::Feeds,
    clients: BTreeMap<StreamId, watchers::Client>,
    /// Clients whose next watch may be made.
    ready: Vec<StreamId>,
    cache: cache::Cache,
    outputs: VecDeque<Output>,
}

/// A stream to a member.
#[pinned("Upstream member token deadline feed")]
#[derive(Clone, Debug)]
struct Upstream {
    member: u32,
    token: String,
    deadline: u64,
    /// The feed that it is for; `None` if it is for requests.
    feed: Option<u64>,
}

impl Proxy {
    /// A proxy that nobody has asked yet.
    pub fn new(config: Config) -> Self {
        Self {
            config,
            now: 0,
            member: 0,
            header: ResponseHeader::default(),
            last_number: 0,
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

    /// A client says something on a stream, which the caller numbers.
    pub fn ask(&mut self, stream: StreamId, token: &str, ask: Ask, now: u64) {
        self.now = self.now.max(now);
        match ask {
            Ask::Call(_) | Ask::Other { .. } => self.call(stream, token, ask),
            Ask::Watch(request) => self.watch(stream, token, request),
            Ask::Cancel(id) => self.cancel(stream, id),
            Ask::Progress => self.request_progress(stream),
            Ask::Close => self.forget_client(stream),
        }
        self.make_watches();
    }

    /// A member says something on a stream of [`Output::Ask`]. What comes on one that was given up is passed over.
    pub fn reply(&mut self, stream: StreamId, reply: Reply, now: u64) {
        self.now = self.now.max(now);
        match (self.upstreams.get(&stream).map(|upstream| upstream.feed), reply) {
            (None, _) => {}
            (Some(None), reply) => self.answered(stream, reply),
            (Some(Some(feed)), Reply::News(news)) => self.fed(feed, news),
            (Some(Some(feed)), _) => self.feed_lost(feed),
        }
        self.make_watches();
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        self.now = self.now.max(now);
        let due = self.deadlines.range(..=(self.now, StreamId::MAX));
        for (_, stream) in due.copied().collect::<Vec<_>>() {
            match self.upstreams.get(&stream).map(|upstream| upstream.feed) {
                Some(Some(feed)) => self.feed_is_quiet(feed),
                Some(None) => self.answered(stream, Reply::Lost),
                None => {}
            }
        }
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.deadlines.first().map(|(at, _)| *at)
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// The member that is asked at present.
    pub fn member(&self) -> u32 {
        self.member
    }

    /// A hash of everything that it knows, the same on every platform.
    pub fn state_hash(&self) -> u64 {
        crate::hash::of_text(self)
    }

    fn number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn open(&mut self, token: &str, feed: Option<u64>) -> StreamId {
        let (stream, member, token) = (self.number(), self.member, token.into());
        self.upstreams.insert(
            stream,
            Upstream {
                member,
                token,
                deadline: 0,
                feed,
            },
        );
        self.wait(stream, self.config.timeout_ms);
        stream
    }

    fn wait(&mut self, stream: StreamId, milliseconds: u64) {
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

    fn tell(&mut self, stream: StreamId, reply: Reply) {
        self.outputs.push_back(Output::Reply { stream, reply });
    }

    fn forget(&mut self, stream: StreamId) {
        if let Some(upstream) = self.upstreams.remove(&stream) {
            self.deadlines.remove(&(upstream.deadline, stream));
        }
    }

    fn close(&mut self, stream: StreamId) {
        self.send(stream, Ask::Close);
        self.forget(stream);
    }

    /// The member of that stream has failed. Many streams may say so; it is left once.
    fn turn_from(&mut self, stream: StreamId) {
        if self
            .upstreams
            .get(&stream)
            .is_some_and(|upstream| upstream.member == self.member)
        {
            self.member = (self.member + 1) % self.config.members.max(1);
        }
    }

    fn note(&mut self, header: ResponseHeader) {
        if header.revision >= self.header.revision {
            self.header = header;
        }
    }

    /// History is another: the cluster was restored or replaced. No watch can go on.
    fn begin_anew(&mut self) {
        while let Some(&stream) = self.clients.keys().next() {
            self.lose_client(stream);
        }
        (self.header, self.cache) = Default::default();
    }
}
