"""The settings and outputs of `quorate.sentinel.discovery`."""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple, TypeAlias

from .. import _errors
from .._errors import DiscoveryFailed
from .._lazy import keep_first_copy
from .._pickles import own_classes, publish
from .sentinel import Address, Close, Send, Trace

__all__ = ["Close", "Send", "Trace"]


class ReadPreference(enum.StrEnum):  # {@core sentinel::discovery::ReadPreference}
    """The kind of server that a request asks for."""

    PRIMARY = "primary"  # {@core}
    """Only the primary."""
    REPLICA = "replica"  # {@core}
    """Only a replica."""
    REPLICA_OR_PRIMARY = "replica_or_primary"  # {@core}
    """A replica, or the primary if no replica is up and synchronized."""
    ANY = "any"  # {@core}
    """The primary or a replica, chosen by weight."""


class Stale(enum.StrEnum):  # {@core sentinel::discovery::Stale}
    """The policy for reading from replicas that have lost their link to the primary, and so may have stale data."""

    LAST_RESORT = "last_resort"  # {@core}
    """Use a stale replica only if no other permitted server is available, as happens during a failover."""
    NEVER = "never"  # {@core}
    """Never use a stale replica."""


@dataclass(frozen=True, slots=True)
class Config:  # {@core sentinel::discovery::Config} Its constructor raises `SettingError` if one is invalid.
    """Settings of a `Discovery`. Its constructor raises `SettingError` if one is invalid."""

    name: str  # {@core}
    """The master name under which the sentinels monitor the primary."""
    sentinels: Sequence[Address | tuple[str, int]]  # {@core}
    """The addresses of the initial sentinels. At least one."""
    sentinel_timeout_ms: int = field(default=500, kw_only=True)  # {@core}
    """The time to connect to a sentinel and get its replies. Default 500 ms; at least 1."""
    node_timeout_ms: int = field(default=1_000, kw_only=True)  # {@core}
    """The time to connect to a server and verify its role. Default 1,000 ms; at least 1."""
    give_up_after_ms: int | None = field(default=10_000, kw_only=True)
    """The time for which a request is retried before it fails. Default 10,000 ms. With 0, each sentinel is tried once.
    With `None`, a request is retried forever.
    """
    backoff_ms: int = field(default=100, kw_only=True)  # {@core}
    """The delay after a failed round of sentinel queries. It doubles with each failed round, up to `max_backoff_ms`,
    plus up to 25% jitter. Default 100 ms; at least 1.
    """
    max_backoff_ms: int = field(default=2_000, kw_only=True)  # {@core}
    """The maximum delay between failed rounds, before jitter. It is also the delay before a lost subscription is
    reopened. Default 2,000 ms.
    """
    check_every_ms: int | None = field(default=10_000, kw_only=True)
    """The interval between checks that the primary has not changed, while connections to it are open. A working
    connection does not prove that. Default 10,000 ms; `None` disables the checks.
    """
    listeners: int = field(default=1, kw_only=True)  # {@core}
    """The number of sentinels to subscribe to, in order to detect a failover immediately. Default 1; 0 disables
    subscriptions. Correctness does not depend on them.
    """
    min_other_sentinels: int = field(default=0, kw_only=True)  # {@core}
    """The number of other sentinels that a sentinel must be able to reach for its answer to be trusted. Those that
    it reports as down do not count. Default 0.
    """
    learn_sentinels: bool = field(default=True, kw_only=True)  # {@core}
    """Whether to also query sentinels that other sentinels report, after the initial ones. Those reported as down
    are not added. Default true.
    """
    max_sentinels: int = field(default=64, kw_only=True)  # {@core}
    """The maximum number of known sentinels. Default 64."""
    max_requests: int = field(default=1_024, kw_only=True)  # {@core}
    """The maximum number of pending requests. Default 1,024."""
    stale: Stale = field(default=Stale.LAST_RESORT, kw_only=True)  # {@core}
    """The policy for replicas that have lost their link to the primary. Default `Stale.LAST_RESORT`."""
    nat: Mapping[tuple[str, int], tuple[str, int]] = field(default_factory=dict, kw_only=True, hash=False)
    """The NAT mapping: from the announced address of a server or sentinel to the address to connect to instead."""
    weights: Mapping[tuple[str, int], int] = field(default_factory=dict, kw_only=True, hash=False)  # {@core}
    """The relative load-balancing weights of servers, by announced address. Default 1 for each; 0 excludes a server
    from load balancing.
    """
    seed: int = field(default=0, kw_only=True)  # {@core}
    """The random seed for backoff jitter, which keeps clients from retrying all at once."""
    trace: bool = field(default=False, kw_only=True)  # {@core}
    """Whether to emit trace outputs that explain each decision. Default false."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "sentinels", tuple(Address(*address) for address in self.sentinels))
        object.__setattr__(self, "stale", Stale(self.stale))


class HandedOut(NamedTuple):
    """A connection that `Resolved` has passed to the caller."""

    link: int
    """The connection ID."""
    address: Address
    """The server's address as announced by the sentinel, before NAT mapping."""
    role: Literal["primary", "replica"]
    """The server's confirmed role."""


@dataclass(frozen=True, slots=True)
class Connect:  # {@core sentinel::discovery::Output::Connect}
    """A request to open a connection. Report the result with `Discovery.connected` or `Discovery.disconnected`."""

    link: int  # {@core}
    """The ID of the new connection."""
    address: Address
    """The address to connect to, with `Config.nat` already applied."""
    purpose: Literal["ask", "listen", "node"]
    """The purpose of the connection. ``ask``: queries to a sentinel. ``listen``: a subscription on a sentinel.
    ``node``: a data server; complete the usual handshake (``AUTH``, ``HELLO``, ``SELECT``) before reporting it as
    connected.
    """


@dataclass(frozen=True, slots=True)
class Resolved:  # {@members sentinel::discovery::Output::Resolved}
    """The successful result of a request: an established connection that the caller now owns.

    Call `Discovery.disconnected` when it ends, and `Discovery.refused` when a command gets an error reply. Close it on
    `Invalidate`.
    """

    request: int  # {@core}
    """The ID of the request."""
    link: int  # {@core}
    """The ID of the established connection."""
    address: Address  # {@core}
    """The server's address as announced by the sentinel, before NAT mapping."""
    role: Literal["primary", "replica"]  # {@core}
    """The server's confirmed role."""


@dataclass(frozen=True, slots=True)
class Failed:  # {@core sentinel::discovery::Output::Failed}
    """The failure of a request."""

    request: int  # {@core}
    """The ID of the request."""
    error: DiscoveryFailed
    """The exception to raise in the caller."""


@dataclass(frozen=True, slots=True)
class Invalidate:  # {@core sentinel::discovery::Output::Invalidate}
    """A request to close a connection that was handed to the caller, because the server no longer serves its role.
    Do not report it as disconnected afterwards. Make a new request to replace it.
    """

    link: int  # {@core}
    """The ID of the connection to close."""
    reason: Literal["primary_moved", "promoted", "refused"]  # {@core}
    """The reason why the connection is no longer usable."""


@dataclass(frozen=True, slots=True)
class PrimaryChanged:  # {@core sentinel::discovery::Output::PrimaryChanged}
    """A notification that a different server has confirmed that it is the primary."""

    old: Address | None
    """The address of the previous primary, if one was known."""
    new: Address
    """The address of the new primary."""


Output: TypeAlias = Connect | Close | Send | Resolved | Failed | Invalidate | PrimaryChanged | Trace
"""Any output of a `Discovery`, for annotations."""


def failed(message: str, code: str, details: Mapping[str, Any]) -> DiscoveryFailed:
    """Returns the exception for an error code. The extension module looks this function up by name."""
    name = "".join(word.capitalize() for word in code.split("_"))
    class_: type[DiscoveryFailed] = getattr(_errors, name, DiscoveryFailed)
    return class_(message, code, details)


publish("quorate.sentinel.discovery", own_classes(globals()))

keep_first_copy(__name__)
