"""The outputs of `quorate.revision.cluster.ClusterClient`."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TypeAlias

from .._errors import RevisionError
from .._lazy import keep_first_copy
from .._records.revision import Response


@dataclass(frozen=True, slots=True)
class HttpRequest:
    """Send this ``POST`` request, exactly once and without following redirects.

    Pass the response to `ClusterClient.received` and `ClusterClient.ended`, or call `ClusterClient.failed`.
    """

    stream: int
    """The ID of the exchange."""
    member: int
    """The member's index in the list of endpoints."""
    is_urgent: bool
    """Whether this is a health check or a keep-alive. These must never wait behind other requests."""
    is_watch: bool
    """Whether the response is an endless stream, whose pieces must be passed on as they arrive."""
    path: str
    """The path, to append to the member's URL."""
    headers: dict[str, str] = field(repr=False)
    """The header fields."""
    body: bytes = field(repr=False)
    """The JSON body."""


@dataclass(frozen=True, slots=True)
class Abort:
    """Abort an HTTP exchange. The client ignores anything that it receives later."""

    stream: int
    """The ID of the exchange."""


@dataclass(frozen=True, slots=True)
class Done:
    """A call has completed, or a cancelled recipe has released its lease."""

    id: int
    """The operation's ID, which is no longer in use."""
    response: Response | str | None
    """The response to `ClusterClient.call`, or the JSON response to `ClusterClient.call_raw`. Otherwise `None`."""
    error: RevisionError | None
    """The reason that the call failed, or `None`."""


@dataclass(frozen=True, slots=True)
class Ready:
    """A recipe has new events or has failed. Call `ClusterClient.next_event` until it has none."""

    id: int
    """The recipe's ID."""


@dataclass(frozen=True, slots=True)
class Closed:
    """The client is closed, and has no exchanges left."""


ClusterOutput: TypeAlias = HttpRequest | Abort | Done | Ready | Closed
"""Any output of a `ClusterClient`."""

keep_first_copy(__name__)
