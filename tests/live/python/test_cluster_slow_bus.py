"""Cluster operations whose commands overtake the messages of the cluster bus."""

import threading
import time

from clusters import cluster
from members import Relay
from operations import Ledger, drive, once
from quorate.cluster.operation import MoveSlots
from sentinels import eventually

PING, PONG = b"\0\0", b"\0\1"


class BusRelay(Relay):
    """Stands before a node's bus port, and holds back one sender's messages of one type."""

    def __init__(self, member, sender):
        self.sender, self.type, self.holding, self.released = sender, None, threading.Event(), threading.Event()
        super().__init__(member.port + 10_000)
        port = self.listener.getsockname()[1]
        member.tell("CONFIG", "SET", "cluster-announce-bus-port", port)
        eventually("the sender uses the relay", lambda: any(sender.id.encode() == first[40:80] for first, _ in self.links))

    def before_request(self, data):
        if (data[12:14], data[40:80]) == (self.type, self.sender.id.encode()):
            self.holding.set()
            self.released.wait(30)

    def hold(self, message_type):
        self.holding.clear()
        self.released.clear()
        self.type = message_type

    def wait(self):
        assert self.holding.wait(30)
        # The node handles the earlier messages.
        time.sleep(0.2)

    def release(self):
        self.released.set()
        time.sleep(0.2)


def test_slots_that_return_to_their_former_owner_keep_their_keys(tmp_path):
    with cluster(tmp_path, 15_000, replicas=0) as group:
        first, second, slots = group.owner(0), group.owner(16_383), range(4)
        ledger, relay = Ledger(group, slots), BusRelay(first, second)
        ledger.write()

        def move(to, *hooks):
            return drive([to.address], MoveSlots(slots, to.id), lambda data: [hook(data) for hook in hooks], atomic=False)

        with relay.listener:
            # The source is told the new owner before it gets that owner's announcements.
            release_later = threading.Timer(0.5, relay.release)
            relay.hold(PONG)
            move(second, once("NODE", relay.wait, 2), once("NODE", release_later.start, 2))
            release_later.join()
            # The receiver gets a ping from before its claim.
            hold = once("NODE", lambda: relay.hold(PING))
            report = move(first, hold, once("NODE", relay.wait), once("NODE", relay.release, 2))
        assert (ledger.missing(), report.changes[1:]) == ([], [])
