"""The settings, views and events of `quorate.sim`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, Literal, NotRequired, TypeAlias, TypedDict

from .._lazy import keep_first_copy
from .._pickles import own_classes, publish, set_state
from .sentinel import Status

if TYPE_CHECKING:
    from .._quorate import World

MILLISECOND: Final = 1_000
"""One millisecond in microseconds, the time unit of a `World`."""

SECOND: Final = 1_000_000
"""One second in microseconds, the time unit of a `World`."""

Duration: TypeAlias = int | str
"""A duration: microseconds, or text with a unit (``"10ms"``, ``"2s"``, ``"30us"``)."""

Share: TypeAlias = float | str
"""A fraction: a number from 0 to 1, or text with a unit (``"5%"``, ``"300ppm"``)."""


class Settings(TypedDict, total=False):
    """The settings of a world of kind ``raft``, as keyword arguments of `World`."""

    seed: int
    """The seed of all randomness in the run. Default 1."""
    nodes: int
    """The initial number of members, from 1 to 9. Default 5."""
    spares: int
    """The number of additional machines that run but are not members yet. Default 0."""
    tick: Duration
    """The time between two ticks of a machine's clock. Default 10 ms."""
    election_ticks: int
    """The election timeout in ticks. The actual timeout is random, from this value to twice this value minus one.
    Default 15.
    """
    heartbeat_ticks: int
    """The number of ticks between heartbeats. Default 5."""
    timers: bool
    """Whether election timers run. If not, a node starts an election only on a ``timeout`` action. Default true."""
    prevote: bool
    """Whether a node runs a pre-vote before it starts an election. Default false."""
    check_quorum: bool
    """Whether a leader steps down without a quorum, and a follower with a leader ignores candidates. Default false."""
    step_down_on_removal: bool
    """Whether a leader that is removed from the group steps down at once. Default false."""
    forwarding: bool
    """Whether followers forward proposals to the leader instead of refusing them. Default true."""
    reads: Literal["index", "lease", "log", "local"]
    """The method that serves reads. Default ``index``; ``lease`` needs `check_quorum`, and ``local`` is not linearizable."""
    max_message_size: int
    """The maximum size of the entries in one message, in bytes. Default 1 MiB."""
    max_inflight: int
    """The maximum number of unacknowledged append messages to one member. Default 256."""
    snapshot_every: int
    """The number of applied entries between two snapshots. Default 0: no automatic snapshots."""
    snapshot_keep: int
    """The number of entries before its snapshot that a node keeps in its log. Default 2."""
    latency: Duration
    """The minimum time for a message to arrive. Default 5 ms."""
    jitter: Duration
    """The maximum random delay that is added to a message's latency. Default 10 ms."""
    loss: Share
    """The share of messages that are lost. Default 0."""
    duplicates: Share
    """The share of messages that arrive twice. Default 0."""
    reordering: Share
    """The share of messages that are delayed so that others overtake them. Default 0."""
    reordering_delay: Duration
    """The maximum extra delay of a reordered message. Default 100 ms."""
    wire: bool
    """Whether each message is encoded to the wire format and decoded again. Default false."""
    disk: Duration
    """The minimum time for a disk write to become durable. Default 1 ms."""
    disk_jitter: Duration
    """The maximum random delay that is added to a disk write. Default 0."""
    torn_writes: bool
    """Whether a crash may keep any prefix of the writes in flight. If not, it loses all of them. Default true."""
    clients: int
    """The number of clients that continuously issue puts, appends and gets on their own. Default 0."""
    keys: int
    """The number of keys that the clients share. Default 2."""
    think: Duration
    """The maximum time that a client waits between two operations. Default 50 ms."""
    client_timeout: Duration
    """The time that a client waits for a reply. Default 300 ms."""
    retries: int
    """The number of times that a client retries, on another machine, before it gives up. Default 3."""
    sessions: bool
    """Whether the state machine uses client sessions to detect repeated requests. Default true."""
    driver: Literal["prompt", "worst"]
    """Whether machines handle outputs at once, or delay and lose all that a Raft driver may. Default ``prompt``."""


@dataclass(frozen=True, slots=True)
class Moment:  # {@core quorate_simulator::Moment}
    """A point in a run: a time, a number of events and a number of actions. Several moments may have the same time."""

    at: int  # {@core}
    """The time, in microseconds since the world began."""
    events: int  # {@core}
    """The number of events processed."""
    actions: int  # {@core}
    """The number of actions applied."""


@dataclass(frozen=True, slots=True)
class Failure:  # {@core quorate_simulator::Failure}
    """A failed step or expectation of a script."""

    line: int  # {@core}
    """The line number in the script, or 0 for a failure of the run as a whole."""
    text: str  # {@core}
    """A message that gives the expected and the actual result."""


@dataclass(frozen=True, slots=True)
class Report:  # {@core quorate_simulator::Report} `str(report)` has one line for each failure, and a summary.
    """The result of running a script. `str(report)` has one line for each failure, and a summary."""

    ok: bool
    """Whether every expectation held, and no invariant was violated except those that the script expects."""
    failures: Sequence[Failure]  # {@core}
    """The steps and expectations that failed."""
    expectations: int  # {@core}
    """The number of expectations that were checked."""
    hashes: Sequence[tuple[int, str]]  # {@core}
    """The line number and the actual state hash for each `hash` line."""
    hash: str  # {@core} It has 16 hexadecimal digits.
    """The state hash at the end. It has 16 hexadecimal digits."""
    at: int  # {@core}
    """The time at the end, in microseconds."""
    events: int  # {@core}
    """The number of events processed by the end."""
    _text: str = field(default="", repr=False, compare=False)
    notice: str | None = field(default=None, compare=False)  # {@core}
    """A sentence about a script of an earlier release: that its failures may come from a change of the simulator, or
    that its end cannot be compared with the saved one.
    """

    def __str__(self) -> str:
        return self._text


Report.__setstate__ = set_state  # type: ignore[attr-defined]


# ---- views

Link = TypedDict("Link", {"from": str, "to": str})
Link.__doc__ = """A one-way link between two addresses, such as the machine ``"1"`` or the client ``"c1"``."""

RuleView = TypedDict("RuleView", {"rule": str, "kind": str | None, "from": str, "to": str})
RuleView.__doc__ = """A rule (``"hold"``, ``"drop"``, ``"delay 50ms"``) for one or all kinds of message on a link."""

InFlight = TypedDict(
    "InFlight",
    {
        "id": int,
        "kind": str,
        "from": str,
        "to": str,
        "sent": int,
        "arrives": int,
        "held": bool,
        "text": str,
        "raft": NotRequired["RaftMessageView"],
        "command": NotRequired[list[str]],
        "epoch": NotRequired[int],
        "failed": NotRequired[int],
        "streamed": NotRequired[str],
        "op": NotRequired[str],
        "reply": NotRequired[list[str]],
        "error": NotRequired[str],
    },
)
InFlight.__doc__ = """A message in flight. Actions refer to it by its `id`, as in ``"drop #17"``.

A message between Raft members has `raft`. A Redis command has `command`: up to 100 words, each cut after 100 bytes.
A message on the cluster bus has its sender's `epoch`.
"""


class Slow(TypedDict):  # {@core quorate_simulator::Slow}
    """A slowdown of all messages from and to one address."""

    address: str  # {@core}
    """The slow machine or client."""
    by: int  # {@core}
    """The extra delay of each message, in microseconds."""


class Operation(TypedDict):  # {@core quorate_simulator::Operation}
    """One operation of a client."""

    client: int  # {@core}
    """The client's number."""
    serial: int  # {@core}
    """The sequence number among the client's operations, starting at 1."""
    op: str
    """The requested operation: ``"x=1"`` is a put, ``"x+=1"`` an append, and ``"x?"`` a get."""
    asked: int  # {@core}
    """The time at which it started, in microseconds."""
    ended: int | None  # {@core}
    """The time at which it ended, in microseconds, if it has."""
    fate: Literal["pending", "ok", "refused", "unknown"]  # {@core}
    """The outcome."""
    answer: str | None
    """The operation's result, if the client received one."""


class Details(TypedDict, total=False):  # {@core quorate_simulator::Details}
    """The facts of a `told` or a `learned` event. Those that the event does not have are left out when it is
    serialized. A sentinel's events have none: their text is the payload that Redis defines.
    """

    peer: int  # {@core}
    """The machine that it is about: the other side of a vote, a suspect, or the server that has replied."""
    informant: int  # {@core}
    """The machine that has reported the failure of `peer`."""
    target: int  # {@core}
    """The machine that a redirect or a correction names."""
    client: int  # {@core}
    """The client whose lease has ended."""
    term: int  # {@core}
    """The term or epoch of an election, or the term that the leader has at `index`."""
    index: int  # {@core}
    """The index of the entry at which two logs differ."""
    own_term: int  # {@core}
    """The term of its own entry at `index`, if it has one."""
    reason: str  # {@core}
    """The code of a refusal, such as `log_behind` or `MOVED`."""
    count: int  # {@core}
    """The number of votes, slots or writes."""
    rank: int  # {@core}
    """The number of replicas that have more of the data."""
    delay_ms: int  # {@core}
    """The time until a planned election."""
    slot: int  # {@core}
    """The slot that a redirect names."""
    token: int  # {@core}
    """The fencing token of a lock or an election."""
    revision: int  # {@core}
    """The revision that a watch has reached."""
    worker: int  # {@core}
    """The worker number that a client has claimed."""


class _ActivityKind(TypedDict):
    kind: Literal["idle", "waits", "stands", "holds", "claims", "worker", "watches", "proxy"]
    """It waits for the lock, stands for election, holds either, claims or has a worker number, watches, or is a proxy."""


class Activity(_ActivityKind, total=False):
    """What a simulated client of etcd does beside reading and writing. `kind` determines the other field."""

    token: int
    """The fencing token, for ``holds``."""
    worker: int
    """The worker number, for ``worker``."""
    revision: int | None
    """The revision of the last event that it has received, for ``watches``."""
    watches: int
    """The number of watches that it serves, for ``proxy``."""


class ClientView(TypedDict):  # {@core quorate_simulator::ClientView}
    """The state of a simulated client."""

    client: int  # {@core}
    """The client's number, starting at 1."""
    busy: bool  # {@core}
    """Whether the client starts operations on its own."""
    target: int  # {@core}
    """The machine that the client is using, or used last."""
    attempts: int  # {@core}
    """The number of attempts for the pending operation, or 0 if there is none."""
    last: Operation | None  # {@core}
    """The client's last operation, with its outcome."""
    process: Literal["awake", "asleep", "dead"]  # {@core}
    """The state of its process: `awake`, `asleep` or `dead`."""
    activity: Activity  # {@core}
    """What it does beside reading and writing. A client that sleeps still believes this."""
    doing: str  # {@core}
    """A description of its process and its activity, such as `holds 11`, `waits for the lock` or `told up to 17`.
    Empty for a client that only reads and writes.
    """


class Violation(TypedDict):  # {@core quorate_simulator::Violation}
    """A violation of an invariant, with the evidence for it."""

    invariant: str
    """The name of the violated invariant, such as ``election-safety`` or ``linearizability``."""
    nodes: list[int]  # {@core}
    """The numbers of the nodes involved."""
    term: int  # {@core}
    """The term or epoch involved, or 0."""
    index: int  # {@core}
    """The Raft log index involved, or 0."""
    text: str  # {@core}
    """A description of the violation."""


class EntryView(TypedDict):  # {@core quorate_simulator::EntryView}
    """An entry of a Raft log."""

    index: int  # {@core}
    """The entry's log index."""
    term: int  # {@core}
    """The term in which the entry was created."""
    kind: Literal["normal", "conf-change"]  # {@core}
    """The kind of entry: `normal` or `conf-change`."""
    text: str  # {@core}
    """A description of the contents: `c1#2 x=1`, `+4 -1`, or `-` for an empty entry."""
    command: str  # {@core}
    """Its command or change without the client's ID, such as `x=1` or `+4 -1`. It is empty for an empty entry."""


class RaftMessageView(TypedDict):  # {@core quorate_simulator::RaftMessageView}
    """A message between two Raft members. A number that its kind does not use is 0."""

    term: int  # {@core}
    """The sender's term."""
    index: int  # {@core}
    """The index of the entry before the appended ones, of a candidate's or a snapshot's last entry, or of the entry
    that a reply is about.
    """
    log_term: int  # {@core}
    """The term of that entry, in a request."""
    commit: int  # {@core}
    """The leader's commit index."""
    reject: bool  # {@core}
    """Whether a reply refuses the vote or the entries."""
    entries: list[EntryView]  # {@core}
    """The entries that it carries."""


class VoteView(TypedDict):  # {@core quorate_simulator::VoteView}
    """A response to a candidate's vote request."""

    voter: int  # {@core}
    """The voter's node ID."""
    granted: bool  # {@core}
    """Whether the vote was granted."""


class ProgressView(TypedDict):  # {@core quorate_simulator::ProgressView}
    """A leader's replication progress for one member."""

    peer: int  # {@core}
    """The member's node ID."""
    matched: int  # {@core}
    """The index of the last entry that the member is known to have."""
    next: int  # {@core}
    """The index of the next entry to send to the member."""
    state: Literal["probe", "replicate", "snapshot"]  # {@core}
    """The replication state: `probe`, `replicate` or `snapshot`."""
    pending_snapshot: int  # {@core}
    """The index of the snapshot in flight to the member, or 0."""
    recent_active: bool  # {@core}
    """Whether the leader has heard from the member since its last quorum check."""
    paused: bool  # {@core}
    """Whether appends to the member are paused until it replies."""
    inflight: int  # {@core}
    """The number of unacknowledged append messages."""
    learner: bool  # {@core}
    """Whether the member is a learner, which has no vote."""


class MembersView(TypedDict):  # {@core quorate_simulator::MembersView}
    """The membership of a Raft group."""

    voters: list[int]  # {@core}
    """The voters. In a joint configuration, those of the incoming half."""
    outgoing: list[int]  # {@core}
    """The voters of the outgoing half. Empty unless the configuration is joint."""
    learners: list[int]  # {@core}
    """The learners, which receive the log but do not vote."""
    learners_next: list[int]  # {@core}
    """The voters of the outgoing half that become learners when the joint configuration ends."""


class WriteView(TypedDict):  # {@core quorate_simulator::WriteView}
    """A disk write in flight."""

    first: int  # {@core}
    """The index of the first entry that is written, or 0."""
    last: int  # {@core}
    """The index of the last entry that is written, or 0."""
    term: int  # {@core}
    """The term that is written, or 0 if the hard state is unchanged."""
    vote: int  # {@core}
    """The vote that is written with the term, or 0."""
    snapshot: int  # {@core}
    """The index of the snapshot that is written, or 0."""


class AnyMachineView(TypedDict):  # {@core quorate_simulator::MachineView}
    """The state of a machine of any kind."""

    node: int  # {@core}
    """The machine's number, starting at 1."""
    up: bool  # {@core}
    """Whether the machine is running."""
    paused: bool  # {@core}
    """Whether the machine is paused."""
    drift: int  # {@core}
    """The clock drift in parts per million: positive if the clock is fast, negative if it is slow."""
    slow_disk: int  # {@core}
    """The extra delay of each disk write, in microseconds."""
    next_tick: int | None  # {@core}
    """The time of the machine's next tick, if one is scheduled."""
    durable_at: list[int]  # {@core}
    """The times at which the disk writes in flight become durable, oldest first."""
    backlog: int  # {@core}
    """The number of inputs that have queued up while the machine is paused."""


class AnyRaftView(AnyMachineView):  # {@core quorate_simulator::RaftView}
    """The state of a member of a Raft group. For a member that is down, it shows the contents of its disk."""

    role: Literal["follower", "pre-candidate", "candidate", "leader", "down"]  # {@core}
    """The role: `follower`, `pre-candidate`, `candidate`, `leader`, or `down`."""
    term: int  # {@core}
    """The current term."""
    vote: int  # {@core}
    """The node that it voted for in this term, or 0."""
    lead: int  # {@core}
    """The leader that it knows, or 0."""
    commit: int  # {@core}
    """The commit index."""
    applied: int  # {@core}
    """The index of the last applied entry."""
    first: int  # {@core}
    """The index of the first entry in the log. Earlier entries are in the snapshot."""
    last: int  # {@core}
    """The index of the last entry in the log."""
    durable: int  # {@core}
    """The index of the last durable entry."""
    snapshot: int  # {@core}
    """The index of the last entry that the snapshot covers."""
    log: list[EntryView]  # {@core}
    """The entries in the log."""
    election_elapsed: int  # {@core}
    """The ticks since the node last heard from a leader. For a leader, the ticks since its last quorum check."""
    election_timeout: int  # {@core}
    """The number of elapsed ticks at which the node starts an election."""
    votes: list[VoteView]  # {@core}
    """The votes granted to or withheld from the node in this election, ordered by voter."""
    progress: list[ProgressView]  # {@core}
    """A leader's replication progress for each member."""
    transferee: int  # {@core}
    """The target of a leadership transfer in progress, or 0."""
    members: MembersView  # {@core}
    """The membership that the node knows."""
    values: dict[str, str]  # {@core}
    """The values in the state machine, by key."""
    writes: list[WriteView]  # {@core}
    """The disk writes in flight, oldest first."""
    fenced: str | None  # {@core}
    """The reason why the node is fenced and rejects all input, if it is."""


class MachineView(AnyRaftView):
    """The state of a member of a Raft group, in a world of kind ``raft``."""

    kind: Literal["raft"]
    """The tag that identifies this type of view."""


class KeyView(TypedDict):  # {@core quorate_simulator::KeyView}
    """A key in an etcd member's store."""

    key: str  # {@core}
    """The key, as text."""
    value: str  # {@core}
    """The value, as text."""
    create_revision: int  # {@core}
    """The revision of the key's last creation."""
    mod_revision: int  # {@core}
    """The revision of the key's last modification."""
    version: int  # {@core}
    """The number of puts since the key was created."""
    owner: int  # {@core}
    """The number of the client whose lease the key is attached to; 0 if it has no lease."""


class LeaseView(TypedDict):  # {@core quorate_simulator::LeaseView}
    """A lease in an etcd member's store."""

    id: int  # {@core}
    """The lease ID."""
    owner: int  # {@core}
    """The number of the client that owns the lease."""
    left_s: int  # {@core}
    """The remaining TTL in seconds, according to this member. Only the leader's value is authoritative."""


class StoreView(AnyRaftView):  # {@core quorate_simulator::StoreView}
    """The state of a simulated etcd member: its Raft node and its store."""

    kind: Literal["store"]
    """The tag that identifies this type of view."""
    revision: int  # {@core}
    """The store's current revision."""
    compact_revision: int  # {@core}
    """The revision up to which the history is compacted; -1 if it never was."""
    keys: list[KeyView]  # {@core}
    """The current keys, in sorted order."""
    leases: list[LeaseView]  # {@core}
    """The leases, sorted by ID."""
    watches: int  # {@core}
    """The number of watch streams that the member serves."""


class AttachedView(TypedDict):  # {@core quorate_simulator::ReplicaView}
    """A replica, as its master sees it."""

    host: str  # {@core}
    """The replica's IP address or announced host name."""
    state: Literal["handshake", "wait_bgsave", "send_bulk", "online"]  # {@core}
    """The synchronization state: `handshake`, `wait_bgsave`, `send_bulk` or `online`."""
    offset: int  # {@core}
    """The replication offset that the replica has acknowledged, in bytes."""


class WrittenView(TypedDict):  # {@core quorate_simulator::WrittenView}
    """A client write in a server's dataset."""

    write: str  # {@core}
    """The name of the write: `c1#5` is operation 5 of client 1."""
    status: Literal["unacknowledged", "replicated", "one-copy", "forked", "lost"]  # {@core}
    """The durability status: `unacknowledged`, `replicated`, `one-copy`, `forked` or `lost`."""


class AnyServerView(AnyMachineView):  # {@core quorate_simulator::ServerView}
    """The state of a simulated Redis server."""

    group: str  # {@core}
    """The server's group: the monitored master's name, such as `m1`, or in a cluster the master's node number."""
    role: Literal["master", "slave", "down"]  # {@core}
    """The role: `master`, `slave`, or `down` if the server is not running."""
    clock_ms: int  # {@core}
    """The server's clock, in milliseconds of Unix time."""
    follows: int | None  # {@core}
    """The node number of the server's master; none if it is a master."""
    link: Literal["none", "connect", "connecting", "handshake", "sync", "connected"]  # {@core}
    """The state of the link to the master: `none`, `connect`, `connecting`, `handshake`, `sync` or `connected`."""
    history: str  # {@core}
    """The replication ID (`master_replid`); empty while the server is down."""
    offset: int  # {@core}
    """The replication offset in bytes (`master_repl_offset`)."""
    second: list[str | int] | None  # {@core}
    """The previous replication ID and the first offset at which the histories differ (`master_replid2`,
    `second_repl_offset`).
    """
    replicas: list[AttachedView]  # {@core}
    """The replicas connected to this server."""
    good_replicas: int  # {@core}
    """The number of replicas that count toward `min-replicas-to-write`."""
    priority: int  # {@core}
    """The server's `replica-priority`."""
    connections: int  # {@core}
    """The number of inbound connections."""
    values: dict[str, str]  # {@core}
    """The keys and values that the simulated clients wrote."""
    writes: list[WrittenView]  # {@core}
    """The client writes in the dataset, sorted by client and then by age, oldest first. Only the last 64 are listed."""
    write_count: int  # {@core}
    """The total number of client writes in the dataset."""
    refused: int  # {@core}
    """The number of writes refused because of `min-replicas-to-write`."""


class ServerView(AnyServerView):
    """The state of a Redis server, in a world of kind ``sentinel``."""

    kind: Literal["server"]
    """The tag that identifies this type of view."""


class PeerView(TypedDict):  # {@core quorate_simulator::PeerView}
    """A cluster node, as another node sees it."""

    node: int | None  # {@core}
    """The peer's node number; none while its node ID is unknown, as during a handshake."""
    flags: str  # {@core}
    """The peer's flags as in `CLUSTER NODES`, such as `master` or `slave,fail?`."""
    config_epoch: int  # {@core}
    """The peer's `configEpoch`, the version of its claim to slots."""
    slot_count: int  # {@core}
    """The number of hash slots that the peer owns."""


class MemberView(AnyServerView):  # {@core quorate_simulator::MemberView}
    """The state of a Redis Cluster member: its server, and its view of the cluster."""

    kind: Literal["member"]
    """The tag that identifies this type of view."""
    name: str  # {@core}
    """The node ID, as in `CLUSTER MYID`."""
    state: Literal["ok", "fail", "down"]  # {@core}
    """The cluster state as this node sees it: `ok` or `fail`; `down` if the node is not running."""
    epoch: int  # {@core}
    """The node's `currentEpoch`."""
    config_epoch: int  # {@core}
    """The node's `configEpoch`, the version of its claim to slots."""
    vote_epoch: int  # {@core}
    """The last epoch in which the node voted (`lastVoteEpoch`)."""
    slots: list[list[int]]  # {@core}
    """The node's hash slots, as inclusive ranges. A replica has none."""
    slot_count: int  # {@core}
    """The number of hash slots that the node owns."""
    open: list[str]  # {@core}
    """The open slots: `12182->2` is migrating to node 2, and `12182<-1` is importing from node 1."""
    peers: list[PeerView]  # {@core}
    """The other nodes, as this node sees them."""


class SentinelView(AnyMachineView):  # {@core quorate_simulator::SentinelView}
    """The state of a simulated sentinel. While it is down, only its clock and its saved configuration are shown."""

    kind: Literal["sentinel"]
    """The tag that identifies this type of view."""
    clock_ms: int  # {@core}
    """The sentinel's clock, in milliseconds of Unix time. The times in `status` use this clock."""
    status: Status | None  # {@core}
    """The sentinel's view of its masters, replicas and peers; none while it is down."""
    lines: list[str]  # {@core}
    """The durable lines of the sentinel's configuration file."""


class View(TypedDict):  # {@members quorate_simulator::View}
    """The state of a world at one moment, as `World.view` returns it. Times are microseconds since the world began."""

    kind: Literal["raft", "sentinel", "cluster", "revision"]  # {@core}
    """The kind of world, as in the first line of its script."""
    now: int  # {@core}
    """Microseconds since the world began."""
    events: int  # {@core}
    """The number of events processed."""
    actions: int  # {@core}
    """The number of actions applied."""
    next: int | None  # {@core}
    """The time of the next scheduled event or action, if there is one."""
    machines: list[MachineView | ServerView | SentinelView | MemberView | StoreView]
    """The machines, in the order of their numbers. The `kind` of each identifies its type."""
    flights: list[InFlight]  # {@core}
    """The messages in flight, in the order in which they were sent."""
    cuts: list[Link]  # {@core}
    """The links that are cut."""
    rules: list[RuleView]  # {@core}
    """The rules that drop, hold or delay messages."""
    slow: list[Slow]  # {@core}
    """The machines and clients whose messages are slowed down."""
    clients: list[ClientView]  # {@core}
    """The clients that act on their own or have ever started an operation."""
    violations: list[Violation]  # {@core}
    """The first violation of each invariant."""


Event = TypedDict(
    "Event",
    {
        "number": int,
        "at": int,
        "what": str,
        "message": NotRequired[int | None],
        "kind": NotRequired[str],
        "from": NotRequired[str],
        "to": NotRequired[str],
        "sent": NotRequired[int],
        "why": NotRequired[str],
        "text": NotRequired[str],
        "node": NotRequired[int],
        "role": NotRequired[str],
        "term": NotRequired[int],
        "lead": NotRequired[int],
        "index": NotRequired[int],
        "reason": NotRequired[str],
        "paused": NotRequired[bool],
        "channel": NotRequired[str],
        "client": NotRequired[int],
        "serial": NotRequired[int],
        "invariant": NotRequired[str],
        "fate": NotRequired[str],
        "details": NotRequired["Details"],
        "raft": NotRequired["RaftMessageView"],
        "command": NotRequired[list[str]],
        "epoch": NotRequired[int],
        "failed": NotRequired[int],
        "streamed": NotRequired[str],
        "op": NotRequired[str],
        "reply": NotRequired[list[str]],
        "error": NotRequired[str],
    },
)
Event.__doc__ = """An event of a run. `what` is its type, which determines the other fields that it has.

``sent``, ``lost`` and ``delivered`` are about messages; ``durable``, ``role``, ``committed``, ``applied``, ``snapshot``,
``configured``, ``refused``, ``crashed``, ``started``, ``paused`` and ``told`` about machines; ``asked``, ``answered`` and
``learned`` about clients; ``acted`` and ``violated`` about the world. `number` is the number of events that the world had
processed before it.
"""


def again(script: str) -> World:
    """Restores a pickled world by replaying its script. Existing pickles refer to this function by name."""
    import warnings

    from .. import _quorate

    world = _quorate.World.from_script(script)
    report = world.run()
    # A violation has no line. It belongs to the world, and does not show that the replay differs.
    reasons = [failure.text for failure in report.failures if failure.line]
    if reasons or (report.notice and report.ok):
        reasons += [report.notice] if report.notice else []
        message = f"the unpickled world may differ from the pickled one: {'; '.join(reasons)}"
        warnings.warn(message, RuntimeWarning, stacklevel=2)
    return world


_UNEXPORTED: tuple[type, ...] = (AnyMachineView, AnyRaftView, AnyServerView)
publish("quorate.sim", (class_ for class_ in own_classes(globals()) if class_ not in _UNEXPORTED))

keep_first_copy(__name__)
