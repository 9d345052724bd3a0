"""`quorate.aio` with real servers: what tasks share, what they wait for, and servers that go away."""

from __future__ import annotations

import asyncio
import re
import subprocess
from collections.abc import Awaitable, Callable, Iterator
from pathlib import Path

import pytest
from quorate import aio
from quorate.client import ClientError
from quorate.resp import ReplyError
from sentinels import free_port

KEY = "quorate:live:aio"


def run(url: str, program: Callable[[aio.Redis], Awaitable[None]], patience: float = 60) -> None:
    async def main() -> None:
        async with asyncio.timeout(patience), aio.connect(url) as redis:
            await program(redis)

    asyncio.run(main())


@pytest.fixture
def url(port: int) -> Iterator[str]:
    url = f"redis://127.0.0.1:{port}/3?client_name=quorate-live"
    yield url

    async def clean(redis: aio.Redis) -> None:
        await redis.delete(KEY)

    run(url, clean)


def test_basic_commands_pipelines_and_transactions(url: str) -> None:
    async def program(redis: aio.Redis) -> None:
        await redis.set(KEY, "caf\u00e9")
        assert await redis.get(KEY) == "caf\u00e9"
        assert "db=3" in await redis.call("CLIENT", "INFO")
        assert "name=quorate-live" in await redis.call("CLIENT", "INFO")
        assert await redis.delete(KEY, KEY + ":none") == 1
        assert await redis.get(KEY) is None
        number, error = await redis.transaction([["INCR", KEY], ["LPUSH", KEY, 1]], raise_on_error=False)
        assert number == 1
        assert error.code == "WRONGTYPE"
        one, wrong, two = await redis.pipeline(
            [["INCR", KEY], ["LPUSH", KEY, 1], ["INCR", KEY]], transaction=False, raise_on_error=False
        )
        assert (one, type(wrong), two) == (2, ReplyError, 3)
        with pytest.raises(ReplyError, match="WRONGTYPE"):
            await redis.call("LPUSH", KEY, 1)
        with pytest.raises(ClientError, match="SELECT"):
            await redis.pipeline([["INCR", KEY], ["SELECT", 1]], transaction=False)
        assert await redis.get(KEY) == "3", "of a pipeline that is refused nothing is done"

    run(url, program)


def test_non_utf8_values_round_trip(url: str) -> None:
    async def program(redis: aio.Redis) -> None:
        await redis.set(KEY, b"\xff\x00caf\xe9")
        text = await redis.get(KEY)
        await redis.set(KEY, text)
        assert await redis.call("STRLEN", KEY) == 6

    run(url, program)


def test_tasks_share_a_connection_and_get_their_own_replies(url: str) -> None:
    async def program(redis: aio.Redis) -> None:
        async def task(number: int) -> None:
            for turn in range(50):
                assert await redis.call("ECHO", f"{number}:{turn}") == f"{number}:{turn}"

        await asyncio.gather(*map(task, range(100)))
        connections = await redis.call("CLIENT", "LIST")
        assert connections.count("name=quorate-live") == 1

    run(url, program)


def test_blpop_blocks_no_other_call_and_pops_nothing_once_cancelled(url: str) -> None:
    async def program(redis: aio.Redis) -> None:
        waiting = asyncio.ensure_future(redis.call("BLPOP", KEY, 0))
        gone = asyncio.ensure_future(redis.call("BLPOP", KEY, 0))
        while (await redis.call("INFO", "clients")).count("blocked_clients:2") == 0:
            await asyncio.sleep(0.01)
        gone.cancel()
        while (await redis.call("INFO", "clients")).count("blocked_clients:1") == 0:
            await asyncio.sleep(0.01)
        await redis.call("RPUSH", KEY, "a", "b")
        assert await waiting == [KEY, "a"]
        assert await redis.call("LRANGE", KEY, 0, -1) == ["b"]

    run(url, program)


def test_all_subscribers_get_messages_and_resubscribe_after_a_disconnect(url: str) -> None:
    async def program(redis: aio.Redis) -> None:
        async with redis.subscribe(KEY) as named, redis.subscribe(patterns=[KEY[:-1] + "*"], limit=2) as matching:
            for number in range(5):
                assert await redis.call("PUBLISH", KEY, number) == 2
            got = [await anext(named) for _ in range(5)]
            assert [message.payload for message in got] == ["0", "1", "2", "3", "4"]
            last = await anext(matching)
            assert (last.channel, last.pattern, last.payload, matching.missed) == (KEY, KEY[:-1] + "*", "3", 3)
            # The server ends the connection: it is made again, and that something may be missing is told.
            await redis.call("CLIENT", "KILL", "TYPE", "pubsub")
            while await redis.call("PUBLISH", KEY, "again") < 2:
                await asyncio.sleep(0.01)
            assert (await anext(named)).payload == "again"
            assert named.interruptions == 1
        assert await redis.call("PUBLISH", KEY, "nobody") == 0

    run(url, program)


def test_concurrent_sessions_with_watch_lose_no_increment(url: str) -> None:
    async def program(redis: aio.Redis) -> None:
        async def add(session: aio.Session) -> bool:
            await session.call("WATCH", KEY)
            number = int(await session.call("GET", KEY) or 0)
            await asyncio.sleep(0)
            await session.call("MULTI")
            await session.call("SET", KEY, number + 1)
            return await session.call("EXEC") is not None

        async def adds() -> None:
            async with redis.session() as session:
                for _ in range(10):
                    while not await add(session):
                        pass

        await asyncio.gather(*(adds() for _ in range(8)))
        assert await redis.get(KEY) == "80"

    run(url, program)


def test_select_a_bad_database_and_a_bad_url_raise_client_errors(url: str) -> None:
    async def program(redis: aio.Redis) -> None:
        with pytest.raises(ClientError) as caught:
            await redis.call("SELECT", 1)
        assert caught.value.code == "changes_connection"

    run(url, program)
    with pytest.raises(ClientError) as caught:
        run(re.sub(r"/\d*\?", "?", url) + "&db=9999", lambda redis: redis.delete(KEY))
    assert caught.value.code == "refused"
    with pytest.raises(ClientError) as caught:
        aio.connect("http://localhost")
    assert caught.value.code == "invalid_url"


def test_destroy_fails_a_pending_call_and_leaks_no_connection_or_task(url: str) -> None:
    async def main() -> None:
        faults: list[object] = []
        asyncio.get_running_loop().set_exception_handler(lambda _, context: faults.append(context))
        for is_connected in (False, True):
            redis = aio.connect(url)
            if is_connected:
                await redis.get(KEY)
            asked = asyncio.ensure_future(redis.get(KEY))
            await asyncio.sleep(0)
            driver = redis._driver
            await redis.destroy()
            with pytest.raises(ClientError) as caught:
                await asked
            assert caught.value.code == "closed"
            await asyncio.sleep(0.05)
            assert (faults, driver._connections, driver._opening) == ([], {}, {})
            assert asyncio.all_tasks() == {asyncio.current_task()}

    asyncio.run(main())


def test_client_reconnects_after_a_server_restart(tmp_path: Path) -> None:
    port = free_port()
    line = ["redis-server", "--port", str(port), "--bind", "127.0.0.1", "--save", "", "--dir", str(tmp_path)]
    servers = []

    def start() -> None:
        servers.append(subprocess.Popen(line, stdout=subprocess.DEVNULL))

    def stop() -> None:
        servers[-1].kill()
        servers[-1].wait()

    async def program(redis: aio.Redis) -> None:
        with pytest.raises(ClientError) as caught:
            await redis.get("a")
        assert (caught.value.code, caught.value.may_be_done) == ("unreachable", False)
        start()
        while True:
            try:
                await redis.set("a", 1)
                break
            except ClientError:
                await asyncio.sleep(0.01)
        stop()
        later = asyncio.ensure_future(redis.get("a"))
        await asyncio.sleep(0.2)
        assert not later.done()
        start()
        assert await later is None

    try:
        run(f"redis://127.0.0.1:{port}", program)
    finally:
        for server in servers:
            server.kill()
            server.wait()
