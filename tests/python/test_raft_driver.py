"""The mistakes of a driver that a node corrects or refuses, as Python sees them. `tests/core/raft_driver.rs` has the rules."""

import pytest
from quorate import raft


def run(node, disk):
    """Handles a node's writes, and returns its other outputs."""
    others = []
    while (output := node.poll()) is not None:
        if isinstance(output, raft.Persist):
            disk["snapshot"] = output.snapshot or disk.get("snapshot")
            disk["entries"] = [*disk.get("entries", []), *output.entries]
            disk["hard_state"] = output.hard_state or disk["hard_state"]
            node.persisted(output.ticket)
        else:
            others.append(output)
    return others


def leader(disk, **options):
    node = raft.Node(raft.Config(id=1, seed=1), raft.Stored.group([1]), **options)
    node.campaign()
    run(node, disk)
    return node


def test_persisted_state_restores_only_with_the_same_group_id():
    disk = {}
    leader(disk, group_id=7)
    again = raft.Node(raft.Config(id=1, seed=1), raft.Stored(**disk), group_id=7)
    assert (again.term, list(again.conf_state.voters)) == (7_000_000_002, [1])
    with pytest.raises(raft.StoredError, match="another id"):
        raft.Node(raft.Config(id=1, seed=1), raft.Stored(**disk), group_id=8)
    with pytest.raises(raft.ConfigError, match="group id"):
        leader({}, group_id=0)


def test_a_read_waits_for_applied():
    disk = {}
    node = leader(disk)
    node.read_index(b"r")
    assert run(node, disk) == []
    node.applied(2)
    assert run(node, disk) == [raft.ReadReady(2, b"r")]


def test_dropped_changes_and_wrong_snapshots_raise_and_a_skipped_change_is_declined():
    disk = {}
    node = leader(disk)
    node.applied(2)
    with pytest.raises(raft.UselessSnapshot, match="term_at"):
        node.snapshot_taken(raft.Snapshot(2, 3, node.conf_state, b""))
    node.propose_conf_change(raft.ConfChange().add_node(2))
    with pytest.raises(raft.ProposalDropped) as dropped:
        node.propose_conf_change(raft.ConfChange().add_node(3))
    assert dropped.value.reason == "conf_change_pending"
    run(node, disk)
    node.applied(3)
    assert list(node.conf_state.voters) == [1]
