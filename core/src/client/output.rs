//! The outputs of a client: instructions for its driver, and results for its callers.

use super::error::Error;
use crate::cluster::Address;
use crate::resp::View;

/// An instruction or an event.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Output<'a> {
    /// Open a connection, then call [`connected`](super::Client::connected) or [`closed`](super::Client::closed).
    Connect {
        /// The connection's number.
        link: u64,
        /// The server's address.
        address: &'a Address,
        /// Whether it is encrypted. The certificate must name [`Address::host`].
        tls: bool,
    },
    /// Write these bytes to a connection, all of them, in order.
    Send {
        /// Which connection.
        link: u64,
        /// What to write.
        bytes: &'a [u8],
    },
    /// Close a connection. Do not report its close.
    Close {
        /// Which connection.
        link: u64,
    },
    /// The server answered a request. The reply may be an error reply.
    Done {
        /// Which request.
        request: u64,
        /// The reply. It can be read until the next input or [`poll`](super::Client::poll).
        reply: View<'a>,
    },
    /// A message of a subscription.
    Message {
        /// The channel.
        channel: &'a [u8],
        /// The pattern that matched it, if it was subscribed to by one.
        pattern: Option<&'a [u8]>,
        /// Whether it is one of [`Channels::Sharded`](super::Channels::Sharded).
        is_sharded: bool,
        /// The message.
        payload: &'a [u8],
    },
    /// A cached key has changed; without a key, any may have. Drop values that were derived from it. Only with
    /// [`Config::cache_bytes`](super::Config::cache_bytes).
    Invalidated {
        /// Which key.
        key: Option<&'a [u8]>,
    },
    /// A line of `MONITOR`, in the session that sent that command.
    Monitored {
        /// Which session.
        session: u64,
        /// The time, the database, the client's address, and the command.
        line: &'a [u8],
    },
    /// The connection of a session was lost, and with it the watched keys. The session accepts no more commands.
    Ended {
        /// Which session.
        session: u64,
    },
    /// Subscriptions may have missed messages: their connection was lost, or one has a new
    /// [`subscription_error`](super::Client::subscription_error). The client goes on to resume them.
    Interrupted,
    /// A request ended without a reply.
    Failed {
        /// Which request.
        request: u64,
        /// Why.
        error: Error,
    },
}
