"""Cluster operations on real servers, while clients write."""

import contextlib
import itertools
import os
import pickle
import re
import shutil
import ssl
import subprocess
import threading
from pathlib import Path

import pytest
from clusters import Member, cluster
from operations import Crash, Ledger, crash, drive, once
from quorate.cluster import tag_for_slot
from quorate.cluster.operation import (
    AddNode,
    Check,
    Create,
    Dissolve,
    Fix,
    MoveSlots,
    OperationError,
    Rebalance,
    RemoveNode,
    Reshard,
    run,
)
from sentinels import eventually, free_port, redis_server

ROOT = Path(__file__).parents[3]
MANUAL = (ROOT / "docs/reference/resharding.md").read_text("utf-8")
FAST = {"allow_server_faults": True}
"""Lets the servers of these tests migrate atomically, although a coincidence can make their releases lose data."""
ATOMIC = [pytest.param(name, marks=pytest.mark.server(name)) for name in ("Redis server v=8", "Valkey")]


@pytest.fixture
def replicated(tmp_path):
    with cluster(tmp_path, 2_000) as group:
        yield group


def failure(*arguments, **options):
    with pytest.raises(OperationError) as raised:
        run(*arguments, **options)
    return raised.value


def counts(group):
    ranges = group.alive()[0].view().ranges()
    return [sum(len(one.slots) for one in ranges if one.shard.primary.id == member.id) for member in group.members]


def half_move(source, target, slot, keys, *options):
    target.tell("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
    source.tell("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)
    source.tell("MIGRATE", *target.address, "", 0, 5_000, *options, "KEYS", *keys)


def synchronize(primary, replica):
    def offset(member):
        return int(member.tell("INFO", "replication").split("master_repl_offset:")[1].split()[0])

    wanted = offset(primary)
    eventually("the replica has caught up", lambda: offset(replica) >= wanted)


def test_a_cluster_grows_and_shrinks_under_writes(group):
    seed, ledger = group.members[0].address, Ledger(group, range(0, 16_384, 97))
    for member in group.members:
        member.tell("FUNCTION", "LOAD", "#!lua name=app\nredis.register_function('one', function() return 1 end)")
    ledger.write()
    with ledger.writing():
        new, replica, progress = group.start_member(), group.start_member(), []
        goals = [AddNode(new.address), AddNode(replica.address, new.id), Rebalance()]
        for goal in goals:
            before = counts(group), len(group.members[0].view().nodes)
            planned = run(seed, goal, dry_run=True)
            assert (counts(group), len(group.members[0].view().nodes)) == before
            report = run(seed, goal, progress=progress.append)
            assert (report.moves, report.changes, report.problems) == (planned.moves, planned.changes, [])
            assert new.tell("FCALL", "one", 0) == 1
        assert (counts(group), progress[-1].done, progress[-1].total) == ([4_096] * 4 + [0], 4_096, 4_096)
        assert [run(seed, goal).changes for goal in goals] == [[]] * 3
        planned = run(seed, Dissolve(new.id), dry_run=True, allow_less_redundancy=True).changes
        assert f"give the replica {replica.address} another primary" in planned
        assert run(new.address, Dissolve(new.id), allow_less_redundancy=True).changes == planned
    assert (len(new.view().nodes), new.tell("DBSIZE"), replica.tell("ROLE")[0]) == (1, 0, b"slave")
    assert "is not a member" in run(seed, RemoveNode(new.address)).problems[0]
    assert (ledger.missing(), run(seed, Rebalance()).moves) == ([], [])
    eventually("the cluster is sound", lambda: all("has no replica" in line for line in run(seed, Check()).problems))


def test_a_repeated_weight_of_0_does_not_empty_the_nodes_new_primary(group):
    seed, new = group.members[0].address, group.add_primary()
    assert [len(run(seed, Reshard(3, new.id)).moves) for _ in range(2)] == [3, 0]
    assert [bool(run(seed, Rebalance({new.id: 0})).moves) for _ in range(2)] == [True, False]
    assert sorted(counts(group)) == [0, 5_461, 5_461, 5_462]


@pytest.mark.parametrize("atomic", [False, *ATOMIC])
def test_a_new_run_finishes_after_a_crash_before_any_pipeline(group, atomic):
    seed, target = group.members[0].address, group.members[2]
    for slot in itertools.count():
        ledger, sent = Ledger(group, [slot]), itertools.count()

        def before_send(_, ledger=ledger, sent=sent, crash_at=slot):
            # Every other slot stays empty until the crash.
            if (number := next(sent)) >= crash_at or crash_at % 2:
                ledger.write()
            assert None not in [ledger.call("GET", key) for key in ledger.keys[:2] + ledger.keys[-2:]]
            if number == crash_at:
                raise Crash

        with contextlib.suppress(Crash):
            drive(seed, MoveSlots([slot], target.id), before_send, atomic=bool(atomic), allow_server_faults=bool(atomic))
            break
        drive(seed, MoveSlots([slot], target.id), before_send, atomic=bool(atomic), allow_server_faults=bool(atomic))
        assert target.tell("EXISTS", *ledger.keys) == len(ledger.keys)
    assert (slot > 10, run(seed, Check()).problems) == (True, [])
    assert bool(re.search("restore-asking:calls=[1-9]", target.tell("INFO", "commandstats"))) != bool(atomic)


def test_membership_changes_resume_after_a_crash_before_each_kind_of_command(group):
    new = [group.start_member() for _ in range(7)]
    seeds = [("localhost", member.port) for member in new[:6]]
    for goal, words in [
        (Create(1), [("ADDSLOTS", 2), ("MEET", 3), ("REPLICATE", 2)]),
        (AddNode(new[6].address, new[0].id), [("MEET", 2), ("REPLICATE", 1)]),
        (RemoveNode(new[6].id), [("FORGET", 1), ("FORGET", 2)]),
    ]:
        for word, nth in words:
            with contextlib.suppress(Crash):
                drive(seeds, goal, once(word, crash, nth))
        assert run(seeds, goal).problems == [] or isinstance(goal, RemoveNode)
    assert [len(member.view().nodes) for member in new] == [6] * 6 + [1]
    assert [len(shard.replicas) for shard in new[0].view().shards] == [1] * 3
    other = group.members[0].address
    for arguments in [([other, *seeds[:2]], Create()), (seeds, AddNode(other)), ([seeds[0], other], Fix())]:
        assert failure(*arguments).code == "invalid_nodes"


@pytest.mark.parametrize(("side", "word", "nth"), [(5, "MIGRATE", 4), (12_000, "MIGRATE", 4), (5, "GETKEYSINSLOT", 3)])
def test_a_move_waits_through_a_failover(replicated, side, word, nth):
    ledger, victim, successor = Ledger(replicated, [5]), replicated.owner(side), replicated.replica(side)
    ledger.write(20)

    def fail_over():
        synchronize(victim, successor)
        victim.kill()

    kill = once(word, fail_over, nth)
    goal = MoveSlots([5], replicated.owner(12_000).address)
    report = drive(
        victim.address, goal, lambda data: (kill(data), victim.process or ledger.write()), atomic=False, keys_per_migrate=2
    )
    assert (replicated.owner(5), ledger.missing()) == (replicated.owner(12_000), [])
    assert report.problems == [f"{victim.address}: node {victim.id} is down"]


def test_a_source_that_is_replaced_after_its_last_key_keeps_later_writes(replicated):
    ledger, successor, sent = Ledger(replicated, [5]), replicated.replica(5), [b""]

    def before_send(data):
        if b"GETKEYSINSLOT" in sent[-1] and not ledger.keys:
            successor.tell("CLUSTER", "FAILOVER", "TAKEOVER")
            eventually("the successor takes a write", lambda: ledger.write() or ledger.keys)
            eventually("the successor is known", lambda: replicated.owner(5) is successor)
            ledger.write(5)
        sent.append(data)

    drive(successor.address, MoveSlots([5], replicated.owner(12_000).id), before_send, atomic=False)
    assert ledger.missing() == []


@pytest.mark.parametrize("filler", [0, 2_000])
def test_fix_moves_stray_keys_and_backs_up_a_conflicting_copy(group, filler):
    source, _, target = group.members
    ledger = Ledger(group, [7])
    ledger.write(10)
    target.pipeline([("SET", f"{{foo}}{number}", "") for number in range(filler)])
    source.tell("SET", changed := ledger.new_key(7), "older", "EX", 1_000)
    half_move(source, target, 7, ledger.keys[:2], "COPY")
    half_move(source, target, 7, [changed, *ledger.keys[2:]])
    for member in (source, target):
        member.tell("CLUSTER", "SETSLOT", 7, "STABLE")
    source.tell("SET", changed, "newer")
    [problem] = run(source.address, Check()).problems
    assert "keys outside its slots" in problem
    [problem] = drive(source.address, Fix(), lambda _: ledger.write()).problems
    [saved] = source.tell("KEYS", f"quorate:conflict:*:{changed}")
    assert ("quorate:conflict" in problem, source.tell("MGET", changed, saved)) == (True, [b"newer", b"older"])
    assert (ledger.missing(), source.tell("DBSIZE"), target.tell("DBSIZE")) == ([], len(ledger.keys) + 2, filler)
    assert source.tell("TTL", saved) > 0


def test_a_primary_that_is_down_keeps_its_keys_unless_forced(group):
    source, new, ledger = group.members[0], group.add_primary(), Ledger(group, [7])
    ledger.write(10)
    half_move(source, new, 7, ledger.keys[:6])
    for open_slots in ([7], []):
        new.save_and_kill()
        eventually("all have flagged it", lambda: any("is down" in line for line in run(source.address, Check()).problems))
        error = pickle.loads(pickle.dumps(failure(source.address, Fix(), timeout_ms=500)))
        assert (error.code, error.node, error.open_slots) == ("primary_unreachable", new.address, open_slots)
        drive(source.address, Fix(), once("NODES", new.start, 10))
        assert (group.owner(7), ledger.missing()) == (new, [])
    new.kill()
    run(source.address, RemoveNode(new.id), force=True)
    assert (run(source.address, Check()).problems, ledger.call("SET", tag_for_slot(7), "")) == ([], b"OK")


def test_slots_move_to_a_new_node_despite_a_noaddr_entry(group):
    seed, dead, ledger = group.members[0], group.add_primary(), Ledger(group, [0])
    ledger.write()
    dead.kill()
    (dead.folder / "nodes.conf").unlink()
    dead.start()
    eventually("it has no address", lambda: all(b"noaddr" in one.tell("CLUSTER", "NODES") for one in group.members[:3]))
    dead.tell("CLUSTER", "MEET", *seed.address)
    report = run(seed.address, MoveSlots([0], dead.address))
    assert (dead.tell("EXISTS", *ledger.keys), report.problems) == (1, [f"node {dead.id} is down, and has no address"])


def test_fix_reconnects_nodes_whose_addresses_have_all_changed(group):
    for member in group.members:
        member.kill()
    for member in group.members:
        member.port = free_port()
        member.command += ["--port", str(member.port)]
        member.start()
    seeds = [("127.0.0.1", member.port) for member in group.members]
    assert run(seeds, Fix()).problems == run(seeds[0], Check()).problems == []


def test_oom_on_the_target_stops_a_move_and_leaves_only_partly_moved_slots_open(group):
    source, _, target = group.members
    ledger, fill = Ledger(group, range(4)), once("MIGRATE", lambda: target.tell("CONFIG", "SET", "maxmemory", 1), 3)
    ledger.write(4)
    with pytest.raises(OperationError, match=r"OOM.*left open: slot 0$") as raised:
        drive(source.address, MoveSlots(range(4), target.id), fill, atomic=False, keys_per_migrate=2)
    assert (raised.value.code, raised.value.node, ledger.missing()) == ("refused", target.address, [])
    run(source.address, Fix(), force=True)
    assert source.tell("DBSIZE") == 16
    assert run(source.address, Check()).problems == [f"{target.address}: has reached its maxmemory"]


def test_a_stop_or_an_interrupt_leaves_no_slot_open(group):
    seed, stop, goal = group.members[0].address, threading.Event(), MoveSlots(range(10_000), group.members[2].id)
    error = failure(seed, goal, atomic=False, stop=stop, progress=lambda progress: progress.done and stop.set())
    assert (error.code, error.open_slots) == ("stopped", [])
    with pytest.raises(Crash):
        run(seed, goal, atomic=False, progress=lambda progress: progress.done and crash())
    assert not any(member.view().open_slots for member in group.members)
    assert 0 < error.slots_moved < counts(group)[2] - 5_461 < 10_000


@pytest.mark.parametrize("server", ATOMIC)
@pytest.mark.parametrize("side", [0, 2])
def test_an_atomic_migration_is_repeated_after_a_restart(group, server, side):
    ledger, (source, _, target), victim = Ledger(group, [5]), group.members, group.members[side]
    ledger.write(10)
    source.tell("SAVE")
    source.tell("CONFIG", "SET", "rdb-key-save-delay", 200_000)
    restart = threading.Timer(0.5, lambda: (victim.kill(), victim.start()))
    drive(
        source.address, MoveSlots([5], target.id), once("SLOTSRANGE" if server == "Valkey" else "IMPORT", restart.start), **FAST
    )
    restart.join()
    assert (source.tell("DBSIZE"), target.tell("EXISTS", *ledger.keys)) == (0, 10)


@pytest.mark.parametrize("cause", ["NOREPLICAS", "MISCONF", "OOM"])
def test_a_receiver_that_refuses_writes_gets_no_slot(replicated, cause):
    source, target, ledger = replicated.owner(5), replicated.owner(12_000), Ledger(replicated, [5])
    ledger.write(3)
    settings = {"NOREPLICAS": ("min-replicas-to-write", 2), "MISCONF": ("save", "999 1"), "OOM": ("maxmemory", 1)}
    target.tell("CONFIG", "SET", *settings[cause])
    if cause == "MISCONF":
        (target.folder / "dump.rdb").mkdir()
        target.tell("BGSAVE")
        eventually("the save has failed", lambda: target.call("PING") != b"PONG")
    is_valkey_import = cause == "NOREPLICAS" and "valkey_version" in target.tell("INFO")
    error = failure(source.address, MoveSlots([5], target.id), timeout_ms=4_000, atomic=not is_valkey_import, **FAST)
    assert (error.code, error.node, error.open_slots, cause in str(error)) == ("refused", target.address, [], True)
    assert source.tell("EXISTS", *ledger.keys) == 3


@pytest.mark.server("Redis server v=8")
def test_redis_does_not_import_atomically_without_restore(group):
    source, _, target = group.members
    source.tell("HSET", tag_for_slot(5), "field", "kept")
    target.kill()
    target.command += ["--rename-command", "RESTORE", "OTHER"]
    target.start()
    assert "has renamed" in run(source.address, MoveSlots([5], target.id), **FAST).notes[0]
    assert target.tell("HGET", tag_for_slot(5), "field") == b"kept"


@pytest.mark.server("Redis server v=8")
def test_an_unforeseen_error_in_an_import_is_reported(group):
    source, _, target = group.members
    Ledger(group, [5]).write()
    refuse = once("IMPORT", lambda: target.tell("CONFIG", "SET", "min-replicas-to-write", 1))
    with pytest.raises(OperationError, match="refused imported commands"):
        drive(source.address, MoveSlots([5], target.id), refuse, **FAST)
    assert any("imported or replicated commands" in line for line in run(source.address, Check()).problems)
    stop = threading.Event()
    stop.set()
    assert "imported or replicated commands" in str(failure(source.address, Fix(), stop=stop))


@pytest.mark.server("Redis server v=8")
def test_a_new_run_cancels_an_earlier_import_whose_commands_are_refused(group):
    source, _, target = group.members
    source.pipeline([("SET", f"{{{tag_for_slot(5)}}}{number}", os.urandom(100_000)) for number in range(100)])
    source.tell("CONFIG", "SET", "rdb-key-save-delay", 200_000)
    target.tell("CONFIG", "SET", "min-replicas-to-write", 1)
    target.tell("CLUSTER", "MIGRATION", "IMPORT", 5, 5)
    assert failure(source.address, MoveSlots([5], target.id)).code == "migration_failed"
    assert (group.owner(5), source.tell("DBSIZE")) == (source, 100)


@pytest.mark.parametrize("server", ATOMIC)
def test_a_slot_with_unusually_large_keys_is_refused_if_it_does_not_fit(group, server):
    source, _, target = group.members
    source.pipeline([("SET", f"{{{tag_for_slot(6)}}}{number}", "") for number in range(5_000)])
    source.pipeline([("SET", f"{{{tag_for_slot(5)}}}{number}", os.urandom(100_000)) for number in range(150)])
    used = int(re.search(r"used_memory:(\d+)", target.tell("INFO", "memory"))[1])
    target.tell("CONFIG", "SET", "maxmemory", used + 4_000_000)
    assert "OOM" in str(failure(source.address, MoveSlots([5], target.id), **FAST))
    run(source.address, MoveSlots([6], target.id), **FAST)
    assert target.tell("DBSIZE") == 5_000


def test_fix_does_not_replace_a_dead_target_with_a_node_that_has_stray_keys(replicated):
    source, other, ledger = replicated.owner(7), replicated.replica(12_000), Ledger(replicated, [7])
    other.tell("CLUSTER", "FAILOVER", "TAKEOVER")
    run(source.address, AddNode((new := replicated.start_member()).address))
    ledger.write(4)
    half_move(source, other, 7, ledger.keys[:1], "COPY")
    half_move(source, new, 7, ledger.keys[2:])
    new.kill()
    eventually("all have flagged it", lambda: any("is down" in line for line in run(source.address, Check()).problems))
    error = failure(source.address, Fix(), timeout_ms=3_000)
    assert (error.code, error.node, error.open_slots) == ("primary_unreachable", new.address, [7])


@pytest.mark.parametrize("server", ATOMIC)
@pytest.mark.parametrize("code", ["stopped", "timed_out"])
def test_a_stop_or_a_timeout_cancels_an_atomic_migration(group, server, code):
    (source, _, target), stop = group.members, threading.Event()
    Ledger(group, [5]).write()
    target.tell("CLIENT", "PAUSE", 20_000, "WRITE")
    if code == "stopped":
        threading.Timer(1, stop.set).start()
    error = failure(
        source.address, MoveSlots([5], target.id), timeout_ms=15_000 if code == "stopped" else 2_000, stop=stop, **FAST
    )
    target.tell("CLIENT", "UNPAUSE")
    run(source.address, Fix())
    assert (error.code, group.owner(5)) == (code, source)


def test_force_does_not_give_up_keys_that_a_replica_has(group):
    source, new, replica, ledger = group.members[0], group.add_primary(), group.start_member(), Ledger(group, [7])
    run(source.address, AddNode(replica.address, new.id))
    replica.tell("CONFIG", "SET", "cluster-replica-no-failover", "yes")
    ledger.write()
    half_move(source, new, 7, ledger.keys)
    synchronize(new, replica)
    new.kill()
    eventually("it is down", lambda: "has not replaced it" in str(failure(source.address, Fix(), force=True, timeout_ms=500)))
    replica.tell("CLUSTER", "FAILOVER", "TAKEOVER")
    run(source.address, Fix(), force=True)
    assert ledger.missing() == []


@pytest.mark.server("Valkey")
@pytest.mark.parametrize("atomic", [False, True])
def test_keys_of_all_databases_move(tmp_path, atomic):
    with cluster(tmp_path, 5_000, databases=16) as group:
        source, target = group.owner(0), group.owner(12_000)
        for database in (0, 3, 15):
            source.tell_in(database, "SET", tag_for_slot(0), database)
        run(source.address, MoveSlots(range(300), target.id), atomic=atomic, **FAST)
        assert [target.tell_in(database, "GET", tag_for_slot(0)) for database in (0, 3, 15)] == [b"0", b"3", b"15"]
        small = group.add_primary()
        error = failure(source.address, MoveSlots([0], small.id), atomic=atomic, allow_less_redundancy=True)
        assert "raise its cluster-databases" in str(error)
        assert small.tell("DBSIZE") == 0


def test_operations_work_with_an_acl_user_tls_and_custom_bus_ports(tmp_path, capsys):
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key -out pem -subj /CN=test"
    subprocess.run([*request.split(), "-addext", "subjectAltName=DNS:data.test"], check=True, capture_output=True, cwd=tmp_path)
    files = f"--tls-cert-file {tmp_path}/pem --tls-ca-cert-file {tmp_path}/pem --tls-key-file {tmp_path}/key"
    with contextlib.ExitStack() as stack:
        members, ports = [], [free_port() for _ in range(3)]
        for port in ports:
            members.append(member := Member(tmp_path, free_port(), 5_000, redis_server(), 1, bus_port=free_port()))
            stack.callback(member.kill)
            member.kill()
            member.command += f"--tls-port {port} --tls-cluster yes --tls-replication yes --tls-auth-clients no {files}".split()
            member.start()
            member.tell("ACL", "SETUSER", "admin", "on", ">p@ss", *re.search("The user needs `(.*?)`", MANUAL)[1].split())
            member.tell("ACL", "SETUSER", "default", "-@all", "+get", "+set")
        url = "rediss-cluster://admin:p%40ss@" + ",".join(f"127.0.0.1:{port}" for port in ports)
        tls = {"tls": ssl.create_default_context(cafile=tmp_path / "pem"), "tls_name": "data.test"}
        assert "certificate verify failed" in str(failure(url, Check()))
        assert "WRONGPASS" in str(failure(url, Create(), password="wrong", **tls))
        run(url, Create(), **tls)
        for slot, atomic in enumerate((False, True)):
            members[0].tell("SET", tag_for_slot(slot), "kept")
            run(url, MoveSlots([slot], members[1].id), atomic=atomic, progress=True, **tls, **FAST)
            assert members[1].tell("GET", tag_for_slot(slot)) == b"kept"
    assert "[####################] 1/1 done" in capsys.readouterr().err


def test_the_drivers_in_javascript_and_c_rebalance(group, tmp_path):
    seed, examples, prefix = (
        group.members[0],
        ROOT / "examples/resharding",
        Path(os.environ.get("QUORATE_DIST", ROOT / "dist")).resolve() / "c",
    )
    flags = ["-std=c99", "-Wall", "-Wextra", "-pedantic", "-Werror", "-fsanitize=address,undefined", f"-I{prefix}/include"]
    link = [f"-L{prefix}/lib", "-lquorate", f"-Wl,-rpath,{prefix}/lib"]
    subprocess.run(["cc", *flags, examples / "rebalance.c", "-o", tmp_path / "rebalance", *link], check=True)
    (tmp_path / "node_modules").symlink_to(ROOT / "tests/node_modules")
    ledger = Ledger(group, range(50))
    ledger.write()
    for command in [
        ["node", shutil.copy(examples / "rebalance.mjs", tmp_path), *map(str, seed.address)],
        [tmp_path / "rebalance", *map(str, seed.address)],
    ]:
        run(seed.address, Reshard(5_561, seed.id))
        planned = run(seed.address, Rebalance(), dry_run=True).changes
        refused = subprocess.run(command, env={**os.environ, "REDISCLI_AUTH": "x"}, capture_output=True, text=True, check=False)
        assert (refused.returncode, f"{seed.address}: ERR AUTH" in refused.stderr) == (1, True), refused.stderr
        assert subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines() == planned
        assert (sorted(counts(group)), ledger.missing()) == ([5_461, 5_461, 5_462], [])
