"""Slots of a cluster of several databases, which Valkey 9 has: one who gives a slot away deletes what he still has of it, in
all of them."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from clusters import Group, Member, cluster
from quorate.cluster import planning, tag_for_slot
from quorate.resp import ReplyError
from sentinels import eventually

pytestmark = pytest.mark.server("Valkey")

DATABASES = 16
SLOT = 42
KEYS = {0: 5, 1: 25, 15: 1}
"""How many keys of the slot each database has."""


@pytest.fixture
def group(tmp_path: Path) -> Iterator[Group]:
    with cluster(tmp_path, replicas=0, databases=DATABASES) as group:
        group.forbid_scripts()
        for database, count in KEYS.items():
            for number in range(count):
                group.owner(SLOT).tell_in(database, "SET", f"{{{tag_for_slot(SLOT)}}}{number}", database)
        yield group


def held(member: Member) -> dict[int, int]:
    """How many keys of the slot a member has, by database."""
    counts = {database: member.tell_in(database, "CLUSTER", "COUNTKEYSINSLOT", SLOT) for database in range(DATABASES)}
    return {database: count for database, count in counts.items() if count}


def is_open(group: Group) -> bool:
    return any(member.view().open_slots for member in group.members)


def test_slot_migration_moves_the_keys_of_all_databases(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    group.run(group.steps_of(SLOT, to, DATABASES))
    assert group.owner(SLOT) is to
    assert (held(from_), held(to)) == ({}, KEYS)


def total(*members: Member) -> dict[int, int]:
    return {database: sum(held(member).get(database, 0) for member in members) for database in KEYS}


def await_gossip(group: Group) -> None:
    """Waits until each node has had a pong from every other: by then a claim to the slot would have deleted keys."""

    def pongs() -> list[int]:
        lines = [line.split() for member in group.members for line in member.tell("CLUSTER", "NODES").splitlines()]
        return [int(fields[5]) for fields in sorted(lines) if b"myself" not in fields[2]]

    latest = max(pongs())
    eventually("all have heard from all", lambda: min(pongs()) > latest)


def test_a_plan_without_databases_stops_before_a_key_is_lost(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    with pytest.raises(ReplyError, match="still hold keys"):
        group.run(group.steps_of(SLOT, to))
    await_gossip(group)
    assert group.owner(SLOT) is from_
    assert (held(from_), held(to)) == ({1: 25, 15: 1}, {0: 5})
    assert from_.tell_in(15, "GET", f"{{{tag_for_slot(SLOT)}}}0") == b"15"
    group.run(group.steps_of(SLOT, to, DATABASES))
    assert (held(from_), held(to)) == ({}, KEYS)


def test_a_plan_without_databases_moves_a_slot_that_uses_only_database_0(group: Group) -> None:
    from_ = group.owner(SLOT + 1)
    to = next(member for member in group.members if member is not from_)
    key = f"{{{tag_for_slot(SLOT + 1)}}}"
    from_.tell("SET", key, "value")
    group.run(group.steps_of(SLOT + 1, to))
    assert (to.tell("GET", key), held(from_)) == (b"value", KEYS)


@pytest.mark.parametrize("keys_moved", [0, 2, 5])
def test_fix_without_databases_loses_no_key_on_either_side(group: Group, keys_moved: int) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    group.run(group.steps_of(SLOT, to)[:2])
    assert group.migrate_some(SLOT, from_.address, to.address, keys_moved) == keys_moved
    assert group.migrate_some(SLOT, from_.address, to.address, 3, database=1) == 3
    with pytest.raises(ReplyError, match="still hold keys"):
        group.run(planning.fix(group.survey(SLOT)))
    await_gossip(group)
    assert total(from_, to) == KEYS
    # Both sides stay open, so clients still find every key.
    assert [[one.way for one in member.view().open_slots] for member in (from_, to)] == [["migrating"], ["importing"]]


def test_driver_that_skips_an_unknown_step_loses_no_key(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    steps = group.steps_of(SLOT, to, DATABASES)
    known = [step for step in steps if not isinstance(step, planning.MigrateKeysInDatabases)]
    with pytest.raises(ReplyError, match="still hold keys"):
        group.run(known)
    assert held(from_) == KEYS
    group.run(steps)
    assert (held(from_), held(to)) == ({}, KEYS)


def test_fix_completes_an_interrupted_migration_in_all_databases(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    group.run(group.steps_of(SLOT, to, DATABASES)[:2])
    assert group.migrate_some(SLOT, from_.address, to.address, 20, 1) == 20
    group.run(planning.fix(group.survey(SLOT, DATABASES), DATABASES))
    assert not is_open(group)
    assert group.owner(SLOT) is to
    assert (held(from_), held(to)) == ({}, KEYS)


def test_atomic_migration_moves_the_keys_of_all_databases(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    moves = [planning.SlotMove(slot, from_.id, to.id) for slot in (SLOT - 2, SLOT, SLOT + 1)]
    steps = planning.migrate(from_.view(), moves, "valkey")
    group.run(steps)
    assert {group.owner(move.slot) for move in moves} == {to}
    assert group.owner(SLOT - 1) is from_
    assert (held(from_), held(to)) == ({}, KEYS)
    # Whoever has no slots to give is told so, and nothing moved.
    with pytest.raises(ReplyError, match="not served by this node"):
        group.run(steps)
    with pytest.raises(planning.PlanningError, match="does not own slot"):
        planning.migrate(from_.view(), moves, "valkey")
