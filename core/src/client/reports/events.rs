//! Events, which tell an operator what a client does. They are built only while a driver has asked for them.

use alloc::string::String;
use core::fmt;

use super::error::display_name;
use crate::cluster::Address;
use crate::command::CommandName;
pub use crate::level::Level;

/// What an [`Event`] reports. Each kind lists the fields that it sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum EventKind {
    /// A connection to `address` has completed its handshake.
    Connect,
    /// An attempt to connect to `address` has failed with `cause`.
    ConnectFailed,
    /// The connection to `address` has ended with `cause`.
    Disconnect,
    /// `count` commands for `address` are sent again because of `cause`. The first of them is `command`.
    Retry,
    /// `address` has sent `command` to `target`, which serves `slot`. The `cause` is `MOVED` or `ASK`.
    Redirect,
    /// `target` has replaced `address` as a primary.
    Failover,
    /// The slot map from `address` differs from the previous one. `count` slots have another owner.
    MapChange,
    /// `address` has confirmed the subscription to `channel` again, after a lost connection or a moved slot.
    Resubscribe,
    /// `count` cached replies were dropped at once because of `cause`.
    CacheFlush,
    /// `command` has timed out. `cause` is what the client saw meanwhile. Outside a cluster, `address` is its server.
    Timeout,
    /// `address` has sent the maintenance notice that `cause` names. `target` is its new endpoint, if any.
    Maintenance,
    /// The credential provider has failed with `cause`.
    CredentialsFailed,
    /// `count` messages or lines of a monitor were dropped, because a reader was too far behind.
    MessagesDropped,
    /// The replies of `address` are not cached, because of `cause`.
    CacheDisabled,
}

impl EventKind {
    /// Returns the stable name, which is the same in every binding.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Connect => "connect",
            Self::ConnectFailed => "connect_failed",
            Self::Disconnect => "disconnect",
            Self::Retry => "retry",
            Self::Redirect => "redirect",
            Self::Failover => "failover",
            Self::MapChange => "map_change",
            Self::Resubscribe => "resubscribe",
            Self::CacheFlush => "cache_flush",
            Self::Timeout => "timeout",
            Self::Maintenance => "maintenance",
            Self::CredentialsFailed => "credentials_failed",
            Self::MessagesDropped => "messages_dropped",
            Self::CacheDisabled => "cache_disabled",
        }
    }
}

/// Something that a client did or noticed. It never contains keys, values or passwords. `Display` gives a log message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Event {
    /// What happened. This determines which of the optional fields are set.
    pub kind: EventKind,
    /// The log level.
    pub level: Level,
    /// The server concerned, before any [address mapping](crate::client::Config::address_map).
    pub address: Option<Address>,
    /// The server that takes over.
    pub target: Option<Address>,
    /// The command's name in upper case.
    pub command: Option<String>,
    /// The channel or pattern. Bytes that are not UTF-8 are replaced.
    pub channel: Option<String>,
    /// The hash slot.
    pub slot: Option<u16>,
    /// The number of commands, slots, messages or cached replies.
    pub count: Option<u64>,
    /// The reason, from the operating system, the TLS library, the server or the client.
    pub cause: Option<String>,
}

impl Event {
    pub(crate) fn new(kind: EventKind, level: Level, address: Option<&Address>, cause: Option<&str>) -> Self {
        Self {
            kind,
            level,
            address: address.cloned(),
            target: None,
            command: None,
            channel: None,
            slot: None,
            count: None,
            cause: cause.map(String::from),
        }
    }

    pub(crate) fn with_command(self, name: CommandName) -> Self {
        Self {
            command: Some(display_name(name)),
            ..self
        }
    }

    pub(crate) fn with_count(self, count: usize) -> Self {
        Self {
            count: Some(count as u64),
            ..self
        }
    }
}

/// Displays an optional field, or nothing.
struct Field<'a, T>(&'a Option<T>);

impl<T: fmt::Display> fmt::Display for Field<'_, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.as_ref().map_or(Ok(()), |value| value.fmt(f))
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (address, target, command) = (Field(&self.address), Field(&self.target), Field(&self.command));
        let (count, slot) = (self.count.unwrap_or(0), self.slot.unwrap_or(0));
        match self.kind {
            EventKind::Connect => write!(f, "connected to {address}"),
            EventKind::ConnectFailed => write!(f, "could not connect to {address}"),
            EventKind::Disconnect => write!(f, "disconnected from {address}"),
            EventKind::Retry if count > 1 => write!(f, "retrying {command} and {} more, sent to {address}", count - 1),
            EventKind::Retry => write!(f, "retrying {command}, sent to {address}"),
            EventKind::Redirect => write!(f, "{address} redirected {command} for slot {slot} to {target}"),
            EventKind::Failover => write!(f, "failover from {address} to {target}"),
            EventKind::MapChange => write!(f, "new slot map from {address}; slots with another owner: {count}"),
            // The quotes escape line ends, which could otherwise forge log lines.
            EventKind::Resubscribe => {
                let channel = self.channel.as_deref().unwrap_or_default();
                write!(
                    f,
                    "resubscribed to {channel:?} at {address}; messages may have been missed"
                )
            }
            EventKind::CacheFlush => write!(f, "dropped {count} of the cached replies"),
            EventKind::Timeout => write!(f, "{command} timed out"),
            EventKind::Maintenance if self.target.is_some() => write!(f, "{address} moves to {target}"),
            EventKind::Maintenance => write!(f, "maintenance notice from {address}"),
            EventKind::CredentialsFailed => f.write_str("the credential provider failed"),
            EventKind::MessagesDropped => write!(f, "a subscriber is too far behind; dropped messages: {count}"),
            EventKind::CacheDisabled => write!(f, "the replies of {address} are not cached"),
        }?;
        self.cause.as_ref().map_or(Ok(()), |cause| write!(f, ": {cause}"))
    }
}
