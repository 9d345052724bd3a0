//! Gets and renews the auth token. All requests share one token, and one login at a time.

use super::calls::Owner;
use super::error::Error;
use super::machine::ClusterClient;
use super::message::{Message, OperationId, Secret};
use crate::etcd::api;

#[derive(Clone, Debug, Default)]
pub(super) struct Login {
    /// The token; `None` until a login succeeds, and empty while the cluster has no authentication.
    token: Option<Secret>,
    /// The number of logins so far, which identifies the token.
    pub(super) generation: u64,
    call: Option<OperationId>,
}

impl Login {
    pub(super) fn sibling(&self) -> Self {
        Self {
            call: None,
            ..self.clone()
        }
    }

    pub(super) fn token(&self) -> Secret {
        self.token.clone().unwrap_or_default()
    }

    /// Discards the token of that generation. A newer one is kept, so concurrent failures cause a single login.
    pub(super) fn discard(&mut self, generation: u64) {
        if generation == self.generation {
            self.token = None;
        }
    }
}

impl ClusterClient {
    pub(super) fn has_user(&self) -> bool {
        self.config.user.as_ref().is_some_and(|user| !user.is_empty())
    }

    pub(super) fn needs_login(&self) -> bool {
        self.login.token.is_none() && self.has_user()
    }

    /// Queues a login, unless one is pending. Returns whether it queued one.
    pub(super) fn start_login(&mut self) -> bool {
        if self.login.call.is_some() {
            return false;
        }
        let message = Message::Login {
            user: self.config.user.clone().unwrap_or_default(),
            password: Secret(self.config.password.clone().unwrap_or_default()),
        };
        self.login.call = Some(self.add_call(Owner::Login, message));
        true
    }

    /// Cancels the login if no other call is left to use it.
    pub(super) fn drop_unused_login(&mut self) {
        if let Some(id) = self.login.call.take_if(|_| self.calls.len() == 1) {
            self.remove_call(id);
        }
    }

    pub(super) fn finish_login(&mut self, result: Result<Secret, Error>) {
        self.login.call = None;
        self.login.generation += 1;
        match result {
            Ok(token) => self.login.token = Some(token),
            // The Go client tolerates this too. If authentication is enabled later, a rejected request logs in again.
            Err(Error::Server {
                error: api::Error::AuthNotEnabled,
                ..
            }) => self.login.token = Some(Secret::default()),
            Err(error) => self.fail_waiting_calls(&error),
        }
    }
}
