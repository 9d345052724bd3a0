"""Public clients, unchanged, against simulated servers."""

import contextlib
import subprocess
import sys
import threading
import time

import pytest
import redis
from etcd3gw.client import Etcd3Client
from etcd3gw.exceptions import Etcd3Exception
from quorate import blocking
from quorate.sim import SECOND, SimError, World
from quorate.testing import Servers, storm
from redis.backoff import ConstantBackoff, NoBackoff
from redis.retry import Retry

PATIENT = Retry(ConstantBackoff(0.01), 500)
ONCE = {"retry": Retry(NoBackoff(), 0), "socket_timeout": 2}


def master_of(servers, **options):
    return redis.Sentinel(servers.sentinels, sentinel_kwargs=ONCE).master_for("m1", **options)


def member(servers, machine):
    return Etcd3Client(host=servers.host, port=servers.ports[machine - 1], api_path="/v3/")


@pytest.mark.parametrize("protocol", [2, 3])
def test_a_session_with_one_server_that_restarts(redis_server, protocol):
    client = redis.Redis(port=redis_server.port, protocol=protocol, retry=PATIENT)
    with client.pubsub() as listener:
        listener.psubscribe("news.*")
        assert listener.get_message(timeout=9)["type"] == "psubscribe"
        assert client.publish("news.1", b"\xff\r\n") == 1
        assert listener.get_message(timeout=9)["data"] == b"\xff\r\n"
    with client.pipeline() as transaction:
        transaction.watch("n")
        client.incr("n")
        transaction.multi()
        with pytest.raises(redis.WatchError):
            transaction.incr("n").execute()
    threading.Timer(0.02, client.rpush, ["jobs", "one"]).start()
    assert list(client.blpop("jobs")) == [b"jobs", b"one"]
    assert client.blpop("jobs", 0.1) is None
    client.set("brief", b"x" * 3_000_000, ex=60)
    assert len(client.get("brief")) == 3_000_000
    redis_server.advance("61s")
    redis_server.act("crash 1")
    redis_server.after("300ms", "restart 1")
    assert client.mget("n", "brief") == [b"1", None]
    assert redis_server.lost() == []


@pytest.mark.parametrize("protocol", [2, 3])
def test_a_cluster_fails_over_and_moves_a_slot(redis_cluster, protocol):
    client = redis.RedisCluster.from_url(redis_cluster.url, protocol=protocol, retry=PATIENT)
    assert sorted(node.port for node in client.get_nodes()) == sorted(redis_cluster.ports)
    client.hset("b", "f", 1)
    redis_cluster.advance("1s")
    redis_cluster.act("crash 1")
    redis_cluster.advance("10s")
    assert client.hincrby("b", "f") == 2
    assert "1" not in redis_cluster.ask("masters").split()
    redis_cluster.act("restart 1")
    redis_cluster.advance("10s")
    redis_cluster.act(f"move-slot {client.keyslot('b')} 2")
    redis_cluster.advance("5s")
    assert client.hincrby("b", "f") == 3
    assert redis_cluster.redirected()[-1].endswith("MOVED to machine 2")
    assert redis_cluster.lost() == []


def test_partitioned_master_loses_an_acknowledged_write_also_in_the_replay(redis_sentinel):
    client = master_of(redis_sentinel, retry=PATIENT)
    client.set("kept", 1)
    assert client.wait(2, 0) == 2
    redis_sentinel.act("partition 1 | 2 3 4 5 6")
    client.set("gone", 1)
    redis_sentinel.advance("20s")
    redis_sentinel.act("crash 1")
    assert client.mget("kept", "gone") == [b"1", None]
    [lost] = redis_sentinel.lost()
    assert lost.startswith("SET gone 1 (connection 2 to machine 1")
    world = redis_sentinel.world
    again = World.from_script(world.to_script())
    assert (again.run().hash, again.findings()["lost"]) == (world.state_hash(), [lost])


def test_pipeline_keeps_its_order_across_a_failover(redis_cluster):
    with blocking.connect(f"redis-cluster://127.0.0.1:{redis_cluster.ports[2]}") as client:
        client.get("a")
        redis_cluster.act("crash 1")
        assert client.pipeline([["RPUSH", "b", nth] for nth in range(20)], transaction=False) == list(range(1, 21))


def test_retry_after_a_lost_reply_is_reported_as_repeated(redis_server):
    client = redis.Redis(port=redis_server.port, retry=Retry(NoBackoff(), 0), socket_timeout=0.5)
    client.ping()
    redis_server.act("cut 1 c200")
    with pytest.raises(redis.TimeoutError):
        client.incr("paid")
    redis_server.advance("1s")
    redis_server.act("heal")
    assert client.incr("paid") == 2
    assert [line.split(" (")[0] for line in redis_server.repeated()] == ["INCRBY paid 1"]


def test_etcd_loses_its_leader_under_a_watch(etcd_cluster):
    leader = int(etcd_cluster.ask("leader"))
    client = member(etcd_cluster, leader % 3 + 1)
    assert client.members()[0]["clientURLs"] == [etcd_cluster.url]
    events, cancel = client.watch("k", start_revision=1)
    client.put("k", "1", lease=client.lease(30))
    etcd_cluster.act(f"crash {leader}")
    etcd_cluster.advance("10s")
    assert client.get("k") == [b"1"]
    etcd_cluster.advance("60s")
    assert [next(events).get("type") for _ in range(2)] == [None, "DELETE"]
    cancel()


def keeps_its_first_map(servers):
    """The program lists the masters only once, so a command for all of them goes to a former one."""
    with redis.RedisCluster.from_url(servers.url) as client:
        masters = client.get_primaries()
    servers.advance("60s")  # Every fault is over.
    for node in masters:
        with redis.Redis(node.host, node.port) as master:
            master.flushall()


def trusts_its_lock(servers):
    """etcd3gw's `refresh` does not raise when the lease has ended."""
    mine, theirs = (member(servers, machine).lock("job", ttl=3) for machine in (1, 2))
    with contextlib.suppress(Etcd3Exception):
        mine.acquire()
        for _ in range(30):
            servers.advance("1s")
            with contextlib.suppress(Etcd3Exception):
                mine.refresh()
                assert not theirs.acquire(), "the lock is held twice"


def reads_from_a_replica(servers):
    """redis-py stays with a replica as long as it answers."""
    sentinels = redis.Sentinel(servers.sentinels, sentinel_kwargs=ONCE)
    master, replica = sentinels.master_for("m1", **ONCE), sentinels.slave_for("m1", **ONCE)
    with sentinels, master, replica, contextlib.suppress(redis.RedisError):
        for _ in range(25):
            written = master.incr("n")
            servers.advance("1s")
            assert int(replica.get("n") or 0) > written - 4, "the replica has stopped"


@pytest.mark.parametrize(
    ("system", "scenario", "error", "settings"),
    [
        ("cluster", keeps_its_first_map, "ReadOnlyError", {}),
        ("etcd", trusts_its_lock, "held twice", {}),
        ("sentinel", reads_from_a_replica, "has stopped", {"servers": 2}),
    ],
)
def test_a_storm_finds_a_known_bug_and_its_cause(system, scenario, error, settings):
    trouble = storm(system, scenario, seeds=200, **settings)
    assert error in trouble.error
    assert 1 <= len(trouble.faults) <= 2
    assert trouble.faults[0][0][1] in trouble.script


def test_storm_gives_the_same_result_on_a_process_pool(tmp_path):
    (tmp_path / "search.py").write_text("""
from concurrent.futures import ProcessPoolExecutor
from quorate.testing import storm
def keeps_its_masters(servers):
    servers.advance("60s")
    assert servers.ask("masters") == "1 2 3"
if __name__ == "__main__":
    with ProcessPoolExecutor(2) as pool:
        print(storm("cluster", keeps_its_masters, seeds=50, pool=pool))
    print(storm("cluster", keeps_its_masters, seeds=50))
""")
    on_processes, on_threads = subprocess.check_output([sys.executable, "search.py"], cwd=tmp_path, text=True).splitlines()
    assert on_processes.startswith("<Trouble seed=")
    assert on_processes == on_threads


def test_a_storm_that_finds_nothing_tries_every_seed():
    told = []

    def waits(servers):
        with contextlib.suppress(redis.RedisError):
            redis.Redis(port=servers.port, **ONCE).ping()
        servers.advance("40s")

    assert storm("redis", waits, seeds=3, progress=lambda done, _: told.append(done)) is None
    assert told == [1, 2, 3]


def test_in_real_time_the_clock_does_not_run_ahead():
    with Servers("redis", real_time=True, latency="20ms") as servers:
        began, then = time.monotonic(), servers.world.now
        redis.Redis(port=servers.port).ping()
        assert 0.08 <= (servers.world.now - then) / SECOND <= time.monotonic() - began + 0.001


def test_invalid_actions_durations_and_kinds_are_refused_immediately(redis_cluster):
    for action in ("crash 7", "explode 1"):
        with pytest.raises(SimError):
            redis_cluster.after("1s", action)
    with pytest.raises(ValueError, match="duration"):
        redis_cluster.advance(0.5)
    with pytest.raises(ValueError, match="one of redis"):
        Servers("raft")


def test_failed_test_reports_lost_writes_and_saves_a_replay_script(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    (tmp_path / "test_it.py").write_text("""
import pytest, redis
@pytest.mark.quorate(save_every="0s")
def test_it(redis_server):
    redis.Redis(port=redis_server.port).set("order", 7)
    redis_server.act("crash 1")
    assert not redis_server.lost()
""")
    told = subprocess.run([sys.executable, "-m", "pytest"], cwd=tmp_path, capture_output=True, text=True, check=False).stdout
    assert "lost (1):\n  SET order 7 (connection 1 to machine 1" in told
    assert "#run=" in told
    [script] = tmp_path.glob("quorate-*.txt")
    assert World.from_script(script.read_text()).run().ok
