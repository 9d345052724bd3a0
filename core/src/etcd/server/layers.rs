//! [`Namespace`] and [`Auth`] for JSON requests.

use alloc::format;
use alloc::string::String;

use crate::etcd::api::document::UnknownNames;
use crate::etcd::api::{Ask, InvalidMessage, Namespace, Profile, Request, WatchResponse};
use crate::etcd::store::{Auth, AuthError, Store};
use crate::etcd::wire::text::{WATCH, canonical, read_watch};

/// Parses a key-value, lease or watch request from its path and body.
fn ask(path: &str, body: &[u8]) -> Result<Ask, InvalidMessage> {
    let path = canonical(path);
    if path == WATCH {
        return read_watch(body, UnknownNames::Refuse);
    }
    let unknown = || InvalidMessage {
        reason: format!("{path} is not a key-value, lease or watch path"),
    };
    Request::from_json(&path, body).ok_or_else(unknown)?.map(Ask::Call)
}

impl Namespace {
    /// Adds the prefix to the keys in the JSON body of a gateway request, like [`request`](Self::request) and
    /// [`watch`](Self::watch).
    ///
    /// # Errors
    /// [`InvalidMessage`], also for a path whose keys cannot be confined to the namespace.
    pub fn request_json(&self, path: &str, body: &[u8]) -> Result<String, InvalidMessage> {
        Ok(match ask(path, body)? {
            Ask::Call(request) => self.request(request).to_json(),
            Ask::Watch(request) => self.watch(request).to_json(),
            _ => String::from_utf8_lossy(body).into(),
        })
    }

    /// Removes the prefix from the keys in the JSON body of a gateway response, like [`response`](Self::response) and
    /// [`watched`](Self::watched). An error response is returned unchanged.
    ///
    /// # Errors
    /// [`InvalidMessage`].
    pub fn response_json(&self, path: &str, body: &[u8]) -> Result<String, InvalidMessage> {
        if canonical(path) == WATCH {
            return Ok(self.watched(WatchResponse::from_json(body)?).to_json());
        }
        if let Ask::Call(request) = ask(path, b"")?
            && let Ok(response) = request.read_result(body)?
        {
            return Ok(request.write_answer(&self.response(response), Profile::Latest));
        }
        Ok(String::from_utf8_lossy(body).into())
    }
}

impl Auth {
    /// Checks that a user may send this JSON body to a gateway path, like [`check`](Self::check) and
    /// [`check_watch`](Self::check_watch).
    ///
    /// # Errors
    /// [`InvalidMessage`] in the outer result, and [`AuthError::PermissionDenied`] in the inner one.
    pub fn check_json(
        &self,
        user: &str,
        path: &str,
        body: &[u8],
        store: &Store,
    ) -> Result<Result<(), AuthError>, InvalidMessage> {
        Ok(self.check_ask(user, &ask(path, body)?, store))
    }

    pub(super) fn check_ask(&self, user: &str, ask: &Ask, store: &Store) -> Result<(), AuthError> {
        match ask {
            Ask::Call(request) => self.check(user, request, store),
            Ask::Watch(request) => self.check_watch(user, request),
            _ => Ok(()),
        }
    }
}
