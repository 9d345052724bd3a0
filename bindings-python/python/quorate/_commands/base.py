"""The base classes of the generated methods."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any, Self, TypeAlias

from .._errors import ReplyError
from .arguments import Argument, invalid

# The type of a client's data: `str`, or `bytes` without an encoding. Before Python 3.13, only type checkers know defaults.
if TYPE_CHECKING:
    from typing_extensions import TypeVar

    String = TypeVar("String", bound=str | bytes, default=Any)
else:
    from typing import TypeVar

    String = TypeVar("String", bound=str | bytes)

Conversion: TypeAlias = Callable[[Any], Any] | None
Command: TypeAlias = Sequence[Argument]

_STARTS_QUEUEING = {"MULTI": True, "EXEC": False, "DISCARD": False, "RESET": False}


class Sender:
    """A client or a session."""

    _is_queueing = False
    """Whether a session has sent ``MULTI``, and not yet ``EXEC`` or ``DISCARD``."""

    def call(self, *argv: Argument) -> Any:
        """Sends a command, and returns its reply."""
        raise NotImplementedError

    def _queueing_error(self) -> Exception:
        """Returns the error for a method after ``MULTI``: ``QUEUED`` is not of its type, and could pass for a key's value."""
        return invalid("after MULTI the server only replies QUEUED; queue commands with call(), or use transaction()")


class MultiTracker:
    """Surrounds a session's command. It updates `Sender._is_queueing`, and takes back a ``MULTI`` that the server refuses."""

    def __init__(self, sender: Sender, argv: Command) -> None:
        name = argv[0] if argv else ""
        if isinstance(name, bytes | bytearray | memoryview):
            name = bytes(name).decode("latin-1")
        self._sender = sender
        self._before = sender._is_queueing
        self._after = _STARTS_QUEUEING.get(name.upper()) if isinstance(name, str) else None

    def __enter__(self) -> None:
        if self._after is not None:
            self._sender._is_queueing = self._after

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        if self._after and isinstance(error, ReplyError):
            self._sender._is_queueing = self._before


class Queue:
    """The commands of a builder, and the conversions of their replies."""

    def __init__(self) -> None:
        self._queued: list[tuple[Command, Conversion]] = []

    def call(self, *argv: Argument) -> Self:
        """Adds any command. Its result is the unconverted reply."""
        return self._queue(None, *argv)

    def __len__(self) -> int:
        return len(self._queued)

    def __bool__(self) -> bool:
        """An empty batch is true, so that ``batch or redis`` chooses it."""
        return True

    def _queue(self, convert: Conversion, *argv: Argument) -> Self:
        self._queued.append((argv, convert))
        return self

    def _take(self) -> tuple[list[Command], list[Conversion]]:
        queued, self._queued = self._queued, []
        return [argv for argv, _ in queued], [convert for _, convert in queued]
