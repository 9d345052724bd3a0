"""Cluster operations whose commands overtake the messages of the cluster bus."""

import contextlib
import threading
import time

from clusters import Member, cluster
from members import Relay
from operations import Ledger, drive, once
from quorate.cluster.operation import Create, MoveSlots
from sentinels import eventually, free_port, redis_server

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


def test_a_receiver_keeps_a_slot_that_it_had_marked_as_unclaimed(tmp_path):
    """Redis 7.0.13 to 7.2.3 would give it back at the source's late ping, and delete its keys."""
    with cluster(tmp_path, 15_000, replicas=0) as group:
        receiver, source = group.owner(0), group.owner(16_383)
        ledger, relay = Ledger(group, [12_000]), BusRelay(receiver, source)
        ledger.write(5)
        with relay.listener:
            # One ping lacks the slot, as a late one can.
            source.tell("CLUSTER", "DELSLOTS", 12_000)
            relay.hold(PING)
            relay.wait()
            source.tell("CLUSTER", "ADDSLOTS", 12_000)
            relay.release()
            hooks = [once("NODE", lambda: relay.hold(PING)), once("NODE", relay.wait), once("NODE", relay.release, 2)]
            goal = MoveSlots([12_000], receiver.id)
            drive(receiver.address, goal, lambda data: [hook(data) for hook in hooks], atomic=False)
        assert (group.owner(12_000), ledger.missing()) == (receiver, [])


def test_a_late_meeting_does_not_hide_a_new_replica(tmp_path):
    """If the meeting arrives after the new role, Valkey 9.1 takes the replica for a primary for good."""
    with contextlib.ExitStack() as stack:
        members = []
        for _ in range(6):
            members.append(Member(tmp_path, free_port(), 15_000, redis_server(), 1))
            stack.callback(members[-1].kill)
        viewer, replica, released = members[0], members[-1], threading.Event()
        relay = Relay(viewer.port + 10_000)
        stack.enter_context(relay.listener)
        relay.is_cut = lambda _: not released.wait(30)

        def meet_again():
            replica.tell("CLUSTER", "MEET", *viewer.address, relay.listener.getsockname()[1])
            eventually("the meeting is held", lambda: relay.links)
            threading.Timer(4, released.set).start()

        def flags():
            lines = map(bytes.split, viewer.tell("CLUSTER", "NODES").splitlines())
            return next(words[2] for words in lines if words[0] == replica.id.encode())

        drive([member.address for member in members], Create(1), once("MEET", meet_again))
        eventually("the meeting is over", lambda: not relay.links)
        eventually("the role is known", lambda: flags() == b"slave")
