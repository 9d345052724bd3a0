"""Sharded pub/sub of a real cluster, while slots move: `ShardSubscriptions` with sockets around it."""

from __future__ import annotations

import select
import time
from collections.abc import Callable
from pathlib import Path

from client import Client
from clusters import Group, cluster
from quorate.cluster import (
    Address,
    Interrupted,
    Message,
    Refresh,
    Resubscribed,
    ShardSubscriptions,
    Subscribe,
    SubscriptionOutput,
    Unsubscribe,
    key_slot,
)
from quorate.resp import Push, encode_command
from sentinels import PATIENCE


class Subscriber:
    """Subscriptions, and a connection to each node that has some."""

    def __init__(self, group: Group) -> None:
        self.group, self.subscriptions = group, ShardSubscriptions()
        self.clients: dict[Address, Client] = {}
        self.events: list[SubscriptionOutput] = []
        self.subscriptions.topology(group.members[0].view())

    def until(self, holds: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE
        self.work()
        while not holds():
            assert time.monotonic() < deadline, self.events
            sockets = {client.socket: node for node, client in self.clients.items()}
            for readable in select.select(list(sockets), [], [], 0.05)[0]:
                self.receive(sockets[readable])
            self.work()

    def work(self) -> None:
        while outputs := self.subscriptions.drain():
            for output in outputs:
                match output:
                    case Subscribe(node, channels):
                        self.send(node, "SSUBSCRIBE", *channels)
                    case Unsubscribe(node, channels):
                        self.send(node, "SUNSUBSCRIBE", *channels)
                    case Refresh():
                        self.subscriptions.topology(self.group.members[0].view())
                    case _:
                        self.events.append(output)

    def send(self, node: Address, *command: str | bytes) -> None:
        if node not in self.clients:
            self.clients[node] = Client(node.port, 3)
        self.clients[node].socket.sendall(encode_command(command))

    def receive(self, node: Address) -> None:
        client = self.clients[node]
        client.decoder.feed(client.socket.recv(65536))
        for message in client.decoder:
            assert isinstance(message, Push), message
            self.subscriptions.push(node, message)

    def close(self) -> None:
        for client in self.clients.values():
            client.close()


def test_shard_subscriptions_follow_a_migrated_slot(tmp_path: Path) -> None:
    channels = [b"{news}.a", b"{news}.b", b"other"]
    slot = key_slot("news")
    with cluster(tmp_path, 5_000) as group:
        subscriber = Subscriber(group)
        try:
            subscriber.subscriptions.subscribe(channels)
            subscriber.until(lambda: len(subscriber.subscriptions.standing) == 3)
            assert {event.channel for event in subscriber.events if isinstance(event, Resubscribed)} == set(channels)

            old = group.owner(slot)
            assert old.tell("SPUBLISH", channels[0], "before") == 1
            subscriber.until(lambda: Message(channels[0], b"before") in subscriber.events)

            subscriber.events.clear()
            new = next(member for member in (group.owner(one) for one in (0, 8_000, 16_000)) if member is not old)
            group.move_slot(slot, old, new)
            # The old owner says so unasked, and both channels go along; the other stays where it is.
            subscriber.until(lambda: {Resubscribed(channels[0]), Resubscribed(channels[1])} <= set(subscriber.events))
            assert [type(event) for event in subscriber.events] == [Interrupted, Interrupted, Resubscribed, Resubscribed]
            assert new.tell("SPUBLISH", channels[1], "after") == 1
            subscriber.until(lambda: Message(channels[1], b"after") in subscriber.events)
            assert subscriber.clients[new.address].pushes == []
        finally:
            subscriber.close()
