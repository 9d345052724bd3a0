"""Drives a `ClusterClient` on one event loop."""

from __future__ import annotations

import asyncio
import os
import ssl
import time
from collections.abc import Callable, Sequence
from typing import Any, Generic, TypeVar

from .._errors import RevisionError
from .._quorate import Client, ClusterClient
from .http import Endpoint, Exchange, Failure, Pool
from .outputs import Abort, Closed, Done, HttpRequest, Ready

_Recipe = TypeVar("_Recipe", bound=Client)
_Result = TypeVar("_Result")

# Leases run out while this machine is suspended, but `time.monotonic` stops then, except on Windows.
_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))


def now_ms() -> int:
    return (time.monotonic_ns() if _CLOCK is None else time.clock_gettime_ns(_CLOCK)) // 1_000_000


class Driver:
    """Carries out the machine's outputs, and wakes the tasks that wait for them."""

    def __init__(self, machine: ClusterClient, endpoints: Sequence[Endpoint], tls: ssl.SSLContext | None) -> None:
        self.machine, self.loop = machine, asyncio.get_running_loop()
        self._pid = os.getpid()
        self.pool = Pool(endpoints, tls, self._report)
        self._exchanges: dict[int, Exchange] = {}
        self._pending: dict[int, asyncio.Future[Done]] = {}
        self._waiters: dict[int, set[asyncio.Future[None]]] = {}
        self._closed = asyncio.Event()
        self._timer: tuple[int, asyncio.TimerHandle] | None = None

    @property
    def is_inherited(self) -> bool:
        """Whether this is a forked child's copy. The leases belong to the parent, so the child must not touch them."""
        return os.getpid() != self._pid

    async def result(self, id: int) -> Any:
        """Returns the result of an operation that was just started or cancelled."""
        future = self._pending[id] = self.loop.create_future()
        self.flush()
        try:
            done = await future
        except asyncio.CancelledError:
            self.cancel(id)
            raise
        if done.error:
            raise done.error
        return done.response

    async def ready(self, id: int) -> None:
        """Waits until a recipe has events, or has failed."""
        future, waiters = self.loop.create_future(), self._waiters.setdefault(id, set())
        waiters.add(future)
        try:
            self.flush()
            await future
        finally:
            waiters.discard(future)

    def cancel(self, id: int) -> None:
        self.machine.cancel(id, now=now_ms())
        self.flush()

    async def close(self) -> None:
        self.machine.close(now=now_ms())
        self.flush()
        await self._closed.wait()

    def tick(self) -> None:
        self.machine.tick(now_ms())
        self.flush()

    def flush(self) -> None:
        """Carries out all outputs, and sets the timer. Call this after every input."""
        if self.is_inherited:
            return
        for output in self.machine.drain():
            match output:
                case HttpRequest():
                    self._exchanges[output.stream] = self.pool.send(output)
                case Done():
                    self._wake(self._pending.pop(output.id, None), output)
                case Ready():
                    for waiter in self._waiters.pop(output.id, ()):
                        self._wake(waiter, None)
                case Abort():
                    if exchange := self._exchanges.pop(output.stream, None):
                        self.pool.abort(exchange)
                case Closed():
                    self.pool.close()
                    self._closed.set()
        self._set_timer(self.machine.next_tick_ms)

    def _wake(self, future: asyncio.Future[_Result] | None, result: _Result) -> None:
        if future and not future.done() and not self.loop.is_closed():
            future.set_result(result)

    def _set_timer(self, at: int | None) -> None:
        # An early tick is harmless, and cheaper than a new timer for each request.
        if at is None or (self._timer and self._timer[0] <= at) or self.loop.is_closed():
            return
        if self._timer:
            self._timer[1].cancel()
        self._timer = at, self.loop.call_later((at - now_ms()) / 1000, self._on_timer)

    def _on_timer(self) -> None:
        self._timer = None
        self.tick()

    def _report(self, exchange: Exchange, status: int, piece: bytes, end: bool | Failure) -> None:
        try:
            self.loop.call_soon_threadsafe(self._on_report, exchange, status, piece, end)
        except RuntimeError:  # The event loop is closed.
            self.pool.abort(exchange)

    def _on_report(self, exchange: Exchange, status: int, piece: bytes, end: bool | Failure) -> None:
        stream, now = exchange.request.stream, now_ms()
        if end:
            self._exchanges.pop(stream, None)
        else:
            exchange.handled.put(None)
        if isinstance(end, Failure):
            self.machine.failed(stream, end.stage, end.cause, now=now)
        else:
            self.machine.received(stream, status, piece, now=now)
            if end:
                self.machine.ended(stream, status, now=now)
        self.flush()


class Running(Generic[_Recipe]):
    """A recipe that runs on a driver's machine."""

    def __init__(self, driver: Driver, recipe: _Recipe, namespace: bytes) -> None:
        self._driver, self._machine, self.namespace = driver, driver.machine, namespace
        self._id = self._machine.start(recipe, namespace, now=now_ms())
        driver.flush()

    @property
    def is_held(self) -> bool:
        return not self._driver.is_inherited and self._machine.is_held(self._id, now=now_ms())

    async def wait(self, kinds: type[Any] | tuple[type[Any], ...]) -> Any:
        """Returns the next event of one of `kinds`, skipping others. Raises the recipe's error if it no longer runs."""
        try:
            while not isinstance(event := self._machine.next_event(self._id, now=now_ms()), kinds):
                if event is None:
                    await self._driver.ready(self._id)
            return event
        finally:
            self._driver.flush()

    async def lost(self) -> RevisionError:
        while (error := self._machine.error(self._id)) is None:
            await self._driver.ready(self._id)
        return error

    def update(self, change: Callable[[_Recipe], _Result]) -> _Result:
        """Calls `change` with the recipe. Raises the recipe's error if it no longer runs."""
        recipe = self._machine.recipe(self._id)
        try:
            return change(recipe)
        finally:
            self._machine.update(self._id, recipe, now=now_ms())
            self._driver.flush()

    def check(self) -> None:
        """Raises the recipe's error if it no longer runs, or if its lease may have expired by now."""
        self._driver.tick()
        if error := self._machine.error(self._id):
            raise error

    def cancel(self) -> None:
        self._driver.cancel(self._id)

    async def stop(self) -> None:
        """Cancels the recipe, and waits until its lease is revoked or the timeout has passed."""
        error = self._machine.error(self._id)
        if not self._driver.is_inherited and (error is None or error.code != "closed"):
            self._machine.cancel(self._id, now=now_ms())
            await self._driver.result(self._id)
