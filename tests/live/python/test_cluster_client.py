"""`quorate.cluster.Router`, with sockets around it, goes on through all that happens to a real cluster."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest
from clusters import Group, cluster
from quorate.cluster import (
    RouteError,
    RouterConfig,
    tag_for_slot,
)
from router_client import Cluster
from sentinels import PATIENCE


@asynccontextmanager
async def client(group: Group, **options: Any) -> AsyncIterator[Any]:
    # A failover takes seconds on a busy machine; whoever waits for one has to have the patience.
    settings = {"max_retries": 120, "answer_timeout_ms": 2_000, "refresh_every_ms": 200, "seed": 1} | options
    # The first that it would ask is not there.
    made = Cluster(RouterConfig([("127.0.0.1", 1), *(member.address for member in group.members)], **settings))
    try:
        async with asyncio.timeout(2 * PATIENCE):
            yield made
    finally:
        await made.close()


class Counter:
    """One key that is counted up: what may be read of it is what was acknowledged last, up to what was tried last."""

    def __init__(self, client: Any, slot: int, name: str, wait: bool) -> None:
        self.client, self.slot, self.wait = client, slot, wait
        self.key = f"{{{tag_for_slot(slot)}}}{name}"
        self.acknowledged = self.tried = self.unknown = 0

    async def count(self) -> None:
        self.tried += 1
        try:
            if self.tried % 4 == 0:  # Sometimes as a transaction: the slot may leave while it is queued.
                reply = await self.client.transaction(["SET", self.key, self.tried], ["GET", self.key])
                assert reply == [b"OK", str(self.tried).encode()]
            else:
                assert await self.client.call("SET", self.key, self.tried) == b"OK"
            if not self.wait or await self.client.call_at(self.slot, "WAIT", 1, 200) >= 1:
                self.acknowledged = self.tried
        except RouteError as error:
            assert error.code == "unknown_outcome"
            self.unknown += 1
        self.check(await self.client.call("GET", self.key))

    def check(self, seen: Any) -> None:
        assert self.acknowledged <= int(seen or 0) <= self.tried, self.key


class Traffic:
    """Tasks that write and read all the time, each its own key."""

    def __init__(self, client: Any, slots: list[int], *, wait: bool) -> None:
        self.client = client
        self.counters = [Counter(client, slot, name, wait) for slot in slots for name in ("a", "b")]
        self.stop = False
        self.tasks = [asyncio.create_task(self.run(counter)) for counter in self.counters]

    async def run(self, counter: Counter) -> None:
        while not self.stop:
            await counter.count()

    async def go_on(self, writes: int) -> None:
        """Lets each of them count so far up."""
        wanted = [counter.tried + writes for counter in self.counters]
        while any(counter.tried < tried for counter, tried in zip(self.counters, wanted, strict=True)):
            assert not any(task.done() for task in self.tasks), await asyncio.gather(*self.tasks)
            await asyncio.sleep(0.02)

    async def end(self) -> int:
        """All requests ended as they should. Says how many have an outcome that nobody knows."""
        self.stop = True
        await asyncio.gather(*self.tasks)
        # One command with keys of all slots, answered in the order of its keys.
        backwards = self.counters[::-1]
        for counter, seen in zip(backwards, await self.client.call("MGET", *(one.key for one in backwards)), strict=True):
            counter.check(seen)
        return sum(counter.unknown for counter in self.counters)


def test_requests_succeed_during_slot_migrations_and_a_manual_failover(tmp_path: Path) -> None:
    async def ride(group: Group) -> None:
        async with client(group) as calls:
            thirds = [100, 6_000, 12_000]
            traffic = Traffic(calls, [slot + more for slot in thirds for more in range(3)], wait=False)
            await traffic.go_on(5)
            to = await asyncio.to_thread(group.owner, thirds[1])
            for slot in (thirds[0], thirds[2]):
                await asyncio.to_thread(group.move_slot, slot, group.owner(slot), to)
                await traffic.go_on(5)
            heir = await asyncio.to_thread(group.replica, thirds[1])
            await asyncio.to_thread(heir.tell, "CLUSTER", "FAILOVER")
            while await asyncio.to_thread(group.owner, thirds[1]) is not heir:
                await asyncio.sleep(0.05)
            await traffic.go_on(20)
            # A slot on its way breaks no connection.
            assert await traffic.end() == 0
            assert calls.router.pending == 0
            node = calls.router.map().node_for_slot(thirds[0])
            assert node.address == heir.address

    with cluster(tmp_path, 5_000) as group:
        asyncio.run(ride(group))


def test_keys_of_a_migrating_slot_are_found_on_source_and_target(tmp_path: Path) -> None:
    async def ride(group: Group) -> None:
        slot = 42
        keys = [f"{{{tag_for_slot(slot)}}}{name}" for name in "abcd"]
        async with client(group) as calls:
            assert await calls.call("MSET", *(word for key in keys for word in (key, 0))) == b"OK"
            from_, to = group.owner(slot), group.owner(12_000)
            group.open_slot(slot, from_, to)
            assert group.migrate_some(slot, from_.address, to.address, 2) == 2
            # The map stays as it is: ASK is about one command.
            assert [await calls.call("INCR", key) for key in keys] == [1] * 4
            assert calls.router.map().node_for_slot(slot).address == from_.address
            # Of several keys some are here and some there: that waits until all have arrived.
            both = asyncio.gather(calls.call("MGET", *keys), calls.transaction(*(["INCR", key] for key in keys)))
            await asyncio.sleep(0.5)
            assert not both.done()
            group.finish_move(slot, from_, to)
            read, counted = await both
            assert set(read) <= {b"1", b"2"}
            assert counted == [2] * 4

    with cluster(tmp_path, 5_000) as group:
        asyncio.run(ride(group))


@pytest.mark.parametrize("how", ["kill", "stand_still"])
def test_replicated_writes_survive_a_primary_failure(tmp_path: Path, how: str) -> None:
    async def ride(group: Group) -> None:
        async with client(group) as calls:
            slots = [100, 101, 6_000, 12_000]
            traffic = Traffic(calls, slots, wait=True)
            await traffic.go_on(5)
            victim, heir = group.owner(100), group.replica(100)
            getattr(victim, how)()
            others = [member for member in group.alive() if member is not victim]

            def knows() -> bool:
                nodes = [member.view().node_for_slot(100) for member in others]
                return all(node is not None and node.id == heir.id for node in nodes)

            while not await asyncio.to_thread(knows):
                await asyncio.sleep(0.05)
            await traffic.go_on(5)
            # At most one write of each was under way at the victim.
            assert await traffic.end() <= 4
            assert calls.router.map().node_for_slot(100).address == heir.address

    with cluster(tmp_path) as group:
        asyncio.run(ride(group))


def test_scan_blpop_and_watch_work_with_concurrent_callers(tmp_path: Path) -> None:
    async def ride(group: Group) -> None:
        async with client(group) as calls:
            keys = {f"key:{number}".encode() for number in range(300)}
            await asyncio.gather(*(calls.call("SET", key, "x") for key in keys))
            found, cursor = set(), b"0"
            while True:
                cursor, page = await calls.call("SCAN", cursor, "COUNT", 50)
                found.update(page)
                if cursor == b"0":
                    break
            assert found == keys

            # Who waits does so alone, and who gave up takes nothing.
            waiting = asyncio.create_task(calls.call("BLPOP", "queue", 0))
            given_up = asyncio.create_task(calls.call("BLPOP", "{queue}2", 0))
            await asyncio.sleep(0.1)
            assert await calls.call("RPUSH", "queue", "job") == 1
            assert await waiting == [b"queue", b"job"]
            given_up.cancel()
            await asyncio.gather(given_up, return_exceptions=True)
            await asyncio.sleep(0.1)
            assert await calls.call("RPUSH", "{queue}2", "job") == 1
            assert await calls.call("LLEN", "{queue}2") == 1

            # What was watched is written to by somebody else.
            await calls.call("WATCH", "{stock}a")
            assert await asyncio.create_task(calls.transaction(["SET", "{stock}a", 1])) == [b"OK"]
            assert await calls.transaction(["SET", "{stock}b", 2]) is None
            assert await calls.transaction(["SET", "{stock}b", 2]) == [b"OK"]

    with cluster(tmp_path) as group:
        asyncio.run(ride(group))
