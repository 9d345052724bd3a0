"""Measures a process that imports a library and gets its first result.

    python run.py [--only TEXT] [--rounds N]

Each figure is the process's CPU time or peak memory, minus that of an empty interpreter. Ours, the peers' and the empty
processes take turns, after one round that fills the caches of bytecode and files.

Requires `quorate` and `../python/requirements.txt` in this interpreter, the npm package in `tests`, and the peers in `../js`.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
import subprocess
import sys
import sysconfig
from collections.abc import Iterator
from dataclasses import dataclass
from importlib.metadata import version
from pathlib import Path

BENCHES = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(BENCHES))

from servers import HOST, servers  # noqa: E402

# Each process prints its own peak, because `ru_maxrss` would start at the parent's.
PYTHON_STATUS = 'print(open("/proc/self/status").read())'
NODE_STATUS = 'console.log(process.getBuiltinModule("node:fs").readFileSync("/proc/self/status", "utf8"));'

REPLY = b"*2\r\n$5\r\nhello\r\n:1\r\n"
DECODER = f"""
from quorate.resp import Decoder
decoder = Decoder()
decoder.feed({REPLY!r})
assert decoder.poll() == [b"hello", 1]
"""
READER = f"""
reader = hiredis.Reader()
reader.feed({REPLY!r})
assert reader.gets() == [b"hello", 1]
"""
BLOCKING = """
from {module} import {connect} as connect
with connect("{url}") as client:
    assert client.get("key") is None
"""
ASYNCIO = """
import asyncio
from {module} import {connect} as connect
async def main():
    async with connect("{url}") as client:
        assert await client.get("key") is None
asyncio.run(main())
"""
PYTEST = """
import pytest
assert pytest.main(["-q", "-p", "no:cacheprovider", "test_nothing.py"]) == 0
"""
NODE_GET = 'if ((await client.get("key")) !== null) process.exit(1);'
# The peers are CommonJS, which `require` loads faster than `import` does.
NODE_REQUIRE = 'const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);'


@dataclass(frozen=True)
class Cost:
    nanoseconds: float
    size: float
    """The peak of resident memory in bytes."""


@dataclass(frozen=True)
class Program:
    argv: tuple[str, ...]
    folder: Path

    def run(self) -> Cost:
        environment = {name: value for name, value in os.environ.items() if name != "PYTHONDONTWRITEBYTECODE"}
        with subprocess.Popen(self.argv, cwd=self.folder, env=environment, stdout=subprocess.PIPE, text=True) as process:
            assert process.stdout
            output = process.stdout.read()
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode:
            raise subprocess.CalledProcessError(process.returncode, self.argv, output)
        return Cost((usage.ru_utime + usage.ru_stime) * 1e9, int(output.split("VmHWM:")[1].split()[0]) * 1024)


@dataclass(frozen=True)
class Workload:
    name: str
    language: str
    empty: Program
    ours: Program
    peers: dict[str, Program]

    def report(self, rounds: int) -> None:
        """Prints a row for each peer."""
        programs = [self.empty, self.ours, *self.peers.values()]
        for program in programs:
            program.run()
        costs: dict[Program, list[Cost]] = {program: [] for program in programs}
        for number in range(rounds):
            for program in reversed(programs) if number % 2 else programs:
                costs[program].append(program.run())
        ours = above(costs[self.ours], costs[self.empty])
        for name, program in self.peers.items():
            peer = above(costs[program], costs[self.empty])
            row = {"suite": "startup", "workload": self.name, "language": self.language, "peer": name, "unit": "process"}
            times = {"ours_ns": round(ours.nanoseconds), "peer_ns": round(peer.nanoseconds)}
            figures = {
                "ratio": ratio(ours.nanoseconds, peer.nanoseconds),
                "megabytes": ours.size / 1e6,
                "memory_ratio": ratio(ours.size, peer.size),
            }
            print(json.dumps(row | times | figures), flush=True)


def above(costs: list[Cost], empty: list[Cost]) -> Cost:
    """Returns the medians of the differences within each round."""
    pairs = list(zip(costs, empty, strict=True))
    return Cost(
        statistics.median(cost.nanoseconds - base.nanoseconds for cost, base in pairs),
        statistics.median(cost.size - base.size for cost, base in pairs),
    )


def ratio(ours: float, peer: float) -> float | None:
    """Returns `None` if the peer's cost is lost in the noise of the empty interpreter."""
    return round(ours / peer, 3) if peer > 0 else None


def python_workloads(url: str, folder: Path) -> Iterator[Workload]:
    def python(source: str) -> Program:
        return Program((sys.executable, "-c", f"{source}\n{PYTHON_STATUS}"), folder)

    hiredis = {f"hiredis {version('hiredis')}": python("import hiredis" + READER)}
    yield Workload("codec, first reply", "python", python(""), python(DECODER), hiredis)
    # `NEED_MORE` needs `enum`, which a program that has a socket has loaded anyway.
    with_socket = {name: python("import socket, hiredis" + READER) for name in hiredis}
    yield Workload(
        "codec, after import socket", "python", python("import socket"), python("import socket" + DECODER), with_socket
    )
    yield Workload("drop-in, first reply", "python", python(""), python("from quorate.compat import hiredis" + READER), hiredis)
    for name, source, our_module, peer_module in [
        ("blocking client, first reply", BLOCKING, "quorate.blocking", "redis"),
        ("asyncio client, first reply", ASYNCIO, "quorate.aio", "redis.asyncio"),
    ]:
        ours = python(source.format(module=our_module, connect="connect", url=url))
        peer = python(source.format(module=peer_module, connect="from_url", url=url))
        yield Workload(name, "python", python(""), ours, {f"redis-py {version('redis')}": peer})


def pytest_workload(folder: Path) -> Workload:
    """Gives each side its own copy of the installed packages, because pytest reads the file list even of a disabled plugin."""

    def python(source: str, packages: Path) -> Program:
        source = f"import sys\nsys.path.append({str(packages)!r})\n{source}\n{PYTHON_STATUS}"
        return Program((sys.executable, "-S", "-c", source), folder)

    (folder / "test_nothing.py").write_text("def test_nothing(): pass\n")
    with_plugin, alone = folder / "with-plugin", folder / "alone"
    with_plugin.mkdir()
    alone.mkdir()
    for package in Path(sysconfig.get_path("purelib")).iterdir():
        (with_plugin / package.name).symlink_to(package)
        if not package.name.startswith("quorate"):
            (alone / package.name).symlink_to(package)
    ours = python(PYTEST + 'assert "quorate" in sys.modules', with_plugin)
    peers = {f"pytest {version('pytest')} alone": python(PYTEST, alone)}
    return Workload("pytest, plugin unused", "python", python("", alone), ours, peers)


def node_workload(url: str) -> Workload:
    def node(*lines: str, folder: Path = BENCHES / "js") -> Program:
        return Program(("node", "--input-type=module", "-e", "\n".join([*lines, NODE_STATUS])), folder)

    versions = json.loads((BENCHES / "js" / "package.json").read_text())["dependencies"]
    ours = node(
        'import { connect } from "quorate/node";',
        f'const client = connect("{url}");',
        NODE_GET,
        "client.close();",
        folder=BENCHES.parent / "tests",
    )
    ioredis = node(NODE_REQUIRE, f'const client = new (require("ioredis").Redis)("{url}");', NODE_GET, "client.disconnect();")
    node_redis = node(
        NODE_REQUIRE,
        f'const client = require("@redis/client").createClient({{ url: "{url}", maintNotifications: "disabled" }});',
        "await client.connect();",
        NODE_GET,
        "client.destroy();",
    )
    peers = {f"ioredis {versions['ioredis']}": ioredis, f"@redis/client {versions['@redis/client']}": node_redis}
    return Workload("client, first reply", "javascript", node(), ours, peers)


def main() -> None:
    parser = argparse.ArgumentParser(description="Measures the start of a process that uses Quorate or a peer.")
    parser.add_argument("--only", default="", help="run the workloads whose language or name contains this text")
    parser.add_argument("--rounds", type=int, default=21, help="how often each process runs")
    args = parser.parse_args()
    with servers() as started:
        url = f"redis://{HOST}:{started.start().port}"
        for workload in [*python_workloads(url, started.folder), pytest_workload(started.folder), node_workload(url)]:
            if args.only in f"{workload.language} {workload.name}":
                workload.report(args.rounds)


if __name__ == "__main__":
    main()
