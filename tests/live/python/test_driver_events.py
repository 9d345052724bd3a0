"""Events, logging and statistics of both drivers."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import logging
import queue
import subprocess
import sys
import threading
import time

import pytest
from driver_fixtures import connect_fixture, server_fixture  # noqa: F401
from drivers import in_child, in_thread, unwrapped
from quorate import aio, blocking
from quorate._drivers import dispatcher
from quorate.client import ClientError, Event, Stats
from sentinels import eventually, free_port


def kill_connections(server):
    assert server.call("CLIENT", "KILL", "TYPE", "normal") >= 1


def run_program(source, *arguments):
    done = subprocess.run([sys.executable, "-c", source, *arguments], capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stderr
    return done.stderr


def test_listeners_get_their_levels_until_removed(connect, server):
    redis, everything, warnings = connect(server.url), [], []
    redis.add_listener(everything.append)
    redis.add_listener(warnings.append, level="warning")
    redis.call("PING")
    kill_connections(server)
    redis.call("PING")
    eventually("it has reconnected", lambda: [event.kind for event in everything].count("connect") == 2)
    address = f"127.0.0.1:{server.port}"
    assert everything[0] == Event("connect", "debug", f"connected to {address}", address)
    assert [(event.kind, event.address) for event in warnings] == [("disconnect", address)]
    with pytest.raises(dataclasses.FrozenInstanceError):
        everything[0].kind = "retry"

    redis.remove_listener(everything.append)
    count = len(everything)
    kill_connections(server)
    redis.call("PING")
    eventually("the other listener has the event", lambda: len(warnings) == 2)
    assert len(everything) == count


def test_invalid_listeners(connect, server):
    async def coroutine(event):
        pass

    redis = connect(server.url)
    for listener in (None, coroutine):
        with pytest.raises(TypeError, match="must be a function that is not async"):
            redis.add_listener(listener)
    with pytest.raises(ClientError, match="found 'error'"):
        redis.add_listener(print, level="error")
    with pytest.raises(ClientError, match="is not a listener"):
        redis.remove_listener(print)


def test_logging_that_is_configured_after_connecting(connect, server, caplog):
    redis = connect(f"{server.url}?cache_mb=1")
    redis.set("secret-key", "secret-value")
    redis.get("secret-key")
    caplog.set_level(logging.INFO, "quorate")
    time.sleep(0.002)
    # This event follows a reply, and neither a timer nor a lost connection.
    server.call("FLUSHALL")
    redis.call("PING")
    [record] = eventually("the flush is logged", lambda: caplog.records)
    assert (record.name, record.levelno, record.event.kind, record.event.count) == ("quorate", logging.INFO, "cache_flush", 1)
    assert record.getMessage() == str(record.event)
    assert "secret" not in caplog.text


def test_no_events_are_built_without_a_receiver(connect, server, monkeypatch):
    monkeypatch.setattr(logging.getLogger("quorate"), "propagate", False)
    redis, built = connect(server.url), []
    monkeypatch.setattr(unwrapped(redis)._settings.listeners, "receivers", built.append)
    redis.call("PING")
    redis.add_listener(print)
    redis.remove_listener(print)
    kill_connections(server)
    redis.call("PING")
    assert built == []


FAILING_PROGRAM = """
import asyncio, contextlib, logging, sys, time
from quorate import aio, blocking, client

class Slow(logging.StreamHandler):
    def emit(self, record):
        time.sleep(0.05)
        super().emit(record)

if sys.argv[2] == "logging":
    logging.basicConfig(handlers=[Slow()])
with contextlib.suppress(client.ClientError):
    asyncio.run(aio.connect(sys.argv[1]).call("PING"))
with contextlib.suppress(client.ClientError):
    blocking.connect(sys.argv[1]).call("PING")
assert "opentelemetry" not in sys.modules
"""


def test_events_are_printed_only_with_logging_and_flushed_at_exit():
    port = free_port()
    assert run_program(FAILING_PROGRAM, f"redis://127.0.0.1:{port}", "none") == ""
    line = f"WARNING:quorate:could not connect to 127.0.0.1:{port}: Connection refused\n"
    assert run_program(FAILING_PROGRAM, f"redis://127.0.0.1:{port}", "logging") == line * 2


class Handler(logging.Handler):
    def __init__(self, function):
        super().__init__()
        self.handle = lambda record: function(record.event)


@pytest.fixture(params=["listener", "log handler"])
def listen(request, caplog):
    """Adds a receiver of all events, in one of the two ways."""
    logger, handlers = logging.getLogger("quorate"), []

    def listen(redis, function):
        if request.param == "listener":
            redis.add_listener(function)
        else:
            caplog.set_level(logging.DEBUG, "quorate")
            handlers.append(Handler(function))
            logger.addHandler(handlers[-1])

    yield listen
    for handler in handlers:
        logger.removeHandler(handler)


def test_blocking_receiver_that_calls_the_client_hangs_and_raises(server, listen, monkeypatch):
    reported, replies, release, later = queue.SimpleQueue(), queue.SimpleQueue(), threading.Event(), []
    monkeypatch.setattr(sys, "excepthook", lambda kind, *_: reported.put(kind))
    with blocking.connect(server.url) as redis:

        def receive(event):
            replies.put(redis.call("ECHO", event.kind))
            release.wait()
            raise ZeroDivisionError

        listen(redis, receive)
        redis.add_listener(later.append)
        assert redis.call("INCR", "n") == 1
        assert replies.get() == "connect"
        assert [redis.call("INCR", "n") for _ in range(3)] == [2, 3, 4]
        release.set()
        assert reported.get() is ZeroDivisionError
        assert eventually("the next listener runs", lambda: later)[0].kind == "connect"
        assert redis.stats().connection_failures == 0


def test_aio_receiver_that_calls_the_client_blocks_and_raises(server, listen):
    async def main():
        faults, tasks, later = [], [], []
        asyncio.get_running_loop().set_exception_handler(lambda _, context: faults.append(type(context["exception"])))
        async with aio.connect(server.url) as redis:

            def receive(event):
                tasks.append(asyncio.ensure_future(redis.call("ECHO", event.kind)))
                time.sleep(0.05)
                raise ZeroDivisionError

            listen(redis, receive)
            redis.add_listener(later.append)
            assert await asyncio.gather(*(redis.call("INCR", "n") for _ in range(3))) == [1, 2, 3]
            assert await asyncio.gather(*tasks) == ["connect"]
            assert (faults, [event.kind for event in later]) == ([ZeroDivisionError], ["connect"])

    asyncio.run(main())


def test_failed_call_in_a_listener_does_not_cause_endless_events(monkeypatch):
    # The listener's own call must see the refusal, however slow the machine is.
    monkeypatch.setattr(dispatcher, "_DIRECT_MS", 60_000)
    events, is_idle = [], threading.Event()
    with blocking.connect(f"redis://127.0.0.1:{free_port()}") as redis:

        def store(event):
            is_idle.wait()
            with contextlib.suppress(ClientError):
                redis.call("RPUSH", "log", str(event))
            events.append(event)

        redis.add_listener(store)
        with pytest.raises(ClientError):
            redis.call("PING")
        is_idle.set()
        eventually("the listener has run", lambda: events)
        eventually("the events end", lambda: not redis._dispatcher().driver.events._thread)


def test_blocking_listener_that_closes_the_client(server):
    redis, closed = blocking.connect(server.url), threading.Event()
    redis.add_listener(lambda _: (redis.close(), closed.set()))
    with pytest.raises(ClientError, match="was closed"):
        redis.call("BLPOP", "empty", 0)
    closed.wait()


def test_stats(connect, server):
    redis = connect(f"{server.url}?cache_mb=1&cache_stale_ms=0")
    assert redis.stats() == Stats()
    redis.set("k", "v")
    assert [redis.get("k") for _ in range(3)] == ["v"] * 3
    popped = in_thread(redis.call, "BLPOP", "list", 0)
    stats = eventually("the pop waits", lambda: (stats := redis.stats()).connections == 2 and stats)
    assert (stats.in_flight, stats.replies, stats.cache_hits, stats.cache_misses, stats.cache_entries) == (1, 4, 2, 1, 1)
    assert min(stats.in_flight_bytes, stats.cache_bytes) > 0
    server.call("RPUSH", "list", "x")
    popped()
    redis.close()
    assert redis.stats() == Stats(replies=5, cache_hits=2, cache_misses=1)


def test_aio_counters_outlive_an_event_loop(server):
    redis = aio.connect(server.url)
    for _ in range(2):
        asyncio.run(redis.call("PING"))
    asyncio.run(redis.aclose())
    assert redis.stats() == Stats(replies=2)


@pytest.mark.filterwarnings("ignore:.*fork.*:DeprecationWarning")
def test_a_forked_child_keeps_the_listeners_and_counts_from_zero(server):
    def child():
        assert redis.stats() == Stats()
        redis.call("PING")
        eventually("the child has its own event", lambda: len(events) == 2, 20)

    with blocking.connect(server.url) as redis:
        events = []
        redis.add_listener(events.append)
        redis.call("PING")
        eventually("the parent has its event", lambda: events)
        in_child(child)
