//! Credentials: changes while connections are open, and when to ask a credential provider.
//!
//! The provider is asked before the first handshake, when a server refuses its last answer, and after four fifths of
//! that answer's lifetime. Handshakes wait for it; established connections do not.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::connection::{Purpose, State};
use super::events::{Event, EventKind, Level};
use super::handshake::auth_command;
use super::machine::{Client, Queued};
use super::queue::{PendingRequest, RequestKind};
use crate::resp::write_command;

/// The shortest time between two renewals in milliseconds, however short the lifetime is.
const MIN_RENEWAL_MS: u64 = 100;

/// The state of the credential provider's answers.
#[derive(Clone, Debug, Default)]
pub(super) struct Provider {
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

/// Returns whether an error reply says that a password is wrong.
pub(super) fn is_wrong_password(error: &[u8]) -> bool {
    error.starts_with(b"WRONGPASS") || error.starts_with(b"ERR invalid password")
}

/// The cause of a delay while the provider has not answered.
pub(super) const NO_ANSWER_YET: &str = "no answer from the credential provider yet";

impl Client {
    /// Updates the credentials of open and future connections, except for open sessions and sentinels. Without
    /// `username`, the user stays the same. A connection that rejects them is replaced, so later commands report the
    /// error. `now` is in milliseconds.
    pub fn login(&mut self, username: Option<&str>, password: &str, now: u64) {
        self.now = now;
        self.credentials_version += 1;
        self.provider.is_same_user &= !self.is_other_user(username);
        // Another user may not have permission to read the cached keys.
        if self.is_other_user(username) {
            self.flush_cache("the user has changed");
        }
        self.config.username = username.map(Into::into).or(self.config.username.take());
        self.config.password = Some(password.into());
        let mut auth = Vec::new();
        write_command(&auth_command(&self.config).unwrap_or_default(), &mut auth);
        for index in 0..self.connections.len() {
            let connection = &self.connections[index];
            let is_exempt = matches!(
                connection.purpose,
                Purpose::Session(_) | Purpose::Discovery { .. } | Purpose::Survey
            );
            if !is_exempt && connection.state == State::Ready {
                self.push_bytes(index, PendingRequest::internal(RequestKind::Login), &auth);
            }
        }
    }

    fn is_other_user(&self, username: Option<&str>) -> bool {
        username.is_some_and(|user| user != self.config.username.as_deref().unwrap_or("default"))
    }

    /// Call this with the provider's answer to [`CredentialsNeeded`](super::Output::CredentialsNeeded). Without
    /// `username`, the user stays the same. With `lifetime_ms`, the client asks again before the credentials expire,
    /// and updates its connections as [`login`](Self::login) does. `now` is in milliseconds.
    pub fn credentials_provided(&mut self, username: Option<&str>, password: &str, lifetime_ms: Option<u64>, now: u64) {
        self.now = now;
        let is_same_user = !self.is_other_user(username);
        let is_applied =
            is_same_user && self.config.password.as_deref() == Some(password) && !self.provider.was_refused;
        self.provider = Provider {
            is_same_user,
            was_refused: false,
            valid_until: lifetime_ms.map_or(u64::MAX, |lifetime| now.saturating_add(lifetime)),
            renew_at: lifetime_ms.map(|lifetime| now.saturating_add((lifetime / 5 * 4).max(MIN_RENEWAL_MS))),
            asked_until: 0,
            is_unanswered: false,
        };
        if !is_applied {
            self.login(username, password, now);
        }
        for index in self.awaiting_credentials() {
            self.start_handshake(index, true);
            self.schedule(index);
        }
    }

    /// Call this when the provider could not answer [`CredentialsNeeded`](super::Output::CredentialsNeeded). The
    /// connection attempts that wait for it fail with `cause`, which must not contain a secret. `now` is in
    /// milliseconds.
    pub fn credentials_failed(&mut self, cause: &str, now: u64) {
        self.now = now;
        self.provider.asked_until = 0;
        self.provider.renew_at = self.provider.renew_at.map(|_| self.next_attempt_at());
        self.emit(|_| Event::new(EventKind::CredentialsFailed, Level::Warning, None, Some(cause)));
        for index in self.awaiting_credentials() {
            self.close_with_cause(index, format!("the credential provider failed: {cause}"));
        }
    }

    fn next_attempt_at(&self) -> u64 {
        self.now.saturating_add(self.config.max_backoff_ms.max(MIN_RENEWAL_MS))
    }

    /// Handles the error reply to `AUTH` on an open connection.
    pub(super) fn login_refused(&mut self, index: usize, error: &str) {
        if !is_wrong_password(error.as_bytes()) {
            // A subscriber cannot send `AUTH` under RESP2.
            return self.drain(index);
        }
        let connection = &mut self.connections[index];
        if !self.provider.is_same_user {
            (connection.last_failure, connection.socket.has_failed) = (Some(error.into()), true);
            return self.drain(index);
        }
        // The connection is still logged in, and the server may not have learned the new token yet.
        let address = connection.address.clone();
        self.provider.renew_at = Some(self.next_attempt_at());
        self.provider.was_refused = true;
        self.emit(|_| {
            let cause = format!("{address} refused its answer: {error}");
            Event::new(EventKind::CredentialsFailed, Level::Warning, None, Some(&cause))
        });
    }

    fn awaiting_credentials(&self) -> Vec<usize> {
        self.indexes(|connection| connection.socket.handshake.awaits_credentials)
    }

    /// Starts a connection's handshake, or lets it wait for the provider.
    pub(super) fn begin_handshake(&mut self, index: usize) {
        if self.config_of(index).has_credential_provider && self.provider.valid_until <= self.now {
            self.connections[index].socket.handshake.awaits_credentials = true;
            self.ask_provider();
        } else {
            self.start_handshake(index, false);
        }
    }

    /// Repeats a handshake whose credentials the server has refused. The provider may have newer ones.
    pub(super) fn repeat_handshake(&mut self, index: usize) {
        if self.connections[index].socket.handshake.credentials_version == self.credentials_version {
            self.provider.valid_until = 0;
        }
        self.begin_handshake(index);
    }

    fn ask_provider(&mut self) {
        let provider = &mut self.provider;
        provider.is_unanswered = true;
        if provider.asked_until <= self.now {
            provider.asked_until = self.now.saturating_add(self.config.connect_timeout_ms);
            self.outputs.push_back(Queued::CredentialsNeeded);
        }
        provider.renew_at = provider.renew_at.map(|_| provider.asked_until);
    }

    /// Returns when the credentials of open connections are due for renewal.
    pub(super) fn renewal_at(&self) -> Option<u64> {
        self.provider.renew_at.filter(|_| !self.links.is_empty())
    }

    pub(super) fn tick_provider(&mut self) {
        if self.renewal_at().is_some_and(|at| at <= self.now) {
            self.ask_provider();
        }
    }

    /// Describes a handshake that has timed out.
    pub(super) fn explain_slow_handshake(&self, index: usize) -> String {
        let limit = self.config.connect_timeout_ms;
        match self.connections[index].socket.handshake.awaits_credentials {
            true => format!("no answer from the credential provider within {limit} ms"),
            false => format!("no reply to the handshake within {limit} ms"),
        }
    }
}
