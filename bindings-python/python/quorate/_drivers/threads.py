"""The driver of `quorate.blocking`: connections and timers on poll(2)."""

from __future__ import annotations

from collections import deque
from collections.abc import Sized

from .._errors import ReplyError
from .._records.client import Event
from . import provider, sockets
from .base import Driver, Waiter, now_ms
from .connection import Connection, Connector, Lookup, start_thread
from .endpoint import Endpoint
from .event_thread import EventThread
from .events import Listener
from .outputs import Parts
from .poller import WRITE, Poller
from .reading import READS_PER_POLL
from .settings import Settings


class PollingDriver(Driver):
    """A driver that makes progress only inside `poll`. `quorate._drivers.dispatcher` decides which thread calls that."""

    def __init__(self, settings: Settings, events: EventThread) -> None:
        super().__init__(settings)
        self.events = events
        self.poller = Poller()
        self.is_polling = False
        self.polled_at = 0
        self._is_asking = False
        self._connections: dict[int, Connection] = {}
        self._connectors: dict[int, Connector] = {}
        self._lookups: dict[Endpoint, Lookup] = {}
        self._answers: deque[tuple[int, provider.Answer]] = deque()
        # Connections that were written to since their last read: handshakes and pings need polling, too.
        self._unanswered: set[int] = set()

    def is_busy(self) -> bool:
        """Returns whether anything waits for the network or the credential provider."""
        return bool(
            self.pending or self.subscriptions or self.monitors or self._unanswered or self._connectors or self._is_asking
        )

    def catch_up(self) -> None:
        """Reads what arrived while no thread polled. It takes two reads to see a close that follows data."""
        if self.poll(0, ()):
            self.poll(0, ())

    def poll(self, until: float, new_calls: Sized) -> bool:
        """Waits for a socket, a timer, the waker or the time `until`, and handles it. Returns whether a socket was ready.

        It does not wait if there are `new_calls`. A thread that adds one checks `is_polling` afterwards, and uses the
        waker.
        """
        if self.is_closed:
            return False
        started, due = now_ms(), self.machine.next_tick_ms
        if due is not None and due < until:
            until = due
        for connector in self._connectors.values():
            until = min(until, connector.next_attempt_at)
        self.is_polling = True
        ready = self.poller.wait(0 if new_calls or until < started else until - started)
        self.is_polling = False
        now = now_ms()
        if now != self.polled_at:
            self.polled_at = now
            self.follow_listeners()
        unread = []
        for descriptor, events in ready:
            target = self.poller.handlers[descriptor]
            if type(target) is Connection:
                if events & WRITE:
                    target.write_unsent()
                # A lone caller's reply is usually one record, and if not, the next poll finds the others.
                target.reads_all_records = until <= started or len(self.pending) != 1
                self._read(target, now)
                if target.has_more:
                    unread.append(target)
            elif target is None:
                self.poller.clear_waker()
            else:
                target.ready.append(descriptor)
        if unread:
            self._read_on(unread)
        while self._answers:
            self.report_answer(*self._answers.popleft())
            self._is_asking = self.provider_calls.is_waiting()
        if self._connectors:
            for link in list(self._connectors):
                self._advance(link)
        # A timer fires only after a poll that began when it was due, so a reply that came in time is never called late.
        if due is not None and due <= started:
            self.machine.tick(now_ms())
        self.flush()
        return bool(ready)

    def exchange(self, waiter: Waiter, started: int, until: int, new_calls: Sized) -> bool:
        """Does `flush` and `poll` for the usual command of a lone caller: one write, then one read with the reply.

        Returns false at the first thing that differs. `flush` and `poll` then go on from there.
        """
        send = self.machine._only_send()
        if send is None:
            return False
        link, data, due = send
        connection = self._connections.get(link)
        if connection is None:
            return False
        connection.write_one(data)
        if due is not None and due < until:
            until = due
        self.is_polling = True
        ready = self.poller.wait(0 if new_calls or until < started or connection.is_lost else until - started)
        self.is_polling = False
        connection.reads_all_records = False
        if ready == connection.only_readable and (count := connection.read_into(self.read_buffer)):
            now = now_ms()
            if now != self.polled_at:
                self.polled_at = now
                self.follow_listeners()
            if done := self.machine._only_reply(link, self.read_buffer, count, now):
                request, reply = done
                if type(reply) is ReplyError:
                    waiter.set_exception(reply)
                else:
                    waiter.set_result(reply)
                del self.pending[request]
                if not connection.is_lost:
                    return True
        else:
            self._unanswered.add(link)
        if connection.is_lost:
            self._read(connection, now_ms())
        return False

    def _read(self, connection: Connection, now: int) -> None:
        link = connection.link
        while self.receive(link, connection, now):
            self._unanswered.discard(link)
            if not connection.is_lost:
                return
        if connection.is_lost:
            self._disconnect(link)
            self.report_closed(link, connection.error)

    def _read_on(self, connections: list[Connection]) -> None:
        """Reads from connections that have filled the buffer. Each flush may find the start of a large string."""
        for connection in connections:
            for _ in range(READS_PER_POLL):
                self.flush()
                if connection.link not in self._connections:
                    break
                self._read(connection, now_ms())
                if not connection.has_more:
                    break

    def _advance(self, link: int) -> None:
        try:
            established = self._connectors[link].advance(now_ms())
        except OSError as error:
            if not sockets.is_system_error(error):
                raise
            self._disconnect(link)
            self.report_closed(link, error)
            return
        if established:
            self._connections[link] = Connection(self.poller, link, established)
            del self._connectors[link]
            self.report(self.machine.connected, link, now_ms())

    def _publish(self, event: Event, receivers: list[Listener]) -> None:
        self.events.publish(event, receivers)

    def _ask_provider(self, function: provider.AsyncProvider, call: int, /) -> None:
        answers, wake = self._answers, self.poller.wake

        def ask() -> None:
            answers.append((call, provider.answer_of(provider.call(function))))
            wake()

        self._is_asking = True
        if not start_thread(ask):
            ask()

    def _connect(self, link: int, endpoint: Endpoint) -> None:
        # Connections share a lookup that is in flight, so a hung resolver costs one thread for each name.
        self._lookups = {target: lookup for target, lookup in self._lookups.items() if lookup.result is None}
        if endpoint not in self._lookups:
            self._lookups[endpoint] = Lookup(endpoint, self.settings.address_map, self.poller.wake)
        self._connectors[link] = Connector(self.poller, self._lookups[endpoint], self.plan_attempts)
        self._advance(link)

    def _send(self, link: int, parts: Parts) -> None:
        if connection := self._connections.get(link):
            self._unanswered.add(link)
            connection.write(parts)
            if connection.is_lost:
                # The server's last bytes, such as a TLS alert, explain the failure better than the write error.
                self._read(connection, now_ms())

    def _disconnect(self, link: int) -> None:
        self._unanswered.discard(link)
        if target := self._connections.get(link) or self._connectors.get(link):
            target.close()
        self._connections.pop(link, None)
        self._connectors.pop(link, None)

    def _disconnect_all(self) -> None:
        # An interrupt may have left the poller in any state, so nothing is unregistered.
        self.poller.close()
        for connection in self._connections.values():
            connection.socket.close()
        for connector in self._connectors.values():
            for attempt in connector.sockets:
                attempt.close()
        self._connections, self._connectors, self._unanswered = {}, {}, set()
        self._is_asking = False
