"""`quorate.aio` under cancellation, a busy event loop, a second loop and fork."""

from __future__ import annotations

import asyncio
import gc
import socket
import sys
import time

import pytest
import uvloop
from drivers import in_child, in_thread, info, private_server
from quorate import aio
from quorate.client import ClientError

pytestmark = pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning")


@pytest.fixture
def server(tmp_path):
    with private_server(tmp_path) as server:
        yield server


@pytest.fixture(params=[asyncio.new_event_loop, uvloop.new_event_loop], ids=["asyncio", "uvloop"])
def run(request):
    faults = []
    with asyncio.Runner(loop_factory=request.param) as runner:
        runner.get_loop().set_exception_handler(lambda _, context: faults.append(context))
        yield runner.run
    assert faults == []


def test_subscriber_leaves_during_an_outage(run, server):
    async def main():
        async def listen():
            async with redis.subscribe("news") as messages:
                subscribed.set_result(messages)
                await anext(messages)

        subscribed = asyncio.get_running_loop().create_future()
        # Without a deadline, waiting for the server would never end.
        async with aio.connect(server.url + "?timeout_ms=0") as redis, redis.subscribe("other"):
            task = asyncio.create_task(listen())
            messages = await subscribed
            server.kill()
            while not messages.interruptions:
                await asyncio.sleep(0.01)
            task.cancel()
            await asyncio.wait([task])
            assert task.cancelled()

    run(main())


def test_reply_arrives_between_a_cancellation_and_the_close_of_its_connection(run, server):
    async def main():
        async with aio.connect(server.url) as redis, redis.subscribe("news") as messages:
            pop = asyncio.create_task(redis.call("BLPOP", "queue", 0))
            while info(server, "blocked_clients") != "1":
                await asyncio.sleep(0.01)
            server.call("RPUSH", "queue", "job")
            # After a busy turn, the driver reads its sockets before it flushes.
            time.sleep(0.05)
            pop.cancel()
            await asyncio.wait([pop])
            await redis.call("PUBLISH", "news", "hello")
            assert (await anext(messages)).payload == "hello"

    run(main())


@pytest.mark.parametrize("options", ["", "?cache_mb=1"])
def test_cancel_at_each_turn_of_the_loop(run, server, options):
    async def main():
        async with aio.connect(server.url + options) as redis:
            await redis.call("MSET", "a", "a", "b", "b")
            for turns in list(range(8)) * 3:
                calls = [redis.get("a"), redis.get("a"), redis.pipeline([["GET", "a"], ["GET", "a"]], transaction=False)]
                tasks = [asyncio.create_task(call) for call in calls]
                for _ in range(turns):
                    await asyncio.sleep(0)
                    time.sleep(0.0005)
                for task in tasks:
                    task.cancel()
                for outcome in await asyncio.gather(*tasks, return_exceptions=True):
                    assert outcome in ("a", ["a", "a"]) or type(outcome) is asyncio.CancelledError
                assert await redis.get("b") == "b"

    run(main())


def test_connect_timeout_cancels_the_attempt(run):
    async def main(port):
        async with aio.connect(f"rediss://127.0.0.1:{port}?connect_timeout_ms=50") as redis:
            with pytest.raises(ClientError):
                await redis.call("PING")
            for _ in range(10):
                await asyncio.sleep(0)
            assert asyncio.all_tasks() == {asyncio.current_task()}

    # The listener never answers the TLS handshake.
    with socket.create_server(("127.0.0.1", 0)) as listener:
        run(main(listener.getsockname()[1]))


def test_close_during_a_busy_loop_is_noticed_before_a_write(run, server):
    async def main():
        async with aio.connect(server.url) as redis:
            server.call("CLIENT", "KILL", "ID", await redis.call("CLIENT", "ID"))
            time.sleep(0.01)
            assert await redis.call("INCR", "n") == 1

    run(main())


def test_cache_hits_do_not_starve_the_loop(run, server):
    async def main():
        async with aio.connect(server.url + "?cache_mb=1") as redis:
            await redis.get("key")
            other = asyncio.create_task(asyncio.sleep(0))
            while not other.done():
                await redis.get("key")
            server.call("SET", "key", "new")
            while await redis.get("key") != "new":
                pass

    run(main())


@pytest.mark.parametrize("function", ["recv_into", "_drain"])
def test_keyboard_interrupt_inside_the_loop(server, function):
    def interrupt(frame, event, argument):
        if event == "c_return" and argument.__name__ == function:
            raise KeyboardInterrupt

    with asyncio.Runner() as runner:
        redis = aio.connect(server.url + "?timeout_ms=5000")
        runner.run(redis.call("PING"))
        sys.setprofile(interrupt)
        try:
            with pytest.raises(KeyboardInterrupt):
                runner.run(redis.call("ECHO", "first"))
        finally:
            sys.setprofile(None)
        calls = [runner.get_loop().create_task(redis.call("ECHO", word)) for word in "ab"]
        runner.run(asyncio.wait(calls))
        for word, call in zip("ab", calls, strict=True):
            assert call.exception().may_be_done if call.exception() else call.result() == word
        assert runner.run(redis.call("ECHO", "later")) == "later"
        runner.run(redis.aclose())


def test_calls_end_wherever_a_signal_handler_raises_in_the_driver(server):
    functions = {"schedule_flush", "_after_next_poll", "_flush_after_poll", "_scheduled_flush", "flush", "_tick", "_fail"}

    async def work():
        async with aio.connect(server.url + "?timeout_ms=1000") as redis:
            # The paused server answers no write, so only a timer ends that call.
            for commands in [["ECHO", "a"], ["ECHO", "b"]], [["SET", "k", "v"]]:
                calls = [asyncio.ensure_future(redis.call(*argv)) for argv in commands]
                _, hanging = await asyncio.wait(calls, timeout=30)
                assert not hanging
                assert all(call.exception() or call.result() == argv[1] for call, argv in zip(calls, commands, strict=True))

    def interrupt_at(target):
        """Returns the lines that were reached. Python ends the tracing when the exception is raised."""
        reached = set()

        def trace(frame, event, argument):
            if frame.f_code.co_name not in functions or "quorate" not in frame.f_globals["__name__"]:
                return None
            reached.add((frame.f_code.co_qualname, frame.f_lineno))
            if target in reached:
                raise TimeoutError
            return trace

        sys.settrace(trace)
        asyncio.run(work())
        return reached

    server.call("CLIENT", "PAUSE", 120_000, "WRITE")
    lines = in_thread(interrupt_at, None)()
    runs = {line: in_thread(interrupt_at, line) for line in lines}
    assert sum(line in result() for line, result in runs.items()) > 30


def test_second_loop_is_refused_while_the_first_is_open(run, server):
    redis = aio.connect(server.url)
    run(redis.call("PING"))
    with pytest.raises(RuntimeError, match="another event loop"):
        in_thread(asyncio.run, redis.call("INCR", "n"))()
    assert run(redis.get("n")) is None
    run(redis.aclose())


@pytest.mark.filterwarnings("ignore::ResourceWarning")
def test_client_moves_on_from_a_closed_loop(server):
    redis = aio.connect(server.url)
    assert [asyncio.run(redis.call("INCR", "n")) for _ in range(3)] == [1, 2, 3]
    asyncio.run(redis.aclose())
    del redis
    gc.collect()


@pytest.mark.parametrize("action", ["call", "close"])
def test_child_does_not_harm_the_parent(run, server, action):
    redis = aio.connect(server.url + "?timeout_ms=5000")
    connection = run(redis.call("CLIENT", "ID"))
    opened = redis.session()
    session = run(opened.__aenter__())
    run(session.call("PING"))

    async def child():
        if action == "call":
            assert await redis.call("CLIENT", "ID") != connection
            with pytest.raises(ClientError) as caught:
                await session.call("PING")
            assert caught.value.code == "session_lost"
        await opened.__aexit__(None, None, None)
        await redis.aclose()
        gc.collect()

    in_child(lambda: asyncio.run(child()))
    assert (run(redis.call("CLIENT", "ID")), run(session.call("PING"))) == (connection, "PONG")
    run(opened.__aexit__(None, None, None))
    run(redis.aclose())
