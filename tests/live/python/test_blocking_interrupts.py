"""`quorate.blocking` under signal handlers, fork, gevent and interpreter shutdown."""

from __future__ import annotations

import collections
import contextlib
import gc
import itertools
import os
import select
import signal
import socket
import subprocess
import sys
import threading

import pytest
from drivers import in_child, in_thread, info, private_server
from quorate import blocking
from quorate.client import ClientError
from quorate.resp import ReplyError
from sentinels import eventually

# An interrupt between `socket()` and the assignment of its result leaves the socket to the garbage collector.
pytestmark = pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore:.*use of fork:DeprecationWarning")


@pytest.fixture
def server(tmp_path):
    with private_server(tmp_path) as server:
        yield server


@pytest.fixture
def redis(server):
    with blocking.connect(server.url) as redis:
        yield redis


def at_each_bytecode(operation, handler):
    """Repeats `operation`. Each run calls `handler`, as a signal would, at one bytecode that no earlier run has used.

    Yields what each run raised, or `None`.
    """
    # The offsets by the `id` of their code, which is slow to hash.
    used = collections.defaultdict(set)
    report_hang = signal.getsignal(signal.SIGALRM).__code__

    def trace(frame, event, argument):
        # An interrupt in that function would hide the hang.
        if frame.f_code is report_hang:
            fired.append(None)
        if fired or frame.f_code.co_filename == __file__:
            return None
        frame.f_trace_lines, frame.f_trace_opcodes = False, True
        offsets = used[id(frame.f_code)]

        def step(frame, event, argument):
            if frame.f_lasti not in offsets and event == "opcode" and not fired:
                offsets.add(frame.f_lasti)
                fired.append(frame.f_lasti)
                handler()
            return step

        return step

    # Python discards exceptions of finalizers, and those of other tests' garbage could run at any point.
    gc.disable()
    try:
        while True:
            fired, raised = [], None
            sys._getframe().f_trace_opcodes = True
            sys.settrace(trace)
            try:
                operation()
            except BaseException as error:
                if isinstance(error, pytest.fail.Exception):
                    raise
                raised = error.with_traceback(None)
            finally:
                sys.settrace(None)
            if not fired:
                assert raised is None
                assert sum(map(len, used.values())) > 100
                return
            yield raised
    finally:
        gc.enable()


class TimeLimit(TimeoutError):
    """An `OSError`, so that the driver could mistake it for a socket's."""


def raise_time_limit():
    raise TimeLimit("time is up")


def write(redis, token):
    assert redis.call("HINCRBY", "runs", token, 1) == 1


def write_in_pipeline(redis, token):
    one, error, echo = redis.pipeline(
        [["HINCRBY", "runs", token, 1], ["GET", "runs"], ["ECHO", token]], transaction=False, raise_on_error=False
    )
    assert (one, type(error), echo) == (1, ReplyError, token)


def write_in_session(redis, token):
    with redis.session() as session:
        assert session.call("HINCRBY", "runs", token, 1) == 1


def write_while_subscribed(redis, token):
    with redis.subscribe(token) as messages:
        write(redis, token)
        redis.call("PUBLISH", token, token)
        assert next(messages).payload == token


def write_large_value(redis, token):
    value = token.ljust(150_000)
    redis.set("large", value)
    assert redis.get("large") == value
    write(redis, token)


OPERATIONS = [write, write_large_value, write_in_pipeline, write_in_session, write_while_subscribed]


def assert_clean(server):
    assert set(server.call("HVALS", "runs")) == {b"1"}, "a write ran twice"
    eventually("subscriptions end", lambda: server.call("PUBSUB", "CHANNELS") == [], 20)


@pytest.mark.parametrize("operation", OPERATIONS)
def test_handler_raises_at_each_bytecode(server, redis, operation):
    tokens = map(str, itertools.count())
    operation(redis, next(tokens))
    for raised in at_each_bytecode(lambda: operation(redis, next(tokens)), raise_time_limit):
        assert type(raised) is TimeLimit
        assert in_thread(redis.call, "ECHO", "other thread")() == "other thread"
        assert redis.call("ECHO", "same thread") == "same thread"
    assert_clean(server)


def test_scan_starts_again_after_an_interrupt_and_a_restart(server, redis):
    names = [f"key:{number}" for number in range(200)]
    fill = ["MSET", *(word for name in names for word in (name, 1))]
    redis.call(*fill)
    cursor, found = redis.call("SCAN", 0, "COUNT", 100)
    for _ in at_each_bytecode(lambda: redis.call("PING"), raise_time_limit):
        pass
    server.kill()
    server.start()
    server.call(*fill)
    while cursor != "0":
        cursor, page = redis.call("SCAN", cursor)
        found += page
    assert set(found) == set(names)


def test_interrupts_do_not_disturb_other_threads(server, redis):
    tokens = map(str, itertools.count())
    with redis.subscribe("news") as messages, redis.session() as session:
        connection = session.call("CLIENT", "ID")
        popped = in_thread(redis.call, "BLPOP", "jobs", 0)
        eventually("the pop waits", lambda: info(server, "blocked_clients") == "1")
        for raised in at_each_bytecode(lambda: write(redis, next(tokens)), raise_time_limit):
            assert type(raised) is TimeLimit
        redis.pipeline([["RPUSH", "jobs", "job"], ["PUBLISH", "news", "hello"]], transaction=False)
        assert popped() == ["jobs", "job"]
        assert (next(messages).payload, messages.interruptions) == ("hello", 0)
        assert session.call("CLIENT", "ID") == connection
    assert_clean(server)


@pytest.mark.parametrize("operation", [write, write_in_session])
def test_handler_calls_the_client_at_each_bytecode(server, redis, operation):
    tokens = map(str, itertools.count())
    for raised in at_each_bytecode(lambda: operation(redis, next(tokens)), lambda: write(redis, next(tokens))):
        assert raised is None
    assert_clean(server)


def test_handler_closes_the_client_at_each_bytecode(server):
    clients = [blocking.connect(server.url)]
    clients[-1].call("PING")
    for raised in at_each_bytecode(lambda: clients[-1].call("PING"), lambda: clients[-1].close()):
        assert raised is None or raised.code == "closed"
        clients.append(blocking.connect(server.url))
        clients[-1].call("PING")
    clients[-1].close()
    eventually("all connections are closed", lambda: info(server, "connected_clients") == "1", 20)


@contextlib.contextmanager
def signal_when_blocked(server, handler):
    def send():
        eventually("a pop waits", lambda: info(server, "blocked_clients") != "0", 20)
        signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

    previous = signal.signal(signal.SIGUSR1, lambda *_: handler())
    sent = in_thread(send)
    try:
        yield
    finally:
        sent()
        signal.signal(signal.SIGUSR1, previous)


def test_real_handler_ends_a_blocking_pop(server, redis):
    with signal_when_blocked(server, lambda: redis.call("RPUSH", "jobs", "stop")):
        assert redis.call("BLPOP", "jobs", 0) == ["jobs", "stop"]


def test_interrupted_pipeline_cancels_all_its_commands(server, redis):
    with signal_when_blocked(server, raise_time_limit), pytest.raises(TimeLimit):
        redis.pipeline([["BLPOP", "jobs", 0], ["BLPOP", "jobs", 0], ["INCR", "after"]], transaction=False)
    eventually("no pop waits", lambda: info(server, "blocked_clients") == "0", 20)
    assert redis.call("RPUSH", "jobs", "job") == 1
    assert (redis.call("LLEN", "jobs"), redis.get("after")) == (1, None)


def test_handler_waits_for_a_thread_that_uses_the_client(redis):
    def trace(frame, event, argument):
        if event == "c_call" and argument.__name__ == "send" and not replies:
            replies.append(in_thread(redis.call, "ECHO", "inner")())

    replies = []
    # Without pending work the caller writes to the socket itself.
    while not replies:
        redis.call("PING")
        sys.setprofile(trace)
        try:
            assert redis.call("ECHO", "outer") == "outer"
        finally:
            sys.setprofile(None)
    assert replies == ["inner"]


def test_cleanup_that_is_interrupted_again(server, redis):
    def interrupt(frame, event, argument):
        if event == "call" and frame.f_code.co_name == "_clean_up":
            raise_time_limit()

    def watch():
        with redis.session() as session:
            session.call("WATCH", "key")
            sys.setprofile(interrupt)
            raise_time_limit()

    def listen():
        with redis.subscribe("news"):
            sys.setprofile(interrupt)
            raise_time_limit()

    for operation in (watch, listen):
        with pytest.raises(TimeLimit):
            operation()
    eventually("the subscription ends", lambda: redis.call("PUBSUB", "CHANNELS") == [], 20)
    eventually("the session ends", lambda: "cmd=watch" not in redis.call("CLIENT", "LIST"), 20)


def test_invalid_argument_keeps_the_connection(redis):
    with redis.session() as session:
        connection = session.call("CLIENT", "ID")
        with pytest.raises(TypeError):
            session.call("SET", "key", None)
        assert session.call("CLIENT", "ID") == connection


@pytest.mark.parametrize("action", ["close", "collect", "call"])
def test_child_does_not_harm_the_parent(server, action):
    clients = [blocking.connect(server.url + "?timeout_ms=5000")]
    connection = clients[0].call("CLIENT", "ID")

    def child():
        if action == "call":
            assert clients[0].call("CLIENT", "ID") != connection
        if action != "collect":
            clients[0].close()
        clients.clear()
        gc.collect()

    in_child(child)
    with clients[0] as redis:
        assert (redis.call("INCR", "n"), redis.call("CLIENT", "ID")) == (1, connection)


def test_child_keeps_the_login(server, redis):
    server.call("ACL", "SETUSER", "worker", "on", ">old", ">new", "+@all")
    redis.login("old", username="worker")
    redis.login("new")
    server.call("ACL", "SETUSER", "worker", "<old")

    def child():
        assert redis.call("ACL", "WHOAMI") == "worker"

    in_child(child)


def test_inherited_session_and_subscription_fail(redis):
    with contextlib.ExitStack() as stack:
        session, messages = stack.enter_context(redis.session()), stack.enter_context(redis.subscribe("news"))
        connection = session.call("CLIENT", "ID")

        def child():
            with pytest.raises(ClientError, match="fork") as caught:
                session.call("PING")
            assert (caught.value.code, caught.value.may_be_done) == ("session_lost", False)
            with pytest.raises(ClientError, match="fork"):
                next(messages)
            stack.close()
            assert redis.call("PING") == "PONG"

        in_child(child)
        assert (session.call("CLIENT", "ID"), redis.call("PUBLISH", "news", "hello")) == (connection, 1)
        assert (next(messages).payload, messages.interruptions) == ("hello", 0)


def test_child_does_not_hold_the_parents_connection_open(server, redis):
    redis.call("PING")
    read_end, write_end = os.pipe()
    child = os.fork()
    if child == 0:
        os.read(read_end, 1)
        os._exit(0)
    try:
        redis.close()
        eventually("the connection is closed", lambda: info(server, "connected_clients") == "1", 20)
    finally:
        os.write(write_end, b"x")
        os.waitpid(child, 0)
        os.close(read_end)
        os.close(write_end)


def test_slow_name_lookup_does_not_outlast_the_deadline(server, monkeypatch):
    release, lookups, getaddrinfo = threading.Event(), [], socket.getaddrinfo

    def slow(host, *arguments, **options):
        lookups.append(host)
        release.wait()
        return getaddrinfo("127.0.0.1", *arguments, **options)

    monkeypatch.setattr(socket, "getaddrinfo", slow)
    with blocking.connect(f"redis://localhost:{server.port}?connect_timeout_ms=50") as redis:
        try:
            for _ in range(2):
                with pytest.raises(ClientError) as caught:
                    redis.call("PING")
                assert caught.value.code == "unreachable"
            assert lookups == ["localhost"], "connections share a lookup that is in flight"
        finally:
            release.set()


def test_dropped_client_releases_its_connections(server):
    redis = blocking.connect(server.url)
    redis.call("BLPOP", "jobs", 0.02)
    del redis
    eventually("all connections are closed", lambda: gc.collect() >= 0 and info(server, "connected_clients") == "1", 20)


def run_program(source, *arguments):
    done = subprocess.run([sys.executable, "-c", source, *arguments], capture_output=True, text=True, timeout=50)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout.split()


def test_gevent(server):
    source = """
from gevent import monkey; monkey.patch_all()
import gevent, sys
from quorate import blocking

redis = blocking.connect(sys.argv[1].replace("127.0.0.1", "localhost"))
def echo(name):
    return all(redis.call("ECHO", f"{name}:{turn}") == f"{name}:{turn}" for turn in range(20))
for seconds in (0.001, 0.05):
    with gevent.Timeout(seconds, False):
        redis.call("BLPOP", "never", 0)
pop = gevent.spawn(redis.call, "BLPOP", "jobs", 0)
print(all(one.get() for one in [gevent.spawn(echo, name) for name in range(20)]))
with redis.subscribe("news") as messages:
    reader = gevent.spawn(next, messages)
    redis.pipeline([["RPUSH", "jobs", "job"], ["PUBLISH", "news", "hello"]], transaction=False)
    print(pop.get()[1], reader.get().payload)
redis.set("large", "x" * 10_000_000)
print(len(redis.get("large")))
redis.close()
"""
    assert run_program(source, server.url) == ["True", "job", "hello", "10000000"]


def test_select_replaces_a_missing_poll(server, monkeypatch):
    monkeypatch.delattr(select, "poll")
    with blocking.connect(server.url) as redis:
        popped = in_thread(redis.call, "BLPOP", "jobs", 0)
        redis.call("RPUSH", "jobs", "x" * 5_000_000)
        assert len(popped()[1]) == 5_000_000


def test_calls_work_while_the_interpreter_exits(server):
    source = """
import atexit, sys
from quorate import blocking

class Lease:
    def __del__(self):
        self.redis.call("BLPOP", "never", 0.02)
        self.redis.call("INCR", "exits")

lease = Lease()
lease.redis = redis = blocking.connect(sys.argv[1])
redis.call("PING")
atexit.register(redis.pipeline, [["BLPOP", "never", 0.02], ["INCR", "exits"]], transaction=False)
"""
    run_program(source, server.url)
    assert server.call("GET", "exits") == b"2"
