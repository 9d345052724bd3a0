//! One enum for all requests, used for Raft log entries and by clients.

use super::error::Error;
#[cfg(feature = "gateway")]
use super::gateway::{self, InvalidMessage};
use super::message::{
    CompactionRequest, CompactionResponse, DeleteRangeRequest, DeleteRangeResponse, HashKvRequest, HashKvResponse,
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest,
    LeaseLeasesResponse, LeaseRevokeRequest, LeaseRevokeResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse,
    PutRequest, PutResponse, RangeRequest, RangeResponse, TxnRequest, TxnResponse,
};
use super::store::Store;
use crate::hash::pinned;

macro_rules! requests {
    ($($(#[$doc:meta])+ $name:ident($request:ty) -> $response:ty = $path:literal $(| $also:literal)*, |$store:ident, $of:ident, $now:ident| $apply:expr;)+) => {
        /// Any key-value, lease or hash request of etcd's API.
        #[pinned]
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
        #[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
        #[non_exhaustive]
        pub enum Request { $($(#[$doc])+ $name($request),)+ }

        /// The response to a [`Request`]. Its variant has the same name as the request's.
        #[pinned]
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
        #[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
        #[non_exhaustive]
        pub enum Response { $($(#[$doc])+ $name($response),)+ }

        impl Request {
            /// Returns the path of etcd's JSON gateway to `POST` this request to.
            pub fn path(&self) -> &'static str {
                match self { $(Self::$name(_) => $path,)+ }
            }

            /// Parses the JSON body of a gateway request to `path`. Returns `None` if the path has no such request.
            ///
            /// # Errors
            /// [`InvalidMessage`] if the body is not a valid request for the path.
            #[cfg(feature = "gateway")]
            pub fn from_json(path: &str, body: &[u8]) -> Option<Result<Self, InvalidMessage>> {
                match path {
                    $($path $(| $also)* => Some(gateway::read(body).map(Self::$name)),)+
                    _ => None,
                }
            }

            /// Like [`from_json`](Self::from_json), but ignores unknown enum names.
            #[cfg(feature = "gateway")]
            pub(super) fn from_lenient_json(path: &str, body: &[u8]) -> Option<Result<Self, InvalidMessage>> {
                match path {
                    $($path $(| $also)* => Some(gateway::Json::read_leniently(body).map(Self::$name)),)+
                    _ => None,
                }
            }

            /// Returns the JSON body to send to [`path`](Self::path).
            #[cfg(feature = "gateway")]
            pub fn to_json(&self) -> alloc::string::String {
                match self { $(Self::$name(request) => gateway::write(request),)+ }
            }

            /// Decodes the gateway's JSON response to this request.
            #[cfg(feature = "gateway")]
            pub(super) fn answer(&self, body: gateway::Json<'_>) -> Result<Response, InvalidMessage> {
                match self { $(Self::$name(_) => body.read().map(Response::$name),)+ }
            }
        }

        #[cfg(feature = "gateway")]
        impl Response {
            pub(super) fn to_json(&self) -> alloc::string::String {
                match self { $(Self::$name(response) => gateway::write(response),)+ }
            }
        }

        impl Store {
            /// Applies any request, as a member of a Raft group does with a committed log entry. `now`, in
            /// milliseconds, affects only leases, and only the primary expires them
            /// ([`set_primary`](Store::set_primary)).
            ///
            /// # Errors
            /// The errors of the method for that kind of request.
            pub fn apply(&mut self, request: &Request, now: u64) -> Result<Response, Error> {
                match request { $(Request::$name($of) => {
                    let ($store, $now) = (&mut *self, now);
                    let _ = $now;
                    $apply.map(Response::$name)
                })+ }
            }
        }
    };
}

requests! {
    /// Reads a key or a range of keys.
    Range(RangeRequest) -> RangeResponse = "/v3/kv/range", |store, request, now| store.range(request);
    /// Writes a key.
    Put(PutRequest) -> PutResponse = "/v3/kv/put", |store, request, now| store.put(request);
    /// Deletes a key or a range of keys.
    DeleteRange(DeleteRangeRequest) -> DeleteRangeResponse = "/v3/kv/deleterange", |store, request, now| store.delete_range(request);
    /// Runs a transaction.
    Txn(TxnRequest) -> TxnResponse = "/v3/kv/txn", |store, request, now| store.txn(request);
    /// Compacts the history.
    Compact(CompactionRequest) -> CompactionResponse = "/v3/kv/compaction", |store, request, now| store.compact(request);
    /// Grants a lease.
    LeaseGrant(LeaseGrantRequest) -> LeaseGrantResponse = "/v3/lease/grant", |store, request, now| store.grant(request, now);
    /// Revokes a lease.
    LeaseRevoke(LeaseRevokeRequest) -> LeaseRevokeResponse = "/v3/lease/revoke" | "/v3/kv/lease/revoke", |store, request, now| store.lease_revoke(request);
    /// Gets a lease's remaining TTL. The primary serves it locally, without the Raft log.
    LeaseTimeToLive(LeaseTimeToLiveRequest) -> LeaseTimeToLiveResponse = "/v3/lease/timetolive" | "/v3/kv/lease/timetolive",
        |store, request, now| Ok(store.lease_time_to_live(request, now));
    /// Lists all leases. The primary serves it locally, without the Raft log.
    LeaseLeases(LeaseLeasesRequest) -> LeaseLeasesResponse = "/v3/lease/leases" | "/v3/kv/lease/leases",
        |store, _request, now| Ok(store.lease_leases());
    /// Gets the hash of the stored keys and their history.
    HashKv(HashKvRequest) -> HashKvResponse = "/v3/maintenance/hashkv", |store, request, now| store.hash_kv(request);
    /// Renews a lease. The primary serves it locally, without the Raft log.
    LeaseKeepAlive(LeaseKeepAliveRequest) -> LeaseKeepAliveResponse = "/v3/lease/keepalive",
        |store, request, now| Ok(store.lease_keep_alive(request.id, now));
}
