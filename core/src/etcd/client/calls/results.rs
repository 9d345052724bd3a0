//! Acts on the result of a call's attempt: it completes the call, fails it, or sends it again.

use alloc::format;
use alloc::string::String;

use super::{Call, Flight, Owner, Priority};
use crate::etcd::api::{self, ErrorClass, Request, Response, StreamId, WatchResponse, retry};
use crate::etcd::client::members::shows_health;
use crate::etcd::client::{ClusterClient, Error, Event, EventKind, Incoming, Message, OperationId, Outcome};

const TOO_MANY_WATCHES: &str = "; without gRPC each watch takes a connection, so watch a prefix or use gRPC";
const MISMATCH: &str = "the response does not match the request";
const MAYBE_REPEATED: &str = "it had no effect, but a browser may have sent it twice, and the first may have had one";

impl ClusterClient {
    pub(crate) fn handle_call_result(&mut self, id: OperationId, stream: StreamId, incoming: Incoming) {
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
        let is_limited = call.priority() == Priority::Limited && !flight.is_check;
        if shows_health(&incoming) {
            let elapsed_ms = self.now - flight.sent_at;
            self.members.record_response_time(elapsed_ms);
            if is_limited {
                let has_backlog = !self.calls.waiting.is_empty();
                self.calls
                    .window
                    .record_response(elapsed_ms, self.config.timeout_ms, has_backlog);
            }
        }
        self.streams.remove(&flight.stream);
        match incoming {
            _ if flight.is_check && shows_health(&incoming) => {
                self.record_revision(&incoming);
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
            let cause = format!("its revision went back from {} to {revision}", flight.known_revision);
            self.reports.emit(Event::new(EventKind::Restore, None, Some(&cause)));
            self.revisions.go_back(revision);
            for call in self.calls.all.values_mut() {
                for flight in call.flight.iter_mut().chain(&mut call.earlier) {
                    flight.known_revision = 0;
                }
            }
            self.handle_restore();
        }
        self.revisions.record(revision);
    }

    /// Records the revision in the response to a health check.
    pub(crate) fn record_revision(&mut self, incoming: &Incoming) {
        if let Incoming::Response(response) = incoming {
            self.revisions.record(response.header().revision);
        }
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

    pub(super) fn in_flight(&self, id: OperationId) -> Option<(&Call, Flight)> {
        let call = self.calls.all.get(&id)?;
        Some((call, call.flight?))
    }

    fn complete_call(&mut self, id: OperationId, incoming: Incoming) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        if self.may_repeat
            && !call.may_be_abandoned()
            && matches!(&incoming, Incoming::Response(response) if may_follow_itself(response, flight))
        {
            return self.fail_call(id, Error::unknown(self.describe(flight.member, MAYBE_REPEATED), None));
        }
        let deadline = call.deadline;
        match (call.owner.clone(), incoming) {
            (Owner::User(namespace), Incoming::Response(response)) => {
                self.remove_call(id);
                self.finish_call(id, Ok(Outcome::Response(namespace.response(response))));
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
                self.finish_call(id, Ok(Outcome::Raw(body)));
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
                self.finish_key_check(recipe, Some((&found, flight.sent_at)));
            }
            (
                Owner::LastCheck {
                    id: recipe,
                    token,
                    lease,
                },
                Incoming::Response(Response::Range(found)),
            ) => {
                self.remove_call(id);
                let is_gone = !found.kvs.iter().any(|kv| kv.create_revision == token);
                self.finish_last_check(recipe, lease, is_gone, deadline);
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
        self.revisions.record(latest);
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
            ErrorClass::Transient if may_have_run && !call.is_idempotent() => self.lose_write(id, error, &message),
            ErrorClass::Transient => self.attempt_failed(id, &message, may_have_run),
            // Code 2 has no meaning of its own, unlike other final errors, whose codes callers need.
            ErrorClass::Final if error == api::Error::Server(2) && is_typed_write => {
                self.lose_write(id, error, &message);
            }
            ErrorClass::Final if error == api::Error::NoSpace && !call.may_be_abandoned() => {
                self.fail_call(id, Error::unknown(self.describe(flight.member, &message), Some(error)));
            }
            ErrorClass::Final if may_have_run && !call.may_be_abandoned() => {
                let message = message + "; the outcome of this write is unknown";
                self.fail_call(id, Error::Server { error, message });
            }
            ErrorClass::Final | ErrorClass::NeedsToken => {
                let own_lease = call.own_lease;
                // An earlier attempt may have revoked the lease.
                if let (&Owner::Cleanup(recipe), api::Error::LeaseNotFound, 0) = (&call.owner, error, call.failures) {
                    self.lose_at_release(recipe);
                }
                if let Some(lease) = own_lease {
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

    /// Fails a write that etcd has answered with an error, although it may have applied it.
    fn lose_write(&mut self, id: OperationId, error: api::Error, message: &str) {
        self.doubt_member(id);
        if let Some((_, flight)) = self.in_flight(id) {
            self.fail_call(id, Error::unknown(self.describe(flight.member, message), Some(error)));
        }
    }

    fn attempt_failed(&mut self, id: OperationId, cause: &str, may_have_run: bool) {
        self.doubt_member(id);
        self.end_attempt(id, cause, may_have_run);
    }

    /// Starts a search, because the attempt in flight has failed.
    fn doubt_member(&mut self, id: OperationId) {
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
    }

    /// Gives up the attempt in flight, and retries the call if that cannot apply it twice.
    pub(super) fn end_attempt(&mut self, id: OperationId, cause: &str, may_have_run: bool) {
        let Some((call, flight)) = self.in_flight(id) else {
            return;
        };
        let cause = self.describe(flight.member, cause);
        if let (Owner::Watch(recipe), true) = (&call.owner, flight.is_watching) {
            // Only the recipe knows the revision to resume from.
            self.lose_watch(*recipe);
        } else if may_have_run && !call.is_idempotent() {
            self.fail_call(id, Error::unknown(cause, None));
        } else {
            self.end_flight(id);
            self.back_off(id, cause);
        }
    }

    pub(super) fn back_off(&mut self, id: OperationId, cause: String) {
        let Some(call) = self.calls.all.get_mut(&id) else {
            return;
        };
        let failures = call.failures;
        call.failures = failures.saturating_add(1);
        self.reports.stats.retries += 1;
        self.reports.emit(Event::new(EventKind::Retry, None, Some(&cause)));
        call.last_error = cause;
        let retry_at = match call.priority() {
            Priority::KeepAlive => self.short_backoff_until(failures),
            _ => self.backoff_until(failures),
        };
        self.calls.set_timer(id, retry_at);
    }
}

/// Returns whether a write has had no effect, although the store has changed since it was sent. A copy of that write may
/// have made the change.
fn may_follow_itself(response: &Response, flight: Flight) -> bool {
    let had_no_effect = match response {
        Response::Txn(txn) => !txn.succeeded,
        Response::DeleteRange(deletion) => deletion.deleted == 0,
        _ => false,
    };
    had_no_effect && response.header().revision != flight.known_revision
}
