"""The methods that both ``Redis`` classes share, because they wait for nothing themselves."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Callable, Iterable
from types import EllipsisType
from typing import Any, Generic, TypeVar, overload

from .base import Driver, Operation
from .constants import LOCK_RETRY_MS
from .observable import Observable

Replies = TypeVar("Replies")
Batch = TypeVar("Batch")
Script = TypeVar("Script")
Lock = TypeVar("Lock")


class SharedMethods(Observable, Generic[Replies, Batch, Script, Lock]):
    """A base of both ``Redis`` classes. `Replies` is a list, or a coroutine that gives one."""

    _plain_batch: Callable[..., Batch]
    _batch: Callable[..., Any]
    _script: Callable[..., Script]
    _lock: Callable[..., Lock]

    @overload
    def pipeline(self, commands: Iterable[Iterable[str | bytes | float]], *, transaction: bool = False) -> Replies: ...
    @overload
    def pipeline(self, *, transaction: bool = False) -> Batch: ...
    def pipeline(
        self, commands: Iterable[Iterable[str | bytes | float]] | EllipsisType = ..., *, transaction: bool = False
    ) -> Any:
        """Sends commands in one write, and returns their replies and error replies in order.

        If one gets no reply, the remaining ones are cancelled and its `ClientError` is raised. Without `commands`, returns a
        `Batch` that collects them. Unlike redis-py's pipeline, it is a `transaction` only on request.
        """
        if transaction:
            return self.transaction() if commands is ... else self.transaction(commands)
        if commands is ...:
            return self._plain_batch(self.pipeline)
        return self._execute_all(Driver.submit_pipeline, commands)

    @overload
    def transaction(self, commands: Iterable[Iterable[str | bytes | float]]) -> Replies: ...
    @overload
    def transaction(self) -> Batch: ...
    def transaction(self, commands: Iterable[Iterable[str | bytes | float]] | EllipsisType = ...) -> Any:
        """Runs commands between ``MULTI`` and ``EXEC``, which it adds, and returns their replies and error replies.

        Without `commands`, returns a `Batch` that collects them.
        """
        if commands is ...:
            return self._batch(self.transaction)
        return self._execute_all(Driver.submit_transaction, commands)

    def register_script(self, script: str | bytes) -> Script:
        """Returns an object that runs a Lua script, also after ``SCRIPT FLUSH``, a restart or a failover."""
        return self._script(self, script)

    def lock(
        self,
        name: str | bytes,
        timeout: float | None = None,
        sleep: float = LOCK_RETRY_MS / 1000,
        blocking: bool = True,
        blocking_timeout: float | None = None,
        *,
        thread_local: bool = True,
    ) -> Lock:
        """Returns a lock in the key `name`, which expires `timeout` seconds after it is taken. Without that, it never does.

        If `blocking`, taking it tries every `sleep` seconds, for up to `blocking_timeout`. With `thread_local`, only the
        thread that took it can release it. **A failover can give it two holders**: see `RedisLock`.
        """
        return self._lock(self, name, timeout, sleep, blocking, blocking_timeout, thread_local)

    @abstractmethod
    def _execute_all(self, operation: Operation, commands: Iterable[Iterable[str | bytes | float]]) -> Any:
        """Runs an operation on a list of commands."""
