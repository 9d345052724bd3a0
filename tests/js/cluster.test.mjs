// The map, plans, the router and plans of an administrator. Forms of answers are those of Redis 7.0; decisions are those that the core's
// own tests have from servers, `redis-cli` and other clients. What the corpus asks of all languages is not repeated here.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ArgumentError,
  ClusterError,
  FreedError,
  Operation,
  ProtocolError,
  ReadRouter,
  Router,
  SLOTS,
  ShardSubscriptions,
  SlotMap,
  commandInfo,
  createCluster,
  decide,
  keySlot,
  keysOf,
  merge,
  parseRedirect,
  plan,
  rebalance,
  reshard,
} from "quorate/cluster";
import { Decoder, Pairs, Push, ReplyError, RequestDecoder, Verbatim, encode, encodeCommand, encodePipeline } from "quorate/resp";

const asked = { host: "10.0.0.9", port: 7000 };
const id = (number) => number.toString(16).padStart(40, "0");
const code = (code) => (error) => error instanceof ClusterError && error.code === code && error.message !== "";

const TWO = `aa a:1@2 master - 0 0 1 connected 0-8191
bb b:1@2 master - 0 0 2 connected 8192-16383
a1 a1:1@2 slave aa 0 0 1 connected
`;
const two = () => SlotMap.fromNodes(TWO, { host: "a", port: 1 });

// ---- the map

const answer = [
  [0, 5, ["10.0.0.1", 7001, id(1), []], ["10.0.0.2", 7002, id(2), []]],
  [6, 9, [null, 7003, id(3), ["hostname", "c.example"]]],
  [10, 10, ["10.0.0.1", 7001, id(1), []]],
  [12, 12, ["?", 7004, id(4), []]],
];

test("a map of CLUSTER SLOTS, from values of any decoder and from bytes", () => {
  const bytes = encode(answer);
  const buffers = new Decoder({ strings: "bytes", maps: "pairs" });
  buffers.feed(bytes);
  for (const reply of [answer, bytes, Buffer.from(bytes), buffers.poll()]) {
    const map = SlotMap.fromSlots(reply, asked);
    assert.deepEqual(map.nodeForSlot(0).address, { host: "10.0.0.1", port: 7001 });
    assert.deepEqual(map.nodeForSlot(6).address, { host: "10.0.0.9", port: 7003 }, "no host: the one that was asked");
    assert.equal(map.nodeForSlot(6).hostname, "c.example");
    assert.equal(map.nodeForSlot(12).address, null, "its address is not known");
    assert.equal(map.nodeForSlot(11), undefined);
    assert.equal(map.nodeForSlot(SLOTS), undefined);
    assert.equal(map.nodeForSlot(-1), undefined);
    assert.deepEqual(map.shardForSlot(10), { primary: 0, replicas: [1] });
    assert.deepEqual(map.ranges().map(({ slots, shard }) => [slots.start, slots.end, shard]), [[0, 5, 0], [6, 9, 1], [10, 10, 0], [12, 12, 2]]);
    assert.deepEqual(map.coverage(), { assigned: 12, missing: [{ start: 11, end: 11 }, { start: 13, end: 16383 }], unserved: 0 });
    assert.deepEqual(map.nodes().map((node) => [node.id, node.role]), [[id(1), "primary"], [id(2), "replica"], [id(3), "primary"], [id(4), "primary"]]);
    const table = map.table();
    assert.deepEqual([table.length, table[0], table[6], table[11]], [SLOTS, 0, 1, 65535]);
    map.free();
  }
});

test("a map of CLUSTER SHARDS, in either protocol", () => {
  const node = { id: id(1), port: 7001, ip: "10.0.0.1", endpoint: "10.0.0.1", role: "master", "replication-offset": 2 ** 40, health: "online" };
  const replica = { ...node, id: id(2), port: 7002, role: "replica", health: "fail" };
  const flat = (fields) => Object.entries(fields).flat();
  const resp2 = [["slots", [0, 16383], "nodes", [flat(node), flat(replica)]]];
  const resp3 = [new Map([["slots", [0, 16383]], ["nodes", [new Map(Object.entries(node)), Pairs.from(Object.entries(replica))]]])];
  for (const reply of [resp2, resp3, [{ slots: [0, 16383], nodes: [node, replica] }]]) {
    const map = SlotMap.fromShards(reply, asked);
    assert.equal(map.coverage().assigned, SLOTS);
    assert.equal(map.nodeForKey("foo").replicationOffset, 2 ** 40);
    assert.equal(map.node(1).health, "failed");
  }
});

test("a map of CLUSTER NODES tells most: epochs, slots on their way, who is who", () => {
  const text = `${id(1)} 10.0.0.1:7001@17001,a.example myself,master - 0 0 7 connected 0-99 [93->-${id(2)}] [77-<-${id(2)}]\n${id(2)} :0@0 master,noaddr,fail? - 1 1 ${2n ** 60n} disconnected 100-16383\n`;
  for (const given of [text, Buffer.from(text), new Verbatim("txt", text)]) {
    const map = SlotMap.fromNodes(given, asked);
    const [one, other] = map.nodes();
    assert.deepEqual([one.myself, one.configEpoch, one.busPort, one.hostname, one.linked], [true, 7, 17001, "a.example", true]);
    assert.deepEqual([other.address, other.health, other.configEpoch, other.linked], [null, "suspected", 2n ** 60n, false]);
    assert.deepEqual(map.openSlots(), [{ slot: 93, way: "migrating", peer: id(2) }, { slot: 77, way: "importing", peer: id(2) }]);
    assert.deepEqual([map.findId(id(2)), map.findId("x"), map.findAddress({ host: "10.0.0.1", port: 7001 }), map.shardOfNode(1)], [1, undefined, 0, 1]);
  }
});

test("what is no map is refused, with its place", () => {
  const refuse = (reply, code, words) =>
    assert.throws(() => SlotMap.fromSlots(reply, asked), (error) => error instanceof ClusterError && error.code === code && error.message.includes(words));
  refuse(new ReplyError("ERR This instance has cluster support disabled"), "refused", "cluster support disabled");
  refuse(new Error("ERR This instance has cluster support disabled"), "refused", "cluster support disabled");
  refuse([[0, 16384, ["a", 1]]], "unexpected_answer", "reply[0][1]: expected a slot");
  refuse([[0, 5, ["a", 1]], [5, 6, ["b", 1]]], "slot_claimed_twice", "slot 5");
  refuse(encode(answer).subarray(0, 50), "unexpected_answer", "only part of one");
  assert.throws(() => SlotMap.fromSlots(Buffer.from("nonsense"), asked), (error) => error instanceof ProtocolError && error.offset === 0);
  assert.throws(() => SlotMap.fromSlots(answer), ArgumentError);
  assert.throws(() => SlotMap.fromSlots(answer, { host: "a", port: 65536 }), ArgumentError);
  assert.throws(() => SlotMap.fromSlots([() => 1], asked), ArgumentError);
});

test("a map learns of MOVED, and says what changed", () => {
  const map = two();
  const before = map.clone();
  assert.equal(map.nodeForSlot(5).id, "aa");
  assert.equal(map.applyMoved(5, { host: "a1", port: 1 }), "failover");
  assert.equal(map.nodeForSlot(5).id, "a1", "what was looked at before is not remembered");
  assert.equal(map.applyMoved(6, { host: "b", port: 1 }), "migrated");
  assert.equal(map.applyMoved(7, { host: "c", port: 1 }), "new_node");
  assert.equal(map.applyMoved(7, { host: "c", port: 1 }), "known");
  assert.equal(map.applyMoved(SLOTS, { host: "c", port: 1 }), "ignored");
  const changes = map.diff(before);
  assert.deepEqual(changes[0], { kind: "slots", slots: { start: 0, end: 5 }, from: "aa", to: "a1", why: "failover" });
  assert.deepEqual(changes[1], { kind: "slots", slots: { start: 6, end: 6 }, from: "aa", to: "bb", why: "migration" });
  assert.deepEqual(changes.filter(({ kind }) => kind === "joined"), [{ kind: "joined", node: "c:1" }]);
  assert.deepEqual(changes.filter(({ kind }) => kind === "role").map(({ node, role }) => [node, role]), [["aa", "replica"], ["a1", "primary"]]);
  assert.deepEqual(before.diff(before), []);
  assert.deepEqual(before.diff(map).filter(({ kind }) => kind === "left"), [{ kind: "left", node: "c:1" }]);
});

test("views are merged by epochs, or chosen as clients do", () => {
  const old = two();
  const late = SlotMap.fromNodes(TWO.replace("a1:1@2 slave aa 0 0 1 connected", "a1:1@2 myself,master - 0 0 3 connected 0-8191").replace("connected 0-8191\nbb", "connected\nbb"), asked);
  const { map, disputed, outdated } = SlotMap.merge([old, late, old]);
  assert.equal(map.nodeForSlot(0).id, "a1");
  assert.deepEqual([disputed.length, outdated.length], [0, 8192]);
  assert.equal(SlotMap.plurality([late, old, old]), 1);
  assert.throws(() => SlotMap.plurality([]), code("no_views"));
  assert.throws(() => SlotMap.plurality([old, late, new SlotMap()]), code("views_tied"));
  assert.equal(SlotMap.plurality([new SlotMap(), late, old], true), 1);
  assert.throws(() => SlotMap.merge([old, {}]), ArgumentError);
});

test("errors that send a client elsewhere", () => {
  assert.deepEqual(parseRedirect(new ReplyError("MOVED 3999 127.0.0.1:6381")), { kind: "moved", slot: 3999, address: { host: "127.0.0.1", port: 6381 } });
  assert.deepEqual(parseRedirect("ASK 1 ::1:6381"), { kind: "ask", slot: 1, address: { host: "::1", port: 6381 } });
  assert.deepEqual(parseRedirect("TRYAGAIN Multiple keys request during rehashing of slot"), { kind: "try_again" });
  for (const other of ["MOVED 3999 ?:6381", "WRONGTYPE Operation", ""]) assert.equal(parseRedirect(other), undefined);
});

// ---- commands and plans

test("keys of commands, and what is known of them", () => {
  const keys = (line) => keysOf(line.split(" ")).map(({ index }) => line.split(" ")[index]);
  assert.deepEqual(keys("ZUNIONSTORE sum 2 a b WEIGHTS 1 2"), ["sum", "a", "b"]);
  assert.deepEqual(keys("MIGRATE h 1  0 10 AUTH2 u keys KEYS a b"), ["a", "b"]);
  assert.deepEqual(keysOf(["GET", "a"]), [{ index: 1, access: ["RO", "access"] }]);
  assert.deepEqual(keysOf(["ssubscribe", new Uint8Array([255])])[0].access, ["not_key"]);
  assert.deepEqual(keysOf(["ZUNIONSTORE", "sum", 1, "a"]).map(({ index }) => index), [1, 3]);
  assert.throws(() => keysOf(["GET", true]), ArgumentError);
  assert.throws(() => keysOf(["NOSUCH"]), code("unknown_command"));
  assert.throws(() => keysOf(["GET"]), code("wrong_arity"));
  assert.throws(() => keysOf(["ZUNIONSTORE", "sum", "9", "a"]), code("invalid_arguments"));
  assert.throws(() => keysOf("GET a"), ArgumentError);
  const mget = commandInfo(["mget", "a"]);
  assert.deepEqual([mget.name, mget.arity, mget.requestPolicy, mget.responsePolicy, mget.flags.includes("readonly")], ["mget", -2, "multi_shard", "default", true]);
  assert.deepEqual(mget.keys, [{ access: ["RO", "access"], index: 1, last: -1, step: 1, limit: 0 }]);
  assert.equal(commandInfo(["CONFIG", "GET", "x"]).name, "config|get");
  assert.equal(commandInfo(["nosuch"]), undefined);
});

test("a command is planned by slot, and its replies are merged in the order of its keys", () => {
  const map = two();
  const argv = ["MGET", "foo", "bar", "{foo}2"];
  const whole = plan(argv, map);
  assert.deepEqual(whole, {
    command: "mget",
    scope: "slots",
    parts: [
      { slot: keySlot("bar"), node: 0, arguments: [0, 2], keys: [1] },
      { slot: keySlot("foo"), node: 1, arguments: [0, 1, 3], keys: [0, 2] },
    ],
    keys: 3,
  });
  assert.deepEqual(merge(whole, [["b"], ["f", null]]), ["f", "b", null]);
  assert.equal(merge(plan(["DEL", "foo", "bar"], map), [1, 2]), 3);
  assert.equal(merge(plan(["DBSIZE"], map), [2 ** 40, 5]), 2 ** 40 + 5);
  assert.deepEqual(plan(["DBSIZE"], map).parts, [{ slot: undefined, node: 0, arguments: [0], keys: [] }, { slot: undefined, node: 1, arguments: [0], keys: [] }]);
  assert.equal(merge(plan(["CONFIG", "SET", "a", "b"], map), ["OK", "OK", "OK"]), "OK");
  assert.throws(() => merge(whole, [["b"]]), code("wrong_reply_count"));
  assert.throws(() => merge(whole, [["b"], 5]), code("unexpected_reply"));
  assert.throws(
    () => merge(whole, [new ReplyError("LOADING"), undefined]),
    ({ code, failed }) => code === "parts_failed" && failed[0].error.message === "LOADING" && failed[1].error === undefined && failed[1].part === 1,
  );
  assert.throws(() => plan(["RENAME", "foo", "bar"], map), (error) => error.code === "cross_slot" && error.slots.join() === `${keySlot("foo")},${keySlot("bar")}`);
  assert.throws(() => plan(["GET", "foo"], new SlotMap()), (error) => error.code === "slot_unserved" && error.slots[0] === keySlot("foo"));
  assert.throws(() => plan(["PING"], {}), ArgumentError);
});

test("replies of all types come back through a merge as they went in", () => {
  const whole = plan(["MGET", "foo", "bar"], two());
  const values = ["é", new Uint8Array([0, 255]), 2 ** 53 - 1, 2n ** 60n, 2n ** 70n, 1.5, -0, Infinity, true, null, new Map([["a", [1]]]), new Verbatim("txt", "v"), "x".repeat(300), "a\r\nb"];
  for (const value of values) assert.deepEqual(merge(whole, [[value], ["x"]]), ["x", value]);
  const pairs = Pairs.from([["a", 1], ["a", 2]]);
  assert.deepEqual(merge(whole, [[pairs], ["x"]])[1], pairs);
  const error = merge(whole, [[new ReplyError("ERR no")], ["x"]])[1];
  assert.ok(error instanceof ReplyError && error.code === "ERR");
});

test("reads go where the policy says", () => {
  const map = two();
  const node = (reads) => plan(["GET", "bar"], map, reads).parts[0].node;
  assert.equal(node(), 0);
  assert.equal(node(new ReadRouter("round_robin_replicas")), 2);
  const both = new ReadRouter("round_robin");
  assert.deepEqual([node(both), node(both), node(both.clone())], [0, 2, 0]);
  const latency = new ReadRouter("lowest_latency");
  latency.measured("aa", 900);
  latency.measured("a1", 100);
  assert.equal(latency.choose(map, 0), 2);
  assert.equal(node(new ReadRouter({ kind: "zone", zone: "eu" })), 2);
  assert.equal(new ReadRouter("random", 2n ** 64n - 1n).choose(new SlotMap(), 0), undefined);
  assert.throws(() => new ReadRouter("nearest"), ArgumentError);
});

// ---- the router

/** Outputs in words. */
function words(router) {
  return router.drain().map((output) => {
    if (output.kind === "send") {
      const decoder = new RequestDecoder();
      decoder.feed(output.bytes);
      const commands = decoder.pollAll().map(({ args }) => args.join(" "));
      assert.equal(output.replies, commands.length);
      return `${output.id} ${output.node.host}:${output.node.port} ${commands.join(" / ")}${output.readonly ? " (readonly)" : ""}`;
    }
    if (output.kind === "refresh") return `refresh ${output.nodes.map(({ host, port }) => `${host}:${port}`).join(" ")}`;
    if (output.kind === "changed") return `changed ${output.changes.length}`;
    return output.error ? `failed ${output.request} ${output.error.code}` : `done ${output.request} ${JSON.stringify(output.reply)}`;
  });
}

const config = { seeds: [{ host: "seed", port: 1 }], seed: 3 };

function ready(more = {}) {
  const router = new Router({ ...config, ...more });
  assert.equal(router.submit(["PING"], 0), 1);
  assert.deepEqual(words(router), ["refresh seed:1"]);
  router.topology(two(), 0);
  assert.deepEqual(words(router), ["changed 5", "2 a:1 PING", "3 b:1 PING"]);
  for (const id of [2, 3]) router.reply(id, "OK", 0);
  assert.deepEqual(words(router), ['done 1 "OK"']);
  return router;
}

test("a router follows MOVED and ASK, and tries again", () => {
  const router = ready();
  const request = router.submit(["GET", "foo"], 2000);
  assert.deepEqual(words(router), ["5 b:1 GET foo"]);
  router.reply(5, new ReplyError("MOVED 12182 a:1"), 2000);
  assert.deepEqual(words(router), ["changed 1", "refresh a:1 b:1 a1:1 seed:1", "6 a:1 GET foo"]);
  assert.equal(router.map().nodeForKey("foo").id, "aa");
  router.reply(6, new ReplyError("ASK 12182 c:1"), 2000);
  assert.deepEqual(words(router), ["7 c:1 ASKING / GET foo"]);
  router.reply(7, "OK", 2000);
  router.reply(7, new ReplyError("TRYAGAIN"), 2000);
  assert.deepEqual(words(router), []);
  const at = router.nextTickMs;
  assert.ok(at > 2000 && at <= 2008, `${at}`);
  router.tick(at);
  assert.deepEqual(words(router), ["8 a:1 GET foo"]);
  router.reply(8, new Uint8Array([255]), 2010);
  assert.deepEqual(router.poll(), { kind: "done", request, reply: new Uint8Array([255]) });
  assert.equal(router.poll(), undefined);
  assert.equal(router.pending, 0);
  assert.throws(() => router.reply(99, "OK", 0), code("unknown_send"));
});

test("a router splits, merges, and says what nobody knows", () => {
  const router = ready({ reads: "round_robin_replicas" });
  router.submit(["MGET", "foo", "bar"], 0);
  assert.deepEqual(words(router), ["5 b:1 MGET foo", "6 a1:1 MGET bar (readonly)"]);
  router.reply(6, ["b"], 0);
  router.reply(5, ["f"], 0);
  assert.deepEqual(words(router), ['done 4 ["f","b"]']);
  router.submit(["SET", "foo", "1"], 0);
  router.lost(8, true, 0);
  assert.ok(words(router).includes("failed 7 unknown_outcome"));
  router.submitTransaction([["INCR", "foo"], ["GET", "foo"]], 0);
  router.submitToSlot(["NEW.COMMAND", "x"], 1, 0);
  assert.deepEqual(words(router).map((word) => word.replace(/^\d+ /, "")), ["b:1 MULTI / INCR foo / GET foo / EXEC", "a:1 NEW.COMMAND x"]);
  assert.throws(() => router.submitTransaction([["INCR", "foo"], ["INCR", "bar"]], 0), code("cross_slot"));
  assert.throws(() => router.submit(["GET"], 0), code("wrong_arity"));
});

test("a router that gives up tells of the last error", () => {
  const router = ready({ maxRetries: 1 });
  router.submit(["GET", "foo"], 0);
  router.reply(5, new ReplyError("CLUSTERDOWN The cluster is down"), 0);
  router.tick(1000);
  const again = router.drain().findLast(({ kind }) => kind === "send");
  router.reply(again.id, new ReplyError("CLUSTERDOWN still"), 1000);
  const { error } = router.drain().find(({ kind }) => kind === "done");
  assert.deepEqual([error.code, error.last.message], ["too_many_retries", "CLUSTERDOWN still"]);
});

test("a router takes what encodeCommand takes, and gives replies as a decoder does", () => {
  const router = Router.fromState(ready().state(), { strings: "bytes", maps: "object", sets: "set" });
  const argv = ["SET", "foo", 1.5, "EX", 10n, "PX", -0, new Uint8Array([255])];
  router.submit(argv, 0);
  router.submitToSlot(argv, 5, 0);
  router.submitTransaction([argv], 0);
  const [one, other, all] = router.drain();
  assert.deepEqual(one.bytes, encodeCommand(...argv));
  assert.deepEqual(other.bytes, encodeCommand(...argv));
  assert.deepEqual(all.bytes, encodePipeline([["MULTI"], argv, ["EXEC"]]));
  const bytes = new TextEncoder().encode("Kurt");
  router.reply(one.id, new Map([["name", "Kurt"], ["set", new Set([1, 2])]]), 0);
  assert.deepEqual(router.poll().reply, { name: bytes, set: new Set([1, 2]) });
  const again = router.clone();
  again.reply(other.id, "Kurt", 0);
  assert.deepEqual(again.poll().reply, bytes);
  assert.throws(() => new Router(config, { strings: "text" }), ArgumentError);
  assert.throws(() => new Router(config, { attributes: true }), ArgumentError);
});

test("commands share connections, and are given up", () => {
  const router = ready({ answerTimeoutMs: 100 });
  assert.throws(() => router.submit(["MULTI"], 0), ({ code, message }) => code === "changes_connection" && message.endsWith("submit the commands of a transaction together"));
  const waits = router.submit(["BLPOP", "foo", 0], 0);
  const [{ id, blocking }] = router.drain();
  assert.equal(blocking, true);
  router.cancel(waits);
  assert.deepEqual(router.drain(), [{ kind: "close", id }]);
  assert.throws(() => router.cancel(waits), code("unknown_request"));
  router.lost(id, true, 0);
  router.submit(["INCR", "foo"], 0);
  const [sent] = router.drain();
  assert.equal(sent.blocking, false);
  router.reply(sent.id, new ReplyError("MOVED 12182 b:1"), 0);
  assert.deepEqual(router.drain(), [{ kind: "reconnect", node: { host: "b", port: 1 } }]);
  const late = router.submit(["GET", "bar"], 0);
  router.deadline(late, 0);
  router.drain();
  router.tick(0);
  assert.deepEqual(words(router), [`failed ${late} timed_out`]);
});

test("a router is a value: its state goes out and in, and a clone goes its own way", () => {
  const router = ready();
  router.submit(["GET", "foo"], 5);
  const again = Router.fromState(router.state());
  assert.equal(again.stateHash(), router.stateHash());
  const other = router.clone();
  other.tick(10_000);
  assert.deepEqual(words(again), words(router));
  assert.equal(again.stateHash(), router.stateHash());
  assert.throws(() => Router.fromState(router.state().subarray(0, 99)), code("invalid_state"));
  assert.throws(() => Router.fromState("x"), ArgumentError);
  assert.throws(() => new Router({ seeds: [] }), code("no_seeds"));
  assert.throws(() => new Router({}), ArgumentError);
  assert.throws(() => new Router({ ...config, patience: 1 }), ArgumentError);
  router.free();
  assert.throws(() => router.submit(["PING"], 0), FreedError);
});

// ---- sharded pub/sub

test("subscriptions follow their slots", () => {
  const [a, b] = [{ host: "a", port: 1 }, { host: "b", port: 1 }];
  const map = two();
  const subscriptions = new ShardSubscriptions();
  subscriptions.topology(map);
  subscriptions.subscribe(["foo", "{foo}2", new Uint8Array([255])]);
  const [first, second] = subscriptions.drain();
  assert.deepEqual([first, second].find(({ channels }) => channels.length === 2), { kind: "subscribe", node: b, channels: ["foo", "{foo}2"] });
  subscriptions.push(b, Push.of("ssubscribe", "foo", 1));
  assert.deepEqual(subscriptions.poll(), { kind: "resubscribed", channel: "foo" });
  assert.deepEqual(subscriptions.standing(), ["foo"]);
  subscriptions.push(b, ["smessage", "foo", "hello"]);
  assert.deepEqual(subscriptions.poll(), { kind: "message", channel: "foo", payload: "hello" });
  // The slot left: nobody asked for that.
  subscriptions.push(b, Push.of("sunsubscribe", "foo", 0));
  assert.deepEqual(subscriptions.drain(), [{ kind: "interrupted", channel: "foo" }, { kind: "refresh" }]);
  map.applyMoved(keySlot("foo"), a);
  subscriptions.topology(map);
  assert.deepEqual(subscriptions.drain(), [
    { kind: "unsubscribe", node: b, channels: ["{foo}2"] },
    { kind: "subscribe", node: a, channels: ["foo", "{foo}2"] },
  ]);
  subscriptions.refused(a, ["foo"]);
  subscriptions.lost(a);
  assert.deepEqual(subscriptions.drain().map(({ kind }) => kind), ["refresh", "refresh"]);
  subscriptions.unsubscribe(["foo"]);
  assert.deepEqual(subscriptions.clone().standing(), []);
});

// ---- planning

const hosts = (count) => Array.from({ length: count }, (_, host) => ({ host: `10.0.0.${host + 1}`, port: 6379 }));

test("clusters are made as the server's tool makes them", () => {
  const creation = createCluster(hosts(6), 1);
  assert.deepEqual(creation.primaries.map(({ slots }) => slots.end), [5460, 10922, 16383]);
  assert.deepEqual(creation.replicas, [{ node: 4, primary: 0 }, { node: 5, primary: 1 }, { node: 3, primary: 2 }]);
  assert.throws(() => createCluster(hosts(5), 1), code("too_few_primaries"));
  assert.throws(() => createCluster([...hosts(3), hosts(1)[0]]), code("node_twice"));
});

test("reshard and rebalance choose the slots to move", () => {
  const map = two();
  const moves = reshard(map, 3, "bb");
  assert.deepEqual(moves, [0, 1, 2].map((slot) => ({ slot, from: "aa", to: "bb" })));
  assert.throws(() => reshard(map, 3, "zz"), code("no_such_primary"));
  assert.throws(() => reshard(map, 3, "bb", ["bb"]), code("to_itself"));
  assert.deepEqual(rebalance(map), []);
  assert.equal(rebalance(map, { weights: { aa: 0 } }).length, 8192);
  // 16,384 by 2.5 is 6,553.6: what rounding leaves over goes to those who want slots.
  assert.equal(rebalance(map, { weights: { aa: 1.5 }, threshold: 1 }).length, 1639);
  assert.throws(() => rebalance(map, { weights: { aa: -1 } }), code("invalid_weight"));
  assert.equal(rebalance(map, { weights: new Map([["aa", 0]]) }).length, 8192);
});

test("what a node does with a command, in the server's words", () => {
  const address = { host: "b", port: 2 };
  assert.deepEqual(decide(5, { owner: "me" }, { keys: 1 }), { kind: "serve", text: "OK" });
  assert.deepEqual(decide(5, { owner: { kind: "other", address } }, { keys: 1 }), { kind: "moved", slot: 5, address, text: "MOVED 5 b:2" });
  assert.deepEqual(decide(5, { owner: "me", migratingTo: address }, { keys: 1, missingKeys: 1 }), { kind: "ask", slot: 5, address, text: "ASK 5 b:2" });
  assert.equal(decide(5, { owner: "nobody" }, { keys: 1 }).text, "CLUSTERDOWN Hash slot not served");
  // What is left out: all keys differ, and sharded pub/sub goes on while the cluster is down.
  const importing = { owner: { kind: "other", address }, importing: true };
  assert.equal(decide(5, importing, { keys: 2, missingKeys: 1, asking: true }).kind, "try_again");
  assert.equal(decide(5, { owner: "me" }, { keys: 1, pubsubShard: true, clusterDown: true }).kind, "serve");
  assert.throws(() => decide(5, { owner: "you" }, { keys: 1 }), ArgumentError);
});

test("only a goal that moves keys may allow large keys", () => {
  const config = { seeds: [asked], allowLargeKeys: true, allowEviction: false };
  assert.throws(() => new Operation(config, { kind: "check" }, 0), code("invalid_config"));
  new Operation(config, { kind: "fix" }, 0).free();
});
