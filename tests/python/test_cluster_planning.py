"""Plans for a cluster, as Python sees them. The plans themselves are compared with the server's tool in
`tests/core/cluster_planning.rs` and `tests/live/rust/tests/cluster_planning.rs`."""

from __future__ import annotations

import pickle
from typing import Any

import pytest
from quorate.cluster import Address, SlotMap, planning
from quorate.cluster.planning import PlanningError, SlotMove

A, B, C = Address("a", 1), Address("b", 1), Address("c", 1)
MAP = SlotMap.from_nodes(
    "aa a:1@2 master - 0 0 1 connected 0-9999\n"
    "bb b:1@2 master - 0 0 2 connected 10000-16383\n"
    "cc c:1@2 master - 0 0 3 connected\n",
    A,
)


def test_create_divides_slots_like_redis_cli() -> None:
    nodes = [("10.0.0.1", port) for port in (1, 2, 3)]
    creation = planning.create(nodes, replicas=0)
    # What `redis-cli --cluster create` deals out to three.
    assert [slots for _, slots in creation.primaries] == [range(5461), range(5461, 10923), range(10923, 16384)]
    assert (creation.replicas, creation.affinity) == ([], 0)
    assert pickle.loads(pickle.dumps(creation)) == creation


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
    ],
)
def test_impossible_plan_raises_planning_error(call: Any, code: str) -> None:
    with pytest.raises(PlanningError) as caught:
        call()
    assert caught.value.code == code


def test_wrong_types() -> None:
    for call in (
        lambda: planning.create(["a:1"]),
        lambda: planning.reshard(None, 5, "aa"),
    ):
        with pytest.raises(TypeError):
            call()
