"""Runs a benchmark beside real servers on loopback.

    python servers.py [--pin] COMMAND...

The command finds the servers in its environment:

- `QUORATE_REDIS_PORT`, and `QUORATE_TLS_PORT` of the same server, whose certificate is signed by the file `QUORATE_TLS_CA`.
- `QUORATE_CLUSTER_PORT`, a node of a cluster with three primaries.

With `--pin`, the servers get one core and the command another.
"""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

HOST = "127.0.0.1"


def free_ports(count: int) -> list[int]:
    listeners = [socket.create_server((HOST, 0)) for _ in range(count)]
    ports = [listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return ports


def wait_until(what: str, condition: Callable[[], bool], seconds: float = 60) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"not within {seconds} s: {what}")
        time.sleep(0.05)


@dataclass(frozen=True)
class Server:
    """A running server or sentinel."""

    port: int
    process: subprocess.Popen[bytes]
    log: Path

    def call(self, *argv: object) -> str:
        """Returns what redis-cli prints for a command."""
        line = ["redis-cli", "-h", HOST, "-p", str(self.port), *map(str, argv)]
        return subprocess.run(line, capture_output=True, text=True, timeout=60, check=False).stdout.strip()


class Servers:
    """Starts servers, each in a folder of its own."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.all: list[Server] = []

    def start(self, *settings: str, is_sentinel: bool = False, other_port: str | None = None) -> Server:
        """Returns once the server answers. `other_port` names a setting that gets a second free port."""
        port, second = free_ports(2)
        home = self.folder / str(port)
        home.mkdir()
        lines = [f"port {port}", f"bind {HOST}", "logfile log", *settings]
        lines += [] if is_sentinel else ['save ""', "repl-diskless-sync-delay 0"]
        lines += [f"{other_port} {second}"] if other_port else []
        (home / "redis.conf").write_text("\n".join([*lines, ""]))
        argv = ["redis-server", str(home / "redis.conf"), *(["--sentinel"] if is_sentinel else [])]
        server = Server(port, subprocess.Popen(argv, cwd=home), home / "log")
        self.all.append(server)
        wait_until(f"the server on port {port} answers", lambda: server.call("PING") == "PONG")
        return server

    def start_cluster(self, replicas: int, *settings: str) -> list[Server]:
        """Starts three primaries with `replicas` each. The primaries come first."""
        nodes = [self.start("cluster-enabled yes", *settings, other_port="cluster-port") for _ in range(3 * (1 + replicas))]
        addresses = [f"{HOST}:{node.port}" for node in nodes]
        nodes[0].call("--cluster", "create", *addresses, "--cluster-replicas", replicas, "--cluster-yes")
        wait_until("the cluster is up", lambda: all("cluster_state:ok" in node.call("CLUSTER", "INFO") for node in nodes))
        return nodes


@contextmanager
def servers() -> Iterator[Servers]:
    """Kills all servers at the end."""
    with tempfile.TemporaryDirectory(prefix="quorate-bench-") as folder:
        started = Servers(Path(folder))
        try:
            yield started
        finally:
            for server in started.all:
                server.process.kill()
                server.process.wait()


def create_certificates(folder: Path) -> None:
    """Writes `ca.pem`, and `server.pem` with `server.key`."""
    request = "openssl req -x509 -newkey rsa:2048 -nodes"
    for line in [
        f"{request} -keyout ca.key -out ca.pem -subj /CN=benchmark -addext keyUsage=keyCertSign",
        f"{request} -keyout server.key -out server.pem -subj /CN=localhost -CA ca.pem -CAkey ca.key"
        f" -addext subjectAltName=DNS:localhost,IP:{HOST} -addext basicConstraints=CA:FALSE",
    ]:
        subprocess.run(line.split(), cwd=folder, check=True, capture_output=True)


def run(command: Sequence[str], is_pinned: bool) -> int:
    cores = sorted(os.sched_getaffinity(0))
    if is_pinned:
        os.sched_setaffinity(0, cores[:1])
    with servers() as started:
        folder = started.folder
        create_certificates(folder)
        tls = [f"tls-cert-file {folder}/server.pem", f"tls-key-file {folder}/server.key", "tls-auth-clients no"]
        server = started.start(*tls, other_port="tls-port")
        environment = {
            "QUORATE_REDIS_PORT": str(server.port),
            "QUORATE_TLS_PORT": server.call("CONFIG", "GET", "tls-port").split()[1],
            "QUORATE_TLS_CA": str(folder / "ca.pem"),
            "QUORATE_CLUSTER_PORT": str(started.start_cluster(0)[0].port),
        }
        if is_pinned:
            os.sched_setaffinity(0, cores[-1:])
        return subprocess.run(command, env=os.environ | environment, check=False).returncode


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    pin = sys.argv[1:2] == ["--pin"]
    if not (program := sys.argv[1 + pin :]):
        sys.exit(__doc__)
    sys.exit(run(program, pin))
