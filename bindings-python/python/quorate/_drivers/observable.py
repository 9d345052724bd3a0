"""The methods for events and statistics that both clients have."""

from __future__ import annotations

import os
from abc import ABC, abstractmethod
from collections.abc import Iterable, Sequence
from contextlib import AbstractContextManager
from typing import Any, Protocol

from .._records.address import Address
from .._records.client import EventLevel, Stats
from . import statistics
from .base import Driver, Operation, Waiter
from .events import Listener
from .settings import Settings


class Trace:
    """An operation that is measured. Run `submit` in its place, and set its `result`."""

    def __init__(self, operation: Operation) -> None:
        self.result: Any = None
        self._operation = operation
        self._submitted: tuple[Driver, Sequence[int]] | None = None

    def submit(self, driver: Driver, waiter: Waiter, argument: Any, now: int) -> Sequence[int]:
        driver.machine._track_peers()
        requests = self._operation(driver, waiter, argument, now)
        self._submitted = (driver, requests) if requests else None
        return requests

    def take_peer(self) -> Address | None:
        """Returns the server that got the operation, if there was exactly one."""
        if self._submitted is None:
            return None
        driver, requests = self._submitted
        return driver.machine._take_peer(requests[0], len(requests))


class Tracer(Protocol):
    """Measures operations. `quorate.telemetry` supplies one."""

    def trace(self, operation: Operation, argument: Any, /) -> AbstractContextManager[Trace]: ...


class Observable(ABC):
    """A base of both ``Redis`` classes."""

    _last_stats: list[Any] | None = None
    """The place where its metrics find its statistics after it was dropped."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._tracer: Tracer | None = None

    def __del__(self) -> None:
        if self._last_stats is not None:
            self._last_stats[0] = self.stats()

    def add_listener(self, listener: Listener, *, level: EventLevel = "debug") -> None:
        """Calls `listener` with each `quorate.client.Event` of `level` or above. Adding it again changes its level.

        In `quorate.aio` it is a callback of the event loop. In `quorate.blocking` it runs on a thread of its own, for
        which up to 10,000 events wait. It may use the client. Its exceptions go to the loop's exception handler or to
        `sys.excepthook`. Events also go to the logger ``quorate``, as each record's ``event``.
        """
        self._settings.listeners.add(listener, level)
        self._follow_listeners()

    def remove_listener(self, listener: Listener) -> None:
        """Removes a listener. It still gets the events that came before.

        Raises `ClientError` (code ``invalid_argument``) if it was not added.
        """
        self._settings.listeners.remove(listener)
        self._follow_listeners()

    def stats(self) -> Stats:
        """Returns the statistics. Any thread may call this, also after the close. A forked child starts at zero."""
        return statistics.total(driver.stats() for driver in self._own_drivers())

    def _follow_listeners(self) -> None:
        for driver in self._own_drivers():
            driver.follow_listeners()

    def _own_drivers(self) -> list[Driver]:
        return [driver for driver in self._drivers() if driver.process == os.getpid()]

    @abstractmethod
    def _drivers(self) -> Iterable[Driver]: ...

    @abstractmethod
    def _execute(self, operation: Operation, argument: Any) -> Any:
        """Runs an operation, inside the tracer if there is one."""
