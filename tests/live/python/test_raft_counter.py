"""Runs examples/raft-counter/counter.py and examples/raft-counter/counter.mjs as processes, and kills them under load."""

import contextlib
import itertools
import json
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import pytest
from quorate import raft
from raft_history import check_history_under_sigkill, linearizable
from sentinels import free_port

ROOT = Path(__file__).resolve().parents[3]
EXAMPLES = ROOT / "examples/raft-counter"

# They start a member that kills itself after its first COUNT writes.
CRASH_PY = """
import itertools, os, pathlib, runpy, sys
replace, writes = pathlib.Path.replace, itertools.count(1)
pathlib.Path.replace = lambda *paths: (replace(*paths), next(writes) == COUNT and os.kill(os.getpid(), 9))
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
"""
CRASH_JS = """data:text/javascript,import fs from "node:fs"; const rename = fs.renameSync; let writes = 0;
fs.renameSync = (...paths) => (rename(...paths), ++writes === COUNT && process.kill(process.pid, "SIGKILL"));"""


class Group:
    def __init__(self, folder, languages):
        self.folder, self.languages, self.processes = folder, languages, {}
        (folder / "node_modules").symlink_to(ROOT / "tests/node_modules")
        shutil.copy(EXAMPLES / "counter.mjs", folder)
        self.ports = [free_port() for _ in range(5)]

    def command(self, id, mode, group=7):
        python = self.languages[id - 1] == "p"
        program = [sys.executable, EXAMPLES / "counter.py"] if python else ["node", self.folder / "counter.mjs"]
        return [str(word) for word in (*program, self.folder / f"{id}.json", group, id, mode, *self.ports)]

    def read_disk(self, id):
        return json.loads((self.folder / f"{id}.json").read_text())

    def log_range(self, id):
        """Returns the indexes of the stored snapshot and of the last stored entry."""
        disk = self.read_disk(id)
        first = raft.Snapshot.decode(bytes.fromhex(disk["snapshot"])).index
        return first, first + len(disk["entries"])

    def start(self, *ids, mode="first"):
        for id in ids:
            self.processes[id] = subprocess.Popen(self.command(id, mode))

    def kill(self, *ids):
        processes = [self.processes.pop(id) for id in ids]
        for process in processes:
            process.kill()
        assert [process.wait() for process in processes] == [-9] * len(ids), "a member exited by itself"

    def ask(self, id, line):
        try:
            connection = socket.create_connection(("127.0.0.1", self.ports[id - 1]), timeout=10)
        except OSError:
            return "retry 0"
        with connection, contextlib.suppress(OSError), connection.makefile() as file:
            connection.sendall(f"{line}\n".encode())
            if (reply := file.readline()).endswith("\n"):
                return reply.strip()
        return "unknown"

    def until_ok(self, line, *ids):
        deadline = time.monotonic() + 30
        for id in itertools.cycle(ids or self.processes):
            if (reply := self.ask(id, line)).startswith("ok "):
                return int(reply[3:])
            assert time.monotonic() < deadline, f"{line}: {reply}"
            time.sleep(0.005)
        raise AssertionError("no member is running")


@pytest.fixture(params=["ppppp", "nnnnn", "pnpnp"], ids=["python", "node", "mixed"])
def group(request, tmp_path):
    group = Group(tmp_path, request.param)
    try:
        group.start(1, 2, 3)
        yield group
    finally:
        group.kill(*group.processes)


def test_checker():
    first = ("incr", 0, 1, 1)
    assert linearizable([first, ("incr", 2, 3, None), ("get", 4, 5, 1), ("get", 6, 7, 2)])
    assert not linearizable([first, ("get", 2, 3, 0)])  # A stale read.
    assert not linearizable([first, ("get", 2, 3, 2)])  # A double count.
    assert not linearizable([first, ("incr", 0, 1, 1)])  # A lost update.
    assert not linearizable([("get", 0, 1, 1), ("incr", 2, 3, None)])  # A read of the future.


def test_history_under_sigkill_is_linearizable(group):
    check_history_under_sigkill(group, group.languages)


def test_writes_that_arrive_together_share_a_sync(group):
    group.until_ok("incr")
    group.kill(1, 2, 3)
    survivor = max((1, 2, 3), key=lambda id: (group.folder / f"{id}.json").exists() and group.log_range(id)[1])
    subprocess.run(group.command(survivor, "recover"), timeout=30, check=True)
    program, *arguments = group.command(survivor, "join")
    flag, crash = ("--import", CRASH_JS) if program == "node" else ("-c", CRASH_PY)
    group.processes[survivor] = member = subprocess.Popen([program, flag, crash.replace("COUNT", "12"), *arguments])
    group.until_ok("get")
    with contextlib.ExitStack() as stack:
        sockets = [
            stack.enter_context(socket.create_connection(("127.0.0.1", group.ports[survivor - 1]), 30)) for _ in range(30)
        ]
        group.until_ok("get")
        member.send_signal(signal.SIGSTOP)
        for connection in sockets:
            connection.sendall(b"incr\n")
        member.send_signal(signal.SIGCONT)
        assert [connection.recv(2) for connection in sockets] == [b"ok"] * 30


def test_members_catch_up_join_recover_and_refuse_the_disk_of_another_group(group):
    group.until_ok("get", 3)
    group.kill(3)
    for _ in range(45):  # The leader compacts its log twice.
        value = group.until_ok("incr")
    # Neither of the others has the entries that 3 lacks, so it needs a snapshot message.
    assert group.log_range(3)[1] < min(group.log_range(1)[0], group.log_range(2)[0])
    group.start(3)
    assert group.until_ok("get", 3) >= value
    with socket.create_connection(("127.0.0.1", group.ports[2]), timeout=10) as connection, connection.makefile() as file:
        connection.sendall(b"raft zz\n\xff\xfe\nadd " + b"9" * 5000 + b"\n")
        assert [file.readline().split()[0] for _ in range(2)] == ["error", "error"]
    group.start(4, mode="join")
    group.until_ok("add 4")
    value = group.until_ok("get", 4)
    assert group.until_ok("get", 2) >= value >= 45
    group.kill(1, 2, 3, 4)

    foreign = subprocess.run(group.command(2, "join", group=8), capture_output=True, text=True, timeout=30, check=False)
    assert "StoredError" in foreign.stderr

    subprocess.run(group.command(2, "recover"), timeout=30, check=True)
    for _ in range(2):
        group.start(2, mode="join")
        assert group.until_ok("get") >= value
        assert group.until_ok("incr") > value
        value += 1
        group.kill(2)

    # Adding an absent voter loses the quorum again, with that change in the log after the snapshot.
    group.start(2, mode="join")
    group.until_ok("add 5")
    group.kill(2)
    subprocess.run(group.command(2, "recover"), timeout=30, check=True)
    group.start(2, mode="join")
    value = group.until_ok("incr")
    group.start(5, mode="join")
    group.until_ok("add 5", 2)
    assert group.until_ok("get", 5) >= value


def test_recovery_survives_a_kill_after_any_write_and_declines_an_uncommitted_change(group):
    for _ in range(3):
        value = group.until_ok("incr")
    assert group.until_ok("get", 2) >= value
    group.kill(1, 2, 3)

    # The leader had sent two more entries to 2 alone.
    disk, (_, last) = group.read_disk(2), group.log_range(2)
    term = raft.HardState.decode(bytes.fromhex(disk["hard"])).term
    tail = [(raft.EntryKind.CONF_CHANGE_V2, raft.ConfChange().add_node(4).encode()), (raft.EntryKind.NORMAL, b"incr")]
    for index, (kind, data) in enumerate(tail, last + 1):
        disk["entries"].append(raft.Entry(index=index, term=term, kind=kind, data=data).encode().hex())
    value = sum(raft.Entry.decode(bytes.fromhex(entry)).data == b"incr" for entry in disk["entries"])

    program, *arguments = group.command(2, "recover")
    flag, crash = ("--import", CRASH_JS) if program == "node" else ("-c", CRASH_PY)
    for count in itertools.count(1):
        (group.folder / "2.json").write_text(json.dumps(disk))
        done = subprocess.run([program, flag, crash.replace("COUNT", str(count)), *arguments], timeout=30, check=False)
        if done.returncode != 0:
            assert done.returncode == -9
            subprocess.run([program, *arguments], timeout=30, check=True)
        assert list(raft.Snapshot.decode(bytes.fromhex(group.read_disk(2)["snapshot"])).conf_state.voters) == [2]
        group.start(2, mode="join")
        assert group.until_ok("incr") == value + 1
        group.kill(2)
        if done.returncode == 0:
            break
    assert count > 3
