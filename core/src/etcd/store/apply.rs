//! Runs any request on a store.

use super::machine::Store;
use crate::etcd::api::{Error, Request, Response};

impl Store {
    /// Applies any request, as a member of a Raft group does with a committed log entry. `now`, in milliseconds,
    /// affects only leases, and only the primary expires them ([`set_primary`](Store::set_primary)).
    ///
    /// # Errors
    /// The errors of the method for that kind of request.
    pub fn apply(&mut self, request: &Request, now: u64) -> Result<Response, Error> {
        match request {
            Request::Range(request) => self.range(request).map(Response::Range),
            Request::Put(request) => self.put(request).map(Response::Put),
            Request::DeleteRange(request) => self.delete_range(request).map(Response::DeleteRange),
            Request::Txn(request) => self.txn(request).map(Response::Txn),
            Request::Compact(request) => self.compact(request).map(Response::Compact),
            Request::LeaseGrant(request) => self.grant(request, now).map(Response::LeaseGrant),
            Request::LeaseRevoke(request) => self.lease_revoke(request).map(Response::LeaseRevoke),
            Request::LeaseTimeToLive(request) => Ok(Response::LeaseTimeToLive(self.lease_time_to_live(request, now))),
            Request::LeaseLeases(_) => Ok(Response::LeaseLeases(self.lease_leases())),
            Request::HashKv(request) => self.hash_kv(request).map(Response::HashKv),
            Request::LeaseKeepAlive(request) => Ok(Response::LeaseKeepAlive(self.lease_keep_alive(request.id, now))),
        }
    }
}
