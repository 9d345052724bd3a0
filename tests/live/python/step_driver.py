"""Executes the deprecated step lists of `quorate.cluster.planning`, as the programs of earlier releases do."""

import contextlib
import socket
import time
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from quorate.cluster import SLOTS, Address, SlotMap, planning
from quorate.resp import NEED_MORE, Decoder, ReplyError, encode_pipeline

Command = Sequence[bytes | str | int]

TIMEOUT_SECONDS = 60
KEYS_PER_MIGRATE = 10


class Driver:
    """Runs steps in order. Raises `ReplyError` if a node rejects one, and `OSError` if a node times out."""

    def __init__(self, password: str | None = None, username: str = "default") -> None:
        self.login = [username, password] if password else []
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
            if "SETSLOT only with" not in str(error) or not self.follows_new_owner(node, argv):
                raise

    def follows_new_owner(self, node: Address, argv: Sequence[bytes]) -> bool:
        """Returns whether a node rejected `SETSLOT NODE` because it gave away its last slot, not due to a failover."""
        shards = (shard for shard in self.view(node).shards if any(replica.myself for replica in shard.replicas))
        return any(shard.primary and list(argv[3:]) == [b"NODE", shard.primary.id.encode()] for shard in shards)

    def migrate_keys(self, slot: int, source: Address, target: Address, database: int) -> None:
        select: Command = ["SELECT", database]
        login = ["AUTH2", *self.login] if self.login else []
        migrate: Command = ["MIGRATE", target.host, target.port, "", database, TIMEOUT_SECONDS * 500, *login]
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
        ids = {self.id_of(node) for node in nodes}
        first, *others = ({one.id: one.config_epoch for one in self.view(node).nodes if one.id in ids} for node in nodes)
        return len(set(first.values())) == len(nodes) and all(other == first for other in others)

    def view(self, node: Address) -> SlotMap:
        return SlotMap.from_nodes(self.call(node, ["CLUSTER", "NODES"]), node)

    def id_of(self, node: Address) -> str:
        return str(self.call(node, ["CLUSTER", "MYID"]).decode())

    def databases(self, node: Address) -> int:
        setting = self.call(node, ["CONFIG", "GET", "cluster-databases"])
        return int(setting[1]) if setting else 1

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
            if self.login:
                try:
                    self.call(node, ["AUTH", *self.login])
                except ReplyError:
                    self.connections.pop(node)[0].close()
                    raise
        # After a failure, replies may still be pending on the connection, so it is reused only on success.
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


def create(driver: Driver, nodes: Sequence[Address], replicas: int = 0) -> None:
    for node in nodes:
        view = driver.view(node)
        if len(view.nodes) > 1 or view.ranges() or b"keys=" in driver.call(node, ["INFO", "keyspace"]):
            raise ValueError(f"{node} is not empty: it has keys or slots, or knows other nodes")
    [first] = driver.view(nodes[0]).nodes
    # The address that this connection reached is the resolved form of a host name.
    ip = driver.connections[nodes[0]][0].getpeername()[0]
    ids = [driver.id_of(node) for node in nodes]
    driver.run(planning.create(nodes, replicas).steps(nodes, ids, ip=ip, bus_port=first.bus_port))
    wait_until(lambda: all(b"cluster_state:ok" in driver.call(node, ["CLUSTER", "INFO"]) for node in nodes))


def read_maps(driver: Driver, entry: Address) -> dict[Address, SlotMap]:
    """Returns the map of each primary that answers. Only a node's own map shows its open slots."""
    maps = {}
    for node in driver.view(entry).nodes:
        if node.role == "primary" and node.address:
            with contextlib.suppress(OSError):
                # Another server may have taken a dead node's address.
                if driver.id_of(node.address) == node.id:
                    maps[node.address] = driver.view(node.address)
    return maps


def read_map(driver: Driver, entry: Address) -> SlotMap:
    """Returns one map with the open slots of all primaries."""
    return SlotMap.merge(list(read_maps(driver, entry).values())).map


def move_slot(driver: Driver, slot: int, source: Address, target: Address) -> None:
    move = planning.SlotMove(slot, driver.id_of(source), driver.id_of(target))
    driver.run(planning.move_slots(read_map(driver, source), [move], driver.databases(source)))


def rebalance(driver: Driver, entry: Address, weights: dict[str, float], threshold: float = 2) -> None:
    cluster = read_map(driver, entry)
    moves = planning.rebalance(cluster, dict(weights), use_empty=True, threshold=threshold)
    driver.run(planning.move_slots(cluster, moves, driver.databases(entry)))


def count_keys(driver: Driver, node: Address, database: int, peer: str, foreign: Sequence[int]) -> Counter[int]:
    """Counts a node's keys by slot. `foreign` slots are neither its own nor open. `peer` is another primary's ID."""
    queries: list[Command] = [["CLUSTER", "COUNTKEYSINSLOT", slot] for slot in range(SLOTS)]
    driver.call(node, ["SELECT", database])
    if not driver.call(node, ["DBSIZE"]):
        return Counter()
    *counts, total = driver.call(node, ["MULTI"], *queries, ["DBSIZE"], ["EXEC"])
    if total > sum(counts):
        # Redis 8.8 counts the keys of a foreign slot only while it imports that slot.
        probes: list[Command] = []
        for slot in foreign:
            probes += [["CLUSTER", "SETSLOT", slot, "IMPORTING", peer], queries[slot], ["CLUSTER", "SETSLOT", slot, "STABLE"]]
        for slot, count in zip(foreign, driver.pipeline(node, probes)[1::3], strict=True):
            counts[slot] = count
    return Counter({slot: count for slot, count in enumerate(counts) if count})


def survey(driver: Driver, maps: dict[Address, SlotMap], databases: int) -> list[planning.NodeSlots]:
    """Returns each primary's own view of its slots and keys."""
    nodes = []
    for node, view in maps.items():
        owned = [slot for one in view.ranges() if one.shard.primary and one.shard.primary.myself for slot in one.slots]
        migrating = [(one.slot, one.peer) for one in view.open_slots if one.way == "migrating"]
        importing = [(one.slot, one.peer) for one in view.open_slots if one.way == "importing"]
        foreign = sorted(set(range(SLOTS)) - set(owned) - {one.slot for one in view.open_slots})
        peer = next((one.id for one in view.nodes if one.role == "primary" and not one.myself), "")
        keys = sum((count_keys(driver, node, database, peer, foreign) for database in range(databases)), Counter[int]())
        name, counted = driver.id_of(node), list(keys.items())
        nodes.append(planning.NodeSlots(node, name, owned, migrating=migrating, importing=importing, keys=counted))
    return nodes


def fix(driver: Driver, entry: Address, *, force: bool = False) -> None:
    """Raises `PlanningError` if a primary is down and the repair could lose its keys."""
    maps, databases = read_maps(driver, entry), driver.databases(entry)
    driver.run(planning.fix(survey(driver, maps, databases), databases, maps=[driver.view(entry), *maps.values()], force=force))


def parse_address(text: str) -> Address:
    host, _, port = text.rpartition(":")
    return Address(host.strip("[]"), int(port))
