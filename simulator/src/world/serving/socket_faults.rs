//! The failures of guests' sockets, which a listener asks about and carries out.

use crate::base::time::SECOND;
use crate::guests::connections::network_id;
use crate::world::World;

impl World {
    /// Returns whether the listener must discard a connection's input, even an HTTP/2 `PING`.
    pub fn is_half_open(&self, link: u64) -> bool {
        self.engine.guests.shared.sockets.half_open.contains(&link)
    }

    /// Returns, once, whether a closed connection ends with a reset, because its machine crashed with unread input.
    pub fn take_reset(&mut self, link: u64) -> bool {
        self.engine.guests.shared.sockets.resets.remove(&link)
    }

    /// Returns a machine that needs a new port. The listener closes its old one, and [announces](Self::announce) all.
    pub fn take_readdressed(&mut self) -> Option<u64> {
        self.engine.guests.shared.sockets.readdressed.pop()
    }

    /// Takes the number of bytes that wait because a guest does not read. Returns whether they exceed the server's
    /// `client-output-buffer-limit`. The listener then discards them, and closes the connection.
    pub fn exceeds_output_limit(&mut self, link: u64, unsent: u64) -> bool {
        let mut servers = self.engine.scene.servers().iter();
        let [hard, soft, seconds] = servers
            .find_map(|server| server.output_limit(network_id(link)))
            .unwrap_or_default();
        // Redis does not count the first 16 KiB, which fit into the buffer that every connection has.
        let exceeds = |limit| limit > 0 && unsent.saturating_sub(16 * 1024) >= limit;
        let (now, since) = (self.now(), &mut self.engine.guests.shared.sockets.above_soft_limit);
        if !exceeds(soft) {
            since.remove(&link);
        }
        exceeds(hard) || (exceeds(soft) && (now - *since.entry(link).or_insert(now)) / SECOND > seconds)
    }

    pub(crate) fn port_of(&self, node: u64) -> Option<u16> {
        self.engine.guests.shared.ports.of(node)
    }
}
