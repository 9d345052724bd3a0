"""The goals, outputs and results of `quorate.cluster.operation`."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypeAlias

from .._errors import OperationError
from .._lazy import keep_first_copy
from .address import Address
from .cluster_planning import SlotMove

NodeName: TypeAlias = str | tuple[str, int]
"""A node's ID, or its address as ``"host:port"`` or as a pair."""


@dataclass(frozen=True, slots=True)
class Check:  # {@core cluster::operation::Goal::Check}
    """Lists the cluster's problems, and changes nothing."""


@dataclass(frozen=True, slots=True)
class Create:  # {@core cluster::operation::Goal::Create}
    """Forms a cluster of the seeds, which must be empty. A shard's nodes are on different hosts where possible.
    Fewer than three primaries need `force`.
    """

    replicas: int = 0  # {@core}
    """The number of replicas per primary."""


@dataclass(frozen=True, slots=True)
class AddNode:  # {@core cluster::operation::Goal::AddNode}
    """Adds an empty node. A new primary gets the cluster's functions, and no slots."""

    node: NodeName  # {@core}
    """The new node's address."""
    replica_of: NodeName | None = None  # {@core}
    """The primary that the node replicates, if it is to be a replica."""


@dataclass(frozen=True, slots=True)
class RemoveNode:  # {@core cluster::operation::Goal::RemoveNode}
    """Resets a node, and makes all nodes forget it. A primary with slots first hands its shard to a replica."""

    node: NodeName  # {@core}
    """The node to remove."""


@dataclass(frozen=True, slots=True)
class Dissolve:  # {@core cluster::operation::Goal::Dissolve}
    """Gives a primary's slots and replicas to the other primaries, and then removes it."""

    node: NodeName  # {@core}
    """The node to remove."""


@dataclass(frozen=True, slots=True)
class Failover:  # {@core cluster::operation::Goal::Failover}
    """Makes a replica the primary of its shard, without losing a write. If its primary is down, this needs `force`."""

    node: NodeName  # {@core}
    """The replica that takes over."""


@dataclass(frozen=True, slots=True)
class Replicate:  # {@core cluster::operation::Goal::Replicate}
    """Makes a replica, or a primary without slots, a replica in another shard."""

    node: NodeName  # {@core}
    """The node to move."""
    primary: NodeName  # {@core}
    """The primary that it replicates in the end."""


@dataclass(frozen=True, slots=True)
class MoveSlots:  # {@core cluster::operation::Goal::MoveSlots}
    """Moves slots, with their keys in all databases."""

    slots: Collection[int]  # {@core}
    """The slots, from 0 to 16383."""
    to: NodeName  # {@core}
    """The primary that gets them."""


@dataclass(frozen=True, slots=True)
class Reshard:  # {@core cluster::operation::Goal::Reshard}
    """Gives a primary slots from all others, until it has a given number."""

    total: int  # {@core}
    """The number of slots that the primary has in the end, at least."""
    to: NodeName  # {@core}
    """The primary that gets them."""


@dataclass(frozen=True, slots=True)
class Rebalance:  # {@core cluster::operation::Goal::Rebalance}
    """Gives each primary its share of the slots, also one that has none yet."""

    weights: Mapping[str, float] | Mapping[Address, float] = field(default_factory=dict[str, float])  # {@core}
    """The weights by node. An unlisted primary has weight 1. A node with weight 0 ends without slots."""


@dataclass(frozen=True, slots=True)
class RebalanceMemory:  # {@core cluster::operation::Goal::RebalanceMemory}
    """Gives each primary its share of the memory that the keys take, also one that has no slots yet."""

    weights: Mapping[str, float] | Mapping[Address, float] = field(default_factory=dict[str, float])  # {@core}
    """The weights by node, which must be positive. An unlisted primary has weight 1."""


@dataclass(frozen=True, slots=True)
class Fix:  # {@core cluster::operation::Goal::Fix}
    """Completes interrupted moves, assigns unowned slots, and returns stray keys to their slots' owners. It then
    lets each shard fail over, as far as a spare replica or a planned failover can.
    """


Goal: TypeAlias = (
    Check
    | Create
    | AddNode
    | RemoveNode
    | Dissolve
    | Failover
    | Replicate
    | MoveSlots
    | Reshard
    | Rebalance
    | RebalanceMemory
    | Fix
)
"""The state into which an operation brings a cluster. Where a primary is expected, a replica stands for its primary."""


@dataclass(frozen=True, slots=True)
class Report:  # {@core cluster::operation::Report}
    """The result of a cluster operation. After a dry run, it has the changes that a real run would make."""

    changes: Sequence[str]  # {@core}
    """A line for each change, including repairs."""
    problems: Sequence[str]  # {@core}
    """A line for each problem that needs an operator, such as a node that is down."""
    moves: Sequence[SlotMove] = field(repr=False)  # {@core}
    """The slots that moved for the goal, without repairs."""
    notes: Sequence[str] = ()  # {@core}
    """A line for each fact that needs no action: the path of the slots and its reason, and what was compared."""


@dataclass(frozen=True, slots=True)
class Connect:  # {@core cluster::operation::Output::Connect}
    """Open a connection. Its first bytes follow at once: hold them until it is established."""

    link: int  # {@core}
    """The ID of the new connection."""
    node: Address  # {@core}
    """The node's address."""
    tls_name: str  # {@core}
    """The name to verify with TLS: the node's announced host name, or else its host."""


@dataclass(frozen=True, slots=True)
class Send:  # {@core cluster::operation::Output::Send}
    """Write commands to a connection. They may contain the password."""

    link: int  # {@core}
    """The ID of the connection."""
    data: bytes = field(repr=False)  # {@core bytes}
    """The encoded commands."""


@dataclass(frozen=True, slots=True)
class Close:  # {@core cluster::operation::Output::Close}
    """Close a connection, and discard its unsent bytes."""

    link: int  # {@core}
    """The ID of the connection."""


@dataclass(frozen=True, slots=True)
class Progress:  # {@core cluster::operation::Output::Progress}
    """The operation has advanced, or is waiting."""

    done: int  # {@core}
    """The number of slots that have moved."""
    total: int  # {@core}
    """The number of slots to move, or 0 if none are planned."""
    text: str  # {@core}
    """The current step, or the reason for the wait."""


@dataclass(frozen=True, slots=True)
class Done:  # {@core cluster::operation::Output::Done}
    """The goal is reached. This is the last output."""

    report: Report  # {@core}
    """The changes, and the remaining problems."""


@dataclass(frozen=True, slots=True)
class Failed:  # {@core cluster::operation::Output::Failed}
    """The operation has ended before its goal. This is the last output."""

    error: OperationError  # {@core}
    """The cause, and the state of the cluster."""


Output: TypeAlias = Connect | Send | Close | Progress | Done | Failed
"""An action for the driver, or a notification."""

keep_first_copy(__name__)
