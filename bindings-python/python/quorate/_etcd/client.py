"""The asyncio client of etcd."""

from __future__ import annotations

import copy
import json
import math
import ssl
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from dataclasses import replace
from types import TracebackType
from typing import Any, Literal, Self, TypeVar

from .._quorate import Client, Election, Mutex, Observer, Session, Stm, WatchTracker, Worker, prefix_end
from .._records import revision
from .._records.revision import Changed, Compare, Data, KeyValue, Request, RequestOp, SnowflakeConfig, TxnResponse
from .._resumable import Resumable
from .defaults import DEFAULT_TTL_S
from .driver import Running
from .drivers import Drivers as _Drivers  # Pickles use this name.
from .holders import IdWorker, Leader, Lease, Lock, unix_ms
from .links import now_ms
from .reports import Event, Stats
from .transaction import Transaction, run_transaction
from .watch import Watch

_Recipe = TypeVar("_Recipe", bound=Client)
_Result = TypeVar("_Result")


class Etcd:
    """A client of etcd, given its members' URLs: ``Etcd("http://10.0.0.1:2379", "http://10.0.0.2:2379")``.

    It uses the first member that has a quorum, and changes when that one fails. It never repeats a write that may have
    run. Errors are `RevisionError`s, with etcd's own codes; a request without a result raises the subclass
    `quorate.revision.cluster.EtcdConnectionError`. Keys and values are bytes, or text in UTF-8.

    Each event loop that uses the client gets its own connections, and holds its own locks. In code without async, use
    `quorate.blocking.Etcd`.
    """

    def __init__(
        self,
        *endpoints: str,
        user: str | None = None,
        password: str = "",
        tls: ssl.SSLContext | None = None,
        tls_name: str | None = None,
        timeout: float = 10.0,
        protocol: Literal["auto", "json", "grpc"] = "auto",
    ) -> None:
        """Pass `user` and `password` if etcd has authentication enabled.

        `tls` replaces the default context, for example to present a client certificate. `tls_name` is the name or the
        address that the members' certificates must have, by default the host of each URL. With either, all endpoints must
        begin with ``https://``. `timeout` is the time in seconds that a request may take, including its retries. By default
        the `protocol` is gRPC, or the JSON gateway at an endpoint that does not speak gRPC.
        """
        for url in endpoints:
            if not isinstance(url, str):
                raise TypeError(f"pass each endpoint as its own string, found {type(url).__name__}")
        if tls and not isinstance(tls, ssl.SSLContext):
            raise TypeError(f"tls must be an ssl.SSLContext, found {type(tls).__name__}")
        if not 0 < timeout < math.inf:
            raise ValueError(f"timeout must be a positive number of seconds, found {timeout!r}")
        settings = {"user": user, "password": password, "timeout_ms": math.ceil(timeout * 1000), "tls_name": tls_name}
        self._drivers = _Drivers(endpoints or ["http://localhost:2379"], tls or None, settings, protocol)
        self._namespace = b""

    def namespace(self, prefix: str | bytes) -> Etcd:
        """Returns a view of this client whose keys, locks and elections all lie under `prefix`.

        The view shares the connections, so closing it closes this client. `call` is not affected by the prefix.
        """
        view = copy.copy(self)
        view._namespace += prefix.encode() if isinstance(prefix, str) else prefix
        return view

    async def close(self) -> None:
        """Fails the pending requests and watches, releases the locks and leases, and closes the connections.

        The client stays closed, also on other event loops and after a fork.
        """
        await self._drivers.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        await self.close()

    # ---- operations

    async def login(self, password: str, user: str | None = None) -> None:
        """Changes the password for all later logins. Without `user`, the user stays the same."""
        self._drivers.login(password, user)

    def add_listener(
        self, listener: Callable[[Event], object], *, level: Literal["debug", "info", "warning"] = "debug"
    ) -> None:
        """Calls `listener` with each `quorate.revision.cluster.Event` of `level` or above. Adding it again changes its level.

        It is a callback of the event loop. It may use the client. Events also go to the logger ``quorate``.
        """
        self._drivers.observers.listeners.add(listener, level)

    def remove_listener(self, listener: Callable[[Event], object]) -> None:
        """Removes a listener. Raises `ClientError` (code ``invalid_argument``) if it was not added."""
        self._drivers.observers.listeners.remove(listener)

    def stats(self) -> Stats:
        """Returns the statistics. Any thread may call this, also after the close. A forked child starts at zero."""
        return self._drivers.stats()

    # ---- requests

    async def get(self, key: Data) -> bytes | None:
        """Returns the value of a key, or `None` if it does not exist."""
        found: Sequence[KeyValue] = (await self.request(revision.RangeRequest(key))).kvs
        return found[0].value if found else None

    async def get_prefix(self, prefix: Data) -> Sequence[KeyValue]:
        """Returns the keys that start with `prefix`, in order, with their values and revisions."""
        found: Sequence[KeyValue] = (await self.request(revision.RangeRequest(prefix, prefix_end(prefix)))).kvs
        return found

    def pages(self, prefix: Data, *, size: int = 1000) -> AsyncIterator[Sequence[KeyValue]]:
        """Yields the keys that start with `prefix` in pages of up to `size` keys, all as of the first page's revision."""
        previous: tuple[revision.RangeRequest, bool] | None = None

        async def read() -> Sequence[KeyValue]:
            nonlocal previous
            _check_number("size", size, 1)
            request, has_more = previous or (revision.RangeRequest(prefix, prefix_end(prefix), limit=size), True)
            if not has_more or not (page := await self.request(request)).kvs:
                raise StopAsyncIteration
            at = request.revision or page.header.revision
            previous = replace(request, key=page.kvs[-1].key + b"\0", revision=at), page.more
            kvs: Sequence[KeyValue] = page.kvs
            return kvs

        return Resumable(read)

    async def put(self, key: Data, value: Data, *, lease: int = 0, ttl: int | None = None) -> int:
        """Writes a key, and returns the revision. It is deleted after `ttl` seconds, or when the `lease` with that ID ends."""
        if ttl is None:
            return int((await self.request(revision.PutRequest(key, value, lease=lease))).header.revision)
        if lease:
            raise ValueError("pass either ttl or lease")
        driver = self._drivers.current()
        response = await driver.call(driver.machine.put_with_ttl(key, value, ttl, self._namespace, now=now_ms()))
        return int(response.header.revision)

    async def delete(self, key: Data, *, prefix: bool = False) -> int:
        """Deletes a key, or with `prefix` all keys that start with it. Returns the number of keys deleted."""
        return int((await self.request(revision.DeleteRangeRequest(key, prefix_end(key) if prefix else b""))).deleted)

    async def txn(
        self, compare: Sequence[Compare], success: Sequence[RequestOp], failure: Sequence[RequestOp] = ()
    ) -> TxnResponse:
        """Runs a transaction atomically: the requests of `success` if all comparisons hold, otherwise those of `failure`."""
        response: TxnResponse = await self.request(revision.TxnRequest(compare, success, failure))
        return response

    async def request(self, request: Request) -> Any:
        """Sends any request of `quorate.revision`, such as a `RangeRequest` with a limit, and returns its response."""
        driver = self._drivers.current()
        return await driver.call(driver.machine.call(request, self._namespace, now=now_ms()))

    async def call(self, path: str, body: Mapping[str, Any]) -> dict[str, Any]:
        """Sends a request to any gateway path with a single response, such as ``/v3/maintenance/status``.

        Returns the JSON response. Keys and values are base64-encoded in both.
        """
        driver = self._drivers.current()
        response: dict[str, Any] = json.loads(await driver.call(driver.machine.call_raw(path, json.dumps(body), now=now_ms())))
        return response

    async def stm(
        self,
        apply: Callable[[Transaction], Awaitable[_Result]],
        *,
        isolation: Literal[
            "serializable_snapshot", "serializable", "repeatable_reads", "read_committed"
        ] = "serializable_snapshot",
    ) -> _Result:
        """Calls `apply` with a `Transaction`, commits its writes, and returns its result.

        After a conflict with another writer, `apply` is called again. If it raises an exception, nothing is written.
        """
        running = self._start(Stm(isolation))
        try:
            return await run_transaction(running, apply)
        finally:
            running.cancel()

    # ---- leases, locks and elections

    @asynccontextmanager
    async def lease(self, *, ttl: int = DEFAULT_TTL_S) -> AsyncIterator[Lease]:
        """Grants a `Lease` of `ttl` seconds, keeps it alive, and revokes it when the ``async with`` block ends.

        If it was lost by then, a `RevisionError` (code ``session_expired``) is raised.
        """
        session = Session(ttl)
        session.start(now=now_ms())
        async with self._start(session) as running:
            yield Lease((await running.acquire(revision.Started)).lease, running)

    @asynccontextmanager
    async def lock(self, name: Data, *, ttl: int = DEFAULT_TTL_S) -> AsyncIterator[Lock]:
        """Acquires a `Lock`, and holds it until the ``async with`` block ends. It is compatible with ``etcdctl lock``.

        The lock uses all keys below ``name/``. If this process dies, it is released after `ttl` seconds. The wait has no
        deadline, but raises `RevisionError` (code ``session_expired``) if an outage outlasts its lease. A client that has
        never reached etcd fails with ``unreachable``.

        The end of the block raises ``session_expired`` if the lock was lost. `Lock.is_held` can take a third of `ttl` to
        show that someone else has revoked the lease or deleted the key, so fence your writes with `Lock.condition` or
        `Lock.token`.
        """
        async with self._start(_queued(name, ttl)) as running:
            yield await _acquired(running)

    @asynccontextmanager
    async def try_lock(self, name: Data, *, ttl: int = DEFAULT_TTL_S, timeout: float = 0) -> AsyncIterator[Lock]:
        """Acquires a `Lock` like `lock`, but waits at most `timeout` seconds for its holder, and by default not at all.

        Raises `RevisionError` (code ``locked``) if another still holds it then.
        """
        _check_number("timeout", timeout, 0)
        async with self._start(_queued(name, ttl), math.ceil(min(timeout * 1000, 2**53))) as running:
            yield await _acquired(running)

    @asynccontextmanager
    async def lead(self, name: Data, value: Data, *, ttl: int = DEFAULT_TTL_S) -> AsyncIterator[Leader]:
        """Campaigns in an election until it wins, and remains the `Leader` until the ``async with`` block ends.

        `value` is published to observers. `ttl` and the loss of leadership work as for `lock`.
        """
        election = Election(name, Session(ttl))
        election.campaign(value)
        async with self._start(election) as running:
            elected = await running.acquire(revision.Elected)
            yield Leader(running.recipe(), elected.leader.rev, running)

    @asynccontextmanager
    async def worker(
        self, name: Data, config: SnowflakeConfig | None = None, *, ttl: int = DEFAULT_TTL_S
    ) -> AsyncIterator[IdWorker]:
        """Claims the lowest free worker number under `name`, and generates IDs with it until the ``async with`` block ends.

        `config` is the layout of the IDs. If this process dies, the number is free after `ttl` seconds.
        """
        worker = Worker(name, config, ttl_s=ttl)
        worker.claim(unix_ms(), now=now_ms())
        async with self._start(worker) as running:
            await running.acquire(revision.Held)
            yield IdWorker(running)

    # ---- watches

    def watch(
        self, key: Data, *, prefix: bool = False, prev_kv: bool = False, start_revision: int | None = None
    ) -> Watch[Changed]:
        """Watches a key, or with `prefix` all keys that start with it. Yields the current state, then each revision's
        changes.

        The stream has no gaps or repeats, even if members fail. If the missed history was compacted, the next item has
        the net changes, and `relisted` set. With `prev_kv`, events include the previous value.

        With `start_revision`, it yields the changes from that revision on, in place of the current state. To resume, pass
        the last item's revision plus one. Reading then raises `RevisionError` (code ``compacted``) if that item's is gone,
        with the oldest remaining one as `compact_revision`.
        """
        tracker = WatchTracker(key, prefix_end(key) if prefix else b"", prev_kv=prev_kv)
        if start_revision is not None:
            _check_number("start_revision", start_revision, 1)
            tracker.start_at(start_revision)
        return Watch(lambda: self._start(tracker))

    def observe(self, name: Data) -> Watch[KeyValue | None]:
        """Follows an election. Yields the leader's key and value, or `None` without a leader, and again after each change."""
        return Watch(lambda: self._start(Observer(name)))

    def _start(self, recipe: _Recipe, wait_ms: int | None = None) -> Running[_Recipe]:
        return Running(self._drivers.current(), recipe, self._namespace, wait_ms)


def lock(etcd: Etcd | str, name: str | bytes, *, ttl: int = DEFAULT_TTL_S) -> AbstractAsyncContextManager[Lock]:
    """Calls `Etcd.lock` on a client or a URL: ``async with aio.lock("http://localhost:2379", "jobs") as lock:``."""
    return (Etcd(etcd) if isinstance(etcd, str) else etcd).lock(name, ttl=ttl)


def _queued(name: Data, ttl: int) -> Mutex:
    mutex = Mutex(name, Session(ttl))
    mutex.lock()
    return mutex


async def _acquired(running: Running[Mutex]) -> Lock:
    held = await running.acquire(revision.Held)
    return Lock(running.recipe(), held.token, running)


def _check_number(name: str, value: float, least: int) -> None:
    if not isinstance(value, int | float):
        raise TypeError(f"{name} must be a number, found {value!r}")
    if not value >= least:
        raise ValueError(f"{name} must be at least {least}, found {value!r}")
