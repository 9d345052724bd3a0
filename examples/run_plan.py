"""Carries out the plans of `quorate.cluster.planning` on a real cluster.

`run_plan.py SLOT FROM_HOST:PORT TO_HOST:PORT` moves one slot. Other programs import `Driver`.
"""

import socket
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from quorate.cluster import Address, SlotMap, planning
from quorate.resp import NEED_MORE, Decoder, ReplyError, encode_pipeline

Command = Sequence[bytes | str | int]

TIMEOUT_SECONDS = 60
KEYS_PER_MIGRATE = 10


class Driver:
    """Runs steps in order. Raises `ReplyError` if a node refuses one, and `OSError` if a node does not answer in time."""

    def __init__(self) -> None:
        self.connections: dict[Address, tuple[socket.socket, Decoder]] = {}

    def close(self) -> None:
        while self.connections:
            _, (connection, _) = self.connections.popitem()
            connection.close()

    def run(self, steps: Iterable[planning.Step]) -> None:
        for step in steps:
            self.run_step(step)

    def run_step(self, step: planning.Step) -> None:
        match step:
            case planning.Command(node, argv):
                self.run_command(node, argv)
            case planning.MigrateKeys(slot, source, target):
                self.migrate_keys(slot, source, target, 0)
            case planning.MigrateKeysInDatabases(slot, databases, source, target):
                for database in range(databases):
                    self.migrate_keys(slot, source, target, database)
            case planning.AwaitAgreement(nodes):
                wait_until(lambda: self.agree_on_owners(nodes))
            case planning.AwaitEpochs(nodes):
                wait_until(lambda: self.agree_on_epochs(nodes))
            case planning.AwaitMigration(node, argv):
                wait_until(lambda: planning.migration_over(self.call(node, argv)))
            case _:
                raise NotImplementedError(f"unknown step: {step}")

    def run_command(self, node: Address, argv: Sequence[bytes]) -> None:
        try:
            self.call(node, argv)
        except ReplyError as error:
            # A node that gave away its last slot becomes a replica. If the new owner is one, the move has failed.
            if "SETSLOT only with" not in str(error) or self.call(node, ["CLUSTER", "MYID"]) in argv:
                raise

    def migrate_keys(self, slot: int, source: Address, target: Address, database: int) -> None:
        select: Command = ["SELECT", database]
        migrate: Command = ["MIGRATE", target.host, target.port, "", database, TIMEOUT_SECONDS * 500]
        while keys := self.call(source, select, ["CLUSTER", "GETKEYSINSLOT", slot, KEYS_PER_MIGRATE]):
            try:
                self.call(source, [*migrate, "KEYS", *keys])
            except ReplyError as error:
                if "BUSYKEY" not in str(error):
                    raise
                for key in keys:
                    self.resolve_duplicate(key, source, migrate)

    def resolve_duplicate(self, key: bytes, source: Address, migrate: Command) -> None:
        """Keeps the copy of a key that clients see. A timed-out MIGRATE may have left it on both nodes."""
        try:
            self.call(source, [*migrate, "KEYS", key])
        except ReplyError as error:
            if "BUSYKEY" not in str(error):
                raise
            [exists] = self.pipeline(source, [["EXISTS", key]])
            if exists == 1:
                self.call(source, [*migrate, "REPLACE", "KEYS", key])
            elif isinstance(exists, ReplyError) and exists.code == "MOVED":
                self.call(source, ["ASKING"], ["DEL", key])
            elif isinstance(exists, ReplyError) and exists.code != "ASK":
                raise exists from None

    def agree_on_owners(self, nodes: Sequence[Address]) -> bool:
        def owners(view: SlotMap) -> object:
            ranges = [(one.slots, one.shard.primary and one.shard.primary.id) for one in view.ranges()]
            return {node.id for node in view.nodes}, ranges

        first, *others = (owners(self.view(node)) for node in nodes)
        return all(other == first for other in others)

    def agree_on_epochs(self, nodes: Sequence[Address]) -> bool:
        first, *others = ({one.id: one.config_epoch for one in self.view(node).nodes if one.address in nodes} for node in nodes)
        return len(set(first.values())) == len(nodes) and all(other == first for other in others)

    def view(self, node: Address) -> SlotMap:
        return SlotMap.from_nodes(self.call(node, ["CLUSTER", "NODES"]), node)

    def call(self, node: Address, *commands: Command) -> Any:
        """Returns the reply to the last command. Raises the first error reply."""
        replies = self.pipeline(node, commands)
        for reply in replies:
            if isinstance(reply, ReplyError):
                raise reply
        return replies[-1]

    def pipeline(self, node: Address, commands: Sequence[Command]) -> list[Any]:
        if node not in self.connections:
            self.connections[node] = socket.create_connection(node, TIMEOUT_SECONDS), Decoder()
        # After a failure the connection may still owe replies, so it is put back only on success.
        connection, decoder = self.connections.pop(node)
        replies: list[Any] = []
        try:
            connection.sendall(encode_pipeline(map(tuple, commands)))
            while len(replies) < len(commands):
                if (reply := decoder.poll()) is not NEED_MORE:
                    replies.append(reply)
                elif data := connection.recv(65536):
                    decoder.feed(data)
                else:
                    raise ConnectionError(f"{node} closed the connection")
        except BaseException:
            connection.close()
            raise
        self.connections[node] = connection, decoder
        return replies


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"the cluster did not settle in {TIMEOUT_SECONDS} s")
        time.sleep(0.05)


def move_slot(driver: Driver, slot: int, source: Address, target: Address) -> None:
    source_id, target_id = (driver.call(node, ["CLUSTER", "MYID"]).decode() for node in (source, target))
    primaries = (node for node in driver.view(source).nodes if node.role == "primary")
    others = [node.address for node in primaries if node.address and node.id not in (source_id, target_id)]
    setting = driver.call(source, ["CONFIG", "GET", "cluster-databases"])
    databases = int(setting[1]) if setting else 1
    driver.run(planning.move_slot(slot, (source, source_id), (target, target_id), others, databases))


def parse_address(text: str) -> Address:
    host, _, port = text.rpartition(":")
    return Address(host.strip("[]"), int(port))


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    move_slot(Driver(), int(sys.argv[1]), parse_address(sys.argv[2]), parse_address(sys.argv[3]))
