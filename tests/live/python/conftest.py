"""The server that the tests talk to: the one on loopback whose port is in `QUORATE_REDIS_PORT`."""

from __future__ import annotations

import contextlib
import os
import shutil
import socket
import subprocess
import time
from collections.abc import Callable, Iterator

import pytest
from client import Client
from clusters import cluster
from guest_pair import HOST, Pair
from members import reserve_port
from quorate.testing import Servers
from sentinels import release_ports


@pytest.fixture(scope="session")
def port() -> int:
    port = os.environ.get("QUORATE_REDIS_PORT")
    if port is None:
        reason = "QUORATE_REDIS_PORT is not set: these tests need a redis-server on 127.0.0.1"
        if os.environ.get("CI") == "true":
            pytest.fail(reason)
        pytest.skip(reason)
    return int(port)


@pytest.fixture(scope="module", autouse=True)
def reserved_ports() -> Iterator[None]:
    """Releases a file's ports after its other fixtures have stopped their servers."""
    yield
    release_ports()


@pytest.fixture(params=[2, 3], ids=["RESP2", "RESP3"])
def protocol(request: pytest.FixtureRequest) -> int:
    number: int = request.param
    return number


@pytest.fixture
def group(tmp_path):
    """Three real primaries without replicas."""
    with cluster(tmp_path, 2_000, replicas=0) as group:
        yield group


@pytest.fixture
def connect(port: int) -> Iterator[Callable[..., Client]]:
    """Makes clients, and closes them."""
    clients: list[Client] = []

    def connect(protocol: int, **options: object) -> Client:
        clients.append(Client(port, protocol, **options))
        return clients[-1]

    yield connect
    for client in clients:
        client.close()


@pytest.fixture
def free_ports() -> Iterator[list[int]]:
    """Ports on which nobody listens, and that no other program gets during the test."""
    with contextlib.ExitStack() as stack:
        yield [reserve_port(stack) for _ in range(2)]


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "server(start): is about servers whose `--version` starts so")


def pytest_itemcollected(item: pytest.Function) -> None:
    """Tests that share the server, or a file's fixtures, run one after the other."""
    item.add_marker(pytest.mark.xdist_group("server" if "port" in item.fixturenames else item.path.stem))


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """`cargo xtask test` runs this folder once for each server: what is about one of them runs on that one."""
    version = server_version()
    # Without a server all tests stay selected, so that they are counted as skipped.
    others = [
        item for item in items if version and not all(version.startswith(mark.args[0]) for mark in item.iter_markers("server"))
    ]
    config.hook.pytest_deselected(items=others)
    items[:] = [item for item in items if item not in others]


def server_version() -> str:
    """Returns the output of `redis-server --version`, or an empty string if it is not installed."""
    program = shutil.which("redis-server")
    return subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout if program else ""


@pytest.fixture
def real_port(port: int, free_ports: list[int], tmp_path: os.PathLike[str]) -> Iterator[int]:
    """The port of a server for one test, which may change its password and options."""
    options = ["--bind", HOST, "--port", str(free_ports[0]), "--dir", tmp_path, "--enable-debug-command", "yes"]
    with subprocess.Popen(["redis-server", *options], stdout=subprocess.DEVNULL) as server:
        try:
            while server.poll() is None:
                with contextlib.suppress(ConnectionRefusedError), socket.create_connection((HOST, free_ports[0])):
                    break
                time.sleep(0.02)
            yield free_ports[0]
        finally:
            server.kill()


@pytest.fixture
def pair(real_port: int) -> Iterator[Pair]:
    with contextlib.ExitStack() as stack:
        yield Pair(stack.enter_context(Servers("redis")), real_port, stack)
