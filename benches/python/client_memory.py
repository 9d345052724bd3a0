"""Measures a client's peak memory after 100,000 and after 1,000,000 commands, in a process of its own."""

from __future__ import annotations

import asyncio
import json
import os
import subprocess
import sys
import time
from collections.abc import Callable

from growth import peak_bytes
from quorate import aio, blocking

DRIVERS = ["asyncio", "blocking"]
TENTH = 100_000


def report(name: str, driver: str, key: str) -> None:
    output = subprocess.run([sys.executable, __file__, driver, key], check=True, stdout=subprocess.PIPE).stdout
    early_ns, early_bytes, late_ns, late_bytes = map(int, output.split())
    row = {"suite": "client", "workload": name, "language": "python", "peer": f"a tenth: {TENTH:,}", "unit": "command"}
    ours_ns, peer_ns = late_ns / (10 * TENTH), early_ns / TENTH
    times = {"ours_ns": round(ours_ns), "peer_ns": round(peer_ns), "ratio": round(ours_ns / peer_ns, 2)}
    print(json.dumps(row | times | {"megabytes": late_bytes / 1e6, "memory_ratio": late_bytes / early_bytes}), flush=True)


def _measure(run_tenth: Callable[[], object]) -> None:
    """Prints the CPU nanoseconds and the bytes of the whole process, after one run and after ten."""
    start = time.process_time_ns()
    for runs in range(1, 11):
        run_tenth()
        if runs in (1, 10):
            print(time.process_time_ns() - start, peak_bytes())


def _measure_asyncio(url: str, key: str) -> None:
    redis = aio.connect(url)

    async def caller() -> None:
        for _ in range(TENTH // 50):
            await redis.get(key)

    async def callers() -> None:
        await asyncio.gather(*(caller() for _ in range(50)))

    with asyncio.Runner() as runner:
        _measure(lambda: runner.run(callers()))
        runner.run(redis.aclose())


def _measure_blocking(url: str, key: str) -> None:
    def run_tenth() -> None:
        for _ in range(TENTH // 10):
            redis.get(key)
            redis.pipeline([["GET", key]] * 9, transaction=False)

    with blocking.connect(url) as redis:
        _measure(run_tenth)


if __name__ == "__main__":
    measure = _measure_asyncio if sys.argv[1] == "asyncio" else _measure_blocking
    measure(f"redis://127.0.0.1:{os.environ['QUORATE_REDIS_PORT']}", sys.argv[2])
