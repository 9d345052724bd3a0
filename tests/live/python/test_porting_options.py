"""Each of redis-py's options has redis-py's effect on a client of `from_url`, or is refused, or has a row in the guide."""

import inspect
import re
import signal
import ssl
import subprocess
import time
from pathlib import Path

import pytest
import redis as redis_py
from driver_fixtures import server_fixture  # noqa: F401
from drivers import info
from quorate import blocking
from sentinels import free_port

GUIDE = (Path(__file__).resolve().parents[3] / "docs/clients/migrating.md").read_text("utf-8")
ERRORS = (redis_py.ConnectionError, redis_py.TimeoutError, blocking.ClientError)
SAME = {
    "db": 3,
    "username": "ann",
    "password": "p@ss:/+",
    "client_name": "app",
    "protocol": 2,
    "decode_responses": True,
    "encoding": "utf8",
    "socket_timeout": 30,
    "socket_connect_timeout": 30,
    "socket_keepalive": True,
    "health_check_interval": 30,
    "lib_name": "shop",
    "lib_version": "1.2",
    "max_connections": 3,
}
"""With these values, a program sees the same. Tests below show the effects that need more."""
FOR_TLS = {"ssl_cert_reqs", "ssl_check_hostname"}
WITH_A_DIFFERENCE = {"socket_timeout", "socket_connect_timeout", "socket_keepalive", "max_connections", "lib_name", "protocol"}

pytestmark = pytest.mark.filterwarnings("ignore::DeprecationWarning")
both = pytest.mark.parametrize("from_url", [redis_py.from_url, blocking.from_url], ids=["redis-py", "quorate"])


def outcome(call, *arguments):
    try:
        return call(*arguments)
    except ERRORS:
        return "no reply"


def add_users(server):
    server.call("ACL", "SETUSER", "ann", "on", "nopass", "~*", "+@all")
    server.call("ACL", "SETUSER", "default", "on", "nopass")


def story(from_url, server, option):
    """Returns what a program sees while the server is down at the start, up, and back after a loss."""
    shown = [
        "db",
        "user",
        "name",
        "cmd",
        *{"protocol": ["resp"], "lib_name": ["lib-name"], "lib_version": ["lib-ver"]}.get(option, []),
    ]

    def look():
        server.start()
        add_users(server)
        result = outcome(client.get, "absent"), client.set("a", "é"), client.get("a")
        lines = [line for line in server.call("CLIENT", "LIST").decode().splitlines() if "cmd=client|list" not in line]
        server.kill()
        return result[1:], [[field for field in line.split() if field.partition("=")[0] in shown] for line in lines]

    server.kill()
    login = {"username": "ann", "password": SAME["password"]} if option in ("username", "password") else {}
    with from_url(server.url, **login | {option: SAME[option]}) as client:
        return [outcome(client.ping), look(), look()]


@pytest.mark.parametrize("option", SAME)
def test_an_option_has_the_same_effect_before_and_after_an_outage(server, option):
    assert story(blocking.from_url, server, option) == story(redis_py.from_url, server, option)


def test_every_other_option_is_refused():
    def is_accepted(name, value):
        try:
            blocking.from_url("rediss://127.0.0.1:1", **{name: value}).close()
        except (TypeError, LookupError, blocking.ClientError):
            return False
        return True

    names = {*inspect.signature(redis_py.Redis).parameters, *inspect.signature(redis_py.SSLConnection).parameters}
    values = [True, False, 2, "word", "required", "utf8", [], object()]
    assert {name for name in names if any(is_accepted(name, value) for value in values)} == SAME.keys() | FOR_TLS


def test_the_guide_has_a_row_for_each_option_with_a_difference():
    rows = "".join(re.findall(r"(?m)^\|.*", GUIDE))
    assert {option for option in WITH_A_DIFFERENCE if f"`{option}" not in rows} == set()


@both
@pytest.mark.parametrize("loss", [signal.SIGSTOP, signal.SIGKILL])
def test_socket_timeout_ends_a_call_to_a_lost_server(from_url, server, loss):
    with from_url(f"{server.url}?db=1", socket_timeout=0.5) as client:
        client.ping()
        server.process.send_signal(loss)
        assert outcome(client.incr, "n") == "no reply"


@both
def test_health_check_interval_pings_an_idle_connection(from_url, server):
    with from_url(server.url, health_check_interval=0.05) as client:
        client.set("a", 1)
        server.call("CONFIG", "RESETSTAT")
        time.sleep(0.2)
        client.set("a", 2)
        assert info(server, "cmdstat_ping")


@both
def test_ssl_cert_reqs_decides_about_an_unknown_certificate(from_url, server, tmp_path):
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key -out crt -subj /CN=test"
    subprocess.run(request.split(), check=True, capture_output=True, cwd=tmp_path)
    files, port = ("tls-cert-file", str(tmp_path / "crt"), "tls-key-file", str(tmp_path / "key")), free_port()
    assert server.call("CONFIG", "SET", *files, "tls-auth-clients", "no", "tls-port", port) == b"OK"
    for values, expected in (["none", ssl.CERT_NONE], True), (["required", ssl.CERT_REQUIRED, "optional"], "no reply"):
        for value in values:
            with from_url(f"rediss://127.0.0.1:{port}", ssl_cert_reqs=value) as client:
                assert outcome(client.ping) == expected, value


def test_a_missing_ssl_cert_reqs_does_not_turn_verification_off():
    with pytest.raises(blocking.ClientError, match=r"ssl\.CERT_NONE"):
        blocking.from_url("rediss://127.0.0.1:1", ssl_cert_reqs=None)


@both
def test_lenient_arguments_give_the_same_results(from_url, server):
    with from_url(server.url) as client:
        client.rpush("jobs", 1)
        assert (client.blpop("jobs", timeout=None), client.setbit("bits", 1, True)) == ((b"jobs", b"1"), 0)
        assert client.pipeline().mget([]).getbit("bits", 1).execute() == [[], 1]


def test_a_range_of_no_entries_is_empty(server):
    with blocking.from_url(server.url) as client:
        client.xadd("events", {"a": 1})
        assert client.xrange("events", count=0) == []
