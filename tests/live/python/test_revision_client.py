"""The clients of `quorate.revision` at a real etcd."""

from __future__ import annotations

import subprocess
import threading
from collections.abc import Iterator
from typing import Any

import pytest
from etcd import Driver, Etcd, program
from quorate.revision import prefix_end
from quorate.revision.client import (
    Changed,
    Elected,
    Election,
    Failed,
    Held,
    Leader,
    Mutex,
    Observer,
    Released,
    Relisting,
    Resigned,
    WatchTracker,
)


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Etcd]:
    etcd = Etcd(tmp_path_factory.mktemp("etcd"))
    yield etcd
    etcd.close()


def test_lock_passes_in_order_between_mutexes_and_etcdctl(etcd: Etcd) -> None:
    first, last = (Mutex("lock", etcd.lease()) for _ in range(2))
    holder, waiter = Driver(etcd.port, first), Driver(etcd.port, last)
    first.lock()
    held = holder.next()
    assert isinstance(held, Held)

    command = [program("etcdctl"), f"--endpoints=127.0.0.1:{etcd.port}", "lock", "lock", "echo", "ours"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as theirs:
        try:
            while int(etcd.ask("/v3/kv/range", key="lock/", range_end="lock0").get("count", 0)) < 2:
                assert theirs.poll() is None
            last.lock()
            assert waiter.next(patience=0) is None
            first.unlock()
            assert holder.next() == Released()
            # It has the lock as long as its command runs.
            assert theirs.communicate()[0] == b"ours\n"
        finally:
            theirs.kill()
    then = waiter.next()
    assert isinstance(then, Held)
    assert then.token > held.token + 1, "etcdctl was in between"

    etcd.ask("/v3/lease/revoke", ID=int(last.key.split(b"/")[1], 16))
    last.lock()
    lost = waiter.next()
    assert isinstance(lost, Failed)
    assert lost.error.code == "session_expired"


def test_observer_sees_each_elected_leader(etcd: Etcd) -> None:
    observer = Driver(etcd.port, Observer("e"))
    assert observer.next() == Leader(None)
    candidates = [Election("e", etcd.lease()) for _ in range(2)]
    drivers = [Driver(etcd.port, candidate) for candidate in candidates]
    for candidate, value in zip(candidates, ("one", "two"), strict=True):
        candidate.campaign(value)
    assert isinstance(drivers[0].next(), Elected)
    assert drivers[1].next(patience=0) is None
    assert observer.next().kv.value == b"one"
    candidates[0].resign()
    assert drivers[0].next() == Resigned()
    assert isinstance(drivers[1].next(), Elected)
    assert observer.next().kv.value == b"two"


def told(change: Any) -> tuple[int, list[tuple[str, bytes, bytes]], bool]:
    assert isinstance(change, Changed), change
    events = [(event.type, event.kv.key, event.kv.value) for event in change.events]
    return change.revision, events, change.relisted


def test_watch_misses_no_event_across_disconnects(etcd: Etcd) -> None:
    watcher = Driver(etcd.port, WatchTracker("w/", prefix_end("w/"), progress_ms=None))
    assert watcher.next() == Relisting("start")
    assert told(watcher.next())[1:] == ([], True)
    written = []

    def write() -> None:
        for number in range(200):
            key, value = f"w/{number % 7}", str(number)
            written.append((etcd.put(key, value), [("PUT", key.encode(), value.encode())], False))

    writer = threading.Thread(target=write)
    writer.start()
    seen: list[Any] = []
    while not seen or seen[-1][1][0][2] != b"199":
        seen.append(told(watcher.next()))
        if len(seen) % 9 == 0:
            watcher.cut()
    writer.join()
    assert seen == written


def test_watch_relists_after_a_compaction_and_reports_the_difference(etcd: Etcd) -> None:
    for key in ("s/1", "s/2"):
        etcd.put(key, "a")
    watcher = Driver(etcd.port, WatchTracker("s/", prefix_end("s/"), progress_ms=None))
    assert watcher.next() == Relisting("start")
    assert [key for _, key, _ in told(watcher.next())[1]] == [b"s/1", b"s/2"]
    watcher.cut()
    etcd.delete("s/1")
    etcd.put("s/3", "a")
    last = etcd.put("s/2", "b")
    etcd.ask("/v3/kv/compaction", revision=last)
    assert watcher.next() == Relisting("compacted")
    difference = [("PUT", b"s/3", b"a"), ("PUT", b"s/2", b"b"), ("DELETE", b"s/1", b"")]
    assert told(watcher.next()) == (last, difference, True)
