"""What goes into a node of a cluster and comes out of it, as plain Python classes."""

from __future__ import annotations

import enum
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Literal, TypeAlias

from ._sentinel import Close as Close
from ._sentinel import Trace as Trace

if TYPE_CHECKING:
    from ._quorate import BusMessage


class Profile(enum.StrEnum):
    """Whose rules hold where servers differ."""

    REDIS = "redis"
    """Redis 7.0.15. Reports of masters without slots count towards a failure, though they do not count in the size that they
    are measured by (redis#5376, #7962, #10024)."""
    VALKEY = "valkey"
    """Valkey 8. Only masters with slots report and count (valkey#634); a master that suspects counts at once; a replica whose
    election was overtaken by another's begins anew at once (valkey#1009)."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Config:
    """Settings of a node; names are those of ``redis.conf``, without ``cluster-``. `Node` checks them, and raises
    `NodeError`."""

    id: str
    """The node's name, if no file of it is read: 40 digits and small letters, drawn at random by whoever makes the first
    one."""
    port: int
    """The port for clients."""
    seed: int
    """Where randomness begins."""
    profile: Profile = Profile.REDIS
    """Whose rules hold. Default `Profile.REDIS`."""
    announce_ip: str = ""
    """``announce-ip``: where others reach it. Default: they see where it connects from, and it learns it from them."""
    other_port: int = 0
    """The other port for clients: the one over TLS, if the bus is plain. Default: none."""
    bus_port: int | None = None
    """The port of the bus. Default 10,000 above the other."""
    hostname: str = ""
    """``announce-hostname``. Default: none."""
    node_timeout: int = 15_000
    """``node-timeout``: silence in milliseconds after which a node is suspected. Default 15,000; at least 1."""
    replica_validity_factor: int = 10
    """``replica-validity-factor``: how many timeouts a replica may have been without its master to take its place. 0 for any.
    Default 10."""
    repl_ping_period_s: int = 10
    """``repl-ping-replica-period`` in seconds. Default 10."""
    migration_barrier: int = 1
    """``migration-barrier``: how many replicas a master keeps when another takes one of them. Default 1."""
    allow_replica_migration: bool = True
    """``allow-replica-migration``. Default yes."""
    replica_no_failover: bool = False
    """``replica-no-failover``: take the master's place only if told to. Default no."""
    require_full_coverage: bool = True
    """``require-full-coverage``: down as a whole if a slot is not served. Default yes."""
    max_nodes: int = 4_096
    """The most nodes known at once; those beyond are passed over. Default 4,096; from 1 to 65,534."""
    max_message: int = 64 << 20
    """The longest message that is read, in bytes. Default 64 MiB."""
    trace: bool = False
    """Put out `Trace` events. Default false."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "profile", Profile(self.profile))


@dataclass(frozen=True, slots=True)
class Linked:
    """A replica's connection to its master stands."""

    last_heard: int
    """When something was last heard of the master, in milliseconds of Unix time."""


@dataclass(frozen=True, slots=True)
class Unlinked:
    """A replica's connection to its master does not stand."""

    since: int
    """Since when, in milliseconds of Unix time."""


@dataclass(frozen=True, slots=True)
class Gossip:
    """What the sender of a message knows of another node."""

    node: str
    """Which."""
    ping_sent: int
    """When the sender pinged it, in seconds of Unix time. 0 if no ping waits for its pong."""
    pong_received: int
    """When its last pong came, in seconds of Unix time."""
    ip: str
    """Its address."""
    port: int
    """Its port for clients."""
    bus_port: int
    """Its port for the bus."""
    flags: frozenset[str]
    """What the sender takes it for: see `Node.flags`."""


@dataclass(frozen=True, slots=True)
class Connect:
    """Open a connection to the bus of a node, then say `Node.connected`, or `Node.disconnected` if it did not come about."""

    link: int
    """What the connection is called."""
    ip: str
    """Where to."""
    port: int
    """The port of its bus."""


@dataclass(frozen=True, slots=True)
class Send:
    """Send a message over a connection."""

    link: int
    """Over which."""
    message: BusMessage
    """What: `Message.encode` makes bytes of it."""


@dataclass(frozen=True, slots=True)
class Persist:
    """Write the node's file in place of what was written before: it is what `Node.restore` takes."""

    ticket: int
    """What to answer with."""
    text: str
    """The whole file, as ``nodes.conf`` has it."""
    fsync: bool
    """Whether it has to be on the disk: then nothing else is given out until `Node.persisted`. If not, nothing needs to be
    answered."""


@dataclass(frozen=True, slots=True)
class BecomeReplicaOf:
    """Replicate that node from now on."""

    node: str
    """Which."""
    ip: str
    """Where it is."""
    port: int
    """Its port for clients."""


@dataclass(frozen=True, slots=True)
class BecomePrimary:
    """Stop replicating, and keep the data."""


@dataclass(frozen=True, slots=True)
class StateChanged:
    """The cluster works from now on, or is down, to this node."""

    state: Literal["ok", "fail"]
    """Which of both."""


@dataclass(frozen=True, slots=True)
class SlotsLost:
    """Other nodes own these slots now. Delete their keys."""

    slots: Sequence[range]
    """Which held keys."""


@dataclass(frozen=True, slots=True)
class DeleteAllKeys:
    """Delete all keys: ``CLUSTER RESET`` of a replica."""


@dataclass(frozen=True, slots=True)
class PauseWrites:
    """Hold the clients' writes back until that time at the most, so that a replica can catch up."""

    until: int
    """In milliseconds of Unix time."""


@dataclass(frozen=True, slots=True)
class ResumeWrites:
    """Take the clients' writes again."""


@dataclass(frozen=True, slots=True)
class Published:
    """A message for the subscribers of a channel."""

    channel: bytes
    """Which channel."""
    message: bytes
    """What."""
    sharded: bool
    """Whether it came by ``SPUBLISH``."""


@dataclass(frozen=True, slots=True)
class ModuleMessage:
    """A message for a module."""

    sender: str
    """Who sent it."""
    module: int
    """Which module."""
    kind: int
    """What kind, as the module likes."""
    payload: bytes
    """What it says."""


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
"""Any output of a node, for annotations."""

Body: TypeAlias = dict[str, Any]
"""What a message says, by name."""


def message_again(data: bytes) -> BusMessage:
    """The message that a pickle holds."""
    from . import _quorate

    return _quorate.BusMessage.decode(data)
