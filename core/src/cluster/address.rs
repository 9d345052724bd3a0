//! The address at which a node listens for clients.

use alloc::borrow::ToOwned;
use alloc::string::String;
use core::fmt;

use crate::text::number;

/// A node's host and client port. The host is an IP address or a host name, without brackets.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Address {
    /// The IP address or host name.
    pub host: String,
    /// The port that clients connect to.
    pub port: u16,
}

impl Address {
    /// Creates an address from a host and a port.
    pub fn new(host: impl Into<String>, port: u16) -> Self {
        Self {
            host: host.into(),
            port,
        }
    }

    /// Parses `host:port` as servers write it, or returns `None` if it is invalid. The port follows the last colon, so
    /// brackets around an IPv6 address are optional. The host may be empty.
    ///
    /// ```
    /// use quorate::cluster::Address;
    ///
    /// assert_eq!(Address::parse("::1:6379"), Some(Address::new("::1", 6379)));
    /// assert_eq!(Address::parse("10.0.0.1:65536"), None);
    /// ```
    pub fn parse(text: &str) -> Option<Self> {
        let (host, port) = text.rsplit_once(':')?;
        let host = match host.strip_prefix('[') {
            Some(rest) => rest.strip_suffix(']')?,
            None => host,
        };
        Some(Self::new(host, number(port.as_bytes())?)).filter(|address| is_host(&address.host))
    }

    /// Returns whether this stands for a Unix socket: the host is an absolute path, and the port is 0.
    pub(crate) fn is_path(&self) -> bool {
        self.port == 0 && self.host.starts_with('/')
    }

    /// Replaces an empty host with `host`. A server omits the host to mean the one that the client connected to.
    pub(super) fn or_host(mut self, host: &str) -> Self {
        if self.host.is_empty() {
            host.clone_into(&mut self.host);
        }
        self
    }
}

/// Returns whether `text` can be a host. Rejects URLs, address lists and the prefix of an IPv6 address that had no
/// port.
fn is_host(text: &str) -> bool {
    let is_plain = !text.contains(|c: char| c.is_whitespace() || c.is_control() || "/,@".contains(c));
    let address = text.split_once('%').map_or(text, |(address, _)| address);
    is_plain && (!text.contains(':') || address.parse::<core::net::Ipv6Addr>().is_ok())
}

/// Replaces port 0 with `asked`, the port of the queried node. A server reports 0 for a port that it lacks, such as the
/// plaintext port in a TLS-only cluster (`clusterNodeClientPort`). The queried port works, and the other nodes usually
/// use the same one (go-redis#3726). Port 0 with an empty host is kept: that node was never reached (redis#3905).
pub(super) fn port_or(port: u16, host: &str, asked: u16) -> u16 {
    match port {
        0 if !host.is_empty() => asked,
        port => port,
    }
}

/// Formats as `host:port`. An IPv6 address is put in brackets, as in a URL.
impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.host.contains(':') {
            _ if self.is_path() => f.write_str(&self.host),
            true => write!(f, "[{}]:{}", self.host, self.port),
            false => write!(f, "{}:{}", self.host, self.port),
        }
    }
}
