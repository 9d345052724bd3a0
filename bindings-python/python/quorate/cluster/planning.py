"""The arithmetic of cluster administration, which `quorate.cluster.operation` carries out.

>>> from quorate.cluster import SlotMap, planning
>>> creation = planning.create([(f"10.0.0.{host}", 6379) for host in range(1, 7)], replicas=1)
>>> creation.primaries
[(0, range(0, 5461)), (1, range(5461, 10923)), (2, range(10923, 16384))]
>>> creation.replicas
[(4, 0), (5, 1), (3, 2)]
"""

from .._errors import PlanningError
from .._quorate import create, rebalance, reshard
from .._records.cluster_planning import Creation, SlotMove
from .._records.cluster_steps import *  # noqa: F403  # Stored pickles look for these classes here.

__all__ = ["Creation", "PlanningError", "SlotMove", "create", "rebalance", "reshard"]
