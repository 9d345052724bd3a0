"""`quorate.aio` over sentinels and over a cluster: the same program, while primaries die and slots move."""

from __future__ import annotations

import asyncio
from pathlib import Path

import pytest
from clusters import cluster
from quorate import aio
from quorate.client import ClientError
from quorate.cluster import tag_for_slot
from sentinels import NAME, group
from test_aio import run

SLOTS = [100, 6_000, 12_000]


async def everything(redis: aio.Redis) -> None:
    """What a program does, whoever answers it."""
    keys = [f"{{{tag_for_slot(slot)}}}all" for slot in SLOTS]
    await redis.mset_nonatomic({key: key for key in keys})
    assert await redis.call("MGET", *keys) == keys
    assert await redis.delete(*keys) == len(keys)
    assert await redis.transaction([["INCR", keys[0]], ["INCR", keys[0]]]) == [1, 2]

    waiting = asyncio.ensure_future(redis.call("BLPOP", "queue", 0))
    async with redis.subscribe("news") as messages:
        await redis.call("RPUSH", "queue", "job")
        assert await waiting == ["queue", "job"]
        await redis.call("PUBLISH", "news", "hello")
        assert (await anext(messages)).payload == "hello"
    async with redis.subscribe(sharded=["orders", "invoices"]) as messages:
        for channel in ("orders", "invoices"):
            assert await redis.call("SPUBLISH", channel, "hello") == 1
        assert {(await anext(messages)).channel for _ in range(2)} == {"orders", "invoices"}

    async with redis.session() as own:
        await own.call("WATCH", keys[0])
        left = int(await own.call("GET", keys[0]))
        await redis.call("INCR", keys[0])
        await own.call("MULTI")
        await own.call("SET", keys[0], left - 1)
        assert await own.call("EXEC") is None, "somebody else changed it"
    assert await redis.get(keys[0]) == "3"


class Counter:
    """Counts in a key, all the time, and knows what became of it."""

    def __init__(self, redis: aio.Redis, key: str) -> None:
        self.redis, self.key = redis, key
        self.done = self.unknown = 0
        self.task = asyncio.ensure_future(self.count())

    async def count(self) -> None:
        while True:
            try:
                await self.redis.call("INCR", self.key)
                self.done += 1
            except ClientError as error:
                assert error.may_be_done, error
                self.unknown += 1
            await asyncio.sleep(0.001)

    async def go_on(self, more: int = 20) -> None:
        """Waits until it has counted so much further."""
        wanted = self.done + more
        while self.done < wanted:
            assert not self.task.done(), self.task.exception()
            await asyncio.sleep(0.01)

    async def end(self) -> int:
        """What the key says, which is checked to be possible as long as no server lost anything."""
        self.task.cancel()
        await asyncio.wait([self.task])
        seen = int(await self.redis.get(self.key))
        # One may have been under way when it was stopped.
        assert self.done <= seen <= self.done + self.unknown + 1
        return seen


def test_client_follows_a_sentinel_failover(tmp_path: Path) -> None:
    with group(tmp_path) as seats:
        servers = seats.servers()
        sentinels = seats.sentinels(real={"down_after": 2_000}, ours={"down_after": 2_000})
        some = ",".join(f"127.0.0.1:{one.port}" for one in sentinels)

        async def program(redis: aio.Redis) -> None:
            await everything(redis)
            async with redis.subscribe("news") as messages:
                assert await redis.pipeline([["SET", "kept", "before"], ["WAIT", 2, 10_000]], transaction=False) == ["OK", 2]
                servers[0].kill()
                counter = Counter(redis, "counter")
                await counter.go_on()
                assert await redis.get("kept") == "before"
                await redis.call("PUBLISH", "news", "still here")
                while (await anext(messages)).payload != "still here":
                    pass
                assert messages.interruptions >= 1
                await counter.end()

        run(f"redis-sentinel://{some}/0?master={NAME}", program, 180)

        async def lost(redis: aio.Redis) -> None:
            with pytest.raises(ClientError, match='none knows a master named "other"') as told:
                await redis.get("k")
            assert told.value.code == "no_such_master"

        run(f"redis-sentinel://{some}?master=other", lost)


@pytest.mark.parametrize("how", ["kill", "stand_still"])
def test_client_survives_a_slot_migration_and_a_primary_failure(tmp_path: Path, how: str) -> None:
    with cluster(tmp_path, 2_000) as members:

        async def program(redis: aio.Redis) -> None:
            await everything(redis)
            counters = [Counter(redis, f"{{{tag_for_slot(slot)}}}counter") for slot in SLOTS]

            async def go_on() -> None:
                await asyncio.gather(*(counter.go_on() for counter in counters))

            await go_on()
            to = await asyncio.to_thread(members.owner, SLOTS[1])
            await asyncio.to_thread(members.move_slot, SLOTS[0], members.owner(SLOTS[0]), to)
            await go_on()
            assert sum(counter.unknown for counter in counters) == 0, "a slot on its way breaks no connection"
            for counter in counters:
                await counter.end()

            victim = await asyncio.to_thread(members.owner, SLOTS[2])
            getattr(victim, how)()
            counters = [Counter(redis, f"{{{tag_for_slot(slot)}}}later") for slot in SLOTS]
            await go_on()
            assert sum(counter.unknown for counter in counters) <= 1
            for counter in counters:
                await counter.end()

        run(f"redis-cluster://127.0.0.1:{members.members[0].port}", program, 180)


def test_cluster_url_for_a_standalone_server_is_refused(port: int) -> None:
    async def program(redis: aio.Redis) -> None:
        with pytest.raises(ClientError, match="cluster support disabled") as told:
            await redis.get("k")
        assert told.value.code == "refused"

    run(f"redis-cluster://127.0.0.1:{port}", program)
