"""Cluster administration: check, create, add and remove nodes, fail over, move slots, rebalance, and repair.

`run` brings a cluster to a goal while clients use it::

    from quorate.cluster.operation import AddNode, Rebalance, run

    run("10.0.0.1:6379", AddNode("10.0.0.7:6379"), password="secret")
    run("10.0.0.1:6379", Rebalance(), password="secret")

`Operation` is the same without IO, for a driver of your own.
"""

from .._drivers.operation import run
from .._errors import OperationError
from .._quorate import ClusterOperation as Operation
from .._records.cluster_operation import (
    AddNode,
    Check,
    Close,
    Connect,
    Create,
    Dissolve,
    Done,
    Failed,
    Failover,
    Fix,
    Goal,
    MoveSlots,
    NodeName,
    Output,
    Progress,
    Rebalance,
    RebalanceMemory,
    RemoveNode,
    Replicate,
    Report,
    Reshard,
    Send,
)

__all__ = [
    "AddNode",
    "Check",
    "Close",
    "Connect",
    "Create",
    "Dissolve",
    "Done",
    "Failed",
    "Failover",
    "Fix",
    "Goal",
    "MoveSlots",
    "NodeName",
    "Operation",
    "OperationError",
    "Output",
    "Progress",
    "Rebalance",
    "RebalanceMemory",
    "RemoveNode",
    "Replicate",
    "Report",
    "Reshard",
    "Send",
    "run",
]

# Tracebacks, pickles and `repr(type)` show this public module as the home of these classes.
for _class in list(globals().values()):
    if isinstance(_class, type) and _class.__module__ in ("quorate._errors", "quorate._records.cluster_operation"):
        _class.__module__ = __name__
del _class
