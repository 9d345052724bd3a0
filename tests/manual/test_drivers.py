"""The drivers that users copy, against a real server: those of docs/clients/write-a-client.md and of examples/."""

import contextlib
import json
import os
import re
import select
import shutil
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from sentinels import free_port

ROOT = Path(__file__).resolve().parents[2]
DIST = Path(os.environ.get("QUORATE_DIST", ROOT / "dist"))
PAGE = (ROOT / "docs/clients/write-a-client.md").read_text("utf-8")
PASSWORD = "not-in-the-clear"
WITH_TLS = ["page.py", "page.mjs", "poll-tls", "command.py", "command.mjs"]
WITHOUT_TLS = ["page.c", "poll", "uv"]

# The page's first call, and the same call for any command.
CALLS = {
    "page.py": ("python", 'assert call("INCR", "visits") > 0', lambda words: f"print(call({words}))\n"),
    "page.mjs": ("js", 'console.log(await call("PING"));', lambda words: f"console.log(await call({words}));"),
    "page.c": ("c", 'call((const char *[]){"PING", NULL});', lambda words: f"call((const char *[]){{{words}, NULL}});"),
}

# Preloaded, it resolves every name to the addresses in ADDRESSES, in order.
RESOLVER = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

int getaddrinfo(const char *name, const char *port, const struct addrinfo *hints, struct addrinfo **found) {
    __typeof__(getaddrinfo) *resolve = dlsym(RTLD_NEXT, "getaddrinfo");
    char *rest = strdupa(getenv("ADDRESSES"));
    for (char *address; (address = strsep(&rest, " ")) != NULL;) {
        if (resolve(address, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, found) != 0) abort();
        found = &(*found)->ai_next;
    }
    return 0;
}
"""


def require(is_there, what):
    if not is_there:
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)(f"{what} is not installed")


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    """One server with a plain port and a TLS port. Its certificate names only 127.0.0.1."""
    for program in ("redis-server", "openssl"):
        require(shutil.which(program), program)
    folder = tmp_path_factory.mktemp("server")
    request = (
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    )
    subprocess.run(request.split(), cwd=folder, check=True, capture_output=True)
    port, tls_port = free_port(), free_port()
    options = f"--port {port} --tls-port {tls_port} --bind 127.0.0.1 --requirepass {PASSWORD} --tls-auth-clients no"
    command = ["redis-server", *options.split(), "--tls-cert-file", "cert", "--tls-key-file", "key", "--save", ""]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE) as process:
        try:
            assert any(b"Ready to accept" in line for line in process.stdout)
            yield SimpleNamespace(port=port, tls_port=tls_port, certificate=str(folder / "cert"))
        finally:
            process.kill()


@contextlib.contextmanager
def relay(port, reset_at=None):
    """Forwards to a port and records what clients send. Resets the first connection that sends `reset_at`."""
    state = SimpleNamespace(sent=b"", resets=0, is_open=True)
    peers = {}

    def forward(source):
        data = b""
        with contextlib.suppress(OSError):
            data = source.recv(65536)
        if source in clients:
            state.sent += data
            if reset_at and reset_at in data and not state.resets:
                source.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                state.resets, data = 1, b""
        if data:
            with contextlib.suppress(OSError):
                peers[source].sendall(data)
        else:
            peers.pop(peers[source]).close()
            peers.pop(source).close()

    def serve():
        while state.is_open:
            for source in select.select([listener, *peers], [], [], 0.05)[0]:
                if source is listener:
                    near, far = listener.accept()[0], socket.create_connection(("127.0.0.1", port))
                    peers.update({near: far, far: near})
                    clients.add(near)
                elif source in peers:
                    forward(source)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        state.port, clients, thread = listener.getsockname()[1], set(), threading.Thread(target=serve)
        thread.start()
        try:
            yield state
        finally:
            state.is_open = False
            thread.join()
            for peer in peers:
                peer.close()


@pytest.fixture(scope="module")
def run(tmp_path_factory):
    """Runs commands with a driver. The page's drivers run all in one process; the examples take one command each."""
    folder = tmp_path_factory.mktemp("drivers")
    for name in ("poll.c", "uv.c", "tls.h", "command.py", "command.mjs"):
        shutil.copy(ROOT / "examples/client" / name, folder)
    (folder / "node_modules").symlink_to(ROOT / "tests/node_modules")
    flags, *builds = re.findall(r"(?m)^\$ ((?:QUORATE=|cc ).*)", PAGE)

    def build(line):
        env = {**os.environ, "PKG_CONFIG_PATH": f"{DIST}/c/lib/pkgconfig"}
        subprocess.run(["sh", "-c", f"{flags}; {line}"], cwd=folder, env=env, check=True)

    def run(driver, url, *commands, trust=None, resolver=None, slow_reader=False):
        if driver in CALLS:
            language, first, call = CALLS[driver]
            code = re.search(rf"(?s)```{language}\n(.*?)```", PAGE)[1]
            assert first in code
            calls = "".join(call(json.dumps(command)[1:-1]) for command in commands)
            (folder / driver).write_text(code.replace("redis://localhost:6379", url).replace(first, calls), "utf-8")
        if driver == "page.c":
            build("cc page.c -o page $QUORATE")
        elif not (folder / driver).exists():
            if library := {"poll-tls": "openssl", "uv": "libuv"}.get(driver):
                require(subprocess.run(["pkg-config", "--exists", library], check=False).returncode == 0, library)
            build(next(line for line in builds if f" -o {driver} " in line))
        program = {".py": [sys.executable, driver], ".mjs": ["node", driver], ".c": ["./page"], "": [f"./{driver}"]}
        env = {**os.environ, **dict.fromkeys(("SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS") if trust else (), trust)}
        env.update(resolver or {})
        stdout = ""
        for arguments in [[]] if driver in CALLS else [[url, *command] for command in commands]:
            line = program[Path(driver).suffix] + arguments
            if slow_reader:
                line = ["bash", "-c", 'set -o pipefail; "$@" | (sleep 1; cat)', "-", *line]
            done = subprocess.run(line, cwd=folder, env=env, capture_output=True, text=True, timeout=120, check=False)
            stdout += done.stdout
            if done.returncode != 0:
                break
        return SimpleNamespace(status=done.returncode, stdout=stdout, stderr=done.stderr)

    run.folder = folder
    return run


@pytest.fixture(scope="module")
def resolver(tmp_path_factory, server):
    """Gives the environment in which a name has loopback addresses that refuse connections, and then the given ones."""
    if sys.platform != "linux":
        pytest.skip("the mock resolver needs LD_PRELOAD")
    library = tmp_path_factory.mktemp("resolver") / "resolver.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", library, "-ldl"], input=RESOLVER, text=True, check=True)
    with contextlib.ExitStack() as sockets:

        def reserve(family, host):
            for port in (server.port, server.tls_port):
                sockets.enter_context(socket.socket(family)).bind((host, port))
            return host

        refusing = [reserve(socket.AF_INET, "127.0.0.2")]
        with contextlib.suppress(OSError):  # Some machines have no IPv6.
            refusing.insert(0, reserve(socket.AF_INET6, "::1"))
        yield lambda *last: {"LD_PRELOAD": str(library), "ADDRESSES": " ".join([*refusing, *last])}


def url(scheme, port, host="127.0.0.1"):
    return f"{scheme}://:{PASSWORD}@{host}:{port}"


@pytest.mark.parametrize("driver", WITH_TLS + WITHOUT_TLS)
def test_each_call_gets_its_reply_after_a_reset(driver, run, server):
    with relay(server.port, reset_at=b"GET") as link:
        done = run(driver, url("redis", link.port), ["MSET", "a", "<1>", "b", "<2>"], ["GET", "a"], ["GET", "b"])
    assert (done.status, link.resets, re.findall(r"<\d>", done.stdout)) == (0, 1, ["<1>", "<2>"]), done.stderr


@pytest.mark.parametrize("driver", WITH_TLS + WITHOUT_TLS)
def test_a_write_that_meets_a_reset_fails_and_is_not_repeated(driver, run, server):
    with relay(server.port, reset_at=b"INCR") as link:
        done = run(driver, url("redis", link.port), ["INCR", "n"])
    assert (done.status, link.sent.count(b"INCR")) == (1, 1), done.stderr
    assert "was lost after sending INCR" in done.stderr


@pytest.mark.parametrize("driver", WITH_TLS + WITHOUT_TLS)
def test_replies_are_whole_and_an_error_reply_fails(driver, run, server):
    commands = ["EVAL", "return string.rep('z', 200000)", "0"], ["HSET", "h", "field", "value"], ["HGETALL", "h"], ["INCR", "h"]
    done = run(driver, url("redis", server.port), *commands, slow_reader=True)
    assert (done.status, done.stdout.count("z")) == (1, 200_000), done.stderr
    assert re.search("field.*value", done.stdout)
    assert "WRONGTYPE" in done.stderr


@pytest.mark.parametrize("driver", WITH_TLS + WITHOUT_TLS)
def test_each_address_of_a_name_is_tried(driver, run, server, resolver):
    done = run(driver, url("redis", server.port, "localhost"), ["PING"], resolver=resolver("127.0.0.1"))
    assert (done.status, "PONG" in done.stdout) == (0, True), done.stderr


def test_tls_starts_on_the_address_that_accepts(run, server, resolver):
    done = run("poll-tls", url("rediss", server.tls_port), ["PING"], trust=server.certificate, resolver=resolver("127.0.0.1"))
    assert (done.status, done.stdout) == (0, '"PONG"\n'), done.stderr


@pytest.mark.parametrize("driver", ["poll", "uv"])
def test_a_name_fails_when_every_address_refuses(driver, run, server, resolver):
    done = run(driver, url("redis", server.port, "localhost"), ["PING"], resolver=resolver())
    assert (done.status, done.stdout) == (1, "")
    assert "localhost" in done.stderr
    assert "connection refused" in done.stderr.lower()


@pytest.mark.parametrize("driver", ["poll", "uv"])
def test_a_silent_address_is_skipped(driver, run, server, resolver):
    # Linux ignores new connections while a listener's queue is full.
    with socket.create_server(("127.0.0.3", server.port), backlog=0) as silent, socket.create_connection(silent.getsockname()):
        done = run(driver, url("redis", server.port, "localhost"), ["PING"], resolver=resolver("127.0.0.3", "127.0.0.1"))
    assert (done.status, done.stdout) == (0, '"PONG"\n'), done.stderr


@pytest.fixture
def intercept(run, server):
    """Starts an example and forwards its handshake. Gives the process and its connection once the command begins to arrive."""
    if sys.platform != "linux":
        pytest.skip("needs Linux's /proc and TCP buffers")
    with contextlib.ExitStack() as stack:

        def intercept(driver, *command, query=""):
            assert run(driver, url("redis", server.port), ["PING"]).status == 0
            listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
            # Small segments and a small window keep the kernel from buffering a large command.
            listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            listener.settimeout(60)
            line = [run.folder / driver, url("redis", listener.getsockname()[1]) + query, *command]
            process = stack.enter_context(subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
            stack.callback(process.kill)
            near = stack.enter_context(listener.accept()[0])
            far = stack.enter_context(socket.create_connection(("127.0.0.1", server.port)))
            while True:
                source = select.select([near, far], [], [], 60)[0][0]
                data = source.recv(65536)
                assert data
                if source is near and command[0].encode() in data:
                    return process, near
                (far if source is near else near).sendall(data)

        yield intercept


@pytest.mark.parametrize("driver", ["poll", "uv"])
def test_connections_have_tcp_keepalive(driver, intercept):
    _, connection = intercept(driver, "ECHO", "a")
    # After the addresses come the state (01, established), the queues, and the kind of timer (02, keepalive).
    row = rf":{connection.getpeername()[1]:04X} \S+ 01 \S+ 02:"
    for _ in range(500):
        if re.search(row, Path("/proc/net/tcp").read_text()):
            return
        time.sleep(0.01)
    pytest.fail("no keepalive timer")


@pytest.mark.parametrize("driver", ["poll", "uv"])
def test_a_reply_before_a_reset_is_read_though_writing_fails(driver, intercept):
    # Redis answers and closes like this while a command that is too large is still being sent.
    process, connection = intercept(driver, "RPUSH", *["x" * 100_000] * 10)
    process.send_signal(signal.SIGSTOP)
    os.waitpid(process.pid, os.WUNTRACED)
    connection.sendall(b"-ERR Protocol error: invalid bulk length\r\n")
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()
    process.send_signal(signal.SIGCONT)
    assert "invalid bulk length" in process.communicate(timeout=60)[1]
    assert process.returncode == 1


@pytest.mark.parametrize("driver", ["poll", "uv"])
def test_a_reply_that_arrived_during_a_pause_is_not_late(driver, intercept):
    process, connection = intercept(driver, "INCR", "n", query="?timeout_ms=1000")
    process.send_signal(signal.SIGSTOP)
    os.waitpid(process.pid, os.WUNTRACED)
    connection.sendall(b":1\r\n")
    time.sleep(1.2)
    process.send_signal(signal.SIGCONT)
    assert process.communicate(timeout=60) == ("1\n", "")


@pytest.mark.parametrize("driver", WITH_TLS)
def test_rediss_uses_tls_and_verifies_the_certificate(driver, run, server):
    with relay(server.tls_port) as link:
        done = run(driver, url("rediss", link.port), ["EVAL", "return string.rep('z', 200000)", "0"], trust=server.certificate)
        assert (done.status, done.stdout.count("z")) == (0, 200_000), done.stderr
        # An unknown issuer; and the same address, written so that it is taken for another name.
        for host, trust in (("127.0.0.1", None), ("127.1", server.certificate)):
            done = run(driver, url("rediss", link.port, host), ["PING"], trust=trust)
            assert (done.status, done.stdout) == (1, "")
            assert "cert" in done.stderr.lower()
    assert PASSWORD.encode() not in link.sent


def test_a_tls_failure_is_named_in_the_error(run, server):
    done = run("poll-tls", url("rediss", server.tls_port), ["PING"])
    assert re.fullmatch(r"unreachable: .*self.signed certificate.*\n", done.stderr)


@pytest.mark.parametrize("driver", WITHOUT_TLS)
def test_rediss_is_refused_without_tls(driver, run, server):
    with relay(server.port) as link:
        done = run(driver, url("rediss", link.port), ["PING"])
    assert (done.status != 0, done.stdout, link.sent) == (True, "", b"")
    assert "TLS" in done.stderr
