//! The messages between a client and a store, member or proxy. As in gRPC, each request has its own stream.

use alloc::string::String;
use alloc::vec::Vec;

use super::error::Error;
use super::message::{ResponseHeader, WatchCreateRequest, WatchResponse};
use super::request::{Request, Response};
use crate::secrets::debug_variants;

/// The ID of a watch stream, usually one per client connection. The caller chooses it.
pub type StreamId = u64;

/// A message from a client on a stream. The first message opens the stream.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Ask {
    /// A key-value or lease request. Its response ends the stream, except that more keep-alives may follow a
    /// keep-alive.
    Call(Request),
    /// Any other gateway request, such as one for auth or maintenance.
    Other {
        /// The HTTP path.
        path: String,
        /// The JSON request body.
        body: Vec<u8>,
    },
    /// A request to create a watch on this stream.
    Watch(WatchCreateRequest),
    /// A request to cancel the watch with this ID.
    Cancel(i64),
    /// A request for the progress of the stream's watches.
    Progress,
    /// The client has closed the stream.
    Close,
    /// The client of a gRPC watch stream is behind. Hold back its events, as
    /// [`Store::pause_stream`](crate::revision::Store::pause_stream) does. Nothing else limits their buffer.
    Pause,
    /// The client has caught up after a [`Pause`](Self::Pause).
    Resume,
}

debug_variants! { Ask: Other { path; body }, Progress {}, Close {}, Pause {}, Resume {}; Call, Watch, Cancel }

/// A message to a client on a stream.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reply {
    /// The result of an [`Ask::Call`].
    Answer(Result<Response, Error>),
    /// The response to an [`Ask::Other`].
    Other {
        /// The HTTP status code.
        status: u16,
        /// The JSON response body.
        body: String,
    },
    /// A watch response.
    News(WatchResponse),
    /// The stream broke. The request may have been applied.
    Lost,
    /// The stream could not be opened. The request was not applied.
    Unreachable,
}

impl Response {
    /// Returns the response header, which has the responding member and its revision.
    pub fn header(&self) -> ResponseHeader {
        match self {
            Self::Range(response) => response.header,
            Self::Put(response) => response.header,
            Self::DeleteRange(response) => response.header,
            Self::Txn(response) => response.header,
            Self::Compact(response) => response.header,
            Self::LeaseGrant(response) => response.header,
            Self::LeaseRevoke(response) => response.header,
            Self::LeaseTimeToLive(response) => response.header,
            Self::LeaseLeases(response) => response.header,
            Self::HashKv(response) => response.header,
            Self::LeaseKeepAlive(response) => response.header,
        }
    }
}
