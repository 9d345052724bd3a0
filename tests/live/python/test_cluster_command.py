"""`quorate cluster` on real servers."""

import contextlib
import json
import os
import pty
import re
import shlex
import signal
import ssl
import subprocess
import sys
import termios
import threading
from pathlib import Path

import pytest
from clusters import Member
from operations import Ledger
from quorate import Error, blocking
from quorate.resp import ReplyError
from sentinels import eventually, free_port, redis_server
from test_cluster_move_safety import calls, key, leave_free
from test_cluster_operations import ATOMIC, MANUAL, counts, half_move

QUORATE = os.environ.get("QUORATE_COMMAND", str(Path(sys.executable).with_name("quorate")))


def quorate(*words, code=0, answer=""):
    command = [QUORATE, "cluster", *map(str, words)]
    done = subprocess.run(command, input=answer, capture_output=True, text=True, timeout=200, check=False)
    assert done.returncode == code, done.stdout + done.stderr
    return done


@pytest.fixture
def start(tmp_path):
    with contextlib.ExitStack() as stack:

        def start():
            member = Member(tmp_path, free_port(), 5_000, redis_server(), 1)
            stack.callback(member.kill)
            return member

        yield start


@contextlib.contextmanager
def checked_writer(url, **options):
    """Counts up 500 keys. Each must have every acknowledged increment, and no other, at each step and in the end."""
    values, errors, done = {}, [], threading.Event()

    def work():
        while not done.wait(0.001):
            name = f"counter {sum(values.values()) % 500}"
            try:
                values[name] = values.get(name, 0) + 1
                if (value := client.incr(name)) != values[name]:
                    errors.append((name, value, values[name]))
            except (Error, ReplyError) as error:
                errors.append(error)

    with blocking.connect(url, **options) as client:
        thread = threading.Thread(target=work)
        thread.start()
        try:
            eventually("each key is written", lambda: len(values) == 500)
            yield
        finally:
            done.set()
            thread.join()
        assert (errors, {name: int(client.get(name)) for name in values}) == ([], values)


def secure(members, folder):
    """Leaves TLS with client certificates, and an ACL user, as the only way to administer. Returns the nodes and options."""
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key -out pem -subj /CN=test"
    subprocess.run([*request.split(), "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True, cwd=folder)
    files = f"--tls-cert-file {folder}/pem --tls-ca-cert-file {folder}/pem --tls-key-file {folder}/key"
    nodes = []
    for member in members:
        port = free_port()
        member.kill()
        member.command += f"--tls-port {port} --tls-cluster yes --tls-replication yes {files}".split()
        member.start()
        member.tell("ACL", "SETUSER", "admin", "on", ">secret", *re.search("The user needs `(.*?)`", MANUAL)[1].split())
        member.tell("ACL", "SETUSER", "default", "-cluster|meet", "-cluster|setslot", "-migrate")
        nodes.append(f"127.0.0.1:{port}")
    return nodes, ["--user", "admin", "--tls", "--cacert", folder / "pem", "--cert", folder / "pem", "--key", folder / "key"]


@pytest.mark.parametrize("is_secure", [False, True])
def test_a_clusters_whole_life_under_a_checked_writer(start, tmp_path, monkeypatch, is_secure):
    members = [start() for _ in range(8)]
    nodes, options, client = [str(member.address) for member in members], [], {}
    if is_secure:
        nodes, options = secure(members, tmp_path)
        monkeypatch.setenv("REDISCLI_AUTH", "secret")
        client = {"tls": ssl.create_default_context(cafile=tmp_path / "pem")}
        client["tls"].load_cert_chain(tmp_path / "pem", tmp_path / "key")
    seed, primary, replica = nodes[0], nodes[6], nodes[7]

    def change(*words):
        return json.loads(quorate(*words, *options, "--yes", "--json").stdout)

    def shards():
        found = json.loads(quorate("check", seed, *options, "--json").stdout)["nodes"]
        slots = {node["address"]: sum(last - first + 1 for first, last in node["slots"]) for node in found}
        return len(found), sorted(count for count in slots.values() if count), slots.get(primary)

    assert len(change("create", *nodes[:6], "--cluster-replicas", 1)["changes"]) == 6
    with checked_writer(f"redis{'s' * is_secure}-cluster://{seed}", **client):
        change("add-node", primary, seed)
        change("add-node", replica, seed, "--replica-of", primary)
        assert change("move", seed, "--to", primary, "--slots", "0-99,200", "--no-atomic")["slots"] == 101
        assert change("move", seed, "--to", primary, "--total", 500)["slots"] == 399
        assert change("rebalance", seed)["keys"] > 0
        assert shards() == (8, [4_096] * 4, 4_096)
        assert change("rebalance", seed)["changes"] == change("fix", seed)["changes"] == []
        change("remove-node", seed, replica)
        change("remove-node", seed, primary, "--dissolve")
        assert shards() == (6, [5_461, 5_461, 5_462], None)
    if is_secure:
        for left_out, remedy in [(slice(3, 5), "--cacert"), (slice(5, 9), "--cert and --key")]:
            fewer = options.copy()
            del fewer[left_out]
            assert remedy in quorate("check", seed, *fewer, code=2).stderr
        assert "--any-name" in quorate("check", seed, *options, "--sni", "other.test", code=2).stderr
        quorate("check", seed, *options, "--sni", "other.test", "--any-name")
        monkeypatch.delenv("REDISCLI_AUTH")
        quorate("check", seed, *options[:3], *options[5:], "--insecure", "--askpass", answer="secret\n")


def test_nothing_changes_without_consent(group):
    seed, target = group.members[0], group.members[2]
    Ledger(group, [3]).write(7)
    move = ["move", seed.address, "--to", target.id, "--slots", "0-9", "--no-atomic"]
    plan = f"Plan:\n  move 10 slots (0-9) from {seed.address} to {target.address}\nSlots to move: 10. Keys in them: 7.\n"
    plan += "Note: slots move key by key, because atomic migration is turned off\n"
    assert quorate(*move, "--dry-run", "--yes").stdout == plan + "This was a dry run, so nothing was changed.\n"
    assert quorate(*move, answer="no\n", code=1).stdout == plan + "Nothing was changed.\n"
    assert "--yes" in quorate(*move, code=2).stderr
    assert json.loads(quorate(*move, "--json", answer="no\n", code=1).stdout)["error"]["code"] == "declined"
    assert group.owner(0) is seed
    assert quorate(*move, answer="yes\r\n").stdout.endswith("Slots moved: 10. Keys in them: 7.\n")
    assert (group.owner(0), quorate(*move).stdout) == (target, "Nothing to do.\n")


def test_each_command_that_a_check_prints_repairs_its_problem(group):
    (source, _, target), ledger = group.members, Ledger(group, [7])
    ledger.write(4)
    dead = group.add_primary()
    half_move(source, target, 7, ledger.keys[:2])
    dead.kill()
    eventually("it is down", lambda: "is down" in quorate("check", source.address, code=1).stdout)
    output = quorate("check", source.address, code=1).stdout
    assert re.search(
        rf"^{source.address} +primary +2 +\d+ [kM]B +\w+ [\d.]+ +{source.id} +5,461 \(0-5460\)$", output, re.MULTILINE
    )
    assert re.search(rf"^{dead.address} +primary +\? +\? +no answer", output, re.MULTILINE)
    assert f"Problem: {source.address}: is migrating slot 7\n  Remedy: run quorate cluster fix {source.address}\n" in output
    for command in re.findall("quorate cluster (.*)", output):
        quorate(*shlex.split(command), "--yes")
    assert (quorate("check", source.address).stdout.endswith("\nNo problems.\n"), ledger.missing()) == (True, [])


def test_a_remedy_names_the_node_to_start(group):
    seed, _, dead = group.members
    dead.kill()
    eventually("the cluster is down", lambda: b"cluster_state:fail" in seed.tell("CLUSTER", "INFO"))
    output = quorate("check", seed.address, code=1).stdout
    assert f"Problem: {seed.address}: reports cluster_state:fail\n  Remedy: start {dead.address}; if it" in output


def test_eviction_needs_its_option(group):
    source, _, target = group.members
    source.tell("SET", key(0), os.urandom(3_000_000))
    leave_free(target, "allkeys-lru", 2_000_000)
    move = ["move", source.address, "--to", target.id, "--slots", 0]
    assert ("--allow-eviction" in quorate(*move, "--yes", code=1).stderr, group.owner(0)) == (True, source)
    assert "will evict" in quorate(*move, "--dry-run", "--allow-eviction").stdout


def test_the_options_reach_the_operation(group):
    source, _, target = group.members
    source.tell("SETRANGE", key(0), 60_000_000, "x")
    move = ["move", source.address, "--to", target.id, "--slots", 0, "--no-atomic", "--dry-run"]
    assert "--allow-large-keys" in quorate(*move, code=1).stderr
    assert "can cause a failover" in quorate(*move, "--allow-large-keys").stdout
    target.stand_still()
    assert "no answer within 2000 ms" in quorate(*move, "--timeout", "2s", code=1).stderr
    target.kill()
    eventually("it is down", lambda: "is down" in quorate("check", source.address, code=1).stdout)
    plan = quorate("fix", source.address, "--force", "--dry-run", "--timeout", "10s").stdout
    assert ("assign the unowned" in plan, f"force gives up the keys on primary {target.id}" in plan) == (True, True)


@pytest.mark.parametrize("server", ATOMIC)
def test_no_atomic_moves_key_by_key(group, server):
    source, _, target = group.members
    Ledger(group, [0]).write(3)
    quorate("move", source.address, "--to", target.id, "--slots", 0, "--no-atomic", "--allow-server-faults", "--yes")
    assert calls(target, "restore-asking") == 3


def test_a_cluster_of_one_shard_is_created_only_by_force(start):
    member = start()
    assert "--force" in quorate("create", member.address, "--yes", code=2).stderr
    assert "cannot fail over" in quorate("create", member.address, "--yes", "--force").stdout
    assert member.tell("SET", "key", "kept") == b"OK"


def test_fix_plans_and_repairs_changed_addresses(group):
    for member in group.members:
        member.kill()
    for member in group.members:
        member.port = free_port()
        member.command += ["--port", str(member.port)]
        member.start()
    seeds = [f"127.0.0.1:{member.port}" for member in group.members]
    assert "run fix with all nodes as seeds" in quorate("check", seeds[0], code=1).stdout
    assert "Remedy: run quorate cluster fix" in quorate("check", *seeds, code=1).stdout
    assert "tell the other nodes the address" in quorate("fix", *seeds, "--yes").stdout
    quorate("check", seeds[0])


def test_ctrl_c_leaves_no_slot_open_and_a_second_run_continues(group):
    (seed, _, target), ledger = group.members, Ledger(group, range(0, 10_000, 10))
    ledger.write()
    move = ["move", seed.address, "--to", target.id, "--slots", "0-9999", "--no-atomic"]
    terminal, other_side = pty.openpty()
    command = [QUORATE, "cluster", *map(str, move)]
    with subprocess.Popen(command, stdin=other_side, stdout=subprocess.DEVNULL, stderr=other_side) as process:
        os.close(other_side)
        os.write(terminal, b"yes\n")
        shown = b""
        while not re.search(rb"[1-9]\d* of 10,000 slots, [1-9]\d* of 1,000 keys, about [\d.]+ \w+ left: moving", shown):
            shown += os.read(terminal, 4_096)
        process.send_signal(signal.SIGINT)
        with contextlib.suppress(OSError):
            while data := os.read(terminal, 4_096):
                shown += data
    os.close(terminal)
    assert (process.returncode, b"Run the same command again to continue." in shown) == (130, True)
    assert (any(member.view().open_slots for member in group.members), 5_461 < counts(group)[2] < 15_461) == (False, True)
    quorate(*move, "--yes")
    assert (counts(group)[2], ledger.missing()) == (15_461, [])


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("check user:secret@localhost", 'found "localhost"'),
        ("check redis://127.0.0.1:1/3", "only a login and the addresses"),
        ("check redis://admin:secret@127.0.0.1:1", "set REDISCLI_AUTH"),
        ("failover 127.0.0.1:1,127.0.0.1:2", "the address of one node"),
        ("rebalance 127.0.0.1:1 --by-memory --weight a=0", "cannot empty a primary"),
        ("check 127.0.0.1:1 --cacert file", "need --tls"),
        ("check 127.0.0.1:1 --user admin", "set REDISCLI_AUTH"),
        ("check 127.0.0.1:1", "127.0.0.1:1: unreachable"),
        ("create 127.0.0.1:1 --replicas 1", "a cluster needs primaries"),
        ("move 127.0.0.1:1 --to a --slots 5-16384", "from 0 to 16383"),
        ("move 127.0.0.1:1 --cluster-to a --cluster-slots 5", "pass --total"),
        ("rebalance 127.0.0.1:1 --weight a", "NODE=WEIGHT"),
        ("fix 127.0.0.1:1 --cluster-pipeline 0", "from 1 to 10000"),
    ],
)
def test_invalid_input_exits_with_2_and_shows_no_password(words, message):
    output = quorate(*words.split(), code=2).stderr
    assert (message in output, "secret" in output) == (True, False), output


def test_a_prompt_hides_the_password_and_restores_the_terminal(group):
    for member in group.members:
        member.tell("ACL", "SETUSER", "admin", "on", ">secret", "+@all", "~*")
    terminal, other_side = pty.openpty()
    command = [QUORATE, "cluster", "check", str(group.members[0].address), "--user", "admin"]
    for answer, code in [(None, 130), (b"secret\n", 0)]:
        with subprocess.Popen(command, stdin=other_side, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
            assert process.stderr.read(10) == b"Password: "
            assert not termios.tcgetattr(other_side)[3] & termios.ECHO
            os.write(terminal, answer) if answer else process.send_signal(signal.SIGINT)
            assert (process.wait(), termios.tcgetattr(other_side)[3] & termios.ECHO) == (code, termios.ECHO)
    os.close(terminal)
    os.close(other_side)


def test_a_risk_that_comes_up_after_the_plan_is_announced(group):
    source, _, target = group.members
    Ledger(group, [0]).write()
    move = ["move", str(source.address), "--to", target.id, "--slots", "0", "--allow-eviction"]
    pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
    with subprocess.Popen([QUORATE, "cluster", *move], text=True, **pipes) as process:
        assert process.stdout.readline() == "Plan:\n"
        source.tell("SET", key(0), os.urandom(3_000_000))
        leave_free(target, "allkeys-lru", 2_000_000)
        assert f"Warning: {target.address}: lacks the memory" in process.communicate("yes\n")[1]


def test_a_plan_that_grows_while_the_question_is_open_needs_another_answer(group):
    seed, replica = group.members[0], group.start_member()
    quorate("add-node", replica.address, seed.address, "--replica-of", group.members[2].id, "--yes")
    command = [QUORATE, "cluster", "remove-node", str(seed.address), replica.id]
    pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
    with subprocess.Popen(command, text=True, **pipes) as process:
        assert process.stderr.read(8) == "Proceed?"
        replica.tell("CLUSTER", "FAILOVER", "TAKEOVER")
        eventually("it is a primary", lambda: group.owner(16_000) is replica)
        eventually("it has a replica", lambda: "master_link_status:up" in group.members[2].tell("INFO"))
        output = process.communicate("yes\nno\n")[0]
    assert (process.returncode, "hand the shard of" in output, group.owner(16_000)) == (1, True, replica)


def test_a_check_does_not_call_a_node_dead_that_refuses_its_login(group):
    seed, _, other = group.members
    other.tell("CONFIG", "SET", "requirepass", "other")
    output = quorate("check", seed.address, code=1).stdout
    assert ("NOAUTH" in output, "this check omits its 5461 slots" in output) == (True, True)
    assert re.findall("no answer|no node serves|remove-node|--force", output) == []


def test_a_check_names_the_repair_of_a_member_that_was_reset(group):
    seed, member = group.members[0], group.add_primary()
    member.tell("CLUSTER", "RESET", "SOFT")
    output = quorate("check", seed.address, code=1).stdout
    assert ("run add-node" in output, "cluster fix" in output) == (True, False)


def test_a_check_offers_only_the_primarys_removal_while_a_whole_shard_is_down(group):
    seed, _, primary = group.members
    replica = group.start_member()
    quorate("add-node", replica.address, seed.address, "--replica-of", primary.id, "--yes")
    replica.kill()
    primary.kill()
    assert set(re.findall(r"remove-node \S+ (.*)", quorate("check", seed.address, code=1).stdout)) == {f"{primary.id} --force"}


def test_a_repeated_run_still_waits_for_a_replica_that_has_not_synchronized(start):
    primary, replica = start(), start()
    primary.tell("ACL", "SETUSER", "default", "-psync", "-sync")
    create = ["create", primary.address, replica.address, "--replicas", 1, "--yes", "--force"]
    with subprocess.Popen([QUORATE, "cluster", *map(str, create)], stdout=subprocess.DEVNULL) as process:
        eventually("it is a replica", lambda: replica.tell("ROLE")[0] == b"slave")
        process.kill()
    for words in (create, ["add-node", replica.address, primary.address, "--replica-of", primary.id, "--yes"]):
        assert "has not synchronized" in quorate(*words, "--timeout", "2s", code=1).stderr


def test_a_node_with_a_copied_id_is_refused(group):
    seed, copy = group.members[0], group.start_member()
    copy.kill()
    (copy.folder / "nodes.conf").write_text(
        f"{seed.id} :0@0 myself,master - 0 0 0 connected\nvars currentEpoch 0 lastVoteEpoch 0\n"
    )
    copy.start()
    for action in (["add-node"], ["create", "--force"]):
        assert f"has the same node ID as {seed.address}" in quorate(*action, copy.address, seed.address, "--yes", code=1).stderr


def test_weights_that_are_all_0_are_invalid_input(group):
    quorate("rebalance", group.members[0].address, "--weight", *[f"{member.id}=0" for member in group.members], code=2)
