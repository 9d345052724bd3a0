"""Benchmarks the Python package against hiredis and redis-py.

    python bench.py client|cluster|drop-ins|etcd|growth|raft-kv|resharding|resp|slots|testing [--data DIR]

Requires `quorate` and `requirements.txt`. The workloads come from `quorate-benches gen`, which is run unless --data
names a directory that already has them. Results are JSON lines in the same format as the Rust benchmarks'.
"""

import argparse
import binascii
import gc
import json
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import hiredis
from client import client
from cluster import cluster
from etcd import etcd
from growth import growth
from quorate.cluster import key_slot, key_slots
from quorate.compat import hiredis as compat
from quorate.resp import NEED_MORE, Decoder, encode_command, encode_pipeline
from raft_kv import raft_kv
from redis.crc import key_slot as redis_key_slot
from resharding import resharding
from testing import testing
from under_redis_py import under_redis_py

WINDOW_NS = 8_000_000
PAIRS = 21
UNITS = {
    "w1": ("reply", 10_000),
    "w2": ("reply", 10_000),
    "w3": ("element", 100_000),
    "w4": ("reply", 200),
    "w5": ("leaf", 89_600),
    "w6": ("reply", 100_000),
}
PIECES = {"64 KiB": 65_536, "16 KiB": 16_384, "1460 B": 1_460}


def line(
    suite: str,
    workload: str,
    unit: str,
    count: int,
    peer: str,
    ours: Callable[[], object],
    theirs: Callable[[], object],
    clock: Callable[[], int] = time.thread_time_ns,
) -> None:
    """Runs both sides alternately in windows of a few milliseconds, and prints the median times and the median ratio.

    The default clock is the thread's CPU time, so other programs do not count. Runs over 300 ms get only three pairs.
    """
    gc.collect()
    our_repeats, our_run = repeats(ours, clock)
    peer_repeats, peer_run = repeats(theirs, clock)
    pairs = 3 if max(our_run, peer_run) > 300_000_000 else PAIRS
    our_times, peer_times = [], []
    for pair in range(pairs):
        # Alternate the order, so that neither side always inherits the other's cache state.
        turns = [(our_times, our_repeats, ours), (peer_times, peer_repeats, theirs)]
        for times, runs, call in turns if pair % 2 == 0 else reversed(turns):
            times.append(measure(runs, call, clock) / count)
    result = {
        "suite": suite,
        "workload": workload,
        "language": "python",
        "peer": peer,
        "ours_ns": round(statistics.median(our_times), 3),
        "peer_ns": round(statistics.median(peer_times), 3),
        "ratio": round(statistics.median(o / p for o, p in zip(our_times, peer_times, strict=True)), 4),
        "unit": unit,
    }
    print(json.dumps(result), flush=True)


def repeats(call: Callable[[], object], clock: Callable[[], int]) -> tuple[int, float]:
    """Returns the number of runs that fill a window, and the nanoseconds per run."""
    call()
    run = measure(1, call, clock)
    if run < WINDOW_NS / 10:
        run = measure(10, call, clock)
    return max(1, round(WINDOW_NS / max(run, 1))), run


def measure(runs: int, call: Callable[[], object], clock: Callable[[], int]) -> float:
    """Returns the nanoseconds per run."""
    start = clock()
    for _ in range(runs):
        call()
    return (clock() - start) / runs


def pieces_of(data: bytes, size: int) -> list[bytes]:
    return [data[at : at + size] for at in range(0, len(data), size)]


def ours_decode(decoder: Decoder, pieces: list[bytes]) -> None:
    for piece in pieces:
        decoder.feed(piece)
        decoder.poll_all()


def ours_poll(decoder: Decoder, pieces: list[bytes]) -> None:
    for piece in pieces:
        decoder.feed(piece)
        while decoder.poll() is not NEED_MORE:
            pass


def ours_iterate(decoder: Decoder, pieces: list[bytes]) -> None:
    for piece in pieces:
        decoder.feed(piece)
        for _ in decoder:
            pass


def hiredis_decode(reader: hiredis.Reader | compat.Reader, pieces: list[bytes]) -> None:
    for piece in pieces:
        reader.feed(piece)
        while reader.gets() is not False:
            pass


def replies_of_ours(decoder: Decoder, pieces: list[bytes]) -> Iterator[Any]:
    for piece in pieces:
        decoder.feed(piece)
        yield from decoder.poll_all()


def replies_of_hiredis(reader: hiredis.Reader, pieces: list[bytes]) -> Iterator[Any]:
    for piece in pieces:
        reader.feed(piece)
        while (reply := reader.gets()) is not False:
            yield reply


def resp(data: Path) -> None:
    for name, (unit, count) in UNITS.items():
        whole = (data / f"{name}.resp").read_bytes()
        for kind, options in {"bytes": {}, "str": {"encoding": "utf-8"}}.items():
            for how, size in PIECES.items():
                pieces = pieces_of(whole, size)
                replies = zip(
                    replies_of_ours(Decoder(**options), pieces),
                    replies_of_hiredis(hiredis.Reader(**options), pieces),
                    strict=True,
                )
                assert all(ours == theirs for ours, theirs in replies), f"{name} {kind} {how}"
                decoder = Decoder(**options)
                theirs = partial(hiredis_decode, hiredis.Reader(**options), pieces)
                compare = partial(line, "resp", unit=unit, count=count)
                compare(
                    f"{name} {kind} {how}", peer="hiredis 3.5 Reader", ours=partial(ours_decode, decoder, pieces), theirs=theirs
                )
                if how == "16 KiB" and len(pieces) < count:
                    for way, decode in {"one by one": ours_iterate, "Decoder.poll": ours_poll}.items():
                        ours = partial(decode, decoder, pieces)
                        compare(f"{name} {kind} {how}, {way}", peer="hiredis 3.5 Reader", ours=ours, theirs=theirs)
        ours = partial(ours_decode, Decoder(), [whole])
        line("resp", f"{name} bytes whole", unit, count, "limit: memcpy", ours, partial(bytearray, whole))
    encode(data)


def drop_ins(data: Path) -> None:
    """Benchmarks `quorate.compat.hiredis`: directly with redis-py's call pattern, and under redis-py itself."""
    for name, (unit, count) in UNITS.items():
        whole = (data / f"{name}.resp").read_bytes()
        for kind, options in {"bytes": {}, "str": {"encoding": "utf-8"}}.items():
            for how, size in PIECES.items():
                readers = compat.Reader(**options), hiredis.Reader(**options)
                ours, theirs = (partial(hiredis_decode, reader, pieces_of(whole, size)) for reader in readers)
                line("drop-ins", f"{name} {kind} {how}", unit, count, "hiredis 3.5 Reader", ours, theirs)
    commands = [tuple(command.split(" ")) for command in (data / "w7.txt").read_text().splitlines()]
    ours, theirs = (partial(each, module.pack_command, commands) for module in (compat, hiredis))
    line("drop-ins", "w7", "command", len(commands), "hiredis 3.5 pack_command", ours, theirs)
    under_redis_py(line)


def encode(data: Path) -> None:
    texts = [tuple(command.split(" ")) for command in (data / "w7.txt").read_text().splitlines()]
    for kind, commands in {"str": texts, "bytes": [tuple(arg.encode() for arg in command) for command in texts]}.items():
        assert all(encode_command(*command) == hiredis.pack_command(command) for command in commands)
        compare = partial(line, "resp", unit="command", count=len(commands), peer="hiredis 3.5 pack_command")
        ours, theirs = partial(each, encode_command, commands), partial(each, hiredis.pack_command, commands)
        compare(f"w7 {kind} one by one", ours=ours, theirs=theirs)
        hundreds = [commands[at : at + 100] for at in range(0, len(commands), 100)]
        assert all(encode_pipeline(hundred) == pack_all(hundred) for hundred in hundreds)
        ours, theirs = partial(each, encode_pipeline, hundreds), partial(each, pack_all, hundreds)
        compare(f"w7 {kind} by the hundred", ours=ours, theirs=theirs)


def pack_all(commands: list[tuple[Any, ...]]) -> bytes:
    return b"".join(map(hiredis.pack_command, commands))


def each(call: Callable[[Any], object], items: list[Any]) -> None:
    for item in items:
        call(item)


def slots(data: Path) -> None:
    for name, keys in workloads_of_keys(data):
        texts = [key.decode() for key in keys]
        assert [key_slot(key) for key in keys] == [redis_key_slot(key) for key in keys] == key_slots(keys) == key_slots(texts)
        compare = partial(line, "slots", unit="key", count=len(keys))
        for kind, given, theirs in [
            ("bytes", keys, partial(each, redis_key_slot, keys)),
            # redis-py encodes text before it hashes it.
            ("str", texts, partial(each, lambda key: redis_key_slot(key.encode()), texts)),
        ]:
            compare(f"slot {name} {kind}", peer="redis-py 8.2 key_slot", ours=partial(each, key_slot, given), theirs=theirs)
            compare(f"batch {name} {kind}", peer="redis-py 8.2 key_slot", ours=partial(key_slots, given), theirs=theirs)
        # The standard library's CRC, without the hash tag scan, shows the cost of a call into C.
        compare(
            f"slot {name} bytes",
            peer="limit: binascii.crc_hqx",
            ours=partial(each, key_slot, keys),
            theirs=partial(each_crc, keys),
        )


def each_crc(keys: list[bytes]) -> None:
    for key in keys:
        binascii.crc_hqx(key, 0)


def workloads_of_keys(data: Path) -> Iterator[tuple[str, list[bytes]]]:
    for part in (data / "keys.txt").read_bytes().split(b"# ")[1:]:
        name, *keys = part.splitlines()
        yield name.decode(), keys


def main() -> None:
    parser = argparse.ArgumentParser(description="Benchmarks the Python package against its peers.")
    parser.add_argument(
        "suite",
        choices=["client", "cluster", "drop-ins", "etcd", "growth", "raft-kv", "resharding", "resp", "slots", "testing"],
    )
    parser.add_argument("--data", type=Path, help="a directory that `quorate-benches gen` has filled")
    parser.add_argument("--json", action="store_true", help="has no effect: the output is always JSON")
    args = parser.parse_args()
    suites = {
        "client": lambda _: client(partial(line, clock=time.process_time_ns)),
        "etcd": lambda _: etcd(partial(line, clock=time.process_time_ns)),
        "growth": lambda _: growth(),
        "raft-kv": lambda _: raft_kv(),
        "resharding": lambda _: resharding(),
        "testing": lambda _: testing(partial(line, clock=time.process_time_ns)),
        "cluster": partial(cluster, line=line),
        "drop-ins": drop_ins,
        "resp": resp,
        "slots": slots,
    }
    suite = suites[args.suite]
    if args.data is not None:
        suite(args.data)
        return
    with tempfile.TemporaryDirectory() as directory:
        generate = ["cargo", "run", "--quiet", "--release", "--package", "quorate-benches", "--", "gen", directory]
        subprocess.run(generate, check=True, cwd=Path(__file__).parent)
        suite(Path(directory))


if __name__ == "__main__":
    main()
