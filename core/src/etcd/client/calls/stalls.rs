//! Calls without a response: their deadlines, the checks that they cause, and when they are sent again.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::{Call, Flight, Owner, Priority};
use crate::etcd::api::StreamId;
use crate::etcd::client::members::NO_RESPONSE;
use crate::etcd::client::{ClusterClient, Error, Event, EventKind, OperationId};

const STALL_MS: u64 = 500;
/// The longest gap in milliseconds between two parts of a response that counts as still arriving.
const MAX_GAP_MS: u64 = 2_000;
/// The number of times that a JSON watch or the check of a connection is sent again without waiting for half the
/// timeout.
const QUICK_RETRIES: u32 = 5;
impl ClusterClient {
    /// Returns the time after which a silent member is probed while it owes a response.
    pub(super) fn stall_ms(&self) -> u64 {
        self.members.with_round_trips(STALL_MS, 1)
    }

    pub(crate) fn handle_arrival(&mut self, id: OperationId, stream: StreamId) {
        if self.in_flight(id).is_none_or(|(_, flight)| flight.arrived_at.is_none())
            && let Some(earlier) = self.take_earlier(id, stream)
        {
            self.end_flight(id);
            self.set_flight(id, earlier);
        }
        let flight = self.calls.all.get_mut(&id).and_then(|call| call.flight.as_mut());
        if let Some(flight) = flight.filter(|flight| flight.stream == stream) {
            flight.arrived_at = Some(self.now);
        }
    }

    pub(super) fn take_earlier(&mut self, id: OperationId, stream: StreamId) -> Option<Flight> {
        self.calls
            .all
            .get_mut(&id)?
            .earlier
            .take_if(|earlier| earlier.stream == stream)
    }

    /// Call this before a call is given up. Its caller may never wait long enough to cause a check.
    pub(super) fn note_unanswered(&mut self, id: OperationId) {
        let is_silent = self.members.confirmed_at() < self.now.checked_sub(self.stall_ms());
        if is_silent && self.in_flight(id).is_some() {
            match self.calls.len() {
                1 => self.members.distrust(),
                _ => self.check_member(),
            }
        }
    }

    /// Moves the calls in flight to the new current member. A user's write stays, because its response may still come.
    pub(crate) fn move_calls(&mut self) {
        self.calls.ids().into_iter().for_each(|id| self.move_call(id));
    }

    fn move_call(&mut self, id: OperationId) {
        if let Some((call, flight)) = self.in_flight(id)
            && flight.target() != self.members.target()
            && self.members.confirmed_at().is_some()
            && flight.arrived_at.is_none_or(|at| self.now - at >= MAX_GAP_MS)
            && call.may_be_abandoned()
        {
            self.resend(id);
        }
    }

    fn resend(&mut self, id: OperationId) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        if call.priority() == Priority::KeepAlive {
            self.end_attempt(id, NO_RESPONSE, true);
            // By the end of a backoff, another call would have taken the checked connection.
            return self.calls.enqueue(id);
        }
        let is_read =
            call.priority() == Priority::Limited && call.is_idempotent() && !matches!(call.owner, Owner::Grant(..));
        if !(is_read || flight.is_check) || call.earlier.is_some() {
            return self.end_attempt(id, NO_RESPONSE, true);
        }
        let earlier = self.take_flight(id);
        self.calls.all.entry(id).and_modify(|call| call.earlier = earlier);
        self.back_off(id, self.describe(flight.member, NO_RESPONSE));
    }

    /// Records that a healthy member has not answered, so that the connections of that time may be dead.
    fn note_stuck(&mut self, flight: Flight) {
        self.calls.stuck_at = self.calls.stuck_at.max(Some(flight.sent_at));
        if flight.target() == self.members.target() {
            self.members.renew(flight.member, self.now);
        }
    }

    pub(crate) fn tick_calls(&mut self) {
        let due = self.calls.timers.range(..=(self.now, OperationId::MAX));
        for id in due.map(|(_, id)| *id).collect::<Vec<_>>() {
            match self.calls.all.get(&id) {
                Some(call) if call.deadline <= self.now => {
                    let error = self.timeout_error(call);
                    let is_overtaken = |it: &Flight| {
                        self.members.confirmed_at() > Some(it.active_at().saturating_add(self.stall_ms()))
                    };
                    match call.flight.filter(is_overtaken) {
                        Some(flight) => self.note_stuck(flight),
                        None => self.note_unanswered(id),
                    }
                    self.time_out(id, error);
                }
                Some(call) if call.timer > self.now => {}
                Some(Call { flight: None, .. }) => self.calls.enqueue(id),
                Some(_) => {
                    self.move_call(id);
                    self.resend_if_stuck(id);
                    self.check_flight(id);
                }
                None => {}
            }
        }
    }

    pub(super) fn time_out(&mut self, id: OperationId, error: Error) {
        if self.calls.all.get(&id).is_some_and(|call| call.owner.is_user()) {
            self.reports.stats.timeouts += 1;
        }
        self.reports
            .emit(Event::new(EventKind::Timeout, None, Some(&error.to_string())));
        self.fail_call(id, error);
    }

    /// Probes the member of a call that is still in flight, if that member has been silent. Reopens a doubtful watch.
    fn check_flight(&mut self, id: OperationId) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let is_movable = call.may_be_abandoned();
        if flight.is_watching && (Some(flight.active_at()) <= self.calls.stuck_at || self.is_unchecked(flight)) {
            return self.end_attempt(id, NO_RESPONSE, true);
        }
        if flight.is_watching
            && flight.is_grpc
            && flight.target() == self.members.target()
            && let Some(quiet) = &mut self.quiet_watches
        {
            quiet.push((flight.stream, false));
        }
        let silence_ms = if flight.is_watching {
            self.config.health_interval_ms
        } else {
            self.stall_ms()
        };
        let check_at = self.members.confirmed_at().unwrap_or(0).saturating_add(silence_ms);
        if (flight.member == self.members.current || is_movable) && check_at <= self.now {
            self.check_member();
        }
        self.calls
            .set_timer(id, check_at.max(self.now.saturating_add(STALL_MS / 2)));
    }

    /// Returns whether a balancer has led a silent JSON watch to a member that the checks do not reach.
    fn is_unchecked(&mut self, watch: Flight) -> bool {
        let (heard_at, member_id) = watch.heard;
        let is_silent = self.now - heard_at.max(watch.active_at()) >= self.config.health_interval_ms;
        !watch.is_grpc && watch.target() == self.members.target() && self.members.may_miss(member_id) && is_silent
    }

    /// Sends a call again if it is unanswered although the current member has since answered others.
    fn resend_if_stuck(&mut self, id: OperationId) {
        let Some((call, flight)) = self.in_flight(id).filter(|(_, flight)| !flight.is_watching) else {
            return;
        };
        let confirmed_at = self.members.confirmed_at().unwrap_or(0);
        let overtaken_ms = confirmed_at.saturating_sub(flight.active_at());
        let quick_retries = if flight.is_check || call.priority() == Priority::Watch && !flight.is_grpc {
            QUICK_RETRIES
        } else {
            0
        };
        let doublings = call.failures.saturating_sub(quick_retries).min(4);
        let patience_ms = (self.config.timeout_ms / 2).saturating_mul(1 << doublings);
        let is_late = overtaken_ms >= self.members.with_round_trips(STALL_MS, 3);
        if call.is_token_check() && !flight.is_check && is_late {
            self.end_login();
        } else if call.failures < quick_retries && is_late {
            let failures = call.failures;
            if failures == QUICK_RETRIES - 1 && !flight.is_check {
                self.report_member(EventKind::WatchHeldBack, flight.member, None);
            }
            // A member answers these at once, so their connection has probably reached a frozen one.
            if failures > 0 && !flight.is_check && !flight.is_alone {
                self.note_stuck(flight);
            }
            self.resend(id);
        } else if overtaken_ms >= patience_ms.max(1) && call.may_be_abandoned() {
            self.note_stuck(flight);
            self.resend(id);
        }
    }

    fn timeout_error(&self, call: &Call) -> Error {
        let members = self.describe_members();
        match call.flight {
            Some(flight) if !call.is_idempotent() => Error::unknown(self.describe(flight.member, NO_RESPONSE), None),
            Some(flight) if flight.arrived_at.is_some() => {
                Error::Unreachable(self.describe(flight.member, "only a part of the response has arrived"))
            }
            Some(flight) => Error::Unreachable(self.describe(flight.member, NO_RESPONSE)),
            None if self.members.is_searching() && !members.is_empty() => Error::Unreachable(members),
            None if !call.last_error.is_empty() => Error::Unreachable(call.last_error.clone()),
            None if self.needs_login() || self.doubts_token() => {
                Error::Unreachable("the login did not complete".into())
            }
            None => Error::Unreachable("too many earlier requests were waiting".into()),
        }
    }
}
