"""etcd's JSON gateway, in front of a store or as a proxy for a cluster: the state machine, and an asyncio server for
it. The server's port also serves gRPC.

To run the server, see ``python -m quorate.revision.gateway --help``.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import logging
import socket
import ssl
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator, Sequence

from .._quorate import Connections, EtcdPools, Gateway, Store
from .._records.gateway import Close, Connect, GatewayOutput, Send
from .._records.revision import Config

__all__ = ["Close", "Connect", "Gateway", "GatewayOutput", "Send", "serve"]

_MAX_SEND_BUFFER = 64 << 20
"""The send buffer size in bytes above which a client is disconnected."""
_LINGER_SECONDS = 2
"""How long a client may go on sending after the last response. A close with unread data would reset the connection."""
_Member = tuple[str, int, str | None]
"""A member's host, its port, and the name that its certificate must have if it has TLS."""


def serve(
    source: Store | Sequence[str],
    *,
    host: str = "127.0.0.1",
    port: int = 0,
    tls: ssl.SSLContext | None = None,
    advertise_url: str | None = None,
    allow: Sequence[str] = (),
) -> contextlib.AbstractAsyncContextManager[str]:
    """Serves a copy of a store, or proxies the etcd members at the given URLs.

    Returns an async context manager that yields the server's URL. Port 0 selects a free port. `tls` replaces the default
    context, for example to present a client certificate; all members must then have ``https``. `advertise_url` is the URL
    in the member list, if clients reach the server at another than its own.

    A proxy refuses requests from web pages, and those for any host name but ``localhost`` and that of its URL. `allow`
    names further origins, such as ``"https://app.example"``, and host names.
    """
    if isinstance(source, Store):
        if tls:
            raise ValueError("TLS settings require the URLs of members to proxy")
        return _serving(lambda url: _Driver(Gateway.of_store(source, url), [], None), (host, port), advertise_url)
    urls, allowed = ([given] if isinstance(given, str) else list(given) for given in (source, allow))
    if not urls:
        raise ValueError("expected a store, or the URL of at least one member")
    members = EtcdPools.parse_endpoints([url if "://" in url else f"http://{url}" for url in urls], bool(tls))

    def start(url: str) -> _Driver:
        return _Driver(Gateway.of_proxy_at(url, urls, allow=[host, *allowed]), members, tls)

    return _serving(start, (host, port), advertise_url)


@contextlib.asynccontextmanager
async def _serving(start: Callable[[str], _Driver], address: tuple[str, int], advertise_url: str | None) -> AsyncIterator[str]:
    listener = socket.create_server(address)
    url = f"http://{address[0]}:{listener.getsockname()[1]}"
    driver = start(advertise_url or url)
    async with await asyncio.start_server(driver.accept, sock=listener):
        try:
            yield url
        finally:
            await driver.close()


class _Driver:
    def __init__(self, gateway: Gateway, members: list[_Member], tls: ssl.SSLContext | None) -> None:
        self._gateway, self._members, self._tls = gateway, members, tls
        self._connections = Connections(gateway)
        self._tasks: dict[int, asyncio.Task[None]] = {}
        self._writers: dict[int, asyncio.StreamWriter] = {}
        self._draining: dict[int, asyncio.Task[None]] = {}
        self._clients: set[int] = set()
        self._lingering: set[int] = set()
        self._timer: asyncio.TimerHandle | None = None
        self._reported: set[tuple[str, str]] = set()

    def accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        link = self._connections.accept()
        self._clients.add(link)
        self._run(link, self._read(link, reader, writer))

    async def close(self) -> None:
        tasks = [*self._tasks.values(), *self._draining.values()]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        if self._timer:
            self._timer.cancel()

    def _run(self, link: int, work: Coroutine[None, None, None]) -> None:
        def ended(task: asyncio.Task[None]) -> None:
            del self._tasks[link]
            self._clients.discard(link)
            self._lingering.discard(link)
            if writer := self._writers.pop(link, None):
                writer.close()
            if not task.cancelled():
                self._connections.closed(link, _now())
                self._process_outputs()

        self._tasks[link] = asyncio.create_task(work)
        self._tasks[link].add_done_callback(ended)

    async def _connect(self, link: int, host: str, port: int, tls_name: str | None) -> None:
        tls = None if tls_name is None else self._tls or True
        with self._reporting_tls_errors(f"{host}:{port}"):
            reader, self._writers[link] = await asyncio.open_connection(host, port, ssl=tls, server_hostname=tls_name)
            self._gateway.connected(link)
            self._process_outputs()
            await self._receive(link, reader)

    @contextlib.contextmanager
    def _reporting_tls_errors(self, member: str) -> Iterator[None]:
        """Suppresses connection errors. Clients see only a timeout, so each distinct TLS error is logged once."""
        try:
            yield
        except OSError as error:
            if isinstance(error, ssl.SSLError) and (member, str(error)) not in self._reported:
                self._reported.add((member, str(error)))
                logging.getLogger("quorate.revision.gateway").warning("TLS with the member %s failed: %s", member, error)

    async def _read(self, link: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._writers[link] = writer
        with contextlib.suppress(OSError):
            # asyncio sets this only if the listener was created with an explicit protocol.
            writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            await self._receive(link, reader)

    async def _receive(self, link: int, reader: asyncio.StreamReader) -> None:
        while data := await reader.read(1 << 16):
            if link not in self._lingering:
                self._connections.received(link, data, _now())
                self._process_outputs()

    def _report_unsent(self, link: int, writer: asyncio.StreamWriter) -> None:
        if link in self._clients and (size := writer.transport.get_write_buffer_size()):
            self._connections.report_unsent(link, size, _now())
            if link not in self._draining:
                self._draining[link] = asyncio.create_task(self._drain(link, writer))

    async def _drain(self, link: int, writer: asyncio.StreamWriter) -> None:
        try:
            await writer.drain()
        except OSError:
            return
        finally:
            del self._draining[link]
        self._connections.report_unsent(link, 0, _now())
        self._process_outputs()

    def _close_link(self, link: int) -> None:
        if link in self._clients and (writer := self._writers.get(link)):
            self._lingering.add(link)
            with contextlib.suppress(OSError):
                writer.write_eof()
            asyncio.get_running_loop().call_later(_LINGER_SECONDS, self._tasks[link].cancel)
        else:
            self._tasks[link].cancel()

    def _process_outputs(self) -> None:
        self._gateway.tick(_now())
        while output := self._connections.poll(_now()):
            match output:
                case "connect", link, _, member:
                    self._run(link, self._connect(link, *self._members[member]))
                case "send", link, data, _ if writer := self._writers.get(link):
                    if writer.transport.get_write_buffer_size() > _MAX_SEND_BUFFER:
                        writer.transport.abort()
                    else:
                        writer.write(data)
                        self._report_unsent(link, writer)
                case "close", link, _, _ if link in self._tasks:
                    self._close_link(link)
        if self._timer:
            self._timer.cancel()
        if (at := self._gateway.next_tick_ms) is not None:
            self._timer = asyncio.get_running_loop().call_later((at - _now()) / 1000, self._process_outputs)


def _now() -> int:
    return time.monotonic_ns() // 1_000_000


def _tls(cacert: str | None, cert: str | None, key: str | None) -> ssl.SSLContext | None:
    if key and not cert:
        raise ValueError("--key requires --cert")
    if not (cacert or cert):
        return None
    context = ssl.create_default_context(cafile=cacert)
    if cert:
        context.load_cert_chain(cert, key)
    return context


async def _main() -> None:
    parser = argparse.ArgumentParser("python -m quorate.revision.gateway", description="etcd's gRPC and JSON on 127.0.0.1.")
    parser.add_argument("members", nargs="*", metavar="URL", help="etcd members to proxy; by default, serve an empty store")
    parser.add_argument("--port", type=int, default=0, help="default: a free port")
    parser.add_argument(
        "--profile",
        default="latest",
        choices=["latest", "v3_4", "v3_5", "v3_6", "v3_7"],
        help="the etcd version that the store imitates",
    )
    parser.add_argument("--advertise-client-url", metavar="URL", help="the URL in the member list; default: the server's own")
    parser.add_argument("--cacert", metavar="FILE", help="the authorities of the members' certificates; default: the system's")
    parser.add_argument("--cert", metavar="FILE", help="the client certificate to present to the members")
    parser.add_argument("--key", metavar="FILE", help="the private key of --cert, if that file does not contain it")
    parser.add_argument(
        "--allow",
        metavar="NAME",
        action="append",
        default=[],
        help="a web page's origin, or a host name, whose requests the proxy answers; may be repeated",
    )
    options = parser.parse_args()
    store = Store(Config(profile=options.profile, cluster_id=1, member_id=1))
    store.set_term(1)
    try:
        tls = _tls(options.cacert, options.cert, options.key)
        source = options.members or store
        async with serve(
            source, port=options.port, tls=tls, advertise_url=options.advertise_client_url, allow=options.allow
        ) as url:
            print(url, flush=True)
            await asyncio.Future()
    except (OSError, ValueError) as error:
        parser.error(str(error))


if __name__ == "__main__":
    with contextlib.suppress(KeyboardInterrupt):
        asyncio.run(_main())
