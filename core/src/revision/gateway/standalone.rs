//! A store served as a single-member cluster. It revokes its expired leases and authenticates its users.

use alloc::string::{String, ToString};

use super::about::About;
use super::accounts::Accounts;
use super::document::Json;
use super::fields::Fields;
use super::status::ErrorStatus;
use super::text::Served;
use crate::revision::{Ask, Error, LeaseRevokeRequest, Output, Reply, Store, StreamId, WatchResponse};

#[derive(Clone, Debug)]
pub(super) struct Standalone {
    pub(super) store: Store,
    about: About,
    accounts: Accounts,
}

impl Standalone {
    pub(super) fn new(store: Store, url: &str) -> Self {
        let about = About::standalone(&store, url);
        Self {
            store,
            about,
            accounts: Accounts::default(),
        }
    }

    /// Handles a client message. Returns the reply if it is available immediately.
    pub(super) fn ask(&mut self, stream: StreamId, token: &str, ask: &Ask, now: u64) -> Option<Reply> {
        if !self.store.leases.is_primary() {
            self.store.set_primary(true, 0, now);
        }
        match (ask, self.check(token, ask)) {
            (Ask::Call(request), allowed) => Some(Reply::Answer(allowed.and_then(|()| self.store.apply(request, now)))),
            (Ask::Other { path, body }, _) => {
                let Served { status, body } = Served::of(self.other(token, path, body), self.store.config.profile);
                Some(Reply::Other { status, body })
            }
            (Ask::Watch(_), Err(error)) => Some(Reply::News(WatchResponse {
                header: self.store.header(),
                watch_id: -1,
                created: true,
                canceled: true,
                cancel_reason: error.to_string(),
                ..WatchResponse::default()
            })),
            _ => {
                self.store.handle_watch_message(stream, ask);
                None
            }
        }
    }

    fn check(&self, token: &str, ask: &Ask) -> Result<(), Error> {
        let Some(user) = self.accounts.user(token)? else {
            return Ok(());
        };
        self.accounts
            .auth
            .check_ask(user, ask, &self.store)
            .map_err(|_| Error::PermissionDenied)
    }

    fn other(&mut self, token: &str, path: &str, body: &[u8]) -> Result<String, ErrorStatus> {
        match path.strip_prefix("/v3/auth/") {
            Some("status") if self.store.config.profile.minor() < 5 => Err(ErrorStatus::not_found()),
            Some(path) => Ok(self
                .accounts
                .serve(
                    path,
                    token,
                    Json::parse_object(body)?,
                    Fields::answer(self.store.header()),
                )?
                .text()),
            None => {
                if matches!(
                    path.strip_prefix("/v3/maintenance/"),
                    Some("snapshot" | "hash" | "defragment")
                ) {
                    self.accounts.check_root(token)?;
                }
                self.about.answer(&self.store, path, body)
            }
        }
    }

    pub(super) fn poll(&mut self) -> Option<(StreamId, Reply)> {
        loop {
            match self.store.poll()? {
                Output::News { stream, response } => return Some((stream, Reply::News(response))),
                // A client may already have revoked it.
                Output::LeaseEnded { id } => _ = self.store.lease_revoke(&LeaseRevokeRequest { id }),
            }
        }
    }
}
