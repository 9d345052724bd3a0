"""Plans that are made without a number of databases, on servers that forbid scripts."""

import contextlib
from collections.abc import Iterator
from pathlib import Path

import pytest
from clusters import Driver, Group, cluster
from quorate.cluster import planning, tag_for_slot
from quorate.resp import ReplyError
from sentinels import eventually

SLOT = 42
KEYS = [f"{{{tag_for_slot(SLOT)}}}{number}" for number in range(25)]


@pytest.fixture
def group(tmp_path: Path) -> Iterator[Group]:
    with cluster(tmp_path, 5_000, replicas=0) as group:
        group.forbid_scripts()
        for key in KEYS:
            group.owner(SLOT).tell("SET", key, key)
        yield group


@pytest.fixture
def driver():
    with contextlib.closing(Driver()) as driver:
        yield driver


def assert_moved(group, target):
    assert target.tell("MGET", *KEYS) == [key.encode() for key in KEYS]
    for member in group.members:
        view = member.view()
        assert (view.node_for_slot(SLOT).id, list(view.open_slots)) == (target.id, [])


def test_slot_moves_without_permission_to_run_scripts(group):
    target = group.owner(12_000)
    refused = target.call("EVAL", "return 1", 0)
    assert isinstance(refused, ReplyError)
    assert refused.code == "NOPERM"
    group.run(group.steps_of(SLOT, target))
    assert_moved(group, target)


@pytest.mark.parametrize("keys_moved", [0, 5, 20])
def test_fix_completes_a_move_that_stopped_among_the_keys(group, keys_moved):
    source, target = group.owner(SLOT), group.owner(12_000)
    group.run(group.steps_of(SLOT, target)[:2])
    assert group.migrate_some(SLOT, source.address, target.address, keys_moved) == keys_moved
    group.run(planning.fix(group.survey(SLOT)))
    assert_moved(group, target)


def test_fix_completes_a_move_that_stopped_after_the_source_gave_up_the_slot(group):
    target = group.owner(12_000)
    group.run(group.steps_of(SLOT, target)[:4])
    group.run(planning.fix(group.survey(SLOT)))
    # Valkey's importer may claim the slot itself, and then tells the others over the bus.
    eventually("all know the owner", group.is_well)
    assert_moved(group, target)


@pytest.mark.parametrize("steps_before_a_crash", [0, 2, 3, 4])
def test_fix_finds_the_keys_of_a_target_that_no_longer_imports(group, steps_before_a_crash):
    source, target = group.owner(SLOT), group.owner(12_000)
    group.run(group.steps_of(SLOT, target)[:2])
    assert group.migrate_some(SLOT, source.address, target.address, 5) == 5
    target.tell("CLUSTER", "SETSLOT", SLOT, "STABLE")
    group.run(planning.fix(group.survey(SLOT))[:steps_before_a_crash])
    group.run(planning.fix(group.survey(SLOT)))
    assert_moved(group, group.owner(SLOT))


def test_fix_can_be_interrupted_after_any_step(group):
    """Redis 8.8 counts no keys in a slot that a node neither owns nor imports, so a plan must never leave them in one."""
    source, target = group.owner(SLOT), group.owner(12_000)
    for count in range(1, 6):
        group.run(group.steps_of(SLOT, target)[:4])
        group.run(planning.fix(group.survey(SLOT))[:count])
        group.run(planning.fix(group.survey(SLOT)))
        eventually("all know the owner", group.is_well)
        assert_moved(group, target)
        source, target = target, source


@pytest.mark.parametrize("databases", [0, 1])
def test_clients_find_every_key_while_fix_closes_a_half_moved_slot(group, databases):
    source, target = group.owner(SLOT), group.owner(12_000)
    group.run(group.steps_of(SLOT, target)[:2])
    assert group.migrate_some(SLOT, source.address, target.address, 10) == 10
    for step in planning.fix(group.survey(SLOT), databases):
        group.run([step])
        # The old owner has the key or redirects. It never answers that the key is missing.
        assert None not in [source.call("GET", key) for key in KEYS], step
    assert_moved(group, target)


def leave_the_owner_one_slot(group):
    source, target = group.owner(SLOT), group.owner(12_000)
    other = next(member for member in group.members if member not in (source, target))
    slots = [slot for slot in range(5461) if slot != SLOT]
    for member in group.members:
        member.tell("CLUSTER", "DELSLOTS", *slots)
    other.tell("CLUSTER", "BUMPEPOCH")
    other.tell("CLUSTER", "ADDSLOTS", *slots)
    eventually("all slots are served", group.is_well)
    return source, target


def test_a_primary_gives_away_its_last_slot(group):
    _, target = leave_the_owner_one_slot(group)
    group.run(group.steps_of(SLOT, target))
    assert_moved(group, target)


def test_driver_continues_when_the_old_owner_has_become_a_replica(group, driver):
    source, target = leave_the_owner_one_slot(group)
    steps = group.steps_of(SLOT, target, databases=1)
    driver.run(steps[:4])
    eventually("the old owner is a replica", lambda: source.tell("ROLE")[0] == b"slave")
    assert "SETSLOT only with" in str(source.call(*steps[4].argv))
    driver.run(steps[4:])
    assert_moved(group, target)
    with pytest.raises(ReplyError, match="SETSLOT only with"):
        driver.run([planning.Command(source.address, [b"CLUSTER", b"SETSLOT", b"42", b"NODE", source.id.encode()])])


@pytest.mark.parametrize("reopened", [True, False])
def test_a_driver_keeps_the_owners_copy_after_a_migrate_timed_out(group, driver, reopened):
    """Keys move on if the owner still has the slot open. Otherwise they move back."""
    source, target = group.owner(SLOT), group.owner(12_000)
    source.tell("MSET", *(word for key in KEYS[:3] for word in (key, "stale")))
    driver.run(group.steps_of(SLOT, target)[:2])
    source.tell("MIGRATE", *target.address, "", 0, 5_000, "COPY", "KEYS", *KEYS[:3])
    source.tell("MSET", *(word for key in KEYS[:3] for word in (key, key)))
    source.tell("MIGRATE", *target.address, "", 0, 5_000, "KEYS", *KEYS[3:5])
    if not reopened:
        source.tell("CLUSTER", "SETSLOT", SLOT, "STABLE")
    driver.run(planning.fix(group.survey(SLOT), 1))
    assert_moved(group, target if reopened else source)
