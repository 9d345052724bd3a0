"""Failovers, replicas and the repair of roles, on real servers."""

import contextlib
import itertools
import json
import os
import re
import shlex
import shutil
import threading

import pytest
from clusters import Member, cluster
from operations import Crash, Ledger, crash, drive, once
from quorate import blocking
from quorate.cluster.operation import (
    AddNode,
    Check,
    Create,
    Dissolve,
    Failover,
    Fix,
    MoveSlots,
    Rebalance,
    RemoveNode,
    Replicate,
    Reshard,
    run,
)
from sentinels import eventually, free_port, redis_server
from test_cluster_command import checked_writer, quorate
from test_cluster_operations import MANUAL, failure, half_move, synchronize


@pytest.fixture
def six(tmp_path):
    with cluster(tmp_path, 2_000) as group:
        yield group


def follows(member):
    role = member.tell("ROLE")
    return role[2] if role[0] == b"slave" else None


def problems(group):
    return run(group.alive()[0].address, Check()).problems


def test_planned_failovers_lose_no_write(six):
    primary, replica = six.owner(0), six.replica(0)
    assert f"name its replica {replica.address}" in quorate("failover", primary.address).stdout
    with checked_writer(f"redis-cluster://{primary.address}"):
        for _ in range(4):
            assert f"hand the shard of {primary.address} to" in quorate("failover", replica.address, "--yes").stdout
            assert (follows(primary), follows(replica)) == (replica.port, None)
            assert "Nothing to do" in quorate("failover", replica.address).stdout
            primary, replica = replica, primary
    table = quorate("check", primary.address).stdout
    assert re.search(rf"^  {replica.address} +replica +\d+ +\d+ [kM]B +\d+ kB ", table, re.MULTILINE)
    assert table.endswith("Note: all nodes are on one host, so the cluster ends with that host\nNo problems.\n")


def test_a_failover_first_finishes_an_open_slot(six):
    source, replica, ledger = six.owner(7), six.replica(7), Ledger(six, [7])
    ledger.write(4)
    half_move(source, six.owner(12_000), 7, ledger.keys[:2])
    run(source.address, Failover(replica.id))
    assert (follows(replica), six.owner(7), ledger.missing()) == (None, six.owner(12_000), [])


def test_a_lost_majority_is_taken_over_only_by_force_and_by_the_commands_that_a_check_prints(six):
    seed, ledger = six.owner(12_000), Ledger(six, [0, 6_000])
    pairs = [(six.owner(slot), six.replica(slot)) for slot in ledger.slots]
    ledger.write(5)
    for primary, replica in pairs:
        synchronize(primary, replica)
    for primary, _ in pairs:
        primary.kill()
    eventually("both are down", lambda: quorate("check", seed.address, code=1).stdout.count(" is down") == 2)
    refusal = quorate("failover", pairs[0][1].address, "--yes", code=1).stderr
    assert re.search("lose the writes that it has not received; no majority.*--force", refusal)
    for command in sorted(set(re.findall("quorate cluster (failover.*)", quorate("check", seed.address, code=1).stdout))):
        quorate(*shlex.split(command), "--yes")
    assert ([follows(replica) for _, replica in pairs], ledger.missing()) == ([None, None], [])


def test_a_replica_without_the_data_is_reported_and_never_takes_over(group):
    seed, primary, replica = group.members[0], group.members[2], group.add_primary()
    Ledger(group, [12_000]).write()
    primary.tell("ACL", "SETUSER", "default", "-psync", "-sync")
    replica.tell("CONFIG", "SET", "cluster-replica-no-failover", "yes")
    replica.tell("CLUSTER", "REPLICATE", primary.id)
    assert any("has none of its keys, so it cannot take over" in line for line in problems(group))
    assert "wait until its replica has synchronized" in str(failure(seed.address, RemoveNode(primary.id)))
    primary.kill()
    assert "has never had the keys" in str(failure(seed.address, Failover(replica.id), force=True))


@pytest.mark.parametrize("is_fix", [False, True])
def test_a_primary_that_restarts_empty_is_replaced_by_the_replica_that_has_its_keys(tmp_path, is_fix):
    with cluster(tmp_path, 15_000) as group:
        seed, primary, replica, ledger = group.owner(12_000), group.owner(0), group.replica(0), Ledger(group, [0])
        ledger.write(10)
        synchronize(primary, replica)
        primary.kill()
        primary.command += ["--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "10"]
        primary.start()
        for goal in (RemoveNode(replica.id), RemoveNode(primary.id), Replicate(replica.id, seed.id), Rebalance()):
            assert "has restarted without keys" in str(failure(seed.address, goal))
        command = re.search("at once, run quorate cluster (.*)", quorate("check", seed.address, code=1).stdout)[1]
        quorate(*(["fix", seed.address, "--yes"] if is_fix else shlex.split(command)))
        assert (follows(primary), primary.tell("DBSIZE"), ledger.missing()) == (replica.port, 10, [])


def test_removing_a_primary_hands_its_shard_over(six):
    seed, primary, replica = six.owner(12_000), six.owner(0), six.replica(0)
    with checked_writer(f"redis-cluster://{seed.address}"):
        planned = run(seed.address, RemoveNode(primary.id), dry_run=True)
        with contextlib.suppress(Crash):
            drive(seed.address, RemoveNode(primary.id), once("RESET", crash))
        report = run(seed.address, RemoveNode(primary.id))
    assert planned.changes == [f"hand the shard of {primary.address} to {replica.address}", f"remove {primary.id}"]
    assert (report.moves, report.problems, follows(replica), len(primary.view().nodes)) == ([], planned.problems, None, 1)
    assert "dissolve its shard" in str(failure(seed.address, RemoveNode(replica.id)))
    assert run(seed.address, Check()).problems == [f"{replica.address}: has no replica, so its shard cannot fail over"]


def test_a_change_that_ends_a_failover_needs_its_setting(six):
    seed, last = six.owner(0), six.owner(12_000)
    goals = [Dissolve(last.id), Rebalance({last.id: 0}), Reshard(16_384, seed.id), Replicate(six.replica(0).id, last.id)]
    run(seed.address, AddNode((new := six.start_member()).address))
    for goal in [*goals[2:], MoveSlots([0], new.id)]:
        error = failure(seed.address, goal)
        assert (error.code, str(error).endswith("allow_less_redundancy"), error.slots_moved) == ("unsafe", True, 0)
        assert "fail over" in run(seed.address, goal, dry_run=True, allow_less_redundancy=True).problems[0]
    run(seed.address, RemoveNode(new.id))
    assert ["fewer than three primaries" in str(failure(seed.address, goal)) for goal in goals[:2]] == [True, True]


def test_a_replica_moves_without_the_keys_of_its_old_shard(six):
    Ledger(six, [0, 0, 12_000]).write()
    first, second, spare = six.owner(0), six.owner(12_000), six.start_member()
    run(first.address, AddNode(spare.address, first.id))
    keys = []
    goal = Replicate(spare.id, second.id)
    planned = run(spare.address, goal, dry_run=True).changes
    report = drive(spare.address, goal, once("REPLICATE", lambda: keys.append(spare.tell("DBSIZE"))))
    assert (report.changes, keys, follows(spare), spare.tell("DBSIZE")) == (planned, [0], second.port, 1)
    quorate("replicate", spare.address, first.address, "--yes")
    assert (follows(spare), "Nothing to do" in quorate("replicate", spare.address, first.id).stdout) == (first.port, True)
    assert failure(first.address, Replicate(first.id, second.id)).code == "invalid_nodes"


def test_the_replica_of_a_removed_primary_without_slots_gets_another(six):
    seed, empty, replica = six.owner(0), six.start_member(), six.start_member()
    run(seed.address, AddNode(empty.address))
    run(seed.address, AddNode(replica.address, empty.id))
    run(seed.address, RemoveNode(empty.id))
    assert (follows(replica) in [six.owner(slot).port for slot in (0, 6_000, 12_000)], problems(six)) == (True, [])


def test_a_new_replica_brings_its_own_replica_along(six):
    primary, middle, last = six.owner(0), six.start_member(), six.start_member()
    run(primary.address, AddNode(middle.address))
    run(primary.address, AddNode(last.address, middle.id))
    run(primary.address, AddNode(middle.address, primary.id))
    assert (follows(middle), follows(last), problems(six)) == (primary.port, primary.port, [])


@pytest.mark.server("Redis server v=7.0")
def test_fix_mends_a_replica_of_a_replica(six):
    primary, middle, last = six.owner(0), six.start_member(), six.start_member()
    run(primary.address, AddNode(middle.address))
    run(primary.address, AddNode(last.address, middle.id))
    middle.tell("CLUSTER", "REPLICATE", primary.id)
    expected = [f"{last.address}: follows another replica instead of {primary.address}, so it cannot take over"]
    eventually("a check finds it", lambda: problems(six) == expected)
    assert (run(primary.address, Fix()).problems, follows(last), problems(six)) == ([], primary.port, [])


def test_fix_gives_a_spare_replica_to_a_shard_without_one(six):
    for member in six.members:
        member.tell("CONFIG", "SET", "cluster-allow-replica-migration", "no")
    first, second, spare = six.owner(0), six.owner(12_000), six.replica(12_000)
    Ledger(six, [0, 12_000]).write()
    run(first.address, Replicate(spare.id, first.id), allow_less_redundancy=True)
    assert f"has no replica, so its shard cannot fail over\n  Remedy: run quorate cluster fix {first.address}" in (
        quorate("check", first.address, code=1).stdout
    )
    planned, report = (run(first.address, Fix(), dry_run=dry_run) for dry_run in (True, False))
    assert (report.changes, report.problems, problems(six)) == (planned.changes, [], [])
    assert follows(six.replica(12_000)) == second.port


@pytest.mark.server("Valkey")
def test_fix_spreads_the_primaries_over_the_zones(six):
    shards = [(six.owner(slot), six.replica(slot)) for slot in (0, 6_000, 12_000)]
    for shard, zones in zip(shards, ["ac", "ab", "bc"], strict=True):
        for member, zone in zip(shard, zones, strict=True):
            member.tell("CONFIG", "SET", "availability-zone", zone)
    assert problems(six) == ["2 of 3 primaries are in the zone a, so no shard can fail over if that is lost"]
    with checked_writer(f"redis-cluster://{shards[2][0].address}"):
        run(shards[2][0].address, Fix())
    assert (six.owner(0), problems(six)) == (shards[0][1], [])


WRITES = {
    "string": (["APPEND", "{key}", "{value} "], lambda client, key: client.get(key).split()),
    "list": (["RPUSH", "{key}", "{value}"], lambda client, key: client.call("LRANGE", key, 0, -1)),
    "hash": (["HSET", "{key}", "{value}", "x"], lambda client, key: client.call("HKEYS", key)),
    "set": (["SADD", "{key}", "{value}"], lambda client, key: client.call("SMEMBERS", key)),
    "zset": (["ZADD", "{key}", "{value}", "{value}"], lambda client, key: client.call("ZRANGE", key, 0, -1)),
    "geo": (["GEOADD", "{key}", "1", "2", "{value}"], lambda client, key: client.call("ZRANGE", key, 0, -1)),
    "stream": (
        ["XADD", "{key}", "*", "value", "{value}"],
        lambda client, key: [fields[1] for _, fields in client.call("XRANGE", key, "-", "+")],
    ),
    "bitmap": (["SETBIT", "{key}", "{value}", "1"], lambda client, key: range(client.call("BITCOUNT", key))),
}


@contextlib.contextmanager
def writing_every_type(url):
    """Adds rising numbers to keys of each type, which must have each of them once in the end."""
    done, errors, rounds = threading.Event(), [], 0
    keys = [(f"{kind} {index}", *WRITES[kind]) for kind in WRITES for index in range(6)]

    def work():
        nonlocal rounds
        try:
            for value in itertools.takewhile(lambda _: not done.wait(0.01), itertools.count()):
                for key, command, _ in keys:
                    client.call(*(word.format(key=key, value=value) for word in command))
                client.call("PFADD", "estimate", value % 50)
                client.call("XREADGROUP", "GROUP", "workers", "one", "STREAMS", "stream 0", ">")
                client.call("SET", "expiring", value, "EX", 3_600)
                rounds += 1
        except Exception as error:
            errors.append(error)

    with blocking.connect(url) as client:
        client.call("XGROUP", "CREATE", "stream 0", "workers", "$", "MKSTREAM")
        thread = threading.Thread(target=work)
        thread.start()
        try:
            eventually("each key has members", lambda: rounds > 50 or errors)
            yield
        finally:
            done.set()
            thread.join()
        assert errors == []
        for key, _, read in keys:
            assert sorted(map(int, read(client, key))) == list(range(rounds)), key
        assert (client.call("PFCOUNT", "estimate"), client.call("XPENDING", "stream 0", "workers")[0]) == (50, rounds)
        assert (client.get("expiring"), client.call("TTL", "expiring") > 3_000) == (str(rounds - 1), True)


def test_the_manuals_rolling_upgrade_loses_nothing(tmp_path):
    """It goes from the system's Redis to the server under test."""
    guide = re.search(r"## Upgrade without downtime.*?```console\n(.*?)```", MANUAL, re.DOTALL)[1]
    with contextlib.ExitStack() as stack:

        def start(program):
            member = Member(tmp_path, free_port(), 5_000, program, 1)
            stack.callback(member.kill)
            return member

        old = [start(shutil.which("redis-server", path=os.defpath) or redis_server()) for _ in range(6)]
        new = [start(redis_server()) for _ in range(6)]
        run([member.address for member in old], Create(1))
        # No element of this test has one of the lengths that Valkey 9.1.0 to 9.1.2 misread.
        options = ["--allow-server-faults"] * bool(re.search(r"valkey_version:9\.1\.[012]\b", new[0].tell("INFO")))
        with writing_every_type("redis-cluster://" + ",".join(str(member.address) for member in old)):
            for index, primary in enumerate(old[:3]):
                replica = next(member for member in old[3:] if member.process and follows(member) == primary.port)
                names = {"10.0.0.1": primary, "10.0.0.4": replica, "10.0.1.1": new[index], "10.0.1.4": new[index + 3]}
                for line in guide.splitlines():
                    words = re.sub(r"([\d.]+):6379", lambda found, names=names: str(names[found[1]].address), line).split()
                    quorate(*words[3:], *([] if "check" in words else ["--yes", *options]))
                primary.kill()
                replica.kill()
        nodes = json.loads(quorate("check", new[0].address, "--json").stdout)["nodes"]
        assert sorted(node["id"] for node in nodes) == sorted(member.id for member in new)
