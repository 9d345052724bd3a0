//! Turns the address that a server is known by into the endpoint that the driver connects to.

use alloc::string::String;

use super::connection::Connection;
use crate::client::settings::config::Config;
use crate::cluster::Address;

/// How to open the connection that a [`Connect`](crate::client::Output::Connect) output requests.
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
pub(crate) struct Endpoint {
    pub(crate) address: Address,
    pub(crate) tls: bool,
    pub(crate) options: ConnectOptions,
}

impl Endpoint {
    /// Returns the endpoint of a connection, given its settings, and the address to which its server has `moved`.
    pub(crate) fn of(connection: &Connection, config: &Config, moved: Option<&Address>) -> Self {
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
