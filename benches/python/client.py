"""Benchmarks `quorate.aio` and `quorate.blocking` against redis-py and valkey-glide, on the servers of `benches/servers.py`.

`QUORATE_BENCH_ONLY` selects the workloads whose names contain it.
"""

from __future__ import annotations

import asyncio
import json
import os
import resource
import statistics
import time
from collections.abc import Callable
from contextlib import AsyncExitStack, ExitStack
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

import client_memory
import client_peers as peers
from bare_socket import BARE, BlockingSocket, LoopSocket
from client_peers import GLIDE, PIPELINE, REDIS_PY, Setup
from quorate import blocking
from quorate.resp import encode_command

SHORT = "v" * 20
LARGE = "v" * 1_000_000
HASH = {f"field:{number}": f"{number:020}" for number in range(100)}
LIST = [f"{number:020}" for number in range(1_000)]
# They cover all of a cluster's primaries.
KEYS = [f"short:{number}" for number in range(10)]


@dataclass(frozen=True)
class Workload:
    name: str
    setup: Setup
    method: str
    """The field of `client_peers.Commands`."""
    keys: list[str]
    value: Any
    """The result of a read, or the argument of ``SET``, as text."""
    rounds: int
    """The number of calls that each caller makes in one run."""

    @property
    def commands(self) -> int:
        return self.setup.callers * self.rounds * (PIPELINE if self.method == "pipeline" else 1)

    def typed_value(self) -> Any:
        return self.value if self.setup.is_text else encoded(self.value)

    def calls(self) -> list[tuple[object, ...]]:
        """Returns the arguments of one caller's calls."""
        rest = [self.typed_value()] if self.method == "set" else []
        return [(self.keys[number % len(self.keys)], *rest) for number in range(self.rounds)]

    def exchange(self) -> tuple[bytes, bytes | None] | None:
        """Returns the command and the value of the reply, if a bare socket can do this workload."""
        if self.setup.callers > 1 or self.setup.server == "cluster":
            return None
        if self.method == "set":
            return encode_command("SET", self.keys[0], self.value), None
        return (encode_command("GET", self.keys[0]), encoded(self.value)) if self.method == "get" else None

    def check(self, client: str, result: object) -> None:
        assert self.method == "set" or result == self.typed_value(), f"{client} has a wrong result in {self.name}"


def encoded(value: Any) -> Any:
    if isinstance(value, dict):
        return {field.encode(): item.encode() for field, item in value.items()}
    return [item.encode() for item in value] if isinstance(value, list) else value.encode()


def short_gets(name: str, setup: Setup) -> Workload:
    return Workload(name, setup, "get", KEYS, SHORT, 200 if setup.callers == 1 else 2 if setup.callers > 100 else 10)


def workloads(callers: int) -> list[Workload]:
    """Returns the workloads that both drivers have, with `callers` for the cluster and TLS."""
    who = "1 caller" if callers == 1 else f"{callers} callers"
    typed = [
        Workload("HGETALL of 100 fields", Setup(), "hgetall", ["hash"], HASH, 50),
        Workload("LRANGE of 1000 items", Setup(), "lrange", ["list"], LIST, 20),
        Workload("GET of 1 MB", Setup(is_large=True), "get", ["large"], LARGE, 10),
        Workload("SET of 1 MB", Setup(is_large=True), "set", ["written"], LARGE, 10),
    ]
    return [
        Workload("GET, pipelines of 100", Setup(), "pipeline", KEYS, [SHORT] * PIPELINE, 10),
        *(
            replace(one, name=f"{one.name}, {kind}", setup=replace(one.setup, is_text=kind == "text"))
            for one in typed
            for kind in ("text", "bytes")
        ),
        short_gets(f"cluster GET, {who}", Setup("cluster", callers)),
        short_gets(f"TLS GET, {who}", Setup("tls", callers)),
        Workload("TLS GET of 1 MB", Setup("tls", is_large=True), "get", ["large"], LARGE, 5),
    ]


def fill() -> None:
    with blocking.connect(f"redis://{peers.HOST}:{Setup().port}") as server:
        server.mset(dict.fromkeys(KEYS, SHORT) | {"large": LARGE})
        server.delete("hash", "list")
        server.hset("hash", mapping=HASH)
        server.rpush("list", *LIST)
    with blocking.connect(f"redis-cluster://{peers.HOST}:{Setup('cluster').port}") as cluster:
        cluster.pipeline([["SET", key, SHORT] for key in KEYS], transaction=False)


async def open_async_clients(workload: Workload, stack: AsyncExitStack) -> dict[str, Callable[..., Any]]:
    """Returns each client's function for a workload, Quorate's first."""
    setup = workload.setup
    clients = {
        "Quorate": peers.quorate_aio(setup, stack),
        REDIS_PY: await peers.redis_py_aio(setup, stack),
        GLIDE: await peers.glide_aio(setup, stack),
    }
    functions = {name: getattr(commands, workload.method) for name, commands in clients.items()}
    if exchange := workload.exchange():
        bare = LoopSocket(setup, *exchange, asyncio.get_running_loop())
        stack.callback(bare.close)
        functions[BARE] = bare.call
    for name, function in functions.items():
        workload.check(name, await function(*workload.calls()[0]))
    return functions


async def run_callers(function: Callable[..., Any], calls: list[tuple[object, ...]], callers: int) -> None:
    async def caller() -> None:
        for arguments in calls:
            await function(*arguments)

    await asyncio.gather(*(caller() for _ in range(callers)))


def compare_async(line: Callable[..., None], runner: asyncio.Runner, workload: Workload) -> None:
    stack, calls, loop = AsyncExitStack(), workload.calls(), runner.get_loop()

    def run(function: Callable[..., Any]) -> None:
        loop.run_until_complete(run_callers(function, calls, workload.setup.callers))

    try:
        (_, ours), *others = runner.run(open_async_clients(workload, stack)).items()
        for peer, theirs in others:
            line("client", workload.name, "command", workload.commands, peer, partial(run, ours), partial(run, theirs))
    finally:
        runner.run(stack.aclose())


def compare_blocking(line: Callable[..., None], workload: Workload) -> None:
    setup, calls = workload.setup, workload.calls()

    def run(function: Callable[..., Any]) -> None:
        for arguments in calls:
            function(*arguments)

    with ExitStack() as stack:
        clients = {"Quorate": peers.quorate_blocking, REDIS_PY: peers.redis_py_blocking, GLIDE: peers.glide_blocking}
        functions = {name: getattr(connect(setup, stack), workload.method) for name, connect in clients.items()}
        if exchange := workload.exchange():
            bare = BlockingSocket(setup, *exchange)
            stack.callback(bare.close)
            functions[BARE] = bare.call
        for name, function in functions.items():
            workload.check(name, function(*calls[0]))
        (_, ours), *others = functions.items()
        for peer, theirs in others:
            line("client", workload.name, "command", workload.commands, peer, partial(run, ours), partial(run, theirs))


async def percentile_99(function: Callable[..., Any], workload: Workload) -> float:
    """Returns the 99th percentile of the calls' wall-clock nanoseconds."""
    latencies: list[int] = []

    async def timed(key: str) -> None:
        start = time.perf_counter_ns()
        await function(key)
        latencies.append(time.perf_counter_ns() - start)

    await run_callers(timed, workload.calls(), workload.setup.callers)
    return statistics.quantiles(latencies, n=100)[-1]


async def compare_latency(workload: Workload) -> None:
    async with AsyncExitStack() as stack:
        (_, ours), *others = (await open_async_clients(workload, stack)).items()
        for peer, theirs in others:
            # The first pair opens the connections.
            pairs = [(await percentile_99(ours, workload), await percentile_99(theirs, workload)) for _ in range(8)][1:]
            ours_ns, peer_ns = map(statistics.median, zip(*pairs, strict=True))
            row = {"suite": "client", "workload": workload.name, "language": "python", "peer": peer, "unit": "p99"}
            ratio = round(statistics.median(our / their for our, their in pairs), 4)
            print(json.dumps(row | {"ours_ns": round(ours_ns), "peer_ns": round(peer_ns), "ratio": ratio}), flush=True)


def selected(driver: str, candidates: list[Workload]) -> list[Workload]:
    named = [replace(one, name=f"{driver}, {one.name}") for one in candidates]
    return [one for one in named if os.environ.get("QUORATE_BENCH_ONLY", "") in one.name]


def client(line: Callable[..., None]) -> None:
    # redis-py needs a socket for each of 1,000 callers.
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, 4_096), hard))
    fill()
    lone = short_gets("GET, 1 caller", Setup())
    crowds = [short_gets(f"GET, {callers} callers", Setup(callers=callers)) for callers in (50, 1_000)]
    with asyncio.Runner() as runner:
        for workload in selected("asyncio", [lone, *crowds, *workloads(50)]):
            compare_async(line, runner, workload)
        for workload in selected("asyncio", [replace(crowds[0], name="p99 of GET, 50 callers", rounds=100)]):
            runner.run(compare_latency(workload))
    for workload in selected("blocking", [lone, *workloads(1)]):
        compare_blocking(line, workload)
    for driver in client_memory.DRIVERS:
        for workload in selected(driver, [replace(lone, name="memory after 1,000,000 commands")]):
            client_memory.report(workload.name, driver, KEYS[0])
