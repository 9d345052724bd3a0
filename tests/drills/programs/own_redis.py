"""Writes and reads with Quorate's Redis client and its default options. The arguments are the system and the driver."""

import asyncio
import os
import sys
import threading

from quorate import aio, blocking
from workload import KEYS, run

URLS = {
    "sentinel": "redis-sentinel://{QUORATE_SENTINELS}?master={QUORATE_MASTER_NAME}",
    "cluster": "redis-cluster://{QUORATE_ADDRESSES}",
}
kind, driver = sys.argv[1:]
client = {"aio": aio, "blocking": blocking}[driver].connect(URLS.get(kind, "{QUORATE_URL}").format_map(os.environ))
loop = asyncio.new_event_loop()
threading.Thread(target=loop.run_forever).start()


async def awaited(argv):
    return await client.call(*argv)


def call(*argv):
    return client.call(*argv) if driver == "blocking" else asyncio.run_coroutine_threadsafe(awaited(argv), loop).result()


def write_and_read(number):
    key = KEYS[number % len(KEYS)]
    call("SET", key, number)
    assert call("GET", key) == str(number)


run(write_and_read)
