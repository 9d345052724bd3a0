"""`WAIT` counts replicas that have the earlier writes, or fails, and holds up no other caller."""

import asyncio
import signal

import pytest
from clusters import cluster
from driver_fixtures import server_fixture, start_fixture  # noqa: F401
from drivers import in_thread, info
from quorate import aio, blocking
from quorate.client import ClientError
from quorate.resp import ReplyError
from sentinels import Server, eventually, free_port


@pytest.fixture
def replica(server, start, tmp_path):
    replica = start(Server, tmp_path, free_port(), server.port)
    eventually("it is online", lambda: server.call("WAIT", 1, 100) == 1)
    return replica


@pytest.fixture
def redis(server, replica):
    with blocking.connect(f"{server.url}?timeout_ms=5000") as redis:
        redis.rpush("jobs", 1)
        assert redis.call("WAIT", 1, 0) == 1
        yield redis


def in_session(redis, *commands):
    with redis.session() as session:
        return [session.call(*command) for command in commands][-1]


WRITES = [
    lambda redis: redis.incr("n"),
    lambda redis: redis.call("BLMOVE", "jobs", "jobs", "LEFT", "RIGHT", 1),
    lambda redis: in_session(redis, ["INCR", "n"]),
    lambda redis: redis.pipeline([["INCR", "n"], ["WAIT", 0, 0]]),
]
WAITS = [
    lambda redis, ms: redis.call("WAIT", 1, ms),
    lambda redis, ms: in_session(redis, ["WAIT", 1, ms]),
    lambda redis, ms: in_session(redis, ["DEL", "absent"], ["WAIT", 1, ms]),
    lambda redis, ms: redis.pipeline([["GET", "n"], ["WAIT", 1, ms]])[-1],
    lambda redis, ms: redis.pipeline([["DEL", "absent"], ["WAIT", 1, ms]])[-1],
]


def test_a_wait_covers_a_write_on_any_connection(redis, replica):
    for write in WRITES:
        for wait in WAITS:
            replica.process.send_signal(signal.SIGSTOP)
            write(redis)
            assert wait(redis, 1) == 0
            replica.process.send_signal(signal.SIGCONT)
            assert wait(redis, 0) == 1


@pytest.mark.parametrize("option", ["", "?retry_writes=1"])
def test_a_blocked_wait_is_not_repeated_after_a_demotion_or_a_lost_connection(server, option):
    with blocking.connect(server.url + option) as redis:
        for faults in (
            [("REPLICAOF", "127.0.0.1", free_port()), ("REPLICAOF", "NO", "ONE")],
            [("CLIENT", "KILL", "TYPE", "normal")],
        ):
            result = in_thread(redis.pipeline, [["INCR", "n"], ["WAIT", 1, 5_000]])
            eventually("it is blocked", lambda: info(server, "blocked_clients") == "1")
            for fault in faults:
                server.call(*fault)
            with pytest.raises((ReplyError, ClientError), match=r"UNBLOCKED|was lost"):
                raise result()[1]


def test_a_reconnect_fails_the_wait_for_an_unconfirmed_write_only(server, redis):
    server.call("CLIENT", "KILL", "TYPE", "normal")
    redis.call("PING")
    assert (redis.incr("n"), redis.call("WAIT", 1, 0), redis.incr("n")) == (1, 1, 2)
    server.call("CLIENT", "KILL", "TYPE", "normal")
    redis.call("PING")
    with pytest.raises(ClientError, match="cannot be confirmed") as raised:
        redis.call("WAIT", 1, 0)
    assert (raised.value.code, redis.pipeline([["INCR", "n"], ["WAIT", 1, 0]])) == ("unknown_outcome", [3, 1])


def test_blocked_and_cancelled_waits_do_not_block_other_calls(server, replica):
    async def confirm(redis):
        for _ in range(20):
            await redis.incr("n")
            assert await redis.call("WAIT", 1, 0) == 1

    async def run():
        async with aio.connect(f"{server.url}?timeout_ms=5000&silence_ms=0") as redis:
            for _ in range(2):
                endless = [asyncio.create_task(redis.call("WAIT", count, 0)) for count in (2, 2, 3)]
                await asyncio.gather(*(confirm(redis) for _ in range(20)))
                assert all(task.cancel() for task in endless)
            await asyncio.to_thread(eventually, "none is blocked", lambda: info(server, "blocked_clients") == "0")

    asyncio.run(run())
    assert replica.call("GET", "n") == b"800"


def test_a_user_with_a_minimal_acl_gets_a_true_count_or_the_missing_permission(server, replica):
    server.call("ACL", "SETUSER", "app", "on", ">p", "~*", "+rpush", "+blpop", "+wait")
    with blocking.connect(server.url.replace("//", "//app:p@")) as redis:
        assert (redis.rpush("jobs", 1), redis.call("WAIT", 1, 0)) == (1, 1)
        replica.process.send_signal(signal.SIGSTOP)
        redis.call("BLPOP", "jobs", 0)
        if info(server, "redis_version").startswith("7.0"):
            assert redis.call("WAIT", 1, 1) == 0
        else:
            with pytest.raises(ClientError, match="FUNCTION RESTORE: NOPERM"):
                redis.call("WAIT", 1, 1)


def test_a_wait_after_a_write_of_its_transaction_is_refused(redis):
    commands = [["INCR", "n"], ["WAIT", 1, 0]]
    for call in lambda: redis.transaction(commands), lambda: in_session(redis, ["MULTI"], *commands):
        with pytest.raises(ClientError, match="after EXEC"):
            call()
    assert redis.get("n") is None


def test_a_wait_in_a_transaction_never_counts_a_replica_without_the_write(server, redis, replica):
    eventually("the replica has acknowledged", lambda: redis.transaction([["WAIT", 1, 0]]) == [1])
    replica.process.send_signal(signal.SIGSTOP)
    in_session(redis, ["INCR", "n"])
    assert redis.transaction([["WAIT", 1, 0]]) == [0]
    assert (redis.incr("n"), redis.transaction([["WAIT", 1, 0]])) == (2, [0])
    server.call("CLIENT", "KILL", "TYPE", "normal")
    redis.call("PING")
    with pytest.raises(ClientError, match="cannot be confirmed"):
        redis.transaction([["WAIT", 1, 0]])


@pytest.mark.parametrize("protocol", [2, 3])
def test_a_wait_in_a_transaction_covers_a_write_on_any_connection(server, replica, protocol):
    with blocking.connect(f"{server.url}?protocol={protocol}") as redis:
        redis.rpush("jobs", 1)
        for write in WRITES:
            eventually("the replica has acknowledged", lambda: redis.transaction([["WAIT", 1, 0]]) == [1])
            replica.process.send_signal(signal.SIGSTOP)
            write(redis)
            assert redis.transaction([["WAIT", 1, 0]]) == [0]
            replica.process.send_signal(signal.SIGCONT)


def test_a_wait_on_a_demoted_server_has_an_unknown_outcome(server, redis):
    redis.incr("n")
    server.call("REPLICAOF", "127.0.0.1", free_port())
    with pytest.raises(ClientError, match="no longer a primary") as raised:
        redis.call("WAIT", 1, 0)
    assert raised.value.code == "unknown_outcome"


def test_cluster_wait_goes_only_to_primaries_with_writes(tmp_path):
    with cluster(tmp_path, 15_000) as group, blocking.connect(f"redis-cluster://{group.owner(0).address}") as redis:
        assert redis.call("WAIT", 1, 10_000) == 1
        group.replica(12_182).kill()
        assert (redis.incr("b"), redis.call("WAIT", 1, 5_000)) == (1, 1)
        assert (redis.incr("foo"), redis.call("WAIT", 1, 1)) == (1, 0)
        assert redis.pipeline([["INCR", "b"], ["WAIT", 1, 5_000], ["INCR", "foo"], ["WAIT", 1, 1]]) == [2, 1, 2, 0]


def test_pipelines_with_a_wait_share_a_few_connections(server, replica):
    async def run():
        async with aio.connect(server.url) as redis:
            return await asyncio.gather(*(redis.pipeline([["INCR", "n"], ["WAIT", 1, 0]]) for _ in range(500)))

    before = int(info(server, "total_connections_received"))
    assert sorted(asyncio.run(run())) == [[number + 1, 1] for number in range(500)]
    assert int(info(server, "total_connections_received")) - before < 500


@pytest.mark.parametrize("commands", [[["WATCH", "n"]], [["MULTI"], ["INCR", "n"]]])
def test_a_session_that_ends_early_does_not_fail_a_later_wait(server, replica, commands):
    with blocking.connect(f"{server.url}?max_connections=1") as redis:
        in_session(redis, ["INCR", "n"])
        in_session(redis, *commands)
        assert (redis.incr("n"), redis.call("WAIT", 1, 0)) == (2, 1)
        assert in_session(redis, ["MULTI"], ["INCR", "n"], ["EXEC"]) == [3]
