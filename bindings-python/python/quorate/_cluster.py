"""What goes into the map, the plans and the router of a cluster and comes out of them, as plain Python classes."""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import TYPE_CHECKING, Any, Literal, TypeAlias

from ._errors import ReplyError, RouteError
from ._sentinel import Address
from ._values import Value

if TYPE_CHECKING:
    from ._quorate import Router, SlotMap


def _set_state(self: Any, state: Sequence[Any]) -> None:
    """Takes up what was pickled. An earlier release knew fewer fields; the others have their defaults."""
    for place, one in enumerate(fields(self)):
        object.__setattr__(self, one.name, state[place] if place < len(state) else one.default)


# ---- the map


@dataclass(frozen=True, slots=True)
class ClusterNode:
    """A node of a cluster, as far as the answer told. ``CLUSTER NODES`` tells most."""

    id: str
    """Its name of 40 hex digits; empty where a server of before 4.0 did not say it."""
    address: Address | None
    """Where clients reach it. `None` where the server does not know (``?``, ``noaddr``)."""
    role: Literal["primary", "replica"]
    """What it is for its shard."""
    health: Literal["online", "loading", "suspected", "failed"] = "online"
    """How it does, as the one that was asked sees it: ``suspected`` is ``fail?``, ``failed`` is ``fail``."""
    ip: str | None = None
    """Its IP address, where it was told apart from the address."""
    hostname: str | None = None
    """Its name in the network, where it was told apart from the address."""
    zone: str | None = None
    """Its availability zone, where the server tells it."""
    tls_port: int | None = None
    """The port for clients over TLS, where there is one beside the plain one."""
    bus_port: int | None = None
    """The port of the cluster bus."""
    config_epoch: int | None = None
    """Its config epoch (a replica's is its primary's). Only ``CLUSTER NODES`` tells it."""
    replication_offset: int | None = None
    """How far its replication is. Only ``CLUSTER SHARDS`` tells it."""
    myself: bool = False
    """Whether it is the node that was asked. Only ``CLUSTER NODES`` tells it."""
    linked: bool | None = None
    """Whether the one that was asked is linked to it. Only ``CLUSTER NODES`` tells it."""

    @property
    def name(self) -> str:
        """What it is called: its id, or its address where it has none."""
        return self.id or str(self.address or "")


@dataclass(frozen=True, slots=True)
class Shard:
    """A primary and its replicas."""

    primary: ClusterNode | None
    """Who serves its slots. `None` if nobody is known to."""
    replicas: Sequence[ClusterNode]
    """Who copies the primary."""


@dataclass(frozen=True, slots=True)
class SlotRange:
    """Slots, one after the other, that one shard serves."""

    slots: range
    """Which. ``range(0, 5461)`` is what servers write as ``0-5460``."""
    shard: Shard
    """Whose they are."""


@dataclass(frozen=True, slots=True)
class OpenSlot:
    """A slot on its way from one node to another."""

    slot: int
    """Which."""
    way: Literal["migrating", "importing"]
    """Whether the node that was asked gives it away or takes it over."""
    peer: str
    """The id of the other node."""


@dataclass(frozen=True, slots=True)
class Coverage:
    """Which slots are served."""

    assigned: int
    """How many slots have a shard."""
    missing: Sequence[range]
    """Those that have none."""
    unserved: int
    """How many have a shard whose primary failed or is unknown."""

    @property
    def is_full(self) -> bool:
        """Whether every slot has a shard."""
        return not self.missing


@dataclass(frozen=True, slots=True)
class SlotsChanged:
    """Slots have another primary."""

    slots: range
    """Which."""
    from_: str | None
    """The name of the node whose they were."""
    to: str | None
    """The name of the node whose they are."""
    why: Literal["failover", "migration", "assigned", "unassigned"]
    """Why: a node of the same shard took over, another shard has them, they had nobody, or they have nobody."""


@dataclass(frozen=True, slots=True)
class NodeJoined:
    """A node is there that was not."""

    node: str
    """Its name."""


@dataclass(frozen=True, slots=True)
class NodeLeft:
    """A node is not there any more."""

    node: str
    """Its name."""


@dataclass(frozen=True, slots=True)
class RoleChanged:
    """A node's part in its shard changed."""

    node: str
    """Its name."""
    role: Literal["primary", "replica"]
    """What it is now."""


@dataclass(frozen=True, slots=True)
class HealthChanged:
    """A node does better or worse."""

    node: str
    """Its name."""
    health: Literal["online", "loading", "suspected", "failed"]
    """How it does now."""


@dataclass(frozen=True, slots=True)
class AddressChanged:
    """A node is somewhere else."""

    node: str
    """Its name."""
    from_: Address | None
    """Where it was."""
    to: Address | None
    """Where it is."""


Change: TypeAlias = SlotsChanged | NodeJoined | NodeLeft | RoleChanged | HealthChanged | AddressChanged
"""Something that differs between two maps, for annotations."""


@dataclass(frozen=True, slots=True)
class Merged:
    """Several views of a cluster as one."""

    map: SlotMap
    """What they say together."""
    disputed: Sequence[int]
    """Slots that two nodes claim at one epoch. The cluster settles this by itself; until then the node of the lower name is
    believed, for it will have the higher epoch."""
    outdated: Sequence[int]
    """Slots about which an older view said something else."""


def map_again(state: bytes) -> SlotMap:
    """The map that a pickle holds."""
    from . import _quorate

    return _quorate.SlotMap._from_state(state)


# ---- redirects


@dataclass(frozen=True, slots=True)
class Redirect:
    """What an error of a server means for the command that it answers.

    >>> from quorate.cluster import Address, Redirect
    >>> match Redirect.parse("MOVED 3999 127.0.0.1:6381"):
    ...     case Redirect("moved", slot, Address(host, port)):
    ...         print(slot, "is at", host, port)
    3999 is at 127.0.0.1 6381
    >>> Redirect.parse("WRONGTYPE Operation")
    """

    kind: Literal[
        "moved",
        "ask",
        "try_again",
        "cluster_down",
        "master_down",
        "loading",
        "read_only",
        "cross_slot",
        "unblocked",
        "redirect",
    ]
    """``moved``: the slot is another's from now on. ``ask``: this command alone goes there, right behind ``ASKING``.
    ``try_again``, ``cluster_down``, ``master_down`` and ``loading``: the same again, later. ``read_only``: a write came to a
    replica, for the map is out of date. ``cross_slot``: the keys belong to several slots, and trying again is of no use.
    ``unblocked``: the node became a replica while the command waited there; nothing was taken, and it can wait elsewhere.
    ``redirect``, of Valkey outside of clusters: a replica names its primary."""
    slot: int | None = None
    """Which slot, of ``moved`` and ``ask``."""
    address: Address | None = None
    """Where it is, of ``moved`` and ``ask``; where the primary is, of ``redirect``. The host is empty where the server means
    the one that was asked."""

    @staticmethod
    def parse(error: ReplyError | bytes | bytearray | memoryview | str) -> Redirect | None:
        """Reads an error: a `quorate.resp.ReplyError`, or its message. `None` for any other error, and for one whose slot or
        address cannot be used: a server that does not know the other's name says ``?``."""
        from . import _quorate

        return _quorate.parse_redirect(error)

    def seen_from(self, asked: str) -> Redirect:
        """The same, with the host `asked` in place of one that the server left out."""
        if self.address is None or self.address.host:
            return self
        return Redirect(self.kind, self.slot, Address(asked, self.address.port))


# ---- commands and plans


@dataclass(frozen=True, slots=True)
class KeyPosition:
    """A key among the arguments of a command."""

    index: int
    """Which argument, the command's name being 0."""
    access: frozenset[str]
    """What is done to it, in the server's words: ``RO``, ``RW``, ``OW``, ``RM``, ``access``, ``update``, ``insert``,
    ``delete``, ``not_key``, ``incomplete``, ``variable_flags``."""


@dataclass(frozen=True, slots=True)
class CommandInfo:
    """What a command is, as the server's ``COMMAND`` tells it."""

    name: str
    """Its name in small letters; a subcommand's behind a ``|``."""
    arity: int
    """How many arguments it has, its name included; at least so many if it is negative."""
    flags: frozenset[str]
    """What it is, in the server's words: ``write``, ``readonly``, ``blocking``, ``movablekeys`` and so on."""
    request_policy: Literal["default", "all_nodes", "all_shards", "multi_shard", "special"]
    """Which nodes it goes to: that of its keys, all, all primaries, or the nodes of its keys with a command for each slot."""
    response_policy: Literal[
        "default",
        "one_succeeded",
        "all_succeeded",
        "agg_logical_and",
        "agg_logical_or",
        "agg_min",
        "agg_max",
        "agg_sum",
        "special",
    ]
    """What becomes of the replies of several nodes."""


@dataclass(frozen=True, slots=True)
class PartFailure:
    """A part of a command that failed."""

    part: int
    """Which part of the plan."""
    error: ReplyError | None
    """The error that the node answered; `None` if it did not answer."""


class ReadPolicy(enum.StrEnum):
    """Which node of a shard reads go to. Whoever reads from replicas may read what is out of date, and has to say
    ``READONLY`` to them once a connection."""

    PRIMARY = "primary"
    """The primary alone."""
    ROUND_ROBIN_REPLICAS = "round_robin_replicas"
    """The replicas in turn; the primary if there is none."""
    ROUND_ROBIN = "round_robin"
    """All nodes in turn."""
    RANDOM_REPLICA = "random_replica"
    """Any replica; the primary if there is none."""
    RANDOM = "random"
    """Any node."""
    LOWEST_LATENCY = "lowest_latency"
    """The node that answers soonest, of those that were measured; those that were not come first, so that they are."""
    ZONE = "zone"
    """The replicas of a zone in turn, then those of others, then the primary."""
    ZONE_WITH_PRIMARY = "zone_with_primary"
    """The replicas of a zone in turn, then its primary, then the replicas of others, then the primary."""


# ---- the router


@dataclass(frozen=True, slots=True)
class RouterConfig:
    """Settings of a `Router`. Times are milliseconds."""

    seeds: Sequence[Address | tuple[str, int]]
    """Where the first map is asked for. At least one."""
    reads: ReadPolicy = field(default=ReadPolicy.PRIMARY, kw_only=True)
    """Where reads go. Default `ReadPolicy.PRIMARY`."""
    zone: str | None = field(default=None, kw_only=True)
    """The availability zone of the client, for the policies that look at it. Default: none."""
    max_redirects: int = field(default=16, kw_only=True)
    """How often a command is sent elsewhere before it is given up. Default 16, as redis-py has it."""
    max_retries: int = field(default=100, kw_only=True)
    """How often a command is tried again for another reason before it is given up. Default 100: some 36 seconds, for a cluster
    replaces a primary after 15 at the earliest (``cluster-node-timeout``)."""
    backoff_ms: int = field(default=8, kw_only=True)
    """The first wait; each is up to twice as long as the one before. Default 8."""
    max_backoff_ms: int = field(default=512, kw_only=True)
    """The most that it doubles to. Default 512."""
    refresh_every_ms: int = field(default=1_000, kw_only=True)
    """The least time between two questions for the map, unless there is none. Default 1,000."""
    avoid_for_ms: int = field(default=15_000, kw_only=True)
    """How long a node that could not be reached is passed over where another will do. Default 15,000."""
    retry_writes: bool = field(default=False, kw_only=True)
    """Whether a write is sent again that may have been done already, because the connection was lost behind it. Default
    false: its fate is unknown, and the caller is told so."""
    seed: int = field(default=0, kw_only=True)
    """What is random."""
    answer_timeout_ms: int = field(default=10_000, kw_only=True)
    """How long a node that owes replies may be silent. Then it counts as hanging: its reads go elsewhere, the outcome of its
    writes is unknown, and what comes after them waits until it answers or another takes its place. A command that waits by
    itself, as ``BLPOP`` does, has its own time on top. 0 for as long as it likes. Default 10,000."""
    learn: bool = field(default=False, kw_only=True)
    """Whether nodes are asked what neither the table of commands nor the map says: what the commands of modules are, before
    they are sent, and which zones nodes are in, if reads go by them. Default false: such commands are refused."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "seeds", tuple(Address(*address) for address in self.seeds))
        object.__setattr__(self, "reads", ReadPolicy(self.reads))

    __setstate__ = _set_state


@dataclass(frozen=True, slots=True)
class Send:
    """Write these bytes to a node in one go, and hand each of so many replies to `Router.reply`; or call `Router.lost`."""

    id: int
    """What to answer with."""
    node: Address
    """Who gets it."""
    data: bytes
    """Encoded commands."""
    replies: int
    """How many replies come."""
    readonly: bool
    """Whether the connection must have said ``READONLY``: the node is a replica."""
    blocking: bool = False
    """Whether it waits for something that others do, as ``BLPOP`` and ``XREAD BLOCK`` may, and so wants a connection of its
    own."""

    __setstate__ = _set_state


@dataclass(frozen=True, slots=True)
class Refresh:
    """Ask for a new map, and hand it to `Router.topology`, or `ShardSubscriptions.topology`."""

    nodes: Sequence[Address]
    """Whom to ask for ``CLUSTER SLOTS``, ``SHARDS`` or ``NODES``, best first; if none gives a map, call
    `Router.topology_failed`. Empty where subscriptions want one: whom to ask is the router's to say."""


@dataclass(frozen=True, slots=True)
class Done:
    """A request has its reply."""

    request: int
    """Which."""
    reply: Value
    """What the nodes replied, as `quorate.resp.Decoder` gives it. An error of theirs is a `ReplyError`."""


@dataclass(frozen=True, slots=True)
class Failed:
    """A request has no reply, and gets none."""

    request: int
    """Which."""
    error: RouteError
    """Why: to be raised where the request was made."""


@dataclass(frozen=True, slots=True)
class Changed:
    """The map changed."""

    changes: Sequence[Change]
    """How."""


@dataclass(frozen=True, slots=True)
class Reconnect:
    """The connections to a node lead to a server that is another by now: behind a name or a proxy, only a new one reaches the
    new server. What is sent there from now on goes over new ones. The old ones are closed once all that is under way on them is
    answered."""

    node: Address
    """Which node."""


@dataclass(frozen=True, slots=True)
class Close:
    """Nobody waits for a `Send` any more, and its connection is of no use: close it, and call `Router.lost` for all that is
    under way on it."""

    id: int
    """Which."""


RouterOutput: TypeAlias = Send | Refresh | Done | Failed | Changed | Reconnect | Close
"""Any output of a router, for annotations. Later releases may add to it: ignore outputs that you do not know."""


def router_again(state: bytes, settings: Mapping[str, Any]) -> Router:
    """The router that a pickle holds, which gives out replies as the one before."""
    from . import _quorate

    return _quorate.Router.from_state(state, **settings)


# ---- sharded pub/sub


@dataclass(frozen=True, slots=True)
class Subscribe:
    """Send ``SSUBSCRIBE`` with these channels, all of one slot, to a node."""

    node: Address
    """Which node."""
    channels: Sequence[bytes]
    """Which channels."""


@dataclass(frozen=True, slots=True)
class Unsubscribe:
    """Send ``SUNSUBSCRIBE`` with these channels, all of one slot, to a node."""

    node: Address
    """Which node."""
    channels: Sequence[bytes]
    """Which channels."""


@dataclass(frozen=True, slots=True)
class Message:
    """A message came."""

    channel: bytes
    """On which channel."""
    payload: bytes
    """What it says."""


@dataclass(frozen=True, slots=True)
class Interrupted:
    """From here to the next `Resubscribed`, messages on the channel may be missed: its slot moved, or the connection was
    lost."""

    channel: bytes
    """Which channel."""


@dataclass(frozen=True, slots=True)
class Resubscribed:
    """Messages on the channel come again, or for the first time."""

    channel: bytes
    """Which channel."""


SubscriptionOutput: TypeAlias = Subscribe | Unsubscribe | Refresh | Message | Interrupted | Resubscribed
"""Any output of `ShardSubscriptions`, for annotations."""


# ---- the server's side


@dataclass(frozen=True, slots=True)
class SlotServing:
    """What a node knows of the slot that a command is about."""

    owner: Literal["nobody", "me", "my_primary", "other"]
    """Whose it is."""
    address: Address | tuple[str, int] | None = None
    """Where the owner is, if it is ``my_primary`` or ``other``."""
    migrating_to: Address | tuple[str, int] | None = field(default=None, kw_only=True)
    """Where the slot is going, if the node gives it away. Default: nowhere."""
    importing: bool = field(default=False, kw_only=True)
    """Whether the node is taking it over. Default false."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Asked:
    """What a node is asked, and how it stands."""

    keys: int
    """How many keys the command has, or all commands of a transaction."""
    distinct_keys: int | None = None
    """How many of them differ from each other. Default: all."""
    missing_keys: int = 0
    """How many of them the node does not hold. Of channels it is of no account: they are not held at all. Default 0."""
    several_slots: bool = False
    """Whether they belong to several slots."""
    write: bool = False
    """Whether it writes."""
    pubsub_shard: bool = False
    """Whether it is about sharded pub/sub."""
    migrate: bool = False
    """Whether it is ``MIGRATE``, which is about keys that are on their way."""
    asking: bool = False
    """Whether ``ASKING`` came right before it, or it counts as if."""
    readonly: bool = False
    """Whether the connection said ``READONLY``."""
    cluster_down: bool = False
    """Whether the node takes the cluster to be down."""
    allow_reads_when_down: bool = False
    """``cluster-allow-reads-when-down``. Default false, as the server's is no."""
    allow_pubsub_when_down: bool = True
    """``cluster-allow-pubsubshard-when-down``. Default true, as the server's is yes."""


@dataclass(frozen=True, slots=True)
class Decision:
    """What a node does with a command. ``str(decision)`` is what it answers: the error as the server writes it, or ``OK``."""

    kind: Literal[
        "serve",
        "moved",
        "ask",
        "try_again",
        "cross_slot",
        "slot_unserved",
        "cluster_down",
        "cluster_down_read_only",
    ]
    """Which."""
    slot: int | None
    """Which slot, of ``moved`` and ``ask``."""
    address: Address | None
    """Where to, of ``moved`` and ``ask``."""
    text: str = field(repr=False)
    """What it answers."""

    def __str__(self) -> str:
        return self.text
