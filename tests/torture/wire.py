"""Pairs the commands and replies of one connection. It has its own parser, since the product's is under test."""

from __future__ import annotations

from collections import deque
from typing import Any

from history import Connection, Exchange, is_error, is_rejection, without_script

MESSAGE_KINDS = ("message", "pmessage", "smessage")


class Push(list[Any]):
    """A push of RESP3."""


class Frames:
    """Splits a stream into whole RESP values."""

    def __init__(self) -> None:
        self._rest = b""

    def feed(self, data: bytes) -> list[tuple[Any, bytes]]:
        """Returns the values that `data` completes, each with its bytes."""
        data, start, frames = self._rest + data, 0, []
        while start < len(data):
            try:
                value, end = _parse(data, start)
            except EOFError:
                break
            frames.append((value, data[start:end]))
            start = end
        self._rest = data[start:]
        return frames


def _parse(data: bytes, start: int) -> tuple[Any, int]:
    end = data.find(b"\r\n", start)
    if end < 0:
        raise EOFError
    kind, line, end = chr(data[start]), data[start + 1 : end].decode("latin-1"), end + 2
    if kind == "_" or (kind in "$*" and line == "-1"):
        return None, end
    if kind in "$=":
        if len(data) < end + int(line) + 2:
            raise EOFError
        return data[end : end + int(line)].decode("latin-1"), end + int(line) + 2
    if kind in "*~%>":
        items = Push() if kind == ">" else []
        for _ in range(int(line) * (2 if kind == "%" else 1)):
            item, end = _parse(data, end)
            items.append(item)
        return items, end
    return int(line) if kind == ":" else {"error": line} if kind == "-" else line, end


class Conversation:
    """Records the exchanges of a connection."""

    def __init__(self, connection: Connection, exchanges: list[Exchange]) -> None:
        self._connection, self._exchanges = connection, exchanges
        # Each with the commands that it executes, if it is an `EXEC`.
        self._unanswered: deque[tuple[Exchange, list[Exchange]]] = deque()
        self._queued: list[Exchange] | None = None

    def sent(self, argv: list[str], now: float) -> None:
        exchange, executes = Exchange(self._connection.id, without_script(argv), now), []
        if argv[0] == "MULTI":
            self._queued = []
        elif argv[0] == "EXEC":
            executes, self._queued = self._queued or [], None
            for queued in executes:
                if not is_error(queued.reply):
                    queued.outcome = "unknown"
        elif self._queued is not None:
            exchange.outcome = "rejected"
            self._queued.append(exchange)
        self._exchanges.append(exchange)
        self._unanswered.append((exchange, executes))

    def received(self, reply: Any, now: float) -> list[Exchange]:
        """Returns the exchanges that a value from the server completes."""
        if isinstance(reply, list) and len(reply) == 3 and str(reply[0]).endswith("subscribe"):
            others = [name for name in self._connection.subscriptions if name != reply[1]]
            self._connection.subscriptions = others if reply[0].endswith("unsubscribe") else [*others, reply[1]]
        if not self._unanswered or message_of(reply):
            return []
        exchange, executes = self._unanswered[0]
        if isinstance(reply, Push) and reply[:2] != [exchange.argv[0].lower(), exchange.argv[-1]]:
            return []
        self._unanswered.popleft()
        if reply == "QUEUED":
            return []
        _complete(exchange, reply, now)
        for index, queued in enumerate(executes):
            if isinstance(reply, list):
                _complete(queued, reply[index], now)
            elif queued.outcome == "unknown":
                queued.outcome = "rejected"
        return [exchange, *executes]


def _complete(exchange: Exchange, reply: Any, now: float) -> None:
    exchange.outcome, exchange.reply, exchange.replied = "rejected" if is_rejection(reply) else "ran", reply, now


def message_of(reply: Any) -> tuple[str, str] | None:
    """Returns the subscription and the payload of a published message."""
    return (reply[1], reply[-1]) if isinstance(reply, list) and reply and reply[0] in MESSAGE_KINDS else None
