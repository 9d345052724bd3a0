//! The gateway as one machine that handles connections and bytes.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::admission::Admission;
use super::front::{Front, FrontOutput};
use super::standalone::Standalone;
use crate::etcd::api::{Ask, Profile};
use crate::etcd::proxy::Proxy;
use crate::etcd::proxy::upstream::Upstream;
use crate::etcd::store::Store;
use crate::etcd::wire::http::split_url;
use crate::etcd::wire::limits::{LONG_PIPELINE, MAX_PIPELINED, check_nesting};
use crate::etcd::wire::sockets::{LinkId, Output, Sockets};
use crate::etcd::wire::status::ErrorStatus;
use crate::secrets::debug_only;

/// An HTTP server for etcd's JSON gateway, without sockets. It serves a local store or proxies a cluster.
///
/// Call [`accept`](Self::accept) for each client connection, pass incoming bytes to [`received`](Self::received), call
/// [`tick`](Self::tick) at [`next_tick_ms`](Self::next_tick_ms), and drain [`poll`](Self::poll). Inputs for closed
/// connections are ignored.
#[derive(Clone)]
pub struct Gateway {
    backend: Backend,
    /// `None` for a store, which has only test data.
    admission: Option<Arc<Admission>>,
    fronts: BTreeMap<LinkId, Front>,
    /// The next tick of each front that has a timer.
    timers: BTreeSet<(u64, LinkId)>,
    sockets: Sockets,
}

debug_only!(Gateway { admission });

#[derive(Clone, Debug)]
enum Backend {
    Store(Box<Standalone>),
    Proxy(Box<Upstream>),
}

impl Gateway {
    /// Creates a gateway that serves a store as a single-member cluster. `url` is the client URL that it advertises.
    pub fn of_store(store: Store, url: &str) -> Self {
        Self::with_backend(Backend::Store(Box::new(Standalone::new(store, url))))
    }

    /// Creates a gateway that forwards requests to the members at `member_urls`, in the order of their indices. Each
    /// request has its member's host and path prefix. The member list names `url`, the gateway's own client URL.
    ///
    /// It refuses requests from web pages, and those for any host name but `localhost` and that of `url`.
    pub fn of_proxy_at(proxy: Proxy, url: &str, member_urls: Vec<String>) -> Self {
        let mut admission = Admission::default();
        admission.allow(split_url(url).0);
        let upstream = Upstream::new(proxy, url.into(), member_urls);
        Self {
            admission: Some(admission.into()),
            ..Self::with_backend(Backend::Proxy(Box::new(upstream)))
        }
    }

    /// Lets later connections to a proxy come from an origin, such as `https://app.example`, or name a host, such as
    /// `etcd-proxy`. A store answers all.
    pub fn allow(&mut self, name: &str) {
        if let Some(admission) = &mut self.admission {
            Arc::make_mut(admission).allow(name);
        }
    }

    fn with_backend(backend: Backend) -> Self {
        Self {
            backend,
            admission: None,
            fronts: BTreeMap::new(),
            timers: BTreeSet::new(),
            sockets: Sockets::default(),
        }
    }

    /// Call this when a client connects. Returns the ID of the connection.
    pub fn accept(&mut self) -> LinkId {
        let (link, profile) = (
            self.sockets.next_link(),
            self.store().map_or(Profile::Latest, |store| store.config().profile),
        );
        let mut front = Front::new(profile);
        if let Some(admission) = &self.admission {
            front.admit_only(Arc::clone(admission));
            front.refuse_unknown_names();
        }
        self.fronts.insert(link, front);
        link
    }

    /// Call this when a connection to a member is established.
    pub fn connected(&mut self, link: LinkId) {
        if let Backend::Proxy(upstream) = &mut self.backend {
            upstream.connected(link, &mut self.sockets);
        }
    }

    /// Handles bytes read from a connection, split at any point. A malformed request gets an error response, and its
    /// connection is closed. `now` is in milliseconds.
    pub fn received(&mut self, link: LinkId, bytes: &[u8], now: u64) {
        if let Backend::Proxy(upstream) = &mut self.backend {
            upstream.received(link, bytes, now, &mut self.sockets);
        }
        self.drive_front(link, now, |front| front.received(bytes));
        self.drain_backend(now);
    }

    /// Takes the number of bytes that wait because a client does not read. Its JSON watch is paused at 1 MiB, and
    /// catches up once 0 is reported. `now` is in milliseconds.
    pub fn report_unsent(&mut self, link: LinkId, bytes: u64, now: u64) {
        self.drive_front(link, now, |front| front.report_unsent(bytes));
        self.drain_backend(now);
    }

    /// Call this when a connection closes or cannot be established. `now` is in milliseconds.
    pub fn closed(&mut self, link: LinkId, now: u64) {
        if let Backend::Proxy(upstream) = &mut self.backend {
            upstream.closed(link, now);
        }
        self.drive_front(link, now, Front::closed);
        self.drain_backend(now);
    }

    /// Advances the clock to `now`, in milliseconds of any monotonic clock, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        match &mut self.backend {
            Backend::Store(standalone) => standalone.store.tick(now),
            Backend::Proxy(upstream) => upstream.proxy.tick(now),
        }
        for (_, link) in self.timers.range(..=(now, LinkId::MAX)).copied().collect::<Vec<_>>() {
            self.drive_front(link, now, |front| front.tick(now));
        }
        self.drain_backend(now);
        if let Backend::Proxy(upstream) = &mut self.backend {
            upstream.check_slow_members(&mut self.sockets);
        }
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let backend = match &self.backend {
            Backend::Store(standalone) => standalone.store.next_tick_ms(),
            Backend::Proxy(upstream) => upstream.next_tick_ms(),
        };
        backend.into_iter().chain(self.timers.first().map(|(at, _)| *at)).min()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.sockets.outputs.pop_front()
    }

    /// Returns the store being served, or `None` for a proxy.
    pub fn store(&self) -> Option<&Store> {
        match &self.backend {
            Backend::Store(standalone) => Some(&standalone.store),
            Backend::Proxy(_) => None,
        }
    }

    /// Passes an input to a front and processes its outputs. The backend's stream IDs combine the link ID with the
    /// front's stream number.
    fn drive_front(&mut self, link: LinkId, now: u64, input: impl FnOnce(&mut Front)) {
        let Some(front) = self.fronts.get_mut(&link) else {
            return;
        };
        if let Some(at) = front.next_tick_ms() {
            self.timers.remove(&(at, link));
        }
        input(front);
        let stream_id = |stream: u32| u64::from(link) << 32 | u64::from(stream);
        let mut sent = 0;
        while let Some(output) = front.poll() {
            match (output, &mut self.backend) {
                (FrontOutput::Send(bytes), _) => {
                    sent += bytes.len();
                    self.sockets.send(link, bytes);
                }
                (
                    FrontOutput::Ask {
                        ask: Ask::Call(_) | Ask::Other { .. },
                        ..
                    },
                    _,
                ) if sent > MAX_PIPELINED => {
                    front.abort(ErrorStatus::new(8, LONG_PIPELINE));
                }
                (FrontOutput::Close, _) => self.sockets.outputs.push_back(Output::Close { link }),
                (FrontOutput::Ask { stream, token, ask }, Backend::Proxy(upstream)) => {
                    if let Ask::Call(request) = &ask
                        && let Err(status) = check_nesting(request)
                    {
                        front.abort(status);
                    } else {
                        upstream.proxy.ask(stream_id(stream), &token, ask, now);
                    }
                }
                (FrontOutput::Ask { stream, token, ask }, Backend::Store(standalone)) => {
                    if let Some(reply) = standalone.ask(stream_id(stream), &token, &ask, now) {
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

    fn drain_backend(&mut self, now: u64) {
        while let Some((stream, reply)) = match &mut self.backend {
            Backend::Store(standalone) => standalone.poll(),
            Backend::Proxy(upstream) => upstream.poll(&mut self.sockets),
        } {
            self.drive_front((stream >> 32) as LinkId, now, |front| {
                front.reply(stream as u32, reply, now);
            });
        }
    }
}
