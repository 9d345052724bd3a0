"""`quorate.blocking` with real servers: threads that share a client, servers that go away, and processes that are forked."""

from __future__ import annotations

import multiprocessing
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from clusters import cluster
from quorate import blocking
from quorate.client import ClientError
from quorate.cluster import tag_for_slot
from quorate.resp import ReplyError
from sentinels import NAME, Server, free_port, group

KEY = "quorate:live:blocking"


@pytest.fixture
def redis(port: int) -> Iterator[blocking.Redis]:
    with blocking.connect(f"redis://127.0.0.1:{port}/3?client_name=quorate-live") as redis:
        yield redis
        redis.delete(KEY)


def test_basic_commands_pipelines_and_transactions(redis: blocking.Redis) -> None:
    redis.set(KEY, "caf\u00e9")
    assert redis.get(KEY) == "caf\u00e9"
    assert "db=3" in redis.call("CLIENT", "INFO")
    assert redis.delete(KEY, KEY + ":none") == 1
    one, wrong, two = redis.pipeline([["INCR", KEY], ["LPUSH", KEY, 1], ["INCR", KEY]], transaction=False, raise_on_error=False)
    assert (one, type(wrong), two) == (1, ReplyError, 2)
    assert redis.transaction([["INCR", KEY], ["GET", KEY]]) == [3, "3"]
    with pytest.raises(ReplyError, match="WRONGTYPE"):
        redis.call("LPUSH", KEY, 1)
    with redis.session() as own:
        own.call("WATCH", KEY)
        redis.call("INCR", KEY)
        own.call("MULTI")
        own.call("SET", KEY, 0)
        assert own.call("EXEC") is None
    with pytest.raises(ClientError, match="SELECT"):
        redis.call("SELECT", 1)
    before = redis.get(KEY)
    with pytest.raises(ClientError, match="SELECT"):
        redis.pipeline([["INCR", KEY], ["SELECT", 1]], transaction=False)
    assert redis.get(KEY) == before, "of a pipeline that is refused nothing is done"


def test_threads_share_a_connection_and_get_their_own_replies(redis: blocking.Redis) -> None:
    def ask(number: int) -> None:
        for turn in range(100):
            assert redis.call("ECHO", f"{number}:{turn}") == f"{number}:{turn}"

    with ThreadPoolExecutor(20) as pool:
        list(pool.map(ask, range(20)))
    assert redis.call("CLIENT", "LIST").count("name=quorate-live") == 1


def test_blpop_does_not_block_other_threads(redis: blocking.Redis) -> None:
    with ThreadPoolExecutor(3) as pool:
        # The first thread moves the bytes, and waits the longest.
        popped = pool.submit(redis.call, "BLPOP", KEY, 0)
        time.sleep(0.1)
        other = pool.submit(redis.call, "ECHO", "a")
        assert other.result(10) == "a"
        assert redis.call("RPUSH", KEY, "job") == 1
        assert popped.result(10) == [KEY, "job"]
        assert redis.call("ECHO", "b") == "b"


def test_all_subscribers_get_a_published_message(redis: blocking.Redis) -> None:
    with redis.subscribe("quorate:a", patterns=["quorate:*"]) as both, redis.subscribe("quorate:a") as one:
        with ThreadPoolExecutor(1) as pool:
            first = pool.submit(next, one)
            time.sleep(0.1)
            redis.call("PUBLISH", "quorate:a", "hello")
            assert first.result(10).payload == "hello"
        assert {(next(both).pattern, next(both).pattern)} <= {(None, "quorate:*"), ("quorate:*", None)}


def test_close_fails_blocked_and_later_calls(port: int) -> None:
    redis = blocking.connect(f"redis://127.0.0.1:{port}")
    with ThreadPoolExecutor(2) as pool:
        waiting = [pool.submit(redis.call, "BLPOP", KEY + ":none", 0) for _ in range(2)]
        time.sleep(0.2)
        redis.close()
        for one in waiting:
            with pytest.raises(ClientError, match="closed"):
                one.result(10)
    with pytest.raises(ClientError, match="closed"):
        redis.get(KEY)


def test_forked_child_opens_its_own_connection(redis: blocking.Redis) -> None:
    mine = redis.call("CLIENT", "ID")
    context = multiprocessing.get_context("fork")
    queue = context.SimpleQueue()
    child = context.Process(target=lambda: queue.put(redis.call("CLIENT", "ID")))
    child.start()
    assert queue.get() != mine
    child.join(10)
    assert redis.call("CLIENT", "ID") == mine


def test_refused_connection_raises_unreachable_with_its_cause() -> None:
    port = free_port()
    with blocking.connect(f"redis://127.0.0.1:{port}") as redis, pytest.raises(ClientError) as told:
        redis.get(KEY)
    assert (told.value.code, type(told.value.__cause__)) == ("unreachable", ConnectionRefusedError)


def count(redis: blocking.Redis, key: str, until: Callable[[], bool]) -> tuple[int, int]:
    """Counts in a key until something holds; says how often that was done, and how often nobody knows."""
    done = unknown = 0
    while not until():
        try:
            redis.call("INCR", key)
            done += 1
        except ClientError as error:
            assert error.may_be_done, error
            unknown += 1
    return done, unknown


def test_client_reconnects_after_a_restart_or_an_idle_timeout(tmp_path: Path) -> None:
    port = free_port()
    server = Server(tmp_path, port)
    enough = threading.Event()
    try:
        with blocking.connect(f"redis://127.0.0.1:{port}") as redis, ThreadPoolExecutor(4) as pool:
            counts = [pool.submit(count, redis, f"k{number}", enough.is_set) for number in range(4)]
            for _ in range(2):
                time.sleep(0.3)
                server.kill()
                time.sleep(0.1)
                server.start()
            redis.call("PING")
            enough.set()
            assert all(one.result(60)[0] > 10 for one in counts)
            assert sum(one.result()[1] for one in counts) <= 8, "one for each thread and each time"
            # The server closes connections that are idle. Whoever comes after that writes over another.
            redis.call("CONFIG", "SET", "timeout", 1)
            time.sleep(3)
            assert redis.call("INCR", "idle") == 1
    finally:
        server.kill()


def test_client_survives_sentinel_and_cluster_failovers(tmp_path: Path) -> None:
    (tmp_path / "a").mkdir()
    (tmp_path / "b").mkdir()
    with group(tmp_path / "a") as seats:
        servers = seats.servers()
        sentinels = seats.sentinels(real={"down_after": 2_000}, ours={"down_after": 2_000})
        some = ",".join(f"127.0.0.1:{one.port}" for one in sentinels)
        with blocking.connect(f"redis-sentinel://{some}/0?master={NAME}") as redis:
            assert redis.pipeline([["SET", "k", "before"], ["WAIT", 2, 10_000]], transaction=False) == ["OK", 2]
            servers[0].kill()
            assert redis.get("k") == "before"
    with cluster(tmp_path / "b", 2_000) as members:
        keys = [f"{{{tag_for_slot(slot)}}}k" for slot in (100, 6_000, 12_000)]
        with blocking.connect(f"redis-cluster://127.0.0.1:{members.members[0].port}") as redis:
            redis.mset_nonatomic({key: key for key in keys})
            assert redis.call("MGET", *keys) == keys
            members.owner(12_000).kill()
            count(redis, keys[2] + ":n", iter([False, True]).__next__)
            assert redis.get(keys[0]) == keys[0]
