"""Benchmarks `quorate serve etcd` beside a real etcd of three members without fsync, through gRPC.

    python run.py QUORATE

Prints JSON lines in the format of the other benchmarks. CPU time and memory are those of the servers' processes, from `/proc`.
"""

import contextlib
import http.client
import json
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import grpc

ROUNDS, KEYS = 3, 1_000
CALLS = {1: 3_000, 50: 10_000}
"""The number of calls for each number of callers."""
Servers = tuple[list[int], list[int]]
"""The process IDs and the client ports."""


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


@contextlib.contextmanager
def running(commands: list[list[str]], ports: list[int]) -> Iterator[Servers]:
    processes = [subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for command in commands]
    try:
        yield [process.pid for process in processes], ports
    finally:
        for process in processes:
            process.kill()
            process.wait()


def ours() -> contextlib.AbstractContextManager[Servers]:
    ports = free_ports(3)
    return running([[sys.argv[1], "serve", "etcd", "--ports", ",".join(map(str, ports))]], ports)


@contextlib.contextmanager
def etcd(*options: str) -> Iterator[Servers]:
    ports = free_ports(6)
    urls = [f"http://127.0.0.1:{port}" for port in ports]
    cluster = ",".join(f"m{member}={url}" for member, url in enumerate(urls[3:]))
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        commands = [
            [
                *("etcd", f"--name=m{member}", f"--data-dir={folder}/{member}", f"--initial-cluster={cluster}"),
                *(f"--{name}-client-urls={urls[member]}" for name in ("listen", "advertise")),
                *(f"--{name}-peer-urls={urls[3 + member]}" for name in ("listen", "initial-advertise")),
                *("--unsafe-no-fsync", "--logger=zap", "--log-level=error", *options),
            ]
            for member in range(3)
        ]
        with running(commands, ports[:3]) as servers:
            yield servers


def post(port: int, path: str, body: str) -> dict[str, dict[str, str]]:
    """Returns the response, or an empty one after any failure."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=0.05)
    with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(connection):
        connection.request("POST", path, body)
        response = connection.getresponse()
        return json.load(response) if response.status == 200 else {}
    return {}


def wait_for_write(port: int) -> None:
    while not post(port, "/v3/kv/put", '{"key": "aw=="}'):
        time.sleep(0.001)


def first_answer_ns(servers: contextlib.AbstractContextManager[Servers]) -> int:
    began = time.monotonic_ns()
    with servers as (_, ports):
        wait_for_write(ports[0])
        return time.monotonic_ns() - began


def cpu_ns(pids: list[int]) -> int:
    return sum(int(path.read_text().split()[0]) for pid in pids for path in Path(f"/proc/{pid}/task").glob("*/schedstat"))


def megabytes(pids: list[int]) -> float:
    """Pages that the processes share are counted once."""
    return sum(int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("Pss:")[1].split()[0]) for pid in pids) / 1_000


def measure(start: Callable[[], contextlib.AbstractContextManager[Servers]]) -> dict[str, tuple[float, float]]:
    """Returns each workload's CPU time for a call at the leader, and the memory after it."""
    results = {}
    with start() as (pids, ports):
        for port in ports:
            wait_for_write(port)
        statuses = {port: post(port, "/v3/maintenance/status", "{}") for port in ports}
        leader = next(port for port, status in statuses.items() if status["header"]["member_id"] == status["leader"])
        results["first answer"] = 0.0, megabytes(pids)
        with grpc.insecure_channel(f"127.0.0.1:{leader}", [("grpc.enable_http_proxy", 0)]) as channel:
            for callers, count in CALLS.items():
                for method, value in {"Put": b"\x12\x64" + bytes(100), "Range": b""}.items():
                    call, before = channel.unary_unary(f"/etcdserverpb.KV/{method}"), cpu_ns(pids)
                    for first in range(0, count, callers):
                        keys = (b"\x0a\x08key-%04d" % (number % KEYS) for number in range(first, first + callers))
                        for future in [call.future(key + value) for key in keys]:
                            future.result()
                    results[f"{method.lower()}, {callers} at a time"] = (cpu_ns(pids) - before) / count, megabytes(pids)
    return results


def main() -> None:
    rounds = []
    for _ in range(ROUNDS):
        pair = measure(ours), measure(etcd)
        # etcd starts fastest with short elections, and otherwise runs best with its defaults.
        for results, servers in zip(
            pair, (ours, lambda: etcd("--election-timeout=100", "--heartbeat-interval=10")), strict=True
        ):
            results["first answer"] = first_answer_ns(servers()), results["first answer"][1]
        rounds.append(pair)
    for workload in rounds[0][0]:
        (ours_ns, our_memory), (peer_ns, peer_memory) = (
            [statistics.median(pair[side][workload][field] for pair in rounds) for field in (0, 1)] for side in (0, 1)
        )
        row = {"suite": "server", "workload": workload, "language": "rust", "peer": "etcd"}
        times = {
            "unit": "start" if workload == "first answer" else "call",
            "ours_ns": round(ours_ns),
            "peer_ns": round(peer_ns),
        }
        memory = {"megabytes": round(our_memory, 1), "memory_ratio": round(our_memory / peer_memory, 3)}
        print(json.dumps({**row, **times, "ratio": round(ours_ns / peer_ns, 3), **memory}), flush=True)


if __name__ == "__main__":
    main()
