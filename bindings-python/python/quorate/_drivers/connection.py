"""Non-blocking sockets: a `Lookup` feeds a `Connector`, whose socket becomes a `Connection`."""

from __future__ import annotations

import _thread
import errno
import os
import socket
import ssl
import sys
from collections import deque
from collections.abc import Callable
from itertools import islice
from typing import Protocol, TypeAlias

from . import sockets
from .base import is_own_error
from .endpoint import AddressMap, Endpoint
from .outputs import Parts
from .poller import READ, WRITE, Poller
from .reading import RECORD_SIZE

# POSIX guarantees that sendmsg(2) takes this many.
_PARTS_PER_WRITE = 16
_WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)

_Plan: TypeAlias = Callable[[list[sockets.AddressInfo]], tuple[list[sockets.AddressInfo], int]]


class Watcher(Protocol):
    """Watches the socket of a `Connection`. `Poller` is one."""

    def watch(self, watched: socket.socket, events: int, handler: object, /) -> None: ...
    def close_socket(self, watched: socket.socket, /) -> None: ...


def start_thread(function: Callable[[], object]) -> bool:
    """Starts a daemon thread. Returns false if there are no more threads, as while the interpreter exits."""
    if sys.is_finalizing():
        return False
    try:
        # Unlike `threading.Thread.start`, this is one step that a signal handler cannot break in two.
        _thread.start_new_thread(function, ())
    except RuntimeError as error:
        if not is_own_error(error):
            raise
        return False
    return True


class Lookup:
    """Maps and resolves an address in a thread of its own, because the user's map and getaddrinfo(3) may block."""

    def __init__(self, endpoint: Endpoint, address_map: AddressMap | None, on_done: Callable[[], None]) -> None:
        self.endpoint = endpoint
        """After mapping, once there is a `result`."""
        self.result: list[sockets.AddressInfo] | OSError | None = None
        self._address_map = address_map
        self._on_done = on_done
        if address_map is None and not endpoint.options.is_unix and (address := endpoint.known_address()):
            self.result = [address]
        elif not start_thread(self._resolve):
            self._resolve()

    def _resolve(self) -> None:
        try:
            self.endpoint = self.endpoint.mapped(self._address_map)
            known = self.endpoint.known_address()
            self.result = [known] if known else list(socket.getaddrinfo(*self.endpoint.address, type=socket.SOCK_STREAM))
        except socket.gaierror as error:
            self.result = error
        except (OSError, UnicodeError) as error:
            self.result = socket.gaierror(socket.EAI_FAIL, sockets.describe(error))
        self._on_done()


class Connector:
    """Makes staggered attempts at a host's addresses (RFC 8305), then the TLS handshake on the first to succeed."""

    def __init__(self, poller: Poller, lookup: Lookup, plan: _Plan) -> None:
        self.sockets: list[socket.socket] = []
        self.ready: list[int] = []
        """The descriptors that the poller reported since the last `advance`."""
        self.next_attempt_at = float("inf")
        self._poller = poller
        self._lookup = lookup
        self._plan = plan
        self._delay_ms = 0
        self._addresses: list[sockets.AddressInfo] | None = None
        self._error = OSError(errno.EADDRNOTAVAIL, f"{lookup.endpoint.address.host} has no address")
        self._handshaking: ssl.SSLSocket | None = None

    def advance(self, now: int) -> socket.socket | None:
        """Returns the socket once it is established; it stays registered. Raises `OSError` if it never will be."""
        ready, self.ready = self.ready, []
        if self._handshaking:
            return self._handshake(self._handshaking) if ready else None
        if self._addresses is None:
            result = self._lookup.result
            if result is None:
                return None
            if isinstance(result, OSError):
                raise result
            (self._addresses, self._delay_ms), self.next_attempt_at = self._plan(result), now
        for attempt in [one for one in self.sockets if one.fileno() in ready]:
            code = attempt.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
            if code == 0:
                return self._keep(attempt)
            self._fail(attempt, code)
            self.next_attempt_at = now
        while self._addresses and now >= self.next_attempt_at:
            if self._attempt(self._addresses.pop(0)):
                self.next_attempt_at = now + self._delay_ms
        if not self._addresses:
            self.next_attempt_at = float("inf")
        if not self.sockets:
            raise self._error
        return None

    def close(self) -> None:
        for attempt in self.sockets.copy():
            self._drop(attempt)

    def _attempt(self, address: sockets.AddressInfo) -> bool:
        """Starts to connect to one address. Returns whether the attempt is in flight."""
        try:
            attempt = sockets.new_socket(address, self._lookup.endpoint.options.keepalive_ms)
        except OSError as error:
            if not sockets.is_system_error(error):
                raise
            self._error = error
            return False
        self._watch(attempt, WRITE)
        code = attempt.connect_ex(address[4])
        # For a Unix socket, EWOULDBLOCK means that the server's backlog is full.
        if code in (0, errno.EINPROGRESS) or (code == errno.EWOULDBLOCK and sockets.is_tcp(attempt)):
            return True
        self._fail(attempt, code)
        return False

    def _keep(self, winner: socket.socket) -> socket.socket | None:
        self.next_attempt_at = float("inf")
        for attempt in self.sockets.copy():
            if attempt is not winner:
                self._drop(attempt)
        context, name = self._lookup.endpoint.context, self._lookup.endpoint.options.tls_name
        if context is None:
            return winner
        _check_tls_name(name)
        self._poller.forget(winner)
        self.sockets.clear()
        self._handshaking = context.wrap_socket(winner, server_hostname=name, do_handshake_on_connect=False)
        sockets.track(self._handshaking)
        self._watch(self._handshaking, READ)
        return self._handshake(self._handshaking)

    def _handshake(self, secured: ssl.SSLSocket) -> socket.socket | None:
        try:
            secured.do_handshake()
        except ssl.SSLWantReadError:
            self._poller.watch(secured, READ, self)
        except ssl.SSLWantWriteError:
            self._poller.watch(secured, WRITE, self)
        else:
            return secured
        return None

    def _watch(self, attempt: socket.socket, events: int) -> None:
        self.sockets.append(attempt)
        self._poller.watch(attempt, events, self)

    def _fail(self, attempt: socket.socket, code: int) -> None:
        address = self._lookup.endpoint.address
        self._error = OSError(code, f"{os.strerror(code)}: {address if sockets.is_tcp(attempt) else address.host}")
        self._drop(attempt)

    def _drop(self, attempt: socket.socket) -> None:
        self._poller.close_socket(attempt)
        self.sockets.remove(attempt)


class Connection:
    """An established connection. Its methods never block, and record a failure in `is_lost` and `error`."""

    def __init__(self, poller: Watcher, link: int, established: socket.socket) -> None:
        self.link = link
        self.socket = established
        self.is_lost = False
        self.error: OSError | None = None
        self.has_more = False
        self.only_readable = [(established.fileno(), READ)]
        """What a poller returns if this connection has data, and nothing else has happened."""
        self.reads_all_records = True
        """Whether a read of TLS goes on after a short record. Finding that no other follows costs an exception."""
        self._poller = poller
        self._is_tls = hasattr(established, "do_handshake")
        self._can_gather = not self._is_tls and hasattr(established, "sendmsg")
        self._is_read_to_end = False
        self._unsent: deque[bytes | memoryview] = deque()
        poller.watch(established, READ, self)

    def write(self, parts: Parts) -> None:
        if len(parts) == 1:
            self.write_one(parts[0])
            return
        was_waiting = bool(self._unsent)
        self._unsent += parts
        if not was_waiting and not self._send():
            self._poller.watch(self.socket, READ | WRITE, self)

    def write_one(self, data: bytes | memoryview) -> None:
        sent = 0
        try:
            if not self._unsent and (sent := self.socket.send(data)) == len(data):
                return
        except _WOULD_BLOCK:
            pass
        except OSError as error:
            self._fail(error)
        self._unsent.append(memoryview(data)[sent:])
        self._poller.watch(self.socket, READ | WRITE, self)

    def write_unsent(self) -> None:
        if self._send():
            self._poller.watch(self.socket, READ, self)

    def read_into(self, buffer: memoryview, /) -> int:
        count, last_start = 0, len(buffer) - RECORD_SIZE
        try:
            while not self._is_read_to_end:
                size = self.socket.recv_into(buffer[count:] if count else buffer)
                count += size
                if not size:
                    self.is_lost = self._is_read_to_end = True
                # TLS returns one record at a time, so a short read does not mean that the socket is drained.
                elif not self._is_tls or count > last_start or not (size == RECORD_SIZE or self.reads_all_records):
                    break
        except _WOULD_BLOCK:
            pass
        except OSError as error:
            self._fail(error)
            self._is_read_to_end = True
        self.has_more = count > last_start
        return count

    def close(self) -> None:
        self._poller.close_socket(self.socket)

    def _send(self) -> bool:
        """Writes as much as the socket takes. Returns whether that was everything."""
        unsent = self._unsent
        try:
            while unsent:
                if len(unsent) > 1 and self._can_gather:
                    sent = self.socket.sendmsg(list(islice(unsent, _PARTS_PER_WRITE)))
                else:
                    sent = self.socket.send(unsent[0])
                while unsent and sent >= len(unsent[0]):
                    sent -= len(unsent.popleft())
                if sent:
                    unsent[0] = memoryview(unsent[0])[sent:]
        except _WOULD_BLOCK:
            pass
        except OSError as error:
            self._fail(error)
        return not unsent

    def _fail(self, error: OSError) -> None:
        if not sockets.is_system_error(error):
            raise error
        self.is_lost, self.error = True, error


def _check_tls_name(name: str) -> None:
    """Raises `OSError` for a name that `ssl` refuses. ``wrap_socket`` would do that after taking the socket, and leak it."""
    try:
        name.encode("idna")
    except UnicodeError as error:
        raise socket.gaierror(socket.EAI_FAIL, sockets.describe(error)) from error
