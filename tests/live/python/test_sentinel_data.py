"""Our sentinel keeps the data of real servers where Redis' own loses it."""

import time

import pytest
from sentinels import Sentinel, Server, eventually, group

KEYS = 100


@pytest.fixture
def made(tmp_path):
    with group(tmp_path) as one:
        yield one


def start(made, kind, port, *arguments, **options):
    made.started.append(kind(made.folder, made.ports[port], *arguments, **options))
    return made.started[-1]


def fill(master, first=0):
    assert master.call("MSET", *(word for number in range(first, first + KEYS) for word in (number, "x"))) == b"OK"


def is_linked(replica):
    return replica.replication().get("master_link_status") == "up"


def watch(made, master, replica, **options):
    sentinel = start(made, Sentinel, 3, master.port, ours=True, quorum=1, **options)
    eventually("it has the replica's INFO", lambda: sentinel.replicas().get(f"127.0.0.1:{replica.port}", {}).get("runid"))
    return sentinel


def test_a_replica_that_waits_for_its_first_copy_is_not_promoted(made):
    master = start(made, Server, 0)
    master.call("CONFIG", "SET", "repl-diskless-sync", "yes")
    master.call("CONFIG", "SET", "repl-diskless-sync-delay", 600)
    fill(master)
    replica = start(made, Server, 1, master.port)
    eventually("the master lists it", lambda: "slave0" in master.replication())
    sentinel = watch(made, master, replica, down_after=1_000)
    master.kill()
    eventually("it gives up", lambda: sentinel.said("-failover-abort-no-good-slave") or sentinel.said("+promoted-slave"))
    assert replica.replication()["role"] == "slave"


@pytest.mark.parametrize("disk", ["nothing", "an old snapshot", "the last snapshot", "an append-only file"])
def test_a_master_that_restarts_keeps_its_role_only_with_its_data(made, disk):
    master = start(made, Server, 0)
    replica = start(made, Server, 1, master.port)
    eventually("it follows", lambda: is_linked(replica))
    # Redis' default from 7.0 on.
    master.command += ["--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "5"]
    if disk == "an append-only file":
        master.command += ["--appendonly", "yes"]
        master.call("CONFIG", "SET", "appendonly", "yes")
        eventually("it has its file", lambda: "aof_rewrite_in_progress:0" in master.call("INFO", "persistence"))
    sentinel = watch(made, master, replica, down_after=30_000)
    fill(master)
    if disk == "an old snapshot":
        master.call("SAVE")
    fill(master, KEYS)
    eventually("the replica has all", lambda: replica.call("DBSIZE") == 2 * KEYS)
    has_data = disk in ("the last snapshot", "an append-only file")
    if has_data:
        with pytest.raises(ConnectionError):
            master.call("SHUTDOWN", "SAVE")
    master.kill()
    master.start()
    if has_data:
        eventually("it is noticed", lambda: sentinel.said("+reboot"))
        time.sleep(1)
    else:
        eventually("a failover", lambda: sentinel.said("+switch-master"), 25)
    eventually("one follows the other", lambda: is_linked(replica if has_data else master))
    assert sentinel.address() == (master if has_data else replica).port
    assert [server.call("DBSIZE") for server in (master, replica)] == [2 * KEYS] * 2
