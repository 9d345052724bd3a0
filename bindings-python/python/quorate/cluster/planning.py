"""Cluster administration as lists of steps: creating a cluster, moving and rebalancing slots, and repairs.

The plans are those of ``redis-cli --cluster``. This module does no IO: the caller sends the commands and does the
waiting.

>>> from quorate.cluster import SlotMap, planning
>>> creation = planning.create([(f"10.0.0.{host}", 6379) for host in range(1, 7)], replicas=1)
>>> creation.primaries
[(0, range(0, 5461)), (1, range(5461, 10923)), (2, range(10923, 16384))]
>>> creation.replicas
[(4, 0), (5, 1), (3, 2)]
>>> nodes = "aa 10.0.0.1:6379@16379 master - 0 0 1 connected 0-16383\\nbb 10.0.0.2:6379@16379 master - 0 0 2 connected"
>>> cluster = SlotMap.from_nodes(nodes, ("10.0.0.1", 6379))
>>> for step in planning.move_slots(cluster, [planning.SlotMove(42, "aa", "bb")], databases=1):
...     match step:
...         case planning.Command(node, argv):
...             print(node, b" ".join(argv[:4]).decode())
...         case planning.MigrateKeys(slot, from_, to):
...             print("the keys of", slot, "from", from_, "to", to)
...         case planning.AwaitAgreement():
...             print("both agree on the owners")
10.0.0.2:6379 CLUSTER SETSLOT 42 IMPORTING
10.0.0.1:6379 CLUSTER SETSLOT 42 MIGRATING
the keys of 42 from 10.0.0.1:6379 to 10.0.0.2:6379
both agree on the owners
10.0.0.1:6379 CLUSTER SETSLOT 42 MIGRATING
10.0.0.2:6379 CLUSTER SETSLOT 42 NODE
10.0.0.1:6379 CLUSTER SETSLOT 42 NODE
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
from .._quorate import create, fix, migrate, migration_over, move_slot, move_slots, rebalance, reshard  # type: ignore[deprecated]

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

# Tracebacks, pickles and `repr(type)` show this public module as the home of these classes.
for _class in list(globals().values()):
    if isinstance(_class, type) and _class.__module__ in ("quorate._errors", "quorate._planning"):
        _class.__module__ = __name__
del _class
