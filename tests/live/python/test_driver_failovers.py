"""Explained timeouts, events, scripts and chosen nodes, with sentinels and in a cluster. Each fault serves all drivers."""

from __future__ import annotations

import re
import signal

import pytest
from clusters import cluster
from driver_fixtures import connect_fixture, connectors_fixture, start_fixture  # noqa: F401
from drivers import in_thread, info
from quorate.client import ClientError
from quorate.cluster import key_slot
from quorate.resp import ReplyError
from sentinels import NAME, Sentinel, Server, eventually, free_port


def name(process):
    return f"127.0.0.1:{process.port}"


@pytest.fixture(scope="module")
def group(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("cluster")) as group:
        # The short timeout has made the cluster form quickly. From now on it must not mistake a slow machine for a failure.
        for member in group.members:
            member.tell("CONFIG", "SET", "cluster-node-timeout", 60_000)
        yield group


def listening(connect, url):
    redis, events = connect(url), []
    redis.add_listener(events.append)
    return redis, events


def find(events, kind):
    return eventually(f"there is a {kind} event", lambda: [event for event in events if event.kind == kind])[0]


def error_of(function, *arguments):
    with pytest.raises(ClientError) as raised:
        function(*arguments)
    return raised.value


def test_timeout_on_a_stopped_master(connectors, start, tmp_path):
    master = start(Server, tmp_path, free_port())
    sentinels = [start(Sentinel, tmp_path, free_port(), master.port, down_after=60_000) for _ in range(3)]
    url = f"redis-sentinel://{','.join(map(name, sentinels))}?master={NAME}&timeout_ms=2000&sentinel_timeout_ms=2000"
    clients = [listening(connect, url) for connect in connectors]
    for redis, _ in clients:
        redis.call("PING")
    sentinels[2].kill()
    master.process.send_signal(signal.SIGSTOP)
    errors = [in_thread(error_of, redis.call, "SET", "k", "v") for redis, _ in clients]
    for (redis, events), result in zip(clients, errors, strict=True):
        error = result()
        # A slow machine makes the silence longer.
        assert re.sub(r"for ([2-9]|\d\d)\.\d s", "for 2.0 s", str(error)) == (
            f"{name(master)} did not answer SET in time; the command may have run: "
            f"master {name(master)} silent for 2.0 s; 2 of 3 sentinels still name it, 1 gave no answer"
        )
        assert (error.code, error.may_be_done, redis.stats().timeouts) == ("timed_out", True, 1)
        assert str(error).endswith(f": {find(events, 'timeout').cause}")


def test_sentinel_failover(connectors, start, tmp_path):
    master = start(Server, tmp_path, free_port())
    replica = start(Server, tmp_path, free_port(), master.port)
    eventually("the replica is online", lambda: master.call("ROLE")[2])
    sentinel = start(Sentinel, tmp_path, free_port(), master.port, quorum=1, down_after=60_000, failover_timeout=60_000)
    clients = [listening(connect, f"redis-sentinel://{name(sentinel)}?master={NAME}") for connect in connectors]
    scripts = [redis.register_script(f"return redis.call('INCR', KEYS[1]) and {i}") for i, (redis, _) in enumerate(clients)]
    for index, (redis, _) in enumerate(clients):
        assert scripts[index](keys=["n"]) == index
        assert (redis.nodes("primaries"), redis.nodes("replicas")) == ([name(master)], [name(replica)])
    eventually("the replica has the writes", lambda: replica.call("GET", "n") == b"3")

    eventually("the failover starts", lambda: sentinel.call("SENTINEL", "FAILOVER", NAME) == b"OK")
    eventually("the replica is promoted", lambda: sentinel.address() == replica.port)
    master.kill()
    for index, (redis, events) in enumerate(clients):
        assert redis.get("n") == str(3 + index)
        assert scripts[index](keys=["n"]) == index
        failover = find(events, "failover")
        assert (failover.level, failover.address, failover.target) == ("warning", name(master), name(replica))
        assert (redis.stats().failovers, redis.nodes()) == (1, [name(replica)])
    assert info(replica, "errorstat_NOSCRIPT") == "count=3"


def test_call_on_and_call_on_each_reach_the_chosen_nodes(connect, group):
    redis = connect(f"redis-cluster://{name(group.members[0])}", encoding=None)
    ids = {name(member): member.id.encode() for member in group.members}
    primaries = sorted(name(member) for member in group.members if member.call("ROLE")[0] == b"master")
    assert (redis.nodes(), redis.nodes("primaries")) == (sorted(ids), primaries)
    assert redis.nodes("replicas") == sorted(ids.keys() - primaries)
    assert redis.call_on_each("all", "CLUSTER", "MYID") == ids

    owner = name(group.owner(key_slot("absent")))
    replies = redis.call_on_each("primaries", "GET", "absent")
    assert replies.pop(owner) is None
    assert [reply.code for reply in replies.values()] == ["MOVED", "MOVED"]
    assert redis.call_on(owner, "GET", "absent") is None
    with pytest.raises(ReplyError, match="MOVED"):
        redis.call_on(next(iter(replies)), "GET", "absent")

    for arguments in [(redis.nodes, "masters"), (redis.call_on, "node", "PING"), (redis.call_on_each, "all", "BLPOP", "k", 0)]:
        assert error_of(*arguments).code == "invalid_argument"
    assert redis.stats().in_flight == 0


def test_a_large_value_follows_a_redirect(connect, group):
    slot, value = key_slot("large"), "é" * 200_000
    source = group.owner(slot)
    target = next(member for member in group.members if member is not source and member.call("ROLE")[0] == b"master")
    redis = connect(f"redis-cluster://{name(source)}")
    target.tell("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
    source.tell("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)
    try:
        redis.set("large", value)
        assert redis.get("large") == value
        assert (redis.delete("large"), redis.stats().redirects) == (1, 3)
    finally:
        for member in (source, target):
            member.tell("CLUSTER", "SETSLOT", slot, "STABLE")


def test_a_paused_node_delays_no_other(connect, group):
    redis = connect(f"redis-cluster://{name(group.members[-1])}")
    paused, *others = sorted(group.members, key=name)
    redis.call_on_each("all", "PING")
    # Only writes pause, so the list of nodes may come from any of them.
    paused.tell("CLIENT", "PAUSE", 60_000, "WRITE")
    try:
        for member in others:
            member.tell("CONFIG", "RESETSTAT")
        replies = in_thread(redis.call_on_each, "all", "EVAL", "return 1", 0)
        eventually("the others have answered", lambda: all(info(member, "cmdstat_eval") for member in others))
        paused.tell("CLIENT", "KILL", "TYPE", "normal")
    finally:
        paused.tell("CLIENT", "UNPAUSE")
    replies = replies()
    assert replies.pop(name(paused)).code == "unknown_outcome"
    assert replies == dict.fromkeys(map(name, others), 1)


def test_a_failing_provider_is_named_with_sentinels_and_in_a_cluster(connectors, group, start, tmp_path):
    def provide():
        raise PermissionError

    master = start(Server, tmp_path, free_port())
    sentinel = start(Sentinel, tmp_path, free_port(), master.port, down_after=60_000)
    urls = [f"redis-cluster://{name(group.members[0])}?", f"redis-sentinel://{name(sentinel)}?master={NAME}&"]
    clients = [connect(f"{url}connect_timeout_ms=1500", credentials=provide) for connect in connectors for url in urls]
    for result in [in_thread(error_of, redis.get, "k") for redis in clients]:
        assert "the credential provider failed: PermissionError was raised" in str(result())
        assert type(result().__cause__) is PermissionError


def test_cluster_failover(connectors, group):
    slot = key_slot("n")
    old, new = group.owner(slot), group.replica(slot)
    clients = [listening(connect, f"redis-cluster://{name(old)}") for connect in connectors]
    scripts = [redis.register_script(f"return redis.call('INCR', KEYS[1]) -- {i}") for i, (redis, _) in enumerate(clients)]
    assert [script(keys=["n"]) for script in scripts] == [1, 2, 3]
    eventually("it follows", lambda: info(new, "master_link_status") == "up")
    new.tell("CLUSTER", "FAILOVER")
    eventually("the roles have changed", lambda: old.call("ROLE")[0] == b"slave")
    assert [script(keys=["n"]) for script in scripts] == [4, 5, 6]
    assert info(new, "errorstat_NOSCRIPT") == "count=3"
    for redis, events in clients:
        redirect = find(events, "redirect")
        assert (redirect.address, redirect.target, redirect.slot, redirect.cause) == (name(old), name(new), slot, "MOVED")
        eventually("the map is new", lambda redis=redis: redis.get("n") and redis.stats().failovers == 1)
        failover = find(events, "failover")
        assert (failover.address, failover.target) == (name(old), name(new))
        assert find(events, "map_change").count > 0
