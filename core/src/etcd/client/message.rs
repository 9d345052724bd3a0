//! What a cluster client exchanges with its driver.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::error::Error;
use crate::etcd::api;
use crate::etcd::api::{Request, Response, StreamId, WatchCreateRequest, WatchResponse};
use crate::secrets::debug_variants;

/// The ID of a call or a running recipe, chosen by the client.
pub type OperationId = u64;

/// An action or an event from a [`ClusterClient`](super::ClusterClient). Handle outputs in order.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Output<A = Attempt> {
    /// Open a stream to a member, send one message on it, and report what it receives. Never send it twice.
    Send(A),
    /// Write more of the body of a request that [stays open](crate::revision::gateway::HttpRequest::stays_open).
    Write {
        /// The stream's ID.
        stream: StreamId,
        /// gRPC messages with their length prefixes.
        bytes: Vec<u8>,
    },
    /// Abort a stream. The client ignores anything that it receives later.
    Abort {
        /// The stream's ID.
        stream: StreamId,
    },
    /// A call has completed, or a cancelled recipe has released its lease. The ID is no longer in use.
    Done {
        /// The operation's ID.
        id: OperationId,
        /// The response, or the reason that there is none.
        result: Result<Outcome, Error>,
    },
    /// A recipe has new events or has failed. Call [`next_event`](super::ClusterClient::next_event) until it has none.
    Ready {
        /// The recipe's ID.
        id: OperationId,
    },
    /// The client is closed and has no streams left. This is its last output, apart from refusals of new operations.
    Closed,
}

/// The successful result of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Outcome {
    /// The response to a [`call`](super::ClusterClient::call).
    Response(Response),
    /// The JSON response to a [`call_raw`](super::ClusterClient::call_raw).
    Raw(String),
    /// A cancelled recipe has stopped, and had lost nothing that it held. Its lease was revoked, or will expire because
    /// no member could be reached.
    Stopped,
}

/// One attempt to send a message to a member.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Attempt {
    /// The ID of the new stream.
    pub stream: StreamId,
    /// The member's index in [`Config::endpoints`](super::Config::endpoints).
    pub member: u32,
    /// The pool of connections to send it on. Requests of different pools never share a connection.
    pub pool: u32,
    /// The pool's generation. When it changes, open new connections, and close the old ones once they are unused. Try a
    /// name's addresses from this index on, modulo their number.
    pub generation: u32,
    /// Whether to send it as gRPC, over HTTP/2.
    pub is_grpc: bool,
    /// The auth token to send; empty for none.
    pub token: Secret,
    /// Whether to send the metadata [`HAS_LEADER`](crate::revision::client::HAS_LEADER).
    pub requires_leader: bool,
    /// Whether this is a health check or a keep-alive. These must never wait behind other requests, so give them
    /// connections of their own, or follow `pool`.
    pub is_urgent: bool,
    /// The message to send.
    pub message: Message,
}

/// A message to a member.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Message {
    /// A key-value or lease request. Report its response as [`Incoming::Response`].
    Request(Request),
    /// A request to any gateway path. Report its response as [`Incoming::Raw`].
    Raw {
        /// The HTTP path.
        path: String,
        /// The JSON request body.
        body: Vec<u8>,
    },
    /// An `Authenticate` request. Report its response as [`Incoming::Token`].
    Login {
        /// The user's name.
        user: String,
        /// The user's password.
        password: Secret,
    },
    /// A request to create a watch. Report each response as [`Incoming::Watch`].
    Watch(WatchCreateRequest),
}

debug_variants! { Message: Raw { path; body }, Login { user; password }; Request, Watch }

/// What a stream received. Everything except [`Watch`](Self::Watch) ends the stream.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Incoming {
    /// The response to a [`Message::Request`].
    Response(Response),
    /// The JSON response to a [`Message::Raw`].
    Raw(String),
    /// The auth token in the response to a [`Message::Login`].
    Token(Secret),
    /// A response on the stream of a [`Message::Watch`].
    Watch(WatchResponse),
    /// A gRPC error status from etcd.
    Status {
        /// The gRPC status code.
        code: u32,
        /// The server's message.
        message: String,
    },
    /// Something other than etcd's API refused the request without running it. The text describes the response.
    Invalid(String),
    /// An HTTP proxy refused the request for its size, with status 413. The text describes the response.
    TooLarge(String),
    /// No connection could be established, so nothing was sent. The text is the cause.
    NotSent(String),
    /// The TLS handshake failed in a way that a retry cannot fix, so the member read no request. The text is the cause.
    Rejected(String),
    /// The stream broke or ended, and the member may have received the request. The text is the cause.
    Lost(String),
    /// Nothing was sent, because this process may open no further connection. The text is the cause.
    Exhausted(String),
}

impl From<Result<Response, api::Error>> for Incoming {
    fn from(result: Result<Response, api::Error>) -> Self {
        match result {
            Ok(response) => Self::Response(response),
            Err(error) => Self::Status {
                code: error.grpc_code(),
                message: error.to_string(),
            },
        }
    }
}

/// A password or an auth token. Its `Debug` output does not show it.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Secret(pub String);

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_empty() { "\"\"" } else { "\"...\"" })
    }
}
