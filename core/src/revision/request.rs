//! All requests as one type: what a Raft group agrees on, and what clients ask.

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
        /// A request, whichever it is.
        #[pinned]
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
        #[non_exhaustive]
        pub enum Request { $($(#[$doc])+ $name($request),)+ }

        /// The answer to a [`Request`], of the same name.
        #[pinned]
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
        #[non_exhaustive]
        pub enum Response { $($(#[$doc])+ $name($response),)+ }

        impl Request {
            /// Where etcd's JSON gateway takes it, by `POST`.
            pub fn path(&self) -> &'static str {
                match self { $(Self::$name(_) => $path,)+ }
            }

            /// The request that the gateway takes at a path, of its JSON.
            ///
            /// # Errors
            /// [`InvalidMessage`]; `None` is a path at which nothing is taken.
            #[cfg(feature = "gateway")]
            pub fn from_json(path: &str, body: &[u8]) -> Option<Result<Self, InvalidMessage>> {
                match path {
                    $($path $(| $also)* => Some(gateway::read(body).map(Self::$name)),)+
                    _ => None,
                }
            }

            /// Its JSON: what is sent to [`path`](Self::path).
            #[cfg(feature = "gateway")]
            pub fn to_json(&self) -> alloc::string::String {
                match self { $(Self::$name(request) => gateway::write(request),)+ }
            }

            /// What the gateway answered to it, of its JSON.
            #[cfg(feature = "gateway")]
            pub(super) fn answer(&self, body: serde_json::Value) -> Result<Response, InvalidMessage> {
                match self { $(Self::$name(_) => gateway::value(body).map(Response::$name),)+ }
            }
        }

        #[cfg(feature = "gateway")]
        impl Response {
            pub(super) fn to_json(&self) -> alloc::string::String {
                match self { $(Self::$name(response) => gateway::write(response),)+ }
            }
        }

        impl Store {
            /// Carries out any request: what a member of a Raft group does with an entry of its log. `now` matters to leases alone, which only
            /// the group's primary ends ([`set_primary`](Store::set_primary)).
            ///
            /// # Errors
            /// What the request's own method has.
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
    /// Read.
    Range(RangeRequest) -> RangeResponse = "/v3/kv/range", |store, request, now| store.range(request);
    /// Write.
    Put(PutRequest) -> PutResponse = "/v3/kv/put", |store, request, now| store.put(request);
    /// Delete.
    DeleteRange(DeleteRangeRequest) -> DeleteRangeResponse = "/v3/kv/deleterange", |store, request, now| store.delete_range(request);
    /// Several as one.
    Txn(TxnRequest) -> TxnResponse = "/v3/kv/txn", |store, request, now| store.txn(request);
    /// Forget.
    Compact(CompactionRequest) -> CompactionResponse = "/v3/kv/compaction", |store, request, now| store.compact(request);
    /// Grant a lease.
    LeaseGrant(LeaseGrantRequest) -> LeaseGrantResponse = "/v3/lease/grant", |store, request, now| store.grant(request, now);
    /// End a lease.
    LeaseRevoke(LeaseRevokeRequest) -> LeaseRevokeResponse = "/v3/lease/revoke" | "/v3/kv/lease/revoke", |store, request, now| store.lease_revoke(request);
    /// Ask how a lease stands. The primary answers it by itself, as the next one.
    LeaseTimeToLive(LeaseTimeToLiveRequest) -> LeaseTimeToLiveResponse = "/v3/lease/timetolive" | "/v3/kv/lease/timetolive",
        |store, request, now| Ok(store.lease_time_to_live(request, now));
    /// List the leases.
    LeaseLeases(LeaseLeasesRequest) -> LeaseLeasesResponse = "/v3/lease/leases" | "/v3/kv/lease/leases",
        |store, _request, now| Ok(store.lease_leases());
    /// Ask for the hash of all that is stored.
    HashKv(HashKvRequest) -> HashKvResponse = "/v3/maintenance/hashkv", |store, request, now| store.hash_kv(request);
    /// Keep a lease alive. The primary answers it by itself.
    LeaseKeepAlive(LeaseKeepAliveRequest) -> LeaseKeepAliveResponse = "/v3/lease/keepalive",
        |store, request, now| Ok(store.lease_keep_alive(request.id, now));
}
