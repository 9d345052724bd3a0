"""Waits for sockets with poll(2), or select(2) where that is missing.

`selectors` does not fit. It discards an `OSError` that a signal handler raises inside it, and its default, epoll, keeps state
in the kernel that a forked child would share.
"""

from __future__ import annotations

import _socket
import select
import socket
from contextlib import suppress
from typing import Any

READ: int = getattr(select, "POLLIN", 1)
WRITE: int = getattr(select, "POLLOUT", 4)


class _SelectPoll:
    """The interface of `select.poll`, for Windows and eventlet."""

    def __init__(self) -> None:
        self._events: dict[int, int] = {}

    def register(self, descriptor: int, events: int) -> None:
        self._events[descriptor] = events

    def unregister(self, descriptor: int) -> None:
        del self._events[descriptor]

    def poll(self, timeout_ms: float) -> list[tuple[int, int]]:
        readers = [descriptor for descriptor, events in self._events.items() if events & READ]
        writers = [descriptor for descriptor, events in self._events.items() if events & WRITE]
        # Windows reports a failed connect as an exceptional condition.
        readable, writable, failed = map(set, select.select(readers, writers, writers, timeout_ms / 1000))
        writable |= failed
        return [(one, READ * (one in readable) | WRITE * (one in writable)) for one in readable | writable]


class _WakerSocket(_socket.socket):
    """A socket that its last reference closes, without a warning and without running Python code."""

    __del__ = _socket.socket.close


class Poller:
    """A set of sockets, each with the object that handles its events. A waker ends the wait from any thread."""

    def __init__(self) -> None:
        self.handlers: dict[int, Any] = {}
        """The handlers by file descriptor. The waker's handler is `None`."""
        # Looked up now, because gevent may have replaced it since the import.
        self._poll = getattr(select, "poll", _SelectPoll)()
        self.wait = self._poll.poll
        """Takes a timeout in milliseconds, and returns pairs of a descriptor and its events."""
        self._waker = [_WakerSocket(end.family, end.type, end.proto, end.detach()) for end in socket.socketpair()]
        for end in self._waker:
            end.setblocking(False)
        self.watch(self._waker[0], READ, None)

    def watch(self, watched: _socket.socket, events: int, handler: object) -> None:
        """Adds a socket, or changes its events and handler."""
        self.handlers[watched.fileno()] = handler
        self._poll.register(watched.fileno(), events)

    def close_socket(self, watched: _socket.socket) -> None:
        self.forget(watched)
        watched.close()

    def forget(self, watched: _socket.socket) -> None:
        self._poll.unregister(watched.fileno())
        del self.handlers[watched.fileno()]

    def wake(self) -> None:
        for writer in self._waker[1:]:
            with suppress(BlockingIOError, ConnectionError):
                writer.send(b"\0")

    def clear_waker(self) -> None:
        with suppress(BlockingIOError):
            self._waker[0].recv(4096)

    def close(self) -> None:
        # Closing the waker here could hand its descriptor to another file while a thread is about to write to it.
        self._waker = []
        self.handlers = {}
