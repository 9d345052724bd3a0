"""The part of a driver that does not depend on its runtime."""

from __future__ import annotations

import os
import socket
import ssl
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from time import monotonic_ns
from traceback import walk_tb
from typing import Any, Protocol, TypeAlias, final

from .._client import ClientOutput, Close, Connect, Done, Ended, Failed, Interrupted, Message, Monitored, Send
from .._errors import ClientError, ReplyError
from .._quorate import RedisClient
from . import sockets
from .messages import Channel, MessageQueue, channel_of

Argv: TypeAlias = Sequence[str | bytes | float]
Operation: TypeAlias = Callable[["Driver", "Waiter", Any, int], Sequence[int]]
"""A method of `Driver` that takes a waiter, one argument and the time. It returns the requests that `Driver.cancel` needs."""

CLEANUP_SECONDS = 1.0
"""The longest that the end of a ``with`` block waits for the server to confirm it."""


def now_ms() -> int:
    return monotonic_ns() // 1_000_000


def closed_error(may_be_done: bool = False) -> ClientError:
    return ClientError("the client was closed", "closed", may_be_done)


def is_own_error(error: BaseException) -> bool:
    """Returns whether an exception passed only through this package and codecs, and so did not come from a signal handler."""
    packages = {frame.f_globals.get("__name__", "").partition(".")[0] for frame, _ in walk_tb(error.__traceback__)}
    return isinstance(error, Exception) and packages <= {"quorate", "encodings"}


class Waiter(Protocol):
    """Receives the outcome of an operation. `asyncio.Future` is one."""

    def done(self) -> bool: ...
    def set_result(self, result: Any, /) -> None: ...
    def set_exception(self, error: Exception, /) -> None: ...


class Settings:
    """The state of a client that outlives its machine, which is replaced after a fork or an interrupt."""

    def __init__(self, url: str, encoding: str | None, tls: ssl.SSLContext | None) -> None:
        if tls is not None and not _is_tls_context(tls):
            raise TypeError(
                f"tls must be an ssl.SSLContext or None, not {type(tls).__name__}; a rediss:// URL also turns TLS on"
            )
        if tls is not None and tls.protocol == ssl.PROTOCOL_TLS_SERVER:
            raise ClientError("tls must be a client's context, not one of PROTOCOL_TLS_SERVER", "invalid_argument")
        self.encoding = encoding
        self.is_closed = False
        self._url = url
        self._tls = tls
        self._login: tuple[str, str | None] | None = None

    def set_login(self, password: str, username: str | None) -> None:
        if not isinstance(password, str) or not isinstance(username, str | None):
            raise TypeError("password and username must be str")
        if any("\ud800" <= character <= "\udfff" for character in password + (username or "")):
            raise ClientError("password and username must be valid Unicode", "invalid_argument")
        if username is None and self._login:
            username = self._login[1]
        self._login = password, username

    def apply_login(self, machine: RedisClient) -> None:
        if self._login:
            password, username = self._login
            machine.login(password, now_ms(), username=username)

    def new_machine(self) -> RedisClient:
        errors = "surrogateescape" if self.encoding else "strict"
        machine = RedisClient(self._url, encoding=self.encoding, errors=errors, tls=self._tls is not None)
        self.apply_login(machine)
        return machine

    def tls_context(self) -> ssl.SSLContext:
        return self._tls or sockets.default_tls_context()


def _is_tls_context(value: object) -> bool:
    # gevent and truststore replace `ssl.SSLContext`, so a valid context need not be an instance of it.
    return hasattr(value, "wrap_socket") and hasattr(value, "protocol")


class SessionState:
    """A session. The machine learns of it with its first command."""

    def __init__(self) -> None:
        self.driver: Driver | None = None
        self.number = 0
        self.is_ended = False
        self.requests: list[int] = []
        self.lines: MessageQueue[str | bytes] | None = None


@final
class _Batch:
    """Requests that share a waiter. It gets all replies in order, or the first failure."""

    __slots__ = ("raises_reply_errors", "remaining", "replies", "waiter")

    def __init__(self, waiter: Waiter, requests: Sequence[int], raises_reply_errors: bool) -> None:
        self.waiter = waiter
        self.replies: dict[int, Any] = dict.fromkeys(requests)
        self.remaining = len(requests)
        self.raises_reply_errors = raises_reply_errors


class Driver(ABC):
    """A machine and the waiters for its requests. Subclasses supply connections and timers. One thread uses it at a time."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.machine = settings.new_machine()
        self.process = os.getpid()
        self.is_closed = False
        self.pending: dict[int, Waiter | _Batch] = {}
        self.sessions: dict[int, SessionState] = {}
        self.monitors: dict[int, MessageQueue[str | bytes]] = {}
        self.subscribers: dict[Channel, set[MessageQueue[Message]]] = {}
        self._last_cause: BaseException | None = None

    # Operations. The caller flushes afterwards.

    def submit(self, waiter: Waiter, argv: Argv, now: int) -> Sequence[int]:
        request = self.machine.submit(argv, now)
        self.pending[request] = waiter
        return (request,)

    def submit_pipeline(self, waiter: Waiter, commands: Sequence[Argv], now: int) -> Sequence[int]:
        return self._add_batch(waiter, self.machine.submit_all(commands, now), raises_reply_errors=False)

    def submit_transaction(self, waiter: Waiter, commands: Sequence[Argv], now: int) -> Sequence[int]:
        request = self.machine.submit_transaction(commands, now)
        self.pending[request] = waiter
        return (request,)

    def submit_in_session(self, waiter: Waiter, command: tuple[SessionState, Argv], now: int) -> Sequence[int]:
        session, argv = command
        if session.is_ended:
            raise ClientError("the session has ended", "unknown_session")
        if session.driver is None:
            session.driver, session.number = self, self.machine.session()
            self.sessions[session.number] = session
            if session.lines:
                session.lines._driver = self
                self.monitors[session.number] = session.lines
        elif session.driver.process != self.process:
            raise ClientError("the session was opened before a fork and belongs to the parent process", "session_lost")
        elif session.driver is not self:
            raise ClientError("the session's connection was closed", "session_lost")
        request = self.machine.submit_in(session.number, argv, now)
        session.requests = [*filter(self.pending.__contains__, session.requests), request]
        self.pending[request] = waiter
        return (request,)

    def end_session(self, waiter: Waiter, session: SessionState, now: int) -> Sequence[int]:
        if self.sessions.get(session.number) is session:
            del self.sessions[session.number]
            self.machine.end_session(session.number, now)
            # The machine never answers calls that other threads or tasks still have in flight there.
            for request in session.requests:
                self._fail(request, ClientError("the session ended before the reply came", "session_lost", True))
            self._end_monitor(session.number)
        waiter.set_result(None)
        return ()

    def subscribe(self, waiter: Waiter, queue: MessageQueue[Message], now: int) -> Sequence[int]:
        """Subscribes even to channels that have subscribers: only the server's answer shows that a subscription works."""
        queue._driver = self
        requests = []
        for channel in queue._channels:
            self.subscribers.setdefault(channel, set()).add(queue)
            name, pattern, sharded = channel
            requests.append(self.machine.subscribe(name, now, pattern=pattern, sharded=sharded))
        return self._add_batch(waiter, requests, raises_reply_errors=True)

    def unsubscribe(self, waiter: Waiter, queue: MessageQueue[Message], now: int) -> Sequence[int]:
        """Ends a subscription. It cannot be cancelled."""
        requests = []
        for channel in queue._channels:
            queues = self.subscribers.get(channel, set())
            if queues == {queue}:
                del self.subscribers[channel]
                name, pattern, sharded = channel
                requests.append(self.machine.unsubscribe(name, now, pattern=pattern, sharded=sharded))
            queues.discard(queue)
        queue._end()
        self._add_batch(waiter, requests, raises_reply_errors=False)
        return ()

    def login(self, waiter: Waiter, _: None, now: int) -> Sequence[int]:
        self.settings.apply_login(self.machine)
        waiter.set_result(None)
        return ()

    def cancel(self, waiter: Waiter, requests: Sequence[int]) -> None:
        """Cancels those of an operation's requests that are still pending."""
        now = now_ms()
        # Last first: cancelling a blocking command must not release the commands that wait behind it.
        for request in reversed(requests):
            target = self.pending.get(request)
            if target is waiter or (isinstance(target, _Batch) and target.waiter is waiter):
                del self.pending[request]
                try:
                    self.machine.cancel(request, now)
                except ClientError as error:
                    # Its outcome is among the outputs that have not been handled yet.
                    if error.code != "unknown_request":
                        raise

    def close(self, reason: str | None = None, cause: BaseException | None = None) -> None:
        """Closes all connections for good. Without a `reason`, the user closed the client, and subscriptions end quietly."""

        def error() -> ClientError:
            made = closed_error(True) if reason is None else ClientError(reason, "unknown_outcome", True)
            made.__cause__ = cause
            return made

        self.is_closed = True
        self._disconnect_all()
        for target in self.pending.values():
            waiter = target.waiter if isinstance(target, _Batch) else target
            if not waiter.done():
                waiter.set_exception(error())
        for queue in self.queues():
            queue._end(None if reason is None else error())
        self.pending, self.sessions, self.monitors, self.subscribers = {}, {}, {}, {}

    def queues(self) -> set[MessageQueue[Any]]:
        return set[MessageQueue[Any]](self.monitors.values()).union(*self.subscribers.values())

    def _add_batch(self, waiter: Waiter, requests: Sequence[int], raises_reply_errors: bool) -> Sequence[int]:
        if requests:
            self.pending.update(dict.fromkeys(requests, _Batch(waiter, requests, raises_reply_errors)))
        else:
            waiter.set_result([])
        return requests

    # Outputs.

    def flush(self) -> None:
        """Handles the machine's outputs until there are none."""
        while not self.is_closed and (outputs := self.machine.drain()):
            pending = self.pending
            for output in outputs:
                if type(output) is Done:
                    request, reply = output.request, output.reply
                    target = pending.get(request)
                    if type(target) is _Batch:
                        target.replies[request] = reply
                        target.remaining -= 1
                        if target.raises_reply_errors and type(reply) is ReplyError:
                            self._fail_batch(target, reply)
                        elif not target.remaining and not target.waiter.done():
                            target.waiter.set_result(list(target.replies.values()))
                    elif target is None or target.done():
                        pass
                    elif type(reply) is ReplyError:
                        target.set_exception(reply)
                    else:
                        target.set_result(reply)
                    # Only now: after an interrupt, `close` ends the waiters that are still pending.
                    pending.pop(request, None)
                elif type(output) is Send:
                    self._send(output.link, output.data)
                else:
                    self._handle(output)

    def _handle(self, output: ClientOutput) -> None:
        match output:
            case Message():
                for queue in self.subscribers.get(channel_of(output, self.settings.encoding), ()):
                    queue._add(output)
            case Connect(link, (host, port), tls):
                if self.process != os.getpid():
                    self.close("the process forked during the call")
                elif not self.is_closed:
                    self._connect(link, host, port, self.settings.tls_context() if tls else None)
            case Close(link):
                self._disconnect(link)
            case Failed(request, error):
                if not isinstance(error, UnicodeError) and not is_own_error(error):
                    raise error  # A signal handler ran while the machine built a reply.
                self._fail(request, self._with_cause(error))
            case Interrupted():
                for queue in set[MessageQueue[Message]]().union(*self.subscribers.values()):
                    queue.interruptions += 1
                    errors = (self.machine.subscription_error(n, pattern=p, sharded=s) for n, p, s in queue._channels)
                    queue._set_errors(self._with_cause(error) for error in errors if error is not None)
            case Monitored(number, line):
                if lines := self.monitors.get(number):
                    lines._add(line)
            case Ended(number):
                self._end_monitor(number)

    def _end_monitor(self, session: int) -> None:
        if lines := self.monitors.pop(session, None):
            lines._end()

    def _fail(self, request: int, error: Exception) -> None:
        target = self.pending.get(request)
        if isinstance(target, _Batch):
            self._fail_batch(target, error)
        elif target is not None and not target.done():
            target.set_exception(error)
        self.pending.pop(request, None)

    def _fail_batch(self, batch: _Batch, error: Exception) -> None:
        if not batch.waiter.done():
            batch.waiter.set_exception(error)
        self.cancel(batch.waiter, list(batch.replies))

    def _with_cause(self, error: Exception) -> Exception:
        """Chains the exception of the last failed connection to an error that names it."""
        if self._last_cause is not None and sockets.describe(self._last_cause) in str(error):
            error.__cause__ = self._last_cause
        return error

    # Connections.

    def report_closed(self, link: int, cause: BaseException | None) -> None:
        """Reports to the machine that a connection ended or could not be established."""
        self._last_cause = cause or self._last_cause
        self.report(self.machine.closed, link, now_ms(), None if cause is None else sockets.describe(cause))

    def report(self, event: Callable[..., None], link: int, *arguments: Any) -> None:
        """Reports a connection's event to the machine. Ignores a connection that the machine has already decided to close."""
        try:
            event(link, *arguments)
        except ClientError as error:
            if error.code != "unknown_link":
                raise

    def plan_attempts(self, addresses: Sequence[sockets.AddressInfo]) -> tuple[list[sockets.AddressInfo], int]:
        """Returns a name's addresses in the order in which they are tried, and the milliseconds between two attempts."""
        order, delay_ms = self.machine.plan_attempts([address[0] == socket.AF_INET6 for address in addresses])
        return [addresses[index] for index in order], delay_ms

    @abstractmethod
    def _connect(self, link: int, host: str, port: int, context: ssl.SSLContext | None) -> None: ...

    @abstractmethod
    def _send(self, link: int, data: bytes) -> None: ...

    @abstractmethod
    def _disconnect(self, link: int) -> None: ...

    @abstractmethod
    def _disconnect_all(self) -> None: ...
