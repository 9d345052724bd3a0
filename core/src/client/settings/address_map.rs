//! Maps the addresses that servers announce to those that the driver can reach.

use super::config::{Config, Servers};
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

impl Config {
    /// Returns whether the server is reached through a Unix socket. Only the settings can name one, never a server.
    pub(crate) fn is_unix(&self, address: &Address) -> bool {
        address.is_path() && matches!(&self.servers, Servers::One(server) if server == address)
    }

    pub(crate) fn map_address(&self, address: &Address) -> Address {
        let ranked = self.address_map.iter().map(|entry| (entry.rank(address), &entry.to));
        match ranked.max_by_key(|(rank, _)| *rank) {
            Some((Some(_), to)) => Address::new(&to.host, if to.port == 0 { address.port } else { to.port }),
            _ => address.clone(),
        }
    }
}
