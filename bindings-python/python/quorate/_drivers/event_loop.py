"""The driver of `quorate.aio`: connections and timers on an asyncio event loop."""

from __future__ import annotations

import asyncio
import inspect
import math
import os
import socket
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any

from .._records.client import Event
from . import provider
from .base import Driver, now_ms
from .connection import start_thread
from .endpoint import Endpoint
from .events import Listener
from .loop_connections import LoopConnection, first_to_connect, open_connection
from .outputs import Parts
from .reading import Source
from .settings import Settings

# An exception from a signal handler can make the loop drop a callback. A watchdog timer recovers after this delay.
_WATCHDOG_MS = 1000


class EventLoopDriver(Driver):
    """A driver that belongs to one event loop."""

    def __init__(self, settings: Settings, loop: asyncio.AbstractEventLoop) -> None:
        super().__init__(settings)
        self.loop = loop
        self.tasks: set[asyncio.Task[Any]] = set()
        self._opening: dict[int, asyncio.Task[None]] = {}
        self.provider_tasks: set[asyncio.Task[None]] = set()
        self._connections: dict[int, LoopConnection] = {}
        self.is_flush_scheduled = False
        self._polled_at = 0
        self._followed_at = 0
        self._timer: asyncio.TimerHandle | None = None
        self._timer_at = 0
        self._watchdog: asyncio.TimerHandle | None = None
        self._watchdog_at = 0

    def is_usable(self) -> bool:
        return not self.is_closed and self.process == os.getpid() and not self.loop.is_closed()

    def abandon(self) -> None:
        """Releases an unusable driver without touching its event loop."""
        if self.process == os.getpid() and not self.is_closed:
            for connection in self._connections.values():
                connection.socket.close()
            for queue in self.queues():
                queue._readers.clear()
            self.pending, self._opening, self._connections = {}, {}, {}
            self.provider_tasks, self._idle_waiters = set(), []
            self.close("the client's event loop was closed")

    async def drain(self, seconds: float) -> None:
        """Waits until the accepted calls have ended, up to `seconds`."""
        idle, now = self.loop.create_future(), now_ms()
        if not self.is_closed:
            self.wait_until_idle(idle, None, now)
            self.schedule_flush(now)
            await asyncio.wait([idle], timeout=None if seconds == math.inf else seconds)

    def stop_waiting(self, future: asyncio.Future[Any], requests: Sequence[int]) -> None:
        """Cancels the requests of a task that was cancelled, unless their outcome came first."""
        if (future.cancelled() or not future.done()) and self.is_usable():
            self.cancel(future, requests)
            self.schedule_flush(now_ms())

    def schedule_flush(self, now: int) -> None:
        """Flushes at the end of this turn of the loop, so that the commands of all tasks leave in one write."""
        if self.is_flush_scheduled:
            return
        if now - self._polled_at > 1:
            # The loop may have been blocked, or be starved by cache hits. A close or an invalidation may be waiting.
            self._start_watchdog(now)
            self._after_next_poll(self._flush_after_poll)
            self.is_flush_scheduled = True
        elif len(self.pending) == 1:
            self.flush()
        else:
            self._start_watchdog(now)
            self.loop.call_soon(self._scheduled_flush)
            self.is_flush_scheduled = True

    def flush(self) -> None:
        try:
            Driver.flush(self)
            due = self.machine.next_tick_ms
            if due is not None and (self._timer is None or due < self._timer_at) and not self.is_closed:
                self._start_timer(due)
        except BaseException as error:
            self.on_interrupt(error)
            raise

    def _start_timer(self, due: int) -> None:
        now = now_ms()
        self._start_watchdog(now)
        if self._timer:
            self._timer.cancel()
        self._timer_at = due
        self._timer = self.loop.call_later(max(0, due - now) / 1000, self._after_next_poll, self._tick)

    def _start_watchdog(self, now: int) -> None:
        if now >= self._watchdog_at and not self.is_closed:
            # The previous one is due, and is not cancelled: a busy client would put off its check forever.
            self._watchdog = self.loop.call_later(_WATCHDOG_MS / 1000, self._on_watchdog, now + _WATCHDOG_MS)
            self._watchdog_at = now + _WATCHDOG_MS

    def _on_watchdog(self, due: int) -> None:
        now = now_ms()
        if due == self._watchdog_at:
            self._watchdog_at = 0
        if self.pending or self.is_flush_scheduled or self._timer or self.machine.next_tick_ms is not None:
            self._start_watchdog(now)
        self._after_next_poll(self._tick if self._timer and self._timer_at <= now else self._scheduled_flush)

    def _after_next_poll(self, callback: Callable[[], None]) -> None:
        # One `call_soon` would run before the I/O callbacks of the next turn.
        self.loop.call_soon(self.loop.call_soon, callback)

    def _flush_after_poll(self) -> None:
        self._polled_at = now_ms()
        self._scheduled_flush()

    def _scheduled_flush(self) -> None:
        self.is_flush_scheduled = False
        self.flush()

    def _tick(self) -> None:
        if self._timer:
            timer, self._timer = self._timer, None
            timer.cancel()
        if not self.is_closed:
            self.follow_listeners()
            self.machine.tick(now_ms())
            self.flush()

    # Events of connections.

    def on_opened(self, connection: LoopConnection) -> None:
        """Takes a connection over from the task that has opened it. Its TLS handshake may be still to come."""
        if self._opening.pop(connection.link, None) is None:
            connection.abort()
        else:
            self._connections[connection.link] = connection

    def on_connected(self, link: int) -> None:
        if link in self._connections:
            self.report(self.machine.connected, link, now_ms())
            self.flush()

    def on_interrupt(self, error: BaseException) -> None:
        """Closes the driver: bytes or outputs may be lost, and with them the order of replies."""
        self.close("an exception interrupted the client, which closed its connections", error)

    def on_readable(self, link: int, source: Source) -> int:
        """Reads once, and returns the number of bytes."""
        if link not in self._connections:
            return 0
        if count := self.receive(link, source, self._note_poll()):
            self.flush()
        return count

    def on_received(self, link: int, data: bytes) -> None:
        if link in self._connections:
            self.machine._received(link, data, self._note_poll())
            self.flush()

    def on_closed(self, link: int, cause: BaseException | None) -> None:
        if self._opening.pop(link, None) or link in self._connections:
            self._disconnect(link)
            self.report_closed(link, cause)
            self.flush()

    def _note_poll(self) -> int:
        """Records that the loop has just polled its sockets, and returns the time."""
        now = self._polled_at = now_ms()
        if now != self._followed_at:
            self._followed_at = now
            self.follow_listeners()
        return now

    # Outputs of the machine.

    def _publish(self, event: Event, receivers: list[Listener]) -> None:
        for receiver in receivers:
            self.loop.call_soon(receiver, event)

    def _ask_provider(self, function: provider.AsyncProvider, call: int, /) -> None:
        task = self.loop.create_task(self._ask(function, call))
        self.provider_tasks.add(task)
        task.add_done_callback(self.provider_tasks.discard)

    def _connect(self, link: int, endpoint: Endpoint) -> None:
        self._opening[link] = self._track(self.loop.create_task(self._open(link, endpoint)))

    def _send(self, link: int, parts: Parts) -> None:
        if connection := self._connections.get(link):
            connection.write(parts)

    def _disconnect(self, link: int) -> None:
        if task := self._opening.pop(link, None):
            task.cancel()
        if connection := self._connections.pop(link, None):
            connection.abort()

    def _disconnect_all(self) -> None:
        for link in [*self._opening, *self._connections]:
            self._disconnect(link)
        for timer in filter(None, [self._timer, self._watchdog]):
            timer.cancel()
        for task in self.provider_tasks:
            task.cancel()

    # Credentials.

    async def _ask(self, function: provider.AsyncProvider, call: int) -> None:
        try:
            result = function() if provider.is_async(function) else (await self._call_in_thread(function))
            if inspect.isawaitable(result):
                result = await result
        except Exception as error:
            result = error
        except asyncio.CancelledError as error:
            # Unless this task was cancelled, the provider has awaited something that was.
            if (task := asyncio.current_task()) and task.cancelling():
                raise
            result = error
        self.report_answer(call, provider.answer_of(result))
        self.flush()

    def _call_in_thread(self, function: provider.AsyncProvider) -> asyncio.Future[object]:
        """Does not use the loop's executor, because `asyncio.run` would wait for a provider that hangs."""
        future, loop = self.loop.create_future(), self.loop

        def finish(result: object) -> None:
            if not future.done():
                future.set_result(result)

        def run() -> None:
            result = provider.call(function)
            with suppress(RuntimeError):  # The loop is closed.
                loop.call_soon_threadsafe(finish, result)

        if not start_thread(run):
            run()
        return future

    # Opening a connection.

    def _track(self, task: asyncio.Task[None]) -> asyncio.Task[None]:
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)
        return task

    async def _open(self, link: int, endpoint: Endpoint) -> None:
        try:
            endpoint = endpoint.mapped(self.settings.address_map)
            known = endpoint.known_address()
            addresses = [known] if known else await self.loop.getaddrinfo(*endpoint.address, type=socket.SOCK_STREAM)
            connected = await first_to_connect(*self.plan_attempts(addresses), endpoint.options.keepalive_ms, self.tasks)
            await open_connection(self, link, connected, endpoint)
        except Exception as error:
            self.on_closed(link, error)
