"""The driver of cluster operations. Its sockets have their own thread, so the caller's code cannot stall a handover."""

from __future__ import annotations

import asyncio
import contextlib
import logging
import queue
import shutil
import socket
import ssl
import struct
import sys
import threading
import time
from collections.abc import Callable, Iterable

from .._quorate import ClusterOperation, operation_url
from .._records.cluster_operation import Close, Connect, Done, Failed, Goal, NodeName, Progress, Report, Send
from .settings import check_tls_context
from .sockets import default_tls_context, describe

_BAR_WIDTH = 20


def run(
    seeds: NodeName | Iterable[NodeName],
    goal: Goal,
    *,
    username: str | None = None,
    password: str | None = None,
    tls: ssl.SSLContext | bool | None = None,
    tls_name: str | None = None,
    dry_run: bool = False,
    force: bool = False,
    atomic: bool = True,
    timeout_ms: int | None = None,
    keys_per_migrate: int | None = None,
    allow_large_keys: bool = False,
    allow_eviction: bool = False,
    allow_less_redundancy: bool = False,
    allow_server_faults: bool = False,
    progress: Callable[[Progress], object] | bool | None = None,
    stop: threading.Event | None = None,
) -> Report:
    """Brings a cluster to `goal`, and returns the report. Raises `OperationError` if it cannot.

    - `seeds`: one or more addresses, or a URL with addresses and a login.
    - `tls`: a context, or true for the system's certificates. `tls_name` is then the name to verify on all nodes.
    - `progress`: a function that gets each `Progress`, or whether to show a bar. A terminal gets one by default.
      The operation does not wait for that function.
    - `stop`: setting this event ends the operation once no slot is half moved. So does Ctrl-C, or an
      exception from `progress`; a second one ends it at once.

    The other arguments are those of `Operation`. Warnings, such as of evictions, also go to the logger ``quorate``.
    """
    if isinstance(seeds, str) and "://" in seeds:
        seeds, url_username, url_password, has_tls = operation_url(seeds)
        username, password, tls = username or url_username, password or url_password, tls or has_tls
    context = default_tls_context() if tls is True else tls or None
    check_tls_context("tls", context, "tls=True")
    if tls_name is not None and context is None:
        raise ValueError("tls_name needs tls")
    machine = ClusterOperation(
        seeds,
        goal,
        _now(),
        username=username,
        password=password,
        dry_run=dry_run,
        force=force,
        atomic=atomic,
        timeout_ms=timeout_ms,
        keys_per_migrate=keys_per_migrate,
        allow_large_keys=allow_large_keys,
        allow_eviction=allow_eviction,
        allow_less_redundancy=allow_less_redundancy,
        allow_server_faults=allow_server_faults,
    )
    if progress is None:
        progress = sys.stderr is not None and sys.stderr.isatty()
    with contextlib.closing(_Driver(machine, context, tls_name)) as driver:
        try:
            result = driver.wait(_draw if progress is True else progress or None, stop)
        except BaseException:
            machine.stop()
            driver.thread.join()
            raise
        finally:
            if progress is True:
                sys.stderr.write("\n")
    if isinstance(result, Exception):
        raise result
    return result


def _now() -> int:
    return time.monotonic_ns() // 1_000_000


def _draw(progress: Progress) -> None:
    line, width = "".join(filter(str.isprintable, progress.text)), shutil.get_terminal_size().columns - 1
    if progress.total:
        bar = "#" * (_BAR_WIDTH * progress.done // progress.total)
        line = f"[{bar:{_BAR_WIDTH}}] {progress.done}/{progress.total} {line}"
    sys.stderr.write("\r" + line[:width].ljust(width))
    sys.stderr.flush()


class _Driver:
    def __init__(self, machine: ClusterOperation, tls: ssl.SSLContext | None, tls_name: str | None) -> None:
        self.machine, self.tls, self.tls_name = machine, tls, tls_name
        self.loop = asyncio.new_event_loop()
        self._events = queue.SimpleQueue[Progress | str | Report | Exception]()
        self._connections: dict[int, _Connection] = {}
        self._timer: asyncio.Handle | None = None
        self._ended = asyncio.Event()
        self.thread = threading.Thread(target=self._run, name="quorate-operation", daemon=True)
        self.thread.start()

    def wait(self, progress: Callable[[Progress], object] | None, stop: threading.Event | None) -> Report | Exception:
        while True:
            if stop is not None and stop.is_set():
                self.machine.stop()
            try:
                event = self._events.get(timeout=0.05)
            except queue.Empty:
                continue
            if isinstance(event, str):
                logging.getLogger("quorate").warning("%s", event)
            elif not isinstance(event, Progress):
                return event
            elif progress is not None:
                progress(event)

    def close(self) -> None:
        with contextlib.suppress(RuntimeError):  # The loop has ended.
            self.loop.call_soon_threadsafe(self._ended.set)
        self.thread.join()

    def _run(self) -> None:
        self.loop.set_exception_handler(
            lambda _, failure: self._end(failure.get("exception") or RuntimeError(failure["message"]))
        )
        with contextlib.closing(self.loop):
            self.loop.run_until_complete(self._serve())

    async def _serve(self) -> None:
        self.loop.call_soon(self.process_outputs)
        await self._ended.wait()
        for connection in self._connections.values():
            connection.close()
        await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True)

    def _end(self, result: Report | Exception) -> None:
        self._events.put(result)
        self._ended.set()

    def _tick(self) -> None:
        self.machine.tick(_now())
        self.process_outputs()

    def process_outputs(self) -> None:
        if self._ended.is_set():
            return
        for output in self.machine.drain():
            match output:
                case Send(link, data):
                    self._connections[link].write(data)
                case Connect(link):
                    self._connections[link] = _Connection(self, output)
                case Close(link):
                    self._connections.pop(link).close()
                case Progress(text=text):
                    if text in self.machine.problems:
                        self._events.put(text)
                    self._events.put(output)
                case Done(report):
                    self._end(report)
                case Failed(error):
                    self._end(error)
        if self._timer is not None:
            self._timer.cancel()
        if (due := self.machine.next_tick_ms) is not None:
            self._timer = self.loop.call_later((due - _now()) / 1000, self._tick)


class _Connection(asyncio.Protocol):
    def __init__(self, driver: _Driver, request: Connect) -> None:
        self._driver, self._link = driver, request.link
        self._transport: asyncio.Transport | None = None
        self._held = b""
        self._opening = driver.loop.create_task(self._open(request))

    async def _open(self, request: Connect) -> None:
        tls = self._driver.tls
        name = (self._driver.tls_name or request.tls_name) if tls else None
        try:
            transport, _ = await self._driver.loop.create_connection(lambda: self, *request.node, ssl=tls, server_hostname=name)
            if transport.is_closing():
                return
            self._transport = transport
            # Without this the system would deliver unsent commands after the close.
            linger = struct.pack("HH" if sys.platform == "win32" else "ii", 1, 0)
            transport.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)
            transport.write(self._held)
        except (OSError, ValueError) as error:
            self.connection_lost(error)

    def write(self, data: bytes) -> None:
        if self._transport is None:
            self._held += data
        else:
            self._transport.write(data)

    def close(self) -> None:
        self._opening.cancel()
        if self._transport is not None:
            self._transport.abort()

    def data_received(self, data: bytes) -> None:
        self._driver.machine.received(self._link, data, _now())
        self._driver.process_outputs()

    def connection_lost(self, exc: Exception | None) -> None:
        self._driver.machine.closed(self._link, describe(exc) if exc else "the node closed the connection", _now())
        self._driver.process_outputs()
