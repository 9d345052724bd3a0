"""The clients of `from_url` have redis-py's defaults, and the lock works like redis-py's and beside it."""

from __future__ import annotations

import asyncio
import contextlib
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import pytest
import redis as redis_py
from drivers import connector, in_thread, info, private_server
from quorate import aio, blocking


@pytest.fixture(scope="module")
def server(port: int, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with private_server(tmp_path_factory.mktemp("porting")) as server:
        yield server


@pytest.fixture(params=["blocking", "asyncio"])
def from_url(request: pytest.FixtureRequest, server: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    server.call("FLUSHALL")
    for module in (aio, blocking):
        monkeypatch.setattr(module, "connect", module.Redis.from_url)
    with connector(request.param) as connect:
        yield connect


@pytest.mark.parametrize("options", [{}, {"decode_responses": True, "db": 2, "socket_timeout": 30.5, "password": None}])
def test_from_url_gives_the_results_of_redis_py(from_url: Any, server: Any, options: dict[str, Any]) -> None:
    def results(redis: Any) -> list[Any]:
        server.call("CONFIG", "RESETSTAT")
        found = [redis.set(name="a", value=1), redis.set("a", 2, nx=True), redis.set("a", 3, get=True), redis.get(name="a")]
        for batch in (redis.pipeline(False), redis.pipeline(transaction=False), redis.pipeline()):
            found += [batch.set(name="a", value=4).get("a").execute(), info(server, "cmdstat_multi") is None]
        return [*found, redis.info("keyspace"), redis.info("server")["redis_version"], redis.mget([])]

    with redis_py.from_url(server.url, **options) as peer:
        assert results(from_url(server.url, **options)) == results(peer)


def test_from_url_refuses_unknown_options_and_prefers_the_url(from_url: Any, server: Any) -> None:
    with pytest.raises(aio.ClientError, match="retry_on_error"):
        from_url(server.url, retry_on_error=True)
    with pytest.raises(TypeError, match="retry"):
        from_url(server.url, retry=object())
    for contradiction in {"db": 1}, {"client_name": "keyword"}:
        with pytest.raises(blocking.ClientError, match="given twice"):
            from_url(f"{server.url}/3?client_name=url", **contradiction)
    with pytest.raises(blocking.ClientError, match="retry_on_timeout"):
        from_url(f"{server.url}?password=secret", retry_on_timeout=True)
    redis = from_url(f"{server.url}/3?client_name=url&socket_timeout=5", db=3, socket_timeout=5.0, socket_keepalive=True)
    assert {b"db=3", b"name=url"} <= set(redis.call("CLIENT", "INFO").split())


def test_a_session_watches_and_unwatches(from_url: Any, server: Any) -> None:
    with from_url(server.url).session() as own:
        assert own.watch("a")
        assert own.set("a", 1)
        assert own.transaction().set("a", 2).execute() is None
        assert own.watch("a")
        assert own.set("a", 1)
        assert own.unwatch()
        assert own.transaction().set("a", 2).execute() == [True]


def test_a_batch_has_a_length_and_is_always_true(server: Any) -> None:
    with blocking.connect(server.url) as redis:
        batch = redis.pipeline(transaction=True)
        assert batch
        assert len(batch) == 0
        assert len(batch.ping()) == 1
        batch.reset()
        assert batch.execute() == []


def test_only_its_owner_extends_or_releases_a_lock(from_url: Any, server: Any) -> None:
    redis = from_url(server.url)
    expired = redis.lock("job", timeout=0.05, sleep=0.01)
    assert expired.acquire()
    held = redis.lock("job", timeout=100)
    with held, redis_py.from_url(server.url) as peer:
        assert held.owned()
        assert expired.locked()
        assert not expired.owned()
        for refused in (lambda: expired.extend(1), expired.reacquire, expired.release):
            with pytest.raises(aio.LockNotOwnedError):
                refused()
        assert not peer.lock("job").acquire(blocking=False)
        assert not expired.acquire(blocking=False)
        assert not expired.acquire(blocking_timeout=0.03)
        with pytest.raises(aio.LockError, match="held"), redis.lock("job", blocking=False):
            pass
        assert held.extend(1000)
        assert redis.ttl("job") > 1000
        assert held.extend(500, replace_ttl=True)
        assert 100 < redis.ttl("job") <= 500
        assert held.reacquire()
        assert redis.ttl("job") <= 100
        with pytest.raises(aio.ClientError, match="above 0"):
            held.extend(0, replace_ttl=True)
    assert not held.locked()


def test_a_thread_cannot_release_the_lock_of_another(server: Any) -> None:
    with blocking.connect(server.url) as redis, redis.lock("shared", 60) as lock, pytest.raises(blocking.LockError):
        in_thread(lock.release)()


@pytest.mark.parametrize("failure", [blocking.ClientError("lost", "unknown_outcome", True), KeyboardInterrupt()])
def test_a_lock_is_released_if_the_reply_to_its_acquisition_is_lost(server: Any, failure: BaseException) -> None:
    class Lossy(blocking.Redis):
        def call(self, *argv: str | bytes | float) -> Any:
            assert super().call(*argv) == "OK"
            raise failure

    with Lossy(server.url) as redis:
        with pytest.raises(type(failure)):
            redis.lock("lost").acquire()
        assert redis.pipeline([["EXISTS", "lost"]]) == [0]


def test_a_cancelled_task_leaves_no_lock(server: Any) -> None:
    async def hold(redis: aio.Redis) -> None:
        async with redis.lock("cancelled"):
            await asyncio.sleep(0)

    async def run() -> None:
        async with aio.connect(server.url) as redis:
            for turns in range(20):
                task = asyncio.create_task(hold(redis))
                for _ in range(turns):
                    await asyncio.sleep(0)
                    server.call("PING")
                task.cancel()
                with contextlib.suppress(asyncio.CancelledError):
                    await task
                assert await redis.exists("cancelled") == 0, turns

    asyncio.run(run())


def test_a_client_that_is_dropped_without_close_gives_no_warning(server: Any) -> None:
    program = f"import gc; from quorate import blocking; blocking.from_url({server.url!r}).ping(); gc.collect()"
    assert subprocess.run([sys.executable, "-W", "error", "-c", program], capture_output=True, check=True).stderr == b""


def test_a_failed_release_can_be_repeated(from_url: Any, server: Any) -> None:
    lock = from_url(server.url).lock("job", 100)
    assert lock.acquire()
    server.call("ACL", "SETUSER", "default", "-eval")
    with pytest.raises(aio.ReplyError):
        lock.release()
    with pytest.raises(aio.ReplyError):
        lock.locked()
    server.call("ACL", "SETUSER", "default", "+eval")
    lock.release()
    assert not lock.locked()


def test_a_task_whose_lock_has_expired_does_not_release_that_of_another(server: Any) -> None:
    async def main() -> None:
        async with await aio.from_url(server.url) as redis:
            lock = redis.lock("tasks", 100)
            assert await lock.acquire()
            await redis.delete("tasks")
            assert await asyncio.create_task(lock.acquire())
            with pytest.raises(aio.LockNotOwnedError):
                await lock.release()
            await asyncio.create_task(lock.release())

    asyncio.run(main())
