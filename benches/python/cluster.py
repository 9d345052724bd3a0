"""Benchmarks cluster routing against redis-py's own methods, without a server.

`slot lookup` maps a key to its node. `shards of 100` parses the topology reply of 100 shards, from bytes to a slot map.
`plan 10,000` splits an `MGET` of 10,000 keys into commands for each node. `group 10,000` only groups the keys."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import hiredis
from quorate.cluster import SlotMap, plan
from redis import RedisCluster
from redis._parsers import Encoder
from redis.cluster import ClusterNode, NodesManager

ASKED = ("10.0.0.1", 6379)
REDIS = "redis-py 8.2"


class Nodes(NodesManager):
    """redis-py's slot map, loaded from a mock node that replies immediately. It opens no connections."""

    def __init__(self, slots: bytes) -> None:
        self.slots = slots
        super().__init__([ClusterNode(*ASKED)])

    def create_redis_node(self, host: str, port: int, **_: Any) -> Any:
        pool = SimpleNamespace(update_active_connections_for_reconnect=int, disconnect_free_connections=int, _lock=self._lock)
        return SimpleNamespace(execute_command=self.answer, connection_pool=pool)

    def create_redis_connections(self, nodes: list[ClusterNode]) -> None:
        pass

    def answer(self, _: str) -> Any:
        reader = hiredis.Reader()
        reader.feed(self.slots)
        return reader.gets()


def client(slots: bytes) -> RedisCluster:
    made = RedisCluster.__new__(RedisCluster)
    made.encoder = Encoder("utf-8", "strict", False)
    made.nodes_manager = Nodes(slots)
    return made


def cluster(data: Path, line: Callable[..., None]) -> None:
    shards, slots = (data / "cluster-shards.resp").read_bytes(), (data / "cluster-slots.resp").read_bytes()
    keys = (data / "cluster-keys.txt").read_text().split("\n")
    map, theirs = SlotMap.from_shards(shards, ASKED), client(slots)

    def our_address(key: str) -> tuple[str, int]:
        node = map.node_for_key(key)
        assert node is not None
        assert node.address is not None
        return node.address

    for key in keys:
        node = theirs.get_node_from_key(key)
        assert our_address(key) == (node.host, node.port)
    assert map.nodes_for_keys(keys) == [map.node_for_key(key) for key in keys]
    peer = f"{REDIS} get_node_from_key"
    theirs_each = partial(each, theirs.get_node_from_key, keys)
    line("cluster", "slot lookup", "key", len(keys), peer, partial(each, map.node_for_key, keys), theirs_each)
    line("cluster", "slot lookup, all in one call", "key", len(keys), peer, partial(map.nodes_for_keys, keys), theirs_each)

    peer = f"{REDIS} NodesManager.initialize, of CLUSTER SLOTS by hiredis"
    ours = partial(SlotMap.from_shards, shards, ASKED)
    line("cluster", "shards of 100", "reply", 1, peer, ours, theirs.nodes_manager.initialize)

    command = ("MGET", *keys)

    def our_plan() -> list[tuple[Any, list[list[Any]]]]:
        return plan(command, map).commands(command)

    def their_plan() -> list[tuple[Any, tuple[Any, ...]]]:
        parts = theirs._partition_keys_by_slot(keys)
        return [(theirs.nodes_manager.get_node_from_slot(slot), ("MGET", *of_slot)) for slot, of_slot in parts.items()]

    planned = [argv for _, commands in our_plan() for argv in commands]
    assert sorted(planned) == sorted(list(argv) for _, argv in their_plan())
    peer = f"{REDIS} _partition_keys_by_slot and get_node_from_slot"
    line("cluster", "plan 10,000", "key", len(keys), peer, our_plan, their_plan)

    def their_groups() -> dict[ClusterNode, list[int]]:
        groups: dict[ClusterNode, list[int]] = {}
        for index, key in enumerate(keys):
            groups.setdefault(theirs.get_node_from_key(key), []).append(index)
        return groups

    assert sorted(map.group_by_node(keys).values()) == sorted(their_groups().values())
    peer = f"{REDIS} get_node_from_key in a dict"
    line("cluster", "group 10,000", "key", len(keys), peer, partial(map.group_by_node, keys), their_groups)


def each(call: Callable[[Any], object], items: list[Any]) -> None:
    for item in items:
        call(item)
