"""Nothing is kept: not by replies of any type, not by errors, not by objects that were let go of."""

from __future__ import annotations

import contextlib
import copy
import gc
import sys
import tracemalloc
from collections.abc import Callable
from typing import Any

import pytest
from quorate import cluster, raft, revision, sentinel, sim
from quorate.cluster import group_by_slot, key_slots
from quorate.cluster.node import Config as NodeConfig
from quorate.cluster.node import Message, Node
from quorate.cluster.planning import create
from quorate.compat import hiredis
from quorate.resp import (
    Attributed,
    Decoder,
    EncodeError,
    Encoder,
    Pairs,
    ProtocolError,
    Push,
    ReplyError,
    RequestDecoder,
    Verbatim,
    encode,
    encode_command,
    encode_pipeline,
)
from quorate.revision import client as etcd

TIMES = 20_000
PER = 100
"""Replies in one feed."""


def drain(data: bytes, **options: Any) -> Callable[[], None]:
    decoder = Decoder(**options)
    many = data * PER

    def work() -> None:
        decoder.feed(many)
        assert len(decoder.poll_all()) == PER

    return work


def refused(data: bytes, error: type[Exception], **options: Any) -> Callable[[], None]:
    decoder = Decoder(**options)

    def work() -> None:
        for _ in range(PER):
            decoder.feed(data)
            try:
                decoder.poll()
            except error:
                decoder.reset()
            else:
                raise AssertionError("no error")

    return work


def calls(call: Callable[[], Any], error: type[Exception] = NotImplementedError) -> Callable[[], None]:
    def work() -> None:
        for _ in range(PER):
            with contextlib.suppress(error):
                call()

    return work


def reserved() -> Callable[[], None]:
    decoder = Decoder()

    def work() -> None:
        for _ in range(PER):
            view = decoder.reserve(100)
            view[:5] = b"+OK\r\n"
            decoder.commit(5)
            decoder.poll()
            decoder.reserve(50)

    return work


def hired() -> None:
    reader = hiredis.Reader(encoding="utf-8")
    reader.feed(b"%1\r\n+a\r\n$1\r\nb\r\n>1\r\n+p\r\n-ERR no\r\nx")
    assert [type(reader.gets()) for _ in range(3)] == [dict, hiredis.PushNotification, hiredis.ReplyError]
    with contextlib.suppress(hiredis.ProtocolError):
        reader.gets()


def group() -> Callable[[], None]:
    """A leader and a follower: time, proposals, reads, traces, refusals, bytes on the wire; compacted as they go."""
    configs = [raft.Config(id=id, seed=id, trace=True, check_quorum=True) for id in (1, 2)]
    nodes = {config.id: raft.Node(config, raft.Stored.group([1, 2]), group_id=None) for config in configs}

    def settle() -> None:
        while outputs := [(node, output) for node in nodes.values() for output in node.drain()]:
            for node, output in outputs:
                match output:
                    case raft.Send(message):
                        nodes[message.to].step_many([raft.Message.decode(message.encode())])
                    case raft.Persist(ticket):
                        node.persisted(ticket)
                    case raft.Apply(entries):
                        node.applied(entries[-1].index)
                        with contextlib.suppress(raft.NotCompactable):
                            node.compact(max(entries[-1].index - 5, 0))

    nodes[1].campaign()
    settle()

    def work() -> None:
        for _ in range(PER // 10):
            for node in nodes.values():
                node.tick()
            proposed = nodes[1].propose(b"x" * 50)
            nodes[2].read_index("read")
            assert isinstance(proposed, raft.Proposed)
            with contextlib.suppress(raft.LocalMessage):
                nodes[1].step(raft.Message("hup"))
            settle()
            assert nodes[1].status().log.applied == proposed.index
            assert nodes[1].status().first_index > proposed.index - 10

    return work


A, B = ("10.0.0.1", 1), ("10.0.0.2", 1)
NODES = "aa 10.0.0.1:1@2 master - 0 0 1 connected 0-8191\nbb 10.0.0.2:1@2 master - 0 0 2 connected 8192-16383\n"
MAP = cluster.SlotMap.from_nodes(NODES, A)


def routed() -> Callable[[], None]:
    """Commands of every fate: answered, sent elsewhere, split, lost."""
    router = cluster.Router(cluster.RouterConfig([A], refresh_every_ms=0, retry_writes=True))
    router.topology(MAP, 0)
    now = 0

    def work() -> None:
        nonlocal now
        for _ in range(PER // 10):
            now += 1_000
            router.submit(["SET", "foo", "x" * 50], now)
            router.submit(["MGET", "foo", "bar"], now)
            while outputs := router.drain():
                for output in outputs:
                    match output:
                        case cluster.Send(id, node, replies=1) if id % 7 == 0:
                            router.reply(id, ReplyError(f"ASK 12182 {node}"), now)
                        case cluster.Send(id) if id % 5 == 0:
                            router.lost(id, True, now)
                        case cluster.Send(id, _, data, replies):
                            for _ in range(replies):
                                router.reply(id, [{b"a": [None]}] if b"MGET" in data else b"OK", now)
                        case cluster.Refresh():
                            router.topology(MAP, now)
                now += 1_000
                router.tick(now)
        assert router.pending < 50

    return work


def remembered() -> Callable[[], None]:
    """A store that is written, read, watched and compacted as it goes; and a lock, an observer and a cache that come and go."""
    store = revision.Store()
    store.lease_grant(3600, 1, now=0)
    store.watch(9, "k", "l", prev_kv=True)

    def settle(*clients: etcd.Client) -> None:
        busy = True
        while busy:
            news = [output for output in store.drain() if isinstance(output, revision.News) and output.stream < len(clients)]
            for output in news:
                clients[output.stream].watched(output.response, now=0)
            busy = bool(news)
            for stream, client in enumerate(clients):
                for said in client.drain():
                    busy = True
                    match said:
                        case etcd.Call(id, path, body):
                            client.answer(id, store.serve(path, body)[1], now=0)
                        case etcd.Watch(body):
                            store.serve_watch(stream, body)

    def work() -> None:
        mutex, observer, cache = etcd.Mutex("lock", 1), etcd.Observer("lock"), etcd.WatchCache("k", "l")
        mutex.lock()
        settle(mutex, observer, cache)
        assert mutex.is_held
        for _ in range(PER // 10):
            store.put("key", "x" * 500)
            store.txn([mutex.guard()], [revision.PutRequest("kez", "1", prev_kv=True), revision.RangeRequest("k", "l")])
            store.delete_range("kez", prev_kv=True)
            with contextlib.suppress(revision.RevisionError):
                store.put("")
            settle(mutex, observer, cache)
        assert cache.range("k", "l").count == 1
        mutex.unlock()
        settle(mutex, observer, cache)
        for stream in range(3):
            store.close_stream(stream)
        store.compact(store.revision, physical=True)
        assert store.size[0] < 10

    return work


def meet() -> Node:
    node = Node(NodeConfig(id="a" * 40, port=7000, seed=1, trace=True), 0)
    node.command(["CLUSTER", "MEET", "127.0.0.1", 7001], 0)
    return node


NODE = meet()
NODE_STATE = NODE.state()


def locking() -> bytes:
    mutex = etcd.Mutex("lock", 1)
    mutex.lock()
    return mutex.state()


STORE = revision.Store()
STORE.put("key", "value")
MUTEX_STATE = locking()


class Odd:
    """Cannot be encoded."""


MESSAGE = raft.Message(
    "snap",
    to=1,
    entries=[raft.Entry(1, 2, "conf_change_v2", raft.ConfChange().add_node(4).encode())],
    snapshot=raft.Snapshot(7, 3, raft.ConfState([1, 2]), b"state"),
    context="c",
)

STATE = raft.Node(raft.Config(id=1, seed=2), raft.Stored.group([1]), group_id=None).state()

WORLD = sim.World("raft", nodes=3)
WORLD.run_for(sim.SECOND)

WORKS = {
    "strings": drain(b"$5\r\nhello\r\n"),
    "simple strings": drain(b"+OK\r\n"),
    "text": drain("$6\r\nhällo\r\n".encode(), encoding="utf-8"),
    "numbers": drain(b"*3\r\n:1234567890123\r\n,1.5\r\n(123456789012345678901234567890\r\n"),
    "long numbers": drain(b"(%s\r\n" % (b"7" * 2000)),
    "arrays": drain(b"*2\r\n*1\r\n$3\r\nabc\r\n*0\r\n"),
    "maps": drain(b"%2\r\n$3\r\nkey\r\n$5\r\nvalue\r\n+other\r\n%1\r\n:1\r\n:2\r\n"),
    "pairs": drain(b"%2\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\na\r\n$1\r\nc\r\n"),
    "unhashable keys": drain(b"%2\r\n*1\r\n:1\r\n$1\r\nb\r\n$1\r\na\r\n$1\r\nc\r\n"),
    "sets": drain(b"~2\r\n$1\r\na\r\n$1\r\nb\r\n", sets="set"),
    "sets as lists": drain(b"~2\r\n*0\r\n$1\r\nb\r\n", sets="set"),
    "equal elements": drain(b"~2\r\n$1\r\na\r\n$1\r\na\r\n", sets="set"),
    "pushes": drain(b">2\r\n+message\r\n$3\r\nabc\r\n"),
    "replied errors": drain(b"-ERR no such key\r\n"),
    "errors in arrays": drain(b"*2\r\n-ERR no\r\n!5\r\nERR b\r\n"),
    "verbatim": drain(b"=7\r\nmkd:abc\r\n"),
    "verbatim text": drain(b"=7\r\nmkd:abc\r\n", encoding="utf-8"),
    "attributes": drain(b"|1\r\n+a\r\n:1\r\n|1\r\n+a\r\n$1\r\nx\r\n$1\r\nb\r\n", attributes=True),
    "streams": drain(b"*?\r\n$?\r\n;1\r\na\r\n;0\r\n%?\r\n+a\r\n+b\r\n.\r\n.\r\n"),
    "protocol errors": refused(b"*2\r\n$3\r\nabc\r\n@", ProtocolError),
    "decode errors": refused(b"*3\r\n%1\r\n+key\r\n+value\r\n$3\r\nabc\r\n+\xff\r\n", UnicodeDecodeError, encoding="utf-8"),
    "decode errors in pairs": refused(b"%2\r\n*0\r\n*0\r\n+\xff\r\n+a\r\n", UnicodeDecodeError, encoding="utf-8"),
    "commands": calls(lambda: encode_command("SET", b"key", 123, 1.5, bytearray(b"x"), 2**70, *["more"] * 10)),
    "refused commands": calls(lambda: encode_command("SET", bytearray(b"x"), None), TypeError),
    "pipelines": calls(lambda: encode_pipeline([("GET", "a"), ["GET", bytearray(b"b")]])),
    "encode": calls(lambda: encode([{"a": 1, "b": (1, {2}, Verbatim(b"x"), ReplyError("E"))}, 2**70])),
    "refused encode": calls(lambda: encode([[{"a": Odd()}]]), TypeError),
    "refused push": calls(lambda: encode([{"a": Push([1])}]), EncodeError),
    "slots": calls(lambda: (key_slots(["a", b"b", bytearray(b"c")]), group_by_slot(["a", b"b"]))),
    "refused slots": calls(lambda: key_slots(["a", None]), TypeError),
    "slot maps": calls(lambda: (cluster.SlotMap.from_nodes(NODES, A).ranges(), MAP.group_by_node(["a", b"b"]), MAP.coverage())),
    "moved slots": calls(lambda: (moved := copy.copy(MAP)).apply_moved(1, B) and (moved.nodes, moved.diff(MAP), moved.shards)),
    "refused maps": calls(lambda: cluster.SlotMap.from_slots([[0, 5, ["a", 1]], [0, "x"]], A), cluster.TopologyError),
    "plans": calls(lambda: [part.argv(["MGET", "a", "b"]) for part in cluster.plan(["MGET", "a", "b"], MAP).parts]),
    "refused plans": calls(lambda: cluster.plan(["SUNION", "foo", "bar"], MAP), cluster.PlanError),
    "merged replies": calls(lambda: cluster.merge(cluster.plan(["MGET", "a", "b"], MAP), [[b"a"], [{b"b": {1}}]])),
    "failed parts": calls(lambda: cluster.merge(cluster.plan(["DEL", "a", "b"], MAP), [OSError(), 1]), cluster.MergeError),
    "keys and redirects": calls(lambda: (cluster.keys_of(["GET", "a"]), cluster.Redirect.parse("MOVED 1 a:1"))),
    "a router": routed(),
    "a store and its clients": remembered(),
    "stores": calls(lambda: revision.Store.from_state(copy.copy(STORE).state()).restore(STORE.snapshot())),
    "clients of etcd": calls(lambda: [repr(output) for output in etcd.Client.from_state(MUTEX_STATE).drain()]),
    "refused requests": calls(lambda: STORE.txn([revision.Compare("a")], [revision.PutRequest("")]), revision.RevisionError),
    "refused answers": calls(lambda: etcd.Observer("e").watched("<html>", now=0), revision.RevisionError),
    "creations": calls(lambda: create([A, B, ("c", 1)])),
    "nodes of a cluster": calls(lambda: [repr(output) for output in Node.from_state(NODE_STATE).drain()]),
    "refused bytes of the bus": calls(lambda: Message.decode(b"RCmb"), cluster.node.BusError),
    "decoders": calls(lambda: Decoder(encoding="utf-8").feed(b"*2\r\n:1\r\n")),
    "readers of hiredis": calls(hired),
    "encoders": calls(lambda: Encoder().array(5)),
    "request decoders": calls(lambda: RequestDecoder().feed(b"GET a\r\n")),
    "reserved": reserved(),
    "tokens": calls(Decoder().tokens),
    "a group": group(),
    "nodes": calls(lambda: copy.copy(raft.Node(raft.Config(id=1, seed=2), raft.Stored.group([1]), group_id=None))),
    "refused nodes": calls(lambda: raft.Node(raft.Config(id=0, seed=2), raft.Stored(), group_id=None), raft.ConfigError),
    "ready nodes": calls(lambda: raft.ReadyNode(raft.Config(id=1, seed=2), raft.Stored.group([1])).ready()),
    "states": calls(lambda: raft.Node.from_state(STATE).state()),
    "refused states": calls(lambda: raft.Node.from_state(STATE[1:]), raft.StateError),
    "members": calls(
        lambda: raft.Members(raft.ConfState([1, 2])).changed(raft.ConfChange().add_node(3)).committed({1: 2, 3: 4})
    ),
    "worlds": calls(lambda: sim.World("raft", nodes=3, loss=0.1).run_for(1)),
    "views": calls(lambda: (WORLD.view(), WORLD.events(WORLD.event_count - 5), WORLD.moment(), WORLD.report())),
    "refused actions": calls(lambda: WORLD.act("restart 1"), sim.SimError),
    "messages": calls(lambda: raft.Message.decode(MESSAGE.encode("raft_rs"), "raft_rs")),
    "values of messages": calls(lambda: (repr(MESSAGE), hash(MESSAGE), MESSAGE.snapshot, MESSAGE.entries[0].conf_change())),
    "refused messages": calls(lambda: raft.Message.decode(b"\x08"), raft.WireError),
    "wrong entries": calls(lambda: raft.Message("app", entries=[MESSAGE.entries[0], b"x"]), TypeError),  # type: ignore[list-item]
}

LONG = (
    *("decoders", "long numbers", "nodes", "ready nodes", "states", "worlds", "views"),
    *(
        "slot maps",
        "moved slots",
        "refused maps",
        "a router",
        "nodes of a cluster",
        "a store and its clients",
        "clients of etcd",
    ),
)


@pytest.mark.parametrize("name", WORKS)
def test_allocated_blocks_do_not_grow(name: str) -> None:
    work = WORKS[name]
    rounds = TIMES // PER // (4 if name in LONG else 1)
    for _ in range(20):  # Caches fill, buffers grow.
        work()
    before = blocks()
    for _ in range(rounds):
        work()
    # A leak of one object in each reply would be thousands.
    assert blocks() - before < 200


def blocks() -> int:
    """How many blocks of memory Python has in use, but for what it keeps to be faster."""
    forget = getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache
    forget()
    gc.collect()
    return sys.getallocatedblocks()


def test_traced_memory_does_not_grow() -> None:
    work = WORKS["maps"]
    for _ in range(20):
        work()
    gc.collect()
    tracemalloc.start()
    try:
        before, _ = tracemalloc.get_traced_memory()
        for _ in range(TIMES // PER):
            work()
        gc.collect()
        after, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert after - before < 50_000


def resident() -> int:
    with open("/proc/self/statm") as file:
        return int(file.read().split()[1]) * 4096


@pytest.mark.skipif(not sys.platform.startswith("linux"), reason="reads /proc/self/statm")
def test_dropped_codecs_free_their_native_memory() -> None:
    def work() -> None:
        for _ in range(200):
            decoder = Decoder()
            decoder.feed(b"$100000\r\n" + b"x" * 99_000)
            decoder.poll()
            encoder = Encoder()
            encoder.bulk_string(b"x" * 100_000)
            RequestDecoder().feed(b"*2\r\n$3\r\nGET\r\n")

    work()
    before = resident()
    for _ in range(20):
        work()
    # What leaked would be 800 MB.
    assert resident() - before < 30_000_000


@pytest.mark.skipif(not sys.platform.startswith("linux"), reason="reads /proc/self/statm")
@pytest.mark.parametrize("name", ["a group", "a store and its clients"])
def test_state_machines_leak_no_native_memory(name: str) -> None:
    work = WORKS[name]
    for _ in range(200):
        work()
    before = resident()
    for _ in range(2000):
        work()
    # What leaked of 20,000 commands and 200,000 traces, or of as many values, would be tens of megabytes.
    assert resident() - before < 5_000_000


@pytest.mark.skipif(not sys.platform.startswith("linux"), reason="reads /proc/self/statm")
def test_sentinel_leaks_no_memory_on_closed_connections() -> None:
    """Links that are opened, fed half a reply and lost; clients that come and go."""
    config = sentinel.Config(id="0" * 40, seed=1, masters=[sentinel.MasterConfig("m", "127.0.0.1", 6379, 1)], trace=True)
    one = sentinel.Sentinel(config)
    half = b"$100000\r\n" + b"x" * 50_000
    now = 0

    def work() -> None:
        nonlocal now
        now += 1_100
        one.tick(now)
        while outputs := one.drain():
            for output in outputs:
                match output:
                    case sentinel.Persist(ticket):
                        one.persisted(ticket)
                    case sentinel.Connect(link):
                        one.received(link, half, now)
                        one.disconnected(link)
        one.command(now, ["SENTINEL", "MASTERS"], now)
        assert any(type(output) is sentinel.Reply for output in one.drain())
        one.client_closed(now)

    for _ in range(200):
        work()
    before = resident()
    for _ in range(2_000):
        work()
    # What leaked of 4,000 links would be 200 MB.
    assert resident() - before < 5_000_000


def test_references_are_counted_right() -> None:
    watched = [None, True, False, Push, Pairs, ReplyError, Verbatim, Attributed]
    data = (
        b"*8\r\n_\r\n#t\r\n#f\r\n%2\r\n+a\r\n_\r\n+a\r\n#t\r\n-E\r\n=5\r\ntxt:x\r\n|1\r\n+a\r\n_\r\n_\r\n$-1\r\n"
        + b">1\r\n_\r\n"
    )
    decoder = Decoder(attributes=True)
    decoder.feed(data)
    kept = decoder.poll_all()
    del kept
    gc.collect()
    before = [sys.getrefcount(thing) for thing in watched]
    for _ in range(1000):
        decoder.feed(data)
        assert len(decoder.poll_all()) == 2
    gc.collect()
    after = [sys.getrefcount(thing) for thing in watched]
    assert all(abs(now - then) < 50 for now, then in zip(after, before, strict=True))


def test_repeated_strings_are_shared_and_released_with_the_decoder() -> None:
    decoder = Decoder()
    decoder.feed(b"+repeated\r\n+repeated\r\n")
    one, two = decoder.poll_all()
    assert one is two
    held = sys.getrefcount(one)
    del decoder
    assert sys.getrefcount(one) == held - 1


def test_replies_can_be_collected() -> None:
    decoder = Decoder()
    decoder.feed(b"%1\r\n+a\r\n*1\r\n*0\r\n>1\r\n+x\r\n")
    reply, push = decoder.poll_all()
    assert gc.is_tracked(reply[b"a"])
    reply[b"self"] = reply
    push.append(push)
    del reply, push
    assert gc.collect() >= 2
