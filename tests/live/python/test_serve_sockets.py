"""The test servers' sockets: TLS with real clients, watches that are not read, and Nagle's algorithm."""

import asyncio
import base64
import contextlib
import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import redis
import requests
from etcd import post, program
from quorate.revision import Store
from quorate.revision import gateway as server
from quorate.testing import Servers
from sentinels import PATIENCE
from test_etcd_gateway import gateway

QUORATE = os.environ.get("QUORATE_COMMAND", str(Path(sys.executable).with_name("quorate")))
TLS = "--tls-cert server.pem --tls-key server.key"
CLIENT = "--cert client.pem --key client.key"


def run(name: str, arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([program(name), *arguments.split()], capture_output=True, text=True, timeout=PATIENCE, check=False)


@pytest.fixture
def certificates(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    new = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    leaf = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
    signed = f"{leaf} -CA ca.pem -CAkey ca.key"
    for name, more in {"ca": "-addext keyUsage=keyCertSign", "server": signed, "client": signed, "other": leaf}.items():
        run("openssl", f"{new} -subj /CN={name} -out {name}.pem -keyout {name}.key {more}").check_returncode()


@contextlib.contextmanager
def serve(arguments: str) -> Iterator[Any]:
    command = [QUORATE, "serve", "--json", "--exit-with-stdin", *arguments.split()]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        yield json.loads(process.stdout.readline())


@pytest.mark.usefixtures("certificates")
def test_etcd_serves_grpc_and_json_over_tls() -> None:
    with serve(f"etcd {TLS} --tls-client-ca ca.pem") as world:
        options = f"--endpoints {world['url']} --cacert ca.pem {CLIENT}"
        assert world["url"].startswith("https://")
        assert world["url"] in run("etcdctl", f"{options} member list").stdout
        requests.post(f"{world['control']}/act", json={"action": "nospace 1"}, timeout=PATIENCE)
        assert "database space exceeded" in run("etcdctl", f"{options} put a 1").stderr
        assert "NOSPACE" in run("etcdctl", f"{options} alarm disarm").stdout
        assert run("etcdctl", f"{options} put a 1").stdout == "OK\n"
        assert requests.get(f"{world['url']}/health", verify="ca.pem", cert=("client.pem", "client.key"), timeout=PATIENCE).ok

        context = ssl.create_default_context(cafile="ca.pem")
        context.load_cert_chain("client.pem", "client.key")
        for offer in ["h2"], ["h2", "http/1.1"]:
            context.set_alpn_protocols(offer)
            plain = socket.create_connection(world["addresses"][0].split(":"), PATIENCE)
            with context.wrap_socket(plain, server_hostname="127.0.0.1") as client:
                assert client.selected_alpn_protocol() == offer[-1]


@pytest.mark.usefixtures("certificates")
def test_only_clients_with_a_signed_certificate_are_served() -> None:
    with serve(f"redis {TLS} --tls-client-ca ca.pem") as world:
        tls, port = "--tls --cacert ca.pem", world["url"].split(":")[-1]
        clients = ["", tls, f"{tls} --cert other.pem --key other.key", f"{tls} {CLIENT}"]
        assert ["PONG" in run("redis-cli", f"-p {port} {it} ping").stdout for it in clients] == [False, False, False, True]


@pytest.mark.usefixtures("certificates")
def test_redis_clients_follow_sentinels_and_slots_over_tls() -> None:
    tls, value = {"ssl_ca_certs": "ca.pem", "socket_timeout": PATIENCE}, os.urandom(200_000)
    with serve(f"sentinel {TLS}") as world:
        sentinels = redis.Sentinel([it.split(":") for it in world["sentinels"]], sentinel_kwargs={"ssl": True, **tls})
        with sentinels.master_for("m1", ssl=True, **tls) as client:
            client.set("a", value)
            assert client.mget(["a"] * 40) == [value] * 40
        cluster = requests.post(world["control"].removesuffix("/1"), json={"system": "cluster"}, timeout=PATIENCE).json()
        assert cluster["url"].startswith("rediss://")
        with redis.RedisCluster.from_url(cluster["url"], **tls) as client:
            assert [client.incr(key) for key in "abc"] == [1, 1, 1]


@pytest.mark.usefixtures("certificates")
def test_incomplete_tls_options_are_refused() -> None:
    for options, reason in [
        ("--tls-cert server.pem", "required"),
        ("--tls-key server.key", "required"),
        ("--tls-client-ca ca.pem", "required"),
        ("--tls-cert none.pem --tls-key server.key", "none.pem"),
        ("--tls-cert server.pem --tls-key other.key", "other.key"),
        (f"{TLS} --tls-client-ca ca.key", "ca.key"),
    ]:
        result = run(QUORATE, f"serve redis {options}")
        assert (result.returncode, reason in result.stderr) == (2, True)


@pytest.mark.parametrize("kind", ["store", "world"])
def test_an_unread_json_watch_is_paused_and_catches_up(kind: str) -> None:
    with contextlib.ExitStack() as stack:
        port = stack.enter_context(gateway()) if kind == "store" else stack.enter_context(Servers("etcd")).port
        connection = stack.enter_context(contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)))
        connection.request("POST", "/v3/watch", '{"create_request":{"key":"YQ==","prev_kv":true}}')
        stream = connection.getresponse()
        stream.readline()
        for _ in range(12):
            post(port, "/v3/kv/put", json.dumps({"key": "YQ==", "value": base64.b64encode(bytes(400_000)).decode()}))
        revisions, responses = [], 0
        while len(revisions) < 12:
            revisions += [int(event["kv"]["mod_revision"]) for event in json.loads(stream.readline())["result"]["events"]]
            responses += 1
        assert revisions == list(range(2, 14))
        assert responses < 12, "a watch that catches up gets several revisions at once"


def test_the_gateway_turns_nagles_algorithm_off(monkeypatch: pytest.MonkeyPatch) -> None:
    options, write = [], asyncio.StreamWriter.write

    def spy(writer: asyncio.StreamWriter, data: bytes) -> None:
        options.append(writer.get_extra_info("socket").getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY))
        write(writer, data)

    async def main() -> None:
        async with server.serve(Store()) as url:
            await asyncio.to_thread(requests.get, f"{url}/health", timeout=PATIENCE)

    monkeypatch.setattr(asyncio.StreamWriter, "write", spy)
    asyncio.run(main())
    assert options[0]
