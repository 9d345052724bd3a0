"""The stream of a watch or an observer."""

from __future__ import annotations

from collections.abc import AsyncGenerator, Callable, Coroutine
from typing import Any, TypeVar

from .._records.revision import Changed, Leader
from .driver import Running

_Item = TypeVar("_Item")


class Watch(AsyncGenerator[_Item, None]):
    """The items of `Etcd.watch` or `Etcd.observe`. It starts with its first read, and ends with ``aclose`` or its last use."""

    def __init__(self, start: Callable[[], Running[Any]]) -> None:
        self._start = start
        # The generator must not refer to this object, or it would end only at a garbage collection.
        self._started: list[Running[Any]] = []
        self._items = _follow(start, self._started)

    @property
    def is_live(self) -> bool:
        """Whether it is established on a member that has a quorum. This is false within five seconds of a fault."""
        return any(running.is_live for running in self._started)

    def __anext__(self) -> Coroutine[Any, Any, _Item]:
        return self._items.__anext__()

    def asend(self, value: None, /) -> Coroutine[Any, Any, _Item]:
        """Returns the next item."""
        return self._items.asend(value)

    def athrow(self, *error: Any) -> Coroutine[Any, Any, _Item]:
        """Ends the watch with an exception."""
        return self._items.athrow(*error)

    def aclose(self) -> Coroutine[Any, Any, None]:
        """Ends the watch."""
        return self._items.aclose()


async def next_item(running: Running[Any]) -> Any:
    event = await running.wait((Changed, Leader))
    return event.kv if isinstance(event, Leader) else event


async def _follow(start: Callable[[], Running[Any]], started: list[Running[Any]]) -> AsyncGenerator[Any, None]:
    started.append(running := start())
    try:
        while True:
            yield await next_item(running)
    finally:
        running.cancel()
