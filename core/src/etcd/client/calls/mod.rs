//! The life of a call: it waits for a member and a token, is sent, and is retried while that is safe. A watch is a call
//! that stays in flight.

mod keep_alives;
mod stalls;

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::error::Error;
use super::machine::{ClusterClient, Stream};
use super::members::{probe, shows_health};
use super::message::{Attempt, Incoming, Message, OperationId, Outcome};
use super::{IdMap, sorted};
use crate::etcd::api;
use crate::etcd::api::{ErrorClass, Namespace, PutRequest, Request, Response, StreamId, WatchResponse, retry};

/// A write goes only to a member that showed a quorum at most this many milliseconds ago. On a member that is frozen or
/// cut off, its outcome would be unknown.
const TRUST_MS: u64 = 1_000;
/// The gRPC watches that are opened at a time. More would hold up the checks on their connection.
const MAX_OPENING_WATCHES: u32 = 128;
const TOO_MANY_WATCHES: &str = "; without gRPC each watch takes a connection, so watch a prefix or use gRPC";
const MISMATCH: &str = "the response does not match the request";

#[derive(Clone, Debug, Default)]
pub(super) struct Calls {
    /// The time at which the latest call was sent that a healthy member never answered. The network may have dropped
    /// the connections of that time, and a watch cannot tell that from silence.
    stuck_at: Option<u64>,
    all: IdMap<Call>,
    /// The highest revision in an event or in a response that needed a quorum, since the cluster was last restored.
    revision: i64,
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
            Owner::User(_) | Owner::Grant(..) | Owner::Transaction { .. } | Owner::Cleanup(_) => {
                self.now.saturating_add(self.config.timeout_ms)
            }
            Owner::Login | Owner::Recipe { .. } | Owner::Watch(_) | Owner::KeyCheck(_) => u64::MAX,
        };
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
        let Some(call) = self
            .calls
            .all
            .get(&id)
            .filter(|call| matches!(call.owner, Owner::User(_) | Owner::Grant(..)))
        else {
            return;
        };
        let error = match call.flight {
            Some(flight) if !call.is_idempotent() => {
                Error::UnknownOutcome(self.describe(flight.member, "cancelled before its response"))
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
        match self.remove_call(id) {
            Some(Owner::User(_) | Owner::Grant(..)) => self.done(id, Err(error)),
            Some(Owner::Login) => self.finish_login(Err(error)),
            Some(Owner::Recipe { id, call }) => self.answer_recipe(id, call, Err(error)),
            Some(Owner::Transaction { id, call }) => self.answer_transaction(id, call, error),
            Some(Owner::Watch(id)) => self.fail_recipe(id, error),
            Some(Owner::KeyCheck(id)) => self.finish_key_check(id, None),
            Some(Owner::Cleanup(id)) => self.finish_cleanup(id),
            None => {}
        }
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
            self.send_call(id, member);
        }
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
        *self.members.in_flight(member) < self.config.max_in_flight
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
            known_revision: self.calls.revision,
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

    // ---- results

    pub(super) fn handle_call_result(&mut self, id: OperationId, stream: StreamId, incoming: Incoming) {
        if let Incoming::Watch(response) = incoming {
            return self.handle_watch_response(id, response);
        }
        if let Some(earlier) = self.take_earlier(id, stream) {
            if !shows_health(&incoming) {
                self.streams.remove(&stream);
                return;
            }
            self.end_flight(id);
            self.set_flight(id, earlier);
        }
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let (needs_quorum, is_token_check) = (call.needs_quorum(), call.is_token_check());
        if shows_health(&incoming) {
            self.members.record_response_time(self.now - flight.sent_at);
        }
        self.streams.remove(&flight.stream);
        match incoming {
            _ if flight.is_check && shows_health(&incoming) => {
                if flight.target() == self.members.target() && !self.members.route(flight.member).is_grpc {
                    self.member_confirmed(flight.member);
                }
                self.end_flight(id);
                self.calls.enqueue(id);
            }
            _ if is_token_check && shows_health(&incoming) => {
                self.login.checked(&incoming);
                self.end_login();
            }
            Incoming::Status { code, message } => {
                self.handle_error(id, api::Error::from_grpc(code, &message), message);
            }
            Incoming::TooLarge(cause) => {
                let error = api::Error::RequestTooLarge;
                let message = self.describe(flight.member, &cause);
                self.fail_call(id, Error::Server { error, message });
            }
            Incoming::Invalid(cause) => {
                self.fail_call(id, Error::InvalidResponse(self.describe(flight.member, &cause)));
            }
            Incoming::NotSent(cause) | Incoming::Rejected(cause) => self.attempt_failed(id, &cause, false),
            Incoming::Lost(cause) => self.attempt_failed(id, &cause, true),
            Incoming::Exhausted(cause) => self.handle_exhaustion(id, cause),
            Incoming::Response(_) | Incoming::Raw(_) | Incoming::Token(_) | Incoming::Watch(_) => {
                if needs_quorum && flight.target() == self.members.target() {
                    self.member_confirmed(flight.member);
                    self.members.identify(&incoming);
                }
                if needs_quorum && let Incoming::Response(response) = &incoming {
                    self.check_revision(response.header().revision, flight);
                }
                self.complete_call(id, incoming);
            }
        }
    }

    /// Notices a restore from backup: a response that needs a quorum is never older than one before its request.
    fn check_revision(&mut self, revision: i64, flight: Flight) {
        if (1..flight.known_revision).contains(&revision) {
            self.calls.revision = 0;
            for call in self.calls.all.values_mut() {
                for flight in call.flight.iter_mut().chain(&mut call.earlier) {
                    flight.known_revision = 0;
                }
            }
            self.handle_restore();
        }
        self.calls.revision = self.calls.revision.max(revision);
    }

    /// Fails a watch that cannot get its own connection. Other calls wait for a free one.
    fn handle_exhaustion(&mut self, id: OperationId, cause: String) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let is_watch = match call.owner {
            Owner::Recipe { id, .. } => self.recipe(id).is_ok_and(|recipe| recipe.any_session().is_none()),
            ref owner => matches!(owner, Owner::Watch(_)),
        };
        match is_watch && !flight.is_grpc {
            true => self.fail_call(
                id,
                Error::Rejected(self.describe(flight.member, &(cause + TOO_MANY_WATCHES))),
            ),
            false => self.end_attempt(id, &cause, false),
        }
    }

    fn in_flight(&self, id: OperationId) -> Option<(&Call, Flight)> {
        let call = self.calls.all.get(&id)?;
        Some((call, call.flight?))
    }

    fn complete_call(&mut self, id: OperationId, incoming: Incoming) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        match (call.owner.clone(), incoming) {
            (Owner::User(namespace), Incoming::Response(response)) => {
                self.remove_call(id);
                self.done(id, Ok(Outcome::Response(namespace.response(response))));
            }
            (Owner::Grant(namespace, mut put), Incoming::Response(Response::LeaseGrant(lease))) => {
                self.end_flight(id);
                put.lease = lease.id;
                if let Some(call) = self.calls.all.get_mut(&id) {
                    call.message = Message::Request(namespace.request(Request::Put(*put)));
                    call.owner = Owner::User(namespace);
                    call.own_lease = Some(lease.id);
                }
                self.calls.enqueue(id);
            }
            (Owner::User(_), Incoming::Raw(body)) => {
                self.remove_call(id);
                self.done(id, Ok(Outcome::Raw(body)));
            }
            (Owner::Login, Incoming::Token(token)) => {
                self.remove_call(id);
                self.finish_login(Ok(token));
            }
            (
                Owner::Recipe { id: recipe, call } | Owner::Transaction { id: recipe, call },
                Incoming::Response(response),
            ) => {
                self.remove_call(id);
                self.recipe_call_sent(recipe, call, flight.sent_at);
                self.answer_recipe(recipe, call, Ok(response));
            }
            (Owner::KeyCheck(recipe), Incoming::Response(Response::Range(found))) => {
                self.remove_call(id);
                self.finish_key_check(recipe, Some(&found));
            }
            (Owner::Cleanup(recipe), Incoming::Response(Response::LeaseGrant(lease))) => {
                self.remove_call(id);
                self.revoke_lease(recipe, lease.id);
            }
            (Owner::Cleanup(recipe), _) => {
                self.remove_call(id);
                self.finish_cleanup(recipe);
            }
            _ => self.attempt_failed(id, MISMATCH, true),
        }
    }

    fn handle_watch_response(&mut self, id: OperationId, response: WatchResponse) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let Owner::Watch(recipe) = call.owner else {
            return self.attempt_failed(id, MISMATCH, true);
        };
        if response.canceled && !flight.is_watching {
            let error = api::Error::from_grpc(0, &response.cancel_reason);
            // Some versions of etcd 3.4 deny a watch whose token has expired.
            let may_be_expired = error == api::Error::PermissionDenied && self.has_user() && !call.has_renewed_token;
            if may_be_expired {
                return self.renew_token(id, response.cancel_reason);
            } else if error.class() != ErrorClass::Final || error == api::Error::PermissionDenied {
                return self.handle_error(id, error, response.cancel_reason);
            }
        }
        if let Some(call) = self.calls.all.get_mut(&id) {
            call.flight = Some(Flight {
                is_watching: true,
                heard: (self.now, response.header.member_id),
                arrived_at: None,
                ..flight
            });
        }
        self.calls.opening -= u32::from(!flight.is_watching);
        let latest = response.events.last().map_or(0, |event| event.kv.mod_revision);
        self.calls.revision = self.calls.revision.max(latest);
        if flight.is_grpc && flight.target() == self.members.target() {
            self.members.extend_head_start(self.now);
        }
        self.deliver_watch_response(recipe, response);
    }

    fn handle_error(&mut self, id: OperationId, error: api::Error, message: String) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let may_have_run = retry::may_have_run(error);
        let is_typed_write = matches!(call.message, Message::Request(_)) && !call.is_idempotent();
        match error.class() {
            _ if flight.is_watching => self.attempt_failed(id, &message, true),
            ErrorClass::NeedsToken if self.has_user() && call.priority() != Priority::Login => {
                self.renew_token(id, message);
            }
            ErrorClass::Transient => self.attempt_failed(id, &message, may_have_run),
            // Code 2 has no meaning of its own, unlike other final errors, whose codes callers need.
            ErrorClass::Final if error == api::Error::Server(2) && is_typed_write => {
                self.attempt_failed(id, &message, true);
            }
            ErrorClass::Final if may_have_run && !call.may_be_abandoned() => {
                let message = message + "; the outcome of this write is unknown";
                self.fail_call(id, Error::Server { error, message });
            }
            ErrorClass::Final | ErrorClass::NeedsToken => {
                if let Some(lease) = call.own_lease {
                    self.revoke_lease(id, lease);
                }
                self.fail_call(id, Error::Server { error, message });
            }
        }
    }

    /// Retries a call with a new token. etcd checks the token before it applies a request, so this is safe for writes.
    fn renew_token(&mut self, id: OperationId, cause: String) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let is_repeated = call.has_renewed_token;
        self.login.discard(flight.token_generation);
        self.end_flight(id);
        if let Some(call) = self.calls.all.get_mut(&id) {
            call.has_renewed_token = true;
        }
        match is_repeated {
            true => self.back_off(id, self.describe(flight.member, &cause)),
            false => self.calls.enqueue(id),
        }
    }

    fn attempt_failed(&mut self, id: OperationId, cause: &str, may_have_run: bool) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let is_repeated = call.failures > 0;
        if flight.is_alone || flight.is_grpc != self.members.route(flight.member).is_grpc {
            self.check_member();
        } else if flight.target() == self.members.target() {
            // Over HTTP/1 the check may take another connection, which may lead to another member.
            if !flight.is_grpc {
                self.members.renew(flight.member, self.now);
            }
            self.member_failed(flight.member, is_repeated);
        }
        self.end_attempt(id, cause, may_have_run);
    }

    /// Gives up the attempt in flight, and retries the call if that cannot apply it twice.
    fn end_attempt(&mut self, id: OperationId, cause: &str, may_have_run: bool) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let cause = self.describe(flight.member, cause);
        if let (Owner::Watch(recipe), true) = (&call.owner, flight.is_watching) {
            // Only the recipe knows the revision to resume from.
            self.lose_watch(*recipe);
        } else if may_have_run && !call.is_idempotent() {
            self.fail_call(id, Error::UnknownOutcome(cause));
        } else {
            self.end_flight(id);
            self.back_off(id, cause);
        }
    }

    fn back_off(&mut self, id: OperationId, cause: String) {
        let Some(call) = self.calls.all.get_mut(&id) else {
            return;
        };
        let failures = call.failures;
        call.failures = failures.saturating_add(1);
        call.last_error = cause;
        let retry_at = match call.priority() {
            Priority::KeepAlive => self.short_backoff_until(failures),
            _ => self.backoff_until(failures),
        };
        self.calls.set_timer(id, retry_at);
    }
}
