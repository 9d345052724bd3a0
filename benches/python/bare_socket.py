"""The limit for any client: it writes ready-made bytes, and cuts a string of known length out of the reply."""

from __future__ import annotations

import asyncio
import socket
import ssl
from contextlib import suppress
from typing import Any

from client_peers import HOST, Setup

BARE = "limit: a bare socket"
_WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)


class BareSocket:
    """Repeats one command, whose reply is the bulk string `value`, or ``OK`` if that is `None`."""

    def __init__(self, setup: Setup, command: bytes, value: bytes | None) -> None:
        self.socket = socket.create_connection((HOST, setup.port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if context := setup.tls_context():
            self.socket = context.wrap_socket(self.socket, server_hostname=HOST)
        self._command = memoryview(command)
        self._reply = memoryview(bytearray(b"+OK\r\n" if value is None else b"$%d\r\n%s\r\n" % (len(value), value)))
        self._value = self._reply[-2 - len(value or b"") : -2]
        self._is_text = setup.is_text

    def close(self) -> None:
        self.socket.close()

    def _result(self) -> str | bytes:
        return str(self._value, "utf-8") if self._is_text else self._value.tobytes()


class BlockingSocket(BareSocket):
    def call(self, *_: object) -> Any:
        self.socket.sendall(self._command)
        filled = self.socket.recv_into(self._reply)
        while filled < len(self._reply):
            filled += self.socket.recv_into(self._reply[filled:])
        return self._result()


class LoopSocket(BareSocket):
    def __init__(self, setup: Setup, command: bytes, value: bytes | None, loop: asyncio.AbstractEventLoop) -> None:
        super().__init__(setup, command, value)
        self._loop = loop
        self._filled = 0
        self.socket.setblocking(False)
        loop.add_reader(self.socket, self._read)

    def call(self, *_: object) -> Any:
        self._future = self._loop.create_future()
        self._sent = self.socket.send(self._command)
        if self._sent < len(self._command):
            self._loop.add_writer(self.socket, self._write)
        return self._future

    def close(self) -> None:
        self._loop.remove_reader(self.socket)
        super().close()

    def _write(self) -> None:
        with suppress(*_WOULD_BLOCK):
            self._sent += self.socket.send(self._command[self._sent :])
        if self._sent == len(self._command):
            self._loop.remove_writer(self.socket)

    def _read(self) -> None:
        try:
            while self._filled < len(self._reply):
                self._filled += self.socket.recv_into(self._reply[self._filled :])
        except _WOULD_BLOCK:
            return
        self._filled = 0
        self._future.set_result(self._result())
