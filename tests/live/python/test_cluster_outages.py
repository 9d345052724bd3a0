"""Plans on clusters with dead, new and leaving nodes."""

import contextlib
import dataclasses
import signal
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import step_driver
from clusters import Driver, Member, StrictDriver, cluster
from quorate import blocking
from quorate.cluster import Address, planning, tag_for_slot
from quorate.resp import ReplyError
from sentinels import eventually, free_port, redis_server

DIALECTS = [
    pytest.param("redis", marks=pytest.mark.server("Redis server v=8")),
    pytest.param("valkey", marks=pytest.mark.server("Valkey")),
]


@pytest.fixture
def group(tmp_path):
    with cluster(tmp_path, 5_000, replicas=0) as group:
        yield group


@pytest.fixture
def driver():
    with contextlib.closing(StrictDriver()) as driver:
        yield driver


def fill(member, slot, count=10):
    keys = [f"{{{tag_for_slot(slot)}}}{number}" for number in range(count)]
    member.tell("MSET", *(word for key in keys for word in (key, "kept")))
    return keys


def assert_fix_without_maps_keeps_keys(group, driver, entry, down, keys):
    """A program that passes no maps is stopped by the servers."""
    nodes = step_driver.survey(driver, step_driver.read_maps(driver, entry.address), 1)
    with pytest.raises(ReplyError, match="already busy"):
        driver.run(planning.fix(nodes, 1))
    down.start()
    eventually("the primary is back", group.is_well)
    assert down.tell("MGET", *keys) == [b"kept"] * len(keys)


def test_fix_leaves_the_slots_of_a_primary_that_is_down(group, driver):
    entry, down = group.owner(0), group.owner(12_000)
    keys = fill(down, 12_000)
    down.save_and_kill()
    with pytest.raises(planning.PlanningError, match=f"primary {down.id} is unreachable"):
        step_driver.fix(driver, entry.address)
    assert_fix_without_maps_keeps_keys(group, driver, entry, down, keys)


def test_a_fix_without_maps_leaves_the_only_slot_of_a_primary_that_is_down(group, driver):
    entry, down = group.owner(0), group.add_primary()
    step_driver.move_slot(driver, 0, entry.address, down.address)
    keys = fill(down, 0)
    down.save_and_kill()
    assert_fix_without_maps_keeps_keys(group, driver, entry, down, keys)


def test_a_forced_fix_reassigns_the_slots_of_a_dead_primary(group, driver):
    entry, dead = group.owner(0), group.add_primary()
    step_driver.move_slot(driver, 0, entry.address, dead.address)
    dead.kill()
    with pytest.raises(planning.PlanningError, match=dead.id):
        step_driver.fix(driver, entry.address)
    step_driver.fix(driver, entry.address, force=True)
    assert group.owner(0) is not dead
    fill(group.owner(0), 0)


def test_a_primary_leaves_while_another_is_dead_and_the_driver_is_slow(group, driver):
    entry, leaving, dead = group.owner(0), group.add_primary(), group.add_primary()
    keys = fill(entry, 1)
    for slot in (0, 1):
        step_driver.move_slot(driver, slot, entry.address, leaving.address)
    dead.kill()
    eventually(
        "all have lost it",
        lambda: not any(node.linked for one in group.alive() for node in one.view().nodes if node.id == dead.id),
    )
    view = step_driver.read_map(driver, entry.address)
    moves = planning.rebalance(view, {leaving.id: 0}, use_empty=True)
    assert dead.id not in {move.to for move in moves}
    # A move of another source follows, of which the emptied primary must not be told.
    moves.append(planning.SlotMove(12_000, group.owner(12_000).id, entry.id))
    for step in planning.move_slots(view, moves, 1):
        driver.run([step])
        time.sleep(0.05)
    assert leaving.id not in {one.shard.primary.id for one in entry.view().ranges()}
    eventually("the keys are served", lambda: group.owner(1).tell("MGET", *keys) == [b"kept"] * len(keys))


def test_a_cluster_is_created_by_host_names_and_with_its_own_bus_ports(tmp_path, driver):
    with contextlib.ExitStack() as stack:
        members = []
        for _ in range(3):
            members.append(Member(tmp_path, free_port(), 5_000, redis_server(), 1, bus_port=free_port()))
            stack.callback(members[-1].kill)
        nodes = [Address("localhost", member.port) for member in members]
        with pytest.raises(planning.PlanningError, match="resolve localhost"):
            planning.create(nodes).steps(nodes, [member.id for member in members])
        step_driver.create(driver, nodes)
        assert all(b"cluster_state:ok" in member.tell("CLUSTER", "INFO") for member in members)
        with pytest.raises(ValueError, match="is not empty"):
            step_driver.create(driver, nodes)
        assert [(len(member.view().nodes), len(member.view().ranges())) for member in members] == [(3, 3)] * 3


def test_fix_finds_migrated_keys_after_both_nodes_lose_the_migration_state(group):
    """Redis forgets a move in a failover. The cluster has a password, which MIGRATE needs too."""
    source, target = group.owner(5), group.owner(12_000)
    keys = fill(source, 5)
    group.run(group.steps_of(5, target)[:2])
    group.migrate_some(5, source.address, target.address, 4)
    for member in (source, target):
        member.tell("CLUSTER", "SETSLOT", 5, "STABLE")
    for member in group.members:
        member.tell("CONFIG", "SET", "requirepass", "secret")
    with contextlib.closing(Driver("secret")) as driver:
        step_driver.fix(driver, source.address)
        assert driver.call(source.address, ["MGET", *keys]) == [b"kept"] * len(keys)
        assert not step_driver.read_map(driver, source.address).open_slots


def test_a_move_stops_if_its_source_was_replaced_during_a_stall(tmp_path, monkeypatch):
    with cluster(tmp_path) as group, contextlib.closing(Driver()) as driver:
        source, successor, target = group.owner(5), group.replica(5), group.owner(12_000)
        eventually("the replica has synchronized", lambda: "master_link_status:up" in successor.tell("INFO", "replication"))
        steps = planning.move_slots(source.view(), [planning.SlotMove(5, source.id, target.id)], 1)
        # The source has opened the slot and has shown no keys.
        driver.run(steps[:3])
        source.stand_still()
        # Valkey's successor inherits the open slot. Redis' does not.
        eventually("the successor is a primary", lambda: successor.tell("CLUSTER", "SETSLOT", 5, "STABLE"))
        eventually("the successor serves", lambda: successor.tell("SET", f"{{{tag_for_slot(5)}}}0", "kept"))
        keys = fill(successor, 5)
        source.process.send_signal(signal.SIGCONT)
        eventually("the source is a replica", lambda: source.tell("ROLE")[0] == b"slave")
        # A replica's refusal is harmless only if it follows the new owner.
        for step in (steps[1], steps[6]):
            with pytest.raises(ReplyError, match="SETSLOT only with"):
                driver.run([step])
        # An importer may keep the old owner in its map. Then the two never agree.
        monkeypatch.setitem(step_driver.wait_until.__globals__, "TIMEOUT_SECONDS", 2)
        with pytest.raises((ReplyError, TimeoutError)):
            driver.run(steps[3:])
        assert successor.tell("MGET", *keys) == [b"kept"] * len(keys)


def begin_a_slow_migration(group, dialect):
    source, target = group.owner(5), group.owner(12_000)
    keys = fill(source, 5)
    source.tell("SAVE")
    source.tell("CONFIG", "SET", "rdb-key-save-delay", 300_000)
    steps = planning.migrate(source.view(), [planning.SlotMove(5, source.id, target.id)], dialect)
    group.run(steps[:1])
    return source, target, keys, steps[1:]


@pytest.mark.parametrize("dialect", DIALECTS)
def test_migration_fails_if_its_node_restarts(group, dialect):
    *_, steps = begin_a_slow_migration(group, dialect)
    asked = group.at(steps[0].node)
    asked.kill()
    asked.start()
    eventually("the node is back", group.is_well)
    with pytest.raises(planning.PlanningError, match="lists no migration"):
        group.run(steps)
    with pytest.raises(ReplyError, match="MOVED"):
        group.run(steps[1:])


@pytest.mark.server("Redis server v=8")
def test_a_plan_waits_while_redis_retries_an_import(group):
    source, target, keys, steps = begin_a_slow_migration(group, "redis")
    source.kill()
    eventually("the import has failed", lambda: b"failed" in target.tell(*steps[0].argv)[0])
    assert not planning.migration_over(target.tell(*steps[0].argv))
    source.start()
    group.run(steps)
    assert target.tell("MGET", *keys) == [b"kept"] * len(keys)


@pytest.mark.parametrize("dialect", DIALECTS)
def test_a_primary_leaves_by_an_atomic_migration(group, dialect):
    source, target = group.owner(0), group.owner(12_000)
    keys = fill(source, 5)
    view = source.view()
    steps = planning.migrate(view, planning.reshard(view, 5_461, target.id, [source.id]), dialect)
    last_wait = max(index for index, step in enumerate(steps) if isinstance(step, planning.AwaitMigration))
    group.run(steps[:last_wait])
    # A slow driver asks only when the source has become a replica and loaded its new primary's data.
    eventually("the source is a replica", lambda: "master_link_status:up" in source.tell("INFO", "replication"))
    group.run(steps[last_wait:])
    assert target.tell("MGET", *keys) == [b"kept"] * len(keys)


def test_fix_loses_no_key_when_key_counts_are_stale(group, driver):
    source, target = group.owner(5), group.owner(12_000)
    keys = {slot: fill(source, slot) for slot in (5, 6, 7)}
    for slot, moved in ((5, 10), (6, 4), (7, 4)):
        group.run(group.steps_of(slot, target)[:2])
        group.migrate_some(slot, source.address, target.address, moved)
    for slot in (5, 7):
        source.tell("CLUSTER", "SETSLOT", slot, "STABLE")
    maps = step_driver.read_maps(driver, source.address)
    # Only slot 5 is counted, and it gets a key after that.
    counts = {source.id: [], target.id: [(5, 10)]}
    nodes = [dataclasses.replace(node, keys=counts.get(node.name, [])) for node in step_driver.survey(driver, maps, 1)]
    keys[5].append(f"{{{tag_for_slot(5)}}}late")
    source.tell("SET", keys[5][-1], "kept")
    driver.run(planning.fix(nodes, 1, maps=list(maps.values())))
    for owner, slot in ((target, 5), (target, 6), (source, 7)):
        assert owner.tell("MGET", *keys[slot]) == [b"kept"] * len(keys[slot])


def test_fix_without_maps_refuses_a_move_to_a_missing_node(group, driver):
    source, target = group.owner(5), group.add_primary()
    source.tell("CLUSTER", "SETSLOT", 5, "MIGRATING", target.id)
    target.kill()
    nodes = step_driver.survey(driver, step_driver.read_maps(driver, source.address), 1)
    with pytest.raises(planning.PlanningError, match=target.id):
        planning.fix(nodes, 1)


def test_the_client_waits_while_two_nodes_redirect_to_each_other(group, driver):
    source, target = group.owner(5), group.owner(12_000)
    steps = planning.move_slots(step_driver.read_map(driver, source.address), [planning.SlotMove(5, source.id, target.id)])
    with blocking.connect(f"redis-cluster://{source.address}?max_redirects=40") as client, ThreadPoolExecutor(1) as pool:
        driver.run(steps[:-2])
        reply = pool.submit(client.incr, tag_for_slot(5))
        time.sleep(0.2)
        assert not reply.done()
        driver.run(steps[-2:])
        assert reply.result() == 1
