"""Starts an `INCR` every 10 ms until it is killed. See run.py.

python writer.py CLIENT sentinel|cluster PORT,PORT... KEY [CROWD]
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import sys
from typing import Any

HOST = "127.0.0.1"


async def connect(client: str, kind: str, ports: list[int]) -> Any:
    if client == "quorate":
        from quorate import aio

        master = "&master=bench" if kind == "sentinel" else ""
        return aio.connect(f"redis-{kind}://{','.join(f'{HOST}:{port}' for port in ports)}?timeout_ms=1000{master}")
    if client == "valkey-glide":
        import glide

        # By default it fetches the slot map once a minute.
        checks = glide.PeriodicChecksManualInterval(duration_in_sec=1)
        addresses = [glide.NodeAddress(HOST, port) for port in ports]
        settings = glide.GlideClusterClientConfiguration(addresses, request_timeout=1000, periodic_checks=checks)
        return await glide.GlideClusterClient.create(settings)
    from redis.asyncio.cluster import ClusterNode, RedisCluster
    from redis.asyncio.sentinel import Sentinel

    options: dict[str, Any] = {"socket_timeout": 1, "socket_connect_timeout": 1, "max_connections": 10_000}
    if kind == "sentinel":
        return Sentinel([(HOST, port) for port in ports], **options).master_for("bench")
    return RedisCluster(startup_nodes=[ClusterNode(HOST, port) for port in ports], **options)


async def main(client: str, kind: str, ports: str, key: str) -> None:
    connected = await connect(client, kind, [int(port) for port in ports.split(",")])

    async def write() -> None:
        with contextlib.suppress(Exception):
            await connected.incr(key)

    async with asyncio.TaskGroup() as writes:
        while True:
            writes.create_task(write())
            await asyncio.sleep(0.01)


async def crowd(client: str, kind: str, ports: str, key: str, count: str) -> None:
    async def write(connected: Any, number: int) -> None:
        while True:
            with contextlib.suppress(Exception):
                await connected.incr(f"{key}{number}")
                await asyncio.sleep(0.5)
            await asyncio.sleep(0.01)

    async with asyncio.TaskGroup() as writers:
        for number in range(int(count)):
            writers.create_task(write(await connect(client, kind, [int(port) for port in ports.split(",")]), number))
            await asyncio.sleep(0.005)


if __name__ == "__main__":
    logging.disable()
    asyncio.run(crowd(*sys.argv[1:]) if sys.argv[5:] else main(*sys.argv[1:]))
