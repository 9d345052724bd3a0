//! The network address of an instance: its host as given, its IP address and its port.

use alloc::borrow::ToOwned;
use alloc::string::String;
use core::fmt;

use crate::host::{canonical_ip, same_host};

/// The network address of a Redis server or a sentinel (`sentinelAddr`).
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Address {
    /// The host as given: an IP address, or a hostname if hostname resolution is enabled.
    pub host: String,
    /// The IP address of the host. Empty until a hostname is resolved.
    pub ip: String,
    /// The TCP port.
    pub port: u16,
}

impl Address {
    /// Creates an address from a port and either an IP address or an unresolved hostname.
    pub fn new(host: &str, port: u16) -> Self {
        Self {
            host: host.to_owned(),
            ip: canonical_ip(host).unwrap_or_default(),
            port,
        }
    }

    /// Returns whether both addresses have the same port, and the same IP address or hostname
    /// (`sentinelAddrOrHostnameEqual`).
    pub fn same(&self, other: &Self) -> bool {
        self.port == other.port
            && (same_host(&self.host, &other.host) || (!self.ip.is_empty() && same_host(&self.ip, &other.ip)))
    }

    /// Returns whether `host` is this address's hostname or IP address.
    pub fn is_host(&self, host: &str) -> bool {
        same_host(&self.host, host) || (!self.ip.is_empty() && same_host(&self.ip, host))
    }

    /// Returns the host to connect to: the IP address, or the hostname if it is not resolved yet.
    pub fn target(&self) -> &str {
        if self.ip.is_empty() { &self.host } else { &self.ip }
    }
}

/// Formats the address as `host:port`, with an IPv6 address in brackets.
impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_host_port(f, &self.host, self.port)
    }
}

/// Writes `host:port`, with an IPv6 address in brackets.
pub(super) fn write_host_port(out: &mut impl fmt::Write, host: &str, port: u16) -> fmt::Result {
    if host.contains(':') {
        write!(out, "[{host}]:{port}")
    } else {
        write!(out, "{host}:{port}")
    }
}
