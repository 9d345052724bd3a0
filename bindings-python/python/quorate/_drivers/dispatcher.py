"""Decides which thread runs the driver of a `quorate.blocking` client.

A signal handler can run between any two bytecodes of a caller. It may raise, call the client, or never return. No sequence of
"take bytes from the machine, write them, record that" survives this, so callers do not share one. Instead:

- The driver has one owner at a time. Ownership and the queue change by single dictionary operations; callers hold no lock.
- A caller owns the driver only while nothing else depends on it, and for at most `_DIRECT_MS`. This is the fast path.
- All other work is queued for an I/O thread, where Python runs no signal handlers. The thread also runs the timers of an idle
  client. It starts on demand and ends when it has nothing left to do.
- An interrupted caller only marks its call as abandoned. The I/O thread cancels the call. If the caller owned the driver, the
  thread replaces that, with its machine and its connections.
- A call that cannot get the driver, because a signal handler has suspended the owner, goes to a spare dispatcher.
"""

from __future__ import annotations

import _thread
import os
import queue
import sys
import weakref
from collections.abc import Sequence
from typing import Any

from .._errors import ClientError
from .base import CLEANUP_SECONDS, Driver, Operation, SessionState, Waiter, closed_error, is_own_error, now_ms
from .connection import start_thread
from .event_thread import EventThread
from .settings import Settings
from .threads import PollingDriver

_NEVER = float("inf")
_DIRECT_MS = 10
_LONGEST_POLL_MS = 60_000
# How long the I/O thread outlives its last work.
_LINGER_SECONDS = 0.1
# How often a waiting thread checks for a fork, a lost wake-up, a suspended owner and a dropped client.
_CHECK_SECONDS = 1.0


class Call:
    """An operation and its outcome."""

    __slots__ = (
        "_signal",
        "argument",
        "deadline",
        "error",
        "is_abandoned",
        "is_done",
        "is_driving",
        "operation",
        "requests",
        "result",
        "session",
        "thread",
    )

    def __init__(self, operation: Operation, argument: Any = None, session: SessionState | None = None) -> None:
        self.operation = operation
        self.argument = argument
        self.session = session
        self.thread = _thread.get_ident()
        self.requests: Sequence[int] = ()
        self.result: Any = None
        self.error: Exception | None = None
        self.is_done = False
        self.is_abandoned = False
        self.is_driving = False
        """Whether its thread may be in the middle of changing the driver."""
        self.deadline = _NEVER
        """When its thread stops waiting for it."""
        self._signal: _thread.LockType | None = None

    def done(self) -> bool:
        return self.is_done

    def set_result(self, result: Any, /) -> None:
        self.result = result
        self.is_done = True
        if signal := self._signal:
            signal.release()

    def set_exception(self, error: Exception, /) -> None:
        self.error = error
        self.set_result(None)

    def wait(self, seconds: float) -> bool:
        """Returns whether the call is done."""
        if self._signal is None:
            signal = _thread.allocate_lock()
            signal.acquire()
            self._signal = signal
        return self.is_done or self._signal.acquire(True, seconds)


def no_operation(driver: Driver, waiter: Waiter, _: None, now: int) -> Sequence[int]:
    waiter.set_result(None)
    return ()


def _cancel(driver: Driver, waiter: Waiter, call: Call, now: int) -> Sequence[int]:
    driver.cancel(call, call.requests)
    return ()


class Dispatcher:
    """Runs calls from any thread on one driver."""

    def __init__(self, settings: Settings, client: weakref.ref[Any]) -> None:
        self.driver = PollingDriver(settings, EventThread())
        self._settings = settings
        self._process = os.getpid()
        # Each holds at most one entry, under the key 0: `setdefault` acquires and records the holder in one step.
        self._owner: dict[int, Call] = {}
        self._io_thread: dict[int, Call] = {}
        self._spare: dict[int, Dispatcher] = {}
        # An ordered set. The thread that pops a call decides where it runs, so it runs at most once.
        self._queue: dict[Call, bool] = {}
        self._alarm: queue.SimpleQueue[object] = queue.SimpleQueue()
        self._client = client
        self._suspended_owner: Call | None = None
        # When the driver next needs an owner, and when the I/O thread will look without being woken.
        self._due = _NEVER
        self._thread_wakes_at = _NEVER
        self._next_sweep_at = 0.0

    def execute(self, call: Call) -> Any:
        """Runs a call, and returns its result or raises its error."""
        if not self._run(call, _NEVER):
            if call.session is not None and call.session.driver is self.driver:
                raise ClientError("the session is in use by the call that a signal handler interrupted", "invalid_argument")
            spare = self._spare.get(0) or self._spare.setdefault(0, Dispatcher(self._settings, self._client))
            return spare.execute(call)
        if call.error is not None:
            try:
                raise call.error
            finally:
                call.error = None  # Breaks the cycle through the traceback.
        return call.result

    def broadcast(self, operation: Operation, argument: Any, session: SessionState | None = None, *, wait: bool) -> None:
        """Runs a cleanup here and on the spares, ignoring its outcome. It is safe in signal handlers and finalizers."""
        call = Call(operation, argument, session)
        if not wait or not self._run(call, CLEANUP_SECONDS):
            self._queue[call] = True
            self._wake()
        if spare := self._spare.get(0):
            spare.broadcast(operation, argument, session, wait=wait)

    def find(self, driver: Driver | None) -> Dispatcher:
        """Returns the spare that runs `driver`, or else this dispatcher."""
        spare = self._spare.get(0)
        found = spare.find(driver) if spare else self
        return found if found.driver is driver else self

    def wait(self, call: Call, seconds: float = _NEVER) -> None:
        """Waits for a call that needs no operation of its own, such as the read of a subscription."""
        self._wait(call, seconds)

    def wait_until_idle(self, seconds: float) -> None:
        """Waits until the accepted calls have ended here and on the spares, up to `seconds`."""
        deadline = now_ms() + seconds * 1000
        self._run(Call(Driver.wait_until_idle), seconds)
        if spare := self._spare.get(0):
            spare.wait_until_idle((deadline - now_ms()) / 1000)

    def drivers(self) -> list[PollingDriver]:
        """Returns this dispatcher's driver and those of its spares."""
        spare = self._spare.get(0)
        return [self.driver, *(spare.drivers() if spare else ())]

    # The caller's side.

    def _run(self, call: Call, seconds: float) -> bool:
        """Runs a call and waits for it, up to `seconds`. Returns false if it has not started and the driver is out of reach."""
        try:
            owner = self._owner.setdefault(0, call)
            if owner is call:
                self._run_directly(call)
                if call.is_done:
                    return True
            elif not owner.is_abandoned and (owner.thread == call.thread or owner is self._suspended_owner):
                return False
            else:
                self._queue[call] = True
            return self._wait(call, seconds)
        except BaseException:
            # The first statement, so that even a second interrupt cannot prevent it.
            call.is_abandoned = True
            self._queue[Call(_cancel, call)] = True
            self._wake(force=True)
            raise

    def _run_directly(self, call: Call) -> None:
        driver, queued = self.driver, self._queue
        # An interrupt closes all connections, which must affect nothing but this call and its session.
        is_shared = driver.is_busy() or (driver.sessions and list(driver.sessions.values()) != [call.session])
        if queued or is_shared or self._settings.is_closed:
            queued[call] = True
            self._release(driver.is_busy())
            return
        call.is_driving = True
        now = now_ms()
        if now != driver.polled_at:
            driver.catch_up()
            now = now_ms()
        self._start(call, now)
        until = now + _DIRECT_MS
        if call.operation is Driver.submit and not call.is_done and driver.exchange(call, now, until, queued):
            call.is_driving = False
            self._release(False)
            return
        driver.flush()
        while not call.is_done and not queued and driver.polled_at < until:
            driver.poll(until, queued)
        call.is_driving = False
        self._release(driver.is_busy())

    def _wait(self, call: Call, seconds: float) -> bool:
        io_thread = self._io_thread.get(0)
        if io_thread is not None and io_thread.thread == call.thread and self._queue.pop(call, False):
            return False  # A finalizer runs on the I/O thread, which cannot wait for itself.
        call.deadline, force = now_ms() + seconds * 1000, False
        while not call.is_done and (remaining := (call.deadline - now_ms()) / 1000) > 0:
            if self._process != os.getpid():
                raise ClientError("the process forked during the call", "unknown_outcome", True)
            owner = self._owner.get(0)
            if not self._wake(force) and self._serve(call):
                continue
            if call.wait(min(remaining, _CHECK_SECONDS)) or remaining < _CHECK_SECONDS / 2:
                break  # A short wait says nothing about the owner.
            force = True
            if self._is_suspended(owner) and not (call.session and call.session.driver) and self._queue.pop(call, False):
                self._suspended_owner = owner
                return False
        return True

    def _is_suspended(self, earlier_owner: Call | None) -> bool:
        """Returns whether the owner of `_CHECK_SECONDS` ago still has the driver, although it should not."""
        if earlier_owner is None or earlier_owner is not self._owner.get(0) or earlier_owner.is_abandoned:
            return False
        # The interpreter stops daemon threads wherever they are when it exits.
        return earlier_owner is not self._io_thread.get(0) or sys.is_finalizing()

    def _wake(self, force: bool = False) -> bool:
        """Makes the owner and the I/O thread look at the queue. Returns false if there cannot be an I/O thread."""
        driver = self.driver
        if driver.is_polling or force:
            driver.is_polling = False
            driver.poller.wake()
        if self._alarm.empty():
            self._alarm.put(None)
        return not sys.is_finalizing() if self._io_thread else start_thread(self._run_io_thread)

    # The owner's side.

    def _start(self, call: Call, now: int) -> None:
        if self.driver.is_closed:
            call.set_exception(closed_error())
            return
        try:
            call.requests = call.operation(self.driver, call, call.argument, now)
        except Exception as error:
            # On the caller's own thread, it may be a signal handler's, raised after the machine took the command.
            if call.is_driving and not is_own_error(error):
                raise
            call.set_exception(error)

    def _release(self, is_busy: bool) -> None:
        driver = self.driver
        due = 0 if is_busy else None if driver.is_closed else driver.machine.next_tick_ms
        self._due = _NEVER if due is None else due
        del self._owner[0]
        if self._queue or self._due < self._thread_wakes_at:
            self._wake()

    def _serve(self, owner: Call) -> bool:
        """Runs the queue until nothing waits for the network, or `owner` is done. Returns false if the driver has an owner."""
        previous = self._owner.setdefault(0, owner)
        if previous is not owner and not previous.is_abandoned:
            return False
        owner.is_driving = True
        self._owner[0] = owner
        try:
            if previous is not owner and previous.is_driving:
                self._replace_driver(None)
            self._serve_queue(owner)
        except BaseException as error:
            self._replace_driver(error)
            if owner is not self._io_thread.get(0) or not isinstance(error, Exception):
                raise
        finally:
            owner.is_driving = False
            self._release(self.driver.is_busy())
        return True

    def _serve_queue(self, owner: Call) -> None:
        driver, queued = self.driver, self._queue
        driver.catch_up()
        while True:
            calls, now = list(queued), now_ms()
            if self._settings.is_closed and not driver.is_closed:
                driver.close()
            for call in calls:
                if queued.pop(call, False) and not call.is_abandoned:
                    self._start(call, now)
            if now >= self._next_sweep_at:
                self._sweep(now)
            driver.flush()
            if owner.is_done or now >= owner.deadline or not (queued or driver.is_busy()):
                return
            driver.poll(min(now + _LONGEST_POLL_MS, owner.deadline), queued)

    def _sweep(self, now: int) -> None:
        """Ends the sessions and subscriptions whose own cleanup was interrupted."""
        self._next_sweep_at = now + _CHECK_SECONDS * 1000
        for session in list(self.driver.sessions.values()):
            if session.is_ended:
                self.driver.end_session(Call(no_operation), session, now)
        for messages in self.driver.queues():
            if messages._is_ended:
                self.driver.unsubscribe(Call(no_operation), messages, now)

    def _replace_driver(self, cause: BaseException | None) -> None:
        self.driver.close("an exception interrupted the client, which closed its connections", cause)
        driver = PollingDriver(self._settings, self.driver.events)
        driver.machine.inherit(self.driver.machine, now_ms())
        self.driver = driver

    # The I/O thread.

    def _run_io_thread(self) -> None:
        token = Call(no_operation)
        while self._io_thread.setdefault(0, token) is token:
            try:
                self._serve_until_idle(token)
            finally:
                self._thread_wakes_at = _NEVER
                del self._io_thread[0]
            # Work that came just now saw this thread as running.
            if not self._queue and self._due == _NEVER:
                return

    def _serve_until_idle(self, token: Call) -> None:
        while self._process == os.getpid():
            self._thread_wakes_at = _NEVER
            if self._client() is None and self._due > 0:
                # Timers must not keep the connections of a client that was dropped from the garbage collector.
                self._due = _NEVER
            due, now = self._due, now_ms()
            if self._queue or due <= now:
                if self._serve(token):
                    continue
                seconds = _CHECK_SECONDS
            else:
                self._thread_wakes_at = due
                seconds = _LINGER_SECONDS if due == _NEVER else min((due - now) / 1000, _CHECK_SECONDS)
            try:
                self._alarm.get(timeout=seconds)
            except queue.Empty:
                if not self._queue and self._due == _NEVER:
                    return
        # gevent copies this thread into a forked child, where it must not run the parent's calls.
        self._queue.clear()
        self._due = _NEVER
