//! A store served as a single-member cluster. It revokes its expired leases and authenticates its users.

use super::about::About;
use super::accounts::Accounts;
use crate::etcd::api::{Ask, LeaseRevokeRequest, Reply, StreamId};
use crate::etcd::store::{Output, Store};
use crate::etcd::wire::text::Served;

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
        if let Some(reply) = self.accounts.intercept(token, ask, &self.store) {
            return Some(reply);
        }
        match ask {
            Ask::Call(request) => Some(Reply::Answer(self.store.apply(request, now))),
            Ask::Other { path, body } => {
                let Served { status, body } = self.accounts.serve_about(&self.about, &self.store, path, body);
                Some(Reply::Other { status, body })
            }
            _ => {
                self.store.handle_watch_message(stream, ask);
                None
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
