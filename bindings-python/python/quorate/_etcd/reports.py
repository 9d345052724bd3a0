"""The events and the statistics of an etcd client."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal, TypeAlias

from .._lazy import keep_first_copy

EventKind: TypeAlias = (
    Literal["connect"]
    | Literal["connect_failed"]
    | Literal["member_lost"]
    | Literal["failover"]
    | Literal["protocol"]
    | Literal["retry"]
    | Literal["timeout"]
    | Literal["login_failed"]
    | Literal["lease_lost"]
    | Literal["lock_lost"]
    | Literal["leadership_lost"]
    | Literal["number_lost"]
    | Literal["number_claimed"]
    | Literal["relist"]
    | Literal["restore"]
    | Literal["watch_held_back"]
)
"""What an `Event` reports."""

GAUGES = ("in_flight", "leases", "watches")
"""The fields of `Stats` that describe the present. The others only grow."""


@dataclass(frozen=True, slots=True)
class Event:  # {@members revision::cluster::Event}
    """Something that an etcd client did or noticed. It never contains keys, values or passwords."""

    kind: EventKind  # {@core}
    """What happened. This determines which of the optional fields are set."""
    level: Literal["debug", "info", "warning"]  # {@core}
    """The log level."""
    message: str
    """The event as a line for a log. ``str(event)`` is the same."""
    endpoint: str | None = None  # {@core}
    """The URL of the member concerned."""
    name: str | None = None  # {@core}
    """The name of the lock, the election or the worker. Bytes that are not UTF-8 are replaced."""
    lease: int | None = None  # {@core}
    """The lease's ID."""
    cause: str | None = None  # {@core}
    """The reason, from the operating system, the TLS library, the server or the client."""

    def __str__(self) -> str:
        return self.message


@dataclass(frozen=True, slots=True)
class Stats:  # {@core revision::cluster::Stats}
    """A snapshot of an etcd client's gauges, and of its counters since it was created."""

    in_flight: int = 0  # {@core}
    """The calls that have no outcome yet, whether sent or not."""
    leases: int = 0  # {@core}
    """The leases that are kept alive now, including those of locks, elections and workers."""
    watches: int = 0  # {@core}
    """The watches and observers that run now."""
    replies: int = 0  # {@core}
    """The calls that etcd has answered, also with a refusal."""
    failures: int = 0  # {@core}
    """The calls that have ended in another way, including timeouts. Those cancelled before any effect are not
    counted.
    """
    timeouts: int = 0  # {@core}
    """The calls whose deadline has passed."""
    retries: int = 0  # {@core}
    """The times that a request was sent again after a lost connection or a temporary error."""
    failovers: int = 0  # {@core}
    """The times that another endpoint has replaced the one in use."""
    failed_checks: int = 0  # {@core}
    """The checks of a member that have failed."""
    logins: int = 0  # {@core}
    """The logins that have succeeded."""
    leases_lost: int = 0  # {@core}
    """The leases that were lost while they were held, including those of locks, elections and workers."""
    relists: int = 0  # {@core}
    """The times that a watch has listed its keys again."""


keep_first_copy(__name__)
