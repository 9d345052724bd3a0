"""Benchmarks the TCP servers of `quorate.testing` and fakeredis. Both run on a thread in the client's process."""

import sys
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial

import redis
from fakeredis import TcpFakeServer
from quorate.testing import Servers
from redis.backoff import NoBackoff
from redis.retry import Retry

# The usual script of a rate limiter.
SCRIPT = """
local count = redis.call('incr', KEYS[1])
if count == 1 then redis.call('pexpire', KEYS[1], ARGV[1]) end
return count
"""


def pipeline(client: redis.Redis) -> object:
    pipe = client.pipeline(transaction=False)
    for _ in range(100):
        pipe.incr("n")
    return pipe.execute()


def testing(line: Callable[..., None]) -> None:
    with Servers("sentinel") as servers:
        sentinels = redis.Sentinel(servers.sentinels)
        client = sentinels.master_for("m1", retry=Retry(NoBackoff(), 100))
        client.incr("n")
        began = time.process_time()
        servers.act("crash 1")
        servers.advance("20s")
        client.incr("n")
        print(f"a failover under redis-py takes {(time.process_time() - began) * 1e3:.0f} ms of CPU time", file=sys.stderr)
    with Servers("redis") as servers, TcpFakeServer(("127.0.0.1", 0)) as peer, ExitStack() as stack:
        threading.Thread(target=peer.serve_forever, daemon=True).start()
        # The peer closes only after its connections.
        stack.callback(peer.shutdown)
        clients = [stack.enter_context(redis.Redis(port=port)) for port in (servers.port, peer.server_address[1])]
        line("testing", "INCR", "command", 1, "fakeredis", *(partial(client.incr, "n") for client in clients))
        line("testing", "pipelines of 100", "command", 100, "fakeredis", *(partial(pipeline, client) for client in clients))
        scripts = [partial(client.evalsha, client.script_load(SCRIPT), 1, "limit", 60_000) for client in clients]
        line("testing", "EVALSHA", "script", 1, "fakeredis", *scripts)
