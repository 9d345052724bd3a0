"""An asyncio client of etcd: a driver for `quorate.revision.client` over the JSON gateway.

Requests run in threads, on the standard library's HTTP client. That is enough, because a lock makes few requests and a
watch is one long response.
"""

from __future__ import annotations

import asyncio
import base64
import json
import ssl
import threading
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import AbstractAsyncContextManager, asynccontextmanager, closing, suppress
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from io import BufferedIOBase, BytesIO
from socket import SHUT_RDWR
from time import monotonic
from typing import Any
from urllib.parse import urlsplit

from ._errors import RevisionError
from ._quorate import Client, Election, Mutex, Session, WatchTracker, prefix_end, to_json
from ._revision import (
    Call,
    Changed,
    Elected,
    EndWatch,
    Failed,
    Held,
    NotLeader,
    Proclaimed,
    Progress,
    Released,
    Relisting,
    RequestProgress,
    Resigned,
    Restarted,
    TxnRequest,
    Watch,
)

_TIMEOUT_SECONDS = 10.0
"""The timeout for a member's response, in seconds."""
_WRONG_LOGIN = 3
"""The gRPC status with which etcd rejects a user name or password."""


class Etcd:
    """A client of etcd, given its members' URLs: ``Etcd("http://10.0.0.1:2379", "http://10.0.0.2:2379")``.

    If a member does not respond, the client tries the next one.
    """

    def __init__(
        self,
        *endpoints: str,
        user: str | None = None,
        password: str = "",
        tls: ssl.SSLContext | None = None,
    ) -> None:
        """Pass `user` and `password` if etcd has authentication enabled. `tls` replaces the default context for ``https``."""
        self._endpoints = [urlsplit(endpoint, "http") for endpoint in endpoints or ("http://localhost:2379",)]
        for text, endpoint in zip(endpoints, self._endpoints, strict=False):
            if endpoint.scheme not in ("http", "https") or endpoint.hostname is None:
                raise ValueError(f"an etcd endpoint must begin with http:// or https://, found {text!r}")
        self._user, self._password, self._tls = user, password, tls
        self._token: str | None = None

    async def call(self, path: str, body: Mapping[str, Any]) -> dict[str, Any]:
        """Sends a request to any gateway path, such as ``/v3/maintenance/status``, and returns the JSON response.

        Keys and values are base64-encoded in both. Raises `RevisionError` for an error response, and `OSError` if no
        member responds.
        """
        for _ in self._endpoints:
            answer = await asyncio.to_thread(self._post, path, json.dumps(body))
            if answer is None:
                continue
            try:
                response: dict[str, Any] = json.loads(answer)
            except ValueError:
                raise RevisionError(f"the response is not JSON: {answer[:200].strip()!r}", "server") from None
            if "error" in response or "code" in response:
                raise RevisionError(str(response.get("message") or response["error"]), "server")
            return response
        raise ConnectionError(f"no etcd member responded at {', '.join(one.geturl() for one in self._endpoints)}")

    async def get(self, key: str | bytes) -> bytes | None:
        """Returns the value of a key, or `None` if it does not exist."""
        found = (await self.call("/v3/kv/range", {"key": _base64(key)})).get("kvs", [])
        return base64.b64decode(found[0].get("value", "")) if found else None

    async def put(self, key: str | bytes, value: str | bytes) -> int:
        """Writes a key, and returns the revision."""
        return int((await self.call("/v3/kv/put", {"key": _base64(key), "value": _base64(value)}))["header"]["revision"])

    async def delete(self, key: str | bytes) -> int:
        """Deletes a key, and returns the number of keys deleted."""
        return int((await self.call("/v3/kv/deleterange", {"key": _base64(key)})).get("deleted", 0))

    @asynccontextmanager
    async def lock(self, name: str | bytes, *, ttl: int = 60) -> AsyncIterator[Lock]:
        """Acquires a `Lock`, and holds it until the ``async with`` block ends. It is compatible with ``etcdctl lock``.

        If this process dies, the lock is released after `ttl` seconds. If the lock was lost during the block, a
        `RevisionError` (code ``session_expired``) is raised at its end.
        """
        mutex = Mutex(name, Session(ttl))
        async with _open_driver(self, mutex) as driver:
            mutex.lock()
            try:
                held = await driver.wait(Held)
                yield Lock(mutex, held.token)
                driver.check()
            finally:
                if not driver.failed:
                    mutex.unlock()
                    with suppress(TimeoutError, RevisionError):
                        await asyncio.wait_for(driver.wait(Released), _TIMEOUT_SECONDS)

    @asynccontextmanager
    async def lead(self, name: str | bytes, value: str | bytes, *, ttl: int = 60) -> AsyncIterator[Leader]:
        """Campaigns in an election until it wins, and remains the leader until the ``async with`` block ends.

        `value` is published to observers. `ttl` and the loss of leadership work as for `lock`.
        """
        election = Election(name, Session(ttl))
        async with _open_driver(self, election) as driver:
            election.campaign(value)
            try:
                elected = await driver.wait(Elected)
                yield Leader(election, elected.leader.rev, driver)
                driver.check()
            finally:
                if not driver.failed:
                    election.resign()
                    with suppress(TimeoutError, RevisionError):
                        await asyncio.wait_for(driver.wait(Resigned), _TIMEOUT_SECONDS)

    async def watch(self, key: str | bytes, *, prefix: bool = False) -> AsyncIterator[Changed]:
        """Watches a key, or with `prefix` all keys that start with it. Yields the current state, then each revision's
        changes.

        The stream has no gaps, even if connections are lost.
        """
        async with _open_driver(self, WatchTracker(key, prefix_end(key) if prefix else b"")) as driver:
            while True:
                yield await driver.wait(Changed)

    # ---- blocking HTTP requests, which run in threads

    def _open(self) -> HTTPConnection:
        endpoint = self._endpoints[0]
        assert endpoint.hostname
        if endpoint.scheme == "https":
            return HTTPSConnection(endpoint.hostname, endpoint.port or 2379, timeout=_TIMEOUT_SECONDS, context=self._tls)
        return HTTPConnection(endpoint.hostname, endpoint.port or 2379, timeout=_TIMEOUT_SECONDS)

    def _request(self, connection: HTTPConnection, path: str, body: str, headers: Mapping[str, str] = {}) -> BufferedIOBase:
        """Logs in if needed, and returns the response body. If the login is rejected, returns that response instead."""
        if self._user and not self._token and path != "/v3/auth/authenticate":
            login = json.dumps({"name": self._user, "password": self._password})
            response = self._post("/v3/auth/authenticate", login) or b"{}"
            answer = json.loads(response)
            if answer.get("code") == _WRONG_LOGIN:
                return BytesIO(response)
            self._token = answer.get("token")
        login_headers = {"Authorization": self._token} if self._token else {}
        connection.request("POST", path, body, {**headers, **login_headers})
        return connection.getresponse()

    def _post(self, path: str, body: str) -> bytes | None:
        """Returns the response body. If there is no response, switches to the next member and returns `None`."""
        with closing(self._open()) as connection:
            try:
                return self._request(connection, path, body).read()
            except (OSError, HTTPException):
                self._endpoints = [*self._endpoints[1:], self._endpoints[0]]
                return None


class Lock:
    """A held lock, from `Etcd.lock`.

    A holder may not know yet that it has lost the lock, so the protected resource must check `token`, as
    `quorate.revision.client.Fence` does.
    """

    def __init__(self, mutex: Mutex, token: int) -> None:
        self._mutex = mutex
        self.token = token
        """The fencing token, which is greater than that of every earlier holder."""

    @property
    def is_held(self) -> bool:
        """Whether the lock is still held, as far as this client knows."""
        return self._mutex.is_held

    @property
    def key(self) -> bytes:
        """The etcd key that represents this holder. A transaction can make its writes depend on the key's existence."""
        return self._mutex.key

    @property
    def guard(self) -> dict[str, Any]:
        """The comparison that this lock is still held, for ``compare`` in an `Etcd.call` to ``/v3/kv/txn``."""
        _, body = to_json(TxnRequest([self._mutex.guard()], []))
        return dict(json.loads(body)["compare"][0])


class Leader:
    """The leadership of an election, from `Etcd.lead`."""

    def __init__(self, election: Election, token: int, driver: _Driver) -> None:
        self._election, self._driver = election, driver
        self.token = token
        """The fencing token, which is greater than that of every earlier leader."""

    @property
    def is_leader(self) -> bool:
        """Whether this candidate is still the leader, as far as this client knows."""
        return self._election.is_leader

    async def proclaim(self, value: str | bytes) -> None:
        """Replaces the leader's published value, without a new election."""
        self._election.proclaim(value)
        await self._driver.wait(Proclaimed)


def lock(etcd: Etcd | str, name: str | bytes, *, ttl: int = 60) -> AbstractAsyncContextManager[Lock]:
    """Calls `Etcd.lock` on a client or a URL: ``async with aio.lock("http://localhost:2379", "jobs") as lock:``."""
    return (Etcd(etcd) if isinstance(etcd, str) else etcd).lock(name, ttl=ttl)


def _base64(data: str | bytes) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


@asynccontextmanager
async def _open_driver(etcd: Etcd, client: Client) -> AsyncIterator[_Driver]:
    driver = _Driver(etcd, client)
    try:
        yield driver
    finally:
        driver.close()


class _Driver:
    """Runs a client's requests, watches and timers, and queues its other outputs for `wait`."""

    def __init__(self, etcd: Etcd, client: Client) -> None:
        self._etcd, self._client = etcd, client
        self._loop = asyncio.get_running_loop()
        self._events: asyncio.Queue[Any] = asyncio.Queue()
        self._tasks: set[asyncio.Task[None]] = set()
        self._stream: _Stream | None = None
        self._timer: asyncio.TimerHandle | None = None
        self.failed: RevisionError | None = None

    async def wait(self, kind: type[Any]) -> Any:
        """Returns the next output of type `kind`, skipping others. Raises the client's error if it has failed."""
        self._process_outputs()
        while True:
            self.check()
            output = await self._events.get()
            if isinstance(output, kind):
                return output

    def check(self) -> None:
        """Raises the client's error if it has failed."""
        if self.failed:
            raise self.failed

    def close(self) -> None:
        for task in self._tasks:
            task.cancel()
        if self._timer:
            self._timer.cancel()
        self._end_stream()

    def _process_outputs(self) -> None:
        for output in self._client.drain():
            match output:
                case Call(id, path, body):
                    task = asyncio.ensure_future(self._call(id, path, body))
                    self._tasks.add(task)
                    task.add_done_callback(self._tasks.discard)
                case Watch(body, headers):
                    self._end_stream()
                    self._stream = _Stream(self._etcd, body, headers, self._watched)
                case EndWatch():
                    self._end_stream()
                case Failed(error):
                    self.failed = error
                    self._events.put_nowait(output)
                case NotLeader():
                    self.failed = RevisionError("leadership lost", "session_expired")
                    self._events.put_nowait(output)
                case RequestProgress() | Progress() | Relisting() | Restarted():
                    pass  # Over HTTP/1, a stream carries only the request that created the watch.
                case _:
                    self._events.put_nowait(output)
        if self._client.needs_token:
            self._etcd._token = None
        if self._timer:
            self._timer.cancel()
        at = self._client.next_tick_ms
        self._timer = None if at is None else self._loop.call_later(max(0, at - _now()) / 1000, self._tick)

    def _tick(self) -> None:
        self._client.tick(_now())
        self._process_outputs()

    async def _call(self, id: int, path: str, body: str) -> None:
        answer = await asyncio.to_thread(self._etcd._post, path, body)
        try:
            self._client.answer(id, answer, now=_now())
        except RevisionError:
            # The body is not an etcd response.
            self._client.answer(id, None, now=_now())
        self._process_outputs()

    def _watched(self, stream: _Stream, line: bytes) -> None:
        if stream is not self._stream:
            return
        try:
            if line:
                self._client.watched(line, now=_now())
                return self._process_outputs()
        except RevisionError:
            pass
        self._end_stream()
        self._client.watch_lost(now=_now())
        self._process_outputs()

    def _end_stream(self) -> None:
        if self._stream:
            self._stream.close()
            self._stream = None


class _Stream:
    """Reads the lines of a watch in a thread. An empty line signals the end of the stream."""

    def __init__(self, etcd: Etcd, body: str, headers: Mapping[str, str], on_line: Callable[[_Stream, bytes], None]) -> None:
        self._connection = etcd._open()
        loop = asyncio.get_running_loop()

        def read() -> None:
            def deliver(line: bytes) -> None:
                # The event loop may be closed already.
                with suppress(RuntimeError):
                    loop.call_soon_threadsafe(on_line, self, line)

            with closing(self._connection), suppress(OSError, HTTPException, AttributeError):
                response = etcd._request(self._connection, "/v3/watch", body, headers)
                # A watch may be idle for any length of time.
                self._connection.sock.settimeout(None)
                while line := response.readline():
                    deliver(line)
            deliver(b"")

        threading.Thread(target=read, daemon=True).start()

    def close(self) -> None:
        with suppress(OSError, AttributeError):
            self._connection.sock.shutdown(SHUT_RDWR)


def _now() -> int:
    return int(monotonic() * 1000)
