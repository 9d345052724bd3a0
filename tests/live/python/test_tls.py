"""Both drivers over TLS, to a server whose certificate is right, and to one that is not who it should be."""

from __future__ import annotations

import asyncio
import shutil
import socket
import ssl
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from quorate import aio, blocking
from quorate.client import ClientError
from sentinels import free_port, redis_server


@pytest.fixture
def server(tmp_path: Path) -> Iterator[tuple[int, ssl.SSLContext]]:
    program, openssl = redis_server(), shutil.which("openssl")
    assert openssl, "openssl is not installed"
    key, certificate = tmp_path / "key.pem", tmp_path / "certificate.pem"
    name = ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost"]
    subprocess.run(
        [openssl, "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate, *name],
        check=True,
        capture_output=True,
    )
    port = free_port()
    options = {"port": 0, "tls-port": port, "bind": "127.0.0.1", "save": "", "tls-auth-clients": "no"}
    options |= {"tls-cert-file": certificate, "tls-key-file": key, "tls-ca-cert-file": certificate, "requirepass": "secret"}
    words = [str(word) for name, value in options.items() for word in (f"--{name}", value)]
    process = subprocess.Popen([program, *words], cwd=tmp_path, stdout=subprocess.DEVNULL)
    try:
        for _ in range(200):
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.05)
        yield port, ssl.create_default_context(cafile=certificate)
    finally:
        process.kill()
        process.wait()


def test_tls_requires_a_trusted_certificate_with_a_matching_name(server: tuple[int, ssl.SSLContext]) -> None:
    port, trusting = server
    url = f"rediss://:secret@localhost:{port}"
    large = "x" * 3_000_000

    async def ask(url: str, tls: ssl.SSLContext | None) -> str:
        async with asyncio.timeout(60), aio.connect(url, tls=tls) as redis:
            await redis.set("k", large)
            return str(await redis.get("k"))

    def ask_at_once(url: str, tls: ssl.SSLContext | None) -> str:
        with blocking.connect(url, tls=tls) as redis:
            redis.set("k", large)
            return str(redis.get("k"))

    assert asyncio.run(ask(url, trusting)) == large
    assert ask_at_once(url, trusting) == large
    # Not verified by default, and not by another name.
    for wrong, tls in [(url, None), (url.replace("localhost", "127.0.0.1"), trusting)]:
        for told in (
            lambda wrong=wrong, tls=tls: asyncio.run(ask(wrong, tls)),
            lambda wrong=wrong, tls=tls: ask_at_once(wrong, tls),
        ):
            with pytest.raises(ClientError) as refused:
                told()
            assert refused.value.code == "unreachable"
            assert isinstance(refused.value.__cause__, ssl.SSLCertVerificationError)
            assert "secret" not in str(refused.value)
