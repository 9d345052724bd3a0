"""Drives a `ClusterClient` on one event loop."""

from __future__ import annotations

import asyncio
import os
import ssl
from collections import deque
from collections.abc import Awaitable, Callable
from contextlib import AbstractContextManager, suppress
from typing import Any, Generic, Protocol, Self, TypeVar

from .._drivers.event_thread import EventThread
from .._drivers.events import Listeners
from .._errors import RevisionError
from .._quorate import Client, ClusterClient, EtcdPools
from .links import Links, now_ms
from .reports import Event

_Recipe = TypeVar("_Recipe", bound=Client)
_Result = TypeVar("_Result")
_CANCELLED_SECONDS = 1.0
"""How long a cancelled task waits for its lease to be revoked. The revocation then goes on in the background."""


class Tracer(Protocol):
    """Measures operations. `quorate.telemetry` supplies one."""

    def trace(self, name: str, take_peer: Callable[[], tuple[str, int] | None], /) -> AbstractContextManager[None]: ...


class Observers:
    """The receivers of a client's events and spans."""

    def __init__(self) -> None:
        self.listeners = Listeners[Event]()
        self.tracer: Tracer | None = None
        self.threads: dict[int, EventThread] | None = None
        """For a blocking client, the thread of each process that runs its listeners."""

    def publish(self, event: Event, loop: asyncio.AbstractEventLoop) -> None:
        receivers = self.listeners.receivers(event)
        if self.threads is None:
            for receiver in receivers:
                loop.call_soon(receiver, event)
        elif receivers:
            self.threads.setdefault(os.getpid(), EventThread()).publish(event, receivers)


class Driver:
    """Carries out the machine's outputs, and wakes the tasks that wait for them."""

    def __init__(
        self, pools: EtcdPools, tls: ssl.SSLContext | None, latest: dict[int, EtcdPools], observers: Observers
    ) -> None:
        self.pools, self.machine, self.loop = pools, pools.machine, asyncio.get_running_loop()
        self._latest, self._observers, self._pid = latest, observers, os.getpid()
        self._links = Links(pools, tls, self.flush)
        self._outputs: deque[tuple[str, int, Any]] = deque()
        self._is_flush_scheduled = False
        self._pending: dict[int, asyncio.Future[tuple[Any, RevisionError | None]]] = {}
        self._waiters: dict[int, set[asyncio.Future[None]]] = {}
        self._closed = asyncio.Event()
        self._timer: tuple[int, asyncio.TimerHandle] | None = None

    @property
    def is_inherited(self) -> bool:
        """Whether this is a forked child's copy. The leases belong to the parent, so the child must not touch them."""
        return os.getpid() != self._pid

    def call(self, id: int) -> Awaitable[Any]:
        """Returns the result of a call that was just started."""
        return self.traced(id, self.result(id))

    def traced(self, id: int, result: Awaitable[_Result]) -> Awaitable[_Result]:
        """Puts the wait for an operation into a span, if the client is instrumented."""
        tracer = self._observers.tracer
        name = tracer and self.pools.start_span(id)
        return self._in_span(tracer, name, id, result) if tracer and name else result

    async def result(self, id: int) -> Any:
        """Returns the result of an operation that was just started or cancelled."""
        future = self._pending[id] = self.loop.create_future()
        if len(self._pending) == 1:
            self.flush()
        else:
            self.flush_soon()
        try:
            response, error = await future
        except asyncio.CancelledError:
            self.cancel(id)
            raise
        if error:
            raise error
        return response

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
        self.start_closing()
        await self._closed.wait()

    def release(self) -> None:
        """Closes the connections of a client that is no longer used. Any thread may call this."""
        if self.is_inherited:
            return
        try:
            self.loop.call_soon_threadsafe(self.start_closing)
        except RuntimeError:  # The event loop is closed.
            self._links.close_sockets()

    def start_closing(self) -> None:
        self.machine.close(now=now_ms())
        self.flush()

    def tick(self) -> None:
        self.machine.tick(now_ms())
        self.flush()

    def flush_soon(self) -> None:
        """Flushes at the end of this turn of the loop, so that the requests of all tasks leave in one write."""
        if not self._is_flush_scheduled:
            self.loop.call_soon(self.flush)
            self._is_flush_scheduled = True

    def flush(self) -> None:
        """Carries out all outputs, and sets the timer. Call this after every input."""
        self._is_flush_scheduled = False
        if os.getpid() != self._pid or self.loop.is_closed():
            return
        outputs, next_tick = self.pools.drain()
        self._outputs += outputs
        try:
            while self._outputs:
                self._carry_out(*self._outputs.popleft())
        except BaseException as error:
            self._links.on_interrupt(error)
            raise
        # An early tick is harmless, and cheaper than a new timer for each request.
        if next_tick is not None and (self._timer is None or next_tick < self._timer[0]):
            self._set_timer(next_tick)

    async def _in_span(self, tracer: Tracer, name: str, id: int, result: Awaitable[_Result]) -> _Result:
        def take_peer() -> tuple[str, int] | None:
            member = self.pools.end_span(id)
            return None if member is None else self.pools.endpoint(member)[:2]

        with tracer.trace(name, take_peer):
            return await result

    def _carry_out(self, kind: str, id: int, data: Any) -> None:
        match kind:
            case "send":
                self._links.send(id, data)
            case "done":
                self._latest[self._pid] = self.pools
                self._wake(self._pending.pop(id, None), data)
            case "ready":
                self._latest[self._pid] = self.pools
                for waiter in self._waiters.pop(id, ()):
                    self._wake(waiter, None)
            case "connect":
                self._links.connect(id, *data)
            case "close":
                self._links.close(id)
            case "event":
                self._observers.publish(Event(*data), self.loop)
            case "closed":
                self._links.close_all()
                self._closed.set()

    def _wake(self, future: asyncio.Future[_Result] | None, result: _Result) -> None:
        if future and not future.done():
            future.set_result(result)

    def _set_timer(self, at: int) -> None:
        if self._timer:
            self._timer[1].cancel()
        self._timer = at, self.loop.call_later((at - now_ms()) / 1000, self._on_timer)

    def _on_timer(self) -> None:
        self._timer = None
        self.tick()


class Running(Generic[_Recipe]):
    """A recipe that runs on a driver's machine."""

    def __init__(self, driver: Driver, recipe: _Recipe, namespace: bytes, wait_ms: int | None = None) -> None:
        self._driver, self.namespace = driver, namespace
        self._id = self._machine.start(recipe, namespace, now=now_ms())
        if wait_ms is not None:
            self._machine.limit_wait(self._id, wait_ms)
        driver.flush()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        """Reports a loss, unless the block has an error of its own. A forked child leaves the release to its parent."""
        if self._driver.is_inherited:
            return
        with suppress(*((TimeoutError, RevisionError) if error else ())):
            async with asyncio.timeout(_CANCELLED_SECONDS if isinstance(error, asyncio.CancelledError) else None):
                await self._stop()

    def check_process(self) -> None:
        if self._driver.is_inherited:
            raise RevisionError("this was claimed before a fork, and belongs to the parent process", "closed")

    @property
    def _machine(self) -> ClusterClient:
        self.check_process()
        return self._driver.machine

    @property
    def is_live(self) -> bool:
        return not self._driver.is_inherited and self._machine.is_live(self._id, now=now_ms())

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
        except RevisionError:
            self._driver.flush()
            raise

    def acquire(self, kinds: type[Any] | tuple[type[Any], ...]) -> Awaitable[Any]:
        """Like `wait`, within a span."""
        return self._driver.traced(self._id, self.wait(kinds))

    async def lost(self) -> RevisionError:
        try:
            while (error := self._machine.error(self._id)) is None:
                await self._driver.ready(self._id)
        except RevisionError as inherited:
            return inherited
        return error

    def recipe(self) -> _Recipe:
        """Returns a copy of the recipe. Raises its error if it no longer runs. Any thread may call this."""
        recipe: _Recipe = self._machine.recipe(self._id)
        return recipe

    def generate_id(self, unix_ms: int) -> int:
        """Returns a worker's next ID. Raises `IdNotDue` if the caller must wait and retry."""
        try:
            return self._machine._generate_id(self._id, unix_ms, now_ms())
        finally:
            self._driver.flush()

    def update(self, change: Callable[[_Recipe], _Result]) -> _Result:
        """Calls `change` with the recipe. Raises the recipe's error if it no longer runs."""
        recipe = self.recipe()
        try:
            return change(recipe)
        finally:
            self._machine.update(self._id, recipe, now=now_ms())
            self._driver.flush()

    def cancel(self) -> None:
        if not self._driver.is_inherited:
            self._driver.cancel(self._id)

    def cancel_soon(self) -> None:
        """Like `cancel`, but any thread may call this, also in a finalizer."""
        if not self._driver.is_inherited:
            with suppress(RuntimeError):  # The event loop is closed.
                self._driver.loop.call_soon_threadsafe(self.cancel)

    async def _stop(self) -> None:
        """Cancels the recipe, and waits until its lease is revoked or the timeout has passed. Raises its loss."""
        if (error := self._machine.error(self._id)) and error.code == "closed":
            raise error
        self._machine.cancel(self._id, now=now_ms())
        await self._driver.result(self._id)
