//! The actions and events that a server emits.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use super::psync::History;
use super::trace::Trace;
use super::{ClientId, ReplicaId};
use crate::secrets::debug_variants;

/// An action that the caller must carry out for a replication server, or an event that it may observe.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    // ---- towards this server's replicas
    /// Send these bytes on a replica's connection, after all bytes sent before.
    Send {
        /// The ID of the replica's connection.
        replica: ReplicaId,
        /// A reply, or a part of the replication stream.
        bytes: Vec<u8>,
    },
    /// Close a replica's connection. The server has already removed it, so there is no need to report that it closed.
    Close {
        /// The ID of the replica's connection.
        replica: ReplicaId,
    },
    /// Take a snapshot of the data as it is now, then call [`Server::snapshot_taken`](super::Server::snapshot_taken).
    TakeSnapshot {
        /// The replication offset of the data. Store it in the snapshot, with the ID from
        /// [`Server::history`](super::Server::history) and with
        /// [`Server::stream_database`](super::Server::stream_database), so that a server that loads the snapshot can
        /// continue replicating from there.
        offset: u64,
    },
    /// Send the snapshot on a replica's connection with the given framing, then call
    /// [`Server::snapshot_sent`](super::Server::snapshot_sent). Send nothing else on that connection in the meantime.
    SendSnapshot {
        /// The ID of the replica's connection.
        replica: ReplicaId,
        /// The framing to send before and after the snapshot.
        framing: Framing,
    },

    // ---- towards this server's primary
    /// Open a connection to the primary, then call [`Server::connected`](super::Server::connected) or
    /// [`Server::closed`](super::Server::closed). Any earlier connection to a primary is already closed.
    Connect {
        /// The attempt number, which identifies the new connection.
        attempt: u64,
        /// The primary's IP address or hostname.
        host: String,
        /// The primary's port.
        port: u16,
    },
    /// Close the connection to the primary. There is no need to report that it closed.
    Disconnect {
        /// The attempt number of the connection.
        attempt: u64,
    },
    /// Send these bytes to the primary.
    SendToPrimary {
        /// The attempt number of the connection.
        attempt: u64,
        /// The encoded commands, or a newline as a keepalive.
        bytes: Vec<u8>,
    },
    /// A snapshot transfer from the primary begins. Store the chunks that follow separately from the current data.
    SnapshotBegins {
        /// The snapshot's length in bytes, if the primary announced it. It is untrusted: do not allocate from it.
        size: Option<u64>,
    },
    /// The next chunk of the snapshot that the primary is sending.
    SnapshotBytes(Vec<u8>),
    /// The snapshot is complete. Discard all data, load the snapshot, then call
    /// [`Server::snapshot_loaded`](super::Server::snapshot_loaded).
    LoadSnapshot,
    /// The snapshot transfer failed. Discard the chunks received so far.
    SnapshotAborted,
    /// Apply this command from the primary to the data.
    Apply {
        /// The command's name and arguments.
        args: Vec<Vec<u8>>,
        /// The replication offset after the command.
        offset: u64,
    },

    // ---- towards clients and observers
    /// A client's `WAIT` has completed. Reply with the number of replicas.
    Waited {
        /// The ID of the waiting client.
        client: ClientId,
        /// The number of replicas that acknowledged the client's writes.
        replicas: u64,
        /// Whether the timeout expired before enough replicas acknowledged.
        timed_out: bool,
    },
    /// The server became a replica while a client was blocked in `WAIT`. Reply with the error `UNBLOCKED`, and close
    /// the client's connection.
    WaitBroken {
        /// The ID of the waiting client.
        client: ClientId,
    },
    /// The server's replication ID changed, or it loaded a snapshot.
    HistoryChanged {
        /// The new replication IDs and offset.
        history: History,
        /// The reason for the change.
        cause: HistoryCause,
    },
    /// The link to the primary came up or went down (`master_link_status`).
    LinkChanged {
        /// Whether the link is up now.
        up: bool,
    },
    /// A diagnostic event that explains a decision. Emitted only with [`Config::trace`](super::Config::trace).
    Trace(Trace),
}

debug_variants! {
    Output: Send { replica, bytes }, Close { replica }, TakeSnapshot { offset }, SendSnapshot { replica, framing },
    Connect { attempt, host, port }, Disconnect { attempt }, SendToPrimary { attempt; bytes }, SnapshotBegins { size },
    LoadSnapshot {}, SnapshotAborted {}, Apply { args, offset }, Waited { client, replicas, timed_out },
    WaitBroken { client }, HistoryChanged { history, cause }, LinkChanged { up };
    SnapshotBytes, Trace
}

/// The reason why a server's replication ID changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum HistoryCause {
    /// The server was promoted. It keeps its data, and the new history forks from the old one.
    Promoted,
    /// The replica adopted its primary's new ID. It keeps its data, and the new history forks from the old one.
    Continued,
    /// The primary created or freed its backlog; without one, writes do not advance the offset. It keeps its data, but
    /// no replica can continue from the old ID.
    Renewed,
    /// The replica loaded its primary's snapshot. Its previous data was discarded at [`Output::LoadSnapshot`].
    Loaded,
}

/// The framing of a snapshot on the wire.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Framing {
    /// A length prefix: `$`, the length in decimal and CR LF, followed by the snapshot.
    Length,
    /// An end marker, for a snapshot of unknown length: `$EOF:`, these 40 bytes and CR LF, followed by the snapshot and
    /// the same 40 bytes again.
    Mark(String),
}

impl Framing {
    /// Returns the bytes to send before a snapshot of `length` bytes.
    pub fn head(&self, length: u64) -> Vec<u8> {
        match self {
            Self::Length => alloc::format!("${length}\r\n").into_bytes(),
            Self::Mark(mark) => alloc::format!("$EOF:{mark}\r\n").into_bytes(),
        }
    }

    /// Returns the bytes to send after the snapshot.
    pub fn tail(&self) -> &[u8] {
        match self {
            Self::Length => &[],
            Self::Mark(mark) => mark.as_bytes(),
        }
    }
}

/// The queue of outputs that are not polled yet.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Outbox {
    pub(super) trace: bool,
    queue: VecDeque<Output>,
}

impl Outbox {
    pub(super) fn new(trace: bool) -> Self {
        Self {
            trace,
            queue: VecDeque::new(),
        }
    }

    pub(super) fn push(&mut self, output: Output) {
        self.queue.push_back(output);
    }

    pub(super) fn send(&mut self, replica: ReplicaId, bytes: impl Into<Vec<u8>>) {
        let bytes = bytes.into();
        if bytes.is_empty() {
            return;
        }
        // Merge consecutive sends to the same replica.
        if let Some(Output::Send {
            replica: last,
            bytes: before,
        }) = self.queue.back_mut()
            && *last == replica
        {
            before.extend(bytes);
            return;
        }
        self.push(Output::Send { replica, bytes });
    }

    /// Queues a trace event. Costs only a branch while tracing is off.
    #[inline]
    pub(super) fn trace(&mut self, event: impl FnOnce() -> Trace) {
        if self.trace {
            self.push(Output::Trace(event()));
        }
    }

    pub(super) fn pop(&mut self) -> Option<Output> {
        self.queue.pop_front()
    }
}
