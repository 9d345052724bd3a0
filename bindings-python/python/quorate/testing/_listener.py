"""Moves bytes between real sockets and a simulated world, and advances the world's clock."""

import contextlib
import selectors
import socket
import threading
import time
from collections.abc import Iterator
from functools import partial

from ..sim import MILLISECOND, SECOND, World

HOST = "127.0.0.1"
# The simulated time that passes per real millisecond while a guest (a real client) waits for a reply.
FAST_FORWARD_STEP = 100 * MILLISECOND
# The seconds of silence after which guests count as idle. The world's clock then follows the real one.
IDLE_SECONDS = 0.05


class Listener:
    def __init__(self, world: World, real_time: bool) -> None:
        self._world, self._real_time = world, real_time
        self._lock = threading.Lock()
        self._sockets: dict[int, socket.socket] = {}
        self._unsent: dict[int, bytearray] = {}
        self._closing: set[int] = set()
        self._advanced_at, self._is_guest_waiting, self._is_open = time.monotonic(), real_time, True
        with contextlib.ExitStack() as owned:
            self._selector = owned.enter_context(selectors.DefaultSelector())
            self._waker, waker_reader = (owned.enter_context(end) for end in socket.socketpair())
            self._selector.register(waker_reader, selectors.EVENT_READ, partial(waker_reader.recv, 1))
            listeners = [owned.enter_context(socket.create_server((HOST, 0))) for _ in world.view()["machines"]]
            for machine, listener in enumerate(listeners, 1):
                listener.setblocking(False)
                self._selector.register(listener, selectors.EVENT_READ, partial(self._accept, listener, machine))
            self._owned = owned.pop_all()
        self.ports: list[int] = [listener.getsockname()[1] for listener in listeners]
        world.announce(self.ports)
        self._thread = threading.Thread(target=self._serve, name="quorate.testing", daemon=True)
        self._thread.start()

    @contextlib.contextmanager
    def lock_world(self) -> Iterator[World]:
        """Locks the world, advances its clock and feeds it the guests' input. Yields it, then sends its output to the
        guests.
        """
        with self._lock:
            passed = time.monotonic() - self._advanced_at
            self._advanced_at += passed
            if self._is_open and (self._real_time or passed >= IDLE_SECONDS):
                self._world.serve_guests(round(passed * SECOND), 0)
            for key, _ in self._selector.select(0) if self._is_open else ():
                key.data()
            yield self._world
            if self._is_open:
                if not self._real_time:
                    self._is_guest_waiting = self._world.serve_guests(0, FAST_FORWARD_STEP)
                    self._advanced_at = time.monotonic()
                self._send_outputs()

    def close(self) -> None:
        with self._lock:
            self._is_open = False
        self._waker.close()
        self._thread.join()

    def _serve(self) -> None:
        try:
            while self._is_open:
                ready = self._selector.select(0.001 if self._is_guest_waiting or self._unsent else IDLE_SECONDS)
                if ready or self._is_guest_waiting or self._unsent or time.monotonic() - self._advanced_at >= IDLE_SECONDS:
                    with self.lock_world():
                        pass
        finally:
            self._is_open = False
            for guest in self._sockets.values():
                guest.close()
            self._owned.close()

    def _accept(self, listener: socket.socket, machine: int) -> None:
        with contextlib.suppress(BlockingIOError, ConnectionError):
            guest, _ = listener.accept()
            guest.setblocking(False)
            guest.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            link = self._world.connect(str(machine))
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
            self._world.write(link, data)
            return
        self._world.disconnect(link)
        self._selector.unregister(self._sockets[link])
        self._sockets.pop(link).close()
        self._unsent.pop(link, None)
        self._closing.discard(link)

    def _send_outputs(self) -> None:
        while output := self._world.poll_guests():
            kind, link, data = output
            if link in self._sockets:
                self._unsent.setdefault(link, bytearray()).extend(data)
                if kind == "closed":
                    self._closing.add(link)
        for link, unsent in list(self._unsent.items()):
            # A socket that has failed is closed where it is read.
            with contextlib.suppress(OSError):
                del unsent[: self._sockets[link].send(unsent)]
                if not unsent:
                    del self._unsent[link]
                    if link in self._closing:
                        self._sockets[link].shutdown(socket.SHUT_WR)
