"""A move takes no path on which a real server loses data, and compares both sides."""

import os
import shutil

import pytest
from clusters import Member, cluster
from operations import Ledger, drive, once
from quorate.cluster.operation import AddNode, MoveSlots, OperationError, RebalanceMemory, run
from sentinels import free_port
from test_cluster_move_safety import key, refusal
from test_cluster_operations import ATOMIC, FAST, failure


def is_valkey_9_1_0(member):
    return "valkey_version:9.1.0" in member.tell("INFO")


@pytest.mark.parametrize("options", [{}, FAST])
def test_the_pending_entries_of_trimmed_messages_move(group, options):
    source, _, target = group.members
    source.tell("XGROUP", "CREATE", key(0), "workers", "$", "MKSTREAM")
    source.pipeline([("XADD", key(0), "*", "job", index) for index in range(2_000)])
    source.tell("XREADGROUP", "GROUP", "workers", "one", "STREAMS", key(0), ">")
    source.tell("XTRIM", key(0), "MAXLEN", 1_000)
    # Only a scan can find the stream now, as after a restart.
    source.tell("CONFIG", "RESETSTAT")
    run(source.address, MoveSlots([0], target.id), **options)
    assert target.tell("XPENDING", key(0), "workers")[0] == 2_000


@pytest.mark.parametrize("server", ATOMIC)
def test_msetex_is_kept_or_refused(group, server):
    source, _, target = group.members
    source.tell("MSETEX", 1, key(0), "kept", "EX", 1_000)
    if is_valkey_9_1_0(source):
        assert "upgrade it to Valkey 9.1.5" in str(failure(source.address, MoveSlots([0], target.id)))
    write = once("GETKEYSINSLOT", lambda: source.tell("MSETEX", 1, key(0), "later", "EX", 1_000))
    report = drive(source.address, MoveSlots([0], target.id), write, **FAST)
    assert ("MSETEX" in report.notes[0], target.tell("GET", key(0))) == (True, b"later")


@pytest.mark.server("Valkey")
@pytest.mark.parametrize("options", [{}, FAST])
def test_writes_during_a_move_stay_in_their_database(tmp_path, options):
    with cluster(tmp_path, 5_000, replicas=0, databases=2) as group:
        source, _, target = group.members
        source.pipeline([("SET", key(0, f"old {index}"), "x" * 100) for index in range(30_000)])
        source.tell_in(1, "SET", key(0), "other")
        with (ledger := Ledger(group, [0])).writing():
            run(source.address, MoveSlots([0], target.id), **options)
        assert (ledger.missing(), target.tell_in(1, "DBSIZE")) == ([], 1)


@pytest.mark.server("Valkey")
def test_a_release_that_misreads_elements_gets_no_keys_of_another(group, tmp_path):
    target = group.members[2]
    old = Member(tmp_path, free_port(), 2_000, shutil.which("redis-server", path=os.defpath), 1)
    group.members.append(old)
    run(target.address, AddNode(old.address))
    old.tell("CLUSTER", "SETSLOT", 0, "IMPORTING", group.members[0].id)
    old.tell("CLUSTER", "SETSLOT", 0, "NODE", old.id)
    run(old.address, MoveSlots([0], old.id))
    old.tell("XADD", key(0), "1-1", "body", "x" * 16_378)
    assert is_valkey_9_1_0(target), "a corrected release needs no refusal"
    for goal in (MoveSlots([0], target.id), AddNode(group.start_member().address, old.id)):
        assert "upgrade it to Valkey 9.1.3" in str(refusal(group, goal, allow_less_redundancy=True))


@pytest.mark.parametrize("atomic", [False, *ATOMIC])
def test_the_report_says_what_was_compared(group, atomic):
    source, _, target = group.members
    Ledger(group, range(100)).write(3)
    path, comparison = run(source.address, MoveSlots(range(200), target.id), atomic=bool(atomic), **FAST).notes
    assert path.startswith("slots move atomically" if atomic else "slots move key by key")
    assert comparison.endswith("of 200 slots: their sources had 300, their receivers have 300, and no slot has fewer")


def test_keys_that_the_receiver_loses_fail_the_move(tmp_path):
    with cluster(tmp_path, 2_000) as group:
        source, target, successor = group.owner(0), group.owner(12_000), group.replica(12_000)
        Ledger(group, [0]).write(10)
        # The replica misses the moved keys, and then replaces the receiver.
        cut = once(
            "IMPORTING",
            lambda: (
                target.tell("ACL", "SETUSER", "default", "-psync", "-sync"),
                target.tell("CLIENT", "KILL", "TYPE", "replica"),
            ),
        )
        sent = []

        def before_send(data):
            cut(data)
            if b"COUNTKEYSINSLOT" in data and b"\nNODE\r" in b"".join(sent):
                target.kill()
            sent.append(data)

        with pytest.raises(OperationError, match="lacks 10 of the keys that left its source, in slot 0") as raised:
            drive(source.address, MoveSlots([0], target.id), before_send, atomic=False)
        assert (raised.value.code, raised.value.node) == ("keys_missing", successor.address)


def test_keys_that_clients_delete_or_that_expire_during_a_move_are_no_failure(group):
    source, _, target = group.members
    (ledger := Ledger(group, [0])).write(10)
    delete = once("IMPORTING", lambda: source.tell("DEL", *ledger.keys[:3]))
    assert "the 3 that are gone" in drive(source.address, MoveSlots([0], target.id), delete, atomic=False).notes[1]
    source.pipeline([("SET", key(slot, index), "", "PX", 1 + index * 7) for slot in range(1, 300) for index in range(100)])
    assert run(source.address, MoveSlots(range(300), target.id), **FAST).problems == []


def test_a_balance_of_memory_evens_out_the_keys_sizes_and_then_rests(group):
    seed, new = group.members[0], group.add_primary()
    seed.pipeline([("SET", key(slot), os.urandom(20_000)) for slot in range(0, 2_400, 2)])
    goal = RebalanceMemory({new.id: 3})
    planned, report = (run(seed.address, goal, dry_run=dry_run) for dry_run in (True, False))
    assert planned.moves == report.moves
    assert [round(member.tell("DBSIZE"), -1) for member in group.members] == [200, 200, 200, 600]
    assert run(seed.address, goal).changes == []
