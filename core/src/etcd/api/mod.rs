//! etcd's API, as all other folders use it: requests, responses, errors, key ranges, namespaces, the JSON of these, and
//! the rule for which requests may be sent again.
//!
//! It imports no other folder.

#[doc(hidden)]
pub mod defaults;
#[cfg(feature = "gateway")]
pub(super) mod document;
mod error;
#[cfg(feature = "serde")]
pub(super) mod json;
pub(super) mod message;
mod namespace;
mod profile;
pub(super) mod range;
mod request;
pub(super) mod retry;
mod stream;

#[cfg(feature = "gateway")]
pub use document::InvalidMessage;
pub use error::{Error, ErrorClass};
pub use message::{
    CompactionRequest, CompactionResponse, Compare, CompareResult, CompareTarget, DeleteRangeRequest,
    DeleteRangeResponse, Event, EventType, HashKvRequest, HashKvResponse, KeyValue, LeaseGrantRequest,
    LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest, LeaseLeasesResponse,
    LeaseRevokeRequest, LeaseRevokeResponse, LeaseStatus, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, PutRequest,
    PutResponse, RangeRequest, RangeResponse, RequestOp, ResponseHeader, ResponseOp, SortOrder, SortTarget, TxnRequest,
    TxnResponse, WatchCreateRequest, WatchFilter, WatchResponse,
};
pub use namespace::Namespace;
pub use profile::Profile;
pub use range::prefix_end;
pub use request::{Request, Response};
pub use stream::{Ask, Reply, StreamId};

/// The body with which Go's server answers a path that has no handler, as etcd does while its gateway is off.
pub(super) const NO_HANDLER: &str = "404 page not found";
