"""etcd's multi-version key-value store, with watches, leases and compaction.

Every write creates a new revision, a number that only grows. A read may ask for any revision that is not compacted, and
a watch may start at one, so that it misses no change. A `Store` is the state machine behind etcd's API, without the
server. Requests and responses have etcd's names and fields.

>>> from quorate.revision import News, Store, prefix_end
>>> store = Store()                                                        # 1. create it
>>> store.put("queue/1", "a").header.revision                              # 2. send it requests
2
>>> store.put("queue/1", "b").header.revision
3
>>> store.get("queue/1", revision=2)                                       # an earlier version
b'a'
>>> store.watch(1, "queue/", prefix_end("queue/"), start_revision=2)
>>> for output in store.drain():                                           # 3. process its outputs
...     match output:
...         case News(stream, response):
...             print(stream, [(event.type, event.kv.mod_revision) for event in response.events])
1 []
1 [('PUT', 2), ('PUT', 3)]

`quorate.revision.client` has the client side, such as locks and gap-free watches. `Store.serve` responds like etcd's
JSON gateway, so a short HTTP server can stand in for a cluster.
"""

from typing import TYPE_CHECKING

from .._errors import RevisionError
from .._lazy import on_first_use
from .._quorate import Auth, Namespace, Store, prefix_end, to_json
from .._records.revision import (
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

if TYPE_CHECKING:
    from . import client
else:
    __getattr__, __dir__ = on_first_use(globals(), submodules=["client"])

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
