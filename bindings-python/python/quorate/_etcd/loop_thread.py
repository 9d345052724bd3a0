"""The thread on which a blocking client runs the asyncio one.

Callers share no lock and never touch a socket. So a signal handler may interrupt a call anywhere, or make one itself.
"""

from __future__ import annotations

import asyncio
import os
import selectors
import sys
import threading
import time
import weakref
from collections.abc import Awaitable, Callable, Iterator
from contextlib import AbstractAsyncContextManager, AsyncExitStack, contextmanager, suppress
from typing import Any, Generic, TypeVar

from .._errors import RevisionError

_Result = TypeVar("_Result")
_POLL_SECONDS = 0.1
"""How often a waiting caller wakes. A signal that goes to another thread does not wake the main one."""
_CLEANUP_SECONDS = 1.0
"""How long an interrupted caller waits for its lease to be revoked."""


class LoopThread:
    """An event loop on its own thread. It awaits `close` and ends once this object is stopped or dropped."""

    def __init__(self, close: Callable[[], Awaitable[None]]) -> None:
        if sys.is_finalizing():
            raise RevisionError("the etcd client cannot start while Python exits", "closed")
        self._pid, self._loop, stopping = os.getpid(), asyncio.SelectorEventLoop(_selector()), asyncio.Event()
        self._stop = weakref.finalize(self, _post, self._pid, self._loop, stopping.set)
        self._stop.atexit = False
        self._ident: list[int] = []
        self._closed = asyncio.Event()
        arguments = self._loop, stopping, close, self._closed, self._ident
        threading.Thread(target=_serve, args=arguments, name="quorate-etcd", daemon=True).start()

    def run(self, work: Callable[[], Awaitable[_Result]]) -> _Result:
        """Awaits `work` on the loop, and returns its result. An exception in the caller cancels it."""
        if self._is_current():
            cause = "a finalizer or a log handler has called the etcd client on its own thread, which cannot wait for itself"
            raise RevisionError(cause, "invalid_argument")
        call = _Call(work, self._closed)
        try:
            self.post(call.start)
            while self._is_running() and not call.done.acquire(timeout=_POLL_SECONDS):
                pass
        except BaseException:
            self.post(call.cancel)
            if call.task:
                call.done.acquire(timeout=_CLEANUP_SECONDS)
            raise
        if call.results:
            return call.results[0]
        if call.errors:
            raise call.errors.pop()
        raise RevisionError("the etcd client is closed, or this belongs to the parent process", "closed")

    def call(self, function: Callable[[], _Result]) -> _Result:
        return self.run(lambda: asyncio.sleep(0, function()))

    def post(self, function: Callable[[], object]) -> None:
        """Has `function` called on the loop, if that still runs."""
        _post(self._pid, self._loop, function)

    @contextmanager
    def enter(self, manager: AbstractAsyncContextManager[_Result]) -> Iterator[_Result]:
        """Enters and leaves `manager` on the loop. A forked child leaves it to its parent."""
        stack = AsyncExitStack()

        def abandon() -> Awaitable[Any]:
            return stack.__aexit__(asyncio.CancelledError, asyncio.CancelledError(), None)

        try:
            yield self.run(lambda: stack.enter_async_context(manager))
            if self._pid == os.getpid():
                self.run(stack.aclose)
        except BaseException as error:
            # A garbage collection may run on any thread, including the loop's.
            if isinstance(error, GeneratorExit) or self._is_current():
                self.post(_Call(abandon, self._closed).start)
            else:
                with suppress(RevisionError):
                    self.run(abandon)
            raise

    def stop(self) -> None:
        self._stop()
        while self._is_running() and not self._is_current():
            time.sleep(0.001)

    def _is_current(self) -> bool:
        return threading.get_ident() in self._ident and self._is_running()

    def _is_running(self) -> bool:
        return self._pid == os.getpid() and not self._loop.is_closed() and not sys.is_finalizing()


class _Call(Generic[_Result]):
    """Only the loop's thread holds the task. Freeing one runs a callback that would swallow a signal handler's exception."""

    def __init__(self, work: Callable[[], Awaitable[_Result]], closed: asyncio.Event) -> None:
        self._work, self._closed = work, closed
        self.task: asyncio.Task[None] | None = None
        self.results: list[_Result] = []
        self.errors: list[Exception] = []
        self.done = threading.Lock()
        self.done.acquire()

    def start(self) -> None:
        # The loop runs on to finalize async generators, after which a lock's block can no longer be left.
        if self._closed.is_set():
            self.done.release()
            return
        self.task = asyncio.create_task(self._perform())
        self.task.add_done_callback(self._finish)

    def cancel(self) -> None:
        if self.task:
            self.task.cancel()

    async def _perform(self) -> None:
        try:
            self.results.append(await self._work())
        except Exception as error:
            self.errors.append(error)

    def _finish(self, _: object) -> None:
        self.task = None
        self.done.release()


def _selector() -> selectors.BaseSelector:
    """Returns a selector that also works if gevent turns the thread into a greenlet."""
    selector, pid = selectors.DefaultSelector(), os.getpid()
    select = selector.select

    def wait(timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        # Other greenlets run meanwhile. Django refuses queries where it sees a running loop.
        loop, hooks = asyncio._get_running_loop(), sys.get_asyncgen_hooks()
        asyncio._set_running_loop(None)
        try:
            events = select(timeout)
            # A greenlet survives a fork, and would take its parent's wakeups.
            while os.getpid() != pid:
                selector.close()
                time.sleep(3600)
            return events
        finally:
            asyncio._set_running_loop(loop)
            sys.set_asyncgen_hooks(*hooks)

    selector.select = wait  # type: ignore[method-assign]
    return selector


def _serve(
    loop: asyncio.AbstractEventLoop,
    stopping: asyncio.Event,
    close: Callable[[], Awaitable[None]],
    closed: asyncio.Event,
    ident: list[int],
) -> None:
    ident.append(threading.get_ident())

    async def main() -> None:
        await stopping.wait()
        await close()
        closed.set()
        # The calls that this has failed must get their own errors, such as an unknown outcome.
        await asyncio.sleep(0)

    with asyncio.Runner(loop_factory=lambda: loop) as runner:
        runner.run(main())


def _post(pid: int, loop: asyncio.AbstractEventLoop, function: Callable[[], object]) -> None:
    try:
        if pid == os.getpid():
            loop.call_soon_threadsafe(function)
    except RuntimeError:
        if not loop.is_closed():
            raise
