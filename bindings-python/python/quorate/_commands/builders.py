"""Builders of pipelines and transactions."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any, Generic, Self, TypeVar, cast

from .._errors import ReplyError
from .arguments import Argument, Arguments, one_or_many
from .base import Command, Conversion
from .generated.queued import QueuedCommands

Results = TypeVar("Results", bound=list[Any] | None)
"""A session's transaction gives `None` if a watched key has changed."""


class _Queue(QueuedCommands):
    def mget(self, keys: Arguments, *args: Argument) -> Self:
        """Returns the values of keys, in their order. Without keys, a ``PING`` keeps the place of the empty result."""
        listed = [*one_or_many(keys), *args]
        return super().mget(listed) if listed else self._queue(lambda _: [], "PING")

    def wait(self, num_replicas: int, timeout: int) -> Self:
        """Waits up to `timeout` milliseconds for replicas to have the pipeline's earlier writes, and gives their number."""
        return self.call("WAIT", num_replicas, timeout)

    def waitaof(self, num_local: int, num_replicas: int, timeout: int) -> Self:
        """Waits like `wait` until those writes are on disk, and gives the number of primaries and of replicas."""
        return self.call("WAITAOF", num_local, num_replicas, timeout)


class AsyncBatch(_Queue, Generic[Results]):
    """Collects the commands of a pipeline or a transaction. Each command method returns the batch, and is not awaited."""

    def __init__(self, run: Callable[[list[Command]], Awaitable[Results]]) -> None:
        super().__init__()
        self._run = run

    async def execute(self, raise_on_error: bool = True) -> Results:
        """Sends the commands, empties the batch, and returns their results in order.

        Raises the first `ReplyError`, although the other commands have run. With ``raise_on_error=False``, errors are results.
        """
        commands, conversions = self._take()
        return _results(await self._run(commands), conversions, raise_on_error)

    async def reset(self) -> None:
        """Empties the batch without sending it."""
        self._take()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self._take()


class BlockingBatch(_Queue, Generic[Results]):
    """Collects the commands of a pipeline or a transaction. Each command method returns the batch."""

    def __init__(self, run: Callable[[list[Command]], Results]) -> None:
        super().__init__()
        self._run = run

    def execute(self, raise_on_error: bool = True) -> Results:
        """Sends the commands, empties the batch, and returns their results in order.

        Raises the first `ReplyError`, although the other commands have run. With ``raise_on_error=False``, errors are results.
        """
        commands, conversions = self._take()
        return _results(self._run(commands), conversions, raise_on_error)

    def reset(self) -> None:
        """Empties the batch without sending it."""
        self._take()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._take()


def checked(replies: list[Any], raise_on_error: bool) -> list[Any]:
    """Returns unconverted replies, or raises the first error among them."""
    return _results(replies, [None] * len(replies), True) if raise_on_error else replies


def _results(replies: Results, conversions: list[Conversion], raise_on_error: bool) -> Results:
    if replies is None:
        return replies
    results: list[Any] = []
    for reply, convert in zip(replies, conversions, strict=True):
        is_error = isinstance(reply, ReplyError)
        if is_error and raise_on_error:
            reply.add_note(f"in command {len(results) + 1} of {len(conversions)}")
            raise reply
        results.append(reply if is_error or convert is None else convert(reply))
    return cast(Results, results)
