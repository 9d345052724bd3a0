"""Moves bytes between real sockets and a simulated world, and advances the world's clock."""

import contextlib
import math
import selectors
import socket
import threading
import time
from collections.abc import Iterator, Sequence
from functools import partial

from .._quorate import Connections
from ..sim import SECOND, World
from ._port import Port, close

# Tests freeze `time.monotonic` with freezegun, which would stop the servers too.
read_clock = partial(time.clock_gettime, time.CLOCK_MONOTONIC) if hasattr(time, "CLOCK_MONOTONIC") else time.monotonic
# The seconds between two attempts to write to a guest whose socket is full.
RESEND_SECONDS = 0.001


class Listener:
    def __init__(self, world: World, real_time: bool, ports: Sequence[int]) -> None:
        """Listens for each machine on its entry of `ports`, or on a free port if that is 0."""
        self._world, self._may_lead = world, not real_time
        self._connections = Connections.of_world(world)
        self._lock = threading.Lock()
        self._sockets: dict[int, socket.socket] = {}
        self._unsent: dict[int, bytearray] = {}
        self._closing: set[int] = set()
        self._down: list[int] = []
        self._is_open = True
        with contextlib.ExitStack() as owned:
            self._selector = owned.enter_context(selectors.DefaultSelector())
            self._waker, waker_reader = (owned.enter_context(end) for end in socket.socketpair())
            self._waker.setblocking(False)
            self._read_waker = partial(waker_reader.recv, 1 << 12)
            self._selector.register(waker_reader, selectors.EVENT_READ, self._read_waker)
            self._ports = [owned.enter_context(contextlib.closing(Port(number))) for number in ports]
            self._owned = owned.pop_all()
        for machine, port in enumerate(self._ports, 1):
            if port.listener:
                self._register(port.listener, machine)
        self.ports = [port.number for port in self._ports]
        world.announce(self.ports)
        world.act(f"guest 0 set date {math.ceil(time.time() * 1000)}")
        self._clock, self._sleep_seconds = round(read_clock() * SECOND), 0.0
        self._thread = threading.Thread(target=self._serve, name="quorate.testing", daemon=True)
        self._thread.start()

    @contextlib.contextmanager
    def lock_world(self) -> Iterator[World]:
        """Locks the world, advances its clock and feeds it the guests' input. Yields it, then sends its output to the
        guests.
        """
        with self._lock:
            self._receive()
            try:
                yield self._world
            finally:
                self._respond()
                self._wake()

    def close(self) -> None:
        with self._lock:
            self._wake()
            self._is_open = False
        self._thread.join()

    def _serve(self) -> None:
        try:
            while self._is_open:
                self._selector.select(RESEND_SECONDS if self._unsent else self._sleep_seconds)
                with self._lock:
                    self._receive()
                    self._respond()
        finally:
            with self._lock:
                self._is_open = False
                for guest in self._sockets.values():
                    close(guest)
                self._owned.close()

    def _wake(self) -> None:
        """Makes the thread look again at how long it may sleep, and at which sockets there are."""
        if self._is_open:
            with contextlib.suppress(BlockingIOError):
                self._waker.send(b"!")

    def _receive(self) -> None:
        if self._is_open:
            self._keep_time(may_lead=False)
            for key, _ in self._selector.select(0):
                # The waker's bytes are for the thread, which may not have seen them yet.
                if key.data is not self._read_waker or threading.current_thread() is self._thread:
                    key.data()

    def _respond(self) -> None:
        if self._is_open:
            self._keep_time(self._may_lead)
            self._update_ports()
            self._send_outputs()

    def _keep_time(self, may_lead: bool) -> None:
        before, self._clock = self._clock, round(read_clock() * SECOND)
        self._sleep_seconds = self._world.keep_time(self._clock - before, may_lead) / SECOND

    def _update_ports(self) -> None:
        down = self._world.down_machines()
        for machine, port in enumerate(self._ports, 1) if down != self._down else ():
            if machine in down and port.listener:
                self._selector.unregister(port.listener)
                port.refuse()
            elif machine not in down and not port.listener:
                self._register(port.reopen(), machine)
        self._down = down

    def _register(self, listener: socket.socket, machine: int) -> None:
        self._selector.register(listener, selectors.EVENT_READ, partial(self._accept, listener, machine))

    def _accept(self, listener: socket.socket, machine: int) -> None:
        with contextlib.suppress(BlockingIOError, ConnectionError):
            guest, _ = listener.accept()
            guest.setblocking(False)
            guest.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            link = self._connections.accept(machine)
            self._sockets[link] = guest
            self._selector.register(guest, selectors.EVENT_READ, partial(self._read, link))

    def _read(self, link: int) -> None:
        try:
            data = self._sockets[link].recv(1 << 16)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        if data:
            self._connections.received(link, data)
            return
        self._connections.closed(link)
        self._selector.unregister(self._sockets[link])
        self._sockets.pop(link).close()
        self._unsent.pop(link, None)
        self._closing.discard(link)

    def _send_outputs(self) -> None:
        while output := self._connections.poll():
            kind, link, data, _ = output
            if link in self._sockets:
                self._unsent.setdefault(link, bytearray()).extend(data)
                if kind == "close":
                    self._closing.add(link)
        for link, unsent in list(self._unsent.items()):
            # A socket that has failed is closed where it is read.
            with contextlib.suppress(OSError):
                del unsent[: self._sockets[link].send(unsent)]
                if not unsent:
                    del self._unsent[link]
                    if link in self._closing:
                        self._sockets[link].shutdown(socket.SHUT_WR)
