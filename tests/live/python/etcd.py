"""A real `etcd` on loopback, and the clients of `quorate.revision` over its JSON gateway, with the standard library alone."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import os
import queue
import shutil
import socket
import subprocess
import threading
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from quorate.revision import RevisionError
from quorate.revision.client import Call, Client, EndWatch, RequestProgress, Session, Started, Watch
from sentinels import PATIENCE, eventually, free_port


def program(name: str) -> str:
    found = shutil.which(name)
    if found is None:
        reason = f"{name} is not installed"
        if os.environ.get("CI") == "true":
            pytest.fail(reason)
        pytest.skip(reason)
    return found


class Etcd:
    """An `etcd` without keys."""

    def __init__(self, folder: Path, *flags: str) -> None:
        command = program("etcd")
        self.port, peers = free_port(), f"http://127.0.0.1:{free_port()}"
        clients = f"http://127.0.0.1:{self.port}"
        options = {
            "name": "one",
            "data-dir": folder / "data",
            "listen-client-urls": clients,
            "advertise-client-urls": clients,
            "listen-peer-urls": peers,
            "initial-advertise-peer-urls": peers,
            "initial-cluster": f"one={peers}",
            "logger": "zap",
            "log-level": "error",
        }
        self.log = folder / "log"
        with self.log.open("wb") as log:
            arguments = [f"--{name}={value}" for name, value in options.items()]
            self.process = subprocess.Popen([command, *arguments, *flags], stdout=log, stderr=subprocess.STDOUT)
        eventually("etcd answers", self.answers)

    def answers(self) -> bool:
        if self.process.poll() is not None:
            pytest.fail(f"etcd ended: {self.log.read_text()[-2000:]}")
        # A write waits until there is a leader; a read may get lost before (etcd-io/etcd#9566). This one changes nothing.
        return self.delete("none") > 0

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def metric(self, start: str) -> float:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request("GET", "/metrics")
            lines = connection.getresponse().read().decode().splitlines()
        return next(float(line.split()[-1]) for line in lines if line.startswith(start))

    def ask(self, path: str, **fields: str | int) -> dict[str, Any]:
        """Asks for something. Texts are keys and values, which the gateway takes in base64. It must not be refused."""
        message = {
            name: base64.b64encode(value.encode()).decode() if isinstance(value, str) else value
            for name, value in fields.items()
        }
        answer = json.loads(post(self.port, path, json.dumps(message)))
        assert "error" not in answer, answer
        assert isinstance(answer, dict)
        return answer

    def put(self, key: str, value: str) -> int:
        """Writes a key, and says in which revision."""
        return int(self.ask("/v3/kv/put", key=key, value=value)["header"]["revision"])

    def delete(self, key: str) -> int:
        return int(self.ask("/v3/kv/deleterange", key=key)["header"]["revision"])

    def lease(self) -> int:
        """Begins a session that outlives the test without being kept alive."""
        session = Session(60)
        session.start(now=0)
        started = Driver(self.port, session).next()
        assert isinstance(started, Started)
        return started.lease


def post(port: int, path: str, body: str) -> bytes:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
        connection.request("POST", path, body)
        return connection.getresponse().read()


class Driver:
    """A client with its connections: does what the client says, and hands on what comes."""

    def __init__(self, port: int, client: Client) -> None:
        self.port, self.client = port, client
        self.connection: http.client.HTTPConnection | None = None
        self.lines: queue.Queue[bytes] = queue.Queue()

    @property
    def now(self) -> int:
        return time.monotonic_ns() // 1_000_000

    def next(self, patience: float = PATIENCE) -> Any:
        """The next thing that the client says; `None` if it says nothing in time. What it wants done is done."""
        deadline = self.now + round(patience * 1_000)
        while True:
            self.client.tick(self.now)
            while (output := self.client.poll()) is not None:
                match output:
                    case Call(id, path, body):
                        self.client.answer(id, self.answer(path, body), now=self.now)
                    case Watch(body, headers):
                        self.watch(body, headers)
                    case EndWatch():
                        self.end()
                    case RequestProgress():
                        pass  # Over HTTP/1 a stream takes one message, and that made the watch.
                    case said:
                        return said
            if self.now >= deadline:
                return None
            tick = self.client.next_tick_ms
            self.wait(deadline if tick is None else min(tick, deadline))

    def answer(self, path: str, body: str) -> bytes | None:
        try:
            return post(self.port, path, body)
        except (OSError, http.client.HTTPException):
            return None

    def watch(self, body: str, headers: Mapping[str, str]) -> None:
        self.end()
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        try:
            connection.request("POST", "/v3/watch", body, headers)
            response = connection.getresponse()
            connection.sock.settimeout(None)
        except (OSError, http.client.HTTPException):
            connection.close()
            return self.cut()
        self.connection = connection
        threading.Thread(target=read, args=(connection, response, self.lines), daemon=True).start()

    def wait(self, until: int) -> None:
        """Waits for news of the watch, or until then."""
        with contextlib.suppress(queue.Empty):
            line = self.lines.get(timeout=max(until - self.now, 0) / 1_000)
            try:
                if line:
                    return self.client.watched(line, now=self.now)
            except RevisionError:
                pass
            self.cut()

    def cut(self) -> None:
        """The connection of the watch breaks."""
        self.end()
        self.client.watch_lost(now=self.now)

    def end(self) -> None:
        if self.connection is not None:
            with contextlib.suppress(OSError, AttributeError):
                self.connection.sock.shutdown(socket.SHUT_RDWR)
            self.connection = None
        # Each watch has lines of its own, so that none of an older one is taken for its news.
        self.lines = queue.Queue()


def read(connection: http.client.HTTPConnection, response: http.client.HTTPResponse, lines: queue.Queue[bytes]) -> None:
    """Reads the stream of a watch. An empty line is its end."""
    with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
        while line := response.readline():
            lines.put(line)
    lines.put(b"")
