"""Simulated worlds: the machines of this package with disks, a network and clients, on a virtual clock.

A `World` is deterministic: the same version, seed, settings and actions give the same run everywhere, event for event.
So a run can be saved as a script, stepped through backwards, branched, and compared across languages by its hash. Use
it to learn how a protocol handles faults, and to test your code against them.

>>> from quorate.sim import SECOND, World
>>> world = World("raft", nodes=3, timers=False, seed=7)        # 1. create it, without election timers
>>> world.act("timeout 1")                                      # 2. apply an action
>>> world.until("leader == 1")                                  # 3. let time pass
True
>>> world.act("partition 1 c1 | 2 3")
>>> world.act("ask c1 x=1 1")
>>> world.act("timeout 2")
>>> world.run_for(2 * SECOND)
>>> world.ask("leaders")                                        # 4. query it: node 1 is a stale leader
'1 2'
>>> [machine["term"] for machine in world.view()["machines"]]   # or inspect the whole state
[2, 3, 3]
>>> world.history()[0]["fate"]
'unknown'
>>> world.act("heal")
>>> world.until("converged == yes")
True
>>> world.violations()
[]

After every event, the world checks its machines' invariants: for example, that each term has at most one leader, that
committed entries are never lost, and that the clients' history is linearizable. `World.violations` lists the
violations, with the nodes involved.

Times are whole microseconds since the world began; see `MILLISECOND` and `SECOND`. `World.view`, `World.events` and
`World.history` return JSON-like dicts and lists, which are the same in every language and are typed for type checkers.
Actions and questions are text, as in scenario scripts; ``docs/reference/scripts.md`` lists them all.
"""

from ._errors import SimError
from ._quorate import World
from ._records.sim import (
    MILLISECOND,
    SECOND,
    Activity,
    AttachedView,
    ClientView,
    Details,
    Duration,
    EntryView,
    Event,
    Failure,
    InFlight,
    KeyView,
    LeaseView,
    Link,
    MachineView,
    MembersView,
    MemberView,
    Moment,
    Operation,
    PeerView,
    ProgressView,
    RaftMessageView,
    Report,
    RuleView,
    SentinelView,
    ServerView,
    Settings,
    Share,
    Slow,
    StoreView,
    View,
    Violation,
    VoteView,
    WriteView,
    WrittenView,
)

__all__ = [
    "MILLISECOND",
    "SECOND",
    "Activity",
    "AttachedView",
    "ClientView",
    "Details",
    "Duration",
    "EntryView",
    "Event",
    "Failure",
    "InFlight",
    "KeyView",
    "LeaseView",
    "Link",
    "MachineView",
    "MemberView",
    "MembersView",
    "Moment",
    "Operation",
    "PeerView",
    "ProgressView",
    "RaftMessageView",
    "Report",
    "RuleView",
    "SentinelView",
    "ServerView",
    "Settings",
    "Share",
    "SimError",
    "Slow",
    "StoreView",
    "View",
    "Violation",
    "VoteView",
    "World",
    "WriteView",
    "WrittenView",
]
