"""Measures how CPU time and memory grow from a usual size to ten times that. Each measurement has its own process.

A workload prepares its input for a size, and returns the work to measure. Memory is the rise of the process' peak,
including the input.
"""

from __future__ import annotations

import base64
import gc
import json
import subprocess
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from quorate import raft, sentinel
from quorate.client import Client, Connect, Send
from quorate.cluster import SlotMap, planning
from quorate.resp import Decoder, RequestDecoder, encode_pipeline
from quorate.revision import Store
from quorate.revision import gateway as gw
from quorate.sim import World

Work = Callable[[], object]
SLOTS = 16_384
RUNS = 3
HELLO = b"%2\r\n+version\r\n+7.0.15\r\n+proto\r\n:3\r\n"


def decode_array(size: int) -> Work:
    decoder, reply = Decoder(), b"*%d\r\n" % size + b"$5\r\nvalue\r\n" * size
    return lambda: (decoder.feed(reply), decoder.poll())


def decode_request(size: int) -> Work:
    decoder, request = RequestDecoder(), b"*%d\r\n" % size + b"$5\r\nvalue\r\n" * size
    return lambda: (decoder.feed(request), decoder.poll())


def pipeline(size: int) -> Work:
    return partial(encode_pipeline, [("SET", f"key:{n}", "value") for n in range(size)])


def nodes_text(primaries: int, empty: int = 0) -> str:
    """Returns the `CLUSTER NODES` of primaries with one replica each, of which the last `empty` have no slots."""
    lines, owners = [], primaries - empty
    for n in range(primaries):
        slots = f"{n * SLOTS // owners}-{(n + 1) * SLOTS // owners - 1}" if n < owners else ""
        lines.append(f"{2 * n:040x} 10.0.{n // 250}.{n % 250}:1@2 master - 0 0 {n} connected {slots}")
        lines.append(f"{2 * n + 1:040x} 10.1.{n // 250}.{n % 250}:1@2 slave {2 * n:040x} 0 0 {n} connected")
    return "\n".join(lines)


def cluster_nodes(size: int) -> Work:
    return partial(SlotMap.from_nodes, nodes_text(size // 2), ("10.0.0.0", 1))


def rebalance(size: int) -> Work:
    return partial(planning.rebalance, SlotMap.from_nodes(nodes_text(size, size // 2), ("10.0.0.0", 1)), use_empty=True)


def create(size: int) -> Work:
    return partial(planning.create, [(f"10.0.0.{n % 2}", 7000 + n) for n in range(size)], 2)


def pending(url: str, size: int) -> Work:
    client = Client(url)
    return lambda: [client.submit(("GET", f"key:{n}"), 0) for n in range(size)]


def serve(client: Client, requests: RequestDecoder, replies: dict[bytes, bytes]) -> int:
    """Plays the server until the client is idle. Returns the number of commands."""
    count = 0
    while outputs := client.drain_all():
        for output in outputs:
            if isinstance(output, Connect):
                client.connected(output.link, 0)
            elif isinstance(output, Send):
                requests.feed(output.data)
                answers = [replies.get(argv[0], b"+OK\r\n") for argv in requests]
                client.received(output.link, b"".join(answers), 0)
                count += len(answers)
    return count


def connected_client(url: str) -> Client:
    """Returns a client that has reached its one server, which then falls silent."""
    client, slots = Client(url), b"*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n+10.0.0.1\r\n:6379\r\n+id\r\n"
    client.submit(("GET", "key"), 0)
    serve(client, RequestDecoder(), {b"HELLO": HELLO, b"CLUSTER": slots})
    assert client.waiting == 0
    return client


def timeouts(url: str, size: int) -> Work:
    """One command arrives each millisecond of an outage, and all time out."""
    client = connected_client(url)

    def work() -> None:
        now = 0
        while now < size or client.waiting:
            if now < size:
                client.submit(("GET", f"key:{now}"), now)
            if (due := client.next_tick_ms) is not None and due <= now:
                client.tick(now)
            client.drain_all()
            now += 1

    return work


def cached_replies(size: int) -> Work:
    """Fills the cache, reads each key again, and invalidates each."""
    client, requests = Client("redis://10.0.0.1?cache_mb=1024"), RequestDecoder()
    replies = {b"HELLO": HELLO, b"GET": b"$5\r\nvalue\r\n", b"PTTL": b":-1\r\n"}

    def work() -> None:
        for n in [*range(size), *range(size)]:
            client.submit(("GET", f"key:{n}"), 0)
            commands = serve(client, requests, replies)
        assert not commands, "the second read is a hit"
        for n in range(size):
            client.received(1, b">2\r\n$10\r\ninvalidate\r\n*1\r\n$%d\r\nkey:%d\r\n" % (4 + len(str(n)), n), 0)
            client.drain_all()

    return work


def subscriptions(size: int) -> Work:
    client = Client("redis://10.0.0.1")
    return lambda: [client.subscribe(f"channel:{n}", 0) for n in range(size)]


def filled(size: int) -> Store:
    store = Store()
    for n in range(size):
        store.put(b"key/%d/" % n, b"value")
    return store


def keys(size: int) -> Work:
    return partial(filled, size)


def saved_store(size: int) -> Work:
    store = filled(size)
    return lambda: Store.from_state(store.state())


def leases(size: int) -> Work:
    store = Store()
    return lambda: [store.put(b"key/%d" % n, lease=store.lease_grant(60, now=n).ID) for n in range(size)]


def watches(key: Callable[[int], bytes], size: int) -> Work:
    """Creates watches, changes their keys, and closes them with their events unread."""
    store = Store()

    def work() -> None:
        for n in range(size):
            store.watch(n, key(n), progress_notify=True)
        store.drain()
        for changed in {key(n) for n in range(size)}:
            store.put(changed, b"value")
        store.poll()
        for n in range(size):
            store.close_stream(n)

    return work


def resumed_watches(size: int) -> Work:
    store = filled(size)

    def work() -> None:
        for n in range(size):
            store.watch(n, b"key/%d/" % n, b"key/%d0" % n if n % 2 else None, start_revision=2)
        store.drain()

    return work


def post(path: str, key: bytes, field: str) -> bytes:
    body = json.dumps({field: base64.b64encode(key).decode()})
    return f"POST {path} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def lock_waiters(size: int) -> Work:
    gateway, request = gw.Gateway.of_store(Store(), "http://localhost"), post("/v3/lock/lock", b"jobs", "name")
    return lambda: [gateway.received(gateway.accept(), request, 0) for _ in range(size)]


def proxy(size: int) -> Work:
    """Clients wait for a read, because the proxy's connections are not established yet."""
    gateway = gw.Gateway.of_proxy_at("http://proxy", ["http://a", "http://b", "http://c"])
    requests = [post("/v3/kv/range", b"key/%d" % n, "key") for n in range(size)]
    return lambda: [gateway.received(gateway.accept(), request, 0) for request in requests]


def gateway_json(size: int) -> Work:
    return partial(Store().serve, "/v3/kv/range", b'{"key":"aw==","notes":[' + b'{"a":0},' * (size // 8) + b"0]}")


def raft_node(size: int) -> raft.Node:
    node = raft.Node(raft.Config(id=1, seed=1), raft.Stored(conf_state=raft.ConfState(voters=[1])), group_id=None)

    def settle() -> None:
        while (output := node.poll()) is not None:
            if isinstance(output, raft.Persist):
                node.persisted(output.ticket)

    node.campaign()
    settle()
    for n in range(size):
        node.propose(b"command %d" % n)
        settle()
    return node


def raft_log(size: int) -> Work:
    return partial(raft_node, size)


def saved_raft(size: int) -> Work:
    node = raft_node(size)
    return lambda: raft.Node.from_state(node.state())


def masters(size: int) -> Work:
    watched = [sentinel.MasterConfig(f"m{n}", f"10.0.{n // 250}.{n % 250}", 6379, quorum=2) for n in range(size)]
    config = sentinel.Config(id="0" * 40, seed=1, masters=watched)

    def work() -> None:
        machine = sentinel.Sentinel(config)
        for now in range(0, 10_000, 100):
            machine.tick(now)
            for output in machine.drain():
                if isinstance(output, sentinel.Persist):
                    machine.persisted(output.ticket)
                elif isinstance(output, sentinel.Connect):
                    machine.connected(output.link)

    return work


def script(text: str) -> Work:
    def work() -> None:
        report = World.from_script(text).run()
        assert report.ok, report

    return work


def script_writes(kind: str, size: int) -> Work:
    writes = "".join(f"ask c1 k{n}={n}\nuntil client c1 == ok\n" for n in range(size))
    return script(f"{kind}\nuntil converged == yes within 60s\n{writes}")


WORKLOADS: dict[str, tuple[int, Callable[[int], Work]]] = {
    "decode an array": (100_000, decode_array),
    "decode a request": (100_000, decode_request),
    "encode a pipeline": (100_000, pipeline),
    "CLUSTER NODES": (1_000, cluster_nodes),
    "rebalance, primaries": (100, rebalance),
    "create, nodes on two hosts": (60, create),
    "pending commands": (20_000, partial(pending, "redis://10.0.0.1")),
    "pending commands, cluster": (20_000, partial(pending, "redis-cluster://10.0.0.1")),
    "timeouts in an outage": (2_000, partial(timeouts, "redis://10.0.0.1")),
    "timeouts in a cluster outage": (2_000, partial(timeouts, "redis-cluster://10.0.0.1")),
    "cached replies": (10_000, cached_replies),
    "subscriptions": (10_000, subscriptions),
    "keys": (50_000, keys),
    "leases": (20_000, leases),
    "watches, distinct keys": (10_000, partial(watches, lambda n: b"key/%d" % n)),
    "watches, one key": (10_000, partial(watches, lambda _: b"key")),
    "watches, resumed": (2_000, resumed_watches),
    "gateway lock waiters": (200, lock_waiters),
    "gateway JSON, bytes": (800_000, gateway_json),
    "proxy, waiting reads": (2_000, proxy),
    "Raft log": (10_000, raft_log),
    "saved Raft state": (50_000, saved_raft),
    "saved store": (50_000, saved_store),
    "sentinel, masters": (100, masters),
    "script, idle cluster, seconds": (60, lambda size: script(f"cluster\nrun {size}s")),
    "script writes, Raft": (1_000, partial(script_writes, "raft")),
    "script writes, cluster": (1_000, partial(script_writes, "cluster")),
    "script writes, Sentinel": (1_000, partial(script_writes, "sentinel")),
    "script writes, etcd": (1_000, partial(script_writes, "revision")),
    "script, Sentinel groups": (10, lambda size: script(f"sentinel\ngroups {size}\nrun 10s")),
}


def peak_bytes() -> int:
    """Reads Linux's figure for this program alone. `ru_maxrss` would start at the parent's."""
    return int(Path("/proc/self/status").read_text().split("VmHWM:")[1].split()[0]) * 1024


def measure_here(name: str, size: int) -> None:
    """Prints the CPU time in nanoseconds, and the memory in bytes."""
    # Python's collector walks all live objects again and again, which would hide the library's own growth.
    gc.disable()
    before = peak_bytes()
    work = WORKLOADS[name][1](size)
    start = time.process_time_ns()
    result = work()
    print(time.process_time_ns() - start, peak_bytes() - before)
    del result


def measure(name: str, size: int) -> tuple[int, int]:
    """Returns the least CPU time and memory of some runs."""
    command = [sys.executable, __file__, name, str(size)]
    runs = [subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout.split() for _ in range(RUNS)]
    return min(int(cpu) for cpu, _ in runs), min(int(memory) for _, memory in runs)


def growth() -> None:
    for name, (size, _) in WORKLOADS.items():
        (small_ns, small_bytes), (large_ns, large_bytes) = measure(name, size), measure(name, 10 * size)
        result = {"suite": "growth", "workload": name, "language": "python", "peer": f"a tenth: {size:,}", "unit": "run"}
        figures = {"ours_ns": large_ns, "peer_ns": small_ns, "ratio": round(large_ns / small_ns, 2)}
        # The peak does not show the first megabyte, which the interpreter has already reserved.
        memory = {"megabytes": large_bytes / 1e6, "memory_ratio": large_bytes / small_bytes if small_bytes > 1e6 else None}
        print(json.dumps(result | figures | memory), flush=True)


if __name__ == "__main__":
    measure_here(sys.argv[1], int(sys.argv[2]))
