//! One enum for all requests, used for Raft log entries and by clients.

#[cfg(feature = "gateway")]
use super::document;
#[cfg(feature = "gateway")]
use super::document::{InvalidMessage, Json};
use super::message::{
    CompactionRequest, CompactionResponse, DeleteRangeRequest, DeleteRangeResponse, HashKvRequest, HashKvResponse,
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest,
    LeaseLeasesResponse, LeaseRevokeRequest, LeaseRevokeResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse,
    PutRequest, PutResponse, RangeRequest, RangeResponse, TxnRequest, TxnResponse,
};

macro_rules! requests {
    ($($(#[$doc:meta])+ $name:ident($request:ty) -> $response:ty = $path:literal $(| $also:literal)*;)+) => {
        /// Any key-value, lease or hash request of etcd's API.
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
        #[non_exhaustive]
        pub enum Request { $($(#[$doc])+ $name($request),)+ }

        /// The response to a [`Request`]. Its variant has the same name as the request's.
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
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
                    $($path $(| $also)* => Some(document::read(body).map(Self::$name)),)+
                    _ => None,
                }
            }

            /// Like [`from_json`](Self::from_json), but ignores unknown enum names.
            #[cfg(feature = "gateway")]
            pub(crate) fn from_lenient_json(path: &str, body: &[u8]) -> Option<Result<Self, InvalidMessage>> {
                match path {
                    $($path $(| $also)* => Some(Json::read_leniently(body).map(Self::$name)),)+
                    _ => None,
                }
            }

            /// Returns the JSON body to send to [`path`](Self::path).
            #[cfg(feature = "gateway")]
            pub fn to_json(&self) -> alloc::string::String {
                match self { $(Self::$name(request) => document::write(request),)+ }
            }

            /// Decodes the gateway's JSON response to this request.
            #[cfg(feature = "gateway")]
            pub(crate) fn answer(&self, body: Json<'_>) -> Result<Response, InvalidMessage> {
                match self { $(Self::$name(_) => body.read().map(Response::$name),)+ }
            }
        }

        #[cfg(feature = "gateway")]
        impl Response {
            pub(crate) fn to_json(&self) -> alloc::string::String {
                match self { $(Self::$name(response) => document::write(response),)+ }
            }
        }
    };
}

requests! {
    /// Reads a key or a range of keys.
    Range(RangeRequest) -> RangeResponse = "/v3/kv/range";
    /// Writes a key.
    Put(PutRequest) -> PutResponse = "/v3/kv/put";
    /// Deletes a key or a range of keys.
    DeleteRange(DeleteRangeRequest) -> DeleteRangeResponse = "/v3/kv/deleterange";
    /// Runs a transaction.
    Txn(TxnRequest) -> TxnResponse = "/v3/kv/txn";
    /// Compacts the history.
    Compact(CompactionRequest) -> CompactionResponse = "/v3/kv/compaction";
    /// Grants a lease.
    LeaseGrant(LeaseGrantRequest) -> LeaseGrantResponse = "/v3/lease/grant";
    /// Revokes a lease.
    LeaseRevoke(LeaseRevokeRequest) -> LeaseRevokeResponse = "/v3/lease/revoke" | "/v3/kv/lease/revoke";
    /// Gets a lease's remaining TTL. The primary serves it locally, without the Raft log.
    LeaseTimeToLive(LeaseTimeToLiveRequest) -> LeaseTimeToLiveResponse = "/v3/lease/timetolive" | "/v3/kv/lease/timetolive";
    /// Lists all leases. The primary serves it locally, without the Raft log.
    LeaseLeases(LeaseLeasesRequest) -> LeaseLeasesResponse = "/v3/lease/leases" | "/v3/kv/lease/leases";
    /// Gets the hash of the stored keys and their history.
    HashKv(HashKvRequest) -> HashKvResponse = "/v3/maintenance/hashkv";
    /// Renews a lease. The primary serves it locally, without the Raft log.
    LeaseKeepAlive(LeaseKeepAliveRequest) -> LeaseKeepAliveResponse = "/v3/lease/keepalive";
}
