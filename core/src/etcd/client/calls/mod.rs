//! The life of a call: it waits for a member and a token, is sent, and is retried while that is safe. A watch is a call
//! that stays in flight.

mod keep_alives;
mod results;
mod stalls;
mod window;

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use window::Window;

use super::error::Error;
use super::machine::{ClusterClient, Stream};
use super::members::probe;
use super::message::{Attempt, Message, OperationId, Outcome};
use super::reports::name_of;
use super::{IdMap, sorted};
use crate::etcd::api::{Namespace, PutRequest, Request, StreamId, retry};

/// A write goes only to a member that showed a quorum at most this many milliseconds ago. On a member that is frozen or
/// cut off, its outcome would be unknown.
const TRUST_MS: u64 = 1_000;
/// The gRPC watches that are opened at a time. More would hold up the checks on their connection.
const MAX_OPENING_WATCHES: u32 = 128;
const TOO_LATE: &str = "the write was not sent, because it had waited for most of its timeout";
#[derive(Clone, Debug, Default)]
pub(super) struct Calls {
    /// The time at which the latest call was sent that a healthy member never answered. The network may have dropped
    /// the connections of that time, and a watch cannot tell that from silence.
    stuck_at: Option<u64>,
    all: IdMap<Call>,
    window: Window,
    /// The number of watches that were sent, but are not created yet.
    opening: u32,
    /// The calls that can be sent as soon as there is a member, a token and room.
    waiting: BTreeSet<(Priority, OperationId)>,
    timers: BTreeSet<(u64, OperationId)>,
    /// The keep-alives in flight that have no copy yet, by the time at which they were sent.
    uncopied: BTreeSet<(u64, OperationId)>,
}

/// The receiver of a call's result.
#[derive(Clone, Debug)]
pub(crate) enum Owner {
    User(Namespace),
    /// The grant of a lease for a user's put, which follows it.
    Grant(Namespace, Box<PutRequest>),
    /// A login, or a check of the token.
    Login,
    /// The call with the ID `call` of a recipe. The recipe copes with a repeated write, and resends it itself.
    Recipe {
        id: OperationId,
        call: u64,
    },
    /// A call of an STM transaction, which like a user's has a deadline, and whose commit is never repeated.
    Transaction {
        id: OperationId,
        call: u64,
    },
    /// The watch of a recipe.
    Watch(OperationId),
    /// A read of a recipe's key in the queue of a lock or an election.
    KeyCheck(OperationId),
    /// The same read before the lock or the leadership with this token is given up. The revocation of `lease` follows.
    LastCheck {
        id: OperationId,
        token: i64,
        lease: i64,
    },
    /// The revocation of a finished recipe's lease, or a grant that was in flight and must be revoked.
    Cleanup(OperationId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Login,
    KeepAlive,
    Watch,
    /// The calls that count toward `max_in_flight`.
    Limited,
}

#[derive(Clone, Debug)]
struct Call {
    owner: Owner,
    message: Message,
    /// `u64::MAX` for none, here and in `timer`.
    deadline: u64,
    timer: u64,
    flight: Option<Flight>,
    /// A read's first attempt after it was sent again. It may only be slow, and then ends sooner than a new one.
    earlier: Option<Flight>,
    failures: u32,
    last_error: String,
    has_renewed_token: bool,
    /// The lease that was granted for this put alone.
    own_lease: Option<i64>,
}

/// The attempt in flight.
#[derive(Clone, Copy, Debug)]
pub(super) struct Flight {
    pub(super) stream: StreamId,
    member: usize,
    generation: u32,
    pub(super) is_grpc: bool,
    /// Whether it only probes the connection that the call is to take.
    is_check: bool,
    /// Whether it has its own connection to any member. Its failure then says nothing about the other connections.
    is_alone: bool,
    sent_at: u64,
    /// The time of the latest part of an incomplete response.
    arrived_at: Option<u64>,
    token_generation: u64,
    /// The highest revision that the cluster had confirmed when this was sent.
    known_revision: i64,
    /// Whether the member has created the watch.
    is_watching: bool,
    /// The time of the watch's latest response, and etcd's ID of its sender.
    heard: (u64, u64),
}

impl Owner {
    fn is_user(&self) -> bool {
        matches!(self, Self::User(_) | Self::Grant(..))
    }
}

impl Flight {
    fn active_at(self) -> u64 {
        self.arrived_at.unwrap_or(self.sent_at)
    }

    fn target(self) -> (usize, u32) {
        (self.member, self.generation)
    }
}

impl Calls {
    /// Returns the attempt of a watch that is established on this member and generation.
    pub(super) fn watching_on(&self, id: OperationId, target: (usize, u32)) -> Option<&Flight> {
        let flight = self.all.get(&id)?.flight.as_ref()?;
        (flight.is_watching && flight.target() == target).then_some(flight)
    }

    #[cfg(feature = "grpc")]
    pub(super) fn owner(&self, id: OperationId) -> Option<&Owner> {
        Some(&self.all.get(&id)?.owner)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    /// Returns the number of the user's own calls.
    pub(super) fn of_users(&self) -> u64 {
        self.all.values().filter(|call| call.owner.is_user()).count() as u64
    }

    /// Returns the name of a call, and the member that has it.
    pub(super) fn describe(&self, id: OperationId) -> Option<(&'static str, Option<usize>)> {
        let call = self.all.get(&id)?;
        let name = match call.owner {
            Owner::Grant(..) => "Put",
            _ => name_of(&call.message),
        };
        Some((name, call.flight.filter(|it| !it.is_check).map(|it| it.member)))
    }

    pub(super) fn ids(&self) -> Vec<OperationId> {
        sorted(self.all.keys().copied())
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        self.timers.first().map(|(at, _)| *at)
    }

    /// Sets a call's timer to `at`, or to its deadline if that is earlier.
    fn set_timer(&mut self, id: OperationId, at: u64) {
        let Some(call) = self.all.get_mut(&id) else { return };
        self.timers.remove(&(call.timer, id));
        call.timer = at.min(call.deadline);
        if call.timer != u64::MAX {
            self.timers.insert((call.timer, id));
        }
    }

    fn enqueue(&mut self, id: OperationId) {
        self.waiting.extend(self.all.get(&id).map(|call| (call.priority(), id)));
        self.set_timer(id, u64::MAX);
    }
}

impl Call {
    fn priority(&self) -> Priority {
        match &self.message {
            _ if matches!(self.owner, Owner::Login) => Priority::Login,
            Message::Request(Request::LeaseKeepAlive(_)) => Priority::KeepAlive,
            Message::Watch(_) => Priority::Watch,
            Message::Request(_) | Message::Raw { .. } | Message::Login { .. } => Priority::Limited,
        }
    }

    fn is_token_check(&self) -> bool {
        matches!((&self.owner, &self.message), (Owner::Login, Message::Request(_)))
    }

    /// Returns whether the attempt in flight, or else the next one, may run twice.
    fn is_idempotent(&self) -> bool {
        match &self.message {
            _ if self.flight.is_some_and(|flight| flight.is_check) => true,
            Message::Request(Request::LeaseRevoke(_)) if matches!(self.owner, Owner::Cleanup(_)) => true,
            // A lease without keys expires by itself.
            _ if matches!(self.owner, Owner::Grant(..)) => true,
            Message::Request(request) => retry::is_idempotent(request),
            Message::Raw { path, .. } => retry::is_idempotent_path(path),
            Message::Login { .. } | Message::Watch(_) => true,
        }
    }

    /// Returns whether an attempt can be given up without leaving the user with an unknown outcome.
    fn may_be_abandoned(&self) -> bool {
        self.is_idempotent() || matches!(self.owner, Owner::Recipe { .. })
    }

    /// Returns whether a member answers the call from its own state, even without a leader.
    fn is_local(&self) -> bool {
        match &self.message {
            Message::Request(Request::Range(range)) => range.serializable,
            Message::Request(request) => matches!(request, Request::HashKv(_)),
            Message::Raw { path, .. } => retry::is_local_path(path),
            Message::Login { .. } | Message::Watch(_) => false,
        }
    }

    /// Returns whether it must probe an HTTP/1 connection first, whose last check is so many milliseconds old. A read
    /// risks one attempt on a connection that has worked before.
    fn needs_check(&self, age_ms: Option<u64>) -> bool {
        let may_risk = self.is_idempotent() && self.failures == 0;
        let is_trusted = age_ms.is_some_and(|age_ms| may_risk || age_ms <= TRUST_MS);
        !is_trusted && !self.is_local() && self.priority() != Priority::KeepAlive
    }

    /// Returns whether a successful response shows that the member has a quorum.
    fn needs_quorum(&self) -> bool {
        match &self.message {
            Message::Request(Request::Range(range)) => !range.serializable,
            Message::Request(request) => !retry::is_idempotent(request),
            Message::Login { .. } => true,
            Message::Raw { .. } | Message::Watch(_) => false,
        }
    }
}

impl ClusterClient {
    pub(super) fn add_call(&mut self, owner: Owner, message: Message) -> OperationId {
        let deadline = match owner {
            Owner::User(_)
            | Owner::Grant(..)
            | Owner::Transaction { .. }
            | Owner::LastCheck { .. }
            | Owner::Cleanup(_) => self.now.saturating_add(self.config.timeout_ms),
            Owner::Login | Owner::Recipe { .. } | Owner::Watch(_) | Owner::KeyCheck(_) => u64::MAX,
        };
        self.add_call_until(owner, message, deadline)
    }

    pub(super) fn add_call_until(&mut self, owner: Owner, message: Message, deadline: u64) -> OperationId {
        let call = Call {
            owner,
            message,
            deadline,
            timer: u64::MAX,
            flight: None,
            earlier: None,
            failures: 0,
            last_error: String::new(),
            has_renewed_token: false,
            own_lease: None,
        };
        let id = self.next_id();
        self.calls.all.insert(id, call);
        self.calls.enqueue(id);
        id
    }

    /// Removes a call and aborts its stream. Returns its owner.
    pub(super) fn remove_call(&mut self, id: OperationId) -> Option<Owner> {
        self.end_flight(id);
        let call = self.calls.all.remove(&id)?;
        self.calls.waiting.remove(&(call.priority(), id));
        self.calls.timers.remove(&(call.timer, id));
        call.earlier
            .into_iter()
            .for_each(|earlier| self.abort_stream(earlier.stream));
        Some(call.owner)
    }

    /// Removes the lease grant of a finished recipe. One that is in flight stays, so that its lease can be revoked.
    /// Returns whether it stays.
    pub(super) fn abandon_grant(&mut self, id: OperationId, recipe: OperationId) -> bool {
        let is_sent = |call: &&mut Call| call.flight.is_some_and(|flight| !flight.is_check);
        let Some(call) = self.calls.all.get_mut(&id).filter(is_sent) else {
            self.remove_call(id);
            return false;
        };
        call.owner = Owner::Cleanup(recipe);
        call.deadline = self.now.saturating_add(self.config.timeout_ms);
        true
    }

    /// Fails a user's call because it was cancelled.
    pub(super) fn cancel_call(&mut self, id: OperationId) {
        let Some(call) = self.calls.all.get(&id).filter(|call| call.owner.is_user()) else {
            return;
        };
        let error = match call.flight {
            Some(flight) if !call.is_idempotent() => {
                Error::unknown(self.describe(flight.member, "cancelled before its response"), None)
            }
            _ => Error::Closed,
        };
        self.note_unanswered(id);
        self.fail_call(id, error);
    }

    /// Fails all calls that are not in flight, because no member or token can be had.
    pub(super) fn fail_waiting_calls(&mut self, error: &Error) {
        let unsent = self.calls.all.iter().filter(|(_, call)| call.flight.is_none());
        for id in sorted(unsent.map(|(id, _)| *id)) {
            self.fail_call(id, error.clone());
        }
    }

    fn fail_call(&mut self, id: OperationId, error: Error) {
        let deadline = self.calls.all.get(&id).map_or(0, |call| call.deadline);
        match self.remove_call(id) {
            Some(Owner::User(_) | Owner::Grant(..)) => self.finish_call(id, Err(error)),
            Some(Owner::LastCheck { id, lease, .. }) => self.finish_last_check(id, lease, false, deadline),
            Some(Owner::Login) => self.finish_login(Err(error)),
            Some(Owner::Recipe { id, call }) => self.answer_recipe(id, call, Err(error)),
            Some(Owner::Transaction { id, call }) => self.answer_transaction(id, call, error),
            Some(Owner::Watch(id)) => self.fail_recipe(id, error),
            Some(Owner::KeyCheck(id)) => self.finish_key_check(id, None),
            Some(Owner::Cleanup(id)) => self.finish_cleanup(id),
            None => {}
        }
    }

    /// Reports the result of a user's call.
    fn finish_call(&mut self, id: OperationId, result: Result<Outcome, Error>) {
        match &result {
            Ok(_) | Err(Error::Server { .. }) => self.reports.stats.replies += 1,
            Err(Error::Closed) => {}
            Err(_) => self.reports.stats.failures += 1,
        }
        self.done(id, result);
    }

    // ---- sending

    pub(super) fn send_waiting_calls(&mut self) {
        self.copy_overtaken_keep_alives();
        // A keep-alive waits for no check: a member that is slow to read may still renew a lease in time.
        let keep_alives = (Priority::KeepAlive, 0)..(Priority::Watch, 0);
        while !self.needs_login()
            && let Some(&(_, id)) = self.calls.waiting.range(keep_alives.clone()).next()
        {
            self.send_call(id, self.members.current);
        }
        while let Some((priority, id)) = self.next_waiting_call()
            && !self.members.is_searching()
        {
            let is_write = self.calls.all.get(&id).is_some_and(|call| !call.is_idempotent());
            let is_trusted = |at: u64| !is_write || self.now - at <= TRUST_MS;
            let member = self.members.current;
            if !self.members.confirmed_at().is_some_and(is_trusted) {
                return self.check_member();
            }
            if priority != Priority::Login && (self.needs_login() || self.doubts_token()) {
                if self.start_login() {
                    continue;
                }
                return;
            }
            if priority == Priority::Limited && !self.has_room(member) {
                return;
            }
            match self.is_too_late(id) {
                true => self.time_out(id, Error::Unreachable(TOO_LATE.into())),
                false => self.send_call(id, member),
            }
        }
    }

    /// Returns whether a write has waited for so long that its response could hardly arrive in time.
    fn is_too_late(&self, id: OperationId) -> bool {
        let least_ms = self.calls.window.least_time_left_ms(self.config.timeout_ms);
        let call = self.calls.all.get(&id);
        call.is_some_and(|call| {
            call.deadline.saturating_sub(self.now) < least_ms
                && !call.may_be_abandoned()
                && !matches!(call.owner, Owner::Cleanup(_))
        })
    }

    /// Returns the first waiting call, past the watches if those must wait.
    fn next_waiting_call(&self) -> Option<(Priority, OperationId)> {
        let first = *self.calls.waiting.first()?;
        let route = self.members.route(self.members.current);
        let holds_watches = (route.is_grpc && self.calls.opening >= MAX_OPENING_WATCHES) || self.members.awaits_grpc();
        match first.0 == Priority::Watch && holds_watches && self.members.confirmed_at().is_some() {
            true => self.calls.waiting.range((Priority::Limited, 0)..).next().copied(),
            false => Some(first),
        }
    }

    /// Sends the waiting calls that need no quorum to a member that is reachable but has no leader.
    pub(super) fn send_local_calls(&mut self, member: usize) {
        let waiting = self.calls.waiting.iter().map(|(_, id)| *id);
        let local = waiting.filter(|id| self.calls.all.get(id).is_some_and(Call::is_local));
        for id in local.collect::<Vec<_>>() {
            if self.has_room(member) && !self.needs_login() {
                self.send_call(id, member);
            }
        }
    }

    fn has_room(&mut self, member: usize) -> bool {
        let is_grpc = self.members.route(member).is_grpc;
        *self.members.in_flight(member) < self.calls.window.size(self.config.max_in_flight, is_grpc)
    }

    fn send_call(&mut self, id: OperationId, member: usize) {
        let stream = self.next_id();
        let Some(call) = self.calls.all.get_mut(&id) else {
            return;
        };
        let route = self.members.route(member);
        let is_tracked = route.tracks_connection(&call.message);
        let is_check = is_tracked && call.needs_check(self.connections.checked_at(route).map(|at| self.now - at));
        let mut attempt = Attempt {
            requires_leader: !call.is_local(),
            ..route.attempt(stream, call.message.clone(), call.priority() == Priority::KeepAlive)
        };
        match is_check {
            true => attempt.message = probe(),
            false => attempt.token = self.login.token(),
        }
        let is_alone = route.is_shared() && (is_check || call.priority() == Priority::Watch && !attempt.is_grpc);
        let retries = if is_check || is_alone { call.failures } else { 0 };
        attempt.generation = attempt.generation.wrapping_add(retries);
        if is_tracked {
            self.connections.assign(&mut attempt, route);
        }
        let flight = Flight {
            stream,
            member,
            generation: route.generation,
            is_check,
            is_alone,
            is_grpc: attempt.is_grpc,
            sent_at: self.now,
            arrived_at: None,
            token_generation: self.login.generation,
            known_revision: self.revisions.current(),
            is_watching: false,
            heard: (0, 0),
        };
        // A late check must not start the call a second time.
        if let Some(earlier) = call.earlier.take_if(|earlier| earlier.is_check && !is_check) {
            self.abort_stream(earlier.stream);
        }
        self.set_flight(id, flight);
        self.open_stream(Stream::Call(id), attempt);
    }

    fn set_flight(&mut self, id: OperationId, flight: Flight) {
        let Some(call) = self.calls.all.get_mut(&id) else {
            return;
        };
        let priority = call.priority();
        call.flight = Some(flight);
        if !flight.is_check {
            self.reports.record_peer(id, self.members.route(flight.member).endpoint);
        }
        self.calls.waiting.remove(&(priority, id));
        *self.members.in_flight(flight.member) += u32::from(priority == Priority::Limited);
        self.calls.opening += u32::from(priority == Priority::Watch);
        if priority == Priority::KeepAlive {
            self.calls.uncopied.insert((flight.sent_at, id));
        }
        self.calls.set_timer(id, self.now.saturating_add(self.stall_ms()));
    }

    fn take_flight(&mut self, id: OperationId) -> Option<Flight> {
        let call = self.calls.all.get_mut(&id)?;
        let flight = call.flight.take()?;
        *self.members.in_flight(flight.member) -= u32::from(call.priority() == Priority::Limited);
        self.calls.opening -= u32::from(call.priority() == Priority::Watch && !flight.is_watching);
        self.calls.uncopied.remove(&(flight.sent_at, id));
        Some(flight)
    }

    /// Ends a call's attempt, and aborts its stream if that is still open.
    fn end_flight(&mut self, id: OperationId) {
        if let Some(flight) = self.take_flight(id) {
            self.abort_stream(flight.stream);
        }
    }
}
