//! Clients built from [`quorate::revision::client`]. Each call goes to the member that answered last, or to the leader.
//!
//! A client is one process. It can read and write, hold a session, queue for a lock or election, and watch.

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

use driver::{Call, Caller, Machine, Part, WATCH_TIMEOUT};

use super::action::Change;
use super::config::RevisionConfig;
use super::payload::Payload;
use super::{ELECTION, Fact, LOCK, WORK, lease, text};
use crate::base::config::Config;
use crate::base::event::{Details, What, details};
use crate::base::network::{Address, ConnectionIds};
use crate::base::random::Random;
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::scene::Context;
use crate::scene::effects::Effects;
use crate::scene::invariant::Found;
use crate::scene::linearizable::History;
use crate::scene::operation::{Fate, Op};
use crate::scene::view::{Activity, ClientView};

/// The number of recently received revisions that a client keeps for questions.
const MAX_RECENT_REVISIONS: usize = 64;

/// The operation in progress.
#[derive(Clone, Debug)]
struct Pending {
    history_index: usize,
    op: Op,
    attempts: u64,
    /// For an append, the resulting value.
    written: String,
}

impl Pending {
    fn new(history_index: usize, op: Op) -> Self {
        let written = String::new();
        Self {
            history_index,
            op,
            attempts: 1,
            written,
        }
    }
}

/// The lock or leadership that a client is trying to acquire.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Goal {
    Nothing,
    Lock,
    Lead(String),
}

/// The source of the lease for a client's key in a queue.
pub(super) enum LeaseSource {
    Lease(i64),
    /// A session owned by the mutex or election.
    Session(Box<Session>),
}

/// The state of the client's process.
#[derive(Clone, Debug)]
enum State {
    Awake,
    /// Paused. Holds the messages to process when it resumes.
    Asleep(Vec<Payload>),
    Dead,
}

#[derive(Clone, Debug)]
pub(super) struct Client {
    pub(super) id: u64,
    settings: RevisionConfig,
    random: Random,
    machines: u64,
    busy: bool,
    watches: bool,
    state: State,
    parts: BTreeMap<Part, Machine>,
    calls: BTreeMap<u64, Call>,
    connection_ids: ConnectionIds,
    target: u64,
    serial: u64,
    pending: Option<Pending>,
    /// The time of the next generated operation.
    next_op: Option<Time>,
    goal: Goal,
    /// Whether it campaigns without being scripted to.
    campaigns: bool,
    /// Whether it stops queuing once it has been served.
    is_last_turn: bool,
    sessions: u64,
    /// The time at which it starts a new session.
    next_session: Option<Time>,
    /// The fencing token of its lock or leadership.
    token: Option<i64>,
    /// The time of the holder's next write, and the time at which it releases the lock.
    next_work: Option<Time>,
    release_at: Option<Time>,
    /// The result of the last scripted request or holder's write.
    last_result: String,
    /// The revisions that its watch delivered last, and the number of relists.
    recent_revisions: Vec<i64>,
    relists: u64,
    /// A notification that `tell-backwards` delays.
    #[cfg(feature = "broken-rules")]
    held_back: Option<Fact>,
    wake_token: u64,
    wake_at: Option<Time>,
    /// Timers are suppressed until this time, after the client resumes.
    drowsy_until: Time,
    /// Whether it is an ID worker, the time of its next ID, and the number of IDs generated.
    makes_ids: bool,
    next_id: Option<Time>,
    ids: u64,
    /// The number of the proxy client, and the proxy's state if this is that client.
    proxy: Option<u64>,
    relay: Option<Box<proxy::Relay>>,
}

impl Client {
    pub(super) fn new(id: u64, config: &Config, settings: &RevisionConfig) -> Self {
        let watchers = config.clients + settings.consumers;
        let candidates = watchers + settings.watchers;
        let queues = id > config.clients && id <= watchers;
        let campaigns = id > candidates && id <= candidates + settings.candidates;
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
            connection_ids: ConnectionIds::of(Address::Client(id)),
            target: (id - 1) % settings.raft.nodes + 1,
            serial: 0,
            pending: None,
            next_op: None,
            goal: match (queues, campaigns) {
                (true, _) => Goal::Lock,
                (_, true) => Goal::Lead(format!("c{id}")),
                _ => Goal::Nothing,
            },
            campaigns,
            is_last_turn: false,
            sessions: 0,
            next_session: None,
            token: None,
            next_work: None,
            release_at: None,
            last_result: "none".to_string(),
            recent_revisions: Vec::new(),
            relists: 0,
            #[cfg(feature = "broken-rules")]
            held_back: None,
            wake_token: 0,
            wake_at: None,
            drowsy_until: 0,
            makes_ids: (1..=settings.workers).contains(&id.saturating_sub(candidates + settings.candidates)),
            next_id: None,
            ids: 0,
            proxy: settings.proxy.then(|| config.active_clients()),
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

    /// Returns whether it holds or wants the lock.
    pub(super) fn wants_lock(&self) -> bool {
        self.goal == Goal::Lock
    }

    /// Returns whether it holds or wants the lock or the leadership.
    pub(super) fn queues(&self) -> bool {
        self.goal != Goal::Nothing
    }

    /// Returns its fencing token, if it believes that it holds the lock or is the leader.
    pub(super) fn holds(&self) -> Option<i64> {
        self.token
    }

    /// Returns whether it is running and believes that its session is valid.
    pub(super) fn may_act(&self, now: u64) -> bool {
        self.is_awake() && self.session().is_some_and(|session| session.is_valid(now))
    }

    /// Returns its session, or the session of its mutex or election.
    fn session(&self) -> Option<&Session> {
        let parts = [Part::Session, Part::Queue].into_iter();
        parts
            .filter_map(|part| self.parts.get(&part))
            .find_map(|part| part.inner.session())
    }

    /// Returns the lease of its latest session. The lease may outlive the client.
    pub(super) fn latest_lease(&self) -> Option<i64> {
        (self.sessions > 0).then(|| match self.settings.shares_lease() {
            true => 1,
            false => lease(self.id, self.sessions),
        })
    }

    pub(super) fn last_result(&self) -> &str {
        &self.last_result
    }

    pub(super) fn recent_revisions(&self) -> &[i64] {
        &self.recent_revisions
    }

    pub(super) fn relists(&self) -> u64 {
        self.relists
    }

    /// Returns `None` for a client that has never been active.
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
            process: match self.state {
                State::Awake => "awake",
                State::Asleep(_) => "asleep",
                State::Dead => "dead",
            },
            activity: self.activity(),
            doing,
        })
    }

    /// Returns the client's state as text, for the state hash.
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

    fn activity(&self) -> Activity {
        let revision = self.recent_revisions.last().copied();
        match (&self.relay, self.number(), self.token, &self.goal) {
            _ if matches!(self.state, State::Dead) => Activity::Idle,
            (Some(relay), ..) => Activity::Proxy {
                watches: relay.watches.len(),
            },
            (_, Some(number), ..) => Activity::Worker { worker: number.into() },
            _ if self.makes_ids => Activity::Claims,
            (_, _, Some(token), _) => Activity::Holds { token },
            (.., Goal::Lock) => Activity::Waits,
            (.., Goal::Lead(_)) => Activity::Stands,
            _ if self.watches || revision.is_some() => Activity::Watches { revision },
            _ => Activity::Idle,
        }
    }

    fn doing(&self) -> String {
        match (&self.state, self.activity()) {
            (State::Awake, activity) => activity.to_string(),
            (State::Asleep(_), activity @ (Activity::Worker { .. } | Activity::Holds { .. })) => {
                format!("asleep, {activity}")
            }
            (State::Asleep(_), _) => "asleep".to_string(),
            (State::Dead, _) => "dead".to_string(),
        }
    }

    // ---- actions

    pub(super) fn start_workload(&mut self, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.think(context);
        if self.proxy == Some(self.id) {
            self.relay = Some(Box::new(proxy::Relay::new(
                self.machines,
                &mut self.connection_ids,
                context,
            )));
        }
        if self.makes_ids {
            self.make_id(context, effects);
        }
        if self.watches {
            let tracker = WatchTracker::new(TrackerConfig {
                key: Vec::from([0]),
                range_end: Vec::from([0]),
                progress_ms: Some(self.settings.progress_every / MILLISECOND),
                patience_ms: WATCH_TIMEOUT / MILLISECOND,
                ..TrackerConfig::default()
            });
            self.set(Part::Tracker, tracker);
            effects.facts.revision.push(Fact::WatchStarted);
        }
        if self.goal != Goal::Nothing {
            self.begin_session(context, effects);
        }
        self.drive(context, history, effects);
    }

    pub(super) fn stop(&mut self) {
        self.busy = false;
        self.next_op = None;
        self.next_work = None;
        self.release_at = None;
        self.settings.work_every = 0;
        self.settings.hold = 0;
        if self.settings.served_within > 0 {
            self.is_last_turn = true;
            // Release at the next timer.
            self.release_at = self.token.map(|_| 0);
        }
    }

    pub(super) fn sleep(&mut self) {
        if self.is_awake() {
            self.state = State::Asleep(Vec::new());
        }
    }

    /// Resumes the client. It first performs its next write, and only then runs its timers; with `drowsy`, after a
    /// delay.
    pub(super) fn wake_up(
        &mut self,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        let State::Asleep(backlog) = &mut self.state else {
            return None;
        };
        let backlog = core::mem::take(backlog);
        self.state = State::Awake;
        if self.next_work.is_some() {
            self.work(context, effects);
        }
        if self.makes_ids {
            self.make_id(context, effects);
        }
        let mut found = None;
        for payload in backlog {
            found = found.or(self.receive(payload, context, history, effects));
        }
        found.or(match self.settings.drowsy {
            0 => self.run_timers(context, history, effects),
            drowsy => {
                self.drowsy_until = context.now + 1 + self.random.below(drowsy);
                self.drive(context, history, effects)
            }
        })
    }

    /// Ends the process without notifying any member.
    pub(super) fn kill(&mut self, context: Context<'_>, history: &mut History) -> Option<Found> {
        self.state = State::Dead;
        self.parts.clear();
        self.calls.clear();
        self.relay = None;
        self.next_id = None;
        self.token = None;
        self.wake_at = None;
        self.next_op = None;
        self.next_session = None;
        self.next_work = None;
        self.release_at = None;
        let pending = self.pending.take()?;
        history.end(pending.history_index, Fate::Unknown, context.now)
    }

    /// Restarts the process, if it is dead.
    pub(super) fn start(&mut self, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        if self.is_dead() {
            self.state = State::Awake;
            self.start_workload(context, history, effects);
        }
    }

    pub(super) fn lock(&mut self, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.set_goal(Goal::Lock, context, history, effects);
    }

    pub(super) fn campaign(&mut self, value: &str, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.set_goal(Goal::Lead(value.to_string()), context, history, effects);
    }

    fn set_goal(&mut self, goal: Goal, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.goal = goal;
        match self.lease(context) {
            Some(lease) if !self.settings.own_session => self.queue(LeaseSource::Lease(lease), effects),
            None if self.parts.contains_key(&Part::Session) => {}
            _ => self.begin_session(context, effects),
        }
        self.drive(context, history, effects);
    }

    /// Releases the lock, or resigns.
    pub(super) fn unlock(&mut self, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.goal = Goal::Nothing;
        self.release(effects);
        self.drive(context, history, effects);
    }

    fn release(&mut self, effects: &mut Effects) {
        if let Some(token) = self.token {
            self.emit("releases", || details!(token: token), effects);
        }
        self.token = None;
        self.next_work = None;
        self.release_at = None;
        match self.parts.get_mut(&Part::Queue).map(|part| &mut part.inner) {
            Some(client::Client::Mutex(mutex)) => mutex.unlock(),
            Some(client::Client::Election(election)) => election.resign(),
            _ => {}
        }
    }

    /// Sends a transaction, with optional conditions.
    pub(super) fn txn(
        &mut self,
        conditions: &[(String, i64)],
        guarded: bool,
        changes: &[Change],
        context: Context<'_>,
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
            compare: conditions.chain(if guarded { self.guard() } else { None }).collect(),
            success: changes.iter().map(Change::request).collect(),
            failure: Vec::new(),
        };
        self.call_direct(Request::Txn(txn), context, history, effects);
    }

    pub(super) fn compact(
        &mut self,
        revision: i64,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) {
        let physical = false;
        let request = Request::Compact(CompactionRequest { revision, physical });
        self.call_direct(request, context, history, effects);
    }

    /// Revokes a lease, which may belong to another client.
    pub(super) fn revoke(&mut self, id: i64, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.call_direct(
            Request::LeaseRevoke(LeaseRevokeRequest { id }),
            context,
            history,
            effects,
        );
    }

    fn call_direct(&mut self, request: Request, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.last_result = "pending".to_string();
        self.call(Caller::Direct, request, context, effects);
        self.drive(context, history, effects);
    }

    // ---- operations

    fn think(&mut self, context: Context<'_>) {
        if self.busy {
            self.next_op = Some(context.now + 1 + self.random.below(context.config.think));
        }
    }

    /// Starts an operation, on `node` if one is given.
    pub(super) fn start_operation(
        &mut self,
        op: &Op,
        node: Option<u64>,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) {
        self.target = node.unwrap_or(self.target);
        self.begin_op(op.clone(), context, history, effects);
        self.drive(context, history, effects);
    }

    fn begin_op(&mut self, op: Op, context: Context<'_>, history: &mut History, effects: &mut Effects) {
        self.next_op = None;
        self.serial += 1;
        let (client, serial) = (self.id, self.serial);
        effects.record(|| What::Asked {
            client,
            serial,
            text: op.to_string(),
        });
        let history_index = history.start(client, serial, op.clone(), context.now);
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
            // An append is an STM transaction: it reads, then writes if the key is unchanged.
            Op::Append { .. } => {
                self.pending = Some(Pending::new(history_index, op));
                self.set(Part::Stm, Stm::new(Isolation::default()));
                self.append();
                return;
            }
        };
        self.pending = Some(Pending::new(history_index, op));
        self.call(Caller::Op, request, context, effects);
    }

    /// Runs the STM transaction of an append as far as possible. Called again after each read or conflict.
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
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        let pending = self.pending.take()?;
        self.parts.remove(&Part::Stm);
        let found = history.end(pending.history_index, fate, context.now);
        if let Some(operation) = history.last_of(self.id) {
            effects.record(|| operation.answered());
        }
        self.think(context);
        found
    }

    // ---- sessions, locks and elections

    fn begin_session(&mut self, context: Context<'_>, effects: &mut Effects) {
        self.next_session = None;
        self.sessions += 1;
        let mut session = Session::new(SessionConfig {
            ttl_s: (self.settings.ttl / SECOND).cast_signed(),
            lease: self.latest_lease().unwrap_or_default(),
            margin_ms: self.settings.margin / MILLISECOND,
        });
        if self.settings.own_session {
            return self.queue(LeaseSource::Session(Box::new(session)), effects);
        }
        session.start(context.now / MILLISECOND);
        self.set(Part::Session, session);
    }

    fn lease(&self, context: Context<'_>) -> Option<i64> {
        let session = self
            .session()
            .filter(|session| session.is_valid(context.now / MILLISECOND));
        session.map(Session::lease)
    }

    /// Emits a client event. Its text is the one number among its details, if there is one.
    fn emit(&self, channel: &'static str, details: impl FnOnce() -> Box<Details>, effects: &mut Effects) {
        let client = self.id;
        effects.record(|| {
            let details = details();
            let number = details.token.or(details.revision).map(|number| number.to_string());
            let text = number.or_else(|| details.worker.map(|worker| worker.to_string()));
            What::Learned {
                client,
                channel,
                text: text.unwrap_or_default(),
                details,
            }
        });
    }

    /// Joins the queue of the lock or the election.
    fn queue(&mut self, source: LeaseSource, effects: &mut Effects) {
        let mut machine: client::Client = match self.goal.clone() {
            Goal::Nothing => return,
            Goal::Lock => {
                let mut mutex = match source {
                    LeaseSource::Lease(lease) => Mutex::new(LOCK, lease),
                    LeaseSource::Session(session) => Mutex::with_session(LOCK, *session),
                };
                mutex.lock();
                mutex.into()
            }
            Goal::Lead(value) => {
                let mut election = match source {
                    LeaseSource::Lease(lease) => Election::new(ELECTION, lease),
                    LeaseSource::Session(session) => Election::with_session(ELECTION, *session),
                };
                election.campaign(value.as_bytes());
                election.into()
            }
        };
        if !self.settings.probing {
            // The driver does not probe the watch, so the machine must.
            machine.set_patience_ms(WATCH_TIMEOUT / MILLISECOND);
        }
        self.emit("queues", Box::default, effects);
        self.set(Part::Queue, machine);
    }

    fn guard(&self) -> Option<Compare> {
        match self.parts.get(&Part::Queue).map(|part| &part.inner) {
            Some(client::Client::Mutex(mutex)) => Some(mutex.guard()),
            Some(client::Client::Election(election)) => Some(election.guard()),
            // Without a lock, use a comparison that always fails.
            _ => Some(Compare {
                key: LOCK.into(),
                target: quorate::revision::CompareTarget::Create,
                create_revision: -1,
                ..Compare::default()
            }),
        }
    }

    /// Writes the holder's token: guarded by the lock, or unconditionally with `guard off`.
    fn work(&mut self, context: Context<'_>, effects: &mut Effects) {
        let Some(token) = self.token else {
            return;
        };
        let put = PutRequest {
            key: WORK.into(),
            value: token.to_string().into_bytes(),
            ..PutRequest::default()
        };
        let txn = TxnRequest {
            compare: Vec::from_iter(if self.settings.guard { self.guard() } else { None }),
            success: Vec::from([RequestOp::Put(put)]),
            failure: Vec::new(),
        };
        self.call(Caller::Direct, Request::Txn(txn), context, effects);
        self.next_work = Some(context.now + self.settings.work_every.max(1));
    }

    fn on_acquired(&mut self, token: i64, context: Context<'_>, effects: &mut Effects) {
        let channel = if self.goal == Goal::Lock { "holds" } else { "leads" };
        self.emit(channel, || details!(token: token), effects);
        self.token = Some(token);
        effects.facts.revision.push(Fact::Held { token });
        if self.goal == Goal::Lock {
            let (work, hold) = (self.settings.work_every, self.settings.hold);
            self.next_work = (work > 0).then(|| context.now + 1 + self.random.below(work));
            self.release_at = (hold > 0).then(|| context.now + 1 + self.random.below(2 * hold));
        } else if self.campaigns && self.settings.hold > 0 {
            self.release_at = Some(context.now + 1 + self.random.below(2 * self.settings.hold));
        }
        if self.is_last_turn {
            self.release_at = Some(context.now + 1);
        }
    }

    /// Handles a completed unlock or resignation.
    fn on_released(&mut self, context: Context<'_>, effects: &mut Effects) {
        if self.is_last_turn {
            // Close the session, so that no request still in flight can recreate the key.
            self.goal = Goal::Nothing;
            let session = self.parts.get_mut(&Part::Session);
            if let Some(session) = session.and_then(|part| part.inner.session_mut()) {
                session.close(context.now / MILLISECOND);
            }
        } else if self.goal != Goal::Nothing {
            // Rejoin at the end of the queue.
            match self.lease(context) {
                _ if self.settings.own_session => self.begin_session(context, effects),
                Some(lease) => self.queue(LeaseSource::Lease(lease), effects),
                None => {}
            }
        }
    }

    /// Handles the failure of a mutex or election.
    fn on_queue_failure(&mut self, failure: &Failure, context: Context<'_>, effects: &mut Effects) {
        self.token = None;
        self.next_work = None;
        self.release_at = None;
        self.parts.remove(&Part::Queue);
        if *failure != Failure::SessionExpired && self.settings.served_within > 0 {
            // The machine claims to hold and await nothing, so keep the session and stop queuing.
            self.goal = Goal::Nothing;
        } else if self.settings.own_session || self.lease(context).is_some() {
            // The lease expired on the server's clock before it did on the client's.
            self.lose_session(context, effects);
        }
    }

    /// Drops the session and everything that depends on it.
    fn lose_session(&mut self, context: Context<'_>, effects: &mut Effects) {
        if self.parts.contains_key(&Part::Session) || self.settings.own_session {
            self.emit("loses", || details!(token: self.token), effects);
        }
        self.token = None;
        self.next_work = None;
        self.release_at = None;
        self.parts.remove(&Part::Session);
        if let Some(queue) = self.parts.get_mut(&Part::Queue) {
            queue.inner.session_ended();
        }
        if self.goal != Goal::Nothing {
            self.next_session = Some(context.now + 1 + self.random.below(500 * MILLISECOND));
        }
    }
}
