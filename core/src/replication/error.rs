//! Replication errors.

use alloc::string::String;

use super::{ClientId, ReplicaId};

/// The reason why a replication server rejected an input. The state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A setting is outside its range.
    #[error("{0}")]
    Config(ConfigError),
    /// The stored replication offset is out of range: offsets are below 2^63.
    #[error("stored offset must be below 2^63, found {0}")]
    Stored(u64),
    /// A replica connection with this ID already exists.
    #[error("connection {0} already exists")]
    DuplicateReplica(ReplicaId),
    /// No replica connection has this ID.
    #[error("connection {0} is unknown")]
    UnknownReplica(ReplicaId),
    /// Another replica connection would exceed the configured maximum.
    #[error("max_replicas reached: {0} connections are open")]
    TooManyReplicas(usize),
    /// The command is not a replication command, so the caller must handle it.
    #[error("expected PING, REPLCONF, PSYNC or SYNC, found {0:?}")]
    NotReplication(String),
    /// No snapshot was requested, or it was already reported as taken.
    #[error("no snapshot was requested")]
    NoSnapshotWanted,
    /// No snapshot is being sent to this replica.
    #[error("connection {0} is not being sent a snapshot")]
    NotSending(ReplicaId),
    /// The event belongs to a connection attempt to the primary that is no longer current.
    #[error("attempt {found} is stale (current: {})", attempt(.current))]
    StaleAttempt {
        /// The attempt number that the caller passed.
        found: u64,
        /// The number of the current attempt, if there is one.
        current: Option<u64>,
    },
    /// No snapshot is waiting to be loaded.
    #[error("no snapshot is waiting to be loaded")]
    NotLoading,
    /// `WAIT` was called on a replica.
    #[error("{WAIT_ON_REPLICA}")]
    WaitOnReplica,
    /// The client is already blocked in `WAIT`.
    #[error("client {0} is already waiting")]
    DuplicateWait(ClientId),
    /// The client is not blocked in `WAIT`.
    #[error("client {0} is not waiting")]
    UnknownWait(ClientId),
    /// The server does not accept writes at the moment.
    #[error("{0}")]
    Refused(Refusal),
    /// `FAILOVER` was rejected. The text is the server's error reply, without the prefix `ERR`.
    #[error("{0}")]
    Failover(&'static str),
}

fn attempt(current: &Option<u64>) -> String {
    match current {
        Some(current) => alloc::format!("{current}"),
        None => "none".into(),
    }
}

const WAIT_ON_REPLICA: &str = "WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica \
                               is configured to be writable (which is not the default) writes to replicas are just local and \
                               are not propagated.";

impl Error {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Config(_) => "invalid_config",
            Self::Failover(_) => "failover_refused",
            Self::Stored(_) => "invalid_stored",
            Self::DuplicateReplica(_) => "duplicate_replica",
            Self::UnknownReplica(_) => "unknown_replica",
            Self::TooManyReplicas(_) => "too_many_replicas",
            Self::NotReplication(_) => "not_replication",
            Self::NoSnapshotWanted => "no_snapshot_wanted",
            Self::NotSending(_) => "not_sending",
            Self::StaleAttempt { .. } => "stale_attempt",
            Self::NotLoading => "not_loading",
            Self::WaitOnReplica => "wait_on_replica",
            Self::DuplicateWait(_) => "duplicate_wait",
            Self::UnknownWait(_) => "unknown_wait",
            Self::Refused(refusal) => refusal.code(),
        }
    }
}

/// The reason why replication rejects a client's command. [`reply`](Self::reply) returns the server's error reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Refusal {
    /// The primary has fewer good replicas than `min-replicas-to-write` requires.
    NoReplicas,
    /// The server is a read-only replica.
    ReadOnly,
    /// The replica's link to its primary is down, and it does not serve stale data (`replica-serve-stale-data no`).
    MasterDown,
}

impl Refusal {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(self) -> &'static str {
        match self {
            Self::NoReplicas => "no_replicas",
            Self::ReadOnly => "read_only",
            Self::MasterDown => "master_down",
        }
    }

    /// Returns the server's error reply, without the leading `-`.
    pub fn reply(self) -> &'static str {
        match self {
            Self::NoReplicas => "NOREPLICAS Not enough good replicas to write.",
            Self::ReadOnly => "READONLY You can't write against a read only replica.",
            Self::MasterDown => "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.",
        }
    }
}

impl core::fmt::Display for Refusal {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.reply())
    }
}

/// A setting that is outside its range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ConfigError {
    /// The backlog size is below the server's minimum of 16 KiB (`CONFIG_REPL_BACKLOG_MIN_SIZE`).
    #[error("backlog_size must be at least 16384, found {0}")]
    BacklogSize(u64),
    /// The ping period is 0 seconds.
    #[error("ping_period_s must be at least 1, found 0")]
    PingPeriod,
    /// The replication timeout is 0 seconds.
    #[error("timeout_s must be at least 1, found 0")]
    Timeout,
}
