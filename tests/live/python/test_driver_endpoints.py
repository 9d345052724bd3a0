"""Unix sockets, address maps, TLS names, separate TLS for sentinels, and keepalive, in both drivers."""

from __future__ import annotations

import contextlib
import socket
import ssl
import subprocess
import tempfile
from pathlib import Path

import pytest
from clusters import cluster
from driver_fixtures import connect_fixture, server_fixture  # noqa: F401
from drivers import failing_on_hang, in_thread
from quorate._drivers import sockets
from quorate.client import ClientError
from quorate.cluster import tag_for_slot
from sentinels import NAME, eventually, free_port, redis_server

KEYS = [f"{{{tag_for_slot(slot)}}}" for slot in (100, 6_000, 12_000)]


@pytest.fixture(autouse=True)
def hang_limit():
    with failing_on_hang():
        yield


@pytest.fixture(scope="module")
def start(tmp_path_factory):
    """Starts a server or a sentinel from lines of configuration, and waits until it listens at `address`."""
    with contextlib.ExitStack() as stack:

        def start(address, *lines, flags=()):
            folder = tmp_path_factory.mktemp("server")
            (folder / "redis.conf").write_text("\n".join(["bind 127.0.0.1", "port 0", *lines]))
            process = subprocess.Popen([redis_server(), folder / "redis.conf", *flags], cwd=folder, stdout=subprocess.DEVNULL)
            stack.callback(process.wait)
            stack.callback(process.kill)
            eventually("it listens", lambda: listens(address))

        yield start


def listens(address):
    with socket.socket(socket.AF_UNIX if isinstance(address, str) else socket.AF_INET) as probe:
        return probe.connect_ex(address if isinstance(address, str) else ("127.0.0.1", address)) == 0


def failure(redis):
    with pytest.raises(ClientError) as raised:
        redis.call("PING")
    return raised.value


@pytest.fixture(scope="module")
def unix_socket(start):
    # pytest's folders may be too long for a socket's path.
    with tempfile.TemporaryDirectory() as folder:
        path = str(Path(folder) / "redis.sock")
        start(path, f"unixsocket {path}", "requirepass secret")
        yield path


def test_unix_socket(connect, unix_socket):
    redis, events = connect(f"unix://:secret@{unix_socket}?db=2"), []
    redis.add_listener(events.append)
    assert {"flags=U", "db=2"} <= set(redis.call("CLIENT", "INFO").split())
    assert redis.call_on_each("all", "PING") == {unix_socket: "PONG"}
    assert eventually("there is an event", lambda: events)[0].address == unix_socket


def test_unusable_unix_sockets(connect, unix_socket):
    missing = failure(connect(f"unix://{unix_socket}.absent"))
    assert (missing.code, type(missing.__cause__)) == ("unreachable", FileNotFoundError)
    assert str(failure(connect(f"unix://{unix_socket}{'x' * 200}"))).endswith("cannot be reached: File name too long")
    with pytest.raises(ClientError, match="address_map does not apply to a Unix socket"):
        connect(f"unix://{unix_socket}", address_map=lambda address: address)
    with pytest.raises(ClientError, match="does not apply to a Unix socket"):
        connect(f"unix://{unix_socket}", tls=ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))


@pytest.fixture(scope="module")
def hidden_ports(tmp_path_factory):
    """A cluster whose nodes announce closed ports. Maps those to the real ones."""
    with cluster(tmp_path_factory.mktemp("cluster"), replicas=0) as group:
        ports = {free_port(): member.port for member in group.members}
        for announced, member in zip(ports, group.members, strict=True):
            member.tell("CONFIG", "SET", "cluster-announce-port", announced, "cluster-node-timeout", 60_000)
        for member in group.members:
            eventually("it knows them", lambda one=member: {row[2][1] for row in one.tell("CLUSTER", "SLOTS")} == ports.keys())
        yield ports


@pytest.mark.parametrize("form", ["url", "function"])
def test_cluster_behind_an_address_map(connect, hidden_ports, form):
    assert not any(map(listens, hidden_ports))
    url = f"redis-cluster://127.0.0.1:{min(hidden_ports)}"
    if form == "url":
        redis = connect(f"{url}?address_map=" + ",".join(f"127.0.0.1:{a}=127.0.0.1:{b}" for a, b in hidden_ports.items()))
    else:
        redis = connect(url, address_map=lambda address: (address[0], hidden_ports[address[1]]))
    redis.mset_nonatomic({key: key for key in KEYS})
    assert redis.call("MGET", *KEYS) == KEYS
    real_ports = {f"127.0.0.1:{announced}": {"port": str(real)} for announced, real in hidden_ports.items()}
    assert redis.call_on_each("all", "CONFIG", "GET", "port") == real_ports


def test_a_servers_refusal_that_reads_like_an_earlier_exception_has_no_cause(connect):
    redis = connect(f"redis://:secret@127.0.0.1:{(port := free_port())}")
    assert type(failure(redis).__cause__) is ConnectionRefusedError
    with socket.create_server(("127.0.0.1", port)) as listener:
        result = in_thread(failure, redis)
        with listener.accept()[0] as connection:
            connection.recv(1024)
            connection.sendall(b"-WRONGPASS Connection refused\r\n")
            refusal = result()
    assert (refusal.code, refusal.__cause__) == ("refused", None)
    assert "Connection refused" in str(refusal)


def test_an_address_map_that_returns_none_keeps_the_address(connect, server):
    assert connect(server.url, address_map=lambda address: None).call("PING") == "PONG"


def test_an_address_map_that_fails(connect, server):
    answers = {}
    redis = connect(f"redis://127.0.0.1:{(port := free_port())}", address_map=lambda address: answers[address.port])
    error = failure(redis)
    assert str(error) == f"127.0.0.1:{port} cannot be reached: address_map failed for 127.0.0.1:{port}: KeyError: {port}"
    assert type(error.__cause__) is KeyError
    for answers[port] in (False, "127.0.0.1:1", ("127.0.0.1", 70_000), ("", server.port)):
        assert "expected a host and a port" in str(failure(redis))
    answers[port] = "localhost", server.port
    assert redis.call("PING") == "PONG"
    with pytest.raises(TypeError, match="address_map must be a function"):
        connect(server.url, address_map={})


@pytest.fixture(scope="module")
def tls(start, tmp_path_factory):
    """A data server and a sentinel with TLS and plain ports. Each has its own certificate, which names no IP address."""

    class Deployment:
        data, plain_data, sentinel, plain_sentinel = (free_port() for _ in range(4))

    folder, lines = tmp_path_factory.mktemp("certificates"), {}
    for role, names in {"data": "DNS:data.test,DNS:localhost", "sentinel": "DNS:sentinel.test"}.items():
        key, certificate = folder / f"{role}.key", folder / f"{role}.pem"
        request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        request += ["-keyout", key, "-out", certificate, "-subj", f"/CN={role}", "-addext", f"subjectAltName={names}"]
        subprocess.run(request, check=True, capture_output=True)
        setattr(Deployment, f"{role}_context", ssl.create_default_context(cafile=certificate))
        lines[role] = [f"tls-port {getattr(Deployment, role)}", f"port {getattr(Deployment, f'plain_{role}')}"]
        lines[role] += [f"tls-cert-file {certificate}", f"tls-key-file {key}", "tls-auth-clients no"]
    start(Deployment.data, *lines["data"])
    # The sentinel only has to name these two; it cannot check the first without TLS.
    for master, port in {"secure": Deployment.data, NAME: Deployment.plain_data}.items():
        lines["sentinel"] += [
            f"sentinel monitor {master} 127.0.0.1 {port} 2",
            f"sentinel down-after-milliseconds {master} 600000",
        ]
    start(Deployment.sentinel, *lines["sentinel"], flags=["--sentinel"])
    return Deployment


def local_port(redis):
    fields = dict(field.split("=", 1) for field in redis.call("CLIENT", "INFO").split())
    return int(fields["laddr"].rpartition(":")[2])


def test_tls_name(connect, tls):
    url, context = f"rediss://127.0.0.1:{tls.data}", tls.data_context
    assert connect(f"{url}?tls_name=data.test", tls=context).call("PING") == "PONG"
    for wrong in (url, f"{url}?tls_name=other.test"):
        assert isinstance(failure(connect(wrong, tls=context)).__cause__, ssl.SSLCertVerificationError)
    assert failure(connect(f"{url}?tls_name=.test", tls=context)).code == "unreachable"


def test_the_certificate_names_the_mapped_host_unless_the_name_is_fixed(connect, tls):
    url, context = f"rediss://127.0.0.1:{tls.data}", tls.data_context
    assert connect(url, tls=context, address_map=lambda address: ("localhost", address.port)).call("PING") == "PONG"
    url, to_ip = f"rediss://localhost:{tls.data}", lambda address: ("127.0.0.1", address.port)
    assert connect(f"{url}?tls_name=localhost", tls=context, address_map=to_ip).call("PING") == "PONG"
    assert isinstance(failure(connect(url, tls=context, address_map=to_ip)).__cause__, ssl.SSLCertVerificationError)


def test_separate_tls_for_sentinels(connect, tls):
    plain = f"redis-sentinel://127.0.0.1:{tls.plain_sentinel}?sentinel_timeout_ms=5000&sentinel_tls=0"
    assert local_port(connect(f"{plain}&master=secure&tls_name=data.test", tls=tls.data_context)) == tls.data

    secure = f"redis-sentinel://127.0.0.1:{tls.sentinel}?sentinel_timeout_ms=5000&sentinel_tls_name=sentinel.test"
    assert local_port(connect(f"{secure}&master={NAME}", sentinel_tls=tls.sentinel_context)) == tls.plain_data

    both = f"{secure}&master=secure&tls_name=data.test"
    assert local_port(connect(both, tls=tls.data_context, sentinel_tls=tls.sentinel_context)) == tls.data

    # Without a context of their own, sentinels are checked with that of the data servers.
    redis, events = connect(both, tls=tls.data_context), []
    redis.add_listener(events.append)
    failed = in_thread(failure, redis)
    assert "certificate verify failed" in eventually("an attempt fails", lambda: events)[0].cause
    redis.close()
    failed()


def test_tls_options_without_effect_are_refused(connect):
    context, address = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), f"127.0.0.1:{free_port()}"
    for url, options, name in [
        (f"redis://{address}?tls_name=data.test", {}, "tls_name"),
        (f"redis://{address}", {"sentinel_tls": context}, "sentinel_tls"),
        (f"redis-sentinel://{address}?master=m&sentinel_tls=0", {"sentinel_tls": context}, "sentinel_tls"),
    ]:
        with pytest.raises(ClientError, match=name):
            connect(url, **options)
    with pytest.raises(TypeError, match=r"sentinel_tls must be an ssl\.SSLContext"):
        connect(f"redis-sentinel://{address}?master=m", sentinel_tls=True)


@pytest.mark.skipif(not hasattr(socket, "TCP_KEEPIDLE"), reason="this system has no TCP_KEEPIDLE")
def test_keepalive(connect, server, monkeypatch):
    made = []
    monkeypatch.setattr(sockets, "track", made.append)
    for query, idle in {"": 15, "?keepalive_ms=2500": 3, "?keepalive_ms=99999999999": 32_767, "?keepalive_ms=0": None}.items():
        connect(server.url + query).call("PING")
        is_on = made[-1].getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE)
        assert (made[-1].getsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE) if is_on else None) == idle
