"""Fixtures for tests of the drivers: a private server, and a synchronous view of `quorate.aio`."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import os
import signal
import threading
import traceback

import pytest
from sentinels import Server, free_port

HANG_SECONDS = 90


@contextlib.contextmanager
def failing_on_hang():
    def fail(*_):
        pytest.fail(f"the test hung for {HANG_SECONDS} s")

    previous = signal.signal(signal.SIGALRM, fail)
    signal.alarm(HANG_SECONDS)
    try:
        yield
    finally:
        signal.alarm(0)
        signal.signal(signal.SIGALRM, previous)


@contextlib.contextmanager
def private_server(folder):
    server = Server(folder, free_port())
    server.url = f"redis://127.0.0.1:{server.port}"
    try:
        with failing_on_hang():
            yield server
    finally:
        server.kill()


def info(server, field):
    return dict(line.split(":", 1) for line in server.call("INFO", "all").splitlines() if ":" in line).get(field)


def in_thread(function, *arguments):
    """Starts a daemon thread. Returns a function that waits for its result."""
    outcome = []

    def run():
        try:
            outcome.append((function(*arguments), None))
        except BaseException as error:
            outcome.append((None, error))

    def result():
        thread.join()
        value, error = outcome[0]
        if error is not None:
            raise error
        return value

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return result


def in_child(function):
    """Runs a function in a forked child, and fails if it raises."""
    child = os.fork()
    if child == 0:
        try:
            signal.alarm(HANG_SECONDS // 2)
            function()
        except BaseException:
            os.write(2, traceback.format_exc().encode())
            os._exit(1)
        os._exit(0)
    assert os.waitpid(child, 0)[1] == 0


class Synchronous:
    """Runs the methods of a client, a session or a subscription of `quorate.aio` on an event loop in another thread."""

    def __init__(self, target, loop):
        self._target, self._loop = target, loop

    def _run(self, function, *arguments, **options):
        async def run():
            result = function(*arguments, **options)
            return await result if inspect.isawaitable(result) else result

        result = asyncio.run_coroutine_threadsafe(run(), self._loop).result()
        return Synchronous(result, self._loop) if hasattr(result, "__aenter__") else result

    def __getattr__(self, name):
        value = getattr(self._target, "aclose" if name == "close" else name)
        return (lambda *arguments, **options: self._run(value, *arguments, **options)) if callable(value) else value

    def __enter__(self):
        return Synchronous(self._run(self._target.__aenter__), self._loop)

    def __exit__(self, *error):
        return self._run(self._target.__aexit__, *error)

    def __next__(self):
        try:
            return self._run(anext, self._target)
        except StopAsyncIteration:
            raise StopIteration from None

    def __repr__(self):
        return repr(self._target)
