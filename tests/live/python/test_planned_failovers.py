"""While the replicas keep up, a planned failover loses no write. `QUORATE_FAILOVERS` sets the number of each kind."""

import itertools
import os
import threading
import time

from clusters import cluster
from quorate import blocking
from sentinels import NAME, eventually, group

ROUNDS = int(os.environ.get("QUORATE_FAILOVERS", "1"))


def check_no_write_is_lost(url, fail_over):
    acknowledged, errors, is_over = [], [], threading.Event()

    def write():
        for number in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count()):
            try:
                redis.sadd("orders", number)
                acknowledged.append(number)
            except Exception as error:
                errors.append(error)
            time.sleep(0.005)

    def goes_on():
        count = len(acknowledged)
        eventually("writes succeed", lambda: len(acknowledged) > count + 20)

    with blocking.connect(url) as redis:
        writer = threading.Thread(target=write)
        writer.start()
        try:
            for _ in range(ROUNDS):
                goes_on()
                primary = fail_over()
            goes_on()
        finally:
            is_over.set()
            writer.join()
    assert set(acknowledged) - set(map(int, primary.call("SMEMBERS", "orders"))) == set()
    # A sentinel closes the clients' connections, so a write in flight may have an unknown outcome.
    assert all(error.may_be_done for error in errors)


def follow(servers, primary):
    states = [server.replication() for server in servers if server is not primary]
    return all((state.get("master_port"), state.get("master_link_status")) == (str(primary.port), "up") for state in states)


def knows_roles(sentinel):
    states = [(one["role-reported"], one["master-link-status"]) for one in sentinel.replicas().values()]
    return states == [("slave", "ok")] * 2


def test_sentinel_failover(tmp_path):
    with group(tmp_path) as seats:
        servers = seats.servers()
        sentinels = seats.sentinels(real={"down_after": 5_000}, ours={"down_after": 5_000})
        leaders = itertools.cycle(sentinels)

        def is_ordered(leader):
            try:
                return leader.call("SENTINEL", "FAILOVER", NAME) == b"OK"
            except blocking.ReplyError:
                return False

        def fail_over():
            leader = next(leaders)
            old = leader.address()
            # A sentinel that still takes the chosen replica for an old primary would demote it again.
            eventually("all know the roles", lambda: all(map(knows_roles, sentinels)))
            eventually("the failover begins", lambda: is_ordered(leader))
            eventually("all name another", lambda: all(one.master()["port"] != str(old) for one in sentinels))
            primary = next(server for server in servers if server.port == leader.address())
            eventually("all follow it", lambda: follow(servers, primary))
            return primary

        check_no_write_is_lost(f"redis-sentinel://127.0.0.1:{sentinels[0].port}?master={NAME}", fail_over)


def test_cluster_failover(tmp_path):
    with cluster(tmp_path, 5_000) as nodes:
        slot = nodes.members[0].tell("CLUSTER", "KEYSLOT", "orders")
        pair = [nodes.owner(slot), nodes.replica(slot)]

        def fail_over():
            eventually("the replica follows", lambda: pair[1].tell("ROLE")[3:4] == [b"connected"])
            eventually("it takes over", lambda: pair[1].tell("ROLE")[0] == b"master" or not promote(pair[1]))
            pair.reverse()
            eventually("the nodes agree", nodes.is_well)
            return pair[0]

        def promote(replica):
            replica.tell("CLUSTER", "FAILOVER")
            time.sleep(1.1)
            return True

        check_no_write_is_lost(f"redis-cluster://127.0.0.1:{nodes.members[0].port}", fail_over)
