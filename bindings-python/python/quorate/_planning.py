"""What plans for a cluster are made of, as plain Python classes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TypeAlias

from ._sentinel import Address


@dataclass(frozen=True, slots=True)
class Command:
    """Send a command to a node. Its reply must be no error.

    One error is harmless: ``Please use SETSLOT only with …`` to ``SETSLOT … NODE id``, if the node is now a replica of
    that very ``id``. It gave away its last slot. From any other replica it means a failover, and going on deletes keys.
    `move_slots` needs no exception.
    """

    node: Address
    """Who gets it."""
    argv: Sequence[bytes]
    """The command."""


@dataclass(frozen=True, slots=True)
class MigrateKeys:
    """Move all keys of a slot, in database 0: ask `from_` for ``CLUSTER GETKEYSINSLOT slot 10``, send it ``MIGRATE`` with them,
    until it has none left. If `to` needs a login, add ``AUTH`` or ``AUTH2`` to ``MIGRATE``.

    ``BUSYKEY`` means that an earlier ``MIGRATE`` timed out and left a key on both nodes. Keep the copy that clients see.
    Ask the sender ``EXISTS key``. On 1, migrate that key with ``REPLACE``. On ``MOVED``, send it ``ASKING`` and ``DEL key``.
    """

    slot: int
    """Which slot."""
    from_: Address
    """Who has the keys."""
    to: Address
    """Who gets them."""


@dataclass(frozen=True, slots=True)
class AwaitAgreement:
    """Wait until all these nodes tell the same of who serves which slot. A second before asking first is what ``redis-cli``
    gives them."""

    nodes: Sequence[Address]
    """Which nodes."""


@dataclass(frozen=True, slots=True)
class AwaitEpochs:
    """Wait until each of these primaries has heard which config epochs the others have, and no two have the same
    (``CLUSTER NODES``, the seventh field). That takes at most about half of ``cluster-node-timeout``. Without it a node may
    lose a slot that it has just been given, and the keys with it."""

    nodes: Sequence[Address]
    """Which primaries."""


@dataclass(frozen=True, slots=True)
class MigrateKeysInDatabases:
    """Move all keys of a slot, in each database from 0 on: ``SELECT`` it on a connection to `from_`, then do there as in
    `MigrateKeys`, with the database's number in ``MIGRATE``. Only plans for more than one database have it."""

    slot: int
    """Which slot."""
    databases: int
    """How many databases there are."""
    from_: Address
    """Who has the keys."""
    to: Address
    """Who gets them."""


@dataclass(frozen=True, slots=True)
class AwaitMigration:
    """Ask a node this again and again, until `migration_over` says of the reply that it is so. Only `migrate` makes it."""

    node: Address
    """Who is asked."""
    argv: Sequence[bytes]
    """The question."""


Step: TypeAlias = Command | MigrateKeys | AwaitAgreement | AwaitEpochs | MigrateKeysInDatabases | AwaitMigration
"""One step of a plan, for annotations. Steps are carried out in order; each is over when its reply is there."""


@dataclass(frozen=True, slots=True)
class Creation:
    """Who does what in a new cluster. Numbers are places in the list of nodes that was given."""

    primaries: Sequence[tuple[int, range]]
    """The primaries, and the slots of each."""
    replicas: Sequence[tuple[int, int]]
    """The replicas, and the primary of each."""
    affinity: int
    """How bad it is that hosts hold more than one node of a shard: 0 is best, and every 10,000 is a replica beside its
    primary."""

    def steps(
        self,
        nodes: Sequence[Address | tuple[str, int]],
        names: Sequence[str],
        *,
        ip: str | None = None,
        bus_port: int | None = None,
    ) -> list[Step]:
        """Returns the steps that create the cluster. `nodes` are those that it was planned for, `names` their ids
        (``CLUSTER MYID``).

        All nodes meet the first. Pass its `ip` if its host is a name, and its `bus_port` if it sets ``cluster-port``.
        Raises `PlanningError` (code ``invalid_nodes`` or ``node_twice``).
        """
        from . import _quorate

        return _quorate.creation_steps(self, nodes, names, ip, bus_port)


@dataclass(frozen=True, slots=True)
class SlotMove:
    """A slot and where it goes."""

    slot: int
    """Which slot."""
    from_: str
    """The name of the node that has it."""
    to: str
    """The name of the node that gets it."""


@dataclass(frozen=True, slots=True)
class NodeSlots:
    """What one primary says of its slots."""

    address: Address | tuple[str, int]
    """Where it is."""
    name: str
    """Its name."""
    owned: Sequence[int]
    """The slots that it says are its own."""
    migrating: Sequence[tuple[int, str]] = field(default=(), kw_only=True)
    """The slots that it gives away, and the name of who gets them."""
    importing: Sequence[tuple[int, str]] = field(default=(), kw_only=True)
    """The slots that it takes over, and the name of who gives them."""
    keys: Sequence[tuple[int, int]] = field(default=(), kw_only=True)
    """How many keys it has of slots that are nobody's, open, or claimed twice (``CLUSTER COUNTKEYSINSLOT``), in all databases
    together. Slots that are not named have none. With `maps`, `fix` also returns the keys of any other slot to its owner."""
