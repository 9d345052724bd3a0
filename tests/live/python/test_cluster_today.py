"""Commands of modules, and slots that move as a whole under a client."""

from __future__ import annotations

import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from clusters import cluster
from quorate import blocking
from quorate.cluster import key_slot
from quorate.cluster.operation import MoveSlots, run


def test_module_command_is_routed_by_its_key_without_a_redirect(tmp_path: Path) -> None:
    module = tmp_path / "second_key.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", module, Path(__file__).with_name("second_key.c")], check=True)
    with cluster(tmp_path, 15_000, replicas=0) as group:
        for member in group.members:
            assert member.call("MODULE", "LOAD", str(module)) == b"OK"
        with blocking.connect(f"redis-cluster://127.0.0.1:{group.members[0].port}") as redis:
            assert [redis.call("SECOND.KEY", "word", key) for key in range(30)] == [1] * 30
        for member in group.members:
            assert "second.key" in str(member.call("INFO", "commandstats"))
            assert "MOVED" not in str(member.call("INFO", "errorstats"))


@pytest.mark.parametrize(
    "dialect",
    [
        pytest.param("redis", marks=pytest.mark.server("Redis server v=8")),
        pytest.param("valkey", marks=pytest.mark.server("Valkey")),
    ],
)
def test_no_increment_is_lost_during_an_atomic_migration(tmp_path: Path, dialect: str) -> None:
    slot = key_slot("count")
    with cluster(tmp_path, 15_000, replicas=0) as group, ThreadPoolExecutor() as pool:
        from_ = group.owner(slot)
        to = next(member for member in group.members if member is not from_)
        with blocking.connect(f"redis-cluster://127.0.0.1:{from_.port}") as redis:
            count = redis.call("INCR", "count")
            moving = pool.submit(run, from_.address, MoveSlots([slot], to.id))
            while not moving.done():
                count += 1
                assert redis.call("INCR", "count") == count
            moving.result()
            assert redis.call("INCR", "count") == count + 1
        assert int(to.call("GET", "count")) == count + 1
        assert "cmdstat_migrate:" not in str(from_.call("INFO", "commandstats"))
