"""The Python workers' side of the protocol in `../worker.py`."""

from __future__ import annotations

import json
import os
from typing import Any, NamedTuple

from quorate.client import ClientError
from quorate.resp import ReplyError


class Request(NamedTuple):
    id: int
    lane: int
    kind: str
    interrupt_seconds: float
    commands: list[list[str]]


def parse(line: str) -> Request:
    number, lane, kind, interrupt_us, words = line.rstrip("\n").split(" ", 4)
    return Request(int(number), int(lane), kind, int(interrupt_us) / 1e6, [argv.split(" ") for argv in words.split(" ; ")])


def report(**event: Any) -> None:
    """Writes an event in one system call, which keeps the lines of threads and forked children apart."""
    os.write(1, json.dumps(event, default=lambda error: {"error": str(error)}).encode() + b"\n")


def outcome_of(error: Exception) -> dict[str, Any]:
    if isinstance(error, ReplyError):
        return {"reply": error}
    if isinstance(error, ClientError):
        return {"failure": {"code": error.code, "message": f"{error} {error!r}", "may_be_done": error.may_be_done}}
    return {"failure": {"code": "exception", "message": repr(error), "may_be_done": True}}


def subscribe(redis: Any, command: str, name: str) -> Any:
    """Returns the context manager of a subscription."""
    if command == "SUBSCRIBE":
        return redis.subscribe(name)
    return redis.subscribe(patterns=[name]) if command == "PSUBSCRIBE" else redis.subscribe(sharded=[name])
