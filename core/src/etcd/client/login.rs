//! Gets and renews the auth token. All requests share one token, and one login at a time.
//!
//! A token names an index of the log, and etcd holds a request until it has reached that index. After a restore from
//! backup it may never. So a search's first probe carries the token. If that probe gets no answer, a call of its own
//! checks the token before any other is sent.

use alloc::string::ToString;

use super::calls::Owner;
use super::error::Error;
use super::machine::ClusterClient;
use super::members::{probe, shows_health};
use super::message::{Incoming, Message, OperationId, Secret};
use super::reports::{Event, EventKind};
use crate::etcd::api;
use crate::etcd::api::{ErrorClass, StreamId};

#[derive(Clone, Debug, Default)]
pub(super) struct Login {
    /// The token; `None` until a login succeeds, and empty while the cluster has no authentication.
    token: Option<Secret>,
    /// The number of logins so far, which identifies the token.
    pub(super) generation: u64,
    /// The login or the check of the token that is pending.
    call: Option<OperationId>,
    /// The probe that has carried the token, until etcd answers it or the token's check.
    unanswered: Option<StreamId>,
}

impl Login {
    pub(super) fn sibling(&self) -> Self {
        Self {
            call: None,
            unanswered: self.unanswered.map(|_| 0),
            ..self.clone()
        }
    }

    pub(super) fn token(&self) -> Secret {
        self.token.clone().unwrap_or_default()
    }

    /// Returns the token for the probe on this stream, or none while the token is in doubt.
    pub(super) fn lend(&mut self, stream: StreamId) -> Secret {
        if self.unanswered.is_some() || self.token.as_ref().is_none_or(|token| token.0.is_empty()) {
            return Secret::default();
        }
        self.unanswered = Some(stream);
        self.token()
    }

    pub(super) fn probed(&mut self, stream: StreamId, incoming: &Incoming) {
        if self.unanswered == Some(stream) && shows_health(incoming) {
            self.checked(incoming);
        }
    }

    /// Records etcd's answer to a probe that has carried the token.
    pub(super) fn checked(&mut self, incoming: &Incoming) {
        self.unanswered = None;
        if let Incoming::Status { code, message } = incoming
            && api::Error::from_grpc(*code, message).class() == ErrorClass::NeedsToken
        {
            self.token = None;
        }
    }

    /// Discards the token of that generation. A newer one is kept, so concurrent failures cause a single login.
    pub(super) fn discard(&mut self, generation: u64) {
        if generation == self.generation {
            self.token = None;
            self.unanswered = None;
        }
    }
}

impl ClusterClient {
    /// Changes the password for all later logins. Without `user`, the user stays the same, and the present auth token
    /// serves until etcd refuses it. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for a password without a user.
    pub fn login(&mut self, user: Option<&str>, password: &str, now: u64) -> Result<(), Error> {
        let mut config = self.config.clone();
        config.user = user.map(Into::into).or(config.user);
        config.password = Some(password.into());
        config.check()?;
        self.set_time(now);
        if !self.doubts_token() || config.user != self.config.user {
            self.end_login();
        }
        if config.user != self.config.user {
            self.login.discard(self.login.generation);
        }
        self.config = config;
        self.dispatch();
        Ok(())
    }

    pub(super) fn has_user(&self) -> bool {
        self.config.user.as_ref().is_some_and(|user| !user.is_empty())
    }

    pub(super) fn needs_login(&self) -> bool {
        self.login.token.is_none() && self.has_user()
    }

    pub(super) fn doubts_token(&self) -> bool {
        self.login.unanswered.is_some()
    }

    /// Queues a login or a check of the token, unless one is pending. Returns whether it queued one.
    pub(super) fn start_login(&mut self) -> bool {
        if self.login.call.is_some() {
            return false;
        }
        let message = match self.doubts_token() {
            true => probe(),
            false => Message::Login {
                user: self.config.user.clone().unwrap_or_default(),
                password: Secret(self.config.password.clone().unwrap_or_default()),
            },
        };
        self.login.call = Some(self.add_call(Owner::Login, message));
        true
    }

    /// Cancels the login if no other call is left to use it.
    pub(super) fn drop_unused_login(&mut self) {
        if self.calls.len() == 1 {
            self.end_login();
        }
    }

    /// Removes the pending login or check. A token that is still in doubt is discarded.
    pub(super) fn end_login(&mut self) {
        let Some(id) = self.login.call.take() else { return };
        self.remove_call(id);
        if self.doubts_token() {
            self.login.discard(self.login.generation);
        }
    }

    pub(super) fn finish_login(&mut self, result: Result<Secret, Error>) {
        self.login.call = None;
        self.login.discard(self.login.generation);
        self.login.generation += 1;
        match result {
            Ok(token) => {
                self.reports.stats.logins += 1;
                self.login.token = Some(token);
            }
            // The Go client tolerates this too. If authentication is enabled later, a rejected request logs in again.
            Err(Error::Server {
                error: api::Error::AuthNotEnabled,
                ..
            }) => self.login.token = Some(Secret::default()),
            Err(error) => {
                if matches!(error, Error::Server { .. } | Error::InvalidResponse(_)) {
                    self.reports
                        .emit(Event::new(EventKind::LoginFailed, None, Some(&error.to_string())));
                }
                self.fail_waiting_calls(&error);
            }
        }
    }
}
