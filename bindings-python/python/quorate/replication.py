"""Replication between Redis servers: offsets, replication IDs, partial and full resynchronization, and lost writes.

A `Server` is the replication logic of one ``redis-server``. It holds no data and opens no connection. It speaks the
real protocol, so its peer may be a real server. Call a method for each input, then call `Server.drain` and process the
outputs in order. Times are milliseconds of Unix time on the server's own clock.

Replication is asynchronous, so an acknowledged write may still be lost. A `Ledger` records acknowledged writes and each
server's position, and reports whether each write is replicated, at risk or lost.

>>> from quorate.replication import *
>>> from quorate.resp import RequestDecoder
>>> primary = Server(Config(port=6379, seed=1, diskless_delay_s=0), now_ms=0)
>>> replica = Server(Config(port=6380, seed=2), now_ms=0)
>>> primary.accept(7, "10.0.0.2", now_ms=0)
>>> replica.replicate_from("10.0.0.1", 6379, now_ms=0)
True
>>> requests = RequestDecoder()
>>> while outputs := replica.drain() + primary.drain():
...     for output in outputs:
...         match output:
...             case Connect(attempt):
...                 replica.connected(attempt, now_ms=0)
...             case SendToPrimary(attempt, data):
...                 requests.feed(data)
...                 for request in requests:
...                     primary.request(7, request, now_ms=0)
...             case Send(7, data):
...                 replica.received(1, data, now_ms=0)
...             case TakeSnapshot():
...                 primary.snapshot_taken(ok=True, now_ms=0)
...             case SendSnapshot(7, framing):
...                 replica.received(1, framing.head(8) + b"the data" + framing.tail(), now_ms=0)
...                 primary.snapshot_sent(7, ok=True, now_ms=0)
...             case LoadSnapshot():
...                 replica.snapshot_loaded(ok=True, now_ms=0)
>>> replica.link_is_up
True
>>> replica.history == primary.history
True
"""

from ._errors import Refused, ReplicationError, StaleAttempt
from ._quorate import Ledger, Server
from ._records.replication import (
    Apply,
    AtRisk,
    Close,
    Config,
    Connect,
    Counts,
    Disconnect,
    Framing,
    History,
    HistoryCause,
    HistoryChanged,
    LinkChanged,
    LoadSnapshot,
    Loss,
    Lost,
    Output,
    Replica,
    Replicated,
    SecondId,
    Send,
    SendSnapshot,
    SendToPrimary,
    SnapshotAborted,
    SnapshotBegins,
    SnapshotBytes,
    Stored,
    TakeSnapshot,
    Trace,
    WaitBroken,
    Waited,
    WriteStatus,
)

__all__ = [
    "Apply",
    "AtRisk",
    "Close",
    "Config",
    "Connect",
    "Counts",
    "Disconnect",
    "Framing",
    "History",
    "HistoryCause",
    "HistoryChanged",
    "Ledger",
    "LinkChanged",
    "LoadSnapshot",
    "Loss",
    "Lost",
    "Output",
    "Refused",
    "Replica",
    "Replicated",
    "ReplicationError",
    "SecondId",
    "Send",
    "SendSnapshot",
    "SendToPrimary",
    "Server",
    "SnapshotAborted",
    "SnapshotBegins",
    "SnapshotBytes",
    "StaleAttempt",
    "Stored",
    "TakeSnapshot",
    "Trace",
    "WaitBroken",
    "Waited",
    "WriteStatus",
]
