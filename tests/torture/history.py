"""The record of one round: what the callers saw, and what the proxies saw on the wire.

Times are seconds on the runner's monotonic clock. An operation's `start` is no later than the real one, and its `end` no
earlier. Replies are JSON values, and an error reply is ``{"error": text}``.
"""

from __future__ import annotations

import json
from bisect import bisect_left
from dataclasses import asdict, dataclass, field
from math import inf
from pathlib import Path
from typing import Any, Literal

URL_OPTIONS = {"timeout_ms": 2_000, "connect_timeout_ms": 1_000, "silence_ms": 800, "idle_timeout_ms": 1_000}
CACHE_STALE_MS = 200
TICK_SECONDS = 0.2
"""The pause between a worker's answer to one ping and the next ping."""
KEEPALIVE_SECONDS = 3.0
"""When a half-open connection with a blocked command is reset. The proxy's kernel answers the probes that would do that."""
PASSWORD_PREFIX = "secret"
"""A password is this and a serial number."""
TAG_PREFIX = "#"
"""Begins the arguments that occur in only one command of a round."""
PACKAGED_DRIVERS = ("aio", "blocking", "node", "tokio")
"""Their workers also run scripts, choose nodes and use a credential provider."""
HASH_TAGS = ("{a}", "{b}", "{c}")
"""The workload's keys have these. A new cluster has one on each shard."""
STATIC_ELEMENTS = frozenset(f"static:{number}{HASH_TAGS[number % 3] if number < 30 else ''}" for number in range(120))
"""The keys, fields and members that every scan must find. Some are in the slots that move."""
SCRIPT_ERROR = "by the script"
"""Ends the error of a script that has written."""
LASTING = "lasting"
"""Begins the kind of a fault that every worker must get around before it is healed."""
KEY_EVENTS = "__keyevent@0__:sadd"
BURST_SIZE = 15_000
"""A burst's payloads are `burst1` and so on. Subscribers pause at the first."""

Argv = list[str]


def without_script(argv: Argv) -> Argv:
    """The scripts run one command, so the rules for that command apply."""
    return [argv[4], argv[3], *argv[5:]] if argv[0] in ("EVAL", "EVALSHA") else argv


def is_rejection(reply: Any) -> bool:
    return is_error(reply) and not reply["error"].endswith(SCRIPT_ERROR)


def is_error(reply: Any) -> bool:
    return isinstance(reply, dict) and "error" in reply


@dataclass
class Failure:
    code: str
    message: str
    may_be_done: bool


@dataclass
class Operation:
    id: int
    worker: str
    kind: str
    commands: list[Argv]
    start: float
    end: float = inf
    reply: Any = None
    failure: Failure | None = None
    interrupt: str | None = None
    """The interrupt of the runtime that hit it."""
    is_abandoned: bool = False
    """Whether the interrupt left the caller without an outcome."""

    @property
    def has_reply(self) -> bool:
        return self.end < inf and self.failure is None and not self.is_abandoned

    @property
    def has_succeeded(self) -> bool:
        return self.has_reply and not is_error(self.reply)


@dataclass
class Exchange:
    """A command that a proxy passed to a server."""

    connection: int
    argv: Argv
    sent: float
    outcome: Literal["ran", "rejected", "unknown"] = "unknown"
    """A command after ``MULTI`` takes its outcome and reply from ``EXEC``, and is rejected without one."""
    reply: Any = None
    replied: float = inf
    forwarded: float = inf
    """When the proxy had written the whole reply to the client."""


@dataclass
class Connection:
    id: int
    worker: str
    server: int
    opened: float
    is_sentinel: bool = False
    closed: float = inf
    closed_by: Literal["client", "server", "fault"] | None = None
    messages: list[tuple[str, str]] = field(default_factory=list)
    """The subscription and the payload of each message that was passed to the client."""
    subscriptions: list[str] = field(default_factory=list)
    """The subscriptions that the server has confirmed and not ended."""


@dataclass
class Message:
    """An item of a subscription's iterator: a payload, or the reason why it cannot resume."""

    worker: str
    subscription: str
    time: float
    payload: str | None = None
    gaps: int = 0
    """The sum of the subscription's `interruptions` and `missed`."""
    failure: Failure | None = None


@dataclass
class Fault:
    kind: str
    start: float
    end: float = inf
    server: int | None = None
    worker: str | None = None
    """The only worker that it hits."""
    hash_tag: str | None = None
    """The keys that move away from `server`."""


@dataclass
class Scan:
    """A scan from cursor 0 to cursor 0."""

    worker: str
    operations: list[int]


@dataclass
class History:
    topology: str
    ticks: dict[str, list[float]] = field(default_factory=dict)
    """When each worker answered a ping."""
    operations: list[Operation] = field(default_factory=list)
    exchanges: list[Exchange] = field(default_factory=list)
    connections: list[Connection] = field(default_factory=list)
    messages: list[Message] = field(default_factory=list)
    scans: list[Scan] = field(default_factory=list)
    faults: list[Fault] = field(default_factory=list)
    crashes: dict[str, str] = field(default_factory=dict)
    """The workers that exited, or wrote to standard error."""
    strict_workers: list[str] = field(default_factory=list)
    """The workers with `strict_pipelines=1`."""
    healed: float = inf
    """When the last fault was over and the servers were healthy."""

    def running_seconds(self, worker: str, start: float, end: float) -> float:
        """Returns a lower bound of the time for which a worker and the runner both ran. Stalls count as one tick at most."""
        ticks = self.ticks[worker]
        return max(0, bisect_left(ticks, end) - bisect_left(ticks, start) - 1) * TICK_SECONDS

    def save(self, path: Path) -> None:
        """Writes one line of JSON for each record."""
        with path.open("w") as file:
            for name, value in asdict(self).items():
                for item in value if isinstance(value, list) else [value]:
                    print(json.dumps({name: item}), file=file)
