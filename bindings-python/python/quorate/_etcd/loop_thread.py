"""The thread on which a blocking client runs the asyncio one.

Callers share no lock and never touch a socket. So a signal handler may interrupt a call anywhere, or make one itself.
"""

from __future__ import annotations

import asyncio
import os
import threading
import weakref
from collections.abc import Awaitable, Callable, Iterator
from contextlib import AbstractAsyncContextManager, AsyncExitStack, contextmanager, suppress
from typing import Any, TypeVar

from .._errors import RevisionError

_Result = TypeVar("_Result")
_POLL_SECONDS = 0.1
"""How often a waiting caller wakes. A signal that goes to another thread does not wake the main one."""
_CLEANUP_SECONDS = 1.0
"""How long an interrupted caller waits for its lease to be revoked."""


class LoopThread:
    """An event loop on its own thread. It awaits `close` and ends once this object is stopped or dropped."""

    def __init__(self, close: Callable[[], Awaitable[None]]) -> None:
        self._pid, self._loop, stopping = os.getpid(), asyncio.SelectorEventLoop(), asyncio.Event()
        self._stop = weakref.finalize(self, _post, self._pid, self._loop, stopping.set)
        self._stop.atexit = False
        self._thread = threading.Thread(target=_serve, args=(self._loop, stopping, close), name="quorate-etcd", daemon=True)
        self._thread.start()

    def run(self, work: Callable[[], Awaitable[_Result]]) -> _Result:
        """Awaits `work` on the loop, and returns its result. An exception in the caller cancels it."""
        done = threading.Lock()
        done.acquire()
        tasks: list[asyncio.Task[_Result]] = []

        def start() -> None:
            tasks.append(asyncio.create_task(_awaited(work)))
            tasks[0].add_done_callback(lambda _: done.release())

        try:
            self.post(start)
            while self._is_running() and not done.acquire(timeout=_POLL_SECONDS):
                pass
        except BaseException:
            self.post(lambda: _discard(tasks[0]) if tasks else None)
            if tasks and not tasks[0].done():
                done.acquire(timeout=_CLEANUP_SECONDS)
            raise
        if not tasks or not tasks[0].done() or tasks[0].cancelled():
            reason = "the etcd client is closed" if self._pid == os.getpid() else "this belongs to the parent process"
            raise RevisionError(reason, "closed")
        return tasks.pop().result()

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
        except GeneratorExit:
            # A garbage collection may run on any thread, including the loop's.
            self.post(lambda: asyncio.ensure_future(abandon()))
            raise
        except BaseException:
            with suppress(RevisionError):
                self.run(abandon)
            raise

    def stop(self) -> None:
        self._stop()
        self._thread.join()

    def _is_running(self) -> bool:
        return self._pid == os.getpid() and not self._loop.is_closed()


def _serve(loop: asyncio.AbstractEventLoop, stopping: asyncio.Event, close: Callable[[], Awaitable[None]]) -> None:
    async def main() -> None:
        await stopping.wait()
        await close()
        # The calls that this has failed must get their own errors, such as an unknown outcome.
        await asyncio.sleep(0)

    with asyncio.Runner(loop_factory=lambda: loop) as runner:
        runner.run(main())


async def _awaited(work: Callable[[], Awaitable[_Result]]) -> _Result:
    return await work()


def _discard(task: asyncio.Task[Any]) -> None:
    task.cancel()
    task.add_done_callback(lambda _: task.cancelled() or task.exception())


def _post(pid: int, loop: asyncio.AbstractEventLoop, function: Callable[[], object]) -> None:
    try:
        if pid == os.getpid():
            loop.call_soon_threadsafe(function)
    except RuntimeError:
        if not loop.is_closed():
            raise
