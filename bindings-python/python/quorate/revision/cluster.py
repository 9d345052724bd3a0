"""A client of a whole etcd cluster, without IO. It chooses the member, logs in, enforces deadlines and retries.

The recipes of `quorate.revision.client` run on it. Use it to write a driver for another HTTP client or event loop;
`quorate.aio.Etcd` is the one for asyncio.
"""

from .._errors import EtcdConnectionError
from .._etcd.outputs import Abort, Closed, ClusterOutput, Done, HttpRequest, Ready
from .._etcd.reports import Event, EventKind, Stats
from .._quorate import ClusterClient

__all__ = [
    "Abort",
    "Closed",
    "ClusterClient",
    "ClusterOutput",
    "Done",
    "EtcdConnectionError",
    "Event",
    "EventKind",
    "HttpRequest",
    "Ready",
    "Stats",
]

# Tracebacks, pickles and `repr(type)` show this public module as the home of these classes.
for _class in (Abort, Closed, Done, EtcdConnectionError, Event, HttpRequest, Ready, Stats):
    _class.__module__ = __name__
del _class
