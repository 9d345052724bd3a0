"""
The native part of `quorate`. Import `quorate.resp`, `quorate.cluster`, `quorate.raft` and so on instead.
"""

from _typeshed import SupportsGetItem
from collections.abc import Callable, Iterable, Mapping, Sequence
from os import PathLike
from quorate._errors import ClientError, ProtocolError, ReplyError, RequestError, RevisionError
from quorate._etcd.outputs import ClusterOutput
from quorate._quorate import Session as Session2
from quorate._records.client import AnyClientOutput, ClientOutput, EventLevel, Nodes, Stats
from quorate._records.cluster import Asked, Change, ClusterNode, CommandInfo, Coverage, Decision, KeyPosition, Merged, OpenSlot, Redirect, RouterConfig, RouterOutput, Shard, SlotRange, SlotServing, SubscriptionOutput
from quorate._records.cluster_node import Body, Config, Linked, Output, Unlinked
from quorate._records.cluster_operation import Goal, Output as Output2
from quorate._records.cluster_planning import Creation, NodeSlots, SlotMove, Step
from quorate._records.discovery import Config as Config2, HandedOut, Output as Output3
from quorate._records.gateway import GatewayOutput
from quorate._records.raft import ConfChange, ConfChangeV1, ConfState, Config as Config3, EntryId, EntryKind, HardState, MessageKind, Output as Output4, ProposalResult, Ready, Role, Snapshot, Status, Stored, Trace, VoteResult
from quorate._records.replication import Config as Config4, Counts, History, Loss, Output as Output5, Replica, Stored as Stored2, WriteStatus
from quorate._records.resp import Limits, Request, RequestLimits, Token
from quorate._records.revision import Asked as Asked2, ClientOutput as ClientOutput2, CompactionResponse, Compare, Config as Config5, DeleteRangeResponse, HashKvResponse, LeaderKey, LeaseGrantResponse, LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseRevokeResponse, LeaseTimeToLiveResponse, PutResponse, RangeResponse, Request as Request2, RequestOp, Response, SnowflakeConfig, StoreOutput, TxnResponse, WatchResponse
from quorate._records.sentinel import Address, Config as Config6, Output as Output6, Quorum, Status as Status2
from quorate._records.sim import Event, Moment, Operation, Report, View, Violation
from typing import overload
from typing_extensions import deprecated
from typing import Any, Final, Literal, SupportsFloat, SupportsIndex, final
from typing_extensions import Buffer, disjoint_base

__all__ = ["SLOTS", "__version__", "Auth", "BusDecoder", "BusMessage", "BusNode", "Client", "ClusterClient", "ClusterOperation", "Connections", "Decoder", "Discovery", "Drill", "Election", "Encoder", "Entry", "EtcdPools", "FaultSearch", "Fence", "Gateway", "Ledger", "Listener", "Members", "Message", "Mutex", "Namespace", "Node", "Observer", "Part", "Plan", "Prefix", "ReadRouter", "Reader", "ReadyNode", "RedisClient", "RequestDecoder", "Router", "Sentinel", "Server", "Session", "ShardSubscriptions", "SlotMap", "Snowflake", "Stm", "Store", "WatchCache", "WatchTracker", "Worker", "World", "applied_faults", "can_replay", "check_quorum", "check_trace", "command_info", "command_name", "create", "creation_steps", "decide", "decode_conf_change", "decode_conf_change_v1", "decode_hard_state", "decode_snapshot", "driver_directives", "encode", "encode_command", "encode_conf_change", "encode_conf_change_v1", "encode_hard_state", "encode_pipeline", "encode_snapshot", "fix", "group_by_slot", "hash_tag", "is_server_error_code", "key_slot", "key_slots", "keys_of", "linked_report", "merge", "migrate", "migration_over", "move_slot", "move_slots", "operation_url", "pack_command", "parse_redirect", "parse_time", "plan", "prefix_end", "rebalance", "reshard", "rewrite_config", "run_command", "script_hash", "script_paths", "split_inline", "system_url", "tag_for_slot", "to_json", "unsupported_warning", "world_for_guests", "write_counts"]

SLOTS: Final[int]
"""
The number of hash slots in a cluster: 16384.
"""

__version__: Final[str]

@final
class Auth:
    """
    etcd's users, roles and permissions. It starts with no users and the role ``root``, which has every permission.

    A request is allowed if the user's roles together cover each of its key ranges completely.
    """
    def __new__(cls, /) -> Auth: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def add_role(self, /, role: str) -> None:
        """
        Adds a role without permissions. Raises `RevisionError` (code ``role_exists``).
        """
    def add_user(self, /, user: str) -> None:
        """
        Adds a user without roles. Raises `RevisionError` (code ``user_exists``).
        """
    def check(self, /, user: str, path: str, body: Buffer | str, store: Store) -> None:
        """
        Checks that a user may send the JSON `body` to the gateway's `path`. `store` is used to look up the keys of
        leases.

        Raises `RevisionError` with code ``permission_denied`` if not, or with ``invalid_message`` if the body is
        invalid.
        """
    def delete_role(self, /, role: str) -> None:
        """
        Removes a role, and revokes it from all users. Raises `RevisionError` (code ``role_not_found``).
        """
    def delete_user(self, /, user: str) -> None:
        """
        Removes a user. Raises `RevisionError` (code ``user_not_found``).
        """
    @staticmethod
    def from_state(state: Buffer) -> Auth:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `RevisionError` (code ``invalid_state``) if they are not a valid state.
        """
    def grant_permission(self, /, role: str, permission: str, key: Buffer | str, range_end: Buffer | str | None = None) -> None:
        """
        Grants a role access to a key or a range. `permission` is ``"READ"``, ``"WRITE"`` or ``"READWRITE"``.

        Raises `RevisionError` (code ``role_not_found`` or ``invalid_auth_mgmt``).
        """
    def grant_role(self, /, user: str, role: str) -> None:
        """
        Grants a role to a user. Raises `RevisionError` (code ``user_not_found`` or ``role_not_found``).
        """
    def revoke_permission(self, /, role: str, key: Buffer | str, range_end: Buffer | str | None = None) -> None:
        """
        Revokes a role's permission for exactly this key or range.

        Raises `RevisionError` (code ``role_not_found`` or ``permission_not_granted``).
        """
    def revoke_role(self, /, user: str, role: str) -> None:
        """
        Revokes a role from a user. Raises `RevisionError` (code ``user_not_found`` or ``role_not_granted``).
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state holds all users and roles.
        """

@final
class BusDecoder:
    """
    An incremental decoder for the bytes of one cluster bus connection.

    `limit` is the maximum length of a message in bytes; 64 MiB by default.

    >>> from quorate.cluster.node import BusDecoder
    >>> decoder = BusDecoder()
    >>> decoder.feed(b"RCmb")
    >>> decoder.poll(), decoder.buffered
    (None, 4)
    """
    def __new__(cls, /, limit: SupportsIndex = ...) -> BusDecoder: ...
    @property
    def buffered(self, /) -> int:
        """
        The number of buffered bytes that are not decoded yet.
        """
    def feed(self, /, data: Buffer) -> None:
        """
        Appends received bytes to the input. Does nothing after a fatal error.
        """
    def poll(self, /) -> BusMessage | None:
        """
        Returns the next message, or `None` if more bytes are needed.

        Raises `BusError` for a malformed message. If the error is fatal, every later call raises it again. Otherwise
        the message is skipped, and the next call continues after it.
        """

@final
class BusMessage:
    """
    A message of the cluster bus, the binary protocol between the nodes of a Redis Cluster.

    >>> from quorate.cluster.node import Config, Connect, Message, Node, Persist, Send
    >>> node = Node(Config(id="a" * 40, port=7000, seed=1), now=0)
    >>> node.command(["CLUSTER", "MEET", "127.0.0.1", 7001], now=0)
    b'OK'
    >>> node.tick(100)
    >>> while outputs := node.drain():
    ...     for output in outputs:
    ...         match output:
    ...             case Persist(ticket):
    ...                 node.persisted(ticket)
    ...             case Connect(link):
    ...                 node.connected(link, now=100)
    ...             case Send(_, Message(kind, sender, body) as message):
    ...                 print(kind, sender[:4], body["gossip"], Message.decode(message.encode()) == message)
    meet aaaa [] True
    """
    __match_args__: Final[tuple[Literal["kind"], Literal["sender"], Literal["body"]]]
    def __eq__(self, value: object, /) -> bool: ...
    def __ne__(self, value: object, /) -> bool: ...
    def __reduce__(self, /) -> "tuple[Any, ...]": ...
    def __repr__(self, /) -> str: ...
    @property
    def body(self, /) -> Body:
        """
        The message's content as a dict. Its keys depend on `kind`, and it is empty for kinds that are not listed:

        - ``ping``, ``pong``, ``meet``: ``gossip``, a list of `Gossip`, and ``hostname``.
        - ``fail``: ``node``.
        - ``publish``, ``publish_shard``: ``channel`` and ``message``.
        - ``update``: ``config_epoch``, ``node`` and ``slots``.
        - ``module``: ``module``, ``kind`` and ``payload``.
        """
    @property
    def cluster_down(self, /) -> bool:
        """
        Whether the sender considers the cluster down.
        """
    @property
    def config_epoch(self, /) -> int:
        """
        The sender's config epoch, or its primary's if it is a replica.
        """
    @property
    def current_epoch(self, /) -> int:
        """
        The sender's current epoch.
        """
    @staticmethod
    def decode(data: Buffer) -> BusMessage:
        """
        Decodes exactly one complete message. Raises `BusError` if it is malformed.
        """
    def encode(self, /) -> bytes:
        """
        Returns the message in its wire format.
        """
    @property
    def flags(self, /) -> frozenset[str]:
        """
        The sender's flags as in ``CLUSTER NODES``, such as ``master`` or ``slave``.
        """
    @property
    def kind(self, /) -> str:
        """
        The message type.

        One of ``ping``, ``pong``, ``meet``, ``fail``, ``publish``, ``auth_request``, ``auth_ack``, ``update``,
        ``manual_failover_start``, ``module`` and ``publish_shard``.
        """
    @property
    def offset(self, /) -> int:
        """
        The sender's replication offset, in bytes.
        """
    @property
    def replica_of(self, /) -> str | None:
        """
        The node ID of the sender's primary, or `None` if the sender is not a replica.
        """
    @property
    def sender(self, /) -> str:
        """
        The sender's node ID.
        """
    @property
    def slots(self, /) -> list[range]:
        """
        The sender's hash slots as ranges, or its primary's if it is a replica.
        """

@final
class BusNode:
    """
    A Redis Cluster node's side of the cluster bus, without IO. It starts as a master with no slots and no known peers.

    The documentation of `quorate.cluster.node` explains how to drive it. All times, such as `now`, are in milliseconds.
    Raises `NodeError` (code ``invalid_config``) if a setting is out of range.
    """
    def __copy__(self, /) -> BusNode:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> BusNode: ...
    def __new__(cls, /, config: Config, now: SupportsIndex) -> BusNode: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def accept(self, /, peer_ip: str, own_ip: str, now: SupportsIndex) -> int:
        """
        Registers an inbound bus connection from `peer_ip` to the local address `own_ip`. Returns its link ID.
        """
    @property
    def cluster_state(self, /) -> Literal["ok", "fail"]:
        """
        The cluster's state as this node sees it: ``ok`` or ``fail``.
        """
    def command(self, /, argv: Iterable[Any], now: SupportsIndex) -> Any:
        """
        Executes a client's ``CLUSTER`` command, and returns the reply. `argv` includes the command name.

        The reply has the types of `quorate.resp.Decoder`, so an error is a returned `ReplyError`. Send it only after
        you have carried out the outputs.
        """
    @property
    def config_epoch(self, /) -> int:
        """
        This node's own config epoch.
        """
    def config_epoch_of(self, /, node: str) -> int | None:
        """
        Returns the config epoch of the node with the ID `node` as this node sees it, or `None` if it is unknown.
        """
    def connected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when the connection that a `Connect` requested is established.

        Raises `NodeError` (code ``unknown_link``) if it was closed in the meantime.
        """
    @property
    def current_epoch(self, /) -> int:
        """
        The cluster's current epoch, as far as this node knows.
        """
    def disconnected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when a connection closes, or could not be established.

        Raises `NodeError` (code ``unknown_link``) if it was closed in the meantime.
        """
    def drain(self, /) -> list[Output]:
        """
        Returns all available outputs in order, like calling `poll` until it returns `None`.

        Outputs after a `Persist` that must be durable are held back until you call `persisted`, so drain again until
        the list is empty.
        """
    def flags(self, /, node: str) -> frozenset[str] | None:
        """
        Returns the flags of the node with the ID `node` as this node sees them, or `None` if it is unknown.

        They are those of ``CLUSTER NODES``: ``myself``, ``master``, ``slave``, ``fail?``, ``fail``, ``handshake``,
        ``noaddr`` and ``nofailover``.
        """
    @staticmethod
    def from_state(state: Buffer) -> BusNode:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `ClusterError` (code ``invalid_state``) if they are not a valid state.
        """
    @property
    def id(self, /) -> str:
        """
        The node ID.
        """
    def info_text(self, /) -> str:
        """
        Returns the text of ``CLUSTER INFO``.
        """
    @property
    def is_master(self, /) -> bool:
        """
        Whether this node is a master.
        """
    @property
    def known_nodes(self, /) -> list[str]:
        """
        The IDs of all known nodes, including this one, in ascending order.
        """
    @property
    def last_vote_epoch(self, /) -> int:
        """
        The epoch in which this node last voted.
        """
    @property
    def master(self, /) -> str | None:
        """
        The ID of this node's master, or `None` if it is a master or does not know its master.
        """
    def message(self, /, link: SupportsIndex, message: BusMessage, now: SupportsIndex) -> None:
        """
        Processes a decoded message received on a connection. An alternative to `received`.

        Raises `NodeError` (code ``unknown_link``) if the connection is not open.
        """
    def nodes_text(self, /) -> str:
        """
        Returns the text of ``CLUSTER NODES``.
        """
    def owner(self, /, slot: int) -> str | None:
        """
        Returns the ID of a slot's owner as this node sees it, or `None` if the slot is unassigned.
        """
    def owner_of_key(self, /, key: Buffer | str) -> str | None:
        """
        Returns the ID of the owner of a key's slot as this node sees it, or `None` if the slot is unassigned.
        """
    def persisted(self, /, ticket: SupportsIndex) -> None:
        """
        Call this when the file of the `Persist` with this ticket is on disk. Raises `NodeError` (code
        ``unknown_ticket``).
        """
    def poll(self, /) -> Output | None:
        """
        Returns the next output, or `None` if there is none or a `Persist` must be acknowledged first.
        """
    def publish(self, /, channel: Buffer | str, message: Buffer | str, sharded: bool, now: SupportsIndex) -> None:
        """
        Forwards a ``PUBLISH`` message to all nodes or, if `sharded`, an ``SPUBLISH`` message to the nodes of this
        shard.
        """
    def received(self, /, link: SupportsIndex, data: Buffer, now: SupportsIndex) -> None:
        """
        Processes bytes received on a bus connection. They may arrive in chunks of any size.

        Raises `NodeError` (code ``unknown_link``) if the connection is not open. Raises `BusError` for the first
        message that cannot be decoded; the readable ones are still processed.
        """
    @staticmethod
    def restore(config: Config, text: str, now: SupportsIndex) -> BusNode:
        """
        Restores a node from its ``nodes.conf``, the text of the last `Persist`. The node ID in it overrides that of
        `config`.

        Raises `NodeError` (code ``invalid_config`` or ``invalid_line``).
        """
    def set_human_name(self, /, name: str, now: SupportsIndex) -> None:
        """
        Sets ``cluster-announce-human-nodename``: the name that other nodes use for this one in their logs and files.

        Raises `NodeError` if it exceeds 255 bytes, or has characters other than letters, digits and ``-._:/``.
        """
    def set_keys(self, /, slot: int, keys: SupportsIndex) -> None:
        """
        Sets the number of keys in a slot. A slot outside 0 to 16383 is ignored.
        """
    def set_replication(self, /, offset: SupportsIndex, link: Linked | Unlinked, now: SupportsIndex) -> None:
        """
        Sets this node's replication offset, in bytes, and the state of its link to the master: `Linked` or `Unlinked`.

        A master ignores `link`.
        """
    @property
    def size(self, /) -> int:
        """
        The number of masters with slots, as last counted (``cluster_size``).
        """
    def slot_map(self, /) -> SlotMap:
        """
        Returns the slot map that a client would get from this node.
        """
    def slots_of(self, /, node: str) -> list[range] | None:
        """
        Returns the slot ranges of the node with the ID `node` as this node sees them, or `None` if it is unknown.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state includes unpolled outputs and partly received messages. Use it to move, inspect or branch a running
        node. After a crash, restart with `restore` instead.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the periodic work at the time `now`, in milliseconds. Call this every 100 ms.
        """

@disjoint_base
class Client:
    """
    The base class of the etcd client recipes, such as `Session` and `Mutex`. They do no IO, and are all driven alike.

    The documentation of `quorate.revision.client` explains how. All times, such as `now`, are milliseconds of a
    monotonic clock. A `Session` that is passed to a `Mutex` or an `Election` becomes part of it: both objects then
    drive the same state machine.
    """
    def __copy__(self, /) -> Any:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Any: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def answer(self, /, id: SupportsIndex, body: Buffer | str | None, *, now: SupportsIndex) -> None:
        """
        Handles the response to the `Call` with this `id`. The response to a superseded call is ignored.

        `body` is the JSON from etcd's gateway, whatever the HTTP status, or `None` if the connection failed or timed
        out. Raises `RevisionError` (code ``invalid_message``) if it is not a gateway response; call this again with
        `None` then.
        """
    def drain(self, /) -> list[ClientOutput2]:
        """
        Returns all pending outputs in order, like calling `poll` until it returns `None`.
        """
    @staticmethod
    def from_state(state: Buffer) -> Any:
        """
        Restores a client from the bytes that `state` returned, as an instance of its original class.

        The bytes may come from this release or an earlier one. Raises `RevisionError` (code ``invalid_state``) if they
        are not a valid state.
        """
    @property
    def needs_token(self, /) -> bool:
        """
        Whether the last request was rejected for a missing or invalid auth token.

        Get a new token from ``/v3/auth/authenticate``. The request is retried automatically.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
        """
    def poll(self, /) -> ClientOutput2 | None:
        """
        Returns the next output, or `None` if there is none.
        """
    def state(self, /) -> bytes:
        """
        Returns the client's state as bytes, for `from_state`. Pickling uses the same bytes.

        Use it to move, inspect or branch a running client.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the client's state, which is the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers that are due at `now`, in milliseconds of a monotonic clock. Call this at `next_tick_ms`.
        """
    def watch_lost(self, /, *, now: SupportsIndex) -> None:
        """
        Call this when the watch stream breaks or cannot be opened.
        """
    def watched(self, /, news: WatchResponse | Buffer | str, *, now: SupportsIndex) -> None:
        """
        Handles a response on the stream of the latest `Watch`: a JSON line from the gateway, or a `WatchResponse`.

        Raises `RevisionError` (code ``invalid_message``) if the line is not a watch response; call `watch_lost` then.
        """

@final
class ClusterClient:
    """
    A client of an etcd cluster without IO, with failover, login and retries. `quorate.aio.Etcd` is a driver for it.

    After every input, carry out the outputs of `drain`. Call `tick` at `next_tick_ms`. All times, such as `now`, are
    milliseconds of a clock that never goes back, and that keeps running while the machine is suspended.

    - `endpoints`: the members' addresses, in order of preference. Outputs refer to them by index, and errors quote them.
    - `user`, `password`: the login, if etcd has authentication enabled.
    - `timeout_ms`: the time that a call may take, including all its retries.
    - `health_interval_ms`: how often the member is checked while a watch is open and there are no other responses.
    - `max_in_flight`: the maximum number of calls in flight to one member. Further ones wait.
    - `seed`: the seed for the jitter of backoffs.

    Raises `RevisionError` (code ``invalid_argument``) for an invalid setting.
    """
    def __new__(cls, /, endpoints: SupportsGetItem[int, str], *, user: str | None = None, password: str | None = None, timeout_ms: SupportsIndex = 10000, health_interval_ms: SupportsIndex = 3000, max_in_flight: SupportsIndex = 64, seed: SupportsIndex = 0) -> ClusterClient: ...
    def call(self, /, request: Request2, namespace: Buffer | str | None = None, *, now: SupportsIndex) -> int:
        """
        Starts a request, whose keys are relative to the prefix `namespace`, and returns its ID. `Done` follows within
        the timeout.
        """
    def call_raw(self, /, path: str, body: Buffer | str, *, now: SupportsIndex) -> int:
        """
        Starts a request to any gateway path, with a JSON body, and returns its ID. `Done` follows within the timeout.

        It is treated as a write, unless the path is known to be idempotent.
        """
    def cancel(self, /, id: SupportsIndex, *, now: SupportsIndex) -> None:
        """
        Cancels a call or stops a recipe. `Done` follows, unless the operation was already done.

        A write that was not sent yet never will be. A recipe's lease is revoked first.
        """
    def close(self, /, *, now: SupportsIndex) -> None:
        """
        Cancels all operations, and refuses new ones. `Closed` follows once the leases are revoked.
        """
    def drain(self, /) -> list[ClusterOutput]:
        """
        Returns all pending outputs in order.
        """
    def ended(self, /, stream: SupportsIndex, status: SupportsIndex, *, now: SupportsIndex) -> None:
        """
        Call this when the response to an `HttpRequest` is complete. `status` is its HTTP status.
        """
    def error(self, /, id: SupportsIndex) -> RevisionError | None:
        """
        Returns the reason that a recipe no longer runs, or `None` while it does. After `cancel`, its code is ``closed``.
        """
    def failed(self, /, stream: SupportsIndex, failure: str, cause: str, *, now: SupportsIndex) -> None:
        """
        Call this when an `HttpRequest` fails. `cause` appears in error messages.

        `failure` is ``"not_sent"`` if no connection was established, ``"rejected"`` if one side rejected the other's
        certificate or protocol in the TLS handshake, ``"exhausted"`` if the process may open no further file, and
        ``"lost"`` in any other case.
        """
    def is_held(self, /, id: SupportsIndex, *, now: SupportsIndex) -> bool:
        """
        Returns whether a recipe holds its lease, lock, leadership or worker number at `now`.

        This is false from the moment that the lease may have expired, even if no timer has run since.
        """
    def is_live(self, /, id: SupportsIndex, *, now: SupportsIndex) -> bool:
        """
        Returns whether a recipe's watch is established on a member that has a quorum, at `now`.
        """
    def limit_wait(self, /, id: SupportsIndex, wait_ms: SupportsIndex) -> None:
        """
        Makes a lock that was just started fail with the code ``locked`` if another still holds it after `wait_ms`.
        """
    @property
    def member(self, /) -> int:
        """
        The index of the member that currently gets new requests.
        """
    def next_event(self, /, id: SupportsIndex, *, now: SupportsIndex) -> ClientOutput2 | None:
        """
        Returns a recipe's next event, or `None` until the next `Ready`. Raises its `error` if it no longer runs.

        If 16 MiB of a watch's events are unread, its stream is closed until they are read. It then resumes.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
        """
    def put_with_ttl(self, /, key: Buffer | str, value: Buffer | str, ttl_s: SupportsIndex, namespace: Buffer | str | None = None, *, now: SupportsIndex) -> int:
        """
        Starts a put whose key is deleted after `ttl_s` seconds, and returns its ID. It first grants a lease for the key.
        """
    def received(self, /, stream: SupportsIndex, status: SupportsIndex, data: Buffer, *, now: SupportsIndex) -> None:
        """
        Handles a piece of the response body of an `HttpRequest`, split at any point. `status` is the HTTP status.
        """
    def recipe(self, /, id: SupportsIndex) -> Any:
        """
        Returns a copy of a running recipe, for example to get a lock's key. Raises its `error` if it no longer runs.
        """
    def start(self, /, recipe: Client, namespace: Buffer | str | None = None, *, now: SupportsIndex) -> int:
        """
        Runs a copy of `recipe` until `cancel`, and returns its ID. Its keys are relative to the prefix `namespace`.

        Start the recipe first, for example with `Mutex.lock`. Raises `RevisionError` (code ``invalid_argument``) for a
        `WatchCache`, and for a lock or a candidate that does not own its `Session`.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers that are due at `now`. Call this at `next_tick_ms`.
        """
    def update(self, /, id: SupportsIndex, recipe: Client, *, now: SupportsIndex) -> None:
        """
        Replaces a running recipe by a copy of `recipe`. Raises its `error` if it no longer runs.

        To proclaim a value, or to read in a transaction, get the recipe from `recipe`, change it, and pass it here before
        any other input.
        """

@final
class ClusterOperation:
    """
    A state machine that brings a Redis Cluster to a goal while clients use it. It does no IO; `run` is its driver.

    - `seeds`: one or more addresses, through which the other nodes are found. For `Create`, all nodes.
    - `now`: the time in milliseconds, on a clock that never goes back.
    - `username`, `password`: the login on all nodes.
    - `dry_run`: whether to report the changes without making them.
    - `force`: whether to give up the keys of primaries that are down, to reverse a move that cannot finish, and to
      create a cluster of fewer than three primaries.
    - `atomic`: whether to use atomic slot migration where all nodes have it.
    - `timeout_ms`: the longest wait without progress; 120,000 by default.
    - `keys_per_migrate`: the most keys in one ``MIGRATE``; 250 by default.
    - `allow_large_keys`: whether to move a key that may block its nodes for longer than the node timeout.
    - `allow_eviction`: whether a receiver may evict keys to make room for its new slots, after a warning.

    Raises `OperationError` if the settings or the goal are invalid for any cluster.

    >>> from quorate.cluster.operation import Check, Operation
    >>> operation = Operation("10.0.0.1:6379", Check(), now=0)
    >>> connect, send = operation.drain()
    >>> operation.closed(connect.link, "connection refused", now=1)
    >>> print(operation.drain()[-1].error)
    10.0.0.1:6379: unreachable: connection refused
    """
    def __copy__(self, /) -> ClusterOperation: ...
    def __new__(cls, /, seeds: Any, goal: Goal, now: SupportsIndex, *, username: str | None = None, password: str | None = None, dry_run: bool = False, force: bool = False, atomic: bool = True, timeout_ms: SupportsIndex | None = None, keys_per_migrate: SupportsIndex | None = None, allow_large_keys: bool = False, allow_eviction: bool = True) -> ClusterOperation: ...
    def closed(self, /, link: SupportsIndex, reason: str, now: SupportsIndex) -> None:
        """
        Call this when a connection is lost or could not be opened. The reason appears in messages.
        """
    def drain(self, /) -> list[Output2]:
        """
        Returns all pending outputs, in order.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` once the operation has ended.
        """
    @property
    def problems(self, /) -> list[str]:
        """
        The problems so far. A `Progress` with one of them as its text is a warning.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        Call this with the bytes that a connection has received. Input for a closed connection is ignored.
        """
    def stop(self, /) -> None:
        """
        Ends the operation with the error ``stopped``, once no slot is half moved. Keep driving it until then.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers.
        """

@final
class Connections:
    """
    The client connections of a gateway. Those that speak HTTP/2 are served as gRPC, and the others pass through. `now`
    is in milliseconds.
    """
    def __new__(cls, /, gateway: Gateway) -> Connections: ...
    def accept(self, /) -> int:
        """
        Call this when a client connects. Returns the ID of the connection.
        """
    def closed(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when a connection closes or cannot be established.
        """
    def poll(self, /, now: SupportsIndex) -> tuple[str, int, bytes, int] | None:
        """
        Returns the next output, or `None`: its kind (``"connect"``, ``"send"`` or ``"close"``), the connection ID, the
        bytes to send, and the member to connect to.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        Processes bytes read from a connection.
        """
    def report_unsent(self, /, link: SupportsIndex, size: SupportsIndex, now: SupportsIndex) -> None:
        """
        Takes the number of bytes that wait because a client does not read.
        """

@final
class Decoder:
    """
    An incremental decoder of RESP2 and RESP3 replies. Input may arrive in chunks of any size.

    It always accepts both protocols. Time is linear in the bytes fed, however they are split. Memory is a small
    multiple of the size of the unfinished reply, whatever lengths its headers declare.

    - `limits`: the size limits for one reply, or `None` for the default `Limits`.
    - `encoding`: the codec with which strings are decoded to `str`. By default they stay `bytes`.
    - `errors`: the codec's error handler, as in `bytes.decode`. With the default, ``"strict"``, polling an undecodable
      reply raises `UnicodeDecodeError` and skips it; the next poll returns the following reply.
    - `maps`: ``"dict"`` (the default) returns a map as a `dict`, or as `Pairs` if it has duplicate or unhashable keys.
      ``"pairs"`` always returns `Pairs`.
    - `sets`: ``"list"`` (the default) returns a set as a `list`. ``"set"`` returns a `set`, or a `list` if it has
      duplicate or unhashable elements.
    - `reply_error`: a callable that creates the object for an error reply; `ReplyError` by default. It gets the message
      as a `str`, with invalid UTF-8 as lone surrogates, and must not call the decoder. If it raises, the poll raises
      and the reply is skipped.
    - `attributes`: whether to return a value with attributes as an `Attributed`. By default, attributes are dropped.

    Raises `LookupError` for an unknown encoding or error handler.

    >>> from quorate.resp import Decoder
    >>> decoder = Decoder(encoding="utf-8")
    >>> decoder.feed(b"%1\\r\\n$4\\r\\nname\\r\\n$4\\r\\nKurt\\r\\n+OK\\r\\n")
    >>> decoder.poll_all()
    [{'name': 'Kurt'}, 'OK']
    """
    def __iter__(self, /) -> Decoder:
        """
        Returns the decoder itself. Iterating over it yields the complete replies.
        """
    def __new__(cls, /, *, limits: Limits | None = None, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., reply_error: Callable[[str], object] | None = None, attributes: bool = False) -> Decoder: ...
    def __next__(self, /) -> Any: ...
    def __repr__(self, /) -> str: ...
    @property
    def buffered(self, /) -> int:
        """
        The number of bytes that were fed and not yet returned as replies.
        """
    def commit(self, /, n: SupportsIndex) -> None:
        """
        Adds the first `n` bytes of the buffer from `reserve` to the input, and releases the buffer.

        Raises `CommitError` if `n` exceeds the buffer's size, and `BufferError` if another view of the buffer is in
        use. Nothing is added then.
        """
    @property
    def error(self, /) -> ProtocolError | None:
        """
        The `ProtocolError` that every poll raises until `reset`, or `None` if there is none.
        """
    def feed(self, /, data: Buffer | str) -> None:
        """
        Appends a copy of `data` to the input. It may be a chunk of any size. A `str` is encoded as UTF-8.

        After a `ProtocolError`, input is discarded until `reset`. Raises `BufferError` while a buffer from `reserve` is
        in use.
        """
    def last_tokens(self, /) -> list[Token]:
        """
        Returns the tokens of the replies that the latest poll returned, in order. For protocol inspectors.

        The list is empty after `feed`, `reserve` or `reset`.
        """
    @property
    def limits(self, /) -> Limits:
        """
        The decoder's `Limits`.
        """
    @property
    def needed(self, /) -> int:
        """
        The minimum number of further bytes needed to finish the next token: at least 1, or 0 after an error.

        Inside a bulk string it is exact, so the rest can be read at once.
        """
    @property
    def offset(self, /) -> int:
        """
        The number of bytes that were returned as replies since the decoder was created or reset.
        """
    def poll(self, /, *, decode: bool = True) -> Any:
        """
        Returns the next reply or push, or the falsy `NEED_MORE` if none is complete.

        With ``decode=False``, its strings are `bytes` even if the decoder has an encoding.

        Raises `ProtocolError` if the input is not RESP or exceeds a limit, and again at every call until `reset`.
        """
    def poll_all(self, /, *, decode: bool = True) -> list[Any]:
        """
        Returns a list of all complete replies and pushes, in order. This is faster than calling `poll` for each.

        With ``decode=False``, strings are `bytes` even if the decoder has an encoding.

        Raises the exceptions of `poll`. If valid replies precede the error, it returns those, and the next call raises.
        """
    def poll_up_to(self, /, max: SupportsIndex, *, decode: bool = True) -> list[Any]:
        """
        Returns a list of at most `max` complete replies and pushes. Otherwise it behaves like `poll_all`.
        """
    def reserve(self, /, n: SupportsIndex) -> memoryview:
        """
        Returns a writable buffer of at least `n` bytes, so that a socket can be read without an intermediate copy.

        Its bytes become input only with `commit`, which also releases it. While it is in use, other methods that read
        or move input raise `BufferError`. To abandon it, call its `release` or drop all references to it.

        >>> import socket
        >>> from quorate.resp import Decoder
        >>> ours, theirs = socket.socketpair()
        >>> theirs.sendall(b":42\\r\\n")
        >>> decoder = Decoder()
        >>> received = ours.recv_into(decoder.reserve(65536))
        >>> decoder.commit(received)
        >>> decoder.poll()
        42
        >>> ours.close(), theirs.close()
        (None, None)
        """
    def reset(self, /) -> None:
        """
        Discards all input and any error, as for a new connection. Offsets start at 0 again.

        Raises `BufferError` while a buffer from `reserve` is in use.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the decoder's state, which is the same on every platform and in every language.
        """
    def tokens(self, /) -> list[Token]:
        """
        Returns the finished tokens of the incomplete reply, as far as the latest poll has read it. For protocol
        inspectors.

        >>> from quorate.resp import Decoder
        >>> decoder = Decoder()
        >>> decoder.feed(b"*2\\r\\n:1\\r\\n")
        >>> decoder.poll()
        NEED_MORE
        >>> [(str(token.kind), token.offset, token.depth) for token in decoder.tokens()]
        [('array', 0, 0), ('integer', 4, 1)]
        """
    def unread(self, /) -> bytes:
        """
        Returns the bytes that were fed and not yet returned as replies, as when a connection switches to another
        protocol.

        >>> from quorate.resp import Decoder
        >>> decoder = Decoder()
        >>> decoder.feed(b"+OK\\r\\nwhat follows")
        >>> decoder.poll(), decoder.unread()
        (b'OK', b'what follows')
        """

@final
class Discovery:
    """
    Finds a primary and its replicas through sentinels, on behalf of a client. It does no IO.

    The documentation of `quorate.sentinel.discovery` explains how to drive it. All times, such as `now`, are
    milliseconds of a monotonic clock. Raises `SettingError` for an invalid setting.
    """
    def __copy__(self, /) -> Discovery:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Discovery: ...
    def __new__(cls, /, config: Config2) -> Discovery: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def cancel(self, /, request: SupportsIndex, now: SupportsIndex) -> None:
        """
        Cancels a pending request.

        Raises `SentinelError` (code ``unknown_request``) if it is unknown or already complete.
        """
    def connected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when a connection is established and its handshake is complete.

        Raises `UnknownLink` if it was closed in the meantime.
        """
    def disconnected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when a connection is lost or could not be established, including one that a `Resolved` handed to you.

        Raises `UnknownLink` if it was closed in the meantime.
        """
    def drain(self, /) -> list[Output3]:
        """
        Returns all pending outputs in order, like calling `poll` until it returns `None`.
        """
    @staticmethod
    def from_state(state: Buffer) -> Discovery:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `SentinelError` (code ``invalid_state``) if they are not a valid state.
        """
    @property
    def handed_out(self, /) -> list[HandedOut]:
        """
        The open connections that `Resolved` outputs have handed to you.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
        """
    def poll(self, /) -> Output3 | None:
        """
        Returns the next output, or `None` if there is none.
        """
    @property
    def primary(self, /) -> Address | None:
        """
        The address of the last server that confirmed that it is the primary, or `None`.

        It may be outdated: use `request` to connect.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        Processes bytes received on a connection, in chunks of any size. Stop calling it once a `Resolved` hands it to
        you.

        Raises `UnknownLink` if the connection was closed in the meantime, `ProtocolError` if the bytes are not RESP,
        and `SentinelError` (code ``unexpected_reply``) if no command is pending. After the last two, close the
        connection and call `disconnected`.
        """
    def refused(self, /, link: SupportsIndex, error: Buffer | str, now: SupportsIndex) -> bool:
        """
        Reports an error reply (`ReplyError.raw`) on a connection that a `Resolved` handed to you.

        Returns whether the error makes the connection unusable. If so, `Invalidate` is emitted for it and for all
        others to that server in the same role. Raises `UnknownLink` if `link` is not such an open connection.
        """
    def reply(self, /, link: SupportsIndex, value: Any, now: SupportsIndex) -> None:
        """
        Processes a reply or push that a `quorate.resp.Decoder` has already decoded. An alternative to `received`.

        Raises `UnknownLink` if the connection was closed in the meantime, and `SentinelError` (code
        ``unexpected_reply``) if no command is pending.
        """
    def request(self, /, preference: str, now: SupportsIndex) -> int:
        """
        Requests a connection to a server that matches `preference`, a `ReadPreference`. Returns the request ID.

        The request completes with a `Resolved` or `Failed` output. Call this for every connection, including one that
        replaces a broken one. Raises `SentinelError` (code ``too_many_requests``) if `Config.max_requests` are pending.
        """
    @property
    def sentinels(self, /) -> list[Address]:
        """
        The known sentinels, in the order in which they will be queried next.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state includes unpolled outputs and partly received replies. Use it to move, inspect or branch a discovery.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers that are due at `now`, in milliseconds of a monotonic clock. Call this at `next_tick_ms`.
        """

@final
class Drill:
    """
    Plans and judges the runs of a drill. Raises `ValueError` if `probe`, the run without faults, did no work.
    """
    def __new__(cls, /, probe: World) -> Drill: ...
    def finished(self, /, world: World, failure: str | None, repeat: str, report: Any) -> tuple[str, str]:
        """
        Judges a run. Returns its row as JSON, and as text. `report` is called if it has failed.
        """
    def runs(self, /, incident: str) -> int:
        """
        Returns the number of runs that an incident needs.
        """
    @staticmethod
    def select(system: str, names: SupportsGetItem[int, str], skipped: SupportsGetItem[int, str]) -> list[str]:
        """
        Checks the names of incidents, and returns them in order, without the skipped ones. No name selects all.
        """
    def summary(self, /) -> tuple[str, str, str]:
        """
        Returns the verdict, the table, and the rows as JSON.
        """

@final
class Election(Client):
    """
    A candidate in a named leader election. It emits `Elected`, `Proclaimed`, `Resigned`, `NotLeader` or `Failed`.

    - `name`: the election's name, which is the prefix of its keys.
    - `lease`: a `Session`, which the candidate then manages, or the ID of a lease that is kept alive elsewhere.
    - `patience_ms`: after waiting this many milliseconds, it reads the queue again, in case its watch is dead.
    """
    def __new__(cls, /, name: Buffer | str, lease: int | Session2, *, patience_ms: SupportsIndex = 30000) -> Election:
        """
        Raises `RevisionError` (code ``no_lease``) for lease ID 0, which a session has before it starts.
        """
    def campaign(self, /, value: Buffer | str) -> None:
        """
        Joins the election with a value. `Elected` follows when this candidate wins.
        """
    def guard(self, /) -> Compare:
        """
        Returns a transaction comparison that holds only while this candidate is the leader.
        """
    @property
    def is_leader(self, /) -> bool:
        """
        Whether this candidate is the leader, as far as it knows.
        """
    @property
    def leader_key(self, /) -> LeaderKey:
        """
        The key that identifies this candidate as the leader, now or once it is elected.
        """
    def proclaim(self, /, value: Buffer | str) -> None:
        """
        Updates the leader's value without a new election. Emits `Proclaimed`, or `NotLeader`.
        """
    def resign(self, /) -> None:
        """
        Gives up leadership, or withdraws the candidacy.
        """
    @staticmethod
    def resume(leader: LeaderKey) -> Election:
        """
        Creates a candidate that resumes its leadership after a restart, from a saved `leader_key`.
        """
    def session_ended(self, /) -> None:
        """
        Call this when the lease's session has ended, or may have. Leadership or candidacy is lost.
        """

@final
class Encoder:
    """
    An incremental encoder of replies in RESP3 or RESP2. Write values with its methods, then call `take`.

    Its output is always well formed: a call that would break that raises `EncodeError` and writes nothing. The values
    after an aggregate's header are its elements. In RESP2, maps become flat arrays; sets and pushes become arrays;
    doubles, big numbers and verbatim strings become bulk strings; booleans become 1 and 0; and attributes are left out.

    - `protocol`: 3 (the default) or 2. Raises `ValueError` for any other value.

    >>> from quorate.resp import Encoder
    >>> encoder = Encoder()
    >>> encoder.array(2)
    >>> encoder.bulk_string("ratio")
    >>> encoder.double(0.5)
    >>> encoder.take()
    b'*2\\r\\n$5\\r\\nratio\\r\\n,0.5\\r\\n'
    """
    def __new__(cls, /, protocol: SupportsIndex = 3) -> Encoder: ...
    def __repr__(self, /) -> str: ...
    def array(self, /, count: SupportsIndex) -> None:
        """
        Writes the header of an array. The next `count` values are its elements.
        """
    def attributes(self, /, pairs: SupportsIndex) -> None:
        """
        Writes the header of attributes.

        The next ``2 * pairs`` values are their keys and values, alternating. The value after those is the one that they
        decorate.
        """
    def big_number(self, /, value: Buffer | str | int) -> None:
        """
        Writes an integer of any size, given as an `int` or as decimal digits. In RESP2 it is a bulk string.
        """
    def boolean(self, /, value: bool) -> None:
        """
        Writes a boolean. In RESP2 it is the integer 1 or 0.
        """
    def bulk_error(self, /, message: Buffer | str) -> None:
        """
        Writes a bulk error, which may contain any bytes. In RESP2 it is a simple error, with spaces for line breaks.
        """
    def bulk_string(self, /, data: Buffer | str) -> None:
        """
        Writes a bulk string, which may contain any bytes.
        """
    def chunk(self, /, data: Buffer | str) -> None:
        """
        Writes a chunk of the string that `stream_string` began.
        """
    def clear(self, /) -> None:
        """
        Discards everything that was written, including an unfinished value.
        """
    def double(self, /, value: SupportsFloat | SupportsIndex) -> None:
        """
        Writes a double, in the shortest form that parses back to the same value. In RESP2 it is a bulk string.
        """
    def end(self, /) -> None:
        """
        Ends a streamed array, set or map.
        """
    def end_string(self, /) -> None:
        """
        Ends a streamed string.
        """
    def integer(self, /, value: SupportsIndex) -> None:
        """
        Writes a signed 64-bit integer. Raises `OverflowError` for a larger one; use `big_number` for that.
        """
    @property
    def is_complete(self, /) -> bool:
        """
        Whether all aggregates and streams that were begun are finished.
        """
    def map(self, /, pairs: SupportsIndex) -> None:
        """
        Writes the header of a map. The next ``2 * pairs`` values are its keys and values, alternating.
        """
    def null(self, /) -> None:
        """
        Writes a null: ``_`` in RESP3, and the null bulk string ``$-1`` in RESP2.
        """
    def null_array(self, /) -> None:
        """
        Writes a null: ``_`` in RESP3, and the null array ``*-1`` in RESP2.
        """
    @property
    def protocol(self, /) -> int:
        """
        The protocol version, 2 or 3.

        It may be set between values, as a server does after ``HELLO``. Setting it inside a value raises `EncodeError`.
        """
    @protocol.setter
    def protocol(self, /, protocol: SupportsIndex) -> None: ...
    def push(self, /, count: SupportsIndex) -> None:
        """
        Writes the header of a push. The next `count` values are its elements, the first of which names its kind.
        """
    def set(self, /, count: SupportsIndex) -> None:
        """
        Writes the header of a set. The next `count` values are its elements.
        """
    def simple_error(self, /, message: Buffer | str) -> None:
        """
        Writes a simple error. Raises `EncodeError` if it contains a line break.

        By convention, its first word is an upper-case code, such as ``ERR``.
        """
    def simple_string(self, /, text: Buffer | str) -> None:
        """
        Writes a simple string, such as ``OK``. Raises `EncodeError` if it contains a line break.
        """
    def stream_array(self, /) -> None:
        """
        Begins an array of unknown length. Write its elements, then call `end`. RESP3 only.
        """
    def stream_map(self, /) -> None:
        """
        Begins a map of unknown length. Write its keys and values alternately, then call `end`. RESP3 only.
        """
    def stream_set(self, /) -> None:
        """
        Begins a set of unknown length. Write its elements, then call `end`. RESP3 only.
        """
    def stream_string(self, /) -> None:
        """
        Begins a string of unknown length. Call `chunk` any number of times, then `end_string`. RESP3 only.
        """
    def take(self, /) -> bytes:
        """
        Removes and returns the bytes of the complete values. An unfinished value stays, and can still be finished.
        """
    def value(self, /, value: Any) -> None:
        """
        Writes a complete Python value of any type that `encode` accepts.

        Raises `TypeError` for an unsupported type, and `EncodeError` for a value that is invalid here. Nothing is
        written then.
        """
    def verbatim(self, /, format: str, text: Buffer | str) -> None:
        """
        Writes a verbatim string. In RESP2 it is a bulk string.

        `format` is three Latin-1 characters, such as ``txt`` or ``mkd``; anything else raises `ValueError`.
        """

@final
class Entry:
    """
    An entry of the Raft log.

    - `term`: the term of the leader that created it.
    - `index`: its position in the log, starting at 1.
    - `kind`: an `EntryKind`. The default, `EntryKind.NORMAL`, is a command.
    - `data`: the command or the encoded membership change. Empty by default.
    - `context`: opaque bytes that accompany the entry. A raft-rs extension, which etcd's members ignore. Empty by
      default.

    >>> from quorate.raft import Entry
    >>> entry = Entry(2, 7, data=b"x = 1")
    >>> entry.encode()
    b'\\x08\\x00\\x10\\x02\\x18\\x07"\\x05x = 1'
    >>> Entry.decode(entry.encode()) == entry
    True
    """
    __match_args__: Final[tuple[Literal["term"], Literal["index"], Literal["kind"], Literal["data"]]]
    def __eq__(self, value: object, /) -> bool: ...
    def __getnewargs__(self, /) -> tuple[int, int, EntryKind, bytes, bytes]: ...
    def __hash__(self, /) -> int: ...
    def __ne__(self, value: object, /) -> bool: ...
    def __new__(cls, /, term: SupportsIndex, index: SupportsIndex, kind: str = ..., data: Buffer | str = ..., context: Buffer | str = ...) -> Entry: ...
    def __repr__(self, /) -> str: ...
    def conf_change(self, /) -> ConfChange | None:
        """
        Returns the entry's membership change, or `None` if it is a command. Raises `WireError` if it cannot be decoded.

        >>> from quorate.raft import ConfChange, Entry
        >>> Entry(1, 2, "conf_change_v2", ConfChange().add_node(4).encode()).conf_change().changes[0].node_id
        4
        """
    @property
    def context(self, /) -> bytes:
        """
        Opaque bytes that the proposer attached to the entry. A raft-rs extension.
        """
    @property
    def data(self, /) -> bytes:
        """
        The command or the encoded membership change. Empty in the entry that a leader appends at the start of its term.
        """
    @staticmethod
    def decode(data: Buffer, dialect: str = ...) -> Entry:
        """
        Decodes an entry that `encode` or a member of the given `Dialect` wrote. Raises `WireError` if it is malformed.
        """
    def encode(self, /, dialect: str = ...) -> bytes:
        """
        Returns the entry as ``raftpb`` bytes, for storage. Pass `dialect` only if you share the storage with raft-rs.
        """
    @property
    def index(self, /) -> int:
        """
        The entry's position in the log, starting at 1.
        """
    @property
    def kind(self, /) -> EntryKind:
        """
        Whether the entry holds a command or a membership change.
        """
    @property
    def term(self, /) -> int:
        """
        The term of the leader that created the entry.
        """

@final
class EtcdPools:
    """
    An etcd client with its HTTP connections, but without sockets. It takes its settings from `settings`.
    """
    def __new__(cls, /, settings: ClusterClient, protocol: str) -> EtcdPools: ...
    def closed(self, /, link: SupportsIndex, name: str, cause: str, now: SupportsIndex) -> None:
        """
        Call this when a connection ends or cannot be opened. `name` is that of its `errno` or of OpenSSL's reason.
        """
    def connected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when a connection is established.
        """
    def drain(self, /) -> tuple[list[Any], int | None]:
        """
        Returns the outputs, each as its kind, its link or operation, and its data; and the time of the next tick.
        """
    @property
    def machine(self, /) -> ClusterClient:
        """
        The client. Take its outputs from `drain` here.
        """
    def received(self, /, link: SupportsIndex, data: Buffer, now: SupportsIndex) -> None:
        """
        Handles bytes read from a connection.
        """
    def sibling(self, /, seed: SupportsIndex) -> EtcdPools:
        """
        Returns a client without operations or connections that has this one's auth token and member.
        """

@final
class FaultSearch:
    """
    Decides the runs of a storm. `probe` is the world of a run without faults.
    """
    def __new__(cls, /, probe: World, seeds: SupportsIndex, seed: SupportsIndex | None, incidents: bool) -> FaultSearch: ...
    @staticmethod
    def default_timeout(probe_time: SupportsIndex) -> int:
        """
        Returns the time after which a scenario counts as hung, given that of its run without faults.
        """
    def failure(self, /) -> tuple[int, bool] | None:
        """
        Returns the ID of the smallest failed run and whether its failure recurred, if that is the verdict.
        """
    def finished(self, /, id: SupportsIndex, applied: SupportsGetItem[int, SupportsGetItem[int, tuple[SupportsIndex, str]]], writes: tuple[SupportsIndex, SupportsIndex], has_failed: bool) -> tuple[int, int] | None:
        """
        Records a run's outcome. Returns the number of seeds that are done and of all, unless the run was for shrinking.
        """
    def next_run(self, /) -> tuple[int, int, list[list[tuple[int, str]]]] | None:
        """
        Returns the ID, the seed and the faults of a run to start, or `None` if there is none now.
        """
    @staticmethod
    def remark(has_faults: bool, recurred: bool) -> str:
        """
        Returns the line for the report of a failed run, if its faults may not be the cause.
        """
    def summary(self, /) -> tuple[str, int, list[tuple[str, int]]]:
        """
        Returns the verdict's text, the number of runs, and the number of faults of each kind. There are none if the
        runs have not passed.
        """

@final
class Fence:
    """
    The fencing check for a lock-protected resource outside etcd. It remembers the highest token, and rejects lower
    ones.

    >>> from quorate.revision.client import Fence
    >>> fence = Fence()
    >>> fence.admit(3)
    >>> fence.admit(2)
    Traceback (most recent call last):
    quorate.revision.client.StaleToken: stale fencing token 2; the highest seen is 3
    """
    def __new__(cls, /) -> Fence: ...
    def admit(self, /, token: SupportsIndex) -> None:
        """
        Admits a lock holder's token. From then on, the tokens of earlier holders are rejected.

        Raises `StaleToken` if a higher token was already admitted.
        """
    @property
    def greatest(self, /) -> int:
        """
        The highest token admitted so far. Persist it with the protected data, and `admit` it to a new fence after a
        restart.
        """

@final
class Gateway:
    """
    An HTTP server for etcd's JSON gateway, without sockets. Create one with `of_store` or `of_proxy`.

    Call `accept` for each client connection, pass incoming bytes to `received`, call `tick` at `next_tick_ms`, and
    carry out the outputs of `drain`. All times, such as `now`, are milliseconds of a monotonic clock.
    """
    def accept(self, /) -> int:
        """
        Call this when a client connects. Returns the ID of the connection.
        """
    def closed(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when a connection closes or cannot be established.
        """
    def connected(self, /, link: SupportsIndex) -> None:
        """
        Call this when the connection to a member that a `Connect` requested is established.
        """
    def drain(self, /) -> list[GatewayOutput]:
        """
        Returns all pending outputs in order.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
        """
    @staticmethod
    @deprecated("clients that read the member list bypass the proxy; use `of_proxy_at`.")
    def of_proxy(members: SupportsIndex, *, timeout_ms: SupportsIndex = 5000, cache_ms: SupportsIndex = 1000) -> Gateway:
        """
        Creates a gateway that forwards requests to a cluster. `members` is the number of its members.

        It knows no addresses, so it sends ``Host: localhost``, and its member list names the real members.

        Deprecated: clients that read the member list bypass the proxy; use `of_proxy_at`.
        """
    @staticmethod
    def of_proxy_at(url: str, member_urls: SupportsGetItem[int, str], *, timeout_ms: SupportsIndex = 5000, cache_ms: SupportsIndex = 1000) -> Gateway:
        """
        Creates a gateway that forwards requests to the members at `member_urls`.

        Each request has its member's host and path prefix. The member list names `url`, the gateway's own client URL.
        A member has `timeout_ms` milliseconds to respond. Serializable reads are cached for `cache_ms` milliseconds.
        """
    @staticmethod
    def of_store(store: Store, url: str) -> Gateway:
        """
        Creates a gateway that serves a copy of `store` as a single-member cluster. `url` is the client URL that it
        advertises.
        """
    def received(self, /, link: SupportsIndex, data: Buffer, now: SupportsIndex) -> None:
        """
        Processes bytes read from a connection. They may arrive in chunks of any size.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers that are due at `now`, in milliseconds of a monotonic clock. Call this at `next_tick_ms`.
        """

@final
class Ledger:
    """
    A record of acknowledged writes, which classifies each as replicated, at risk or lost.

    The ledger observes the servers from outside. Report each acknowledged write (`acknowledged`) and each server's
    position (`at`, `changed`, `gone`). A server has a write if it reached the write's offset in the same history, or in
    one that forked off after the write. All times are milliseconds of one clock, the caller's.

    >>> from quorate.replication import History, Ledger
    >>> old, new = "a" * 40, "b" * 40
    >>> ledger = Ledger()
    >>> ledger.at(1, History(old, 100), now_ms=0)
    >>> ledger.at(2, History(old, 100), now_ms=0)
    >>> ledger.acknowledged(7, server=1, id=old, offset=142, now_ms=10)    # the replica lacks these 42 bytes
    >>> ledger.status(7)
    AtRisk(risk='one_copy')
    >>> ledger.at(2, History(old, 100).fork(new), now_ms=3000)             # it is promoted without them
    >>> ledger.status(7)
    AtRisk(risk='forked')
    >>> ledger.gone(1, now_ms=13000)                                       # the old primary discards its data
    >>> ledger.status(7)
    Lost(at_ms=13000)
    """
    def __copy__(self, /) -> Ledger:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Ledger: ...
    def __new__(cls, /) -> Ledger: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def acknowledged(self, /, write: SupportsIndex, *, server: SupportsIndex, id: str, offset: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        Records that `server` acknowledged the write with the ID `write` to a client.

        `id` is the server's replication ID, and `offset` is the result of `Server.write`. Raises `ReplicationError`
        (code ``duplicate_write`` or ``invalid_replication_id``).
        """
    def at(self, /, server: SupportsIndex, history: History, now_ms: SupportsIndex) -> None:
        """
        Records a server's current replication ID and offset. Writes that it no longer has may become lost.
        """
    def changed(self, /, server: SupportsIndex, history: History, cause: str, now_ms: SupportsIndex) -> None:
        """
        Records that a server's replication ID changed. Call this with the fields of each `HistoryChanged` output.
        """
    def copies(self, /, id: str, offset: SupportsIndex) -> int:
        """
        Returns the number of servers that have the history with the replication ID `id` up to `offset`.

        Raises `ReplicationError` (code ``invalid_replication_id``) unless `id` is 40 hexadecimal digits.
        """
    def counts(self, /) -> Counts:
        """
        Returns the number of writes in each status. The cost is proportional to the writes times the servers.
        """
    @staticmethod
    def from_state(state: Buffer) -> Ledger:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `ReplicationError` (code ``invalid_state``) if they are not a valid state.
        """
    def gone(self, /, server: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        Records that a server lost its data: it restarted empty, or discarded the data for a `LoadSnapshot`.

        Do not call this for a server that is down but will return with its data.
        """
    def losses(self, /) -> list[Loss]:
        """
        Returns the groups of writes that were lost together, oldest first.
        """
    def lost(self, /) -> list[int]:
        """
        Returns the IDs of the lost writes, sorted by replication ID and then by offset.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        Use it to move, inspect or branch the ledger.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    def status(self, /, write: SupportsIndex) -> WriteStatus | None:
        """
        Returns whether a write is replicated, at risk or lost, or `None` if it was never recorded.
        """

@final
class Listener:
    """
    Serves a copy of a world. `ports` has the ports of the first machines, or 0 for a free one.
    """
    def __new__(cls, /, world: World, real_time: bool, ports: SupportsGetItem[int, SupportsIndex]) -> Listener: ...
    def act(self, /, action: str) -> None:
        """
        Applies an action.
        """
    def advance(self, /, duration: SupportsIndex) -> None:
        """
        Advances the clock by `duration` microseconds.
        """
    def ask(self, /, question: str) -> str:
        """
        Answers a question.
        """
    def close(self, /) -> None:
        """
        Closes all ports and connections.
        """
    def failover(self, /, machine: SupportsIndex | None) -> tuple[int, int]:
        """
        Crashes a master or the leader. Returns its number, and that of its successor.
        """
    def failure(self, /, count: SupportsIndex, is_strict: bool) -> str | None:
        """
        Returns why a test fails although its program has not. The first `count` planned faults are a storm's.
        """
    def hang(self, /) -> str | None:
        """
        Returns the reason to end a drill's run, if its program hangs.
        """
    def plan(self, /, after: SupportsIndex, action: str) -> None:
        """
        Schedules an action for `after` microseconds from now.
        """
    def plan_incident(self, /, drill: Drill, incident: str, index: SupportsIndex) -> None:
        """
        Plans the run of a drill's incident with this index.
        """
    @property
    def ports(self, /) -> list[int]:
        """
        The port of each machine.
        """
    def world(self, /) -> World:
        """
        Returns a copy of the world.
        """

@final
class Members:
    """
    The immutable membership of a Raft group, with its quorum calculations.

    A `Node` manages its own. Use this class to preview the effect of a change, or the result of a vote.

    - `conf_state`: the voters and learners. Empty by default.

    Raises `MembershipError` if there are members but no voters.

    >>> from quorate.raft import ConfChange, ConfState, Members
    >>> members = Members(ConfState([1, 2, 3]))
    >>> members.committed({1: 7, 2: 5, 3: 4})
    5
    >>> members.vote_result({1: True, 2: False})
    <VoteResult.PENDING: 'pending'>
    >>> joint = members.changed(ConfChange().add_node(4).remove_node(1))
    >>> print(joint)
    voters=(2 3 4)&&(1 2 3) autoleave
    >>> joint.committed({2: 7, 3: 5, 4: 9})                # both halves must have it
    5
    >>> print(joint.changed(ConfChange.leave_joint()))
    voters=(2 3 4)
    """
    def __eq__(self, value: object, /) -> bool: ...
    def __getnewargs__(self, /) -> tuple[ConfState]: ...
    def __hash__(self, /) -> int: ...
    def __ne__(self, value: object, /) -> bool: ...
    def __new__(cls, /, conf_state: ConfState = ...) -> Members: ...
    def __repr__(self, /) -> str: ...
    def __str__(self, /) -> str:
        """
        Returns the membership in etcd's format.
        """
    def changed(self, /, change: ConfChange) -> Members:
        """
        Returns the membership after `change`, which may be a joint configuration. Raises `MembershipError` if it is
        invalid.
        """
    def committed(self, /, matched: Mapping[int, SupportsIndex]) -> int:
        """
        Returns the highest log index that a quorum has acknowledged.

        `matched` maps voter IDs to their match indexes; a missing voter counts as 0. Without voters, the result is
        ``2**64 - 1``.
        """
    @property
    def conf_state(self, /) -> ConfState:
        """
        The voters and learners, in the form that snapshots store.
        """
    def group_committed(self, /, matched: Mapping[int, SupportsIndex], groups: Mapping[int, SupportsIndex]) -> tuple[int, bool]:
        """
        Returns the commit index under group commit (`Config.group_commit`), and whether two commit groups were found.

        Like `committed`, but an index counts only once voters of two groups have it. `groups` maps voter IDs to groups;
        a voter that is missing or in group 0 belongs to none.
        """
    @property
    def is_joint(self, /) -> bool:
        """
        Whether the configuration is joint, so that decisions need a majority of both the old and the new voters.
        """
    def is_voter(self, /, id: SupportsIndex) -> bool:
        """
        Returns whether the node `id` is a voter, in either half of a joint configuration.
        """
    def vote_result(self, /, votes: Mapping[int, bool]) -> VoteResult:
        """
        Returns whether a vote is won, lost or pending.

        `votes` maps voter IDs to whether they granted it; a missing voter has not responded yet.
        """
    @property
    def voters(self, /) -> list[int]:
        """
        The IDs of the voters in ascending order. In a joint configuration, those of both halves.
        """

@final
class Message:
    """
    A Raft message from one member to another. Fields that its kind does not use are 0, false or empty.

    All arguments except `kind` are keyword-only. `to` and `from_` are node IDs.

    >>> from quorate.raft import Message
    >>> message = Message("heartbeat", to=2, from_=1, term=5, commit=3)
    >>> Message.decode(message.encode()) == message
    True
    >>> match message:
    ...     case Message("heartbeat", to=to, from_=leader):
    ...         print(leader, "to", to)
    1 to 2
    """
    __match_args__: Final[tuple[Literal["kind"]]]
    def __eq__(self, value: object, /) -> bool: ...
    def __getnewargs_ex__(self, /) -> tuple[tuple[MessageKind], dict[str, Any]]: ...
    def __hash__(self, /) -> int: ...
    def __ne__(self, value: object, /) -> bool: ...
    def __new__(cls, /, kind: str, *, to: SupportsIndex = 0, from_: SupportsIndex = 0, term: SupportsIndex = 0, log_term: SupportsIndex = 0, index: SupportsIndex = 0, entries: Iterable[Entry] = ..., commit: SupportsIndex = 0, commit_term: SupportsIndex = 0, vote: SupportsIndex = 0, snapshot: Snapshot | None = None, reject: bool = False, reject_hint: SupportsIndex = 0, context: Buffer | str = ..., priority: SupportsIndex = 0, request_snapshot: SupportsIndex = 0, responses: Iterable[Message] = ...) -> Message: ...
    def __repr__(self, /) -> str: ...
    @property
    def commit(self, /) -> int:
        """
        The sender's commit index.
        """
    @property
    def commit_term(self, /) -> int:
        """
        The term of the entry at `commit`. Only in vote messages. A raft-rs extension.
        """
    @property
    def context(self, /) -> bytes:
        """
        Opaque bytes: a read token that the response echoes, or the reason for a vote request.
        """
    @staticmethod
    def decode(data: Buffer, dialect: str = ...) -> Message:
        """
        Decodes a message from a member of the given `Dialect`. Raises `WireError` if it is malformed.
        """
    def encode(self, /, dialect: str = ...) -> bytes:
        """
        Returns the message as ``raftpb`` bytes in the given `Dialect`.

        Only `responses` are left out, which never leave the process. etcd and raft-rs skip the fields that they lack.
        """
    @property
    def entries(self, /) -> list[Entry]:
        """
        The entries that follow `index`, in a new list.
        """
    @property
    def from_(self, /) -> int:
        """
        The sender's node ID. The name ends in ``_`` because ``from`` is a keyword.
        """
    @property
    def index(self, /) -> int:
        """
        The index of the entry before `entries`, or the index that is acknowledged, rejected or requested.
        """
    @property
    def kind(self, /) -> MessageKind:
        """
        The message type.
        """
    @property
    def log_term(self, /) -> int:
        """
        The term of the entry at `index`; in a rejected append, that of the entry at `reject_hint`.
        """
    @property
    def priority(self, /) -> int:
        """
        The sender's election priority. A raft-rs extension.
        """
    @property
    def reject(self, /) -> bool:
        """
        Whether the sender rejects the request.
        """
    @property
    def reject_hint(self, /) -> int:
        """
        In a rejected append, the highest index at which the sender's log may match the leader's.
        """
    @property
    def request_snapshot(self, /) -> int:
        """
        The minimum index of the snapshot that the sender requests, or 0 if it requests none. A raft-rs extension.
        """
    @property
    def responses(self, /) -> list[Message]:
        """
        The messages to deliver once this one is processed. Only in messages to `APPEND_THREAD` and `APPLY_THREAD`.
        """
    @property
    def snapshot(self, /) -> Snapshot | None:
        """
        The snapshot to install, or `None`. Each access copies its data.
        """
    @property
    def term(self, /) -> int:
        """
        The sender's term; 0 in local messages and in forwarded proposals and reads.
        """
    @property
    def to(self, /) -> int:
        """
        The recipient's node ID.
        """
    @property
    def vote(self, /) -> int:
        """
        The vote to persist. Only in ``storage_append`` messages, which a `ReadyNode` with asynchronous storage sends.
        """

@final
class Mutex(Client):
    """
    A named distributed lock, which is held through a lease. It emits `Held`, `Released` or `Failed`.

    - `name`: the lock's name, which is the prefix of its keys.
    - `lease`: a `Session` or a lease ID. The lock starts a `Session`, keeps it alive, ends it on unlock, and fails
      if it expires. To share one lease among several locks, pass its ID once the session has emitted `Started`, and
      call `session_ended` on each lock when the session ends.
    - `patience_ms`: after waiting this many milliseconds, the lock reads the queue again, in case its watch is
      dead.

    >>> from quorate.revision import Store
    >>> from quorate.revision.client import Call, Held, Mutex, Session
    >>> store = Store()                                                    # instead of a real etcd
    >>> mutex = Mutex("queue", Session(ttl_s=10))
    >>> mutex.lock()
    >>> while output := mutex.poll():
    ...     match output:
    ...         case Call(id, path, body):
    ...             _, answer = store.serve(path, body)
    ...             mutex.answer(id, answer, now=0)
    ...         case Held(token):
    ...             print("held", token)
    held 2
    """
    def __new__(cls, /, name: Buffer | str, lease: int | Session2, *, patience_ms: SupportsIndex = 30000) -> Mutex:
        """
        Raises `RevisionError` (code ``no_lease``) for lease ID 0, which a session has before it starts.
        """
    def guard(self, /) -> Compare:
        """
        Returns a transaction comparison that holds only while this client holds the lock.
        """
    @property
    def is_held(self, /) -> bool:
        """
        Whether the lock is held, as far as this client knows.
        """
    @property
    def key(self, /) -> bytes:
        """
        This client's key in the lock's queue. It is empty until there is a lease.
        """
    def lock(self, /) -> None:
        """
        Starts acquiring the lock. `Held` follows once no other session holds it.

        There is no wait if the same lease already holds it.
        """
    def session_ended(self, /) -> None:
        """
        Call this when the lease's session has ended, or may have. The lock is lost.
        """
    def try_lock(self, /) -> None:
        """
        Starts acquiring the lock without waiting. Emits `Held` if it is free, and otherwise `Failed` (code ``locked``).
        """
    def unlock(self, /) -> None:
        """
        Releases the lock, or stops waiting for it.

        The lock counts as not held immediately; `Released` follows once others can acquire it.
        """

@final
class Namespace:
    """
    A key prefix that is added to all keys in requests, and removed from all keys in responses.

    It rewrites the gateway's JSON, so it fits between any client and etcd or `Store.serve`.
    """
    def __new__(cls, /, prefix: Buffer | str) -> Namespace: ...
    def request(self, /, path: str, body: Buffer | str) -> str:
        """
        Adds the prefix to the keys in the JSON body of a request to `path`, and returns the new body.

        Raises `RevisionError` (code ``invalid_message``) if the body is invalid, or `path` is not for keys, leases or
        watches.
        """
    def response(self, /, path: str, body: Buffer | str) -> str:
        """
        Removes the prefix from the keys in a JSON response from `path`, or in a line of ``/v3/watch``, and returns the
        result.

        Raises `RevisionError` (code ``invalid_message``) if the body is invalid.
        """

@final
class Node:
    """
    A member of a Raft group. The documentation of `quorate.raft` explains how to drive it.

    - `config`: the node's settings.
    - `stored`: the state to start from: `Stored.group` for the initial members of a new group, an empty `Stored` for a
      node that joins later, and the persisted state for one that restarts.
    - `group_id`: an ID from 1 to 9,000,000. Pass the same one to every member at every start. Stored state and
      messages of other groups are then rejected. `None` is for a group that was started without an ID.

    Raises `ConfigError`, `StoredError` or `MembershipError`. Once an input has contradicted the committed log, every
    input method raises `Corrupt`.

    >>> from quorate.raft import Config, Node, Stored
    >>> node = Node(Config(id=1, seed=42), Stored.group([1, 2, 3]), group_id=7)
    >>> for _ in range(node.status().election_timeout):
    ...     node.tick()
    >>> for output in node.drain():
    ...     print(type(output).__name__)
    RoleChanged
    Send
    Send
    Persist
    >>> node.status().votes                                # its own vote counts once it is durable
    {}
    >>> node.persisted(1)
    >>> node.status().votes
    {1: True}
    """
    def __copy__(self, /) -> Node:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Node: ...
    @overload
    def __new__(cls, /, config: Config3, stored: Stored, *, group_id: SupportsIndex | None) -> Node:
        """
        Deprecated without `group_id`: accepts another group's disk; pass an ID, or None for a group without one.
        """
    @overload
    @deprecated("accepts another group's disk; pass an ID, or None for a group without one.")
    def __new__(cls, /, config: Config3, stored: Stored, *, group_id: SupportsIndex | None = None) -> Node:
        """
        Deprecated without `group_id`: accepts another group's disk; pass an ID, or None for a group without one.
        """
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def applied(self, /, index: SupportsIndex) -> None:
        """
        Call this when the state machine has applied all entries up to and including `index`.

        Raises `NotApplying` if `index` is outside the range of entries being applied.
        """
    def apply_conf_change(self, /, change: ConfChange) -> ConfState:
        """
        Applies a committed membership change, and returns the new membership.

        Call this for each membership change among the entries to apply. Raises `MembershipError` if it is
        invalid.

        To decline a change, leave out this call or pass a change of node 0, on every member. The empty change
        with which the leader itself leaves a joint configuration cannot be declined: reporting it as applied
        without this call raises `ConfChangeSkipped`.
        """
    def assign_commit_groups(self, /, groups: Mapping[int, SupportsIndex]) -> None:
        """
        Assigns members to commit groups for `Config.group_commit`.

        `groups` maps node IDs to groups; group 0 means none. IDs that are not members are ignored.
        """
    def campaign(self, /) -> None:
        """
        Starts an election now. With lease-based reads, it is delayed until the leader's lease has expired.
        """
    def compact(self, /, index: SupportsIndex) -> None:
        """
        Drops the entries up to and including `index` from the in-memory log.

        Raises `NotCompactable` unless they are applied and durable.
        """
    @property
    def conf_state(self, /) -> ConfState:
        """
        The current membership: voters and learners.
        """
    def drain(self, /) -> list[Output4]:
        """
        Returns all pending outputs in order, like calling `poll` until it returns `None`.
        """
    def entries(self, /, low: SupportsIndex, high: SupportsIndex) -> list[Entry]:
        """
        Returns the in-memory log entries from `low` up to but excluding `high`. The list is empty if `low` is
        compacted.
        """
    def entries_fetched(self, /, to: SupportsIndex, entries: Iterable[Entry]) -> None:
        """
        Passes the entries that a `Fetch` output requested for the node `to`.

        Pass the entry at `Fetch.previous` first, then as many of the following ones as are available, or an empty list
        if they no longer exist. Raises `InvalidMessage` if they are not consecutive.
        """
    def forget_leader(self, /) -> None:
        """
        Makes a follower forget its leader, so that it may vote for another candidate immediately.

        Has no effect with lease-based reads.
        """
    @staticmethod
    def from_state(state: Buffer) -> Node:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `StateError` (code ``invalid_state``) if they are not a valid state.
        """
    @property
    def hard_state(self, /) -> HardState:
        """
        The current term, vote and commit index, which may not be durable yet.
        """
    @property
    def id(self, /) -> int:
        """
        The node ID.
        """
    @property
    def last(self, /) -> EntryId:
        """
        The term and index of the last log entry.
        """
    @property
    def lead(self, /) -> int:
        """
        The ID of the leader that this node knows of, or `NONE`.
        """
    def persisted(self, /, ticket: SupportsIndex) -> None:
        """
        Call this when the `Persist` with this ticket, and every earlier one, is durable.

        Raises `UnknownTicket` if the ticket is unknown or already persisted.
        """
    def poll(self, /) -> Output4 | None:
        """
        Returns the next output, or `None` if there is none.
        """
    def propose(self, /, data: Buffer | str) -> ProposalResult:
        """
        Proposes a command. Returns its log position on a leader, or `Forwarded` on a follower.

        The command is committed only once it appears in an `Apply`. Raises `ProposalDropped`, for example without a
        leader.
        """
    def propose_batch(self, /, commands: Iterable[Buffer | str]) -> ProposalResult:
        """
        Proposes several commands as consecutive entries, either all or none. The result refers to the last entry.

        Raises `ProposalDropped`, for example without a leader.
        """
    def propose_conf_change(self, /, change: ConfChange) -> ProposalResult:
        """
        Proposes a membership change. An empty change leaves a joint configuration.

        A forwarded change has succeeded only once it appears in an `Apply`. Raises `ProposalDropped`, also on a leader
        that cannot make the change now, or `MembershipError` for an invalid change.
        """
    def propose_entries(self, /, entries: Iterable[Entry]) -> ProposalResult:
        """
        Proposes consecutive entries, either all or none: commands and encoded membership changes, with or without a
        context.

        Their terms and indexes are ignored. The result refers to the last entry. Raises the exceptions of
        `propose_conf_change`, or `InvalidMessage` for a membership change that cannot be decoded.

        >>> from quorate.raft import Config, Entry, Node, Stored
        >>> node = Node(Config(id=1, seed=42), Stored.group([1]))
        >>> node.campaign()
        >>> node.persisted(node.drain()[-1].ticket)
        >>> node.propose_entries([Entry(0, 0, data=b"x = 1", context=b"urgent")])
        Proposed(index=3, term=2)
        """
    def read_index(self, /, context: Buffer | str) -> None:
        """
        Starts a linearizable read. It ends with exactly one `ReadReady` or `ReadLost` output that carries `context`.

        `context` must be unique among all reads of this node, including those before a restart. Otherwise the response
        to an earlier read could be mistaken for the response to a later one. A random prefix per start, followed by a
        counter, is enough. Raises `ReadDropped` if the read cannot be started.
        """
    def report_snapshot(self, /, peer: SupportsIndex, *, ok: bool) -> None:
        """
        Call this when sending a snapshot to `peer` has succeeded (`ok` is true) or failed.

        Without this report, the leader resends the snapshot after ten times `Config.election_tick`.
        """
    def report_unreachable(self, /, peer: SupportsIndex) -> None:
        """
        Call this when the last message to `peer` could not be delivered.
        """
    def request_snapshot(self, /) -> None:
        """
        Requests a snapshot from the leader, for when this node's own state is unusable. A raft-rs extension.

        The request lasts until the snapshot arrives or the node restarts, and is repeated to each later leader. Until
        then the node refuses entries once it has one of the leader's term. It may still apply entries and win an
        election, so serve nothing from its state, and transfer leadership away if it leads.

        An etcd leader never answers. If a leader still sends entries after 20 election timeouts, `step` raises
        `SnapshotOverdue`.

        Raises `ProposalDropped` on the leader, while no leader is known, or while a snapshot is being installed.
        """
    @property
    def role(self, /) -> Role:
        """
        The node's current role, such as follower or leader.
        """
    def set_election_timeout(self, /, ticks: SupportsIndex) -> None:
        """
        Overrides the randomized election timeout, in ticks, until the node next draws one.

        For tests and teaching, to control which node starts an election first.
        """
    def snapshot_taken(self, /, snapshot: Snapshot) -> None:
        """
        Call this when the application has taken a snapshot. The node sends it to members that are too far
        behind.

        Its index must be applied, and its term and membership must be those at that index (see `Node.term_at`).
        Raises `UselessSnapshot` if they are not, or if the snapshot is outdated.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state includes pending outputs and writes. Use it to move, inspect or branch a running node. After a
        crash, restart from `Stored` instead: only that is sure to hold the votes and acknowledgements that were
        sent.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    def status(self, /) -> Status:
        """
        Returns a copy of the node's status, for monitoring and tests.
        """
    def step(self, /, message: Message) -> None:
        """
        Processes a message from another member. A `ReadyNode` also takes the responses of its storage threads.

        Only `Corrupt` is fatal: stop the node. These exceptions reject just the message, so continue after
        them:

        - `UnknownPeer`: a response from a removed member. This is normal and harmless.
        - `ProposalDropped`, `ReadDropped`: a forwarded proposal or read was dropped. This happens during leader
          changes, and the originator retries.
        - `LocalMessage`, `InvalidMessage`, `MembershipError`: no correct member sends such a message, so log
          it.
        """
    def step_many(self, /, messages: Iterable[Message]) -> None:
        """
        Processes several messages from other members, like `step`.

        An error does not stop the remaining messages. The first one is raised at the end.
        """
    @property
    def term(self, /) -> int:
        """
        The current term: the latest that the node has seen.
        """
    def term_at(self, /, index: SupportsIndex) -> int | None:
        """
        Returns the term of the entry at `index`, or `None` if it is compacted or beyond the end of the log.
        """
    def tick(self, /) -> None:
        """
        Advances the node's logical clock by one tick.
        """
    def transfer_leader(self, /, to: SupportsIndex) -> None:
        """
        Starts a leadership transfer to the node `to`. A follower forwards the request to the leader.
        """

@final
class Observer(Client):
    """
    A client that follows the leader of the election `name` without being a candidate. It emits `Leader`.
    """
    def __new__(cls, /, name: Buffer | str) -> Observer: ...

@final
class Part:
    """
    The part of a command that is sent to one node.
    """
    __match_args__: Final[tuple[Literal["node"], Literal["slot"], Literal["arguments"], Literal["keys"]]]
    def __repr__(self, /) -> str: ...
    @property
    def arguments(self, /) -> list[int]:
        """
        The indexes of this part's arguments in the original command, in order. The first is that of the command name.
        """
    def argv(self, /, argv: "list[Any] | tuple[Any, ...]") -> "list[Any]":
        """
        Returns this part's arguments, selected from the original command `argv`.

        Raises `IndexError` if `argv` is shorter than the planned command.
        """
    @property
    def keys(self, /) -> list[int]:
        """
        The indexes of this part's keys among the original command's keys, starting at 0.
        """
    @property
    def node(self, /) -> ClusterNode:
        """
        The node that this part is sent to.
        """
    @property
    def slot(self, /) -> int | None:
        """
        The hash slot of this part's keys, or `None` if it has no keys.
        """

@final
class Plan:
    """
    The routing plan of a command: its destinations, and the arguments for each. `plan` creates it.
    """
    def __repr__(self, /) -> str: ...
    @property
    def command(self, /) -> CommandInfo:
        """
        The command's metadata, such as its name and flags.
        """
    def commands(self, /, argv: Iterable[Any]) -> list[tuple[ClusterNode, list[list[Any]]]]:
        """
        Returns each destination node with its list of commands, in the order of the parts.

        `argv` is the command that was planned. Each list can be passed to `quorate.resp.encode_pipeline`. Raises
        `IndexError` if `argv` is shorter than the planned command.
        """
    @property
    def keys(self, /) -> int:
        """
        The number of keys in the command.
        """
    @property
    def parts(self, /) -> tuple[Part, ...]:
        """
        The parts of the command, each for one node. Parts for the same node are adjacent, so they can be sent in one
        write.
        """
    @property
    def response_policy(self, /) -> str:
        """
        The rule by which `merge` combines the parts' replies. See `CommandInfo.response_policy`.
        """
    @property
    def scope(self, /) -> Literal["any_node", "slot", "slots", "all_shards", "all_nodes"]:
        """
        The command's targets.

        One of ``slot`` (keys in one slot), ``slots`` (keys in several), ``any_node`` (no keys), ``all_shards`` (every
        primary) and ``all_nodes``.
        """

@final
class Prefix:
    """
    A command whose leading arguments are fixed and encoded in advance: ``Prefix("SET", more=2).encode(key, value)``.

    `more` is the number of arguments that `encode` takes, 0 by default. Raises `TypeError` for an unsupported argument,
    like `encode_command`.

    >>> from quorate.resp import Prefix
    >>> get = Prefix("GET", more=1)
    >>> get.encode("key")
    b'*2\\r\\n$3\\r\\nGET\\r\\n$3\\r\\nkey\\r\\n'
    """
    def __eq__(self, other: object, /) -> bool: ...
    def __hash__(self, /) -> int: ...
    def __new__(cls, /, *fixed: "Buffer | str | int | float", more: SupportsIndex = 0) -> Prefix: ...
    def __reduce__(self, /) -> "tuple[Any, ...]": ...
    def __repr__(self, /) -> str: ...
    def encode(self, /, *rest: "Buffer | str | int | float") -> bytes:
        """
        Encodes the command with the fixed arguments followed by these.

        Raises `PrefixError` unless there are exactly `more` of them, and `TypeError` for an unsupported argument.
        """
    @property
    def fixed(self, /) -> tuple[bytes, ...]:
        """
        The fixed leading arguments, including the command name.
        """
    @property
    def more(self, /) -> int:
        """
        The number of arguments that `encode` takes.
        """

@final
class ReadRouter:
    """
    Chooses nodes for reads according to a policy. The same seed and calls always give the same choices.

    - `policy`: a `ReadPolicy` or its string value. By default, reads go to primaries.
    - `seed`: the seed for random choices.
    - `zone`: the client's availability zone. The zone policies raise `ValueError` without it.
    """
    def __new__(cls, /, policy: "str | None" = None, seed: SupportsIndex = 0, zone: str | None = None) -> ReadRouter: ...
    def choose(self, /, map: SlotMap, slot: int) -> ClusterNode | None:
        """
        Returns the node for the next read of a slot, or `None` if the slot has no node with a known address.

        Replicas that have failed or are loading are skipped, unless there is no other node.
        """
    def measured(self, /, node: str, microseconds: SupportsIndex) -> None:
        """
        Records a latency sample in microseconds for the node with this ID (or address, if it has no ID).

        The latency is a moving average in which the latest sample has weight 1/8.
        """

@disjoint_base
class Reader:
    """
    A reply parser with the interface and behavior of hiredis-py's ``Reader``.

    - `protocolError`: a callable that gets a message, and returns the exception to raise if the input is not RESP.
    - `replyError`: a callable that gets a message, and returns the object that represents an error reply.
    - `encoding`, `errors`: how strings are decoded to `str`, as in `bytes.decode`. By default they stay `bytes`.
    - `notEnoughData`: the value that `gets` returns while no reply is complete; `False` by default.
    - `convertSetsToLists`: if false, a set is returned as a `set`, as in libvalkey-py.
    """
    def __init__(self, /, protocolError: Any | None = None, replyError: Any | None = None, encoding: str | None = None, errors: str | None = None, notEnoughData: Any = ..., *, convertSetsToLists: bool = True) -> None: ...
    def __new__(cls, /, *_args: "Any", **_kwargs: "Any") -> Reader:
        """
        Ignores its arguments and leaves them to `__init__`, so that subclasses may take their own.
        """
    def feed(self, /, buf: Buffer | str, off: SupportsIndex = 0, len: SupportsIndex = ...) -> None:
        """
        Appends `len` bytes of `buf`, starting at the offset `off`, to the input. By default, it appends all of them.

        Raises `ValueError` if the range is outside `buf`.
        """
    def getmaxbuf(self, /) -> int:
        """
        Returns the value set with `setmaxbuf`, or 16384. It has no effect: memory for large replies is freed
        automatically.
        """
    def gets(self, /, shouldDecode: bool = True) -> Any:
        """
        Returns the next reply, or `notEnoughData` if none is complete. With ``gets(False)``, its strings are `bytes`.

        Raises the result of `protocolError` if the input is not RESP.
        """
    def has_data(self, /) -> bool:
        """
        Returns whether any bytes were fed and not yet returned as replies.
        """
    def len(self, /) -> int:
        """
        Returns the number of bytes that were fed and not yet returned as replies.
        """
    def set_encoding(self, /, encoding: str | None = None, errors: str | None = None) -> None:
        """
        Sets the codec and the error handler for the strings of later replies. Without `encoding`, they are `bytes`.

        Raises `LookupError` if either is unknown.
        """
    def setmaxbuf(self, /, maxbuf: SupportsIndex | None) -> None:
        """
        Sets the value that `getmaxbuf` returns, or resets it with `None`. For compatibility only; it has no other
        effect.

        Raises `ValueError` if it is negative.
        """

@final
class ReadyNode:
    """
    A member of a Raft group with the interface of etcd's ``RawNode``: take a `Ready`, process it, then call `advance`.

    `Node` is safer, because it holds back messages until the writes that they depend on are durable. Use this class to
    port code from etcd, or to compare with it message by message.

    - `config`: the node's settings.
    - `stored`: the state to start from: `Stored.group` for a new group, or the persisted state after a restart.
    - `async_storage`: if true, writes and entries to apply are messages to `APPEND_THREAD` and `APPLY_THREAD`. When one
      is complete, send its `Message.responses`, or pass those for this node to `step`. By default, `advance` reports
      completion.

    Raises `ConfigError`, `StoredError` or `MembershipError`. Once an input has contradicted the committed log, every
    input method raises `Corrupt`.

    >>> from quorate.raft import Config, ReadyNode, Stored
    >>> node = ReadyNode(Config(id=1, seed=42), Stored.group([1]))
    >>> node.campaign()
    >>> node.propose(b"x = 1")
    Traceback (most recent call last):
    quorate.raft.ProposalDropped: ...
    >>> def work():
    ...     while node.has_ready:
    ...         ready = node.ready()
    ...         # 1. Write ready.snapshot, ready.entries and ready.hard_state. 2. Send ready.messages. 3. Apply:
    ...         for entry in ready.committed_entries:
    ...             print(entry.index, entry.data)
    ...         node.advance()
    >>> work()
    2 b''
    >>> node.propose(b"x = 1")
    >>> work()
    3 b'x = 1'
    """
    def __copy__(self, /) -> ReadyNode:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> ReadyNode: ...
    def __new__(cls, /, config: Config3, stored: Stored, *, async_storage: bool = False) -> ReadyNode: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def advance(self, /) -> None:
        """
        Call this when the last `Ready` has been written, sent and applied. Not used with asynchronous storage.
        """
    def apply_conf_change(self, /, change: ConfChange) -> ConfState:
        """
        Applies a committed membership change, and returns the new membership.

        Call this for each membership change among the entries to apply. Raises `MembershipError` if it is
        invalid.

        To decline a change, leave out this call or pass a change of node 0, on every member. The empty change
        with which the leader itself leaves a joint configuration cannot be declined: reporting it as applied
        without this call raises `ConfChangeSkipped`.
        """
    def campaign(self, /) -> None:
        """
        Starts an election now. With lease-based reads, it is delayed until the leader's lease has expired.
        """
    def compact(self, /, index: SupportsIndex) -> None:
        """
        Drops the entries up to and including `index` from the in-memory log.

        Raises `NotCompactable` unless they are applied and durable.
        """
    def forget_leader(self, /) -> None:
        """
        Makes a follower forget its leader, so that it may vote for another candidate immediately.

        Has no effect with lease-based reads.
        """
    @staticmethod
    def from_state(state: Buffer) -> ReadyNode:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `StateError` (code ``invalid_state``) if they are not a valid state.
        """
    @property
    def has_ready(self, /) -> bool:
        """
        Whether `ready` has work to return.
        """
    def propose(self, /, data: Buffer | str) -> None:
        """
        Proposes a command. Raises `ProposalDropped`, for example without a leader.
        """
    def propose_conf_change(self, /, change: ConfChange) -> None:
        """
        Proposes a membership change. An empty change leaves a joint configuration.

        Raises `ProposalDropped`, also on a leader that cannot make the change now, or `MembershipError` for an invalid
        change.
        """
    def propose_entries(self, /, entries: Iterable[Entry]) -> None:
        """
        Proposes entries that are already encoded: commands or membership changes of either version, with or without a
        context.

        Their terms and indexes are ignored. As in etcd, a membership change that cannot be made now is replaced by an
        empty entry. Raises `ProposalDropped`, for example without a leader.
        """
    def read_index(self, /, context: Buffer | str) -> None:
        """
        Requests the index for a linearizable read. The result arrives in `Ready.read_states`.

        `context` must be unique among all reads of this node: see `Node.read_index`. Raises `ReadDropped` if the read
        cannot be started.
        """
    def ready(self, /) -> Ready:
        """
        Takes all pending work as one batch.
        """
    def report_snapshot(self, /, peer: SupportsIndex, *, ok: bool) -> None:
        """
        Call this when sending a snapshot to `peer` has succeeded (`ok` is true) or failed.

        Without this report, the leader resends the snapshot after ten times `Config.election_tick`.
        """
    def report_unreachable(self, /, peer: SupportsIndex) -> None:
        """
        Call this when the last message to `peer` could not be delivered.
        """
    def set_election_timeout(self, /, ticks: SupportsIndex) -> None:
        """
        Overrides the randomized election timeout, in ticks, until the node next draws one.

        For tests and teaching, to control which node starts an election first.
        """
    def snapshot_taken(self, /, snapshot: Snapshot) -> None:
        """
        Call this when the application has taken a snapshot. The node sends it to members that are too far
        behind.

        Its index must be applied, and its term and membership must be those at that index (see `Node.term_at`).
        Raises `UselessSnapshot` if they are not, or if the snapshot is outdated.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state includes pending outputs and writes. Use it to move, inspect or branch a running node. After a
        crash, restart from `Stored` instead: only that is sure to hold the votes and acknowledgements that were
        sent.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    def status(self, /) -> Status:
        """
        Returns a copy of the node's status, for monitoring and tests.
        """
    def step(self, /, message: Message) -> None:
        """
        Processes a message from another member. A `ReadyNode` also takes the responses of its storage threads.

        Only `Corrupt` is fatal: stop the node. These exceptions reject just the message, so continue after
        them:

        - `UnknownPeer`: a response from a removed member. This is normal and harmless.
        - `ProposalDropped`, `ReadDropped`: a forwarded proposal or read was dropped. This happens during leader
          changes, and the originator retries.
        - `LocalMessage`, `InvalidMessage`, `MembershipError`: no correct member sends such a message, so log
          it.
        """
    def tick(self, /) -> None:
        """
        Advances the node's logical clock by one tick.
        """
    def traces(self, /) -> list[Trace]:
        """
        Takes the trace events since the last call. There are none unless `Config.trace` is set.
        """
    def transfer_leader(self, /, to: SupportsIndex) -> None:
        """
        Starts a leadership transfer to the node `to`. A follower forwards the request to the leader.
        """

@final
class RedisClient:
    """
    A Redis or Valkey client that does no IO, for a standalone server, Sentinel or a cluster.

    1. Pass commands to `submit`.
    2. Carry out the outputs of `drain`: connect, write and close.
    3. Report what happens on each connection with `connected`, `received` and `closed`.

    Call `tick` at `next_tick_ms`. All times, such as `now`, are milliseconds of a monotonic clock. `quorate.aio` and
    `quorate.blocking` do all this for you.

    - `url`: ``redis://user:password@host:port/database``, ``redis-sentinel://host,host?master=name`` or
      ``redis-cluster://host,host``. ``rediss`` selects TLS. Options follow the ``?``: ``client_name``, ``timeout_ms``,
      ``connect_timeout_ms``, ``cache_mb``, ``sentinel_username``, ``sentinel_password`` and ``reads`` (``primary``,
      ``replica``, ``any`` or ``zone:NAME``). The manual lists the others.
    - `tls`: whether to use TLS even if the URL's scheme does not ask for it.
    - `sentinel_tls`: the same for sentinels alone.
    - `credential_provider`: whether the credentials come from answers to `CredentialsNeeded`. Use `drain_all` then.
    - `explains_timeouts`: whether a timeout's error ends with what the client saw meanwhile.
    - `encoding`, `errors`, `maps`, `sets`, `attributes`: how replies are decoded, as in `quorate.resp.Decoder`.

    Raises `ClientError` (code ``invalid_url``) if the URL is malformed, or contradicts the other arguments.

    >>> from quorate.client import Client, Connect, Done, Send
    >>> client = Client("redis://10.0.0.1", encoding="utf-8")
    >>> client.submit(["GET", "greeting"], now=0)                                     # 1
    1
    >>> client.drain_all()                                                            # 2
    [Connect(link=1, address=Address(host='10.0.0.1', port=6379), tls=False)]
    >>> client.connected(1, now=1)                                                    # 3
    >>> client.drain_all()[0].data[:20]
    b'*2\\r\\n$5\\r\\nHELLO\\r\\n$1\\r\\n3'
    >>> client.received(1, b"%1\\r\\n+proto\\r\\n:3\\r\\n+OK\\r\\n+OK\\r\\n", now=2)
    >>> client.drain_all()
    [Send(link=1, data=b'*2\\r\\n$3\\r\\nGET\\r\\n$8\\r\\ngreeting\\r\\n')]
    >>> client.received(1, b"$2\\r\\nhi\\r\\n", now=3)
    >>> client.drain_all()
    [Done(request=1, reply='hi')]
    """
    def __new__(cls, /, url: str, *, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., attributes: bool = False, tls: bool = False, sentinel_tls: bool = False, credential_provider: bool = False, explains_timeouts: bool = False) -> RedisClient: ...
    def __repr__(self, /) -> str: ...
    def _drain(self, /) -> list[Any]:
        """
        Returns all pending outputs like `drain_all`, with one `Write` in place of consecutive `Send` outputs.
        """
    def _filled(self, /, link: SupportsIndex, count: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when `count` bytes were read into `_unfilled`.
        """
    def _messages_dropped(self, /, count: SupportsIndex, now: SupportsIndex) -> None:
        """
        Reports that the driver has dropped messages, which becomes an `Event`.
        """
    def _only_reply(self, /, link: SupportsIndex, buffer: Buffer | str, count: SupportsIndex, now: SupportsIndex) -> tuple[int, Any] | None:
        """
        Passes the first `count` bytes of `buffer` to `_received`. Returns the request and the reply of a `Done`, if that
        is then the only pending output. Otherwise call `_drain`.
        """
    def _only_send(self, /) -> tuple[int, Any, int | None] | None:
        """
        Returns the link and the data of a `Send`, and `next_tick_ms`, if that is the only pending output. Otherwise
        call `_drain`.
        """
    def _received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        Call this with the bytes that were read from a connection, unless they were read into `_unfilled`.
        """
    def _submit(self, /, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Submits a command like `submit`, but keeps large `bytes` and `str` arguments instead of copying them.
        """
    def _take_peer(self, /, first: SupportsIndex, count: SupportsIndex) -> Address | None:
        """
        Returns the one server to which consecutive requests were sent.
        """
    def _track_peers(self, /) -> None:
        """
        Remembers the server of each request from now on.
        """
    def _unfilled(self, /, link: SupportsIndex) -> memoryview | None:
        """
        Returns the missing end of the large string that a connection is receiving, if any. Read into it, then drop it
        and call `_filled`.
        """
    def cancel(self, /, request: SupportsIndex, now: SupportsIndex) -> None:
        """
        Cancels a request, so that it gets neither a `Done` nor a `Failed`. If it is still unsent, it never will be
        sent.

        Raises `ClientError` (code ``unknown_request``) if the request is unknown or already complete.
        """
    def closed(self, /, link: SupportsIndex, now: SupportsIndex, cause: str | None = None) -> None:
        """
        Call this when a connection attempt fails or a connection closes.

        `cause` is the operating system's or TLS library's message, which the resulting errors include. Raises
        `ClientError` (code ``unknown_link``) if the connection is unknown or already closed.
        """
    def connected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        Call this when the connection that a `Connect` requested is established.

        Raises `ClientError` (code ``unknown_link``) if the connection is unknown or closed.
        """
    def credentials_failed(self, /, cause: str, now: SupportsIndex) -> None:
        """
        Call this when the provider could not answer `CredentialsNeeded`.

        The connection attempts that wait for it fail with `cause`, which must not contain a secret.
        """
    def credentials_provided(self, /, password: str, now: SupportsIndex, *, username: str | None = None, lifetime_ms: SupportsIndex | None = None) -> None:
        """
        Call this with the provider's answer to `CredentialsNeeded`.

        Without `username`, the user stays the same. With `lifetime_ms`, the client asks again before the credentials
        expire, and updates its connections as `login` does.
        """
    @property
    def database(self, /) -> int:
        """
        The number of the database that connections select.
        """
    @deprecated("use `drain_all`.")
    def drain(self, /) -> list[ClientOutput]:
        """
        Returns all pending outputs, as long as none can be an event or a request for credentials.

        Deprecated: use `drain_all`.

        Raises `ClientError` (code ``invalid_argument``) if events or a credential provider are on.
        """
    def drain_all(self, /) -> list[AnyClientOutput]:
        """
        Returns all pending outputs in order. A reply that cannot be decoded becomes its command's `Failed`.

        Later releases may add more kinds. Ignore those that you do not know.
        """
    def end_session(self, /, session: SupportsIndex, now: SupportsIndex) -> None:
        """
        Ends a session. Its keys are unwatched, and its pending requests get no reply.

        Raises `ClientError` (code ``unknown_session``) if the session is unknown or has already ended.
        """
    @property
    def first_address(self, /) -> Address:
        """
        The first address in the URL: the server, a sentinel or a seed node. A Unix socket is its path, with port 0.
        """
    def inherit(self, /, previous: RedisClient, now: SupportsIndex) -> None:
        """
        Takes over state from `previous`, the client that this new one replaces.

        It copies the cursors of unfinished scans, the slot map, the counters, and whether requests wait for a server
        that is down.
        """
    def login(self, /, password: str, now: SupportsIndex, *, username: str | None = None) -> None:
        """
        Updates the credentials of open and future connections, except for open sessions and sentinels.

        Without `username`, the user stays the same.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` if no timer is set. Any input may change it.
        """
    def plan_attempts(self, /, is_ipv6: SupportsGetItem[int, bool]) -> tuple[list[int], int]:
        """
        Plans the connection attempts to the addresses of a host name (RFC 8305).

        `is_ipv6` has one item per address, in the resolver's order. Returns the indexes of the addresses in the order
        in which to try them, and the delay between attempts in milliseconds.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        Call this with the bytes that were read from a connection.

        Raises `ClientError` (code ``unknown_link``) if the connection is unknown or closed.
        """
    def session(self, /) -> int:
        """
        Starts a session, and returns its ID. Commands passed to `submit_in` use a dedicated connection.

        If that connection is lost, so are the watched keys: the session accepts no more commands, and you must start a
        new one.
        """
    def set_event_level(self, /, level: EventLevel | None) -> None:
        """
        Sets the lowest level of the `Event` outputs of `drain_all`. With `None`, the default, there are none.
        """
    def set_timeout(self, /, timeout_ms: SupportsIndex | None) -> None:
        """
        Sets the timeout of the requests that are submitted from now on, including the time for which a command blocks.
        With `None`, the URL's applies again.
        """
    def stats(self, /) -> Stats:
        """
        Returns the current statistics. The cost grows with the number of requests in flight.
        """
    def submit(self, /, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Submits a command, given as its name and arguments. Returns the request ID that its `Done` or `Failed` will
        carry.

        Raises `ClientError` if the command is rejected: for example, with code ``changes_connection`` if it would
        change the state of the shared connection.
        """
    def submit_all(self, /, commands: SupportsGetItem[int, Iterable[Any]], now: SupportsIndex) -> list[int]:
        """
        Submits a pipeline, and returns the request IDs of its commands. Either all are accepted or none.

        Raises `ClientError`, like `submit`.
        """
    def submit_attempt(self, /, argv: Iterable[Any], wait_ms: SupportsIndex, now: SupportsIndex) -> int:
        """
        Submits one attempt of a caller that waits for at most `wait_ms` more, and returns the request ID.

        It times out then, but gets at least a second, and the time for the client's first connection. Raises
        `ClientError`, like `submit`.
        """
    def submit_in(self, /, session: SupportsIndex, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Submits a command in a session, and returns its request ID.

        ``WATCH``, ``UNWATCH``, ``MULTI``, ``EXEC`` and ``DISCARD`` are allowed here. So is ``MONITOR``, whose `Done` is
        followed by `Monitored` outputs. Raises `ClientError` like `submit`, or with code ``unknown_session`` or
        ``session_lost``.
        """
    def submit_nodes(self, /, which: Nodes, now: SupportsIndex) -> int:
        """
        Asks for the current servers, and returns the request ID. The reply is a sorted list of addresses for
        `submit_to`, or a server's error.

        Outside a cluster, listing replicas needs permission to run ``ROLE``. Raises `ClientError`, like `submit`.
        """
    def submit_script(self, /, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Submits an ``EVAL`` or ``EVAL_RO`` command, and returns its request ID.

        Only the script's hash is sent, unless the server lacks the script. It runs at most once, but later commands may
        overtake it. Raises `ClientError` like `submit`, or with code ``invalid_argument`` for any other command
        except the ``EVALSHA`` or ``EVALSHA_RO`` of a source that was recently submitted.
        """
    def submit_to(self, /, node: str, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Submits a command to one server, given as ``host:port``, and returns the request ID.

        The reply is that server's own: redirects and ``LOADING`` are not retried. Raises `ClientError` like `submit`,
        or with code ``invalid_argument`` for a malformed address or a blocking command.
        """
    def submit_transaction(self, /, commands: SupportsGetItem[int, Iterable[Any]], now: SupportsIndex) -> int:
        """
        Submits a transaction, and returns its request ID. The reply is that of ``EXEC``.

        Pass the commands without ``MULTI`` and ``EXEC``. Raises `ClientError`, like `submit`.
        """
    def subscribe(self, /, name: Buffer | str, now: SupportsIndex, *, pattern: bool = False, sharded: bool = False) -> int:
        """
        Subscribes to a channel, and returns the ID of the request whose `Done` confirms it.

        With `pattern`, `name` is a glob pattern (``PSUBSCRIBE``); with `sharded`, it is a shard channel
        (``SSUBSCRIBE``). Messages arrive as `Message` outputs. The client resubscribes after a reconnect.
        """
    def subscription_error(self, /, name: Buffer | str, *, pattern: bool = False, sharded: bool = False) -> ClientError | None:
        """
        Returns the error that prevents resubscribing to `name`, or `None`.

        The client keeps retrying, and emits `Interrupted` for each new error.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers that are due at `now`, in milliseconds. Call this at `next_tick_ms`.
        """
    def unsubscribe(self, /, name: Buffer | str, now: SupportsIndex, *, pattern: bool = False, sharded: bool = False) -> int:
        """
        Unsubscribes from a channel or pattern, and returns the ID of the request whose `Done` confirms it.

        Pass the same `pattern` and `sharded` as to `subscribe`.
        """
    @property
    def waiting(self, /) -> int:
        """
        The total size in bytes of the commands awaiting replies. Use it for backpressure.
        """

@final
class RequestDecoder:
    """
    An incremental decoder of clients' requests, as in a Redis server: arrays of bulk strings, and inline commands.

    Inline commands follow Redis's quoting rules. Empty requests are skipped. Iterating yields the complete requests.

    - `limits`: the size limits for one request, or `None` for the default `RequestLimits`.

    >>> from quorate.resp import RequestDecoder
    >>> decoder = RequestDecoder()
    >>> decoder.feed(b"*2\\r\\n$3\\r\\nGET\\r\\n$1\\r\\nk\\r\\nPING\\r\\n")
    >>> decoder.poll_all()
    [Request([b'GET', b'k'], inline=False, offset=0), Request([b'PING'], inline=True, offset=20)]
    """
    def __iter__(self, /) -> RequestDecoder:
        """
        Returns the decoder itself. Iterating over it yields the complete requests.
        """
    def __new__(cls, /, *, limits: RequestLimits | None = None) -> RequestDecoder: ...
    def __next__(self, /) -> Request: ...
    def __repr__(self, /) -> str: ...
    @property
    def authenticated(self, /) -> bool:
        """
        Whether the client has authenticated. Until you set this, much smaller limits apply to its requests, as in
        Redis.
        """
    @authenticated.setter
    def authenticated(self, /, authenticated: bool) -> None: ...
    @property
    def buffered(self, /) -> int:
        """
        The number of bytes that were fed and not yet returned as requests.
        """
    def commit(self, /, n: SupportsIndex) -> None:
        """
        Adds the first `n` bytes of the buffer from `reserve` to the input, and releases the buffer.

        Raises `CommitError` if `n` exceeds the buffer's size, and `BufferError` if another view of the buffer is in
        use.
        """
    @property
    def error(self, /) -> RequestError | None:
        """
        The `RequestError` that every poll raises until `reset`, or `None` if there is none.
        """
    def feed(self, /, data: Buffer | str) -> None:
        """
        Appends a copy of `data` to the input. It may be a chunk of any size. A `str` is encoded as UTF-8.

        After a `RequestError`, input is discarded until `reset`. Raises `BufferError` while a buffer from `reserve` is
        in use.
        """
    @property
    def limits(self, /) -> RequestLimits:
        """
        The `RequestLimits` that the decoder was created with.
        """
    @property
    def needed(self, /) -> int:
        """
        The minimum number of further bytes needed to finish the next part of a request: at least 1, or 0 after an
        error.
        """
    @property
    def offset(self, /) -> int:
        """
        The number of bytes that were returned as requests since the decoder was created or reset.
        """
    def poll(self, /) -> Any:
        """
        Returns the next `Request`, or the falsy `NEED_MORE` if none is complete.

        Raises `RequestError` if the input is not a request or exceeds a limit, and again at every call until `reset`.
        """
    def poll_all(self, /) -> list[Request]:
        """
        Returns a list of all complete requests, in order.

        Raises `RequestError` like `poll`. If valid requests precede the error, it returns those, and the next call
        raises.
        """
    def reserve(self, /, n: SupportsIndex) -> memoryview:
        """
        Returns a writable buffer of at least `n` bytes, so that a socket can be read without an intermediate copy.

        Call `commit` afterwards. `Decoder.reserve` has the details.
        """
    def reset(self, /) -> None:
        """
        Discards all input and any error, as for a new connection. Offsets start at 0 again.

        Raises `BufferError` while a buffer from `reserve` is in use.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the decoder's state, which is the same on every platform and in every language.
        """

@final
class Router:
    """
    The routing logic of a cluster client, without IO. It routes commands, follows redirects, retries, and refreshes the
    slot map.

    1. Pass commands to `submit`.
    2. Carry out the outputs of `drain`.
    3. Report the results with `reply`, `lost` and `topology`.

    Call `tick` at `next_tick_ms`. All times, such as `now`, are milliseconds of a monotonic clock.

    - `config`: the router's settings. Raises `RouteError` (code ``no_seeds``) if it has no seed nodes.
    - `encoding`, `errors`, `maps`, `sets`, `attributes`: how replies are decoded, as in `quorate.resp.Decoder`. A reply
      that cannot be decoded becomes its command's `Failed`.

    >>> from quorate.cluster import Done, Refresh, Router, RouterConfig, Send, SlotMap
    >>> router = Router(RouterConfig([("10.0.0.1", 6379)]))
    >>> router.submit(["GET", "foo"], now=0)                                          # 1
    1
    >>> while outputs := router.drain():                                              # 2
    ...     for output in outputs:
    ...         match output:
    ...             case Refresh([node, *_]):
    ...                 slots = [[0, 16383, [node.host, node.port]]]                  # its reply to CLUSTER SLOTS
    ...                 router.topology(SlotMap.from_slots(slots, node), now=1)       # 3
    ...             case Send(id, node, data):
    ...                 print(node, data)
    ...                 router.reply(id, b"bar", now=2)                               # 3
    ...             case Done(request, reply):
    ...                 print(request, reply)
    10.0.0.1:6379 b'*2\\r\\n$3\\r\\nGET\\r\\n$3\\r\\nfoo\\r\\n'
    1 b'bar'
    """
    def __copy__(self, /) -> Router:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Router: ...
    def __new__(cls, /, config: RouterConfig, *, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., attributes: bool = False) -> Router: ...
    def __reduce__(self, /) -> "tuple[Any, ...]": ...
    def __repr__(self, /) -> str: ...
    def cancel(self, /, request: SupportsIndex) -> None:
        """
        Cancels a request, so that it gets neither a `Done` nor a `Failed`. Its unsent parts are never sent.

        Raises `RouteError` (code ``unknown_request``) if the request is unknown or already complete.
        """
    def deadline(self, /, request: SupportsIndex, at: SupportsIndex) -> None:
        """
        Sets or replaces a request's deadline. `at` is a time in milliseconds.

        A request that is not served by then fails with a `RouteError` (code ``timed_out``). It has not run, unless
        `RouterConfig.retry_writes` allowed a retry. A write that is in flight fails with `UnknownOutcome` instead.
        Raises `RouteError` (code ``unknown_request``) if the request is unknown or already complete.
        """
    def drain(self, /) -> list[RouterOutput]:
        """
        Returns all pending outputs in order, like calling `poll` until it returns `None`.
        """
    @staticmethod
    def from_state(state: Buffer, *, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., attributes: bool = False) -> Router:
        """
        Restores a router from the bytes that `state` returned, in this release or an earlier one.

        The state does not include how replies are decoded, so pass those keywords again. Raises `ClusterError` (code
        ``invalid_state``) if the bytes are not a valid state.
        """
    def lost(self, /, id: SupportsIndex, sent: bool, now: SupportsIndex) -> None:
        """
        Call this when the connection for a `Send` could not be established, or was lost before all replies arrived.

        `sent` is whether any of its bytes may have reached the node. Raises `RouteError` (code ``unknown_send``) if
        that `Send` is not in flight.
        """
    def map(self, /) -> SlotMap:
        """
        Returns a copy of the router's current slot map.
        """
    def measured(self, /, node: tuple[str, int], microseconds: SupportsIndex) -> None:
        """
        Records a node's latency in microseconds, for `ReadPolicy.LOWEST_LATENCY`.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
        """
    @property
    def pending(self, /) -> int:
        """
        The number of requests that are not complete.
        """
    def poll(self, /) -> RouterOutput | None:
        """
        Returns the next output, or `None` if there is none.
        """
    def reply(self, /, id: SupportsIndex, reply: Any, now: SupportsIndex) -> None:
        """
        Call this with each reply to the `Send` with this `id`, in order.

        `reply` is a value from `quorate.resp.Decoder` or another client library; a `str` is encoded as UTF-8. Raises
        `RouteError` (code ``unknown_send``) if that `Send` is not in flight.
        """
    def state(self, /) -> bytes:
        """
        Returns the router's state as bytes, for `from_state`. Pickling uses the same bytes.

        Use it to move, inspect or branch a running router.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the router's state, which is the same on every platform and in every language.
        """
    def submit(self, /, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Submits a command, given as its name and arguments. Returns the request ID that its `Done` or `Failed` will
        carry.

        ``SCAN`` covers the whole cluster, node by node: start with cursor 0, and continue with each reply's cursor
        until it is 0 again. Keys whose slots move during the scan may be missed.

        Raises `PlanError` if the command is unknown, has the wrong number of arguments, or spans slots and cannot be
        split. Raises `RouteError` (code ``changes_connection``) if it would change the state of a shared connection, as
        ``MULTI`` and ``SUBSCRIBE`` do.
        """
    def submit_to_slot(self, /, argv: Iterable[Any], slot: int, now: SupportsIndex) -> int:
        """
        Submits any command to the primary that serves `slot`, and returns its request ID. It is treated as a write.

        Use this for commands that `submit` does not know, such as those of modules or of later server versions.
        """
    def submit_transaction(self, /, commands: SupportsGetItem[int, Iterable[Any]], now: SupportsIndex) -> int:
        """
        Submits a transaction, and returns its request ID. The reply is that of ``EXEC``.

        Pass the commands without ``MULTI`` and ``EXEC``. All keys must be in one slot. If the slot has moved, the whole
        transaction is resent. Raises `PlanError` or `RouteError`, like `submit`.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers that are due at `now`, in milliseconds. Call this at `next_tick_ms`.
        """
    def topology(self, /, map: SlotMap, now: SupportsIndex) -> None:
        """
        Sets a new slot map, usually in response to a `Refresh`. The router keeps a copy.
        """
    def topology_failed(self, /, now: SupportsIndex) -> None:
        """
        Call this when none of a `Refresh`'s nodes returned a slot map.

        Requests that are not planned yet fail. Others that wait for the map use up one retry, and the refresh is
        repeated later.
        """

@final
class Sentinel:
    """
    A Redis Sentinel that does no IO, and can join a group of real ones.

    The documentation of `quorate.sentinel` explains how to drive it.

    - `config`: the sentinel's settings.
    - `lines`: the lines of the last `Persist`, or of a ``sentinel.conf``. If they and `config` define the same master,
      the lines take precedence.
    - `now`: the current time in milliseconds, on any clock.

    Raises `SettingError` for an invalid setting or line.

    >>> from quorate.sentinel import Config, Connect, MasterConfig, Persist, Sentinel
    >>> sentinel = Sentinel(Config(id="0" * 40, seed=42, masters=[MasterConfig("mymaster", "127.0.0.1", 6379, quorum=2)]))
    >>> for now in (0, 100):
    ...     sentinel.tick(now)
    ...     while outputs := sentinel.drain():
    ...         for output in outputs:
    ...             match output:
    ...                 case Persist(ticket, lines):       # once the lines are on the disk
    ...                     sentinel.persisted(ticket)
    ...                 case Connect(link, (host, port), kind):
    ...                     print(link, host, port, kind)
    1 127.0.0.1 6379 command
    2 127.0.0.1 6379 pub_sub
    """
    def __copy__(self, /) -> Sentinel:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Sentinel: ...
    def __new__(cls, /, config: Config6, lines: SupportsGetItem[int, str] = ..., now: SupportsIndex = 0) -> Sentinel: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def accepted(self, /, client: SupportsIndex, address: str, now: SupportsIndex) -> None:
        """
        Reports a new client connection and its ``host:port``, for ``CLIENT LIST``, ``CLIENT KILL`` and ``maxclients``.

        Without this call, a client is registered by its first command.
        """
    def check_quorum(self, /, name: str) -> Quorum | None:
        """
        Returns what this sentinel and those that it sees up can decide about a master, as ``SENTINEL CKQUORUM`` does.

        The result is `None` if that master is not monitored.
        """
    def client_closed(self, /, client: SupportsIndex) -> None:
        """
        Call this when a client disconnects. Drops the client's state.
        """
    def command(self, /, client: SupportsIndex, argv: Iterable[Buffer | str], now: SupportsIndex) -> None:
        """
        Processes a command from a client or another sentinel. The response is a `Reply` output.

        `client` is an ID of your choice for the connection. `argv` is the command's name and arguments, as
        `quorate.resp.RequestDecoder` returns them.
        """
    def connected(self, /, link: SupportsIndex) -> None:
        """
        Call this when an outgoing connection is established. Raises `UnknownLink` if it was closed in the meantime.
        """
    def cpu_used(self, /, user_us: SupportsIndex, system_us: SupportsIndex) -> None:
        """
        Reports the CPU time that the process has used, in microseconds. ``INFO`` has a ``cpu`` section only after this
        call.
        """
    @property
    def current_epoch(self, /) -> int:
        """
        The current epoch, which all monitored masters share.
        """
    def disconnected(self, /, link: SupportsIndex) -> None:
        """
        Call this when an outgoing connection is lost or could not be established.

        Raises `UnknownLink` if it was closed in the meantime.
        """
    def drain(self, /) -> list[Output6]:
        """
        Returns all available outputs in order, like calling `poll` until it returns `None`.

        Outputs after a `Persist` are held back until you call `persisted`, so drain again until the list is empty.
        """
    @staticmethod
    def from_state(state: Buffer) -> Sentinel:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `SentinelError` (code ``invalid_state``) if they are not a valid state.
        """
    @property
    def id(self, /) -> str:
        """
        The sentinel's run ID: 40 hexadecimal digits.
        """
    @property
    def in_tilt(self, /) -> bool:
        """
        Whether the sentinel is in TILT mode: after a clock jump or a stall, it monitors but takes no action.
        """
    def lines(self, /) -> list[str]:
        """
        Returns the state that must survive a restart, as the configuration file lines that a `Persist` would have now.
        """
    def master_address(self, /, name: str) -> Address | None:
        """
        Returns the address of the named master, or `None` if it is not monitored.

        During a failover, this is the new master as soon as it has been promoted.
        """
    def persist_failed(self, /, ticket: SupportsIndex) -> None:
        """
        Reports that the lines of a `Persist` could not be written. The write is requested again after the next tick.

        A command that changed a setting gets an error reply. Votes are still held back. Raises `SentinelError` (code
        ``unknown_ticket``) if `ticket` is not that of the write in flight.
        """
    def persisted(self, /, ticket: SupportsIndex) -> None:
        """
        Call this when the lines of a `Persist` are durable. Releases the outputs that were held back.

        Raises `SentinelError` (code ``unknown_ticket``) if `ticket` is not that of the write in flight.
        """
    def poll(self, /) -> Output6 | None:
        """
        Returns the next output, or `None` if there is none or a `Persist` must be acknowledged first.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        Processes bytes received on an outgoing connection. They may arrive in chunks of any size.

        Raises `UnknownLink` if the connection was closed in the meantime, `ProtocolError` if the bytes are not RESP,
        and `SentinelError` (code ``unexpected_reply``) if no command is pending. After the last two, close the
        connection and call `disconnected`.
        """
    def reply(self, /, link: SupportsIndex, value: Any, now: SupportsIndex) -> None:
        """
        Processes a reply or Pub/Sub message that a `quorate.resp.Decoder` has already decoded. An alternative to
        `received`.

        Raises `UnknownLink` if the connection was closed in the meantime, and `SentinelError` (code
        ``unexpected_reply``) if no command is pending.
        """
    def resolved(self, /, host: str, ip: str | None, now: SupportsIndex) -> None:
        """
        Reports the result of a `Resolve` output: the IP address of `host`, or `None` if the lookup failed.
        """
    def script_finished(self, /, script: SupportsIndex, returncode: SupportsIndex | None, now: SupportsIndex) -> None:
        """
        Call this when a script from a `RunScript` output has exited or could not be started.

        `returncode` is as in `subprocess`, so a negative one is a signal. Pass `None` if the script could not be
        started. Raises `SentinelError` (code ``unknown_script``) if the script is not running.
        """
    def script_missing(self, /, path: str) -> None:
        """
        Reports that one of the next command's `script_paths` is not an executable file.

        The command is then rejected, as in Redis.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state includes unpolled outputs and partly received replies. Use it to move, inspect or branch a running
        sentinel. After a crash, restart from the persisted lines instead: only they are sure to hold the votes that it
        sent.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    def status(self, /) -> Status2:
        """
        Returns the sentinel's view of all masters, replicas and other sentinels, as plain dicts and lists. See
        `Status`.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Runs the timers. Call this about every `tick_period`, with the current time in milliseconds.

        If the clock goes back, or more than two seconds pass between calls, the sentinel enters TILT mode and takes no
        action for 30 seconds.
        """
    @property
    def tick_period(self, /) -> int:
        """
        The delay until the next `tick`, from 52 to 100 milliseconds.

        It is chosen at random on every tick, so that sentinels do not start elections at the same time.
        """

@final
class Server:
    """
    The replication logic of one Redis server, without IO: a primary, a replica, or a replica with its own replicas.

    It starts as a primary without data. The documentation of `quorate.replication` explains how to drive it.

    - `config`: the server's settings.
    - `now_ms`: the Unix time in milliseconds on the server's own clock, which may jump.

    Raises `ReplicationError` (code ``invalid_config``) if a setting is out of range.
    """
    def __copy__(self, /) -> Server:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Server: ...
    def __new__(cls, /, config: Config4, now_ms: SupportsIndex) -> Server: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def accept(self, /, replica: SupportsIndex, ip: str, now_ms: SupportsIndex) -> None:
        """
        Registers a replica's connection from `ip` under the ID `replica`, which you choose.

        Raises `ReplicationError` (code ``duplicate_replica`` or ``too_many_replicas``).
        """
    def announce_version(self, /, major: SupportsIndex, minor: SupportsIndex, patch: SupportsIndex) -> None:
        """
        Tells primaries, from the next connection on, that the driver can load the snapshots of this Valkey version.

        Otherwise Valkey sends RDB version 11, and fails while a hash field has a TTL. Redis ignores the announcement.
        """
    @property
    def backlog(self, /) -> tuple[int, int] | None:
        """
        The offsets of the backlog's oldest byte and of its next byte.

        `None` if there is no backlog, as before the first replica attaches.
        """
    def cancel_wait(self, /, client: SupportsIndex) -> None:
        """
        Cancels a client's ``WAIT``. Call this when a waiting client disconnects.

        Raises `ReplicationError` (code ``unknown_wait``) if the client is not waiting.
        """
    def check(self, /, access: Any) -> None:
        """
        Checks whether replication allows a client's command. Raises `Refused`, with Redis's error reply, if it does
        not.

        `access` is ``"read"`` or ``"write"``. A script or transaction that may write counts as a write.
        """
    def closed(self, /, attempt: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        Call this when the connection to the primary closes, or could not be established.

        Raises `StaleAttempt` if `attempt` is not the current attempt.
        """
    def configure(self, /, config: Config4, now_ms: SupportsIndex) -> None:
        """
        Replaces the settings, like ``CONFIG SET``. Raises `ReplicationError` (code ``invalid_config``) if one is out of
        range.
        """
    def connected(self, /, attempt: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        Call this when the connection to the primary that `Connect` requested is established.

        Raises `StaleAttempt` if `attempt` is not the current attempt, or is already connected.
        """
    def count_acknowledged(self, /, offset: SupportsIndex) -> int:
        """
        Returns the number of online replicas that have acknowledged at least `offset`.
        """
    def drain(self, /) -> list[Output5]:
        """
        Returns all pending outputs in order, like calling `poll` until it returns `None`.
        """
    def failover(self, /, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> None:
        """
        Executes ``FAILOVER [TO host port [FORCE]] [TIMEOUT ms]`` or ``FAILOVER ABORT``. `args` includes the command
        name.

        The primary swaps roles with a replica that has caught up. Hold back writes while `is_failing_over` is true.
        Raises `ReplicationError` (code ``failover_refused``) if the arguments are invalid or a failover is not possible
        now.
        """
    @staticmethod
    def from_state(state: Buffer) -> Server:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `ReplicationError` (code ``invalid_state``) if they are not a valid state.
        """
    @property
    def good_replicas(self, /) -> int:
        """
        The number of good replicas at the last count, which `Config.min_replicas_to_write` is compared with.
        """
    @property
    def history(self, /) -> History:
        """
        The server's replication IDs and offset.
        """
    def info(self, /) -> str:
        """
        Returns the text of ``INFO replication``, with the fields of Redis 7.0.
        """
    @property
    def is_failing_over(self, /) -> bool:
        """
        Whether a `failover` is in progress.
        """
    @property
    def is_primary(self, /) -> bool:
        """
        Whether the server is a primary.
        """
    @property
    def link_down_s(self, /) -> int | None:
        """
        The seconds since the link to the primary went down, or `None` if it is up or has never been up.
        """
    @property
    def link_is_up(self, /) -> bool:
        """
        Whether the link to the primary is up (``master_link_status:up``).
        """
    @property
    def link_state(self, /) -> str:
        """
        The state of the link to the primary.

        One of ``none``, ``connect``, ``connecting``, ``ping``, ``auth``, ``port``, ``ip``, ``capa``, ``psync``,
        ``transfer`` and ``connected``.
        """
    @property
    def next_tick_ms(self, /) -> int:
        """
        The time at which `tick` is next due, in milliseconds of Unix time.
        """
    def poll(self, /) -> Output5 | None:
        """
        Returns the next output, or `None` if there is none.
        """
    @property
    def primary(self, /) -> tuple[str, int] | None:
        """
        The primary's host and port, or `None` if this server is a primary.
        """
    def promote(self, /, now_ms: SupportsIndex) -> bool:
        """
        Executes ``REPLICAOF NO ONE``. Returns false, and does nothing, if the server is already a primary.

        The server generates a new replication ID, and keeps the old one as its second ID up to the current offset.
        """
    def propagate(self, /, database: SupportsIndex, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> int:
        """
        Propagates a command that the write checks do not apply to, such as ``PUBLISH`` or the deletion of an expired
        key.

        Returns the replication offset after it.
        """
    def received(self, /, attempt: SupportsIndex, data: Buffer | str, now_ms: SupportsIndex) -> None:
        """
        Processes bytes received from the primary. They may arrive in chunks of any size.

        Raises `StaleAttempt` if `attempt` is not the current attempt.
        """
    def replica_closed(self, /, replica: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        Call this when a replica's connection closes. Raises `ReplicationError` (code ``unknown_replica``).
        """
    @property
    def replicas(self, /) -> list[Replica]:
        """
        The replicas that have sent ``PSYNC`` or ``SYNC``, in the order in which they did.
        """
    def replicate_from(self, /, host: str, port: SupportsIndex, now_ms: SupportsIndex) -> bool:
        """
        Executes ``REPLICAOF host port``. Returns false, and does nothing, if that is already the primary.

        A demoted primary requests a partial resynchronization from its own ID and offset, so it keeps its data if the
        new primary has all of it.
        """
    def request(self, /, replica: SupportsIndex, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> None:
        """
        Handles a ``PING``, ``REPLCONF``, ``PSYNC`` or ``SYNC`` from a replica. `args` includes the command name.

        Pass empty `args` when bytes arrive that contain no command. A replica sends empty lines while it loads a
        snapshot, and would otherwise time out.

        Raises `ReplicationError` with code ``unknown_replica``, or with ``not_replication`` for any other command,
        which you must answer yourself.
        """
    @staticmethod
    def restore(config: Config4, stored: Stored2, now_ms: SupportsIndex, primary: tuple[str, SupportsIndex] | None = None) -> Server:
        """
        Creates a server that restarts from a snapshot on disk, as a primary or as a replica of `primary`, a host and
        port.

        A replica requests a partial resynchronization from the stored offset. A primary generates a new replication ID
        and keeps the stored one as its second ID, so that its replicas can resynchronize partially. Raises
        `ReplicationError` if a setting or the offset is out of range.
        """
    def role(self, /) -> bytes:
        """
        Returns the encoded reply to ``ROLE``, which is the same in RESP2 and RESP3.
        """
    def set_stream_database(self, /, database: SupportsIndex) -> None:
        """
        Sets the database that the primary's stream has selected, from a snapshot's ``repl-stream-db``.

        Call this before `snapshot_loaded`, or after `restore`.
        """
    def snapshot_loaded(self, /, *, ok: bool, now_ms: SupportsIndex) -> None:
        """
        Call this when the snapshot has replaced all data, as `LoadSnapshot` requested, or with `ok` false if that
        failed.

        Raises `ReplicationError` (code ``not_loading``) if no load is pending.
        """
    def snapshot_sent(self, /, replica: SupportsIndex, *, ok: bool, now_ms: SupportsIndex) -> None:
        """
        Call this when the snapshot that `SendSnapshot` requested is sent, or with `ok` false if the transfer failed.

        Raises `ReplicationError` (code ``unknown_replica`` or ``not_sending``).
        """
    def snapshot_taken(self, /, *, ok: bool, now_ms: SupportsIndex) -> None:
        """
        Call this when the snapshot that `TakeSnapshot` requested is taken, or with `ok` false if that failed.

        Raises `ReplicationError` (code ``no_snapshot_wanted``) if no request is pending.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state includes unpolled outputs. Use it to move, inspect or branch a running server.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    @property
    def stored(self, /) -> Stored2:
        """
        The replication ID and offset to store in a snapshot, for `restore`.
        """
    @property
    def stream_database(self, /) -> int:
        """
        The database that the replication stream has selected.

        Store it in each snapshot, as ``repl-stream-db``: a replica forwards the stream unchanged, so its own replicas
        get no ``SELECT``.
        """
    def tick(self, /, now_ms: SupportsIndex) -> None:
        """
        Runs the timers that are due at `now_ms`, in milliseconds of Unix time. Call this at `next_tick_ms`, or every
        100 ms.
        """
    def wait(self, /, client: SupportsIndex, offset: SupportsIndex, replicas: SupportsIndex, timeout_ms: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        Executes ``WAIT replicas timeout`` for a client. `offset` is the result of its last `write`.

        A `Waited` output follows once enough replicas have acknowledged the offset, or after `timeout_ms` (0 means no
        timeout). Raises `ReplicationError` (code ``wait_on_replica`` or ``duplicate_wait``).
        """
    def write(self, /, database: SupportsIndex, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> int:
        """
        Propagates a client's write to the replicas. Call this before executing it.

        Returns the replication offset after the write, to pass to `wait` or to a `Ledger`. Raises `Refused` if the
        server does not accept writes; do not execute the write then.
        """

@final
class Session(Client):
    """
    An etcd lease that is kept alive, with three keep-alives per TTL.

    It emits `Started` when it has the lease, and finishes with `Ended`, or with `Failed` if the server rejects it.
    It always ends for its holder before the lease can expire on the server.

    - `ttl_s`: the lease's TTL in seconds.
    - `lease`: the lease ID to request, or 0 to let the server choose.
    - `margin_ms`: how many milliseconds before its possible expiry the lease counts as lost. It must cover clock
      drift and the time that the holder needs to stop.
    """
    def __new__(cls, /, ttl_s: SupportsIndex = 60, *, lease: SupportsIndex = 0, margin_ms: SupportsIndex = 1000) -> Session: ...
    def close(self, /, *, now: SupportsIndex) -> None:
        """
        Revokes the lease, which deletes all keys attached to it.
        """
    def is_valid(self, /, *, now: SupportsIndex) -> bool:
        """
        Returns whether the holder may rely on the lease at `now`, in milliseconds.
        """
    @property
    def lease(self, /) -> int:
        """
        The lease ID. Before the first grant, this is the configured ID, which is 0 by default.
        """
    def start(self, /, *, now: SupportsIndex) -> None:
        """
        Requests a lease, unless the session has one or is requesting one. An ended session gets a new lease.
        """
    @property
    def valid_until_ms(self, /) -> int:
        """
        The time in milliseconds until which the holder may rely on the lease. It is always before the lease can expire.
        """

@final
class ShardSubscriptions:
    """
    Keeps each sharded pub/sub subscription on the node that serves its channel's slot. It does no IO.

    When a slot moves away, the server sends an unsolicited ``sunsubscribe``, which looks like the reply to
    ``SUNSUBSCRIBE``. The two are distinguished by whether such a command is pending. A command never mixes channels of
    different slots, because the server would reject it.

    >>> from quorate.cluster import ShardSubscriptions, SlotMap
    >>> map, subscriptions = SlotMap(), ShardSubscriptions()
    >>> map.apply_moved(12182, ("10.0.0.1", 6379))
    'new_node'
    >>> subscriptions.topology(map)
    >>> subscriptions.subscribe(["foo"])
    >>> subscriptions.drain()
    [Subscribe(node=Address(host='10.0.0.1', port=6379), channels=[b'foo'])]
    >>> map.apply_moved(12182, ("10.0.0.2", 6379))                       # the slot went to another node
    'new_node'
    >>> subscriptions.topology(map)
    >>> [(type(output).__name__, str(output.node)) for output in subscriptions.drain()]
    [('Unsubscribe', '10.0.0.1:6379'), ('Subscribe', '10.0.0.2:6379')]
    """
    def __copy__(self, /) -> ShardSubscriptions:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> ShardSubscriptions: ...
    def __new__(cls, /) -> ShardSubscriptions: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def drain(self, /) -> list[SubscriptionOutput]:
        """
        Returns all pending outputs in order, like calling `poll` until it returns `None`.
        """
    @staticmethod
    def from_state(state: Buffer) -> ShardSubscriptions:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `ClusterError` (code ``invalid_state``) if they are not a valid state.
        """
    def lost(self, /, node: tuple[str, int]) -> None:
        """
        Call this when the connection to a node is lost. Its subscriptions are restored with the next slot map.
        """
    def poll(self, /) -> SubscriptionOutput | None:
        """
        Returns the next output, or `None` if there is none.
        """
    def push(self, /, node: tuple[str, int], push: Any) -> None:
        """
        Call this with each push message from a node (a list in RESP2).

        It handles ``ssubscribe``, ``sunsubscribe`` and ``smessage``, and ignores the rest.
        """
    def refused(self, /, node: tuple[str, int], channels: Iterable[Buffer | str]) -> None:
        """
        Call this when a node rejects ``SSUBSCRIBE`` for these channels, as with ``MOVED`` or ``CLUSTERDOWN``.

        They are retried with the next slot map.
        """
    @property
    def standing(self, /) -> list[bytes]:
        """
        The channels whose subscriptions are currently confirmed.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        Use it to move, inspect or branch the subscriptions.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
        """
    def subscribe(self, /, channels: Iterable[Buffer | str]) -> None:
        """
        Subscribes to channels. Existing subscriptions are unaffected.
        """
    def topology(self, /, map: SlotMap) -> None:
        """
        Sets a copy of a new slot map, and moves each subscription to the node that now serves its slot.
        """
    def unsubscribe(self, /, channels: Iterable[Buffer | str]) -> None:
        """
        Unsubscribes from channels.
        """

@final
class SlotMap:
    """
    A cluster's slot map: the node that serves each hash slot, as one node reported it or merged from several.

    A lookup is one table access. The map can be modified, copied, compared and pickled. A new one has no nodes.

    >>> from quorate.cluster import SlotMap
    >>> reply = [[0, 8191, [b"10.0.0.1", 6379, b"a" * 40]], [8192, 16383, [b"10.0.0.2", 6379, b"b" * 40]]]
    >>> map = SlotMap.from_slots(reply, asked=("10.0.0.1", 6379))          # the reply to CLUSTER SLOTS
    >>> map.node_for_key("foo").address
    Address(host='10.0.0.2', port=6379)
    >>> map.coverage().is_full
    True
    >>> map.group_by_node(["foo", "bar", "{foo}2"]) == {map.node_for_key("foo"): [0, 2], map.node_for_key("bar"): [1]}
    True
    """
    def __copy__(self, /) -> SlotMap: ...
    def __deepcopy__(self, memo: Any, /) -> SlotMap: ...
    def __eq__(self, other: object, /) -> bool: ...
    def __new__(cls, /) -> SlotMap: ...
    def __reduce__(self, /) -> "tuple[Any, ...]": ...
    def __repr__(self, /) -> str: ...
    @staticmethod
    def _from_state(state: Buffer) -> SlotMap:
        """
        Restores a pickled map.
        """
    def apply_moved(self, /, slot: int, address: tuple[str, int]) -> Literal["known", "failover", "migrated", "replica_left", "new_node", "ignored"]:
        """
        Applies a ``MOVED`` redirect of `slot` to `address`, and returns the kind of change:

        - ``known``: nothing changed.
        - ``failover``: a replica became the primary of its shard, so all the shard's slots moved.
        - ``migrated``: the slot moved to another shard.
        - ``replica_left``: the slot moved to a replica of another shard.
        - ``new_node``: the slot moved to a node that was not known.
        - ``ignored``: there is no such slot.

        >>> from quorate.cluster import SlotMap
        >>> map = SlotMap()
        >>> map.apply_moved(3999, ("10.0.0.1", 6379)), map.apply_moved(3999, ("10.0.0.1", 6379))
        ('new_node', 'known')
        """
    def coverage(self, /) -> Coverage:
        """
        Returns a summary of the assigned, unassigned and unserved slots.
        """
    def diff(self, /, old: SlotMap) -> list[Change]:
        """
        Returns the changes since the map `old`: slot changes in ascending order, then node changes.
        """
    def find_address(self, /, address: tuple[str, int]) -> ClusterNode | None:
        """
        Returns the node with this client address, or `None`.
        """
    def find_id(self, /, id: str) -> ClusterNode | None:
        """
        Returns the node with this ID, or `None`.
        """
    @staticmethod
    def from_nodes(text: Buffer | str | ReplyError, asked: tuple[str, int]) -> SlotMap:
        """
        Parses the text of ``CLUSTER NODES``, which has the most detail: epochs, link states and migrating slots.

        `asked` is the address of the queried node. Raises `TopologyError` if the text is an error or is malformed.
        """
    @staticmethod
    def from_shards(reply: Any, asked: tuple[str, int]) -> SlotMap:
        """
        Parses the reply to ``CLUSTER SHARDS`` (Redis 7.0), which includes failed nodes and shards without slots.

        `reply` is its raw bytes or its decoded value, in either protocol. `asked` is the address of the queried node.
        Raises `TopologyError` if the reply is an error or is malformed, and `ProtocolError` if the bytes are not RESP.
        """
    @staticmethod
    def from_slots(reply: Any, asked: tuple[str, int]) -> SlotMap:
        """
        Parses the reply to ``CLUSTER SLOTS``.

        `reply` is its raw bytes, which is fastest, or the value from `quorate.resp` or another client library. `asked`
        is the address of the queried node, which replaces empty hosts. Raises `TopologyError` if the reply is an error
        or is malformed, and `ProtocolError` if the bytes are not RESP.

        >>> from quorate.cluster import SlotMap
        >>> SlotMap.from_slots(b"*1\\r\\n*3\\r\\n:0\\r\\n:99\\r\\n*2\\r\\n+10.0.0.2\\r\\n:6379\\r\\n", ("10.0.0.1", 6379)).node_for_slot(7).address
        Address(host='10.0.0.2', port=6379)
        """
    def group_by_node(self, /, keys: Iterable[Buffer | str]) -> dict[ClusterNode, list[int]]:
        """
        Groups keys by the primary that serves them. Returns a dict from each primary to the indexes of its keys, in
        order.

        Raises `PlanError` (code ``slot_unserved``) if no known node serves one of the keys.
        """
    @staticmethod
    def merge(views: SupportsGetItem[int, SlotMap]) -> Merged:
        """
        Merges several nodes' views as the nodes do: a slot belongs to the node that claims it with the highest config
        epoch.

        Use views from ``CLUSTER NODES``, which includes epochs. A missing epoch counts as 0.
        """
    def node_for_key(self, /, key: Buffer | str) -> ClusterNode | None:
        """
        Returns the primary that serves a key's slot, or `None` if there is none.
        """
    def node_for_slot(self, /, slot: int) -> ClusterNode | None:
        """
        Returns the primary that serves a slot, or `None` if there is none.
        """
    @property
    def nodes(self, /) -> list[ClusterNode]:
        """
        All nodes, in the order of the reply.
        """
    def nodes_for_keys(self, /, keys: Iterable[Buffer | str]) -> list[ClusterNode | None]:
        """
        Returns the primary that serves each key, with `None` where there is none. Faster than `node_for_key` in a loop.
        """
    @property
    def open_slots(self, /) -> list[OpenSlot]:
        """
        The slots that the queried node is migrating or importing. Only ``CLUSTER NODES`` reports them.
        """
    @staticmethod
    def plurality(views: SupportsGetItem[int, SlotMap], last_try: bool = False) -> int:
        """
        Returns the index of the most frequent view, as other clients choose one. Unlike `merge`, this ignores epochs.

        In a tie, the view that covers the most slots wins if there are fewer than three views or `last_try` is true.
        Raises `NoPlurality` for any other tie, or if no view is frequent enough; query the nodes again then.
        """
    def ranges(self, /) -> list[SlotRange]:
        """
        Returns the assigned slots with their shards, in ascending order and in as few ranges as possible.
        """
    def shard_for_slot(self, /, slot: int) -> Shard | None:
        """
        Returns the shard that serves a slot, or `None` if the slot is unassigned.
        """
    @property
    def shards(self, /) -> list[Shard]:
        """
        All shards, including those without slots.
        """
    def table(self, /) -> memoryview:
        """
        Returns a copy of the lookup table: each slot's index in `shards`, or 65535 if the slot is unassigned.

        Use it for your own lookups, as with NumPy. The view's format is ``H``, unsigned 16-bit integers.
        """

@final
class Snowflake:
    """
    A generator of strictly increasing IDs for a fixed worker number. A `Worker` gets the number from etcd instead.

    - `worker`: the worker number.
    - `config`: the layout of the IDs, or `None` for the default `SnowflakeConfig`.
    - `after_ms`: the `last_ms` of the previous generator with this number, or 0. All IDs have later timestamps.

    Raises `RevisionError` if the layout is invalid or the number does not fit into it.
    """
    def __new__(cls, /, worker: SupportsIndex, config: SnowflakeConfig | None = None, *, after_ms: SupportsIndex = 0) -> Snowflake: ...
    @property
    def last_ms(self, /) -> int:
        """
        The timestamp of the last ID, as Unix time in milliseconds.
        """
    def next_id(self, /, unix_ms: SupportsIndex) -> int:
        """
        Returns the next ID. `unix_ms` is the current Unix time in milliseconds.

        Raises `IdNotDue` if you must wait and retry, or `RevisionError` (code ``clock_went_back`` or
        ``time_out_of_range``).
        """
    def parts(self, /, id: SupportsIndex) -> tuple[int, int, int]:
        """
        Splits an ID into its Unix time in milliseconds, its worker number and its sequence number.
        """

@final
class Stm(Client):
    """
    An optimistic transaction (software transactional memory). Read, write and commit, and repeat after a
    `Conflict`.

    It emits `Answered`, `Committed`, `Conflict`, `Unknown` or `Failed`. `isolation` is the isolation level:
    ``"serializable_snapshot"``, ``"serializable"``, ``"repeatable_reads"`` or ``"read_committed"``.
    """
    def __new__(cls, /, isolation: str = "serializable_snapshot") -> Stm: ...
    def commit(self, /) -> None:
        """
        Commits the buffered writes. Emits `Committed`, or `Conflict` if the isolation level detects one.
        """
    def delete(self, /, key: Buffer | str) -> None:
        """
        Buffers the deletion of a key until the commit.
        """
    def delete_range(self, /, key: Buffer | str, range_end: Buffer | str) -> None:
        """
        Buffers the deletion of a range until the commit. Keys that the transaction writes into the range later are
        kept.
        """
    def read(self, /, key: Buffer | str) -> bytes | Asked2 | None:
        """
        Returns a key's value, or `None` if it does not exist. The transaction sees its own writes.

        Returns `ASKED`, which is falsy, while the key is being fetched. Read it again after `Answered`.
        """
    def read_range(self, /, key: Buffer | str, range_end: Buffer | str) -> dict[bytes, bytes] | None:
        """
        Returns the keys and values from `key` up to but excluding `range_end`, in key order.

        Returns `None` while the range is being fetched; read it again after `Answered`. The commit conflicts if a key
        in the range is created, deleted or changed.
        """
    def write(self, /, key: Buffer | str, value: Buffer | str, *, lease: SupportsIndex = 0) -> None:
        """
        Buffers a put until the commit. `lease` is a lease ID, or 0 for none.
        """

@final
class Store:
    """
    etcd's multi-version key-value store, with watches and leases, in memory and without IO.

    The documentation of `quorate.revision` explains how to use it. All times, such as `now`, are milliseconds of a
    monotonic clock. They only affect leases and progress notifications.
    """
    def __copy__(self, /) -> Store:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> Store: ...
    def __new__(cls, /, config: Config5 | None = None) -> Store: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def apply(self, /, request: Request2, *, now: SupportsIndex = 0) -> Response:
        """
        Applies any request, as a member of a Raft group does with a committed entry, and returns its response.

        Leases granted this way expire only on a store that `set_primary` made the primary. Raises `RevisionError`, like
        the request's own method.
        """
    def cancel_watch(self, /, stream: SupportsIndex, watch_id: SupportsIndex) -> bool:
        """
        Cancels a watch. Returns whether it existed; if so, a response with ``canceled`` set follows.
        """
    def checkpoint_lease(self, /, id: SupportsIndex, remaining_s: SupportsIndex) -> None:
        """
        Applies a lease checkpoint from the Raft log. `remaining_s` is in seconds. Unknown leases are ignored.
        """
    def close_stream(self, /, stream: SupportsIndex) -> None:
        """
        Closes a stream: removes its watches and drops its pending outputs.
        """
    def compact(self, /, revision: SupportsIndex, *, physical: bool = False) -> CompactionResponse:
        """
        Compacts the history, so that revisions before `revision` can no longer be read or watched.

        This takes effect immediately. The memory is freed incrementally by later writes and ticks, or at once if
        `physical` is true. Raises `RevisionError` (code ``compacted`` or ``future_revision``).
        """
    @property
    def compact_revision(self, /) -> int:
        """
        The revision of the last compaction, or -1 if there was none.
        """
    def delete_range(self, /, key: Buffer | str, range_end: Buffer | str | None = None, *, prev_kv: bool = False) -> DeleteRangeResponse:
        """
        Deletes a key, or the keys from `key` up to but excluding `range_end`. Raises `RevisionError` (code
        ``empty_key``).
        """
    def drain(self, /) -> list[StoreOutput]:
        """
        Returns all pending outputs in order, like calling `poll` until it returns `None`.
        """
    @staticmethod
    def from_state(state: Buffer) -> Store:
        """
        Restores an object from the bytes that `state` returned, in any language and on any platform.

        The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
        Raises `RevisionError` (code ``invalid_state``) if they are not a valid state.
        """
    def get(self, /, key: Buffer | str, *, revision: SupportsIndex = 0) -> bytes | None:
        """
        Returns a key's value at `revision` (0 for the current one), or `None` if the key does not exist.

        Raises `RevisionError` (code ``empty_key``, ``future_revision`` or ``compacted``).
        """
    def hash_kv(self, /, revision: SupportsIndex = 0) -> HashKvResponse:
        """
        Returns etcd's hash of the stored keys and their history up to `revision` (0 for the current one).

        Members that have compacted to the same revision return the same hash. Raises `RevisionError` (code
        ``compacted`` or ``future_revision``).
        """
    def lease_grant(self, /, ttl: SupportsIndex, id: SupportsIndex = 0, *, now: SupportsIndex) -> LeaseGrantResponse:
        """
        Grants a lease with a TTL of `ttl` seconds. If `id` is 0, the store chooses the lease ID.

        When the lease expires, the store emits `LeaseEnded`; call `lease_revoke` then. Members of a Raft group use
        `apply` instead, and leave expiry to the primary. Raises `RevisionError` (code ``lease_exists`` or
        ``lease_ttl_too_large``).
        """
    def lease_keep_alive(self, /, id: SupportsIndex, *, now: SupportsIndex) -> LeaseKeepAliveResponse:
        """
        Renews a lease. The response's ``TTL`` is 0 if the lease is unknown or has expired.
        """
    def lease_leases(self, /) -> LeaseLeasesResponse:
        """
        Lists all leases, sorted by ID.
        """
    def lease_revoke(self, /, id: SupportsIndex) -> LeaseRevokeResponse:
        """
        Revokes a lease, and deletes its keys in one revision. Raises `RevisionError` (code ``lease_not_found``).
        """
    def lease_time_to_live(self, /, id: SupportsIndex, *, keys: bool = False, now: SupportsIndex) -> LeaseTimeToLiveResponse:
        """
        Returns a lease's remaining and granted TTL in seconds, and its keys if `keys` is true.

        The response's ``TTL`` is -1 for an unknown lease.
        """
    def next_lease_checkpoint(self, /, *, now: SupportsIndex) -> tuple[int, int] | None:
        """
        Returns the next lease checkpoint for the primary to propose, or `None`: a lease ID and its remaining seconds.

        Without checkpoints, each new leader resets leases to their full TTL. Call this after each tick. Also call it
        after each keep-alive, and apply the checkpoint before you respond.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
        """
    def pause_stream(self, /, stream: SupportsIndex) -> None:
        """
        Pauses a stream, for backpressure. Its watches keep their positions, and cost nothing until `resume_stream`.
        """
    def poll(self, /) -> StoreOutput | None:
        """
        Returns the next output, or `None` if there is none.
        """
    def put(self, /, key: Buffer | str, value: Buffer | str | None = None, *, lease: SupportsIndex = 0, prev_kv: bool = False, ignore_value: bool = False, ignore_lease: bool = False) -> PutResponse:
        """
        Writes a key. The keyword arguments are the fields of `PutRequest`.

        Raises `RevisionError` (code ``empty_key``, ``value_provided``, ``lease_provided``, ``lease_not_found`` or
        ``key_not_found``).
        """
    def range(self, /, key: Buffer | str, range_end: Buffer | str | None = None, *, revision: SupportsIndex = 0, limit: SupportsIndex = 0, sort_order: str = "NONE", sort_target: str = "KEY", keys_only: bool = False, count_only: bool = False, min_mod_revision: SupportsIndex = 0, max_mod_revision: SupportsIndex = 0, min_create_revision: SupportsIndex = 0, max_create_revision: SupportsIndex = 0) -> RangeResponse:
        """
        Reads a key or a range of keys, at the current or a past revision.

        `range_end` is the exclusive end of the range: `None` or empty for a single key, a single zero byte for all keys
        from `key` on, or the result of `prefix_end`. `revision` is the revision to read, or 0 for the current one. The
        other arguments are the fields of `RangeRequest`.

        Raises `RevisionError` (code ``empty_key``, ``future_revision``, ``compacted`` or ``invalid_sort_option``).
        """
    def request_progress(self, /, stream: SupportsIndex) -> None:
        """
        Requests a progress notification for a stream. If one of its watches is behind, there is no response: request
        again.
        """
    def restore(self, /, snapshot: Buffer) -> None:
        """
        Replaces the store's contents with bytes that `snapshot` returned.

        Watches continue with the events that they missed, or are canceled if those have been compacted. If the snapshot
        is older than the store, all watches are canceled. Raises `RevisionError` (code ``invalid_snapshot``).
        """
    def resume_stream(self, /, stream: SupportsIndex) -> None:
        """
        Resumes a paused stream. Each watch first gets the events that it missed, or is canceled if they have been
        compacted.
        """
    @property
    def revision(self, /) -> int:
        """
        The current revision.
        """
    def serve(self, /, path: str, body: Buffer | str, *, now: SupportsIndex = 0) -> tuple[int, str]:
        """
        Handles a ``POST`` of `body` to `path` as etcd's JSON gateway does. Returns the HTTP status and the JSON
        response.

        This lets a store replace a cluster for an etcd client, with or without an HTTP server. Requests over 1.5 MiB
        are rejected, as in etcd.

        >>> from quorate.revision import Store
        >>> Store().serve("/v3/kv/put", '{"key": "Zm9v", "value": "YmFy"}')
        (200, '{"header":{"revision":"2"}}')
        """
    def serve_watch(self, /, stream: SupportsIndex, body: Buffer | str) -> None:
        """
        Handles a client's JSON on a ``/v3/watch`` stream: a ``create_request``, ``cancel_request`` or
        ``progress_request``.

        Responses come from `drain`. Raises `RevisionError` (code ``invalid_message``) for other JSON.
        """
    def set_primary(self, /, primary: bool, *, extra_ms: SupportsIndex = 0, now: SupportsIndex) -> None:
        """
        Sets whether this store is the primary, which tracks lease expiry. In a Raft group, that is the leader's store.

        A standalone store is the primary from its first `lease_grant` on, and needs this call only after `restore`. The
        last keep-alives are unknown, so every lease restarts with `extra_ms` more milliseconds; pass the election
        timeout.
        """
    def set_term(self, /, term: SupportsIndex) -> None:
        """
        Sets the Raft term that response headers report.
        """
    @property
    def size(self, /) -> tuple[int, int]:
        """
        The number of stored versions, and the number of keys that have at least one.
        """
    def snapshot(self, /) -> bytes:
        """
        Returns the replicated state as bytes: keys with their history, revisions and leases.

        Stores that applied the same requests return the same bytes, in every language.
        """
    def state(self, /) -> bytes:
        """
        Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.

        The state holds a snapshot, the settings, the clock, the term and whether the store is the primary. It leaves
        out watches, which belong to connections; `copy.copy` keeps them.
        """
    def state_hash(self, /) -> int:
        """
        Returns a 64-bit hash of the store's `snapshot`, which is the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        Advances the clock to `now`, in milliseconds. Call this at `next_tick_ms`.

        It reports expired leases, sends progress notifications and frees compacted history.
        """
    def txn(self, /, compare: Sequence[Compare], success: Sequence[RequestOp], failure: Sequence[RequestOp] | None = None) -> TxnResponse:
        """
        Runs a transaction atomically: the requests of `success` if all comparisons hold, and otherwise those of
        `failure`.

        All its writes share one revision. Raises `RevisionError` with the code of a failing request, ``too_many_ops``
        or ``duplicate_key``. Nothing is applied then.
        """
    def watch(self, /, stream: SupportsIndex, key: Buffer | str, range_end: Buffer | str | None = None, *, start_revision: SupportsIndex = 0, prev_kv: bool = False, progress_notify: bool = False, filters: Sequence[str] | None = None, watch_id: SupportsIndex = 0, fragment: bool = False) -> None:
        """
        Creates a watch on a key or range. `stream` is an ID of your choice. The responses come from `drain`.

        `start_revision` is the first revision to report, or 0 for future changes only. The first response either
        confirms the watch and has its ID, or has ``canceled`` set and gives the reason.
        """

@final
class WatchCache(Client):
    """
    A local copy of a range of etcd's keys, kept current by a watch. It serves reads and watches without a request.

    Create and drive it like a `WatchTracker`. The changes that it reports are already in the copy. `window` is the
    number of revisions to keep, for reads of past revisions and for local watches that fall behind.
    """
    def __new__(cls, /, key: Buffer | str, range_end: Buffer | str | None = None, *, window: SupportsIndex = 2048, progress_ms: SupportsIndex | None = 60000, patience_ms: SupportsIndex = 30000) -> WatchCache: ...
    @property
    def as_of(self, /) -> tuple[int, int]:
        """
        The copy's revision, and the time in milliseconds at which it was last known to be current.
        """
    def close_stream(self, /, stream: SupportsIndex) -> None:
        """
        Closes a local watch stream, and removes its watches.
        """
    def drain_watches(self, /) -> list[StoreOutput]:
        """
        Returns all pending responses for the local watches, in order.
        """
    def range(self, /, key: Buffer | str, range_end: Buffer | str | None = None, *, revision: SupportsIndex = 0, limit: SupportsIndex = 0) -> RangeResponse:
        """
        Reads a key or a range from the local copy, like `quorate.revision.Store.range`.

        Raises `RevisionError`, for example with code ``compacted`` for a revision before the window.
        """
    def refresh(self, /) -> None:
        """
        Catches up with etcd's current revision. After `Answered`, reads see every write that completed before this
        call.

        The driver must handle the `RequestProgress` output.
        """
    def watch(self, /, stream: SupportsIndex, key: Buffer | str, range_end: Buffer | str | None = None, *, start_revision: SupportsIndex = 0) -> None:
        """
        Creates a local watch on the copy, like `quorate.revision.Store.watch`. Its responses come from `drain_watches`.
        """

@final
class WatchTracker(Client):
    """
    A watch on a key or range that survives reconnects. It never misses or repeats a change, or splits a revision.

    It starts by listing the existing keys, and emits `Changed`, `Progress`, `Relisting`, `Restarted` or `Failed`.

    - `key`, `range_end`: the keys to watch, as in `quorate.revision.Store.range`.
    - `prev_kv`: whether events include the previous value.
    - `progress_ms`: the idle time in milliseconds after which it requests a progress notification, or `None` for
      never.
    - `patience_ms`: how many milliseconds it waits for a response before it gives up on the watch.
    """
    def __new__(cls, /, key: Buffer | str, range_end: Buffer | str | None = None, *, prev_kv: bool = False, progress_ms: SupportsIndex | None = 60000, patience_ms: SupportsIndex = 30000) -> WatchTracker: ...
    @property
    def is_live(self, /) -> bool:
        """
        Whether the watch is established, so that changes are reported as they happen.
        """
    @property
    def revision(self, /) -> int:
        """
        The revision up to which all changes have been reported, or -1 before the first listing.
        """
    def start_at(self, /, revision: SupportsIndex) -> None:
        """
        Starts over with the changes from `revision` on, in place of the existing keys.

        It fails with ``compacted`` or ``future_revision`` if the server lacks the revision before that one.
        """

@final
class Worker(Client):
    """
    A Snowflake ID generator that leases its worker number from etcd. IDs stay unique despite clock jumps and
    pauses.

    After `claim`, it takes the lowest free number and emits `Held`. It generates IDs until it emits `Released` or
    `Failed`.

    - `name`: the key prefix that all workers share.
    - `config`: the layout of the IDs, or `None` for the default `SnowflakeConfig`.
    - `ttl_s`: the TTL of its lease, in seconds.
    """
    def __new__(cls, /, name: Buffer | str, config: SnowflakeConfig | None = None, *, ttl_s: SupportsIndex = 60) -> Worker: ...
    def claim(self, /, unix_ms: SupportsIndex, *, now: SupportsIndex) -> None:
        """
        Claims a worker number. `unix_ms` is the wall clock and `now` the monotonic clock, both in milliseconds.
        """
    def next_id(self, /, unix_ms: SupportsIndex, *, now: SupportsIndex) -> int:
        """
        Returns the next ID. `unix_ms` is the wall clock and `now` the monotonic clock, both in milliseconds.

        Raises `RevisionError` (code ``no_number``) if the worker has no number or its lease may have expired, and the
        exceptions of `Snowflake.next_id`. After `IdNotDue`, call `drain`: the worker may need to reserve more
        timestamps.
        """
    @property
    def number(self, /) -> int | None:
        """
        The worker number, or `None` if none is held.
        """
    def release(self, /, *, now: SupportsIndex) -> None:
        """
        Releases the worker number and its unused timestamps, so that the next holder need not wait.
        """

@final
class World:
    """
    A deterministic simulation of machines, clients and a network. All times are simulated microseconds.

    - `kind`: ``"raft"`` (the default) for one Raft group, ``"sentinel"`` for replicating Redis servers and sentinels,
      ``"cluster"`` for a Redis Cluster, or ``"revision"`` for etcd members with clients that write, lock and watch.
    - `settings`: see `Settings`. A duration is in microseconds, or text such as ``"10ms"``. A probability is from 0 to
      1, or text such as ``"2%"``.

    Raises `SimError` for an unknown kind or an invalid setting.

    >>> from quorate.sim import MILLISECOND, SECOND, World
    >>> world = World("raft", nodes=5, seed=7, latency=10 * MILLISECOND)
    >>> world.until("leader != none", within=SECOND)
    True
    >>> leader, then = world.ask("leader"), world.moment()
    >>> world.act(f"crash {leader}")
    >>> world.run_for(SECOND)
    >>> world.ask("leader") in ("none", leader)
    False
    >>> world.violations()
    []
    >>> world.seek_moment(then)                            # back to before the crash
    >>> world.ask("leader") == leader
    True
    """
    def __copy__(self, /) -> World:
        """
        Returns an independent copy in the same state.
        """
    def __deepcopy__(self, memo: Any, /) -> World: ...
    def __new__(cls, /, kind: str = "raft", **settings: "bool | int | float | str") -> World: ...
    def __reduce__(self, /) -> tuple[Any, tuple[str], tuple[str, int] | None]: ...
    def __repr__(self, /) -> str: ...
    def __setstate__(self, /, state: tuple[str, SupportsIndex]) -> None: ...
    def _repr_svg_(self, /) -> str:
        """
        Returns a picture of the machines as SVG, which Jupyter displays.
        """
    def act(self, /, action: str) -> None:
        """
        Applies an action now, such as ``"crash 3"``, ``"partition 1 2 | 3 4 5"`` or ``"ask c1 x=1"``.

        ``docs/reference/scripts.md`` lists the actions. After a seek backwards, this discards the old future;
        use `branch` to keep it. Raises `SimError` if the action is invalid or impossible. The code ``refused`` means
        that a machine rejected it, which still counts as part of the run.
        """
    def aimed_faults(self, /, seed: SupportsIndex) -> list[list[tuple[int, str]]]:
        """
        Generates one to four faults for another run of the program that has just run in this world. Each starts at one
        of its requests or during one of its waits, and most hit a machine that it used.
        """
    def announce(self, /, ports: SupportsGetItem[int, SupportsIndex]) -> None:
        """
        Sets the machines' ports on 127.0.0.1, in the order of their numbers.

        Later replies to guests contain these instead of the simulated addresses.
        """
    def ask(self, /, question: str) -> str:
        """
        Answers a question as written in scripts, such as ``"leader"``, ``"commit 1"`` or ``"value 3 x"``.

        Raises `SimError` (code ``invalid_question``) if it is unknown or refers to something that does not exist.
        """
    def branch(self, /) -> World:
        """
        Returns an independent copy of the world at the current moment, without its future.
        """
    def connect(self, /, address: str) -> int:
        """
        Connects a guest (your own program) to a machine, such as ``"1"`` or ``"10.0.0.1:6379"``. Returns the connection
        ID.

        `quorate.testing` does this for real sockets. Raises `SimError` if the address is invalid or this is a Raft
        world.
        """
    def diagram(self, /, start: SupportsIndex = 0, end: SupportsIndex | None = None) -> str:
        """
        Returns a text space-time diagram of the events between two times in microseconds; by default, of all events.

        Time runs down, each machine is a lane, and each arrow is a delivered message. Heartbeats are counted, not
        drawn.
        """
    def disconnect(self, /, link: SupportsIndex) -> None:
        """
        Closes a guest's connection. Raises `SimError` if it was never opened.
        """
    def down_machines(self, /) -> list[int]:
        """
        Returns the machines that are down.
        """
    @property
    def event_count(self, /) -> int:
        """
        The number of events processed.
        """
    def events(self, /, start: SupportsIndex = 0) -> list[Event]:
        """
        Returns the recorded events from index `start` on, each an `Event`. Seeking backwards shortens the list.
        """
    def faults(self, /, seed: SupportsIndex) -> list[list[tuple[int, str]]]:
        """
        Generates one to four random faults from a seed. Each is a list of ``(after, action)`` arguments for `plan`.
        """
    def findings(self, /) -> dict[str, list[str]]:
        """
        Returns what became of the guests' commands, under the keys ``"lost"``, ``"endangered"``, ``"unanswered"``,
        ``"repeated"``, ``"late"``, ``"redirected"`` and ``"unsupported"``.
        """
    @staticmethod
    def from_script(text: str) -> World:
        """
        Creates a world from a scenario script. Call `run` to execute its steps. ``docs/reference/scripts.md``
        describes the syntax.

        Raises `SimError` with code ``invalid_script`` and the line number, or with ``broken_rules_absent`` if the
        script breaks a safety rule and this build does not support that.
        """
    def guest_report(self, /) -> str:
        """
        Returns the faults, the failovers and the `findings` as text.
        """
    def has_served_guests(self, /) -> bool:
        """
        Returns whether one of the guests' requests for data has succeeded or, if they sent none, a command that does
        more than set up a connection.
        """
    def history(self, /) -> list[Operation]:
        """
        Returns the clients' operations and their outcomes, each an `Operation`.
        """
    def keep_time(self, /, passed: SupportsIndex, may_lead: bool) -> int:
        """
        Keeps the world's clock in step with a real one, on which `passed` microseconds have gone by since the last
        call. Returns the real time after which to call it again. With `may_lead`, the world runs up to two milliseconds
        ahead while guests are waiting.
        """
    def moment(self, /) -> Moment:
        """
        Returns the current point in the run, for `seek_moment`. Several moments may have the same time.
        """
    @property
    def now(self, /) -> int:
        """
        The simulated time, in microseconds since the world began.
        """
    def plan(self, /, after: SupportsIndex, action: str) -> None:
        """
        Schedules an action for `serve_guests` to apply `after` microseconds from now. Raises `SimError` if it is
        invalid.
        """
    def plans(self, /) -> list[tuple[int | None, str, bool]]:
        """
        Returns ``(after, action, applied)`` for each call of `plan`. ``after`` is `None` while the action waits for a
        request.
        """
    def poll_guests(self, /) -> tuple[str, int, bytes] | None:
        """
        Returns the next output for the guests, or `None` if there is none.

        It is a tuple of the kind (``"connected"``, ``"data"`` or ``"closed"``), the connection ID and the bytes.
        """
    def report(self, /) -> Report:
        """
        Returns the report for the script's lines that have run so far.
        """
    def run(self, /) -> Report:
        """
        Runs the world's script to its end, and returns the report.
        """
    def run_for(self, /, duration: SupportsIndex) -> None:
        """
        Runs for `duration` microseconds.
        """
    def run_line(self, /) -> int | None:
        """
        Runs the next line of the world's script and returns its number, or `None` at the end.

        A failed expectation is added to the `report`, and does not stop the script.
        """
    def run_until(self, /, at: SupportsIndex) -> None:
        """
        Runs until the time `at`, in microseconds, processing everything that is due by then. Does nothing if `at` has
        passed.
        """
    def seek(self, /, at: SupportsIndex) -> None:
        """
        Seeks backwards or forwards to the time `at`, in microseconds. All events and actions up to then are in effect.
        """
    def seek_event(self, /, events: SupportsIndex) -> None:
        """
        Seeks backwards or forwards to the point at which `events` events have been processed, including its actions.
        """
    def seek_moment(self, /, moment: Moment) -> None:
        """
        Seeks to a moment that `moment` returned. Raises `SimError` (code ``no_such_moment``) for one of another branch.
        """
    def serve_guests(self, /, least: SupportsIndex = 0, most: SupportsIndex = ...) -> bool:
        """
        Runs for `least` microseconds, and then for up to `most` more while guests are waiting. Returns whether they
        still are.
        """
    def state_hash(self, /) -> str:
        """
        Returns a hash of the observable state, as 16 hexadecimal digits. It is the same on every platform and in every
        language.
        """
    def step(self, /) -> bool:
        """
        Processes the next event. Returns whether there was one.
        """
    def to_script(self, /) -> str:
        """
        Returns a script that reproduces this moment in this version of the simulator.

        A world that was created from a script and has not advanced since returns that script.
        """
    def until(self, /, predicate: str, within: SupportsIndex = ...) -> bool:
        """
        Runs until `predicate` holds, for at most `within` microseconds (10 seconds by default). Returns whether it
        holds.

        `predicate` is written as in a script: ``"leader != none"``, ``"commit 1 >= 3"``. Raises `SimError` (code
        ``invalid_question``) if it cannot be parsed.
        """
    def view(self, /) -> View:
        """
        Returns the current state as a `View`: machines, logs, timers, messages in flight and clients.
        """
    def violations(self, /) -> list[Violation]:
        """
        Returns the first `Violation` of each invariant. The list is empty if all invariants hold.
        """
    def write(self, /, link: SupportsIndex, data: Buffer | str) -> None:
        """
        Writes a guest's bytes to a connection: RESP for Redis, or HTTP for etcd. Raises `SimError` if it was never
        opened.
        """

def applied_faults(world: World, count: SupportsIndex) -> list[list[tuple[int, str]]]:
    """
    Returns those of a world's first `count` planned faults that took effect, with the times at which they did.
    """

def can_replay(world: World) -> bool:
    """
    Returns whether a world's script still has its whole run.
    """

def check_quorum(known: SupportsIndex, available: SupportsIndex, quorum: SupportsIndex) -> Quorum:
    """
    Returns what `available` of `known` sentinels can decide with this `quorum`.

    Both counts include the sentinel that asks. Raises `SettingError` if `known` or `quorum` is 0, or if `available`
    exceeds `known`.

    >>> from quorate.sentinel import check_quorum
    >>> check_quorum(known=5, available=2, quorum=2).votes_needed
    3
    """

def check_trace(files: SupportsGetItem[int, tuple[str, bytes]]) -> tuple[Any, str]:
    """
    Checks files, each given as its name and content. Returns the report as a dict, and as text.
    """

def command_info(argv: Iterable[Any]) -> CommandInfo | None:
    """
    Returns the metadata of the command or subcommand that `argv` begins with, ignoring case.

    Returns `None` if neither Redis 8.2 nor Valkey 9.1 has it.

    >>> from quorate.cluster import command_info
    >>> info = command_info(["mget", "a", "b"])
    >>> info.name, info.arity, "readonly" in info.flags, info.request_policy
    ('mget', -2, True, 'multi_shard')
    """

def command_name(argv: Iterable[Any]) -> str | None:
    """
    Returns a command's name for logs and traces: in upper case, with its subcommand, and never with an argument.

    Returns `None` if the first word is unknown and does not look like a command's name.

    >>> from quorate.client import command_name
    >>> command_name(["config", "set", "requirepass", "secret"]), command_name(["AUTH secret"])
    ('CONFIG SET', None)
    """

def create(nodes: SupportsGetItem[int, tuple[str, int]], replicas: SupportsIndex = 0, seed: SupportsIndex = 0) -> Creation:
    """
    Plans a cluster of these nodes with `replicas` replicas per primary, as ``redis-cli --cluster create`` does.

    Primaries are picked from the hosts in turn, and get consecutive slot ranges. Where possible, the nodes of a shard
    are on different hosts. If the first assignment does not achieve that, replicas are swapped at random, as determined
    by `seed`. Raises `PlanningError` if there are too few nodes, or one is listed twice.
    """

def creation_steps(creation: Creation, nodes: SupportsGetItem[int, tuple[str, int]], names: SupportsGetItem[int, str], ip: str | None = None, bus_port: SupportsIndex | None = None) -> list[Step]:
    """
    Implements `Creation.steps`.
    """

def decide(slot: int, serving: SlotServing, asked: Asked) -> Decision:
    """
    Decides whether a node serves, redirects or rejects a command whose first key hashes to `slot`.

    `serving` is the node's state for that slot, and `asked` describes the command. The checks run in the server's
    order.

    >>> from quorate.cluster import Asked, SlotServing, decide
    >>> str(decide(3999, SlotServing("other", ("10.0.0.2", 6379)), Asked(keys=1)))
    'MOVED 3999 10.0.0.2:6379'
    """

def decode_conf_change(data: Buffer) -> ConfChange:
    """
    Implements `ConfChange.decode`.
    """

def decode_conf_change_v1(data: Buffer) -> ConfChangeV1:
    """
    Implements `ConfChangeV1.decode`.
    """

def decode_hard_state(data: Buffer) -> HardState:
    """
    Implements `HardState.decode`.
    """

def decode_snapshot(data: Buffer) -> Snapshot:
    """
    Implements `Snapshot.decode`.
    """

def driver_directives(lines: SupportsGetItem[int, str]) -> list[list[str]]:
    """
    Returns the directives of a configuration file that a `Sentinel` does not apply, such as ``port`` and ``bind``.

    Each is a list of words, with its name in lower case. Apply them, or warn the user that you do not. Refuse to start
    rather than ignore one that restricts access. Raises `SettingError` for a malformed or unsupported line.

    >>> from quorate.sentinel import driver_directives
    >>> driver_directives(["PORT 26380", "requirepass secret", 'dir "/my data"'])
    [['port', '26380'], ['dir', '/my data']]
    """

def encode(value: Any, protocol: SupportsIndex = 3) -> bytes:
    """
    Encodes a Python value as a RESP reply. Containers may be nested to any depth.

    It accepts `None`, `bool`, `int` (a big number beyond 64 bits), `float`, bytes-like and `str` (bulk strings), `list`
    and `tuple` (arrays), `set` and `frozenset`, `dict` and `Pairs` (maps), `Push`, `Verbatim`, `ReplyError` and
    `Attributed`.

    - `protocol`: 3 (the default) or 2, which converts the RESP3 types as `Encoder` does. Raises `ValueError` for any
      other value.

    Raises `TypeError` for any other type, and `EncodeError` for an invalid value, such as a `Push` inside a list.

    >>> from quorate.resp import encode
    >>> encode({"a": [1, None]})
    b'%1\\r\\n$1\\r\\na\\r\\n*2\\r\\n:1\\r\\n_\\r\\n'
    >>> encode({"a": [1, None]}, protocol=2)
    b'*2\\r\\n$1\\r\\na\\r\\n*2\\r\\n:1\\r\\n$-1\\r\\n'
    """

def encode_command(*args: "Buffer | str | int | float | list[Any] | tuple[Any, ...]") -> bytes:
    """
    Encodes a command, given as its name and arguments, or as one list or tuple of them.

    Arguments may be bytes-like, `str` (as UTF-8), `int` or `float` (as their `repr`). Surrogate escapes in a `str`, as
    from `os.fsdecode` or ``errors="surrogateescape"``, become their original bytes. The name is not split, so pass
    ``CONFIG GET`` as two arguments.

    Raises `TypeError` for any other type, including `bool` and `None`, and for an empty command.

    >>> from quorate.resp import encode_command
    >>> encode_command("GET", "key")
    b'*2\\r\\n$3\\r\\nGET\\r\\n$3\\r\\nkey\\r\\n'
    >>> encode_command(["INCRBY", b"key", 7])
    b'*3\\r\\n$6\\r\\nINCRBY\\r\\n$3\\r\\nkey\\r\\n$1\\r\\n7\\r\\n'
    """

def encode_conf_change(change: ConfChange) -> bytes:
    """
    Implements `ConfChange.encode`.
    """

def encode_conf_change_v1(change: ConfChangeV1) -> bytes:
    """
    Implements `ConfChangeV1.encode`.
    """

def encode_hard_state(state: HardState) -> bytes:
    """
    Implements `HardState.encode`.
    """

def encode_pipeline(commands: Iterable[list[Any] | tuple[Any, ...]]) -> bytes:
    """
    Encodes several commands, one after the other. Each is a list or tuple of arguments, as for `encode_command`.

    Raises `TypeError` if a command has another type, is empty, or has an unsupported argument.

    >>> from quorate.resp import encode_pipeline
    >>> encode_pipeline([("INCR", "a"), ["GET", "b"]])
    b'*2\\r\\n$4\\r\\nINCR\\r\\n$1\\r\\na\\r\\n*2\\r\\n$3\\r\\nGET\\r\\n$1\\r\\nb\\r\\n'
    """

def encode_snapshot(snapshot: Snapshot) -> bytes:
    """
    Implements `Snapshot.encode`.
    """

@deprecated("can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.")
def fix(nodes: SupportsGetItem[int, NodeSlots], databases: SupportsIndex = 0, *, maps: SupportsGetItem[int, SlotMap] = ..., force: bool = False) -> list[Step]:
    """
    Plans a repair from each primary's report of its own slots, as ``redis-cli --cluster fix`` does.

    Deprecated: can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.

    The plan closes open slots, assigns unowned slots, and gives each doubly owned slot to one node. That node receives
    the keys of all others that own or import the slot, even if they were counted empty. A migration that both sides
    know of is always completed. `databases` is the number of databases, as in `move_slots`.

    `maps` are the ``CLUSTER NODES`` of every node in `nodes`. They show which primaries are missing. If the plan could
    lose their keys, this raises `PlanningError` (code ``primary_unreachable``). `force` gives those keys up. Without
    `maps`, the plan stops with ``Slot … is already busy`` at an unowned slot that may be such a primary's.
    """

def group_by_slot(keys: Iterable[Buffer | str]) -> dict[int, list[int]]:
    """
    Groups keys by hash slot. Returns a dict from each slot, in ascending order, to the indexes of its keys.

    Raises `TypeError` if a key is neither bytes-like nor `str`.

    >>> from quorate.cluster import group_by_slot
    >>> group_by_slot(["b", "a", "{b}c"])
    {3300: [0, 2], 15495: [1]}
    """

def hash_tag(key: Buffer | str) -> bytes:
    """
    Returns the part of a key that is hashed: its hash tag if it has one, and otherwise the whole key.

    The tag is the bytes between the first ``{`` and the next ``}``, unless there are none.

    >>> from quorate.cluster import hash_tag
    >>> hash_tag("{user:1000}.following"), hash_tag("foo{}bar")
    (b'user:1000', b'foo{}bar')
    """

def is_server_error_code(word: Buffer | str) -> bool:
    """
    Returns whether the first word of an error reply is one of the servers' own codes.

    A script can begin its error with anything, including a value.
    """

def key_slot(key: Buffer | str) -> int:
    """
    Returns a key's hash slot, from 0 to 16383, like ``CLUSTER KEYSLOT``: the CRC16 of its `hash_tag`, modulo 16384.

    >>> from quorate.cluster import key_slot
    >>> key_slot("somekey"), key_slot(b"foo{hash_tag}")
    (11058, 2515)
    """

def key_slots(keys: Iterable[Buffer | str]) -> list[int]:
    """
    Returns the hash slot of each key, in order. This is faster than calling `key_slot` for each.

    Raises `TypeError` if a key is neither bytes-like nor `str`.

    >>> from quorate.cluster import key_slots
    >>> key_slots(["a", "b", "{a}c"])
    [15495, 3300, 15495]
    """

def keys_of(argv: Iterable[Any]) -> list[KeyPosition]:
    """
    Returns the positions and access flags of a command's keys, like ``COMMAND GETKEYSANDFLAGS`` but without a server.

    The keys are in the order in which the server finds them. Sharded pub/sub channels are included as ``not_key``,
    because they are hashed like keys. It knows the commands of Redis 8.2 and Valkey 9.1. Raises `KeysError` if the
    command is unknown or its arguments are invalid.

    >>> from quorate.cluster import keys_of
    >>> argv = ["ZUNIONSTORE", "sum", 2, "a", "b", "WEIGHTS", 1, 2]
    >>> [argv[key.index] for key in keys_of(argv)]
    ['sum', 'a', 'b']
    """

def linked_report(world: World, path: str, lab: str | None) -> str:
    """
    Returns a world's report, with the path of its saved script and a link to the Lab at `lab`.
    """

def merge(plan: Plan, replies: SupportsGetItem[int, Any]) -> Any:
    """
    Merges the replies to a plan's parts into one. Pass them in the order of the parts.

    An exception instead of a reply, as `asyncio.gather` returns it, means that the node did not reply. A `ReplyError`
    counts as a reply.

    The command's response policy determines the result: per-key values are put in the order of the keys, counts are
    summed, and lists from whole nodes are concatenated. For a command-specific policy (``INFO``), the result is the
    list of replies. Raises `MergeError`, which lists the failed parts with their errors.
    """

@deprecated("use `quorate.cluster.operation`, which also waits through failures.")
def migrate(map: SlotMap, moves: SupportsGetItem[int, SlotMove], servers: Literal["valkey", "redis"]) -> list[Step]:
    """
    Returns the steps that migrate slots atomically, with their keys in all databases. Clients never see a partly moved
    slot.

    `servers` is ``"valkey"`` (version 9 or later) or ``"redis"`` (8.4 or later). The last steps send each new owner an
    ``EXISTS``, which it answers with ``MOVED`` if the slots did not arrive. Raises `PlanningError` if there are no
    moves, a move is invalid or a slot is open.

    Deprecated: use `quorate.cluster.operation`, which also waits through failures.
    """

def migration_over(reply: Any) -> bool:
    """
    Parses the reply in an `AwaitMigration`. Returns whether the node's latest migration has succeeded and none is in
    progress.

    Redis retries a failed import without limit, so that counts as in progress. Raises `PlanningError` (code
    ``migration_failed``) if the latest migration failed or was cancelled, or if the node lists none, as after a
    restart.
    """

@deprecated("can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.")
def move_slot(slot: SupportsIndex, from_: tuple[tuple[str, int], str], to: tuple[tuple[str, int], str], others: SupportsGetItem[int, tuple[str, int]], databases: SupportsIndex = 0) -> list[Step]:
    """
    A failover during these steps can delete the slot's keys. They are those of `move_slots`, without its checks.

    Deprecated: can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.

    `from_` and `to` are each an address and a node ID. `others` are the addresses of the remaining primaries.
    """

@deprecated("can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.")
def move_slots(map: SlotMap, moves: SupportsGetItem[int, SlotMove], databases: SupportsIndex = 0) -> list[Step]:
    """
    Returns the steps for `moves`, one slot after the other.

    Deprecated: can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.

    `databases` is the value of ``CONFIG GET cluster-databases``, or 1 if there is no such setting. Without it, the
    steps move database 0, and the old owner refuses to give up a slot that has keys in another. Unless it is 1, the old
    owner gives up the slot first, so the two nodes redirect clients to each other until the next step.

    Dead primaries get no commands. A primary that gives up its last slot becomes a replica, and gets no later commands.
    Before a target claims a slot, the plan checks that the source has not failed over.

    Raises `PlanningError` if a source or a target is down, a source does not own its slot, or a slot is open between
    other nodes.
    """

def operation_url(url: str) -> tuple[list[str], str | None, str | None, bool]:
    """
    Returns the addresses, the user and the password of a URL, and whether it asks for TLS.
    """

def pack_command(cmd: "tuple[Any, ...]") -> bytes:
    """
    Encodes a command, given as a `tuple` of its name and arguments. Raises `TypeError` for an unsupported argument.
    """

def parse_redirect(error: Buffer | str | ReplyError) -> Redirect | None:
    """
    Implements `Redirect.parse`.
    """

def parse_time(text: str) -> int | None:
    """
    Parses a duration into microseconds. Returns `None` if it is invalid.
    """

def plan(argv: Iterable[Any], map: SlotMap, reads: ReadRouter | None = None) -> Plan:
    """
    Plans the routing of a command from its keys' slots, its command tips and the slot map.

    `reads` chooses the node for a read-only command. Without it, reads go to primaries.

    If its tips allow it, a command is split by slot, even when one node serves several of the slots, because a server
    only accepts keys of one slot per command. A split command is no longer atomic. ``MSETNX`` and ``MSETEX`` are never
    split, because their purpose is to set all keys or none.

    Raises `PlanError` if the command is unknown or invalid, spans slots but cannot be split, or has no node to go to.

    >>> from quorate.cluster import SlotMap, merge, plan
    >>> map = SlotMap.from_slots([[0, 8191, ["10.0.0.1", 6379]], [8192, 16383, ["10.0.0.2", 6379]]], ("10.0.0.1", 6379))
    >>> argv = ["MGET", "foo", "bar", "{foo}2"]
    >>> where = plan(argv, map)
    >>> for node, commands in where.commands(argv):
    ...     print(node.address, commands)                            # each with a reply of its own
    10.0.0.1:6379 [['MGET', 'bar']]
    10.0.0.2:6379 [['MGET', 'foo', '{foo}2']]
    >>> merge(where, [[b"bar's"], [b"foo's", None]])                 # their replies, in that order
    [b"foo's", b"bar's", None]
    """

def prefix_end(prefix: Buffer | str) -> bytes:
    """
    Returns the `range_end` that selects all keys starting with `prefix`.

    For the empty prefix, use a single zero byte as the start key.

    >>> from quorate.revision import prefix_end
    >>> prefix_end("queue/")
    b'queue0'
    """

def rebalance(map: SlotMap, weights: dict[str, SupportsFloat | SupportsIndex] = ..., *, use_empty: bool = False, threshold: SupportsFloat | SupportsIndex = 2.0) -> list[SlotMove]:
    """
    Chooses the slot moves that give each primary its weighted share, as ``redis-cli --cluster rebalance`` does.

    - `weights`: the weight of each node by its ID; 1 by default. A node of weight 0 gives up all its slots.
    - `use_empty`: whether primaries without slots take part. Dead ones never do.
    - `threshold`: the deviation from a node's share, in percent, that is tolerated. There are no moves if every primary
      is within it.

    Raises `PlanningError` if a weight is invalid, or if a slot is open, is unassigned or has a dead owner.
    """

def reshard(map: SlotMap, slots: SupportsIndex, to: str, from_: SupportsGetItem[int, str] = ...) -> list[SlotMove]:
    """
    Chooses `slots` slots to move to the primary `to`, as ``redis-cli --cluster reshard`` does.

    Each source in `from_` contributes in proportion to its slot count, lowest slots first. Exactly `slots` slots move
    if the sources have that many. Nodes are given by ID; if `from_` is empty, all other primaries are sources.

    Raises `PlanningError` if the arguments are invalid, or if a slot is open, is unassigned or has a dead owner.
    """

def rewrite_config(file: SupportsGetItem[int, str], persisted: SupportsGetItem[int, str]) -> list[str]:
    """
    Merges the lines of a `Persist` into the lines of a configuration file, and returns the result.

    Comments and other directives are kept.

    >>> from quorate.sentinel import rewrite_config
    >>> rewrite_config(["SENTINEL current-epoch 1", "port 26380"], ["sentinel current-epoch 2"])
    ['sentinel current-epoch 2', 'port 26380']
    """

def run_command(arguments: SupportsGetItem[int, str], lab: str | PathLike[str]) -> int:
    """
    Runs the ``quorate`` command, and returns its exit code. `lab` is the folder of Quorum Lab.
    """

def script_hash(source: Buffer | str) -> str:
    """
    Returns the SHA-1 hash by which servers know a script, in lower-case hexadecimal.

    >>> from quorate.client import script_hash
    >>> script_hash("return 1")
    'e0e1f9fabfc9d4800c877a703b823ac0578ff8db'
    """

def script_paths(argv: Iterable[Buffer | str]) -> list[str]:
    """
    Returns the script paths that a ``SENTINEL SET`` command would set.

    Report each missing one with `Sentinel.script_missing` before you pass the command to the sentinel.

    >>> from quorate.sentinel import script_paths
    >>> script_paths(["SENTINEL", "SET", "mymaster", "notification-script", "/etc/notify.sh"])
    ['/etc/notify.sh']
    """

def split_inline(line: Buffer | str) -> list[bytes]:
    """
    Splits a line into arguments as a Redis server and redis-cli do: at white space, except inside quotes.

    Double quotes support escapes, as in ``"\\x00\\n"``; single quotes only escape a quote. Raises `UnbalancedQuotes` if a
    quote is not closed, or if a closing quote is not followed by white space.

    >>> from quorate.resp import split_inline
    >>> split_inline(r'set "a\\x62c" hello')
    [b'set', b'abc', b'hello']
    """

def system_url(system: str, address: str, password: str) -> str:
    """
    Returns the URL of a system's machine at `address`.
    """

def tag_for_slot(slot: int) -> str:
    """
    Returns a short hash tag for a slot. A key whose first braces contain it hashes to that slot.

    It is the shortest alphanumeric tag, and of those the first in the order ``0-9A-Za-z``. Raises `UnknownSlot` unless
    `slot` is from 0 to 16383.

    >>> from quorate.cluster import key_slot, tag_for_slot
    >>> key_slot("{%s}:config" % tag_for_slot(9000))
    9000
    """

def to_json(request: Request2) -> tuple[str, str]:
    """
    Returns the path and the JSON body with which to send a request to etcd's gateway.

    For example: ``to_json(TxnRequest([mutex.guard()], [PutRequest("k", "v")]))``.
    """

def unsupported_warning(world: World) -> str | None:
    """
    Returns a warning if the program has used commands that the simulator lacks.
    """

def world_for_guests(system: str, settings: "dict[str, bool | float | str]") -> World:
    """
    Returns the world of a system, whose servers are ready. `settings` replace the system's own.
    """

def write_counts(world: World) -> tuple[int, int]:
    """
    Returns the numbers of lost and of repeated writes.
    """
