"""The objects that represent a lease, a lock, a leadership and a worker number while they are held."""

from __future__ import annotations

import asyncio
import json
import time
from dataclasses import replace
from typing import Any

from .._errors import IdNotDue, RevisionError
from .._quorate import Election, Mutex, Session, Worker, to_json
from .._records.revision import Compare, Data, Proclaimed, TxnRequest
from .driver import Running
from .links import now_ms


class Lease:
    """A lease that is kept alive, from `Etcd.lease`."""

    def __init__(self, id: int, running: Running[Session]) -> None:
        self._running = running
        self.id = id
        """The lease ID, for the `lease` argument of `Etcd.put`."""

    @property
    def is_held(self) -> bool:
        """Whether the lease is alive. This is false from the moment that it may have expired."""
        return self._running.is_held

    async def lost(self) -> RevisionError:
        """Waits until the lease is lost or revoked, and returns the reason."""
        return await self._running.lost()


class Lock:
    """A held lock, from `Etcd.lock`.

    A holder can be paused between checking `is_held` and acting. So a write to etcd needs `condition`, and any other
    resource must check `token`, as `quorate.revision.client.Fence` does.
    """

    def __init__(self, mutex: Mutex, token: int, running: Running[Mutex] | None = None) -> None:
        self._mutex, self._running = mutex, running
        self.token = token
        """The fencing token, which is greater than that of every earlier holder."""

    @property
    def is_held(self) -> bool:
        """Whether the lock is still held. This is false from the moment that its lease may have expired."""
        return self._running.is_held if self._running else self._mutex.is_held

    @property
    def key(self) -> bytes:
        """The etcd key that represents this holder, relative to the client's namespace."""
        return self._mutex.key

    @property
    def condition(self) -> Compare:
        """The comparison that this lock is still held, for `Etcd.txn` of the same namespace."""
        return self._mutex.guard()

    @property
    def guard(self) -> dict[str, Any]:
        """`condition` as JSON, for ``compare`` in an `Etcd.call` to ``/v3/kv/txn``."""
        key = (self._running.namespace if self._running else b"") + self.key
        _, body = to_json(TxnRequest([replace(self.condition, key=key)], []))
        return dict(json.loads(body)["compare"][0])

    async def lost(self) -> RevisionError:
        """Waits until the lock is lost or released, and returns the reason."""
        if self._running is None:
            raise TypeError("only a lock from Etcd.lock can wait for its loss")
        return await self._running.lost()


class Leader:
    """The leadership of an election, from `Etcd.lead`. Like a `Lock`, it needs fencing."""

    def __init__(self, election: Election, token: int, driver: Running[Election]) -> None:
        self._election, self._running = election, driver
        self._proclaiming = asyncio.Lock()
        self.token = token
        """The fencing token, which is greater than that of every earlier leader."""

    @property
    def is_leader(self) -> bool:
        """Whether this candidate is still the leader. This is false from the moment that its lease may have expired."""
        return self._running.is_held

    @property
    def condition(self) -> Compare:
        """The comparison that this candidate is still the leader, for `Etcd.txn` of the same namespace."""
        return self._election.guard()

    async def proclaim(self, value: Data) -> None:
        """Replaces the leader's published value, without a new election."""
        async with self._proclaiming:
            self._running.update(lambda election: election.proclaim(value))
            await self._running.wait(Proclaimed)

    async def lost(self) -> RevisionError:
        """Waits until the leadership is lost or given up, and returns the reason."""
        return await self._running.lost()


class IdWorker:
    """A generator of Snowflake IDs whose worker number is leased from etcd, from `Etcd.worker`."""

    def __init__(self, number: int, running: Running[Worker]) -> None:
        self._running = running
        self.number = number
        """The worker number."""

    @property
    def is_held(self) -> bool:
        """Whether the worker number is still held. This is false from the moment that its lease may have expired."""
        return self._running.is_held

    async def next_id(self) -> int:
        """Returns the next ID, and waits first if its timestamp is not due. Raises `RevisionError` if the number is lost."""
        while True:
            try:
                return self._running.update(lambda worker: worker.next_id(unix_ms(), now=now_ms()))
            except IdNotDue as early:
                await asyncio.sleep(early.wait_ms / 1000)

    async def lost(self) -> RevisionError:
        """Waits until the worker number is lost or released, and returns the reason."""
        return await self._running.lost()


def unix_ms() -> int:
    return time.time_ns() // 1_000_000
