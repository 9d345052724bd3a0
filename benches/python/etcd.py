"""Benchmarks Python's etcd clients against aetcd and etcd3gw, on a real etcd. Values have 20 bytes."""

from __future__ import annotations

import asyncio
import base64
import socket
import subprocess
import sys
from collections.abc import AsyncIterator, Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Any

import aetcd
import etcd3gw
from quorate import aio, blocking

AETCD, GATEWAY, BARE = "aetcd 1.0", "etcd3gw 2.8", "limit: bare asyncio stream"
COUNT, MANY, CALLERS = 100, 1_000, 50
VALUE = b"v" * 20
Work = Callable[[], Awaitable[object]]


async def repeat(call: Work, count: int = COUNT) -> None:
    for _ in range(count):
        await call()


async def together(call: Work) -> None:
    await asyncio.gather(*(repeat(call, MANY // CALLERS) for _ in range(CALLERS)))


async def read_all(watches: list[AsyncIterator[Any]]) -> None:
    for watch in watches:
        await anext(watch)


class Bench:
    def __init__(self, line: Callable[..., None], server: subprocess.Popen[str], runner: asyncio.Runner) -> None:
        assert server.stdout
        self.line, self.server, self.runner = line, server, runner
        url = server.stdout.readline().strip()
        self.port = int(url.rpartition(":")[2])
        self.ours, self.blocking = aio.Etcd(url), blocking.Etcd(url)
        self.aetcd, self.gateway = aetcd.Client("127.0.0.1", self.port), etcd3gw.client("127.0.0.1", self.port, api_path="/v3/")

    def run(self, work: Awaitable[Any]) -> Any:
        return self.runner.get_loop().run_until_complete(work)

    def compare(self, workload: str, count: int, ours: Work, peers: dict[str, Work]) -> None:
        for peer, theirs in peers.items():
            self.line(
                "etcd", workload, "call or event", count, peer, lambda: self.run(ours()), lambda work=theirs: self.run(work())
            )

    def after_writes(self, key: str, count: int, work: Work) -> Work:
        def start() -> Awaitable[object]:
            print(key, count, file=self.server.stdin, flush=True)
            return work()

        return start

    def requests(self) -> None:
        for method, *arguments in [("put", b"k", VALUE), ("get", b"k")]:
            clients = self.ours, self.blocking, self.aetcd, self.gateway
            ours, plain, grpc, gateway = (partial(getattr(client, str(method)), *arguments) for client in clients)
            self.compare(str(method), COUNT, partial(repeat, ours), {AETCD: partial(repeat, grpc), GATEWAY: in_turn(gateway)})
            self.compare(f"{method!s}, blocking", COUNT, in_turn(plain), {GATEWAY: in_turn(gateway)})
        self.compare("get, 50 callers", MANY, partial(together, ours), {AETCD: partial(together, grpc)})

    def watch(self, key: str) -> tuple[AsyncIterator[Any], AsyncIterator[Any]]:
        """Returns our watch and aetcd's, each below its own prefix."""
        is_prefix = key.endswith("/")
        ours = self.ours.watch(f"ours/{key}", prefix=is_prefix)
        self.run(anext(ours))
        return ours, aiter(self.run((self.aetcd.watch_prefix if is_prefix else self.aetcd.watch)(f"aetcd/{key}".encode())))

    def events(self) -> None:
        def compare(workload: str, key: str, count: int, ours: Work, theirs: Work, others: dict[str, Work]) -> None:
            peers = {AETCD: self.after_writes(f"aetcd/{key}", count, theirs), **others}
            self.compare(workload, count, self.after_writes(f"ours/{key}", count, ours), peers)

        (ours, theirs), (events, cancel) = self.watch("k"), self.gateway.watch("gateway")
        reader, writer = self.run(asyncio.open_connection(sock=bare_watch(self.port)))
        others = {
            GATEWAY: self.after_writes("gateway", COUNT, in_turn(events.__next__)),
            BARE: self.after_writes("bare", COUNT, partial(repeat, partial(reader.readuntil, b"mod_revision"))),
        }
        compare("watch event", "k", COUNT, partial(repeat, ours.__anext__), partial(repeat, theirs.__anext__), others)
        cancel()
        writer.close()
        ours, theirs = self.watch("burst/")
        # One of our items has a whole transaction.
        compare("burst of events", "burst/", MANY, partial(read_all, [ours] * 10), partial(read_all, [theirs] * MANY), {})
        our_watches, their_watches = map(list, zip(*(self.watch(f"many/{number}") for number in range(MANY)), strict=True))
        compare("1,000 watches", "many/", MANY, partial(read_all, our_watches), partial(read_all, their_watches), {})


def in_turn(call: Callable[[], object]) -> Work:
    async def work() -> None:
        for _ in range(COUNT):
            call()

    return work


def bare_watch(port: int) -> socket.socket:
    connection, body = (
        socket.create_connection(("127.0.0.1", port)),
        b'{"create_request":{"key":"%s"}}' % base64.b64encode(b"bare"),
    )
    connection.sendall(b"POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
    connection.recv(1)
    return connection


def etcd(line: Callable[..., None]) -> None:
    command = [sys.executable, Path(__file__).with_name("etcd_server.py")]
    with (
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server,
        asyncio.Runner() as runner,
    ):
        bench = Bench(line, server, runner)
        bench.requests()
        bench.events()
        bench.run(bench.ours.close())
        bench.run(bench.aetcd.close())
