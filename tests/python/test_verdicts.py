"""A program gets from simulated servers the verdict that real servers would give, and the findings are facts."""

import contextlib
import itertools
import os
import pickle
import random
import re
import socket
import subprocess
import sys
import time

import pytest
import redis
from quorate.sim import MILLISECOND, SECOND, SimError, World
from quorate.testing import NoFaultsError, Servers, storm
from redis.backoff import NoBackoff
from redis.retry import Retry
from sentinels import free_port


def connect(servers, machine=1, **options):
    return redis.Redis(port=servers.ports[machine - 1], retry=Retry(NoBackoff(), 0), **options)


def commands(findings):
    return [line.split(" (connection")[0] for line in findings]


@contextlib.contextmanager
def reply_is_lost(servers):
    servers.act("cut 1 c200")
    with pytest.raises(redis.TimeoutError):
        yield
    servers.act("mend 1 c200")


# ---- time


def test_a_paused_server_accepts_connections_and_trips_a_timeout(redis_server):
    redis_server.act("pause 1")
    redis_server.after("10s", "resume 1")
    with pytest.raises(redis.TimeoutError, match="reading"):
        connect(redis_server, socket_timeout=0.3).ping()


def test_a_paused_etcd_member_is_silent_until_it_resumes(etcd_cluster):
    etcd_cluster.act("pause 1")
    with socket.create_connection((etcd_cluster.host, etcd_cluster.port), 0.3) as link:
        link.sendall(b"POST /v3/maintenance/status HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}")
        with pytest.raises(TimeoutError):
            link.recv(100)
        etcd_cluster.act("resume 1")
        link.settimeout(30)
        assert link.recv(100).startswith(b"HTTP/1.1 200")


@pytest.mark.parametrize("program", ["polls", "sends without a pause", "waits for a paused replica", "is refused"])
def test_the_servers_clock_is_the_real_one(redis_sentinel, program):
    client = connect(redis_sentinel)

    def offsets():
        """Returns bounds for the server's date minus the real one."""
        before = time.time()
        seconds, microseconds = client.time()
        return [seconds + microseconds / 1e6 - now for now in (time.time(), before)]

    least, most = offsets()
    assert most > -0.25
    assert least < 0.01
    if program == "waits for a paused replica":
        redis_sentinel.act("pause 2")
        client.set("k", 1)
        assert client.wait(2, 300) == 1
    if program == "is refused":
        redis_sentinel.act("command 1 config set min-replicas-to-write 3")
    for _ in range(2_000 if program == "sends without a pause" else 12):
        with contextlib.suppress(redis.ResponseError):
            client.incr("n")
        time.sleep(0.025 if program == "polls" else 0)
    later_least, later_most = offsets()
    assert later_most > least - 0.005
    assert later_least < most + 0.005


def test_run_with_an_absolute_expiry_replays_exactly(redis_server):
    client = connect(redis_server)
    client.set("token", "x", exat=int(time.time()) + 100)
    assert 0 < client.ttl("token") <= 100
    redis_server.advance("101s")
    assert client.set("token", "y", nx=True)
    world = redis_server.world
    assert World.from_script(world.to_script()).run().hash == world.state_hash()


def test_frozen_time_does_not_stop_the_servers(monkeypatch, redis_server):
    monkeypatch.setattr(time, "monotonic", lambda: 0.0)
    client = connect(redis_server, socket_timeout=30)
    assert [client.incr("n") for _ in range(500)][-1] == 500


@pytest.mark.parametrize("system", ["redis", "cluster", "etcd"])
def test_a_crashed_server_refuses_connections_until_it_restarts(system):
    with Servers(system) as servers:
        for _ in range(2):
            servers.act("crash 1")
            with pytest.raises(ConnectionRefusedError):
                socket.create_connection((servers.host, servers.port))
            servers.after("1s", "restart 1")
            servers.advance("1s")
            socket.create_connection((servers.host, servers.port)).close()


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux lets a process shut down a listener that it shares")
@pytest.mark.filterwarnings("ignore:.*multi-threaded:DeprecationWarning")
def test_a_forked_worker_does_not_keep_a_crashed_port_open(redis_server):
    if (worker := os.fork()) == 0:
        time.sleep(60)
        os._exit(0)
    try:
        redis_server.act("crash 1")
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection((redis_server.host, redis_server.port)).close()
        redis_server.act("restart 1")
        assert connect(redis_server).ping()
    finally:
        os.kill(worker, 9)
        os.waitpid(worker, 0)


# ---- settings


def test_master_name_and_ports_can_be_configured():
    port = free_port()
    with Servers("sentinel", master_name="mymaster", ports=[0, 0, 0, port]) as servers:
        sentinel = redis.Sentinel([("127.0.0.1", port)])
        assert sentinel.master_for("mymaster").set("m1", "m1")
        with pytest.raises(redis.ResponseError, match="No such master"):
            sentinel.sentinels[0].sentinel_master("m1")
        assert sentinel.sentinels[0].info("sentinel")["master0"]["name"] == "mymaster"
        with sentinel.sentinels[0].pubsub(ignore_subscribe_messages=True) as events:
            events.subscribe("+switch-master")
            events.get_message(timeout=30)
            servers.act("crash 1")
            servers.advance("20s")
            assert events.get_message(timeout=30)["data"].startswith(b"mymaster 127.0.0.1 %d " % servers.port)
        assert sentinel.master_for("mymaster").get("m1") == b"m1"


@pytest.mark.parametrize(
    ("system", "settings", "error", "message"),
    [
        ("etcd", {"password": "x"}, SimError, "no password setting"),
        ("redis", {"password": ""}, SimError, "password must not be empty"),
        ("cluster", {"master_name": "x"}, SimError, "with sentinels"),
        ("sentinel", {"master_name": "my master"}, SimError, "without spaces"),
        ("cluster", {"ports": [0] * 7}, ValueError, "at most 6"),
        ("cluster", {"ports": [70_000]}, ValueError, "65535"),
        ("redis", {"ports": 6379}, TypeError, "ports must be a list"),
        ("redis", {"password": 1}, TypeError, "password must be a str"),
    ],
)
def test_invalid_settings_are_refused(system, settings, error, message):
    with pytest.raises(error, match=message):
        Servers(system, **settings)


# ---- findings


@pytest.mark.parametrize("command", ["LPOP jobs", "SET lock mine NX"])
def test_retry_without_effect_is_reported_as_repeated(redis_server, command):
    client = connect(redis_server, socket_timeout=0.3)
    client.rpush("jobs", "one")
    with reply_is_lost(redis_server):
        client.execute_command(*command.split())
    assert (commands(redis_server.unanswered()), redis_server.repeated()) == ([command], [])
    assert not client.execute_command(*command.split())
    assert commands(redis_server.repeated()) == [command]


def test_a_script_that_is_retried_by_its_hash_is_a_repeat(redis_server):
    client, source = connect(redis_server, socket_timeout=0.3), "return redis.call('incr', KEYS[1])"
    digest = client.script_load(source)
    with reply_is_lost(redis_server):
        client.eval(source, 1, "n")
    assert (client.evalsha(digest, 1, "other"), redis_server.repeated()) == (1, [])
    assert client.evalsha(digest, 1, "n") == 2
    assert len(redis_server.repeated()) == 1


@pytest.mark.parametrize(("name", "later", "repeats"), [("one", "1s", 1), ("other", "1s", 0), ("one", "600s", 0)])
def test_same_write_from_another_client_is_not_reported_as_repeated(redis_server, name, later, repeats):
    client = connect(redis_server, socket_timeout=0.3, client_name="one")
    client.ping()
    with reply_is_lost(redis_server):
        client.incr("hits")
    redis_server.advance(later)
    assert connect(redis_server, client_name=name).incr("hits") == 2
    assert (len(redis_server.unanswered()), len(redis_server.repeated())) == (1, repeats)


def test_a_write_is_lost_only_when_no_recovery_can_save_it(redis_sentinel):
    redis_sentinel.act("partition 1 | 2 3 4 5 6")
    connect(redis_sentinel).set("k", 1)
    assert (redis_sentinel.lost(), commands(redis_sentinel.endangered())) == ([], ["SET k 1"])
    redis_sentinel.advance("20s")
    assert (commands(redis_sentinel.lost()), redis_sentinel.endangered()) == (["SET k 1"], [])


def test_a_delete_that_misses_its_key_on_a_replaced_master_is_lost(redis_sentinel):
    old = connect(redis_sentinel)
    old.set("lock", "first")
    redis_sentinel.act("partition 1 | 2 3 4 5 6")
    redis_sentinel.advance("20s")
    new = redis.Sentinel(redis_sentinel.sentinels).master_for("m1")
    new.mset({"session": 1, "lock": "second"})
    new.set("token", 1)
    assert (old.delete("token"), old.delete("absent"), old.set("lock", "third", nx=True)) == (0, 0, None)
    assert commands(redis_sentinel.lost()) == ["DEL token"]


@pytest.mark.parametrize("seed", range(4))
def test_moving_slots_loses_no_write(seed):
    chance = random.Random(seed)
    with Servers("cluster", seed=seed) as servers, redis.RedisCluster.from_url(servers.url) as client:
        keys = ["{a}1", "{a}2", "{b}1", b"{b}\xff"]
        for step in range(120):
            key = chance.choice(keys)
            chance.choice([client.incr, client.delete, lambda key: client.pexpire(key, 50)])(key)
            if step % 10 == 0:
                servers.advance("3s")
                with contextlib.suppress(SimError):
                    servers.act(f"move-slot {client.keyslot(key)} {chance.randint(1, 3)}")
        assert servers.redirected()
        assert (servers.lost(), servers.endangered(), servers.unanswered()) == ([], [], [])


def test_a_late_reply_is_listed_but_a_blocking_pop_is_not(redis_server):
    client = connect(redis_server)
    client.ping()
    redis_server.act("pause 1")
    redis_server.after("300ms", "resume 1")
    client.rpush("jobs", "one")
    with socket.create_connection((redis_server.host, redis_server.port)) as link:
        link.sendall(b"BLPOP other 0\r\n")
        redis_server.advance("1s")
        client.rpush("other", "two")
        assert b"two" in link.recv(100)
    assert commands(redis_server.world.findings()["late"]) == ["RPUSH jobs one"]


def test_a_limit_of_the_simulator_is_reported(redis_server):
    with pytest.raises(redis.ResponseError, match="limit"):
        connect(redis_server).eval("string.rep('x', 2^29)", 0)
    assert redis_server.unsupported() == ["EVAL PAST A LIMIT"]


def test_the_report_has_readable_times_the_failover_and_missing_commands(redis_sentinel):
    client = connect(redis_sentinel)
    client.pipeline().execute_command("FCALL", "f", 0).execute(raise_on_error=False)
    with pytest.raises(redis.ResponseError):
        client.execute_command("json.get", "k")
    redis_sentinel.after("200s", "crash 1")
    redis_sentinel.advance("230s")
    assert redis_sentinel.unsupported() == ["FCALL", "JSON.GET"]
    lines = redis_sentinel.report().splitlines()
    assert lines[0] == "faults (1):"
    assert re.fullmatch(r"  at 20\d\.\d{3}s crash 1", lines[1])
    assert lines[2].endswith(f"(machine {redis_sentinel.ask('masters m1')} becomes master)")
    assert lines[3:6] == ["commands that the simulator lacks (2):", "  FCALL", "  JSON.GET"]


# ---- storms


def fragile(servers):
    client = connect(servers, socket_timeout=0.3)
    for expected in range(1, 11):
        assert client.incr("n") == expected


def test_storm_injects_faults_into_a_short_program_and_reruns_a_given_seed():
    trouble = storm("redis", fragile, seeds=20)
    [[(_, action), _]] = trouble.faults
    first, second, third = trouble.report.splitlines()[:3]
    assert first.startswith(f"seed {trouble.seed}: redis.exceptions.")
    assert (second, third.endswith(action)) == ("faults (1):", True)
    runs = []
    again = storm("redis", fragile, seed=trouble.seed, progress=lambda done, seeds: runs.append((done, seeds)))
    assert (runs, again.seed, again.faults[0][0][1]) == ([(1, 10)], trouble.seed, action)
    assert trouble.recurred
    assert pickle.loads(pickle.dumps(trouble)) == trouble


def test_storm_finds_an_increment_duplicated_by_a_retry():
    def counts(servers):
        client = connect(servers, socket_timeout=0.2)
        for expected in range(1, 6):
            count = None
            while count is None:
                try:
                    count = client.incr("n")
                except redis.RedisError:
                    servers.advance("16s")
            assert count <= expected, "counted twice"

    trouble = storm("redis", counts, seeds=100)
    assert "counted twice" in trouble.cause
    assert "repeated (1):\n  INCRBY n 1" in trouble.report


def test_a_storm_survives_pytest_fail_but_not_a_skip():
    def fails(servers):
        with contextlib.suppress(redis.RedisError):
            return fragile(servers)
        pytest.fail("the write failed")

    assert "the write failed" in storm("redis", fails, seeds=20).report.splitlines()[0]
    with pytest.raises(pytest.skip.Exception):
        storm("redis", lambda _: pytest.skip(), seeds=2)


def test_storm_reports_that_a_failure_needs_no_fault():
    trouble = storm("redis", lambda _: 1 / 0)
    assert trouble.faults == []
    assert "fails without any fault" in trouble.report


def test_a_storm_in_which_no_fault_took_effect_fails():
    runs = []

    def works_once(servers):
        runs.append(servers)
        if len(runs) == 1:
            connect(servers).incr("n")

    with pytest.raises(NoFaultsError, match="in 1 runs"):
        storm("redis", works_once, seeds=1)


@pytest.mark.parametrize("command", [None, ("GET", "k"), ("FCALL", "f", 0)])
def test_a_storm_of_a_program_that_is_never_served_fails(command):
    def swallows_errors(servers):
        with contextlib.suppress(redis.RedisError):
            if command:
                connect(servers, password="secret" if "FCALL" in command else None).execute_command(*command)
        servers.advance("30s")

    with pytest.raises(NoFaultsError, match="none of the scenario's commands succeeded"):
        storm("redis", swallows_errors, seeds=2, password="secret")


def test_a_storm_that_passes_warns_of_missing_commands():
    def tolerant(servers):
        with contextlib.suppress(redis.RedisError):
            fragile(servers)
            connect(servers).execute_command("FCALL", "f", 0)

    with pytest.warns(RuntimeWarning, match="lacks: FCALL"):
        assert storm("redis", tolerant, seeds=2) is None


def test_storm_reports_that_a_failure_did_not_recur():
    runs = itertools.count()

    def fails_once(servers):
        with contextlib.suppress(redis.RedisError):
            fragile(servers)
        assert next(runs) != 1

    trouble = storm("redis", fails_once, seeds=1)
    assert not trouble.recurred
    assert "did not recur" in trouble.report


def test_coroutine_and_generator_scenarios_are_refused():
    async def coroutine(_):
        pytest.fail("it ran")

    def generator(_):
        yield

    for scenario in (coroutine, generator):
        with pytest.raises(TypeError, match=r"asyncio\.run"):
            storm("redis", scenario)


def test_a_storm_that_passes_counts_its_faults():
    def tolerant(servers):
        with contextlib.suppress(redis.RedisError):
            fragile(servers)

    summaries = []
    assert storm("redis", tolerant, seeds=8, summary=lambda *summary: summaries.append(summary)) is None
    [(runs, faults)] = summaries
    assert runs == 8 <= sum(faults.values())
    assert set(faults) <= {"crash", "pause", "cut"}


def test_faults_aim_at_the_machine_and_the_slot_that_a_program_uses():
    world = World("cluster")
    world.until("converged == yes", 60 * SECOND)
    world.act("guest 0 set date 0")
    world.write(world.connect("3"), b"PING\r\nINCR foo\r\nINCR foo\r\n")
    world.serve_guests(10 * MILLISECOND)
    starts = [fault[0][1].split() for seed in range(200) for fault in world.aimed_faults(seed)]
    assert {words[1] for words in starts} == {"1:", "2:"}
    assert {tuple(words[3:]) for words in starts if words[2] == "move-slot"} == {("12182", "1"), ("12182", "2")}
    machines = [words[3] for words in starts if words[2] != "move-slot"]
    assert 0.7 < machines.count("3") / len(machines) < 0.9


def test_generated_faults_skip_the_sentinel_of_a_single_server(redis_server):
    world = redis_server.world
    faults = [fault for seed in range(200) for fault in world.faults(seed) + world.aimed_faults(seed)]
    assert not [action for fault in faults for _, action in fault if "2" in action.split()]


def test_an_action_can_wait_for_a_request(redis_server):
    client = connect(redis_server)
    redis_server.after(0, "request 3: crash 1")
    assert [client.incr("n"), client.ping(), client.incr("n")] == [1, True, 2]
    with pytest.raises(redis.ConnectionError):
        client.incr("n")
    with pytest.raises(SimError, match="request 3: crash 1"):
        redis_server.after(0, "request 0: crash 1")


def test_storm_accepts_simulated_clients_as_its_workload():
    assert storm("sentinel", lambda servers: servers.advance("40s"), seeds=3, clients=2) is None


def test_servers_run_until_closed_even_without_a_reference():
    program = (
        "import gc, redis, time; from quorate.testing import Servers\n"
        "url = Servers('redis').url; gc.collect(); time.sleep(0.3); assert redis.from_url(url).ping()"
    )
    subprocess.run([sys.executable, "-c", program], check=True, timeout=120)


@pytest.mark.filterwarnings("ignore:.*multi-threaded:DeprecationWarning")
def test_a_forked_process_cannot_control_or_close_the_servers(redis_server):
    if (worker := os.fork()) == 0:
        try:
            with pytest.raises(KeyError), redis_server:
                raise KeyError
            with pytest.raises(RuntimeError):
                redis_server.act("crash 1")
            os._exit(7)
        finally:
            os._exit(0)
    assert os.waitstatus_to_exitcode(os.waitpid(worker, 0)[1]) == 7
    assert connect(redis_server).ping()


def test_servers_start_at_a_frozen_date(monkeypatch):
    monkeypatch.setattr(time, "time", lambda: 1_577_836_800)
    with Servers("redis") as servers, connect(servers) as client:
        assert 0 <= client.time()[0] - time.time() < 600
