"""What a client's namespaces and event loops share: its settings, its listeners, and its driver for each loop."""

from __future__ import annotations

import asyncio
import os
import ssl
import weakref
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from .._errors import RevisionError
from .._quorate import EtcdPools
from .driver import Driver, Observers
from .links import now_ms
from .reports import GAUGES, Stats


class Drivers:
    """The drivers of one client. A new one takes over the auth token and the member of the last that has served a call."""

    _last_stats: list[Any] | None = None
    """The place where its metrics find its statistics after it was dropped."""

    def __init__(
        self, endpoints: Sequence[object], tls: ssl.SSLContext | None, settings: dict[str, Any], protocol: str = "auto"
    ) -> None:
        _check_unicode(settings["password"])
        self._urls, self._tls, self._settings, self._protocol = list(map(str, endpoints)), tls, settings, protocol
        self._unused = EtcdPools(self._urls, protocol, tls is not None, **settings)
        self._latest: dict[int, EtcdPools] = {}
        self._drivers: dict[tuple[int, asyncio.AbstractEventLoop], Driver] = {}
        self._past_counters: dict[int, Counter[str]] = {}
        self._is_closed = False
        self.observers = Observers()
        weakref.finalize(self, _release, self._drivers).atexit = False

    def __reduce__(self) -> tuple[Any, ...]:
        """Copies and pickles have the settings, including the password, but no connections."""
        return Drivers, (self._urls, self._tls, dict(self._settings), self._protocol)

    def __del__(self) -> None:
        if self._last_stats is not None:
            self._last_stats[0] = self.stats()

    def current(self) -> Driver:
        key = os.getpid(), asyncio.get_running_loop()
        if key not in self._drivers:
            for pid, loop in list(self._drivers):
                if loop.is_closed() and (unused := self._drivers.pop((pid, loop), None)):
                    self._retire(unused)
            pools = self._latest.get(key[0], self._unused).sibling(int.from_bytes(os.urandom(8)))
            self._drivers[key] = driver = Driver(pools, self._tls, self._latest, self.observers)
            # Another thread may have closed the client, or changed the password, before it could see this driver.
            pools.machine.login(self._settings["password"], self._settings["user"], now=now_ms())
            if self._is_closed:
                driver.start_closing()
        return self._drivers[key]

    async def close(self) -> None:
        """Closes the drivers of all loops, and waits for that of the running one."""
        self.start_closing()
        await self.close_current()

    def start_closing(self) -> None:
        self._is_closed = True
        _release(self._drivers)

    async def close_current(self) -> None:
        await self.current().close()

    def login(self, password: str, user: str | None) -> None:
        _check_unicode(password)
        self._unused.machine.login(password, user, now=now_ms())
        self._settings.update(password=password, user=self._settings["user"] if user is None else user)
        for driver in self._own_drivers():
            driver.machine.login(password, user, now=now_ms())
            with suppress(RuntimeError):  # The event loop is closed.
                driver.loop.call_soon_threadsafe(driver.flush)

    def stats(self) -> Stats:
        total = self._past_counters.get(os.getpid(), Counter()).copy()
        for driver in self._own_drivers():
            total.update(driver.pools.stats())
        return Stats(**total)

    @property
    def first_address(self) -> tuple[str, int]:
        return self._unused.endpoint(0)[:2]

    def _own_drivers(self) -> list[Driver]:
        return [driver for driver in list(self._drivers.values()) if not driver.is_inherited]

    def _retire(self, driver: Driver) -> None:
        if not driver.is_inherited:
            counters = {name: count for name, count in driver.pools.stats().items() if name not in GAUGES}
            self._past_counters.setdefault(os.getpid(), Counter()).update(counters)
        driver.release()


def _check_unicode(password: object) -> None:
    """A `UnicodeEncodeError` would contain the password."""
    if isinstance(password, str) and any("\ud800" <= character <= "\udfff" for character in password):
        raise RevisionError("the password must be valid Unicode", "invalid_argument")


def _release(drivers: dict[tuple[int, asyncio.AbstractEventLoop], Driver]) -> None:
    for driver in list(drivers.values()):
        driver.release()
