//! Where an instance is: a host's name as it was given, its address, and a port.

use alloc::borrow::ToOwned;
use alloc::string::String;
use core::fmt;

use crate::hash::pinned;
use crate::host::{canonical_ip, same_host};

/// Where an instance is (`sentinelAddr`).
#[pinned]
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Address {
    /// The host as it was given: an IP address, or a name where names are resolved.
    pub host: String,
    /// Its IP address; empty as long as a name is not resolved.
    pub ip: String,
    /// The port.
    pub port: u16,
}

impl Address {
    /// An address whose host is an IP address, or a name that is not resolved yet.
    pub fn new(host: &str, port: u16) -> Self {
        Self {
            host: host.to_owned(),
            ip: canonical_ip(host).unwrap_or_default(),
            port,
        }
    }

    /// Whether both lead to the same place (`sentinelAddrOrHostnameEqual`): one port, and one address or one name.
    pub fn same(&self, other: &Self) -> bool {
        self.port == other.port
            && (same_host(&self.host, &other.host) || (!self.ip.is_empty() && same_host(&self.ip, &other.ip)))
    }

    /// Whether the host of this address is the one named `host`.
    pub fn is_host(&self, host: &str) -> bool {
        same_host(&self.host, host) || (!self.ip.is_empty() && same_host(&self.ip, host))
    }

    /// What a driver connects to: the IP address, or the name while there is none.
    pub fn target(&self) -> &str {
        if self.ip.is_empty() { &self.host } else { &self.ip }
    }
}

/// `host:port`, an IPv6 address in brackets.
impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_host_port(f, &self.host, self.port)
    }
}

/// `host:port`, an IPv6 address in brackets.
pub(super) fn write_host_port(out: &mut impl fmt::Write, host: &str, port: u16) -> fmt::Result {
    if host.contains(':') {
        write!(out, "[{host}]:{port}")
    } else {
        write!(out, "{host}:{port}")
    }
}
