"""The sockets of an etcd client on one event loop."""

from __future__ import annotations

import asyncio
import errno
import os
import socket
import ssl
import sys
import time
import weakref
from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial
from typing import Any

from .._drivers import endpoint, sockets
from .._drivers.connection import Lookup
from .._drivers.loop_connections import LoopConnection, SelectorConnection, TransportConnection, first_to_connect
from .._drivers.reading import READ_SIZE, Source
from .._quorate import EtcdPools
from .._records.address import Address
from .._records.client import ConnectOptions
from .alpn import start_tls
from .defaults import TCP_KEEPALIVE_MS

_NEXT_ADDRESS_MS = 250

# Leases run out while this machine is suspended, but `time.monotonic` stops then, except on Windows.
_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))

_default_tls = cache(ssl.create_default_context)


def now_ms() -> int:
    return (time.monotonic_ns() if _CLOCK is None else time.clock_gettime_ns(_CLOCK)) // 1_000_000


class Links:
    """Opens, writes and closes connections. It passes their events to the pools, and then calls `flush`."""

    def __init__(self, pools: EtcdPools, tls: ssl.SSLContext | None, flush: Callable[[], None]) -> None:
        self.loop = asyncio.get_running_loop()
        self.read_buffer = memoryview(bytearray(READ_SIZE))
        self._pools, self._tls, self._flush = pools, tls, flush
        self._opening: dict[int, asyncio.Task[None]] = {}
        self._attempts: set[asyncio.Task[Any]] = set()
        self._connections: dict[int, LoopConnection] = {}
        self._sockets: dict[int, socket.socket] = {}
        self.close_sockets = weakref.finalize(self, _close_sockets, self._sockets)
        """Closes the sockets without the event loop, which may end before the client is closed."""
        self.close_sockets.atexit = False

    def connect(self, link: int, member: int, first_address: int, is_http2: bool) -> None:
        self._opening[link] = task = self.loop.create_task(self._open(link, member, first_address, is_http2))
        task.add_done_callback(partial(self._on_open_ended, link))

    def send(self, link: int, data: bytes) -> None:
        if connection := self._connections.get(link):
            connection.write([data])

    def close(self, link: int) -> None:
        if task := self._opening.pop(link, None):
            task.cancel()
        if connection := self._connections.pop(link, None):
            self._sockets.pop(link, None)
            connection.abort()

    def close_all(self) -> None:
        for link in [*self._opening, *self._connections]:
            self.close(link)

    def on_opened(self, connection: LoopConnection) -> None:
        if self._opening.pop(connection.link, None) is None:
            connection.abort()
        else:
            self._connections[connection.link], self._sockets[connection.link] = connection, connection.socket

    def on_connected(self, link: int) -> None:
        self._pools.connected(link, now_ms())
        self._flush()

    def on_readable(self, link: int, source: Source) -> int:
        if count := source.read_into(self.read_buffer):
            self.on_received(link, self.read_buffer[:count])
        return count

    def on_received(self, link: int, data: bytes | memoryview) -> None:
        self._pools.received(link, data, now_ms())
        self._flush()

    def on_closed(self, link: int, cause: BaseException | None) -> None:
        self.close(link)
        text = sockets.describe(cause) if cause else "the member closed the connection"
        self._pools.closed(link, _name_of(cause), text, now_ms())
        self._flush()

    def on_interrupt(self, error: BaseException) -> None:
        """Replaces all connections, because an exception may have lost some of their bytes."""
        for link in list(self._connections):
            self.close(link)
            self.loop.call_soon(self.on_closed, link, error)

    def _on_open_ended(self, link: int, task: asyncio.Task[None]) -> None:
        # `asyncio.run` cancels all tasks at its end, while leases are still to be revoked.
        if error := ConnectionAbortedError() if task.cancelled() else task.exception():
            self.on_closed(link, error)

    async def _open(self, link: int, member: int, first_address: int, is_http2: bool) -> None:
        host, port, tls_name = self._pools.endpoint(member)
        tls = None if tls_name is None else start_tls(self._tls or _default_tls(), tls_name, is_http2)
        addresses = await self._resolve(Address(host, port))
        first = first_address % len(addresses)
        connected = await first_to_connect(
            addresses[first:] + addresses[:first], _NEXT_ADDRESS_MS, TCP_KEEPALIVE_MS, self._attempts
        )
        # Only the default loop of Windows cannot watch a socket. A transport warns if its loop ends first.
        if sys.platform == "win32":
            await self.loop.create_connection(lambda: TransportConnection(self, link, connected, tls), sock=connected)
        else:
            SelectorConnection(self, link, connected, tls).start()

    async def _resolve(self, address: Address) -> list[sockets.AddressInfo]:
        """Does not use the loop's executor, in which a keep-alive would wait for the program's own work."""
        done = asyncio.Event()

        def finish() -> None:
            with suppress(RuntimeError):  # The loop is closed.
                self.loop.call_soon_threadsafe(done.set)

        lookup = Lookup(endpoint.Endpoint(address, ConnectOptions(), None), None, finish)
        while lookup.result is None:
            await done.wait()
        if isinstance(lookup.result, OSError):
            raise lookup.result
        return lookup.result


def _name_of(cause: BaseException | None) -> str:
    """Returns the name by which the core classifies an error."""
    if isinstance(cause, ssl.SSLError):
        return getattr(cause, "reason", None) or ""
    # A failed lookup has the system's error only as its text.
    is_out_of_files = cause and sockets.describe(cause) in map(os.strerror, [errno.EMFILE, errno.ENFILE])
    return "EMFILE" if is_out_of_files else ""


def _close_sockets(opened: dict[int, socket.socket]) -> None:
    while opened:
        opened.popitem()[1].close()
