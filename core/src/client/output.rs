//! What a client asks of its driver, and what it tells.

use super::error::Error;
use crate::cluster::Address;
use crate::resp::View;

/// What to do, or to know.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Output<'a> {
    /// Open a connection, then say [`connected`](super::Client::connected) or [`closed`](super::Client::closed).
    Connect {
        /// What it is called.
        link: u64,
        /// Where to.
        address: &'a Address,
        /// Whether it is encrypted. The certificate is to be that of [`Address::host`].
        tls: bool,
    },
    /// Write these bytes to a connection, all of them, in order.
    Send {
        /// Which connection.
        link: u64,
        /// What to write.
        bytes: &'a [u8],
    },
    /// Close a connection. Nothing needs to be said of it again.
    Close {
        /// Which connection.
        link: u64,
    },
    /// The server answered a request: with what was asked, or with an error of its own.
    Done {
        /// Which request.
        request: u64,
        /// The reply. It can be read until the next input or [`poll`](super::Client::poll).
        reply: View<'a>,
    },
    /// Something was published.
    Message {
        /// The channel.
        channel: &'a [u8],
        /// The pattern that matched it, if it was subscribed to by one.
        pattern: Option<&'a [u8]>,
        /// Whether it is one of [`Channels::Sharded`](super::Channels::Sharded).
        is_sharded: bool,
        /// What was published.
        payload: &'a [u8],
    },
    /// A key changed whose replies were kept, or, without a key, any may have: whoever keeps something made of them does so no longer. Only with
    /// [`Config::cache_bytes`](super::Config::cache_bytes).
    Invalidated {
        /// Which key.
        key: Option<&'a [u8]>,
    },
    /// What a server was asked by anybody, in a session that said `MONITOR`.
    Monitored {
        /// Which session.
        session: u64,
        /// The time, the database, who asked, and what.
        line: &'a [u8],
    },
    /// The connection of a session was lost, and with it what was watched: it takes nothing more.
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
