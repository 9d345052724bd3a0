"""The states of `tests/core/saved`, which all four languages open and save again."""

import pickle
from pathlib import Path

import pytest
import quorate
from quorate import cluster, raft, replication, revision, sentinel
from quorate.cluster import node
from quorate.revision import client
from quorate.sentinel import discovery

SAVED = Path(__file__).parents[1] / "core" / "saved"
ANSWERS = b"*2\r\n$8\r\n10.0.0.1\r\n$4\r\n6379\r\n*0\r\n"
KINDS = {
    "auth": revision.Auth,
    "client": client.Client,
    "discovery": discovery.Discovery,
    "ledger": replication.Ledger,
    "node": node.Node,
    "raft_node": raft.Node,
    "raft_ready_node": raft.ReadyNode,
    "router": cluster.Router,
    "sentinel": sentinel.Sentinel,
    "server": replication.Server,
    "shard_subscriptions": cluster.ShardSubscriptions,
    "store": revision.Store,
}


def sample(name):
    return (SAVED / f"{name}.state").read_bytes()


def fields(state):
    """Returns a state without its first line, whose hash depends on the release that wrote it."""
    return state.partition(b"\n")[2] if state.startswith(b"quorate") else state


def test_every_sample_has_a_class():
    assert sorted(path.stem for path in (SAVED / "checksummed").iterdir()) == sorted(KINDS)


@pytest.mark.parametrize("kind", KINDS)
def test_saved_state_round_trips_and_a_bad_checksum_is_refused(kind):
    state = sample(f"checksummed/{kind}")
    assert fields(KINDS[kind].from_state(state).state()) == fields(state)
    assert fields(pickle.loads(pickle.dumps(KINDS[kind].from_state(state))).state()) == fields(state)
    with pytest.raises(quorate.Error) as refused:
        KINDS[kind].from_state(state[:-1] + bytes([state[-1] ^ 1]))
    assert refused.value.code == "invalid_state"


@pytest.mark.parametrize(
    ("name", "received"),
    [("checksummed/discovery", 12), ("3/discovery-from-rust", 0), ("3/discovery-from-c", 0), ("3/discovery-unicode-16", 0)],
)
def test_a_restored_discovery_reads_its_open_link(name, received):
    restored = discovery.Discovery.from_state(sample(name))
    restored.received(1, ANSWERS[received:], 1)
    assert ("10.0.0.1", 6379) in [output.address for output in restored.drain() if isinstance(output, discovery.Connect)]


def test_a_pipelined_hello_does_not_change_earlier_replies():
    machine = sentinel.Sentinel.from_state(sample("checksummed/sentinel"))
    for command in (["UNSUBSCRIBE"], ["HELLO", "3"], ["UNSUBSCRIBE"]):
        machine.command(1, command, 100)
    before, _, after = (output.data for output in machine.drain())
    assert before == b"*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0\r\n"
    assert after == b">3\r\n$11\r\nunsubscribe\r\n_\r\n:0\r\n"


def machines_with_default_settings():
    name = "a" * 40
    master = sentinel.MasterConfig("m1", "10.0.0.1", 6379, 2)
    return {
        "node": node.Node(node.Config(id=name, port=7000, seed=1), 0),
        "raft_node": raft.Node(raft.Config(id=1, seed=1), raft.Stored.group([1]), group_id=None),
        "sentinel": sentinel.Sentinel(sentinel.Config(id=name, seed=1, masters=[master])),
        "server": replication.Server(replication.Config(), 0),
    }


def test_the_defaults_of_settings_are_those_of_the_core():
    for kind, machine in machines_with_default_settings().items():
        assert fields(machine.state()) == fields(sample(f"defaults/{kind}")), kind
