"""Measures the time from a replica's promotion to each client's first write on it.

    python run.py RUST_BENCHES

All clients run at once against the same real servers. Each starts an `INCR` of its own key every 10 ms, whether or not
the last one has ended, with a timeout of one second. The primary is killed or frozen. This program polls the replica
every millisecond for its role and the keys. Results are JSON lines, with medians of five failovers.

Then the fastest peer and our client in its language each go through a failover as a crowd of clients. Each of those has one
write at a time, and repeats a failed one after 10 ms. Their lookups are all commands that the other servers get meanwhile.
"""

from __future__ import annotations

import json
import random
import re
import resource
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

import redis

HERE = Path(__file__).parent
sys.path.insert(0, str(HERE.parent))

from servers import HOST, Server, Servers, servers, wait_until  # noqa: E402

FAILOVERS = 5
CROWDS = (100, 1_000)
"""One process runs a crowd. With the larger one, a slow client runs out of CPU time, and sends fewer lookups."""
LIMIT_S = 20
"""A client that has not written by then is reported with this time."""
FAULTS = {"killed": signal.SIGKILL, "frozen": signal.SIGSTOP}
OURS = "quorate"
SENTINEL_CLIENTS = {"python": [OURS, "redis-py"], "javascript": [OURS, "ioredis", "node-redis"], "rust": [OURS, "redis-rs"]}
CLUSTER_CLIENTS = {
    "python": [OURS, "redis-py", "valkey-glide"],
    "javascript": [OURS, "ioredis", "node-redis", "valkey-glide"],
    "rust": [OURS, "redis-rs"],
}


def key_of(language: str, client: str) -> str:
    return f"{{bench}}:{language}:{client}"


def start_sentinel(started: Servers) -> tuple[Server, Server, list[Server]]:
    """Returns the primary, its replica, and the servers that clients are given."""
    primary = started.start()
    replica = started.start(f"replicaof {HOST} {primary.port}")
    wait_until("the replica is in sync", lambda: "master_link_status:up" in replica.call("INFO", "replication"))
    settings = [f"sentinel monitor bench {HOST} {primary.port} 2", "sentinel down-after-milliseconds bench 2000"]
    sentinels = [started.start(*settings, "sentinel failover-timeout bench 5000", is_sentinel=True) for _ in range(3)]
    for one in sentinels:
        wait_until("the sentinels know each other", lambda one=one: "slaves=1,sentinels=3" in one.call("INFO", "sentinel"))
    return primary, replica, sentinels


def start_cluster(started: Servers) -> tuple[Server, Server, list[Server]]:
    nodes = started.start_cluster(1, "cluster-node-timeout 2000", "repl-ping-replica-period 1")
    primary = next(node for node in nodes[:3] if node.call("SET", "{bench}", 1) == "OK")
    replica = next(node for node in nodes if f"master_port:{primary.port}" in node.call("INFO", "replication"))
    wait_until("all nodes list the replica", lambda: all(str(replica.port) in node.call("CLUSTER", "SLOTS") for node in nodes))
    return primary, replica, nodes


def watch(replica: redis.Redis, keys: list[str]) -> dict[str, float]:
    """Returns the seconds from the promotion to the next change of each key."""
    promoted_at: float | None = None
    before: list[object] = []
    delays: dict[str, float] = {}
    deadline = time.monotonic() + 60
    while len(delays) < len(keys) and time.monotonic() < deadline:
        try:
            values, role = replica.pipeline(transaction=False).mget(keys).role().execute()
        except (redis.ConnectionError, redis.exceptions.ClusterDownError):
            # Sentinel closes the clients of the replica that it promotes. A cluster is down until then.
            continue
        now = time.monotonic()
        if promoted_at is None and role[0] == b"master":
            promoted_at, deadline = now, now + LIMIT_S
        if promoted_at is None:
            before = values
        else:
            delays = {key: now - promoted_at for key, old, new in zip(keys, before, values, strict=True) if old != new} | delays
        time.sleep(0.001)
    if promoted_at is None:
        raise TimeoutError("the replica was not promoted")
    return dict.fromkeys(keys, float(LIMIT_S)) | delays


def fail_over(kind: str, fault: signal.Signals, programs: dict[str, Sequence[str]]) -> dict[str, float]:
    clients = CLUSTER_CLIENTS if kind == "cluster" else SENTINEL_CLIENTS
    with servers() as started, ExitStack() as writers:
        primary, replica, seeds = (start_cluster if kind == "cluster" else start_sentinel)(started)
        ports = ",".join(str(seed.port) for seed in seeds)
        keys = []
        for language, names in clients.items():
            for name in names:
                keys.append(key_of(language, name))
                writer = subprocess.Popen([*programs[language], name, kind, ports, keys[-1]], stdout=subprocess.DEVNULL)
                writers.enter_context(writer)
                writers.callback(writer.kill)
        with redis.Redis(HOST, replica.port, protocol=2, retry=None) as observer:
            if kind == "cluster":
                observer.readonly()
            wait_until("every client writes", lambda: all(observer.mget(keys)))
            # The clients' periodic timers must not be in step with the fault.
            time.sleep(1 + random.random())
            primary.process.send_signal(fault)
            return watch(observer, keys)


def count_commands(survivors: list[Server]) -> int:
    """Redirected and rejected commands count only as errors."""
    stats = "".join(one.call("INFO", "stats") for one in survivors)
    return sum(map(int, re.findall(r"total_(?:commands_processed|error_replies):(\d+)", stats)))


def count_lookups(kind: str, fault: signal.Signals, program: Sequence[str], crowd: int) -> int:
    """Returns the commands per second that a crowd sends between the fault and the promotion."""
    with servers() as started, ExitStack() as writers:
        primary, replica, seeds = (start_cluster if kind == "cluster" else start_sentinel)(started)
        ports, survivors = ",".join(str(seed.port) for seed in seeds), [seed for seed in seeds if seed != primary]
        argv = [*program, kind, ports, "{bench}:", str(crowd)]
        writers.callback(writers.enter_context(subprocess.Popen(argv, stdout=subprocess.DEVNULL)).kill)
        wait_until("every client writes", lambda: len(primary.call("KEYS", "{bench}:*").split()) == crowd, 180)
        counts = [(count_commands(survivors), time.monotonic())]
        primary.process.send_signal(fault)
        while not replica.call("ROLE").startswith("master") and counts[-1][1] < counts[0][1] + 60:
            time.sleep(0.05)
            counts.append(
                (count_commands(survivors) - len(counts) * (len(survivors) + (replica in survivors)), time.monotonic())
            )
        return round((counts[-2][0] - counts[0][0]) / (counts[-2][1] - counts[0][1]))


def compare_lookups(
    kind: str, fault: signal.Signals, program: Sequence[str], peer: str, crowd: int
) -> tuple[str, float | None]:
    """Returns a description of our lookups and the peer's, and their ratio."""
    ours = count_lookups(kind, fault, [*program, OURS], crowd)
    try:
        theirs = count_lookups(kind, fault, [*program, peer], crowd)
    except TimeoutError as error:
        return f"{ours} lookups a second; the peer failed: {error}", None
    return f"{ours} against {theirs} lookups a second", ours / max(theirs, 1)


def main(rust_benches: str) -> None:
    programs: dict[str, Sequence[str]] = {
        "python": [sys.executable, str(HERE / "writer.py")],
        "javascript": ["node", str(HERE.parent / "js" / "writer.mjs")],
        "rust": [rust_benches, "writer"],
    }
    for kind, clients in [("sentinel", SENTINEL_CLIENTS), ("cluster", CLUSTER_CLIENTS)]:
        for fault, number in FAULTS.items():
            runs = [fail_over(kind, number, programs) for _ in range(FAILOVERS)]
            medians = {key: statistics.median(run[key] for run in runs) * 1e9 for key in runs[0]}
            for language, names in clients.items():
                for peer in names[1:]:
                    ours, theirs = medians[key_of(language, OURS)], medians[key_of(language, peer)]
                    row = {"suite": "failover", "workload": f"{kind}, primary {fault}", "language": language, "peer": peer}
                    figures = {
                        "unit": "failover",
                        "ours_ns": ours,
                        "peer_ns": theirs,
                        "ratio": ours / theirs if theirs else None,
                    }
                    print(json.dumps(row | figures), flush=True)
            peers = [(language, peer) for language, names in clients.items() for peer in names[1:]]
            language, peer = min(peers, key=lambda each: medians[key_of(*each)])
            for crowd in CROWDS:
                row = {"suite": "failover", "language": language, "peer": peer, "unit": "second"}
                lookups, ratio = compare_lookups(kind, number, programs[language], peer, crowd)
                workload = f"{kind}, primary {fault}, {crowd} clients: {lookups}"
                print(json.dumps(row | {"workload": workload, "ours_ns": None, "peer_ns": None, "ratio": ratio}), flush=True)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    resource.setrlimit(resource.RLIMIT_NOFILE, (20_000, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    main(*sys.argv[1:])
