//! The client: what it is told, and what it tells.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::cache::Cache;
use super::config::Config;
use super::error::Error;
use super::greeting::Heard;
use super::line::{Line, NOBODY, Owed, Purpose, State};
use super::nodes::Nodes;
use super::output::Output;
use super::pubsub;
use super::reading::Looked;
use super::search::Search;
use crate::cluster::{Address, Recent, SlotMap};
use crate::random::Random;
use crate::resp::{Decoder, Encoder, Limits, Value, View, encode_command};

/// What is told before anything is read or written.
#[derive(Clone, Debug)]
pub(super) enum Told {
    Connect(u64, Address),
    Close(u64),
    Failed(u64, Error),
    /// What was replied before, or what several nodes replied, made one.
    Reply(u64, Vec<u8>),
    Interrupted,
    Ended(u64),
    /// A key changed, or any may have.
    Invalidated(Option<Vec<u8>>),
}

impl Told {
    pub(super) fn reply(request: u64, reply: &Value) -> Self {
        let mut encoder = Encoder::default();
        // It was made of replies, so that it can be written.
        _ = encoder.value(reply);
        Self::Reply(request, encoder.take())
    }
}

const UNBOUNDED: Limits = Limits {
    max_depth: None,
    max_bulk: None,
    max_line: None,
    max_elements: None,
    max_reply: None,
};

/// The line that all share.
pub(super) const SHARED: usize = 0;

/// A client of one server, of sentinels or of a cluster, without its sockets. See the [module](super) for the contract.
#[derive(Clone, Debug)]
pub struct Client {
    pub(super) config: Config,
    /// The first is [`SHARED`].
    pub(super) lines: Vec<Line>,
    pub(super) links: BTreeMap<u64, usize>,
    /// Lines that have something to read or to write.
    queue: VecDeque<usize>,
    pub(super) told: VecDeque<Told>,
    pub(super) random: Random,
    /// The last number that was given out, to requests and sessions.
    pub(super) numbers: u64,
    opened: u64,
    pub(super) now: u64,
    /// Whether a connection ever stood.
    pub(super) has_stood: bool,
    /// What the greeting said last, for a driver that reads.
    pub(super) words: Vec<u8>,
    pub(super) sessions: BTreeMap<u64, usize>,
    /// The line of subscriptions, once there was one.
    pub(super) subscriber: Option<usize>,
    /// The line of commands that replicas may answer, once there was one.
    pub(super) reader: Option<usize>,
    /// Who looks for the master, if sentinels know it.
    pub(super) search: Option<Search>,
    /// The nodes of a cluster, if it is one.
    pub(super) nodes: Option<Nodes>,
    pub(super) cache: Option<Cache>,
    pub(super) recent: Recent,
    /// What was told last and is not read from a connection.
    shown: (Address, Decoder, Vec<u8>),
}

impl Client {
    /// A client that knows where its server is, and connects when there is something to do.
    pub fn new(config: Config) -> Self {
        let first = config.servers.first().clone();
        Self {
            lines: alloc::vec![Line::new(&config.limits, Purpose::Shared, first.clone())],
            links: BTreeMap::new(),
            queue: VecDeque::new(),
            told: VecDeque::new(),
            random: Random::new(config.seed),
            numbers: NOBODY,
            opened: 0,
            now: 0,
            has_stood: false,
            words: Vec::new(),
            sessions: BTreeMap::new(),
            subscriber: None,
            reader: None,
            search: Search::new(&config),
            nodes: Nodes::new(&config),
            cache: (config.cache_bytes > 0).then(|| Cache::new(config.cache_bytes)),
            recent: Recent::default(),
            // What is shown was let in before.
            shown: (first, Decoder::new(UNBOUNDED), Vec::new()),
            config,
        }
    }

    // ---- connections and the clock

    /// A connection stands.
    ///
    /// # Errors
    /// [`Error::UnknownLink`].
    pub fn connected(&mut self, link: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        let place = self.place(link)?;
        let line = &mut self.lines[place];
        if let State::Opening { until } = line.state {
            line.state = State::Greeting { until };
            let config = greeted_as(line.purpose, &self.config, self.search.as_ref());
            let mut heard = line.greeting.begin(config, !line.is_old, &mut line.words);
            // A load balancer accepts connections without a server behind it. A write that went there would have an unknown outcome.
            if heard == Heard::Ready && !matches!(line.purpose, Purpose::Search { .. }) {
                heard = line.greeting.ping(&mut line.words);
            }
            self.greeted(place, heard);
            self.look(place);
        }
        Ok(())
    }

    /// Bytes came over a connection.
    ///
    /// # Errors
    /// [`Error::UnknownLink`].
    pub fn received(&mut self, link: u64, bytes: &[u8], now: u64) -> Result<(), Error> {
        self.now = now;
        let place = self.place(link)?;
        let line = &mut self.lines[place];
        line.heard = now;
        line.decoder.feed(bytes);
        self.look(place);
        Ok(())
    }

    /// A connection could not be made, or is gone.
    ///
    /// # Errors
    /// [`Error::UnknownLink`].
    pub fn closed(&mut self, link: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        let place = self.place(link)?;
        let line = &mut self.lines[place];
        // Some proxies answer `HELLO` so (twemproxy), and may answer what is said without it.
        let is_silent = line.decoder.offset() == 0 && line.decoder.buffered() == 0;
        let hung_up = is_silent && matches!(line.state, State::Greeting { .. });
        line.is_old ^= hung_up;
        let has_hope = self.has_stood || (hung_up && line.is_old);
        self.lose_because(place, has_hope, None);
        Ok(())
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        self.now = now;
        for place in 0..self.lines.len() {
            let line = &self.lines[place];
            match line.state {
                State::Opening { until } | State::Greeting { until } if now >= until => self.hang_up(place),
                State::Up | State::Leaving if self.silence(line).is_some_and(|at| now >= at) => match line.is_owing() {
                    true => self.hang_up(place),
                    // Nobody publishes anything, or nobody is there.
                    false => {
                        let ping = Owed::nobodys();
                        self.push(place, ping, now, |wire| encode_command(&[b"PING"], wire));
                    }
                },
                _ => {}
            }
            if self.lines[place].look_at <= now {
                self.expire(place);
            }
            self.open(place);
            for (owed, bytes) in self.lines[place].retries.take_due(now) {
                self.push(place, owed, now, |wire| wire.extend_from_slice(&bytes));
            }
        }
        self.search_tick();
        self.route_tick();
    }

    // ---- outputs and questions

    /// The next thing to do.
    pub fn poll(&mut self) -> Option<Output<'_>> {
        loop {
            if let Some(told) = self.told.pop_front() {
                return Some(match told {
                    Told::Connect(link, address) => {
                        self.shown.0 = address;
                        Output::Connect {
                            link,
                            address: &self.shown.0,
                            tls: self.config.tls,
                        }
                    }
                    Told::Reply(request, reply) => {
                        self.shown.1.reset();
                        self.shown.1.feed(&reply);
                        _ = self.shown.1.poll();
                        self.uncached(request);
                        let reply = self.shown.1.last().next()?;
                        Output::Done { request, reply }
                    }
                    Told::Close(link) => Output::Close { link },
                    Told::Failed(request, error) => {
                        self.uncached(request);
                        Output::Failed { request, error }
                    }
                    Told::Interrupted => Output::Interrupted,
                    Told::Ended(session) => Output::Ended { session },
                    Told::Invalidated(key) => {
                        let is_one = key.is_some();
                        self.shown.2 = key.unwrap_or_default();
                        let key = is_one.then_some(&*self.shown.2);
                        Output::Invalidated { key }
                    }
                });
            }
            let place = *self.queue.front()?;
            match self.look_at(place) {
                Looked::Reply(request) => {
                    let line = &self.lines[place];
                    let reply = line.decoder.last().next()?;
                    if let Some(cache) = &mut self.cache {
                        match line.link.filter(|_| line.greeting.tracks && !reply.is_error()) {
                            Some(link) => cache.keep(request, link, reply.raw()),
                            None => _ = cache.ended(request),
                        }
                    }
                    return Some(Output::Done { request, reply });
                }
                Looked::Line(session) => {
                    let reply = self.lines[place].decoder.last().next()?;
                    let line = reply.as_bytes().unwrap_or_default();
                    return Some(Output::Monitored { session, line });
                }
                Looked::Message => {
                    let reply = self.lines[place].decoder.last().next()?;
                    return pubsub::message(&reply);
                }
                Looked::Send(piece) => {
                    let link = self.lines[place].link?;
                    let bytes = match piece {
                        Some(piece) => self.lines[place].piece(piece),
                        None => &self.words,
                    };
                    return Some(Output::Send { link, bytes });
                }
                Looked::Again => {}
                Looked::Nothing => {
                    self.lines[place].is_queued = false;
                    self.queue.pop_front();
                }
            }
        }
    }

    /// When [`tick`](Self::tick) has something to do, if nothing else comes before.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let of_lines = self.lines.iter().flat_map(|line| {
            let state = match line.state {
                State::Down { until } => (!line.owed.is_empty()).then_some(until),
                State::Opening { until } | State::Greeting { until } => Some(until),
                State::Looking => None,
                State::Up | State::Leaving => self.silence(line),
            };
            let deadline = (!line.owed.is_empty() && line.look_at < u64::MAX).then_some(line.look_at);
            state.into_iter().chain(deadline).chain(line.retries.at())
        });
        let of_search = self.search.as_ref().and_then(Search::next_tick_ms);
        let of_nodes = self.nodes.as_ref().and_then(Nodes::next_tick_ms);
        of_lines.chain(of_search).chain(of_nodes).min()
    }

    /// Which node of a cluster has which slots, as far as it is known. `None` for what is no cluster.
    pub fn map(&self) -> Option<&SlotMap> {
        self.nodes.as_ref().map(|nodes| nodes.router.map())
    }

    /// How many bytes of commands wait for their replies. A driver that reads commands from elsewhere stops at some mark of its own.
    pub fn waiting(&self) -> usize {
        self.lines.iter().map(Line::waiting).sum()
    }

    // ---- lines

    pub(super) fn push(&mut self, place: usize, owed: Owed, now: u64, write: impl FnOnce(&mut Vec<u8>)) -> u64 {
        self.now = now;
        let line = &mut self.lines[place];
        if !line.is_owing() {
            line.heard = now;
        }
        line.push(owed, write);
        self.open(place);
        self.look(place);
        owed.request
    }

    /// A line for one command, or one caller, alone.
    pub(super) fn idle(&mut self) -> usize {
        let is_idle =
            |line: &Line| line.purpose == Purpose::Alone && line.owed.is_empty() && line.state != State::Leaving;
        let idle = self
            .lines
            .iter()
            .position(|line| is_idle(line) && line.retries.at().is_none());
        self.known_or_new(idle, Purpose::Alone)
    }

    /// That line, or if there is none yet, one for this.
    pub(super) fn known_or_new(&mut self, known: Option<usize>, purpose: Purpose) -> usize {
        known.unwrap_or_else(|| {
            let address = self.config.servers.first().clone();
            self.line(purpose, address)
        })
    }

    fn place(&self, link: u64) -> Result<usize, Error> {
        self.links.get(&link).copied().ok_or(Error::UnknownLink(link))
    }

    /// A line has something to read or to write.
    pub(super) fn look(&mut self, place: usize) {
        if !core::mem::replace(&mut self.lines[place].is_queued, true) {
            self.queue.push_back(place);
        }
    }

    /// Connects a line that has something to do and no connection.
    pub(super) fn open(&mut self, place: usize) {
        let line = &self.lines[place];
        let is_due = matches!(line.state, State::Down { until } if until <= self.now);
        if !is_due || line.owed.is_empty() {
            return;
        }
        match (&self.search, &self.nodes) {
            (Some(_), _) => self.look_for_master(place),
            (None, Some(_)) => self.dial_node(place),
            (None, None) => self.dial(place),
        }
    }

    /// Connects a line to where it leads.
    pub(super) fn dial(&mut self, place: usize) {
        let line = &mut self.lines[place];
        self.opened += 1;
        line.link = Some(self.opened);
        line.state = State::Opening {
            until: self.now.saturating_add(self.config.connect_timeout_ms),
        };
        self.links.insert(self.opened, place);
        self.told.push_back(Told::Connect(self.opened, line.address.clone()));
    }

    /// One more line, and its place.
    pub(super) fn line(&mut self, purpose: Purpose, address: Address) -> usize {
        self.lines.push(Line::new(&self.config.limits, purpose, address));
        self.lines.len() - 1
    }

    /// A request is over, and its reply is not kept.
    pub(super) fn uncached(&mut self, request: u64) {
        if let Some(cache) = &mut self.cache {
            cache.ended(request);
        }
    }

    /// A push came that is about no subscription.
    pub(super) fn pushed(&mut self, place: usize) {
        let reply = self.lines[place].decoder.last().next();
        let Some(mut items) = reply.as_ref().map(View::items) else {
            return;
        };
        let kind = items.next().and_then(|kind| kind.as_bytes());
        let (Some(cache), Some(b"invalidate")) = (&mut self.cache, kind) else {
            return;
        };
        // A null stands for all keys, after FLUSHALL.
        match items.next().filter(|keys| !keys.is_null()) {
            None => {
                cache.clear();
                self.told.push_back(Told::Invalidated(None));
            }
            Some(keys) => {
                for key in keys.items().filter_map(|key| key.as_bytes()) {
                    cache.changed(key);
                    self.told.push_back(Told::Invalidated(Some(key.to_vec())));
                }
            }
        }
    }

    /// When a line that stands was silent for too long.
    fn silence(&self, line: &Line) -> Option<u64> {
        let silence = self.config.silence_ms;
        let silence = match line.purpose {
            _ if silence == 0 => return None,
            // They have somebody else who looks at the clock.
            Purpose::Search { .. } | Purpose::Spare | Purpose::Node { .. } | Purpose::Alone => return None,
            // Between messages there may be long pauses: after half of the time the server is asked whether it is there.
            Purpose::Subscriptions if !line.is_owing() && !line.held.is_empty() => silence.div_ceil(2),
            _ if !line.is_owing() => return None,
            _ => silence,
        };
        Some(line.heard.saturating_add(silence))
    }
}

/// How whoever is at the end of a line is greeted.
pub(super) fn greeted_as<'a>(purpose: Purpose, config: &'a Config, search: Option<&'a Search>) -> &'a Config {
    match (purpose, search) {
        (Purpose::Search { is_sentinel: true, .. }, Some(search)) => &search.greeting,
        _ => config,
    }
}
