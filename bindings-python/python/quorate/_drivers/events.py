"""The receivers of a client's events: the logger ``quorate``, and listeners."""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Generic, Protocol, TypeAlias, TypeVar

from .._errors import ClientError
from .._records.client import Event, EventLevel
from .provider import is_async

Listener: TypeAlias = Callable[[Event], object]

_LEVELS: dict[EventLevel, int] = {"debug": logging.DEBUG, "info": logging.INFO, "warning": logging.WARNING}
_OFF = logging.CRITICAL

_logger = logging.getLogger("quorate")
# Without a handler, `logging` prints warnings to standard error.
_logger.addHandler(logging.NullHandler())


class Logged(Protocol):
    """An event of any client."""

    @property
    def level(self) -> EventLevel: ...

    @property
    def message(self) -> str: ...


AnyEvent = TypeVar("AnyEvent", bound=Logged)


class Listeners(Generic[AnyEvent]):
    """A client's listeners. Any thread may change them."""

    def __init__(self) -> None:
        self._levels: dict[Callable[[AnyEvent], object], int] = {}

    def add(self, listener: Callable[[AnyEvent], object], level: EventLevel) -> None:
        if not callable(listener) or is_async(listener):
            raise TypeError(f"a listener must be a function that is not async, not {listener!r}")
        if level not in _LEVELS:
            raise ClientError(f'expected "debug", "info" or "warning", found {level!r}', "invalid_argument")
        self._levels[listener] = _LEVELS[level]

    def remove(self, listener: Callable[[AnyEvent], object]) -> None:
        if self._levels.pop(listener, None) is None:
            raise ClientError(f"{listener!r} is not a listener of this client", "invalid_argument")

    def lowest_level(self) -> EventLevel | None:
        """Returns the lowest level that a listener or a log handler takes."""
        lowest = _lowest_log_level()
        if self._levels:
            lowest = min([lowest, *self._levels.copy().values()])
        if lowest > logging.INFO:
            return None if lowest > logging.WARNING else "warning"
        return "info" if lowest > logging.DEBUG else "debug"

    def receivers(self, event: AnyEvent) -> list[Callable[[AnyEvent], object]]:
        """Returns the functions to call with an event. They run the user's code, so a driver must not call them itself."""
        level = _LEVELS[event.level]
        listeners = [listener for listener, lowest in self._levels.copy().items() if lowest <= level]
        return [_log, *listeners] if _lowest_log_level() <= level else listeners


def _log(event: Logged) -> None:
    _logger.log(_LEVELS[event.level], event.message, extra={"event": event})


def _lowest_log_level() -> int:
    lowest = _OFF
    logger: logging.Logger | None = _logger
    while logger:
        for handler in logger.handlers:
            if handler.level < lowest and type(handler) is not logging.NullHandler:
                lowest = handler.level
        logger = logger.parent if logger.propagate else None
    if lowest == _OFF or _logger.disabled:
        return _OFF
    return max(lowest, _logger.getEffectiveLevel(), _logger.manager.disable + 1)
