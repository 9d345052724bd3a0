"""The `quorate` command that the wheel installs, or the one in `QUORATE_COMMAND`."""

import contextlib
import http.client
import json
import os
import pty
import re
import shlex
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import redis
from etcd3gw.client import Etcd3Client
from quorate import __version__
from quorate.sim import World

QUORATE = os.environ.get("QUORATE_COMMAND", str(Path(sys.executable).with_name("quorate")))
PATIENCE = 120
SCRIPT = "raft\nnodes 3\ntimeout 1\nuntil leader == 1\ncrash 1\nuntil leader != none\nexpect up 1 == {}\n"
# Exits with 1 unless the server answers a second later too. It has no timeout and no retry.
IMPATIENT = """
import os, socket, sys, urllib.request
host, port = os.environ["QUORATE_ADDRESSES"].split(":")
print("the output of seed", os.environ["QUORATE_SEED"], sys.argv[1:])
with socket.create_connection((host, int(port)), timeout=1) as server:
    for _ in range(3):
        server.sendall(b"INCR n\\r\\n")
        assert server.recv(99).startswith(b":")
        urllib.request.urlopen(os.environ["QUORATE_CONTROL"] + "/advance", b'{"time": "1s"}')
"""


@pytest.fixture(autouse=True)
def own_temporary_files(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setenv("no_proxy", "*")


def quorate(*arguments, **options):
    return subprocess.run([QUORATE, *arguments], capture_output=True, text=True, timeout=PATIENCE, check=False, **options)


@contextlib.contextmanager
def started(*arguments, **options):
    with subprocess.Popen([QUORATE, *arguments], stdout=subprocess.PIPE, text=True, **options) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def served(*arguments):
    with started("serve", "--json", *arguments) as process:
        yield json.loads(process.stdout.readline())


def request(method, url, body=None, **headers):
    """Returns the status, and the body as JSON or as text."""
    parts = urlsplit(url)
    with contextlib.closing(http.client.HTTPConnection(parts.hostname, parts.port, timeout=PATIENCE)) as connection:
        body = json.dumps(body) if isinstance(body, dict) else body
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        connection.request(method, url.split(parts.netloc)[1], body, headers)
        response = connection.getresponse()
        text = response.read().decode()
    return response.status, json.loads(text) if response.getheader("content-type") == "application/json" else text


def split(address):
    host, port = address.rsplit(":", 1)
    return host, int(port)


def is_open(address):
    with socket.socket() as client:
        return client.connect_ex(split(address)) == 0


def is_running(pid):
    with contextlib.suppress(OSError):
        return Path(f"/proc/{pid}/stat").read_text().rsplit(")")[-1].split()[0] != "Z"
    return False


def eventually(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def test_help_version_and_completions():
    commands = re.findall(r"(?m)^  (\w+) ", quorate("--help").stdout)
    assert commands == ["drill", "serve", "storm", "run", "check", "lab", "cluster", "completions", "help"]
    assert quorate("--version").stdout == f"quorate {__version__}\n"
    script = quorate("completions", "bash").stdout
    complete = "COMP_WORDS=(quorate serve --mas); COMP_CWORD=2; _quorate quorate --mas serve; echo $COMPREPLY"
    assert subprocess.check_output(["bash", "-c", f"{script}\n{complete}"], text=True) == "--master-name\n"


@pytest.mark.parametrize(
    ("arguments", "cause"),
    [
        ("", "Usage"),
        ("serve raft", "possible values: redis, sentinel, cluster, etcd"),
        ("serve etcd --set nodez=3", "nodez"),
        ("serve etcd --set latency=5", "needs the unit"),
        ("serve etcd --set seed=3", "own option"),
        ("serve etcd --password secret", "no password setting"),
        ("serve redis --master-name main", "only a master with sentinels"),
        ("serve etcd --ports 0,0,0,0", "4 ports were given for 3 machines"),
        ("serve etcd --announce-host a/b", "host name"),
        ("storm redis", "COMMAND"),
        ("storm redis --seeds 0 -- true", "--seeds"),
        ("storm redis --ports 6379 --jobs 2 -- true", "--jobs"),
        ("storm redis -- no-such-program", "cannot run no-such-program"),
        ("run no-such-file", "cannot read no-such-file"),
        ("lab --site .", "does not contain Quorum Lab"),
    ],
)
def test_invalid_arguments_exit_with_2_and_the_cause(arguments, cause):
    ran = quorate(*arguments.split())
    assert (ran.returncode, ran.stdout) == (2, "")
    assert cause in ran.stderr


def test_a_port_in_use_is_named():
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        for option in ("--ports", "--control-port"):
            assert f"cannot listen on 127.0.0.1:{port}" in quorate("serve", "redis", option, str(port)).stderr


def test_sentinels_name_the_new_master_when_a_failover_has_been_answered():
    with served("sentinel", "--master-name", "orders", "--password", "p@ss word", "--seed", "7") as world:
        control, sentinels = world["control"], redis.Sentinel(map(split, world["sentinels"]), password=world["password"])
        assert (world["seed"], redis.Redis.from_url(world["url"]).ping()) == (7, True)
        assert request("POST", f"{control}/act", {"action": "partition 1 | 2 3"}) == (200, {})
        sentinels.master_for("orders").set("lonely", 1)
        status, machines = request("POST", f"{control}/failover")
        assert (status, machines["from"], is_open(world["addresses"][0])) == (200, 1, False)
        assert sentinels.discover_master("orders") == split(world["addresses"][machines["to"] - 1])
        assert request("GET", f"{control}/ask?question=masters+m1") == (200, {"answer": str(machines["to"])})
        assert "lonely" in request("GET", f"{control}/findings")[1]["lost"][0]
        assert re.search(r"(?s)crash 1.*lost \(1\).*watch it: http", request("GET", f"{control}/report")[1])
        script = request("GET", f"{control}/script")[1]
        assert World.from_script(script).run().ok
        replay = json.loads(quorate("run", "-", "--json", input=script).stdout)
        assert ("lonely" in replay["findings"]["lost"][0], "the servers open" in "".join(replay["timeline"])) == (True, True)
        assert request("POST", f"{control}/after", {"time": "600s", "action": "restart 1"})[0] == 200
        assert not is_open(world["addresses"][0])
        assert request("POST", f"{control}/advance", {"time": "600s"})[0] == 200
        assert is_open(world["addresses"][0])


def test_a_cluster_and_etcd_serve_again_when_a_failover_has_been_answered():
    with served("cluster", "--announce-host", "localhost") as world:
        assert request("POST", f"{world['control']}/failover", {"machine": 2})[1] == {"from": 2, "to": 5}
        with redis.RedisCluster(*split(world["addresses"][0])) as cluster:
            assert all(cluster.set(key, 1) for key in "abc")
        assert b"localhost:" in redis.Redis(*split(world["addresses"][0])).execute_command("CLUSTER", "NODES")
        etcd = request("POST", world["control"].removesuffix("/1"), {"system": "etcd", "settings": {"nodes": 5}})[1]
        leader = request("POST", f"{etcd['control']}/failover")[1]["to"]
        assert len(etcd["addresses"]) == 5
        assert Etcd3Client(*split(etcd["addresses"][leader - 1])).put("k", "v")


def test_worlds_are_separate_and_can_be_deleted():
    with served("redis", "--password", "secret") as first:
        worlds = first["control"].removesuffix("/1")
        status, second = request("POST", worlds)
        assert (status, second["password"], request("GET", worlds)[1]) == (201, "secret", [first, second])
        redis.Redis.from_url(first["url"]).set("k", 1)
        assert redis.Redis.from_url(second["url"]).get("k") is None
        assert request("DELETE", second["control"])[0] == 200
        assert (is_open(second["addresses"][0]), request("GET", second["control"])[0]) == (False, 404)


def test_the_url_with_a_password_suits_redis_cli():
    # redis-cli sends the URL's user, even an empty one.
    with served("redis", "--password", "secret") as world:
        url = urlsplit(world["url"])
        with socket.create_connection((url.hostname, url.port), PATIENCE) as server:
            server.sendall(f'AUTH "{url.username}" {url.password}\r\n'.encode())
            assert server.recv(99) == b"+OK\r\n"


def test_the_reports_of_a_world_share_one_file():
    def saved(control):
        return Path(re.search(r"script: (.*)", request("GET", f"{control}/report")[1])[1])

    with served("redis") as world:
        control, other = world["control"], request("POST", world["control"].removesuffix("/1"))[1]["control"]
        first = saved(control)
        request("POST", f"{control}/act", {"action": "crash 1"})
        assert saved(control) == first != saved(other)
        saved(other).unlink()
        assert "crash 1" not in saved(other).read_text()
        saved(other).unlink()
    assert "crash 1" in first.read_text()
    first.unlink()


@pytest.mark.parametrize(("system", "kind"), [("etcd", "revision"), ("redis", "sentinel")])
def test_script_with_a_system_name_as_its_kind_gets_a_hint(system, kind):
    assert f"{system} is simulated by {kind}" in quorate("run", "-", input=f"{system}\nrun 1s\n").stderr


def test_a_restart_on_a_port_that_was_taken_is_reported():
    with served("redis") as world:
        act, address = f"{world['control']}/act", world["addresses"][0]
        request("POST", act, {"action": "crash 1"})
        with socket.create_server(split(address)):
            status, body = request("POST", act, {"action": "restart 1"})
        assert (status, f"cannot listen on {address}" in body["error"]) == (409, True)
        eventually(lambda: is_open(address))
        assert request("POST", act, {"action": "heal"})[0] == 200


def with_open_files(option, *arguments, **options):
    return subprocess.Popen(["sh", "-c", f'ulimit {option}; exec "$@"', "sh", QUORATE, *arguments], text=True, **options)


def test_soft_limit_on_open_files_applies_only_to_the_child_of_a_storm():
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with with_open_files("-Sn 64", "serve", "sentinel", "--json", "--exit-with-stdin", **pipes) as process:
        worlds = json.loads(process.stdout.readline())["control"].removesuffix("/1")
        assert [request("POST", worlds)[0] for _ in range(5)] == [201] * 5
    with with_open_files("-Sn 64", "storm", "redis", "--", "sh", "-c", "ulimit -Sn; exit 1", **pipes) as process:
        assert process.stdout.read().startswith("64\n")


def test_connections_past_the_hard_limit_on_open_files_are_served_once_others_close():
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with with_open_files("-n 64", "serve", "redis", "--json", "--exit-with-stdin", **pipes) as process:
        address = split(json.loads(process.stdout.readline())["addresses"][0])
        *others, last = [socket.create_connection(address, PATIENCE) for _ in range(70)]
        assert "cannot accept a connection" in process.stderr.readline()
        for other in others:
            other.close()
        with last:
            last.sendall(b"PING\r\n")
            assert last.recv(99) == b"+PONG\r\n"


def test_the_control_port_refuses_mistakes_large_requests_and_web_pages():
    with served("etcd") as world:
        control, crash = world["control"], {"action": "crash 1"}
        for method, path, body, headers, status, cause in [
            ("POST", "/act", crash, {"Origin": "http://example.org"}, 403, "other origins"),
            ("POST", "/act", crash, {"Origin": "null"}, 403, "other origins"),
            ("GET", "/report", None, {"Sec_Fetch_Site": "cross-site"}, 403, "other origins"),
            ("GET", "/script", None, {"Host": "rebound.example.org:80"}, 403, "rebound.example.org"),
            ("POST", "/act", {"action": "crash 1" + " " * 65_536}, {}, 413, "64 KiB"),
            ("GET", "/act", None, {}, 405, "POST"),
            ("POST", "/act", "crash 1", {}, 400, "JSON"),
            ("POST", "/act", {**crash, "time": "1s"}, {}, 400, "unknown field `time`"),
            ("POST", "/act", {"action": "crash 9"}, {}, 400, "9"),
            ("POST", "/advance", {"time": "soon"}, {}, 400, "such as 2s"),
            ("POST", "/advance", {"time": "3601s"}, {}, 400, "3600s"),
            ("POST", "/failover", {"machine": 9}, {}, 400, "neither a master nor the leader"),
            ("GET", "/ask", None, {}, 400, "question="),
            ("GET", "/explode", None, {}, 404, "failover"),
        ]:
            answer = request(method, control + path, body, **headers)
            assert answer[0] == status, (path, answer)
            assert cause in answer[1]["error"]
        assert all(map(is_open, world["addresses"]))


def test_ports_bind_loopback_only():
    with served("sentinel") as world:
        ports = [split(address)[1] for address in (*world["addresses"], *world["sentinels"], urlsplit(world["control"]).netloc)]
        assert [[is_open(f"{host}:{port}") for host in ("127.0.0.1", "127.0.0.2")] for port in ports] == [[True, False]] * 7
    with served("redis", "--host", "127.0.0.2") as world:
        assert redis.Redis.from_url(world["url"]).ping()
        assert world["url"].startswith("redis://127.0.0.2:")


@pytest.mark.parametrize("end", [signal.SIGINT, signal.SIGTERM, None])
def test_serve_ends_quietly(end):
    with started("serve", "redis", "--exit-with-stdin", stdin=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        assert process.stdout.readline().split()[0] == "url"
        process.send_signal(end) if end else process.stdin.close()
        assert (process.wait(PATIENCE), process.stderr.read()) == (0, "")


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_the_members_of_etcd_share_one_copy_of_a_value():
    def resident():
        return int(Path(f"/proc/{process.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")

    size, count = 50_000, 400
    with started("serve", "etcd", "--json") as process:
        etcd = Etcd3Client(*split(json.loads(process.stdout.readline())["addresses"][0]), api_path="/v3/")
        etcd.put("first", bytes(size))
        before = resident()
        for key in range(count):
            etcd.put(str(key), bytes(size))
        # The script has it in base64, and the log and the stores have it once each. With a copy in each store, it is 6.8.
        assert (resident() - before) / (size * count) < 5


def test_serve_outlives_its_terminal_under_nohup():
    command = ["nohup", QUORATE, "serve", "redis", "--json", "--exit-with-stdin"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        world = json.loads(process.stdout.readline())
        process.send_signal(signal.SIGHUP)
        assert request("POST", f"{world['control']}/advance", {"time": "60s"})[0] == 200
        assert request("GET", world["control"]) == (200, world)


def test_a_storm_shrinks_a_failure_and_prints_a_command_that_repeats_it():
    ran = quorate("storm", "redis", "--set", "latency=20us", "-j", "2", "--", sys.executable, "-c", IMPATIENT, "it's $HOME")
    assert ran.returncode == 1, ran.stderr
    seed, repeat = re.search(r"(?ms)^seed (\d+): the command failed.*^repeat it: (.*)\n", ran.stdout).groups()
    assert f"""the output of seed {seed} ["it's $HOME"]""" in ran.stdout
    assert len(re.findall(r"(?m)^  at \S+ (?:crash|pause|cut) ", ran.stdout)) == 1
    assert quorate("run", re.search("script: (.*)", ran.stdout)[1]).returncode == 0
    assert shlex.split(repeat)[:7] == ["quorate", "storm", "redis", "--seed", seed, "--set", "latency=20us"]
    path = f"{Path(QUORATE).parent}:{os.environ['PATH']}"
    again = subprocess.run(repeat, shell=True, env={**os.environ, "PATH": path}, capture_output=True, text=True, check=False)
    assert again.returncode == 1
    assert f"""the output of seed {seed} ["it's $HOME"]""" in again.stdout


def test_a_storm_that_passes_shows_its_progress_on_a_terminal():
    forgiving = f"import contextlib\nwith contextlib.suppress(OSError, AssertionError): exec({IMPATIENT!r})"
    screen, terminal = pty.openpty()
    with started("storm", "redis", "--seeds", "3", "--", sys.executable, "-c", forgiving, stderr=terminal) as process:
        assert process.stdout.read().startswith("storm: 3 runs passed. Faults that took effect: ")
        assert process.wait() == 0
    assert b"2 of 3 runs" in os.read(screen, 4096)
    os.close(screen)
    os.close(terminal)


def test_storm_fails_if_its_command_sends_nothing_or_fails_without_faults():
    ran = quorate("storm", "etcd", "--seeds", "2", "--", "true")
    assert (ran.returncode, "none of the scenario's commands succeeded" in ran.stderr) == (3, True)
    ran = quorate("storm", "etcd", "--", "sh", "-c", "seq 100000; exit 4")
    assert (ran.returncode, "fails without any fault" in ran.stdout, len(ran.stdout) < 20_000) == (1, True, True)
    assert Path(re.search(r"output is in (.*)\)", ran.stdout)[1]).read_text().startswith("1\n2\n")


@pytest.mark.parametrize(
    ("end", "code"),
    [(signal.SIGHUP, 129), (signal.SIGINT, 130), (signal.SIGQUIT, 131), (signal.SIGTERM, 143), ("timeout", 1), ("exit", 1)],
)
def test_a_storm_leaves_no_process_behind(end, code, tmp_path):
    stubborn = f"trap '' TERM INT; sleep 600 & echo $$ $! > pids.new; mv pids.new pids; {'exit 1' if end == 'exit' else 'wait'}"
    timeout = "2s" if end == "timeout" else "600s"
    # The tests themselves may run under nohup.
    options = {"cwd": tmp_path, "preexec_fn": lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL)}
    with started("storm", "redis", "--timeout", timeout, "--", "sh", "-c", stubborn, **options) as process:
        eventually((tmp_path / "pids").exists)
        if isinstance(end, signal.Signals):
            process.send_signal(end)
        assert process.wait(PATIENCE) == code
    eventually(lambda: not any(map(is_running, (tmp_path / "pids").read_text().split())))
    assert not list(tmp_path.glob("*.log"))


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux signals the end of a parent")
def test_killing_a_storm_ends_its_child_process(tmp_path):
    with started("storm", "redis", "--", "sh", "-c", "echo $$ > pid.new; mv pid.new pid; exec sleep 600", cwd=tmp_path):
        eventually((tmp_path / "pid").exists)
    eventually(lambda: not is_running((tmp_path / "pid").read_text().strip()))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_run_prints_the_events_of_a_script(encoding, tmp_path):
    (tmp_path / "script").write_text(SCRIPT.format("no"), encoding, newline="\r\n")
    ran = quorate("run", tmp_path / "script")
    assert ran.returncode == 0, ran.stderr
    assert re.search(r"(?s)machine 1 becomes leader.*crash 1.*machine [23] becomes leader.*0 not", ran.stdout)


ENCODINGS = [("gbk", "领导者"), ("cp1252", "Führung"), ("utf-16le", "Führung")]


@pytest.mark.parametrize(("encoding", "text"), ENCODINGS)
def test_run_reads_another_encoding_only_if_it_is_named(encoding, text, tmp_path):
    (tmp_path / "tour").write_text(f"sentinel\nsay de {text}\nrun 1s\ncommand 1 set x {text}\n", encoding)
    refused, line = quorate("run", tmp_path / "tour"), 1 if encoding == "utf-16le" else 2
    assert refused.returncode == 2
    assert re.search(rf"tour: line {line}: .*save the file as UTF-8.*--encoding", refused.stderr)
    (tmp_path / "clean").write_text((tmp_path / "tour").read_text(encoding), "utf-8")
    ran = quorate("run", tmp_path / "tour", "--encoding", encoding)
    assert (ran.returncode, ran.stdout) == (0, quorate("run", tmp_path / "clean").stdout)


@pytest.mark.parametrize(("encoding", "text"), ENCODINGS)
def test_check_reads_another_encoding_only_if_it_is_named(encoding, text, tmp_path):
    (tmp_path / "trace").write_text(f'{text}\n{{"raft":"crash","node":"{text}"}}\n', encoding)
    refused = quorate("check", tmp_path / "trace")
    assert refused.returncode == 2
    assert re.search(r"trace:2: .*save the file as UTF-8.*--encoding", refused.stderr)
    assert json.loads(quorate("check", tmp_path / "trace", "--encoding", encoding, "--json").stdout)["nodes"] == [text]


@pytest.mark.parametrize(("content", "named"), [(b"\xef\xbb\xbfraft\n# caf\xe9", "UTF-8"), (b"\xff\xfe\n\0#", "UTF-16LE")])
def test_a_file_that_contradicts_its_byte_order_mark_is_refused_for_that(content, named, tmp_path):
    (tmp_path / "script").write_bytes(content)
    ran = quorate("run", tmp_path / "script", "--encoding", "windows-1252")
    assert f"line 2: expected text in {named}, which the file's byte order mark names" in ran.stderr
    assert "--encoding" not in ran.stderr


def test_an_unknown_encoding_is_refused():
    ran = quorate("run", "-", "--encoding", "klingon", input="raft\n")
    assert (ran.returncode, "expected an encoding such as" in ran.stderr) == (2, True)


def test_run_names_the_line_that_fails():
    ran = quorate("run", "-", "--json", input=SCRIPT.format("yes"))
    assert (ran.returncode, [failure["line"] for failure in json.loads(ran.stdout)["failures"]]) == (1, [7])
    assert "X crash" in quorate("run", "-", "--diagram", input=SCRIPT.format("no")).stdout
    ran = quorate("run", "-", input="raft\nexplode 1\n")
    assert (ran.returncode, "line 2" in ran.stderr) == (2, True)


def test_script_with_a_broken_rule_runs_or_suggests_the_lab():
    ran = quorate("run", "-", input="raft\nbroken forget-vote\n")
    assert (ran.returncode, "quorate lab" in ran.stderr) in [(0, False), (2, True)]


def test_lab_rereads_a_changed_file_and_keeps_a_deleted_one_and_a_pipe(tmp_path):
    (tmp_path / "site").mkdir()
    for name in ("site/index.html", "site/quorum-lab.js", "edited", "deleted"):
        (tmp_path / name).write_text("old")
    os.mkfifo(tmp_path / "pipe")
    with started("lab", "--site", "site", "--port", "0", "edited", "deleted", "pipe", cwd=tmp_path) as process:
        (tmp_path / "pipe").write_text("piped")
        url = process.stdout.readline().strip()
        (tmp_path / "edited").write_text("newer")
        (tmp_path / "deleted").unlink()
        request("GET", url)
        assert [request("GET", f"{url}opened/{index}")[1] for index in range(3)] == ["newer", "old", "piped"]


def test_lab_serves_only_the_site_and_the_given_files(tmp_path):
    site = tmp_path / "site"
    site.mkdir()
    for path, text in {"site/index.html": "<body></body>", "site/quorum-lab.js": "", "</b>.log": "", "secret": "no"}.items():
        (tmp_path / path.replace("</", "<")).write_text(text or path)
    with started("lab", "--site", site, "--port", "0", tmp_path / "<b>.log") as process:
        url = process.stdout.readline().strip()
        assert "openFiles" in request("GET", url)[1]
        assert [request("GET", f"{url}opened")[1], request("GET", f"{url}opened/0")[1]] == [["<b>.log"], "</b>.log"]
        assert [request("GET", url + path)[0] for path in ("../secret", "%2e%2e/secret", "opened/1")] == [404] * 3
        for headers in ({"Origin": "http://example.org"}, {"Host": "example.org"}, {"Sec_Fetch_Site": "cross-site"}):
            assert request("GET", f"{url}opened/0", **headers)[0] == 403
