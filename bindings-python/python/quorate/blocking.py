"""Clients for threads: of Redis and Valkey, and of etcd (`Etcd`).

    from quorate import blocking

    with blocking.connect("redis://localhost") as redis:
        redis.set("greeting", "hello")
        print(redis.get("greeting"))

Threads, greenlets and signal handlers can share a client. A lone caller does its own I/O. A daemon thread, which runs only
while it is needed, serves concurrent calls, long waits, subscriptions and timers. `quorate.client.Client` makes the decisions:
handshakes, deadlines, failovers and retries. `quorate.aio` is the same for asyncio.
"""

from __future__ import annotations

import math
import os
import ssl
import sys
import time
import weakref
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from types import TracebackType
from typing import TYPE_CHECKING, Any, Generic, Literal, Self, Unpack, overload

from ._commands.arguments import Argument, Arguments, Pairs, flatten, one_or_many
from ._commands.base import Command, MultiTracker, String
from ._commands.builders import BlockingBatch as Batch
from ._commands.builders import checked
from ._commands.generated.blocking import BlockingCommands
from ._commands.replies import info_by_node
from ._commands.watching import Watching, run_blocking
from ._drivers.base import Driver, Operation, SessionState, check_seconds, closed_error, node_names
from ._drivers.dispatcher import Call, Dispatcher, no_operation
from ._drivers.endpoint import AddressMap
from ._drivers.keywords import Options, connect_arguments
from ._drivers.messages import Channel, Item, MessageQueue, channel_list, ended_error
from ._drivers.observable import Observable
from ._drivers.provider import Provider, is_async
from ._drivers.settings import Settings
from ._drivers.shared_methods import SharedMethods
from ._errors import ClientError, ReplyError
from ._lazy import on_first_use
from ._lock import BlockingLock as RedisLock
from ._lock import LockError, LockNotOwnedError
from ._records.client import Message, Nodes
from ._script import BlockingScript as Script

if TYPE_CHECKING:
    from ._drivers.messages import TypedMessage
    from ._etcd.blocking import Etcd
    from ._etcd.blocking_handles import IdWorker, Leader, Lease, Lock, Transaction, Watch
else:
    __getattr__, __dir__ = on_first_use(
        globals(),
        names={
            "quorate._etcd.blocking": ["Etcd"],
            "quorate._etcd.blocking_handles": ["IdWorker", "Leader", "Lease", "Lock", "Transaction", "Watch"],
        },
    )

__all__ = [
    "Batch",
    "ClientError",
    "Etcd",
    "IdWorker",
    "Leader",
    "Lease",
    "Lock",
    "LockError",
    "LockNotOwnedError",
    "Messages",
    "Redis",
    "RedisLock",
    "ReplyError",
    "Script",
    "Session",
    "Subscription",
    "Transaction",
    "Watch",
    "Watching",
    "connect",
    "from_url",
]


@overload
def connect(
    url: str = "redis://localhost",
    *,
    encoding: str = "utf-8",
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: Provider | None = None,
    address_map: AddressMap | None = None,
) -> Redis[str]: ...
@overload
def connect(
    url: str = "redis://localhost",
    *,
    encoding: None,
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: Provider | None = None,
    address_map: AddressMap | None = None,
) -> Redis[bytes]: ...
@overload
def connect(
    url: str = "redis://localhost",
    *,
    encoding: str | None,
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: Provider | None = None,
    address_map: AddressMap | None = None,
) -> Redis: ...
def connect(
    url: str = "redis://localhost",
    *,
    encoding: str | None = "utf-8",
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: Provider | None = None,
    address_map: AddressMap | None = None,
) -> Redis:
    """Returns a client of the server at `url`. The arguments are those of `quorate.aio.connect`.

    `credentials` and `address_map` run on threads of their own, and cannot be ``async``.
    """
    return Redis(url, encoding=encoding, tls=tls, sentinel_tls=sentinel_tls, credentials=credentials, address_map=address_map)


@overload
def from_url(url: str, *, decode_responses: Literal[False] = False, **options: Unpack[Options]) -> Redis[bytes]: ...
@overload
def from_url(url: str, *, decode_responses: Literal[True], **options: Unpack[Options]) -> Redis[str]: ...
@overload
def from_url(url: str, *, decode_responses: bool, **options: Unpack[Options]) -> Redis: ...
def from_url(url: str, *, decode_responses: bool = False, **options: Unpack[Options]) -> Redis:
    """Returns a client from redis-py's arguments, like `quorate.aio.from_url`."""
    return Redis(**connect_arguments(url, decode_responses, options))


class _Commands(BlockingCommands[String]):
    def mget(self, keys: Arguments, *args: Argument) -> list[String | None]:
        """Returns the values of keys, in their order. Without keys, it sends nothing."""
        listed = [*one_or_many(keys), *args]
        return super().mget(listed) if listed else []


class Redis(_Commands[String], SharedMethods[list[Any], Batch[list[Any]], Script, RedisLock]):
    """A client, as `connect` and `from_url` return it. In a forked child it opens new connections, with the same login."""

    _batch = Batch
    _script = Script
    _lock = RedisLock
    _watch: Callable[..., Any] = run_blocking

    def __init__(
        self,
        url: str,
        *,
        encoding: str | None = "utf-8",
        tls: ssl.SSLContext | None = None,
        sentinel_tls: ssl.SSLContext | None = None,
        credentials: Provider | None = None,
        address_map: AddressMap | None = None,
    ) -> None:
        """See `connect`."""
        if is_async(credentials):
            raise TypeError("an async credential provider needs quorate.aio")
        Observable.__init__(self, Settings(url, encoding, tls, sentinel_tls, credentials, address_map))
        self._by_process = {os.getpid(): Dispatcher(self._settings, weakref.ref(self))}

    @overload
    @staticmethod
    def from_url(url: str, *, decode_responses: Literal[False] = False, **options: Unpack[Options]) -> Redis[bytes]: ...
    @overload
    @staticmethod
    def from_url(url: str, *, decode_responses: Literal[True], **options: Unpack[Options]) -> Redis[str]: ...
    @overload
    @staticmethod
    def from_url(url: str, *, decode_responses: bool, **options: Unpack[Options]) -> Redis: ...
    @staticmethod
    def from_url(url: str, *, decode_responses: bool = False, **options: Unpack[Options]) -> Redis:
        """The same as the module's `from_url`."""
        return from_url(url, decode_responses=decode_responses, **options)

    def call(self, *argv: str | bytes | float) -> Any:
        """Sends a command, its name and arguments, and returns the reply.

        Raises `ReplyError` for an error reply, and `ClientError` if there is no reply; its `may_be_done` says whether the
        command may have run. After an exception from a signal handler, the command has run once or not at all.
        """
        if self._tracer is not None:
            return self._execute(Driver.submit, argv)
        return self._dispatcher().execute(Call(Driver.submit, argv))

    def info(self, section: Argument | None = None, *args: Argument) -> dict[str, Any]:
        """Returns a server's statistics and settings. For a cluster, returns those of each primary by its address."""
        info = super().info(section, *args)
        if not isinstance(info.get("nodes"), list):
            return info
        return info_by_node(self.call_on_each("primaries", "INFO", *([] if section is None else [section]), *args))

    def mset_nonatomic(self, mapping: Pairs) -> bool:
        """Sets several keys one by one, so that in a cluster they may have different slots. A failure may leave some set."""
        words = list(flatten(mapping))
        self.pipeline([("SET", *pair) for pair in zip(words[::2], words[1::2], strict=True)], transaction=False)
        return True

    def nodes(self, which: Nodes = "all") -> list[str]:
        """Returns the sorted addresses of ``"all"`` data servers, of the ``"primaries"`` or of the ``"replicas"``."""
        return node_names(self._execute(Driver.submit_nodes, which))

    def call_on(self, node: str, *argv: str | bytes | float) -> Any:
        """Sends a command like `call`, but to one server, given as ``host:port``.

        The reply is that server's own: ``MOVED`` and ``LOADING`` are not retried. Blocking commands are refused.
        """
        return self._execute(Driver.submit_to_node, (node, argv))

    def call_on_each(self, which: Nodes, *argv: str | bytes | float) -> dict[str, Any]:
        """Sends a command to each of `nodes` at once, and returns each address with its reply or its exception."""
        nodes = self.nodes(which)
        return dict(zip(nodes, self._execute(Driver.submit_to_nodes, (nodes, argv)), strict=True))

    @contextmanager
    def subscribe(
        self,
        *channels: str | bytes,
        patterns: Iterable[str | bytes] = (),
        sharded: Iterable[str | bytes] = (),
        limit: int | None = None,
    ) -> Iterator[Subscription[String]]:
        """Subscribes to channels, patterns and `sharded` channels (``SSUBSCRIBE``) until the ``with`` block ends.

        Beyond `limit` unread messages, or by default beyond 128 MiB, the oldest are dropped. `Messages.missed`
        counts them. Without `limit`, the reader also gets a `ClientError` (code ``full``) at the gap, and can then read on.
        """
        messages = Subscription[String](self, limit, channel_list(channels, patterns, sharded))
        # Not `finally`: an interrupted cleanup gets a second try. If that is interrupted too, the I/O thread finds the flag.
        try:
            self._dispatcher().execute(Call(Driver.subscribe, messages))
            yield messages
            self._clean_up(Driver.unsubscribe, messages, wait=True)
        except BaseException:
            messages._is_ended = True
            self._clean_up(Driver.unsubscribe, messages, wait=False)
            raise

    @contextmanager
    def session(self) -> Iterator[Session[String]]:
        """Reserves a connection, for ``WATCH``, ``MULTI`` and ``EXEC``, until the ``with`` block ends."""
        self._dispatcher()
        state = SessionState()
        try:
            yield Session(self, state)
            state.is_ended = True
            self._clean_up(Driver.end_session, state, state, wait=True)
        except BaseException:
            state.is_ended = True
            self._clean_up(Driver.end_session, state, state, wait=False)
            raise

    @contextmanager
    def monitor(self, *, limit: int | None = None) -> Iterator[Messages[str | bytes]]:
        """Yields the lines of ``MONITOR`` until the ``with`` block or the connection ends."""
        lines = Messages[str | bytes](self, limit)
        with self.session() as session:
            session._state.lines = lines
            session.call("MONITOR")
            yield lines

    def login(self, password: str, *, username: str | None = None) -> None:
        """Changes the credentials of open and future connections. Without `username`, the user stays the same."""
        dispatcher = self._dispatcher()
        self._settings.set_login(password, username)
        dispatcher.broadcast(Driver.login, None, wait=True)

    def close(self, *, drain: float | None = None) -> None:
        """Refuses new calls, waits for the accepted ones to end, and closes all connections.

        Calls that block without a limit, or that still wait after `drain` seconds, raise a `ClientError` (code ``closed``).
        """
        check_seconds("drain", drain)
        self._settings.refuses_calls = True
        dispatcher = self._by_process.get(os.getpid())
        try:
            if drain != 0 and dispatcher and not self._settings.is_closed:
                dispatcher.wait_until_idle(math.inf if drain is None else drain)
        finally:
            self._settings.is_closed = True
            if dispatcher:
                # A dispatcher closes its driver as soon as it looks at its queue.
                dispatcher.broadcast(no_operation, None, wait=True)
        for driver in dispatcher.drivers() if dispatcher else ():
            driver.events.wait()

    def destroy(self) -> None:
        """Closes all connections at once. Calls that other threads wait for raise a `ClientError` (code ``closed``)."""
        self.close(drain=0)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.close(drain=0 if isinstance(error, KeyboardInterrupt) else None)

    def __del__(self) -> None:
        """Closes the connections without a `ResourceWarning`, because redis-py's users rarely call `close`."""
        super().__del__()
        if (
            not sys.is_finalizing()
            and (dispatcher := getattr(self, "_by_process", {}).get(os.getpid()))
            and not self._settings.is_closed
        ):
            self._settings.is_closed = True
            dispatcher.broadcast(no_operation, None, wait=False)

    def _execute(self, operation: Operation, argument: object, session: SessionState | None = None) -> Any:
        call, driver = Call(operation, argument, session), session.driver if session else None
        if self._tracer is None:
            return self._dispatcher().find(driver).execute(call)
        with self._tracer.trace(operation, argument) as trace:
            call.operation = trace.submit
            trace.result = self._dispatcher().find(driver).execute(call)
            return trace.result

    def _execute_all(
        self, operation: Operation, commands: Iterable[Iterable[str | bytes | float]], raise_on_error: bool = False
    ) -> Any:
        return checked(self._execute(operation, [list(argv) for argv in commands]), raise_on_error)

    def _send_cleanup(self, argv: Command) -> None:
        self._clean_up(Driver.submit, argv, wait=True)

    def _drivers(self) -> Iterable[Driver]:
        dispatcher = self._by_process.get(os.getpid())
        return dispatcher.drivers() if dispatcher else ()

    def _dispatcher(self) -> Dispatcher:
        """Returns this process's dispatcher, or raises if the client is closed."""
        if self._settings.refuses_calls:
            raise closed_error()
        process = os.getpid()
        dispatcher = self._by_process.get(process)
        if dispatcher is None:
            dispatcher = self._by_process.setdefault(process, Dispatcher(self._settings, weakref.ref(self)))
            self._by_process = {process: dispatcher}
        return dispatcher

    def _clean_up(self, operation: Operation, argument: object, session: SessionState | None = None, *, wait: bool) -> None:
        if not self._settings.is_closed and (dispatcher := self._by_process.get(os.getpid())):
            dispatcher.broadcast(operation, argument, session, wait=wait)


class Session(_Commands[String]):
    """A reserved connection, from `Redis.session`.

    If it is lost, so are the watched keys: calls raise a `ClientError` (code ``session_lost``). Start again in a new session.
    """

    def __init__(self, redis: Redis, state: SessionState) -> None:
        self._redis = redis
        self._state = state

    def call(self, *argv: str | bytes | float) -> Any:
        """Sends a command like `Redis.call`, and also accepts ``WATCH``, ``UNWATCH``, ``MULTI``, ``EXEC`` and ``DISCARD``."""
        with MultiTracker(self, argv):
            return self._submit(argv)

    def _submit(self, argv: Command) -> Any:
        return self._redis._execute(Driver.submit_in_session, (self._state, argv), self._state)

    def watch(self, *names: Argument) -> bool:
        """Makes the next transaction give `None` if one of these keys changes before it."""
        return bool(self.call("WATCH", *names))

    def unwatch(self) -> bool:
        """Stops watching all keys."""
        return bool(self.call("UNWATCH"))

    def transaction(self) -> Batch[list[Any] | None]:
        """Returns a `Batch` for a transaction on this connection. Its result is `None` if a watched key has changed."""
        return self._redis._batch(self._transact)

    def wait(self, num_replicas: int, timeout: int) -> int:
        """Waits up to `timeout` milliseconds for replicas to have the session's writes, and returns their number."""
        return int(self.call("WAIT", num_replicas, timeout))

    def waitaof(self, num_local: int, num_replicas: int, timeout: int) -> list[int]:
        """Waits like `wait` until those writes are on disk, and returns the number of primaries and of replicas."""
        return list(self.call("WAITAOF", num_local, num_replicas, timeout))

    def _transact(self, commands: list[Command]) -> Any:
        if self._is_queueing:
            raise self._queueing_error()
        return self._redis._execute(Driver.submit_transaction_in_session, (self._state, commands), self._state)


class Messages(MessageQueue[Item]):
    """An iterator over the `quorate.client.Message` objects of a subscription, or the lines of a monitor.

    If a subscription cannot resume, the iterator raises the `ClientError` once. The client keeps trying, and you can iterate
    again. With several readers, each item goes to one of them.
    """

    def __init__(self, redis: Redis, limit: int | None, channels: Iterable[Channel] = ()) -> None:
        super().__init__(limit, channels)
        self._redis = redis

    def get(self, timeout: float | None = None) -> Item | None:
        """Returns the next item, or `None` if none comes within `timeout` seconds. With 0 it does not wait.

        Raises like the iterator, and `ClientError` (code ``closed``) where that would end.
        """
        check_seconds("timeout", timeout)
        if timeout == 0 and self._is_empty():
            time.sleep(0)  # Otherwise, with greenlets, a loop of such calls would keep the client from reading.
        item = self._next(math.inf if timeout is None else timeout)
        if item is None and self._is_ended and self._is_empty():
            raise ended_error()
        return item

    def subscribe(
        self: Messages[Message],
        *channels: str | bytes,
        patterns: Iterable[str | bytes] = (),
        sharded: Iterable[str | bytes] = (),
    ) -> None:
        """Adds channels to the subscription, and waits for the server to confirm them. If that fails, none is added.

        Raises `ClientError` with the code ``closed`` if the subscription has ended, or ``invalid_argument`` for a monitor.
        """
        self._check_changeable()
        added = channel_list(channels, patterns, sharded)
        new = self._missing(added)
        try:
            self._change(Driver.add_channels, added)
        except BaseException:
            self._redis._clean_up(Driver.remove_channels, (self, new), wait=False)
            raise

    def unsubscribe(
        self: Messages[Message],
        *channels: str | bytes,
        patterns: Iterable[str | bytes] = (),
        sharded: Iterable[str | bytes] = (),
    ) -> None:
        """Removes these channels from the subscription, or all if none is given. Their unread messages stay."""
        self._check_changeable()
        self._change(Driver.remove_channels, channel_list(channels, patterns, sharded) or [*self._channels])

    def __iter__(self) -> Messages[Item]:
        return self

    def __next__(self) -> Item:
        if (item := self._take()) is None and (item := self._next(math.inf)) is None:
            raise StopIteration
        return item

    def _change(self, operation: Operation, channels: list[Channel]) -> None:
        self._redis._dispatcher().find(self._driver).execute(Call(operation, (self, channels)))

    def _next(self, seconds: float) -> Item | None:
        """Returns the next item, or `None` at the end or after `seconds`."""
        deadline = time.monotonic() + seconds
        while (item := self._take()) is None:
            reader = Call(no_operation)
            try:
                self._readers.add(reader)
                is_ended, remaining = self._is_ended, deadline - time.monotonic()
                if self._is_empty():
                    if is_ended or remaining <= 0:
                        return None
                    self._redis._by_process[self._process].find(self._driver).wait(reader, remaining)
            finally:
                self._readers.discard(reader)
        return item


class Subscription(Messages[Message], Generic[String]):
    """The `Messages` of `Redis.subscribe`. Type checkers know whether iterating gives text or bytes."""

    if TYPE_CHECKING:

        def __iter__(self) -> Self: ...
        def __next__(self) -> TypedMessage[String]: ...
