"""The queue between a driver and the readers of a subscription or a monitor."""

from __future__ import annotations

import os
from collections import deque
from collections.abc import Iterable
from typing import TYPE_CHECKING, Generic, TypeAlias, TypeVar

from .._commands.base import String
from .._errors import ClientError
from .._records.client import Message
from .constants import MAX_UNREAD_BYTES, MESSAGE_OVERHEAD

if TYPE_CHECKING:
    from typing import type_check_only

    from .base import Driver, Waiter

    @type_check_only
    class TypedMessage(Message, Generic[String]):
        """A `Message` as type checkers see it, once they know its client."""

        channel: String
        pattern: String | None
        payload: String


Item = TypeVar("Item")
Name: TypeAlias = str | bytes
Channel: TypeAlias = tuple[bytes, bool, bool]
"""A name, whether it is a pattern, and whether it is sharded."""

_MAX_UNREAD_ERRORS = 16
_GAP = "the reader was 128 MiB behind, and the oldest messages were dropped; read on to get the others"


def channel_list(channels: Iterable[Name], patterns: Iterable[Name], sharded: Iterable[Name]) -> list[Channel]:
    """Returns the distinct channels that the arguments of ``subscribe`` name."""
    found: list[Channel] = []
    for names, is_pattern, is_sharded in (channels, False, False), (patterns, True, False), (sharded, False, True):
        for name in [names] if isinstance(names, str | bytes) else names:
            if not isinstance(name, str | bytes):
                raise TypeError(f"a channel name must be str or bytes, not {type(name).__name__}")
            found.append((_encode(name, "utf-8"), is_pattern, is_sharded))
    return list(dict.fromkeys(found))


def channel_of(message: Message, encoding: str | None) -> Channel:
    """Returns the subscribed channel that delivered a message, which was decoded with `encoding`."""
    name = message.channel if message.pattern is None else message.pattern
    return _encode(name, encoding or "utf-8"), message.pattern is not None, message.sharded


def ended_error() -> ClientError:
    return ClientError("the subscription has ended", "closed")


def _encode(name: Name, encoding: str) -> bytes:
    return name.encode(encoding, "surrogateescape") if isinstance(name, str) else name


class MessageQueue(Generic[Item]):
    """The base of both ``Messages`` classes. One driver adds items, and any number of readers take them, without a lock."""

    def __init__(self, limit: int | None, channels: Iterable[Channel] = ()) -> None:
        if limit is not None and not limit >= 1:
            raise ClientError(f"limit must be at least 1, not {limit!r}", "invalid_argument")
        self.missed = 0
        """The number of items that were dropped because they were not read in time."""
        self.interruptions = 0
        """The number of possible gaps: messages that are published while the connection is down are lost."""
        self._limit = 1 if limit is None else limit
        self._max_bytes = MAX_UNREAD_BYTES if limit is None else 0
        self._channels = dict.fromkeys(channels)
        self._driver: Driver | None = None
        self._process = os.getpid()
        # Each item, with the bytes that were added before it.
        self._items: deque[tuple[Item, int]] = deque()
        self._added_bytes = 0
        self._added = 0
        # Each error, with the number of items that came before it.
        self._errors: deque[tuple[int, Exception]] = deque(maxlen=_MAX_UNREAD_ERRORS)
        self._current_errors: set[str] = set()
        self._readers: set[Waiter] = set()
        self._is_ended = False
        self._is_monitor = False

    def _take(self) -> Item | None:
        """Returns the next item, or `None` if there is none yet. Raises a queued error once the items before it are read."""
        self._check_process()
        try:
            if not self._errors or self._errors[0][0] > self._added - len(self._items):
                return self._items.popleft()[0] if self._items else None
            _, error = self._errors.popleft()
        except IndexError:
            # Another thread took it first.
            return None
        raise error

    def _check_process(self) -> None:
        if self._process != os.getpid():
            raise ClientError("the subscription was opened before a fork and belongs to the parent process", "closed")

    def _check_changeable(self) -> None:
        self._check_process()
        if self._is_monitor:
            raise ClientError("a monitor has no channels", "invalid_argument")
        if self._is_ended:
            raise ended_error()

    def _missing(self, channels: Iterable[Channel]) -> list[Channel]:
        return [channel for channel in channels if channel not in self._channels]

    def _is_empty(self) -> bool:
        return not self._items and not self._errors

    def _add(self, item: Item, size: int) -> int:
        """Returns the number of old items that were dropped to make room."""
        items, missed = self._items, self.missed
        try:
            while len(items) >= self._limit and self._added_bytes - items[0][1] >= self._max_bytes:
                items.popleft()
                self.missed += 1
        except IndexError:
            pass
        if self.missed > missed and self._max_bytes and not (self._errors and self._errors[0][0] < 0):
            self._errors.appendleft((-1, ClientError(_GAP, "full")))
        items.append((item, self._added_bytes))
        self._added += 1
        self._added_bytes += size + MESSAGE_OVERHEAD
        if self._readers:
            self._wake_readers()
        return self.missed - missed

    def _set_errors(self, errors: Iterable[Exception]) -> None:
        """Takes the current reasons why channels cannot resume, and queues the new ones."""
        current = {str(error): error for error in errors}
        self._errors.extend((self._added, error) for text, error in current.items() if text not in self._current_errors)
        self._current_errors = set(current)
        self._wake_readers()

    def _end(self, error: Exception | None = None) -> None:
        if error is not None:
            self._errors.append((self._added, error))
        self._is_ended = True
        self._wake_readers()

    def _wake_readers(self) -> None:
        for reader in self._readers.copy():
            if not reader.done():
                reader.set_result(None)
