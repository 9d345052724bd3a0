//! The replication settings of a server.

use alloc::string::String;

use super::error::ConfigError;
use crate::secrets::debug_without_secrets;

/// The settings of a replication [`Server`](super::Server). Names and defaults follow `redis.conf` of Redis 7.0. An
/// empty string counts as unset.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct Config {
    /// The port on which the server listens, which it reports to its primary. Default 6379.
    pub port: u16,
    /// `replica-announce-ip`: the address that this replica announces. Default: the source address of its connection.
    pub announce_ip: Option<String>,
    /// `replica-announce-port`: the port that this replica announces. Default: `port`.
    pub announce_port: Option<u16>,
    /// `masteruser`: the user name for authenticating to the primary. Default: the default user.
    pub primary_user: Option<String>,
    /// `masterauth`: the password for authenticating to the primary. Default: no authentication.
    pub primary_password: Option<String>,
    /// `repl-backlog-size`: the size of the replication backlog, in bytes. Default 1 MiB; at least 16 KiB.
    pub backlog_size: u64,
    /// `repl-backlog-ttl`: the seconds without a replica after which a primary frees its backlog and changes its
    /// replication ID. Default 3,600; 0 means never.
    pub backlog_ttl_s: u64,
    /// `repl-timeout`: the seconds of silence after which either side closes the link. Default 60; at least 1.
    pub timeout_s: u64,
    /// `repl-ping-replica-period`: the seconds between pings in the replication stream. Default 10; at least 1.
    pub ping_period_s: u64,
    /// `min-replicas-to-write`: the number of good replicas that a primary needs to accept writes. Default 0: none.
    pub min_replicas_to_write: u64,
    /// `min-replicas-max-lag`: the whole seconds since its last acknowledgement for which a replica counts as good.
    /// Default 10; 0 disables the check.
    pub min_replicas_max_lag_s: u64,
    /// `repl-diskless-sync`: whether snapshots are streamed to replicas without being written to disk. Default true.
    pub diskless: bool,
    /// `repl-diskless-sync-delay`: the seconds that a diskless snapshot waits for more replicas. Default 5.
    pub diskless_delay_s: u64,
    /// `repl-diskless-sync-max-replicas`: the number of waiting replicas at which a diskless snapshot starts early.
    /// Default 0: always wait for the full delay.
    pub diskless_max_replicas: u64,
    /// The hard limit of `client-output-buffer-limit replica`: the maximum bytes of the stream buffered for one replica
    /// while it receives a snapshot. Default 256 MiB.
    pub held_limit: u64,
    /// `replica-priority`: Sentinel prefers to promote replicas with a lower value, and never one with 0. Default 100.
    pub priority: u64,
    /// `replica-announced`: whether Sentinel reports this replica to clients. Default true.
    pub announced: bool,
    /// `replica-read-only`: whether a replica rejects client writes. Default true.
    pub read_only: bool,
    /// `replica-serve-stale-data`: whether a replica serves clients while its link to the primary is down. Default
    /// true.
    pub serve_stale: bool,
    /// The maximum number of replica connections. Default 10,000 (`maxclients`).
    pub max_replicas: usize,
    /// The seed from which replication IDs are generated.
    pub seed: u64,
    /// Whether to emit [`Output::Trace`](super::Output::Trace) events. Default false.
    pub trace: bool,
}

debug_without_secrets!(Config {
    port, announce_ip, announce_port, primary_user, backlog_size, backlog_ttl_s, timeout_s, ping_period_s, min_replicas_to_write,
    min_replicas_max_lag_s, diskless, diskless_delay_s, diskless_max_replicas, held_limit, priority, announced, read_only, serve_stale,
    max_replicas, seed, trace; primary_password
});

impl Default for Config {
    fn default() -> Self {
        Self {
            port: 6_379,
            announce_ip: None,
            announce_port: None,
            primary_user: None,
            primary_password: None,
            backlog_size: 1 << 20,
            backlog_ttl_s: 3_600,
            timeout_s: 60,
            ping_period_s: 10,
            min_replicas_to_write: 0,
            min_replicas_max_lag_s: 10,
            diskless: true,
            diskless_delay_s: 5,
            diskless_max_replicas: 0,
            held_limit: 256 << 20,
            priority: 100,
            announced: true,
            read_only: true,
            serve_stale: true,
            max_replicas: 10_000,
            seed: 0,
            trace: false,
        }
    }
}

impl Config {
    /// Validates the settings, and unsets the empty ones.
    pub(super) fn checked(mut self) -> Result<Self, ConfigError> {
        for text in [
            &mut self.announce_ip,
            &mut self.primary_user,
            &mut self.primary_password,
        ] {
            text.take_if(|text| text.is_empty());
        }
        self.announce_port.take_if(|port| *port == 0);
        if self.backlog_size < 16 << 10 {
            Err(ConfigError::BacklogSize(self.backlog_size))
        } else if self.ping_period_s == 0 {
            Err(ConfigError::PingPeriod)
        } else if self.timeout_s == 0 {
            Err(ConfigError::Timeout)
        } else {
            Ok(self)
        }
    }

    /// Returns whether good replicas are counted, which requires both `min-replicas` settings
    /// (`refreshGoodSlavesCount`).
    pub(super) fn counts_replicas(&self) -> bool {
        self.min_replicas_to_write > 0 && self.min_replicas_max_lag_s > 0
    }

    pub(super) fn announced_port(&self) -> u16 {
        self.announce_port.unwrap_or(self.port)
    }
}
