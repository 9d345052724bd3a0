"""The part of a driver that does not depend on its runtime."""

from __future__ import annotations

import math
import os
import socket
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from time import monotonic_ns
from traceback import walk_tb
from typing import Any, Protocol, TypeAlias, final

from .._errors import ClientError, ReplyError
from .._records.client import (
    ClientOutput,
    Close,
    Connect,
    CredentialsNeeded,
    Done,
    Ended,
    Event,
    Failed,
    Interrupted,
    Message,
    Monitored,
    Nodes,
    Stats,
)
from . import sockets, statistics
from .endpoint import AddressMapError, Endpoint
from .events import Listener
from .messages import Channel, Item, MessageQueue, channel_of, ended_error
from .outputs import Parts, Write
from .provider import Answer, AsyncProvider, ProviderCalls
from .reading import READ_SIZE, RECORD_SIZE, Source
from .settings import Settings

Argv: TypeAlias = Sequence[str | bytes | float]
Operation: TypeAlias = Callable[["Driver", "Waiter", Any, int], Sequence[int]]
"""A method of `Driver` that takes a waiter, one argument and the time. It returns the requests that `Driver.cancel` needs."""
ChannelChange: TypeAlias = tuple[MessageQueue[Message], Sequence[Channel]]

CLEANUP_SECONDS = 1.0
"""The longest that the end of a ``with`` block waits for the server to confirm it."""

_LONGEST_LIFETIME_MS = 1 << 40


def now_ms() -> int:
    return monotonic_ns() // 1_000_000


def closed_error(may_be_done: bool = False) -> ClientError:
    return ClientError("the client was closed", "closed", may_be_done)


def check_seconds(name: str, seconds: float | None) -> None:
    if isinstance(seconds, bool) or not isinstance(seconds, int | float | None):
        raise TypeError(f"{name} must be a number of seconds or None, not {type(seconds).__name__}")
    if seconds is not None and not seconds >= 0:
        raise ClientError(f"{name} must be at least 0, not {seconds!r}", "invalid_argument")


def node_names(reply: list[str | bytes]) -> list[str]:
    """Returns the addresses in a reply to `Driver.submit_nodes` as `str`, also for a client without an encoding."""
    return [name if isinstance(name, str) else name.decode() for name in reply]


def is_own_error(error: BaseException) -> bool:
    """Returns whether an exception passed only through this package and codecs, and so did not come from a signal handler."""
    packages = {frame.f_globals.get("__name__", "").partition(".")[0] for frame, _ in walk_tb(error.__traceback__)}
    return isinstance(error, Exception) and packages <= {"quorate", "encodings"}


class Waiter(Protocol):
    """Receives the outcome of an operation. `asyncio.Future` is one."""

    def done(self) -> bool: ...
    def set_result(self, result: Any, /) -> None: ...
    def set_exception(self, error: Exception, /) -> None: ...


class SessionState:
    """A session. The machine learns of it with its first command."""

    def __init__(self) -> None:
        self.driver: Driver | None = None
        self.number = 0
        self.is_ended = False
        self.requests: deque[int] = deque()
        self.lines: MessageQueue[str | bytes] | None = None


@final
class _Batch:
    """Requests that share a waiter. It gets all replies in order, or the first failure unless it `keeps_failures`."""

    __slots__ = ("keeps_failures", "raises_reply_errors", "remaining", "replies", "waiter")

    def __init__(self, waiter: Waiter, requests: Sequence[int], raises_reply_errors: bool, keeps_failures: bool) -> None:
        self.waiter = waiter
        self.replies: dict[int, Any] = dict.fromkeys(requests)
        self.remaining = len(requests)
        self.raises_reply_errors = raises_reply_errors
        self.keeps_failures = keeps_failures


class Driver(ABC):
    """A machine and the waiters for its requests. Subclasses supply connections and timers. One thread uses it at a time."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.machine = settings.new_machine(now_ms())
        self.process = os.getpid()
        self.is_closed = False
        self.pending: dict[int, Waiter | _Batch] = {}
        self.sessions: dict[int, SessionState] = {}
        self.monitors: dict[int, MessageQueue[str | bytes]] = {}
        self.subscribers: dict[Channel, set[MessageQueue[Message]]] = {}
        self.subscriptions: set[MessageQueue[Message]] = set()
        self.provider_calls = ProviderCalls()
        self.earlier_stats = Stats()
        """The counters of replaced machines that this one has not inherited."""
        self.read_buffer = memoryview(bytearray(READ_SIZE))
        self._idle_waiters: list[Waiter] = []
        # The last exception of a connection and of the provider, each with the text that the machine got for it.
        self._causes: dict[str, tuple[str, BaseException]] = {}

    # Operations. The caller flushes afterwards.

    def submit(self, waiter: Waiter, argv: Argv, now: int) -> Sequence[int]:
        request = self.machine._submit(argv, now)
        self.pending[request] = waiter
        return (request,)

    def submit_attempt(self, waiter: Waiter, attempt: tuple[int, Argv], now: int) -> Sequence[int]:
        wait_ms, argv = attempt
        request = self.machine.submit_attempt(argv, wait_ms, now)
        self.pending[request] = waiter
        return (request,)

    def submit_pipeline(self, waiter: Waiter, commands: Sequence[Argv], now: int) -> Sequence[int]:
        return self._add_batch(waiter, self.machine.submit_all(commands, now), raises_reply_errors=False)

    def submit_transaction(self, waiter: Waiter, commands: Sequence[Argv], now: int) -> Sequence[int]:
        request = self.machine.submit_transaction(commands, now)
        self.pending[request] = waiter
        return (request,)

    def submit_script(self, waiter: Waiter, script: tuple[str, Argv], now: int) -> Sequence[int]:
        """Submits an ``EVAL`` by its hash, and with its source only if the machine does not know that."""
        sha, argv = script
        try:
            request = self.machine.submit_script((str(argv[0]).replace("EVAL", "EVALSHA"), sha, *argv[2:]), now)
        except ClientError as error:
            if error.code != "invalid_argument":
                raise
            request = self.machine.submit_script(argv, now)
        self.pending[request] = waiter
        return (request,)

    def submit_nodes(self, waiter: Waiter, which: Nodes, now: int) -> Sequence[int]:
        request = self.machine.submit_nodes(which, now)
        self.pending[request] = waiter
        return (request,)

    def submit_to_node(self, waiter: Waiter, command: tuple[str, Argv], now: int) -> Sequence[int]:
        request = self.machine.submit_to(*command, now)
        self.pending[request] = waiter
        return (request,)

    def submit_to_nodes(self, waiter: Waiter, command: tuple[Sequence[str], Argv], now: int) -> Sequence[int]:
        """Submits a command to all of the nodes or to none. The result has each one's reply or exception."""
        nodes, argv = command
        requests: list[int] = []
        try:
            for node in nodes:
                requests.append(self.machine.submit_to(node, argv, now))
        except ClientError:
            for request in requests:
                self.machine.cancel(request, now)
            raise
        return self._add_batch(waiter, requests, raises_reply_errors=False, keeps_failures=True)

    def submit_in_session(self, waiter: Waiter, command: tuple[SessionState, Argv], now: int) -> Sequence[int]:
        return self._submit_in(waiter, self.machine.submit_in, *command, now)

    def submit_transaction_in_session(
        self, waiter: Waiter, batch: tuple[SessionState, Sequence[Argv]], now: int
    ) -> Sequence[int]:
        return self._submit_in(waiter, self.machine.submit_transaction_in, *batch, now)

    def _submit_in(
        self, waiter: Waiter, submit: Callable[..., int], session: SessionState, argument: object, now: int
    ) -> Sequence[int]:
        if session.is_ended:
            raise ClientError("the session has ended", "unknown_session")
        if session.driver is None:
            session.driver, session.number = self, self.machine.session()
            self.sessions[session.number] = session
            if session.lines:
                session.lines._driver, session.lines._is_monitor = self, True
                self.monitors[session.number] = session.lines
        elif session.driver.process != self.process:
            raise ClientError("the session was opened before a fork and belongs to the parent process", "session_lost")
        elif session.driver is not self:
            raise ClientError("the session's connection was closed", "session_lost")
        request = submit(session.number, argument, now)
        while session.requests and session.requests[0] not in self.pending:
            session.requests.popleft()
        session.requests.append(request)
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
        queue._driver = self
        self.subscriptions.add(queue)
        return self._join_channels(waiter, queue, queue._channels, now)

    def add_channels(self, waiter: Waiter, change: ChannelChange, now: int) -> Sequence[int]:
        queue, channels = change
        self._check_subscription(queue)
        queue._channels.update(dict.fromkeys(channels))
        return self._join_channels(waiter, queue, channels, now)

    def remove_channels(self, waiter: Waiter, change: ChannelChange, now: int) -> Sequence[int]:
        """Removes channels from a subscription. It cannot be cancelled."""
        queue, channels = change
        self._check_subscription(queue)
        for channel in channels:
            queue._channels.pop(channel, None)
        self._leave_channels(waiter, queue, channels, now)
        return ()

    def unsubscribe(self, waiter: Waiter, queue: MessageQueue[Message], now: int) -> Sequence[int]:
        """Ends a subscription. It cannot be cancelled."""
        self._leave_channels(waiter, queue, queue._channels, now)
        queue._end()
        self.subscriptions.discard(queue)
        return ()

    def login(self, waiter: Waiter, _: None, now: int) -> Sequence[int]:
        self.settings.apply_login(self.machine, now)
        waiter.set_result(None)
        return ()

    def wait_until_idle(self, waiter: Waiter, _: None, now: int) -> Sequence[int]:
        """Ends when the connections can be closed."""
        self._idle_waiters.append(waiter)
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
        self.subscriptions = set()
        self._wake_idle_waiters()

    def queues(self) -> set[MessageQueue[Any]]:
        return set[MessageQueue[Any]](self.monitors.values()).union(self.subscriptions)

    def stats(self) -> Stats:
        """Returns the statistics. Any thread may call this."""
        stats = statistics.total([self.earlier_stats, self.machine.stats()])
        return statistics.without_gauges(stats) if self.is_closed else stats

    def follow_listeners(self) -> None:
        """Updates the machine's event level. Any thread may call this.

        `logging` does not announce changes, so drivers call this before their input, but for replies once a millisecond.
        """
        self.machine.set_event_level(self.settings.listeners.lowest_level())

    def _check_subscription(self, queue: MessageQueue[Message]) -> None:
        if queue._is_ended:
            raise ended_error()
        if queue not in self.subscriptions:
            raise ClientError("the subscription is in use by the call that a signal handler interrupted", "invalid_argument")

    def _join_channels(
        self, waiter: Waiter, queue: MessageQueue[Message], channels: Iterable[Channel], now: int
    ) -> Sequence[int]:
        """Subscribes even to channels that have subscribers: only the server's answer shows that a subscription works."""
        requests = []
        for channel in channels:
            self.subscribers.setdefault(channel, set()).add(queue)
            name, pattern, sharded = channel
            requests.append(self.machine.subscribe(name, now, pattern=pattern, sharded=sharded))
        return self._add_batch(waiter, requests, raises_reply_errors=True)

    def _leave_channels(self, waiter: Waiter, queue: MessageQueue[Message], channels: Iterable[Channel], now: int) -> None:
        requests = []
        for channel in channels:
            queues = self.subscribers.get(channel, set())
            if queues == {queue}:
                del self.subscribers[channel]
                name, pattern, sharded = channel
                requests.append(self.machine.unsubscribe(name, now, pattern=pattern, sharded=sharded))
            queues.discard(queue)
        self._add_batch(waiter, requests, raises_reply_errors=False)

    def _wake_idle_waiters(self) -> None:
        for waiter in self._idle_waiters:
            if not waiter.done():
                waiter.set_result(None)
        self._idle_waiters = []

    def _add_batch(
        self, waiter: Waiter, requests: Sequence[int], raises_reply_errors: bool, keeps_failures: bool = False
    ) -> Sequence[int]:
        if requests:
            self.pending.update(dict.fromkeys(requests, _Batch(waiter, requests, raises_reply_errors, keeps_failures)))
        else:
            waiter.set_result([])
        return requests

    # Outputs.

    def flush(self) -> None:
        """Handles the machine's outputs until there are none."""
        while not self.is_closed and (outputs := self.machine._drain()):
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
                elif type(output) is Write:
                    self._send(output.link, output.parts)
                else:
                    self._handle(output)
        if self._idle_waiters and self.machine.wind_down():
            self._wake_idle_waiters()

    def _handle(self, output: ClientOutput) -> None:
        match output:
            case Message():
                for queue in self.subscribers.get(channel_of(output, self.settings.encoding), ()):
                    self._deliver(queue, output, len(output.channel) + len(output.payload))
            case Connect(link):
                if self.process != os.getpid():
                    self.close("the process forked during the call")
                elif not self.is_closed:
                    self._connect(link, self.settings.endpoint(output))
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
                    self._deliver(lines, line, len(line))
            case Ended(number):
                self._end_monitor(number)
            case Event():
                if receivers := self.settings.listeners.receivers(output):
                    self._publish(output, receivers)
            case CredentialsNeeded():
                provider = self.settings.provider
                if provider is not None and not self.is_closed and (call := self.provider_calls.start()):
                    self._ask_provider(provider, call)

    def _deliver(self, queue: MessageQueue[Item], item: Item, size: int) -> None:
        if dropped := queue._add(item, size):
            self.machine._messages_dropped(dropped, now_ms())

    def _end_monitor(self, session: int) -> None:
        if lines := self.monitors.pop(session, None):
            lines._end()

    def _fail(self, request: int, error: Exception) -> None:
        target = self.pending.get(request)
        if isinstance(target, _Batch) and target.keeps_failures:
            target.replies[request] = error
            target.remaining -= 1
            if not target.remaining and not target.waiter.done():
                target.waiter.set_result(list(target.replies.values()))
        elif isinstance(target, _Batch):
            self._fail_batch(target, error)
        elif target is not None and not target.done():
            target.set_exception(error)
        self.pending.pop(request, None)

    def _fail_batch(self, batch: _Batch, error: Exception) -> None:
        if not batch.waiter.done():
            batch.waiter.set_exception(error)
        self.cancel(batch.waiter, list(batch.replies))

    def _with_cause(self, error: Exception) -> Exception:
        """Chains the exception of the last failed connection or provider call to an error that it caused."""
        for text, cause in self._causes.values():
            if isinstance(error, ClientError) and text in error._cause_text:
                error.__cause__ = cause
        return error

    # Credentials.

    def report_answer(self, call: int, answer: Answer) -> None:
        """Reports to the machine what a call of the credential provider has returned or raised."""
        if not self.provider_calls.finish(call, answer) or self.is_closed:
            return
        self.follow_listeners()
        if isinstance(answer, BaseException):
            # The exception's message may quote a secret.
            text = f"{type(answer).__name__} was raised"
            self._causes["provider"] = text, answer
            self.machine.credentials_failed(text, now_ms())
            return
        if answer.username is not None:
            self.settings.username = answer.username
        lifetime_ms = None if answer.lifetime is None else math.ceil(min(answer.lifetime * 1000, _LONGEST_LIFETIME_MS))
        self.machine.credentials_provided(answer.password, now_ms(), username=self.settings.username, lifetime_ms=lifetime_ms)

    # Connections.

    def receive(self, link: int, source: Source, now: int) -> int:
        """Reads once, and returns the number of bytes. After a flush, the rest of a large string is read in place."""
        unfilled = self.machine._unfilled(link)
        if unfilled is None or len(unfilled) < RECORD_SIZE:
            if count := source.read_into(self.read_buffer):
                self.machine._received(link, self.read_buffer[:count], now)
        elif count := source.read_into(unfilled):
            self.machine._filled(link, count, now)
        return count

    def report_closed(self, link: int, cause: BaseException | None) -> None:
        """Reports to the machine that a connection ended or could not be established."""
        text = None
        if cause is not None:
            text = sockets.describe(cause)
            self._causes["connection"] = text, (isinstance(cause, AddressMapError) and cause.__cause__) or cause
        self.follow_listeners()
        self.report(self.machine.closed, link, now_ms(), text)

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
    def _publish(self, event: Event, receivers: list[Listener]) -> None:
        """Has the receivers called later, outside the driver."""

    @abstractmethod
    def _ask_provider(self, function: AsyncProvider, call: int, /) -> None:
        """Starts a call of the provider, whose outcome goes to `report_answer`."""

    @abstractmethod
    def _connect(self, link: int, endpoint: Endpoint) -> None: ...

    @abstractmethod
    def _send(self, link: int, parts: Parts) -> None: ...

    @abstractmethod
    def _disconnect(self, link: int) -> None: ...

    @abstractmethod
    def _disconnect_all(self) -> None: ...
