"""Reads avoid replicas that have no data or have lost their primary."""

import contextlib
import socket
import time

from clusters import cluster
from quorate import blocking, replication
from sentinels import NAME, Sentinel, Server, eventually, free_port


def break_link(replica):
    assert replica.call("CONFIG", "SET", "masterauth", "wrong") == b"OK"
    replica.call("CLIENT", "KILL", "TYPE", "master")


def await_reads(client, replica):
    replica.call("CONFIG", "SET", "masterauth", "")
    replica.call("CONFIG", "RESETSTAT")
    eventually("the replica serves reads", lambda: client.get("b") and "cmdstat_get" in replica.call("INFO", "commandstats"))


def test_sentinel_reads_follow_the_replicas_link(tmp_path):
    with contextlib.ExitStack() as stack:
        stack.callback((master := Server(tmp_path, free_port())).kill)
        master.call("CONFIG", "SET", "repl-diskless-sync-delay", 1_000)
        master.call("SET", "b", "old")
        stack.callback((replica := Server(tmp_path, free_port(), master.port)).kill)
        eventually("the master lists it", lambda: "slave0" in master.replication())
        stack.callback((sentinel := Sentinel(tmp_path, free_port(), master.port)).kill)
        sentinel.call("SENTINEL", "DEBUG", "info-period", 200)
        eventually("the sentinel knows it", lambda: any(one["runid"] for one in sentinel.replicas().values()))
        client = stack.enter_context(
            blocking.connect(f"redis-sentinel://127.0.0.1:{sentinel.port}?master={NAME}&reads=replica")
        )
        assert client.get("b") == "old"
        master.call("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        await_reads(client, replica)
        break_link(replica)
        master.call("SET", "b", "new")
        eventually("the client has left the replica", lambda: client.get("b") == "new")


def test_cluster_reads_follow_the_replicas_link(tmp_path):
    with cluster(tmp_path, 15_000) as group:
        primary, replica = group.owner(3_300), group.replica(3_300)
        primary.tell("SET", "b", "old")
        url = f"redis-cluster://{primary.address}?reads=replica"
        with blocking.connect(url) as client:
            await_reads(client, replica)
            break_link(replica)
            primary.tell("SET", "b", "new")
            with blocking.connect(url) as later:
                assert later.get("b") == "new"
            eventually("the client has left the replica", lambda: client.get("b") == "new")
            await_reads(client, replica)


def test_reads_return_to_restarted_replicas(tmp_path):
    with cluster(tmp_path, 2_000) as group, contextlib.ExitStack() as stack:
        stack.callback((master := Server(tmp_path, free_port())).kill)
        stack.callback((replica := Server(tmp_path, free_port(), master.port)).kill)
        eventually("the replica is online", lambda: master.call("ROLE")[2])
        stack.callback((sentinel := Sentinel(tmp_path, free_port(), master.port, down_after=60_000)).kill)
        eventually("the sentinel knows it", lambda: any(one["runid"] for one in sentinel.replicas().values()))
        urls = [f"redis-sentinel://127.0.0.1:{sentinel.port}?master={NAME}&", f"redis-cluster://{group.owner(0).address}?"]
        replicas = [replica, group.replica(3_300)]
        for one in replicas:
            one.kill()
        eventually("the map lacks it", lambda: len(group.owner(0).tell("CLUSTER", "SLOTS")[0]) == 3)
        clients = [stack.enter_context(blocking.connect(f"{url}reads=replica")) for url in urls]
        for client, one in zip(clients, replicas, strict=True):
            assert (client.incr("b"), client.get("b")) == (1, "1")
            one.start()
        for client, one in zip(clients, replicas, strict=True):
            await_reads(client, one)


def test_a_replica_that_announces_a_version_gets_a_snapshot_with_a_field_ttl(tmp_path):
    def now():
        return time.time_ns() // 1_000_000

    with contextlib.ExitStack() as stack:
        stack.callback((primary := Server(tmp_path, free_port())).kill)
        primary.call("HSET", "session", "token", "t")
        primary.call("HEXPIRE", "session", 1_000, "FIELDS", 1, "token")
        replica = replication.Server(replication.Config(port=1, seed=1), now())
        replica.announce_version(9, 0, 0)
        replica = replication.Server.from_state(replica.state())
        replica.replicate_from("127.0.0.1", primary.port, now())
        link = stack.enter_context(socket.create_connection(("127.0.0.1", primary.port), 60))
        while not isinstance(output := replica.poll(), replication.LoadSnapshot):
            match output:
                case replication.Connect(attempt):
                    replica.connected(attempt, now())
                case replication.SendToPrimary(_, data):
                    link.sendall(data)
                case None:
                    data = link.recv(65_536)
                    assert data, primary.log.read_text()
                    replica.received(attempt, data, now())
        # A diskless transfer shows that the primary has also taken the capabilities.
        assert "target: replicas sockets" in primary.log.read_text()
