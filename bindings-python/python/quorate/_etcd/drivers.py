"""A client's settings, and its driver for each event loop."""

from __future__ import annotations

import asyncio
import os
import ssl
import weakref
from collections.abc import Sequence
from typing import Any

from .._quorate import ClusterClient, EtcdPools
from .driver import Driver
from .http import Endpoint


class Drivers:
    """The drivers of one client. A new one takes over the auth token and the member of the last that has served a call."""

    def __init__(
        self, endpoints: Sequence[Endpoint], tls: ssl.SSLContext | None, settings: dict[str, Any], protocol: str = "auto"
    ) -> None:
        self._arguments = endpoints, tls, settings, protocol
        self._unused = EtcdPools(ClusterClient([endpoint.url for endpoint in endpoints], **settings), protocol)
        self._latest: dict[int, EtcdPools] = {}
        self._drivers: dict[tuple[int, asyncio.AbstractEventLoop], Driver] = {}
        weakref.finalize(self, _release, self._drivers).atexit = False

    def __reduce__(self) -> tuple[Any, ...]:
        """Copies and pickles have the settings, but no connections."""
        return Drivers, self._arguments

    def current(self) -> Driver:
        key = os.getpid(), asyncio.get_running_loop()
        if key not in self._drivers:
            for pid, loop in list(self._drivers):
                if loop.is_closed() and (unused := self._drivers.pop((pid, loop), None)):
                    unused.release()
            pools = self._latest.get(key[0], self._unused).sibling(int.from_bytes(os.urandom(8)))
            self._drivers[key] = Driver(pools, *self._arguments[:2], self._latest)
        return self._drivers[key]


def _release(drivers: dict[tuple[int, asyncio.AbstractEventLoop], Driver]) -> None:
    for driver in drivers.values():
        driver.release()
