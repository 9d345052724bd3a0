"""
What `quorate` is built on. Import `quorate.resp`, `quorate.cluster`, `quorate.raft` and so on in its place.
"""

from _typeshed import SupportsGetItem
from collections.abc import Callable, Iterable, Mapping, Sequence
from quorate._client import ClientOutput
from quorate._cluster import Asked, Change, ClusterNode, CommandInfo, Coverage, Decision, KeyPosition, Merged, OpenSlot, Redirect, RouterConfig, RouterOutput, Shard, SlotRange, SlotServing, SubscriptionOutput
from quorate._discovery import Config, HandedOut, Output
from quorate._errors import ClientError, ProtocolError, ReplyError, RequestError
from quorate._gateway import GatewayOutput
from quorate._node import Body, Config as Config2, Linked, Output as Output2, Unlinked
from quorate._planning import Creation, NodeSlots, SlotMove, Step
from quorate._quorate import Session as Session2
from quorate._raft import ConfChange, ConfChangeV1, ConfState, Config as Config3, EntryId, EntryKind, HardState, MessageKind, Output as Output3, ProposalResult, Ready, Role, Snapshot, Status, Stored, Trace, VoteResult
from quorate._replication import Config as Config4, Counts, History, Loss, Output as Output4, Replica, Stored as Stored2, WriteStatus
from quorate._revision import Asked as Asked2, ClientOutput as ClientOutput2, CompactionResponse, Compare, Config as Config5, DeleteRangeResponse, HashKvResponse, LeaderKey, LeaseGrantResponse, LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseRevokeResponse, LeaseTimeToLiveResponse, PutResponse, RangeResponse, Request, RequestOp, Response, SnowflakeConfig, StoreOutput, TxnResponse, WatchResponse
from quorate._sentinel import Address, Config as Config6, Output as Output5, Status as Status2
from quorate._sim import Event, Moment, Operation, Report, View, Violation
from quorate._values import Limits, Request as Request2, RequestLimits, Token
from typing import Any, Final, Literal, SupportsFloat, SupportsIndex, final
from typing_extensions import Buffer, disjoint_base

__all__ = ["SLOTS", "__version__", "Auth", "BusDecoder", "BusMessage", "BusNode", "Client", "Decoder", "Discovery", "Election", "Encoder", "Entry", "Fence", "Gateway", "Ledger", "Members", "Message", "Mutex", "Namespace", "Node", "Observer", "Part", "Plan", "Prefix", "ReadRouter", "Reader", "ReadyNode", "RedisClient", "RequestDecoder", "Router", "Sentinel", "Server", "Session", "ShardSubscriptions", "SlotMap", "Snowflake", "Stm", "Store", "WatchCache", "WatchTracker", "Worker", "World", "command_info", "create", "creation_steps", "decide", "decode_conf_change", "decode_conf_change_v1", "decode_hard_state", "decode_snapshot", "driver_directives", "encode", "encode_command", "encode_conf_change", "encode_conf_change_v1", "encode_hard_state", "encode_pipeline", "encode_snapshot", "fix", "group_by_slot", "hash_tag", "key_slot", "key_slots", "keys_of", "merge", "migrate", "migration_over", "move_slot", "move_slots", "pack_command", "parse_redirect", "plan", "prefix_end", "rebalance", "reshard", "rewrite_config", "script_paths", "split_inline", "tag_for_slot", "to_json"]

SLOTS: Final[int]
"""
How many slots a cluster has.
"""

__version__: Final[str]

@final
class Auth:
    """
    Users, their roles, and what these may do. The role ``root`` may do everything. What is refused raises `RevisionError`: ``permission_denied``,
    ``user_exists``, ``user_not_found``, ``role_exists``, ``role_not_found``, ``role_not_granted``, ``permission_not_granted``, ``invalid_auth_mgmt``.
    """
    def __new__(cls, /) -> Auth: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def add_role(self, /, role: str) -> None:
        """
        Adds a role that may do nothing.
        """
    def add_user(self, /, user: str) -> None:
        """
        Adds a user without roles.
        """
    def check(self, /, user: str, path: str, body: Buffer | str, store: Store) -> None:
        """
        Raises unless the user may send that JSON to that path. The store is asked which keys live by a lease.
        """
    def delete_role(self, /, role: str) -> None:
        """
        Removes a role, from its users too.
        """
    def delete_user(self, /, user: str) -> None:
        """
        Removes a user.
        """
    @staticmethod
    def from_state(state: Buffer) -> Auth:
        """
        What `state` wrote.
        """
    def grant_permission(self, /, role: str, permission: str, key: Buffer | str, range_end: Buffer | str | None = None) -> None:
        """
        Lets a role ``"READ"``, ``"WRITE"`` or ``"READWRITE"`` a key or a range.
        """
    def grant_role(self, /, user: str, role: str) -> None:
        """
        Gives a user a role.
        """
    def revoke_permission(self, /, role: str, key: Buffer | str, range_end: Buffer | str | None = None) -> None:
        """
        Takes that back.
        """
    def revoke_role(self, /, user: str, role: str) -> None:
        """
        Takes a role from a user.
        """
    def state(self, /) -> bytes:
        """
        All users and roles as bytes, which `from_state` takes in any language.
        """

@final
class BusDecoder:
    """
    Cuts the bytes of one connection into messages. `limit` is the length of the longest that is read; default 64 MiB.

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
        How many bytes wait for the rest of their message.
        """
    def feed(self, /, data: Buffer) -> None:
        """
        These bytes came. Ignored after an error that is fatal.
        """
    def poll(self, /) -> BusMessage | None:
        """
        The next message, or `None` if more bytes are needed.

        Raises `BusError`. If it is fatal, every further call does; otherwise the message is passed over, and the next call gives the one
        behind it.
        """

@final
class BusMessage:
    """
    A message of the cluster bus: what nodes of a cluster send each other.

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
        What it says, by name. Pings, pongs and meets: ``gossip``, a list of `Gossip`, and ``hostname``; ``fail``: ``node``; ``publish`` and
        ``publish_shard``: ``channel`` and ``message``; ``update``: ``config_epoch``, ``node`` and ``slots``; ``module``: ``module``,
        ``kind`` and ``payload``. Others: nothing.
        """
    @property
    def cluster_down(self, /) -> bool:
        """
        Whether the sender takes the cluster to be down.
        """
    @property
    def config_epoch(self, /) -> int:
        """
        The config epoch of the sender; of its primary, if it is a replica.
        """
    @property
    def current_epoch(self, /) -> int:
        """
        The epoch that the sender knows of.
        """
    @staticmethod
    def decode(data: Buffer) -> BusMessage:
        """
        Reads a whole message. Raises `BusError`.
        """
    def encode(self, /) -> bytes:
        """
        The message as it stands on the wire.
        """
    @property
    def flags(self, /) -> frozenset[str]:
        """
        What the sender is: see `Node.flags`.
        """
    @property
    def kind(self, /) -> str:
        """
        What kind it is: ``ping``, ``pong``, ``meet``, ``fail``, ``publish``, ``auth_request``, ``auth_ack``, ``update``,
        ``manual_failover_start``, ``module`` or ``publish_shard``.
        """
    @property
    def offset(self, /) -> int:
        """
        How far the sender's replication is, in bytes.
        """
    @property
    def replica_of(self, /) -> str | None:
        """
        The sender's primary, if it is a replica.
        """
    @property
    def sender(self, /) -> str:
        """
        The name of the node that sends it.
        """
    @property
    def slots(self, /) -> list[range]:
        """
        The sender's slots; its primary's, if it is a replica.
        """

@final
class BusNode:
    """
    A node of a cluster: see the module for how to drive it. It begins as a master without slots that knows nobody.

    Raises `NodeError` (code ``invalid_config``).
    """
    def __copy__(self, /) -> BusNode:
        """
        A node in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> BusNode: ...
    def __new__(cls, /, config: Config2, now: SupportsIndex) -> BusNode: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def accept(self, /, peer_ip: str, own_ip: str, now: SupportsIndex) -> int:
        """
        Somebody connected to the bus, from `peer_ip`, to `own_ip` of this machine. Says what the connection is called.
        """
    @property
    def cluster_state(self, /) -> Literal["ok", "fail"]:
        """
        Whether it takes the cluster to be working: ``ok`` or ``fail``.
        """
    def command(self, /, argv: Iterable[Any], now: SupportsIndex) -> Any:
        """
        A client sent a command of the family ``CLUSTER``, its name included. Returns the answer, as `quorate.resp.Decoder` gives it: an
        error is a `ReplyError`. It may be sent once the outputs are carried out.
        """
    @property
    def config_epoch(self, /) -> int:
        """
        Its own config epoch.
        """
    def config_epoch_of(self, /, node: str) -> int | None:
        """
        The config epoch that it knows of a node; `None` if it does not know it.
        """
    def connected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        A connection that was asked for stands. Raises `NodeError` (code ``unknown_link``) for one that was closed meanwhile.
        """
    @property
    def current_epoch(self, /) -> int:
        """
        The epoch that it knows of.
        """
    def disconnected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        A connection is gone, or did not come about. Raises `NodeError` (code ``unknown_link``) for one that was closed meanwhile.
        """
    def drain(self, /) -> list[Output2]:
        """
        All that there is to do, in order: one call for a loop of them. After a `Persist` that must be on the disk comes nothing before it
        is answered, so drain until nothing comes.
        """
    def flags(self, /, node: str) -> frozenset[str] | None:
        """
        What it takes a node for, in the words of ``CLUSTER NODES``: ``myself``, ``master``, ``slave``, ``fail?``, ``fail``, ``handshake``,
        ``noaddr``, ``nofailover``. `None` if it does not know it.
        """
    @staticmethod
    def from_state(state: Buffer) -> BusNode:
        """
        Makes a node that goes on where the one that gave `state` was. Raises `ClusterError` (code ``invalid_state``).
        """
    @property
    def id(self, /) -> str:
        """
        The node's name.
        """
    def info_text(self, /) -> str:
        """
        The text of ``CLUSTER INFO``.
        """
    @property
    def is_master(self, /) -> bool:
        """
        Whether it is a master.
        """
    @property
    def known_nodes(self, /) -> list[str]:
        """
        The names of all that are known, itself included, in order.
        """
    @property
    def last_vote_epoch(self, /) -> int:
        """
        The epoch in which it last gave its vote.
        """
    @property
    def master(self, /) -> str | None:
        """
        Its master, if it is a replica that knows it.
        """
    def message(self, /, link: SupportsIndex, message: BusMessage, now: SupportsIndex) -> None:
        """
        A message came over a connection, for those who read the bytes themselves or have none. Raises `NodeError` (code
        ``unknown_link``).
        """
    def nodes_text(self, /) -> str:
        """
        The text of ``CLUSTER NODES``.
        """
    def owner(self, /, slot: int) -> str | None:
        """
        Who serves a slot, as far as it knows.
        """
    def owner_of_key(self, /, key: Buffer | str) -> str | None:
        """
        Who serves the slot of a key, as far as it knows.
        """
    def persisted(self, /, ticket: SupportsIndex) -> None:
        """
        The file of that ticket is on the disk. Raises `NodeError` (code ``unknown_ticket``).
        """
    def poll(self, /) -> Output2 | None:
        """
        The next thing to do, or `None` when there is nothing, or when a `Persist` must be answered first.
        """
    def publish(self, /, channel: Buffer | str, message: Buffer | str, sharded: bool, now: SupportsIndex) -> None:
        """
        Sends a message of ``PUBLISH`` to all nodes, or one of ``SPUBLISH`` to those of the same shard.
        """
    def received(self, /, link: SupportsIndex, data: Buffer, now: SupportsIndex) -> None:
        """
        Bytes came over a connection, in pieces of any size.

        Raises `NodeError` (code ``unknown_link``), and `BusError` for bytes that are no message; what can be read was taken.
        """
    @staticmethod
    def restore(config: Config2, text: str, now: SupportsIndex) -> BusNode:
        """
        Makes a node of its file, the text of the last `Persist`. The name in it holds, whatever the settings say. Raises `NodeError` (codes
        ``invalid_config``, ``invalid_line``).
        """
    def set_human_name(self, /, name: str, now: SupportsIndex) -> None:
        """
        ``cluster-announce-human-nodename``: what other nodes call this one in their logs and files. Raises `NodeError` for what a
        node's file cannot hold.
        """
    def set_keys(self, /, slot: int, keys: SupportsIndex) -> None:
        """
        How many keys there are in a slot. What is no slot has none.
        """
    def set_replication(self, /, offset: SupportsIndex, link: Linked | Unlinked, now: SupportsIndex) -> None:
        """
        How far the replication of this node is, in bytes of its history, and how its connection to the master does: a `Linked` or an
        `Unlinked`. Of a master the latter is of no account.
        """
    @property
    def size(self, /) -> int:
        """
        How many masters have slots, as it was last counted.
        """
    def slot_map(self, /) -> SlotMap:
        """
        How it sees the cluster, as clients would be told.
        """
    def slots_of(self, /, node: str) -> list[range] | None:
        """
        The slots that it takes to be a node's; `None` if it does not know the node.
        """
    def state(self, /) -> bytes:
        """
        All that the node knows, as bytes: outputs that wait to be polled and messages that are not whole yet, too. It is for moving,
        showing and branching a node that runs, within this release and later ones, and what a pickled one is; one that comes back after a
        crash starts with `restore`.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that the node knows, the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads `now`. To be called every 100 ms.
        """

@disjoint_base
class Client:
    """
    A client of etcd, whichever it is: all are driven alike. See the module.

    A session that was given to a lock or a candidate is a part of it: then two objects drive one machine.
    """
    def __copy__(self, /) -> Any:
        """
        One in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Any: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def answer(self, /, id: SupportsIndex, body: Buffer | str | None, *, now: SupportsIndex) -> None:
        """
        The answer to a `Call`: the JSON that etcd's gateway answered with, whatever the HTTP status was; `None` if there is none, because the
        connection failed or time ran out. An answer that came too late is passed over. Raises `RevisionError` (``invalid_message``) for what is
        no answer of the gateway: `None` is to be said then.
        """
    def drain(self, /) -> list[ClientOutput2]:
        """
        All that there is to do, in order: one call for a loop of them.
        """
    @staticmethod
    def from_state(state: Buffer) -> Any:
        """
        Makes one that goes on where the one that gave ``state`` was, of the same class. Raises `RevisionError` (``invalid_state``).
        """
    @property
    def needs_token(self, /) -> bool:
        """
        Whether requests wait for a new token: the last one was refused because its own is not valid any more. Get one from
        ``/v3/auth/authenticate``; they are sent again by themselves.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        When `tick` has something to do next, or `None` while there is nothing.
        """
    def poll(self, /) -> ClientOutput2 | None:
        """
        The next thing to do, or `None` when there is nothing.
        """
    def state(self, /) -> bytes:
        """
        All that it knows, as bytes: for moving, showing and branching it. It is what a pickled one is, and later versions read it.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that it knows, the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads ``now``: milliseconds of any clock that does not go back.
        """
    def watch_lost(self, /, *, now: SupportsIndex) -> None:
        """
        The stream of the watch is lost, or could not be made.
        """
    def watched(self, /, news: WatchResponse | Buffer | str, *, now: SupportsIndex) -> None:
        """
        News of the watch that was asked for last: a line of the gateway's stream, or a `WatchResponse`. Raises `RevisionError`
        (``invalid_message``) for what is none: the watch is lost then.
        """

@final
class Decoder:
    """
    Decodes RESP2 and RESP3, whatever pieces it comes in.

    Both protocols are read at all times. Work is linear in the bytes fed, however they are fed; memory is a small multiple of
    the bytes of the unfinished reply, whatever its headers announce.

    - `limits`: how much one reply may be, a `Limits`. Default: its defaults.
    - `encoding`: a codec that makes strings `str`. Default `None`: strings are `bytes`.
    - `errors`: what to do with bytes that the codec refuses, as in `bytes.decode`. Default ``"strict"``: the poll that would
      return the reply raises `UnicodeDecodeError`; the reply is passed over, and the next poll returns the one after it.
    - `maps`: ``"dict"`` (default: a `dict`, or a `Pairs` where that would lose something) or ``"pairs"`` (always a `Pairs`).
    - `sets`: ``"list"`` (default) or ``"set"`` (a `set`, or a `list` where that would lose something).
    - `reply_error`: what makes the object for an error that the server sent, called with the message as a `str` (in which bytes
      that are not UTF-8 stand as lone surrogates). Default: `ReplyError`. What it raises, the poll raises; the reply is passed
      over then. It must not call the decoder.
    - `attributes`: whether to return an `Attributed` for a value with attributes, and not the value alone. Default false.

    Raises `LookupError` for an unknown encoding or error handler.

    >>> from quorate.resp import Decoder
    >>> decoder = Decoder(encoding="utf-8")
    >>> decoder.feed(b"%1\\r\\n$4\\r\\nname\\r\\n$4\\r\\nKurt\\r\\n+OK\\r\\n")
    >>> decoder.poll_all()
    [{'name': 'Kurt'}, 'OK']
    """
    def __iter__(self, /) -> Decoder:
        """
        The decoder itself: iterating it yields the replies that are complete.
        """
    def __new__(cls, /, *, limits: Limits | None = None, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., reply_error: Callable[[str], object] | None = None, attributes: bool = False) -> Decoder: ...
    def __next__(self, /) -> Any: ...
    def __repr__(self, /) -> str: ...
    @property
    def buffered(self, /) -> int:
        """
        How many bytes were fed and are not yet given out as replies.
        """
    def commit(self, /, n: SupportsIndex) -> None:
        """
        Takes in the first `n` bytes of the buffer that `reserve` lent, and releases it.

        Raises `CommitError` if `n` is more than was lent, and `BufferError` if another view of the buffer is in use; nothing
        is taken in then.
        """
    @property
    def error(self, /) -> ProtocolError | None:
        """
        The `ProtocolError` that every poll raises, or `None` while there is none.
        """
    def feed(self, /, data: Buffer | str) -> None:
        """
        Takes in a copy of `data`: what arrived, in pieces of any size. A `str` counts as its UTF-8.

        After a `ProtocolError` it is dropped, until `reset`. Raises `BufferError` while a buffer from `reserve` is in use.
        """
    def last_tokens(self, /) -> list[Token]:
        """
        The tokens of the replies that the latest poll gave out, one reply after the other: for byte inspectors. Empty once
        something was fed or reserved, and after `reset`.
        """
    @property
    def limits(self, /) -> Limits:
        """
        What the decoder was made with.
        """
    @property
    def needed(self, /) -> int:
        """
        The least number of further bytes that could finish the next token: at least 1, and 0 after an error. Inside a bulk
        string it is known exactly, so that the rest can be read in one go.
        """
    @property
    def offset(self, /) -> int:
        """
        How many bytes were given out as replies since the decoder was made or reset.
        """
    def poll(self, /, *, decode: bool = True) -> Any:
        """
        The next reply or push, or `NEED_MORE`, which is false, when none is complete.

        With ``decode=False`` its strings are `bytes` even if the decoder has an encoding.

        Raises `ProtocolError` where the input stops being RESP or goes past a limit, at every call until `reset`.
        """
    def poll_all(self, /, *, decode: bool = True) -> list[Any]:
        """
        Every reply and push that is complete, in order, in a list that may be empty.

        One call for all that a read brought costs less than one for each. `decode` is as in `poll`.

        Raises as `poll` does, but only when nothing precedes what is wrong; else the next call does.
        """
    def poll_up_to(self, /, max: SupportsIndex, *, decode: bool = True) -> list[Any]:
        """
        As `poll_all`, but at most `max` replies.
        """
    def reserve(self, /, n: SupportsIndex) -> memoryview:
        """
        Lends a writable buffer of `n` bytes or more, so that a socket can be read without a copy in between.

        Nothing counts as input until `commit`, which also releases the buffer. While it is in use, everything else that reads
        or moves input raises `BufferError`; to give it up, `release` it or let go of it.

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
        Forgets all input and any error, as for a new connection. Offsets count from 0 again.

        Raises `BufferError` while a buffer from `reserve` is in use.
        """
    def state_hash(self, /) -> int:
        """
        A hash of all that the decoder knows, the same on every platform and in every language.
        """
    def tokens(self, /) -> list[Token]:
        """
        The finished tokens of the reply that is not complete, as far as the latest poll read it: for byte inspectors.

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
        These bytes: what a protocol begins with that follows this one on a connection.

        >>> from quorate.resp import Decoder
        >>> decoder = Decoder()
        >>> decoder.feed(b"+OK\\r\\nwhat follows")
        >>> decoder.poll(), decoder.unread()
        (b'OK', b'what follows')
        """

@final
class Discovery:
    """
    Finds the primary of a group, and its replicas, through sentinels. See the module for how to drive it.

    Raises `SettingError`.
    """
    def __copy__(self, /) -> Discovery:
        """
        One in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Discovery: ...
    def __new__(cls, /, config: Config) -> Discovery: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def cancel(self, /, request: SupportsIndex, now: SupportsIndex) -> None:
        """
        Nobody waits for that request any more. Raises `SentinelError` (code ``unknown_request``).
        """
    def connected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        The connection stands, and is set up. Raises `UnknownLink` for one that was closed meanwhile.
        """
    def disconnected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        The connection is gone, or did not come about: one of this machine's, or one that was handed out. Raises `UnknownLink` for one
        that was closed meanwhile.
        """
    def drain(self, /) -> list[Output]:
        """
        All that there is to do, in order: one call for a loop of them.
        """
    @staticmethod
    def from_state(state: Buffer) -> Discovery:
        """
        Makes one that goes on where the one that gave `state` was. Raises `SentinelError` (code ``invalid_state``).
        """
    @property
    def handed_out(self, /) -> list[HandedOut]:
        """
        The connections that were handed out and still stand.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        When `tick` has something to do next, or `None` while nothing is under way.
        """
    def poll(self, /) -> Output | None:
        """
        The next thing to do, or `None` when there is nothing.
        """
    @property
    def primary(self, /) -> Address | None:
        """
        The server that said last that it is the primary, if one did. It is no answer to where the primary is.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        These bytes came over the connection, in pieces of any size. Not for those that were handed out.

        Raises `UnknownLink` for a connection that was closed meanwhile, `ProtocolError` for bytes that are no replies, and
        `SentinelError` (code ``unexpected_reply``) for more replies than commands. After the last two, close the connection and say
        `disconnected`.
        """
    def refused(self, /, link: SupportsIndex, error: Buffer | str, now: SupportsIndex) -> bool:
        """
        A command over a connection that was handed out was answered with that error (`ReplyError.raw`). Says whether the connection is
        of no use any more: then it, and all others to that server, are given up with `Invalidate`. Raises `UnknownLink`.
        """
    def reply(self, /, link: SupportsIndex, value: Any, now: SupportsIndex) -> None:
        """
        A whole reply or push came over the connection: as `quorate.resp.Decoder` makes it, where it was decoded already. Raises as
        `received`.
        """
    def request(self, /, preference: str, now: SupportsIndex) -> int:
        """
        Asks for a connection to such a server, and says what the request is called. `Resolved` or `Failed` answers.

        Ask before every connection, also one that replaces a broken one. Raises `SentinelError` (code ``too_many_requests``).
        """
    @property
    def sentinels(self, /) -> list[Address]:
        """
        The sentinels, in the order in which they are asked next.
        """
    def state(self, /) -> bytes:
        """
        All that it knows, as bytes: for moving, showing and branching it, within this release and later ones. It is what a pickled one
        is.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that it knows, the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads `now`: milliseconds of a clock that never goes back.
        """

@final
class Election(Client):
    """
    A candidate for a name, by a lease or a session of its own, as a `Mutex`. It says `Elected`, `Proclaimed`, `Resigned`, `NotLeader` or `Failed`.
    """
    def __new__(cls, /, name: Buffer | str, lease: int | Session2, *, patience_ms: SupportsIndex = 30000) -> Election:
        """
        As `Mutex`.
        """
    def campaign(self, /, value: Buffer | str) -> None:
        """
        Becomes a candidate with a value, and waits until it is elected.
        """
    def guard(self, /) -> Compare:
        """
        A condition for transactions: they do nothing if it does not lead any more.
        """
    @property
    def is_leader(self, /) -> bool:
        """
        Whether it leads, as far as is known.
        """
    @property
    def leader_key(self, /) -> LeaderKey:
        """
        The key by which it leads, or will.
        """
    def proclaim(self, /, value: Buffer | str) -> None:
        """
        Puts another value in place of the leader's.
        """
    def resign(self, /) -> None:
        """
        Stops to lead, or to be a candidate.
        """
    @staticmethod
    def resume(leader: LeaderKey) -> Election:
        """
        Goes on as the leader that `leader_key` named: for a program that was started anew.
        """
    def session_ended(self, /) -> None:
        """
        The session has ended, or must be thought to have: it leads no more.
        """

@final
class Encoder:
    """
    Writes replies, value by value, in RESP3 or as a server writes them for a client that speaks RESP2.

    What it writes is always well formed: a call that would make it otherwise raises `EncodeError` and writes nothing. After the
    header of an aggregate the next values are its elements. In RESP2 maps become flat arrays, sets and pushes arrays, doubles,
    big numbers and verbatim strings bulk strings, booleans 1 and 0; attributes are left out.

    - `protocol`: 3 (default) or 2. Raises `ValueError` for any other.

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
        The header of an array: the next `count` values are its elements.
        """
    def attributes(self, /, pairs: SupportsIndex) -> None:
        """
        The header of attributes: the next ``2 * pairs`` values are their keys and values in turn, and the value after those is
        the one that they decorate.
        """
    def big_number(self, /, value: Buffer | str | int) -> None:
        """
        An integer of any size, as an `int` or as its decimal digits.
        """
    def boolean(self, /, value: bool) -> None:
        """
        True or false.
        """
    def bulk_error(self, /, message: Buffer | str) -> None:
        """
        An error of any bytes. In RESP2 line breaks become spaces.
        """
    def bulk_string(self, /, data: Buffer | str) -> None:
        """
        Any bytes.
        """
    def chunk(self, /, data: Buffer | str) -> None:
        """
        A piece of a streamed string.
        """
    def clear(self, /) -> None:
        """
        Drops everything that was written, finished or not.
        """
    def double(self, /, value: SupportsFloat | SupportsIndex) -> None:
        """
        A double, in the shortest text that reads back the same.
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
        An integer of 64 bits. Raises `OverflowError` for a larger one: see `big_number`.
        """
    @property
    def is_complete(self, /) -> bool:
        """
        Whether every value that was begun is finished.
        """
    def map(self, /, pairs: SupportsIndex) -> None:
        """
        The header of a map: the next ``2 * pairs`` values are its keys and values in turn.
        """
    def null(self, /) -> None:
        """
        Nothing: ``_``; in RESP2 the null of a string, ``$-1``.
        """
    def null_array(self, /) -> None:
        """
        Nothing in the place of an array: ``_``; in RESP2 ``*-1``.
        """
    @property
    def protocol(self, /) -> int:
        """
        Which protocol is written, 2 or 3. It may be set between values, as a server does after ``HELLO``; inside one that raises `EncodeError`.
        """
    @protocol.setter
    def protocol(self, /, protocol: SupportsIndex) -> None: ...
    def push(self, /, count: SupportsIndex) -> None:
        """
        The header of a push: the next `count` values are its elements, the first of which names its kind.
        """
    def set(self, /, count: SupportsIndex) -> None:
        """
        The header of a set: the next `count` values are its elements.
        """
    def simple_error(self, /, message: Buffer | str) -> None:
        """
        An error without line breaks. By convention its first word is a code in capitals, such as ``ERR``.
        """
    def simple_string(self, /, text: Buffer | str) -> None:
        """
        A short text without line breaks, such as ``OK``.
        """
    def stream_array(self, /) -> None:
        """
        Begins an array whose length is not known: values follow, then `end`. RESP3 only.
        """
    def stream_map(self, /) -> None:
        """
        Begins a map whose length is not known: keys and values follow in turn, then `end`. RESP3 only.
        """
    def stream_set(self, /) -> None:
        """
        Begins a set whose length is not known: values follow, then `end`. RESP3 only.
        """
    def stream_string(self, /) -> None:
        """
        Begins a string whose length is not known: `chunk` follows, any number of times, then `end_string`. RESP3 only.
        """
    def take(self, /) -> bytes:
        """
        Takes out the bytes of the values that are complete. What was begun stays, and can be finished.
        """
    def value(self, /, value: Any) -> None:
        """
        A whole Python value, as `encode` takes it. If it is refused, none of it is written.
        """
    def verbatim(self, /, format: str, text: Buffer | str) -> None:
        """
        A text and the three characters that say what it is, such as ``txt`` or ``mkd``.
        """

@final
class Entry:
    """
    One place in the log.

    - `term`: the term of the leader that made it.
    - `index`: its place, from 1 on.
    - `kind`: what it holds, an `EntryKind`. Default `EntryKind.NORMAL`, a command.
    - `data`: the command or the encoded change. Default empty.
    - `context`: whatever goes with it. raft-rs has it, and hands it out with the entry; etcd's members pass over it. Default empty.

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
        The change of membership that the entry holds; `None` if it is a command. Raises `WireError` if it is not one.

        >>> from quorate.raft import ConfChange, Entry
        >>> Entry(1, 2, "conf_change_v2", ConfChange().add_node(4).encode()).conf_change().changes[0].node_id
        4
        """
    @property
    def context(self, /) -> bytes:
        """
        Whatever its proposer gave it beside the command.
        """
    @property
    def data(self, /) -> bytes:
        """
        The command, or the encoded change of membership. Empty when a leader begins its term.
        """
    @staticmethod
    def decode(data: Buffer, dialect: str = ...) -> Entry:
        """
        Reads what `encode` wrote, or what a member of that `Dialect` stored. Raises `WireError`.
        """
    def encode(self, /, dialect: str = ...) -> bytes:
        """
        Its bytes, as they may be stored. Only who shares the storage with members of another `Dialect` needs to name one.
        """
    @property
    def index(self, /) -> int:
        """
        Its place in the log, from 1 on.
        """
    @property
    def kind(self, /) -> EntryKind:
        """
        What it holds.
        """
    @property
    def term(self, /) -> int:
        """
        The term of the leader that made it.
        """

@final
class Fence:
    """
    What a resource that a lock protects has to do, if it is not etcd itself: remember the greatest token, and refuse lesser ones.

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
        Lets a holder in, and keeps out all who held the lock before it. Raises `StaleToken`.
        """
    @property
    def greatest(self, /) -> int:
        """
        The greatest token so far. Keep it with what is protected; after a restart, `admit` it to a new fence.
        """

@final
class Gateway:
    """
    A server of etcd's JSON gateway without its sockets. Say `accept` for each connection of a client, hand over what is read, `tick` at
    `next_tick_ms`, and do what `drain` says.
    """
    def accept(self, /) -> int:
        """
        A client has connected. Says what the connection is called.
        """
    def closed(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        A connection is gone, or did not come about.
        """
    def connected(self, /, link: SupportsIndex) -> None:
        """
        A connection to a member stands.
        """
    def drain(self, /) -> list[GatewayOutput]:
        """
        All that is to be done, in order.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        When `tick` has something to do.
        """
    @staticmethod
    def of_proxy(members: SupportsIndex, *, timeout_ms: SupportsIndex = 5000, cache_ms: SupportsIndex = 1000) -> Gateway:
        """
        Answers by asking so many members, each of which may take `timeout_ms`. Serializable reads are cached for `cache_ms`.
        """
    @staticmethod
    def of_store(store: Store, url: str) -> Gateway:
        """
        Answers from a copy of a store, as a cluster of one member that clients find at `url`.
        """
    def received(self, /, link: SupportsIndex, data: Buffer, now: SupportsIndex) -> None:
        """
        Bytes came, in whatever pieces.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads `now`: milliseconds of any clock that does not go back.
        """

@final
class Ledger:
    """
    Says of every acknowledged write whether it is replicated, at risk or lost.

    It stands outside of the servers, and is told what clients were promised (`acknowledged`) and where each server's data is (`at`,
    `changed`, `gone`). A server has a write if its own history is the write's, or grew out of it behind the write. Times are of one
    clock, the teller's.

    >>> from quorate.replication import History, Ledger
    >>> old, new = "a" * 40, "b" * 40
    >>> ledger = Ledger()
    >>> ledger.at(1, History(old, 100), now_ms=0)
    >>> ledger.at(2, History(old, 100), now_ms=0)
    >>> ledger.acknowledged(7, server=1, id=old, offset=142, now_ms=10)    # 42 bytes that the replica does not have yet
    >>> ledger.status(7)
    AtRisk(risk='one_copy')
    >>> ledger.at(2, History(old, 100).fork(new), now_ms=3000)             # it is promoted without them
    >>> ledger.status(7)
    AtRisk(risk='forked')
    >>> ledger.gone(1, now_ms=13000)                                       # and the old primary throws its data away
    >>> ledger.status(7)
    Lost(at_ms=13000)
    """
    def __copy__(self, /) -> Ledger:
        """
        A ledger in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Ledger: ...
    def __new__(cls, /) -> Ledger: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def acknowledged(self, /, write: SupportsIndex, *, server: SupportsIndex, id: str, offset: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        A client was told that its write is done: by `server`, in the history `id`, at `offset`, which is what `Server.write` answered.

        Raises `ReplicationError` (codes ``duplicate_write``, ``invalid_replication_id``).
        """
    def at(self, /, server: SupportsIndex, history: History, now_ms: SupportsIndex) -> None:
        """
        A server's data is the result of that history now. What it had and has no more may be lost.
        """
    def changed(self, /, server: SupportsIndex, history: History, cause: str, now_ms: SupportsIndex) -> None:
        """
        A server's history has another name, for that reason: what `HistoryChanged` says.
        """
    def copies(self, /, id: str, offset: SupportsIndex) -> int:
        """
        How many servers have what is at that offset of that history. Raises `ReplicationError` (code ``invalid_replication_id``).
        """
    def counts(self, /) -> Counts:
        """
        How many writes stand how. Linear in the writes, times the servers.
        """
    @staticmethod
    def from_state(state: Buffer) -> Ledger:
        """
        Makes a ledger that goes on where the one that gave `state` was. Raises `ReplicationError` (code ``invalid_state``).
        """
    def gone(self, /, server: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        A server's data is gone: it started again without any, or threw it away for its primary's (`LoadSnapshot`). One that is down
        and comes back with its data is not gone.
        """
    def losses(self, /) -> list[Loss]:
        """
        What was lost, in the order in which it was.
        """
    def lost(self, /) -> list[int]:
        """
        The writes that are lost, by history, in the order of their offsets.
        """
    def state(self, /) -> bytes:
        """
        All that the ledger knows, as bytes, within this release and later ones. It is what a pickled one is.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that the ledger knows, the same on every platform and in every language.
        """
    def status(self, /, write: SupportsIndex) -> WriteStatus | None:
        """
        How a write stands, or `None` if it was never told of.
        """

@final
class Members:
    """
    Who is a member, and how a quorum of them agrees. A value: a change makes a new one.

    A `Node` has its own; this is for those who want to know what would become of a change, or how a vote would end.

    - `conf_state`: the members. Default nobody.

    Raises `MembershipError` if nobody among them votes.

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
        As etcd prints it.
        """
    def changed(self, /, change: ConfChange) -> Members:
        """
        Who is a member after that change, or in the midst of it. Raises `MembershipError` where it cannot be.
        """
    def committed(self, /, matched: Mapping[int, SupportsIndex]) -> int:
        """
        The largest index that a quorum has, where `matched` says which each voter has; who is not in it has none.

        Where nobody votes it is 2**64 - 1.
        """
    @property
    def conf_state(self, /) -> ConfState:
        """
        The members, as snapshots have them.
        """
    def group_committed(self, /, matched: Mapping[int, SupportsIndex], groups: Mapping[int, SupportsIndex]) -> tuple[int, bool]:
        """
        As `committed`, but an index counts only once voters of two `groups` have it (see `Config.group_commit`); 0 and who is not
        in it belong to none. Says also whether there were two.
        """
    @property
    def is_joint(self, /) -> bool:
        """
        Whether the configuration is joint: both halves of it must agree.
        """
    def is_voter(self, /, id: SupportsIndex) -> bool:
        """
        Whether `id` votes in either half.
        """
    def vote_result(self, /, votes: Mapping[int, bool]) -> VoteResult:
        """
        How a vote stands, where `votes` says who granted it and who refused; who is not in it did not vote yet.
        """
    @property
    def voters(self, /) -> list[int]:
        """
        Everyone who votes in either half, in order.
        """

@final
class Message:
    """
    A message from a member to another. Fields that a kind does not use are 0, false or empty.

    All but the kind are given by name; `to` and `from_` are ids.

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
        How far the sender knows the log to be committed.
        """
    @property
    def commit_term(self, /) -> int:
        """
        The term of the entry at `commit`. Only raft-rs sends it, with votes.
        """
    @property
    def context(self, /) -> bytes:
        """
        Whatever the sender wants back: a read's token, or why a vote is asked for.
        """
    @staticmethod
    def decode(data: Buffer, dialect: str = ...) -> Message:
        """
        Reads a message that a member of that `Dialect` wrote. Raises `WireError`.
        """
    def encode(self, /, dialect: str = ...) -> bytes:
        """
        Its bytes on the wire, as members of that `Dialect` read them. Fields that only the other has are left out, and so are
        `responses`, which stay in the process.
        """
    @property
    def entries(self, /) -> list[Entry]:
        """
        The entries that follow `index`, in a new list.
        """
    @property
    def from_(self, /) -> int:
        """
        Who it is from. The name ends in ``_`` because ``from`` is a keyword.
        """
    @property
    def index(self, /) -> int:
        """
        The entry before `entries`, or the one that is acknowledged, rejected or asked about.
        """
    @property
    def kind(self, /) -> MessageKind:
        """
        What it says.
        """
    @property
    def log_term(self, /) -> int:
        """
        The term of the entry at `index`; in a rejection that of the entry at `reject_hint`.
        """
    @property
    def priority(self, /) -> int:
        """
        How much the sender should rather lead than others. Only raft-rs sends it.
        """
    @property
    def reject(self, /) -> bool:
        """
        Whether the sender refuses.
        """
    @property
    def reject_hint(self, /) -> int:
        """
        How far the sender's log may match.
        """
    @property
    def request_snapshot(self, /) -> int:
        """
        From where the sender wants a snapshot, 0 if it wants none. Only raft-rs sends it.
        """
    @property
    def responses(self, /) -> list[Message]:
        """
        What to send, or to tell the node, once this is done. Only in messages to `APPEND_THREAD` and `APPLY_THREAD`.
        """
    @property
    def snapshot(self, /) -> Snapshot | None:
        """
        The snapshot, if there is one. Each access copies its data.
        """
    @property
    def term(self, /) -> int:
        """
        The sender's term; 0 in local messages and in forwarded proposals and reads.
        """
    @property
    def to(self, /) -> int:
        """
        Who it is for.
        """
    @property
    def vote(self, /) -> int:
        """
        The vote to make durable. Only in messages of kind ``storage_append``, which a `ReadyNode` with asynchronous storage sends.
        """

@final
class Mutex(Client):
    """
    A lock over a name, held by a lease. It says `Held`, `Released` or `Failed`.

    Give it a `Session`, and that is a part of the lock: it is begun and ended with it, kept alive by the same loop, and when it ends the lock says
    so. Several locks can share a lease by its number, as soon as the session has said `Started`; tell them when it ends (`session_ended`).

    ``patience_ms`` is after how long without news it looks whether it is its turn: its watch may be dead.

    >>> from quorate.revision import Store
    >>> from quorate.revision.client import Call, Held, Mutex, Session
    >>> store = Store()                                                    # here in place of etcd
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
        Raises `RevisionError` (``no_lease``) for lease 0, which a session has that has not started.
        """
    def guard(self, /) -> Compare:
        """
        A condition for transactions: they do nothing if the lock is not held any more.
        """
    @property
    def is_held(self, /) -> bool:
        """
        Whether the lock is held, as far as is known.
        """
    @property
    def key(self, /) -> bytes:
        """
        The key that stands for this holder; empty as long as there is no lease.
        """
    def lock(self, /) -> None:
        """
        Takes the lock, and waits for it if somebody has it. Who has it already by the same lease has it again.
        """
    def session_ended(self, /) -> None:
        """
        The session has ended, or must be thought to have: the lock is lost.
        """
    def try_lock(self, /) -> None:
        """
        Takes the lock if nobody has it; else says `Failed` (code ``locked``).
        """
    def unlock(self, /) -> None:
        """
        Gives the lock back, or stops to wait for it. It is not held from now on; `Released` says that others can have it.
        """

@final
class Namespace:
    """
    The keys under a prefix, as if they were all keys. It rewrites the gateway's JSON, so it fits between any client and etcd or `Store.serve`.
    """
    def __new__(cls, /, prefix: Buffer | str) -> Namespace: ...
    def request(self, /, path: str, body: Buffer | str) -> str:
        """
        What is sent to `path` in place of `body`. Raises `RevisionError` (code ``invalid_message``), also for a path that is not about keys,
        leases or watches.
        """
    def response(self, /, path: str, body: Buffer | str) -> str:
        """
        An answer from `path`, or a line of ``/v3/watch``, without the prefix.
        """

@final
class Node:
    """
    A member of a Raft group. See the module for how to drive it.

    - `config`: its settings.
    - `stored`: what it finds. `Stored.group` for the first members of a new group, and what was persisted for one that starts
      again; see `Stored` for one that is added later.
    - `group_id`: from 1 to 9,000,000, the same for every member at every start. The disks and messages of other groups are refused.

    Raises `ConfigError`, `StoredError` or `MembershipError`. Every method that tells it something raises `Corrupt` once something
    came in that contradicts what is committed.

    >>> from quorate.raft import Config, Node, Stored
    >>> node = Node(Config(id=1, seed=42), Stored.group([1, 2, 3]))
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
        A node in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Node: ...
    def __new__(cls, /, config: Config3, stored: Stored, *, group_id: SupportsIndex | None = None) -> Node: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def applied(self, /, index: SupportsIndex) -> None:
        """
        The state machine has applied everything up to `index`. Raises `NotApplying` or `ConfChangeSkipped`.
        """
    def apply_conf_change(self, /, change: ConfChange) -> ConfState:
        """
        Applies a change of membership that was handed out to be applied, and says who is a member then. Raises `MembershipError`.
        """
    def assign_commit_groups(self, /, groups: Mapping[int, SupportsIndex]) -> None:
        """
        Puts members into groups, each id with its group, for `Config.group_commit`. Ids of no member are passed over.
        """
    def campaign(self, /) -> None:
        """
        Stands for election now.
        """
    def compact(self, /, index: SupportsIndex) -> None:
        """
        Drops the entries up to `index` from the window. They must be applied and durable. Raises `NotCompactable`.
        """
    @property
    def conf_state(self, /) -> ConfState:
        """
        Who is a member.
        """
    def drain(self, /) -> list[Output3]:
        """
        All that there is to do, in order: one call for a loop of them.
        """
    def entries(self, /, low: SupportsIndex, high: SupportsIndex) -> list[Entry]:
        """
        The entries from `low` to before `high`, as far as the window has them.
        """
    def entries_fetched(self, /, to: SupportsIndex, entries: Iterable[Entry]) -> None:
        """
        The entries that a `Fetch` asked for: the one at `previous` first, and as many as there are behind it. None at all says
        that they are gone. Raises `InvalidMessage` if they do not follow one another.
        """
    def forget_leader(self, /) -> None:
        """
        Forgets who leads, so that the node may vote for another at once.
        """
    @staticmethod
    def from_state(state: Buffer) -> Node:
        """
        Makes a node that goes on where the one that gave `state` was.

        Any bytes are safe to give, but who can write what has the right hash decides what the node believes. Raises `StateError`.
        """
    @property
    def hard_state(self, /) -> HardState:
        """
        The term, the vote and how far the log is committed, durable or not.
        """
    @property
    def id(self, /) -> int:
        """
        What the node is called.
        """
    @property
    def last(self, /) -> EntryId:
        """
        The last entry of the log.
        """
    @property
    def lead(self, /) -> int:
        """
        Who leads, as far as the node knows, or `NONE`.
        """
    def persisted(self, /, ticket: SupportsIndex) -> None:
        """
        What the ticket stands for is durable, and so is everything before it. Raises `UnknownTicket`.
        """
    def poll(self, /) -> Output3 | None:
        """
        The next thing to do, or `None` when there is nothing.
        """
    def propose(self, /, data: Buffer | str) -> ProposalResult:
        """
        Proposes a command. Raises `ProposalDropped`.
        """
    def propose_batch(self, /, commands: Iterable[Buffer | str]) -> ProposalResult:
        """
        Proposes commands that follow one another: all of them or none. The answer names the last. Raises `ProposalDropped`.
        """
    def propose_conf_change(self, /, change: ConfChange) -> ProposalResult:
        """
        Proposes a change of membership. An empty one leaves a joint configuration. If it is forwarded, it has succeeded only when
        it is applied. Raises `ProposalDropped`, also on a leader that cannot make it now, or `MembershipError`.
        """
    def propose_entries(self, /, entries: Iterable[Entry]) -> ProposalResult:
        """
        Proposes entries that follow one another, all of them or none: commands and encoded changes of membership, with or
        without a context. Their terms and indices are of no account. The answer names the last. Raises `ProposalDropped`.

        >>> from quorate.raft import Config, Entry, Node, Stored
        >>> node = Node(Config(id=1, seed=42), Stored.group([1]))
        >>> node.campaign()
        >>> node.persisted(node.drain()[-1].ticket)
        >>> node.propose_entries([Entry(0, 0, data=b"x = 1", context=b"urgent")])
        Proposed(index=3, term=2)
        """
    def read_index(self, /, context: Buffer | str) -> None:
        """
        Starts a linearizable read. It ends with one `ReadReady` or `ReadLost` that has `context`.

        No two reads of a node may have the same context, in whichever of its lives: the answer to an earlier one, perhaps from
        before a restart, would be taken for that to a later. A counter behind something that each start draws anew will do.
        Raises `ReadDropped`.
        """
    def report_snapshot(self, /, peer: SupportsIndex, *, ok: bool) -> None:
        """
        The snapshot for `peer` was sent, or could not be. Without this report, it is sent again after ten election timeouts.
        """
    def report_unreachable(self, /, peer: SupportsIndex) -> None:
        """
        The last message to `peer` did not arrive.
        """
    def request_snapshot(self, /) -> None:
        """
        Asks the leader for a snapshot, because this node's own state is of no use. Of raft-rs.

        Raises `ProposalDropped` while no leader is known, or a snapshot is under way.
        """
    @property
    def role(self, /) -> Role:
        """
        What the node is.
        """
    def set_election_timeout(self, /, ticks: SupportsIndex) -> None:
        """
        Sets the number of ticks without a leader after which the node stands for election, until it is drawn anew: for tests
        and lessons in which it matters who is first.
        """
    def snapshot_taken(self, /, snapshot: Snapshot) -> None:
        """
        The application took a snapshot of everything up to some applied index. Members that are too far behind are sent it.

        Its term is `term_at` its index, and its members are those as of that index. Raises `UselessSnapshot`.
        """
    def state(self, /) -> bytes:
        """
        All that the node knows, as bytes: outputs that wait to be polled and tickets that are open, too.

        What `from_state` makes of them goes on as this node does, in any language and on any platform of this version of the
        package. It is for moving, showing and branching a node that runs, and what a pickled node is; a node that comes back
        after a crash starts from `Stored`, for what was promised to others is there.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that the node knows, the same on every platform and in every language.
        """
    def status(self, /) -> Status:
        """
        What the node knows and believes.
        """
    def step(self, /, message: Message) -> None:
        """
        A message came from another member.

        Only `Corrupt` is about this node, which must be stopped then. All else that is raised is about the message, which is
        refused, and a driver goes on:

        - `UnknownPeer`: an answer of somebody who was removed. It happens, and means nothing.
        - `ProposalDropped`, `ReadDropped`: of a proposal or a read that was forwarded here. It happens while leadership
          changes, and whoever asked asks again.
        - `LocalMessage`, `InvalidMessage`, `MembershipError`: no member sends such a message, which is worth a line in a log.
        """
    def step_many(self, /, messages: Iterable[Message]) -> None:
        """
        Messages came from other members. All are taken in, whatever is wrong with some; then the first error is raised, as by
        `step`.
        """
    @property
    def term(self, /) -> int:
        """
        The latest term that the node has seen.
        """
    def term_at(self, /, index: SupportsIndex) -> int | None:
        """
        The term of the entry at `index`, or `None` where it is not known.
        """
    def tick(self, /) -> None:
        """
        One tick of the clock.
        """
    def transfer_leader(self, /, to: SupportsIndex) -> None:
        """
        Hands leadership over to `to`. Asked of a follower, it asks the leader.
        """

@final
class Observer(Client):
    """
    Somebody who wants to know who leads, without being a candidate. It says `Leader`.
    """
    def __new__(cls, /, name: Buffer | str) -> Observer: ...

@final
class Part:
    """
    What one node gets of a command.
    """
    __match_args__: Final[tuple[Literal["node"], Literal["slot"], Literal["arguments"], Literal["keys"]]]
    def __repr__(self, /) -> str: ...
    @property
    def arguments(self, /) -> list[int]:
        """
        Which arguments, by their places in the whole command, in order; its name is the first.
        """
    def argv(self, /, argv: "list[Any] | tuple[Any, ...]") -> "list[Any]":
        """
        The arguments themselves, of the command that was planned.

        Raises `IndexError` if `argv` is shorter than that was.
        """
    @property
    def keys(self, /) -> list[int]:
        """
        Which of the command's keys these are, counted from 0.
        """
    @property
    def node(self, /) -> ClusterNode:
        """
        Which node.
        """
    @property
    def slot(self, /) -> int | None:
        """
        The slot of its keys; `None` if it has none.
        """

@final
class Plan:
    """
    Where a command goes. `plan` makes it.
    """
    def __repr__(self, /) -> str: ...
    @property
    def command(self, /) -> CommandInfo:
        """
        The command.
        """
    def commands(self, /, argv: Iterable[Any]) -> list[tuple[ClusterNode, list[list[Any]]]]:
        """
        Each node with the commands that it gets, of the command that was planned: what `quorate.resp.encode_pipeline` takes. One call for
        all parts, in their order.

        Raises `IndexError` if `argv` is shorter than that was.
        """
    @property
    def keys(self, /) -> int:
        """
        How many keys the command has.
        """
    @property
    def parts(self, /) -> tuple[Part, ...]:
        """
        Who gets what. Parts for one node stand together, so that they leave in one write.
        """
    @property
    def response_policy(self, /) -> str:
        """
        What becomes of the replies: see `CommandInfo.response_policy`.
        """
    @property
    def scope(self, /) -> Literal["any_node", "slot", "slots", "all_shards", "all_nodes"]:
        """
        What it is about: keys of one slot (``slot``), of several (``slots``), no keys, so that any node will do (``any_node``), or all
        primaries (``all_shards``) or nodes (``all_nodes``).
        """

@final
class Prefix:
    """
    A command whose first arguments are always the same, with their bytes made ahead: `Prefix("SET", more=2).encode(key, value)`.

    `more` is how many arguments `encode` is going to be given, 0 by default.
    Raises `TypeError` as `encode_command` does.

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
        The bytes of the command with these last arguments.

        Raises `PrefixError` if they are not as many as `more` says, and `TypeError` as `encode_command` does.
        """
    @property
    def fixed(self, /) -> tuple[bytes, ...]:
        """
        The arguments that are always the same.
        """
    @property
    def more(self, /) -> int:
        """
        How many arguments `encode` takes.
        """

@final
class ReadRouter:
    """
    Chooses nodes for reads, by one policy. It is a plain value: the same seed and questions give the same choices.

    - `policy`: a `ReadPolicy`, or its word.
    - `seed`: what is random.
    - `zone`: the availability zone of the client, for the policies that look at it.
    """
    def __new__(cls, /, policy: "str | None" = None, seed: SupportsIndex = 0, zone: str | None = None) -> ReadRouter: ...
    def choose(self, /, map: SlotMap, slot: int) -> ClusterNode | None:
        """
        The node that the next read of a slot goes to. Nodes that failed or load their data are passed over as long as there is another;
        `None` if the slot has no node that can be reached.
        """
    def measured(self, /, node: str, microseconds: SupportsIndex) -> None:
        """
        Takes in how long a node took to answer, in microseconds, by its name. What is kept is a moving average in which the latest counts
        for an eighth.
        """

@disjoint_base
class Reader:
    """
    Reads replies as hiredis-py does.

    `protocolError` and `replyError` are called with a message: what the first makes is raised where the input stops being RESP, what the second makes
    stands for an error of the server's. With `encoding` strings are `str`, and `errors` is as in `bytes.decode`. `notEnoughData` is what `gets` returns
    while no reply is complete. With ``convertSetsToLists=False`` a set is a `set`, as with libvalkey-py.
    """
    def __init__(self, /, protocolError: Any | None = None, replyError: Any | None = None, encoding: str | None = None, errors: str | None = None, notEnoughData: Any = ..., *, convertSetsToLists: bool = True) -> None: ...
    def __new__(cls, /, *_args: "Any", **_kwargs: "Any") -> Reader:
        """
        What it is made with is told to `__init__`, so that subclasses may take arguments of their own.
        """
    def feed(self, /, buf: Buffer | str, off: SupportsIndex = 0, len: SupportsIndex = ...) -> None:
        """
        Takes in `len` bytes of `buf` from `off` on, by default all that is left.
        """
    def getmaxbuf(self, /) -> int:
        """
        What `setmaxbuf` was told. Memory for large replies is given back by itself.
        """
    def gets(self, /, shouldDecode: bool = True) -> Any:
        """
        The next reply, or what `notEnoughData` was. With ``gets(False)`` its strings are `bytes`.
        """
    def has_data(self, /) -> bool:
        """
        Whether something was fed that is in no reply yet.
        """
    def len(self, /) -> int:
        """
        How many bytes were fed that are in no reply yet.
        """
    def set_encoding(self, /, encoding: str | None = None, errors: str | None = None) -> None:
        """
        Strings are made so from now on.
        """
    def setmaxbuf(self, /, maxbuf: SupportsIndex | None) -> None:
        """
        Takes what hiredis takes: a number, or `None` for its default.
        """

@final
class ReadyNode:
    """
    A member of a Raft group as users of etcd's ``RawNode`` drive it: take a `Ready`, do what it says, advance.

    `Node` is the safer way: it holds back by itself what must not leave before a write is durable. This one is for those who port
    code, and for comparing with etcd message by message.

    - `config`, `stored`: as for a `Node`.
    - `async_storage`: writes and applications are messages to `APPEND_THREAD` and `APPLY_THREAD`, whose `Message.responses` are
      sent, or told to the node with `step`, when they are done. Default false: they are done when `advance` is called.

    Raises `ConfigError`, `StoredError` or `MembershipError`. Every method that tells it something raises `Corrupt` once something
    came in that contradicts what is committed.

    >>> from quorate.raft import Config, ReadyNode, Stored
    >>> node = ReadyNode(Config(id=1, seed=42), Stored.group([1]))
    >>> node.campaign()
    >>> node.propose(b"x = 1")
    Traceback (most recent call last):
    quorate.raft.ProposalDropped: ...
    >>> def work():
    ...     while node.has_ready:
    ...         ready = node.ready()
    ...         # 1. Write ready.hard_state, ready.entries and ready.snapshot. 2. Send ready.messages. 3. Apply:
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
        A node in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> ReadyNode: ...
    def __new__(cls, /, config: Config3, stored: Stored, *, async_storage: bool = False) -> ReadyNode: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def advance(self, /) -> None:
        """
        The last `Ready` is done with: written, sent and applied. Not for asynchronous storage.
        """
    def apply_conf_change(self, /, change: ConfChange) -> ConfState:
        """
        Applies a change of membership that was handed out to be applied, and says who is a member then. Raises `MembershipError`.
        """
    def campaign(self, /) -> None:
        """
        Stands for election now.
        """
    def compact(self, /, index: SupportsIndex) -> None:
        """
        Drops the entries up to `index` from the window. They must be applied and durable. Raises `NotCompactable`.
        """
    def forget_leader(self, /) -> None:
        """
        Forgets who leads, so that the node may vote for another at once.
        """
    @staticmethod
    def from_state(state: Buffer) -> ReadyNode:
        """
        Makes a node that goes on where the one that gave `state` was. Raises `StateError`.
        """
    @property
    def has_ready(self, /) -> bool:
        """
        Whether `ready` would have anything in it.
        """
    def propose(self, /, data: Buffer | str) -> None:
        """
        Proposes a command. Raises `ProposalDropped`.
        """
    def propose_conf_change(self, /, change: ConfChange) -> None:
        """
        Proposes a change of membership. Raises `ProposalDropped`.
        """
    def propose_entries(self, /, entries: Iterable[Entry]) -> None:
        """
        Proposes entries that are encoded already: changes of membership of either version, or commands, with or without a context.
        Their terms and indices are of no account. Raises `ProposalDropped`.
        """
    def read_index(self, /, context: Buffer | str) -> None:
        """
        Asks for an index from which a read is linearizable. The answer comes in `Ready.read_states`. No two reads of a node may
        have the same context: see `Node.read_index`. Raises `ReadDropped`.
        """
    def ready(self, /) -> Ready:
        """
        Takes out all that there is to do.
        """
    def report_snapshot(self, /, peer: SupportsIndex, *, ok: bool) -> None:
        """
        The snapshot for `peer` was sent, or could not be. Without this report, it is sent again after ten election timeouts.
        """
    def report_unreachable(self, /, peer: SupportsIndex) -> None:
        """
        The last message to `peer` did not arrive.
        """
    def set_election_timeout(self, /, ticks: SupportsIndex) -> None:
        """
        Sets the number of ticks without a leader after which the node stands for election, until it is drawn anew.
        """
    def snapshot_taken(self, /, snapshot: Snapshot) -> None:
        """
        The application took a snapshot of everything up to some applied index. Members that are too far behind are sent it.

        Raises `UselessSnapshot`.
        """
    def state(self, /) -> bytes:
        """
        All that the node knows, as `Node.state` says.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that the node knows, the same on every platform and in every language.
        """
    def status(self, /) -> Status:
        """
        What the node knows and believes.
        """
    def step(self, /, message: Message) -> None:
        """
        A message came from another member, or from one of the two threads.

        Only `Corrupt` is about this node. `Node.step` says what else is raised.
        """
    def tick(self, /) -> None:
        """
        One tick of the clock.
        """
    def traces(self, /) -> list[Trace]:
        """
        What happened since the last call, and why. Empty unless `Config.trace` is set.
        """
    def transfer_leader(self, /, to: SupportsIndex) -> None:
        """
        Hands leadership over to `to`. Asked of a follower, it asks the leader.
        """

@final
class RedisClient:
    """
    A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster.

    1. Give it commands (`submit`); 2. do what `drain` says: connect, write, close; 3. tell it what connections do (`connected`, `received`, `closed`).
    Call `tick` at `next_tick_ms`. Times are milliseconds of any clock that does not go back. `quorate.aio` does all this.

    - `url`: ``redis://user:password@host:port/database``, ``redis-sentinel://host,host?master=name`` or ``redis-cluster://host,host``; with ``rediss`` it is
      TLS. More options stand behind the ``?``: ``client_name``, ``timeout_ms``, ``connect_timeout_ms``, ``cache_mb``, ``sentinel_username``,
      ``sentinel_password``, ``reads`` (``primary``, ``replica``, ``any`` or ``zone:NAME``). Raises `ClientError` (code ``invalid_url``).
      The manual lists the others.
    - `tls`: whether connections are encrypted even if the URL's scheme does not say so.
    - `encoding`, `errors`, `maps`, `sets`, `attributes`: what replies are given out as, as in `quorate.resp.Decoder`.

    >>> from quorate.client import Client, Connect, Done, Send
    >>> client = Client("redis://10.0.0.1", encoding="utf-8")
    >>> client.submit(["GET", "greeting"], now=0)                                     # 1
    1
    >>> client.drain()                                                                # 2
    [Connect(link=1, address=Address(host='10.0.0.1', port=6379), tls=False)]
    >>> client.connected(1, now=1)                                                    # 3
    >>> client.drain()[0].data[:20]
    b'*2\\r\\n$5\\r\\nHELLO\\r\\n$1\\r\\n3'
    >>> client.received(1, b"%1\\r\\n+proto\\r\\n:3\\r\\n+OK\\r\\n+OK\\r\\n", now=2)
    >>> client.drain()
    [Send(link=1, data=b'*2\\r\\n$3\\r\\nGET\\r\\n$8\\r\\ngreeting\\r\\n')]
    >>> client.received(1, b"$2\\r\\nhi\\r\\n", now=3)
    >>> client.drain()
    [Done(request=1, reply='hi')]
    """
    def __new__(cls, /, url: str, *, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., attributes: bool = False, tls: bool = False) -> RedisClient: ...
    def __repr__(self, /) -> str: ...
    def cancel(self, /, request: SupportsIndex, now: SupportsIndex) -> None:
        """
        Nobody waits for a request any more: it has neither a `Done` nor a `Failed`. Raises `ClientError` (code ``unknown_request``).
        """
    def closed(self, /, link: SupportsIndex, now: SupportsIndex, cause: str | None = None) -> None:
        """
        Call this when a connection could not be made, or has closed. Errors repeat `cause`, the message of the system or of TLS.

        Raises `ClientError` (code ``unknown_link``).
        """
    def connected(self, /, link: SupportsIndex, now: SupportsIndex) -> None:
        """
        A connection stands. Raises `ClientError` (code ``unknown_link``).
        """
    def drain(self, /) -> list[ClientOutput]:
        """
        All that there is to do, in order. A reply that cannot be decoded makes its command's `Failed`.
        """
    def end_session(self, /, session: SupportsIndex, now: SupportsIndex) -> None:
        """
        Ends a session. What was watched is forgotten, and what has no reply yet gets none. Raises `ClientError` (code ``unknown_session``).
        """
    def inherit(self, /, previous: RedisClient, now: SupportsIndex) -> None:
        """
        Call this on a new client that replaces `previous`. It takes over the cursors of unfinished scans, the slot map, and whether
        requests wait for a server that is down.
        """
    def login(self, /, password: str, now: SupportsIndex, *, username: str | None = None) -> None:
        """
        Changes the credentials of open and future connections, except for open sessions. Without `username`, the user stays the same.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        When `tick` has something to do next, or `None` while nothing waits.
        """
    def plan_attempts(self, /, is_ipv6: SupportsGetItem[int, bool]) -> tuple[list[int], int]:
        """
        Plans the attempts at a host name's addresses, given in the resolver's order (RFC 8305). Returns their indexes in the order
        in which they are tried, and the milliseconds between two attempts.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        Bytes came over a connection. Raises `ClientError` (code ``unknown_link``).
        """
    def session(self, /) -> int:
        """
        Begins a session, and gives its number: what is given to `submit_in` goes over a connection that nobody shares. If that is
        lost, so is what was watched: the session takes nothing more, and the caller begins another.
        """
    def submit(self, /, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Takes a command, its name and arguments, and gives the number that its `Done` or `Failed` will have.

        Raises `ClientError` (code ``changes_connection``) for one that changes the connection that it goes over, for others share it.
        """
    def submit_all(self, /, commands: SupportsGetItem[int, Iterable[Any]], now: SupportsIndex) -> list[int]:
        """
        Takes commands that are wanted together, and gives their numbers. Either all are taken or none. Raises as `submit`.
        """
    def submit_in(self, /, session: SupportsIndex, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Takes a command of a session. ``WATCH``, ``UNWATCH``, ``MULTI``, ``EXEC`` and ``DISCARD`` are taken, too, and so is ``MONITOR``, behind whose `Done` come
        `Monitored`. Raises `ClientError` (codes
        ``unknown_session``, ``session_lost``, and as `submit`).
        """
    def submit_transaction(self, /, commands: SupportsGetItem[int, Iterable[Any]], now: SupportsIndex) -> int:
        """
        Takes the commands of a transaction, without ``MULTI`` and ``EXEC``. The reply is that of ``EXEC``. Raises as `submit`.
        """
    def subscribe(self, /, name: Buffer | str, now: SupportsIndex, *, pattern: bool = False, sharded: bool = False) -> int:
        """
        Subscribes to a channel, or with `pattern` to those that it matches, or with `sharded` to one that a cluster keeps apart by its slot. Its `Done` says that it has begun; what is published comes as
        `Message`. It goes on over the next connection when one is lost.
        """
    def subscription_error(self, /, name: Buffer | str, *, pattern: bool = False, sharded: bool = False) -> ClientError | None:
        """
        Returns why a subscription cannot resume, or `None`. The client keeps trying, and emits `Interrupted` for each new error.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads `now`.
        """
    def unsubscribe(self, /, name: Buffer | str, now: SupportsIndex, *, pattern: bool = False, sharded: bool = False) -> int:
        """
        Ends a subscription. Its `Done` says that it has ended.
        """
    @property
    def waiting(self, /) -> int:
        """
        How many bytes of commands wait for their replies.
        """

@final
class RequestDecoder:
    """
    Decodes what clients send, as a Redis server does: arrays of strings, and lines of text with Redis's quoting rules.

    Empty requests are skipped. Iterating it yields the requests that are complete.

    - `limits`: how much one request may be, a `RequestLimits`. Default: its defaults.

    >>> from quorate.resp import RequestDecoder
    >>> decoder = RequestDecoder()
    >>> decoder.feed(b"*2\\r\\n$3\\r\\nGET\\r\\n$1\\r\\nk\\r\\nPING\\r\\n")
    >>> decoder.poll_all()
    [Request([b'GET', b'k'], inline=False, offset=0), Request([b'PING'], inline=True, offset=20)]
    """
    def __iter__(self, /) -> RequestDecoder:
        """
        The decoder itself: iterating it yields the requests that are complete.
        """
    def __new__(cls, /, *, limits: RequestLimits | None = None) -> RequestDecoder: ...
    def __next__(self, /) -> Request2: ...
    def __repr__(self, /) -> str: ...
    @property
    def authenticated(self, /) -> bool:
        """
        Whether the client may send what it likes; before that, little. Set it when the client has authenticated.
        """
    @authenticated.setter
    def authenticated(self, /, authenticated: bool) -> None: ...
    @property
    def buffered(self, /) -> int:
        """
        How many bytes were fed and are not yet given out as requests.
        """
    def commit(self, /, n: SupportsIndex) -> None:
        """
        Takes in the first `n` bytes of the buffer that `reserve` lent, and releases it, as `Decoder.commit` does.
        """
    @property
    def error(self, /) -> RequestError | None:
        """
        The `RequestError` that every poll raises, or `None` while there is none.
        """
    def feed(self, /, data: Buffer | str) -> None:
        """
        Takes in a copy of `data`: what arrived, in pieces of any size. A `str` counts as its UTF-8.

        After a `RequestError` it is dropped, until `reset`. Raises `BufferError` while a buffer from `reserve` is in use.
        """
    @property
    def limits(self, /) -> RequestLimits:
        """
        What the decoder was made with.
        """
    @property
    def needed(self, /) -> int:
        """
        The least number of further bytes that could finish the next part of a request: at least 1, and 0 after an error.
        """
    @property
    def offset(self, /) -> int:
        """
        How many bytes were given out as requests since the decoder was made or reset.
        """
    def poll(self, /) -> Any:
        """
        The next `Request`, or `NEED_MORE`, which is false, when none is complete.

        Raises `RequestError` where the input is not a request or goes past a limit, at every call until `reset`.
        """
    def poll_all(self, /) -> list[Request2]:
        """
        Every request that is complete, in order, in a list that may be empty.

        Raises as `poll` does, but only when no request precedes what is wrong; else the next call does.
        """
    def reserve(self, /, n: SupportsIndex) -> memoryview:
        """
        Lends a writable buffer of `n` bytes or more, as `Decoder.reserve` does.
        """
    def reset(self, /) -> None:
        """
        Forgets all input and any error, as for a new connection. Offsets count from 0 again.

        Raises `BufferError` while a buffer from `reserve` is in use.
        """
    def state_hash(self, /) -> int:
        """
        A hash of all that the decoder knows, the same on every platform and in every language.
        """

@final
class Router:
    """
    The client of a cluster, without its sockets: it knows where commands go, follows redirects, tries again and asks for maps.

    1. Give it commands (`submit`); 2. do what `drain` says; 3. tell it what came of it (`reply`, `lost`, `topology`). Call `tick` at
    `next_tick_ms`. Times are milliseconds of any clock that does not go back. Raises `RouteError` (code ``no_seeds``).

    - `encoding`, `errors`, `maps`, `sets`, `attributes`: what replies are given out as, as a `quorate.resp.Decoder` with these settings
      gives them. What cannot be decoded makes the command's `Failed`.

    >>> from quorate.cluster import Done, Refresh, Router, RouterConfig, Send, SlotMap
    >>> router = Router(RouterConfig([("10.0.0.1", 6379)]))
    >>> router.submit(["GET", "foo"], now=0)                                          # 1
    1
    >>> while outputs := router.drain():                                              # 2
    ...     for output in outputs:
    ...         match output:
    ...             case Refresh([node, *_]):
    ...                 slots = [[0, 16383, [node.host, node.port]]]                  # what it answers to CLUSTER SLOTS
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
        One in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Router: ...
    def __new__(cls, /, config: RouterConfig, *, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., attributes: bool = False) -> Router: ...
    def __reduce__(self, /) -> "tuple[Any, ...]": ...
    def __repr__(self, /) -> str: ...
    def cancel(self, /, request: SupportsIndex) -> None:
        """
        Nobody waits for a request any more. What was not sent yet never is, and there is neither a `Done` nor a `Failed`. Raises `RouteError`
        (code ``unknown_request``) for one that is over.
        """
    def deadline(self, /, request: SupportsIndex, at: SupportsIndex) -> None:
        """
        Gives a request a deadline, in place of any that it had. What is not served by then ends with a `RouteError` (code ``timed_out``), and
        nothing of it was done, unless `RouterConfig.retry_writes` let it be tried again; a write that is under way then ends with
        `UnknownOutcome`. Raises `RouteError` (code ``unknown_request``) for one that is over.
        """
    def drain(self, /) -> list[RouterOutput]:
        """
        All that there is to do, in order: one call for a loop of them.
        """
    @staticmethod
    def from_state(state: Buffer, *, encoding: str | None = None, errors: str = "strict", maps: Literal["dict", "pairs"] = ..., sets: Literal["list", "set"] = ..., attributes: bool = False) -> Router:
        """
        Makes one that goes on where the one that gave `state` was. What replies are given out as is said anew. Raises `ClusterError` (code
        ``invalid_state``).
        """
    def lost(self, /, id: SupportsIndex, sent: bool, now: SupportsIndex) -> None:
        """
        The connection for a `Send` could not be made, or was lost before all replies came. `sent` says whether any of its bytes may have
        reached the node. Raises `RouteError` (code ``unknown_send``).
        """
    def map(self, /) -> SlotMap:
        """
        A copy of the map, as far as it is known.
        """
    def measured(self, /, node: tuple[str, int], microseconds: SupportsIndex) -> None:
        """
        Takes in how long a node took to answer, for `ReadPolicy.LOWEST_LATENCY`.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        When `tick` has something to do next, or `None` while nothing waits.
        """
    @property
    def pending(self, /) -> int:
        """
        How many requests are not over.
        """
    def poll(self, /) -> RouterOutput | None:
        """
        The next thing to do, or `None` when there is nothing.
        """
    def reply(self, /, id: SupportsIndex, reply: Any, now: SupportsIndex) -> None:
        """
        Takes a reply to a `Send`, as `quorate.resp.Decoder` or another client library made it; text as its UTF-8. Replies to one come in
        order. Raises `RouteError` (code ``unknown_send``).
        """
    def state(self, /) -> bytes:
        """
        All that it knows, as bytes: for moving, showing and branching it, within this release and later ones. It is what a pickled one
        is.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that it knows, the same on every platform and in every language.
        """
    def submit(self, /, argv: Iterable[Any], now: SupportsIndex) -> int:
        """
        Takes a command, its name and arguments, and gives the number that its `Done` or `Failed` will have.

        Raises `PlanError` for one that no map can make right: unknown, of a wrong number of arguments, or of several slots; `RouteError` (code
        ``changes_connection``) for one that changes the connection that it goes over, as ``MULTI`` and ``SUBSCRIBE`` do, for others share it.

        ``SCAN`` goes through the whole cluster, node after node: begin with the cursor 0, go on with that of each reply, and end when that
        is 0. Keys whose slots move meanwhile may be missed.
        """
    def submit_to_slot(self, /, argv: Iterable[Any], slot: int, now: SupportsIndex) -> int:
        """
        Takes a command that goes to whoever serves `slot`, whatever it is: one of a module, or of a later version than the table of
        commands, which `submit` refuses. It is taken for one that writes.
        """
    def submit_transaction(self, /, commands: SupportsGetItem[int, Iterable[Any]], now: SupportsIndex) -> int:
        """
        Takes the commands of a transaction, without ``MULTI`` and ``EXEC``, whose keys must be of one slot. The reply is that of ``EXEC``.
        If the slot moved, all of it is sent again. Raises as `submit`.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads `now`.
        """
    def topology(self, /, map: SlotMap, now: SupportsIndex) -> None:
        """
        Takes a new map, of which it keeps a copy.
        """
    def topology_failed(self, /, now: SupportsIndex) -> None:
        """
        Nobody gave a map. It is asked for again after a while; what waits for it is told when it has waited too often.
        """

@final
class Sentinel:
    """
    A Redis Sentinel: one that real ones count, ask, vote for and follow. See the module for how to drive it.

    - `config`: its settings.
    - `lines`: those of the last `Persist`, or of a ``sentinel.conf``; none at first. Where both know a master, they hold.
    - `now`: the time in milliseconds, of any clock.

    Raises `SettingError`.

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
        A sentinel in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Sentinel: ...
    def __new__(cls, /, config: Config6, lines: SupportsGetItem[int, str] = ..., now: SupportsIndex = 0) -> Sentinel: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def accepted(self, /, client: SupportsIndex, address: str, now: SupportsIndex) -> None:
        """
        Reports a new client and its ``host:port``, for ``CLIENT LIST``, ``CLIENT KILL`` and ``maxclients``. Without this, a client is
        known from its first command.
        """
    def client_closed(self, /, client: SupportsIndex) -> None:
        """
        A client is gone.
        """
    def command(self, /, client: SupportsIndex, argv: Iterable[Buffer | str], now: SupportsIndex) -> None:
        """
        A client, or another sentinel, sent this command: its name and arguments, as `quorate.resp.RequestDecoder` gives them. A
        `Reply` answers. Clients are called what you like.
        """
    def connected(self, /, link: SupportsIndex) -> None:
        """
        The connection stands. Raises `UnknownLink` for one that was closed meanwhile.
        """
    def cpu_used(self, /, user_us: SupportsIndex, system_us: SupportsIndex) -> None:
        """
        Reports the processor time that the process has used, in microseconds. ``INFO`` has the section ``cpu`` only after this.
        """
    @property
    def current_epoch(self, /) -> int:
        """
        The epoch that all masters share.
        """
    def disconnected(self, /, link: SupportsIndex) -> None:
        """
        The connection is gone, or did not come about. Raises `UnknownLink` for one that was closed meanwhile.
        """
    def drain(self, /) -> list[Output5]:
        """
        All that there is to do, in order: one call for a loop of them. After a `Persist` comes nothing before it is answered, so
        drain until nothing comes.
        """
    @staticmethod
    def from_state(state: Buffer) -> Sentinel:
        """
        Makes a sentinel that goes on where the one that gave `state` was. Raises `SentinelError` (code ``invalid_state``).
        """
    @property
    def id(self, /) -> str:
        """
        The run id: 40 hexadecimal digits.
        """
    @property
    def in_tilt(self, /) -> bool:
        """
        Whether time is not believed at present, so that nothing is done.
        """
    def lines(self, /) -> list[str]:
        """
        What would be persisted now: lines of a configuration file.
        """
    def master_address(self, /, name: str) -> Address | None:
        """
        Where the master of that name is, or `None`. During a failover it is the promoted replica as soon as that serves.
        """
    def persist_failed(self, /, ticket: SupportsIndex) -> None:
        """
        Reports that the lines of a ticket could not be written. The next tick asks again. A command that has changed a setting gets an
        error; votes keep waiting. Raises `SentinelError` (code ``unknown_ticket``).
        """
    def persisted(self, /, ticket: SupportsIndex) -> None:
        """
        The lines of that ticket are durable. Raises `SentinelError` (code ``unknown_ticket``).
        """
    def poll(self, /) -> Output5 | None:
        """
        The next thing to do, or `None` when there is nothing, or when a `Persist` must be answered first.
        """
    def received(self, /, link: SupportsIndex, data: Buffer | str, now: SupportsIndex) -> None:
        """
        These bytes came over the connection, in pieces of any size.

        Raises `UnknownLink` for a connection that was closed meanwhile, `ProtocolError` for bytes that are no replies, and
        `SentinelError` (code ``unexpected_reply``) for more replies than commands. After the last two, close the connection and say
        `disconnected`.
        """
    def reply(self, /, link: SupportsIndex, value: Any, now: SupportsIndex) -> None:
        """
        A whole reply came over the connection, or a message of a subscription: as `quorate.resp.Decoder` makes it, where it was
        decoded already. Raises as `received`.
        """
    def resolved(self, /, host: str, ip: str | None, now: SupportsIndex) -> None:
        """
        A name was looked up: an IP address, or `None` if there is none.
        """
    def script_finished(self, /, script: SupportsIndex, returncode: SupportsIndex | None, now: SupportsIndex) -> None:
        """
        A script ended, with what `subprocess` calls a return code: below zero it is a signal. `None` says that it could not be
        started. Raises `SentinelError` (code ``unknown_script``).
        """
    def script_missing(self, /, path: str) -> None:
        """
        Reports that one of the next command's `script_paths` is no executable file. The command is then refused, as by Redis.
        """
    def state(self, /) -> bytes:
        """
        All that the sentinel knows, as bytes: outputs that wait to be polled and replies that are not whole yet, too.

        It is for moving, showing and branching a sentinel that runs, within this release and later ones, and what a pickled one is;
        one that comes back after a crash starts from its persisted lines, for what was promised to others is there.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that the sentinel knows, the same on every platform and in every language.
        """
    def status(self, /) -> Status2:
        """
        What the sentinel knows and believes, as plain dicts and lists: see `Status`.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads `now`. To be called about every `tick_period` milliseconds. A clock that goes back, or a pause of more than
        two seconds, is noticed: then nothing is done for half a minute (TILT).
        """
    @property
    def tick_period(self, /) -> int:
        """
        How long to wait for the next tick, in milliseconds: drawn anew at each, so that sentinels do not stand for election together.
        """

@final
class Server:
    """
    The replication of one Redis server: a primary, a replica, or a replica with replicas of its own. See the module for how to drive
    it.

    - `config`: its settings.
    - `now_ms`: the time in milliseconds of Unix time, of the server's own clock, which may jump.

    It begins as a primary without data. Raises `ReplicationError`.
    """
    def __copy__(self, /) -> Server:
        """
        A server in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Server: ...
    def __new__(cls, /, config: Config4, now_ms: SupportsIndex) -> Server: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def accept(self, /, replica: SupportsIndex, ip: str, now_ms: SupportsIndex) -> None:
        """
        A connection came from a host, that may become a replica. It is called `replica` from now on. Raises `ReplicationError` (codes
        ``duplicate_replica``, ``too_many_replicas``).
        """
    @property
    def backlog(self, /) -> tuple[int, int] | None:
        """
        The first and the one past the last offset of the stream that are kept, or `None` while no replica ever came.
        """
    def cancel_wait(self, /, client: SupportsIndex) -> None:
        """
        That client is gone, and waits no more. Raises `ReplicationError` (code ``unknown_wait``).
        """
    def check(self, /, access: Any) -> None:
        """
        Whether a client's command is let through: ``"read"`` or ``"write"``, which a script or transaction is that may write. Raises
        `Refused`, with the server's own answer.
        """
    def closed(self, /, attempt: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        The connection to the primary is gone, or did not come about. Raises `StaleAttempt` for one that was given up.
        """
    def configure(self, /, config: Config4, now_ms: SupportsIndex) -> None:
        """
        ``CONFIG SET``: replaces the settings. Raises `ReplicationError` (code ``invalid_config``).
        """
    def connected(self, /, attempt: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        The connection to the primary stands. Raises `StaleAttempt` for one that was given up.
        """
    def count_acknowledged(self, /, offset: SupportsIndex) -> int:
        """
        How many replicas have said that they have what is at that offset.
        """
    def drain(self, /) -> list[Output4]:
        """
        All that there is to do, in order: one call for a loop of them.
        """
    def failover(self, /, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> None:
        """
        ``FAILOVER [TO host port [FORCE]] [TIMEOUT ms]`` or ``FAILOVER ABORT``, its name included: the primary changes places with a replica
        that has everything. Hold writes back while `is_failing_over`. Raises `ReplicationError` (code ``failover_refused``).
        """
    @staticmethod
    def from_state(state: Buffer) -> Server:
        """
        Makes a server that goes on where the one that gave `state` was. Raises `ReplicationError` (code ``invalid_state``).
        """
    @property
    def good_replicas(self, /) -> int:
        """
        How many replicas are good for `Config.min_replicas_to_write`, as it was counted last: that number decides.
        """
    @property
    def history(self, /) -> History:
        """
        What the data is the result of.
        """
    def info(self, /) -> str:
        """
        The section ``Replication`` of ``INFO``, as Redis 7.0 writes it.
        """
    @property
    def is_failing_over(self, /) -> bool:
        """
        Whether a `failover` is under way.
        """
    @property
    def is_primary(self, /) -> bool:
        """
        Whether the server is a primary.
        """
    @property
    def link_down_s(self, /) -> int | None:
        """
        For how many seconds it does not, or `None`.
        """
    @property
    def link_is_up(self, /) -> bool:
        """
        Whether the stream comes in from the primary.
        """
    @property
    def link_state(self, /) -> str:
        """
        How far the connection to the primary is: ``none``, ``connect``, ``connecting``, ``ping``, ``auth``, ``port``, ``ip``, ``capa``,
        ``psync``, ``transfer`` or ``connected``.
        """
    @property
    def next_tick_ms(self, /) -> int:
        """
        When `tick` has something to do next, in milliseconds.
        """
    def poll(self, /) -> Output4 | None:
        """
        The next thing to do, or `None` when there is nothing.
        """
    @property
    def primary(self, /) -> tuple[str, int] | None:
        """
        The primary's host and port, or `None` for a primary.
        """
    def promote(self, /, now_ms: SupportsIndex) -> bool:
        """
        ``REPLICAOF NO ONE``. Says whether anything changed. The history gets another name, and remembers the old one up to here.
        """
    def propagate(self, /, database: SupportsIndex, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> int:
        """
        Sends a command to the replicas that is no client's write, so that no rule refuses it: ``PUBLISH``, or what expires.
        """
    def received(self, /, attempt: SupportsIndex, data: Buffer | str, now_ms: SupportsIndex) -> None:
        """
        These bytes came from the primary, in pieces of any size. Raises `StaleAttempt` for a connection that was given up.
        """
    def replica_closed(self, /, replica: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        That connection is gone. Raises `ReplicationError` (code ``unknown_replica``).
        """
    @property
    def replicas(self, /) -> list[Replica]:
        """
        The replicas, in the order in which they were attached.
        """
    def replicate_from(self, /, host: str, port: SupportsIndex, now_ms: SupportsIndex) -> bool:
        """
        ``REPLICAOF host port``. Says whether anything changed.

        What was a primary asks to go on in its own history where it is, so that nothing need be thrown away if the other has it all.
        """
    def request(self, /, replica: SupportsIndex, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> None:
        """
        A command came over that connection: ``PING``, ``REPLCONF``, ``PSYNC`` or ``SYNC``, with its arguments. Raises
        `ReplicationError`: ``not_replication`` for any other, which the server itself answers.

        Pass no arguments when bytes came that hold no command. A replica sends empty lines while it loads a snapshot, and would time out.
        """
    @staticmethod
    def restore(config: Config4, stored: Stored2, now_ms: SupportsIndex, primary: tuple[str, SupportsIndex] | None = None) -> Server:
        """
        Makes a server that starts again from data on its disk: as a primary, or as a replica of `primary`, a host and a port.

        A replica asks to go on from there. A primary begins a history of its own, and remembers the stored one as its second, so that
        its replicas can go on. Raises `ReplicationError`.
        """
    def role(self, /) -> bytes:
        """
        What ``ROLE`` answers, as bytes of RESP2 and RESP3 alike.
        """
    def set_stream_database(self, /, database: SupportsIndex) -> None:
        """
        Sets the database in which the primary's stream goes on, from a snapshot's ``repl-stream-db``. Call it before `snapshot_loaded`,
        or after `restore`.
        """
    def snapshot_loaded(self, /, *, ok: bool, now_ms: SupportsIndex) -> None:
        """
        The snapshot is loaded, in place of all data, or could not be. Raises `ReplicationError` (code ``not_loading``).
        """
    def snapshot_sent(self, /, replica: SupportsIndex, *, ok: bool, now_ms: SupportsIndex) -> None:
        """
        The snapshot that `SendSnapshot` asked for is sent, or could not be. Raises `ReplicationError` (codes ``unknown_replica``,
        ``not_sending``).
        """
    def snapshot_taken(self, /, *, ok: bool, now_ms: SupportsIndex) -> None:
        """
        The snapshot that `TakeSnapshot` asked for is taken, or could not be. Raises `ReplicationError` (code ``no_snapshot_wanted``).
        """
    def state(self, /) -> bytes:
        """
        All that the server knows, as bytes: for moving, showing and branching one that runs, within this release and later ones. It is
        what a pickled one is.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that the server knows, the same on every platform and in every language.
        """
    @property
    def stored(self, /) -> Stored2:
        """
        What goes into a snapshot on the disk, so that `restore` can go on from it.
        """
    @property
    def stream_database(self, /) -> int:
        """
        The database that the stream has selected. Store it in each snapshot, as ``repl-stream-db``: a replica passes the stream on
        unchanged, so its own replicas get no ``SELECT``.
        """
    def tick(self, /, now_ms: SupportsIndex) -> None:
        """
        The clock reads `now_ms`. To be called at `next_tick_ms`, or every 100 ms: what the server does once a second is done.
        """
    def wait(self, /, client: SupportsIndex, offset: SupportsIndex, replicas: SupportsIndex, timeout_ms: SupportsIndex, now_ms: SupportsIndex) -> None:
        """
        ``WAIT replicas timeout`` of a client whose last write is at `offset`. A `Waited` answers; a timeout of 0 is none. Raises
        `ReplicationError` (codes ``wait_on_replica``, ``duplicate_wait``).
        """
    def write(self, /, database: SupportsIndex, args: Iterable[Buffer | str], now_ms: SupportsIndex) -> int:
        """
        A client's write is to be executed: sends it to the replicas. Answers with the offset behind it, which is what the client waits
        for, and what a `Ledger` is told. Raises `Refused`: it must not be executed then.
        """

@final
class Session(Client):
    """
    A lease of one's own, which is kept alive three times in its life. It says `Started`, and in the end `Ended`, or `Failed` if the server refused
    it. It ends for its holder before it can end for the server.

    ``ttl_s`` is how many seconds the lease lasts when it is not kept alive; ``lease`` its number, 0 to have one chosen; ``margin_ms`` how long before
    it can end its holder must think it lost: more than clocks drift in that time, and than it takes to stop what the holder does.
    """
    def __new__(cls, /, ttl_s: SupportsIndex = 60, *, lease: SupportsIndex = 0, margin_ms: SupportsIndex = 1000) -> Session: ...
    def close(self, /, *, now: SupportsIndex) -> None:
        """
        Ends the lease, and with it all keys that live by it.
        """
    def is_valid(self, /, *, now: SupportsIndex) -> bool:
        """
        Whether its holder may act now.
        """
    @property
    def lease(self, /) -> int:
        """
        The lease's number; 0 if there is none yet.
        """
    def start(self, /, *, now: SupportsIndex) -> None:
        """
        Asks for the lease.
        """
    @property
    def valid_until_ms(self, /) -> int:
        """
        Up to when its holder may act on what rests on the lease.
        """

@final
class ShardSubscriptions:
    """
    Keeps subscriptions to sharded channels where their slots are.

    A server whose slot leaves sends ``sunsubscribe`` unasked, which looks like the answer to a question; what tells them apart is whether
    there was one. Channels of several slots are never named in one command, for the server would refuse it.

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
        One in the same state, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> ShardSubscriptions: ...
    def __new__(cls, /) -> ShardSubscriptions: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def drain(self, /) -> list[SubscriptionOutput]:
        """
        All that there is to do, in order: one call for a loop of them.
        """
    @staticmethod
    def from_state(state: Buffer) -> ShardSubscriptions:
        """
        Makes one that goes on where the one that gave `state` was. Raises `ClusterError` (code ``invalid_state``).
        """
    def lost(self, /, node: tuple[str, int]) -> None:
        """
        The connection to a node was lost, and its subscriptions with it.
        """
    def poll(self, /) -> SubscriptionOutput | None:
        """
        The next thing to do, or `None` when there is nothing.
        """
    def push(self, /, node: tuple[str, int], push: Any) -> None:
        """
        Takes a push of a node: ``ssubscribe``, ``sunsubscribe`` or ``smessage``. Others are not looked at. In RESP2 it is a list.
        """
    def refused(self, /, node: tuple[str, int], channels: Iterable[Buffer | str]) -> None:
        """
        A node refused ``SSUBSCRIBE`` for channels (``MOVED``, ``CLUSTERDOWN``): it is asked again when there is a new map.
        """
    @property
    def standing(self, /) -> list[bytes]:
        """
        The channels that messages come from now.
        """
    def state(self, /) -> bytes:
        """
        All that it knows, as bytes: for moving, showing and branching it, within this release and later ones. It is what a pickled one
        is.
        """
    def state_hash(self, /) -> int:
        """
        A hash of everything that it knows, the same on every platform and in every language.
        """
    def subscribe(self, /, channels: Iterable[Buffer | str]) -> None:
        """
        Subscribes to channels. Those that are subscribed to already stay so.
        """
    def topology(self, /, map: SlotMap) -> None:
        """
        Takes a new map, of which it keeps a copy: what is subscribed to at the wrong node goes to the right one.
        """
    def unsubscribe(self, /, channels: Iterable[Buffer | str]) -> None:
        """
        Ends subscriptions.
        """

@final
class SlotMap:
    """
    Which node serves which slot, as one node told it or as several were merged. A lookup is one load.

    It is a value that can be changed, copied, compared and pickled. An empty one knows no nodes.

    >>> from quorate.cluster import SlotMap
    >>> reply = [[0, 8191, [b"10.0.0.1", 6379, b"a" * 40]], [8192, 16383, [b"10.0.0.2", 6379, b"b" * 40]]]
    >>> map = SlotMap.from_slots(reply, asked=("10.0.0.1", 6379))          # the answer to CLUSTER SLOTS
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
        What a pickled map is made of again.
        """
    def apply_moved(self, /, slot: int, address: tuple[str, int]) -> Literal["known", "failover", "migrated", "replica_left", "new_node", "ignored"]:
        """
        Takes in that `slot` is served at `address`, as ``MOVED`` says, as far as one slot tells about the others.

        Says what changed: nothing (``known``); a replica leads its whole shard (``failover``); the slot went to another shard (``migrated``),
        to another shard's replica (``replica_left``) or to a node that was not known (``new_node``); or there is no such slot (``ignored``).

        >>> from quorate.cluster import SlotMap
        >>> map = SlotMap()
        >>> map.apply_moved(3999, ("10.0.0.1", 6379)), map.apply_moved(3999, ("10.0.0.1", 6379))
        ('new_node', 'known')
        """
    def coverage(self, /) -> Coverage:
        """
        Which slots are served, and which are not.
        """
    def diff(self, /, old: SlotMap) -> list[Change]:
        """
        What changed since `old`: slots in order, then nodes.
        """
    def find_address(self, /, address: tuple[str, int]) -> ClusterNode | None:
        """
        The node that clients reach at that address, or `None`.
        """
    def find_id(self, /, id: str) -> ClusterNode | None:
        """
        The node of that id, or `None`.
        """
    @staticmethod
    def from_nodes(text: Buffer | str | ReplyError, asked: tuple[str, int]) -> SlotMap:
        """
        Reads the text of ``CLUSTER NODES``, which tells most: epochs, links, slots on their way. Otherwise as `from_slots`.
        """
    @staticmethod
    def from_shards(reply: Any, asked: tuple[str, int]) -> SlotMap:
        """
        Reads the answer to ``CLUSTER SHARDS`` (Redis 7.0), in either protocol. Failed nodes and shards without slots are in it. Otherwise
        as `from_slots`.
        """
    @staticmethod
    def from_slots(reply: Any, asked: tuple[str, int]) -> SlotMap:
        """
        Reads the answer to ``CLUSTER SLOTS``: what `quorate.resp` or another client library made of it, or its bytes as they came, which is
        fastest. `asked` is the address of the node that gave it, which it may leave out. Raises `TopologyError`, and `ProtocolError` where
        bytes are no reply.

        >>> from quorate.cluster import SlotMap
        >>> SlotMap.from_slots(b"*1\\r\\n*3\\r\\n:0\\r\\n:99\\r\\n*2\\r\\n+10.0.0.2\\r\\n:6379\\r\\n", ("10.0.0.1", 6379)).node_for_slot(7).address
        Address(host='10.0.0.2', port=6379)
        """
    def group_by_node(self, /, keys: Iterable[Buffer | str]) -> dict[ClusterNode, list[int]]:
        """
        Which keys go to which node: for each primary, the indices of its keys, in their order. A pipeline's keys cost one call.

        Raises `PlanError` (code ``slot_unserved``) if nobody is known to serve one of them.
        """
    @staticmethod
    def merge(views: SupportsGetItem[int, SlotMap]) -> Merged:
        """
        Merges what several nodes say, slot by slot, as nodes themselves do: a slot belongs to whoever claims it at the highest config
        epoch. Views are those of ``CLUSTER NODES``, which tells epochs; without one, 0 is assumed.
        """
    def node_for_key(self, /, key: Buffer | str) -> ClusterNode | None:
        """
        The node that serves the slot of a key, or `None`.
        """
    def node_for_slot(self, /, slot: int) -> ClusterNode | None:
        """
        The node that serves a slot, or `None`.
        """
    @property
    def nodes(self, /) -> list[ClusterNode]:
        """
        The nodes, in the order in which they were told.
        """
    def nodes_for_keys(self, /, keys: Iterable[Buffer | str]) -> list[ClusterNode | None]:
        """
        The node that serves each key, or `None` in its place. One call for a pipeline's keys costs less than one for each.
        """
    @property
    def open_slots(self, /) -> list[OpenSlot]:
        """
        The slots on their way, as the node that was asked told of itself. Only ``CLUSTER NODES`` tells them.
        """
    @staticmethod
    def plurality(views: SupportsGetItem[int, SlotMap], last_try: bool = False) -> int:
        """
        Which of several views other clients would take: the one that came most often, by its place. It looks at no epoch; `merge` does.

        Of several that came equally often, the one that covers most slots is taken where there are fewer than three views or asking again
        is over (`last_try`). Otherwise raises `NoPlurality`: ask again.
        """
    def ranges(self, /) -> list[SlotRange]:
        """
        The slots in order, in as few ranges as there are.
        """
    def shard_for_slot(self, /, slot: int) -> Shard | None:
        """
        The shard that serves a slot, or `None`.
        """
    @property
    def shards(self, /) -> list[Shard]:
        """
        The shards, those without slots too.
        """
    def table(self, /) -> memoryview:
        """
        A copy of the table: for each slot the place of its shard in `shards`, 65,535 for nobody's. For those who look slots up by
        themselves, such as NumPy: its format is ``H``.
        """

@final
class Snowflake:
    """
    Makes ids that only grow, for a worker whose number is given. `after_ms` is the `last_ms` of its last life.
    """
    def __new__(cls, /, worker: SupportsIndex, config: SnowflakeConfig | None = None, *, after_ms: SupportsIndex = 0) -> Snowflake: ...
    @property
    def last_ms(self, /) -> int:
        """
        The Unix time in the last id.
        """
    def next_id(self, /, unix_ms: SupportsIndex) -> int:
        """
        The next id, when the wall clock reads `unix_ms`. Raises `IdNotDue`, and `RevisionError` (``clock_went_back``, ``time_out_of_range``).
        """
    def parts(self, /, id: SupportsIndex) -> tuple[int, int, int]:
        """
        The Unix time, the worker and the sequence of an id.
        """

@final
class Stm(Client):
    """
    A transaction that reads first and writes later. Read, write and commit; at `Conflict`, do the same again. It says `Answered`, `Committed`,
    `Conflict`, `Unknown` or `Failed`.

    ``isolation`` is what it may see of others: ``"serializable_snapshot"``, ``"serializable"``, ``"repeatable_reads"`` or ``"read_committed"``.
    """
    def __new__(cls, /, isolation: str = "serializable_snapshot") -> Stm: ...
    def commit(self, /) -> None:
        """
        Does it, if what it read still holds.
        """
    def delete(self, /, key: Buffer | str) -> None:
        """
        Deletes a key, once the transaction is committed.
        """
    def delete_range(self, /, key: Buffer | str, range_end: Buffer | str) -> None:
        """
        Deletes a range, once the transaction is committed. What is written into it afterwards stays.
        """
    def read(self, /, key: Buffer | str) -> bytes | Asked2 | None:
        """
        Reads a key: as this transaction wrote it, or as it is in the store; `None` if there is none. `ASKED`, which is false, says that it has to be
        asked for first: read again when `Answered` has come.
        """
    def read_range(self, /, key: Buffer | str, range_end: Buffer | str) -> dict[bytes, bytes] | None:
        """
        The keys of a range with their values, in order; `None` if it has to be asked for first. It is a conflict if one comes, goes or changes.
        """
    def write(self, /, key: Buffer | str, value: Buffer | str, *, lease: SupportsIndex = 0) -> None:
        """
        Writes a key, once the transaction is committed.
        """

@final
class Store:
    """
    etcd's history of every key, as a plain value. See the module for how to use it.

    Times are milliseconds of any clock that does not go back. They matter to leases and to progress alone.
    """
    def __copy__(self, /) -> Store:
        """
        One in the same state, watches too, which goes its own way from here.
        """
    def __deepcopy__(self, memo: Any, /) -> Store: ...
    def __new__(cls, /, config: Config5 | None = None) -> Store: ...
    def __reduce__(self, /) -> tuple[Any, tuple[type, bytes]]: ...
    def __repr__(self, /) -> str: ...
    def apply(self, /, request: Request, *, now: SupportsIndex = 0) -> Response:
        """
        Carries out any request: what a member of a Raft group does with an entry of its log. Raises what the request's own method does.
        Leases that are granted so end only where `set_primary` said so.
        """
    def cancel_watch(self, /, stream: SupportsIndex, watch_id: SupportsIndex) -> bool:
        """
        Ends a watch. Says whether there was one; then an answer comes.
        """
    def checkpoint_lease(self, /, id: SupportsIndex, remaining_s: SupportsIndex) -> None:
        """
        Applies a checkpoint of the group's log.
        """
    def close_stream(self, /, stream: SupportsIndex) -> None:
        """
        A stream has ended, and its watches with it. Nothing more comes for it.
        """
    def compact(self, /, revision: SupportsIndex, *, physical: bool = False) -> CompactionResponse:
        """
        Forgets what was superseded before a revision. It is so at once for all who ask; what is dropped goes bit by bit, with later
        writes and ticks, unless it is wanted at once (``physical``). Raises `RevisionError` (``compacted``, ``future_revision``).
        """
    @property
    def compact_revision(self, /) -> int:
        """
        Up to which revision history is forgotten; -1 if it never was.
        """
    def delete_range(self, /, key: Buffer | str, range_end: Buffer | str | None = None, *, prev_kv: bool = False) -> DeleteRangeResponse:
        """
        Deletes a key, or a range of them. Raises `RevisionError` (``empty_key``).
        """
    def drain(self, /) -> list[StoreOutput]:
        """
        All that there is to do, in order: one call for a loop of them.
        """
    @staticmethod
    def from_state(state: Buffer) -> Store:
        """
        Makes one that goes on where the one that gave ``state`` was. Raises `RevisionError` (``invalid_state``).
        """
    def get(self, /, key: Buffer | str, *, revision: SupportsIndex = 0) -> bytes | None:
        """
        The value of a key as it is or as it was; `None` if there is none. Raises as `range`.
        """
    def hash_kv(self, /, revision: SupportsIndex = 0) -> HashKvResponse:
        """
        The hash of all that is stored up to a revision, as etcd has it: members that have forgotten the same have the same. Raises
        `RevisionError` (``compacted``, ``future_revision``).
        """
    def lease_grant(self, /, ttl: SupportsIndex, id: SupportsIndex = 0, *, now: SupportsIndex) -> LeaseGrantResponse:
        """
        Grants a lease for so many seconds; ``id`` 0 has a number chosen. Raises `RevisionError` (``lease_exists``,
        ``lease_ttl_too_large``).

        When its time is over, `drain` gives `LeaseEnded`: have it revoked then. Only members of a Raft group, who `apply` what their log
        says, leave that to the primary.
        """
    def lease_keep_alive(self, /, id: SupportsIndex, *, now: SupportsIndex) -> LeaseKeepAliveResponse:
        """
        Keeps a lease alive. Its ``TTL`` is 0 if there is no such lease any more, or its time is over.
        """
    def lease_leases(self, /) -> LeaseLeasesResponse:
        """
        All leases.
        """
    def lease_revoke(self, /, id: SupportsIndex) -> LeaseRevokeResponse:
        """
        Ends a lease, and deletes its keys in one revision. Raises `RevisionError` (``lease_not_found``).
        """
    def lease_time_to_live(self, /, id: SupportsIndex, *, keys: bool = False, now: SupportsIndex) -> LeaseTimeToLiveResponse:
        """
        Says how a lease stands, and if wanted which keys live by it. Its ``TTL`` is -1 if there is no such lease.
        """
    def next_lease_checkpoint(self, /, *, now: SupportsIndex) -> tuple[int, int] | None:
        """
        The next checkpoint for the primary of a group to propose: a lease, and the seconds that it has left. Ask after each tick, and after each
        keep-alive, which is answered when its checkpoint is applied. Without them each new leader gives a lease its whole time again.
        """
    @property
    def next_tick_ms(self, /) -> int | None:
        """
        When `tick` has something to do, or `None` while there is nothing.
        """
    def pause_stream(self, /, stream: SupportsIndex) -> None:
        """
        A stream takes nothing for a while. Its watches keep their places, and cost nothing until `resume_stream`.
        """
    def poll(self, /) -> StoreOutput | None:
        """
        The next thing to do, or `None` when there is nothing.
        """
    def put(self, /, key: Buffer | str, value: Buffer | str | None = None, *, lease: SupportsIndex = 0, prev_kv: bool = False, ignore_value: bool = False, ignore_lease: bool = False) -> PutResponse:
        """
        Writes a key. Raises `RevisionError` (``empty_key``, ``value_provided``, ``lease_provided``, ``lease_not_found``,
        ``key_not_found``).
        """
    def range(self, /, key: Buffer | str, range_end: Buffer | str | None = None, *, revision: SupportsIndex = 0, limit: SupportsIndex = 0, sort_order: str = "NONE", sort_target: str = "KEY", keys_only: bool = False, count_only: bool = False, min_mod_revision: SupportsIndex = 0, max_mod_revision: SupportsIndex = 0, min_create_revision: SupportsIndex = 0, max_create_revision: SupportsIndex = 0) -> RangeResponse:
        """
        Reads a key, or a range of them, as they are or as they were. Raises `RevisionError` (``empty_key``, ``future_revision``,
        ``compacted``, ``invalid_sort_option``).

        ``range_end`` is the key behind the last one: empty for a single key, one zero byte for all keys from ``key`` on; see
        `prefix_end`. ``revision`` is the one that is asked about, 0 for the present one.
        """
    def request_progress(self, /, stream: SupportsIndex) -> None:
        """
        Asks how far the watches of a stream are. If one of them is behind, no answer comes: ask again.
        """
    def restore(self, /, snapshot: Buffer) -> None:
        """
        Takes over what a snapshot has, in place of what is here. Watches stay, and are told what they did not hear of yet, or that it is
        forgotten; if it is older than what is here, they end. Raises `RevisionError` (``invalid_snapshot``).
        """
    def resume_stream(self, /, stream: SupportsIndex) -> None:
        """
        A stream takes news again: what it missed comes first, or word that it is forgotten.
        """
    @property
    def revision(self, /) -> int:
        """
        The present revision.
        """
    def serve(self, /, path: str, body: Buffer | str, *, now: SupportsIndex = 0) -> tuple[int, str]:
        """
        Answers as etcd's JSON gateway does to a ``POST`` of ``body`` at ``path``: the HTTP status, and the JSON. With an HTTP server
        around it, or without one, a client of etcd finds a store in place of a cluster. Requests of more than 1.5 MiB are refused, as there.

        >>> from quorate.revision import Store
        >>> Store().serve("/v3/kv/put", '{"key": "Zm9v", "value": "YmFy"}')
        (200, '{"header":{"revision":"2"}}')
        """
    def serve_watch(self, /, stream: SupportsIndex, body: Buffer | str) -> None:
        """
        Takes what a client sends over a stream of watches (``/v3/watch``): JSON with a ``create_request``, a ``cancel_request`` or a
        ``progress_request``. Raises `RevisionError` (``invalid_message``).
        """
    def set_primary(self, /, primary: bool, *, extra_ms: SupportsIndex = 0, now: SupportsIndex) -> None:
        """
        Makes this store the one that looks at the clock for leases, or has it stop: in a group the leader's does. One that stands alone does
        from its first `lease_grant` on, and needs to be told only after `restore`. ``extra_ms`` is what leases last longer at first, because
        nobody knows when they were kept alive last: an election's time.
        """
    def set_term(self, /, term: SupportsIndex) -> None:
        """
        The term of the Raft group that the store applies to, which answers carry beside the revision.
        """
    @property
    def size(self, /) -> tuple[int, int]:
        """
        How many versions are kept, and how many keys have any.
        """
    def snapshot(self, /) -> bytes:
        """
        Everything that members of a group have in common, as bytes: keys with their history, revisions, leases. Stores that applied the
        same requests give the same bytes, in every language.
        """
    def state(self, /) -> bytes:
        """
        A snapshot, the settings, the clock and what it is to others, as bytes: it is what a pickled store is. Its watches are left out, for
        they belong to connections.
        """
    def state_hash(self, /) -> int:
        """
        A hash of all that a snapshot has, the same on every platform and in every language.
        """
    def tick(self, /, now: SupportsIndex) -> None:
        """
        The clock reads ``now``: leases end, watches hear how far they are, and what is forgotten is dropped.
        """
    def txn(self, /, compare: Sequence[Compare], success: Sequence[RequestOp], failure: Sequence[RequestOp] | None = None) -> TxnResponse:
        """
        Carries out several requests as one, in one revision: those of ``success`` if all conditions hold, else those of ``failure``.
        Raises `RevisionError`: what its requests can raise, ``too_many_ops``, ``duplicate_key``. Nothing of it is done then.
        """
    def watch(self, /, stream: SupportsIndex, key: Buffer | str, range_end: Buffer | str | None = None, *, start_revision: SupportsIndex = 0, prev_kv: bool = False, progress_notify: bool = False, filters: Sequence[str] | None = None, watch_id: SupportsIndex = 0, fragment: bool = False) -> None:
        """
        Makes a watch on a stream: from now on, `drain` gives what changes. ``start_revision`` is the first revision whose changes are
        wanted, 0 for those to come. The first answer says that it was made, and its number; or why not.
        """

@final
class WatchCache(Client):
    """
    A copy of a range of keys that follows etcd: reads and watches of one's own, without asking. Drive it as a `WatchTracker`; what it says changed is in
    the copy already.

    ``window`` is how many revisions are kept, for reads of the past and for watches that are behind.
    """
    def __new__(cls, /, key: Buffer | str, range_end: Buffer | str | None = None, *, window: SupportsIndex = 2048, progress_ms: SupportsIndex | None = 60000, patience_ms: SupportsIndex = 30000) -> WatchCache: ...
    @property
    def as_of(self, /) -> tuple[int, int]:
        """
        Up to which revision of etcd's the copy goes, and when that was heard: how old what is read can be.
        """
    def close_stream(self, /, stream: SupportsIndex) -> None:
        """
        A stream of watches on the copy has ended.
        """
    def drain_watches(self, /) -> list[StoreOutput]:
        """
        What the watches on the copy are told.
        """
    def range(self, /, key: Buffer | str, range_end: Buffer | str | None = None, *, revision: SupportsIndex = 0, limit: SupportsIndex = 0) -> RangeResponse:
        """
        Reads the copy, as `Store.range`.
        """
    def refresh(self, /) -> None:
        """
        Has it catch up with etcd. After `Answered`, a read sees every write that was done before. The driver has to carry out `RequestProgress`.
        """
    def watch(self, /, stream: SupportsIndex, key: Buffer | str, range_end: Buffer | str | None = None, *, start_revision: SupportsIndex = 0) -> None:
        """
        Makes a watch on the copy, as `Store.watch`. What it is told comes from `drain_watches`.
        """

@final
class WatchTracker(Client):
    """
    A watch that misses nothing, repeats nothing and splits nothing, whatever becomes of its connection. It begins with what there is. It says
    `Changed`, `Progress`, `Relisting`, `Restarted` or `Failed`.
    """
    def __new__(cls, /, key: Buffer | str, range_end: Buffer | str | None = None, *, prev_kv: bool = False, progress_ms: SupportsIndex | None = 60000, patience_ms: SupportsIndex = 30000) -> WatchTracker:
        """
        `progress_ms` is after how long without news it is asked how far the watch is, `None` for never; `patience_ms` how long an answer may take.
        """
    @property
    def is_live(self, /) -> bool:
        """
        Whether the watch stands, so that what is told is new.
        """
    @property
    def revision(self, /) -> int:
        """
        Up to which revision everything was told; -1 before anything was.
        """

@final
class Worker(Client):
    """
    The least free number under a name, for as long as its own lease lives, and ids that are made with it. It says `Held`, `Released` and
    `Failed`. No id comes twice, whatever clocks and pauses do.
    """
    def __new__(cls, /, name: Buffer | str, config: SnowflakeConfig | None = None, *, ttl_s: SupportsIndex = 60) -> Worker: ...
    def claim(self, /, unix_ms: SupportsIndex, *, now: SupportsIndex) -> None:
        """
        Claims a number. `unix_ms` is the wall clock, `now` the clock that does not go back.
        """
    def next_id(self, /, unix_ms: SupportsIndex, *, now: SupportsIndex) -> int:
        """
        As `Snowflake.next_id`; raises with the code ``no_number`` if it has none, or its lease may have ended. After `IdNotDue`, drain it.
        """
    @property
    def number(self, /) -> int | None:
        """
        Its number, while it holds one.
        """
    def release(self, /, *, now: SupportsIndex) -> None:
        """
        Gives the number back, so that the next holder need not wait.
        """

@final
class World:
    """
    A seeded world of machines, clients and a network.

    - `kind`: what its machines are. ``"raft"``, the default: members of one Raft group. ``"sentinel"``: Redis servers that
      replicate, and sentinels. ``"cluster"``: Redis servers that share the slots of a cluster.
      ``"revision"``: members of etcd, and clients that write, queue for a lock, or watch.
    - `settings`: see `Settings`. Durations are microseconds or text as ``"10ms"``, shares are 0 to 1 or text as ``"2%"``.

    Raises `SimError`.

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
    >>> world.seek_moment(then)                            # back, as it was
    >>> world.ask("leader") == leader
    True
    """
    def __copy__(self, /) -> World: ...
    def __deepcopy__(self, memo: Any, /) -> World: ...
    def __new__(cls, /, kind: str = "raft", **settings: "bool | int | float | str") -> World: ...
    def __reduce__(self, /) -> tuple[Any, tuple[str], tuple[str, int] | None]: ...
    def __repr__(self, /) -> str: ...
    def __setstate__(self, /, state: tuple[str, SupportsIndex]) -> None: ...
    def act(self, /, action: str) -> None:
        """
        Does something to the world, now: ``"crash 3"``, ``"partition 1 2 | 3 4 5"``, ``"ask c1 x=1"``. See `docs/simulator.md`.

        If the world went back in time, the future that it came from is gone; a `branch` keeps it. Raises `SimError`; its code is
        ``refused`` where a machine refused, which is part of the run.
        """
    def announce(self, /, ports: SupportsGetItem[int, SupportsIndex]) -> None:
        """
        From now on guests are told that the machines are at these ports of 127.0.0.1.
        """
    def ask(self, /, question: str) -> str:
        """
        Answers what scripts ask: ``"leader"``, ``"commit 1"``, ``"value 3 x"``. Raises `SimError` (code ``invalid_question``).
        """
    def branch(self, /) -> World:
        """
        Another world that is the same up to here and knows of no future.
        """
    def connect(self, /, address: str) -> int:
        """
        Connects a program of yours to a machine, ``"1"`` or ``"10.0.0.1:6379"``, and returns the number of the connection.
        `quorate.testing` does this for sockets. Raises `SimError`.
        """
    def diagram(self, /, start: SupportsIndex = 0, end: SupportsIndex | None = None) -> str:
        """
        What happened between two times, as a space-time diagram in text; by default all of it.

        Time runs down, each machine is a lane, an arrow is a message that arrives. Heartbeats are counted, not drawn.
        """
    def disconnect(self, /, link: SupportsIndex) -> None:
        """
        Closes a connection.
        """
    @property
    def event_count(self, /) -> int:
        """
        How many events were processed.
        """
    def events(self, /, start: SupportsIndex = 0) -> list[Event]:
        """
        What happened, from that many events of the list on; see `Event`. Going back in time makes the list shorter.
        """
    def faults(self, /, seed: SupportsIndex) -> list[list[tuple[int, str]]]:
        """
        The faults of a storm, each as arguments for `plan`.
        """
    def findings(self, /) -> dict[str, list[str]]:
        """
        The commands of guests that were ``"lost"``, ``"repeated"`` and ``"redirected"``, as sentences.
        """
    @staticmethod
    def from_script(text: str) -> World:
        """
        Makes a world from a script, whose steps `run` carries out. See `docs/simulator.md` for what a script may say.

        Raises `SimError`: ``invalid_script``, with the line; ``broken_rules_absent`` for a script about rules that this build keeps.
        """
    def history(self, /) -> list[Operation]:
        """
        What clients asked, and how it ended; see `Operation`.
        """
    def moment(self, /) -> Moment:
        """
        This moment, for `seek_moment`. Several may share a time.
        """
    @property
    def now(self, /) -> int:
        """
        Microseconds since the world began.
        """
    def plan(self, /, after: SupportsIndex, action: str) -> None:
        """
        Has `serve_guests` do an action after so many microseconds. Raises `SimError`.
        """
    def poll_guests(self, /) -> tuple[str, int, bytes] | None:
        """
        The next thing for a guest: ``"connected"``, ``"data"`` or ``"closed"``, the connection, and the bytes.
        """
    def report(self, /) -> Report:
        """
        How the script went, as far as it was carried out.
        """
    def run(self, /) -> Report:
        """
        Carries out the script that the world was made from, to its end.
        """
    def run_for(self, /, duration: SupportsIndex) -> None:
        """
        Goes on for so many microseconds.
        """
    def run_line(self, /) -> int | None:
        """
        Carries out the next line of the script that the world was made from, and returns its number; `None` at the end.

        What is not as expected stands in the `report`, and the script goes on.
        """
    def run_until(self, /, at: SupportsIndex) -> None:
        """
        Goes on until that time: everything that is due by then happens. Does nothing if it is past.
        """
    def seek(self, /, at: SupportsIndex) -> None:
        """
        Goes to a time, back or on: everything that was due by then has happened, and every action until then was done.
        """
    def seek_event(self, /, events: SupportsIndex) -> None:
        """
        Goes to where so many events were processed, back or on, and every action until then was done.
        """
    def seek_moment(self, /, moment: Moment) -> None:
        """
        Goes to a moment that was, as `moment` named it. Raises `SimError` (code ``no_such_moment``) for one of another branch.
        """
    def serve_guests(self, /, least: SupportsIndex = 0, most: SupportsIndex = ...) -> bool:
        """
        Lets `least` microseconds pass, and up to `most` more while guests wait for the world. Says whether they still wait.
        """
    def state_hash(self, /) -> str:
        """
        A hash of all that can be seen of the world, as 16 hexadecimal digits, the same on every platform and in every language.
        """
    def step(self, /) -> bool:
        """
        Lets the next thing happen. Says whether there was one.
        """
    def to_script(self, /) -> str:
        """
        The script that leads to this moment in any world of this version.

        A world that was made from a script and has not moved since returns that script.
        """
    def until(self, /, predicate: str, within: SupportsIndex = ...) -> bool:
        """
        Goes on until something holds, for so many microseconds at the most; default 10 seconds. Says whether it holds.

        `predicate` is what a script would expect: ``"leader != none"``, ``"commit 1 >= 3"``. Raises `SimError` (code
        ``invalid_question``).
        """
    def view(self, /) -> View:
        """
        All that a drawing of this moment needs: machines, logs, timers, messages in flight, clients. See `View`.
        """
    def violations(self, /) -> list[Violation]:
        """
        What does not hold: the first `Violation` of each invariant.
        """
    def write(self, /, link: SupportsIndex, data: Buffer | str) -> None:
        """
        Writes to a connection: RESP, or HTTP to etcd.
        """

def command_info(argv: Iterable[Any]) -> CommandInfo | None:
    """
    What is known of the command that begins so, in any case; if it has subcommands, of the one that is named. `None` if neither
    Redis 8.2 nor Valkey 9.1 has such a command or subcommand.

    >>> from quorate.cluster import command_info
    >>> info = command_info(["mget", "a", "b"])
    >>> info.name, info.arity, "readonly" in info.flags, info.request_policy
    ('mget', -2, True, 'multi_shard')
    """

def create(nodes: SupportsGetItem[int, tuple[str, int]], replicas: SupportsIndex = 0, seed: SupportsIndex = 0) -> Creation:
    """
    Plans a cluster of these nodes, as ``redis-cli --cluster create`` would: hosts take turns in being given primaries, slots are dealt
    out in order, and replicas go to other hosts than their primary's and each other's, as far as there are some.

    `replicas` is how many each primary has; default none. Where that is not had at once, replicas are exchanged at random; `seed` decides those.
    Raises `PlanningError`.
    """

def creation_steps(creation: Creation, nodes: SupportsGetItem[int, tuple[str, int]], names: SupportsGetItem[int, str], ip: str | None = None, bus_port: SupportsIndex | None = None) -> list[Step]:
    """
    What `Creation.steps` does.
    """

def decide(slot: int, serving: SlotServing, asked: Asked) -> Decision:
    """
    What a node does with a command whose (first) key belongs to `slot`. The order of the questions is the server's, and it matters.

    >>> from quorate.cluster import Asked, SlotServing, decide
    >>> str(decide(3999, SlotServing("other", ("10.0.0.2", 6379)), Asked(keys=1)))
    'MOVED 3999 10.0.0.2:6379'
    """

def decode_conf_change(data: Buffer) -> ConfChange:
    """
    What `ConfChange.decode` does.
    """

def decode_conf_change_v1(data: Buffer) -> ConfChangeV1:
    """
    What `ConfChangeV1.decode` does.
    """

def decode_hard_state(data: Buffer) -> HardState:
    """
    What `HardState.decode` does.
    """

def decode_snapshot(data: Buffer) -> Snapshot:
    """
    What `Snapshot.decode` does.
    """

def driver_directives(lines: SupportsGetItem[int, str]) -> list[list[str]]:
    """
    Returns the directives of a configuration file that a `Sentinel` does not apply, each as its words with the name in lower case.

    Apply them, or tell the user that you do not. Refuse to start if you ignore one that restricts access. Raises `SettingError`.

    >>> from quorate.sentinel import driver_directives
    >>> driver_directives(["PORT 26380", "requirepass secret", 'dir "/my data"'])
    [['port', '26380'], ['dir', '/my data']]
    """

def encode(value: Any, protocol: SupportsIndex = 3) -> bytes:
    """
    The bytes of one Python value: `None`, `bool`, `int` (a big number beyond 64 bits), `float`, bytes-like and `str` (bulk
    strings), `list` and `tuple` (arrays), `set` and `frozenset`, `dict` and `Pairs` (maps), `Push`, `Verbatim`, `ReplyError` and
    `Attributed`, in each other as deep as they come.

    - `protocol`: 3 (default) or 2, with RESP2's forms of what it lacks. Raises `ValueError` for any other.

    Raises `TypeError` for a value of any other type, and `EncodeError` for one that cannot be written, such as a `Push` in a list.

    >>> from quorate.resp import encode
    >>> encode({"a": [1, None]})
    b'%1\\r\\n$1\\r\\na\\r\\n*2\\r\\n:1\\r\\n_\\r\\n'
    >>> encode({"a": [1, None]}, protocol=2)
    b'*2\\r\\n$1\\r\\na\\r\\n*2\\r\\n:1\\r\\n$-1\\r\\n'
    """

def encode_command(*args: "Buffer | str | int | float | list[Any] | tuple[Any, ...]") -> bytes:
    """
    The bytes of one command, its name first: `encode_command("SET", key, value)`, or with one list or tuple of all.

    Arguments are bytes-like, `str` (as UTF-8), `int` and `float` (as their `repr`). A name that is no text, as `os.fsdecode` or a
    decoder with ``errors="surrogateescape"`` gives it, goes out as the bytes that it came from. The command's own name is sent as it is:
    of one of two words, such as ``CONFIG GET``, each is an argument.

    Raises `TypeError` for anything else, `bool` and `None` included, and if there is no argument at all.

    >>> from quorate.resp import encode_command
    >>> encode_command("GET", "key")
    b'*2\\r\\n$3\\r\\nGET\\r\\n$3\\r\\nkey\\r\\n'
    >>> encode_command(["INCRBY", b"key", 7])
    b'*3\\r\\n$6\\r\\nINCRBY\\r\\n$3\\r\\nkey\\r\\n$1\\r\\n7\\r\\n'
    """

def encode_conf_change(change: ConfChange) -> bytes:
    """
    What `ConfChange.encode` does.
    """

def encode_conf_change_v1(change: ConfChangeV1) -> bytes:
    """
    What `ConfChangeV1.encode` does.
    """

def encode_hard_state(state: HardState) -> bytes:
    """
    What `HardState.encode` does.
    """

def encode_pipeline(commands: Iterable[list[Any] | tuple[Any, ...]]) -> bytes:
    """
    The bytes of many commands, one after the other. Each is a list or tuple of its arguments, as `encode_command` takes them.

    Raises `TypeError` if one is not, or has an argument that cannot be sent.

    >>> from quorate.resp import encode_pipeline
    >>> encode_pipeline([("INCR", "a"), ["GET", "b"]])
    b'*2\\r\\n$4\\r\\nINCR\\r\\n$1\\r\\na\\r\\n*2\\r\\n$3\\r\\nGET\\r\\n$1\\r\\nb\\r\\n'
    """

def encode_snapshot(snapshot: Snapshot) -> bytes:
    """
    What `Snapshot.encode` does.
    """

def fix(nodes: SupportsGetItem[int, NodeSlots], databases: SupportsIndex = 0, *, maps: SupportsGetItem[int, SlotMap] = ..., force: bool = False) -> list[Step]:
    """
    Plans how open slots are closed, slots that nobody has are given to somebody, and slots that several have are given to one of them,
    from what each primary says of itself. No step loses a key: whose a slot is to be gets the keys of all others. `databases` is as in
    `move_slot`. A migration that both sides know of is always completed.

    **Pass `maps`**, the ``CLUSTER NODES`` of every node in `nodes`. They show which primaries are missing. If the plan could lose their
    keys, this raises `PlanningError` (code ``primary_unreachable``). `force` gives those keys up. Without `maps`, a primary that is down
    keeps its slots only if it has more than 64, or an open slot names it: the plan then stops with ``Slot … is already busy``.
    """

def group_by_slot(keys: Iterable[Buffer | str]) -> dict[int, list[int]]:
    """
    Which keys live together: for each slot, in slot order, the indices of its keys, in the order of the keys.

    Raises `TypeError` if a key is neither bytes-like nor `str`.

    >>> from quorate.cluster import group_by_slot
    >>> group_by_slot(["b", "a", "{b}c"])
    {3300: [0, 2], 15495: [1]}
    """

def hash_tag(key: Buffer | str) -> bytes:
    """
    The bytes of a key that are hashed: what stands between the first `{` and the next `}` if that is not empty, else all.

    >>> from quorate.cluster import hash_tag
    >>> hash_tag("{user:1000}.following"), hash_tag("foo{}bar")
    (b'user:1000', b'foo{}bar')
    """

def key_slot(key: Buffer | str) -> int:
    """
    The slot of a key, 0 to 16,383: the CRC16 of its hash tag, modulo 16,384. Linear in the bytes hashed.

    >>> from quorate.cluster import key_slot
    >>> key_slot("somekey"), key_slot(b"foo{hash_tag}")
    (11058, 2515)
    """

def key_slots(keys: Iterable[Buffer | str]) -> list[int]:
    """
    The slots of many keys, in their order. One call for a pipeline's keys costs less than one for each.

    Raises `TypeError` if a key is neither bytes-like nor `str`.

    >>> from quorate.cluster import key_slots
    >>> key_slots(["a", "b", "{a}c"])
    [15495, 3300, 15495]
    """

def keys_of(argv: Iterable[Any]) -> list[KeyPosition]:
    """
    The keys of a command, in the order in which the server finds them, and what is done to each. A command without keys has none;
    channels of sharded pub/sub are among them, as ``not_key``, for they are hashed like keys.

    What ``COMMAND GETKEYSANDFLAGS`` says, without asking a server: it knows the commands of Redis 8.2 and Valkey 9.1. Raises `KeysError`.

    >>> from quorate.cluster import keys_of
    >>> argv = ["ZUNIONSTORE", "sum", 2, "a", "b", "WEIGHTS", 1, 2]
    >>> [argv[key.index] for key in keys_of(argv)]
    ['sum', 'a', 'b']
    """

def merge(plan: Plan, replies: SupportsGetItem[int, Any]) -> Any:
    """
    Makes one reply of those to a plan's parts, in their order. An exception in the place of one, as `asyncio.gather` gives it, stands for
    a node that did not answer; a `ReplyError` is a reply.

    The command's tips say how: values of keys go where their keys stand, numbers are added up, lists of whole nodes are joined. Where only
    the command itself knows (``INFO``), the replies come as a list. Raises `MergeError`, which says which parts failed, and with what.
    """

def migrate(map: SlotMap, moves: SupportsGetItem[int, SlotMove], servers: Literal["valkey", "redis"]) -> list[Step]:
    """
    The steps by which slots move as a whole, with all their keys in all databases: no client meets a slot that is half here and half there.

    Servers do it by themselves: ``"valkey"`` since version 9, ``"redis"`` since 8.4. The last steps send each new owner an ``EXISTS``,
    which it answers with ``MOVED`` if the slots did not arrive. Raises `PlanningError`.

    >>> from quorate.cluster import SlotMap, planning
    >>> text = "a 10.0.0.1:6379@16379 master - 0 0 1 connected 0-9999\\nb 10.0.0.2:6379@16379 master - 0 0 2 connected 10000-16383"
    >>> moves = [planning.SlotMove(slot, "a", "b") for slot in (5, 6, 9)]
    >>> steps = planning.migrate(SlotMap.from_nodes(text, ("10.0.0.1", 6379)), moves, "valkey")
    >>> b" ".join(steps[0].argv)
    b'CLUSTER MIGRATESLOTS SLOTSRANGE 5 6 9 9 NODE b'
    """

def migration_over(reply: Any) -> bool:
    """
    Reads what a node answered in an `AwaitMigration`: whether its latest migration has succeeded and none is in progress.

    Redis retries a failed import without limit, so that is not an end. Raises `PlanningError` (code ``migration_failed``) if the latest
    migration failed or was cancelled, or if the node lists none, as after a restart.
    """

def move_slot(slot: SupportsIndex, from_: tuple[tuple[str, int], str], to: tuple[tuple[str, int], str], others: SupportsGetItem[int, tuple[str, int]], databases: SupportsIndex = 0) -> list[Step]:
    """
    Returns the steps that move a slot while clients go on. `from_` and `to` are the address and the name of the two nodes, `others` the
    remaining primaries.

    `databases` is the value of ``CONFIG GET cluster-databases``, or 1 if there is no such setting. Without it, the steps move database 0, and the
    old owner refuses to give up a slot that has keys in another. Unless it is 1, the old owner is told first, so the two nodes redirect clients
    to each other until the next step.

    Prefer `move_slots`, which checks the move against the map and handles a primary's last slot.
    """

def move_slots(map: SlotMap, moves: SupportsGetItem[int, SlotMove], databases: SupportsIndex = 0) -> list[Step]:
    """
    Returns the steps for `moves`, one slot after the other. `databases` is as in `move_slot`.

    Dead primaries are not told of the moves. A primary that gives away its last slot becomes a replica, and gets no later commands.
    Before each claim, the plan checks that the source has not failed over.

    Raises `PlanningError` if a source or a target is down, a source does not own its slot, or a slot is open between other nodes.
    """

def pack_command(cmd: "tuple[Any, ...]") -> bytes:
    """
    The bytes of a command: a `tuple` of its name and arguments.
    """

def parse_redirect(error: Buffer | str | ReplyError) -> Redirect | None:
    """
    What `Redirect.parse` does.
    """

def plan(argv: Iterable[Any], map: SlotMap, reads: ReadRouter | None = None) -> Plan:
    """
    Plans where a command goes: its keys' slots, its tips and the map decide. Reads go where `reads` says; without it, to primaries.

    A command whose tips allow it is split by slot, even where one node serves several of them, because the server takes keys of one slot
    only. What is split is not atomic any more. ``MSETNX`` is not split, although its tips say so: all or nothing is what it is for.

    Raises `PlanError`.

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
    The range end for all keys that begin with ``prefix``: for the empty prefix together with a key of one zero byte.

    >>> from quorate.revision import prefix_end
    >>> prefix_end("queue/")
    b'queue0'
    """

def rebalance(map: SlotMap, weights: dict[str, SupportsFloat | SupportsIndex] = ..., *, use_empty: bool = False, threshold: SupportsFloat | SupportsIndex = 2.0) -> list[SlotMove]:
    """
    Plans which slots move so that each primary has its share, as ``redis-cli --cluster rebalance`` would. Nothing moves if everybody is
    within the threshold.

    - `weights`: by the names of nodes; 1 where nothing is said. A node of weight 0 gives all that it has.
    - `use_empty`: whether primaries without slots get some, whatever their weight. Dead ones never do.
    - `threshold`: by more than how many percent a node must be off for anything to be done.

    Raises `PlanningError`, also if a slot is open, has no owner, or has a dead one.
    """

def reshard(map: SlotMap, slots: SupportsIndex, to: str, from_: SupportsGetItem[int, str] = ...) -> list[SlotMove]:
    """
    Plans which slots move to a primary, as ``redis-cli --cluster reshard`` would: each source gives in proportion to what it has, its
    lowest slots first. Exactly `slots` slots move if the sources have that many. `move_slots` returns the steps.

    Nodes go by name; without sources, all other primaries are meant. Raises `PlanningError`, also if a slot is open, has no owner, or has
    a dead one.
    """

def rewrite_config(file: SupportsGetItem[int, str], persisted: SupportsGetItem[int, str]) -> list[str]:
    """
    Returns a configuration file with the lines of a `Persist` in it. Comments and other directives stay.

    >>> from quorate.sentinel import rewrite_config
    >>> rewrite_config(["SENTINEL current-epoch 1", "port 26380"], ["sentinel current-epoch 2"])
    ['sentinel current-epoch 2', 'port 26380']
    """

def script_paths(argv: Iterable[Buffer | str]) -> list[str]:
    """
    Returns the paths that a command would set as scripts. Report each missing one with `Sentinel.script_missing` first.

    >>> from quorate.sentinel import script_paths
    >>> script_paths(["SENTINEL", "SET", "mymaster", "notification-script", "/etc/notify.sh"])
    ['/etc/notify.sh']
    """

def split_inline(line: Buffer | str) -> list[bytes]:
    """
    The arguments of a line of text, split as a Redis server and redis-cli split it: at white space, with ``"\\x00\\n"`` and
    ``'...'`` quoted.

    Raises `UnbalancedQuotes` if a quote is not closed, or if something follows a closing one.

    >>> from quorate.resp import split_inline
    >>> split_inline(r'set "a\\x62c" hello')
    [b'set', b'abc', b'hello']
    """

def tag_for_slot(slot: int) -> str:
    """
    A hash tag for a slot: a short text such that `"{" + tag + "}"` anywhere in a key puts the key there.

    It is the shortest of letters and digits, the first in the order of `0-9A-Za-z` among those.
    Raises `UnknownSlot` if `slot` is not from 0 to 16,383.

    >>> from quorate.cluster import key_slot, tag_for_slot
    >>> key_slot("{%s}:config" % tag_for_slot(9000))
    9000
    """

def to_json(request: Request) -> tuple[str, str]:
    """
    The path and the body with which a request is sent to etcd's gateway: ``to_json(TxnRequest([mutex.guard()], [PutRequest("k", "v")]))``.
    """
