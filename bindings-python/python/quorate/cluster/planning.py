"""What a cluster's administrator does, as lists of steps: create a cluster, move slots, balance them, and fix it.

The plans are those of ``redis-cli --cluster``. Whoever carries them out sends commands and waits; nothing here does.

>>> from quorate.cluster import planning
>>> creation = planning.create([(f"10.0.0.{host}", 6379) for host in range(1, 7)], replicas=1)
>>> creation.primaries
[(0, range(0, 5461)), (1, range(5461, 10923)), (2, range(10923, 16384))]
>>> creation.replicas
[(4, 0), (5, 1), (3, 2)]
>>> for step in planning.move_slot(42, (("10.0.0.1", 6379), "a" * 40), (("10.0.0.2", 6379), "b" * 40), others=[]):
...     match step:
...         case planning.Command(node, argv):
...             print(node, b" ".join(argv[:4]).decode())
...         case planning.MigrateKeys(slot, from_, to):
...             print("the keys of", slot, "from", from_, "to", to)
10.0.0.2:6379 CLUSTER SETSLOT 42 IMPORTING
10.0.0.1:6379 CLUSTER SETSLOT 42 MIGRATING
the keys of 42 from 10.0.0.1:6379 to 10.0.0.2:6379
10.0.0.1:6379 CLUSTER SETSLOT 42 NODE
10.0.0.2:6379 CLUSTER SETSLOT 42 NODE
"""

from .._errors import PlanningError
from .._planning import (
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
from .._quorate import create, fix, migrate, migration_over, move_slot, move_slots, rebalance, reshard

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

# They are found here, so this is the name that tracebacks, pickles and `repr(type)` show.
for _class in list(globals().values()):
    if isinstance(_class, type) and _class.__module__ in ("quorate._errors", "quorate._planning"):
        _class.__module__ = __name__
del _class
