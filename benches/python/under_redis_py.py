"""Benchmarks `quorate.compat.hiredis` under redis-py, on the real server at `QUORATE_REDIS_PORT`."""

import os
import sys
from collections.abc import Callable

import redis
from quorate.compat import hiredis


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
