"""The settings, outputs and status records of `quorate.replication`."""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, TypeAlias

from .._lazy import keep_first_copy
from .._pickles import own_classes, publish


class HistoryCause(enum.StrEnum):  # {@core replication::HistoryCause}
    """The reason why a server's replication ID changed."""

    PROMOTED = "promoted"  # {@core}
    """The server was promoted. It keeps its data, and the new history forks from the old one."""
    CONTINUED = "continued"  # {@core}
    """The replica adopted its primary's new ID. It keeps its data, and the new history forks from the old one."""
    RENEWED = "renewed"  # {@core}
    """The primary created or freed its backlog; without one, writes do not advance the offset. It keeps its data,
    but no replica can continue from the old ID.
    """
    LOADED = "loaded"  # {@core}
    """The replica loaded its primary's snapshot. Its previous data was discarded at `LoadSnapshot`."""


@dataclass(frozen=True, slots=True)
class SecondId:  # {@core replication::SecondId}
    """A server's previous replication ID, and the offset at which the current history forked from it."""

    id: str  # {@core}
    """The previous replication ID (`master_replid2`)."""
    offset: int  # {@core}
    """The first offset at which the two histories differ (`second_repl_offset`)."""


@dataclass(frozen=True, slots=True)
class History:  # {@core replication::History}
    """A server's position in the replication history: its replication IDs and offset."""

    id: str  # {@core}
    """The current replication ID (`master_replid`)."""
    offset: int  # {@core}
    """The replication offset, in bytes (`master_repl_offset`)."""
    second: SecondId | None = None  # {@core}
    """The previous replication ID, from which this history forked, if known."""

    def fork(self, id: str) -> History:
        """Returns the history that a promoted server starts: a new replication ID, with this history as the previous one."""
        return History(id, self.offset, SecondId(self.id, self.offset + 1))


@dataclass(frozen=True, slots=True)
class Stored:  # {@core replication::Stored}
    """The replication state that survives a restart in a snapshot (`repl-id` and `repl-offset` of an RDB file)."""

    id: str  # {@core}
    """The replication ID of the stored data."""
    offset: int  # {@core}
    """The replication offset of the stored data, in bytes."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Config:  # {@core replication::Config}
    """The settings of a replication `Server`. Names and defaults follow `redis.conf` of Redis 7.0. An empty string
    counts as unset.
    """

    port: int = 6379  # {@core}
    """The port on which the server listens, which it reports to its primary. Default 6379."""
    announce_ip: str | None = None  # {@core}
    """`replica-announce-ip`: the address that this replica announces. Default: the source address of its connection."""
    announce_port: int | None = None  # {@core}
    """`replica-announce-port`: the port that this replica announces. Default: `port`."""
    primary_user: str | None = None  # {@core}
    """`masteruser`: the user name for authenticating to the primary. Default: the default user."""
    primary_password: str | None = field(default=None, repr=False)  # {@core}
    """`masterauth`: the password for authenticating to the primary. Default: no authentication."""
    backlog_size: int = 1 << 20  # {@core}
    """`repl-backlog-size`: the size of the replication backlog, in bytes. Default 1 MiB; at least 16 KiB."""
    backlog_ttl_s: int = 3_600  # {@core}
    """`repl-backlog-ttl`: the seconds without a replica after which a primary frees its backlog and changes its
    replication ID. Default 3,600; 0 means never.
    """
    timeout_s: int = 60  # {@core}
    """`repl-timeout`: the seconds of silence after which either side closes the link. Default 60; at least 1."""
    ping_period_s: int = 10  # {@core}
    """`repl-ping-replica-period`: the seconds between pings in the replication stream. Default 10; at least 1."""
    min_replicas_to_write: int = 0  # {@core}
    """`min-replicas-to-write`: the number of good replicas that a primary needs to accept writes. Default 0: none."""
    min_replicas_max_lag_s: int = 10  # {@core}
    """`min-replicas-max-lag`: the whole seconds since its last acknowledgement for which a replica counts as good.
    Default 10; 0 disables the check.
    """
    diskless: bool = True  # {@core}
    """`repl-diskless-sync`: whether snapshots are streamed to replicas without being written to disk. Default true."""
    diskless_delay_s: int = 5  # {@core}
    """`repl-diskless-sync-delay`: the seconds that a diskless snapshot waits for more replicas. Default 5."""
    diskless_max_replicas: int = 0  # {@core}
    """`repl-diskless-sync-max-replicas`: the number of waiting replicas at which a diskless snapshot starts early.
    Default 0: always wait for the full delay.
    """
    held_limit: int = 256 << 20  # {@core}
    """The hard limit of `client-output-buffer-limit replica`: the maximum bytes of the stream buffered for one
    replica while it receives a snapshot. Default 256 MiB.
    """
    priority: int = 100  # {@core}
    """`replica-priority`: Sentinel prefers to promote replicas with a lower value, and never one with 0. Default
    100.
    """
    announced: bool = True  # {@core}
    """`replica-announced`: whether Sentinel reports this replica to clients. Default true."""
    read_only: bool = True  # {@core}
    """`replica-read-only`: whether a replica rejects client writes. Default true."""
    serve_stale: bool = True  # {@core}
    """`replica-serve-stale-data`: whether a replica serves clients while its link to the primary is down. Default
    true.
    """
    max_replicas: int = 10_000  # {@core}
    """The maximum number of replica connections. Default 10,000 (`maxclients`)."""
    seed: int = 0  # {@core} Give each server a different seed.
    """The seed from which replication IDs are generated. Give each server a different seed."""
    trace: bool = False  # {@core}
    """Whether to emit `Trace` events. Default false."""


# ---- outputs


@dataclass(frozen=True, slots=True)
class Send:  # {@core replication::Output::Send}
    """Send these bytes on a replica's connection, after all bytes sent before."""

    replica: int  # {@core}
    """The ID of the replica's connection."""
    data: bytes
    """A reply, or a part of the replication stream."""


@dataclass(frozen=True, slots=True)
class Close:  # {@core replication::Output::Close}
    """Close a replica's connection. The server has already removed it, so there is no need to report that it closed."""

    replica: int  # {@core}
    """The ID of the replica's connection."""


@dataclass(frozen=True, slots=True)
class TakeSnapshot:  # {@core replication::Output::TakeSnapshot}
    """Take a snapshot of the data as it is now, then call `Server.snapshot_taken`."""

    offset: int  # {@core}
    """The replication offset of the data. Store it in the snapshot, with the ID from `Server.history` and with
    `Server.stream_database`, so that a server that loads the snapshot can continue replicating from there.
    """


@dataclass(frozen=True, slots=True)
class Framing:  # {@members replication::Framing}
    """The framing around a snapshot on the wire.

    >>> from quorate.replication import Framing
    >>> Framing().head(5), Framing().tail()
    (b'$5\\r\\n', b'')
    """

    mark: str | None = None
    """The 40-character delimiter around a snapshot of unknown length, or `None` if the length is sent first."""

    def head(self, length: int) -> bytes:
        """Returns the bytes to send before a snapshot of `length` bytes."""
        return (f"${length}\r\n" if self.mark is None else f"$EOF:{self.mark}\r\n").encode()

    def tail(self) -> bytes:
        """Returns the bytes to send after the snapshot."""
        return (self.mark or "").encode()


@dataclass(frozen=True, slots=True)
class SendSnapshot:  # {@core replication::Output::SendSnapshot}
    """Send the snapshot on a replica's connection with the given framing, then call `Server.snapshot_sent`. Send
    nothing else on that connection in the meantime.
    """

    replica: int  # {@core}
    """The ID of the replica's connection."""
    framing: Framing  # {@core}
    """The framing to send before and after the snapshot."""


@dataclass(frozen=True, slots=True)
class Connect:  # {@core replication::Output::Connect}
    """Open a connection to the primary, then call `Server.connected` or `Server.closed`. Any earlier connection to a
    primary is already closed.
    """

    attempt: int  # {@core}
    """The attempt number, which identifies the new connection."""
    host: str  # {@core}
    """The primary's IP address or hostname."""
    port: int  # {@core}
    """The primary's port."""


@dataclass(frozen=True, slots=True)
class Disconnect:  # {@core replication::Output::Disconnect}
    """Close the connection to the primary. There is no need to report that it closed."""

    attempt: int  # {@core}
    """The attempt number of the connection."""


@dataclass(frozen=True, slots=True)
class SendToPrimary:  # {@core replication::Output::SendToPrimary}
    """Send these bytes to the primary."""

    attempt: int  # {@core}
    """The attempt number of the connection."""
    data: bytes = field(repr=False)
    """One or more encoded commands."""


@dataclass(frozen=True, slots=True)
class SnapshotBegins:  # {@core replication::Output::SnapshotBegins}
    """A snapshot transfer from the primary begins. Store the chunks that follow separately from the current data."""

    size: int | None  # {@core}
    """The snapshot's length in bytes, if the primary announced it. It is untrusted: do not allocate from it."""


@dataclass(frozen=True, slots=True)
class SnapshotBytes:  # {@core replication::Output::SnapshotBytes}
    """The next chunk of the snapshot that the primary is sending."""

    data: bytes
    """The bytes of the chunk."""


@dataclass(frozen=True, slots=True)
class LoadSnapshot:  # {@core replication::Output::LoadSnapshot}
    """The snapshot is complete. Discard all data, load the snapshot, then call `Server.snapshot_loaded`."""


@dataclass(frozen=True, slots=True)
class SnapshotAborted:  # {@core replication::Output::SnapshotAborted}
    """The snapshot transfer failed. Discard the chunks received so far."""


@dataclass(frozen=True, slots=True)
class Apply:  # {@core replication::Output::Apply}
    """Apply this command from the primary to the data."""

    args: Sequence[bytes]  # {@core}
    """The command's name and arguments."""
    offset: int  # {@core}
    """The replication offset after the command."""


@dataclass(frozen=True, slots=True)
class Waited:  # {@core replication::Output::Waited}
    """A client's `WAIT` has completed. Reply with the number of replicas."""

    client: int  # {@core}
    """The ID of the waiting client."""
    replicas: int  # {@core}
    """The number of replicas that acknowledged the client's writes."""
    timed_out: bool  # {@core}
    """Whether the timeout expired before enough replicas acknowledged."""


@dataclass(frozen=True, slots=True)
class WaitBroken:  # {@core replication::Output::WaitBroken}
    """The server became a replica while a client was blocked in `WAIT`. Reply with the error `UNBLOCKED`, and close
    the client's connection.
    """

    client: int  # {@core}
    """The ID of the waiting client."""


@dataclass(frozen=True, slots=True)
class HistoryChanged:  # {@core replication::Output::HistoryChanged}
    """The server's replication ID changed, or it loaded a snapshot."""

    history: History  # {@core}
    """The new replication IDs and offset."""
    cause: Literal["promoted", "continued", "renewed", "loaded"]  # {@core} See `HistoryCause`.
    """The reason for the change. See `HistoryCause`."""


@dataclass(frozen=True, slots=True)
class LinkChanged:  # {@core replication::Output::LinkChanged}
    """The link to the primary came up or went down (`master_link_status`)."""

    up: bool  # {@core}
    """Whether the link is up now."""


@dataclass(frozen=True, slots=True)
class Trace:  # {@core replication::Output::Trace}
    """A diagnostic event that explains a decision. Emitted only with `Config.trace`."""

    kind: str
    """The event's name in snake case, such as ``psync_decided`` or ``replica_timed_out``."""
    fields: Mapping[str, Any]
    """The event's details, by name."""


Output: TypeAlias = (
    Send
    | Close
    | TakeSnapshot
    | SendSnapshot
    | Connect
    | Disconnect
    | SendToPrimary
    | SnapshotBegins
    | SnapshotBytes
    | LoadSnapshot
    | SnapshotAborted
    | Apply
    | Waited
    | WaitBroken
    | HistoryChanged
    | LinkChanged
    | Trace
)
"""Any output of a `Server`, for annotations."""


# ---- status


@dataclass(frozen=True, slots=True)
class Replica:  # {@core replication::Replica}
    """A connected replica, as its primary sees it."""

    id: int  # {@core}
    """The ID of the replica's connection."""
    ip: str  # {@core}
    """The replica's address: the one that it announced, or else the source address of its connection."""
    port: int  # {@core}
    """The listening port that the replica announced, or 0."""
    state: Literal["handshake", "wait_snapshot_start", "wait_snapshot_end", "send_snapshot", "online"]  # {@core}
    """The replica's synchronization state."""
    ack_offset: int  # {@core}
    """The highest replication offset that the replica has acknowledged."""
    ack_s: int  # {@core}
    """The time of the replica's last acknowledgement, in seconds of Unix time."""


@dataclass(frozen=True, slots=True)
class Replicated:  # {@core replication::WriteStatus::Replicated}
    """More than one server has the write, and no server's history forked off before it."""

    servers: int  # {@core}
    """The number of servers that have the write."""


@dataclass(frozen=True, slots=True)
class AtRisk:  # {@core replication::WriteStatus::AtRisk}
    """The write still exists, but could be lost."""

    risk: Literal["one_copy", "forked"]
    """The reason. ``one_copy``: only one server has the write. ``forked``: a server was promoted without the write, and
    every server that replicates it loses the write too.
    """


@dataclass(frozen=True, slots=True)
class Lost:  # {@core replication::WriteStatus::Lost}
    """No server has the write any more."""

    at_ms: int  # {@core}
    """The time when the last copy was lost, in milliseconds."""


WriteStatus: TypeAlias = Replicated | AtRisk | Lost
"""The durability status of an acknowledged write, for annotations."""


@dataclass(frozen=True, slots=True)
class Counts:  # {@core replication::Counts}
    """The number of acknowledged writes, by status."""

    acknowledged: int  # {@core}
    """The total number of acknowledged writes."""
    replicated: int  # {@core}
    """The number of writes that are safely replicated (`Replicated`)."""
    at_risk: int  # {@core}
    """The number of writes that could still be lost (`AtRisk`)."""
    lost: int  # {@core}
    """The number of writes that no server has any more (`Lost`)."""


@dataclass(frozen=True, slots=True)
class Loss:  # {@core replication::Loss}
    """A group of acknowledged writes of one history that were lost at the same moment."""

    history: str  # {@core}
    """The replication ID under which the writes were made."""
    server: int | None
    """The server that had the last copy. `None` if the write was already lost when its acknowledgement was recorded."""
    writes: int  # {@core}
    """The number of lost writes."""
    first_offset: int  # {@core}
    """The replication offset of the first lost write."""
    last_offset: int  # {@core}
    """The replication offset of the last lost write."""
    first_ack_ms: int  # {@core}
    """The time when the first lost write was acknowledged, in milliseconds."""
    last_ack_ms: int  # {@core}
    """The time when the last lost write was acknowledged, in milliseconds."""
    lost_at_ms: int  # {@core}
    """The time when the writes were lost, in milliseconds."""

    @property
    def window_ms(self) -> int:
        """The milliseconds between the acknowledgements of the first and the last lost write."""
        return max(self.last_ack_ms - self.first_ack_ms, 0)


publish("quorate.replication", own_classes(globals()))

keep_first_copy(__name__)
