"""The stream of a watch or an observer."""

from __future__ import annotations

import weakref
from collections.abc import Callable, Coroutine
from functools import partial
from typing import Any, TypeVar

from .._records.revision import Changed, Leader
from .._resumable import Resumable
from .driver import Running

_Item = TypeVar("_Item")


class Watch(Resumable[_Item]):
    """The items of `Etcd.watch` or `Etcd.observe`. It starts with its first read, and ends with ``aclose`` or its last use.

    A cancelled read loses no item, and the watch goes on.
    """

    def __init__(self, start: Callable[[], Running[Any]]) -> None:
        self._start = start
        # The read must not refer to this object, or that would end only at a garbage collection.
        self._started: list[Running[Any]] = []
        super().__init__(partial(_read, start, self._started))
        weakref.finalize(self, _cancel_soon, self._started).atexit = False

    @property
    def is_live(self) -> bool:
        """Whether it is known to be current. This is false within five seconds of a fault."""
        return any(running.is_live for running in self._started)

    def _end(self) -> None:
        super()._end()
        while self._started:
            self._started.pop().cancel()


async def next_item(running: Running[Any]) -> Any:
    event = await running.wait((Changed, Leader))
    return event.kv if isinstance(event, Leader) else event


def _read(start: Callable[[], Running[Any]], started: list[Running[Any]]) -> Coroutine[Any, Any, Any]:
    if not started:
        started.append(start())
    return next_item(started[0])


def _cancel_soon(started: list[Running[Any]]) -> None:
    for running in started:
        running.cancel_soon()
