//! The outputs of a client: instructions for its driver, and results for its callers.

use super::error::Error;
use super::events::Event;
use crate::cluster::Address;
use crate::resp::View;
use crate::secrets::debug_variants;

/// An output of the client: an IO instruction for the driver, or a result or event for a caller.
#[derive(Clone)]
#[non_exhaustive]
pub enum Output<'a> {
    /// Open a connection, then call [`connected`](crate::client::Client::connected) or
    /// [`closed`](crate::client::Client::closed).
    Connect {
        /// The ID of the new connection.
        link: u64,
        /// The server's address.
        address: &'a Address,
        /// Whether to use TLS. The server's certificate must be valid for [`Address::host`], unless
        /// [`connect_options`](crate::client::Client::connect_options) names another.
        tls: bool,
    },
    /// Write all of these bytes to a connection, in order.
    Send {
        /// The connection ID.
        link: u64,
        /// The bytes to write.
        bytes: &'a [u8],
    },
    /// Close a connection. Do not call [`closed`](crate::client::Client::closed) for it.
    Close {
        /// The connection ID.
        link: u64,
    },
    /// The server answered a request. The reply may be an error reply.
    Done {
        /// The request ID that was returned on submission.
        request: u64,
        /// The server's reply, valid until the next input or [`poll`](crate::client::Client::poll).
        reply: View<'a>,
    },
    /// A pub/sub message was received.
    Message {
        /// The channel that the message was published to.
        channel: &'a [u8],
        /// The matching pattern, for a pattern subscription.
        pattern: Option<&'a [u8]>,
        /// Whether the subscription is [sharded](crate::client::Channels::Sharded) (`SSUBSCRIBE`).
        is_sharded: bool,
        /// The published data.
        payload: &'a [u8],
    },
    /// A key in the client-side cache was invalidated. Drop any values derived from it. Emitted only if
    /// [`Config::cache_bytes`](crate::client::Config::cache_bytes) is set.
    Invalidated {
        /// The invalidated key, or none if any key may have changed.
        key: Option<&'a [u8]>,
    },
    /// A line of `MONITOR` output was received.
    Monitored {
        /// The ID of the session that sent `MONITOR`.
        session: u64,
        /// The time, the database, the client's address, and the command.
        line: &'a [u8],
    },
    /// A session's connection was lost, along with its watched keys. The session accepts no more commands.
    Ended {
        /// The session ID.
        session: u64,
    },
    /// Subscriptions may have missed messages: their connection was lost, or one has a new
    /// [`subscription_error`](crate::client::Client::subscription_error). The client resubscribes automatically.
    Interrupted,
    /// A request failed without a reply.
    Failed {
        /// The request ID that was returned on submission.
        request: u64,
        /// The reason for the failure.
        error: Error,
    },
    /// Something happened that an operator may want to know. Emitted only after
    /// [`set_event_level`](crate::client::Client::set_event_level).
    Event(&'a Event),
    /// Ask the credential provider, then call [`credentials_provided`](crate::client::Client::credentials_provided) or
    /// [`credentials_failed`](crate::client::Client::credentials_failed). Emitted only with
    /// [`Config::with_credential_provider`](crate::client::Config::with_credential_provider).
    CredentialsNeeded,
    /// Write an argument that was [passed by reference](crate::client::Client::submit_by_reference), as if a
    /// [`Send`](Self::Send) had its bytes.
    SendArgument {
        /// The connection ID.
        link: u64,
        /// The request ID that was returned on submission.
        request: u64,
        /// The argument's index in the command.
        index: usize,
    },
}

debug_variants! {
    Output<'_>: Connect { link, address, tls }, Send { link; bytes }, Close { link }, Done { request, reply },
    Message { channel, pattern, is_sharded, payload }, Invalidated { key }, Monitored { session, line },
    Ended { session }, Interrupted {}, Failed { request, error }, CredentialsNeeded {},
    SendArgument { link, request, index };
    Event
}
