//! Credentials: changes while connections are open, and when to ask a credential provider.
//!
//! The provider is asked before the first handshake, when a server refuses its last answer, and after four fifths of
//! that answer's lifetime. Handshakes wait for it; established connections do not.

use alloc::format;
use alloc::vec::Vec;

use super::connections::command_queue::{PendingRequest, RequestKind};
use super::connections::connection::{Purpose, State};
use super::connections::handshake::{auth_command, is_wrong_password};
use super::connections::pending_outputs::Queued;
use super::connections::pool::Connections;
use super::context::Context;
use super::reports::events::{Event, EventKind, Level};
use super::settings::config::Config;
use crate::resp::write_command;

/// The shortest time between two renewals in milliseconds, however short the lifetime is.
const MIN_RENEWAL_MS: u64 = 100;

/// The state of the credential provider's answers.
#[derive(Clone, Debug, Default)]
pub(super) struct Provider {
    /// Incremented whenever the credentials change.
    version: u64,
    /// Until when the last answer can be used for handshakes.
    valid_until: u64,
    renew_at: Option<u64>,
    /// While a request is unanswered, the time after which it counts as lost.
    asked_until: u64,
    /// Whether it has been asked since its last answer, which includes that it has failed.
    pub(super) is_unanswered: bool,
    /// Whether the last answer is for the user of the one before, so that connections may stay if it is refused.
    is_same_user: bool,
    /// Whether an open connection has refused the last answer.
    was_refused: bool,
}

/// The cause of a delay while the provider has not answered.
pub(super) const NO_ANSWER_YET: &str = "no answer from the credential provider yet";

pub(super) fn is_other_user(config: &Config, username: Option<&str>) -> bool {
    username.is_some_and(|user| user != config.username.as_deref().unwrap_or("default"))
}

/// Returns when a provider whose answer was of no use is asked again: after `max_backoff_ms`.
fn next_attempt_at(cx: &Context<'_>) -> u64 {
    cx.now.saturating_add(cx.config.max_backoff_ms.max(MIN_RENEWAL_MS))
}

impl Provider {
    pub(super) fn version(&self) -> u64 {
        self.version
    }

    /// Sends the changed credentials on the open connections.
    pub(super) fn changed(&mut self, cx: &mut Context<'_>, is_same_user: bool) {
        self.version += 1;
        self.is_same_user &= is_same_user;
        let mut auth = Vec::new();
        write_command(&auth_command(cx.config).unwrap_or_default(), &mut auth);
        for index in 0..cx.connections.len() {
            let connection = &mut cx.connections[index];
            connection.socket.is_outdated |= connection.session().is_some() && connection.socket.link.is_some();
            let is_exempt = matches!(
                connection.purpose,
                Purpose::Session(_) | Purpose::Discovery { .. } | Purpose::Survey
            );
            if !is_exempt && connection.state == State::Ready {
                cx.push_bytes(index, PendingRequest::internal(RequestKind::Login), &auth);
            }
        }
    }

    /// Records an answer. Returns whether the connections lack it.
    pub(super) fn answered(
        &mut self,
        cx: &Context<'_>,
        username: Option<&str>,
        password: &str,
        lifetime_ms: Option<u64>,
    ) -> bool {
        let now = cx.now;
        let is_same_user = !is_other_user(cx.config, username);
        let is_applied = is_same_user && cx.config.password.as_deref() == Some(password) && !self.was_refused;
        *self = Self {
            version: self.version,
            is_same_user,
            was_refused: false,
            valid_until: lifetime_ms.map_or(u64::MAX, |lifetime| now.saturating_add(lifetime)),
            renew_at: lifetime_ms.map(|lifetime| now.saturating_add((lifetime / 5 * 4).max(MIN_RENEWAL_MS))),
            asked_until: 0,
            is_unanswered: false,
        };
        !is_applied
    }

    pub(super) fn failed(&mut self, cx: &mut Context<'_>, cause: &str) {
        self.asked_until = 0;
        self.renew_at = self.renew_at.map(|_| next_attempt_at(cx));
        cx.outbox
            .emit(|| Event::new(EventKind::CredentialsFailed, Level::Warning, None, Some(cause)));
    }

    /// Handles the error reply to `AUTH` on an open connection.
    pub(super) fn login_refused(&mut self, cx: &mut Context<'_>, index: usize, error: &str) {
        if !is_wrong_password(error.as_bytes()) {
            // A subscriber cannot send `AUTH` under RESP2.
            return cx.connections.drain(index);
        }
        let connection = &mut cx.connections[index];
        if !self.is_same_user {
            connection.last_failure = Some(error.into());
            connection.socket.has_failed = true;
            return cx.connections.drain(index);
        }
        // The connection is still logged in, and the server may not have learned the new token yet.
        let address = connection.address.clone();
        self.renew_at = Some(next_attempt_at(cx));
        self.was_refused = true;
        cx.outbox.emit(|| {
            let cause = format!("{address} refused its answer: {error}");
            Event::new(EventKind::CredentialsFailed, Level::Warning, None, Some(&cause))
        });
    }

    /// Returns whether a handshake has to wait for an answer, and asks for it.
    pub(super) fn must_wait(&mut self, cx: &mut Context<'_>) -> bool {
        let is_expired = self.valid_until <= cx.now;
        if is_expired {
            self.ask(cx);
        }
        is_expired
    }

    /// Call this when a server has refused a handshake with this version of the credentials.
    pub(super) fn handshake_refused(&mut self, version: u64) {
        if version == self.version {
            self.valid_until = 0;
        }
    }

    fn ask(&mut self, cx: &mut Context<'_>) {
        self.is_unanswered = true;
        if self.asked_until <= cx.now {
            self.asked_until = cx.now.saturating_add(cx.config.connect_timeout_ms);
            cx.outbox.push(Queued::CredentialsNeeded);
        }
        self.renew_at = self.renew_at.map(|_| self.asked_until);
    }

    /// Returns when the credentials of open connections are due for renewal.
    pub(super) fn renewal_at(&self, connections: &Connections) -> Option<u64> {
        let renew_at = self.renew_at?;
        connections.has_sockets().then_some(renew_at)
    }

    pub(super) fn tick(&mut self, cx: &mut Context<'_>) {
        if self.renewal_at(cx.connections).is_some_and(|at| at <= cx.now) {
            self.ask(cx);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::Fixture;

    #[test]
    fn concurrent_handshakes_ask_once_and_an_old_refusal_does_not_ask_again() {
        let (mut fixture, mut provider) = (Fixture::new("redis://a"), Provider::default());
        assert!(provider.must_wait(&mut fixture.cx()) && provider.must_wait(&mut fixture.cx()));
        assert!(fixture.outbox.pop().is_some() && fixture.outbox.is_empty());
        assert!(provider.answered(&fixture.cx(), None, "token", None));
        provider.changed(&mut fixture.cx(), true);
        for version in [0, 1] {
            provider.handshake_refused(version);
            assert_eq!(provider.must_wait(&mut fixture.cx()), version == 1);
        }
    }
}
