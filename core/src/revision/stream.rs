//! What goes between a client and whoever serves it, be that a store, a member or a proxy. Each request has a stream, as in gRPC.

use alloc::string::String;
use alloc::vec::Vec;

use super::error::Error;
use super::message::{ResponseHeader, WatchCreateRequest, WatchResponse};
use super::request::{Request, Response};
use crate::hash::pinned;

/// What a client says on a stream. The first one opens it.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Ask {
    /// A request. Its answer ends the stream, but for keep-alives, of which more may follow.
    Call(Request),
    /// A request of the gateway that is about neither keys nor leases.
    Other {
        /// Where it was sent.
        path: String,
        /// Its JSON.
        body: Vec<u8>,
    },
    /// One more watch.
    Watch(WatchCreateRequest),
    /// The watch of that number is not wanted any more.
    Cancel(i64),
    /// How far are the watches?
    Progress,
    /// The client has closed the stream.
    Close,
}

/// What comes back on a stream.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reply {
    /// To [`Ask::Call`].
    Answer(Result<Response, Error>),
    /// To [`Ask::Other`].
    Other {
        /// Its status in HTTP.
        status: u16,
        /// Its JSON.
        body: String,
    },
    /// Of a watch.
    News(WatchResponse),
    /// The stream is lost. What was asked may have been done.
    Lost,
    /// The stream did not come about. Nothing was done.
    Unreachable,
}

impl Response {
    /// Who answered, and at which revision.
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
