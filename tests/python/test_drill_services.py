"""`quorate drill` on programs that never end, and the advice that it gives for a stumble."""

import json
import shlex
import signal
import socket
import subprocess
import sys
import time
from xml.etree import ElementTree

import pytest
from test_command import PATIENCE, QUORATE, own_temporary_files, quorate  # noqa: F401

PRELUDE = """
import os, signal, socket, sys, time, urllib.request
def call(command):
    try:
        with socket.create_connection((os.environ["QUORATE_HOST"], int(os.environ["QUORATE_PORT"])), timeout=5) as link:
            link.sendall(command.encode() + b"\\r\\n")
            return link.recv(99).startswith(b":")
    except OSError:
        return False
def wait():
    urllib.request.urlopen(os.environ["QUORATE_CONTROL"] + "/advance", b'{"time": "500ms"}').close()
    time.sleep(0.01)
"""
# Its second activity stops for good at an error, if it has an argument. It cleans up slowly.
SERVICE = """
signal.signal(signal.SIGTERM, lambda *_: (time.sleep(3), open("cleaned", "a").write("x"), sys.exit(9)))
has_orders = True
while True:
    call("INCR requests")
    has_orders = has_orders and (call("RPUSH orders 1") or not sys.argv[1:])
    wait()
"""
WEB_SERVER = """
assert os.environ["CACHE"] == os.environ["QUORATE_URL"] + "/0"
listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
while True:
    with listener.accept()[0] as client:
        client.sendall(b"1" if call("INCR hits") else b"0")
"""
VISITOR = "import socket, sys; sys.exit(socket.create_connection(('127.0.0.1', int(sys.argv[1]))).recv(1) != b'1')"


def python(program, *arguments):
    return ["--", sys.executable, "-c", PRELUDE + program, *arguments]


def test_a_service_is_stopped_with_time_to_clean_up_and_its_exit_code_does_not_count(tmp_path):
    done = quorate("drill", "redis", "--incident", "proxy-outage", "--observe", "20s", *python(SERVICE), cwd=tmp_path)
    assert (done.returncode, (tmp_path / "cleaned").read_text()) == (0, "xx"), done.stdout
    assert "activities: INCR requests, RPUSH orders\nincident          verdict       recovery\n" in done.stdout


def test_a_service_with_one_dead_activity_fails_and_skipped_incidents_do_not_run(tmp_path):
    options = ["--incident", "restart,demotion", "--skip", "demotion", "--observe", "20s", "--json"]
    done = quorate("drill", "redis", *options, *python(SERVICE, "gives up"), cwd=tmp_path)
    [row] = json.loads(done.stdout)["rows"]
    assert (done.returncode, row["incident"], row["verdict"]) == (1, "restart", "failed")
    assert row["explanation"].startswith("RPUSH orders ")


def test_a_program_that_works_for_minutes_reaches_its_final_check():
    program = """
failures = 0
for _ in range(400):
    failures += not call("INCR n")
    wait()
sys.exit(f"{failures} calls failed" if failures else 0)
"""
    done = quorate("drill", "redis", "--incident", "restart", *python(program))
    assert (done.returncode, "calls failed" in done.stdout) == (1, True), done.stdout
    assert "--observe 20s" in done.stderr


def test_work_reaches_each_run_on_its_own_port_and_is_an_activity():
    work = shlex.join([sys.executable, "-c", VISITOR, "{{QUORATE_FREE_PORT}}"])
    options = ["--incident", "idle-restart,restart", "--observe", "4s", "--env", "CACHE={{QUORATE_URL}}/0", "--json"]
    done = quorate("drill", "redis", *options, "--work", work, *python(WEB_SERVER, "{{QUORATE_FREE_PORT}}"))
    result = json.loads(done.stdout)
    assert (result["verdict"], result["activities"]) == ("passed", ["INCR hits", "the work command"]), done.stderr


def test_work_that_exits_with_an_error_is_no_success():
    work = shlex.join([sys.executable, "-c", "raise SystemExit('no job was done')"])
    done = quorate("drill", "redis", "--timeout", "4s", "--work", work, *python("while True: call('INCR n'), wait()"))
    assert (done.returncode, "no job was done" in done.stderr) == (1, True), done.stderr


def test_an_unjudged_incident_gives_3_a_remedy_and_an_error_in_junit(tmp_path):
    program = python("for _ in range(20): call('INCR n'), wait()")
    done = quorate("drill", "redis", "--incident", "idle-restart,long-outage", "--junit", tmp_path / "out.xml", *program)
    assert (done.returncode, "1 passed, 0 failed, 1 inconclusive\nFor a verdict, keep" in done.stdout) == (3, True), done.stdout
    suite = ElementTree.parse(tmp_path / "out.xml").getroot()
    assert (suite.get("errors"), [result.tag for case in suite for result in case]) == ("1", ["error"])


def test_junit_keeps_a_stack_trace_and_replaces_what_xml_cannot_hold(tmp_path):
    program = r"""import os; os.write(1, b"<&\tat Foo\xef\xbf\xbf\x1b]0;title\nnext line\n"); exit(1)"""
    quorate("drill", "redis", "--junit", tmp_path / "out.xml", "--", sys.executable, "-c", program)
    assert "<&\tat Foo\ufffd\ufffd]0;title\nnext line" in ElementTree.parse(tmp_path / "out.xml").find(".//failure").text


def test_an_interrupt_prints_the_finished_rows(tmp_path):
    program = """
open("runs", "a").write("x")
for _ in range(20): call("INCR n"), wait()
time.sleep(1000 * (open("runs").read() == "xxx"))
"""
    outputs = ["--json", "--junit", "out.xml"]
    arguments = [QUORATE, "drill", "redis", "-j", "1", "--incident", "idle-restart,proxy-outage", *outputs, *python(program)]
    with subprocess.Popen(arguments, stdout=subprocess.PIPE, cwd=tmp_path) as process:
        while process.poll() is None and not ((tmp_path / "runs").exists() and (tmp_path / "runs").read_text() == "xxx"):
            time.sleep(0.05)
        process.send_signal(signal.SIGTERM)
        result = json.loads(process.communicate(timeout=PATIENCE)[0])
    assert (process.returncode, result["verdict"]) == (128 + signal.SIGTERM, "inconclusive")
    assert [(row["incident"], row["verdict"]) for row in result["rows"]] == [("idle-restart", "passed")]
    cases = ElementTree.parse(tmp_path / "out.xml").getroot()
    assert [(case.get("name"), len(case)) for case in cases] == [("idle-restart", 0), ("interrupted", 1)]


def test_a_port_collision_ends_with_its_remedy(tmp_path):
    # The test holds the port from the second run on.
    with socket.create_server(("127.0.0.1", 0)) as taken:
        program = f"""
if os.path.exists("ran"): socket.create_server({taken.getsockname()})
open("ran", "w")
for _ in range(20): call("INCR n"), wait()
"""
        done = quorate("drill", "redis", "--incident", "restart", *python(program), cwd=tmp_path)
    assert (done.returncode, "QUORATE_FREE_PORT" in done.stderr.splitlines()[-1]) == (3, True), done.stderr


@pytest.mark.parametrize(
    ("arguments", "code", "last_line"),
    [
        (python("sys.exit('connection refused')"), 1, "--ports 6379"),
        (["--password", "secret", *python("assert call('INCR n')")], 1, "NOAUTH"),
        (["--password", "secret", *python("assert call('AUTH wrong')")], 1, "WRONGPASS"),
        (["--timeout", "2s", *python("call('INCR starts'); time.sleep(1000)")], 1, "needs --work"),
        (["--incident", "restart", *python("for _ in range(20): assert call('INCR n'); wait()")], 1, "A test suite"),
        (["--", "echo", "{{QUORATE_URI}}"], 2, "QUORATE_URL"),
        (["--work", "true && true", "--", "true"], 2, "--help"),
        (["--incident", "restart", "--skip", "restart", "--", "true"], 2, "skipped"),
        (["--skip", "fire", "--", "true"], 2, "idle-restart"),
    ],
)
def test_a_stumble_ends_with_the_line_that_helps(arguments, code, last_line):
    done = quorate("drill", "redis", *arguments)
    assert (done.returncode, last_line in done.stderr.splitlines()[-1]) == (code, True), done.stderr


def test_a_process_in_the_background_gets_time_to_clean_up(tmp_path):
    program = """
if os.fork() == 0:
    signal.signal(signal.SIGTERM, lambda *_: (time.sleep(0.1), open("cleaned", "w"), os._exit(0)))
    open("started", "w")
    time.sleep(1000)
while not os.path.exists("started"): time.sleep(0.01)
"""
    quorate("drill", "redis", *python(program), cwd=tmp_path)
    assert (tmp_path / "cleaned").exists()
