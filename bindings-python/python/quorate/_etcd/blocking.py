"""The blocking client of etcd."""

from __future__ import annotations

import copy
import inspect
import os
import ssl
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any, Literal, Self, TypeVar

from .._quorate import Stm
from .._records.revision import Changed, Compare, Data, KeyValue, Request, RequestOp, SnowflakeConfig, TxnResponse
from . import client, transaction
from .blocking_handles import IdWorker, Leader, Lease, Lock, Transaction, Watch
from .defaults import DEFAULT_TTL_S
from .loop_thread import LoopThread
from .reports import Event, Stats

_Result = TypeVar("_Result")


class Etcd:
    """A client of etcd for code without async. It has the arguments, methods and errors of `quorate.aio.Etcd`.

    Create one for the whole program; all threads and signal handlers may share it. Its own thread keeps leases alive,
    whatever the holder does. A forked child gets its own connections, and cannot use its parent's locks, workers and watches.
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
        """It connects, and starts its thread, when it is first used."""
        self._etcd = client.Etcd(
            *endpoints, user=user, password=password, tls=tls, tls_name=tls_name, timeout=timeout, protocol=protocol
        )
        self._threads: dict[int, LoopThread] = {}

    def namespace(self, prefix: str | bytes) -> Etcd:
        """Returns a view of this client whose keys, locks and elections all lie under `prefix`.

        The view shares the connections, so closing it closes this client. `call` is not affected by the prefix.
        """
        view = copy.copy(self)
        view._etcd, view._threads = self._etcd.namespace(prefix), self._threads
        return view

    def close(self) -> None:
        """Fails the pending requests and watches, releases the locks and leases, and ends the connections and the thread."""
        if not sys.is_finalizing():
            self._etcd._drivers.start_closing()
            self._thread().stop()
            if events := (self._etcd._drivers.observers.threads or {}).get(os.getpid()):
                events.wait()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __getstate__(self) -> dict[str, Any]:
        """Copies and pickles have the settings, but no connections."""
        return vars(self) | {"_threads": {}}

    def login(self, password: str, user: str | None = None) -> None:
        """Changes the password for all later logins. Without `user`, the user stays the same."""
        self._etcd._drivers.login(password, user)

    def add_listener(
        self, listener: Callable[[Event], object], *, level: Literal["debug", "info", "warning"] = "debug"
    ) -> None:
        """Calls `listener` with each `quorate.revision.cluster.Event` of `level` or above. Adding it again changes its level.

        It runs on a thread of its own. It may use the client. Events also go to the logger ``quorate``.
        """
        self._etcd.add_listener(listener, level=level)

    def remove_listener(self, listener: Callable[[Event], object]) -> None:
        """Removes a listener. Raises `ClientError` (code ``invalid_argument``) if it was not added."""
        self._etcd.remove_listener(listener)

    def stats(self) -> Stats:
        """Returns the statistics. Any thread may call this, also after the close. A forked child starts at zero."""
        return self._etcd.stats()

    def get(self, key: Data) -> bytes | None:
        """Returns the value of a key, or `None` if it does not exist."""
        return self._thread().run(lambda: self._etcd.get(key))

    def get_prefix(self, prefix: Data) -> Sequence[KeyValue]:
        """Returns the keys that start with `prefix`, in order, with their values and revisions."""
        return self._thread().run(lambda: self._etcd.get_prefix(prefix))

    def pages(self, prefix: Data, *, size: int = 1000) -> Iterator[Sequence[KeyValue]]:
        """Yields the keys that start with `prefix` in pages of up to `size` keys, all as of the first page's revision."""
        pages = self._etcd.pages(prefix, size=size)
        thread = self._thread()
        while page := thread.run(lambda: anext(pages, None)):
            yield page

    def put(self, key: Data, value: Data, *, lease: int = 0, ttl: int | None = None) -> int:
        """Writes a key, and returns the revision. It is deleted after `ttl` seconds, or when the `lease` with that ID ends."""
        return self._thread().run(lambda: self._etcd.put(key, value, lease=lease, ttl=ttl))

    def delete(self, key: Data, *, prefix: bool = False) -> int:
        """Deletes a key, or with `prefix` all keys that start with it. Returns the number of keys deleted."""
        return self._thread().run(lambda: self._etcd.delete(key, prefix=prefix))

    def txn(self, compare: Sequence[Compare], success: Sequence[RequestOp], failure: Sequence[RequestOp] = ()) -> TxnResponse:
        """Runs a transaction atomically: the requests of `success` if all comparisons hold, otherwise those of `failure`."""
        return self._thread().run(lambda: self._etcd.txn(compare, success, failure))

    def request(self, request: Request) -> Any:
        """Sends any request of `quorate.revision`, and returns its response."""
        return self._thread().run(lambda: self._etcd.request(request))

    def call(self, path: str, body: Mapping[str, Any]) -> dict[str, Any]:
        """Sends JSON to any gateway path with a single response, and returns that. Keys and values are base64 in both."""
        return self._thread().run(lambda: self._etcd.call(path, body))

    def stm(
        self,
        apply: Callable[[Transaction], _Result],
        *,
        isolation: Literal[
            "serializable_snapshot", "serializable", "repeatable_reads", "read_committed"
        ] = "serializable_snapshot",
    ) -> _Result:
        """Calls `apply` with a `Transaction` on this thread, commits its writes, and returns its result.

        After a conflict with another writer, `apply` is called again. If it raises an exception, nothing is written.
        """
        if inspect.iscoroutinefunction(apply):
            raise TypeError("apply must be a plain function; for an async one, use quorate.aio.Etcd")
        thread = self._thread()
        running = thread.call(lambda: self._etcd._start(Stm(isolation)))
        try:
            while True:
                attempt = transaction.Transaction(running)
                with attempt._ignoring_conflict():
                    result = apply(Transaction(attempt, thread))
                    if thread.run(attempt._commit):
                        return result
        finally:
            thread.post(running.cancel)

    @contextmanager
    def lease(self, *, ttl: int = DEFAULT_TTL_S) -> Iterator[Lease]:
        """Grants a `Lease` of `ttl` seconds, keeps it alive, and revokes it when the ``with`` block ends."""
        with self._thread().enter(self._etcd.lease(ttl=ttl)) as held:
            yield Lease(held, self._thread())

    @contextmanager
    def lock(self, name: Data, *, ttl: int = DEFAULT_TTL_S) -> Iterator[Lock]:
        """Acquires a `Lock`, and holds it until the ``with`` block ends. It is not reentrant.

        If this process dies, it is released after `ttl` seconds. The end of the block raises `RevisionError` (code
        ``session_expired``) if the lock was lost. `is_held` can take a third of `ttl` to show that someone else has
        revoked the lease or deleted the key, so fence your writes with `Lock.condition` or `Lock.token`.
        """
        with self._thread().enter(self._etcd.lock(name, ttl=ttl)) as held:
            yield Lock(held, self._thread())

    @contextmanager
    def try_lock(self, name: Data, *, ttl: int = DEFAULT_TTL_S, timeout: float = 0) -> Iterator[Lock]:
        """Like `lock`, but raises `RevisionError` (code ``locked``) if another still holds it after `timeout` seconds."""
        with self._thread().enter(self._etcd.try_lock(name, ttl=ttl, timeout=timeout)) as held:
            yield Lock(held, self._thread())

    @contextmanager
    def lead(self, name: Data, value: Data, *, ttl: int = DEFAULT_TTL_S) -> Iterator[Leader]:
        """Campaigns in an election until it wins, and remains the `Leader` until the ``with`` block ends."""
        with self._thread().enter(self._etcd.lead(name, value, ttl=ttl)) as held:
            yield Leader(held, self._thread())

    @contextmanager
    def worker(self, name: Data, config: SnowflakeConfig | None = None, *, ttl: int = DEFAULT_TTL_S) -> Iterator[IdWorker]:
        """Claims the lowest free worker number under `name`, and generates IDs with it until the ``with`` block ends."""
        with self._thread().enter(self._etcd.worker(name, config, ttl=ttl)) as held:
            yield IdWorker(held, self._thread())

    def watch(
        self, key: Data, *, prefix: bool = False, prev_kv: bool = False, start_revision: int | None = None
    ) -> Watch[Changed]:
        """Watches a key or a `prefix`: its state and then each revision's changes, or those from `start_revision` on."""
        return Watch(self._etcd.watch(key, prefix=prefix, prev_kv=prev_kv, start_revision=start_revision), self._thread())

    def observe(self, name: Data) -> Watch[KeyValue | None]:
        """Follows an election. Yields the leader's key and value, or `None` without a leader, and again after each change."""
        return Watch(self._etcd.observe(name), self._thread())

    def _thread(self) -> LoopThread:
        pid = os.getpid()
        if pid not in self._threads:
            # A slow listener must not hold up the keep-alives.
            observers = self._etcd._drivers.observers
            observers.threads = observers.threads or {}
        # Racing callers may each start a thread. The spare one ends, and must leave the client open.
        return self._threads.get(pid) or self._threads.setdefault(pid, LoopThread(self._etcd._drivers.close_current))
