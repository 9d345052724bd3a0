"""What clients of etcd do, without the connections: leases that are kept alive, locks, elections, transactions that are tried
again, and watches that miss nothing.

Each is a machine that says which requests to send, as JSON for etcd's gateway, and is told the answers. Keys and requests are
those of etcd's Go client, so that a lock of ours and one of ``etcdctl lock`` stand in one queue. All are driven alike:

1. Drain `Client.drain` until nothing comes, and do what the outputs say: send a `Call` and hand the answer to `Client.answer`;
   open a stream for a `Watch` and hand its lines to `Client.watched`.
2. Call `Client.tick` at `Client.next_tick_ms`. Times are milliseconds of any clock that does not go back.

A lock alone excludes nobody, for who held it may not know yet that it lost it. What it protects must look at the token:
`Fence`.
"""

from .._errors import IdNotDue, RevisionError, StaleToken
from .._quorate import Client, Election, Fence, Mutex, Observer, Session, Snowflake, Stm, WatchCache, WatchTracker, Worker
from .._revision import (
    ASKED,
    Answered,
    Asked,
    Call,
    Changed,
    ClientOutput,
    Committed,
    Conflict,
    Elected,
    Ended,
    EndWatch,
    Failed,
    Held,
    Leader,
    LeaderKey,
    NotLeader,
    Proclaimed,
    Progress,
    Released,
    Relisting,
    RequestProgress,
    Resigned,
    Restarted,
    SnowflakeConfig,
    Started,
    Unknown,
    Watch,
)

__all__ = [
    "ASKED",
    "Answered",
    "Asked",
    "Call",
    "Changed",
    "Client",
    "ClientOutput",
    "Committed",
    "Conflict",
    "Elected",
    "Election",
    "EndWatch",
    "Ended",
    "Failed",
    "Fence",
    "Held",
    "IdNotDue",
    "Leader",
    "LeaderKey",
    "Mutex",
    "NotLeader",
    "Observer",
    "Proclaimed",
    "Progress",
    "Released",
    "Relisting",
    "RequestProgress",
    "Resigned",
    "Restarted",
    "RevisionError",
    "Session",
    "Snowflake",
    "SnowflakeConfig",
    "StaleToken",
    "Started",
    "Stm",
    "Unknown",
    "Watch",
    "WatchCache",
    "WatchTracker",
    "Worker",
]

# They are found here, so this is the name that tracebacks, pickles and `repr(type)` show.
for _class in list(globals().values()):
    if isinstance(_class, type) and _class.__module__ in ("quorate._errors", "quorate._revision"):
        _class.__module__ = __name__
del _class
