"""Large arguments and replies, which pass between the caller's objects and the socket."""

from __future__ import annotations

import contextlib
import random
import socket
import ssl
import subprocess

import pytest
from driver_fixtures import connect_fixture, server_fixture  # noqa: F401
from drivers import in_thread
from quorate._drivers.tls import Tls
from quorate.client import ClientError
from sentinels import free_port

BINARY = random.Random(1).randbytes(3_000_000)
# Around the sizes of a TLS record, of a large value and of a read.
SIZES = [16_384 - 10, 16_384, 32_767, 32_768, 65_536 - 10, 65_536 - 9, 65_536, 98_304, 131_072, 1_000_000, len(BINARY)]


@pytest.fixture(scope="module")
def certificate(tmp_path_factory):
    folder = tmp_path_factory.mktemp("certificate")
    request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
    request += ["-keyout", "key", "-out", "pem", "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run(request, check=True, capture_output=True, cwd=folder)
    return folder


@pytest.fixture(params=["plain", "tls"])
def address(request, server, certificate):
    """The server's port, and the client's TLS context for it."""
    if request.param == "plain":
        return server.port, None
    port, files = free_port(), ["tls-cert-file", str(certificate / "pem"), "tls-key-file", str(certificate / "key")]
    assert server.call("CONFIG", "SET", *files, "tls-auth-clients", "no", "tls-port", port) in ("OK", b"OK")
    return port, ssl.create_default_context(cafile=certificate / "pem")


@contextlib.contextmanager
def cutting_proxy(port, direction):
    """Yields the port of a proxy that ends its first connection after 200 kB of ``"commands"`` or of ``"replies"``."""

    def forward(source, target, limit):
        with contextlib.suppress(OSError):
            while limit and (data := source.recv(min(limit, 65_536))):
                target.sendall(data)
                limit -= len(data)
        for end in (source, target):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def serve():
        limits = {direction: 200_000}
        with contextlib.suppress(OSError):
            while True:
                with listener.accept()[0] as client, socket.create_connection(("127.0.0.1", port)) as server:
                    replies = in_thread(forward, server, client, limits.pop("replies", 1 << 40))
                    forward(client, server, limits.pop("commands", 1 << 40))
                    replies()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        in_thread(serve)
        yield listener.getsockname()[1]
        listener.shutdown(socket.SHUT_RDWR)


def test_round_trips(connect, address):
    port, tls = address
    binary, text = (connect(f"redis://127.0.0.1:{port}", tls=tls, encoding=encoding) for encoding in (None, "utf-8"))
    for size in SIZES:
        value = BINARY[:size]
        binary.set("key", value)
        assert binary.get("key") == value
        assert text.get("key") == value.decode("utf-8", "surrogateescape")
        text.set("key", "é" * (size // 2))
        assert binary.get("key") == "é".encode() * (size // 2)
    # More than the socket takes in one write.
    binary.set("key", BINARY * 4)
    assert binary.get("key") == BINARY * 4
    binary.set("key", BINARY)
    assert binary.pipeline([["GET", "key"], ["STRLEN", "key"], ["GET", "key"]], transaction=False) == [
        BINARY,
        len(BINARY),
        BINARY,
    ]


def test_concurrent_callers_get_their_own_values(connect, address):
    redis = connect(f"redis://127.0.0.1:{address[0]}", tls=address[1], encoding=None)

    def round_trip(size):
        redis.set(size, BINARY[-size:])
        return redis.get(size) == BINARY[-size:] and redis.strlen(size) == size

    assert all(result() for result in [in_thread(round_trip, size) for size in SIZES])


def test_read_is_retried_after_a_disconnect_mid_reply(connect, server, address):
    server.call("SET", "key", BINARY)
    with cutting_proxy(address[0], "replies") as port:
        redis = connect(f"redis://127.0.0.1:{port}", tls=address[1], encoding=None)
        assert redis.get("key") == BINARY
        assert redis.stats().retries == 1


def test_write_is_not_retried_after_a_disconnect_mid_command(connect, address):
    with cutting_proxy(address[0], "commands") as port:
        redis = connect(f"redis://127.0.0.1:{port}", tls=address[1])
        with pytest.raises(ClientError) as caught:
            redis.set("key", BINARY * 4)
        assert caught.value.code == "unknown_outcome"
        assert redis.get("key") is None


def test_a_large_reply_is_cached(connect, server):
    server.call("SET", "key", BINARY[:200_000])
    redis = connect(f"{server.url}?cache_mb=8", encoding=None)
    assert [redis.get("key") for _ in range(3)] == [BINARY[:200_000]] * 3
    assert redis.stats().cache_hits > 0


def test_aio_keeps_no_buffer_of_the_size_of_an_encrypted_value(certificate):
    """OpenSSL's memory buffers never shrink, so the most that one has ever held stays allocated."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate / "pem", certificate / "key")
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    server = context.wrap_bio(to_server, to_client, server_side=True)
    client = Tls(ssl.create_default_context(cafile=certificate / "pem"), "127.0.0.1")
    while not client.is_established:
        client.continue_handshake()
        to_server.write(client.outgoing.read())
        with contextlib.suppress(ssl.SSLWantReadError):
            server.do_handshake()
        client.incoming.write(to_client.read())

    pieces = client.encrypt([b"head", BINARY])
    assert max(map(len, pieces)) < len(BINARY) / 4
    to_server.write(b"".join(pieces))
    assert b"".join(iter(lambda: server.read(1 << 16) if to_server.pending else b"", b"")) == b"head" + BINARY
