"""Nodes of a cluster in virtual time, as Python sees them. The rules themselves are tested in `tests/core/cluster_node.rs`."""

from __future__ import annotations

import copy
import pickle
from collections import Counter
from typing import Any

import pytest
from quorate.cluster import ClusterError, tag_for_slot
from quorate.cluster.node import (
    BecomePrimary,
    BecomeReplicaOf,
    BusDecoder,
    BusError,
    Close,
    Config,
    Connect,
    Linked,
    Message,
    Node,
    NodeError,
    Output,
    Persist,
    Published,
    Send,
    StateChanged,
    Trace,
    Unlinked,
)
from quorate.resp import ReplyError


def name(index: int) -> str:
    return f"{0xA000 + index:040x}"


class Net:
    """Masters that share the slots, each with a replica: wires that carry bytes at once, and disks that write at once."""

    def __init__(self, masters: int) -> None:
        self.now = 1_700_000_000_000
        self.nodes = [self.node(index) for index in range(2 * masters)]
        self.wires: dict[tuple[int, int], tuple[int, int]] = {}
        self.dead: set[int] = set()
        self.events: list[tuple[int, Output]] = []
        for master in range(masters):
            first, last = master * 16384 // masters, (master + 1) * 16384 // masters - 1
            self.say(master, "ADDSLOTSRANGE", first, last)
        for index in range(2 * masters):
            self.say(index, "SET-CONFIG-EPOCH", index + 1)
            if index:
                self.say(index, "MEET", "127.0.0.1", 7000)
        self.run(5_000)
        for master in range(masters):
            self.say(masters + master, "REPLICATE", name(master))
        self.run(5_000)

    def node(self, index: int) -> Node:
        return Node(Config(id=name(index), port=7000 + index, seed=index, node_timeout=1_000, trace=True), self.now)

    def say(self, index: int, *words: str | int) -> None:
        assert self.nodes[index].command(["CLUSTER", *words], self.now) == b"OK"
        self.settle()

    def run(self, milliseconds: int) -> None:
        for _ in range(0, milliseconds, 100):
            self.now += 100
            for index, node in enumerate(self.nodes):
                if index not in self.dead:
                    if not node.is_master:
                        node.set_replication(100, Linked(self.now), self.now)
                    node.tick(self.now)
            self.settle()

    def settle(self) -> None:
        busy = True
        while busy:
            busy = False
            for index, node in enumerate(self.nodes):
                for output in node.drain() if index not in self.dead else []:
                    busy = True
                    self.do(index, output)

    def do(self, index: int, output: Output) -> None:
        match output:
            case Connect(link, _, port):
                other = port - 17000
                if other in self.dead:
                    self.nodes[index].disconnected(link, self.now)
                    return
                inbound = self.nodes[other].accept("127.0.0.1", "127.0.0.1", self.now)
                self.wires[index, link], self.wires[other, inbound] = (other, inbound), (index, link)
                self.nodes[index].connected(link, self.now)
            case Send(link, message):
                other, inbound = self.wires.get((index, link), (-1, -1))
                if other >= 0 and other not in self.dead:
                    self.nodes[other].received(inbound, message.encode(), self.now)
            case Close(link):
                if (end := self.wires.pop((index, link), None)) is not None:
                    self.wires.pop(end, None)
                    if end[0] not in self.dead:
                        self.nodes[end[0]].disconnected(end[1], self.now)
            case Persist(ticket, _, fsync):
                if fsync:
                    self.nodes[index].persisted(ticket)
            case _:
                self.events.append((index, output))


@pytest.fixture(scope="module")
def made() -> Net:
    return Net(3)


@pytest.fixture
def net(made: Net) -> Net:
    return copy.deepcopy(made)


def test_nodes_of_a_healthy_cluster_agree_on_roles_and_slots(net: Net) -> None:
    for index, node in enumerate(net.nodes):
        assert node.id == name(index)
        assert node.known_nodes == [name(other) for other in range(6)]
        assert (node.cluster_state, node.size, node.is_master) == ("ok", 3, index < 3)
        assert node.master == (name(index - 3) if index >= 3 else None)
        assert node.owner(0) == node.owner_of_key(tag_for_slot(0)) == name(0)
        assert node.slots_of(name(1)) == [range(5461, 10922)]
        assert node.config_epoch_of(name(2)) == 3
        assert node.flags(name(index)) == {"myself", "master" if index < 3 else "slave"}
    node = net.nodes[0]
    assert node.flags("f" * 40) is node.slots_of("f" * 40) is node.config_epoch_of("x") is None
    assert node.slot_map().coverage().is_full
    assert f"{name(3)} 127.0.0.1:7003@17003 slave {name(0)}" in node.nodes_text()
    assert "cluster_state:ok" in node.info_text()
    assert repr(node) == f"<Node id={name(0)[:8]} master epoch={node.current_epoch} state=ok>"
    assert {trace.kind for _, trace in net.events if isinstance(trace, Trace)} >= {"node_added", "replica_of", "state_changed"}
    became = [(index, event.node) for index, event in net.events if isinstance(event, BecomeReplicaOf)]
    assert became == [(3 + index, name(index)) for index in range(3)]


def test_a_slot_moves_unless_keys_are_left(net: Net) -> None:
    steps = [(1, "IMPORTING", name(0)), (0, "MIGRATING", name(1)), *((index, "NODE", name(1)) for index in range(3))]

    def first_error() -> ReplyError | None:
        for index, state, node in steps:
            reply = net.nodes[index].command(["CLUSTER", "SETSLOT", "42", state, node], net.now)
            net.run(100)
            if isinstance(reply, ReplyError):
                return reply
        return None

    net.nodes[0].set_keys(42, 1)
    assert "still hold keys" in str(first_error())
    net.run(2_000)
    assert {node.owner(42) for node in net.nodes} == {name(0)}
    net.nodes[0].set_keys(42, 0)
    assert first_error() is None
    net.run(2_000)
    assert {node.owner(42) for node in net.nodes} == {name(1)}


def test_replica_is_promoted_when_its_primary_fails(net: Net) -> None:
    net.events.clear()
    net.dead.add(1)
    net.run(10_000)
    heir = net.nodes[4]
    assert heir.is_master
    assert [index for index, event in net.events if isinstance(event, BecomePrimary)] == [4]
    assert net.nodes[0].owner(6_000) == name(4)
    assert "fail" in (net.nodes[0].flags(name(1)) or ())
    votes = Counter(trace.kind for _, trace in net.events if isinstance(trace, Trace))
    assert votes["vote_granted"] == 2
    assert votes["election_won"] == 1
    # Without a majority the rest is down.
    net.dead.update({0, 4})
    net.run(5_000)
    assert StateChanged("fail") in [event for index, event in net.events if index == 2]
    answer = net.nodes[2].command(["CLUSTER", "FAILOVER"], net.now)
    assert answer == ReplyError("ERR You should send CLUSTER FAILOVER to a replica")


def test_outputs_wait_until_the_config_is_persisted() -> None:
    node = Node(Config(id=name(0), port=7000, seed=1), now=0)
    node.command(["CLUSTER", "MEET", "127.0.0.1", 7001], now=0)
    node.tick(100)
    [persist] = node.drain()
    assert isinstance(persist, Persist)
    assert persist.fsync
    assert node.poll() is None
    with pytest.raises(NodeError) as unknown:
        node.persisted(persist.ticket + 1)
    assert unknown.value.code == "unknown_ticket"
    node.persisted(persist.ticket)
    assert any(isinstance(output, Connect) for output in node.drain())
    again = Node.restore(Config(id="f" * 40, port=7000, seed=1), persist.text, now=5)
    assert again.id == node.id


def test_bus_messages_round_trip_and_invalid_bytes_close_the_link(net: Net) -> None:
    net.nodes[0].publish("news", b"\xff", sharded=False, now=net.now)
    sends = [output for output in net.nodes[0].drain() if isinstance(output, Send)]
    assert len(sends) == 5
    message = sends[0].message
    match message:
        case Message("publish", sender, {"channel": b"news", "message": payload}):
            assert (sender, payload) == (name(0), b"\xff")
        case other:
            pytest.fail(repr(other))
    assert message.slots == [range(5461)]
    assert (message.config_epoch, message.replica_of, message.flags, message.cluster_down) == (
        1,
        None,
        {"myself", "master"},
        False,
    )
    data = message.encode()
    assert Message.decode(data) == message == pickle.loads(pickle.dumps(message))
    assert repr(message) == f"<Message publish from {name(0)}>"

    decoder = BusDecoder()
    for byte in range(len(data)):
        assert decoder.poll() is None
        decoder.feed(data[byte : byte + 1])
    assert decoder.poll() == message
    assert decoder.buffered == 0
    decoder.feed(b"GET / HTTP/1.1")
    for _ in range(2):
        with pytest.raises(BusError) as wrong:
            decoder.poll()
        assert (wrong.value.code, wrong.value.is_fatal) == ("bad_signature", True)

    other, link = net.wires[0, sends[0].link]
    net.nodes[other].message(link, message, net.now)
    assert Published(b"news", b"\xff", False) in net.nodes[other].drain()
    with pytest.raises(BusError):
        net.nodes[other].received(link, b"GET / HTTP/1.1", net.now)
    assert Close(link) in net.nodes[other].drain()
    with pytest.raises(NodeError) as closed:
        net.nodes[other].received(link, data, net.now)
    assert closed.value.code == "unknown_link"


def test_node_can_be_copied_and_pickled(net: Net) -> None:
    node = net.nodes[0]
    others = [copy.copy(node), pickle.loads(pickle.dumps(node)), Node.from_state(node.state())]
    for other in others:
        assert type(other) is Node
        assert other.state_hash() == node.state_hash()
        other.tick(net.now + 100)
    assert len({other.state_hash() for other in others}) == 1
    assert others[0].state_hash() != node.state_hash()
    with pytest.raises(ClusterError) as refused:
        Node.from_state(node.state()[:-1])
    assert refused.value.code == "invalid_state"


@pytest.mark.parametrize("settings", [{"id": "x"}, {"node_timeout": 0}, {"max_nodes": 0}, {"hostname": "a b"}])
def test_settings_out_of_range(settings: dict[str, Any]) -> None:
    with pytest.raises(NodeError) as refused:
        Node(Config(**({"id": name(0), "port": 7000, "seed": 1} | settings)), now=0)
    assert refused.value.code == "invalid_config"


def test_wrong_types(net: Net) -> None:
    node = net.nodes[0]
    before = node.state_hash()
    for call in (
        lambda: node.command("CLUSTER INFO", 0),
        lambda: node.set_replication(5, 5, 0),
        lambda: node.message(1, b"", 0),
        lambda: node.received(1, "text", 0),
        lambda: Message.decode("text"),
        lambda: Node(None, 0),
    ):
        with pytest.raises(TypeError):
            call()
    assert node.state_hash() == before
    node.set_keys(5, 3)
    assert node.command(["CLUSTER", "COUNTKEYSINSLOT", 5], net.now) == 3
    node.set_replication(5, Unlinked(since=0), net.now)


def test_a_human_name_is_stored() -> None:
    node = Node(Config(id="a" * 40, port=7000, seed=1), now=1)
    node.set_human_name("cache-0", now=1)
    node.tick(1_000)
    assert "nodename=cache-0" in [output.text for output in node.drain() if isinstance(output, Persist)][-1]
    with pytest.raises(NodeError):
        node.set_human_name("a b", now=1_000)
