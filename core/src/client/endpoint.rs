//! Turns the address that a server is known by into the endpoint that the driver connects to.

use alloc::string::String;

use super::config::{Config, Servers};
use super::connection::Connection;
use crate::cluster::Address;

/// An entry of [`Config::address_map`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddressMapping {
    /// The announced address. The host `*` matches every host, and port 0 every port. Letter case is ignored.
    pub from: Address,
    /// The address to connect to. Port 0 keeps the announced port.
    pub to: Address,
}

impl AddressMapping {
    /// Returns a higher number for a closer match, or `None` if the entry does not apply.
    fn rank(&self, address: &Address) -> Option<u8> {
        let (is_host, is_port) = (
            self.from.host.eq_ignore_ascii_case(&address.host),
            self.from.port == address.port,
        );
        let matches = (is_host || self.from.host == "*") && (is_port || self.from.port == 0);
        matches.then_some(2 * u8::from(is_host) + u8::from(is_port))
    }
}

/// How to open the connection that a [`Connect`](super::Output::Connect) output requests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ConnectOptions {
    /// Whether the address's host is the path of a Unix socket.
    pub is_unix: bool,
    /// Whether the server is a sentinel, which may need other TLS settings than the data servers.
    pub is_sentinel: bool,
    /// The name for TLS: send it as SNI unless it is an IP address, and verify the certificate against it.
    pub tls_name: String,
    /// The idle time before TCP keepalive probes in milliseconds, or 0 for no keepalive.
    pub keepalive_ms: u64,
}

#[derive(Clone, Debug)]
pub(super) struct Endpoint {
    pub(super) address: Address,
    pub(super) tls: bool,
    pub(super) options: ConnectOptions,
}

impl Config {
    /// Returns whether the server is reached through a Unix socket. Only the settings can name one, never a server.
    pub(super) fn is_unix(&self, address: &Address) -> bool {
        address.is_path() && matches!(&self.servers, Servers::One(server) if server == address)
    }

    fn map_address(&self, address: &Address) -> Address {
        let ranked = self.address_map.iter().map(|entry| (entry.rank(address), &entry.to));
        match ranked.max_by_key(|(rank, _)| *rank) {
            Some((Some(_), to)) => Address::new(&to.host, if to.port == 0 { address.port } else { to.port }),
            _ => address.clone(),
        }
    }
}

impl Endpoint {
    /// Returns the endpoint of a connection, given its settings, and the address to which its server has `moved`.
    pub(super) fn of(connection: &Connection, config: &Config, moved: Option<&Address>) -> Self {
        let address = config.map_address(&connection.address);
        // After `MOVING`, the certificate is still that of the database's own name.
        let options = ConnectOptions {
            is_unix: config.is_unix(&address),
            is_sentinel: connection.purpose.is_sentinel(),
            tls_name: config.tls_name.clone().unwrap_or_else(|| address.host.clone()),
            keepalive_ms: config.keepalive_ms,
        };
        Self {
            address: moved.map_or(address, |moved| config.map_address(moved)),
            tls: config.tls,
            options,
        }
    }
}
