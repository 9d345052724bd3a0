//! The types that members exchange and store: messages, entries, hard state, snapshots and membership changes.
//!
//! Names and numbers match etcd's `raftpb`. Fields that only raft-rs has are marked as such.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use super::node::saved::saved;

/// The ID of a Raft member. Never 0, [`APPEND_THREAD`] or [`APPLY_THREAD`].
pub type NodeId = u64;

/// The node ID 0, which means "no node".
pub const NONE: NodeId = 0;

/// The reserved ID of the thread that writes the log with asynchronous storage (etcd's `LocalAppendThread`).
pub const APPEND_THREAD: NodeId = u64::MAX;

/// The reserved ID of the thread that applies entries with asynchronous storage (etcd's `LocalApplyThread`).
pub const APPLY_THREAD: NodeId = u64::MAX - 1;

/// The bytes of an entry, shared by the log and every message that carries it.
pub type Data = Arc<[u8]>;

macro_rules! numbered {
    ($(#[$meta:meta])* $name:ident { $($(#[$variant_meta:meta])* $variant:ident = $number:literal),+ $(,)? }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[repr(u8)]
        pub enum $name {
            $($(#[$variant_meta])* $variant = $number),+
        }

        impl $name {
            /// Returns the variant with this wire number, or `None` if there is none.
            pub fn from_number(number: u64) -> Option<Self> {
                match number {
                    $($number => Some(Self::$variant),)+
                    _ => None,
                }
            }

            /// Returns the variant's wire number.
            pub fn number(self) -> u8 {
                self as u8
            }
        }
    };
}

numbered! {
    /// The type of a log entry's payload.
    EntryKind {
        /// A command for the state machine. A leader starts its term with an empty one.
        Normal = 0,
        /// An encoded [`ConfChange`]: a single-member change in raftpb's first format.
        ConfChange = 1,
        /// An encoded [`ConfChangeV2`]: a change of any number of members.
        ConfChangeV2 = 2,
    }
}

/// An entry of the Raft log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The log index, starting at 1.
    pub index: u64,
    /// The type of the payload.
    pub kind: EntryKind,
    /// The command or the encoded membership change. In stored or sent entries it may also contain a context: see
    /// [`with_context`](Self::with_context).
    pub data: Data,
}

impl Entry {
    /// Creates a command entry whose term and index are not assigned yet.
    pub fn normal(data: impl Into<Data>) -> Self {
        Self {
            term: 0,
            index: 0,
            kind: EntryKind::Normal,
            data: data.into(),
        }
    }
}

numbered! {
    /// The type of a Raft message. The numbers match etcd's `raftpb`.
    MessageKind {
        /// A trigger to start an election. Local only.
        Hup = 0,
        /// A trigger for the leader to send heartbeats. Local only.
        Beat = 1,
        /// A proposal to append entries to the log.
        Prop = 2,
        /// Entries from the leader (AppendEntries, §5.3 of the Raft paper).
        App = 3,
        /// The response to entries or to a snapshot.
        AppResp = 4,
        /// A candidate's request for a vote (RequestVote, §5.2 of the Raft paper).
        Vote = 5,
        /// The response to a vote request.
        VoteResp = 6,
        /// A snapshot from the leader (InstallSnapshot, §7 of the Raft paper).
        Snap = 7,
        /// A heartbeat from the leader.
        Heartbeat = 8,
        /// The response to a heartbeat.
        HeartbeatResp = 9,
        /// A report that the last message to a member could not be delivered. Local only.
        Unreachable = 10,
        /// A report that sending a snapshot succeeded or failed. Local only.
        SnapStatus = 11,
        /// A trigger for the leader to check that a quorum is still active. Local only.
        CheckQuorum = 12,
        /// A request to transfer leadership to the node in `from`.
        TransferLeader = 13,
        /// The leader's instruction to start an election immediately, for a leadership transfer.
        TimeoutNow = 14,
        /// A request for the index of a linearizable read.
        ReadIndex = 15,
        /// The leader's response with the index of a linearizable read.
        ReadIndexResp = 16,
        /// A pre-vote request: would the recipient grant its vote? (§9.6 of the Raft dissertation.)
        PreVote = 17,
        /// The response to a pre-vote request.
        PreVoteResp = 18,
        /// A write for the append thread to make durable. Local only.
        StorageAppend = 19,
        /// The append thread's report that a write is durable. Local only.
        StorageAppendResp = 20,
        /// Committed entries for the apply thread. Local only.
        StorageApply = 21,
        /// The apply thread's report that entries are applied. Local only.
        StorageApplyResp = 22,
        /// An instruction to a follower to forget its leader.
        ForgetLeader = 23,
    }
}

impl MessageKind {
    /// Returns the name in `raftpb`, such as `MsgApp`. It is the same in every language.
    pub fn name(self) -> &'static str {
        match self {
            Self::Hup => "MsgHup",
            Self::Beat => "MsgBeat",
            Self::Prop => "MsgProp",
            Self::App => "MsgApp",
            Self::AppResp => "MsgAppResp",
            Self::Vote => "MsgVote",
            Self::VoteResp => "MsgVoteResp",
            Self::Snap => "MsgSnap",
            Self::Heartbeat => "MsgHeartbeat",
            Self::HeartbeatResp => "MsgHeartbeatResp",
            Self::Unreachable => "MsgUnreachable",
            Self::SnapStatus => "MsgSnapStatus",
            Self::CheckQuorum => "MsgCheckQuorum",
            Self::TransferLeader => "MsgTransferLeader",
            Self::TimeoutNow => "MsgTimeoutNow",
            Self::ReadIndex => "MsgReadIndex",
            Self::ReadIndexResp => "MsgReadIndexResp",
            Self::PreVote => "MsgPreVote",
            Self::PreVoteResp => "MsgPreVoteResp",
            Self::StorageAppend => "MsgStorageAppend",
            Self::StorageAppendResp => "MsgStorageAppendResp",
            Self::StorageApply => "MsgStorageApply",
            Self::StorageApplyResp => "MsgStorageApplyResp",
            Self::ForgetLeader => "MsgForgetLeader",
        }
    }

    /// Returns whether this kind is local only, and never comes from another member.
    pub fn is_local(self) -> bool {
        matches!(
            self,
            Self::Hup
                | Self::Beat
                | Self::Unreachable
                | Self::SnapStatus
                | Self::CheckQuorum
                | Self::StorageAppend
                | Self::StorageAppendResp
                | Self::StorageApply
                | Self::StorageApplyResp
        )
    }

    /// Returns whether this kind must carry a term. Other kinds are valid in whichever term they arrive.
    pub(super) fn needs_term(self) -> bool {
        matches!(
            self,
            Self::App
                | Self::AppResp
                | Self::Vote
                | Self::VoteResp
                | Self::Snap
                | Self::Heartbeat
                | Self::HeartbeatResp
                | Self::TimeoutNow
                | Self::ReadIndexResp
                | Self::PreVote
                | Self::PreVoteResp
        )
    }

    /// Returns whether this kind is a response to another message.
    pub fn is_response(self) -> bool {
        matches!(
            self,
            Self::AppResp
                | Self::VoteResp
                | Self::HeartbeatResp
                | Self::Unreachable
                | Self::ReadIndexResp
                | Self::PreVoteResp
                | Self::StorageAppendResp
                | Self::StorageApplyResp
        )
    }
}

impl fmt::Display for MessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A Raft message. Fields that its kind does not use are 0, false or empty.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Message {
    /// The message type.
    pub kind: MessageKind,
    /// The recipient's node ID.
    pub to: NodeId,
    /// The sender's node ID.
    pub from: NodeId,
    /// The sender's term; 0 in local messages and in forwarded proposals and reads.
    pub term: u64,
    /// The term of the entry at `index`; in a rejected append, that of the entry at `reject_hint`. In a forwarded
    /// proposal or read, the first term of the sender's group if that has an ID.
    pub log_term: u64,
    /// The index of the entry before `entries`, or the index that is acknowledged, rejected or requested.
    pub index: u64,
    /// The entries that follow `index`.
    pub entries: Vec<Entry>,
    /// The sender's commit index.
    pub commit: u64,
    /// The term of the entry at `commit`. Only in vote messages. A raft-rs extension.
    pub commit_term: u64,
    /// The vote to persist. Only in [`MessageKind::StorageAppend`].
    pub vote: NodeId,
    /// The snapshot to install, if the message carries one.
    pub snapshot: Option<Box<Snapshot>>,
    /// Whether the sender rejects the request.
    pub reject: bool,
    /// In a rejected append, the highest index at which the sender's log may match the leader's. In an append, `index`
    /// if the recipient has both acknowledged and rejected that index.
    pub reject_hint: u64,
    /// Opaque bytes: a read token that the response echoes, or the reason for a vote request.
    pub context: Vec<u8>,
    /// The sender's election priority. A raft-rs extension.
    pub priority: i64,
    /// The minimum index of the snapshot that the sender requests, or 0 if it requests none. A raft-rs extension.
    pub request_snapshot: u64,
    /// The messages to deliver once this one is processed. Only in messages to the append and apply threads.
    pub responses: Vec<Message>,
}

impl Message {
    /// Creates a message of the given kind, with all other fields empty.
    pub fn new(kind: MessageKind) -> Self {
        Self {
            kind,
            to: NONE,
            from: NONE,
            term: 0,
            log_term: 0,
            index: 0,
            entries: Vec::new(),
            commit: 0,
            commit_term: 0,
            vote: NONE,
            snapshot: None,
            reject: false,
            reject_hint: 0,
            context: Vec::new(),
            priority: 0,
            request_snapshot: 0,
            responses: Vec::new(),
        }
    }

    /// Creates a message of the given kind addressed to `to`, with all other fields empty.
    pub fn to(kind: MessageKind, to: NodeId) -> Self {
        Self { to, ..Self::new(kind) }
    }

    /// Moves the message out field by field, which is faster than the calls of `memcpy` that move it whole.
    #[inline(always)]
    pub(super) fn take(&mut self) -> Self {
        use core::mem::take;
        Self {
            entries: take(&mut self.entries),
            snapshot: self.snapshot.take(),
            context: take(&mut self.context),
            responses: take(&mut self.responses),
            ..*self
        }
    }
}

/// The state that must be durable before any message that depends on it is sent ("persistent state", §5.1 of the Raft
/// paper).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HardState {
    /// The latest term that the node has seen.
    pub term: u64,
    /// The ID of the node that received this node's vote in that term, or 0.
    pub vote: NodeId,
    /// The highest log index known to be committed.
    pub commit: u64,
}

impl HardState {
    /// Returns whether all fields are 0, as on a node that has never persisted anything.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// The membership of a Raft group, in the form that snapshots store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct ConfState {
    /// The voters; in a joint configuration, those of the incoming half.
    pub voters: Vec<NodeId>,
    /// The learners: members that receive the log but do not vote.
    pub learners: Vec<NodeId>,
    /// The voters of the outgoing half of a joint configuration.
    pub voters_outgoing: Vec<NodeId>,
    /// The voters of the outgoing half that become learners when the joint configuration is left.
    pub learners_next: Vec<NodeId>,
    /// Whether the leader leaves the joint configuration automatically.
    pub auto_leave: bool,
}

impl ConfState {
    /// Returns whether `id` is a voter or a learner.
    pub(super) fn contains(&self, id: NodeId) -> bool {
        let all = [&self.voters, &self.learners, &self.voters_outgoing];
        all.iter().any(|ids| ids.contains(&id))
    }
}

/// The log position and the membership of a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SnapshotMetadata {
    /// The membership as of `index`.
    pub conf_state: ConfState,
    /// The index of the last entry that the snapshot covers.
    pub index: u64,
    /// The term of the last entry that the snapshot covers.
    pub term: u64,
}

/// A copy of the state machine's state, which replaces the log entries that produced it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Snapshot {
    /// The serialized state, in a format that the application defines.
    pub data: Data,
    /// The log position and the membership of the snapshot.
    pub metadata: SnapshotMetadata,
}

impl Default for Snapshot {
    fn default() -> Self {
        Self {
            data: Data::from([]),
            metadata: SnapshotMetadata::default(),
        }
    }
}

impl Snapshot {
    /// Returns whether the snapshot covers no entries, so its index is 0.
    pub fn is_empty(&self) -> bool {
        self.metadata.index == 0
    }
}

numbered! {
    /// The operation that a membership change performs on one node.
    ConfChangeKind {
        /// Addition of a voter, or promotion of a learner.
        AddNode = 0,
        /// Removal of a member.
        RemoveNode = 1,
        /// An update of application data about a member. The membership does not change.
        UpdateNode = 2,
        /// Addition of a learner, or demotion of a voter.
        AddLearnerNode = 3,
    }
}

numbered! {
    /// The way in which a membership change uses joint consensus.
    ConfChangeTransition {
        /// Joint consensus only if there is more than one change. The joint configuration is left automatically.
        Auto = 0,
        /// Joint consensus always. The joint configuration is left automatically.
        JointImplicit = 1,
        /// Joint consensus always. The application leaves the joint configuration by proposing an empty change.
        JointExplicit = 2,
    }
}

/// The operation on one node within a membership change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ConfChangeSingle {
    /// The operation to perform.
    pub kind: ConfChangeKind,
    /// The ID of the affected node.
    pub node_id: NodeId,
}

/// A change of a single member, in raftpb's first format. A node takes a [`ConfChangeV2`], which `into` makes of this.
///
/// Python and JavaScript call this type `ConfChangeV1`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ConfChange {
    /// The operation to perform.
    pub kind: ConfChangeKind,
    /// The ID of the affected node.
    pub node_id: NodeId,
    /// Opaque application data, delivered with the change when it is applied.
    pub context: Vec<u8>,
    /// An ID for the change, chosen by the application.
    pub id: u64,
}

/// A change of any number of members. An empty one leaves a joint configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ConfChangeV2 {
    /// The way in which the change uses joint consensus.
    pub transition: ConfChangeTransition,
    /// The operations on individual nodes.
    pub changes: Vec<ConfChangeSingle>,
    /// Opaque application data, delivered with the change when it is applied.
    pub context: Vec<u8>,
}

impl Default for ConfChangeV2 {
    fn default() -> Self {
        Self {
            transition: ConfChangeTransition::Auto,
            changes: Vec::new(),
            context: Vec::new(),
        }
    }
}

impl ConfChangeV2 {
    /// Returns the empty change, which leaves a joint configuration.
    pub fn leave_joint() -> Self {
        Self::default()
    }

    /// Returns whether this change leaves a joint configuration.
    pub fn is_leave_joint(&self) -> bool {
        self.transition == ConfChangeTransition::Auto && self.changes.is_empty()
    }

    /// Returns `None` unless this change enters a joint configuration; otherwise, whether that is left automatically.
    pub fn enters_joint(&self) -> Option<bool> {
        match self.transition {
            ConfChangeTransition::Auto => (self.changes.len() > 1).then_some(true),
            ConfChangeTransition::JointImplicit => Some(true),
            ConfChangeTransition::JointExplicit => Some(false),
        }
    }
}

impl From<ConfChange> for ConfChangeV2 {
    fn from(change: ConfChange) -> Self {
        Self {
            transition: ConfChangeTransition::Auto,
            changes: Vec::from([ConfChangeSingle {
                kind: change.kind,
                node_id: change.node_id,
            }]),
            context: change.context,
        }
    }
}

saved!(numbered EntryKind);
saved!(numbered MessageKind);
saved!(numbered ConfChangeKind);
saved!(numbered ConfChangeTransition);
saved!(struct Entry { term, index, kind, data });
saved!(struct Message {
    kind, to, from, term, log_term, index, entries, commit, commit_term, vote, snapshot, reject, reject_hint, context,
    priority, request_snapshot, responses
});
saved!(struct HardState { term, vote, commit });
saved!(struct ConfState { voters, learners, voters_outgoing, learners_next, auto_leave });
saved!(struct SnapshotMetadata { conf_state, index, term });
saved!(struct Snapshot { data, metadata });
saved!(struct ConfChangeSingle { kind, node_id });
saved!(struct ConfChangeV2 { transition, changes, context });
