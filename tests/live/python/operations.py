"""Runs cluster operations one pipeline at a time, with writers whose acknowledged writes are accounted for."""

import contextlib
import itertools
import select
import socket
import threading
import time

from quorate import Error, blocking
from quorate.cluster import tag_for_slot
from quorate.cluster.operation import Close, Connect, Done, Failed, Operation, Progress, Send
from quorate.resp import ReplyError


class Crash(Exception):
    """Ends the driver without a word to the operation."""


def now():
    return time.monotonic_ns() // 1_000_000


def drive(seeds, goal, before_send=None, progress=None, **options):
    """Calls `before_send` with each pipeline's bytes, and `progress` before any later output. Returns the report."""
    operation, sockets = Operation(seeds, goal, now(), **options), {}
    with contextlib.ExitStack() as stack:
        while True:
            for output in (outputs := operation.drain()):
                try:
                    match output:
                        case Connect(link, node):
                            sockets[link] = stack.enter_context(socket.socket())
                            sockets[link].connect(node)
                        case Send(link, data):
                            if before_send:
                                before_send(data)
                            sockets[link].sendall(data)
                        case Close(link):
                            sockets.pop(link).close()
                        case Progress() if progress:
                            progress(output)
                        case Done(report):
                            return report
                        case Failed(error):
                            raise error
                except ConnectionError as error:
                    operation.closed(link, str(error), now())
            if not outputs:
                ready, _, _ = select.select(sockets.values(), [], [], max(0.01, (operation.next_tick_ms - now()) / 1000))
                for link in (link for link, one in sockets.items() if one in ready):
                    with contextlib.suppress(ConnectionError):
                        if data := sockets[link].recv(1 << 20):
                            operation.received(link, data, now())
                            continue
                    operation.closed(link, "closed", now())
                operation.tick(now())


def once(word, action, nth=1):
    """Returns a `before_send` that acts before the nth pipeline with that word."""
    counter = itertools.count(1)
    return lambda data: action() if b"\n%s\r" % word.encode() in data and next(counter) == nth else None


def crash():
    raise Crash


class Ledger:
    """Writes new keys to some slots, and remembers the acknowledged ones."""

    def __init__(self, group, slots):
        self.group, self.slots, self.keys, self.numbers = group, slots, [], itertools.count()

    def call(self, *command):
        """Follows redirects from a node that is up, without retries."""
        member, asking = self.group.alive()[-1], []
        for _ in range(4):
            if member.process is None:
                break
            reply = member.pipeline([*asking, command])[-1]
            if not isinstance(reply, ReplyError) or reply.code not in ("MOVED", "ASK"):
                return reply
            member, asking = self.group.at(("127.0.0.1", int(str(reply).split(":")[-1]))), [("ASKING",)] * (reply.code == "ASK")
        return "unavailable"

    def new_key(self, slot):
        return f"{{{tag_for_slot(slot)}}}{next(self.numbers)}"

    def write(self, count=1):
        for slot in list(self.slots) * count:
            if self.call("SET", key := self.new_key(slot), key) == b"OK":
                self.keys.append(key)

    def connect(self):
        seeds = ",".join(str(member.address) for member in self.group.alive())
        return blocking.connect(f"redis-cluster://{seeds}?timeout_ms=5000")

    def missing(self):
        assert self.keys
        with self.connect() as client:
            return [key for key in self.keys if client.get(key) != key]

    @contextlib.contextmanager
    def writing(self):
        def work():
            for slot in itertools.takewhile(lambda _: not done.wait(0.001), itertools.cycle(self.slots)):
                with contextlib.suppress(Error, ReplyError):
                    client.set(key := self.new_key(slot), key)
                    self.keys.append(key)

        done, thread = threading.Event(), threading.Thread(target=work)
        with self.connect() as client:
            thread.start()
            try:
                yield
            finally:
                done.set()
                thread.join()
