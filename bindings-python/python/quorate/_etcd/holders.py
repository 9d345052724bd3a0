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


class Lease:
    """A lease that is kept alive, from `Etcd.lease`."""

    def __init__(self, id: int, running: Running[Session]) -> None:
        self._id, self._running = id, running

    @property
    def id(self) -> int:
        """The lease ID, for the `lease` argument of `Etcd.put`."""
        self._running.check_process()
        return self._id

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
        self._mutex, self._token, self._running = mutex, token, running

    @property
    def token(self) -> int:
        """The fencing token, which is greater than that of every earlier holder."""
        self._check_process()
        return self._token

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
        self._check_process()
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

    def _check_process(self) -> None:
        if self._running:
            self._running.check_process()


class Leader:
    """The leadership of an election, from `Etcd.lead`. Like a `Lock`, it needs fencing."""

    def __init__(self, election: Election, token: int, driver: Running[Election]) -> None:
        self._election, self._running = election, driver
        self._proclaiming = asyncio.Lock()
        self._token = token

    @property
    def token(self) -> int:
        """The fencing token, which is greater than that of every earlier leader."""
        self._running.check_process()
        return self._token

    @property
    def is_leader(self) -> bool:
        """Whether this candidate is still the leader. This is false from the moment that its lease may have expired."""
        return self._running.is_held

    @property
    def condition(self) -> Compare:
        """The comparison that this candidate is still the leader, for `Etcd.txn` of the same namespace."""
        self._running.check_process()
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
    """A generator of Snowflake IDs, from `Etcd.worker`. It leases its worker number, and claims one again if it loses that."""

    def __init__(self, running: Running[Worker]) -> None:
        self._running = running

    @property
    def number(self) -> int | None:
        """The worker number, or `None` while it has none."""
        try:
            return self._running.recipe().number if self.is_held else None
        except RevisionError:
            return None

    @property
    def is_held(self) -> bool:
        """Whether it has a number. This is false from the moment that its lease may have expired."""
        return self._running.is_held

    async def next_id(self) -> int:
        """Returns the next ID. It waits first if its timestamp is not due, or for etcd to confirm its number.

        Raises `RevisionError` (code ``unreachable``) while that has taken longer than the client's timeout.
        """
        while True:
            try:
                return self._running.generate_id(unix_ms())
            except IdNotDue as early:
                await asyncio.sleep(early.wait_ms / 1000)

    async def lost(self) -> RevisionError:
        """Waits until the worker is released or can get no number again, and returns the reason."""
        return await self._running.lost()


def unix_ms() -> int:
    return time.time_ns() // 1_000_000
