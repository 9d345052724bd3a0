//! The outputs and failures of the client recipes.

use alloc::string::String;
use alloc::vec::Vec;

use super::call::Call;
use crate::etcd::api::message::LeaderKey;
use crate::etcd::api::{Error, Event, KeyValue, WatchCreateRequest};

/// An action or an event from a client recipe. The first four variants are IO for the driver, and are common to all
/// recipes. The others are events of specific recipes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// Send a request to etcd, and pass its result to `answer`.
    Call(Call),
    /// Create a watch on a new stream, replacing the previous stream. Pass each response to `watched`, and call
    /// `watch_lost` if the stream breaks. Open the stream with the metadata [`HAS_LEADER`]; otherwise a partitioned
    /// member keeps it open and sends nothing.
    Watch(WatchCreateRequest),
    /// Send a progress request on the watch stream.
    RequestProgress,
    /// Close the watch stream.
    EndWatch,
    /// A [`Session`](super::Session) has obtained its lease.
    Started {
        /// The lease ID.
        lease: i64,
    },
    /// A [`Session`](super::Session) has ended. Immediately stop all work that depends on its lease.
    Ended {
        /// The reason that the session ended.
        reason: EndReason,
    },
    /// A [`Mutex`](super::Mutex) has acquired its lock, or a [`Worker`](super::Worker) its worker number.
    Held {
        /// The fencing token, which is greater than that of every earlier holder. The protected resource must reject
        /// lower tokens ([`Fence`](super::Fence), [`Mutex::guard`](super::Mutex::guard)). Without that check there is
        /// no mutual exclusion, because an earlier holder may not know yet that it lost the lock.
        token: i64,
        /// The store's revision when the acquisition was confirmed.
        revision: i64,
    },
    /// A [`Mutex`](super::Mutex) has released its lock, or a [`Worker`](super::Worker) its worker number.
    Released,
    /// The candidate has won its [`Election`](super::Election).
    Elected {
        /// The key that identifies the new leader.
        leader: LeaderKey,
        /// The store's revision when the candidate joined the election.
        revision: i64,
    },
    /// The leader's new value has been stored.
    Proclaimed {
        /// The revision of the write.
        revision: i64,
    },
    /// The candidate has resigned, and is now neither the leader nor a candidate.
    Resigned,
    /// A proclamation failed, because the candidate is not the leader. etcd's clients report this as
    /// `election: not leader`.
    NotLeader,
    /// An [`Observer`](super::Observer) has seen a change of the leader or of its value.
    Leader {
        /// The leader's key and value; absent if there is no leader.
        kv: Option<KeyValue>,
    },
    /// The pending read of an [`Stm`](super::Stm) has completed, so repeat the read to get its result. From a
    /// [`WatchCache`](super::WatchCache), the refresh has completed.
    Answered,
    /// An [`Stm`](super::Stm) transaction has committed.
    Committed {
        /// The revision of the commit, or the current revision if it wrote nothing.
        revision: i64,
    },
    /// An [`Stm`](super::Stm) transaction conflicted with another write. Its writes were discarded; run it again from
    /// its first read.
    Conflict,
    /// The outcome of an [`Stm`](super::Stm) commit is unknown. Check whether it was applied before running it again.
    Unknown,
    /// A [`WatchTracker`](super::WatchTracker) is listing all its keys, because it has no revision to resume from.
    Relisting {
        /// The reason for the listing.
        reason: RelistReason,
    },
    /// All events of one revision. If `relisted` is set, the net changes since the last reported revision instead:
    /// several changes to a key are merged, and keys that were created and deleted in between are missing.
    Changed {
        /// The revision up to which all changes have now been reported.
        revision: i64,
        /// The events, in order.
        events: Vec<Event>,
        /// Whether the events are a diff computed from a listing.
        relisted: bool,
    },
    /// The watched keys had no further changes up to a revision.
    Progress {
        /// The revision up to which all changes have now been reported.
        revision: i64,
    },
    /// The history was reset: the store was restored from a backup, or is a different cluster. The next changes are the
    /// diff to the new state.
    Restarted {
        /// The last revision reported from the old history.
        from: i64,
        /// The current revision of the new history.
        to: i64,
    },
    /// The client has failed. It holds nothing, waits for nothing, and may be started again.
    Failed(Failure),
}

/// The reason that a session ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum EndReason {
    /// The application closed the session.
    Closed,
    /// The server reported that the lease no longer exists.
    Expired,
    /// No keep-alive was acknowledged in time, so the lease may have expired.
    Unsure,
}

/// The reason that a watch tracker lists all its keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RelistReason {
    /// The tracker is starting.
    Start,
    /// The next revision that the tracker needs has been compacted.
    Compacted,
    /// The cluster lacks a revision or a change that was reported, after a restore from backup or data loss. Or the
    /// member that serves the watch lags behind the rest of the cluster.
    Behind,
    /// The cluster ID has changed.
    OtherCluster,
}

/// The reason that a client recipe failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Failure {
    /// The session's lease has expired, and the client lost its lock or its position in the queue. The text is that of
    /// etcd's clients.
    #[error("mutex: session is expired")]
    SessionExpired,
    /// Another session holds the lock, and the client was asked not to wait.
    #[error("mutex: Locked by another session")]
    Locked,
    /// The server canceled the watch permanently, with this reason.
    #[error("the watch was canceled: {0}")]
    WatchEnded(String),
    /// The server rejected a request.
    #[error(transparent)]
    Refused(#[from] Error),
    /// The lock or candidate was created with lease ID 0. A session has a lease only after [`Output::Started`].
    #[error("invalid lease ID 0: wait until the session has started, or pass the session itself")]
    NoLease,
    /// The client to convert to a lock or a candidate is not a session, or already belongs to one.
    #[error("expected a session that no lock or candidate owns")]
    NoSession,
    /// A [`Worker`](super::Worker) cannot get a worker number: all are taken, or the stored timestamp is invalid.
    #[error("all worker numbers are taken, or NAME/until/ holds an invalid timestamp")]
    NoNumber,
    /// This key below the name of a lock or an election has no lease. It would stay ahead of all waiters for ever.
    #[error(
        "the key {:?} has no lease, so it would block this lock or election for ever; keep data out of the keys below its name",
        String::from_utf8_lossy(.0)
    )]
    KeyWithoutLease(Vec<u8>),
    /// A watch cannot start where it was asked to, because the history before this revision is compacted.
    #[error("{}; the oldest that remains is {}", Error::Compacted, .0)]
    Compacted(i64),
}

/// The name and value of the gRPC metadata to open a watch stream with. It makes a member close the stream when it
/// loses its leader (`WithRequireLeader` in etcd's client). On the JSON gateway, use the header
/// `Grpc-Metadata-hasleader`.
pub const HAS_LEADER: (&str, &str) = ("hasleader", "true");

impl Failure {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::SessionExpired => "session_expired",
            Self::Locked => "locked",
            Self::WatchEnded(_) => "watch_ended",
            Self::Refused(error) => error.code(),
            Self::NoLease => "no_lease",
            Self::NoSession => "no_session",
            Self::NoNumber => "no_number",
            Self::KeyWithoutLease(_) => "key_without_lease",
            Self::Compacted(_) => Error::Compacted.code(),
        }
    }

    /// Returns etcd's gRPC status code, if etcd has caused this failure with an error.
    pub fn grpc_code(&self) -> Option<u32> {
        match self {
            Self::Refused(error) => Some(error.grpc_code()),
            Self::Compacted(_) => Some(Error::Compacted.grpc_code()),
            _ => None,
        }
    }

    /// Returns the oldest revision that etcd still has, if a watch has failed with `compacted` and etcd has named it.
    pub fn compact_revision(&self) -> Option<i64> {
        match self {
            Self::Compacted(revision) => Some(*revision),
            _ => None,
        }
    }
}
