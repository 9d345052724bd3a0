"""Runs a function under ``WATCH`` until its transaction succeeds: redis-py's ``transaction(function, *keys)``."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable, Sequence
from typing import TYPE_CHECKING, Any

from .._errors import ClientError
from .arguments import Argument, invalid

if TYPE_CHECKING:
    from .. import aio, blocking


class Watching:
    """The argument of a function that `Redis.transaction` runs. It has the command methods.

    They run at once until `multi` is called. After that they are queued for the transaction, and are not awaited.
    """

    def __init__(self, session: aio.Session | blocking.Session) -> None:
        self._target: Any = session
        self._batch: Any = session.transaction()

    def multi(self) -> None:
        """Queues the later commands."""
        if self._target is self._batch:
            raise invalid("multi() was called already")
        self._target = self._batch

    def __getattr__(self, name: str) -> Any:
        return getattr(self._target, name)


def _is_worth_retrying(error: ClientError) -> bool:
    return error.code == "session_lost" and not error.may_be_done


async def run_async(
    redis: aio.Redis, function: Callable[[Watching], Any], keys: Sequence[Argument], gives_value: bool, delay: float | None
) -> Any:
    import asyncio  # `quorate.blocking` does not need it.

    while True:
        try:
            async with redis.session() as session:
                if keys:
                    await session.watch(*keys)
                value = function(watching := Watching(session))
                value = await value if isinstance(value, Awaitable) else value
                if (results := await watching._batch.execute()) is not None:
                    return value if gives_value else results
        except ClientError as error:
            if not _is_worth_retrying(error):
                raise
        await asyncio.sleep(delay or 0)


def run_blocking(
    redis: blocking.Redis, function: Callable[[Watching], Any], keys: Sequence[Argument], gives_value: bool, delay: float | None
) -> Any:
    while True:
        try:
            with redis.session() as session:
                if keys:
                    session.watch(*keys)
                value = function(watching := Watching(session))
                if (results := watching._batch.execute()) is not None:
                    return value if gives_value else results
        except ClientError as error:
            if not _is_worth_retrying(error):
                raise
        time.sleep(delay or 0)
