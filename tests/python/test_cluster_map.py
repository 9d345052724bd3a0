"""The map of a cluster, redirects, keys, plans and merged replies, beside what the corpus says of them: types, identity and
misuse.

Formats are those of Redis 7.0.15 (`clusterGenNodesDescription`, `clusterReplyMultiBulkSlots`, `addShardReplyForClusterShards`).
"""

from __future__ import annotations

import copy
import pickle
import random
from typing import Any

import pytest
from quorate import cluster
from quorate.cluster import (
    Address,
    AddressChanged,
    ClusterError,
    ClusterNode,
    HealthChanged,
    KeysError,
    MergeError,
    NodeJoined,
    NodeLeft,
    NoPlurality,
    PartFailure,
    PlanError,
    ReadPolicy,
    ReadRouter,
    Redirect,
    RoleChanged,
    SlotMap,
    SlotsChanged,
    TopologyError,
    command_info,
    key_slot,
    keys_of,
    merge,
    plan,
)
from quorate.resp import Decoder, EncodeError, ProtocolError, ReplyError, Verbatim, encode

ASKED = ("10.0.0.1", 7000)
NODES = (
    b"aaaa 10.0.0.1:7000@17000,a.example myself,master - 0 0 3 connected 0-8191 [8191->-bbbb]\n"
    b"bbbb 10.0.0.2:7000@17000 master - 0 1426238316232 2 connected 8192-16000\n"
    b"cccc 10.0.0.3:7000@17000 slave aaaa 0 1426238316232 3 connected\n"
    b"dddd :0@0 slave,fail?,noaddr bbbb 0 1426238316232 2 disconnected\n"
)


def nodes(text: bytes = NODES) -> SlotMap:
    return SlotMap.from_nodes(text, ASKED)


def test_from_nodes_parses_nodes_shards_and_open_slots() -> None:
    map = nodes()
    first, second, third, fourth = map.nodes
    assert first == ClusterNode(
        id="aaaa",
        address=Address("10.0.0.1", 7000),
        role="primary",
        ip="10.0.0.1",
        hostname="a.example",
        bus_port=17000,
        config_epoch=3,
        myself=True,
        linked=True,
    )
    assert (fourth.address, fourth.health, fourth.linked, fourth.name) == (None, "suspected", False, "dddd")
    assert [shard.replicas for shard in map.shards] == [(third,), (fourth,)]
    assert [(one.slots, one.shard.primary) for one in map.ranges()] == [(range(8192), first), (range(8192, 16001), second)]
    coverage = map.coverage()
    assert (coverage.assigned, coverage.missing, coverage.unserved, coverage.is_full) == (
        16001,
        (range(16001, 16384),),
        0,
        False,
    )
    [open_slot] = map.open_slots
    assert (open_slot.slot, open_slot.way, open_slot.peer) == (8191, "migrating", "bbbb")
    assert map.node_for_slot(16383) is None
    assert map.find_id("cccc") is third
    assert map.find_id("") is None
    assert map.find_address(("10.0.0.3", 7000)) is third
    assert map.find_address(("10.0.0.3", 7001)) is None


def test_from_nodes_accepts_str_and_bytes_like() -> None:
    for text in (NODES.decode(), bytearray(NODES), memoryview(NODES), Verbatim(NODES, "txt")):
        assert SlotMap.from_nodes(text, ASKED) == nodes()


def test_lookups_reuse_node_objects_and_follow_moved() -> None:
    map = nodes()
    node = map.node_for_key("foo")
    assert node is not None
    assert node is map.node_for_slot(12182) is map.nodes[1]
    assert map.shard_for_slot(12182) is map.shards[1]
    assert map.shards[1].primary is node
    assert map.apply_moved(12182, ("10.0.0.2", 7000)) == "known"
    assert map.node_for_key("foo") is node
    assert map.apply_moved(12182, Address("10.0.0.9", 7000)) == "new_node"
    moved = map.node_for_key("foo")
    assert moved is not None
    assert (moved.id, moved.name, moved.address) == ("", "10.0.0.9:7000", ("10.0.0.9", 7000))
    assert map.node_for_slot(12183) == node
    assert map.apply_moved(0, ("10.0.0.3", 7000)) == "failover"
    assert map.shards[0].primary == ClusterNode(**{**fields(nodes().nodes[2]), "role": "primary"})
    assert map.apply_moved(16384, ("10.0.0.3", 7000)) == map.apply_moved(-1, ("10.0.0.3", 7000)) == "ignored"


def fields(node: ClusterNode) -> dict[str, Any]:
    return {name: getattr(node, name) for name in ClusterNode.__match_args__}


@pytest.mark.parametrize("protocol", [2, 3])
def test_from_shards_parses_resp2_and_resp3(protocol: int) -> None:
    def node(id: str, port: int, role: str, health: str) -> dict[str, Any]:
        return {
            "id": id,
            "port": port,
            "ip": "10.0.0.1",
            "endpoint": "10.0.0.1",
            "role": role,
            "replication-offset": 72156,
            "health": health,
        }

    reply = [
        {"slots": [0, 5, 10, 16383], "nodes": [node("a", 1, "master", "online"), node("b", 2, "replica", "fail")]},
        {"slots": [], "nodes": [node("c", 3, "master", "loading")]},
    ]
    decoder = Decoder()
    wire = encode(reply, protocol=protocol)
    decoder.feed(wire)
    for given in (decoder.poll(), reply, wire, memoryview(wire)):
        map = SlotMap.from_shards(given, ASKED)
        assert [(one.id, one.role, one.health, one.replication_offset) for one in map.nodes] == [
            ("a", "primary", "online", 72156),
            ("b", "replica", "failed", 72156),
            ("c", "primary", "loading", 72156),
        ]
        assert map.coverage().missing == (range(6, 10),)
        assert len(map.shards) == 2


def test_from_slots_reads_hostname_and_zone() -> None:
    node = [None, 6379, "a" * 40, {"hostname": "h", "availability-zone": "eu-1"}]
    [found] = SlotMap.from_slots(((0, 16383, node),), asked=("10.0.0.7", 1)).nodes
    assert (found.address, found.hostname, found.zone) == (("10.0.0.7", 6379), "h", "eu-1")


def test_from_slots_accepts_undecoded_replies() -> None:
    reply = [[0, 99, [b"", 7001, b"a" * 40], [None, 7002, b"b" * 40]], [100, 16383, [b"10.0.0.3", 7003]]]
    for protocol in (2, 3):
        assert SlotMap.from_slots(encode(reply, protocol=protocol), ASKED) == SlotMap.from_slots(reply, ASKED)
    with pytest.raises(TopologyError, match="expected a complete reply, found only part of one"):
        SlotMap.from_slots(encode(reply)[:50], ASKED)
    with pytest.raises(TopologyError, match="cluster support disabled"):
        SlotMap.from_slots(b"-ERR This instance has cluster support disabled\r\n", ASKED)
    with pytest.raises(ProtocolError):
        SlotMap.from_slots(b"nonsense", ASKED)


def test_table_is_a_read_only_array_indexed_by_slot() -> None:
    table = nodes().table()
    assert (table.format, len(table), table.readonly) == ("H", 16384, True)
    assert (table[0], table[8192], table[16383]) == (0, 1, 65535)


@pytest.mark.parametrize(
    ("read", "reply", "code", "text"),
    [
        (SlotMap.from_slots, ReplyError("ERR This instance has cluster support disabled"), "refused", "support disabled"),
        (SlotMap.from_shards, [["slots"]], "unexpected_answer", r"reply\[0\]: expected a map"),
        (SlotMap.from_slots, 5, "unexpected_answer", "reply: expected an array, found 5"),
        (SlotMap.from_slots, [[0, 16384, ["h", 1]]], "unexpected_answer", r"reply\[0\]\[1\]: expected a slot"),
        (SlotMap.from_slots, [[0, 5, ["h", 1]], [5, 6, ["h", 2]]], "slot_claimed_twice", "slot 5"),
        (SlotMap.from_shards, [{"nodes": [{"id": 5.5}]}], "unexpected_answer", "nodes"),
        (SlotMap.from_nodes, "aaaa", "unexpected_answer", "line 1"),
        (SlotMap.from_nodes, ReplyError("ERR no"), "refused", "ERR no"),
    ],
)
def test_invalid_reply_raises_topology_error(read: Any, reply: Any, code: str, text: str) -> None:
    with pytest.raises(TopologyError, match=text) as caught:
        read(reply, ASKED)
    assert caught.value.code == code
    assert isinstance(caught.value, ClusterError)
    assert isinstance(caught.value, ValueError)


def test_wrong_types() -> None:
    map = nodes()
    for call in (
        lambda: SlotMap.from_slots([object()], ASKED),
        lambda: SlotMap.from_slots([], "10.0.0.1:7000"),
        lambda: SlotMap.from_slots([], ("10.0.0.1", "7000")),
        lambda: SlotMap.from_nodes(5, ASKED),
        lambda: map.node_for_key(5),
        lambda: map.node_for_slot("5"),
        lambda: map.group_by_node("key"),
        lambda: map.diff(None),
        lambda: SlotMap.merge([map, None]),
        lambda: plan("GET foo", map),
        lambda: plan([], map),
        lambda: plan(["GET", None], map),
        lambda: keys_of(["GET", True]),
        lambda: Redirect.parse(5),
    ):
        with pytest.raises(TypeError):
            call()
    with pytest.raises(OverflowError):
        SlotMap.from_slots([], ("10.0.0.1", 70000))


def test_circular_reply_is_refused() -> None:
    reply: list[Any] = [0]
    reply.append(reply)
    with pytest.raises(EncodeError, match="cannot contain itself"):
        SlotMap.from_slots(reply, ASKED)


def test_map_can_be_copied_compared_and_pickled() -> None:
    map = nodes()
    for other in (copy.copy(map), copy.deepcopy(map), pickle.loads(pickle.dumps(map))):
        assert other == map
        assert other is not map
        assert other.apply_moved(0, ("10.0.0.2", 7000)) == "migrated"
        assert other != map
    assert map == nodes()
    assert map != "map"
    assert repr(map) == "<SlotMap nodes=4 shards=2 slots=16001>"
    with pytest.raises(TypeError, match="unhashable"):
        hash(map)
    assert SlotMap() == SlotMap()
    assert SlotMap().nodes == []
    assert pickle.loads(pickle.dumps(map.nodes)) == map.nodes
    assert hash(map.nodes[0]) == hash(nodes().nodes[0])
    with pytest.raises(ClusterError, match="expected"):
        SlotMap._from_state(b"quorate")


def test_diff_lists_slot_and_node_changes() -> None:
    new = nodes(
        b"cccc 10.0.0.3:7001@17000 master - 0 0 4 connected 0-8191\n"
        b"aaaa 10.0.0.1:7000@17000,a.example slave,fail cccc 0 0 4 connected\n"
        b"bbbb 10.0.0.2:7000@17000 master - 0 0 2 connected 8193-16000\n"
        b"eeee 10.0.0.5:7000@17000 master - 0 0 5 connected 8192 16001\n"
    )
    assert new.diff(nodes()) == [
        SlotsChanged(range(8192), "aaaa", "cccc", "failover"),
        SlotsChanged(range(8192, 8193), "bbbb", "eeee", "migration"),
        SlotsChanged(range(16001, 16002), None, "eeee", "assigned"),
        AddressChanged("cccc", Address("10.0.0.3", 7000), Address("10.0.0.3", 7001)),
        RoleChanged("cccc", "primary"),
        RoleChanged("aaaa", "replica"),
        HealthChanged("aaaa", "failed"),
        NodeJoined("eeee"),
        NodeLeft("dddd"),
    ]
    assert new.diff(new) == []


def test_merge_and_plurality_resolve_conflicting_maps() -> None:
    old = nodes()
    new = nodes(NODES.replace(b"0-8191 ", b"0-7999 ").replace(b"2 connected 8192-16000", b"4 connected 8000-16000"))
    merged = SlotMap.merge([old, new])
    assert merged.map.node_for_slot(8000) == new.nodes[1]
    assert (merged.disputed, merged.outdated) == ([], list(range(8000, 8192)))
    assert SlotMap.plurality([old, new, new]) == 1
    with pytest.raises(NoPlurality) as none:
        SlotMap.plurality([])
    assert none.value.code == "no_views"
    three = [old, new, SlotMap()]
    with pytest.raises(NoPlurality) as tied:
        SlotMap.plurality(three)
    assert tied.value.code == "views_tied"
    assert SlotMap.plurality(three, last_try=True) == 0


def test_keys_are_grouped_by_node() -> None:
    map = SlotMap.from_slots([[0, 5000, ["a", 1]], [5001, 9000, ["b", 1]], [9001, 16383, ["c", 1]]], ASKED)
    source = random.Random(5)
    keys = [source.randbytes(source.randrange(40)) for _ in range(3_000)]
    found = map.group_by_node(keys)
    expected: dict[ClusterNode, list[int]] = {}
    for index, key in enumerate(keys):
        node = map.node_for_slot(key_slot(key))
        assert node is not None
        expected.setdefault(node, []).append(index)
    assert found == expected
    assert list(found) == list(expected)
    assert map.group_by_node([]) == {}
    assert map.nodes_for_keys(keys) == [map.node_for_key(key) for key in keys]
    assert nodes().nodes_for_keys(["{" + cluster.tag_for_slot(16383) + "}"]) == [None]
    with pytest.raises(PlanError) as caught:
        nodes().group_by_node(["foo", "{" + cluster.tag_for_slot(16383) + "}"])
    assert caught.value.code == "slot_unserved"


# ---- redirects


def test_redirects() -> None:
    moved = Redirect.parse(ReplyError("MOVED 3999 :6381"))
    assert moved == Redirect("moved", 3999, Address("", 6381))
    assert moved.seen_from("10.0.0.1") == Redirect("moved", 3999, Address("10.0.0.1", 6381))
    ask = Redirect.parse(b"ASK 1 ::1:7000")
    assert ask == Redirect("ask", 1, Address("::1", 7000))
    assert ask.seen_from("10.0.0.1") is ask
    assert str(ask.address) == "[::1]:7000"
    words = {
        "TRYAGAIN Multiple keys request during rehashing of slot": "try_again",
        "CLUSTERDOWN The cluster is down": "cluster_down",
        "MASTERDOWN Link with MASTER is down": "master_down",
        "LOADING Redis is loading the dataset in memory": "loading",
        "READONLY You can't write against a read only replica.": "read_only",
        "CROSSSLOT Keys in request don't hash to the same slot": "cross_slot",
    }
    assert [Redirect.parse(text) for text in words] == [Redirect(kind) for kind in words.values()]
    for other in ("", "MOVED", "MOVED 16384 a:1", "MOVED 1 ?:1", "ERR no", "moved 1 a:1"):
        assert Redirect.parse(other) is None


# ---- commands


def test_keys_of_finds_the_key_arguments() -> None:
    assert [(key.index, sorted(key.access)) for key in keys_of(["SET", "k", 5])] == [(1, ["OW", "update"])]
    assert [key.index for key in keys_of(("XREAD", "COUNT", 1, "STREAMS", "a", "b", 0, 0))] == [4, 5]
    assert [(key.index, key.access >= {"not_key"}) for key in keys_of(["SSUBSCRIBE", b"channel"])] == [(1, True)]
    assert keys_of(["PING"]) == []
    assert [key.index for key in keys_of(["MGET", "caf\udce9", b"caf\xe9"])] == [1, 2]
    for argv, code in {
        ("NOSUCH",): "unknown_command",
        ("GET",): "wrong_arity",
        ("ZUNION", 5, "a"): "invalid_arguments",
    }.items():
        with pytest.raises(KeysError) as caught:
            keys_of(argv)
        assert caught.value.code == code


def test_command_info_gives_arity_flags_and_policies() -> None:
    info = command_info([b"XGROUP", "create"])
    assert info is not None
    assert (info.name, info.arity, info.request_policy, info.response_policy) == ("xgroup|create", -5, "default", "default")
    assert info.flags == {"write", "denyoom"}
    dbsize = command_info(["DBSIZE"])
    assert dbsize is not None
    assert (dbsize.request_policy, dbsize.response_policy) == ("all_shards", "agg_sum")
    assert command_info(["NOSUCH"]) is None


def test_plan_splits_a_command_by_slot_or_shard() -> None:
    map = nodes()
    argv = ["MSET", "foo", 1, "bar", 2, "{foo}2", 3]
    found = plan(argv, map)
    assert (found.scope, found.keys, found.command.name, found.response_policy) == ("slots", 3, "mset", "all_succeeded")
    match found.parts:
        case [cluster.Part(first, 5061, [0, 3, 4], [1]), cluster.Part(second, 12182, arguments, keys)]:
            assert (arguments, keys) == ([0, 1, 2, 5, 6], [0, 2])
            assert first is map.nodes[0]
            assert second is map.nodes[1]
        case other:
            pytest.fail(repr(other))
    assert [part.argv(argv) for part in found.parts] == [["MSET", "bar", 2], ["MSET", "foo", 1, "{foo}2", 3]]
    assert merge(found, [b"OK", b"OK"]) == b"OK"
    assert found.commands(argv) == [(map.nodes[0], [["MSET", "bar", 2]]), (map.nodes[1], [["MSET", "foo", 1, "{foo}2", 3]])]
    assert found.commands(iter(argv)) == found.commands(tuple(argv))
    for short in (lambda: found.parts[1].argv(argv[:3]), lambda: found.commands(argv[:3])):
        with pytest.raises(IndexError):
            short()
    # Parts of one node leave together, each with a reply of its own.
    several = ["DEL", "foo", "bar", "hello"]
    assert [commands for _, commands in plan(several, map).commands(several)] == [
        [["DEL", "bar"], ["DEL", "hello"]],
        [["DEL", "foo"]],
    ]
    assert plan(["GET", "foo"], map).parts[0].slot == 12182
    everyone = plan(["DBSIZE"], map)
    assert (everyone.scope, [part.slot for part in everyone.parts], merge(everyone, [1, 2])) == ("all_shards", [None, None], 3)
    for wrong, code in {
        ("SUNION", "foo", "bar"): "cross_slot",
        ("GET", "{" + cluster.tag_for_slot(16383) + "}"): "slot_unserved",
        ("GET",): "wrong_arity",
    }.items():
        with pytest.raises(PlanError) as caught:
            plan(wrong, map)
        assert caught.value.code == code
    with pytest.raises(PlanError) as caught:
        plan(["PING"], SlotMap())
    assert caught.value.code == "no_nodes"


def test_merge_orders_replies_and_reports_failed_parts() -> None:
    found = plan(["MGET", "foo", "bar", "{foo}2"], nodes())
    assert merge(found, [[b"bar"], [b"foo", None]]) == [b"foo", b"bar", None]
    for replies, code, failed in [
        ([[b"bar"]], "wrong_reply_count", ()),
        ([[b"bar"], [b"foo"]], "unexpected_reply", ()),
        ([ReplyError("ERR a"), [1, 2]], "parts_failed", [PartFailure(0, ReplyError("ERR a"))]),
        ([[b"bar"], ConnectionResetError("gone")], "parts_failed", [PartFailure(1, None)]),
    ]:
        with pytest.raises(MergeError) as caught:
            merge(found, replies)
        assert (caught.value.code, caught.value.failed) == (code, failed)
        again = pickle.loads(pickle.dumps(caught.value))
        assert (type(again), again.code, again.failed, str(again)) == (MergeError, code, failed, str(caught.value))
    with pytest.raises(TypeError):
        merge(found, [[b"bar"], object()])


def test_read_router_follows_its_policy() -> None:
    map = nodes()
    in_turn = ReadRouter(ReadPolicy.ROUND_ROBIN)
    assert [node and node.id for node in (in_turn.choose(map, 0) for _ in range(4))] == ["aaaa", "cccc", "aaaa", "cccc"]
    replicas = ReadRouter("round_robin_replicas")
    assert [part.node.id for part in plan(["MGET", "foo", "bar"], map, replicas).parts] == ["bbbb", "cccc"]
    assert [part.node.id for part in plan(["SET", "bar", 1], map, replicas).parts] == ["aaaa"]
    assert replicas.choose(map, 16383) is None
    nearest = ReadRouter("lowest_latency")
    nearest.measured("aaaa", 500)
    nearest.measured("cccc", 100)
    chosen = nearest.choose(map, 0)
    assert chosen is not None
    assert chosen.id == "cccc"
    for policy, problem in {"nearest": "expected a ReadPolicy", "zone": "needs a zone"}.items():
        with pytest.raises(ValueError, match=problem):
            ReadRouter(policy)
