//! Diagnostic events that explain a server's decisions, for logs and visualizers.

use alloc::string::String;

use super::ReplicaId;
use super::error::Refusal;
use super::psync::{History, PsyncRequest, Resync};
use super::replica::LinkState;

/// A diagnostic event from a replication server.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
#[allow(
    missing_docs,
    reason = "the field names and the variant's comment describe the fields"
)]
pub enum Trace {
    /// A backlog was created, because the first replica attached or data was loaded.
    BacklogCreated { history: History },
    /// The backlog was freed and the replication ID changed, because no replica attached within `repl-backlog-ttl`.
    BacklogFreed { idle_s: i64, history: History },
    /// The server chose a partial or a full resynchronization for a replica.
    PsyncDecided {
        replica: ReplicaId,
        request: PsyncRequest,
        resync: Resync,
    },
    /// A `PSYNC` or `SYNC` was rejected, for example because this server is a replica whose link is down.
    PsyncRefused { replica: ReplicaId, reason: String },
    /// A diskless snapshot was delayed, so that more replicas can share it.
    SnapshotDelayed { replica: ReplicaId, delay_s: u64 },
    /// A replica joined the snapshot in progress.
    SnapshotShared { replica: ReplicaId, offset: u64 },
    /// A replica cannot join the snapshot in progress, and waits for the next one.
    SnapshotQueued { replica: ReplicaId },
    /// A replica finished synchronizing and is online.
    ReplicaOnline { replica: ReplicaId, offset: u64 },
    /// A replica acknowledged an offset (`REPLCONF ACK`).
    Acknowledged {
        replica: ReplicaId,
        offset: u64,
        behind: u64,
    },
    /// A replica was disconnected after being silent for longer than `repl-timeout`.
    ReplicaTimedOut { replica: ReplicaId, silent_s: i64 },
    /// A replica was disconnected because its buffered stream exceeded the output buffer limit.
    ReplicaOverflowed { replica: ReplicaId, held: u64 },
    /// The number of good replicas changed.
    GoodReplicasChanged { before: u64, now: u64, needed: u64 },
    /// A client's write was rejected.
    Refused { refusal: Refusal, good: u64, needed: u64 },
    /// The link to the primary changed state.
    LinkChanged { from: LinkState, to: LinkState },
    /// The primary replied to an optional handshake step with an error, which was ignored.
    HandshakeErrorIgnored { state: LinkState, reply: String },
    /// An attempt to reach the primary failed.
    AttemptFailed { attempt: u64, reason: String },
    /// The link was closed because the primary was silent for longer than `repl-timeout`.
    PrimaryTimedOut { silent_s: i64 },
    /// This replica adopted its primary's new replication ID in a partial resynchronization.
    HistoryRenamed { history: History },
    /// This server became a primary.
    Promoted { history: History },
    /// This server became a replica.
    Demoted { history: History },
    /// A client blocked in `WAIT`.
    WaitStarted {
        offset: u64,
        replicas: u64,
        acknowledged: u64,
    },
}
