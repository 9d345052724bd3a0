"""Benchmarks `quorate.aio` and `quorate.blocking` against redis-py, on the real server at `QUORATE_REDIS_PORT`.

Each command is a ``GET`` of a 20-byte value. Either N concurrent callers each send one command at a time, or one
caller sends pipelines."""

from __future__ import annotations

import asyncio
import os
import sys
from collections.abc import Awaitable, Callable, Coroutine
from functools import partial
from typing import Any

import redis
import redis.asyncio
from quorate import aio, blocking
from quorate.compat import hiredis

PEER = "redis-py 8.1 with hiredis"
CALLERS = [1, 50, 1_000]
COMMANDS = 1_000
PIPELINE = 100


async def callers(get: Callable[[str], Awaitable[object]], count: int) -> None:
    """Splits the commands among `count` concurrent callers."""

    async def caller() -> None:
        for _ in range(COMMANDS // count):
            await get("k")

    await asyncio.gather(*(caller() for _ in range(count)))


class Bare(asyncio.Protocol):
    """The minimal client: writes a command, and treats the next received bytes as its reply."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self.transport = transport

    def data_received(self, data: bytes) -> None:
        self.reply.set_result(data)

    def get(self, key: str) -> asyncio.Future[bytes]:
        self.reply = asyncio.get_running_loop().create_future()
        self.transport.write(b"*2\r\n$3\r\nGET\r\n$1\r\nk\r\n")
        return self.reply


async def their_pipeline(client: redis.asyncio.Redis) -> object:
    pipeline = client.pipeline(transaction=False)
    for _ in range(PIPELINE):
        pipeline.get("k")
    return await pipeline.execute()


def client(line: Callable[..., None]) -> None:
    url = f"redis://127.0.0.1:{os.environ['QUORATE_REDIS_PORT']}"
    loop = asyncio.new_event_loop()

    def run(program: Callable[..., Coroutine[Any, Any, object]], *arguments: object) -> Callable[[], object]:
        return lambda: loop.run_until_complete(program(*arguments))

    ours, theirs = aio.connect(url), redis.asyncio.Redis.from_url(url, decode_responses=True, max_connections=1_100)
    run(ours.set, "k", "v" * 20)()
    for count in CALLERS:
        pair = run(callers, ours.get, count), run(callers, theirs.get, count)
        line("client", f"asyncio, {count} callers", "command", COMMANDS, PEER, *pair)
    # The lower bound for a single caller: write, wait and read.
    link = loop.run_until_complete(loop.create_connection(Bare, "127.0.0.1", int(os.environ["QUORATE_REDIS_PORT"])))[1]
    pair = run(callers, ours.get, 1), run(callers, link.get, 1)
    line("client", "asyncio, 1 callers", "command", COMMANDS, "limit: a bare socket", *pair)
    pipeline = [["GET", "k"]] * PIPELINE
    pair = run(ours.pipeline, pipeline), run(their_pipeline, theirs)
    line("client", "asyncio, pipelines of 100", "command", PIPELINE, PEER, *pair)
    run(theirs.aclose)()
    run(ours.aclose)()

    with blocking.connect(url) as mine, redis.Redis.from_url(url, decode_responses=True) as other:

        def pipe() -> object:
            pipeline = other.pipeline(transaction=False)
            for _ in range(PIPELINE):
                pipeline.get("k")
            return pipeline.execute()

        line("client", "blocking, 1 caller", "command", 1, PEER, partial(mine.get, "k"), partial(other.get, "k"))
        line("client", "blocking, pipelines of 100", "command", PIPELINE, PEER, partial(mine.pipeline, pipeline), pipe)


def under_redis_py(line: Callable[..., None]) -> None:
    """A pipeline of 10,000 commands through redis-py, on the drop-in and on hiredis."""
    port = int(os.environ["QUORATE_REDIS_PORT"])

    def pipeline(client: redis.Redis) -> Callable[[], object]:
        client.set("k", "v" * 20)  # Connects now, with the reader that is currently installed.

        def run() -> object:
            pipe = client.pipeline(transaction=False)
            for _ in range(10_000):
                pipe.get("k")
            return pipe.execute()

        return run

    theirs = pipeline(redis.Redis(port=port))
    replaced = sys.modules["hiredis"], redis.connection.hiredis
    hiredis.install()
    redis.connection.hiredis = sys.modules["hiredis"]
    ours = pipeline(redis.Redis(port=port))
    line("drop-ins", "a pipeline of 10,000 through redis-py", "command", 10_000, "hiredis 3.5", ours, theirs)
    sys.modules["hiredis"], redis.connection.hiredis = replaced
