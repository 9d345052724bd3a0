"""The settings, outputs and status records of `quorate.raft`."""

from __future__ import annotations

import enum
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final, TypeAlias

from .._lazy import keep_first_copy
from .._pickles import own_classes, publish

if TYPE_CHECKING:
    from .._quorate import Entry, Message, Node, ReadyNode

NONE: Final = 0
"""The node ID that means no node, as in `Node.lead` while no leader is known."""

APPEND_THREAD: Final = 2**64 - 1
"""The recipient ID of a `ReadyNode`'s storage writes with asynchronous storage (etcd's ``LocalAppendThread``)."""

APPLY_THREAD: Final = 2**64 - 2
"""The recipient ID of a `ReadyNode`'s entries to apply with asynchronous storage (etcd's ``LocalApplyThread``)."""


class Role(enum.StrEnum):  # {@core raft::Role}
    """The role of a Raft node."""

    FOLLOWER = "follower"  # {@core}
    """A node that receives entries from a leader, or waits for one."""
    PRE_CANDIDATE = "pre_candidate"  # {@core}
    """A node that requests pre-votes to learn whether it could win an election."""
    CANDIDATE = "candidate"  # {@core}
    """A node that requests votes in an election."""
    LEADER = "leader"  # {@core}
    """The node that accepts proposals and replicates the log."""


class ReadOnly(enum.StrEnum):  # {@core raft::ReadOnly}
    """The method that makes reads linearizable (§6.4 of the Raft dissertation)."""

    SAFE = "safe"  # {@core}
    """The leader confirms its leadership with a quorum before it answers reads (ReadIndex)."""
    LEASE_BASED = "lease_based"  # {@core}
    """The leader relies on its lease, and asks a quorum only while it has none. Requires `Config.check_quorum`.
    Reads are linearizable only if all members use this mode, with the same `election_tick`, and tick at nearly
    the same rate.
    """


class Dialect(enum.StrEnum):  # {@core raft::wire::Dialect}
    """The variant of the Raft wire format: that of etcd or that of raft-rs.

    They differ in the last fields of a message, and in the encoding of membership changes. In memory, and when
    stored without a dialect, a membership change always uses etcd's numbers. Messages are translated when they
    are encoded and decoded, so no other code depends on the dialect.

    Both carry every field that members exchange. One that etcd or raft-rs lacks is written only if it is set,
    under a number from 1001 to 1004, which they skip.
    """

    ETCD = "etcd"
    """The format of etcd-io/raft (``raftpb``)."""
    RAFT_RS = "raft_rs"
    """The format of raft-rs (``eraftpb``). It lacks `ConfChangeKind.UPDATE_NODE`, which is sent as a change that
    raft-rs members ignore.
    """


class EntryKind(enum.StrEnum):  # {@core raft::EntryKind}
    """The type of a log entry's payload."""

    NORMAL = "normal"  # {@core}
    """A command for the state machine. A leader starts its term with an empty one."""
    CONF_CHANGE = "conf_change"  # {@core}
    """An encoded `ConfChangeV1`: a single-member change in raftpb's first format."""
    CONF_CHANGE_V2 = "conf_change_v2"  # {@core}
    """An encoded `ConfChange`: a change of any number of members."""


class MessageKind(enum.StrEnum):  # {@core raft::MessageKind}
    """The type of a Raft message. The numbers match etcd's `raftpb`."""

    HUP = "hup"  # {@core}
    """A trigger to start an election. Local only."""
    BEAT = "beat"  # {@core}
    """A trigger for the leader to send heartbeats. Local only."""
    PROP = "prop"  # {@core}
    """A proposal to append entries to the log."""
    APP = "app"  # {@core}
    """Entries from the leader (AppendEntries, §5.3 of the Raft paper)."""
    APP_RESP = "app_resp"  # {@core}
    """The response to entries or to a snapshot."""
    VOTE = "vote"  # {@core}
    """A candidate's request for a vote (RequestVote, §5.2 of the Raft paper)."""
    VOTE_RESP = "vote_resp"  # {@core}
    """The response to a vote request."""
    SNAP = "snap"  # {@core}
    """A snapshot from the leader (InstallSnapshot, §7 of the Raft paper)."""
    HEARTBEAT = "heartbeat"  # {@core}
    """A heartbeat from the leader."""
    HEARTBEAT_RESP = "heartbeat_resp"  # {@core}
    """The response to a heartbeat."""
    UNREACHABLE = "unreachable"  # {@core}
    """A report that the last message to a member could not be delivered. Local only."""
    SNAP_STATUS = "snap_status"  # {@core}
    """A report that sending a snapshot succeeded or failed. Local only."""
    CHECK_QUORUM = "check_quorum"  # {@core}
    """A trigger for the leader to check that a quorum is still active. Local only."""
    TRANSFER_LEADER = "transfer_leader"
    """A request to transfer leadership to the message's sender."""
    TIMEOUT_NOW = "timeout_now"  # {@core}
    """The leader's instruction to start an election immediately, for a leadership transfer."""
    READ_INDEX = "read_index"  # {@core}
    """A request for the index of a linearizable read."""
    READ_INDEX_RESP = "read_index_resp"  # {@core}
    """The leader's response with the index of a linearizable read."""
    PRE_VOTE = "pre_vote"  # {@core}
    """A pre-vote request: would the recipient grant its vote? (§9.6 of the Raft dissertation.)"""
    PRE_VOTE_RESP = "pre_vote_resp"  # {@core}
    """The response to a pre-vote request."""
    STORAGE_APPEND = "storage_append"  # {@core}
    """A write for the append thread to make durable. Local only."""
    STORAGE_APPEND_RESP = "storage_append_resp"  # {@core}
    """The append thread's report that a write is durable. Local only."""
    STORAGE_APPLY = "storage_apply"  # {@core}
    """Committed entries for the apply thread. Local only."""
    STORAGE_APPLY_RESP = "storage_apply_resp"  # {@core}
    """The apply thread's report that entries are applied. Local only."""
    FORGET_LEADER = "forget_leader"  # {@core}
    """An instruction to a follower to forget its leader."""


class ConfChangeKind(enum.StrEnum):  # {@core raft::ConfChangeKind}
    """The operation that a membership change performs on one node."""

    ADD_NODE = "add_node"  # {@core}
    """Addition of a voter, or promotion of a learner."""
    REMOVE_NODE = "remove_node"  # {@core}
    """Removal of a member."""
    UPDATE_NODE = "update_node"  # {@core}
    """An update of application data about a member. The membership does not change."""
    ADD_LEARNER_NODE = "add_learner_node"  # {@core}
    """Addition of a learner, or demotion of a voter."""


class ConfChangeTransition(enum.StrEnum):  # {@core raft::ConfChangeTransition}
    """The way in which a membership change uses joint consensus."""

    AUTO = "auto"  # {@core}
    """Joint consensus only if there is more than one change. The joint configuration is left automatically."""
    JOINT_IMPLICIT = "joint_implicit"  # {@core}
    """Joint consensus always. The joint configuration is left automatically."""
    JOINT_EXPLICIT = "joint_explicit"
    """Joint consensus always. The application leaves the joint configuration by proposing `ConfChange.leave_joint`."""


class ProgressState(enum.StrEnum):  # {@core raft::ProgressState}
    """The mode in which a leader replicates to a member."""

    PROBE = "probe"  # {@core}
    """One append at a time, until the leader finds the last index at which the logs match."""
    REPLICATE = "replicate"  # {@core}
    """Pipelined appends, up to the in-flight limits."""
    SNAPSHOT = "snapshot"  # {@core}
    """No appends, because a snapshot is in flight."""


class VoteResult(enum.StrEnum):  # {@core raft::quorum::VoteResult}
    """The result of a vote so far."""

    PENDING = "pending"  # {@core}
    """Undecided: the result depends on outstanding votes."""
    LOST = "lost"  # {@core}
    """A quorum can no longer agree."""
    WON = "won"  # {@core}
    """A quorum agreed."""


def _set(value: object, **fields: Any) -> None:
    """Sets fields of a frozen dataclass during its initialization."""
    for name, new in fields.items():
        object.__setattr__(value, name, new)


# ---- persistent state


@dataclass(frozen=True, slots=True)
class EntryId:  # {@core raft::EntryId}
    """The term and index that identify a log entry."""

    term: int  # {@core}
    """The entry's term."""
    index: int  # {@core}
    """The entry's log index."""


@dataclass(frozen=True, slots=True)
class HardState:  # {@members raft::HardState}
    """The term, vote and commit index, which must be durable before any message that depends on them is sent.

    >>> from quorate.raft import HardState
    >>> HardState.decode(HardState(term=3, vote=1, commit=7).encode())
    HardState(term=3, vote=1, commit=7)
    """

    term: int = 0  # {@core}
    """The latest term that the node has seen."""
    vote: int = NONE  # {@core}
    """The ID of the node that received this node's vote in that term, or 0."""
    commit: int = 0  # {@core}
    """The highest log index known to be committed."""

    def encode(self) -> bytes:
        """Returns the ``raftpb`` encoding, for storage."""
        from .. import _quorate

        return _quorate.encode_hard_state(self)

    @staticmethod
    def decode(data: bytes | bytearray | memoryview) -> HardState:
        """Decodes the bytes that `encode` returns. Raises `WireError` if they are malformed."""
        from .. import _quorate

        return _quorate.decode_hard_state(data)


@dataclass(frozen=True, slots=True)
class ConfState:  # {@core raft::ConfState} Any sequences of node IDs are stored as tuples.
    """The membership of a Raft group, in the form that snapshots store. Any sequences of node IDs are stored as
    tuples.
    """

    voters: Sequence[int] = ()  # {@core}
    """The voters; in a joint configuration, those of the incoming half."""
    learners: Sequence[int] = ()  # {@core}
    """The learners: members that receive the log but do not vote."""
    voters_outgoing: Sequence[int] = ()  # {@core}
    """The voters of the outgoing half of a joint configuration."""
    learners_next: Sequence[int] = ()  # {@core}
    """The voters of the outgoing half that become learners when the joint configuration is left."""
    auto_leave: bool = False  # {@core}
    """Whether the leader leaves the joint configuration automatically."""

    def __post_init__(self) -> None:
        _set(
            self,
            voters=tuple(self.voters),
            learners=tuple(self.learners),
            voters_outgoing=tuple(self.voters_outgoing),
            learners_next=tuple(self.learners_next),
        )


@dataclass(frozen=True, slots=True)
class Snapshot:  # {@core raft::Snapshot}
    """A copy of the state machine's state, which replaces the log entries that produced it."""

    index: int
    """The index of the last entry that the snapshot covers."""
    term: int
    """The term of the last entry that the snapshot covers."""
    conf_state: ConfState
    """The membership as of that entry."""
    data: bytes = b""  # {@core}
    """The serialized state, in a format that the application defines."""

    def encode(self) -> bytes:
        """Returns the ``raftpb`` encoding, for storage."""
        from .. import _quorate

        return _quorate.encode_snapshot(self)

    @staticmethod
    def decode(data: bytes | bytearray | memoryview) -> Snapshot:
        """Decodes the bytes that `encode` returns. Raises `WireError` if they are malformed."""
        from .. import _quorate

        return _quorate.decode_snapshot(data)


@dataclass(frozen=True, slots=True)
class Stored:  # {@members raft::Stored}
    """The persistent state that a Raft node starts from.

    - `Stored.group`: for the initial members of a new group.
    - ``Stored()``, which is empty: for a member that is added later. It waits for a snapshot that lists it as a member.
      If the leader has none, it requests one with `Fetch`.
    - The persisted state: for any member that restarts.

    A group may also start without a snapshot, as with etcd's ``Bootstrap``: ``Stored(conf_state=ConfState(voters))``. A
    member that is added later must then be given the same `conf_state`. An empty one refuses the log with
    `InvalidMessage`.
    """

    hard_state: HardState = HardState()  # {@core}
    """The last persisted hard state. Its commit index may lag. A commit index beyond the last entry is rejected,
    because it means that entries were lost.
    """
    conf_state: ConfState = ConfState()  # {@core}
    """The membership as of `applied`. Leave it empty to use the snapshot's."""
    snapshot: Snapshot | None = None
    """The last snapshot, or `None` if there is none."""
    entries: Sequence[Entry] = ()  # {@core}
    """The durable entries, in order. Those that the snapshot covers are ignored."""
    applied: int = 0  # {@core}
    """The index of the last entry that a durable state machine has applied. Leave it 0 if the state machine starts
    from the snapshot.
    """

    def __post_init__(self) -> None:
        _set(self, entries=tuple(self.entries))

    @classmethod
    def group(cls, voters: Iterable[int]) -> Stored:
        """Returns the initial state for each member of a new group with these voters.

        It has a snapshot of the empty state machine at index 1 and term 1, which lists the voters. The first leader is
        elected in term 2, its empty entry has index 2, and the first command has index 3.

        >>> from quorate.raft import Stored
        >>> Stored.group([1, 2, 3]).snapshot.index
        1
        """
        snapshot = Snapshot(1, 1, ConfState(tuple(voters)))
        return cls(HardState(term=1, commit=1), snapshot.conf_state, snapshot, applied=1)

    @classmethod
    def of_snapshot(cls, snapshot: Snapshot) -> Stored:
        """Returns a state with an applied snapshot and no entries after it."""
        return cls(conf_state=snapshot.conf_state, snapshot=snapshot, applied=snapshot.index)


# ---- inputs


@dataclass(frozen=True, slots=True, kw_only=True)
class Config:  # {@members raft::Config}
    """The settings of a Raft `Node`, which raises `ConfigError` if one is invalid."""

    id: int  # {@core}
    """The node ID. Must not be 0, or one of the two reserved thread IDs, 2^64 - 1 and 2^64 - 2."""
    seed: int  # {@core} From 0 to 2**64 - 1.
    """The seed for randomized election timeouts. Should differ between the nodes of a group. From 0 to 2**64 - 1."""
    election_tick: int = 10  # {@core}
    """The minimum number of ticks without a message from the leader before a follower starts an election. The actual
    timeout is random, from `election_tick` to just under twice that. Must be greater than `heartbeat_tick`.
    Default 10.
    """
    heartbeat_tick: int = 1  # {@core}
    """The number of ticks between heartbeats. Default 1."""
    pre_vote: bool = False  # {@core}
    """Whether to run a pre-vote before each election, so that a partitioned node does not disrupt the group when it
    rejoins (§9.6 of the Raft dissertation). Default off.
    """
    check_quorum: bool = False  # {@core}
    """Whether a leader steps down after an election timeout without contact to a quorum, and followers ignore
    candidates while their leader is active (§6.2 of the Raft dissertation). Default off.
    """
    read_only: ReadOnly = ReadOnly.SAFE  # {@core}
    """The method that makes reads linearizable. Default `ReadOnly.SAFE`."""
    disable_proposal_forwarding: bool = False  # {@core}
    """Whether followers reject proposals instead of forwarding them to the leader. Default off."""
    disable_conf_change_validation: bool = False  # {@core}
    """Whether to skip the checks on proposed membership changes. The application must then validate them. Default
    off.
    """
    step_down_on_removal: bool = False  # {@core}
    """Whether a leader steps down as soon as it is removed or demoted to learner. Default off: a removed leader
    steps down after `election_tick` ticks, and a demoted one leads until another is elected.
    """
    max_size_per_msg: int = 1 << 20  # {@core}
    """The maximum size of the entries in one append message, in bytes. At least one entry is always sent, so 0 means
    one entry per message. Default 1 MiB.
    """
    max_inflight_msgs: int = 256  # {@core}
    """The maximum number of unacknowledged append messages per member. At least 1. Default 256."""
    max_inflight_bytes: int = 0  # {@core}
    """The maximum size of the unacknowledged entries per member, in bytes: 0 for no limit, otherwise at least
    `max_size_per_msg`. Default 0.
    """
    max_uncommitted_size: int = 0  # {@core}
    """The maximum size of the commands that a leader has accepted and not yet applied, in bytes. Further proposals
    are dropped. Default 0, for no limit.
    """
    max_committed_size: int = 0  # {@core}
    """The maximum size of the entries that were emitted for applying and are not yet reported as applied, in bytes.
    Default 0, which means `max_size_per_msg`.
    """
    coalesce_appends: bool = True  # {@core}
    """Whether the entries that are appended between two polls share one message per member, and the reads one round
    of heartbeats. Default on. When off, each has its own, as in etcd.
    """
    priority: int = 0  # {@core}
    """The election priority. A voter rejects a candidate whose priority is lower than its own, if their logs are
    equal. This is only a preference: other voters can outweigh it, and a leader does not yield to a higher
    priority. To choose the leader, transfer leadership. A raft-rs extension. Default 0.
    """
    commit_by_vote: bool = False  # {@core}
    """Whether vote messages carry the commit index, so that a new leader learns it sooner. A raft-rs extension.
    Default off.
    """
    group_commit: bool = False  # {@core}
    """Whether an entry commits only once voters of two commit groups have it. A raft-rs extension. Default off."""
    trace: bool = False  # {@core}
    """Whether to emit `Trace` events. Default off."""


@dataclass(frozen=True, slots=True)
class ConfChangeSingle:  # {@core raft::ConfChangeSingle}
    """The operation on one node within a membership change."""

    kind: ConfChangeKind  # {@core}
    """The operation to perform."""
    node_id: int  # {@core}
    """The ID of the affected node."""

    def __post_init__(self) -> None:
        _set(self, kind=ConfChangeKind(self.kind))


@dataclass(frozen=True, slots=True)
class ConfChange:  # {@members raft::ConfChangeV2}
    """A change of any number of members (etcd's ``ConfChangeV2``). An empty change leaves a joint configuration.

    Chain the methods to build one. A change with more than one operation uses joint consensus.

    >>> from quorate.raft import ConfChange
    >>> change = ConfChange().add_node(4).remove_node(1)
    >>> [(str(single.kind), single.node_id) for single in change.changes]
    [('add_node', 4), ('remove_node', 1)]
    >>> ConfChange.decode(change.encode()) == change
    True
    """

    changes: Sequence[ConfChangeSingle] = ()  # {@core} Any sequence is stored as a tuple.
    """The operations on individual nodes. Any sequence is stored as a tuple."""
    transition: ConfChangeTransition = ConfChangeTransition.AUTO  # {@core}
    """The way in which the change uses joint consensus."""
    context: bytes = b""  # {@core}
    """Opaque application data, delivered with the change when it is applied."""

    def __post_init__(self) -> None:
        _set(self, changes=tuple(self.changes), transition=ConfChangeTransition(self.transition))

    @classmethod
    def leave_joint(cls) -> ConfChange:
        """Returns the empty change, which leaves a joint configuration."""
        return cls()

    def add_node(self, node_id: int) -> ConfChange:
        """Returns a copy that also adds `node_id` as a voter, or promotes it."""
        return self._with_operation(ConfChangeKind.ADD_NODE, node_id)

    def add_learner_node(self, node_id: int) -> ConfChange:
        """Returns a copy that also adds `node_id` as a learner, or demotes it."""
        return self._with_operation(ConfChangeKind.ADD_LEARNER_NODE, node_id)

    def remove_node(self, node_id: int) -> ConfChange:
        """Returns a copy that also removes `node_id` from the group."""
        return self._with_operation(ConfChangeKind.REMOVE_NODE, node_id)

    def update_node(self, node_id: int) -> ConfChange:
        """Returns a copy that also updates application data about `node_id`, without changing its membership."""
        return self._with_operation(ConfChangeKind.UPDATE_NODE, node_id)

    def _with_operation(self, kind: ConfChangeKind, node_id: int) -> ConfChange:
        return ConfChange((*self.changes, ConfChangeSingle(kind, node_id)), self.transition, self.context)

    def encode(self) -> bytes:
        """Returns the ``raftpb`` encoding, as stored in a log entry."""
        from .. import _quorate

        return _quorate.encode_conf_change(self)

    @staticmethod
    def decode(data: bytes | bytearray | memoryview) -> ConfChange:
        """Decodes the bytes that `encode` returns. Raises `WireError` if they are malformed."""
        from .. import _quorate

        return _quorate.decode_conf_change(data)


@dataclass(frozen=True, slots=True)
class ConfChangeV1:  # {@members raft::ConfChange}
    """A single-member change in raftpb's first format, as stored in an entry of kind ``conf_change``.

    A `Node` writes `ConfChange`. Use this class to exchange entries with other Raft implementations.

    >>> from quorate.raft import ConfChangeV1, Entry
    >>> old = ConfChangeV1("add_node", 4, context=b"10.0.0.4")
    >>> ConfChangeV1.decode(old.encode()) == old
    True
    >>> Entry(1, 2, "conf_change", old.encode()).conf_change() == old.v2()
    True
    """

    kind: ConfChangeKind  # {@core}
    """The operation to perform."""
    node_id: int  # {@core}
    """The ID of the affected node."""
    context: bytes = b""  # {@core}
    """Opaque application data, delivered with the change when it is applied."""
    id: int = 0  # {@core}
    """An ID for the change, chosen by the application."""

    def __post_init__(self) -> None:
        _set(self, kind=ConfChangeKind(self.kind))

    def v2(self) -> ConfChange:
        """Returns the equivalent `ConfChange`, which has no `id`."""
        return ConfChange((ConfChangeSingle(self.kind, self.node_id),), context=self.context)

    def encode(self) -> bytes:
        """Returns the ``raftpb`` encoding, as stored in a log entry."""
        from .. import _quorate

        return _quorate.encode_conf_change_v1(self)

    @staticmethod
    def decode(data: bytes | bytearray | memoryview) -> ConfChangeV1:
        """Decodes the bytes that `encode` returns. Raises `WireError` if they are malformed."""
        from .. import _quorate

        return _quorate.decode_conf_change_v1(data)


# ---- outputs


@dataclass(frozen=True, slots=True)
class Proposed:
    """The proposal was appended to this leader's log.

    It is committed if the entry later applied at `index` has this `term`, and lost otherwise.
    """

    index: int
    """The entry's log index; for a batch, that of the last entry."""
    term: int
    """The entry's term."""


@dataclass(frozen=True, slots=True)
class Forwarded:  # {@core raft::Proposed::Forwarded}
    """The proposal was forwarded to the leader with this ID. The leader does not report the outcome."""

    lead: int
    """The leader's ID."""


@dataclass(frozen=True, slots=True)
class Send:  # {@core raft::Output::Send}
    """A message to send to the member `Message.to`. It may be lost, delayed, duplicated or reordered."""

    message: Message
    """The message to send."""


@dataclass(frozen=True, slots=True)
class Persist:  # {@core raft::Output::Persist}
    """A write to make durable, in ticket order; then call `Node.persisted`. Write the snapshot first (it replaces
    the whole log), then the entries (they replace all stored entries from the first one's index on), then the
    hard state.
    """

    ticket: int  # {@core}
    """The ticket to pass to `persisted` when the write is durable."""
    hard_state: HardState | None  # {@core}
    """The hard state, if it changed."""
    snapshot: Snapshot | None  # {@core}
    """A snapshot from the leader, or the empty one of `Stored.group`. Load it into the state machine before
    `Node.persisted`.
    """
    entries: Sequence[Entry]  # {@core}
    """The entries to write, with consecutive indexes."""
    must_sync: bool  # {@core}
    """Whether the write must be synced to disk. False if only the commit index changed, and it covers no new
    membership change.
    """


@dataclass(frozen=True, slots=True)
class Apply:  # {@core raft::Output::Apply}
    """Committed entries to apply to the state machine; then call `Node.applied`. Before that call, pass each
    membership change (`Entry.conf_change`) to `Node.apply_conf_change`.
    """

    entries: Sequence[Entry]
    """The entries, with consecutive indexes; at least one. Pass the index of the last to `Node.applied`."""


@dataclass(frozen=True, slots=True)
class ReadReady:  # {@core raft::Output::ReadReady}
    """A read that may be served now or at any later time. It is linearizable; with a lease, that guarantee depends
    on clock rates.
    """

    index: int  # {@core}
    """The read index: the entry that the read had to wait for. It is already applied."""
    context: bytes  # {@core}
    """The context that was passed to `read_index`."""


@dataclass(frozen=True, slots=True)
class ReadLost:  # {@core raft::Output::ReadLost}
    """A read that failed because the leader changed or did not respond in time. Retry it."""

    context: bytes  # {@core}
    """The context that was passed to `read_index`."""


@dataclass(frozen=True, slots=True)
class RoleChanged:  # {@core raft::Output::RoleChanged}
    """A change of the node's role or of its leader."""

    role: Role  # {@core}
    """The node's new role."""
    lead: int  # {@core}
    """The leader's ID, or `NONE` (0) if no leader is known."""
    term: int  # {@core}
    """The current term."""


@dataclass(frozen=True, slots=True)
class Fetch:  # {@core raft::Output::Fetch}
    """A request for compacted entries: a member needs entries that are no longer in memory, and no suitable snapshot
    is known. Pass them to `Node.entries_fetched`, or take a snapshot and call `Node.snapshot_taken`. If there is
    no entry at `previous`, only a snapshot helps: the member is new, or has requested one.
    """

    to: int  # {@core}
    """The ID of the member that needs the entries."""
    previous: int  # {@core}
    """The index of the entry before the first missing one. Fetch it too, because its term is needed."""
    end: int  # {@core}
    """The end of the range to fetch, exclusive: the first index that is still in memory."""


@dataclass(frozen=True, slots=True)
class Trace:  # {@members raft::Output::Trace}
    """A diagnostic event that explains a decision. Emitted only with `Config.trace`.

    >>> from quorate.raft import Config, Node, Stored, Trace
    >>> node = Node(Config(id=1, seed=7, trace=True), Stored.group([1, 2]), group_id=7)
    >>> node.campaign()
    >>> for output in node.drain():
    ...     match output:
    ...         case Trace("vote_requested", {"to": to, "term": term}):
    ...             print(to, term)
    2 7000000002
    """

    kind: str
    """The event's name in snake case, such as ``became_leader`` or ``vote_refused``."""
    fields: Mapping[str, Any]
    """The event's details, by name."""


@dataclass(frozen=True, slots=True)
class SoftState:  # {@core raft::SoftState}
    """A node's role and the leader that it knows of. This state is not persisted."""

    lead: int  # {@core}
    """The leader's ID, or `NONE` (0) if no leader is known."""
    role: Role  # {@core}
    """The node's role."""


@dataclass(frozen=True, slots=True)
class ReadState:  # {@core raft::ReadState}
    """A confirmed read, which may be served as soon as `index` is applied."""

    index: int  # {@core}
    """The leader's commit index when it handled the read."""
    context: bytes  # {@core}
    """The context that was passed to `read_index`."""


@dataclass(frozen=True, slots=True)
class Ready:  # {@core raft::Ready}
    """A batch of work for the driver, like etcd's `Ready`. Process it in this order: write the snapshot, the entries
    and then the hard state; send the messages; apply the committed entries.

    With asynchronous storage, only send the messages: those for the append and apply threads carry the writes and
    the entries to apply.
    """

    soft_state: SoftState | None  # {@core}
    """The node's role and leader, if either changed."""
    hard_state: HardState | None  # {@core}
    """The hard state to write before the messages are sent, if it changed."""
    read_states: Sequence[ReadState]  # {@core}
    """The confirmed reads. Each may be served once its index is applied."""
    entries: Sequence[Entry]  # {@core}
    """The entries to write to the log."""
    snapshot: Snapshot | None  # {@core}
    """A snapshot to write. It replaces all stored entries."""
    committed_entries: Sequence[Entry]  # {@core}
    """The committed entries to apply to the state machine."""
    messages: Sequence[Message]  # {@core}
    """The messages to send. With asynchronous storage, some are addressed to the append and apply threads."""
    must_sync: bool  # {@core}
    """Whether the write must be synced to disk before the messages are sent."""


ProposalResult: TypeAlias = Proposed | Forwarded
"""The result of a proposal, for annotations."""

Output: TypeAlias = Send | Persist | Apply | ReadReady | ReadLost | RoleChanged | Fetch | Trace
"""Any output of a `Node`, for annotations."""


# ---- status


@dataclass(frozen=True, slots=True)
class LogSummary:  # {@core raft::LogSummary}
    """The durable, committed and applied positions of a Raft log."""

    committed: int  # {@core}
    """The index of the last committed entry."""
    applied: int  # {@core}
    """The index of the last applied entry."""
    applying: int  # {@core}
    """The index of the last entry that was emitted for applying."""
    stable_end: int  # {@core}
    """The index after the last durable entry."""
    persisting_end: int  # {@core}
    """The index after the last entry that was emitted for persisting."""
    unstable: int  # {@core}
    """The number of entries that are not yet durable."""


@dataclass(frozen=True, slots=True)
class Progress:  # {@core raft::Progress}
    """The leader's view of replication to one member."""

    matched: int  # {@core}
    """The highest index that the member is known to have (`matchIndex`). It is below `next`."""
    next: int  # {@core}
    """The index of the next entry to send (`nextIndex`)."""
    state: ProgressState  # {@core}
    """The replication mode."""
    pending_snapshot: int
    """The index of the snapshot in flight to the member, or 0."""
    recent_active: bool  # {@core}
    """Whether the member has responded since the last quorum check."""
    paused: bool
    """Whether appends to the member are paused until it replies."""
    inflight: int
    """The number of unacknowledged append messages."""
    is_learner: bool  # {@core}
    """Whether the member is a learner, which does not vote."""
    commit_group: int  # {@core}
    """The member's group for group commit, or 0 for none."""


@dataclass(frozen=True, slots=True)
class Status:  # {@core raft::Status}
    """The status of a Raft node, for monitoring and tests."""

    id: int  # {@core}
    """The node ID."""
    role: Role  # {@core}
    """The node's role."""
    lead: int  # {@core}
    """The leader's ID, or `NONE` (0) if no leader is known."""
    hard_state: HardState  # {@core}
    """The current term, vote and commit index, which may not be durable yet."""
    log: LogSummary  # {@core}
    """The log's durable, committed and applied positions."""
    first_index: int  # {@core}
    """The index of the first entry that is still in memory."""
    last: EntryId  # {@core}
    """The term and index of the last log entry."""
    conf_state: ConfState
    """The current membership."""
    progress: Mapping[int, Progress] = field(hash=False)  # {@core}
    """The replication progress of each member. Empty unless this node is the leader."""
    votes: Mapping[int, bool] = field(hash=False)  # {@core}
    """The votes received so far in the current election: each voter's ID, and whether it granted the vote."""
    transferee: int  # {@core}
    """The target of the leadership transfer in progress, or `NONE` (0)."""
    election_elapsed: int  # {@core}
    """The ticks since the last message from the leader or, on a leader, since the last quorum check."""
    election_timeout: int  # {@core}
    """The current randomized election timeout, in ticks."""
    fenced: str | None  # {@core}
    """The error message if the node is fenced and rejects all input."""


def again(class_: type[Node | ReadyNode], state: bytes) -> Node | ReadyNode:
    """Restores a pickled node. Existing pickles refer to this function by name."""
    return class_.from_state(state)


publish("quorate.raft", own_classes(globals()))

keep_first_copy(__name__)
