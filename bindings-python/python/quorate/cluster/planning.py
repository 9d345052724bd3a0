"""The arithmetic of cluster administration, which `quorate.cluster.operation` carries out. The lists of steps are deprecated.

>>> from quorate.cluster import SlotMap, planning
>>> creation = planning.create([(f"10.0.0.{host}", 6379) for host in range(1, 7)], replicas=1)
>>> creation.primaries
[(0, range(0, 5461)), (1, range(5461, 10923)), (2, range(10923, 16384))]
>>> creation.replicas
[(4, 0), (5, 1), (3, 2)]
"""

from .._errors import PlanningError
from .._quorate import create, fix, migrate, migration_over, move_slot, move_slots, rebalance, reshard  # type: ignore[deprecated]
from .._records.cluster_planning import (
    AwaitAgreement,
    AwaitEpochs,
    AwaitMigration,
    Command,
    Creation,
    MigrateKeys,
    MigrateKeysInDatabases,
    NodeSlots,
    SlotMove,
    Step,
)

__all__ = [
    "AwaitAgreement",
    "AwaitEpochs",
    "AwaitMigration",
    "Command",
    "Creation",
    "MigrateKeys",
    "MigrateKeysInDatabases",
    "NodeSlots",
    "PlanningError",
    "SlotMove",
    "Step",
    "create",
    "fix",
    "migrate",
    "migration_over",
    "move_slot",
    "move_slots",
    "rebalance",
    "reshard",
]
