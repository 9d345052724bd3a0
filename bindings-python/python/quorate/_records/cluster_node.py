"""The settings and outputs of `quorate.cluster.node`."""

from __future__ import annotations

import enum
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Literal, TypeAlias

from .._lazy import keep_first_copy
from .._pickles import own_classes, publish
from .._quorate import BusMessage, BusNode
from .sentinel import Close as Close
from .sentinel import Trace as Trace


class Profile(enum.StrEnum):  # {@core cluster::node::Profile}
    """The server whose rules a node follows where Redis and Valkey differ."""

    REDIS = "redis"  # {@core}
    """Redis 7.0.15. Failure reports from masters without slots count towards the quorum, although those masters do
    not count in the cluster size (redis#5376, #7962, #10024).
    """
    VALKEY = "valkey"  # {@core}
    """Valkey 9.1. Only failure reports from masters with slots count (valkey#634), and a master checks the quorum as
    soon as it suspects a node. A replica whose election was overtaken by another starts a new one at once
    (valkey#1009). Election delays shrink with the node timeout, failed shards hold their elections in turn, and a
    replica that is certain to rank first does not wait.
    """


@dataclass(frozen=True, slots=True, kw_only=True)
class Config:  # {@members cluster::node::Config}
    """The settings of a cluster `Node`, which raises `NodeError` if one is invalid.

    Names follow ``redis.conf``, without the prefix ``cluster-``.
    """

    id: str  # {@core}
    """The node ID: 40 digits or lowercase letters, which the caller generates at random. Ignored when the node is
    restored from its `nodes.conf`.
    """
    port: int  # {@core}
    """The client port."""
    seed: int  # {@core}
    """The seed of the random number generator."""
    profile: Profile = Profile.REDIS  # {@core}
    """The server whose rules apply where Redis and Valkey differ. Default `Profile.REDIS`."""
    announce_ip: str = ""  # {@core}
    """`announce-ip`: the IP address at which other nodes reach this one. Default empty: they use the source address
    of its connections, and it learns its own address from theirs.
    """
    other_port: int = 0  # {@core}
    """The secondary client port: the TLS port if the bus is plaintext. Default 0: none."""
    bus_port: int | None = None  # {@core}
    """The cluster bus port. Default: the client port plus 10,000."""
    hostname: str = ""  # {@core}
    """`announce-hostname`: the hostname that the node announces. Default empty: none."""
    node_timeout: int = 15_000  # {@core}
    """`node-timeout`: the milliseconds of silence after which a node is suspected (PFAIL). Default 15,000; at least
    1.
    """
    replica_validity_factor: int = 10  # {@core}
    """`replica-validity-factor`: the number of node timeouts for which a replica may be disconnected from its master
    and still fail over. 0 means no limit. Default 10.
    """
    repl_ping_period_s: int = 10  # {@core}
    """`repl-ping-replica-period`: the seconds between a master's pings to its replicas. Default 10."""
    migration_barrier: int = 1  # {@core}
    """`migration-barrier`: the number of replicas that a master must keep for another one to migrate away. Default
    1.
    """
    allow_replica_migration: bool = True  # {@core}
    """`allow-replica-migration`: whether a replica moves to an orphaned master, and a master that loses its last
    slot becomes a replica. Default true.
    """
    replica_no_failover: bool = False  # {@core}
    """`replica-no-failover`: whether the replica fails over only on `CLUSTER FAILOVER`. Default false."""
    require_full_coverage: bool = True  # {@core}
    """`require-full-coverage`: whether the whole cluster is down while any slot is not served. Default true."""
    max_nodes: int = 4_096  # {@core}
    """The maximum number of known nodes; further ones are ignored. Default 4,096; from 1 to 65,534."""
    max_message: int = 64 << 20  # {@core}
    """The maximum size of a received message, in bytes. Default 64 MiB."""
    trace: bool = False  # {@core}
    """Whether to emit `Trace` events. Default false."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "profile", Profile(self.profile))


@dataclass(frozen=True, slots=True)
class Linked:
    """The state of a replica whose replication link to its master is up."""

    last_heard: int
    """The time when data last arrived from the master, in milliseconds of Unix time."""


@dataclass(frozen=True, slots=True)
class Unlinked:
    """The state of a replica whose replication link to its master is down."""

    since: int
    """The time when the link went down, in milliseconds of Unix time."""


@dataclass(frozen=True, slots=True)
class Gossip:  # {@core cluster::bus::Gossip}
    """A gossip entry: the sender's view of another node."""

    node: str  # {@core}
    """The ID of the described node."""
    ping_sent: int  # {@core}
    """The time of the sender's pending ping to the node, in seconds of Unix time. 0 if no ping is pending."""
    pong_received: int  # {@core}
    """The time of the node's last pong, in seconds of Unix time."""
    ip: str  # {@core}
    """The node's IP address."""
    port: int  # {@core}
    """The node's client port."""
    bus_port: int  # {@core}
    """The node's cluster bus port."""
    flags: frozenset[str]  # {@core} See `Node.flags`.
    """The node's flags, as the sender sees them. See `Node.flags`."""


@dataclass(frozen=True, slots=True)
class Connect:  # {@core cluster::node::Output::Connect}
    """Open a connection to another node's cluster bus. Report the result with `Node.connected` or
    `Node.disconnected`.
    """

    link: int  # {@core}
    """The ID of the new connection."""
    ip: str  # {@core}
    """The IP address to connect to."""
    port: int  # {@core}
    """The cluster bus port to connect to."""


@dataclass(frozen=True, slots=True)
class Send:  # {@core cluster::node::Output::Send}
    """Send a cluster bus message."""

    link: int  # {@core}
    """The ID of the connection to send on."""
    message: BusMessage  # {@core}
    """The message. `Message.encode` returns its bytes."""


@dataclass(frozen=True, slots=True)
class Persist:  # {@core cluster::node::Output::Persist}
    """Replace the node's `nodes.conf` with this text. `Node.restore` reads it after a restart."""

    ticket: int  # {@core}
    """The ID with which to confirm the write."""
    text: str  # {@core}
    """The whole file, in the format of `nodes.conf`."""
    fsync: bool  # {@core}
    """Whether the file must be synced to disk. If so, the node emits nothing more until `Node.persisted` is called.
    Otherwise no confirmation is needed.
    """


@dataclass(frozen=True, slots=True)
class BecomeReplicaOf:  # {@core cluster::node::Output::BecomeReplicaOf}
    """Start replicating the given master (`replicationSetMaster`)."""

    node: str  # {@core}
    """The master's node ID."""
    ip: str  # {@core}
    """The master's IP address."""
    port: int  # {@core}
    """The master's client port."""


@dataclass(frozen=True, slots=True)
class BecomePrimary:  # {@core cluster::node::Output::BecomePrimary}
    """Stop replicating, and keep the data (`replicationUnsetMaster`)."""


@dataclass(frozen=True, slots=True)
class StateChanged:  # {@core cluster::node::Output::StateChanged}
    """The cluster went up or down, as this node sees it."""

    state: Literal["ok", "fail"]  # {@core}
    """The new cluster state."""


@dataclass(frozen=True, slots=True)
class SlotsLost:  # {@core cluster::node::Output::SlotsLost}
    """Other nodes own these slots now. Delete their keys (`delKeysInSlot`)."""

    slots: Sequence[range]  # {@core}
    """The lost slots that hold keys."""


@dataclass(frozen=True, slots=True)
class DeleteAllKeys:  # {@core cluster::node::Output::DeleteAllKeys}
    """Delete all keys, because this replica executed `CLUSTER RESET`."""


@dataclass(frozen=True, slots=True)
class PauseWrites:  # {@core cluster::node::Output::PauseWrites}
    """Pause client writes, so that a replica can catch up for a manual failover."""

    until: int  # {@core}
    """The time at which the pause ends at the latest, in milliseconds of Unix time."""


@dataclass(frozen=True, slots=True)
class ResumeWrites:  # {@core cluster::node::Output::ResumeWrites}
    """Resume client writes after a pause."""


@dataclass(frozen=True, slots=True)
class Published:  # {@core cluster::node::Output::Published}
    """A pub/sub message from another node, to deliver to local subscribers."""

    channel: bytes  # {@core}
    """The channel name."""
    message: bytes  # {@core}
    """The published payload."""
    sharded: bool  # {@core}
    """Whether the message was published with `SPUBLISH`."""


@dataclass(frozen=True, slots=True)
class ModuleMessage:  # {@core cluster::node::Output::ModuleMessage}
    """A message from another node, to deliver to a Redis module."""

    sender: str
    """The ID of the sending node."""
    module: int  # {@core}
    """The module ID."""
    kind: int  # {@core}
    """The message type, defined by the module."""
    payload: bytes  # {@core}
    """The payload, defined by the module."""


Output: TypeAlias = (
    Connect
    | Close
    | Send
    | Persist
    | BecomeReplicaOf
    | BecomePrimary
    | StateChanged
    | SlotsLost
    | DeleteAllKeys
    | PauseWrites
    | ResumeWrites
    | Published
    | ModuleMessage
    | Trace
)
"""Any output of a `Node`, for annotations."""

Body: TypeAlias = dict[str, Any]
"""The fields of a message's body, by name."""


def message_again(data: bytes) -> BusMessage:
    """Restores a pickled message. Existing pickles refer to this function by name."""
    return BusMessage.decode(data)


publish("quorate.cluster.node", own_classes(globals()))
# The extension module has one namespace, where Raft has these names.
BusMessage.__name__ = BusMessage.__qualname__ = "Message"
BusNode.__name__ = BusNode.__qualname__ = "Node"

keep_first_copy(__name__)
