//! The gateway as one machine of links and bytes.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use super::front::{Front, FrontOutput};
use super::standalone::Standalone;
use super::upstream::Upstream;
use crate::revision::proxy::Proxy;
use crate::revision::{Profile, Store};

/// Names a connection.
pub type LinkId = u32;

/// What a [`Gateway`] wants done, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Connect to a member, and say [`Gateway::connected`] or [`Gateway::closed`]. Only a proxy asks for that.
    Connect {
        /// What the connection is called.
        link: LinkId,
        /// Which member, from 0 on.
        member: u32,
    },
    /// Write. Close a client's connection on which too much waits: its watch goes on where it was when it comes back.
    Send {
        /// Where.
        link: LinkId,
        /// What.
        bytes: Vec<u8>,
    },
    /// Close a connection once all is written.
    Close {
        /// Which.
        link: LinkId,
    },
}

/// A server of etcd's JSON gateway without its sockets, before a store or before a cluster.
///
/// Say [`accept`](Self::accept) for each connection of a client, hand over what is read, [`tick`](Self::tick) at
/// [`next_tick_ms`](Self::next_tick_ms), and drain [`poll`](Self::poll). What is said of a link that is closed is passed over.
#[derive(Clone, Debug)]
pub struct Gateway {
    back: Back,
    fronts: BTreeMap<LinkId, Front>,
    /// The fronts that wait for a time.
    timers: BTreeSet<(u64, LinkId)>,
    sockets: Sockets,
}

#[derive(Clone, Debug)]
enum Back {
    Store(Box<Standalone>),
    Proxy(Box<Upstream>),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Sockets {
    last: LinkId,
    pub(super) outputs: VecDeque<Output>,
}

impl Sockets {
    fn name(&mut self) -> LinkId {
        self.last = self.last.wrapping_add(1);
        self.last
    }

    pub(super) fn connect(&mut self, member: u32) -> LinkId {
        let link = self.name();
        self.outputs.push_back(Output::Connect { link, member });
        link
    }

    pub(super) fn send(&mut self, link: LinkId, bytes: Vec<u8>) {
        match self.outputs.back_mut() {
            Some(Output::Send {
                link: last,
                bytes: before,
            }) if *last == link => before.extend(bytes),
            _ => self.outputs.push_back(Output::Send { link, bytes }),
        }
    }
}

impl Gateway {
    /// Answers from a store, as a cluster of one member that clients find at `url`.
    pub fn of_store(store: Store, url: &str) -> Self {
        Self::before(Back::Store(Box::new(Standalone::new(store, url))))
    }

    /// Answers by asking the members of a cluster.
    pub fn of_proxy(proxy: Proxy) -> Self {
        Self::before(Back::Proxy(Box::new(Upstream::new(proxy))))
    }

    fn before(back: Back) -> Self {
        Self {
            back,
            fronts: BTreeMap::new(),
            timers: BTreeSet::new(),
            sockets: Sockets::default(),
        }
    }

    /// A client has connected. Says what the connection is called.
    pub fn accept(&mut self) -> LinkId {
        let (link, profile) = (
            self.sockets.name(),
            self.store().map_or(Profile::Latest, |store| store.config().profile),
        );
        self.fronts.insert(link, Front::new(profile));
        link
    }

    /// A connection to a member stands.
    pub fn connected(&mut self, link: LinkId) {
        if let Back::Proxy(upstream) = &mut self.back {
            upstream.connected(link, &mut self.sockets);
        }
    }

    /// Bytes came, in whatever pieces. What is no request is answered with an error, and its connection closed.
    pub fn received(&mut self, link: LinkId, bytes: &[u8], now: u64) {
        if let Back::Proxy(upstream) = &mut self.back {
            upstream.received(link, bytes, now, &mut self.sockets);
        }
        self.tell(link, now, |front| front.received(bytes));
        self.settle(now);
    }

    /// A connection is gone, or did not come about.
    pub fn closed(&mut self, link: LinkId, now: u64) {
        if let Back::Proxy(upstream) = &mut self.back {
            upstream.closed(link, now);
        }
        self.tell(link, now, Front::closed);
        self.settle(now);
    }

    /// The clock reads `now`: milliseconds of any clock that does not go back.
    pub fn tick(&mut self, now: u64) {
        match &mut self.back {
            Back::Store(alone) => alone.store.tick(now),
            Back::Proxy(upstream) => upstream.proxy.tick(now),
        }
        for (_, link) in self.timers.range(..=(now, LinkId::MAX)).copied().collect::<Vec<_>>() {
            self.tell(link, now, |front| front.tick(now));
        }
        self.settle(now);
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let back = match &self.back {
            Back::Store(alone) => alone.store.next_tick_ms(),
            Back::Proxy(upstream) => upstream.proxy.next_tick_ms(),
        };
        back.into_iter().chain(self.timers.first().map(|(at, _)| *at)).min()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        self.sockets.outputs.pop_front()
    }

    /// The store that answers; `None` for a proxy.
    pub fn store(&self) -> Option<&Store> {
        match &self.back {
            Back::Store(alone) => Some(&alone.store),
            Back::Proxy(_) => None,
        }
    }

    /// Tells a front something, and does what it says. Behind it, a stream is called by its link and its own number.
    fn tell(&mut self, link: LinkId, now: u64, input: impl FnOnce(&mut Front)) {
        let Some(front) = self.fronts.get_mut(&link) else {
            return;
        };
        if let Some(at) = front.next_tick_ms() {
            self.timers.remove(&(at, link));
        }
        input(front);
        let name = |stream: u32| u64::from(link) << 32 | u64::from(stream);
        while let Some(output) = front.poll() {
            match (output, &mut self.back) {
                (FrontOutput::Send(bytes), _) => self.sockets.send(link, bytes),
                (FrontOutput::Close, _) => self.sockets.outputs.push_back(Output::Close { link }),
                (FrontOutput::Ask { stream, token, ask }, Back::Proxy(upstream)) => {
                    upstream.proxy.ask(name(stream), &token, ask, now);
                }
                (FrontOutput::Ask { stream, token, ask }, Back::Store(alone)) => {
                    if let Some(reply) = alone.ask(name(stream), &token, &ask, now) {
                        front.reply(stream, reply, now);
                    }
                }
            }
        }
        self.timers.extend(front.next_tick_ms().map(|at| (at, link)));
        if front.is_over() {
            self.fronts.remove(&link);
        }
    }

    fn settle(&mut self, now: u64) {
        while let Some((stream, reply)) = match &mut self.back {
            Back::Store(alone) => alone.poll(),
            Back::Proxy(upstream) => upstream.poll(&mut self.sockets),
        } {
            self.tell((stream >> 32) as LinkId, now, |front| {
                front.reply(stream as u32, reply, now);
            });
        }
    }
}
