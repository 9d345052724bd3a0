"""Drills through the command, `drill` and the pytest marker; and the limits of a storm's runs."""

import contextlib
import json
import os
import pty
import select
import shlex
import socket
import subprocess
import sys
import threading
from xml.etree import ElementTree

import pytest
import redis
from quorate.testing import DrillError, NoFaultsError, Servers, drill, storm
from test_command import QUORATE, own_temporary_files, quorate  # noqa: F401

# It connects again after a timeout, but gives up after an error reply.
PROGRAM = """
import socket, time
def work(port):
    link, done = None, 0
    while done < 12:
        try:
            link = link or socket.create_connection(("127.0.0.1", port), timeout=0.3)
            link.sendall(b"INCR n\\r\\n")
            reply = link.recv(99)
        except OSError:
            reply = b""
        if not reply.startswith(b":"):
            link = link and link.close()
        if reply.startswith(b"-"):
            raise ValueError("\\x1b[31m<gave up> &")
        done += bool(reply)
        time.sleep(0.02)
    link.close()
"""
COMMAND = [sys.executable, "-c", PROGRAM + "import os; work(int(os.environ['QUORATE_URL'].split(':')[2]))"]
VERDICTS = [("restart", "failed"), ("half-open", "passed")]


def work(servers):
    exec(f"{PROGRAM}work({servers.port})", {})


def test_the_command_gives_json_junit_and_a_line_that_repeats_a_failure(tmp_path):
    done = quorate(
        "drill", "redis", "--incident", "half-open,restart", "--json", "--junit", tmp_path / "out.xml", "--", *COMMAND
    )
    rows = json.loads(done.stdout)["rows"]
    assert (done.returncode, [(row["incident"], row["verdict"]) for row in rows]) == (1, VERDICTS)
    assert rows[1]["recovery_ms"] >= 250
    failed, passed = ElementTree.parse(tmp_path / "out.xml").getroot()
    assert ("<gave up> &" in failed[0].text, len(passed)) == (True, 0)
    again = quorate(*shlex.split(rows[0]["repeat"])[1:]).stdout
    assert "restart: stopped working after LOADING from machine 1" in again
    assert "#run=" in again
    assert again.endswith("drill: 0 passed, 1 failed\n")


@pytest.mark.parametrize(("idle", "verdict"), [("30s", "the program ended normally"), ("1ms", "1 inconclusive")])
def test_a_drill_shows_the_output_of_a_program_that_hides_its_failure(idle, verdict):
    program = """
import os, socket, time, urllib.request
link = socket.create_connection(("127.0.0.1", int(os.environ["QUORATE_URL"].split(":")[2])), timeout=5)
try:
    for _ in range(40):
        link.sendall(b"INCR n\\r\\n")
        link.recv(99)
        time.sleep(0.02)
except OSError:
    print("giving", "up")
    urllib.request.urlopen(os.environ["QUORATE_CONTROL"] + "/advance", b'{"time": "%s"}')
"""
    done = quorate("drill", "redis", "--incident", "restart", "--", sys.executable, "-c", program % idle)
    assert verdict in done.stdout
    assert "| giving up" in (done.stderr if "inconclusive" in verdict else done.stdout)


@pytest.mark.parametrize(
    ("arguments", "code", "text"),
    [
        (["--", "true"], 3, "proved nothing"),
        (["--", "false"], 1, "without any fault"),
        (["--incident", "slot-move", "--", "true"], 2, "long-outage"),
        (["--set", "lag=1", "--", "true"], 2, "down-after"),
        (["--incident", "half-open", "--", *COMMAND], 0, "1 passed"),
    ],
)
def test_exit_codes_of_a_drill(arguments, code, text):
    done = quorate("drill", "redis", *arguments)
    assert (done.returncode, text in done.stdout + done.stderr) == (code, True)


def test_drill_raises_unless_an_incident_passed_and_none_failed():
    with pytest.raises(DrillError, match="LOADING") as raised:
        drill("redis", work, incidents=["restart", "half-open"])
    assert [(row.incident, row.verdict) for row in raised.value.rows] == VERDICTS
    assert isinstance(raised.value.__cause__, ValueError)
    assert drill("redis", work, incidents=["half-open"])[0].verdict == "passed"
    with pytest.raises(NoFaultsError):
        drill("redis", lambda servers: None)


@pytest.mark.parametrize(("selection", "summary"), [("test", "2 failed, 2 passed"), ("half-open", "1 passed, 3 deselected")])
def test_drill_marker_creates_one_selectable_test_per_incident(tmp_path, selection, summary):
    (tmp_path / "test_it.py").write_text(f"""{PROGRAM}
import pytest
@pytest.mark.drill("restart", "half-open")
def test_work(redis_server):
    work(redis_server.port)
def test_refused_plan(redis_server):
    redis_server.after("1s", "command 1 explode")
    redis_server.advance("2s")
""")
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-k", selection], cwd=tmp_path, capture_output=True, text=True, check=False
    )
    assert done.stdout.splitlines()[-1].startswith(f"{summary} in"), done.stdout


def test_drill_raises_for_an_unjudged_incident_unless_it_is_skipped():
    def brief(servers):
        for _ in range(30):
            with contextlib.suppress(OSError), socket.create_connection((servers.host, servers.port)) as link:
                link.sendall(b"INCR n\r\n")
                link.recv(9)
            servers.advance("300ms")

    incidents = ["idle-restart", "long-outage"]
    with pytest.raises(NoFaultsError, match="1 passed, 0 failed, 1 inconclusive"):
        drill("redis", brief, incidents=incidents)
    assert [row.verdict for row in drill("redis", brief, incidents=incidents, skip=["long-outage"])] == ["passed"]


def test_an_unjudged_incident_fails_a_test_and_one_that_does_not_apply_is_skipped(tmp_path):
    (tmp_path / "test_it.py").write_text("""
import contextlib, pytest, socket
@pytest.mark.drill("long-outage", "slot-move", "restart", skip=["restart"])
def test_work(redis_cluster):
    with socket.create_connection((redis_cluster.host, redis_cluster.port)) as link:
        for _ in range(12):
            with contextlib.suppress(OSError):
                link.sendall(b"PUBLISH news 1\\r\\n")
                link.recv(9)
            redis_cluster.advance("100ms")
""")
    done = subprocess.run([sys.executable, "-m", "pytest", "-q"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.stdout.splitlines()[-1].startswith("1 failed, 1 passed, 1 skipped in"), done.stdout
    assert "NoFaultsError: long-outage: ended during the incident" in done.stdout


@pytest.mark.parametrize(("fragile", "summary"), [("a", "1 failed, 1 passed"), ("b", "1 failed, 1 passed"), ("", "2 passed")])
def test_marker_hits_each_shard_with_an_activity(tmp_path, fragile, summary):
    (tmp_path / "test_it.py").write_text(f"""
import pytest, socket
@pytest.mark.drill("restart")
def test_work(redis_cluster):
    for _ in range(30):
        for port, key in (redis_cluster.ports[0], "b"), (redis_cluster.ports[2], "a"):
            try:
                with socket.create_connection((redis_cluster.host, port)) as link:
                    link.sendall(b"INCR %s\\r\\n" % key.encode())
                    reply = link.recv(99)
            except OSError:
                continue
            assert key != {fragile!r} or b"LOADING" not in reply
        redis_cluster.advance("500ms")
""")
    done = subprocess.run([sys.executable, "-m", "pytest", "-q"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.stdout.splitlines()[-1].startswith(f"{summary} in"), done.stdout


def test_an_incident_of_a_cluster_is_run_for_each_shard_with_an_activity_and_has_one_row():
    runs = []

    def scenario(servers):
        runs.append(servers)
        for _ in range(30):
            for port, key in (servers.ports[0], b"b"), (servers.ports[2], b"a"):
                with contextlib.suppress(OSError), socket.create_connection((servers.host, port)) as link:
                    link.sendall(b"INCR %s\r\n" % key)
                    link.recv(99)
            servers.advance("500ms")

    rows = drill("cluster", scenario, incidents=["restart"])
    assert (len(runs), [row.verdict for row in rows]) == (3, ["passed"])


def push(servers):
    with socket.create_connection((servers.host, servers.port), timeout=0.1) as link:
        link.sendall(b"RPUSH jobs 1\r\n")
        servers.advance("1ms")
        return link.recv(9)


def test_storm_reports_a_hang_with_its_faults_and_stack_trace():
    released = threading.Event()

    def scenario(servers):
        with contextlib.suppress(OSError):
            push(servers)
        if servers.ask("up 1") == "no":
            released.wait()

    trouble = storm("redis", scenario, seeds=8, timeout="3s")
    first = storm("redis", lambda servers: released.wait(), timeout="100ms")
    released.set()
    assert (trouble.faults[0][0][1], first.faults) == ("crash 1", [])
    for report in trouble.report, first.report:
        assert "did not end within" in report
        assert "released.wait()" in report


def test_a_storm_counts_lost_writes_and_fails_for_them_if_strict(capsys):
    def scenario(servers):
        for _ in range(4):
            with contextlib.suppress(OSError):
                push(servers)

    assert storm("redis", scenario, seeds=12) is None
    assert " lost, " in capsys.readouterr().err
    assert "writes: " in storm("redis", scenario, seeds=12, strict=True).cause


def test_refused_scheduled_action_fails_the_with_block():
    servers = Servers("redis")
    servers.after("1s", "command 1 explode")
    with pytest.raises(AssertionError, match="command 1 explode"), servers:
        servers.advance("2s")


def test_users_and_the_sentinels_password_are_options():
    with Servers("sentinel", users=["app on >secret ~app:* +@all"], sentinel_password="watch") as servers:
        with redis.Redis(*servers.sentinels[0]) as stranger, redis.Redis(*servers.sentinels[0], password="watch") as known:
            with pytest.raises(redis.AuthenticationError):
                stranger.ping()
            assert known.ping()
        with redis.Redis(servers.host, servers.port, username="app", password="secret") as client:
            assert client.set("app:1", 1)
            with pytest.raises(redis.exceptions.NoPermissionError):
                client.set("other", 1)


def test_serve_in_a_terminal_takes_actions_and_prints_failovers():
    ours, theirs = pty.openpty()
    with subprocess.Popen([QUORATE, "serve", "cluster"], stdin=theirs, stdout=theirs) as process:
        try:
            for typed, expected in (
                ("", b"replica of 3"),
                ("crash master", b"machine 1 is down"),
                ("advance 20s", b"machine 4 is master"),
            ):
                os.write(ours, f"{typed}\n".encode())
                shown = b""
                while expected not in shown:
                    assert select.select([ours], [], [], 60)[0], shown
                    shown += os.read(ours, 9999)
            os.write(ours, b"quit\n")
            assert process.wait(60) == 0
        finally:
            process.kill()
            os.close(ours)
            os.close(theirs)


def test_a_scenario_that_exits_with_an_error_is_reported():
    assert storm("redis", lambda _: sys.exit(3)).cause == "SystemExit: 3"
