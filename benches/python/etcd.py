"""Benchmarks `quorate.aio.Etcd` against etcd3gw, on a real etcd. One caller handles values of 20 bytes, one at a time."""

from __future__ import annotations

import asyncio
import subprocess
import sys
from collections.abc import Awaitable, Callable
from pathlib import Path

import etcd3gw
from quorate.aio import Etcd

PEER = "etcd3gw 2.8"
COUNT = 100
VALUE = "v" * 20


async def repeat(call: Callable[[], Awaitable[object]]) -> None:
    for _ in range(COUNT):
        await call()


def etcd(line: Callable[..., None]) -> None:
    command = [sys.executable, Path(__file__).with_name("etcd_server.py")]
    with (
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server,
        asyncio.Runner() as runner,
    ):
        assert server.stdout
        url = server.stdout.readline().strip()
        ours, theirs = Etcd(url), etcd3gw.client("127.0.0.1", int(url.rpartition(":")[2]), api_path="/v3/")

        def compare(workload: str, our_call: Callable[[], Awaitable[object]], their_call: Callable[[], object]) -> None:
            def write(key: str) -> None:
                if workload == "watch event":
                    print(key, COUNT, file=server.stdin, flush=True)

            def run_ours() -> None:
                write("ours")
                runner.run(repeat(our_call))

            def run_theirs() -> None:
                write("theirs")
                for _ in range(COUNT):
                    their_call()

            line("etcd", workload, workload, COUNT, PEER, run_ours, run_theirs)

        compare("put", lambda: ours.put("k", VALUE), lambda: theirs.put("k", VALUE))
        compare("get", lambda: ours.get("k"), lambda: theirs.get("k"))
        our_events, (their_events, cancel) = ours.watch("ours"), theirs.watch("theirs")
        runner.run(asyncio.wait_for(anext(our_events), 10))
        compare("watch event", lambda: anext(our_events), lambda: next(their_events))
        cancel()
        runner.run(ours.close())
