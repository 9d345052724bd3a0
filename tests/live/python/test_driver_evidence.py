"""What the client concludes about a real server from its replies, and what it must not conclude.

The deadlines are longer than the time after which a test counts as hung.
"""

import asyncio
import contextlib
import re
import socket
import time

import pytest
from driver_fixtures import connect_fixture, server_fixture, start_fixture  # noqa: F401
from drivers import in_thread, info
from quorate import aio, blocking
from quorate.client import ClientError
from quorate.resp import ReplyError
from relay import Relay
from sentinels import Server, eventually, free_port

PATIENT = "timeout_ms=600000&silence_ms=300"
INCREMENT = ["EVAL", "return redis.call('INCR', KEYS[1])", 1, "n"]


@pytest.fixture
def relay(server, start):
    return start(Relay, server.port)


@pytest.fixture
def replica(server, start, tmp_path):
    replica = start(Server, tmp_path, free_port(), server.port)
    eventually("it is online", lambda: server.call("WAIT", 1, 100) == 1)
    return replica


def count(server, command, kind="calls"):
    fields = (info(server, f"cmdstat_{command}") or f"{kind}=0").split(",")
    return int(dict(field.split("=") for field in fields)[kind])


@pytest.mark.parametrize("command", [["INCR", "n"], ["BLPOP", "jobs", 0]])
def test_a_call_on_a_half_open_connection_ends_once_the_server_knows_nothing_of_it(relay, command):
    with blocking.connect(f"{relay.url}?{PATIENT}") as redis:
        redis.pipeline([["RPUSH", "jobs", 1], ["GET", "n"]], transaction=False)
        redis.call(*command)
        relay.forget()
        with pytest.raises(ClientError) as raised:
            redis.call(*command)
        assert raised.value.code == "unknown_outcome"
        assert redis.incr("other") == 1


def test_a_blocked_call_is_not_taken_for_another_client_with_its_id_on_a_new_server(server, relay, start, tmp_path):
    successor = start(Server, tmp_path, free_port())
    with blocking.connect(f"{relay.url}?timeout_ms=600000&silence_ms=1000") as redis, contextlib.ExitStack() as others:
        pop = in_thread(redis.call, "BLPOP", "jobs", 0)
        [own_id] = eventually("it blocks", lambda: re.findall(rb"id=(\d+) .* flags=b", server.call("CLIENT", "LIST")))
        for _ in range(int(own_id)):
            others.enter_context(socket.create_connection(("127.0.0.1", successor.port))).sendall(b"BLPOP other 0\r\n")
        relay.target = successor.port
        relay.forget()
        with pytest.raises(ClientError):
            pop()


def test_a_subscription_moves_with_the_writes_when_its_server_is_demoted(server, replica, relay):
    with blocking.connect(relay.url) as redis, redis.subscribe("news") as messages:
        redis.ping()
        replica.call("REPLICAOF", "NO", "ONE")
        server.call("REPLICAOF", "127.0.0.1", free_port())
        relay.target = replica.port
        redis.incr("n")
        eventually("it is heard", lambda: redis.publish("news", "hello"))
        assert (next(messages).payload, messages.interruptions) == ("hello", 1)


def test_commands_that_the_server_holds_outlast_its_answers_on_another_connection(server):
    with blocking.connect(f"{server.url}?{PATIENT}") as redis:
        pop = in_thread(redis.call, "BLPOP", "jobs", 0)
        eventually("it blocks", lambda: info(server, "blocked_clients") == "1")
        server.call("CLIENT", "PAUSE", 600_000, "WRITE")
        write = in_thread(redis.rpush, "jobs", "one")
        # A server that has heard nothing for less than two seconds proves nothing anyway.
        eventually("it was asked for three seconds", lambda: count(server, "client|list") >= 20)
        server.call("CLIENT", "UNPAUSE")
        assert (write(), pop()) == (1, ["jobs", "one"])


def test_a_user_who_may_not_list_clients_asks_only_once(server):
    server.call("ACL", "SETUSER", "app", "on", "nopass", "~*", "+@all", "-@dangerous")
    with blocking.connect(f"{server.url}?{PATIENT}&username=app") as redis:
        assert redis.call("BLPOP", "jobs", 1.5) is None
    assert count(server, "client|list", "rejected_calls") == 1


def test_an_overdue_health_check_goes_ahead_of_a_write(relay):
    with asyncio.Runner() as runner:
        redis = aio.from_url(relay.url, health_check_interval=0.1, silence_ms=300)
        runner.run(redis.incr("n"))
        relay.forget()
        time.sleep(0.2)
        assert runner.run(redis.incr("n")) == 2
        runner.run(redis.aclose())


def test_a_script_in_a_transaction_waits_until_the_address_leads_to_a_primary_again(connect, server, replica, relay):
    redis = connect(f"{relay.url}?{PATIENT}")
    assert redis.transaction([INCREMENT]) == [1]
    eventually("it is replicated", lambda: replica.call("GET", "n") == b"1")
    replica.call("REPLICAOF", "NO", "ONE")
    server.call("REPLICAOF", "127.0.0.1", replica.port)
    result = in_thread(redis.transaction, [["GET", "n"], INCREMENT])
    eventually("it was tried several times", lambda: count(server, "exec") >= 5)
    relay.target = replica.port
    assert result() == ["1", 2]


def test_a_transaction_that_has_published_is_not_repeated(server, replica, relay):
    with blocking.connect(f"{relay.url}?{PATIENT}") as redis:
        redis.ping()
        replica.call("REPLICAOF", "NO", "ONE")
        server.call("REPLICAOF", "127.0.0.1", replica.port)
        relay.target = replica.port
        receivers, error = redis.transaction([["PUBLISH", "news", 1], INCREMENT], raise_on_error=False)
        assert (receivers, error.code) == (0, "READONLY")
        assert redis.transaction([INCREMENT]) == [1]


def test_a_write_to_a_server_that_was_never_a_primary_gets_its_error(replica):
    with blocking.connect(f"redis://127.0.0.1:{replica.port}?{PATIENT}") as redis, pytest.raises(ReplyError, match="READONLY"):
        redis.call(*INCREMENT)


def test_a_new_client_can_kill_a_script(server):
    server.call("CONFIG", "SET", "lua-time-limit", 10)
    script = in_thread(server.call, "EVAL", "while true do end", 0)
    eventually("it is busy", lambda: isinstance(server.call("PING"), ReplyError))
    with blocking.connect(f"{server.url}?timeout_ms=5000") as redis:
        assert redis.call("SCRIPT", "KILL") == "OK"
    assert isinstance(script(), ReplyError)


@pytest.mark.parametrize("limit", [{"blocking": False}, {"blocking_timeout": 0.2}])
def test_a_locks_limit_holds_in_an_outage(connect, server, limit):
    redis = connect(f"{server.url}?{PATIENT}")
    redis.ping()
    server.kill()
    with pytest.raises(ClientError) as raised:
        redis.lock("job", timeout=5).acquire(**limit)
    assert raised.value.code in ("timed_out", "unknown_outcome")
