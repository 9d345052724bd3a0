"""The methods that both ``Redis`` classes share, because they wait for nothing themselves."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Callable, Iterable
from functools import partial
from types import EllipsisType
from typing import Any, Generic, TypeAlias, TypeVar, overload

from .._commands.arguments import Argument
from .._commands.watching import Watching
from .base import Driver, Operation
from .constants import LOCK_RETRY_MS
from .observable import Observable

Commands: TypeAlias = Iterable[Iterable[str | bytes | float]]
Replies = TypeVar("Replies")
Batch = TypeVar("Batch")
Script = TypeVar("Script")
Lock = TypeVar("Lock")


class SharedMethods(Observable, Generic[Replies, Batch, Script, Lock]):
    """A base of both ``Redis`` classes. `Replies` is a list, or a coroutine that gives one."""

    _batch: Callable[..., Any]
    _script: Callable[..., Script]
    _lock: Callable[..., Lock]
    _watch: Callable[..., Any]

    @overload
    def pipeline(self, commands: Commands, *, transaction: bool | None = None, raise_on_error: bool = True) -> Replies: ...
    @overload
    def pipeline(self, commands: bool = True, /, *, transaction: bool | None = None) -> Batch: ...
    def pipeline(
        self, commands: Commands | bool = True, *, transaction: bool | None = None, raise_on_error: bool = True
    ) -> Any:
        """Sends commands in one write, and returns their replies in order. Without `commands`, returns a `Batch` for them.

        As in redis-py, they are a `transaction`, except with ``pipeline(False)``, ``transaction=False``, or a ``WAIT`` among
        `commands`. The first error reply is raised, although the other commands have run; with ``raise_on_error=False``,
        errors are results. If a command gets no reply, the remaining ones are cancelled and its `ClientError` is raised.
        """
        if not isinstance(commands, bool):
            commands = [list(argv) for argv in commands]
        if transaction is None:
            transaction = commands if isinstance(commands, bool) else not any(map(_is_wait, commands))
        operation = Driver.submit_transaction if transaction else Driver.submit_pipeline
        if isinstance(commands, bool):
            return self._batch(partial(self._execute_all, operation))
        return self._execute_all(operation, commands, raise_on_error)

    @overload
    def transaction(self, commands: Commands, *, raise_on_error: bool = True) -> Replies: ...
    @overload
    def transaction(self) -> Batch: ...
    @overload
    def transaction(
        self,
        commands: Callable[[Watching], Any],
        *keys: Argument,
        value_from_callable: bool = False,
        watch_delay: float | None = None,
    ) -> Any: ...
    def transaction(
        self,
        commands: Commands | Callable[[Watching], Any] | EllipsisType = ...,
        *keys: Argument,
        value_from_callable: bool = False,
        watch_delay: float | None = None,
        raise_on_error: bool = True,
    ) -> Any:
        """Runs commands between ``MULTI`` and ``EXEC``, which it adds, and returns their replies as `pipeline` does.

        Without `commands`, returns a `Batch` that collects them.

        With a function, it watches `keys` and calls the function with a `Watching`. The function reads, calls ``multi()``
        and queues its writes. It is called again, after `watch_delay` seconds, if a key has changed or a failover has come
        before the transaction. The result is the queued commands', or with `value_from_callable` the function's own.
        """
        if callable(commands):
            return self._watch(commands, keys, value_from_callable, watch_delay)
        if keys or value_from_callable or watch_delay is not None:
            raise TypeError("keys, value_from_callable and watch_delay need a function as the first argument")
        if commands is ...:
            return self.pipeline(transaction=True)
        return self.pipeline(commands, transaction=True, raise_on_error=raise_on_error)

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
    def _execute_all(self, operation: Operation, commands: Commands, raise_on_error: bool = False) -> Any:
        """Runs an operation on a list of commands."""


def _is_wait(argv: Iterable[Argument]) -> bool:
    name = next(iter(argv), None)
    return (name.decode("latin-1") if isinstance(name, bytes) else str(name)).upper() in ("WAIT", "WAITAOF")
