"""The Python workers' side of the protocol in `../worker.py`."""

from __future__ import annotations

import fcntl
import json
import os
import re
import sys
import tempfile
import threading
import zlib
from collections import defaultdict
from typing import Any, NamedTuple

from quorate.client import ClientError, Credentials
from quorate.resp import ReplyError

# By process, because a child may inherit a lock that is held.
_thread_locks = defaultdict[int, Any](threading.Lock)
_process_lock = tempfile.TemporaryFile()  # noqa: SIM115


class Request(NamedTuple):
    id: int
    lane: int
    kind: str
    interrupt_seconds: float
    commands: list[list[str]]


class Login:
    """Connects as the command line says. With ``--provider``, the URL's password becomes a provider's first answer."""

    def __init__(self) -> None:
        self._has_provider = "--provider" in sys.argv
        self._password = ""

    def connect(self, driver: Any) -> Any:
        if not self._has_provider:
            return driver.connect(sys.argv[1])
        start, self._password, end = re.split(r":(\w+)@", sys.argv[1])
        # The lifetime is below the checker's slack, so no connection may begin with an outdated password.
        return driver.connect(f"{start}@{end}", credentials=lambda: Credentials(self._password, lifetime=1))

    def change(self, redis: Any, password: str) -> None:
        self._password = password
        if not self._has_provider:
            redis.login(password)


def parse(line: str) -> Request:
    number, lane, kind, interrupt_us, words = line.rstrip("\n").split(" ", 4)
    return Request(int(number), int(lane), kind, int(interrupt_us) / 1e6, [argv.split(" ") for argv in words.split(" ; ")])


def report(**event: Any) -> None:
    """Writes an event. Without the locks, a pipe would mix the long lines of threads and forked children."""
    line = json.dumps(event, default=lambda error: {"error": str(error)}).encode() + b"\n"
    with _thread_locks[os.getpid()]:
        fcntl.lockf(_process_lock, fcntl.LOCK_EX)
        os.write(1, line)
        fcntl.lockf(_process_lock, fcntl.LOCK_UN)


def outcome_of(error: Exception) -> dict[str, Any]:
    if isinstance(error, ReplyError):
        return {"reply": error}
    if isinstance(error, ClientError):
        return {"failure": {"code": error.code, "message": f"{error} {error!r}", "may_be_done": error.may_be_done}}
    return {"failure": {"code": "exception", "message": repr(error), "may_be_done": True}}


def run_script(redis: Any, name: str, key: str, *arguments: str) -> Any:
    """Runs a command inside one of many scripts, so that servers often lack it."""
    source = f"return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2)) -- {zlib.crc32(arguments[-1].encode()) % 64}"
    return redis.register_script(source)(keys=[key], args=[name, *arguments])


def call_on_node(redis: Any, *argv: str) -> Any:
    return redis.call_on(argv[1].partition("/")[0], *argv)


def subscribe(redis: Any, command: str, name: str) -> Any:
    """Returns the context manager of a subscription."""
    if command == "SUBSCRIBE":
        return redis.subscribe(name)
    return redis.subscribe(patterns=[name]) if command == "PSUBSCRIBE" else redis.subscribe(sharded=[name])
