//! Settings of a node.

use alloc::string::String;

use super::machine::Millis;
use super::reports::error::Error;
use crate::cluster::bus::NodeId;

/// The server whose rules a node follows where Redis and Valkey differ.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Profile {
    /// Redis 7.0.15. Failure reports from masters without slots count towards the quorum, although those masters do not
    /// count in the cluster size (redis#5376, #7962, #10024).
    #[default]
    Redis,
    /// Valkey 9.1. Only failure reports from masters with slots count (valkey#634), and a master checks the quorum as
    /// soon as it suspects a node. A replica whose election was overtaken by another starts a new one at once
    /// (valkey#1009). Election delays shrink with the node timeout, failed shards hold their elections in turn, and a
    /// replica that is certain to rank first does not wait.
    Valkey,
}

/// The settings of a cluster [`Node`](super::Node). Names follow `redis.conf`, without the prefix `cluster-`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Config {
    /// The server whose rules apply where Redis and Valkey differ. Default [`Profile::Redis`].
    pub profile: Profile,
    /// The node ID: 40 digits or lowercase letters, which the caller generates at random. Ignored when the node is
    /// restored from its `nodes.conf`.
    pub id: NodeId,
    /// `announce-ip`: the IP address at which other nodes reach this one. Default empty: they use the source address of
    /// its connections, and it learns its own address from theirs.
    pub announce_ip: String,
    /// The client port.
    pub port: u16,
    /// The secondary client port: the TLS port if the bus is plaintext. Default 0: none.
    pub other_port: u16,
    /// The cluster bus port. Default: the client port plus 10,000.
    pub bus_port: u16,
    /// `announce-hostname`: the hostname that the node announces. Default empty: none.
    pub hostname: String,
    /// The seed of the random number generator.
    pub seed: u64,
    /// `node-timeout`: the milliseconds of silence after which a node is suspected (PFAIL). Default 15,000; at least 1.
    pub node_timeout: Millis,
    /// `replica-validity-factor`: the number of node timeouts for which a replica may be disconnected from its master
    /// and still fail over. 0 means no limit. Default 10.
    pub replica_validity_factor: u32,
    /// `repl-ping-replica-period`: the seconds between a master's pings to its replicas. Default 10.
    pub repl_ping_period_s: u32,
    /// `migration-barrier`: the number of replicas that a master must keep for another one to migrate away. Default 1.
    pub migration_barrier: u32,
    /// `allow-replica-migration`: whether a replica moves to an orphaned master, and a master that loses its last slot
    /// becomes a replica. Default true.
    pub allow_replica_migration: bool,
    /// `replica-no-failover`: whether the replica fails over only on `CLUSTER FAILOVER`. Default false.
    pub replica_no_failover: bool,
    /// `require-full-coverage`: whether the whole cluster is down while any slot is not served. Default true.
    pub require_full_coverage: bool,
    /// The maximum number of known nodes; further ones are ignored. Default 4,096; from 1 to 65,534.
    pub max_nodes: u16,
    /// The maximum size of a received message, in bytes. Default 64 MiB.
    pub max_message: u32,
    /// Whether to emit [`Output::Trace`](super::Output::Trace) events. Default false.
    pub trace: bool,
}

impl Config {
    /// Creates settings with the server's defaults. For a port above 55,535, also set [`bus_port`](Self::bus_port).
    pub fn new(id: NodeId, port: u16, seed: u64) -> Self {
        Self {
            profile: Profile::default(),
            id,
            announce_ip: String::new(),
            port,
            other_port: 0,
            bus_port: port.saturating_add(10_000),
            hostname: String::new(),
            seed,
            node_timeout: 15_000,
            replica_validity_factor: 10,
            repl_ping_period_s: 10,
            migration_barrier: 1,
            allow_replica_migration: true,
            replica_no_failover: false,
            require_full_coverage: true,
            max_nodes: 4_096,
            max_message: 64 << 20,
            trace: false,
        }
    }

    pub(super) fn check(&self) -> Result<(), Error> {
        let invalid = |text: &str| Err(Error::Config(text.into()));
        match self {
            _ if !self.id.is_valid() => invalid("id must be 40 digits or lowercase letters"),
            _ if self.node_timeout == 0 => invalid("node_timeout must be at least 1, found 0"),
            _ if self.max_nodes == 0 || self.max_nodes == u16::MAX => invalid("max_nodes must be from 1 to 65534"),
            _ if self.announce_ip.len() > 45 => invalid("announce_ip must have at most 45 bytes"),
            _ if self.hostname.len() > 255 => invalid("hostname must have at most 255 bytes"),
            _ if !is_one_field(&self.hostname) => invalid("hostname must have no spaces or commas"),
            _ if !is_one_field(&self.announce_ip) => invalid("announce_ip must have no spaces or commas"),
            _ => Ok(()),
        }
    }
}

/// Returns whether an address can be written to `nodes.conf` without splitting its field or its line.
pub(super) fn is_one_field(address: &str) -> bool {
    address.bytes().all(|byte| byte > b' ' && byte != b',')
}
