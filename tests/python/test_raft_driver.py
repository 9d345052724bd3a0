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


def leader(disk, group_id=None):
    node = raft.Node(raft.Config(id=1, seed=1), raft.Stored.group([1]), group_id=group_id)
    node.campaign()
    run(node, disk)
    return node


def test_persisted_state_restores_only_with_the_same_group_id():
    disk = {}
    leader(disk, group_id=7)
    again = raft.Node(raft.Config(id=1, seed=1), raft.Stored(**disk), group_id=7)
    assert (again.term, list(again.conf_state.voters)) == (7_000_000_002, [1])
    with pytest.raises(raft.StoredError, match=r"another id.*check group_id"):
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


def test_the_end_of_a_joint_configuration_cannot_be_declined():
    disk = {}
    node = leader(disk)
    node.applied(2)
    node.propose_conf_change(raft.ConfChange(transition="joint_implicit").add_learner_node(2))
    [enter] = run(node, disk)[-1].entries
    node.apply_conf_change(enter.conf_change())
    node.applied(3)
    [leave] = run(node, disk)[-1].entries
    with pytest.raises(raft.ConfChangeSkipped) as skipped:
        node.applied(4)
    assert (skipped.value.code, skipped.value.index) == ("conf_change_skipped", 4)
    node.apply_conf_change(leave.conf_change())
    node.applied(4)


def test_a_follower_reports_a_leader_that_ignores_its_request_for_a_snapshot():
    node = raft.Node(raft.Config(id=1, seed=1, election_tick=10), raft.Stored.group([1, 2]), group_id=None)
    append = raft.Message("app", to=1, from_=2, term=1, log_term=1, index=1)
    node.step(append)
    node.request_snapshot()
    for _ in range(200):
        node.step(append)
        node.tick()
    with pytest.raises(raft.SnapshotOverdue) as overdue:
        node.step(append)
    assert overdue.value.code == "snapshot_overdue"
