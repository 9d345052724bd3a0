//! What clients want done, and what they say.

use alloc::string::String;
use alloc::vec::Vec;

use super::call::Call;
use crate::hash::pinned;
use crate::revision::error::Error;
use crate::revision::message::{Event, KeyValue, LeaderKey, WatchCreateRequest};

/// What a client wants done, or says. The first four are for the driver, and alike for all; of the others each client says its own.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// Send a request, and hand over its answer with `answer`.
    Call(Call),
    /// Make a watch on a new stream, in place of the last one, and hand over all that comes with `watched`; or say `watch_lost`. The stream is
    /// opened with the metadata [`HAS_LEADER`]: else a member that is cut off keeps it open and says nothing.
    Watch(WatchCreateRequest),
    /// Ask on that stream how far the watch is.
    RequestProgress,
    /// Close that stream.
    EndWatch,
    /// The lease of a [`Session`](super::Session) is there.
    Started {
        /// Its number.
        lease: i64,
    },
    /// A [`Session`](super::Session) is over. Nothing that rests on the lease holds any more: stop at once.
    Ended {
        /// Why.
        reason: EndReason,
    },
    /// A [`Mutex`](super::Mutex) is held, or the number of a [`Worker`](super::Worker).
    Held {
        /// Greater than that of everybody who held it before: what the lock protects must refuse a lesser one ([`Fence`](super::Fence),
        /// [`Mutex::guard`](super::Mutex::guard)). Without that a lock excludes nobody, for who held it may not know yet that it lost it.
        token: i64,
        /// The store's revision when that was found.
        revision: i64,
    },
    /// A [`Mutex`](super::Mutex) is given back.
    Released,
    /// An [`Election`](super::Election) is won.
    Elected {
        /// By which key.
        leader: LeaderKey,
        /// The store's revision when it became a candidate.
        revision: i64,
    },
    /// The new value of a leader is there.
    Proclaimed {
        /// Since which revision.
        revision: i64,
    },
    /// It is no leader and no candidate any more, because it wanted so.
    Resigned,
    /// It does not lead: it wanted to say something, and somebody else does. The text of etcd's clients is `election: not leader`.
    NotLeader,
    /// An [`Observer`](super::Observer) sees that somebody leads, or says something else; nobody, if there is no key.
    Leader {
        /// The leader's key.
        kv: Option<KeyValue>,
    },
    /// What an [`Stm`](super::Stm) read last is known now: read it again. Or a [`WatchCache`](super::WatchCache) is as fresh as it was asked to be.
    Answered,
    /// An [`Stm`](super::Stm) is done.
    Committed {
        /// In which revision, if it wrote something.
        revision: i64,
    },
    /// What an [`Stm`](super::Stm) read has changed: run it again from its first read. Its writes are forgotten.
    Conflict,
    /// The commit of an [`Stm`](super::Stm) has no answer: it may be done, and may not. Look before it is run again.
    Unknown,
    /// A [`WatchTracker`](super::WatchTracker) asks what there is, instead of going on.
    Relisting {
        /// Why.
        reason: RelistReason,
    },
    /// All that changed in one revision. If `relisted`, all that changed since the last one: then several changes of a key are one, and
    /// what was created and deleted meanwhile is not there.
    Changed {
        /// Up to which revision everything is told now.
        revision: i64,
        /// The changes, in order.
        events: Vec<Event>,
        /// Whether they are a difference between then and now.
        relisted: bool,
    },
    /// Nothing else happened up to that revision.
    Progress {
        /// Which.
        revision: i64,
    },
    /// Revisions begin anew below the last one: the store was restored, or is another. The next changes are the difference.
    Restarted {
        /// Up to where everything was told.
        from: i64,
        /// Where it is now.
        to: i64,
    },
    /// The client gave up. It holds nothing, waits for nothing, and may be begun again.
    Failed(Failure),
}

/// Why a session ended.
#[pinned]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum EndReason {
    /// It was closed.
    Closed,
    /// The server has no such lease any more.
    Expired,
    /// It was not heard in time that the lease lives on: it may have ended.
    Unsure,
}

/// Why a tracker asks what there is.
#[pinned]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RelistReason {
    /// It begins.
    Start,
    /// What it wants next is forgotten.
    Compacted,
    /// The server is behind what was told already: it was restored from a backup, or lost what it had. Or the member that watches is behind the
    /// others, which are asked instead.
    Behind,
    /// It is another cluster.
    OtherCluster,
}

/// Why a client gave up.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Failure {
    /// The lease ended, and its place in the queue with it. The text is that of etcd's clients.
    #[error("mutex: session is expired")]
    SessionExpired,
    /// Somebody else is first, and waiting was not asked for.
    #[error("mutex: Locked by another session")]
    Locked,
    /// The server ended the watch for good, and said why.
    #[error("the watch was ended: {0}")]
    WatchEnded(String),
    /// The server refused a request.
    #[error(transparent)]
    Refused(#[from] Error),
    /// There is no lease by which it could be held: a session has one as soon as it has said [`Output::Started`].
    #[error("lease 0 is none: wait until the session has started, or give the session itself")]
    NoLease,
    /// What was to be a part of a lock or a candidate is no session, or is a part of one already.
    #[error("expected a session that belongs to no lock and no candidate")]
    NoSession,
    /// A [`Worker`](super::Worker) cannot get a number.
    #[error("every worker's number is taken, or what stands under NAME/until/ is no time")]
    NoNumber,
}

/// What a stream of watches is opened with, as gRPC metadata: its name and its value. The server then ends the stream when it has lost its leader
/// (`WithRequireLeader` of etcd's client). By the JSON gateway it is the header `Grpc-Metadata-hasleader`.
pub const HAS_LEADER: (&str, &str) = ("hasleader", "true");

impl Failure {
    /// A stable name, the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::SessionExpired => "session_expired",
            Self::Locked => "locked",
            Self::WatchEnded(_) => "watch_ended",
            Self::Refused(error) => error.code(),
            Self::NoLease => "no_lease",
            Self::NoSession => "no_session",
            Self::NoNumber => "no_number",
        }
    }
}
