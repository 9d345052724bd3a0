"""The connections of `quorate.aio`.

asyncio's transports and TLS are Python code, in which a `KeyboardInterrupt` can lose a reply or send bytes twice, unnoticed.
So on its selector loop, the driver reads and writes the socket itself. Other loops, such as uvloop, supply a transport.
"""

from __future__ import annotations

import asyncio
import socket
from abc import ABC, abstractmethod
from functools import partial
from typing import Any, Protocol, cast

from . import sockets
from .connection import Connection
from .endpoint import Endpoint
from .outputs import Parts
from .poller import WRITE
from .reading import READS_PER_POLL, Source
from .tls import Tls


class Owner(Protocol):
    """The driver that gets a connection's events."""

    loop: asyncio.AbstractEventLoop
    read_buffer: memoryview

    def on_opened(self, connection: LoopConnection) -> None: ...
    def on_connected(self, link: int) -> None: ...
    def on_readable(self, link: int, source: Source) -> int: ...
    def on_received(self, link: int, data: bytes) -> None: ...
    def on_closed(self, link: int, cause: BaseException | None) -> None: ...
    def on_interrupt(self, error: BaseException) -> None: ...


async def first_to_connect(
    addresses: list[sockets.AddressInfo], delay_ms: int, keepalive_ms: int, tasks: set[asyncio.Task[Any]]
) -> socket.socket:
    """Makes staggered attempts at the addresses (RFC 8305). uvloop lacks asyncio's ``happy_eyeballs_delay``."""
    attempts: dict[asyncio.Task[None], socket.socket] = {}
    error: BaseException = OSError("the host has no address")
    try:
        while addresses or attempts:
            delay = None
            if addresses:
                delay = delay_ms / 1000
                address = addresses.pop(0)
                try:
                    attempt = sockets.new_socket(address, keepalive_ms)
                except OSError as refused:
                    error = refused
                    continue
                task = asyncio.create_task(asyncio.get_running_loop().sock_connect(attempt, address[4]))
                attempts[task] = attempt
                tasks.add(task)
                task.add_done_callback(tasks.discard)
            done, _ = await asyncio.wait(attempts, timeout=delay, return_when=asyncio.FIRST_COMPLETED)
            for task in done:
                failure = task.exception()
                if failure is None:
                    return attempts.pop(task)
                error = failure
                attempts.pop(task).close()
        raise error
    finally:
        for task, attempt in attempts.items():
            task.cancel()
            task.add_done_callback(partial(_close_attempt, attempt))


def _close_attempt(attempt: socket.socket, task: asyncio.Task[None]) -> None:
    # Only now has the loop stopped watching the socket.
    attempt.close()
    if not task.cancelled():
        task.exception()


async def open_connection(driver: Owner, link: int, connected: socket.socket, endpoint: Endpoint) -> None:
    """Wraps a connected socket in a `LoopConnection`, and passes it to the driver."""
    try:
        tls = None if endpoint.context is None else Tls(endpoint.context, endpoint.options.tls_name)
    except BaseException:
        connected.close()
        raise
    if isinstance(driver.loop, asyncio.SelectorEventLoop):
        SelectorConnection(driver, link, connected, tls).start()
    elif endpoint.options.is_unix:
        await driver.loop.create_unix_connection(lambda: TransportConnection(driver, link, connected, tls), sock=connected)
    else:
        await driver.loop.create_connection(lambda: TransportConnection(driver, link, connected, tls), sock=connected)


class LoopConnection(ABC):
    """A connection, with or without TLS, that reports its events to the driver."""

    def __init__(self, driver: Owner, link: int, connected: socket.socket, tls: Tls | None) -> None:
        self.link = link
        self.socket = connected
        self._driver = driver
        self._tls = tls

    def start(self) -> None:
        self._driver.on_opened(self)
        if self._tls:
            self._decrypt(self._tls, b"")
        else:
            self._driver.on_connected(self.link)

    def write(self, parts: Parts) -> None:
        if tls := self._tls:
            parts = tls.encrypt(parts)
            if tls.error:
                self._driver.loop.call_soon(self._driver.on_closed, self.link, tls.error)
        self._send(parts)

    def _decrypt(self, tls: Tls, data: bytes | memoryview) -> None:
        driver = self._driver
        tls.incoming.write(data)
        if not tls.is_established:
            tls.continue_handshake()
            # The first command leaves with the handshake's end. A second write could fail before the server's alert is read.
            if tls.is_established:
                driver.on_connected(self.link)
        while tls.is_established and not tls.is_ended and driver.on_readable(self.link, tls) and tls.has_more:
            pass
        if tls.outgoing.pending:
            self._send([tls.outgoing.read()])
        if tls.is_ended:
            driver.on_closed(self.link, tls.error)

    @abstractmethod
    def abort(self) -> None:
        """Closes the connection at once, without an event."""

    @abstractmethod
    def _send(self, parts: Parts) -> None: ...


class SelectorConnection(LoopConnection):
    def __init__(self, driver: Owner, link: int, connected: socket.socket, tls: Tls | None) -> None:
        super().__init__(driver, link, connected, tls)
        self._connection = Connection(self, link, connected)
        driver.loop.add_reader(connected, self._on_ready, False)

    def abort(self) -> None:
        if self.socket.fileno() >= 0:
            self._connection.is_lost = True
            self._connection.close()

    def watch(self, watched: socket.socket, events: int, handler: object, /) -> None:
        if events & WRITE:
            self._driver.loop.add_writer(watched, self._on_ready, True)
        else:
            self._driver.loop.remove_writer(watched)

    def close_socket(self, watched: socket.socket, /) -> None:
        self._driver.loop.remove_reader(watched)
        self._driver.loop.remove_writer(watched)
        watched.close()

    def _send(self, parts: Parts) -> None:
        # After a failure the socket is readable, and the server's remaining bytes are read first.
        if not self._connection.is_lost:
            self._connection.write(parts)

    def _on_ready(self, is_writable: bool) -> None:
        connection = self._connection
        try:
            if is_writable:
                connection.write_unsent()
            reads = 0
            while self._read() and self.socket.fileno() >= 0:
                reads += 1
                # If a write has failed meanwhile, read on: the server's last bytes explain the failure better.
                if not connection.is_lost and (not connection.has_more or reads >= READS_PER_POLL):
                    break
            if connection.is_lost:
                self._driver.on_closed(self.link, connection.error)
        except BaseException as error:
            self._driver.on_interrupt(error)
            raise

    def _read(self) -> int:
        if self._tls is None:
            return self._driver.on_readable(self.link, self._connection)
        buffer = self._driver.read_buffer
        if count := self._connection.read_into(buffer):
            self._decrypt(self._tls, buffer[:count])
        return count


class TransportConnection(LoopConnection, asyncio.Protocol):
    def abort(self) -> None:
        self._transport.abort()

    def _send(self, parts: Parts) -> None:
        # uvloop raises for a transport that is closing. Its `connection_lost` is about to be called.
        if not self._transport.is_closing():
            self._transport.writelines(parts)

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        # uvloop's transports do not inherit from asyncio's.
        self._transport = cast(asyncio.Transport, transport)
        self.start()

    def data_received(self, data: bytes) -> None:
        try:
            if self._tls:
                self._decrypt(self._tls, data)
            else:
                self._driver.on_received(self.link, data)
        except BaseException as error:
            self._driver.on_interrupt(error)
            raise

    def eof_received(self) -> None:
        # `connection_lost` comes a turn later, after a flush that would write to this connection.
        self._driver.on_closed(self.link, None)

    def connection_lost(self, error: Exception | None) -> None:
        self._driver.on_closed(self.link, error)
