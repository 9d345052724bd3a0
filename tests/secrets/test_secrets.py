"""Puts a known password through every client, machine and tool, and searches all that they print or leave behind.

Each exercise prints whatever a program could log: errors, events, spans, reports and the objects themselves.
"""

import base64
import contextlib
import hashlib
import os
import re
import subprocess
import sys
import time
import zlib
from pathlib import Path

import pytest
from members import reserve_port
from quorate import blocking

HERE = Path(__file__).parent
DIST = Path(os.environ.get("QUORATE_DIST", "target/dist")).absolute()
SECRET = "correct-horse-battery"
QUORATE = [sys.executable, "-m", "quorate"]


def forms(secret):
    """Returns the ways in which these bytes are commonly printed, without white space."""
    shifted = [base64.b64encode(b"." * shift + secret).decode()[4:-4] for shift in range(3)]
    return [secret.decode(), secret.hex(), ",".join(map(str, secret)), hashlib.sha256(secret).hexdigest(), *shifted]


def leaks(text):
    links = [
        zlib.decompress(base64.urlsafe_b64decode(link + "==="), -15).decode() for link in re.findall(r"#run=([\w-]+)", text)
    ]
    packed = re.sub(r"\s", "", "".join([text, *links]))
    return [packed[max(0, at - 200) : at + 50] for form in forms(SECRET.encode()) if (at := packed.find(form)) >= 0]


def test_the_search_finds_each_form():
    secret = SECRET.encode()
    link = base64.urlsafe_b64encode(zlib.compress(secret, wbits=-15)).decode()
    for text in repr(secret), str(list(secret)), secret.hex(" "), base64.b64encode(b"root:" + secret).decode(), f"#run={link}":
        assert leaks(text)
    assert not leaks("stand-in-password-1")


@pytest.fixture(scope="module")
def servers(tmp_path_factory):
    """The variables that tell an exercise of a real Redis, a real etcd, and a port where nothing listens."""
    folder = tmp_path_factory.mktemp("servers")
    with contextlib.ExitStack() as stack:
        redis, client, peer, closed = (reserve_port(stack) for _ in range(4))
        url, peer_url = f"http://127.0.0.1:{client}", f"http://127.0.0.1:{peer}"
        stack.close()
        for line in (
            f"redis-server --bind 127.0.0.1 --port {redis} --requirepass {SECRET}",
            f"etcd --listen-client-urls {url} --advertise-client-urls {url} --listen-peer-urls {peer_url}",
        ):
            process = stack.enter_context(
                subprocess.Popen(line.split(), cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            )
            stack.callback(process.kill)
        deadline = time.monotonic() + 60
        while subprocess.run(
            ["etcdctl", "--endpoints", url, "endpoint", "health"], capture_output=True, check=False
        ).returncode:
            assert time.monotonic() < deadline
        with blocking.Etcd(url) as etcd:
            etcd.call("/v3/auth/user/add", {"name": "root", "password": SECRET})
            etcd.call("/v3/auth/role/add", {"name": "root"})
            etcd.call("/v3/auth/user/grant", {"user": "root", "role": "root"})
            etcd.call("/v3/auth/enable", {})
        yield {"SECRET": SECRET, "REDIS": f"127.0.0.1:{redis}", "ETCD": f"127.0.0.1:{client}", "CLOSED": f"127.0.0.1:{closed}"}


@pytest.fixture
def check(servers, tmp_path):
    """Runs commands, and searches their output and files. Each of `marks` must be there, which shows what was exercised."""

    def check(commands, marks, code=0):
        environment = os.environ | servers | {"TMPDIR": str(tmp_path), "COMMAND_LINES": (HERE / "commands.txt").read_text()}
        text = ""
        for command in commands:
            run = subprocess.run(
                command, env=environment, cwd=tmp_path, capture_output=True, text=True, timeout=300, check=False
            )
            text += run.stdout + run.stderr
            assert (run.returncode == 0) == (code == 0), run.stderr[-1500:]
        text += "".join(path.read_text(errors="replace") for path in tmp_path.rglob("*") if path.is_file())
        assert leaks(text) == []
        assert [mark for mark in marks if mark not in text] == []

    return check


CLIENTS = ["WRONGPASS", "auth_failed", "login_failed", "db.operation.name", "invalid_url"]
RECORDINGS = ["#run=", "stand-in-password-1"]


def test_python(check):
    check([[sys.executable, HERE / "exercise.py"]], [*CLIENTS, *RECORDINGS, "Send(", "Persist("])


def test_javascript(check):
    check([["node", HERE / "exercise.mjs"]], [*CLIENTS, *RECORDINGS, "'send'", "'persist'"])


def test_rust(check):
    check([[os.environ["QUORATE_SECRETS_RUST"]]], ["WRONGPASS", "auth_failed", "LoginFailed", "invalid_url", "Send", "Persist"])


def test_c(check, tmp_path_factory):
    program = tmp_path_factory.mktemp("c") / "exercise"
    library = [f"-I{DIST}/c/include", f"-L{DIST}/c/lib", f"-Wl,-rpath,{DIST}/c/lib", "-lquorate"]
    subprocess.run(["cc", "-std=c99", "-Wall", "-Wextra", "-Werror", "-o", program, HERE / "exercise.c", *library], check=True)
    check([[program]], ["client:", "etcd:", "sentinel:", "auth-pass"])


def test_the_command(check, servers):
    logins = ["--password", SECRET, "--sentinel-password", SECRET, "--user", f"app on >{SECRET} +@all"]
    failing = [
        "--",
        "sh",
        "-c",
        f"redis-cli -u $QUORATE_URL config set masterauth {SECRET}; echo $QUORATE_URL; seq 10000; echo $QUORATE_URL; exit 1",
    ]
    commands = [
        ["storm", "sentinel", "--seeds", "1", *logins, *failing],
        ["drill", "sentinel", *logins, *failing],
        ["cluster", "check", f"redis://:{SECRET}@{servers['REDIS']}"],
        ["cluster", "check", f"redis://app:{SECRET}@{servers['REDIS']}"],
        ["cluster", "check", f"redis://:{SECRET}@{servers['CLOSED']}"],
        ["cluster", "check", f"redis://:{SECRET}@127.0.0.1:port"],
        ["serve", "redis", "--user", f"app on >{SECRET} no-such-rule"],
    ]
    proxy = [sys.executable, "-m", "quorate.revision.gateway", f"http://root:{SECRET}@{servers['ETCD']}"]
    variable = ["env", f"REDISCLI_AUTH={SECRET}", *QUORATE, "cluster", "check", servers["REDIS"]]
    check(
        [*([*QUORATE, *command] for command in commands), proxy, variable, [*variable, "--user", "app"]],
        [*RECORDINGS, "WRONGPASS"],
        code=1,
    )
