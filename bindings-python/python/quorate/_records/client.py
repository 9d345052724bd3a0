"""The outputs and statistics of `quorate.client.Client`."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Literal, TypeAlias

from .. import _replies  # noqa: F401  # A client would otherwise load it during its first reply.
from .._lazy import keep_first_copy
from .._pickles import set_state
from .address import Address

# Written as unions, because stubtest refuses an alias of one `Literal` with several values.
Nodes: TypeAlias = Literal["all"] | Literal["primaries"] | Literal["replicas"]
"""A selection of a deployment's data servers."""

EventLevel: TypeAlias = Literal["debug"] | Literal["info"] | Literal["warning"]
"""The log level of an `Event`."""

EventKind: TypeAlias = (
    Literal["connect"]
    | Literal["connect_failed"]
    | Literal["disconnect"]
    | Literal["retry"]
    | Literal["redirect"]
    | Literal["failover"]
    | Literal["map_change"]
    | Literal["resubscribe"]
    | Literal["cache_flush"]
    | Literal["timeout"]
    | Literal["maintenance"]
    | Literal["credentials_failed"]
    | Literal["messages_dropped"]
    | Literal["cache_disabled"]
)
"""What an `Event` reports. Later releases may add kinds."""


@dataclass(frozen=True, slots=True)
class ConnectOptions:  # {@members client::ConnectOptions}
    """How to open the connection that a `Connect` requests."""

    is_unix: bool = False  # {@core}
    """Whether the address's host is the path of a Unix socket."""
    is_sentinel: bool = False  # {@core}
    """Whether the server is a sentinel, which may need other TLS settings than the data servers."""
    tls_name: str = ""  # {@core}
    """The name for TLS: send it as SNI unless it is an IP address, and verify the certificate against it."""
    keepalive_ms: int = 0  # {@core}
    """The idle time before TCP keepalive probes in milliseconds, or 0 for no keepalive."""
    is_tls_name_fixed: bool = False
    """Whether the URL sets `tls_name`. If not, a driver that connects to another host verifies that host's name."""


@dataclass(frozen=True, slots=True)
class Connect:  # {@core client::Output::Connect}
    """Open a connection, then call `Client.connected` or `Client.closed`."""

    link: int  # {@core}
    """The ID of the new connection."""
    address: Address  # {@core}
    """The server's address."""
    tls: bool
    """Whether to use TLS. The server's certificate must be valid for the ``tls_name`` of `options`."""
    options: ConnectOptions = field(default=ConnectOptions(), kw_only=True, compare=False, repr=False)
    """How to open the connection. With a URL that sets none of these options, a driver may ignore them."""


# Before Python 3.11.4, `dataclass` replaces a `__setstate__` that the class body defines.
Connect.__setstate__ = set_state  # type: ignore[attr-defined]


@dataclass(frozen=True, slots=True)
class Send:  # {@core client::Output::Send}
    """Write all of these bytes to a connection, in order."""

    link: int  # {@core}
    """The connection ID."""
    data: bytes = field(repr=False)
    """The bytes to write."""


@dataclass(frozen=True, slots=True)
class Close:  # {@core client::Output::Close}
    """Close a connection. Do not call `Client.closed` for it."""

    link: int  # {@core}
    """The connection ID."""


@dataclass(frozen=True, slots=True)
class Done:  # {@core client::Output::Done}
    """The server answered a request. The reply may be an error reply."""

    request: int  # {@core}
    """The request ID that was returned on submission."""
    reply: Any
    """The server's reply. An error reply is a `quorate.resp.ReplyError`."""


@dataclass(frozen=True, slots=True)
class Failed:  # {@core client::Output::Failed}
    """A request failed without a reply."""

    request: int  # {@core}
    """The request ID that was returned on submission."""
    error: Exception
    """The exception to raise in the caller: a `ClientError`, or the error of the text codec."""


@dataclass(frozen=True, slots=True)
class Message:  # {@core client::Output::Message}
    """A pub/sub message was received."""

    channel: str | bytes  # {@core}
    """The channel that the message was published to."""
    pattern: str | bytes | None  # {@core}
    """The matching pattern, for a pattern subscription."""
    payload: str | bytes  # {@core}
    """The published data."""
    sharded: bool = False
    """Whether the message came from a sharded channel (``SSUBSCRIBE``)."""


@dataclass(frozen=True, slots=True)
class Interrupted:  # {@core client::Output::Interrupted}
    """Subscriptions may have missed messages: their connection was lost, or one has a new
    `Client.subscription_error`. The client resubscribes automatically.
    """


@dataclass(frozen=True, slots=True)
class Invalidated:  # {@members client::Output::Invalidated}
    """A key with cached replies has changed. Discard any data derived from them. Emitted only with ``cache_mb``."""

    key: str | bytes | None
    """The invalidated key, or `None` if any key may have changed."""


@dataclass(frozen=True, slots=True)
class Monitored:  # {@core client::Output::Monitored}
    """A line of `MONITOR` output was received."""

    session: int  # {@core}
    """The ID of the session that sent `MONITOR`."""
    line: str | bytes  # {@core}
    """The time, the database, the client's address, and the command."""


@dataclass(frozen=True, slots=True)
class Ended:  # {@core client::Output::Ended}
    """A session's connection was lost, along with its watched keys. The session accepts no more commands."""

    session: int  # {@core}
    """The session ID."""


@dataclass(frozen=True, slots=True)
class Event:  # {@members client::Event}
    """Something that a client did or noticed. It never contains keys, values or passwords."""

    kind: EventKind  # {@core}
    """What happened. This determines which of the optional fields are set."""
    level: EventLevel  # {@core}
    """The log level."""
    message: str
    """The event as a line for a log. ``str(event)`` is the same."""
    address: str | None = None
    """The server concerned, as ``host:port``, before any address mapping."""
    target: str | None = None  # {@core}
    """The server that takes over."""
    command: str | None = None  # {@core}
    """The command's name in upper case."""
    channel: str | None = None  # {@core}
    """The channel or pattern. Bytes that are not UTF-8 are replaced."""
    slot: int | None = None  # {@core}
    """The hash slot."""
    count: int | None = None  # {@core}
    """The number of commands, slots, messages or cached replies."""
    cause: str | None = None  # {@core}
    """The reason, from the operating system, the TLS library, the server or the client."""

    def __str__(self) -> str:
        return self.message


@dataclass(frozen=True, slots=True)
class CredentialsNeeded:
    """Ask the credential provider, then call `Client.credentials_provided` or `Client.credentials_failed`."""


@dataclass(frozen=True, slots=True)
class Stats:  # {@core client::Stats}
    """A snapshot of a client's gauges, and of its counters since it was created."""

    connections: int = 0  # {@core}
    """The connections that are established now, including those to sentinels."""
    in_flight: int = 0  # {@core}
    """The requests that have no outcome yet, whether sent or not. A transaction is one request."""
    in_flight_bytes: int = 0  # {@core}
    """The size of their commands in bytes."""
    replies: int = 0  # {@core}
    """The requests that have ended with a reply, including error replies and cache hits."""
    failures: int = 0  # {@core}
    """The requests that have ended without a reply, including timeouts. Cancelled ones are not counted."""
    timeouts: int = 0  # {@core}
    """The requests whose deadline has passed."""
    retries: int = 0  # {@core}
    """The times that a command was sent again after a lost connection or a temporary error."""
    redirects: int = 0  # {@core}
    """The `MOVED` and `ASK` replies."""
    failovers: int = 0  # {@core}
    """The changes of a primary that the client has followed."""
    connection_failures: int = 0  # {@core}
    """The connections that could not be made, or were lost."""
    cache_hits: int = 0  # {@core}
    """The reads that the cache has answered."""
    cache_misses: int = 0  # {@core}
    """The cacheable reads that went to a server."""
    cache_entries: int = 0  # {@core}
    """The replies that are cached now."""
    cache_bytes: int = 0  # {@core}
    """Their approximate size in bytes."""


ClientOutput: TypeAlias = (
    Connect | Send | Close | Done | Failed | Message | Interrupted | Invalidated | Monitored | Ended | Event | CredentialsNeeded
)
"""Any output of `Client.drain_all`, for annotations. Later releases may add to it."""

keep_first_copy(__name__)
