"""Messages of etcd, and what stores and clients say, as plain Python classes. Names and fields are etcd's own."""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, is_dataclass
from typing import Final, Literal, TypeAlias

from ._errors import RevisionError

Data: TypeAlias = bytes | bytearray | memoryview | str
"""Bytes that go in. Text is UTF-8."""


@dataclass(frozen=True, slots=True)
class Config:
    """Settings of a `Store`."""

    profile: Literal["latest", "v3_4", "v3_5", "v3_6", "v3_7"] = field(default="latest", kw_only=True)
    """Whose rules hold where versions of etcd differ: those of the latest, or of one from 3.4 to 3.7. Default ``"latest"``."""
    cluster_id: int = field(default=0, kw_only=True)
    """What answers say which cluster it is. Default 0."""
    member_id: int = field(default=0, kw_only=True)
    """What answers say which member it is. Default 0."""
    max_txn_ops: int = field(default=128, kw_only=True)
    """The most requests, or conditions, of a transaction; those of one within count too. Default 128."""
    min_lease_ttl_s: int = field(default=2, kw_only=True)
    """What a lease lasts at least, in seconds: longer than an election. Default 2."""
    progress_notify_ms: int = field(default=600_000, kw_only=True)
    """After how long without news a watch that wants it is told how far it is. Default 600,000."""
    max_response_bytes: int = field(default=2 << 20, kw_only=True)
    """The most bytes of events in an answer that may be cut in parts. Default 2 MiB."""
    max_batch_revisions: int = field(default=1_000, kw_only=True)
    """The most revisions in an answer to a watch that is behind. Default 1,000."""
    sweep_per_write: int = field(default=16, kw_only=True)
    """How many superseded changes are dropped with each write, after history is forgotten. Default 16."""


@dataclass(frozen=True, slots=True)
class ResponseHeader:
    """What every answer says of the store that gave it."""

    cluster_id: int
    """Which cluster it belongs to."""
    member_id: int
    """Which member it is."""
    revision: int
    """Its revision."""
    raft_term: int
    """The term of the Raft group that it applies to."""


@dataclass(frozen=True, slots=True)
class KeyValue:
    """A key as it was at one revision."""

    key: bytes
    """The key."""
    create_revision: int
    """The revision in which it was created last. 0 in the event of its deletion."""
    mod_revision: int
    """The revision in which it was changed last."""
    version: int
    """How often it was put since it was created. 0 in the event of its deletion."""
    value: bytes
    """Its value."""
    lease: int
    """The lease that it lives by; 0 for none."""


@dataclass(frozen=True, slots=True)
class Event:
    """A change."""

    type: Literal["PUT", "DELETE"]
    """Of which kind. A key whose lease ended is deleted."""
    kv: KeyValue
    """The key as it is now; of a deleted one only its name and the revision."""
    prev_kv: KeyValue | None
    """What it was before, if that was asked for and is known."""


# ---- requests


@dataclass(frozen=True, slots=True)
class RangeRequest:
    """Which keys, and what of them: `Store.range` says what the fields mean."""

    key: Data
    range_end: Data = b""
    limit: int = field(default=0, kw_only=True)
    revision: int = field(default=0, kw_only=True)
    sort_order: Literal["NONE", "ASCEND", "DESCEND"] = field(default="NONE", kw_only=True)
    """``"NONE"`` is as the target says: ascending, if it is not the key."""
    sort_target: Literal["KEY", "VERSION", "CREATE", "MOD", "VALUE"] = field(default="KEY", kw_only=True)
    """Ties are in the order of keys."""
    serializable: bool = field(default=False, kw_only=True)
    keys_only: bool = field(default=False, kw_only=True)
    count_only: bool = field(default=False, kw_only=True)
    min_mod_revision: int = field(default=0, kw_only=True)
    max_mod_revision: int = field(default=0, kw_only=True)
    min_create_revision: int = field(default=0, kw_only=True)
    max_create_revision: int = field(default=0, kw_only=True)


@dataclass(frozen=True, slots=True)
class PutRequest:
    """A key to be written."""

    key: Data
    value: Data = b""
    lease: int = field(default=0, kw_only=True)
    """The lease that it lives by from now on; 0 for none."""
    prev_kv: bool = field(default=False, kw_only=True)
    """Answer with what it was before."""
    ignore_value: bool = field(default=False, kw_only=True)
    """Keep the value that it has."""
    ignore_lease: bool = field(default=False, kw_only=True)
    """Keep the lease that it has."""


@dataclass(frozen=True, slots=True)
class DeleteRangeRequest:
    """Keys to be deleted."""

    key: Data
    range_end: Data = b""
    prev_kv: bool = field(default=False, kw_only=True)
    """Answer with what they were before."""


@dataclass(frozen=True, slots=True)
class Compare:
    """A condition of a transaction. Of the operands only that of the target counts."""

    key: Data
    target: Literal["VERSION", "CREATE", "MOD", "VALUE", "LEASE"] = "VERSION"
    """What is compared. Of a key that is not there the value fulfils nothing, and all others are 0."""
    result: Literal["EQUAL", "GREATER", "LESS", "NOT_EQUAL"] = "EQUAL"
    """How it is compared."""
    version: int = field(default=0, kw_only=True)
    create_revision: int = field(default=0, kw_only=True)
    mod_revision: int = field(default=0, kw_only=True)
    value: Data = field(default=b"", kw_only=True)
    lease: int = field(default=0, kw_only=True)
    range_end: Data = field(default=b"", kw_only=True)
    """All keys of a range must fulfil it."""


@dataclass(frozen=True, slots=True, kw_only=True)
class SnowflakeConfig:
    """How ids are made. All who make ids of one kind have the same epoch and bits, at most 64 in all."""

    epoch_ms: int = 1_577_836_800_000
    """The Unix time from which milliseconds are counted. Default the beginning of 2020."""
    time_bits: int = 41
    worker_bits: int = 10
    sequence_bits: int = 12
    when_behind: Literal["wait", "borrow", "refuse"] = "wait"
    """When the clock is behind the last id: raise `IdNotDue`, go on with times that are yet to come, or refuse."""
    tolerance_ms: int = 10_000
    """How far the clock may go back before that is refused in any case, and how much time is borrowed."""


@dataclass(frozen=True, slots=True)
class TxnRequest:
    """Several requests as one: those of `success` if all conditions hold, else those of `failure`."""

    compare: Sequence[Compare]
    success: Sequence[RequestOp]
    failure: Sequence[RequestOp] = ()


@dataclass(frozen=True, slots=True)
class CompactionRequest:
    """History to be forgotten."""

    revision: int
    """What was superseded before that revision goes."""
    physical: bool = field(default=False, kw_only=True)
    """Answer only when it has gone."""


@dataclass(frozen=True, slots=True)
class HashKvRequest:
    """A question for the hash of all that is stored."""

    revision: int = 0
    """Up to which revision. 0 for the present one."""


@dataclass(frozen=True, slots=True)
class LeaseGrantRequest:
    """A lease to be granted."""

    TTL: int
    """How long it lasts without being kept alive, in seconds."""
    ID: int = 0
    """Its number. 0 to have one chosen."""


@dataclass(frozen=True, slots=True)
class LeaseRevokeRequest:
    """A lease to be ended, with the keys that live by it."""

    ID: int


@dataclass(frozen=True, slots=True)
class LeaseKeepAliveRequest:
    """A lease to be kept alive."""

    ID: int


@dataclass(frozen=True, slots=True)
class LeaseTimeToLiveRequest:
    """A question about a lease."""

    ID: int
    keys: bool = False
    """Whether its keys are wanted."""


@dataclass(frozen=True, slots=True)
class LeaseLeasesRequest:
    """A question for all leases."""


RequestOp: TypeAlias = RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest
"""A request of a transaction."""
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


# ---- answers


@dataclass(frozen=True, slots=True)
class RangeResponse:
    """What there is."""

    header: ResponseHeader
    """The store's revision, not the one that was asked about."""
    kvs: Sequence[KeyValue]
    """The keys."""
    more: bool
    """Whether there are more than the limit."""
    count: int
    """How many keys are in the range, whatever filters and limit leave out."""


@dataclass(frozen=True, slots=True)
class PutResponse:
    """A key was written."""

    header: ResponseHeader
    """The revision in which it was."""
    prev_kv: KeyValue | None
    """What it was before, if that was asked for and it was there."""


@dataclass(frozen=True, slots=True)
class DeleteRangeResponse:
    """Keys were deleted."""

    header: ResponseHeader
    """The revision in which they were; the present one if there were none."""
    deleted: int
    """How many there were."""
    prev_kvs: Sequence[KeyValue]
    """What they were before, if that was asked for."""


@dataclass(frozen=True, slots=True)
class TxnResponse:
    """What a transaction did."""

    header: ResponseHeader
    """The revision behind it."""
    succeeded: bool
    """Whether the conditions held."""
    responses: Sequence[ResponseOp]
    """The answers to the requests that were carried out."""


@dataclass(frozen=True, slots=True)
class CompactionResponse:
    """History is forgotten."""

    header: ResponseHeader


@dataclass(frozen=True, slots=True)
class HashKvResponse:
    """A hash by which members can be compared."""

    header: ResponseHeader
    hash: int
    """CRC-32C over the bytes that etcd stores."""
    compact_revision: int
    """Up to where history is forgotten."""


@dataclass(frozen=True, slots=True)
class LeaseGrantResponse:
    """A lease was granted."""

    header: ResponseHeader
    ID: int
    """Its number."""
    TTL: int
    """How long it really lasts, in seconds."""


@dataclass(frozen=True, slots=True)
class LeaseRevokeResponse:
    """A lease was ended."""

    header: ResponseHeader
    """The revision in which its keys were deleted; the present one if it had none."""


@dataclass(frozen=True, slots=True)
class LeaseKeepAliveResponse:
    """A lease that was kept alive."""

    header: ResponseHeader
    ID: int
    """Which."""
    TTL: int
    """How long it lasts from now on, in seconds. 0 if there is no such lease any more."""


@dataclass(frozen=True, slots=True)
class LeaseTimeToLiveResponse:
    """How a lease stands."""

    header: ResponseHeader
    ID: int
    """Which."""
    TTL: int
    """How many seconds are left. -1 if there is no such lease."""
    grantedTTL: int
    """How many it was granted."""
    keys: Sequence[bytes]
    """The keys that live by it, in order, if they were asked for."""


@dataclass(frozen=True, slots=True)
class LeaseStatus:
    """A lease in a list."""

    ID: int


@dataclass(frozen=True, slots=True)
class LeaseLeasesResponse:
    """All leases."""

    header: ResponseHeader
    leases: Sequence[LeaseStatus]
    """In the order of their numbers."""


ResponseOp: TypeAlias = RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse
"""What a request of a transaction did."""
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
"""Any answer, for annotations."""


@dataclass(frozen=True, slots=True)
class WatchResponse:
    """News of a watch."""

    header: ResponseHeader
    """If there are no events, and its revision is not 0: all up to that revision were told."""
    watch_id: int
    """Which watch; -1 for all of the stream."""
    created: bool
    """The watch was made."""
    canceled: bool
    """The watch has ended."""
    compact_revision: int
    """Not 0 if the watch ended because what it wanted is forgotten: up to there."""
    cancel_reason: str
    """Why it ended, in words."""
    fragment: bool
    """Whether the rest of these events comes with the next answer."""
    events: Sequence[Event]
    """What changed, in order."""


# ---- what a store says


@dataclass(frozen=True, slots=True)
class News:
    """Send this over a stream of watches."""

    stream: int
    """Which."""
    response: WatchResponse
    """What."""


@dataclass(frozen=True, slots=True)
class LeaseEnded:
    """A lease's time is over. Have it revoked: by the group, if the store is one of several. Comes again if it is not."""

    id: int
    """Which."""


StoreOutput: TypeAlias = News | LeaseEnded
"""Any output of a store, for annotations."""


# ---- what clients want done


@dataclass(frozen=True, slots=True)
class Call:
    """Send this to etcd's gateway by ``POST``, and hand over the body of its answer with `Client.answer`."""

    id: int
    """What to answer with."""
    path: str
    """Where the gateway takes it: ``/v3/kv/txn``."""
    body: str
    """The JSON."""


def _requires_leader() -> Mapping[str, str]:
    return {"Grpc-Metadata-hasleader": "true"}


@dataclass(frozen=True, slots=True)
class Watch:
    """Make a watch on a new stream (``/v3/watch``), in place of the last one.

    Hand over each line that comes with `Client.watched`, or say `Client.watch_lost`.
    """

    body: str
    """The JSON."""
    headers: Mapping[str, str] = field(default_factory=_requires_leader, hash=False)
    """What HTTP sends with it; for gRPC it is the metadata ``hasleader``. The server ends the stream then when it has lost its
    leader; else it says nothing, and keeps it open."""


@dataclass(frozen=True, slots=True)
class RequestProgress:
    """Ask on that stream how far the watch is. Where one cannot, leave it: the watch is made anew when no answer comes."""


@dataclass(frozen=True, slots=True)
class EndWatch:
    """Close that stream."""


# ---- what they say


@dataclass(frozen=True, slots=True)
class Started:
    """The lease of a `Session` is there."""

    lease: int
    """Its number."""


@dataclass(frozen=True, slots=True)
class Ended:
    """A `Session` is over. Nothing that rests on the lease holds any more: stop at once."""

    reason: Literal["closed", "expired", "unsure"]
    """It was closed; the server has no such lease any more; or it was not heard in time that the lease lives on."""


@dataclass(frozen=True, slots=True)
class Held:
    """A `Mutex` is held."""

    token: int
    """Greater than that of everybody who held it before. What the lock protects must refuse a lesser one.

    `Fence` does, and so does a transaction with `Mutex.guard`.
    """
    revision: int
    """The store's revision when that was found."""


@dataclass(frozen=True, slots=True)
class Released:
    """A `Mutex` is given back."""


@dataclass(frozen=True, slots=True)
class LeaderKey:
    """The key by which somebody leads, as etcd's election service names it."""

    name: Data
    """The election."""
    key: Data
    """The key."""
    rev: int
    """The revision in which it was made: the fencing token."""
    lease: int
    """The lease that it lives by."""


@dataclass(frozen=True, slots=True)
class Elected:
    """An `Election` is won."""

    leader: LeaderKey
    """By which key."""
    revision: int
    """The store's revision when it became a candidate."""


@dataclass(frozen=True, slots=True)
class Proclaimed:
    """The new value of a leader is there."""

    revision: int
    """Since which revision."""


@dataclass(frozen=True, slots=True)
class Resigned:
    """It is no leader and no candidate any more, because it wanted so."""


@dataclass(frozen=True, slots=True)
class NotLeader:
    """It does not lead: it wanted to say something, and somebody else does."""


@dataclass(frozen=True, slots=True)
class Leader:
    """An `Observer` sees that somebody leads, or says something else."""

    kv: KeyValue | None
    """The leader's key; `None` if nobody leads."""


@dataclass(frozen=True, slots=True)
class Answered:
    """What an `Stm` read last is known now: read it again."""


@dataclass(frozen=True, slots=True)
class Committed:
    """An `Stm` is done."""

    revision: int
    """In which revision, if it wrote something."""


@dataclass(frozen=True, slots=True)
class Conflict:
    """What an `Stm` read has changed: run it again from its first read. Its writes are forgotten."""


@dataclass(frozen=True, slots=True)
class Unknown:
    """The commit of an `Stm` has no answer: it may be done, and may not. Look before it is run again."""


@dataclass(frozen=True, slots=True)
class Relisting:
    """A `WatchTracker` asks what there is, instead of going on."""

    reason: Literal["start", "compacted", "behind", "other_cluster"]
    """It begins; what it wants next is forgotten; the server is behind what was told already; or it is another cluster."""


@dataclass(frozen=True, slots=True)
class Changed:
    """All that changed in one revision, or since the last one."""

    revision: int
    """Up to which revision everything is told now."""
    events: Sequence[Event]
    """The changes, in order."""
    relisted: bool
    """Whether they are a difference between then and now: then several changes of a key are one."""


@dataclass(frozen=True, slots=True)
class Progress:
    """Nothing else happened up to that revision."""

    revision: int
    """Which."""


@dataclass(frozen=True, slots=True)
class Restarted:
    """Revisions begin anew below the last one: the store was restored, or is another. The next changes are the difference."""

    from_: int
    """Up to where everything was told."""
    to: int
    """Where it is now."""


@dataclass(frozen=True, slots=True)
class Failed:
    """The client gave up. It holds nothing, waits for nothing, and may be begun again."""

    error: RevisionError
    """Why: to be raised where it was begun."""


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
"""What `Stm.read` returns when the key has to be asked for first. It is the only object of its type, so test it with ``is``."""

RECORDS = tuple(name for name, thing in globals().items() if isinstance(thing, type) and is_dataclass(thing))
"""The classes that are made where the core is."""
