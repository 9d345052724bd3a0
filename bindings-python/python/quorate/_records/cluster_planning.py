"""The steps, inputs and results of `quorate.cluster.planning`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, TypeAlias

from .._pickles import own_classes, publish
from .address import Address

if TYPE_CHECKING:
    from typing_extensions import deprecated
else:

    def deprecated(_: str) -> object:
        return lambda function: function


@dataclass(frozen=True, slots=True)
class Command:  # {@core cluster::planning::Step::Command}
    """Send a command to a node. The reply must not be an error.

    One error is harmless: `Please use SETSLOT only with …` in reply to `SETSLOT … NODE id`, if the node is now
    a replica of that same `id`. It gave away its last slot. From any other replica the error means a failover,
    and continuing deletes keys. Plans from `move_slots` do not need this exception.
    """

    node: Address  # {@core}
    """The node to send the command to."""
    argv: Sequence[bytes]  # {@core}
    """The command name and its arguments."""


@dataclass(frozen=True, slots=True)
class MigrateKeys:  # {@core cluster::planning::Step::MigrateKeys}
    """Move all keys of a slot in database 0. Send the source `CLUSTER GETKEYSINSLOT slot 10`, then `MIGRATE` with
    those keys, and repeat until none are left.

    `BUSYKEY` means that an earlier `MIGRATE` timed out and left a key on both nodes. Keep the copy that clients
    see: send the source `EXISTS key`. On 1, migrate that key with `REPLACE`. On `MOVED`, send the source `ASKING`
    and `DEL key`.
    """

    slot: int  # {@core}
    """The hash slot, from 0 to 16383."""
    from_: Address  # {@core}
    """The source node, which has the keys."""
    to: Address  # {@core} If it requires authentication, add `AUTH` or `AUTH2` to `MIGRATE`.
    """The target node, which receives the keys. If it requires authentication, add `AUTH` or `AUTH2` to `MIGRATE`."""


@dataclass(frozen=True, slots=True)
class AwaitAgreement:  # {@core cluster::planning::Step::AwaitAgreement}
    """Wait until all these nodes report the same owner for every slot. `redis-cli` waits one second before its first
    check.
    """

    nodes: Sequence[Address]  # {@core}
    """The nodes that must agree."""


@dataclass(frozen=True, slots=True)
class AwaitEpochs:  # {@core cluster::planning::Step::AwaitEpochs}
    """Wait until each of these primaries knows the config epochs of the others, and no two epochs are equal (the
    seventh field of `CLUSTER NODES`). This takes at most about half of `cluster-node-timeout`.

    A node may claim a slot with a lower epoch than the previous owner's. A peer that has not learned that the
    previous owner gave up the slot then sends an `UPDATE` that names that owner. If the claimant does not know
    that owner's epoch yet, it accepts the update and deletes the keys.
    """

    nodes: Sequence[Address]  # {@core}
    """The primaries to check."""


@dataclass(frozen=True, slots=True)
class MigrateKeysInDatabases:  # {@members cluster::planning::Step::MigrateKeysInDatabases}
    """Move all keys of a slot in every database, starting with database 0.

    ``SELECT`` each database on a connection to `from_`, then proceed as for `MigrateKeys`, with the database's number
    in ``MIGRATE``. Only plans for more than one database have this step.
    """

    slot: int  # {@core}
    """The hash slot, from 0 to 16383."""
    databases: int  # {@core}
    """The number of databases."""
    from_: Address  # {@core}
    """The source node, which has the keys."""
    to: Address  # {@core}
    """The target node, which receives the keys."""


@dataclass(frozen=True, slots=True)
class AwaitMigration:  # {@core cluster::planning::Step::AwaitMigration}
    """Poll a node with this command until `migration_over` returns true for the reply. Only `migrate` produces this
    step.
    """

    node: Address  # {@core}
    """The node to poll."""
    argv: Sequence[bytes]  # {@core}
    """The status command and its arguments."""


Step: TypeAlias = Command | MigrateKeys | AwaitAgreement | AwaitEpochs | MigrateKeysInDatabases | AwaitMigration
"""One step of a plan, for annotations. Run the steps in order; each must complete before the next starts."""


@dataclass(frozen=True, slots=True)
class Creation:  # {@core cluster::planning::Creation}
    """The assignment of roles and slots in a new cluster. Nodes are indices into the list that was planned for."""

    primaries: Sequence[tuple[int, range]]  # {@core}
    """The node index of each primary, with its range of slots."""
    replicas: Sequence[tuple[int, int]]  # {@core}
    """The node index of each replica, with the node index of its primary."""
    affinity: int  # {@core}
    """The penalty for nodes of one shard that share a host. 0 is best. Each replica on its primary's host adds
    10,000.
    """

    @deprecated("checks no server, and cannot be resumed; use quorate.cluster.operation")
    def steps(
        self,
        nodes: Sequence[Address | tuple[str, int]],
        names: Sequence[str],
        *,
        ip: str | None = None,
        bus_port: int | None = None,
    ) -> list[Step]:
        """Returns the steps that create the cluster. Deprecated: use `quorate.cluster.operation`.

        `nodes` are the addresses that it was planned for, and `names` their node IDs (``CLUSTER MYID``). All nodes meet
        the first. Pass its `ip` if its host is a hostname, and its `bus_port` if it sets ``cluster-port``.

        Raises `PlanningError` (code ``invalid_nodes`` or ``node_twice``).
        """
        from .. import _quorate

        return _quorate.creation_steps(self, nodes, names, ip, bus_port)


@dataclass(frozen=True, slots=True)
class SlotMove:  # {@core cluster::planning::SlotMove}
    """The move of one slot from one primary to another."""

    slot: int  # {@core}
    """The hash slot, from 0 to 16383."""
    from_: str  # {@core}
    """The node ID of the source."""
    to: str  # {@core}
    """The node ID of the target."""


@dataclass(frozen=True, slots=True)
class NodeSlots:  # {@core cluster::planning::NodeSlots}
    """One primary's report of its own slots, as input for a repair."""

    address: Address | tuple[str, int]  # {@core}
    """The node's address."""
    name: str  # {@core}
    """The node ID."""
    owned: Sequence[int]  # {@core}
    """The slots that the node claims to own."""
    migrating: Sequence[tuple[int, str]] = field(default=(), kw_only=True)  # {@core}
    """The slots that the node is migrating, each with the target's node ID."""
    importing: Sequence[tuple[int, str]] = field(default=(), kw_only=True)  # {@core}
    """The slots that the node is importing, each with the source's node ID."""
    keys: Sequence[tuple[int, int]] = field(default=(), kw_only=True)
    """The node's key count (``CLUSTER COUNTKEYSINSLOT``, summed over all databases) for each unowned, open or doubly
    owned slot. Slots that are not listed have no keys. Given `maps`, `fix` also moves the keys of any other listed slot
    back to its owner.
    """


publish("quorate.cluster.planning", own_classes(globals()))
