//! [`Namespace`] and [`Auth`] for requests as text.

use alloc::format;
use alloc::string::String;

use super::text::{InvalidMessage, WATCH, canonical, read_watch};
use crate::revision::{Ask, Auth, AuthError, Namespace, Profile, Request, Store, WatchResponse};

/// What is asked at a path about keys, leases or watches.
fn ask(path: &str, body: &[u8]) -> Result<Ask, InvalidMessage> {
    let path = canonical(path);
    if path == WATCH {
        return read_watch(body);
    }
    let unknown = || InvalidMessage {
        reason: format!("{path} is no path of keys, leases or watches"),
    };
    Request::from_json(&path, body).ok_or_else(unknown)?.map(Ask::Call)
}

impl Namespace {
    /// [`request`](Self::request) or [`watch`](Self::watch), for the JSON that is sent to a path.
    ///
    /// # Errors
    /// [`InvalidMessage`], also for a path whose keys could not be kept within the namespace.
    pub fn request_json(&self, path: &str, body: &[u8]) -> Result<String, InvalidMessage> {
        Ok(match ask(path, body)? {
            Ask::Call(request) => self.request(request).to_json(),
            Ask::Watch(request) => self.watch(request).to_json(),
            _ => String::from_utf8_lossy(body).into(),
        })
    }

    /// [`response`](Self::response) or [`watched`](Self::watched), for the JSON that came from a path. A refusal stays as it is.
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
    /// [`check`](Self::check) or [`check_watch`](Self::check_watch), for the JSON that is sent to a path.
    ///
    /// # Errors
    /// [`InvalidMessage`]; within, [`AuthError::PermissionDenied`].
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
