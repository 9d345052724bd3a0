"""Used as a typed program uses the package; `test_typing.py` has it checked, and run."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Literal, assert_type

import quorate
from quorate import cluster, replication, revision, sentinel
from quorate.cluster import SLOTS, group_by_slot, hash_tag, key_slot, key_slots, tag_for_slot
from quorate.cluster import node as bus
from quorate.raft import (
    Apply,
    ConfChange,
    Config,
    ConfState,
    Dialect,
    Entry,
    Fetch,
    Forwarded,
    HardState,
    Members,
    Message,
    MessageKind,
    Node,
    Output,
    Persist,
    Proposed,
    ReadLost,
    ReadReady,
    Ready,
    ReadyNode,
    Role,
    RoleChanged,
    Send,
    Snapshot,
    Status,
    Stored,
    Trace,
    VoteResult,
)
from quorate.resp import (
    NEED_MORE,
    Attributed,
    Decoder,
    Encoder,
    Limits,
    Pairs,
    Prefix,
    ProtocolError,
    Push,
    ReplyError,
    Request,
    RequestDecoder,
    RequestLimits,
    Token,
    Value,
    Verbatim,
    encode,
    encode_command,
    encode_pipeline,
    split_inline,
)
from quorate.revision import client
from quorate.sentinel import discovery
from quorate.sim import SECOND, Moment, Operation, Report, Settings, World


def describe(reply: Value) -> str:
    match reply:
        case None | bool() | int() | float() | str():
            return repr(reply)
        case Push([kind, *_]):
            return f"push {kind!r}"
        case Attributed(value, attributes):
            return f"{value!r} with {len(attributes)}"
        case ReplyError(code):
            return code
        case Verbatim():
            return reply.format
        case bytes():
            return reply.decode()
        case dict() | Pairs():
            return ", ".join(str(key) for key, _ in reply.items())
        case list() | set():
            return str(len(reply))


def work(node: Node) -> list[bytes]:
    applied: list[bytes] = []
    while (output := node.poll()) is not None:
        match output:
            case Send(Message(kind, to=to)):
                assert_type(kind, MessageKind)
                assert_type(to, int)
            case Send(message):
                assert_type(message, Message)
            case Persist(ticket, hard_state, snapshot, entries):
                assert_type(hard_state, HardState | None)
                assert_type(snapshot, Snapshot | None)
                applied += (entry.encode() for entry in entries[:0])
                node.persisted(ticket)
            case Apply(entries):
                for entry in entries:
                    match entry:
                        case Entry(term, index, "normal", data):
                            assert_type((term, index, data), tuple[int, int, bytes])
                            applied.append(data)
                    if change := entry.conf_change():
                        node.apply_conf_change(change)
                node.applied(entries[-1].index)
            case ReadReady(index, context):
                assert_type((index, context), tuple[int, bytes])
            case RoleChanged(role):
                assert_type(role, Role)
            case ReadLost() | Fetch() | Trace():
                pass
    return applied


def raft() -> list[bytes]:
    node = Node(Config(id=1, seed=2, pre_vote=True), Stored.group(range(1, 2)), group_id=None)
    assert_type(node.drain(), list[Output])
    node.campaign()
    work(node)
    assert_type(node.propose("x"), Proposed | Forwarded)
    node.propose_batch(str(number) for number in range(2))
    node.propose_conf_change(ConfChange().add_learner_node(2))
    node.step_many([Message("pre_vote", to=1, from_=2, term=1, log_term=1, index=1, entries=(Entry(1, 2) for _ in ""))])
    assert_type(node.status(), Status)
    assert_type(node.conf_state, ConfState)
    assert_type(node.term_at(1), int | None)
    assert_type(Message.decode(b"", Dialect.RAFT_RS).encode("etcd"), bytes)
    assert_type(Entry(1, 2).conf_change(), ConfChange | None)
    return work(node)


def world() -> str:
    settings: Settings = {"nodes": 3, "latency": "10ms", "loss": 0.01}
    world = World("raft", timers=True, **settings)
    assert_type(world.until("leader != none", within=SECOND), bool)
    for machine in world.view()["machines"]:
        if machine["kind"] == "raft":
            assert_type([entry["term"] for entry in machine["log"]], list[int])
        elif machine["kind"] == "store":
            assert_type([key["mod_revision"] for key in machine["keys"]], list[int])
        elif machine["kind"] != "sentinel":
            assert_type(machine["offset"], int)
        elif machine["status"] is not None:
            assert_type(machine["status"]["current_epoch"], int)
    assert_type([event["what"] for event in world.events(3)], list[str])
    assert_type(world.history()[:0], list[Operation])
    assert_type(world.run(), Report)
    assert_type(world.moment(), Moment)
    assert_type(world.branch(), World)
    ready = ReadyNode(Config(id=1, seed=2), Stored.group([1])).ready()
    assert_type(ready, Ready)
    assert_type(Members(ConfState([1])).vote_result({1: True}), VoteResult)
    return world.state_hash()


def watch(one: sentinel.Sentinel) -> list[str]:
    found: list[str] = []
    for output in one.drain():
        match output:
            case sentinel.Connect(link, (host, port), kind, _):
                assert_type((link, host, port), tuple[int, str, int])
                found.append(kind)
            case sentinel.Send(link, argv):
                assert_type(argv, Sequence[bytes])
                assert_type(output.data, bytes)
            case sentinel.Persist(ticket, lines):
                found += lines
                one.persisted(ticket)
            case sentinel.Reply(client, data):
                assert_type((client, data), tuple[int, bytes])
            case sentinel.Event(kind, message, _, master):
                assert_type((kind, message, master), tuple[str, str, str | None])
            case sentinel.Close() | sentinel.RunScript() | sentinel.KillScript() | sentinel.Resolve():
                pass
            case sentinel.Exit(code):
                assert_type(code, int)
            case sentinel.Trace(kind, fields):
                assert_type((kind, *fields), tuple[str, ...])
    return found


def sentinels() -> str:
    master = sentinel.MasterConfig("m", "127.0.0.1", 6379, 2, down_after=5_000)
    one = sentinel.Sentinel(sentinel.Config(id="0" * 40, seed=1, masters=[master]), [], 0)
    one.tick(0)
    watch(one)
    one.command(1, ["PING"], 0)
    assert_type(one.status()["masters"][0]["replicas"][0:], list[sentinel.ReplicaStatus])
    assert_type(one.master_address("m"), sentinel.Address | None)
    assert_type(one.poll(), sentinel.Output | None)
    client = discovery.Discovery(discovery.Config("m", [("127.0.0.1", 26379)], stale=discovery.Stale.NEVER))
    assert_type(client.request(discovery.ReadPreference.ANY, 0), int)
    for output in client.drain():
        match output:
            case discovery.Resolved(request, link, address, _):
                assert_type((request, link, address), tuple[int, int, discovery.Address])
            case discovery.Failed(_, error):
                assert_type(error, discovery.DiscoveryFailed)
            case discovery.Invalidate(link):
                assert_type(link, int)
            case discovery.PrimaryChanged(old, new):
                assert_type((old, new), tuple[discovery.Address | None, discovery.Address])
            case discovery.Connect() | discovery.Close() | discovery.Send() | discovery.Trace():
                pass
    assert_type(client.next_tick_ms, int | None)
    assert_type(client.handed_out, list[discovery.HandedOut])
    return one.id


def replicate() -> replication.Counts:
    server = replication.Server(replication.Config(port=1, seed=2), 0)
    assert_type(server.drain(), list[replication.Output])
    assert_type(server.write(0, ["SET", b"k", "v"], 0), int)
    assert_type(server.history, replication.History)
    assert_type(server.replicas, list[replication.Replica])
    ledger = replication.Ledger()
    ledger.acknowledged(1, server=1, id=server.history.id, offset=1, now_ms=0)
    match ledger.status(1):
        case replication.Replicated(servers):
            assert_type(servers, int)
        case replication.AtRisk(risk):
            assert_type(risk, Literal["one_copy", "forked"])
        case replication.Lost(at_ms):
            assert_type(at_ms, int)
        case None:
            pass
    assert_type(ledger.losses(), list[replication.Loss])
    return ledger.counts()


def route() -> bytes:
    map = cluster.SlotMap.from_slots([[0, 16383, ["a", 1]]], asked=("a", 1))
    found = map.node_for_key("foo")
    assert_type(found, cluster.ClusterNode | None)
    assert_type(map.group_by_node(["foo", b"bar"]), dict[cluster.ClusterNode, list[int]])
    if map.apply_moved(5, cluster.Address("b", 1)) == "new_node":
        assert_type(map.nodes, list[cluster.ClusterNode])
    for change in map.diff(cluster.SlotMap()):
        match change:
            case cluster.SlotsChanged(slots, old, new, why):
                assert_type((slots, old, new), tuple[range, str | None, str | None])
                assert_type(why, Literal["failover", "migration", "assigned", "unassigned"])
            case cluster.NodeJoined(name) | cluster.NodeLeft(name):
                assert_type(name, str)
            case cluster.RoleChanged() | cluster.HealthChanged() | cluster.AddressChanged():
                pass
    match cluster.Redirect.parse(ReplyError("MOVED 1 b:1")):
        case cluster.Redirect("moved", int(slot), cluster.Address(host, port)):
            assert_type((slot, host, port), tuple[int, str, int])
    command = ["SET", "foo", 5]
    for part in cluster.plan(command, map, cluster.ReadRouter(cluster.ReadPolicy.RANDOM)).parts:
        assert_type(part.node, cluster.ClusterNode)
        assert_type(part.argv(command), list[Any])
    router = cluster.Router(cluster.RouterConfig([("a", 1)], retry_writes=True))
    router.topology(map, 0)
    assert_type(router.submit(command, now=0), int)
    written = b""
    for output in router.drain():
        match output:
            case cluster.Send(id, address, data, replies, readonly, blocking):
                assert_type((id, address, replies, readonly, blocking), tuple[int, cluster.Address, int, bool, bool])
                written += data
            case cluster.Refresh(nodes):
                assert_type(nodes, Sequence[cluster.Address])
            case cluster.Done(request, reply):
                assert_type((request, reply), tuple[int, Value])
            case cluster.Failed(_, error):
                assert_type(error, cluster.RouteError)
            case cluster.Changed(changes):
                assert_type(changes, Sequence[cluster.Change])
            case cluster.Reconnect(address):
                assert_type(address, cluster.Address)
            case cluster.Close(id):
                assert_type(id, int)
    assert_type(cluster.ShardSubscriptions().poll(), cluster.SubscriptionOutput | None)
    founders = [("a", port) for port in range(1, 4)]
    assert_type(cluster.planning.create(founders, 0), cluster.planning.Creation)
    member = bus.Node(bus.Config(id="a" * 40, port=7000, seed=1), 0)
    for said in member.drain():
        match said:
            case bus.Send(link, bus.Message(kind, sender, body) as message):
                assert_type((link, kind, sender), tuple[int, str, str])
                assert_type((body, message.encode()), tuple[dict[str, Any], bytes])
            case bus.Persist(ticket, text, fsync):
                assert_type((ticket, text, fsync), tuple[int, str, bool])
    return written


def remember() -> revision.Store:
    store = revision.Store(revision.Config(profile="v3_4"))
    assert_type(store.put("k", b"1", prev_kv=True).prev_kv, revision.KeyValue | None)
    assert_type(store.get("k", revision=2), bytes | None)
    same = revision.Compare("k", "MOD", mod_revision=2)
    for answer in store.txn([same], [revision.PutRequest("k", "2"), revision.RangeRequest("k")]).responses:
        match answer:
            case revision.RangeResponse(_, kvs, more, count):
                assert_type((kvs, more, count), tuple[Sequence[revision.KeyValue], bool, int])
            case revision.PutResponse() | revision.DeleteRangeResponse() | revision.TxnResponse():
                pass
    assert_type(store.apply(revision.LeaseGrantRequest(60, 7)), revision.Response)
    store.watch(1, "k", revision.prefix_end("k"), start_revision=2, filters=["NODELETE"])
    for output in store.drain():
        match output:
            case revision.News(stream, response):
                assert_type((stream, response.events), tuple[int, Sequence[revision.Event]])
            case revision.LeaseEnded(id):
                assert_type(id, int)
    assert_type(store.serve("/v3/kv/range", "{}"), tuple[int, str])
    return store


def hold(store: revision.Store) -> list[int]:
    mutex = client.Mutex("queue", 7)
    mutex.lock()
    tokens: list[int] = []
    while (output := mutex.poll()) is not None:
        match output:
            case client.Call(id, path, body):
                mutex.answer(id, store.serve(path, body)[1], now=0)
            case client.Watch(body):
                store.serve_watch(1, body)
            case client.RequestProgress() | client.EndWatch():
                pass
            case client.Held(token):
                client.Fence().admit(token)
                tokens.append(token)
            case client.Failed(error):
                assert_type(error, revision.RevisionError)
            case client.Ended(reason):
                assert_type(reason, Literal["closed", "expired", "unsure"])
            case client.Leader(kv):
                assert_type(kv, revision.KeyValue | None)
            case client.Changed(number, events, relisted):
                assert_type((number, events, relisted), tuple[int, Sequence[revision.Event], bool])
            case client.Elected(leader):
                assert_type(client.Election.resume(leader), client.Election)
    stm = client.Stm("serializable")
    value = stm.read("k")
    if value is not client.ASKED:
        assert_type(value, bytes | None)
    assert_type(mutex.guard(), revision.Compare)
    assert_type(mutex.next_tick_ms, int | None)
    assert_type(client.WatchCache("k").range("k"), revision.RangeResponse)
    return tokens


def main() -> list[str]:
    decoder = Decoder(limits=Limits(max_depth=8), encoding=None, errors="strict", maps="dict", sets="list", attributes=True)
    decoder.feed(bytearray(b"+OK\r\n-ERR no\r\n>1\r\n+x\r\n%1\r\n+k\r\n:1\r\n"))
    with decoder.reserve(10) as view:
        assert_type(view, memoryview)
    decoder.commit(0)
    lines = [describe(reply) for reply in decoder.poll_all()]
    reply = decoder.poll()
    assert reply is NEED_MORE
    assert_type(decoder.buffered, int)
    assert_type(decoder.error, ProtocolError | None)
    assert_type(decoder.limits, Limits)
    assert_type(decoder.tokens(), list[Token])
    assert_type(encode_command("SET", b"k", 1, 1.5), bytes)
    assert_type(encode_pipeline([("GET", "a"), ["GET", "b"]]), bytes)
    assert_type(Prefix("GET", more=1).encode("k"), bytes)
    assert_type(Prefix("GET", more=1).fixed, tuple[bytes, ...])
    assert_type(encode({"a": [1, None]}, protocol=2), bytes)
    encoder = Encoder(protocol=3)
    encoder.big_number(2**70)
    encoder.protocol = 2
    assert_type(encoder.take(), bytes)
    requests = RequestDecoder(limits=RequestLimits(authenticated=False))
    requests.feed("GET a\r\n")
    for request in requests:
        assert_type(request, Request)
        assert_type(request.offset, int)
    requests.authenticated = True
    assert_type(split_inline("a b"), list[bytes])
    assert_type(SLOTS, int)
    assert_type(key_slot("a"), int)
    assert_type(key_slots(["a", b"b"]), list[int])
    assert_type(group_by_slot(["a"]), dict[int, list[int]])
    assert_type(hash_tag("a"), bytes)
    assert_type(tag_for_slot(1), str)
    assert_type(quorate.Error().code, str)
    assert_type(quorate.__version__, str)
    lines.append(repr(raft()[0]))
    assert len(world()) == 16
    assert len(sentinels()) == 40
    assert replicate().acknowledged == 1
    assert route().startswith(b"*3\r\n$3\r\nSET")
    assert hold(remember()) == [4]
    return lines


if __name__ == "__main__":
    print(main())
