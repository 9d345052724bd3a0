//! Views of simulated Redis servers.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::replication::{Ledger, WriteStatus};

use super::{Redis, role_name, write_name};
use crate::base::time::Time;

/// The state of a simulated Redis server.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct ServerView {
    /// The server's group: the monitored master's name, such as `m1`, or in a cluster the master's node number.
    pub group: String,
    /// The role: `master`, `slave`, or `down` if the server is not running.
    pub role: &'static str,
    /// The server's clock, in milliseconds of Unix time.
    pub clock_ms: u64,
    /// The node number of the server's master; none if it is a master.
    pub follows: Option<u64>,
    /// The state of the link to the master: `none`, `connect`, `connecting`, `handshake`, `sync` or `connected`.
    pub link: &'static str,
    /// The replication ID (`master_replid`); empty while the server is down.
    pub history: String,
    /// The replication offset in bytes (`master_repl_offset`).
    pub offset: u64,
    /// The previous replication ID and the first offset at which the histories differ (`master_replid2`,
    /// `second_repl_offset`).
    pub second: Option<(String, u64)>,
    /// The replicas connected to this server.
    pub replicas: Vec<ReplicaView>,
    /// The number of replicas that count toward `min-replicas-to-write`.
    pub good_replicas: u64,
    /// The server's `replica-priority`.
    pub priority: u64,
    /// The number of inbound connections.
    pub connections: usize,
    /// The keys and values that the simulated clients wrote.
    pub values: BTreeMap<String, String>,
    /// The client writes in the dataset, sorted by client and then by age, oldest first. Only the last 64 are listed.
    pub writes: Vec<WrittenView>,
    /// The total number of client writes in the dataset.
    pub write_count: usize,
    /// The number of writes refused because of `min-replicas-to-write`.
    pub refused: u64,
}

/// A replica, as its master sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct ReplicaView {
    /// The replica's IP address or announced host name.
    pub host: String,
    /// The synchronization state: `handshake`, `wait_bgsave`, `send_bulk` or `online`.
    pub state: &'static str,
    /// The replication offset that the replica has acknowledged, in bytes.
    pub offset: u64,
}

/// A client write in a server's dataset.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct WrittenView {
    /// The name of the write: `c1#5` is operation 5 of client 1.
    pub write: String,
    /// The durability status: `unacknowledged`, `replicated`, `one-copy`, `forked` or `lost`.
    pub status: &'static str,
}

/// The most writes that a view lists.
const MAX_SHOWN: usize = 64;

impl Redis {
    pub(crate) fn view(&self, group: String, ledger: &Ledger, now: Time) -> ServerView {
        let live = self.server();
        let writes = self.data().writes();
        let shown = writes.iter().skip(writes.size().saturating_sub(MAX_SHOWN));
        let replicas = live.into_iter().flat_map(|server| server.replicas());
        ServerView {
            group,
            role: live.map_or("down", |server| role_name(server.is_primary())),
            clock_ms: self.clock_ms(now),
            follows: self.follows(),
            link: live.map_or("none", |server| server.link_state().as_str()),
            history: live.map_or_else(String::new, |server| server.history().id.to_string()),
            offset: live.map_or(0, |server| server.history().offset),
            second: live.and_then(|server| {
                let second = server.history().second?;
                Some((second.id.to_string(), second.offset))
            }),
            replicas: replicas
                .map(|replica| ReplicaView {
                    host: replica.ip.clone(),
                    state: replica.state.as_str(),
                    offset: replica.ack_offset,
                })
                .collect(),
            good_replicas: live.map_or(0, |server| server.good_replicas()),
            priority: live.map_or(0, |server| server.config().priority),
            connections: self.connections(),
            values: self
                .data()
                .keys
                .iter()
                .map(|(key, value)| (key.to_string(), value.clone()))
                .collect(),
            writes: shown
                .map(|(write, _)| WrittenView {
                    write: write_name(*write),
                    status: status(ledger.status(*write)),
                })
                .collect(),
            write_count: writes.size(),
            refused: self.refused,
        }
    }
}

fn status(status: Option<WriteStatus>) -> &'static str {
    use quorate::replication::Risk;
    match status {
        None => "unacknowledged",
        Some(WriteStatus::Replicated { .. }) => "replicated",
        Some(WriteStatus::AtRisk(Risk::OneCopy)) => "one-copy",
        Some(WriteStatus::AtRisk(Risk::Forked)) => "forked",
        Some(WriteStatus::Lost { .. }) => "lost",
    }
}
