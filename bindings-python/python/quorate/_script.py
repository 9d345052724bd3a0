"""Script objects, from ``register_script``."""

from __future__ import annotations

from collections.abc import Coroutine, Iterable
from typing import TYPE_CHECKING, Any, Self, TypeAlias, TypeVar, overload

from ._commands.base import Queue, Sender
from ._commands.watching import Watching
from ._drivers.base import Driver
from ._drivers.observable import Observable
from ._drivers.provider import is_async
from ._quorate import script_hash

if TYPE_CHECKING:
    from . import aio, blocking

Keys: TypeAlias = Iterable[str | bytes] | None
Arguments: TypeAlias = Iterable[str | bytes | float] | None
AnyBatch = TypeVar("AnyBatch", bound=Queue)


class _Script:
    def __init__(self, redis: aio.Redis | blocking.Redis, source: str | bytes, command: str = "EVAL") -> None:
        if not isinstance(source, str | bytes):
            raise TypeError(f"a script must be str or bytes, not {type(source).__name__}")
        self._redis = redis
        self._source = source
        self._command = command
        self._sha = script_hash(source)

    @property
    def sha(self) -> str:
        """The SHA-1 hash by which servers know the script."""
        return self._sha

    @property
    def read_only(self) -> Self:
        """The same script as ``EVAL_RO`` (Redis 7 and later): it cannot write, may go to a replica, and is retried."""
        return type(self)(self._redis, self._source, "EVAL_RO")

    def __repr__(self) -> str:
        return f"<Script {self._command} {self._sha}>"

    def _run(self, keys: Keys, args: Arguments, client: object) -> Any:
        listed = _listed("keys", keys)
        argv = (self._command, self._source, len(listed), *listed, *_listed("args", args))
        target = self._redis if client is None else client._target if isinstance(client, Watching) else client
        if isinstance(target, Queue):
            return target.call(*argv)
        if not isinstance(target, Sender) or is_async(target.call) != is_async(self._redis.call):
            raise TypeError(f"client must be a Redis, a Session or a Batch of the script's driver, not {type(target).__name__}")
        if isinstance(target, Observable):
            return target._execute(Driver.submit_script, (self._sha, argv))
        return target.call(*argv)


class AsyncScript(_Script):
    """A Lua script, from `Redis.register_script`. Await ``script(keys=[...], args=[...])`` for its reply.

    ``script.sha`` is its hash, and ``script.read_only`` the same script as ``EVAL_RO``, which may go to a replica.

    It sends the hash, and the source only to a server that lacks it. With `client`, it runs there instead. A `Session` or
    a `Batch` always gets the source; for a batch the call returns that batch, and is not awaited.
    """

    @overload
    def __call__(self, keys: Keys = None, args: Arguments = None, client: Sender | None = None) -> Coroutine[Any, Any, Any]: ...
    @overload
    def __call__(self, keys: Keys = None, args: Arguments = None, *, client: AnyBatch) -> AnyBatch: ...
    def __call__(self, keys: Keys = None, args: Arguments = None, client: object = None) -> Any:
        return self._run(keys, args, client)


class BlockingScript(_Script):
    """A Lua script, from `Redis.register_script`. ``script(keys=[...], args=[...])`` returns its reply.

    ``script.sha`` is its hash, and ``script.read_only`` the same script as ``EVAL_RO``, which may go to a replica.

    It sends the hash, and the source only to a server that lacks it. With `client`, it runs there instead. A `Session` or
    a `Batch` always gets the source; for a batch the call returns that batch.
    """

    def __call__(self, keys: Keys = None, args: Arguments = None, client: Sender | Queue | None = None) -> Any:
        return self._run(keys, args, client)


def _listed(name: str, items: Arguments) -> list[str | bytes | float]:
    if isinstance(items, str | bytes | bytearray | memoryview):
        raise TypeError(f"{name} must be a list, not {type(items).__name__}")
    return [] if items is None else list(items)
