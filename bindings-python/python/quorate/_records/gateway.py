"""The outputs of `quorate.revision.gateway.Gateway`."""

from dataclasses import dataclass, field
from typing import TypeAlias

from .._lazy import keep_first_copy


@dataclass(frozen=True, slots=True)
class Connect:  # {@core revision::gateway::Output::Connect}
    """Connect to a member, then call `Gateway.connected` or `Gateway.closed`. Only a proxy emits this."""

    link: int  # {@core}
    """The ID of the new connection."""
    member: int  # {@core}
    """The member's index, from 0."""


@dataclass(frozen=True, slots=True)
class Send:  # {@core revision::gateway::Output::Send}
    """Write bytes to a connection. If a client's send buffer grows too large, close the connection: the client can
    resume its watch after reconnecting.
    """

    link: int  # {@core}
    """The connection ID."""
    data: bytes = field(repr=False)
    """The bytes to write."""


@dataclass(frozen=True, slots=True)
class Close:  # {@core revision::gateway::Output::Close}
    """Close a connection after writing all its pending bytes."""

    link: int  # {@core}
    """The connection ID."""


GatewayOutput: TypeAlias = Connect | Send | Close

keep_first_copy(__name__)
