"""redis-py over a cluster and over sentinels, on the drop-in for hiredis and on hiredis itself."""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import redis
import redis.asyncio
from clusters import cluster
from quorate.compat import hiredis
from redis.exceptions import ResponseError
from sentinels import NAME, Sentinel, Server

KEYS = [f"quorate:live:{number}" for number in range(20)]


def both(monkeypatch: pytest.MonkeyPatch, talk: Callable[[], list[Any]]) -> None:
    """What is said with the drop-in is what is said without."""
    theirs = talk()
    with monkeypatch.context() as patch:
        patch.setitem(sys.modules, "hiredis", sys.modules["hiredis"])
        patch.setattr("redis.connection.hiredis", sys.modules["hiredis"])
        hiredis.install()
        assert talk() == theirs
    assert len(theirs) > 4


def operations(client: Any) -> Iterator[Any]:
    """Operations with keys in many slots."""
    yield [client.set(key, key) for key in KEYS]
    yield client.mget(KEYS) if not isinstance(client, redis.RedisCluster) else client.mget_nonatomic(*KEYS)
    with client.pipeline(transaction=False) as pipe:
        for key in KEYS:
            pipe.append(key, "\u20ac")
            pipe.get(key)
        yield pipe.execute()
    with pytest.raises(ResponseError, match="WRONGTYPE") as refused:
        client.lpush(KEYS[0], 1)
    yield str(refused.value)
    yield client.hset(f"{KEYS[0]}:h", mapping={"a": 1, "b": "two"})
    yield client.hgetall(f"{KEYS[0]}:h")
    with client.pubsub() as pubsub:
        pubsub.subscribe("news")
        assert pubsub.get_message(timeout=5)["type"] == "subscribe"
        client.publish("news", "hello")
        message = None
        while message is None:
            message = pubsub.get_message(timeout=5)
        yield message["data"]
    yield [client.delete(key) for key in [*KEYS, f"{KEYS[0]}:h"]]


def test_drop_in_gives_the_same_results_on_a_cluster(tmp_path: Path, protocol: int, monkeypatch: pytest.MonkeyPatch) -> None:
    with cluster(tmp_path, replicas=0) as nodes:
        port = nodes.members[0].port

        def blocking() -> list[Any]:
            with redis.RedisCluster(host="127.0.0.1", port=port, protocol=protocol, decode_responses=True) as client:
                return list(operations(client))

        async def talk() -> list[Any]:
            async with redis.asyncio.RedisCluster(host="127.0.0.1", port=port, protocol=protocol) as client:
                told: list[Any] = await asyncio.gather(*(client.set(key, key) for key in KEYS))
                return told + await asyncio.gather(*(client.get(key) for key in KEYS))

        both(monkeypatch, blocking)
        both(monkeypatch, lambda: asyncio.run(talk()))


def test_drop_in_gives_the_same_results_through_sentinel(
    tmp_path: Path, free_ports: list[int], protocol: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    master = Server(tmp_path, free_ports[0])
    sentinel = None
    try:
        sentinel = Sentinel(tmp_path, free_ports[1], master.port, quorum=1)

        def talk() -> list[Any]:
            known = redis.Sentinel([("127.0.0.1", sentinel.port)], sentinel_kwargs={"protocol": protocol}, protocol=protocol)
            with known.master_for(NAME) as client:
                return [known.discover_master(NAME), *operations(client)]

        both(monkeypatch, talk)
    finally:
        for process in (sentinel, master):
            if process is not None:
                process.kill()
