"""etcd's client recipes without IO: sessions, locks, elections, retried transactions and gap-free watches.

Each is a state machine that emits requests, as JSON for etcd's gateway, and takes the responses. Keys and requests
match etcd's Go client, so a `Mutex` and ``etcdctl lock`` wait in the same queue. All are driven the same way:

1. Call `Client.drain` until it returns nothing, and process the outputs: send each `Call` and pass the response to
   `Client.answer`; open a stream for a `Watch` and pass its lines to `Client.watched`.
2. Call `Client.tick` at `Client.next_tick_ms`. Times are milliseconds on any monotonic clock.

A lock alone does not guarantee mutual exclusion, because a holder may not know yet that it has lost the lock. The
protected resource must check the fencing token: see `Fence`.
"""

from .._errors import IdNotDue, RevisionError, StaleToken
from .._quorate import Client, Election, Fence, Mutex, Observer, Session, Snowflake, Stm, WatchCache, WatchTracker, Worker
from .._records.revision import (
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
