"""Operations on clusters with dead, new and leaving nodes, and with slots that a tool has left half moved."""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from clusters import Member, cluster
from quorate import blocking
from quorate.cluster import Address, tag_for_slot
from quorate.cluster.operation import Check, Create, Fix, MoveSlots, OperationError, Rebalance, run
from sentinels import eventually, free_port, redis_server


def fill(member, slot, count=10):
    keys = [f"{{{tag_for_slot(slot)}}}{number}" for number in range(count)]
    member.tell("MSET", *(word for key in keys for word in (key, "kept")))
    return keys


def await_failure(group, dead):
    def is_flagged(member):
        return any(dead.id in line and "fail" in line.split()[2].split(",") for line in nodes_of(member))

    eventually("all have flagged it", lambda: all(map(is_flagged, group.alive())))


def nodes_of(member):
    reply = member.tell("CLUSTER", "NODES")
    return (reply.decode() if isinstance(reply, bytes) else reply).splitlines()


def test_only_a_forced_fix_reassigns_the_slots_of_a_dead_primary(group):
    entry, dead = group.owner(0), group.add_primary()
    run(entry.address, MoveSlots([0], dead.id))
    dead.kill()
    await_failure(group, dead)
    with pytest.raises(OperationError) as refused:
        run(entry.address, Fix(), timeout_ms=500)
    assert (refused.value.code, group.owner(0)) == ("primary_unreachable", dead)
    run(entry.address, Fix(), force=True)
    assert group.owner(0) is not dead
    eventually("the slot is served", lambda: fill(group.owner(0), 0))


def test_a_primary_is_emptied_while_one_without_slots_is_dead(group):
    entry, leaving, dead = group.owner(0), group.add_primary(), group.add_primary()
    keys = fill(entry, 1)
    run(entry.address, MoveSlots([0, 1], leaving.id))
    dead.kill()
    await_failure(group, dead)
    report = run(entry.address, Rebalance({leaving.id: 0}))
    assert dead.id not in {move.to for move in report.moves}
    assert leaving.id not in {one.shard.primary.id for one in entry.view().ranges()}
    assert group.owner(1).tell("MGET", *keys) == [b"kept"] * len(keys)


def test_a_cluster_is_created_by_host_names_and_with_its_own_bus_ports(tmp_path):
    with contextlib.ExitStack() as stack:
        members = []
        for _ in range(3):
            members.append(Member(tmp_path, free_port(), 5_000, redis_server(), 1, bus_port=free_port()))
            stack.callback(members[-1].kill)
        run([Address("localhost", member.port) for member in members], Create())
        assert all("cluster_state:ok" in str(member.tell("CLUSTER", "INFO")) for member in members)
        assert [(len(member.view().nodes), len(member.view().ranges())) for member in members] == [(3, 3)] * 3


def test_fix_finds_migrated_keys_after_both_nodes_lose_the_migration_state(group):
    """Redis forgets a move in a failover. The cluster has a password, which MIGRATE needs too."""
    source, target = group.owner(5), group.owner(12_000)
    keys = fill(source, 5)
    group.open_slot(5, source, target)
    group.migrate_some(5, source.address, target.address, 4)
    for member in (source, target):
        member.tell("CLUSTER", "SETSLOT", 5, "STABLE")
    for member in group.members:
        member.tell("CONFIG", "SET", "requirepass", "secret")
    run(source.address, Fix(), password="secret")
    assert source.pipeline([("AUTH", "secret"), ("MGET", *keys)])[1] == [b"kept"] * len(keys)
    assert run(source.address, Check(), password="secret").problems == []


def test_fix_completes_a_move_whose_source_gave_up_the_slot_first(group):
    source, target = group.owner(5), group.owner(12_000)
    keys = fill(source, 5)
    group.open_slot(5, source, target)
    group.migrate_some(5, source.address, target.address, len(keys))
    source.tell("CLUSTER", "SETSLOT", 5, "NODE", target.id)
    run(source.address, Fix())
    assert (target.tell("MGET", *keys), run(source.address, Check()).problems) == ([b"kept"] * len(keys), [])


def test_a_dropped_slot_keeps_its_keys_while_its_last_owners_epoch_spreads(group):
    """A node that claims a slot before it knows the last owner's new epoch would be corrected, and delete its keys."""
    owner, holder = group.owner(0), group.owner(12_000)
    for slot in range(3):
        keys = [f"{{{tag_for_slot(slot)}}}{number}" for number in range(10)]
        holder.tell("CLUSTER", "SETSLOT", slot, "IMPORTING", owner.id)
        holder.pipeline([command for key in keys for command in [("ASKING",), ("SET", key, "kept")]])
        holder.tell("CLUSTER", "SETSLOT", slot, "STABLE")
        holder.tell("CLUSTER", "BUMPEPOCH")
        owner.tell("CLUSTER", "BUMPEPOCH")
        owner.tell("CLUSTER", "DELSLOTS", slot)
        run(owner.address, Fix())
        eventually("all agree", group.is_well)
        assert group.owner(slot).tell("MGET", *keys) == [b"kept"] * len(keys)


@pytest.mark.server("Valkey")
def test_fix_completes_an_interrupted_move_in_all_databases(tmp_path):
    with cluster(tmp_path, 5_000, replicas=0, databases=16) as group:
        source, target, counts = group.owner(5), group.owner(12_000), {0: 5, 1: 25, 15: 1}
        for database, count in counts.items():
            for number in range(count):
                source.tell_in(database, "SET", f"{{{tag_for_slot(5)}}}{number}", database)
        group.open_slot(5, source, target)
        assert group.migrate_some(5, source.address, target.address, 20, database=1) == 20
        run(source.address, Fix())
        assert (group.owner(5), run(source.address, Check()).problems) == (target, [])
        assert {database: target.tell_in(database, "DBSIZE") for database in counts} == counts


def test_the_client_waits_while_two_nodes_redirect_to_each_other(group):
    source, target = group.owner(5), group.owner(12_000)
    with blocking.connect(f"redis-cluster://{source.address}?max_redirects=40") as client, ThreadPoolExecutor(1) as pool:
        group.open_slot(5, source, target)
        source.tell("CLUSTER", "SETSLOT", 5, "NODE", target.id)
        reply = pool.submit(client.incr, tag_for_slot(5))
        time.sleep(0.2)
        assert not reply.done()
        target.tell("CLUSTER", "SETSLOT", 5, "NODE", target.id)
        assert reply.result() == 1
