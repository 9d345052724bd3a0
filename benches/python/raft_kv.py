"""Measures the writes per second of examples/raft-kv, which syncs, beside PySyncObj, which does not.

Each has three processes. 50 callers in the leader's process each wait for a write of 100 bytes before the next.
PySyncObj has a journal file and runs with several timer settings, of which the best counts.
"""

import asyncio
import contextlib
import json
import logging
import multiprocessing
import socket
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from multiprocessing.connection import Connection
from pathlib import Path

from pysyncobj import SyncObj, SyncObjConf
from pysyncobj.batteries import ReplDict

sys.path.append(str(Path(__file__).resolve().parents[2] / "examples/raft-kv"))
import replica
from kv import Store

CALLERS, KEYS, VALUE, SECONDS, ROUNDS = 50, 10_000, "v" * 100, 3, 3
TUNINGS = [(style, period) for style in ("threads", "callbacks") for period in (0.0001, 0.0005, 0.002)]


def our_member(path: Path, address: str, addresses: list[str], result: Connection) -> None:
    disk = replica.new_member(path, address)
    if address == addresses[0]:
        replica.start_group(disk, replica.State(Store, None))
    while disk.get("group") is None:
        time.sleep(0.1)
        with contextlib.suppress(ConnectionError):
            replica.join(disk, addresses[0])
    disk.db.close()
    member, count = replica.Replica(Store, path), 0

    async def call(end: float) -> None:
        nonlocal count
        while time.monotonic() < end:
            await member.write(["set", str(count % KEYS), VALUE])
            count += 1

    async def run() -> None:
        running = asyncio.create_task(member.run())
        while member.node.role != "leader" or len(member.node.conf_state.voters) < 3:
            await asyncio.wait([running], timeout=0.1)
        await asyncio.gather(*map(call, [time.monotonic() + SECONDS] * CALLERS))
        result.send(count / SECONDS)
        await running

    asyncio.run(run())


def their_member(path: Path, address: str, addresses: list[str], result: Connection, style: str, period: float) -> None:
    config = SyncObjConf(
        journalFile=str(path),
        fullDumpFile=f"{path}.dump",
        appendEntriesPeriod=period,
        autoTickPeriod=period,
        connectionRetryTime=0.1,
    )
    logging.disable()  # Under this load, it logs many truncations.
    values, count = ReplDict(), 0
    member = SyncObj(address, addresses, config, consumers=[values])
    while member.getStatus()["leader"] != member.selfNode or not all(map(member.isNodeConnected, member.otherNodes)):
        time.sleep(0.1)

    def call_back(_value: object, error: int) -> None:
        nonlocal count
        count += error == 0
        values.set(str(count % KEYS), VALUE, callback=call_back)

    def call() -> None:
        nonlocal count
        while True:
            values.set(str(count % KEYS), VALUE, sync=True)
            count += 1

    for _ in range(CALLERS):
        threading.Thread(target=call if style == "threads" else lambda: call_back(None, 1), daemon=True).start()
    before = count
    time.sleep(SECONDS)
    result.send((count - before) / SECONDS)


def writes_per_second(member: Callable[..., None], *tuning: object) -> float:
    with contextlib.ExitStack() as stack:
        listeners = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(3)]
        addresses = [f"127.0.0.1:{listener.getsockname()[1]}" for listener in listeners]
    receiver, sender = multiprocessing.Pipe()
    # The system's folder for temporary files may be in memory, where a sync is free.
    with tempfile.TemporaryDirectory(dir=".", ignore_cleanup_errors=True) as folder, contextlib.ExitStack() as stack:
        for number, address in enumerate(addresses):
            process = multiprocessing.Process(
                target=member, args=(Path(folder, str(number)), address, addresses, sender, *tuning)
            )
            process.start()
            stack.callback(process.join)
            stack.callback(process.kill)
        if not receiver.poll(60):
            raise TimeoutError("no member became leader")
        return float(receiver.recv())


def raft_kv() -> None:
    rounds = [
        [writes_per_second(our_member), *(writes_per_second(their_member, *one) for one in TUNINGS)] for _ in range(ROUNDS)
    ]
    ours, *theirs = map(statistics.median, zip(*rounds, strict=True))
    for style in ("threads", "callbacks"):
        rate, period = max((rate, period) for rate, (kind, period) in zip(theirs, TUNINGS, strict=True) if kind == style)
        names = {"suite": "raft-kv", "workload": f"{CALLERS} callers", "language": "python", "unit": "write"}
        times = {"ours_ns": round(1e9 / ours), "peer_ns": round(1e9 / rate), "ratio": round(rate / ours, 3)}
        print(json.dumps({**names, "peer": f"PySyncObj, {style}, {period * 1000} ms", **times}), flush=True)
