//! Drives `quorate::replication`, as a master and as a replica. The node has no keys, so every snapshot is empty, and
//! the master's stream is counted and discarded.

use std::error::Error;

use quorate::cluster::node::ReplicationLink;
use quorate::replication::{Error as ReplicationError, Output};

use crate::driver::{Driver, now};
use crate::network::{self, ConnectionId, Event};

/// An RDB file without keys, and without a checksum, which is written as zeros.
const EMPTY_RDB: &[u8] = b"REDIS0010\xff\0\0\0\0\0\0\0\0";

impl Driver {
    /// Reports the replication offset and link state to the node.
    pub(crate) fn report_replication(&mut self) {
        let now = now();
        let link = match (self.replication.link_is_up(), self.replication.link_down_s()) {
            (true, _) => ReplicationLink::Connected {
                last_heard: self.last_master_data,
            },
            (false, Some(seconds)) => ReplicationLink::Down {
                since: now.saturating_sub(u64::try_from(seconds).unwrap_or(0) * 1_000),
            },
            // The link has never been up.
            (false, None) => ReplicationLink::Down { since: 0 },
        };
        self.node.set_replication(self.replication.history().offset, link, now);
    }

    /// Handles an event on the connection to the master.
    pub(crate) fn handle_master_event(&mut self, event: Event) {
        let now = now();
        let outcome = match event {
            Event::Connected(ConnectionId::Master(attempt)) => self.replication.connected(attempt, now),
            Event::Received(ConnectionId::Master(attempt), bytes) => {
                self.last_master_data = now;
                self.replication.received(attempt, &bytes, now)
            }
            Event::Closed(id @ ConnectionId::Master(attempt)) => {
                self.connections.remove(&id);
                self.replication.closed(attempt, now)
            }
            _ => Ok(()),
        };
        // The only possible error is a late event for a connection that is already closed.
        debug_assert!(matches!(outcome, Ok(()) | Err(ReplicationError::StaleAttempt { .. })));
    }

    /// Processes the replication outputs in order, until there are none.
    pub(crate) fn replicate(&mut self) -> Result<(), Box<dyn Error>> {
        while let Some(output) = self.replication.poll() {
            match output {
                Output::Send { replica, bytes } => {
                    let queued = self.send(ConnectionId::Client(replica), bytes);
                    if !queued {
                        self.close_client(replica);
                    }
                }
                Output::Close { replica } => {
                    self.clients.remove(&replica);
                    self.connections.remove(&ConnectionId::Client(replica));
                }
                Output::TakeSnapshot { .. } => self.replication.snapshot_taken(true, now())?,
                Output::SendSnapshot { replica, framing } => {
                    let bytes = [&framing.head(EMPTY_RDB.len() as u64)[..], EMPTY_RDB, framing.tail()].concat();
                    let sent = self.send(ConnectionId::Client(replica), bytes);
                    self.replication.snapshot_sent(replica, sent, now())?;
                }
                Output::Connect { attempt, host, port } => {
                    let connection = network::connect(ConnectionId::Master(attempt), host, port, self.events.clone());
                    self.connections.insert(ConnectionId::Master(attempt), connection);
                }
                Output::Disconnect { attempt } => drop(self.connections.remove(&ConnectionId::Master(attempt))),
                Output::SendToPrimary { attempt, bytes } => {
                    // The reader thread reports a broken connection.
                    self.send(ConnectionId::Master(attempt), bytes);
                }
                Output::LoadSnapshot => self.replication.snapshot_loaded(true, now())?,
                _ => {}
            }
        }
        Ok(())
    }
}
