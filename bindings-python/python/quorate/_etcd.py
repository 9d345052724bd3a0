"""A client of etcd for asyncio: what `quorate.revision.client` decides, over the JSON gateway.

Requests go out from threads, by the standard library's HTTP client: a lock asks a few times in its life, and a watch is one
long answer.
"""

from __future__ import annotations

import asyncio
import base64
import json
import ssl
import threading
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import AbstractAsyncContextManager, asynccontextmanager, closing, suppress
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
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

_PATIENCE = 10.0
"""How many seconds a member may take to answer."""


class Etcd:
    """etcd, by the addresses of members: ``Etcd("http://10.0.0.1:2379", "http://10.0.0.2:2379")``.

    The next is asked when one does not answer.
    """

    def __init__(
        self,
        *endpoints: str,
        user: str | None = None,
        password: str = "",
        tls: ssl.SSLContext | None = None,
    ) -> None:
        """`user` and `password` log in, where etcd wants that. `tls` is a context of one's own, for ``https``."""
        self._endpoints = [urlsplit(endpoint, "http") for endpoint in endpoints or ("http://localhost:2379",)]
        for endpoint in self._endpoints:
            if endpoint.scheme not in ("http", "https") or endpoint.hostname is None:
                raise ValueError(f"an address of etcd begins with http:// or https://, not {endpoint.geturl()!r}")
        self._user, self._password, self._tls = user, password, tls
        self._token: str | None = None

    async def call(self, path: str, body: Mapping[str, Any]) -> dict[str, Any]:
        """Asks for anything that the gateway has, as ``/v3/maintenance/status``. Keys and values are in base64 there.

        Raises `RevisionError` for what etcd refuses, and `OSError` if no member answers.
        """
        for _ in self._endpoints:
            answer = await asyncio.to_thread(self._post, path, json.dumps(body))
            if answer is None:
                continue
            told: dict[str, Any] = json.loads(answer)
            if "error" in told or "code" in told:
                raise RevisionError(str(told.get("message") or told["error"]), "server")
            return told
        raise ConnectionError(f"no member of etcd answers at {', '.join(one.geturl() for one in self._endpoints)}")

    async def get(self, key: str | bytes) -> bytes | None:
        """The value of a key, or `None`."""
        found = (await self.call("/v3/kv/range", {"key": _packed(key)})).get("kvs", [])
        return base64.b64decode(found[0].get("value", "")) if found else None

    async def put(self, key: str | bytes, value: str | bytes) -> int:
        """Writes a key, and returns the revision."""
        return int((await self.call("/v3/kv/put", {"key": _packed(key), "value": _packed(value)}))["header"]["revision"])

    async def delete(self, key: str | bytes) -> int:
        """Deletes a key, and returns how many there were."""
        return int((await self.call("/v3/kv/deleterange", {"key": _packed(key)})).get("deleted", 0))

    @asynccontextmanager
    async def lock(self, name: str | bytes, *, ttl: int = 60) -> AsyncIterator[Lock]:
        """Holds a lock for as long as the ``async with`` lasts, in one queue with ``etcdctl lock``. See `Lock`.

        If this program dies, others have it after `ttl` seconds. If it was lost meanwhile, a `RevisionError` says so in the end
        (``session_expired``).
        """
        mutex = Mutex(name, Session(ttl))
        async with _driven(self, mutex) as driver:
            mutex.lock()
            try:
                held = await driver.wait(Held)
                yield Lock(mutex, held.token)
                driver.check()
            finally:
                if not driver.failed:
                    mutex.unlock()
                    with suppress(TimeoutError, RevisionError):
                        await asyncio.wait_for(driver.wait(Released), _PATIENCE)

    @asynccontextmanager
    async def lead(self, name: str | bytes, value: str | bytes, *, ttl: int = 60) -> AsyncIterator[Leader]:
        """Waits until this program leads, and does so for as long as the ``async with`` lasts. Else as `lock`.

        `value` is for all to see.
        """
        election = Election(name, Session(ttl))
        async with _driven(self, election) as driver:
            election.campaign(value)
            try:
                elected = await driver.wait(Elected)
                yield Leader(election, elected.leader.rev, driver)
                driver.check()
            finally:
                if not driver.failed:
                    election.resign()
                    with suppress(TimeoutError, RevisionError):
                        await asyncio.wait_for(driver.wait(Resigned), _PATIENCE)

    async def watch(self, key: str | bytes, *, prefix: bool = False) -> AsyncIterator[Changed]:
        """What changes in a key, or in all that begin so: first what there is, then each revision.

        There is no gap, whatever becomes of connections.
        """
        async with _driven(self, WatchTracker(key, prefix_end(key) if prefix else b"")) as driver:
            while True:
                yield await driver.wait(Changed)

    # ---- what moves the bytes, in threads

    def _open(self) -> HTTPConnection:
        endpoint = self._endpoints[0]
        assert endpoint.hostname
        if endpoint.scheme == "https":
            return HTTPSConnection(endpoint.hostname, endpoint.port or 2379, timeout=_PATIENCE, context=self._tls)
        return HTTPConnection(endpoint.hostname, endpoint.port or 2379, timeout=_PATIENCE)

    def _ask(self, connection: HTTPConnection, path: str, body: str, headers: Mapping[str, str] = {}) -> HTTPResponse:
        if self._user and not self._token and path != "/v3/auth/authenticate":
            login = json.dumps({"name": self._user, "password": self._password})
            answer = json.loads(self._post("/v3/auth/authenticate", login) or b"{}")
            self._token = answer.get("token")
        login_headers = {"Authorization": self._token} if self._token else {}
        connection.request("POST", path, body, {**headers, **login_headers})
        return connection.getresponse()

    def _post(self, path: str, body: str) -> bytes | None:
        """The answer, or `None` if there is none: then the next member is asked next."""
        with closing(self._open()) as connection:
            try:
                return self._ask(connection, path, body).read()
            except (OSError, HTTPException):
                self._endpoints = [*self._endpoints[1:], self._endpoints[0]]
                return None


class Lock:
    """What `Etcd.lock` gives.

    Who held a lock may not know yet that it lost it: what the lock protects must look at `token`, as
    `quorate.revision.client.Fence` does.
    """

    def __init__(self, mutex: Mutex, token: int) -> None:
        self._mutex = mutex
        self.token = token
        """Greater than that of everybody who held the lock before."""

    @property
    def is_held(self) -> bool:
        """Whether it is held, as far as is known."""
        return self._mutex.is_held

    @property
    def key(self) -> bytes:
        """The key that stands for this holder. Writes to etcd can have its presence as their condition."""
        return self._mutex.key

    @property
    def guard(self) -> dict[str, Any]:
        """The condition that this lock is still held, for ``compare`` of a `Etcd.call` to ``/v3/kv/txn``."""
        _, body = to_json(TxnRequest([self._mutex.guard()], []))
        return dict(json.loads(body)["compare"][0])


class Leader:
    """What `Etcd.lead` gives."""

    def __init__(self, election: Election, token: int, driver: _Driver) -> None:
        self._election, self._driver = election, driver
        self.token = token
        """Greater than that of everybody who led before."""

    @property
    def is_leader(self) -> bool:
        """Whether it leads, as far as is known."""
        return self._election.is_leader

    async def proclaim(self, value: str | bytes) -> None:
        """Puts another value in place of the one that all see."""
        self._election.proclaim(value)
        await self._driver.wait(Proclaimed)


def lock(etcd: Etcd | str, name: str | bytes, *, ttl: int = 60) -> AbstractAsyncContextManager[Lock]:
    """As `Etcd.lock`, also for an address: ``async with aio.lock("http://localhost:2379", "jobs") as lock:``."""
    return (Etcd(etcd) if isinstance(etcd, str) else etcd).lock(name, ttl=ttl)


def _packed(data: str | bytes) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


@asynccontextmanager
async def _driven(etcd: Etcd, client: Client) -> AsyncIterator[_Driver]:
    driver = _Driver(etcd, client)
    try:
        yield driver
    finally:
        driver.close()


class _Driver:
    """Does what a client says, and hands on what it has to say."""

    def __init__(self, etcd: Etcd, client: Client) -> None:
        self._etcd, self._client = etcd, client
        self._loop = asyncio.get_running_loop()
        self._said: asyncio.Queue[Any] = asyncio.Queue()
        self._tasks: set[asyncio.Task[None]] = set()
        self._stream: _Stream | None = None
        self._timer: asyncio.TimerHandle | None = None
        self.failed: RevisionError | None = None

    async def wait(self, kind: type[Any]) -> Any:
        """The next thing of that kind. Raises what it failed by."""
        self._go_on()
        while True:
            self.check()
            said = await self._said.get()
            if isinstance(said, kind):
                return said

    def check(self) -> None:
        """Raises what it failed by."""
        if self.failed:
            raise self.failed

    def close(self) -> None:
        for task in self._tasks:
            task.cancel()
        if self._timer:
            self._timer.cancel()
        self._end_stream()

    def _go_on(self) -> None:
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
                    self._said.put_nowait(output)
                case NotLeader():
                    self.failed = RevisionError("it leads no more", "session_expired")
                    self._said.put_nowait(output)
                case RequestProgress() | Progress() | Relisting() | Restarted():
                    pass  # Over HTTP/1 a stream takes one message, and that made the watch.
                case _:
                    self._said.put_nowait(output)
        if self._client.needs_token:
            self._etcd._token = None
        if self._timer:
            self._timer.cancel()
        at = self._client.next_tick_ms
        self._timer = None if at is None else self._loop.call_later(max(0, at - _now()) / 1000, self._tick)

    def _tick(self) -> None:
        self._client.tick(_now())
        self._go_on()

    async def _call(self, id: int, path: str, body: str) -> None:
        answer = await asyncio.to_thread(self._etcd._post, path, body)
        try:
            self._client.answer(id, answer, now=_now())
        except RevisionError:
            # It is no answer of etcd's.
            self._client.answer(id, None, now=_now())
        self._go_on()

    def _watched(self, stream: _Stream, line: bytes) -> None:
        if stream is not self._stream:
            return
        try:
            if line:
                self._client.watched(line, now=_now())
                return self._go_on()
        except RevisionError:
            pass
        self._end_stream()
        self._client.watch_lost(now=_now())
        self._go_on()

    def _end_stream(self) -> None:
        if self._stream:
            self._stream.close()
            self._stream = None


class _Stream:
    """The lines of a watch, read in a thread. An empty one is the end."""

    def __init__(self, etcd: Etcd, body: str, headers: Mapping[str, str], tell: Callable[[_Stream, bytes], None]) -> None:
        self._connection = etcd._open()
        loop = asyncio.get_running_loop()

        def read() -> None:
            def say(line: bytes) -> None:
                # Nobody listens where the loop has ended.
                with suppress(RuntimeError):
                    loop.call_soon_threadsafe(tell, self, line)

            with closing(self._connection), suppress(OSError, HTTPException, AttributeError):
                response = etcd._ask(self._connection, "/v3/watch", body, headers)
                # Between news there may be any time.
                self._connection.sock.settimeout(None)
                while line := response.readline():
                    say(line)
            say(b"")

        threading.Thread(target=read, daemon=True).start()

    def close(self) -> None:
        with suppress(OSError, AttributeError):
            self._connection.sock.shutdown(SHUT_RDWR)


def _now() -> int:
    return int(monotonic() * 1000)
