"""The reads and writes of an optimistic transaction (STM)."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

from .._errors import RevisionError
from .._quorate import Stm, prefix_end
from .._records.revision import ASKED, Answered, Committed, Conflict, Data
from .driver import Running

_Result = TypeVar("_Result")


class Transaction:
    """One attempt of a transaction, which `Etcd.stm` passes to its function. Reads see the transaction's own writes."""

    def __init__(self, running: Running[Stm]) -> None:
        self._running = running
        self._reading = asyncio.Lock()
        self._has_conflict = False

    async def get(self, key: Data) -> bytes | None:
        """Returns the value of a key, or `None` if it does not exist."""
        value: bytes | None = await self._read(lambda stm: stm.read(key), ASKED)
        return value

    async def get_prefix(self, prefix: Data) -> dict[bytes, bytes]:
        """Returns the keys that start with `prefix`, in order, with their values."""
        values: dict[bytes, bytes] = await self._read(lambda stm: stm.read_range(prefix, prefix_end(prefix)), None)
        return values

    def put(self, key: Data, value: Data, *, lease: int = 0) -> None:
        """Writes a key when the transaction commits. `lease` is a lease ID, or 0 for none."""
        self._update(lambda stm: stm.write(key, value, lease=lease))

    def delete(self, key: Data, *, prefix: bool = False) -> None:
        """Deletes a key, or with `prefix` all keys that start with it, when the transaction commits."""
        self._update(lambda stm: stm.delete_range(key, prefix_end(key) if prefix else b""))

    @contextmanager
    def _ignoring_conflict(self) -> Iterator[None]:
        try:
            yield
        except Exception:
            if not self._has_conflict:
                raise

    async def _commit(self) -> bool:
        """Returns false after a conflict."""
        self._update(Stm.commit)
        self._has_conflict = isinstance(await self._running.acquire((Committed, Conflict)), Conflict)
        return not self._has_conflict

    def _update(self, change: Callable[[Stm], _Result]) -> _Result:
        if self._has_conflict:
            raise RevisionError("this attempt of the transaction has ended in a conflict", "compacted")
        return self._running.update(change)

    async def _read(self, read: Callable[[Stm], Any], pending: object) -> Any:
        async with self._reading:
            while (result := self._update(read)) is pending:
                self._has_conflict = isinstance(await self._running.wait((Answered, Conflict)), Conflict)
            return result


async def run_transaction(running: Running[Stm], apply: Callable[[Transaction], Awaitable[_Result]]) -> _Result:
    """Runs `apply` and commits, until there is no conflict."""
    while True:
        transaction = Transaction(running)
        with transaction._ignoring_conflict():
            result = await apply(transaction)
            if await transaction._commit():
                return result
