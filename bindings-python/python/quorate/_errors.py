"""The exceptions, defined in Python so that they can be imported, subclassed, pickled and documented like any other."""

from __future__ import annotations

from _collections_abc import Mapping, Sequence

from ._lazy import DeferredTyping, keep_first_copy
from ._pickles import publish

TYPE_CHECKING = False
if TYPE_CHECKING:
    import typing

    from ._records.cluster import PartFailure
else:
    typing = DeferredTyping()


class Error(Exception):
    """The base class of every exception that this package defines."""

    @property
    def code(self) -> str:
        """A stable error code in snake case. Those of the Rust core are the same in every language."""
        return "error"


class _CodedError(Error):
    """An error whose code is passed to its constructor."""

    def __init__(self, message: str, code: str) -> None:
        super().__init__(message)
        self._code = code

    @property
    def code(self) -> str:
        """A stable error code in snake case."""
        return self._code

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code)


class ProtocolError(_CodedError, ValueError):
    """The bytes are not valid RESP, or exceed one of the decoder's `Limits`.

    The decoder raises it again on every call until it is reset, because it cannot find the next reply after a malformed
    byte.

    Codes: ``unknown_type``, ``invalid_length``, ``invalid_integer``, ``invalid_double``, ``invalid_boolean``,
    ``invalid_null``, ``invalid_big_number``, ``invalid_verbatim``, ``invalid_chunk``, ``missing_terminator``,
    ``line_break_in_line``, ``unexpected_end``, ``odd_map``, ``dangling_attribute``, ``nested_push``, ``depth_limit``,
    ``bulk_limit``, ``line_limit``, ``elements_limit``, ``reply_limit``.
    """

    def __init__(self, message: str, code: str, offset: int, expected: str, found: str) -> None:
        super().__init__(message, code)
        self.offset = offset
        """The stream offset of the offending byte, counted since the decoder was created or reset."""
        self.expected = expected
        """A description of the data expected at that offset."""
        self.found = found
        """A description of the data found at that offset."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.offset, self.expected, self.found)


class RequestError(_CodedError, ValueError):
    """A client's bytes are not a valid request. The message is the reply that Redis sends before it closes the connection."""

    def __init__(self, message: str, code: str, offset: int) -> None:
        super().__init__(message, code)
        self.offset = offset
        """The stream offset of the offending byte, counted since the decoder was created or reset."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.offset)


class EncodeError(_CodedError, ValueError):
    """An `Encoder` call would have produced malformed RESP. Nothing was written.

    Codes: ``line_break``, ``invalid_big_number``, ``nested_push``, ``unexpected_end``, ``odd_map``, ``dangling_attribute``,
    ``not_in_resp2``, ``chunk_expected``, ``empty_chunk``, ``incomplete``, ``too_many_elements``, ``circular_reference``.
    """


class CommitError(_CodedError, ValueError):
    """More bytes were committed than were reserved (code ``commit_too_long``). None were added to the decoder."""


class PrefixError(_CodedError, TypeError):
    """A `Prefix` got the wrong number of arguments (code ``wrong_argument_count``)."""


class UnbalancedQuotes(_CodedError, ValueError):
    """An inline command has an unclosed quote, or text directly after a closing quote (code ``unbalanced_quotes``)."""


class UnknownSlot(_CodedError, ValueError):
    """A slot number is outside the range 0 to 16,383 (code ``unknown_slot``)."""


class ReplyError(Error):
    """An error reply from the server, at top level or nested in a reply. Decoders return it and never raise it.

    ``str(error)`` is the server's whole message. Two errors are equal if their messages are.

    >>> from quorate.resp import ReplyError
    >>> error = ReplyError("MOVED 866 127.0.0.1:7001")
    >>> error.code
    'MOVED'
    >>> match error:
    ...     case ReplyError("MOVED", message):
    ...         print(message.split()[1:])
    ['866', '127.0.0.1:7001']
    """

    __match_args__ = ("code", "message")

    @property
    def code(self) -> str:
        """The message's first word, by convention a code in upper case: ``ERR``, ``WRONGTYPE``, ``MOVED``. May be empty."""
        return self.message.partition(" ")[0]

    @property
    def message(self) -> str:
        """The whole message. Bytes that are invalid UTF-8 appear as ``\\xHH``."""
        return self.raw.decode("utf-8", "backslashreplace")

    @property
    def raw(self) -> bytes:
        """The whole message as it was sent."""
        # Undecodable bytes travel as lone surrogates in `args`, as file names do (PEP 383).
        return str(self.args[0]).encode("utf-8", "surrogateescape") if self.args else b""

    def __str__(self) -> str:
        return self.message

    def __repr__(self) -> str:
        return f"ReplyError({self.message!r})"

    def __eq__(self, other: object) -> bool:
        return self.args == other.args if isinstance(other, ReplyError) else NotImplemented

    def __hash__(self) -> int:
        return hash(self.args)


class RaftError(_CodedError):
    """The base class of all errors of a Raft node.

    The failed call leaves the node unchanged, except for `Corrupt` and `SnapshotOverdue`.
    """

    _fields: typing.ClassVar[tuple[str, ...]] = ()

    def __init__(self, message: str, code: str, *details: typing.Any) -> None:
        super().__init__(message, code)
        for name, value in zip(self._fields, details, strict=True):
            setattr(self, name, value)

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, *(getattr(self, name) for name in self._fields))


class ConfigError(RaftError, ValueError):
    """A setting of a `Config` is outside its range (code ``invalid_config``)."""


class StoredError(RaftError, ValueError):
    """The stored state is inconsistent (code ``invalid_stored``)."""


class ProposalDropped(RaftError):
    """A proposal was dropped (code ``proposal_dropped``). It may be retried, possibly on another node."""

    _fields = ("reason", "node_id")
    reason: str
    """The reason: ``no_leader``, ``not_forwarded``, ``removed``, ``transferring``, ``uncommitted_limit`` or ``empty``.
    For a membership change, also ``conf_change_pending``, ``joint`` or ``not_joint``. A request for a snapshot gets
    ``is_leader`` or ``installing_snapshot``.
    """
    node_id: int
    """The ID of the leader (``not_forwarded``) or of the transfer's target (``transferring``); otherwise 0."""


class ReadDropped(RaftError):
    """A read was dropped because no leader is known (code ``read_dropped``). Retry it later."""


class SnapshotOverdue(RaftError):
    """A requested snapshot has not arrived within 20 election timeouts (code ``snapshot_overdue``). The node goes on
    waiting.
    """


class LocalMessage(RaftError, ValueError):
    """A message of a local-only kind was passed in as a message from a peer (code ``local_message``)."""

    _fields = ("kind",)
    kind: str
    """The message's kind."""


class UnknownPeer(RaftError):
    """A response came from a node that is not a member (code ``unknown_peer``)."""

    _fields = ("node_id",)
    node_id: int
    """The sender's node ID."""


class InvalidMessage(RaftError, ValueError):
    """A message is malformed, or does not fit this node's log or group (code ``invalid_message``)."""

    _fields = ("kind",)
    kind: str
    """The message's kind."""


class MembershipError(RaftError):
    """A membership change cannot be applied. The membership is unchanged.

    Codes: ``already_joint``, ``no_voters``, ``not_joint``, ``simple_in_joint``, ``too_many_changed``, ``removed_all_voters``.
    """


class UnknownTicket(RaftError, ValueError):
    """A write ticket was never issued, or was already reported as persisted (code ``unknown_ticket``)."""

    _fields = ("ticket",)
    ticket: int
    """The unknown ticket."""


class NotApplying(RaftError, ValueError):
    """The index reported as applied was not yet emitted for applying, or is below the applied index (code ``not_applying``)."""

    _fields = ("index", "first", "last")
    index: int
    """The index that was reported as applied."""
    first: int
    """The lowest valid index."""
    last: int
    """The highest valid index."""


class ConfChangeSkipped(RaftError, ValueError):
    """The change with which the leader itself leaves a joint configuration was reported as applied without
    `apply_conf_change` (code ``conf_change_skipped``). Unlike other changes, it cannot be declined.
    """

    _fields = ("index",)
    index: int
    """The index of the entry with the membership change."""


class NotCompactable(RaftError, ValueError):
    """An index is not applied, not durable, or below the last compacted one (code ``not_compactable``)."""

    _fields = ("index",)
    index: int
    """The index that cannot be compacted."""


class UselessSnapshot(RaftError, ValueError):
    """A snapshot is outdated, is not applied yet, or has the wrong term or membership (code ``useless_snapshot``)."""

    _fields = ("index",)
    index: int
    """The index of the last entry that the snapshot covers."""


class Corrupt(RaftError):
    """An input contradicts the committed log: a disk was lost, two nodes share an ID, or a peer is faulty.

    The node is fenced: every call that would change it raises this error (code ``corrupt``). It must be rebuilt under a
    new node ID.
    """

    _fields = ("index", "committed", "last")
    index: int
    """The conflicting log index."""
    committed: int
    """The node's commit index."""
    last: int
    """The index of the node's last entry."""


class WireError(RaftError, ValueError):
    """The bytes are not a valid protocol buffer of the expected type (code ``invalid_wire``)."""

    _fields = ("offset", "expected")
    offset: int
    """The offset at which decoding stopped, or 0 if the bytes are well-formed but have an unknown type."""
    expected: str
    """A description of the expected data."""


class StateError(RaftError, ValueError):
    """The bytes are not a valid saved state of this type of node, or are from a later release (code ``invalid_state``)."""

    _fields = ("offset", "expected")
    offset: int
    """The byte offset of the error, starting at 0."""
    expected: str
    """A description of the data expected at that offset."""


class SimError(_CodedError):
    """A simulated world rejected a setting, action, question or script. The world is unchanged.

    Codes: ``unknown_setting``, ``invalid_value``, ``invalid_config``, ``unknown_rule``, ``broken_rules_absent``,
    ``unknown_node``, ``unknown_client``, ``node_down``, ``node_up``, ``client_busy``, ``no_such_message``, ``refused``,
    ``cannot_start``, ``invalid_script``, ``invalid_question``, ``no_such_moment``.
    """

    def __init__(self, message: str, code: str, line: int = 0) -> None:
        super().__init__(message, code)
        self.line = line
        """The line number in the script, starting at 1; 0 if the error concerns no line."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.line)


class TraceError(_CodedError, ValueError):
    """A Raft trace cannot be read. Codes: ``invalid_trace``, ``empty_trace``, ``trace_too_large``."""

    def __init__(self, message: str, code: str, file: str | None = None, line: int | None = None) -> None:
        super().__init__(message, code)
        self.file = file
        """The name of the file with the invalid line."""
        self.line = line
        """The number of the invalid line, starting at 1."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.file, self.line)


class SentinelError(_CodedError):
    """A sentinel or a discovery rejected an input, and is unchanged.

    Codes: ``unexpected_reply``, ``unknown_ticket``, ``unknown_script``, ``unknown_request``, ``too_many_requests``,
    ``invalid_state``, and those of the subclasses.
    """


class SettingError(SentinelError, ValueError):
    """A setting is outside its range (code ``invalid_config``), or a configuration line is invalid (``invalid_line``)."""

    def __init__(self, message: str, code: str, line: int = 0) -> None:
        super().__init__(message, code)
        self.line = line
        """The line number in the configuration, starting at 1; 0 if the error concerns no line."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.line)


class UnknownLink(SentinelError):
    """A connection is unknown or already closed (code ``unknown_link``).

    This also happens when an event arrives for a connection after its `Close` output, and is then safe to ignore.
    """

    def __init__(self, message: str, code: str, link: int) -> None:
        super().__init__(message, code)
        self.link = link
        """The connection ID."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.link)


class DiscoveryFailed(_CodedError):
    """A request for a server failed. This is the base class of the errors in a `Failed` output."""

    def __init__(self, message: str, code: str, details: Mapping[str, typing.Any]) -> None:
        super().__init__(message, code)
        self.details = details
        """The error's details by name, such as ``tried``, ``answered`` or ``address``."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.details)


class NoSentinelAnswers(DiscoveryFailed):
    """No sentinel was reachable and replied in time (code ``no_sentinel_answers``). The network or all sentinels are down."""


class NoSuchMaster(DiscoveryFailed):
    """None of the sentinels that replied monitors a master of that name (code ``no_such_master``)."""


class TooFewSentinels(DiscoveryFailed):
    """The sentinels that monitor the master reach too few others, as in a minority partition (code ``too_few_sentinels``)."""


class SentinelRefused(DiscoveryFailed):
    """A sentinel sent an error or a malformed reply (code ``sentinel_refused``)."""


class NodeUnreachable(DiscoveryFailed):
    """The server that a sentinel named is unreachable (code ``node_unreachable``)."""


class WrongRole(DiscoveryFailed):
    """The server that a sentinel named reports a different role, as during a failover (code ``wrong_role``)."""


class NoReplica(DiscoveryFailed):
    """A replica was requested, but none is available for reads (code ``no_replica``)."""


class TimedOut(DiscoveryFailed, TimeoutError):
    """The request timed out before a more specific cause was known (code ``timed_out``)."""


class ReplicationError(_CodedError):
    """A replication server or ledger rejected an input, and is unchanged.

    Codes: ``invalid_config``, ``invalid_stored``, ``invalid_replication_id``, ``duplicate_replica``,
    ``unknown_replica``, ``too_many_replicas``, ``not_replication``, ``no_snapshot_wanted``, ``not_sending``,
    ``not_loading``, ``wait_on_replica``, ``duplicate_wait``, ``unknown_wait``, ``duplicate_write``, ``invalid_state``,
    and those of the subclasses.
    """


class StaleAttempt(ReplicationError):
    """An input concerns an abandoned connection to the primary (code ``stale_attempt``). It is safe to ignore."""


class Refused(ReplicationError):
    """The server must reject a client's command. The message is the error reply to send.

    Codes: ``no_replicas``, ``read_only``, ``master_down``.
    """


class ClusterError(_CodedError):
    """The base class of all cluster errors. The failed call changed nothing.

    It is raised directly with the code ``invalid_state``, for bytes that are not a valid saved state of the expected
    type.
    """


class TopologyError(ClusterError, ValueError):
    """A ``CLUSTER SLOTS``, ``SHARDS`` or ``NODES`` reply cannot be parsed. No part of it is used.

    Codes: ``refused`` (an error reply, for example from a server without cluster mode), ``unexpected_answer``,
    ``slot_claimed_twice``, ``too_many_nodes``.
    """


class NoPlurality(ClusterError):
    """No view of the cluster is shared by enough nodes. Codes: ``no_views``, ``views_tied``, ``views_too_rare``."""


class PlanningError(ClusterError, ValueError):
    """A plan for a cluster cannot be made or completed.

    Codes: ``too_few_primaries``, ``node_twice``, ``no_such_primary``, ``to_itself``, ``slot_unassigned``, ``no_slots``,
    ``invalid_weight``, ``migration_failed``, ``primary_unreachable``, ``slot_open``, ``invalid_nodes``.
    """


class OperationError(ClusterError):
    """A cluster operation ended before its goal.

    Codes: ``invalid_config``, ``node_unreachable``, ``primary_unreachable``, ``refused``, ``timed_out``, ``unknown_node``,
    ``key_too_large``, ``unsafe``, ``keys_missing``, ``stopped``, and those of `PlanningError`.
    """

    node: tuple[str, int] | None
    """The address of the node concerned, if there is one."""
    open_slots: list[int]
    """The slots that may be left migrating or importing. The next operation completes their moves."""
    slots_moved: int
    """The number of slots that had moved."""

    def __init__(self, message: str, code: str, node: tuple[str, int] | None, open_slots: list[int], slots_moved: int) -> None:
        super().__init__(message, code)
        self.node, self.open_slots, self.slots_moved = node, open_slots, slots_moved

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self.code, self.node, self.open_slots, self.slots_moved)


class NodeError(ClusterError, ValueError):
    """A cluster node rejected an input, and is unchanged.

    Codes: ``invalid_config``, ``invalid_line``, ``unknown_link`` (a late event for a closed connection, which is safe
    to ignore), ``unknown_ticket``.
    """


class BusError(ClusterError, ValueError):
    """The bytes are not a valid cluster bus message.

    Codes: ``bad_signature``, ``bad_length``, ``message_too_long``, ``truncated``, ``unsupported_version``, ``unknown_kind``,
    ``length_mismatch``, ``bad_extension``.
    """

    def __init__(self, message: str, code: str, is_fatal: bool) -> None:
        super().__init__(message, code)
        self.is_fatal = is_fatal
        """Whether the rest of the stream cannot be decoded either, so that the connection must be closed."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.is_fatal)


class ClientError(_CodedError):
    """A command was rejected, or failed without a reply.

    Codes: ``unreachable``, ``refused`` (the server rejected the handshake), ``timed_out``, ``unknown_outcome`` (the
    connection was lost after sending a write), ``protocol_error``, ``changes_connection`` (the message names an
    alternative), ``full``, ``session_lost``, ``unknown_session``, ``invalid_url``, ``unknown_link``,
    ``unknown_request``, ``invalid_argument``, ``closed``. With Sentinel, also those of discovery, such as
    ``no_such_master`` and ``no_sentinel_answers``; with a cluster, those of `quorate.cluster.RouteError`.
    """

    _cause_text = ""

    def __init__(self, message: str, code: str, may_be_done: bool = False) -> None:
        super().__init__(message, code)
        self.may_be_done = may_be_done
        """Whether the command may have run despite the error. If not, it is safe to retry."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.may_be_done)


class RouteError(ClusterError):
    """A command could not be routed, or got no reply. This is the base class of the errors in a `Failed` output.

    Codes: ``no_seeds``, ``too_many_redirects``, ``unknown_send``, ``unknown_slot``, ``unknown_request``,
    ``changes_connection`` (the message names an alternative), ``timed_out``, ``unexpected_reply`` (text that cannot be
    decoded), and those of the subclasses.
    """


class TooManyRetries(RouteError):
    """A command exceeded the retry limit (code ``too_many_retries``)."""

    def __init__(self, message: str, code: str, tries: int, last: ReplyError | None) -> None:
        super().__init__(message, code)
        self.tries = tries
        """The number of attempts."""
        self.last = last
        """The last error reply, or `None` if no node replied."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.tries, self.last)


class UnknownOutcome(RouteError):
    """A write may have run: its connection was lost after sending, or its reply timed out (code ``unknown_outcome``)."""


class PlanError(RouteError):
    """A command cannot be sent. Codes: ``cross_slot``, ``slot_unserved``, ``no_nodes``, and those of `KeysError`."""


class KeysError(PlanError, ValueError):
    """A command's keys cannot be determined. Codes: ``unknown_command``, ``wrong_arity``, ``invalid_arguments``."""


class MergeError(RouteError):
    """The replies to the parts of a command cannot be merged.

    Codes: ``parts_failed``, ``wrong_reply_count``, ``unexpected_reply``. A split command is not atomic: the parts that
    succeeded have taken effect.
    """

    def __init__(self, message: str, code: str, failed: Sequence[PartFailure] = ()) -> None:
        super().__init__(message, code)
        self.failed = failed
        """The parts that failed (``parts_failed``)."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.failed)


class RevisionError(_CodedError, ValueError):
    """etcd or a `Store` rejected a request, or a client recipe failed. The message is etcd's own.

    Nothing changed, unless this is an `EtcdConnectionError` with the code ``unknown_outcome``.

    Codes: ``empty_key``, ``key_not_found``, ``value_provided``, ``lease_provided``, ``too_many_ops``,
    ``duplicate_key``, ``invalid_sort_option``, ``compacted``, ``future_revision``, ``lease_not_found``,
    ``lease_exists``, ``lease_ttl_too_large``.

    From clients: ``session_expired``, ``locked``, ``watch_ended``, ``no_lease``, ``no_session``, ``closed``,
    ``key_without_lease``, ``stale_token``, and ``invalid_response`` if something other than etcd has refused the request.

    For malformed input: ``invalid_argument``, ``invalid_message``, ``invalid_snapshot``, ``invalid_state``.

    Only from servers: ``no_space``, ``request_too_large``, ``too_many_requests``, ``permission_denied``,
    ``user_empty``, ``auth_failed``, ``auth_not_enabled``, ``invalid_auth_token``, ``auth_old_revision``,
    ``not_primary``, ``no_leader``, ``leader_changed``, ``proposal_dropped``, ``server_stopped``, ``timeout``,
    ``timeout_due_to_leader_fail``, ``timeout_due_to_connection_lost``, ``timeout_wait_applied_index``,
    ``unhealthy_cluster``, ``corrupt_cluster``, ``not_supported_for_learner``, and ``server`` for any other error.
    """

    def __init__(self, message: str, code: str, grpc_code: int | None = None, compact_revision: int | None = None) -> None:
        super().__init__(message, code)
        self.grpc_code = grpc_code
        """The gRPC status code that etcd uses for the error, or `None` if it has none."""
        self.compact_revision = compact_revision
        """For a watch that fails with ``compacted``, the oldest revision that etcd still has. Otherwise `None`."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.grpc_code, self.compact_revision)


class EtcdConnectionError(RevisionError, ConnectionError):
    """A request to an etcd cluster got no result. The message has each member's cause.

    Codes: ``unreachable`` (no member served it in time, and it was not applied), ``connection_rejected`` (most members
    cannot be used, for example because of a certificate), ``unknown_outcome`` (a write was sent, and may be applied).
    If etcd has answered that write with an error, such as ``no_space``, that is this one's ``__cause__``.
    """


class IdNotDue(RevisionError):
    """The next ID's timestamp is still in the future (code ``id_not_due``)."""

    def __init__(self, message: str, code: str, wait_ms: int) -> None:
        super().__init__(message, code)
        self.wait_ms = wait_ms
        """The milliseconds to wait before retrying."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.wait_ms)


class StaleToken(RevisionError):
    """A fencing token is lower than one already seen, so the lock has a newer holder (code ``stale_token``)."""

    def __init__(self, message: str, code: str, token: int, greatest: int) -> None:
        super().__init__(message, code)
        self.token = token
        """The rejected token."""
        self.greatest = greatest
        """The highest token seen so far."""

    def __reduce__(self) -> tuple[typing.Any, ...]:
        return type(self), (self.args[0], self._code, self.token, self.greatest)


publish("quorate", [Error])
publish("quorate.client", [ClientError])
publish(
    "quorate.cluster",
    [
        ClusterError,
        KeysError,
        MergeError,
        NoPlurality,
        PlanError,
        RouteError,
        TooManyRetries,
        TopologyError,
        UnknownOutcome,
        UnknownSlot,
    ],
)
publish("quorate.cluster.node", [BusError, NodeError])
publish("quorate.cluster.planning", [PlanningError])
publish("quorate.raft", [RaftError, *RaftError.__subclasses__()])
publish("quorate.replication", [ReplicationError, *ReplicationError.__subclasses__()])
publish("quorate.resp", [CommitError, EncodeError, PrefixError, ProtocolError, ReplyError, RequestError, UnbalancedQuotes])
publish("quorate.revision", [RevisionError])
publish("quorate.revision.client", [IdNotDue, StaleToken])
publish("quorate.sentinel", [SentinelError, *SentinelError.__subclasses__()])
publish("quorate.sentinel.discovery", [DiscoveryFailed, *DiscoveryFailed.__subclasses__()])
publish("quorate.sim", [SimError])
publish("quorate.trace", [TraceError])

keep_first_copy(__name__)
