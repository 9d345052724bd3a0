"""etcd's history of every key: a store that remembers each version, tells what changes, and forgets when told to.

Every write makes a new revision, a number that only grows. A read may ask for any revision that is not forgotten, and a watch
may begin at one, so that nobody misses a change. A `Store` is the state machine behind etcd's API without the server; requests
and answers have etcd's names and fields.

>>> from quorate.revision import News, Store, prefix_end
>>> store = Store()                                                        # 1. make it
>>> store.put("queue/1", "a").header.revision                              # 2. ask it for things
2
>>> store.put("queue/1", "b").header.revision
3
>>> store.get("queue/1", revision=2)                                       # as it was
b'a'
>>> store.watch(1, "queue/", prefix_end("queue/"), start_revision=2)
>>> for output in store.drain():                                           # 3. do what it says
...     match output:
...         case News(stream, response):
...             print(stream, [(event.type, event.kv.mod_revision) for event in response.events])
1 []
1 [('PUT', 2), ('PUT', 3)]

What clients of etcd do with it, from locks to watches that miss nothing, is `quorate.revision.client`. `Store.serve` answers as
etcd's JSON gateway does, so that an HTTP server of a few lines stands in for a cluster.
"""

from .._errors import RevisionError
from .._quorate import Auth, Namespace, Store, prefix_end, to_json
from .._revision import (
    CompactionRequest,
    CompactionResponse,
    Compare,
    Config,
    DeleteRangeRequest,
    DeleteRangeResponse,
    Event,
    HashKvRequest,
    HashKvResponse,
    KeyValue,
    LeaseEnded,
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseLeasesRequest,
    LeaseLeasesResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
    LeaseStatus,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
    News,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    Request,
    RequestOp,
    Response,
    ResponseHeader,
    ResponseOp,
    StoreOutput,
    TxnRequest,
    TxnResponse,
    WatchResponse,
)

__all__ = [
    "Auth",
    "CompactionRequest",
    "CompactionResponse",
    "Compare",
    "Config",
    "DeleteRangeRequest",
    "DeleteRangeResponse",
    "Event",
    "HashKvRequest",
    "HashKvResponse",
    "KeyValue",
    "LeaseEnded",
    "LeaseGrantRequest",
    "LeaseGrantResponse",
    "LeaseKeepAliveRequest",
    "LeaseKeepAliveResponse",
    "LeaseLeasesRequest",
    "LeaseLeasesResponse",
    "LeaseRevokeRequest",
    "LeaseRevokeResponse",
    "LeaseStatus",
    "LeaseTimeToLiveRequest",
    "LeaseTimeToLiveResponse",
    "Namespace",
    "News",
    "PutRequest",
    "PutResponse",
    "RangeRequest",
    "RangeResponse",
    "Request",
    "RequestOp",
    "Response",
    "ResponseHeader",
    "ResponseOp",
    "RevisionError",
    "Store",
    "StoreOutput",
    "TxnRequest",
    "TxnResponse",
    "WatchResponse",
    "client",
    "prefix_end",
    "to_json",
]

# They are found here, so this is the name that tracebacks, pickles and `repr(type)` show.
for _class in list(globals().values()):
    if isinstance(_class, type) and _class.__module__ in ("quorate._errors", "quorate._revision"):
        _class.__module__ = __name__
del _class

from . import client  # noqa: E402
