"""The outputs of `quorate.client.Client`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, TypeAlias

from ._sentinel import Address


@dataclass(frozen=True, slots=True)
class Connect:  # {@core client::Output::Connect}
    """Open a connection, then call `Client.connected` or `Client.closed`."""

    link: int  # {@core}
    """The ID of the new connection."""
    address: Address  # {@core}
    """The server's address."""
    tls: bool
    """Whether to use TLS. The server's certificate must be valid for the host of `address`."""


@dataclass(frozen=True, slots=True)
class Send:  # {@core client::Output::Send}
    """Write all of these bytes to a connection, in order."""

    link: int  # {@core}
    """The connection ID."""
    data: bytes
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


ClientOutput: TypeAlias = Connect | Send | Close | Done | Failed | Message | Interrupted | Invalidated | Monitored | Ended
"""Any output of `Client.drain`, for annotations."""
