"""Clients of Redis, Valkey and etcd for asyncio.

    import asyncio
    from quorate import aio

    async def main():
        async with aio.connect("redis://localhost") as redis:
            await redis.call("SET", "greeting", "hello")
            print(await redis.get("greeting"))
        async with aio.lock("http://localhost:2379", "jobs") as lock:
            print(lock.token)

    asyncio.run(main())

All tasks share one connection, and the commands of one turn of the event loop leave in one write. Blocking commands such as
``BLPOP`` get their own connection. `quorate.client.Client` makes the decisions: handshakes, deadlines, failovers and retries.
"""

from __future__ import annotations

import asyncio
import math
import ssl
from collections.abc import AsyncIterator, Callable, Coroutine, Generator, Iterable
from contextlib import asynccontextmanager, nullcontext
from os import getpid
from time import monotonic
from types import TracebackType
from typing import TYPE_CHECKING, Any, Generic, Literal, Self, Unpack, overload

from ._commands.arguments import Argument, Arguments, Pairs, flatten, one_or_many
from ._commands.base import Command, MultiTracker, String
from ._commands.builders import AsyncBatch as Batch
from ._commands.builders import checked
from ._commands.generated.aio import AsyncCommands
from ._commands.replies import info_by_node
from ._commands.watching import Watching, run_async
from ._drivers.base import CLEANUP_SECONDS, Driver, Operation, SessionState, check_seconds, closed_error, node_names, now_ms
from ._drivers.endpoint import AddressMap
from ._drivers.event_loop import EventLoopDriver
from ._drivers.keywords import Options, connect_arguments
from ._drivers.messages import Item, MessageQueue, channel_list, ended_error
from ._drivers.observable import Observable
from ._drivers.provider import AsyncProvider
from ._drivers.settings import Settings
from ._drivers.shared_methods import SharedMethods
from ._errors import ClientError, ReplyError
from ._lazy import on_first_use
from ._lock import AsyncLock as RedisLock
from ._lock import LockError, LockNotOwnedError
from ._records.client import Message, Nodes
from ._script import AsyncScript as Script

if TYPE_CHECKING:
    from ._drivers.messages import TypedMessage
    from ._etcd.client import Etcd, lock
    from ._etcd.holders import IdWorker, Leader, Lease, Lock
    from ._etcd.transaction import Transaction
    from ._etcd.watch import Watch
else:
    __getattr__, __dir__ = on_first_use(
        globals(),
        names={
            "quorate._etcd.client": ["Etcd", "lock"],
            "quorate._etcd.holders": ["IdWorker", "Leader", "Lease", "Lock"],
            "quorate._etcd.transaction": ["Transaction"],
            "quorate._etcd.watch": ["Watch"],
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
    "lock",
]


@overload
def connect(
    url: str = "redis://localhost",
    *,
    encoding: str = "utf-8",
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: AsyncProvider | None = None,
    address_map: AddressMap | None = None,
) -> Redis[str]: ...
@overload
def connect(
    url: str = "redis://localhost",
    *,
    encoding: None,
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: AsyncProvider | None = None,
    address_map: AddressMap | None = None,
) -> Redis[bytes]: ...
@overload
def connect(
    url: str = "redis://localhost",
    *,
    encoding: str | None,
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: AsyncProvider | None = None,
    address_map: AddressMap | None = None,
) -> Redis: ...
def connect(
    url: str = "redis://localhost",
    *,
    encoding: str | None = "utf-8",
    tls: ssl.SSLContext | None = None,
    sentinel_tls: ssl.SSLContext | None = None,
    credentials: AsyncProvider | None = None,
    address_map: AddressMap | None = None,
) -> Redis:
    """Returns a client of the server at `url`: ``redis://user:password@host:port/database``, or ``rediss://`` for TLS.

    ``redis-sentinel://host,host?master=name`` is the master that sentinels name, and ``redis-cluster://host,host`` a cluster.

    The first command opens the connection. Replies are `str`, or `bytes` with ``encoding=None``. Bytes that are invalid in the
    encoding become lone surrogates, which are sent as the same bytes again. `tls` turns TLS on, whatever the scheme, and
    replaces the default context, which verifies the server. `sentinel_tls` does the same for sentinels alone.

    `credentials` returns a password or `quorate.client.Credentials`. It is called before the first connection, when a server
    refuses its last answer, and before that expires. Unless it is ``async``, it runs on a thread of its own.

    `address_map` takes the ``(host, port)`` of each connection attempt, and returns the one to connect to, as redis-py's
    ``address_remap`` does. It runs on the event loop, after the URL's ``address_map``. With `None` the address stays.
    If it raises, that attempt fails.
    """
    return Redis(url, encoding=encoding, tls=tls, sentinel_tls=sentinel_tls, credentials=credentials, address_map=address_map)


@overload
def from_url(url: str, *, decode_responses: Literal[False] = False, **options: Unpack[Options]) -> Redis[bytes]: ...
@overload
def from_url(url: str, *, decode_responses: Literal[True], **options: Unpack[Options]) -> Redis[str]: ...
@overload
def from_url(url: str, *, decode_responses: bool, **options: Unpack[Options]) -> Redis: ...
def from_url(url: str, *, decode_responses: bool = False, **options: Unpack[Options]) -> Redis:
    """Returns the same client as `connect`, from redis-py's arguments. Replies are `bytes` without `decode_responses`.

    `options` are those of the URL, such as ``db`` and ``socket_timeout``, and those of `connect`. None may contradict the URL.
    """
    return Redis(**connect_arguments(url, decode_responses, options))


class _Commands(AsyncCommands[String]):
    async def mget(self, keys: Arguments, *args: Argument) -> list[String | None]:
        """Returns the values of keys, in their order. Without keys, it sends nothing."""
        listed = [*one_or_many(keys), *args]
        return await super().mget(listed) if listed else []


class Redis(_Commands[String], SharedMethods[Coroutine[Any, Any, list[Any]], Batch[list[Any]], Script, RedisLock]):
    """A client, as `connect` and `from_url` return it.

    It belongs to the event loop that first uses it, and raises `RuntimeError` in another. After that loop is closed, or in a
    forked child, it opens new connections, with the same login.
    """

    _batch = Batch
    _script = Script
    _lock = RedisLock
    _watch: Callable[..., Any] = run_async

    def __init__(
        self,
        url: str,
        *,
        encoding: str | None = "utf-8",
        tls: ssl.SSLContext | None = None,
        sentinel_tls: ssl.SSLContext | None = None,
        credentials: AsyncProvider | None = None,
        address_map: AddressMap | None = None,
    ) -> None:
        """See `connect`."""
        Observable.__init__(self, Settings(url, encoding, tls, sentinel_tls, credentials, address_map))
        self._settings.new_machine(now_ms())  # Refuses an invalid URL now.
        self._driver: EventLoopDriver | None = None
        # Unlike `_driver`, it stays during and after the close.
        self._latest_driver: EventLoopDriver | None = None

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

    async def call(self, *argv: str | bytes | float) -> Any:
        """Sends a command, its name and arguments, and returns the reply.

        Raises `ReplyError` for an error reply, and `ClientError` if there is no reply; its `may_be_done` says whether the
        command may have run. After a cancellation, the command has run once or not at all.
        """
        if self._tracer is not None:
            return await self._execute(Driver.submit, argv)
        # `_execute`, written out: this is the hot path.
        driver = self._current_driver()
        future, now = driver.loop.create_future(), now_ms()
        request = driver.machine._submit(argv, now)
        driver.pending[request] = future
        try:
            if not driver.is_flush_scheduled:
                driver.schedule_flush(now)
            return await future
        except BaseException:
            driver.stop_waiting(future, [request])
            raise

    async def info(self, section: Argument | None = None, *args: Argument) -> dict[str, Any]:
        """Returns a server's statistics and settings. For a cluster, returns those of each primary by its address."""
        info = await super().info(section, *args)
        if not isinstance(info.get("nodes"), list):
            return info
        return info_by_node(await self.call_on_each("primaries", "INFO", *([] if section is None else [section]), *args))

    async def mset_nonatomic(self, mapping: Pairs) -> bool:
        """Sets several keys one by one, so that in a cluster they may have different slots. A failure may leave some set."""
        words = list(flatten(mapping))
        await self.pipeline([("SET", *pair) for pair in zip(words[::2], words[1::2], strict=True)], transaction=False)
        return True

    async def nodes(self, which: Nodes = "all") -> list[str]:
        """Returns the sorted addresses of ``"all"`` data servers, of the ``"primaries"`` or of the ``"replicas"``."""
        return node_names(await self._execute(Driver.submit_nodes, which))

    async def call_on(self, node: str, *argv: str | bytes | float) -> Any:
        """Sends a command like `call`, but to one server, given as ``host:port``.

        The reply is that server's own: ``MOVED`` and ``LOADING`` are not retried. Blocking commands are refused.
        """
        return await self._execute(Driver.submit_to_node, (node, argv))

    async def call_on_each(self, which: Nodes, *argv: str | bytes | float) -> dict[str, Any]:
        """Sends a command to each of `nodes` at once, and returns each address with its reply or its exception."""
        nodes = await self.nodes(which)
        return dict(zip(nodes, await self._execute(Driver.submit_to_nodes, (nodes, argv)), strict=True))

    @asynccontextmanager
    async def subscribe(
        self,
        *channels: str | bytes,
        patterns: Iterable[str | bytes] = (),
        sharded: Iterable[str | bytes] = (),
        limit: int | None = None,
    ) -> AsyncIterator[Subscription[String]]:
        """Subscribes to channels, patterns and `sharded` channels (``SSUBSCRIBE``) until the ``async with`` block ends.

        Beyond `limit` unread messages, or by default beyond 128 MiB, the oldest are dropped. `Messages.missed`
        counts them. Without `limit`, the reader also gets a `ClientError` (code ``full``) at the gap, and can then read on.
        """
        messages = Subscription[String](limit, channel_list(channels, patterns, sharded))
        messages._redis = self
        try:
            await self._execute(Driver.subscribe, messages)
            yield messages
        finally:
            unsubscribed = self._notify(Driver.unsubscribe, messages)
        # Reached only without an exception: a cancellation does not wait for the server.
        if unsubscribed is not None:
            await asyncio.wait([unsubscribed], timeout=CLEANUP_SECONDS)

    @asynccontextmanager
    async def session(self) -> AsyncIterator[Session[String]]:
        """Reserves a connection, for ``WATCH``, ``MULTI`` and ``EXEC``, until the ``async with`` block ends."""
        state = SessionState()
        try:
            yield Session(self, state)
        finally:
            state.is_ended = True
            self._notify(Driver.end_session, state)

    @asynccontextmanager
    async def monitor(self, *, limit: int | None = None) -> AsyncIterator[Messages[str | bytes]]:
        """Yields the lines of ``MONITOR`` until the ``async with`` block or the connection ends."""
        lines = Messages[str | bytes](limit)
        async with self.session() as session:
            session._state.lines = lines
            await session.call("MONITOR")
            yield lines

    def login(self, password: str, *, username: str | None = None) -> None:
        """Changes the credentials of open and future connections. Without `username`, the user stays the same."""
        self._settings.set_login(password, username)
        driver = self._driver
        if driver is not None and driver.is_usable():
            # Token providers often call from a thread of their own.
            self._settings.apply_login(driver.machine, now_ms())
            driver.loop.call_soon_threadsafe(driver.flush)

    async def aclose(self, *, drain: float | None = None) -> None:
        """Refuses new calls, waits for the accepted ones to end, and closes all connections.

        Calls that block without a limit, or that still wait after `drain` seconds, raise a `ClientError` (code ``closed``).
        Tasks that were created before may still make their first call.
        """
        check_seconds("drain", drain)
        try:
            if drain != 0:
                await asyncio.sleep(0)
                await self._drain(math.inf if drain is None else drain)
        finally:
            await self._close()

    async def destroy(self) -> None:
        """Closes all connections at once. Calls that wait for a reply raise a `ClientError` (code ``closed``)."""
        await self._close()

    def __await__(self) -> Generator[None, None, Self]:
        """Returns this client, for ``await from_url(...)``."""
        yield from ()
        return self

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        await self.aclose()

    def __del__(self) -> None:
        super().__del__()
        # The event loop refers to the driver, and would keep its connections open.
        driver = getattr(self, "_driver", None)
        if driver is not None and driver.is_usable():
            driver.loop.call_soon_threadsafe(driver.close)

    async def _drain(self, seconds: float) -> None:
        self._settings.refuses_calls = True
        driver, self._driver = self._latest_driver, None
        if driver is None or not driver.is_usable():
            return
        if driver.loop is asyncio.get_running_loop():
            await driver.drain(seconds)
        elif driver.loop.is_running():
            await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(driver.drain(seconds), driver.loop))

    async def _close(self) -> None:
        self._settings.refuses_calls = self._settings.is_closed = True
        driver, self._driver = self._latest_driver, None
        if driver is None:
            return
        if not driver.is_usable():
            driver.abandon()
        elif driver.loop is not asyncio.get_running_loop():
            driver.loop.call_soon_threadsafe(driver.close)
        else:
            driver.close()
            if driver.tasks:
                await asyncio.wait(driver.tasks)
            if driver.provider_tasks:
                await asyncio.wait(driver.provider_tasks, timeout=CLEANUP_SECONDS)

    async def _execute(self, operation: Operation, argument: object) -> Any:
        with nullcontext() if self._tracer is None else self._tracer.trace(operation, argument) as trace:
            driver = self._current_driver()
            future, now = driver.loop.create_future(), now_ms()
            requests = (trace.submit if trace else operation)(driver, future, argument, now)
            try:
                driver.schedule_flush(now)
                result = await future
                if trace:
                    trace.result = result
                return result
            except BaseException:
                driver.stop_waiting(future, requests)
                raise

    async def _execute_all(
        self, operation: Operation, commands: Iterable[Iterable[str | bytes | float]], raise_on_error: bool = False
    ) -> Any:
        return checked(await self._execute(operation, [list(argv) for argv in commands]), raise_on_error)

    def _notify(self, operation: Operation, argument: object) -> asyncio.Future[Any] | None:
        """Starts a cleanup whose outcome does not matter. Returns a future for its end, unless the connections are gone."""
        driver = self._driver
        if driver is None or not driver.is_usable():
            return None
        future, now = driver.loop.create_future(), now_ms()
        future.add_done_callback(lambda done: done.exception())
        operation(driver, future, argument, now)
        driver.schedule_flush(now)
        return future

    def _current_driver(self) -> EventLoopDriver:
        """Returns the driver for the running event loop in this process, or raises if the client is closed."""
        driver, loop = self._driver, asyncio.get_running_loop()
        # `getpid` is a system call, so it is made once for each write, not for each command.
        if (
            driver
            and driver.loop is loop
            and not driver.is_closed
            and (driver.is_flush_scheduled or driver.process == getpid())
        ):
            return driver
        if self._settings.refuses_calls:
            raise closed_error()
        if driver is not None:
            if driver.is_usable():
                raise RuntimeError("the client belongs to another event loop that is still open; make one client for each loop")
            driver.abandon()
        replacement = EventLoopDriver(self._settings, loop)
        replacement.earlier_stats = self.stats()
        self._driver = self._latest_driver = replacement
        return replacement

    def _send_cleanup(self, argv: Command) -> None:
        self._notify(Driver.submit, argv)

    def _drivers(self) -> list[Driver]:
        return [self._latest_driver] if self._latest_driver else []


class Session(_Commands[String]):
    """A reserved connection, from `Redis.session`.

    If it is lost, so are the watched keys: calls raise a `ClientError` (code ``session_lost``). Start again in a new session.
    """

    def __init__(self, redis: Redis, state: SessionState) -> None:
        self._redis = redis
        self._state = state

    async def call(self, *argv: str | bytes | float) -> Any:
        """Sends a command like `Redis.call`, and also accepts ``WATCH``, ``UNWATCH``, ``MULTI``, ``EXEC`` and ``DISCARD``."""
        with MultiTracker(self, argv):
            return await self._submit(argv)

    def _submit(self, argv: Command) -> Any:
        return self._redis._execute(Driver.submit_in_session, (self._state, argv))

    async def watch(self, *names: Argument) -> bool:
        """Makes the next transaction give `None` if one of these keys changes before it."""
        return bool(await self.call("WATCH", *names))

    async def unwatch(self) -> bool:
        """Stops watching all keys."""
        return bool(await self.call("UNWATCH"))

    def transaction(self) -> Batch[list[Any] | None]:
        """Returns a `Batch` for a transaction on this connection. Its result is `None` if a watched key has changed."""
        return self._redis._batch(self._transact)

    async def wait(self, num_replicas: int, timeout: int) -> int:
        """Waits up to `timeout` milliseconds for replicas to have the session's writes, and returns their number."""
        return int(await self.call("WAIT", num_replicas, timeout))

    async def waitaof(self, num_local: int, num_replicas: int, timeout: int) -> list[int]:
        """Waits like `wait` until those writes are on disk, and returns the number of primaries and of replicas."""
        return list(await self.call("WAITAOF", num_local, num_replicas, timeout))

    def _transact(self, commands: list[Command]) -> Any:
        if self._is_queueing:
            raise self._queueing_error()
        return self._redis._execute(Driver.submit_transaction_in_session, (self._state, commands))


_MAX_BUSY_SECONDS = 0.002


class Messages(MessageQueue[Item]):
    """An async iterator over the `quorate.client.Message` objects of a subscription, or the lines of a monitor.

    If a subscription cannot resume, the iterator raises the `ClientError` once. The client keeps trying, and you can iterate
    again. With several readers, each item goes to one of them.
    """

    _redis: Redis
    _yield_at = 0.0

    async def get(self, timeout: float | None = None) -> Item | None:
        """Returns the next item, or `None` if none comes within `timeout` seconds. With 0 it does not wait.

        Raises like the iterator, and `ClientError` (code ``closed``) where that would end.
        """
        check_seconds("timeout", timeout)
        if (timeout == 0 and self._is_empty()) or monotonic() > self._yield_at:
            await self._yield()
        item = await self._next(timeout)
        if item is None and self._is_ended:
            raise ended_error()
        return item

    async def subscribe(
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
            await self._redis._execute(Driver.add_channels, (self, added))
        except (Exception, asyncio.CancelledError):
            if not self._is_ended and self._is_own_loop():
                self._redis._notify(Driver.remove_channels, (self, new))
            raise

    async def unsubscribe(
        self: Messages[Message],
        *channels: str | bytes,
        patterns: Iterable[str | bytes] = (),
        sharded: Iterable[str | bytes] = (),
    ) -> None:
        """Removes these channels from the subscription, or all if none is given. Their unread messages stay."""
        self._check_changeable()
        await self._redis._execute(
            Driver.remove_channels, (self, channel_list(channels, patterns, sharded) or [*self._channels])
        )

    def __aiter__(self) -> Messages[Item]:
        return self

    async def __anext__(self) -> Item:
        if self._items and monotonic() > self._yield_at:
            await self._yield()
        if (item := self._take()) is None and (item := await self._next(None)) is None:
            raise StopAsyncIteration
        return item

    async def _yield(self) -> None:
        """Lets the client read its sockets. A reader that never waits would make the server drop the connection."""
        await asyncio.sleep(0)
        self._yield_at = monotonic() + _MAX_BUSY_SECONDS

    async def _next(self, seconds: float | None) -> Item | None:
        """Returns the next item, or `None` at the end or after `seconds`."""
        loop = asyncio.get_running_loop()
        deadline = math.inf if seconds is None else loop.time() + seconds
        while (item := self._take()) is None and not self._is_ended and loop.time() < deadline:
            if not self._is_own_loop():
                raise RuntimeError("the subscription belongs to another event loop")
            reader = loop.create_future()
            self._readers.add(reader)
            try:
                await (reader if deadline == math.inf else asyncio.wait([reader], timeout=deadline - loop.time()))
            finally:
                self._readers.discard(reader)
        return item

    def _is_own_loop(self) -> bool:
        return not isinstance(self._driver, EventLoopDriver) or self._driver.loop is asyncio.get_running_loop()


class Subscription(Messages[Message], Generic[String]):
    """The `Messages` of `Redis.subscribe`. Type checkers know whether iterating gives text or bytes."""

    if TYPE_CHECKING:

        def __aiter__(self) -> Self: ...
        async def __anext__(self) -> TypedMessage[String]: ...
