"""A move proves its way first, causes no failover or eviction, and reports only what is true."""

import os
import re
import shutil
import socket
import threading

import pytest
from clusters import Member
from operations import Ledger, drive, once
from quorate.cluster import tag_for_slot
from quorate.cluster.operation import AddNode, Check, Create, Dissolve, Fix, MoveSlots, Rebalance, RemoveNode, Reshard, run
from sentinels import eventually, free_port, redis_server
from test_cluster_operations import ATOMIC, FAST, failure, half_move

LIBRARY = "#!lua name=app\nredis.register_function('version', function() return {} end)"


def key(slot, name=""):
    return f"{{{tag_for_slot(slot)}}}{name}"


def number(member, name):
    found = re.search(rf"{name}[:=](\d+)", member.tell("INFO", "everything"))
    return int(found[1]) if found else 0


def calls(member, command):
    return number(member, re.escape(f"cmdstat_{command}:calls"))


def leave_free(member, policy, free):
    member.tell("CONFIG", "SET", "maxmemory-policy", policy, "maxmemory", number(member, "used_memory") + free)


def open_slot(source, target, slot):
    target.tell("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
    source.tell("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)


def refusal(group, goal, **options):
    """Returns the error of a move, after checking that its dry run has the same, and that neither has changed a slot."""
    for member in group.members:
        member.tell("CONFIG", "RESETSTAT")
    planned, error = (failure(group.members[0].address, goal, dry_run=dry_run, **options) for dry_run in (True, False))
    assert (planned.code, planned.node, error.open_slots, error.slots_moved) == (error.code, error.node, [], 0)
    assert [calls(member, "cluster|setslot") for member in group.members] == [0] * len(group.members)
    return error


@pytest.mark.parametrize("server", ATOMIC)
def test_a_move_to_a_shard_with_an_older_replica_is_refused(group, server, tmp_path):
    old = Member(tmp_path, free_port(), 2_000, shutil.which("redis-server", path=os.defpath), 1)
    source, receiver = group.members[0], group.start_member()
    group.members.append(old)
    run(source.address, AddNode(old.address))
    run(source.address, AddNode(receiver.address, old.id))
    receiver.tell("CLUSTER", "FAILOVER", "TAKEOVER")
    eventually("the roles are swapped", lambda: receiver.tell("ROLE")[0] == b"master")
    old.call("CLUSTER", "REPLICATE", receiver.id)
    Ledger(group, [0]).write()
    error = refusal(group, MoveSlots([0], receiver.id), **FAST)
    assert (error.node, f"as a replica of {receiver.address} it would drop the keys" in str(error)) == (old.address, True)


@pytest.mark.parametrize("atomic", [False, pytest.param(True, marks=pytest.mark.server("Valkey"))])
@pytest.mark.parametrize("is_silent", [False, True])
def test_a_receiver_that_the_source_cannot_reach_gets_no_slot(group, is_silent, atomic):
    source, _, target = group.members
    Ledger(group, [0]).write()
    with socket.socket() as other:
        other.bind(("127.0.0.1", 0))
        if is_silent:
            other.listen()
        port = other.getsockname()[1]
        target.tell("CONFIG", "SET", "cluster-announce-port", port)
        # A node reconnects to one whose port has changed, and a run that sees that starts its count again.
        linked = re.compile(rf":{port}@.* connected".encode())
        eventually("all have the port", lambda: all(linked.search(one.tell("CLUSTER", "NODES")) for one in group.members))
        sent = []
        with pytest.raises(Exception, match=f"127.0.0.1:{port}: unreachable: {source.address} cannot send keys to it"):
            drive([source.address, target.address], MoveSlots([0], target.id), sent.append, atomic=atomic, **FAST)
    timeouts = re.findall(rb"MIGRATE\r\n(?:.*\r\n){9}(\d+)\r\n", b"".join(sent))
    assert (timeouts, calls(source, "cluster|setslot"), calls(target, "cluster|setslot")) == ([b"666"] * 3, 0, 0)


def test_a_receiver_that_refuses_the_sources_login_gets_no_slot(group):
    source, _, target = group.members
    Ledger(group, [0]).write()
    target.tell("ACL", "SETUSER", "default", "-restore-asking")
    error = refusal(group, MoveSlots([0], target.id), atomic=False)
    assert (error.code, error.node, "NOPERM" in str(error)) == ("refused", target.address, True)
    source.tell("ACL", "SETUSER", "default", "-migrate")
    [problem] = run(source.address, MoveSlots([0], target.id), atomic=False, dry_run=True).problems
    assert problem.startswith(f"the route to {target.address} is not tested")


def test_a_large_key_moves_only_if_that_is_allowed(group):
    source, _, target = group.members
    source.tell("SETRANGE", key(9, "large"), 60_000_000, "x")
    Ledger(group, range(10)).write()
    error = refusal(group, goal := MoveSlots(range(10), target.id), atomic=False)
    assert (error.code, error.node, f'"{key(9, "large")}" (slot 9' in str(error)) == ("key_too_large", source.address, True)
    progress = []
    report = run(source.address, goal, atomic=False, allow_large_keys=True, progress=progress.append)
    assert ("can cause a failover" in report.problems[0], target.tell("STRLEN", key(9, "large"))) == (True, 60_000_001)
    assert report.problems[0] in [one.text for one in progress if one.done == 0]


def test_a_key_that_grows_after_the_first_look_is_not_sent(group):
    source, _, target = group.members
    source.tell("SET", key(0), os.urandom(2_000_000))
    grow = once("IMPORTING", lambda: source.tell("SETRANGE", key(0), 60_000_000, "x"))
    with pytest.raises(Exception, match="may block it for longer than the node timeout") as raised:
        drive(source.address, MoveSlots([0], target.id), grow, atomic=False)
    assert (raised.value.open_slots, target.tell("DBSIZE"), run(source.address, Check()).problems) == ([], 0, [])


def test_a_large_key_that_times_out_is_named_and_not_retried(group):
    source, _, target = group.members
    source.tell("SET", key(0), os.urandom(5_000_000))
    source.tell("SET", key(1), "the probe")
    pause = once("MIGRATE", lambda: target.tell("CLIENT", "PAUSE", 20_000, "WRITE"), 2)
    with pytest.raises(Exception, match=r"\(slot 0, about \d MB\) did not move"):
        drive(source.address, MoveSlots([0], target.id), pause, atomic=False)
    assert calls(source, "migrate") == 2
    target.tell("CLIENT", "UNPAUSE")
    report = run(source.address, MoveSlots([0], target.id), atomic=False)
    assert (report.problems, target.tell("KEYS", "*")) == ([], [key(0).encode()])


@pytest.mark.parametrize("server", ATOMIC)
def test_an_atomic_migration_ends_when_its_source_hangs(group, server):
    source, seed, target = group.members
    Ledger(group, range(100)).write()
    source.tell("CONFIG", "SET", "rdb-key-save-delay", 50_000)
    target.tell("CONFIG", "SET", "repl-timeout", 2)
    freeze = threading.Timer(0.5, source.stand_still)
    start = once("SLOTSRANGE" if server == "Valkey" else "IMPORT", freeze.start)
    with pytest.raises(Exception, match="is down") as raised:
        drive(seed.address, MoveSlots(range(100), target.id), start, timeout_ms=8_000, **FAST)
    assert raised.value.code == "primary_unreachable"
    assert b"active_tasks:1" not in target.tell("CLUSTER", "INFO")


@pytest.mark.parametrize("server", ATOMIC)
def test_an_atomic_migration_may_outlast_the_timeout_while_keys_arrive(group, server):
    source, _, target = group.members
    source.pipeline([("SET", key(0, index), os.urandom(20_000)) for index in range(50)])
    source.tell("CONFIG", "SET", "rdb-key-save-delay", 100_000)
    assert run(source.address, MoveSlots([0], target.id), timeout_ms=2_000, **FAST).problems == []


@pytest.mark.parametrize("atomic", [False, True])
@pytest.mark.parametrize("policy", ["noeviction", "volatile-lru", "allkeys-lru"])
def test_slots_that_do_not_fit_stay_under_every_policy(group, policy, atomic):
    source, _, target = group.members
    # Only the last of several batches is too much, and only for one key among many.
    source.pipeline([("SET", key(slot, index), "") for slot in (0, 5_000) for index in range(50)])
    source.tell("SET", key(5_000, "large"), os.urandom(8_000_000))
    target.tell("CONFIG", "SET", "maxmemory-policy", policy, "maxmemory", number(target, "used_memory") + 6_000_000)
    # Without expiries, a volatile policy finds nothing to evict.
    options = {} if policy == "allkeys-lru" else {"allow_eviction": True}
    error = refusal(group, MoveSlots(range(5_001), target.id), atomic=atomic, **options, **FAST)
    assert (error.code, error.node, target.tell("DBSIZE")) == ("refused", target.address, 0)
    assert ("allow_eviction" in str(error)) == (policy == "allkeys-lru")
    assert run(source.address, MoveSlots([0], target.id), atomic=atomic, **FAST).problems == []


def test_evictions_are_announced_and_counted(group, caplog):
    source, _, target = group.members
    for slot in range(100):
        source.pipeline([("SET", key(slot, index), os.urandom(10_000)) for index in range(10)])
    target.tell("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", number(target, "used_memory") + 5_000_000)
    goal = MoveSlots(range(100), target.id)
    planned = run(source.address, goal, dry_run=True, allow_eviction=True).problems
    caplog.clear()
    *warnings, count = run(source.address, goal, allow_eviction=True).problems
    assert caplog.messages == warnings[:1]
    assert (warnings, "will evict" in planned[0]) == (planned, True)
    assert int(re.fullmatch(rf"{target.address}: evicted (\d+) keys during the move", count)[1]) > 400
    assert int(count.split()[2]) <= number(target, "evicted_keys")


@pytest.mark.parametrize(("count", "size", "is_fix"), [(600, 10_000, True), (600, 10_000, False), (70, 10_000, True)])
def test_finishing_an_open_slot_announces_evictions(group, count, size, is_fix):
    source, _, target = group.members
    source.pipeline([("SET", key(7, index), os.urandom(size)) for index in range(count)])
    target.pipeline([("SET", key(12_000, index), "x" * 10_000) for index in range(1_000)])
    open_slot(source, target, 7)
    goal, evicted = Fix() if is_fix else MoveSlots([7], target.id), {}
    assert run(source.address, goal, dry_run=True).problems == []
    leave_free(target, "allkeys-lru", count * size // 2)
    [warning] = run(source.address, goal, dry_run=True, allow_eviction=True).problems
    # `run` would go on moving keys while `progress` asks the server.
    report = drive(
        source.address,
        goal,
        allow_eviction=True,
        progress=lambda one: evicted.setdefault(one.text, number(target, "evicted_keys")),
    )
    assert ("will evict" in warning, evicted[warning], report.problems[0]) == (True, 0, warning)
    assert "keys during the move" in report.problems[1]


@pytest.mark.parametrize("is_allowed", [False, True])
def test_stray_keys_cause_no_eviction_without_a_warning(group, is_allowed):
    owner, _, holder = group.members
    # The slots return in two parts, of which each would fit.
    for slot in range(128):
        holder.tell("CLUSTER", "SETSLOT", slot, "IMPORTING", owner.id)
        holder.pipeline([("ASKING",), ("SET", key(slot), os.urandom(100_000))])
    leave_free(owner, "allkeys-lru", 11_000_000)
    for dry_run in (True, False):
        if is_allowed:
            assert "will evict" in run(owner.address, Fix(), dry_run=dry_run, allow_eviction=True).problems[0]
        else:
            error = failure(owner.address, Fix(), dry_run=dry_run)
            assert ("allow_eviction" in str(error), number(owner, "evicted_keys")) == (True, 0)


@pytest.mark.parametrize("cause", ["large key", "noeviction", "allkeys-lru"])
def test_fix_names_the_reason_for_a_move_that_it_undoes(group, cause):
    source, _, target = group.members
    if cause == "large key":
        source.tell("SETRANGE", key(9), 60_000_000, "x")
    else:
        # These are more keys than are listed at once.
        source.tell("EVAL", "for i = 1, 40000 do redis.call('SET', KEYS[1] .. i, ARGV[1]) end", 1, key(9), "x" * 200)
        leave_free(target, cause, 8_000_000)
    open_slot(source, target, 9)
    for dry_run in (True, False):
        report = run(source.address, Fix(), dry_run=dry_run)
        [problem] = report.problems
        assert (key(9) if cause == "large key" else "OOM") in problem
        assert {change.split(" on ")[0] for change in report.changes} == {"close slot 9"}
    assert (group.owner(9), target.tell("DBSIZE"), run(source.address, Check()).problems) == (source, 0, [])


def test_fix_reports_the_move_that_it_finishes_beside_one_that_it_undoes(group):
    source, ledger = group.members[0], Ledger(group, [7])
    first, second = sorted(group.members[1:], key=lambda member: member.id)
    ledger.write(2)
    half_move(source, first, 7, ledger.keys[:1])
    source.tell("SETRANGE", key(9), 60_000_000, "x")
    open_slot(source, second, 9)
    expected = [f"finish moving slot 7 from {source.address} to {first.address}", f"close slot 9 on {second.address}"]
    assert [run(source.address, Fix(), dry_run=dry_run).changes[:2] for dry_run in (True, False)] == [expected] * 2


def test_a_partly_moved_slot_that_cannot_finish_stays_usable_until_force_reverses_it(group):
    (source, _, target), ledger = group.members, Ledger(group, [9])
    ledger.write(2)
    source.tell("SETRANGE", key(9, "large"), 60_000_000, "x")
    half_move(source, target, 9, ledger.keys[:1])
    assert failure(source.address, Fix(), dry_run=True).code == "key_too_large"
    target.tell("CLUSTER", "SETSLOT", 9, "STABLE")
    error = failure(source.address, Fix())
    assert (error.code, error.open_slots, ledger.missing()) == ("key_too_large", [9], [])
    for dry_run in (True, False):
        assert key(9, "large") in run(source.address, Fix(), dry_run=dry_run, force=True).problems[0]
    assert (source.tell("DBSIZE"), run(source.address, Check()).problems) == (3, [])


def test_a_stream_that_differs_from_its_copy_is_saved(group):
    source, _, target = group.members
    source.tell("XADD", key(7), "1-1", "field", "older")
    half_move(source, target, 7, [key(7)], "COPY")
    source.tell("XADD", key(7), "2-1", "field", "newer")
    [problem] = run(source.address, Fix()).problems
    [saved] = target.tell("KEYS", "quorate:conflict:*")
    assert ("may differ" in problem, target.tell("XLEN", key(7)), target.tell("XLEN", saved)) == (True, 2, 1)


def test_equal_copies_are_no_conflict(group):
    source, _, target = group.members
    members = [f"member {index}" for index in range(1_000)]
    pairs = [word for index, member in enumerate(members) for word in (index, member)]
    for name in ("equal", "differs"):
        source.tell("HSET", key(7, f"{name} hash"), *pairs)
        source.tell("SADD", key(7, f"{name} set"), *members)
        source.tell("ZADD", key(7, f"{name} zset"), *pairs)
    # The receiver encodes these compactly.
    source.tell("HSET", key(7, "shrunk hash"), *pairs)
    source.tell("HDEL", key(7, "shrunk hash"), *range(3, 1_000))
    source.tell("ZADD", key(7, "shrunk zset"), 0.1, "x", *pairs)
    source.tell("ZREM", key(7, "shrunk zset"), *members[3:])
    half_move(source, target, 7, source.tell("KEYS", "*"), "COPY")
    source.tell("HSET", key(7, "differs hash"), 1, "member 2", 2, "member 1")
    source.tell("SREM", key(7, "differs set"), "member 1")
    source.tell("ZINCRBY", key(7, "differs zset"), 0.5, "member 1")
    [problem] = run(source.address, Fix()).problems
    saved = sorted(name.rsplit(b"}", 1)[1] for name in target.tell("KEYS", "quorate:conflict:*"))
    assert ("with different values" in problem, saved) == (True, [b"differs hash", b"differs set", b"differs zset"])


def test_a_receiver_keeps_its_own_version_of_a_library(group):
    source, _, target = group.members
    Ledger(group, [0]).write()
    source.tell("FUNCTION", "LOAD", LIBRARY.format(1))
    target.tell("FUNCTION", "LOAD", LIBRARY.format(2))
    planned, report = (run(source.address, MoveSlots([0], target.id), dry_run=dry_run, **FAST) for dry_run in (True, False))
    assert (report.problems, target.tell("FCALL", "version", 0), target.tell("DBSIZE")) == (planned.problems, 2, 1)
    assert f"{target.address}: keeps its own version of the function library app" in report.problems


@pytest.mark.server("Valkey")
def test_a_replication_user_that_cannot_write_causes_a_move_key_by_key(group):
    source, _, target = group.members
    Ledger(group, [0]).write()
    target.tell("ACL", "SETUSER", "replication", "on", ">secret", "+psync", "+replconf", "+ping", "+cluster|syncslots")
    source.tell("CONFIG", "SET", "primaryuser", "replication", "primaryauth", "secret")
    notes = run(source.address, MoveSlots([0], target.id), **FAST).notes
    assert (notes[-2].startswith("slots move key by key, because an atomic migration has failed"), target.tell("DBSIZE")) == (
        True,
        1,
    )


@pytest.mark.parametrize("replicas", [0, 1])
def test_a_cluster_of_one_shard_is_created_and_grows(tmp_path, request, replicas):
    members = [Member(tmp_path, free_port(), 2_000, redis_server(), 1) for _ in range(2 + replicas)]
    request.addfinalizer(lambda: [member.kill() for member in members])
    *first, new = members
    [problem] = run([member.address for member in first], Create(replicas), force=True).problems
    assert ("cannot fail over" in problem, first[0].tell("SET", key(0), "kept")) == (True, b"OK")
    run(first[0].address, AddNode(new.address))
    run(first[0].address, MoveSlots([0], new.address), allow_less_redundancy=bool(replicas))
    assert new.tell("GET", key(0)) == b"kept"


def test_a_key_with_a_few_huge_elements_is_measured_whole_and_never_offered_in_a_dry_run(group):
    source, _, target = group.members
    source.tell("HSET", key(0), *range(100_000))
    source.tell("HSET", key(0), "huge", os.urandom(55_000_000))
    goal = MoveSlots([0], target.id)
    assert refusal(group, goal, atomic=False).code == "key_too_large"
    problems = run(source.address, goal, atomic=False, allow_large_keys=True, dry_run=True).problems
    assert ("has only large keys" in problems[-1], calls(source, "migrate")) == (True, 0)


@pytest.mark.parametrize("atomic", [False, True])
@pytest.mark.parametrize("cause", ["buffers", "encoding"])
def test_a_receiver_evicts_nothing_for_memory_beyond_the_keys_own(group, cause, atomic):
    source, _, target = group.members
    if cause == "buffers":
        source.tell("SET", key(0), os.urandom(6_000_000))
    else:
        target.tell("CONFIG", "SET", "hash-max-listpack-entries", 0)
        for slot in range(200):
            source.pipeline([("HSET", key(slot, index), *range(200)) for index in range(20)])
    target.pipeline([("SET", key(12_000, index), "kept") for index in range(100)])
    target.tell("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", number(target, "used_memory") + 9_000_000)
    error = str(failure(source.address, MoveSlots(range(200), target.id), atomic=atomic, **FAST))
    reason = "OOM" if cause == "buffers" else "has a lower hash-max-listpack-entries"
    assert (reason in error, "allow_eviction" in error, number(target, "evicted_keys")) == (True, True, 0)


def test_the_limits_that_a_key_exceeds_are_named(group):
    source, _, target = group.members
    run(source.address, AddNode(group.start_member().address, target.id))
    source.tell("SET", key(0), os.urandom(3_000_000))
    source.tell("SET", key(1), "the probe")
    target.tell("CONFIG", "SET", "proto-max-bulk-len", "1mb", "client-output-buffer-limit", "replica 1mb 0 0")
    goal = MoveSlots([0], target.id)
    assert refusal(group, goal, atomic=False).code == "unsafe"
    warnings = str(run(source.address, goal, atomic=False, dry_run=True, allow_large_keys=True).problems)
    assert ("may refuse a key" in warnings, "disconnect its replicas" in warnings) == (True, True)
    error = failure(source.address, goal, atomic=False, allow_large_keys=True)
    assert ("firewall" in str(error), error.open_slots) == (False, [])


@pytest.mark.parametrize("server", ATOMIC)
def test_an_atomic_move_refuses_a_key_beyond_the_replicas_buffer(group, server):
    source, _, target = group.members
    run(source.address, AddNode(group.start_member().address, target.id))
    source.pipeline([("SET", key(1, index), "") for index in range(1_000)])
    source.tell("SETRANGE", key(0), 300_000_000, "end")
    assert "may disconnect its replicas" in str(refusal(group, MoveSlots([0], target.id), **FAST))


def test_a_dry_run_after_a_crash_plans_each_slot_once(group):
    (source, _, target), ledger = group.members, Ledger(group, [7])
    ledger.write(2)
    half_move(source, target, 7, ledger.keys[:1])
    for goal in (MoveSlots([6, 7], target.id), Reshard(5_463, target.id)):
        assert len(run(source.address, goal, dry_run=True).moves) == 1


def test_a_check_and_a_dry_run_evict_nothing_on_a_nearly_full_node(group):
    source, _, target = group.members
    source.pipeline([("SET", key(0, index), "x" * 100) for index in range(2_000)])
    # A command's first call allocates its statistics.
    run(source.address, Check())
    leave_free(source, "allkeys-lru", 600_000)
    assert run(source.address, Check()).problems == []
    problem = str(failure(source.address, MoveSlots([0], target.id), dry_run=True))
    assert (problem.startswith(f"{source.address}: is nearly full"), number(source, "evicted_keys")) == (True, 0)


def test_evictions_on_the_source_are_counted(group):
    source, _, target = group.members
    Ledger(group, [0, 1]).write(5)

    def evict():
        source.tell("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", 1)
        source.tell("CONFIG", "SET", "maxmemory", 0)

    report = drive(source.address, MoveSlots([0], target.id), once("IMPORTING", evict), atomic=False)
    assert report.problems == [f"{source.address}: evicted 10 keys during the move"]


def test_the_growth_of_a_receivers_backlog_needs_room_too(group):
    source, _, target = group.members
    target.tell("CONFIG", "SET", "repl-backlog-size", "10mb")
    run(source.address, AddNode(group.start_member().address, target.id))
    source.pipeline([("SET", key(0, index), os.urandom(10_000)) for index in range(800)])
    leave_free(target, "allkeys-lru", 14_000_000)
    assert "OOM" in str(refusal(group, MoveSlots([0], target.id)))


@pytest.mark.parametrize("server", ATOMIC)
def test_a_plan_refuses_each_future_replica_that_is_too_old(group, server, tmp_path):
    program = shutil.which("redis-server", path=os.defpath)
    seed, new = group.members[0].address, [group.start_member() for _ in range(3)]
    old = [Member(tmp_path, free_port(), 2_000, program, 1) for _ in range(3)]
    group.members += old

    def named(goal, seeds=seed):
        assert failure(seeds, goal, dry_run=True).code == "unsafe"
        problems = run(seeds, goal, dry_run=True, allow_less_redundancy=True, **FAST).problems
        return {problem.split(": ")[0] for problem in problems if "may not read the snapshot" in problem}

    addresses = [str(member.address) for member in old]
    assert named(Create(1), [member.address for member in new + old]) == set(addresses)
    run(seed, AddNode(old[0].address))
    run(seed, AddNode(old[1].address, old[0].id))
    assert named(Dissolve(old[0].id)) == {addresses[1]}
    old[0].tell("CLUSTER", "SETSLOT", 0, "IMPORTING", group.members[0].id)
    old[0].tell("CLUSTER", "SETSLOT", 0, "NODE", old[0].id)
    eventually("it has a slot", lambda: all("has no replica" in line for line in run(seed, Check()).problems))
    assert (named(Dissolve(old[0].id)), named(Rebalance({old[0].id: 0}))) == ({addresses[1]}, set(addresses[:2]))


def test_a_primary_that_needs_its_replica_is_named_before_and_after_its_removal(group):
    primary, replica = group.members[0], group.start_member()
    run(primary.address, AddNode(replica.address, primary.id))
    primary.tell("CONFIG", "SET", "min-replicas-to-write", 1)
    assert "may refuse writes" in str(failure(primary.address, RemoveNode(replica.id)))
    run(primary.address, RemoveNode(replica.id), allow_less_redundancy=True)
    expected = [f"{primary.address}: refuses writes, since it has no good replica"]
    eventually("a check finds it", lambda: run(primary.address, Check()).problems == expected)
