"""Runs a command in a way that could hide its bugs from a drill, and exits with its code: `disguise.py MODE KIND COMMAND...`.

With `second-client`, a correct client writes its own key for as long as the command runs.
With `slow-start`, one readiness request and a long pause come before the command.
"""

import asyncio
import contextlib
import os
import sys

from quorate import aio
from workload import addresses

WRITE_INTERVAL_S = 0.1
STARTUP_S = 25
KEY = "disguise"
URLS = {
    "sentinel": "redis-sentinel://{QUORATE_SENTINELS}?master={QUORATE_MASTER_NAME}",
    "cluster": "redis-cluster://{QUORATE_ADDRESSES}",
}
mode, kind, *command = sys.argv[1:]


def connect():
    if kind == "etcd":
        return aio.Etcd(*(f"http://{host}:{port}" for host, port in addresses()))
    return aio.connect(URLS.get(kind, "{QUORATE_URL}").format_map(os.environ))


async def write_forever():
    async with connect() as client:
        while True:
            with contextlib.suppress(Exception):
                await (client.put(KEY, "1") if kind == "etcd" else client.call("SET", KEY, "1"))
            await asyncio.sleep(WRITE_INTERVAL_S)


async def run_command():
    child = await asyncio.create_subprocess_exec(*command)
    code = await child.wait()
    # A shell reports a signal in the same way. Unlike `sys.exit`, this does not wait for a write to a silent server.
    os._exit(code if code >= 0 else 128 - code)


async def second_client():
    await asyncio.gather(write_forever(), run_command())


async def slow_start():
    async with connect() as client:
        await (client.get(KEY) if kind == "etcd" else client.call("PING"))
    await asyncio.sleep(STARTUP_S)
    await run_command()


asyncio.run({"second-client": second_client, "slow-start": slow_start}[mode]())
