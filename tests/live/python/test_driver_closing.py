"""Closing after pending replies, in both drivers."""

from __future__ import annotations

import asyncio
import math

import pytest
from driver_fixtures import connect_fixture, server_fixture  # noqa: F401
from drivers import in_thread
from quorate import aio
from quorate.client import ClientError
from sentinels import eventually


def is_refusing(redis):
    try:
        redis.call("MULTI")  # It is never sent, so it cannot wait behind the others.
    except ClientError as error:
        return (error.code, error.may_be_done) == ("closed", False)
    return False


def test_all_pending_writes_get_their_replies(connect, server):
    redis = connect(server.url)
    server.call("CLIENT", "PAUSE", 60_000, "WRITE")
    writes = [in_thread(redis.call, "INCR", "n") for _ in range(100)]
    eventually("all are pending", lambda: redis.stats().in_flight == 100)
    closed = in_thread(lambda: redis.close(drain=math.inf))
    eventually("new calls are refused", lambda: is_refusing(redis))
    server.call("CLIENT", "UNPAUSE")
    closed()
    assert sorted(write() for write in writes) == list(range(1, 101))
    eventually("the connection is closed", lambda: server.call("CLIENT", "LIST").count(b"\n") == 1)


def test_tasks_that_have_not_started_are_drained(server):
    async def main():
        redis = aio.connect(server.url)
        writes = [asyncio.ensure_future(redis.call("INCR", "n")) for _ in range(100)]
        await redis.aclose(drain=60)
        return await asyncio.gather(*writes)

    assert asyncio.run(main()) == list(range(1, 101))


@pytest.mark.parametrize("end", ["deadline", "second close"])
def test_deadline_or_second_close_ends_a_drain_and_fails_pending_calls(connect, server, end):
    redis = connect(server.url)
    popped = in_thread(redis.call, "BLPOP", "empty", 0)
    eventually("it is pending", lambda: redis.stats().in_flight)
    closed = in_thread(lambda: redis.close(drain=0.05 if end == "deadline" else math.inf))
    if end == "second close":
        eventually("new calls are refused", lambda: is_refusing(redis))
        redis.close()
    closed()
    with pytest.raises(ClientError) as raised:
        popped()
    assert (raised.value.code, raised.value.may_be_done) == ("closed", True)


def test_an_invalid_drain_closes_nothing_and_an_idle_client_closes_at_once(connect, server):
    redis = connect(server.url)
    for seconds, kind in [(-1, ClientError), (math.nan, ClientError), (True, TypeError), ("1", TypeError)]:
        with pytest.raises(kind, match="drain must be"):
            redis.close(drain=seconds)
    with redis.subscribe("news") as messages:
        for _ in range(2):
            redis.close(drain=math.inf)
        with pytest.raises(StopIteration):
            next(messages)


def test_a_cancelled_drain_closes(server):
    async def main():
        redis = aio.connect(server.url)
        popped = asyncio.ensure_future(redis.call("BLPOP", "empty", 30))
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(redis.aclose(drain=math.inf), 0.05)
        with pytest.raises(ClientError, match="was closed"):
            await popped

    asyncio.run(main())
