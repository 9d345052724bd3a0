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


def in_session(redis, *commands):
    with redis.session() as session:
        return [session.call(*command) for command in commands][-1]


@pytest.mark.parametrize("protocol", [2, 3])
def test_a_wait_counts_only_replicas_with_the_writes_before_it(server, replica, protocol):
    with blocking.connect(f"{server.url}?protocol={protocol}") as redis:
        redis.rpush("jobs", 1)
        for confirm in (
            lambda wait: redis.pipeline([["INCR", "n"], wait], transaction=False)[-1],
            lambda wait: redis.pipeline(
                [["BLMOVE", "jobs", "jobs", "LEFT", "RIGHT", 1], ["GET", "n"], wait], transaction=False
            )[-1],
            lambda wait: in_session(redis, ["INCR", "n"], wait),
            lambda wait: in_session(redis, ["MULTI"], ["INCR", "n"], ["EXEC"], wait),
        ):
            replica.process.send_signal(signal.SIGSTOP)
            assert confirm(["WAIT", 1, 1]) == 0
            replica.process.send_signal(signal.SIGCONT)
            assert confirm(["WAIT", 1, 0]) == 1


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


def test_blocked_and_cancelled_waits_do_not_block_other_calls(server, replica):
    async def confirm(redis):
        for _ in range(20):
            assert (await redis.pipeline([["INCR", "n"], ["WAIT", 1, 0]], transaction=False))[1] == 1

    async def run():
        async with aio.connect(f"{server.url}?timeout_ms=5000&silence_ms=0") as redis:
            for _ in range(2):
                endless = [
                    asyncio.create_task(redis.pipeline([["INCR", "m"], ["WAIT", count, 0]], transaction=False))
                    for count in (2, 2, 3)
                ]
                await asyncio.gather(*(confirm(redis) for _ in range(20)))
                assert all(task.cancel() for task in endless)
            await asyncio.to_thread(eventually, "none is blocked", lambda: info(server, "blocked_clients") == "0")

    asyncio.run(run())
    assert replica.call("GET", "n") == b"800"


def test_a_wait_needs_no_other_permission(server, replica):
    server.call("ACL", "SETUSER", "app", "on", ">p", "~*", "+rpush", "+wait")
    with blocking.connect(server.url.replace("//", "//app:p@")) as redis:
        assert redis.pipeline([["RPUSH", "jobs", 1], ["WAIT", 1, 0]], transaction=False) == [1, 1]


def test_a_wait_on_its_own_or_in_a_transaction_is_refused(server):
    commands = [["INCR", "n"], ["WAIT", 1, 0]]
    with blocking.connect(server.url) as redis:
        for call in (
            lambda: redis.call(*commands[1]),
            lambda: redis.transaction(commands),
            lambda: in_session(redis, ["MULTI"], *commands),
        ):
            with pytest.raises(ClientError, match="after EXEC"):
                call()
        assert redis.get("n") is None


def test_cluster_wait_goes_only_to_primaries_with_writes(tmp_path):
    with cluster(tmp_path, 15_000) as group, blocking.connect(f"redis-cluster://{group.owner(0).address}") as redis:
        group.replica(12_182).kill()
        assert redis.pipeline([["INCR", "b"], ["WAIT", 1, 10_000], ["INCR", "foo"], ["WAIT", 1, 1]], transaction=False) == [
            1,
            1,
            1,
            0,
        ]


def test_pipelines_with_a_wait_share_a_few_connections(server, replica):
    async def run():
        async with aio.connect(server.url) as redis:
            return await asyncio.gather(
                *(redis.pipeline([["INCR", "n"], ["WAIT", 1, 0]], transaction=False) for _ in range(500))
            )

    before = int(info(server, "total_connections_received"))
    assert sorted(asyncio.run(run())) == [[number + 1, 1] for number in range(500)]
    assert int(info(server, "total_connections_received")) - before < 500
