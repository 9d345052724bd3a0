"""Delivers the events of a `quorate.blocking` client on a thread that does no I/O for it."""

from __future__ import annotations

import _thread
import atexit
import os
import sys
import time
from collections import deque
from collections.abc import Callable
from typing import Any

from .base import CLEANUP_SECONDS
from .connection import start_thread
from .events import AnyEvent, Logged

_MAX_QUEUED = 10_000

_running: set[EventThread] = set()


class EventThread:
    """A queue of events, and a daemon thread that runs while it is not empty. If it is full, the oldest are dropped."""

    def __init__(self) -> None:
        self._process = os.getpid()
        self._queue: deque[tuple[Logged, list[Callable[[Any], object]]]] = deque(maxlen=_MAX_QUEUED)
        # At most one entry, under the key 0: `setdefault` acquires and records the thread in one step.
        self._thread: dict[int, int] = {}
        self._current: Logged | None = None

    def publish(self, event: AnyEvent, receivers: list[Callable[[AnyEvent], object]]) -> None:
        # A log handler that writes to an unreachable server would otherwise cause its own event forever.
        if event == self._current and self._is_this_thread():
            return
        self._queue.append((event, receivers))
        _running.add(self)
        if not self._thread:
            start_thread(self._run)

    def wait(self) -> None:
        """Waits briefly for the queued events to be delivered."""
        deadline = time.monotonic() + CLEANUP_SECONDS
        if self._process == os.getpid() and not self._is_this_thread() and not sys.is_finalizing():
            if self._queue and not self._thread:
                start_thread(self._run)  # A signal handler may have interrupted `publish`.
            while (self._queue or self._thread) and time.monotonic() < deadline:
                time.sleep(0.001)

    def _is_this_thread(self) -> bool:
        return self._thread.get(0) == _thread.get_ident()

    def _run(self) -> None:
        this = _thread.get_ident()
        # gevent copies this thread into a forked child, where it must not repeat the parent's events.
        while self._queue and self._process == os.getpid() and self._thread.setdefault(0, this) == this:
            try:
                _running.add(self)
                while self._queue and self._process == os.getpid():
                    self._deliver(*self._queue.popleft())
            finally:
                self._current = None
                _running.discard(self)
                del self._thread[0]

    def _deliver(self, event: AnyEvent, receivers: list[Callable[[AnyEvent], object]]) -> None:
        self._current = event
        for receiver in receivers:
            try:
                receiver(event)
            except BaseException as error:
                sys.excepthook(type(error), error, error.__traceback__)


@atexit.register
def _wait_at_exit() -> None:
    """Lets a program that ends with a connection error log its cause."""
    for thread in _running.copy():
        thread.wait()
