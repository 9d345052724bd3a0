"""Plans for a cluster, as Python sees them. The plans themselves are compared with the server's tool in
`tests/core/cluster_planning.rs` and `tests/live/rust/tests/cluster_planning.rs`."""

from __future__ import annotations

import pickle
from typing import Any

import pytest
from quorate.cluster import Address, SlotMap, planning
from quorate.cluster.planning import (
    AwaitAgreement,
    AwaitEpochs,
    Command,
    MigrateKeys,
    MigrateKeysInDatabases,
    NodeSlots,
    PlanningError,
    SlotMove,
)

A, B, C = Address("a", 1), Address("b", 1), Address("c", 1)
MAP = SlotMap.from_nodes(
    "aa a:1@2 master - 0 0 1 connected 0-9999\n"
    "bb b:1@2 master - 0 0 2 connected 10000-16383\n"
    "cc c:1@2 master - 0 0 3 connected\n",
    A,
)


def words(step: planning.Step) -> str:
    match step:
        case Command(node, argv):
            return f"{node} {b' '.join(argv).decode()}"
        case MigrateKeys(slot, from_, to):
            return f"{from_} -> {to} {slot}"
        case AwaitAgreement(nodes):
            return f"agree {len(nodes)}"
        case AwaitEpochs(nodes):
            return f"epochs {len(nodes)}"
        case MigrateKeysInDatabases(slot, databases, from_, to):
            return f"{from_} -> {to} {slot} in {databases}"


def test_create_divides_slots_like_redis_cli() -> None:
    nodes = [("10.0.0.1", port) for port in (1, 2, 3)]
    creation = planning.create(nodes, replicas=0)
    # What `redis-cli --cluster create` deals out to three.
    assert [slots for _, slots in creation.primaries] == [range(5461), range(5461, 10923), range(10923, 16384)]
    assert (creation.replicas, creation.affinity) == ([], 0)
    assert pickle.loads(pickle.dumps(creation)) == creation
    steps = creation.steps(nodes, ["x", "y", "z"])
    assert isinstance(steps[0], Command)
    assert list(steps[0].argv[:3]) == [b"CLUSTER", b"ADDSLOTS", b"0"]
    assert len(steps[0].argv) == 2 + 5461
    assert [words(step) for step in steps[3:]] == [
        "10.0.0.1:1 CLUSTER SET-CONFIG-EPOCH 1",
        "10.0.0.1:2 CLUSTER SET-CONFIG-EPOCH 2",
        "10.0.0.1:3 CLUSTER SET-CONFIG-EPOCH 3",
        "10.0.0.1:2 CLUSTER MEET 10.0.0.1 1",
        "10.0.0.1:3 CLUSTER MEET 10.0.0.1 1",
        "agree 3",
        "agree 3",
    ]


def test_reshard_and_rebalance_choose_the_slots_to_move() -> None:
    assert planning.reshard(MAP, 3, "cc") == [SlotMove(0, "aa", "cc"), SlotMove(1, "aa", "cc"), SlotMove(10000, "bb", "cc")]
    assert planning.reshard(MAP, 1, "cc", ["bb"]) == [SlotMove(10000, "bb", "cc")]
    # 8192 each, of which b has 6384.
    moves = planning.rebalance(MAP)
    assert moves == [SlotMove(slot, "aa", "bb") for slot in range(1808)]
    assert planning.rebalance(MAP, threshold=50) == []
    emptied = planning.rebalance(MAP, {"aa": 0}, use_empty=True)
    assert len(emptied) == 10000
    assert {move.to for move in emptied} == {"bb", "cc"}


def test_move_slot_lists_its_steps_in_order() -> None:
    steps = planning.move_slot(5, (A, "aa"), (C, "cc"), [B])
    assert [words(step) for step in steps] == [
        "c:1 CLUSTER SETSLOT 5 IMPORTING aa",
        "a:1 CLUSTER SETSLOT 5 MIGRATING cc",
        "a:1 -> c:1 5",
        "a:1 CLUSTER SETSLOT 5 NODE cc",
        "c:1 CLUSTER SETSLOT 5 NODE cc",
        "b:1 CLUSTER SETSLOT 5 NODE cc",
    ]


def test_plans_migrate_keys_in_all_databases() -> None:
    untold = planning.move_slot(5, (A, "aa"), (C, "cc"), [])
    # With one database no key can be left behind, so the new owner is told first.
    assert planning.move_slot(5, (A, "aa"), (C, "cc"), [], 1) == [*untold[:3], untold[4], untold[3]]
    told = planning.move_slot(5, (A, "aa"), (C, "cc"), [], databases=16)
    assert told[2] == MigrateKeysInDatabases(5, 16, A, C)
    half = [
        NodeSlots(A, "aa", range(16383), migrating=[(0, "bb")], keys=[(0, 5)]),
        NodeSlots(B, "bb", [16383], importing=[(0, "aa")]),
    ]
    assert MigrateKeysInDatabases(0, 16, A, B) in planning.fix(half, databases=16)
    with pytest.raises(OverflowError):
        planning.fix(half, databases=-1)


def test_fix_closes_open_slots_and_assigns_uncovered_ones() -> None:
    whole = [NodeSlots(A, "aa", range(16383)), NodeSlots(("b", 1), "bb", [16383])]
    assert planning.fix(whole) == []
    half = [
        NodeSlots(A, "aa", range(16383), migrating=[(0, "bb")], keys=[(0, 5)]),
        NodeSlots(B, "bb", [16383], importing=[(0, "aa")]),
    ]
    assert [words(step) for step in planning.fix(half)] == [
        "epochs 2",
        "a:1 -> b:1 0",
        "a:1 CLUSTER SETSLOT 0 NODE bb",
        "b:1 CLUSTER SETSLOT 0 NODE bb",
    ]
    assert planning.fix(half, 1)[2:] == planning.fix(half)[:1:-1]
    nobody = [NodeSlots(A, "aa", range(16383)), NodeSlots(B, "bb", [])]
    assert [words(step) for step in planning.fix(nobody)] == [
        "epochs 2",
        "b:1 CLUSTER BUMPEPOCH",
        "b:1 CLUSTER ADDSLOTS 16383",
        "a:1 CLUSTER SETSLOT 16383 NODE bb",
        "epochs 2",
    ]


@pytest.mark.parametrize(
    ("call", "code"),
    [
        (lambda: planning.create([A, B, C], replicas=1), "too_few_primaries"),
        (lambda: planning.create([A, B, A]), "node_twice"),
        (lambda: planning.reshard(MAP, 5, "dd"), "no_such_primary"),
        (lambda: planning.reshard(MAP, 5, "aa", ["aa"]), "to_itself"),
        (lambda: planning.reshard(MAP, 5, "aa", ["cc"]), "no_slots"),
        (lambda: planning.rebalance(MAP, {"aa": -1}), "invalid_weight"),
        (lambda: planning.rebalance(MAP, {"aa": float("nan")}), "invalid_weight"),
        (lambda: planning.move_slots(MAP, [SlotMove(5, "bb", "cc")]), "not_owner"),
        (lambda: planning.create([A, B, C]).steps([A, B, C], ["x", "y", "z"]), "invalid_nodes"),
        (lambda: planning.fix([NodeSlots(A, "aa", range(10000))], maps=[MAP]), "primary_unreachable"),
    ],
)
def test_impossible_plan_raises_planning_error(call: Any, code: str) -> None:
    with pytest.raises(PlanningError) as caught:
        call()
    assert caught.value.code == code


def test_options_reach_the_plans() -> None:
    steps = planning.create([A, B, C]).steps([A, B, C], ["x", "y", "z"], ip="10.0.0.1", bus_port=7)
    assert words(steps[6]) == "b:1 CLUSTER MEET 10.0.0.1 1 7"
    for databases in (0, 1, 16):
        one = planning.move_slot(5, (A, "aa"), (C, "cc"), [B], databases)
        checks = [AwaitAgreement([A, C]), one[1]]
        assert planning.move_slots(MAP, [SlotMove(5, "aa", "cc")], databases) == [*one[:3], *checks, *one[3:]]
    forced = planning.fix([NodeSlots(A, "aa", range(10000))], maps=[MAP], force=True)
    assert words(forced[2]) == "a:1 CLUSTER SETSLOT 10000 NODE aa"


def test_wrong_types() -> None:
    for call in (
        lambda: planning.create(["a:1"]),
        lambda: planning.fix([A]),
        lambda: planning.reshard(None, 5, "aa"),
        lambda: planning.move_slot(5, A, C, []),
    ):
        with pytest.raises(TypeError):
            call()


def test_migrate_plans_atomic_migrations_of_slot_ranges() -> None:
    text = "a 10.0.0.1:1@2 master - 0 0 1 connected 0-9999\nb 10.0.0.2:1@2 master - 0 0 2 connected 10000-16383"
    cluster = SlotMap.from_nodes(text, ("10.0.0.1", 1))
    moves = [planning.SlotMove(slot, "a", "b") for slot in (7, 5, 6, 9)] + [planning.SlotMove(10_000, "b", "a")]
    steps = planning.migrate(cluster, moves, "redis")
    told = [(str(step.node), b" ".join(step.argv).decode()) for step in steps[:4]]
    assert told == [
        ("10.0.0.2:1", "CLUSTER MIGRATION IMPORT 5 7 9 9"),
        ("10.0.0.2:1", "CLUSTER MIGRATION STATUS ALL"),
        ("10.0.0.1:1", "CLUSTER MIGRATION IMPORT 10000 10000"),
        ("10.0.0.1:1", "CLUSTER MIGRATION STATUS ALL"),
    ]
    assert isinstance(steps[1], planning.AwaitMigration)
    with pytest.raises(planning.PlanningError, match="no slots"):
        planning.migrate(cluster, [], "valkey")
    with pytest.raises(ValueError, match="expected"):
        planning.migrate(cluster, moves, "keydb")  # type: ignore[arg-type]


def test_migration_over_checks_the_latest_migration() -> None:
    def said(state: str, time: int, reason: str = "") -> list[object]:
        # As Valkey 9.1.2 answers in RESP2.
        return [
            b"name",
            b"1",
            b"operation",
            b"EXPORT",
            b"create_time",
            time,
            b"state",
            state.encode(),
            b"message",
            reason.encode(),
        ]

    with pytest.raises(planning.PlanningError, match="lists no migration"):
        planning.migration_over([])
    assert not planning.migration_over([said("snapshotting", 2), said("success", 1)])
    assert planning.migration_over([said("success", 2), said("failed", 1, "before")])
    # As the page of the command has it for Redis 8.4.
    assert planning.migration_over([{b"id": b"1", b"state": b"completed", b"last_error": b"", b"create_time": 5}])
    with pytest.raises(planning.PlanningError, match="failed: no memory") as error:
        planning.migration_over([said("failed", 2, "no memory"), said("success", 1)])
    assert error.value.code == "migration_failed"
