"""Real servers confirm the simulated verdict: in a split brain, redis-py's lock gets two holders."""

import contextlib

import redis
from quorate.testing import Servers
from sentinels import NAME, Sentinel, eventually, group, three


def holders(addresses, partition, fail_over):
    """Returns whether the lock is owned by a client of the old master, and by one of the new master."""
    discovery = redis.Sentinel(addresses)
    with contextlib.ExitStack() as clients:
        one, other, *_ = map(
            clients.enter_context, [discovery.master_for(NAME), discovery.master_for(NAME), *discovery.sentinels]
        )
        first, second = (client.lock("payroll", timeout=600) for client in (one, other))
        partition(one)
        first.acquire(blocking=False)
        fail_over()
        second.acquire(blocking=False)
        return first.owned(), second.owned()


def test_on_simulated_servers():
    with Servers("sentinel", master_name=NAME) as servers:
        found = holders(servers.sentinels, lambda _: servers.act("partition 1 | 2 3 4 5 6"), lambda: servers.advance("20s"))
    assert found == (True, True)


def test_on_real_servers(tmp_path):
    def partition(client):
        """Only this connection stays logged in, so the replicas and the sentinels cannot reach the master."""
        pipeline = client.pipeline().config_set("requirepass", "cut off")
        for kind in ("replica", "pubsub", "normal"):
            pipeline.client_kill_filter(_type=kind)
        pipeline.execute()

    with group(tmp_path) as real:
        master, *_ = real.servers()
        sentinels = []
        for port in real.ports[3:]:
            sentinels.append(Sentinel(tmp_path, port, master.port))
            real.started.append(sentinels[-1])
        eventually("the sentinels know each other", lambda: all(three(sentinel, sentinels) for sentinel in sentinels))

        def fail_over():
            eventually("there is a new master", lambda: master.port not in [sentinel.address() for sentinel in sentinels])

        assert holders([("127.0.0.1", port) for port in real.ports[3:]], partition, fail_over) == (True, True)
