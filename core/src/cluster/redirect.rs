//! Parses the error replies that redirect a client or ask it to retry.

use core::fmt;

use super::SLOTS;
use super::address::{Address, port_or};
use crate::text::number;

/// The starts of the rejections of Redis 7.0 to 8.8 and Valkey 9.1. A script's first write on a replica adds its line.
const SERVER_TEXTS: [&str; 8] = [
    "CLUSTERDOWN Hash slot not served",
    "CLUSTERDOWN The cluster is down",
    "MASTERDOWN Link with MASTER is down",
    "READONLY Can not run script with write flag on readonly replica",
    "READONLY You can't write against a read only ",
    "TRYAGAIN Multiple keys request during rehashing of slot",
    "TRYAGAIN Slot is being trimmed",
    "UNBLOCKED force unblock from blocking operation",
];

/// An error reply that affects routing: a redirect, or a refusal that depends on the state of the node or cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Redirect {
    /// `MOVED`: the slot now belongs to another node. The slot map is stale.
    Moved {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The address of the slot's owner. An empty host means the host of the node that replied.
        address: Address,
    },
    /// `ASK`: send only this command to another node, directly after `ASKING`. The slot map does not change.
    Ask {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The address of the node that is importing the slot. An empty host means the host of the node that replied.
        address: Address,
    },
    /// `TRYAGAIN`: the slot is being migrated, and the command's keys are not all on one node. Retry later.
    TryAgain,
    /// `CLUSTERDOWN`: the cluster is down, or the slot is not served. Retry later.
    ClusterDown,
    /// `MASTERDOWN`: the node is a replica that has lost its primary and does not serve stale data. Retry later.
    MasterDown,
    /// `LOADING`: the node is loading its dataset from disk.
    Loading,
    /// `READONLY`: a write was sent to a replica. The slot map is stale.
    ReadOnly,
    /// `CROSSSLOT`: the keys hash to different slots. Retrying does not help.
    CrossSlot,
    /// `UNBLOCKED`: the node became a replica while the command was blocked (`disconnectAllBlockedClients`). The
    /// command consumed nothing, so retry it on the new primary. The error from `CLIENT UNBLOCK` is deliberate, and is
    /// not parsed as this.
    Unblocked,
    /// `REDIRECT`: a replica names its primary. Valkey 8 sends it outside cluster mode, to connections that sent
    /// `CLIENT CAPA redirect`.
    Redirect {
        /// The address of the primary.
        address: Address,
    },
}

impl Redirect {
    /// Parses an error reply, given without the leading `-` and the line ending. Returns `None` for any other error,
    /// and if the slot or address is unusable, such as the `?` that a server sends for an unknown host name.
    ///
    /// ```
    /// use quorate::cluster::{Address, Redirect};
    ///
    /// let moved = Redirect::parse(b"MOVED 3999 127.0.0.1:6381");
    /// assert_eq!(moved, Some(Redirect::Moved { slot: 3999, address: Address::new("127.0.0.1", 6381) }));
    /// assert_eq!(Redirect::parse(b"MOVED 3999 ?:6381"), None);
    /// assert_eq!(Redirect::parse(b"WRONGTYPE Operation"), None);
    /// ```
    pub fn parse(error: &[u8]) -> Option<Self> {
        let mut words = error.split(|&byte| byte == b' ');
        Some(match words.next()? {
            b"MOVED" => {
                let (slot, address) = target(words.next()?, words.next()?)?;
                Self::Moved { slot, address }
            }
            b"ASK" => {
                let (slot, address) = target(words.next()?, words.next()?)?;
                Self::Ask { slot, address }
            }
            b"TRYAGAIN" => Self::TryAgain,
            b"CLUSTERDOWN" => Self::ClusterDown,
            b"MASTERDOWN" => Self::MasterDown,
            b"LOADING" => Self::Loading,
            b"READONLY" => Self::ReadOnly,
            b"CROSSSLOT" => Self::CrossSlot,
            b"UNBLOCKED" if words.next() == Some(b"force") => Self::Unblocked,
            b"REDIRECT" => Self::Redirect {
                address: usable(words.next()?)?,
            },
            _ => return None,
        })
    }

    /// Parses the error with which a server has rejected a command before it had an effect. If user code may have
    /// chosen the error, it must have the server's own wording.
    pub(crate) fn rejection(error: &[u8], has_user_errors: bool) -> Option<Self> {
        // Before Redis 7, this precedes the error of a script's command.
        if error.starts_with(b"ERR Error running script") {
            let mut parts = error.split(|&byte| byte == b'-');
            let is_read_only = parts.any(|part| part.starts_with(b"READONLY You can't write against a read only "));
            return is_read_only.then_some(Self::ReadOnly);
        }
        let redirect = Self::parse(error)?;
        let is_own = || match redirect {
            Self::Moved { .. } | Self::Ask { .. } => error.split(|&byte| byte == b' ').count() == 3,
            Self::Loading => error.ends_with(b" is loading the dataset in memory"),
            _ => SERVER_TEXTS.iter().any(|text| error.starts_with(text.as_bytes())),
        };
        (!has_user_errors || is_own()).then_some(redirect)
    }

    /// Returns whether only a replica sends this error. A client that expected a primary must discover it again.
    pub(crate) fn is_replica_error(&self) -> bool {
        matches!(
            self,
            Self::ReadOnly | Self::Unblocked | Self::MasterDown | Self::Redirect { .. }
        )
    }

    /// Returns whether the server cannot even serve reads now, though other servers with the same data may.
    pub(crate) fn prevents_reads(&self) -> bool {
        matches!(self, Self::Loading | Self::MasterDown)
    }

    /// Returns the redirect with an empty host replaced by `asked`, the host of the node that replied.
    #[must_use]
    pub fn seen_from(self, asked: &str) -> Self {
        match self {
            Self::Moved { slot, address } => Self::Moved {
                slot,
                address: address.or_host(asked),
            },
            Self::Ask { slot, address } => Self::Ask {
                slot,
                address: address.or_host(asked),
            },
            Self::Redirect { address } => Self::Redirect {
                address: address.or_host(asked),
            },
            other => other,
        }
    }

    /// Returns the redirect with its address completed from `asked`, the address of the node that replied. That
    /// replaces an empty host, and port 0, which a server reports if it lacks the requested kind of port.
    #[must_use]
    pub(crate) fn seen_at(mut self, asked: &Address) -> Self {
        if let Self::Moved { address, .. } | Self::Ask { address, .. } | Self::Redirect { address } = &mut self {
            address.port = port_or(address.port, &address.host, asked.port);
        }
        self.seen_from(&asked.host)
    }
}

/// Formats the error code, slot and address as the server does, without any explanatory text.
impl fmt::Display for Redirect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Moved { slot, address } => write!(f, "MOVED {slot} {}:{}", address.host, address.port),
            Self::Ask { slot, address } => write!(f, "ASK {slot} {}:{}", address.host, address.port),
            Self::TryAgain => f.write_str("TRYAGAIN"),
            Self::ClusterDown => f.write_str("CLUSTERDOWN"),
            Self::MasterDown => f.write_str("MASTERDOWN"),
            Self::Loading => f.write_str("LOADING"),
            Self::ReadOnly => f.write_str("READONLY"),
            Self::CrossSlot => f.write_str("CROSSSLOT"),
            Self::Unblocked => f.write_str("UNBLOCKED"),
            Self::Redirect { address } => write!(f, "REDIRECT {}:{}", address.host, address.port),
        }
    }
}

fn target(slot: &[u8], address: &[u8]) -> Option<(u16, Address)> {
    let slot = number::<u16>(slot).filter(|slot| *slot < SLOTS)?;
    Some((slot, usable(address)?))
}

fn usable(address: &[u8]) -> Option<Address> {
    let address = Address::parse(core::str::from_utf8(address).ok()?)?;
    (address.host != "?").then_some(address)
}
