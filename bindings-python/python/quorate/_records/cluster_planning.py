"""The results of `quorate.cluster.planning`."""

from __future__ import annotations

import typing  # noqa: F401  # `dataclass` fails if another thread is still loading it.
from collections.abc import Sequence
from dataclasses import dataclass

from .._lazy import keep_first_copy
from .._pickles import own_classes, publish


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


@dataclass(frozen=True, slots=True)
class SlotMove:  # {@core cluster::planning::SlotMove}
    """The move of one slot from one primary to another."""

    slot: int  # {@core}
    """The hash slot, from 0 to 16383."""
    from_: str  # {@core}
    """The node ID of the source."""
    to: str  # {@core}
    """The node ID of the target."""


publish("quorate.cluster.planning", own_classes(globals()))

keep_first_copy(__name__)
