"""Commands keep their meaning across retries and nodes, and the client's own commands harm no caller."""

import asyncio
import itertools
import shutil
import time

import pytest
from clusters import cluster
from driver_fixtures import connect_fixture, server_fixture, start_fixture  # noqa: F401
from drivers import in_thread, info
from quorate import aio, blocking
from quorate.client import ClientError
from quorate.cluster.operation import MoveSlots, run
from quorate.resp import ReplyError
from sentinels import Process, eventually, free_port

TWEMPROXY = shutil.which("nutcracker") or shutil.which("/usr/sbin/nutcracker")


@pytest.fixture(scope="module")
def group(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("cluster"), 15_000, replicas=0) as group:
        group.url = f"redis-cluster://{group.members[0].address}"
        yield group


def test_error_returned_by_a_script_causes_no_retry(server, group):
    words = "TRYAGAIN,LOADING,READONLY,CLUSTERDOWN,MASTERDOWN,UNBLOCKED force,MOVED 1 127.0.0.1:1,REDIRECT 127.0.0.1:1"
    for url in server.url, group.url:
        with blocking.connect(f"{url}?timeout_ms=2000") as redis:
            script = redis.register_script("redis.call('INCR', KEYS[1]) return redis.error_reply(ARGV[1] .. ' today')")
            for word in words.split(","):
                with pytest.raises(ReplyError, match=f"^{word} today"):
                    script(["runs"], [word])
                assert redis.call("GETDEL", "runs") == "1"


def test_script_rejected_by_the_server_is_retried(server):
    server.call("CONFIG", "SET", "replica-serve-stale-data", "no")
    with blocking.connect(server.url) as redis:
        redis.call("REPLICAOF", "127.0.0.1", free_port())
        result = in_thread(redis.call, "EVAL", "return redis.call('INCR', 'n')", 0)
        eventually("it was retried", lambda: redis.stats().retries > 1)
        server.call("REPLICAOF", "NO", "ONE")
        assert result() == 1


def test_only_a_stream_read_from_a_fixed_id_is_repeated(server, group):
    for url, node in (server.url, server), (group.url, group.owner(3_300)):
        with blocking.connect(url) as redis:
            latest, fixed = (in_thread(redis.call, "XREAD", "BLOCK", 5_000, "STREAMS", "{b}log", start) for start in "$0")
            eventually("both are blocked", lambda node=node: info(node, "blocked_clients") == "2")
            node.call("CLIENT", "KILL", "TYPE", "normal")
            node.call("XADD", "{b}log", "1-1", "a", "b")
            assert "1-1" in str(fixed())
            with pytest.raises(ClientError, match="may have"):
                latest()


def test_countkeysinslot_and_shardnumsub_go_to_the_slot_owner(group):
    with blocking.connect(group.url) as redis, redis.subscribe(sharded=["foo"]):
        redis.set("foo", 1)
        assert redis.call("CLUSTER", "COUNTKEYSINSLOT", 12_182) == redis.call("PUBSUB", "SHARDNUMSUB", "foo")[1] == 1


def test_keyspace_events_arrive_once_from_each_primary_including_a_new_one(group):
    def hear(count):
        keys = [f"{{{tag}}}{count}" for tag in "abcd"]
        redis.pipeline([*(["SET", key, 1] for key in keys), ["PUBLISH", "news", "once"]], transaction=False)
        assert sorted(messages.get(timeout=5).payload for _ in range(9)) == ["once", *sorted(keys * 2)]

    for member in group.members:
        member.tell("CONFIG", "SET", "notify-keyspace-events", "E$")
    with blocking.connect(group.url) as redis:
        with redis.subscribe("__keyevent@0__:set", patterns=["*"]) as messages:
            hear(1)
            assert messages.interruptions == 0
            redis.delete("{c}1")
            source, new = group.owner(7_365), group.add_primary()
            new.tell("CONFIG", "SET", "notify-keyspace-events", "E$")
            new.tell("CLUSTER", "SETSLOT", 7_365, "IMPORTING", source.id)
            source.tell("CLUSTER", "SETSLOT", 7_365, "MIGRATING", new.id)
            eventually("the new primary has a subscriber", lambda: new.tell("PUBSUB", "NUMPAT"))
            hear(2)
            run(new.address, MoveSlots([7_365], new.id))
            hear(3)
            assert (messages.interruptions, messages.get(timeout=0.1)) == (1, None)
        eventually("all have ended", lambda: not any(member.tell("PUBSUB", "NUMPAT") for member in group.members))


def test_subscription_buffers_a_burst_and_logs_overflow(server, connect, caplog):
    def publish(count, size):
        server.call("EVAL", f"for i = 1, {count} do redis.call('PUBLISH', 'news', string.rep('x', {size})) end", 0)
        # The confirmation follows the messages.
        messages.subscribe("other")

    with connect(server.url).subscribe("news") as messages:
        publish(30_000, 1)
        assert messages.missed == 0
        for _ in range(13):
            publish(10, 1 << 20)
        assert messages.missed == 30_002
        eventually("it is logged", lambda: sum(record.event.count for record in caplog.records) == 30_002)


def test_a_busy_asyncio_reader_of_queued_messages_lets_replies_arrive(server):
    async def main():
        async with aio.connect(server.url) as redis, redis.subscribe("busy") as messages:
            await redis.call("EVAL", "for i = 1, 3000 do redis.call('PUBLISH', 'busy', i) end", 0)
            await messages.subscribe("other")
            pong = asyncio.ensure_future(redis.call("PING"))
            for _ in range(3000):
                await anext(messages)
                time.sleep(0 if pong.done() else 0.001)
            assert pong.done()

    asyncio.run(main())


def add_one(redis, key, *others):
    with redis.session() as session:
        session.call("WATCH", key)
        values = [int(session.get(one) or 0) for one in (key, *others)]
        return session.transaction().call("SET", key, sum(values) + 1).execute()


def test_cluster_sessions_reuse_connections_and_follow_a_migration(group):
    source, target = group.owner(3_300), group.owner(12_182)
    with blocking.connect(group.url) as redis:
        redis.set("{b}stays", 5)
        before = int(info(source, "total_connections_received"))
        for key in ["b", "foo"] * 20:
            add_one(redis, key)
        target.tell("CLUSTER", "SETSLOT", 3_300, "IMPORTING", source.id)
        source.pipeline([("CLUSTER", "SETSLOT", 3_300, "MIGRATING", target.id), ("MIGRATE", *target.address, "b", 0, 5_000)])
        assert [add_one(redis, "b") for _ in range(20)] == [["OK"]] * 20
        assert int(info(source, "total_connections_received")) - before == 3
        with redis.session() as session:
            assert session.transaction().incr("b").incr("b").execute() == [41, 42]
        with redis.session() as session:
            assert [session.get(key) for key in ("b", "{b}stays", "b")] == ["42", "5", "42"]
        with pytest.raises(ClientError, match="slot 3300"):
            add_one(redis, "b", "{b}stays")
    run(source.address, MoveSlots([3_300], source.id))


def test_a_cluster_sessions_transaction_may_begin_without_a_key(group):
    for seed in range(1, 7):
        with blocking.connect(f"{group.url}?seed={seed}") as redis, redis.session() as session:
            assert session.transaction().publish("unheard", 1).incr("late").execute() == [0, seed]


def test_a_cluster_session_can_run_what_it_loaded_before_its_first_key(group):
    for seed in range(1, 7):
        library = f"#!lua name=early\nredis.register_function('seed', function() return {seed} end)"
        with blocking.connect(f"{group.url}?seed={seed}") as redis, redis.session() as session:
            digest = session.call("SCRIPT", "LOAD", f"return {seed}")
            session.call("FUNCTION", "LOAD", "REPLACE", library)
            assert session.call("EVALSHA", digest, 1, "late") == session.call("FCALL", "seed", 1, "late") == seed


@pytest.mark.parametrize(("option", "maxclients"), [("?max_connections=3", 5), ("", 10)])
def test_many_sessions_wait_for_a_connection(server, option, maxclients):
    async def work(redis):
        async with redis.session() as session:
            await session.incr("n")
            await asyncio.sleep(0.002)

    async def main():
        async with aio.connect(server.url + option) as redis:
            await asyncio.gather(*(work(redis) for _ in range(200)))

    server.call("CONFIG", "SET", "maxclients", maxclients)
    asyncio.run(main())
    eventually("all have run", lambda: server.call("GET", "n") == b"200")
    assert (info(server, "rejected_connections") == "0") == bool(option)


def test_nested_sessions_wait_only_if_max_connections_is_set(server):
    def nest(redis, depth):
        with redis.session() as session:
            return session.incr("n") if depth == 1 else session.incr("n") and nest(redis, depth - 1)

    with blocking.connect(server.url) as redis:
        assert nest(redis, 33) == 33
    limited = blocking.connect(f"{server.url}?max_connections=1&timeout_ms=1000")
    with limited, pytest.raises(ClientError, match=r"nothing was sent.*max_connections is 1"):
        nest(limited, 2)


def test_a_dropped_aio_client_closes_its_connections(server):
    async def main():
        for _ in range(5):
            await aio.connect(server.url).call("PING")
        await asyncio.to_thread(eventually, "they are closed", lambda: info(server, "connected_clients") == "1", 10)

    asyncio.run(main())


def scan_beside_writes(url):
    with blocking.connect(url) as redis:
        redis.hset("big", mapping=dict.fromkeys(map(str, range(1_000)), 1))
        failures = redis.stats().connection_failures
        fields = [field for field, _ in itertools.islice(redis.hscan_iter("big", count=100), 3_000) if redis.incr("n")]
        assert (len(fields), redis.get("n"), redis.stats().connection_failures) == (1_000, "1000", failures)


@pytest.mark.skipif(TWEMPROXY is None, reason="twemproxy (nutcracker) is not installed")
@pytest.mark.parametrize("options", ["", "?protocol=2", "?cache_mb=1&health_check_ms=1", "?client_name=app"])
def test_a_scan_behind_twemproxy_ends_and_loses_no_connection(server, start, tmp_path, options):
    port = free_port()
    (tmp_path / "pool").write_text(
        f"a:\n  listen: 127.0.0.1:{port}\n  redis: true\n  servers:\n   - 127.0.0.1:{server.port}:1\n"
    )
    start(Process, tmp_path, "proxy", port, [TWEMPROXY, "-c", "pool", "-a", "127.0.0.1", "-s", str(free_port())])
    if "client_name" not in options:
        scan_beside_writes(f"redis://127.0.0.1:{port}{options}")
        with blocking.connect(f"redis://127.0.0.1:{port}?timeout_ms=5000") as redis:
            with pytest.raises(ClientError, match="proxy that does not support"):
                redis.call("SCAN", 0)
            assert redis.incr("n") == 1_001
        return
    with pytest.raises(ClientError, match="client_name"):
        scan_beside_writes(f"redis://127.0.0.1:{port}{options}")


def test_minimal_acl_disables_the_cache_and_logs_the_reason(server, caplog):
    server.call("ACL", "SETUSER", "app", "on", ">p", "~*", "+get", "+incrby", "+incr", "+hset", "+hscan")
    scan_beside_writes(server.url.replace("//", "//app:p@") + "?cache_mb=1&health_check_ms=1")
    [record] = caplog.records
    assert (record.event.kind, "NOPERM" in record.message) == ("cache_disabled", True)
