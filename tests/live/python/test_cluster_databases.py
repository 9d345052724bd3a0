"""Slots of a cluster of several databases, which Valkey 9 has: one who gives a slot away deletes what he still has of it, in
all of them."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from clusters import Group, Member, cluster
from quorate.cluster import planning, tag_for_slot

pytestmark = pytest.mark.server("Valkey")

DATABASES = 16
SLOT = 42
KEYS = {0: 5, 1: 25, 15: 1}
"""How many keys of the slot each database has."""


@pytest.fixture
def group(tmp_path: Path) -> Iterator[Group]:
    with cluster(tmp_path, replicas=0, databases=DATABASES) as group:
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


def test_a_slot_takes_the_keys_of_all_databases_along(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    group.run(group.steps_of(SLOT, to, DATABASES))
    assert group.owner(SLOT) is to
    assert (held(from_), held(to)) == ({}, KEYS)


def test_a_plan_that_knows_nothing_of_databases_is_refused_before_anything_changes(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    with pytest.raises(AssertionError, match=r"there are keys in database 1.*tell the planner"):
        group.run(group.steps_of(SLOT, to, databases=0))
    assert not is_open(group)
    assert held(from_) == KEYS


def test_who_passes_over_what_he_does_not_know_loses_nothing(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    steps = group.steps_of(SLOT, to, DATABASES)
    known = [step for step in steps if not isinstance(step, planning.MigrateKeysInDatabases)]
    with pytest.raises(AssertionError, match="keys of slot 42 are left in database 0"):
        group.run(known)
    assert held(from_) == KEYS
    group.run(steps)
    assert (held(from_), held(to)) == ({}, KEYS)


def test_a_migration_that_was_interrupted_is_mended_in_all_databases(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    group.run(group.steps_of(SLOT, to, DATABASES)[:2])
    assert group.migrate_some(SLOT, from_.address, to.address, 20, 1) == 20

    def says(member: Member) -> planning.NodeSlots:
        view = member.view()
        return planning.NodeSlots(
            member.address,
            member.id,
            [slot for one in view.ranges() for slot in one.slots if one.shard.primary and one.shard.primary.id == member.id],
            migrating=[(one.slot, one.peer) for one in view.open_slots if one.way == "migrating"],
            importing=[(one.slot, one.peer) for one in view.open_slots if one.way == "importing"],
            keys=[(SLOT, sum(held(member).values()))],
        )

    said = [says(member) for member in group.members]
    with pytest.raises(AssertionError, match="there are keys in database 1"):
        group.run(planning.fix(said))
    group.run(planning.fix(said, DATABASES))
    assert not is_open(group)
    assert group.owner(SLOT) is to
    assert (held(from_), held(to)) == ({}, KEYS)


def test_servers_move_slots_as_a_whole(group: Group) -> None:
    from_ = group.owner(SLOT)
    to = next(member for member in group.members if member is not from_)
    moves = [planning.SlotMove(slot, from_.id, to.id) for slot in (SLOT - 2, SLOT, SLOT + 1)]
    group.run(planning.migrate(from_.view(), moves, "valkey"))
    assert {group.owner(move.slot) for move in moves} == {to}
    assert group.owner(SLOT - 1) is from_
    assert (held(from_), held(to)) == ({}, KEYS)
    # Whoever has no slots to give is told so, and nothing moved.
    with pytest.raises(AssertionError, match="not served by this node"):
        group.run(planning.migrate(from_.view(), moves, "valkey"))
