"""Runs HTTP requests on `http.client`. Each connection has its own thread, so no request waits for a shared pool."""

from __future__ import annotations

import re
import socket
import ssl
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from http.client import HTTPConnection, HTTPException, HTTPResponse
from queue import Empty, SimpleQueue
from urllib.parse import urlsplit

from .outputs import HttpRequest

_IDLE_SECONDS = 25.0
"""The time after which an unused connection is closed. Firewalls forget idle connections without telling either end."""
_KEEPALIVE_SECONDS = 15
_NEXT_ADDRESS_SECONDS = 1.0
"""The time that each address of a host name has to accept a connection, except for the last."""
_PIECE_BYTES = 1 << 18
_PIECES_AHEAD = 16
"""The number of a watch's pieces that may be read before the event loop has handled them."""
_HANDSHAKE_REJECTED = re.compile("CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE|PROTOCOL_VERSION|WRONG_VERSION_NUMBER")
"""OpenSSL's reasons for a failed handshake. In TLS 1.3, the server's verdict on a client certificate arrives on a read."""

_default_tls = cache(ssl.create_default_context)


@dataclass(frozen=True, slots=True)
class Endpoint:
    """The parts of a member's URL."""

    url: str
    host: str
    port: int
    prefix: str
    is_tls: bool

    @staticmethod
    def parse(url: str) -> Endpoint:
        if not isinstance(url, str):
            raise TypeError(f"pass each endpoint as its own string, found {type(url).__name__}")
        parts = urlsplit(url, "http")
        address = parts.netloc.rpartition("@")[2]
        shown = url.replace(parts.netloc, address, 1)
        if parts.scheme not in ("http", "https") or parts.hostname is None:
            raise ValueError(f"an etcd endpoint must begin with http:// or https://, found {shown!r}")
        if address != parts.netloc:
            raise ValueError(f"the endpoint {shown!r} contains a login; pass `user` and `password` instead")
        if "," in url:
            raise ValueError(f"pass each endpoint as its own argument, found {url!r}")
        return Endpoint(url, parts.hostname, parts.port or 2379, parts.path.rstrip("/"), parts.scheme == "https")


@dataclass(frozen=True, slots=True)
class Failure:
    """The arguments of `ClusterClient.failed`."""

    stage: str
    cause: str


Report = Callable[["Exchange", int, bytes, bool | Failure], None]
"""Takes, in a connection's thread, a response's status, a piece of its body, and whether it has ended or failed."""


class Exchange:
    """A request and its response."""

    def __init__(self, request: HttpRequest) -> None:
        self.request = request
        self.is_aborted = False
        self.socket: socket.socket | None = None
        """The socket, while a thread uses it for this exchange."""
        self.handled: SimpleQueue[None] = SimpleQueue()
        """Gets an item for each piece that the event loop has handled."""


class Pool:
    """The connections of one client."""

    def __init__(self, endpoints: Sequence[Endpoint], tls: ssl.SSLContext | None, report: Report) -> None:
        self.endpoints, self.tls, self.report = endpoints, tls, report
        self.lock = threading.RLock()
        """Guards `idle` and the sockets of exchanges. It is reentrant, because a finalizer calls `close`."""
        self.idle: dict[tuple[int, bool], list[_Connection]] = {}
        self.is_closed = False

    def send(self, request: HttpRequest) -> Exchange:
        exchange, key = Exchange(request), (request.member, request.is_urgent)
        with self.lock:
            idle = self.idle.get(key)
            connection = idle.pop() if idle else None
        try:
            (connection or _Connection(self, key)).exchanges.put(exchange)
        except RuntimeError as error:  # The process cannot start another thread.
            self.report(exchange, 0, b"", Failure("not_sent", str(error)))
        return exchange

    def abort(self, exchange: Exchange) -> None:
        with self.lock, suppress(OSError):
            exchange.is_aborted = True
            exchange.handled.put(None)
            if exchange.socket:
                # This wakes the thread. `SSLSocket.shutdown` would also change the state that the thread is using.
                socket.socket.shutdown(exchange.socket, socket.SHUT_RDWR)

    def close(self) -> None:
        """Closes the idle connections now, and the others after their exchange."""
        with self.lock:
            self.is_closed = True
            idle, self.idle = self.idle, {}
        for connections in idle.values():
            for connection in connections:
                connection.exchanges.put(None)


class _Connection:
    """A connection to a member, and the thread that performs its exchanges."""

    def __init__(self, pool: Pool, key: tuple[int, bool]) -> None:
        self._pool, self._key, self._endpoint = pool, key, pool.endpoints[key[0]]
        self._http = HTTPConnection(self._endpoint.host, self._endpoint.port)
        self.exchanges: SimpleQueue[Exchange | None] = SimpleQueue()
        threading.Thread(target=self._run, name="quorate-etcd", daemon=True).start()

    def _run(self) -> None:
        try:
            while (exchange := self._next_exchange()) and self._perform(exchange):
                pass
        finally:
            self._http.close()

    def _next_exchange(self) -> Exchange | None:
        with suppress(Empty):
            return self.exchanges.get(timeout=_IDLE_SECONDS)
        with self._pool.lock, suppress(ValueError):
            self._pool.idle.get(self._key, []).remove(self)
            return None
        # The pool took this connection just now.
        return self.exchanges.get()

    def _perform(self, exchange: Exchange) -> bool:
        """Performs an exchange and reports its end. Returns whether the connection is back in the pool."""
        stage, status, body = "not_sent", 0, b""
        end: bool | Failure = True
        try:
            self._connect(exchange)
            stage = "lost"
            with self._send(exchange.request) as response:
                status = response.status
                body = self._stream(exchange, response) if exchange.request.is_watch else response.read()
        except (OSError, HTTPException, ValueError) as error:
            is_rejected = isinstance(error, ssl.SSLError) and _HANDSHAKE_REJECTED.search(getattr(error, "reason", None) or "")
            end = Failure("rejected" if is_rejected else stage, str(error) or type(error).__name__)
        with self._pool.lock:
            exchange.socket = None
            is_reusable = end is True and not exchange.is_aborted and not self._pool.is_closed
            if is_reusable:
                self._pool.idle.setdefault(self._key, []).append(self)
        self._pool.report(exchange, status, body, end)
        return is_reusable

    def _send(self, request: HttpRequest) -> HTTPResponse:
        # A server that closes the connection early may have sent the reason first.
        with suppress(BrokenPipeError, ConnectionResetError, ssl.SSLEOFError):
            self._http.request("POST", self._endpoint.prefix + request.path, request.body, request.headers)
        return self._http.getresponse()

    def _stream(self, exchange: Exchange, response: HTTPResponse) -> bytes:
        pieces = 0
        while not exchange.is_aborted and (piece := response.read1(_PIECE_BYTES)):
            self._pool.report(exchange, response.status, piece, False)
            pieces += 1
            if pieces > _PIECES_AHEAD:
                exchange.handled.get()
        return b""

    def _connect(self, exchange: Exchange) -> None:
        """Makes sure that there is an open socket. `http.client` could do that, but not so that it can be aborted."""
        if self._http.sock and _is_open(self._http.sock):
            return self._use(exchange, self._http.sock)
        addresses = socket.getaddrinfo(self._endpoint.host, self._endpoint.port, type=socket.SOCK_STREAM)
        for number, (family, kind, protocol, _, address) in enumerate(addresses, 1):
            try:
                connection = socket.socket(family, kind, protocol)
                self._use(exchange, connection)
                connection.settimeout(None if number == len(addresses) else _NEXT_ADDRESS_SECONDS)
                connection.connect(address)
                break
            except OSError:
                if number == len(addresses):
                    raise
        connection.settimeout(None)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        if hasattr(socket, "TCP_KEEPIDLE"):
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, _KEEPALIVE_SECONDS)
        if self._endpoint.is_tls:
            context = self._pool.tls or _default_tls()
            encrypted = context.wrap_socket(connection, server_hostname=self._endpoint.host, do_handshake_on_connect=False)
            self._use(exchange, encrypted)
            encrypted.do_handshake()

    def _use(self, exchange: Exchange, connection: socket.socket) -> None:
        """Makes `connection` the current socket, which `Pool.abort` shuts down."""
        with self._pool.lock:
            if connection is not self._http.sock:
                self._http.close()
            self._http.sock = exchange.socket = connection
            if exchange.is_aborted:
                raise ConnectionAbortedError


def _is_open(connection: socket.socket) -> bool:
    """Returns whether an idle connection is still usable: the server has neither closed it nor sent anything."""
    connection.setblocking(False)
    try:
        socket.socket.recv(connection, 1, socket.MSG_PEEK)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    finally:
        connection.setblocking(True)
    return False
