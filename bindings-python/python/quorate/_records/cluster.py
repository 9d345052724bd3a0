"""The records of `quorate.cluster`: slot maps, commands, routing and sharded pub/sub."""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Literal, TypeAlias

from .._errors import ReplyError, RouteError
from .._lazy import keep_first_copy
from .._pickles import own_classes, publish, set_state
from .address import Address
from .resp import Value

if TYPE_CHECKING:
    from .._quorate import Router, SlotMap


# ---- the map


@dataclass(frozen=True, slots=True)
class ClusterNode:  # {@core cluster::ClusterNode}
    """A cluster node, as described by `CLUSTER SLOTS`, `SHARDS` or `NODES`. `CLUSTER NODES` fills in the most
    fields.
    """

    id: str  # {@core}
    """The node ID, 40 hex digits. Empty if the reply had none, as from servers before 4.0."""
    address: Address | None
    """The address that clients connect to. `None` if the server does not know it (``?``, ``noaddr``)."""
    role: Literal["primary", "replica"]  # {@core}
    """The node's role: primary or replica."""
    health: Literal["online", "loading", "suspected", "failed"] = "online"  # {@core} `suspected` is the flag `fail?`.
    """The node's health, as seen by the queried node. `suspected` is the flag `fail?`."""
    ip: str | None = None  # {@core}
    """The IP address, if the reply lists it separately from the address."""
    hostname: str | None = None  # {@core}
    """The host name, if the reply lists it separately from the address."""
    zone: str | None = None  # {@core}
    """The availability zone, if the server reports one."""
    tls_port: int | None = None  # {@core}
    """The TLS client port, if the reply also lists a plaintext port."""
    bus_port: int | None = None  # {@core}
    """The cluster bus port, if the reply lists it."""
    config_epoch: int | None = None  # {@core}
    """The config epoch; for a replica, that of its primary. Only `CLUSTER NODES` reports it."""
    replication_offset: int | None = None  # {@core}
    """The replication offset in bytes. Only `CLUSTER SHARDS` reports it."""
    myself: bool = False  # {@core}
    """Whether this is the queried node. Only `CLUSTER NODES` reports it."""
    linked: bool | None = None  # {@core}
    """Whether the queried node's bus link to this node is connected. Only `CLUSTER NODES` reports it."""

    @property
    def name(self) -> str:
        """The node's ID, or its address if it has no ID."""
        return self.id or str(self.address or "")


@dataclass(frozen=True, slots=True)
class Shard:  # {@members cluster::Shard}
    """A primary and its replicas."""

    primary: ClusterNode | None
    """The primary, which serves the shard's slots, or `None` if none is known."""
    replicas: Sequence[ClusterNode]
    """The primary's replicas."""


@dataclass(frozen=True, slots=True)
class SlotRange:  # {@core cluster::SlotRange}
    """A range of consecutive slots that one shard serves."""

    slots: range
    """The slots. ``range(0, 5461)`` is the range that servers write as ``0-5460``."""
    shard: Shard
    """The shard that owns the slots."""


@dataclass(frozen=True, slots=True)
class OpenSlot:  # {@core cluster::OpenSlot}
    """A slot that the queried node is migrating or importing."""

    slot: int  # {@core}
    """The hash slot, from 0 to 16383."""
    way: Literal["migrating", "importing"]  # {@core}
    """Whether the queried node is migrating or importing the slot."""
    peer: str  # {@core}
    """The ID of the other node: the target when migrating, the source when importing."""


@dataclass(frozen=True, slots=True)
class Coverage:  # {@core cluster::Coverage}
    """A summary of which slots are assigned and served."""

    assigned: int  # {@core}
    """The number of slots that are assigned to a shard."""
    missing: Sequence[range]  # {@core}
    """The ranges of unassigned slots."""
    unserved: int  # {@core}
    """The number of assigned slots whose primary has failed or is unknown."""

    @property
    def is_full(self) -> bool:
        """Whether every slot is assigned to a shard."""
        return not self.missing


@dataclass(frozen=True, slots=True)
class SlotsChanged:  # {@core cluster::Change::Slots}
    """A range of slots changed owner."""

    slots: range
    """The slots. ``range(0, 5461)`` is the range that servers write as ``0-5460``."""
    from_: str | None  # {@core}
    """The ID or address of the previous owner, if there was one."""
    to: str | None  # {@core}
    """The ID or address of the new owner, if there is one."""
    why: Literal["failover", "migration", "assigned", "unassigned"]
    """The reason. ``failover``: a node of the same shard took over. ``migration``: the slots moved to another shard.
    ``assigned``: they had no owner. ``unassigned``: they have no owner now.
    """


@dataclass(frozen=True, slots=True)
class NodeJoined:  # {@members cluster::Change::Joined}
    """A node was added to the slot map."""

    node: str
    """The node's ID, or its address if it has no ID."""


@dataclass(frozen=True, slots=True)
class NodeLeft:  # {@members cluster::Change::Left}
    """A node was removed from the slot map."""

    node: str
    """The node's ID, or its address if it has no ID."""


@dataclass(frozen=True, slots=True)
class RoleChanged:  # {@core cluster::Change::Role}
    """A node changed from primary to replica, or from replica to primary."""

    node: str  # {@core}
    """The node's ID, or its address if it has no ID."""
    role: Literal["primary", "replica"]  # {@core}
    """The new role."""


@dataclass(frozen=True, slots=True)
class HealthChanged:  # {@core cluster::Change::Health}
    """A node's health changed."""

    node: str  # {@core}
    """The node's ID, or its address if it has no ID."""
    health: Literal["online", "loading", "suspected", "failed"]  # {@core}
    """The new health."""


@dataclass(frozen=True, slots=True)
class AddressChanged:  # {@core cluster::Change::Address}
    """A node's address changed."""

    node: str  # {@core}
    """The node's ID, or its address if it has no ID."""
    from_: Address | None  # {@core}
    """The previous address, if it was known."""
    to: Address | None  # {@core}
    """The new address, if it is known."""


Change: TypeAlias = SlotsChanged | NodeJoined | NodeLeft | RoleChanged | HealthChanged | AddressChanged
"""A difference between two slot maps, for annotations."""


@dataclass(frozen=True, slots=True)
class Merged:  # {@core cluster::Merged}
    """The result of merging several nodes' views of a cluster."""

    map: SlotMap  # {@core}
    """The merged slot map."""
    disputed: Sequence[int]  # {@core}
    """The slots that two nodes claim with the same config epoch, in ascending order. The cluster resolves such a
    collision itself by bumping one epoch. The node with the lower ID wins here, because it will get the higher
    epoch.
    """
    outdated: Sequence[int]  # {@core}
    """The slots for which a view names an owner that has a lower config epoch or denies it, in ascending order."""


def map_again(state: bytes) -> SlotMap:
    """Restores a pickled slot map. Existing pickles refer to this function by name."""
    from .. import _quorate

    return _quorate.SlotMap._from_state(state)


# ---- redirects


@dataclass(frozen=True, slots=True)
class Redirect:  # {@members cluster::Redirect}
    """A redirect, or another error reply that affects the routing of a command.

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
    """The kind of error.

    - ``moved``: the slot has a new owner.
    - ``ask``: send only this command to `address`, directly after ``ASKING``.
    - ``try_again``, ``cluster_down``, ``master_down``, ``loading``: retry the command later.
    - ``read_only``: a write reached a replica, because the slot map is stale.
    - ``cross_slot``: the keys hash to several slots, so a retry cannot succeed.
    - ``unblocked``: the node became a replica while the command was blocked. It consumed nothing, and can be retried
      elsewhere.
    - ``redirect``: a Valkey replica outside a cluster names its primary.
    """
    slot: int | None = None
    """The hash slot, for ``moved`` and ``ask``."""
    address: Address | None = None
    """The target node for ``moved`` and ``ask``, or the primary for ``redirect``. An empty host means that of the node
    that replied.
    """

    @staticmethod
    def parse(error: ReplyError | bytes | bytearray | memoryview | str) -> Redirect | None:
        """Parses a `quorate.resp.ReplyError`, or its message.

        Returns `None` for any other error, and if the slot or address is unusable, such as the ``?`` of a server that
        does not know the target's hostname.
        """
        from .. import _quorate

        return _quorate.parse_redirect(error)

    def seen_from(self, asked: str) -> Redirect:
        """Returns the redirect with an empty host replaced by `asked`, the host of the node that replied."""
        if self.address is None or self.address.host:
            return self
        return Redirect(self.kind, self.slot, Address(asked, self.address.port))


# ---- commands and plans


@dataclass(frozen=True, slots=True)
class KeyPosition:  # {@core cluster::KeyPosition}
    """The position of a key among a command's arguments, and how the key is accessed."""

    index: int  # {@core}
    """The argument index. The command name is 0."""
    access: frozenset[str]
    """The key's flags, as the server names them: ``RO``, ``RW``, ``OW``, ``RM``, ``access``, ``update``, ``insert``,
    ``delete``, ``not_key``, ``incomplete``, ``variable_flags``.
    """


@dataclass(frozen=True, slots=True)
class CommandInfo:  # {@members cluster::CommandInfo}
    """A command's metadata, as reported by ``COMMAND``."""

    name: str  # {@core}
    """The command name in lowercase. A subcommand follows a `|`, as in `config|get`."""
    arity: int  # {@core}
    """The number of arguments, including the command name. A negative arity `-n` means at least `n`."""
    flags: frozenset[str]
    """The command's flags, as the server names them, such as ``write``, ``readonly``, ``blocking`` or ``movablekeys``."""
    request_policy: Literal["default", "all_nodes", "all_shards", "multi_shard", "special"]
    """The nodes that the command is sent to. ``default``: the owner of its keys. ``all_nodes``: every node.
    ``all_shards``: every primary. ``multi_shard``: the owners of its keys, with one command for each slot.
    """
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
    """The way in which the replies of several nodes are merged."""


@dataclass(frozen=True, slots=True)
class PartFailure:  # {@core cluster::PartFailure}
    """A failed part of a command that was split or sent to several nodes."""

    part: int  # {@core}
    """The index of the part in the plan."""
    error: ReplyError | None
    """The node's error reply, or `None` if the node did not reply."""


class ReadPolicy(enum.StrEnum):  # {@core cluster::ReadPolicy}
    """The policy for choosing which node of a shard serves a read. Reads from replicas may return stale data, and
    each connection to a replica must send `READONLY` once.
    """

    PRIMARY = "primary"  # {@core}
    """Read from the primary. A replica is only used if the shard has no primary with a known address."""
    ROUND_ROBIN_REPLICAS = "round_robin_replicas"  # {@core}
    """Read from the replicas in turn, or from the primary if there are none."""
    ROUND_ROBIN = "round_robin"  # {@core}
    """Read from the primary and the replicas in turn."""
    RANDOM_REPLICA = "random_replica"  # {@core}
    """Read from a random replica, or from the primary if there are none."""
    RANDOM = "random"  # {@core}
    """Read from a random node, primary or replica."""
    LOWEST_LATENCY = "lowest_latency"  # {@core}
    """Read from the node with the lowest measured latency. Unmeasured nodes come first, so that they get measured."""
    ZONE = "zone"
    """Read from the replicas in the client's availability zone in turn. Fall back to the other replicas, then to the
    primary.
    """
    ZONE_WITH_PRIMARY = "zone_with_primary"
    """Read from the replicas in the client's availability zone in turn. Fall back to the primary if it is in the zone,
    then to the other replicas, then to the primary.
    """


# ---- the router


@dataclass(frozen=True, slots=True)
class RouterConfig:  # {@members cluster::RouterConfig}
    """The settings of a `Router`. Times are in milliseconds."""

    seeds: Sequence[Address | tuple[str, int]]  # {@core}
    """The nodes from which to fetch the first slot map. At least one is required."""
    reads: ReadPolicy = field(default=ReadPolicy.PRIMARY, kw_only=True)  # {@core}
    """The policy for choosing the node that serves a read. Default `ReadPolicy.PRIMARY`."""
    zone: str | None = field(default=None, kw_only=True)
    """The client's availability zone, for `ReadPolicy.ZONE` and `ReadPolicy.ZONE_WITH_PRIMARY`. Default `None`."""
    max_redirects: int = field(default=16, kw_only=True)  # {@core}
    """The maximum number of redirects to follow for a command. Default 16, as in redis-py, node-redis and ioredis.
    From the fourth on, a `MOVED` waits like a retry, so the default outlasts a circle of two seconds.
    """
    max_retries: int = field(default=100, kw_only=True)  # {@core}
    """The maximum number of retries of a command, not counting redirects. Default 100, which lasts about 36 seconds:
    a failover takes at least 15 (`cluster-node-timeout`).
    """
    backoff_ms: int = field(default=8, kw_only=True)  # {@core}
    """The delay before the first retry, in milliseconds. It doubles with each retry, and jitter shortens it by up to
    half. Default 8.
    """
    max_backoff_ms: int = field(default=512, kw_only=True)  # {@core}
    """The maximum delay between retries, in milliseconds. Default 512."""
    refresh_every_ms: int = field(default=1_000, kw_only=True)  # {@core}
    """The minimum interval between refreshes of the slot map, in milliseconds. It does not apply until there is a
    map. Default 1,000.
    """
    avoid_for_ms: int = field(default=15_000, kw_only=True)  # {@core}
    """The time for which an unreachable node is avoided if another node can serve the command, in milliseconds.
    Default 15,000.
    """
    retry_writes: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to resend a write whose connection was lost after it was sent, although it may already have been
    executed. Default false: the request fails with `unknown_outcome`.
    """
    seed: int = field(default=0, kw_only=True)  # {@core}
    """The seed for random choices, such as retry jitter. Default 0."""
    answer_timeout_ms: int = field(default=10_000, kw_only=True)
    """The time for which a node with pending replies may stay silent, in milliseconds. 0 means no limit. Default
    10,000.

    After that time the node counts as unresponsive: its reads are retried elsewhere, the outcome of its writes is
    unknown, and later commands wait until it replies or is replaced. The timeout of a blocking command, such as
    ``BLPOP``, is added to the limit.
    """
    learn: bool = field(default=False, kw_only=True)
    """Whether to query nodes for the metadata of unknown commands, such as those of modules, and for their availability
    zones and replication links if the read policy needs them. Default false: unknown commands are refused.
    """

    def __post_init__(self) -> None:
        object.__setattr__(self, "seeds", tuple(Address(*address) for address in self.seeds))
        object.__setattr__(self, "reads", ReadPolicy(self.reads))


@dataclass(frozen=True, slots=True)
class Send:  # {@members cluster::RouterOutput::Send}
    """Write these bytes to a node in one piece. Pass each reply to `Router.reply`, or call `Router.lost` if the
    connection is lost.
    """

    id: int  # {@core}
    """The send ID, to pass back with each reply or with the loss of the connection."""
    node: Address  # {@core}
    """The address of the node to send to."""
    data: bytes = field(repr=False)
    """The encoded commands."""
    replies: int  # {@core}
    """The number of replies to expect."""
    readonly: bool  # {@core}
    """Whether the connection must have sent `READONLY`, because the node is a replica."""
    blocking: bool = False
    """Whether the command may block, like ``BLPOP`` or ``XREAD BLOCK``, and so needs a dedicated connection."""


# Before Python 3.11.4, `dataclass` replaces a `__setstate__` that the class body defines.
RouterConfig.__setstate__ = set_state  # type: ignore[attr-defined]
Send.__setstate__ = set_state  # type: ignore[attr-defined]


@dataclass(frozen=True, slots=True)
class Refresh:  # {@members cluster::RouterOutput::Refresh}
    """Fetch a new slot map, and pass it to `Router.topology` or `ShardSubscriptions.topology`.

    Query one of the nodes with ``CLUSTER SLOTS``, ``SHARDS`` or ``NODES``. If none replies, call
    `Router.topology_failed`.
    """

    nodes: Sequence[Address]
    """The nodes to try, in order of preference. Empty from `ShardSubscriptions`, which leaves the choice to the router."""


@dataclass(frozen=True, slots=True)
class Done:  # {@members cluster::RouterOutput::Done}
    """A request has completed with a reply."""

    request: int  # {@core}
    """The request ID that was returned when the command was submitted."""
    reply: Value
    """The reply, as decoded by `quorate.resp.Decoder`. An error reply is a `ReplyError`."""


@dataclass(frozen=True, slots=True)
class Failed:
    """A request failed without a reply."""

    request: int
    """The request ID that was returned when the command was submitted."""
    error: RouteError
    """The exception to raise in the caller."""


@dataclass(frozen=True, slots=True)
class Changed:  # {@core cluster::RouterOutput::Changed}
    """The slot map changed in these ways."""

    changes: Sequence[Change]
    """The differences from the previous slot map."""


@dataclass(frozen=True, slots=True)
class Reconnect:  # {@core cluster::RouterOutput::Reconnect}
    """A node's address now refers to a different server, as can happen with a DNS name or a proxy. Only a new
    connection reaches that server. Use new connections for later sends to the node, and close the old ones once
    all their sends are answered.
    """

    node: Address  # {@core}
    """The address of the node."""


@dataclass(frozen=True, slots=True)
class Close:  # {@core cluster::RouterOutput::Close}
    """A send was abandoned, and its connection is no longer usable. Close the connection, and call `Router.lost` for
    every send in flight on it.
    """

    id: int  # {@core}
    """The ID of the abandoned send."""


RouterOutput: TypeAlias = Send | Refresh | Done | Failed | Changed | Reconnect | Close
"""Any output of a `Router`, for annotations. Later releases may add to it: ignore outputs that you do not know."""


def router_again(state: bytes, settings: Mapping[str, Any]) -> Router:
    """Restores a pickled router with its decoding settings. Existing pickles refer to this function by name."""
    from .. import _quorate

    return _quorate.Router.from_state(state, **settings)


# ---- sharded pub/sub


@dataclass(frozen=True, slots=True)
class Subscribe:  # {@core cluster::SubscriptionOutput::Subscribe}
    """Send `SSUBSCRIBE` with these channels, all of one slot, to a node."""

    node: Address  # {@core}
    """The address of the node to send to."""
    channels: Sequence[bytes]  # {@core}
    """The channels to subscribe to."""


@dataclass(frozen=True, slots=True)
class Unsubscribe:  # {@core cluster::SubscriptionOutput::Unsubscribe}
    """Send `SUNSUBSCRIBE` with these channels, all of one slot, to a node."""

    node: Address  # {@core}
    """The address of the node to send to."""
    channels: Sequence[bytes]  # {@core}
    """The channels to unsubscribe from."""


@dataclass(frozen=True, slots=True)
class Message:  # {@core cluster::SubscriptionOutput::Message}
    """A message arrived on a subscribed channel."""

    channel: bytes  # {@core}
    """The channel name."""
    payload: bytes  # {@core}
    """The message payload."""


@dataclass(frozen=True, slots=True)
class Interrupted:  # {@core cluster::SubscriptionOutput::Interrupted}
    """A subscription was interrupted, because its slot moved or its connection was lost. Messages may be missed
    until the next `Resubscribed`.
    """

    channel: bytes  # {@core}
    """The channel name."""


@dataclass(frozen=True, slots=True)
class Resubscribed:  # {@core cluster::SubscriptionOutput::Resubscribed}
    """A node confirmed a subscription, for the first time or after an interruption."""

    channel: bytes  # {@core}
    """The channel name."""


SubscriptionOutput: TypeAlias = Subscribe | Unsubscribe | Refresh | Message | Interrupted | Resubscribed
"""Any output of `ShardSubscriptions`, for annotations."""


# ---- the server's side


@dataclass(frozen=True, slots=True)
class SlotServing:  # {@core cluster::SlotServing}
    """A node's state for the slot that a command addresses."""

    owner: Literal["nobody", "me", "my_primary", "other"]  # {@core}
    """The owner of the slot."""
    address: Address | tuple[str, int] | None = None
    """The owner's address, if `owner` is ``my_primary`` or ``other``."""
    migrating_to: Address | tuple[str, int] | None = field(default=None, kw_only=True)  # {@core}
    """The migration's target, if the node is migrating the slot. Also set on a replica that knows of its primary's
    migration, as replicas do since Valkey 8.
    """
    importing: bool = field(default=False, kw_only=True)  # {@core}
    """Whether the node is importing the slot."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Asked:  # {@core cluster::Asked}
    """The properties of a command, its connection and the node that determine whether the node serves the command."""

    keys: int  # {@core}
    """The number of keys in the command, or in all commands of a transaction."""
    distinct_keys: int | None = None  # {@core} Default: `keys`.
    """The number of distinct keys. Default: `keys`."""
    missing_keys: int = 0  # {@core}
    """The number of keys that the node does not hold. Ignored for sharded pub/sub, because channels are not stored."""
    several_slots: bool = False  # {@core}
    """Whether the keys hash to more than one slot."""
    write: bool = False  # {@core}
    """Whether the command writes."""
    pubsub_shard: bool = False  # {@core}
    """Whether the command is a sharded pub/sub command."""
    migrate: bool = False  # {@core}
    """Whether the command is `MIGRATE`, which is allowed on an open slot."""
    asking: bool = False  # {@core}
    """Whether `ASKING` directly preceded the command, or the command implies it."""
    readonly: bool = False  # {@core}
    """Whether the connection has sent `READONLY`."""
    cluster_down: bool = False  # {@core}
    """Whether the node considers the cluster down."""
    allow_reads_when_down: bool = False  # {@core}
    """The setting `cluster-allow-reads-when-down`. The server's default is no."""
    allow_pubsub_when_down: bool = True  # {@core}
    """The setting `cluster-allow-pubsubshard-when-down`. The server's default is yes."""


@dataclass(frozen=True, slots=True)
class Decision:  # {@members cluster::Decision}
    """A node's decision to serve, redirect or reject a command. ``str(decision)`` is the server's error reply, or ``OK``."""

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
    """The decision: ``serve``, or the kind of error to reply with."""
    slot: int | None
    """The hash slot, for ``moved`` and ``ask``."""
    address: Address | None
    """The node to redirect to, for ``moved`` and ``ask``."""
    text: str = field(repr=False)
    """The error reply as the server writes it, or ``OK``."""

    def __str__(self) -> str:
        return self.text


publish("quorate.cluster", own_classes(globals()))

keep_first_copy(__name__)
