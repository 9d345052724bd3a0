//! Where a node listens for clients.

use alloc::borrow::ToOwned;
use alloc::string::String;
use core::fmt;

use crate::hash::pinned;

/// A host and a port. The host is an IP address or a name, without brackets.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Address {
    /// An IP address or a name.
    pub host: String,
    /// The port for clients.
    pub port: u16,
}

impl Address {
    /// That host and port.
    pub fn new(host: impl Into<String>, port: u16) -> Self {
        Self {
            host: host.into(),
            port,
        }
    }

    /// Reads `host:port` as servers write it: the port stands after the last colon, so that an IPv6 address needs no brackets. It
    /// may have them. The host may be empty.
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

    /// The same address, at `host` if this one names no host: the server means the one that was asked.
    pub(super) fn or_host(mut self, host: &str) -> Self {
        if self.host.is_empty() {
            host.clone_into(&mut self.host);
        }
        self
    }
}

/// Whether a text may be a host: a URL or a list of addresses is none, nor is the front of an IPv6 address that has no port behind it.
fn is_host(text: &str) -> bool {
    let is_plain = !text.contains(|c: char| c.is_whitespace() || c.is_control() || "/,@".contains(c));
    let address = text.split_once('%').map_or(text, |(address, _)| address);
    is_plain && (!text.contains(':') || address.parse::<core::net::Ipv6Addr>().is_ok())
}

/// What a server says of a port that it has not, such as the plain one where all is TLS (`clusterNodeClientPort`). The one that was asked is
/// reachable, and the others have most often the same (go-redis#3726). Nothing for both is a node that nobody reached (redis#3905).
pub(super) fn port_or(port: u16, host: &str, asked: u16) -> u16 {
    match port {
        0 if !host.is_empty() => asked,
        port => port,
    }
}

/// `host:port`; an IPv6 address has brackets, as URLs have them.
impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.host.contains(':') {
            true => write!(f, "[{}]:{}", self.host, self.port),
            false => write!(f, "{}:{}", self.host, self.port),
        }
    }
}

/// A number of digits alone that fits.
pub(super) fn number<T: TryFrom<u64>>(text: &[u8]) -> Option<T> {
    if text.is_empty() || text.len() > 20 {
        return None;
    }
    let mut number = 0_u64;
    for &digit in text {
        if !digit.is_ascii_digit() {
            return None;
        }
        number = number.checked_mul(10)?.checked_add(u64::from(digit - b'0'))?;
    }
    T::try_from(number).ok()
}
