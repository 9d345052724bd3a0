//! Clients: those of [`quorate::revision::client`], each call of whom goes to the member that answered last, or to whoever leads.
//!
//! One client is one process. It may write and read, hold a session with a place in a queue, and watch.

mod broken;
mod driver;
mod proxy;
mod worker;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::revision::client::{
    self, Election, Failure, Isolation, Mutex, Read, Session, SessionConfig, Stm, TrackerConfig, WatchTracker,
};
use quorate::revision::{
    CompactionRequest, Compare, LeaseRevokeRequest, PutRequest, RangeRequest, Request, RequestOp, TxnRequest,
};

use driver::{Asker, Call, DEAD, Machine, Part};

use super::action::Change;
use super::config::RevisionExtras;
use super::payload::Payload;
use super::{ELECTION, Fact, LOCK, WORK, lease, text};
use crate::config::Config;
use crate::event::What;
use crate::invariant::Violation;
use crate::linearizable::History;
use crate::network::{Address, Numbers};
use crate::operation::{Fate, Op};
use crate::payload::Effects;
use crate::random::Random;
use crate::scene::Here;
use crate::time::{MILLISECOND, SECOND, Time};
use crate::view::ClientView;

/// How many of the revisions that it was told last are remembered, for questions.
const REMEMBERED: usize = 64;

/// The operation that has no answer yet.
#[derive(Clone, Debug)]
struct Pending {
    place: usize,
    op: Op,
    attempts: u64,
    /// What an appended value is then.
    written: String,
}

impl Pending {
    fn new(place: usize, op: Op) -> Self {
        let written = String::new();
        Self {
            place,
            op,
            attempts: 1,
            written,
        }
    }
}

/// What it wants of a queue.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Wants {
    Nothing,
    Lock,
    Lead(String),
}

/// What a place in a queue lives by.
pub(super) enum By {
    Lease(i64),
    /// One of its own.
    Session(Box<Session>),
}

/// How a process is.
#[derive(Clone, Debug)]
enum State {
    Awake,
    /// It stands still, and takes in later what comes.
    Asleep(Vec<Payload>),
    Dead,
}

#[derive(Clone, Debug)]
pub(super) struct Client {
    pub(super) id: u64,
    settings: RevisionExtras,
    random: Random,
    machines: u64,
    busy: bool,
    watches: bool,
    state: State,
    parts: BTreeMap<Part, Machine>,
    calls: BTreeMap<u64, Call>,
    numbers: Numbers,
    target: u64,
    serial: u64,
    pending: Option<Pending>,
    /// When it asks next of itself.
    next_op: Option<Time>,
    wants: Wants,
    /// Whether it stands for election of itself.
    stands: bool,
    /// Whether it wants nothing any more once it was served.
    is_last_turn: bool,
    sessions: u64,
    /// When it begins another session.
    next_session: Option<Time>,
    /// The token by which it has the lock, or leads.
    token: Option<i64>,
    /// When the holder writes next, and when it gives the lock back.
    next_work: Option<Time>,
    leaves: Option<Time>,
    /// What became of the last order.
    order: String,
    /// The revisions that it was told last, and how often it asked what there is.
    told: Vec<i64>,
    relists: u64,
    /// What it should have been told before.
    #[cfg(feature = "broken-rules")]
    held_back: Option<Fact>,
    token_of_wake: u64,
    wakes: Option<Time>,
    /// Until when it looks at no timer, for it has just woken up.
    drowsy_until: Time,
    /// Whether it is a worker, when it makes its next id, and how many it made.
    makes_ids: bool,
    next_id: Option<Time>,
    ids: u64,
    /// The client that is the proxy, and the proxy itself if this is the one.
    proxy: Option<u64>,
    relay: Option<Box<proxy::Relay>>,
}

impl Client {
    pub(super) fn new(id: u64, config: &Config, settings: &RevisionExtras) -> Self {
        let watchers = config.clients + settings.consumers;
        let candidates = watchers + settings.watchers;
        let queues = id > config.clients && id <= watchers;
        let stands = id > candidates && id <= candidates + settings.candidates;
        Self {
            id,
            settings: settings.clone(),
            random: Random::new(config.seed, 1_000 + id),
            machines: settings.raft.machines(),
            busy: id <= config.clients,
            watches: id > watchers && id <= candidates,
            state: State::Awake,
            parts: BTreeMap::new(),
            calls: BTreeMap::new(),
            numbers: Numbers::of(Address::Client(id)),
            target: (id - 1) % settings.raft.nodes + 1,
            serial: 0,
            pending: None,
            next_op: None,
            wants: match (queues, stands) {
                (true, _) => Wants::Lock,
                (_, true) => Wants::Lead(format!("c{id}")),
                _ => Wants::Nothing,
            },
            stands,
            is_last_turn: false,
            sessions: 0,
            next_session: None,
            token: None,
            next_work: None,
            leaves: None,
            order: "none".to_string(),
            told: Vec::new(),
            relists: 0,
            #[cfg(feature = "broken-rules")]
            held_back: None,
            token_of_wake: 0,
            wakes: None,
            drowsy_until: 0,
            makes_ids: (1..=settings.workers).contains(&id.saturating_sub(candidates + settings.candidates)),
            next_id: None,
            ids: 0,
            proxy: settings.proxy.then(|| config.busy_clients()),
            relay: None,
        }
    }

    // ---- questions

    pub(super) fn is_waiting(&self) -> bool {
        self.pending.is_some()
    }

    pub(super) fn is_awake(&self) -> bool {
        matches!(self.state, State::Awake)
    }

    pub(super) fn is_dead(&self) -> bool {
        matches!(self.state, State::Dead)
    }

    /// Whether it wants a place in the queue for the lock.
    pub(super) fn wants_lock(&self) -> bool {
        self.wants == Wants::Lock
    }

    /// Whether it wants a place in any queue.
    pub(super) fn queues(&self) -> bool {
        self.wants != Wants::Nothing
    }

    /// The token by which it believes to have the lock, or to lead.
    pub(super) fn holds(&self) -> Option<i64> {
        self.token
    }

    /// Whether its session may be relied upon, as far as it knows, and it does anything at all.
    pub(super) fn may_act(&self, now: u64) -> bool {
        self.is_awake() && self.session().is_some_and(|session| session.is_valid(now))
    }

    /// Its session, or that of its place in a queue.
    fn session(&self) -> Option<&Session> {
        let parts = [Part::Session, Part::Queue].into_iter();
        parts
            .filter_map(|part| self.parts.get(&part))
            .find_map(|part| part.inner.session())
    }

    /// The lease of its latest session. etcd may have it still when the client is dead.
    pub(super) fn latest_lease(&self) -> Option<i64> {
        (self.sessions > 0).then(|| match self.settings.shares_lease() {
            true => 1,
            false => lease(self.id, self.sessions),
        })
    }

    pub(super) fn order(&self) -> &str {
        &self.order
    }

    pub(super) fn told(&self) -> &[i64] {
        &self.told
    }

    pub(super) fn relists(&self) -> u64 {
        self.relists
    }

    /// None for one that never did anything.
    pub(super) fn view(&self, history: &History) -> Option<ClientView> {
        let last = history.last_of(self.id).cloned();
        let doing = self.doing();
        (self.busy || last.is_some() || !doing.is_empty()).then(|| ClientView {
            client: self.id,
            busy: self.busy,
            target: self
                .relay
                .as_ref()
                .map_or(self.target, |relay| u64::from(relay.proxy.member()) + 1),
            attempts: self.pending.as_ref().map_or(0, |pending| pending.attempts),
            last,
            doing,
        })
    }

    /// What is worth comparing, as text.
    pub(super) fn describe(&self) -> String {
        let hashes = self
            .parts
            .values()
            .map(|part| format!(" {:016x}", part.inner.state_hash()));
        let hashes: String = hashes.collect();
        match hashes.is_empty() {
            true => hashes,
            false => format!("c{} {}{hashes}\n", self.id, self.doing()),
        }
    }

    fn doing(&self) -> String {
        match (&self.state, &self.relay, self.number()) {
            (State::Awake, Some(relay), _) => return format!("proxy for {} watches", relay.watches.len()),
            (State::Awake, _, Some(number)) => return format!("worker {number}"),
            (State::Asleep(_), _, Some(number)) => return format!("asleep, worker {number}"),
            (State::Awake, ..) if self.makes_ids => return "claims a number".to_string(),
            _ => {}
        }
        match (&self.state, self.token, &self.wants) {
            (State::Dead, ..) => "dead".to_string(),
            (State::Asleep(_), Some(token), _) => format!("asleep, holds {token}"),
            (State::Asleep(_), ..) => "asleep".to_string(),
            (_, Some(token), _) => format!("holds {token}"),
            (_, _, Wants::Lock) => "waits for the lock".to_string(),
            (_, _, Wants::Lead(_)) => "stands for election".to_string(),
            _ => match self.told.last() {
                Some(revision) => format!("told up to {revision}"),
                None if self.watches => "watches".to_string(),
                None => String::new(),
            },
        }
    }

    // ---- what is done to it

    pub(super) fn begin(&mut self, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.think(here);
        if self.proxy == Some(self.id) {
            self.relay = Some(Box::new(proxy::Relay::new(self.machines, &mut self.numbers, here)));
        }
        if self.makes_ids {
            self.make_id(here, effects);
        }
        if self.watches {
            let tracker = WatchTracker::new(TrackerConfig {
                key: Vec::from([0]),
                range_end: Vec::from([0]),
                progress_ms: Some(self.settings.progress_every / MILLISECOND),
                patience_ms: DEAD / MILLISECOND,
                ..TrackerConfig::default()
            });
            self.set(Part::Tracker, tracker);
            effects.revision.push(Fact::Began);
        }
        if self.wants != Wants::Nothing {
            self.begin_session(here, effects);
        }
        self.go_on(here, history, effects);
    }

    pub(super) fn stop(&mut self) {
        (self.busy, self.next_op) = (false, None);
        (self.next_work, self.leaves) = (None, None);
        self.settings.config.work_every = 0;
        self.settings.config.hold = 0;
        if self.settings.served_within > 0 {
            self.is_last_turn = true;
            // As soon as it looks at the clock.
            self.leaves = self.token.map(|_| 0);
        }
    }

    pub(super) fn sleep(&mut self) {
        if self.is_awake() {
            self.state = State::Asleep(Vec::new());
        }
    }

    /// It goes on with what it was about to do, and only then sees what time it is; where it is drowsy, a while later.
    pub(super) fn wake_up(
        &mut self,
        here: Here<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Violation> {
        let State::Asleep(backlog) = &mut self.state else {
            return None;
        };
        let backlog = core::mem::take(backlog);
        self.state = State::Awake;
        if self.next_work.is_some() {
            self.work(here, effects);
        }
        if self.makes_ids {
            self.make_id(here, effects);
        }
        let mut found = None;
        for payload in backlog {
            found = found.or(self.take(payload, here, history, effects));
        }
        found.or(match self.settings.drowsy {
            0 => self.look_at_clock(here, history, effects),
            drowsy => {
                self.drowsy_until = here.now + 1 + self.random.below(drowsy);
                self.go_on(here, history, effects)
            }
        })
    }

    /// Its process ends, and says nothing to anybody.
    pub(super) fn kill(&mut self, here: Here<'_>, history: &mut History) -> Option<Violation> {
        self.state = State::Dead;
        self.parts.clear();
        self.calls.clear();
        (self.relay, self.next_id) = (None, None);
        (self.token, self.wakes, self.next_op, self.next_session) = (None, None, None, None);
        (self.next_work, self.leaves) = (None, None);
        let pending = self.pending.take()?;
        history.end(pending.place, Fate::Unknown, here.now)
    }

    /// A process that is dead starts anew.
    pub(super) fn start(&mut self, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        if self.is_dead() {
            self.state = State::Awake;
            self.begin(here, history, effects);
        }
    }

    pub(super) fn lock(&mut self, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.want(Wants::Lock, here, history, effects);
    }

    pub(super) fn campaign(&mut self, value: &str, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.want(Wants::Lead(value.to_string()), here, history, effects);
    }

    fn want(&mut self, wants: Wants, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.wants = wants;
        match self.lease(here) {
            Some(lease) if !self.settings.own_session => self.queue(By::Lease(lease), effects),
            None if self.parts.contains_key(&Part::Session) => {}
            _ => self.begin_session(here, effects),
        }
        self.go_on(here, history, effects);
    }

    /// Gives the lock back, or stops to lead.
    pub(super) fn unlock(&mut self, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.wants = Wants::Nothing;
        self.leave(effects);
        self.go_on(here, history, effects);
    }

    fn leave(&mut self, effects: &mut Effects) {
        if let Some(token) = self.token {
            self.learn("releases", || token.to_string(), effects);
        }
        (self.token, self.next_work, self.leaves) = (None, None, None);
        match self.parts.get_mut(&Part::Queue).map(|part| &mut part.inner) {
            Some(client::Client::Mutex(mutex)) => mutex.unlock(),
            Some(client::Client::Election(election)) => election.resign(),
            _ => {}
        }
    }

    /// Several changes as one, perhaps on conditions.
    pub(super) fn txn(
        &mut self,
        conditions: &[(String, i64)],
        guarded: bool,
        changes: &[Change],
        here: Here<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) {
        let conditions = conditions.iter().map(|(key, revision)| Compare {
            key: key.as_bytes().into(),
            target: quorate::revision::CompareTarget::Mod,
            mod_revision: *revision,
            ..Compare::default()
        });
        let txn = TxnRequest {
            compare: conditions.chain(self.guard().filter(|_| guarded)).collect(),
            success: changes.iter().map(Change::request).collect(),
            failure: Vec::new(),
        };
        self.give(Request::Txn(txn), here, history, effects);
    }

    pub(super) fn compact(&mut self, revision: i64, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        let physical = false;
        let request = Request::Compact(CompactionRequest { revision, physical });
        self.give(request, here, history, effects);
    }

    /// Has etcd end a lease, whoever keeps it alive.
    pub(super) fn revoke(&mut self, id: i64, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.give(Request::LeaseRevoke(LeaseRevokeRequest { id }), here, history, effects);
    }

    fn give(&mut self, request: Request, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.order = "pending".to_string();
        self.call(Asker::Order, request, here, effects);
        self.go_on(here, history, effects);
    }

    // ---- operations

    fn think(&mut self, here: Here<'_>) {
        if self.busy {
            self.next_op = Some(here.now + 1 + self.random.below(here.config.think));
        }
    }

    /// Asks for something, of that member if one is named.
    pub(super) fn ask(
        &mut self,
        op: &Op,
        node: Option<u64>,
        here: Here<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) {
        self.target = node.unwrap_or(self.target);
        self.begin_op(op.clone(), here, history, effects);
        self.go_on(here, history, effects);
    }

    fn begin_op(&mut self, op: Op, here: Here<'_>, history: &mut History, effects: &mut Effects) {
        self.next_op = None;
        self.serial += 1;
        let (client, serial) = (self.id, self.serial);
        effects.see(|| What::Asked {
            client,
            serial,
            text: op.to_string(),
        });
        let place = history.ask(client, serial, op.clone(), here.now);
        let request = match &op {
            Op::Put { key, value } => Request::Put(PutRequest {
                key: key.as_bytes().into(),
                value: value.as_bytes().into(),
                ..PutRequest::default()
            }),
            Op::Get { key } => Request::Range(RangeRequest {
                key: key.as_bytes().into(),
                ..RangeRequest::default()
            }),
            // It reads first, and writes if nobody else did.
            Op::Append { .. } => {
                self.pending = Some(Pending::new(place, op));
                self.set(Part::Stm, Stm::new(Isolation::default()));
                self.append();
                return;
            }
        };
        self.pending = Some(Pending::new(place, op));
        self.call(Asker::Op, request, here, effects);
    }

    /// Goes as far as it can; when more is known, it is run again.
    fn append(&mut self) {
        let Some(Pending {
            op: Op::Append { key, value },
            written,
            ..
        }) = &mut self.pending
        else {
            return;
        };
        if let Some(client::Client::Stm(stm)) = self.parts.get_mut(&Part::Stm).map(|part| &mut part.inner)
            && let Read::Value(before) = stm.read(key.as_bytes())
        {
            *written = text(&before.unwrap_or_default()) + value;
            stm.write(key.as_bytes(), written.as_bytes(), 0);
            stm.commit();
        }
    }

    fn end_op(
        &mut self,
        fate: Fate,
        here: Here<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Violation> {
        let pending = self.pending.take()?;
        self.parts.remove(&Part::Stm);
        let found = history.end(pending.place, fate, here.now);
        if let Some(operation) = history.last_of(self.id) {
            effects.see(|| operation.answered());
        }
        self.think(here);
        found
    }

    // ---- sessions, locks and elections

    fn begin_session(&mut self, here: Here<'_>, effects: &mut Effects) {
        self.next_session = None;
        self.sessions += 1;
        let mut session = Session::new(SessionConfig {
            ttl_s: (self.settings.ttl / SECOND).cast_signed(),
            lease: self.latest_lease().unwrap_or_default(),
            margin_ms: self.settings.margin / MILLISECOND,
        });
        if self.settings.own_session {
            return self.queue(By::Session(Box::new(session)), effects);
        }
        session.start(here.now / MILLISECOND);
        self.set(Part::Session, session);
    }

    fn lease(&self, here: Here<'_>) -> Option<i64> {
        let session = self
            .session()
            .filter(|session| session.is_valid(here.now / MILLISECOND));
        session.map(Session::lease)
    }

    /// Shows something that the client knows from now on.
    fn learn(&self, channel: &'static str, text: impl FnOnce() -> String, effects: &mut Effects) {
        let client = self.id;
        effects.see(|| What::Learned {
            client,
            channel,
            text: text(),
        });
    }

    /// Takes a place in the queue.
    fn queue(&mut self, by: By, effects: &mut Effects) {
        let mut machine: client::Client = match self.wants.clone() {
            Wants::Nothing => return,
            Wants::Lock => {
                let mut mutex = match by {
                    By::Lease(lease) => Mutex::new(LOCK, lease),
                    By::Session(session) => Mutex::with_session(LOCK, *session),
                };
                mutex.lock();
                mutex.into()
            }
            Wants::Lead(value) => {
                let mut election = match by {
                    By::Lease(lease) => Election::new(ELECTION, lease),
                    By::Session(session) => Election::with_session(ELECTION, *session),
                };
                election.campaign(value.as_bytes());
                election.into()
            }
        };
        if !self.settings.probing {
            // Its driver does not look whether its watch stands, so it does.
            machine.set_patience_ms(DEAD / MILLISECOND);
        }
        self.learn("queues", String::new, effects);
        self.set(Part::Queue, machine);
    }

    fn guard(&self) -> Option<Compare> {
        match self.parts.get(&Part::Queue).map(|part| &part.inner) {
            Some(client::Client::Mutex(mutex)) => Some(mutex.guard()),
            Some(client::Client::Election(election)) => Some(election.guard()),
            // Nobody's key: it never holds.
            _ => Some(Compare {
                key: LOCK.into(),
                target: quorate::revision::CompareTarget::Create,
                create_revision: -1,
                ..Compare::default()
            }),
        }
    }

    /// The holder writes its token, if it still has the lock; or in any case, if it does not think of that.
    fn work(&mut self, here: Here<'_>, effects: &mut Effects) {
        let Some(token) = self.token else {
            return;
        };
        let put = PutRequest {
            key: WORK.into(),
            value: token.to_string().into_bytes(),
            ..PutRequest::default()
        };
        let txn = TxnRequest {
            compare: self.guard().filter(|_| self.settings.guard).into_iter().collect(),
            success: Vec::from([RequestOp::Put(put)]),
            failure: Vec::new(),
        };
        self.call(Asker::Order, Request::Txn(txn), here, effects);
        self.next_work = Some(here.now + self.settings.work_every.max(1));
    }

    fn got(&mut self, token: i64, here: Here<'_>, effects: &mut Effects) {
        let channel = if self.wants == Wants::Lock { "holds" } else { "leads" };
        self.learn(channel, || token.to_string(), effects);
        self.token = Some(token);
        effects.revision.push(Fact::Held { token });
        if self.wants == Wants::Lock {
            let (work, hold) = (self.settings.work_every, self.settings.hold);
            self.next_work = (work > 0).then(|| here.now + 1 + self.random.below(work));
            self.leaves = (hold > 0).then(|| here.now + 1 + self.random.below(2 * hold));
        } else if self.stands && self.settings.hold > 0 {
            self.leaves = Some(here.now + 1 + self.random.below(2 * self.settings.hold));
        }
        if self.is_last_turn {
            self.leaves = Some(here.now + 1);
        }
    }

    /// It is out of the queue, as it wanted.
    fn left(&mut self, here: Here<'_>, effects: &mut Effects) {
        if self.is_last_turn {
            // It ends in good order. Nothing that it sent and that is still on its way can bring its key back.
            self.wants = Wants::Nothing;
            let session = self.parts.get_mut(&Part::Session);
            if let Some(session) = session.and_then(|part| part.inner.session_mut()) {
                session.close(here.now / MILLISECOND);
            }
        } else if self.wants != Wants::Nothing {
            // It wants it again, behind all who wait.
            match self.lease(here) {
                _ if self.settings.own_session => self.begin_session(here, effects),
                Some(lease) => self.queue(By::Lease(lease), effects),
                None => {}
            }
        }
    }

    /// A lock or a candidate gave up.
    fn failed(&mut self, failure: &Failure, here: Here<'_>, effects: &mut Effects) {
        (self.token, self.next_work, self.leaves) = (None, None, None);
        self.parts.remove(&Part::Queue);
        if *failure != Failure::SessionExpired && self.settings.served_within > 0 {
            // It holds nothing and waits for nothing, as it says. So it does something else, by the same session.
            self.wants = Wants::Nothing;
        } else if self.settings.own_session || self.lease(here).is_some() {
            // Its lease ended by the server's clock, before it did by its own.
            self.lose_session(here, effects);
        }
    }

    /// What rests on the session is lost with it.
    fn lose_session(&mut self, here: Here<'_>, effects: &mut Effects) {
        if self.parts.contains_key(&Part::Session) || self.settings.own_session {
            let token = self.token.map_or_else(String::new, |token| token.to_string());
            self.learn("loses", || token, effects);
        }
        (self.token, self.next_work, self.leaves) = (None, None, None);
        self.parts.remove(&Part::Session);
        if let Some(queue) = self.parts.get_mut(&Part::Queue) {
            queue.inner.session_ended();
        }
        if self.wants != Wants::Nothing {
            self.next_session = Some(here.now + 1 + self.random.below(500 * MILLISECOND));
        }
    }
}
