"""The high-availability logic of Redis and etcd, as state machines that do no IO.

Bytes and events go in; values and decisions come out. The machines open no socket, read no clock and start no thread,
so they fit into any client, server, proxy or test, blocking or asynchronous.

- `quorate.resp`: the wire protocol of Redis and Valkey: replies, commands and requests.
- `quorate.client`: a client of Redis and Valkey. `quorate.aio` and `quorate.blocking` run it on real sockets.
- `quorate.telemetry`: OpenTelemetry spans and metrics for those two.
- `quorate.cluster`: Redis Cluster: hash slots, slot maps, client-side routing, and a cluster node.
- `quorate.sentinel`: a Redis Sentinel, and server discovery for clients.
- `quorate.replication`: Redis replication, and tracking of lost writes.
- `quorate.raft`: a Raft node that is compatible with etcd's.
- `quorate.revision`: etcd's multi-version store, and its clients' locks, elections and watches.
- `quorate.sim`: a deterministic simulator of these machines with disks, a network and clients.
- `quorate.trace`: a checker for traces of any Raft implementation.

Each of these loads on first use. Every exception that the package defines is a `quorate.Error` and has a stable ``code``.
"""

from ._lazy import on_first_use

TYPE_CHECKING = False
if TYPE_CHECKING:
    from . import client, cluster, raft, replication, resp, revision, sentinel, sim, trace
    from ._errors import Error
    from ._quorate import __version__
else:
    __getattr__, __dir__ = on_first_use(
        globals(),
        submodules=["client", "cluster", "raft", "replication", "resp", "revision", "sentinel", "sim", "trace"],
        names={"quorate._errors": ["Error"], "quorate._quorate": ["__version__"]},
    )

__all__ = ["Error", "__version__", "client", "cluster", "raft", "replication", "resp", "revision", "sentinel", "sim", "trace"]
