"""The objects that `quorate.blocking.Etcd` hands out. Each wraps that of the asyncio client, and any thread may use it."""

from __future__ import annotations

import asyncio
import weakref
from collections import deque
from contextlib import suppress
from typing import Any, Generic, Self, TypeVar

from .._errors import RevisionError
from .._records.revision import Compare, Data
from . import holders, transaction, watch
from .driver import Running
from .loop_thread import LoopThread

_Held = TypeVar("_Held", holders.Lease, holders.Lock, holders.Leader, holders.IdWorker)
_Item = TypeVar("_Item")


class _Holder(Generic[_Held]):
    def __init__(self, held: _Held, thread: LoopThread) -> None:
        self._held: _Held = held
        self._thread = thread

    @property
    def is_held(self) -> bool:
        """Whether this is still held. It is false from the moment that its lease may have expired, and in a forked child."""
        return bool(self._held._running and self._held._running.is_held)

    def lost(self, timeout: float | None = None) -> RevisionError | None:
        """Waits until this is lost or released, and returns the reason; or `None` after `timeout` seconds."""

        async def wait() -> RevisionError | None:
            with suppress(TimeoutError):
                async with asyncio.timeout(timeout):
                    return await self._held.lost()
            return None

        try:
            return self._thread.run(wait)
        except RevisionError as closed:
            return closed


class Lease(_Holder[holders.Lease]):
    """A lease that is kept alive, from `Etcd.lease`."""

    @property
    def id(self) -> int:
        """The lease ID, for the `lease` argument of `Etcd.put`."""
        return self._held.id


class Lock(_Holder[holders.Lock]):
    """A held lock, from `Etcd.lock`. Like `quorate.aio.Lock`, it needs fencing by `condition` or `token`."""

    @property
    def token(self) -> int:
        """The fencing token, which is greater than that of every earlier holder."""
        return self._held.token

    @property
    def key(self) -> bytes:
        """The etcd key that represents this holder, relative to the client's namespace."""
        return self._held.key

    @property
    def condition(self) -> Compare:
        """The comparison that this lock is still held, for `Etcd.txn` of the same namespace."""
        return self._held.condition

    @property
    def guard(self) -> dict[str, Any]:
        """`condition` as JSON, for `Etcd.call`."""
        return self._held.guard


class Leader(_Holder[holders.Leader]):
    """The leadership of an election, from `Etcd.lead`. Like a `Lock`, it needs fencing."""

    @property
    def token(self) -> int:
        """The fencing token, which is greater than that of every earlier leader."""
        return self._held.token

    @property
    def is_leader(self) -> bool:
        """The same as `is_held`."""
        return self.is_held

    @property
    def condition(self) -> Compare:
        """The comparison that this candidate is still the leader, for `Etcd.txn` of the same namespace."""
        return self._held.condition

    def proclaim(self, value: Data) -> None:
        """Replaces the leader's published value, without a new election."""
        self._thread.run(lambda: self._held.proclaim(value))


class IdWorker(_Holder[holders.IdWorker]):
    """A generator of Snowflake IDs, from `Etcd.worker`. It leases its worker number, and claims one again if it loses that."""

    @property
    def number(self) -> int | None:
        """The worker number, or `None` while it has none."""
        return self._held.number

    def next_id(self) -> int:
        """Returns the next ID. It waits and fails as in `quorate.aio.IdWorker`, and in a forked child with ``closed``."""
        return self._thread.run(self._held.next_id)


class Transaction:
    """One attempt of a transaction, which `Etcd.stm` passes to its function. Reads see the transaction's own writes."""

    def __init__(self, attempt: transaction.Transaction, thread: LoopThread) -> None:
        self._attempt, self._thread = attempt, thread

    def get(self, key: Data) -> bytes | None:
        """Returns the value of a key, or `None` if it does not exist."""
        return self._thread.run(lambda: self._attempt.get(key))

    def get_prefix(self, prefix: Data) -> dict[bytes, bytes]:
        """Returns the keys that start with `prefix`, in order, with their values."""
        return self._thread.run(lambda: self._attempt.get_prefix(prefix))

    def put(self, key: Data, value: Data, *, lease: int = 0) -> None:
        """Writes a key when the transaction commits. `lease` is a lease ID, or 0 for none."""
        self._thread.call(lambda: self._attempt.put(key, value, lease=lease))

    def delete(self, key: Data, *, prefix: bool = False) -> None:
        """Deletes a key, or with `prefix` all keys that start with it, when the transaction commits."""
        self._thread.call(lambda: self._attempt.delete(key, prefix=prefix))


class Watch(Generic[_Item]):
    """The items of `Etcd.watch` or `Etcd.observe`. It ends with `close`, its ``with`` block or its last use."""

    def __init__(self, source: watch.Watch[_Item], thread: LoopThread) -> None:
        self._thread = thread
        # Items wait here, so that an interrupted read loses none.
        self._items: deque[_Item] = deque()
        started: list[Running[Any]] = []
        self._cancel = weakref.finalize(self, thread.post, lambda: started[0].cancel() if started else None)
        self._cancel.atexit = False
        thread.call(lambda: started.append(source._start()))
        self._running = started[0]

    @property
    def is_live(self) -> bool:
        """Whether it is known to be current. This is false within five seconds of a fault."""
        return self._cancel.alive and self._running.is_live

    def get(self, timeout: float | None = None) -> _Item:
        """Returns the next item. Raises `TimeoutError` after `timeout` seconds, and the watch goes on."""

        async def fetch() -> None:
            async with asyncio.timeout(timeout):
                self._items.append(await watch.next_item(self._running))

        while True:
            if not self._items:
                self._thread.run(fetch)
            try:
                # Python runs no signal handler between these lines, unlike after a call of `popleft`.
                item = self._items[0]
                del self._items[0]
                return item
            except IndexError:  # Another thread has taken it.
                pass

    def close(self) -> None:
        """Ends the watch, and with it a ``for`` loop on any thread."""
        self._cancel()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> _Item:
        try:
            return self.get()
        except RevisionError:
            if self._cancel.alive:
                raise
            raise StopIteration from None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
