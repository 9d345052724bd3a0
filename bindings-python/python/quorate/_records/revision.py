"""The messages of etcd, with etcd's own names and fields, and the outputs of `quorate.revision` and its clients."""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, is_dataclass
from typing import Final, Literal, TypeAlias

from .._errors import RevisionError
from .._lazy import keep_first_copy
from .._pickles import own_classes, publish

Data: TypeAlias = bytes | bytearray | memoryview | str
"""A key or value as an argument. A `str` is encoded as UTF-8."""


@dataclass(frozen=True, slots=True)
class Config:  # {@core revision::Config}
    """Settings of a `Store`."""

    profile: Literal["latest", "v3_4", "v3_5", "v3_6", "v3_7"] = field(default="latest", kw_only=True)  # {@core}
    """The etcd version whose behaviour the store follows. Default `"latest"`."""
    cluster_id: int = field(default=0, kw_only=True)  # {@core}
    """The cluster ID in response headers. Default 0."""
    member_id: int = field(default=0, kw_only=True)  # {@core}
    """The member ID in response headers. Default 0."""
    max_txn_ops: int = field(default=128, kw_only=True)  # {@core}
    """The maximum number of operations, or of comparisons, in a transaction, including nested ones. Default 128."""
    min_lease_ttl_s: int = field(default=2, kw_only=True)  # {@core}
    """The minimum lease TTL in seconds. It should be longer than an election takes. Default 2."""
    progress_notify_ms: int = field(default=600_000, kw_only=True)  # {@core}
    """The idle time in milliseconds after which a watch with `progress_notify` gets a progress notification. Default
    600,000.
    """
    max_response_bytes: int = field(default=2 << 20, kw_only=True)  # {@core}
    """The maximum bytes of events in one response to a watch that allows fragments. Default 2 MiB."""
    max_batch_revisions: int = field(default=1_000, kw_only=True)  # {@core}
    """The maximum number of revisions in one response to a watch that is catching up. Default 1,000."""
    sweep_per_write: int = field(default=16, kw_only=True)  # {@core}
    """The number of compacted changes that each write removes from memory. Default 16."""


@dataclass(frozen=True, slots=True)
class ResponseHeader:  # {@core revision::ResponseHeader}
    """The header of every response. It identifies the responding member and its revision."""

    cluster_id: int  # {@core}
    """The cluster ID."""
    member_id: int  # {@core}
    """The ID of the responding member."""
    revision: int  # {@core}
    """The store's revision."""
    raft_term: int  # {@core}
    """The member's Raft term."""


@dataclass(frozen=True, slots=True)
class KeyValue:  # {@core revision::KeyValue}
    """A key with its value and metadata at one revision."""

    key: bytes  # {@core}
    """The key."""
    create_revision: int  # {@core}
    """The revision in which the key was last created. 0 in a delete event."""
    mod_revision: int  # {@core}
    """The revision in which the key was last modified."""
    version: int  # {@core}
    """The number of puts since the key was created. 0 in a delete event."""
    value: bytes  # {@core}
    """The value."""
    lease: int  # {@core}
    """The ID of the lease attached to the key; 0 for none."""


@dataclass(frozen=True, slots=True)
class Event:  # {@core revision::Event}
    """A change to a key, as reported by a watch."""

    type: Literal["PUT", "DELETE"]
    """Whether the key was put or deleted. A key is also deleted when its lease expires or is revoked."""
    kv: KeyValue  # {@core}
    """The key-value pair after the change. For a deletion, only the key and the mod revision are set."""
    prev_kv: KeyValue | None  # {@core}
    """The previous key-value pair, if it was requested and has not been compacted."""


# ---- requests


@dataclass(frozen=True, slots=True)
class RangeRequest:  # {@core revision::RangeRequest}
    """A request to read a key or a range of keys."""

    key: Data  # {@core}
    """The key, or the start of the range."""
    range_end: Data = b""  # {@core}
    """The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on."""
    limit: int = field(default=0, kw_only=True)  # {@core}
    """The maximum number of keys to return. 0 or less for no limit."""
    revision: int = field(default=0, kw_only=True)  # {@core}
    """The revision to read at. 0 or less for the current revision."""
    sort_order: Literal["NONE", "ASCEND", "DESCEND"] = field(default="NONE", kw_only=True)
    """The order of the returned keys. ``"NONE"`` sorts ascending by `sort_target`."""
    sort_target: Literal["KEY", "VERSION", "CREATE", "MOD", "VALUE"] = field(default="KEY", kw_only=True)
    """The field to sort by. Ties are in key order."""
    serializable: bool = field(default=False, kw_only=True)  # {@core}
    """Whether any member may respond from its local state, which may be stale. A store ignores this field."""
    keys_only: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to omit the values."""
    count_only: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to return only the number of keys."""
    min_mod_revision: int = field(default=0, kw_only=True)  # {@core}
    """The lowest mod revision to return. 0 for no bound."""
    max_mod_revision: int = field(default=0, kw_only=True)  # {@core}
    """The highest mod revision to return. 0 for no bound."""
    min_create_revision: int = field(default=0, kw_only=True)  # {@core}
    """The lowest create revision to return. 0 for no bound."""
    max_create_revision: int = field(default=0, kw_only=True)  # {@core}
    """The highest create revision to return. 0 for no bound."""


@dataclass(frozen=True, slots=True)
class PutRequest:  # {@core revision::PutRequest}
    """A request to write a key."""

    key: Data  # {@core}
    """The key. It must not be empty."""
    value: Data = b""  # {@core}
    """The new value."""
    lease: int = field(default=0, kw_only=True)  # {@core}
    """The ID of the lease to attach to the key; 0 for none."""
    prev_kv: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to return the previous key-value pair."""
    ignore_value: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to keep the key's current value."""
    ignore_lease: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to keep the key's current lease."""


@dataclass(frozen=True, slots=True)
class DeleteRangeRequest:  # {@core revision::DeleteRangeRequest}
    """A request to delete a key or a range of keys."""

    key: Data  # {@core}
    """The key, or the start of the range."""
    range_end: Data = b""  # {@core}
    """The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on."""
    prev_kv: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to return the deleted key-value pairs."""


@dataclass(frozen=True, slots=True)
class Compare:  # {@core revision::Compare}
    """A comparison in a transaction. Only the operand that matches `target` is used."""

    key: Data  # {@core}
    """The key, or the start of the range."""
    target: Literal["VERSION", "CREATE", "MOD", "VALUE", "LEASE"] = "VERSION"
    """The field of the key to compare. For a missing key, a ``"VALUE"`` comparison fails and the other fields are 0."""
    result: Literal["EQUAL", "GREATER", "LESS", "NOT_EQUAL"] = "EQUAL"  # {@core}
    """The comparison operator."""
    version: int = field(default=0, kw_only=True)  # {@core}
    """The operand for comparing the key's version."""
    create_revision: int = field(default=0, kw_only=True)  # {@core}
    """The operand for comparing the key's create revision."""
    mod_revision: int = field(default=0, kw_only=True)  # {@core}
    """The operand for comparing the key's mod revision."""
    value: Data = field(default=b"", kw_only=True)  # {@core}
    """The operand for comparing the key's value."""
    lease: int = field(default=0, kw_only=True)  # {@core}
    """The operand for comparing the key's lease ID."""
    range_end: Data = field(default=b"", kw_only=True)  # {@core}
    """The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on. The
    comparison must hold for every key in the range.
    """


@dataclass(frozen=True, slots=True, kw_only=True)
class SnowflakeConfig:  # {@core revision::client::SnowflakeConfig}
    """Settings of a `Snowflake`. All generators of one kind of ID must use the same epoch and bit widths."""

    epoch_ms: int = 1_577_836_800_000  # {@core}
    """The Unix time in milliseconds from which timestamps count. Default the start of 2020."""
    time_bits: int = 41  # {@core}
    """The width of the timestamp in bits. Default 41, which lasts 69 years. The three widths may total at most 64;
    63 bits fit a signed integer, and 53 a JavaScript number.
    """
    worker_bits: int = 10  # {@core}
    """The width of the worker number in bits, at most 16. Default 10."""
    sequence_bits: int = 12  # {@core}
    """The width of the per-millisecond sequence number in bits. Default 12."""
    when_behind: Literal["wait", "borrow", "refuse"] = "wait"
    """The policy for when the clock is behind the last ID. ``"wait"``, the default, raises `IdNotDue`; ``"borrow"``
    uses future timestamps; ``"refuse"`` fails.
    """
    tolerance_ms: int = 10_000  # {@core}
    """The limit in milliseconds on how far the clock may go back under any policy, and on how far IDs may run ahead
    of it. Default 10,000.
    """


@dataclass(frozen=True, slots=True)
class TxnRequest:  # {@core revision::TxnRequest}
    """A transaction: atomically runs `success` if all comparisons hold, and `failure` otherwise."""

    compare: Sequence[Compare]  # {@core}
    """The comparisons that select the branch."""
    success: Sequence[RequestOp]  # {@core}
    """The operations to run if all comparisons hold."""
    failure: Sequence[RequestOp] = ()  # {@core}
    """The operations to run if any comparison fails."""


@dataclass(frozen=True, slots=True)
class CompactionRequest:  # {@core revision::CompactionRequest}
    """A request to compact the history."""

    revision: int  # {@core}
    """The revision to compact to. Earlier revisions can no longer be read."""
    physical: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to respond only after the compacted data has been removed."""


@dataclass(frozen=True, slots=True)
class HashKvRequest:  # {@core revision::HashKvRequest}
    """A request for the hash of the stored keys and their history."""

    revision: int = 0  # {@core}
    """The last revision to include. 0 for the current revision."""


@dataclass(frozen=True, slots=True)
class LeaseGrantRequest:  # {@core revision::LeaseGrantRequest}
    """A request to create a lease."""

    TTL: int
    """The time to live (TTL) in seconds: how long the lease lasts without a keep-alive."""
    ID: int = 0
    """The lease ID. 0 lets the server choose one."""


@dataclass(frozen=True, slots=True)
class LeaseRevokeRequest:  # {@core revision::LeaseRevokeRequest}
    """A request to revoke a lease and delete its attached keys."""

    ID: int
    """The lease ID."""


@dataclass(frozen=True, slots=True)
class LeaseKeepAliveRequest:  # {@core revision::LeaseKeepAliveRequest}
    """A request to renew a lease."""

    ID: int
    """The lease ID."""


@dataclass(frozen=True, slots=True)
class LeaseTimeToLiveRequest:  # {@core revision::LeaseTimeToLiveRequest}
    """A request for a lease's remaining TTL."""

    ID: int
    """The lease ID."""
    keys: bool = False  # {@core}
    """Whether to return the attached keys."""


@dataclass(frozen=True, slots=True)
class LeaseLeasesRequest:  # {@core revision::LeaseLeasesRequest}
    """A request to list all leases."""


RequestOp: TypeAlias = RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest
"""An operation in a transaction, for annotations."""
Request: TypeAlias = (
    RequestOp
    | CompactionRequest
    | HashKvRequest
    | LeaseGrantRequest
    | LeaseRevokeRequest
    | LeaseKeepAliveRequest
    | LeaseTimeToLiveRequest
    | LeaseLeasesRequest
)
"""Any request, for annotations."""


# ---- responses


@dataclass(frozen=True, slots=True)
class RangeResponse:  # {@core revision::RangeResponse}
    """The response to a range request."""

    header: ResponseHeader  # {@core}
    """The header. It has the store's current revision, not the requested one."""
    kvs: Sequence[KeyValue]  # {@core}
    """The matching keys with their values."""
    more: bool  # {@core}
    """Whether the limit cut off further keys."""
    count: int  # {@core}
    """The number of keys in the range, regardless of filters and limit."""


@dataclass(frozen=True, slots=True)
class PutResponse:  # {@core revision::PutResponse}
    """The response to a put request."""

    header: ResponseHeader  # {@core}
    """The header, with the revision of the write."""
    prev_kv: KeyValue | None  # {@core}
    """The previous key-value pair, if it was requested and the key existed."""


@dataclass(frozen=True, slots=True)
class DeleteRangeResponse:  # {@core revision::DeleteRangeResponse}
    """The response to a delete request."""

    header: ResponseHeader  # {@core}
    """The header, with the revision of the deletion, or the current revision if no key was deleted."""
    deleted: int  # {@core}
    """The number of keys deleted."""
    prev_kvs: Sequence[KeyValue]  # {@core}
    """The deleted key-value pairs, if they were requested."""


@dataclass(frozen=True, slots=True)
class TxnResponse:  # {@core revision::TxnResponse}
    """The response to a transaction."""

    header: ResponseHeader  # {@core}
    """The header, with the revision after the transaction."""
    succeeded: bool  # {@core}
    """Whether all comparisons held."""
    responses: Sequence[ResponseOp]  # {@core}
    """The responses to the operations that ran, in order."""


@dataclass(frozen=True, slots=True)
class CompactionResponse:  # {@core revision::CompactionResponse}
    """The response to a compaction request."""

    header: ResponseHeader  # {@core}
    """The header, with the current revision."""


@dataclass(frozen=True, slots=True)
class HashKvResponse:  # {@core revision::HashKvResponse}
    """The response to a hash request. Consistent members with the same compacted revision return the same hash."""

    header: ResponseHeader  # {@core}
    """The header, with the current revision."""
    hash: int  # {@core}
    """CRC-32C over the bytes that etcd stores."""
    compact_revision: int  # {@core}
    """The revision of the last compaction."""


@dataclass(frozen=True, slots=True)
class LeaseGrantResponse:  # {@core revision::LeaseGrantResponse}
    """The response to a lease grant request."""

    header: ResponseHeader  # {@core}
    """The header, with the current revision."""
    ID: int
    """The lease ID."""
    TTL: int
    """The granted TTL in seconds, which may be longer than requested."""


@dataclass(frozen=True, slots=True)
class LeaseRevokeResponse:  # {@core revision::LeaseRevokeResponse}
    """The response to a lease revoke request."""

    header: ResponseHeader  # {@core}
    """The header, with the revision in which the lease's keys were deleted, or the current revision if it had none."""


@dataclass(frozen=True, slots=True)
class LeaseKeepAliveResponse:  # {@core revision::LeaseKeepAliveResponse}
    """The response to a lease keep-alive request."""

    header: ResponseHeader  # {@core}
    """The header, with the current revision."""
    ID: int
    """The lease ID."""
    TTL: int
    """The new TTL in seconds. 0 if the lease no longer exists."""


@dataclass(frozen=True, slots=True)
class LeaseTimeToLiveResponse:  # {@core revision::LeaseTimeToLiveResponse}
    """The response to a lease time-to-live request."""

    header: ResponseHeader  # {@core}
    """The header, with the current revision."""
    ID: int
    """The lease ID."""
    TTL: int
    """The remaining TTL in seconds. -1 if the lease does not exist."""
    grantedTTL: int
    """The TTL in seconds that the lease was granted."""
    keys: Sequence[bytes]  # {@core}
    """The attached keys in sorted order, if they were requested."""


@dataclass(frozen=True, slots=True)
class LeaseStatus:
    """An entry in the list of leases."""

    ID: int
    """The lease ID."""


@dataclass(frozen=True, slots=True)
class LeaseLeasesResponse:  # {@core revision::LeaseLeasesResponse}
    """The response to a request to list all leases."""

    header: ResponseHeader  # {@core}
    """The header, with the current revision."""
    leases: Sequence[LeaseStatus]  # {@core}
    """The leases, sorted by ID."""


ResponseOp: TypeAlias = RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse
"""The response to an operation in a transaction, for annotations."""
Response: TypeAlias = (
    ResponseOp
    | CompactionResponse
    | HashKvResponse
    | LeaseGrantResponse
    | LeaseRevokeResponse
    | LeaseKeepAliveResponse
    | LeaseTimeToLiveResponse
    | LeaseLeasesResponse
)
"""Any response, for annotations."""


@dataclass(frozen=True, slots=True)
class WatchResponse:  # {@core revision::WatchResponse}
    """A message on a watch stream: events, a progress notification, or the creation or cancellation of a watch."""

    header: ResponseHeader  # {@core}
    """The header. In a progress notification, which has no events, a nonzero revision means that all events up to it
    have been sent.
    """
    watch_id: int  # {@core}
    """The watch ID; -1 for all watches of the stream."""
    created: bool  # {@core}
    """Whether this is the response to a request to create the watch."""
    canceled: bool  # {@core}
    """Whether the watch was canceled. No more events follow for it."""
    compact_revision: int  # {@core}
    """The compacted revision, if the watch was canceled because its next revision has been compacted; otherwise 0."""
    cancel_reason: str  # {@core}
    """The reason for the cancellation, as text."""
    fragment: bool  # {@core}
    """Whether this is a fragment whose events continue in the next response."""
    events: Sequence[Event]  # {@core}
    """The events, in order."""


# ---- outputs of a store


@dataclass(frozen=True, slots=True)
class News:  # {@core revision::Output::News}
    """Send a response on a watch stream."""

    stream: int  # {@core}
    """The ID of the watch stream."""
    response: WatchResponse  # {@core}
    """The watch response to send."""


@dataclass(frozen=True, slots=True)
class LeaseEnded:  # {@core revision::Output::LeaseEnded}
    """A lease has expired. Revoke it, through the Raft log if the store is replicated. This output repeats until the
    lease is revoked.
    """

    id: int  # {@core}
    """The lease ID."""


StoreOutput: TypeAlias = News | LeaseEnded
"""Any output of a `Store`, for annotations."""


# ---- outputs of clients: requests to the driver


@dataclass(frozen=True, slots=True)
class Call:  # {@members revision::client::Call}
    """Send a request to etcd's JSON gateway with ``POST``, and pass the response body to `Client.answer`."""

    id: int  # {@core}
    """The call ID, to pass to `answer` with the result."""
    path: str
    """The gateway path, such as ``/v3/kv/txn``."""
    body: str
    """The request's JSON body."""


def _requires_leader() -> Mapping[str, str]:
    return {"Grpc-Metadata-hasleader": "true"}


@dataclass(frozen=True, slots=True)
class Watch:  # {@members revision::client::Output::Watch}
    """Create a watch on a new stream (``/v3/watch``), replacing the previous stream.

    Pass each line of the response to `Client.watched`, and call `Client.watch_lost` if the stream breaks.
    """

    body: str
    """The request's JSON body."""
    headers: Mapping[str, str] = field(default_factory=_requires_leader, hash=False)
    """The HTTP headers to send; for gRPC, send the metadata ``hasleader``. They make a member end the stream when it
    loses its leader. Without them, it keeps the stream open and sends nothing.
    """


@dataclass(frozen=True, slots=True)
class RequestProgress:  # {@members revision::client::Output::RequestProgress}
    """Send a progress request on the watch stream.

    Ignore this output if the transport cannot do that: without a response, the client creates the watch again.
    """


@dataclass(frozen=True, slots=True)
class EndWatch:  # {@core revision::client::Output::EndWatch}
    """Close the watch stream."""


# ---- outputs of clients: events


@dataclass(frozen=True, slots=True)
class Started:  # {@core revision::client::Output::Started}
    """A `Session` has obtained its lease."""

    lease: int  # {@core}
    """The lease ID."""


@dataclass(frozen=True, slots=True)
class Ended:  # {@core revision::client::Output::Ended}
    """A `Session` has ended. Immediately stop all work that depends on its lease."""

    reason: Literal["closed", "expired", "unsure"]
    """The reason that the session ended. ``closed``: the application closed it. ``expired``: the lease no longer
    exists. ``unsure``: no keep-alive was acknowledged in time, so the lease may have expired.
    """


@dataclass(frozen=True, slots=True)
class Held:  # {@core revision::client::Output::Held}
    """A `Mutex` has acquired its lock, or a `Worker` its worker number."""

    token: int  # {@core}
    """The fencing token, which is greater than that of every earlier holder. The protected resource must reject
    lower tokens (`Fence`, `Mutex.guard`). Without that check there is no mutual exclusion, because an earlier
    holder may not know yet that it lost the lock.
    """
    revision: int  # {@core}
    """The store's revision when the acquisition was confirmed."""


@dataclass(frozen=True, slots=True)
class Released:  # {@core revision::client::Output::Released}
    """A `Mutex` has released its lock, or a `Worker` its worker number."""


@dataclass(frozen=True, slots=True)
class LeaderKey:  # {@core revision::client::LeaderKey}
    """The key that identifies the leader of an election, as in etcd's election service."""

    name: Data  # {@core}
    """The name of the election."""
    key: Data  # {@core}
    """The key that represents the leader in the store."""
    rev: int  # {@core}
    """The key's create revision, which serves as the fencing token."""
    lease: int  # {@core}
    """The ID of the lease attached to the key."""


@dataclass(frozen=True, slots=True)
class Elected:  # {@core revision::client::Output::Elected}
    """The candidate has won its `Election`."""

    leader: LeaderKey  # {@core}
    """The key that identifies the new leader."""
    revision: int  # {@core}
    """The store's revision when the candidate joined the election."""


@dataclass(frozen=True, slots=True)
class Proclaimed:  # {@core revision::client::Output::Proclaimed}
    """The leader's new value has been stored."""

    revision: int  # {@core}
    """The revision of the write."""


@dataclass(frozen=True, slots=True)
class Resigned:  # {@core revision::client::Output::Resigned}
    """The candidate has resigned, and is now neither the leader nor a candidate."""


@dataclass(frozen=True, slots=True)
class NotLeader:  # {@core revision::client::Output::NotLeader}
    """A proclamation failed, because the candidate is not the leader. etcd's clients report this as `election: not
    leader`.
    """


@dataclass(frozen=True, slots=True)
class Leader:  # {@core revision::client::Output::Leader}
    """An `Observer` has seen a change of the leader or of its value."""

    kv: KeyValue | None
    """The leader's key and value, or `None` if there is no leader."""


@dataclass(frozen=True, slots=True)
class Answered:  # {@core revision::client::Output::Answered}
    """The pending read of a `Stm` has completed, so repeat the read to get its result. From a `WatchCache`, the
    refresh has completed.
    """


@dataclass(frozen=True, slots=True)
class Committed:  # {@core revision::client::Output::Committed}
    """A `Stm` transaction has committed."""

    revision: int  # {@core}
    """The revision of the commit, or the current revision if it wrote nothing."""


@dataclass(frozen=True, slots=True)
class Conflict:  # {@core revision::client::Output::Conflict}
    """A `Stm` transaction conflicted with another write. Its writes were discarded; run it again from its first
    read.
    """


@dataclass(frozen=True, slots=True)
class Unknown:  # {@core revision::client::Output::Unknown}
    """The outcome of a `Stm` commit is unknown. Check whether it was applied before running it again."""


@dataclass(frozen=True, slots=True)
class Relisting:  # {@core revision::client::Output::Relisting}
    """A `WatchTracker` is listing all its keys, because it has no revision to resume from."""

    reason: Literal["start", "compacted", "behind", "other_cluster"]
    """The reason for the listing. ``start``: the tracker is starting. ``compacted``: its next revision has been
    compacted. ``behind``: the server's revision is lower than one already reported. ``other_cluster``: the cluster ID
    has changed.
    """


@dataclass(frozen=True, slots=True)
class Changed:  # {@core revision::client::Output::Changed}
    """All events of one revision. If `relisted` is set, the net changes since the last reported revision instead:
    several changes to a key are merged, and keys that were created and deleted in between are missing.
    """

    revision: int  # {@core}
    """The revision up to which all changes have now been reported."""
    events: Sequence[Event]  # {@core}
    """The events, in order."""
    relisted: bool  # {@core}
    """Whether the events are a diff computed from a listing."""


@dataclass(frozen=True, slots=True)
class Progress:  # {@core revision::client::Output::Progress}
    """The watched keys had no further changes up to a revision."""

    revision: int  # {@core}
    """The revision up to which all changes have now been reported."""


@dataclass(frozen=True, slots=True)
class Restarted:  # {@core revision::client::Output::Restarted}
    """The history was reset: the store was restored from a backup, or is a different cluster. The next changes are
    the diff to the new state.
    """

    from_: int  # {@core}
    """The last revision reported from the old history."""
    to: int  # {@core}
    """The current revision of the new history."""


@dataclass(frozen=True, slots=True)
class Failed:  # {@core revision::client::Output::Failed}
    """The client has failed. It holds nothing, waits for nothing, and may be started again."""

    error: RevisionError
    """The exception to raise in the caller."""


ClientOutput: TypeAlias = (
    Call
    | Watch
    | RequestProgress
    | EndWatch
    | Started
    | Ended
    | Held
    | Released
    | Elected
    | Proclaimed
    | Resigned
    | NotLeader
    | Leader
    | Answered
    | Committed
    | Conflict
    | Unknown
    | Relisting
    | Changed
    | Progress
    | Restarted
    | Failed
)
"""Any output of a client, for annotations."""


class Asked(enum.Enum):
    """The type of `ASKED`, for annotations."""

    ASKED = "asked"

    def __bool__(self) -> bool:
        return False

    def __repr__(self) -> str:
        return "ASKED"


ASKED: Final = Asked.ASKED
"""The result of `Stm.read` when the key must be fetched first. It is a singleton, so test for it with ``is``."""

RECORDS = tuple(name for name, value in globals().items() if isinstance(value, type) and is_dataclass(value))
"""The names of the dataclasses, which the extension module converts to and from the core's types."""


publish(
    "quorate.revision.client",
    [
        Answered,
        Asked,
        Call,
        Changed,
        Committed,
        Conflict,
        Elected,
        EndWatch,
        Ended,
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
    ],
)
publish("quorate.revision", own_classes(globals()))

keep_first_copy(__name__)
