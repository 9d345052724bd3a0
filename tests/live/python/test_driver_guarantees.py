"""What `quorate.blocking` and `quorate.aio` (on asyncio and on uvloop) both guarantee, against real servers."""

from __future__ import annotations

import asyncio
import contextlib
import os
import socket
import ssl
import subprocess
import sys
import threading
import time

import pytest
from drivers import LOOPS, connector, failing_on_hang, in_thread, info, private_server
from quorate import aio, blocking
from quorate.client import ClientError
from quorate.resp import ReplyError
from sentinels import eventually, free_port, redis_server


@pytest.fixture
def server(tmp_path):
    with private_server(tmp_path) as server:
        yield server


@pytest.fixture(params=["blocking", *LOOPS])
def connect(request):
    with connector(request.param) as connect:
        yield connect


@pytest.fixture(scope="module")
def tls_server(tmp_path_factory):
    """A server that requires a client certificate. Gives its port, its certificate and the key."""
    folder, port = tmp_path_factory.mktemp("tls"), free_port()
    key, certificate = folder / "key.pem", folder / "certificate.pem"
    request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate]
    subprocess.run([*request, "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    options = {"port": 0, "tls-port": port, "bind": "127.0.0.1", "save": ""}
    options |= {"tls-cert-file": certificate, "tls-key-file": key, "tls-ca-cert-file": certificate}
    words = [str(word) for name, value in options.items() for word in (f"--{name}", value)]
    process = subprocess.Popen([redis_server(), *words], cwd=folder, stdout=subprocess.DEVNULL)
    try:
        eventually("the server listens", lambda: socket.create_connection(("127.0.0.1", port)).close() is None)
        yield port, certificate, key
    finally:
        process.kill()
        process.wait()


@pytest.fixture
def tls(tls_server):
    port, certificate, key = tls_server
    context = ssl.create_default_context(cafile=certificate)
    context.load_cert_chain(certificate, key)
    with failing_on_hang():
        yield port, context


def test_tls_option_turns_tls_on(connect, tls):
    port, context = tls
    assert connect(f"redis://127.0.0.1:{port}", tls=context).call("PING") == "PONG"


def test_tls_replies_that_arrive_with_the_close(connect, tls):
    port, context = tls
    for value in ("small", "x" * 200_000):
        redis = connect(f"rediss://127.0.0.1:{port}", tls=context)
        kill = ["CLIENT", "KILL", "ID", redis.call("CLIENT", "ID"), "SKIPME", "no"]
        assert redis.transaction([["ECHO", value], kill]) == [value, 1]


def interrupt_the_loop(url, context, argv, is_due):
    """Raises `KeyboardInterrupt` after a C function of a call, and checks the replies of later calls on the same loop."""

    def interrupt(frame, event, function):
        if event == "c_return" and is_due(function.__name__):
            raise KeyboardInterrupt

    with asyncio.Runner() as runner:
        redis = aio.connect(url + "?timeout_ms=5000", tls=context)
        runner.run(redis.call("PING"))
        # After a pause, the loop writes the command. Otherwise the task would, and get the interrupt itself.
        time.sleep(0.005)
        interrupted = runner.get_loop().create_task(redis.call(*argv))
        sys.setprofile(interrupt)
        try:
            with pytest.raises(KeyboardInterrupt):
                runner.run(asyncio.wait([interrupted]))
        finally:
            sys.setprofile(None)
        assert runner.run(redis.call("ECHO", "later")) == "later"
        runner.run(asyncio.wait([interrupted]))
        assert interrupted.exception().may_be_done
        runner.run(redis.aclose())


def test_keyboard_interrupt_after_a_reply_is_decrypted(tls):
    port, context = tls
    seen = []

    def is_due(function):
        seen.append(function)
        return function == "read" and {"recv", "recv_into"} & set(seen)

    interrupt_the_loop(f"rediss://127.0.0.1:{port}", context, ["ECHO", "first"], is_due)


def test_keyboard_interrupt_between_the_pieces_of_a_long_write(server):
    sends = []

    def is_due(function):
        sends.extend([function] if function in ("send", "sendmsg") else [])
        return len(sends) == 2

    interrupt_the_loop(server.url, None, ["SET", "key", "x" * 30_000_000], is_due)


def test_missing_client_certificate_is_named(connect, tls_server):
    port, certificate, _ = tls_server
    with pytest.raises(ClientError, match="certificate required") as caught:
        connect(f"rediss://127.0.0.1:{port}", tls=ssl.create_default_context(cafile=certificate)).call("PING")
    assert isinstance(caught.value.__cause__, ssl.SSLError)


def test_default_tls_context_is_built_once(connect, tls_server, monkeypatch, tmp_path):
    built, create = [], ssl.create_default_context
    monkeypatch.setattr(ssl, "create_default_context", lambda: built.append(1) or create())
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "none.pem"))
    for _ in range(2):
        with pytest.raises(ClientError, match="certificate verify failed"):
            connect(f"rediss://127.0.0.1:{tls_server[0]}").call("PING")
    assert built == [1]


@pytest.mark.skipif(sys.platform != "linux", reason="lists the sockets in /proc")
def test_tcp_keepalive(connect, server):
    address = connect(server.url).call("CLIENT", "INFO").split("addr=")[1].split()[0]
    found = []
    for descriptor in map(int, os.listdir("/proc/self/fd")):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/self/fd/{descriptor}").startswith("socket:"):
                with socket.fromfd(descriptor, socket.AF_INET, socket.SOCK_STREAM) as one:
                    if one.getsockname() == ("127.0.0.1", int(address.split(":")[1])):
                        idle = one.getsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE)
                        found.append((one.getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE), idle))
    assert found == [(1, 15)]


@contextlib.contextmanager
def silent_address():
    """An address that never answers a connection attempt: its accept queue is full."""
    with socket.create_server(("127.0.0.1", 0), backlog=0) as listener, socket.create_connection(listener.getsockname()):
        yield listener.getsockname()


@pytest.mark.parametrize("kind", ["blocking", "asyncio"])
def test_later_addresses_are_tried(kind, server, monkeypatch):
    with silent_address() as silent, connector(kind) as connect:
        addresses = [("127.0.0.1", free_port()), silent, ("127.0.0.1", server.port)]
        found = [(socket.AF_INET, socket.SOCK_STREAM, 6, "", address) for address in addresses]
        monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: found)
        assert connect("redis://localhost").call("PING") == "PONG"


def test_refused_connection_is_named(connect):
    with pytest.raises(ClientError, match="refused") as caught:
        connect(f"redis://127.0.0.1:{free_port()}").call("PING")
    assert (caught.value.code, type(caught.value.__cause__)) == ("unreachable", ConnectionRefusedError)


def test_connection_closed_while_idle_is_noticed_before_a_write(connect, server):
    redis = connect(server.url)
    for count in (1, 2, 3):
        server.call("CLIENT", "KILL", "ID", redis.call("CLIENT", "ID"))
        time.sleep(0.01)
        assert redis.call("INCR", "n") == count


def test_idle_connections_are_released(server):
    with connector("blocking") as threads, connector("asyncio") as tasks:
        clients = [connect(server.url + "?idle_timeout_ms=100") for connect in (threads, tasks)]
        pops = [in_thread(redis.call, "BLPOP", "jobs", 0) for redis in clients for _ in range(10)]
        eventually("all pops wait", lambda: info(server, "blocked_clients") == "20")
        server.call("RPUSH", "jobs", *range(20))
        assert sorted(int(pop()[1]) for pop in pops) == list(range(20))
        eventually("surplus connections are closed", lambda: int(info(server, "connected_clients")) <= 5, 20)


def test_failed_pipeline_cancels_its_remaining_commands(connect, server):
    server.call("SET", "odd", "abc")
    redis = connect(server.url, encoding="utf-16")
    with pytest.raises(UnicodeDecodeError):
        redis.pipeline([["GET", "odd"], ["BLPOP", "jobs", 0]], transaction=False)
    assert redis.call("LLEN", "jobs") == 0
    eventually("no pop waits", lambda: info(server, "blocked_clients") == "0", 20)


def test_each_subscriber_of_a_forbidden_channel_is_refused(connect, server):
    server.call("ACL", "SETUSER", "default", "resetchannels", "&allowed")
    redis = connect(server.url)

    def subscribe():
        with pytest.raises(ReplyError, match="NOPERM"), redis.subscribe("allowed", "forbidden"):
            pass

    # The pause keeps the first subscription in flight until the others have begun.
    server.call("CLIENT", "PAUSE", 100)
    for result in [in_thread(subscribe) for _ in range(3)]:
        result()
    eventually("no channel is left", lambda: server.call("PUBSUB", "CHANNELS") == [], 20)


def test_subscription_reports_why_it_cannot_resume(connect, server):
    with connect(server.url).subscribe("news") as messages:
        server.call("PUBLISH", "news", "before")
        server.call("ACL", "SETUSER", "default", "resetchannels")
        assert next(messages).payload == "before"
        with pytest.raises(ClientError, match="NOPERM"):
            next(messages)
        server.call("ACL", "SETUSER", "default", "allchannels")
        eventually("the subscription resumes", lambda: server.call("PUBLISH", "news", "after") == 1)
        assert next(messages).payload == "after"
        assert messages.interruptions > 0


def test_two_readers_of_one_subscription(connect, server):
    with connect(server.url).subscribe("news") as messages:
        readers = [in_thread(next, messages, None) for _ in range(3)]
        time.sleep(0.05)
        for payload in "ab":
            server.call("PUBLISH", "news", payload)
        time.sleep(0.05)
    # The end of the subscription ends the third reader.
    assert sorted(getattr(reader(), "payload", "end") for reader in readers) == ["a", "b", "end"]


def test_channel_names_in_another_encoding(connect, server):
    with connect(server.url, encoding="latin-1").subscribe(b"caf\xe9") as messages:
        server.call("PUBLISH", b"caf\xe9", "hello")
        assert next(messages).channel == "caf\u00e9"


def test_one_pattern_is_not_split_into_characters(connect, server):
    with connect(server.url).subscribe(patterns="news:*"):
        assert (server.call("PUBLISH", "news:1", "a"), server.call("PUBLISH", "other", "b")) == (1, 0)


def test_invalid_options_are_refused(connect, server):
    for context in (True, "yes"):
        with pytest.raises(TypeError, match="SSLContext"):
            connect(server.url, tls=context)
    with pytest.raises(ClientError, match="PROTOCOL_TLS_SERVER"):
        connect(server.url, tls=ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER))
    redis = connect(server.url)
    for stream in (redis.subscribe("news", limit=0), redis.monitor(limit=-1)):
        with pytest.raises(ClientError, match="limit") as caught, stream:
            pass
        assert caught.value.code == "invalid_argument"
    with pytest.raises(TypeError, match="str or bytes"), redis.subscribe(["news"]):
        pass


def test_ended_session_refuses_calls(connect, server):
    with connect(server.url).session() as session:
        pass
    with pytest.raises(ClientError) as caught:
        session.call("PING")
    assert caught.value.code == "unknown_session"


def test_no_repr_shows_a_password(connect, server):
    server.call("ACL", "SETUSER", "worker", "on", ">hunter2", "+@all", "allchannels")
    redis = connect(f"redis://worker:hunter2@127.0.0.1:{server.port}")
    redis.login("hunter2")
    with redis.session() as session, redis.subscribe("news") as messages:
        for thing in (redis, session, messages):
            # Error reporters print the attributes, too.
            assert "hunter2" not in repr(thing) + repr(vars(getattr(thing, "_target", thing)))


def test_threads_end_with_the_client(server):
    before = set(sys._current_frames())
    with blocking.connect(server.url) as redis, redis.subscribe("news"):
        assert all(thread.daemon or thread.ident in before for thread in threading.enumerate())
    eventually("the I/O thread ends", lambda: set(sys._current_frames()) <= before, 20)
