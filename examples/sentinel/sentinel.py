"""A Redis Sentinel on asyncio: a driver for `quorate.sentinel` with sockets, a file, DNS, scripts and a clock.

`sentinel.py FILE` takes a configuration file as `redis-sentinel` does, such as

    port 26379
    sentinel monitor mymaster 127.0.0.1 6379 2
    sentinel down-after-milliseconds mymaster 5000

and stores its state in that file. It can run alongside real sentinels. Each event that it publishes is printed.
It listens on plain TCP, at one address. Directives that have no effect are reported.
"""

import asyncio
import ipaddress
import itertools
import os
import secrets
import shutil
import socket
import sys
import time
from collections.abc import Coroutine, Sequence
from contextlib import suppress
from pathlib import Path

from quorate import sentinel
from quorate.resp import ProtocolError, RequestDecoder, RequestError


def now() -> int:
    return time.monotonic_ns() // 1_000_000


def listening_address(lines: Sequence[str]) -> tuple[str, int]:
    """Applies the directives that the sentinel leaves to its driver."""
    host, port, is_protected = "127.0.0.1", 26379, False
    for words in sentinel.driver_directives(lines):
        match words:
            case ["port", number] if number != "0":
                port = int(number)
            case ["bind", address]:
                host = address
            case ["protected-mode", on]:
                is_protected = on.lower() != "no"
            case [name, *_] if name in ("port", "bind") or name.startswith("tls-"):
                raise SystemExit(f"cannot apply `{name}`: only plain TCP on one address is supported")
            case _:
                print(f"`{words[0]}` is ignored", file=sys.stderr)
    if is_protected and not ipaddress.ip_address(host).is_loopback:
        raise SystemExit("`protected-mode` is supported only with a loopback address in `bind`")
    return host, port


class Link:
    """An outbound connection that the sentinel requested. Data is buffered until it is established."""

    def __init__(self) -> None:
        self.pending = bytearray()
        self.writer: asyncio.StreamWriter | None = None
        self.task: asyncio.Task[None] | None = None

    def send(self, data: bytes) -> None:
        if self.writer is None:
            self.pending += data
        else:
            self.writer.write(data)

    def close(self) -> None:
        if self.task is not None:
            self.task.cancel()


class Driver:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.lines = path.read_text("utf-8").splitlines()
        self.host, self.port = listening_address(self.lines)
        # The ID and the seed are random. An ID in the file takes precedence.
        config = sentinel.Config(id=secrets.token_hex(20), seed=secrets.randbits(64), ip=self.host, port=self.port)
        self.sentinel = sentinel.Sentinel(config, self.lines, now())
        self.links: dict[int, Link] = {}
        self.clients: dict[int, asyncio.StreamWriter] = {}
        self.numbers = itertools.count(1)
        self.scripts: dict[int, asyncio.subprocess.Process] = {}
        self.tasks: set[asyncio.Task[None]] = set()

    async def run(self) -> None:
        async with await asyncio.start_server(self.serve, self.host, self.port):
            self.work()
            while True:
                await asyncio.sleep(self.sentinel.tick_period / 1000)
                self.sentinel.tick(now())  # 1. Feed inputs to the sentinel: a tick, ...
                self.work()

    def work(self) -> None:
        while outputs := self.sentinel.drain():  # 2. Process its outputs in order, until there are none.
            for output in outputs:
                self.handle_output(output)

    def handle_output(self, output: sentinel.Output) -> None:
        match output:
            case sentinel.Connect(number, address):
                link = self.links[number] = Link()
                link.task = self.start(self.run_connection(number, link, address))
            case sentinel.Send(number):
                if number in self.links:  # It may have broken meanwhile.
                    self.links[number].send(output.data)
            case sentinel.Close(number):
                if number in self.links:
                    self.links.pop(number).close()
            case sentinel.CloseClient(client):
                if writer := self.clients.get(client):
                    writer.close()
            case sentinel.Reply(client, data):
                if writer := self.clients.get(client):
                    writer.write(data)
            case sentinel.Persist(ticket, lines):
                try:
                    self.write(lines)
                except OSError as error:
                    print("cannot write the configuration file:", error, file=sys.stderr)
                    self.sentinel.persist_failed(ticket)
                else:
                    self.sentinel.persisted(ticket)
            case sentinel.Event(kind, message):
                print(kind, message, flush=True)
            case sentinel.Resolve(host):
                self.start(self.resolve(host))
            case sentinel.RunScript(script, path, args):
                self.start(self.run_script(script, path, *args))
            case sentinel.KillScript(script):
                if process := self.scripts.get(script):
                    process.kill()
            case sentinel.Exit(code):
                raise SystemExit(code)

    def start(self, coroutine: Coroutine[None, None, None]) -> asyncio.Task[None]:
        task = asyncio.create_task(coroutine)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)
        return task

    def write(self, lines: Sequence[str]) -> None:
        """Merges the lines into the file and replaces it atomically."""
        fresh = self.path.with_suffix(".new")
        with fresh.open("w", encoding="utf-8") as file:
            with suppress(FileNotFoundError):
                shutil.copymode(self.path, fresh)  # It holds passwords.
            file.writelines(f"{line}\n" for line in sentinel.rewrite_config(self.lines, lines))
            file.flush()
            os.fsync(file.fileno())
        fresh.replace(self.path)
        folder = os.open(self.path.parent, os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    async def run_connection(self, number: int, link: Link, address: sentinel.Address) -> None:
        """Opens a connection and reads from it until it closes."""
        try:
            with suppress(OSError, ProtocolError, sentinel.SentinelError):
                reader, link.writer = await asyncio.open_connection(*address)
                link.writer.write(link.pending)
                self.sentinel.connected(number)  # ... an established connection, ...
                while data := await reader.read(65536):
                    self.sentinel.received(number, data, now())  # ... received bytes, ...
                    self.work()
        finally:
            if link.writer is not None:
                link.writer.close()
        if self.links.pop(number, None) is not None:
            with suppress(sentinel.UnknownLink):  # The sentinel may have closed it already.
                self.sentinel.disconnected(number)  # ... or a disconnect.
            self.work()

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Serves a client or another sentinel."""
        client, requests = next(self.numbers), RequestDecoder()
        self.clients[client] = writer
        self.sentinel.accepted(client, str(sentinel.Address(*writer.get_extra_info("peername")[:2])), now())
        self.work()
        try:
            with suppress(OSError):
                while data := await reader.read(65536):
                    requests.feed(data)
                    for request in requests:
                        if writer.is_closing():  # The sentinel has closed this client.
                            return
                        for path in sentinel.script_paths(request):
                            if not os.access(path, os.X_OK):
                                self.sentinel.script_missing(path)
                        self.sentinel.command(client, request, now())
                        self.work()
                    await writer.drain()
        except RequestError as error:
            writer.write(f"-ERR {error}\r\n".encode())
        finally:
            writer.close()
            del self.clients[client]
            self.sentinel.client_closed(client)

    async def resolve(self, host: str) -> None:
        ip = None
        with suppress(OSError):
            found = await asyncio.get_running_loop().getaddrinfo(host, None, type=socket.SOCK_STREAM)
            ip = str(found[0][4][0])
        self.sentinel.resolved(host, ip, now())
        self.work()

    async def run_script(self, script: int, *command: str) -> None:
        code = None
        with suppress(OSError):
            process = self.scripts[script] = await asyncio.create_subprocess_exec(*command)
            code = await process.wait()
            del self.scripts[script]
        self.sentinel.script_finished(script, code, now())
        self.work()


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    asyncio.run(Driver(Path(sys.argv[1])).run())
