"""The drivers that users copy, against a real server: those of docs/write-a-client.md, as printed, and those of examples/."""

import contextlib
import json
import os
import re
import select
import shutil
import socket
import struct
import subprocess
import sys
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest

ROOT = Path(__file__).resolve().parents[2]
DIST = Path(os.environ.get("QUORATE_DIST", ROOT / "dist"))
PAGE = (ROOT / "docs/write-a-client.md").read_text("utf-8")
PASSWORD = "not-in-the-clear"
WITH_TLS = ["page.py", "page.mjs", "poll-tls", "redis.py", "redis.mjs"]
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
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as two:
        port, tls_port = one.getsockname()[1], two.getsockname()[1]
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
    for name in ("poll.c", "uv.c", "tls.h", "redis.py", "redis.mjs"):
        shutil.copy(ROOT / "examples" / name, folder)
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
    assert "was lost behind INCR" in done.stderr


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


@pytest.mark.parametrize("driver", WITHOUT_TLS)
def test_rediss_is_refused_without_tls(driver, run, server):
    with relay(server.port) as link:
        done = run(driver, url("rediss", link.port), ["PING"])
    assert (done.status != 0, done.stdout, link.sent) == (True, "", b"")
    assert "TLS" in done.stderr
