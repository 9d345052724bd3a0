"""Real clusters on loopback: six servers, made one by our own operation."""

from __future__ import annotations

import contextlib
import signal
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from client import Client
from quorate.cluster import Address, SlotMap
from quorate.cluster.operation import Create, run
from quorate.resp import ReplyError
from sentinels import Process, eventually, free_port, redis_server


class Member(Process):
    """A `redis-server` in cluster mode, or what takes the same settings."""

    def __init__(self, folder: Path, port: int, node_timeout: int, program: str, databases: int, bus_port: int = 0) -> None:
        home = folder / f"node-{port}"
        home.mkdir()
        options = {
            "enable-module-command": "local",
            "port": port,
            "bind": "127.0.0.1",
            "dir": home,
            "save": '""',
            "cluster-enabled": "yes",
            "cluster-config-file": "nodes.conf",
            "cluster-port": bus_port,
            "cluster-node-timeout": node_timeout,
            "cluster-replica-validity-factor": 0,
            "repl-diskless-sync-delay": 0,
            "repl-ping-replica-period": 1,
        }
        if databases > 1:
            options["cluster-databases"] = databases
        path = home / "redis.conf"
        path.write_text("".join(f"{key} {value}\n" for key, value in options.items()))
        super().__init__(home, f"node {port}", port, [program, str(path)])
        self.address = Address("127.0.0.1", port)
        self.id: str = self.call("CLUSTER", "MYID").decode()

    def tell(self, *arguments: Any) -> Any:
        """Says a command, which must not be refused."""
        reply = self.call(*arguments)
        assert not isinstance(reply, ReplyError), reply
        return reply

    def tell_in(self, database: int, *arguments: Any) -> Any:
        """Says a command in a database, which must not be refused."""
        client = Client(self.port, 2)
        try:
            *_, reply = client.pipeline([("SELECT", database), arguments])
        finally:
            client.close()
        assert not isinstance(reply, ReplyError), reply
        return reply

    def pipeline(self, commands):
        with contextlib.closing(Client(self.port, 2)) as client:
            return client.pipeline(commands)

    def view(self) -> SlotMap:
        """What it says in `CLUSTER NODES`."""
        return SlotMap.from_nodes(self.tell("CLUSTER", "NODES"), self.address)

    def save_and_kill(self) -> None:
        self.tell("SAVE")
        self.kill()

    def stand_still(self) -> None:
        """Its connections stay, and nothing is answered."""
        assert self.process is not None
        self.process.send_signal(signal.SIGSTOP)


class Group:
    """Members of one cluster, of which some may be dead."""

    def __init__(self, folder: Path, node_timeout: int, program: str, replicas: int, databases: int) -> None:
        self.members: list[Member] = []
        self.replicas = replicas
        ports = [free_port() for _ in range(3 * (1 + replicas))]
        try:
            for port in ports:
                self.members.append(Member(folder, port, node_timeout, program, databases))
            run([member.address for member in self.members], Create(replicas))
            eventually("all are well", self.is_well)
        except BaseException:
            self.close()
            raise

    def is_well(self) -> bool:
        told = [SlotMap.from_slots(member.tell("CLUSTER", "SLOTS"), member.address) for member in self.alive()]
        infos = [member.tell("CLUSTER", "INFO") for member in self.alive()]
        whole = all(len(shard.replicas) == self.replicas for one in told for shard in one.shards)
        return whole and owners(told) and all(b"cluster_state:ok" in info for info in infos)

    def alive(self) -> list[Member]:
        return [member for member in self.members if member.process is not None]

    def at(self, address: tuple[str, int]) -> Member:
        return next(member for member in self.members if member.address == address)

    def owner(self, slot: int) -> Member:
        """Who serves a slot, as one that lives sees it."""
        node = self.alive()[0].view().node_for_slot(slot)
        assert node is not None
        assert node.address is not None
        return self.at(node.address)

    def replica(self, slot: int) -> Member:
        shard = self.alive()[0].view().shard_for_slot(slot)
        assert shard is not None
        [replica] = shard.replicas
        assert replica.address is not None
        return self.at(replica.address)

    def migrate_some(self, slot: int, from_: Address, to: Address, most: int, database: int = 0) -> int:
        """Moves some keys of a slot, and says how many."""
        keys = self.at(from_).tell_in(database, "CLUSTER", "GETKEYSINSLOT", slot, most)
        if keys:
            self.at(from_).tell_in(database, "MIGRATE", to.host, to.port, "", database, 60_000, "KEYS", *keys)
        return len(keys)

    def open_slot(self, slot: int, source: Member, target: Member) -> None:
        """Begins a move by hand, and leaves all keys at the source."""
        target.tell("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
        source.tell("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)

    def finish_move(self, slot: int, source: Member, target: Member) -> None:
        """Moves an open slot's remaining keys. The new owner is told first, so that clients are not sent in a circle."""
        while self.migrate_some(slot, source.address, target.address, 10):
            pass
        primaries = [self.at(node.address) for node in source.view().nodes if node.role == "primary" and node.address]
        for member in dict.fromkeys([target, source, *primaries]):
            member.tell("CLUSTER", "SETSLOT", slot, "NODE", target.id)

    def move_slot(self, slot: int, source: Member, target: Member) -> None:
        self.open_slot(slot, source, target)
        self.finish_move(slot, source, target)

    def start_member(self) -> Member:
        """Starts a node that is in no cluster."""
        first = self.members[0]
        node_timeout = int(first.tell("CONFIG", "GET", "cluster-node-timeout")[1])
        self.members.append(Member(first.folder.parent, free_port(), node_timeout, first.command[0], 1))
        return self.members[-1]

    def add_primary(self) -> Member:
        """Starts a primary without slots, and waits until all know it."""
        self.start_member()
        for member in self.alive()[:-1]:
            self.members[-1].tell("CLUSTER", "MEET", *member.address)
        eventually("all know the new node", self.is_well)
        return self.members[-1]

    def forbid_scripts(self) -> None:
        for member in self.members:
            member.tell("ACL", "SETUSER", "default", "-@scripting")

    def close(self) -> None:
        for member in self.members:
            member.kill()


def owners(views: list[SlotMap]) -> bool:
    """Whether all know equally many nodes, and tell the same of who serves what."""

    def shape(view: SlotMap) -> Any:
        found = [(one.slots, one.shard.primary and one.shard.primary.id, len(one.shard.replicas)) for one in view.ranges()]
        return len(view.nodes), found

    return all(shape(view) == shape(views[0]) for view in views)


@contextlib.contextmanager
def cluster(folder: Path, node_timeout: int = 1_000, *, replicas: int = 1, databases: int = 1) -> Iterator[Group]:
    made = Group(folder, node_timeout, redis_server(), replicas, databases)
    try:
        yield made
    finally:
        made.close()
