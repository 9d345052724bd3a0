// A store of revisions and the clients of etcd, as their users drive them: messages, errors, states, text. The rules themselves are tested in
// `tests/core/revision_*.rs`, and by recordings of a real etcd.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as api from "quorate/revision";
import { Client, Election, Fence, Mutex, Observer, Session, Stm, Store, WatchCache, WatchTracker, prefixEnd } from "quorate/revision";
import { Etcd } from "./etcd.mjs";

const encoder = new TextEncoder();
const text = (bytes) => new TextDecoder().decode(bytes);
const bytes = (value) => encoder.encode(value);
const header = (revision) => ({ cluster_id: 0, member_id: 0, revision, raft_term: 0 });
const kv = (key, create_revision, mod_revision, version, value, lease = 0) => ({ key: bytes(key), create_revision, mod_revision, version, value: bytes(value), lease });
const refused = (code, grpcCode, run, type = api.RevisionError) => assert.throws(run, (error) => error instanceof type && error.code === code && error.grpcCode === grpcCode, code);

test("a store answers with etcd's messages", () => {
  const store = new Store();
  assert.deepEqual(store.put("a", "1"), { header: header(2), prev_kv: null });
  assert.deepEqual(store.put(bytes("a"), "2", { prevKv: true }), { header: header(3), prev_kv: kv("a", 2, 2, 1, "1") });
  assert.deepEqual(store.range("a", "\0", { revision: 2 }), { header: header(3), kvs: [kv("a", 2, 2, 1, "1")], more: false, count: 1 });
  assert.deepEqual([store.get("a"), store.get("a", { revision: 2 }), store.get("b")], [bytes("2"), bytes("1"), undefined]);
  assert.deepEqual(store.deleteRange("a", prefixEnd("a")), { header: header(4), deleted: 1, prev_kvs: [] });
  assert.deepEqual([store.revision, store.compactRevision, store.size], [4, -1, { versions: 3, keys: 1 }]);
  store.compact(4, { physical: true });
  assert.equal(store.compactRevision, 4);
  assert.deepEqual(store.leaseGrant(0, 9, { now: 0 }), { header: header(4), ID: 9, TTL: 2 });
  assert.deepEqual(store.leaseLeases().leases, [{ ID: 9 }]);
  assert.deepEqual([store.leaseKeepAlive(8, { now: 0 }).TTL, store.leaseTimeToLive(8, { now: 0 }).TTL], [0, -1]);
  assert.equal(store.hashKv().compact_revision, 4);
});

test("numbers of 64 bits are exact", () => {
  const store = new Store({ clusterId: 2n ** 64n - 1n, profile: "v3_4" });
  for (const id of [1, 127, 128, 2 ** 31, 2 ** 52 + 1, Number.MAX_SAFE_INTEGER, 2n ** 53n, 2n ** 62n + 1n, 2n ** 63n - 1n, -1, -(2n ** 63n)]) {
    const granted = store.leaseGrant(60, id, { now: 0 });
    assert.deepEqual([granted.ID, granted.header.cluster_id], [id, 2n ** 64n - 1n]);
    assert.equal(store.leaseTimeToLive(id, { now: 0 }).grantedTTL, 60);
  }
});

test("what is refused says why", () => {
  const store = new Store();
  refused("empty_key", 3, () => store.put(""));
  refused("future_revision", 11, () => store.range("a", { revision: 9 }));
  refused("lease_not_found", 5, () => store.leaseRevoke(1));
  for (const [run, message] of [
    [() => store.apply({ put: {} }), "request.put.key is wanted"],
    [() => store.apply({ put: { key: 1 } }), "request.put.key must be a string or a Uint8Array, found number 1"],
    [() => store.put("a", { valeu: "b" }), /request.put.valeu is no field; there are key, value, lease/],
    [() => store.apply({ range: { key: "a", sort_order: "UP" } }), 'request.range.sort_order must be one of NONE, ASCEND, DESCEND, found "UP"'],
    [() => store.range("a", { revision: 2n ** 63n }), /must be a whole number from -2\^63/],
    [() => store.range("a", { revision: 1.5 }), /must be a whole number/],
    [() => store.txn({ success: [{ put: {} }] }), /request.txn.success\[0\] must be an object with one of request_range/],
    [() => store.apply({ nothing: {} }), /request must be an object with one of range, put/],
    [() => new Store({ profile: "old" }), /config.profile must be one of latest, v3_4/],
  ]) {
    assert.throws(run, (error) => error instanceof api.ArgumentError && (typeof message === "string" ? error.message === message : message.test(error.message)), String(message));
  }
  assert.equal(store.revision, 1);
});

test("a store takes the arguments of Python's methods", () => {
  const store = new Store();
  const text = (bytes) => new TextDecoder().decode(bytes);
  assert.equal(store.put("k", "old").header.revision, 2);
  assert.equal(text(store.put("k", "new", { prevKv: true }).prev_kv.value), "old");
  assert.deepEqual([store.get("k", { revision: 2 }), store.get("k", {})].map(text), ["old", "new"]);
  assert.deepEqual(store.range("a", "z", { keysOnly: true }), store.apply({ range: { key: "a", range_end: "z", keys_only: true } }).range);
  assert.deepEqual(store.range("k", { revision: 2 }), store.apply({ range: { key: "k", revision: 2 } }).range);
  store.watch(1, "k", { startRevision: 3 });
  assert.deepEqual(store.drain().flatMap(({ response }) => response.events.map(({ kv }) => kv.mod_revision)), [3]);
  store.compact(3);
  assert.deepEqual([store.compactRevision, store.hashKv(3)], [3, store.apply({ hash_kv: { revision: 3 } }).hash_kv]);
  assert.equal(store.txn([{ key: "k", version: 2 }], [{ request_put: { key: "t" } }]).succeeded, true);
  assert.equal(store.range("k", null).count, 1);
  store.put("u");
  assert.equal(store.deleteRange("a", "z").deleted, 3);

  assert.deepEqual([store.leaseGrant(60, { id: 7, now: 0 }).ID, store.leaseGrant(60, 8, { now: 0 }).ID], [7, 8]);
  store.put("leased", "", { lease: 7 });
  store.leaseKeepAlive(7, { now: 30_000 });
  const { TTL, keys } = store.leaseTimeToLive(7, { keys: true, now: 40_000 });
  assert.deepEqual([TTL, keys.map(text)], [50, ["leased"]]);
  store.leaseRevoke(7);
  assert.equal(store.get("leased"), undefined);
});

test("a wrong shape's error shows the right call", () => {
  const store = new Store();
  for (const [run, message] of [
    [() => store.put("k", 1), /value must be a string.*store\.put\(key, value, options\)/],
    [() => store.put("k", "v", 7), /one argument is too many.*store\.put\(/],
    [() => store.put("k", "v", { value: "w" }), /value is given twice/],
    [() => store.put("k", "v", { now: 1 }), /now is no option/],
    [() => store.get("k", { rev: 2 }), /rev is no option.*store\.get\(key, \{ revision \}\)/],
    [() => store.put("k", "v", { prevKv: true, prev_kv: false }), /prev_kv is given twice/],
    [() => store.put("k", "v", new Map()), /too many/],
    [() => store.txn({}, [{ request_put: { key: "k" } }]), /store\.txn\(/],
    [() => store.leaseRevoke(7, { now: 1 }), /now is no option/],
    [() => store.watch("k", { startRevision: 2 }), /store\.watch\(stream/],
    [() => store.setPrimary(true, { now: 0, extra: 1 }), /\{ now, extraMs \}/],
    [() => store.apply({ put: { key: "k" }, range: { key: "k" } }), /found put and range/],
    [() => store.compact("3"), /store\.compact\(revision, options\)/],
    [() => store.leaseGrant(60, 5), /now must be.*store\.leaseGrant\(ttl, id, \{ now \}\)/],
  ]) {
    assert.throws(run, { name: "ArgumentError", message });
  }
  assert.equal(store.revision, 1);
});

test("txn refuses an operand that it would ignore", () => {
  const store = new Store();
  for (const [compare, message] of [
    [{ key: "k", value: "mine" }, /compare\[0\]\.value needs target: "VALUE"/],
    [{ key: "k", value: "" }, /target: "VALUE"/],
    [{ key: "k", mod_revision: 3 }, /target: "MOD"/],
    [{ key: "k", target: "CREATE", version: 1n }, /target: "VERSION"/],
  ]) {
    assert.throws(() => store.txn([compare]), { name: "ArgumentError", message });
    assert.throws(() => store.txn({ compare: [compare] }), { name: "ArgumentError", message });
  }
  // A lock's guard has every field.
  const guard = { key: "k", target: "CREATE", version: 0, mod_revision: 0n, value: new Uint8Array(0), lease: 0 };
  assert.equal(store.txn([guard]).succeeded, true);
  assert.equal(store.txn([{ key: "k", target: "VALUE", value: "mine" }]).succeeded, false);
});

test("transactions have the gateway's fields", () => {
  const store = new Store();
  const request = {
    compare: [{ key: "a", target: "CREATE" }],
    success: [{ request_put: { key: "a", value: "1" } }, { request_range: { key: "a" } }],
    failure: [{ request_txn: { failure: [{ request_put: { key: "a" } }] } }, { request_delete_range: { key: "b" } }],
  };
  const range = { header: header(2), kvs: [kv("a", 2, 2, 1, "1")], more: false, count: 1 };
  assert.deepEqual(store.apply({ txn: request }).txn, {
    header: header(2),
    succeeded: true,
    responses: [{ response_put: { header: header(2), prev_kv: null } }, { response_range: range }],
  });
  assert.deepEqual(store.apply({ txn: request }).txn.responses, [
    { response_txn: { header: header(0), succeeded: true, responses: [] } },
    { response_delete_range: { header: header(2), deleted: 0, prev_kvs: [] } },
  ]);
});

test("watches begin in the past and go on", () => {
  const store = new Store();
  store.put("k/1", "a");
  store.watch(5, "k/", prefixEnd("k/"), { startRevision: 1, prevKv: true });
  const made = store.poll();
  assert.deepEqual([made.kind, made.stream, made.response.created, made.response.watch_id], ["news", 5, true, 0]);
  const told = () => store.drain().flatMap(({ response }) => response.events);
  assert.deepEqual(told(), [{ type: "PUT", kv: kv("k/1", 2, 2, 1, "a"), prev_kv: null }]);
  store.pauseStream(5);
  store.deleteRange("k/1");
  assert.deepEqual(told(), []);
  store.resumeStream(5);
  assert.deepEqual(told(), [{ type: "DELETE", kv: kv("k/1", 0, 3, 0, ""), prev_kv: kv("k/1", 2, 2, 1, "a") }]);
  store.requestProgress(5);
  const { response } = store.poll();
  assert.deepEqual([response.watch_id, response.header.revision], [-1, 3]);
  assert.deepEqual([store.cancelWatch(5, 0), store.cancelWatch(5, 0)], [true, false]);
  store.closeStream(5);
  assert.equal(store.poll(), undefined);
});

test("a lease ends when the clock says so", () => {
  const store = new Store();
  store.setPrimary(true, { now: 0 });
  store.leaseGrant(5, 1, { now: 0 });
  store.put("a", { lease: 1 });
  assert.equal(store.nextTickMs, 5000);
  store.tick(5000);
  assert.deepEqual(store.drain(), [{ kind: "lease_ended", id: 1 }]);
  assert.equal(store.leaseRevoke(1).header.revision, 3);
  assert.equal(store.get("a"), undefined);
});

test("a store that stands alone ends its leases without being told", () => {
  const store = new Store();
  store.leaseGrant(5, 7, { now: 0 });
  store.put("lock", { lease: 7 });
  store.tick(6000);
  assert.equal(store.leaseKeepAlive(7, { now: 6000 }).TTL, 0);
  assert.deepEqual(store.drain(), [{ kind: "lease_ended", id: 7 }]);
  refused("lease_exists", 9, () => store.leaseGrant(5, 7, { now: 0 }));
  const member = new Store();
  member.apply({ lease_grant: { TTL: 5, ID: 7 } });
  member.tick(60_000);
  assert.deepEqual([member.drain(), member.nextTickMs], [[], undefined]);
});

test("the gateway reads both names of a field", () => {
  const store = new Store();
  for (const key of "abc") store.put(key);
  const ask = (body) => store.serve("/v3/kv/deleterange", body).body;
  assert.equal(ask('{"key": "YQ==", "rangeEnd": "Yw==", "prevKv": null}'), '{"header":{"revision":"5"},"deleted":"2"}');
  assert.equal(ask('{"key": "Yw==", "range_end": null}'), '{"header":{"revision":"6"},"deleted":"1"}');
  store.serveWatch(1, '{"createRequest": {"key": "YQ==", "startRevision": "2"}}');
  const events = store.drain().flatMap(({ response }) => response.events);
  assert.deepEqual(events.map(({ type, kv }) => [type, kv.mod_revision]), [["PUT", 2], ["DELETE", 5]]);
});

test("a store is a value", () => {
  const store = new Store();
  store.put("a", "1");
  const branch = store.clone();
  branch.put("a", "2");
  assert.deepEqual([text(store.get("a")), text(branch.get("a"))], ["1", "2"]);
  assert.equal(Store.fromState(store.state()).stateHash(), store.stateHash());
  assert.notEqual(branch.stateHash(), store.stateHash());
  const other = new Store();
  other.restore(store.snapshot());
  assert.deepEqual(other.snapshot(), store.snapshot());
  refused("invalid_snapshot", undefined, () => other.restore(bytes("nothing")));
  refused("invalid_state", undefined, () => Store.fromState(bytes("nothing")));
  store.free();
  assert.throws(() => store.revision, api.FreedError);
});

test("of five consumers one consumes, and the next does when it dies", () => {
  const etcd = new Etcd();
  const sessions = [1, 2, 3, 4, 5].map((lease) => new Session({ ttlS: 10, lease }));
  for (const session of sessions) session.start(0);
  assert.deepEqual(etcd.run(...sessions), [1, 2, 3, 4, 5].map((lease) => ({ kind: "started", lease })));
  const locks = sessions.map(({ lease }) => new Mutex("queue", lease));
  for (const lock of locks) lock.lock();
  assert.deepEqual(etcd.run(...locks), [{ kind: "held", token: 2, revision: 2 }]);
  assert.deepEqual([text(locks[0].key), locks[0].isHeld, locks[1].isHeld], ["queue/1", true, false]);
  const guard = locks[0].guard();
  const fence = new Fence();
  fence.admit(2);

  // The first one says nothing any more: its session ends for it before the lease does, and then the next has the lock.
  let said = [];
  for (etcd.now = 1000; said.length === 0 && etcd.now < 14_000; etcd.now += 1000) {
    etcd.store.tick(etcd.now);
    for (const session of sessions.slice(1)) session.tick(etcd.now);
    said = etcd.run();
  }
  sessions[0].tick(etcd.now);
  assert.deepEqual(sessions[0].drain(), [{ kind: "ended", reason: "unsure" }]);
  assert.deepEqual(said, [{ kind: "held", token: 3, revision: 7 }]);
  fence.admit(3);
  assert.throws(() => fence.admit(2), (error) => error instanceof api.StaleTokenError && error.token === 2 && error.greatest === 3);
  assert.equal(etcd.store.txn([guard], [{ request_put: { key: "work" } }]).succeeded, false);
  locks[0].sessionEnded();
  assert.deepEqual(locks[0].drain(), [{ kind: "failed", code: "session_expired", message: "mutex: session is expired" }]);
});

test("a lock takes a session along", () => {
  const etcd = new Etcd();
  const session = new Session({ ttlS: 10 });
  const [first, second] = [new Mutex("queue", session), new Mutex("queue", new Session({ ttlS: 10 }), 5000)];
  first.lock();
  second.lock();
  assert.deepEqual(etcd.run(first, second), [{ kind: "held", token: 2, revision: 2 }]);
  assert.deepEqual([text(first.key), session.isValid(8999), session.isValid(9000)], [`queue/${session.lease.toString(16)}`, true, false]);
  refused("no_session", undefined, () => new Election("queue", session));
  refused("no_lease", undefined, () => new Mutex("queue", new Session().lease));
  refused("no_lease", undefined, () => new Election("queue", 0));
  assert.throws(() => new Mutex("queue", 1, -1), /patienceMs/);

  // Nothing is heard any more of the first: it knows that before the other has the lock.
  first.tick(9000);
  assert.equal(first.isHeld, false);
  assert.ok(first.drain().some(({ kind, code }) => kind === "failed" && code === "session_expired"));
  assert.equal(second.needsToken, false);
});

test("a watch asks for a leader", () => {
  const [tracker, store] = [new WatchTracker({ key: "k" }), new Store()];
  const call = tracker.drain().at(-1);
  tracker.answer(call.id, store.serve(call.path, call.body, 0).body, 0);
  assert.deepEqual(tracker.drain().at(-1).headers, { "Grpc-Metadata-hasleader": "true" });
});

test("an election is seen by all", () => {
  const etcd = new Etcd();
  for (const ID of [1, 2]) etcd.store.leaseGrant(60, ID, { now: 0 });
  const [observer, first, second] = [new Observer("e"), new Election("e", 1), new Election("e", 2)];
  assert.deepEqual(etcd.run(observer, first, second), [{ kind: "leader", kv: null }]);
  first.campaign("n1");
  second.campaign("n2");
  const said = etcd.run();
  const leader = { name: bytes("e"), key: bytes("e/1"), rev: 2, lease: 1 };
  assert.deepEqual(said.find(({ kind }) => kind === "elected"), { kind: "elected", leader, revision: 2 });
  assert.equal(text(said.find(({ kind }) => kind === "leader").kv.value), "n1");
  const resumed = Election.resume(first.leaderKey);
  assert.equal(resumed.isLeader, true);
  resumed.proclaim("n1b");
  assert.deepEqual(etcd.run(resumed).map(({ kind }) => kind).sort(), ["leader", "proclaimed"]);
  resumed.resign();
  assert.deepEqual(etcd.run().map(({ kind }) => kind).sort(), ["elected", "leader", "resigned"]);
});

test("transactions that collide are run again", () => {
  const { store } = new Etcd();
  store.put("stock", "10");
  const take = (stm) => {
    const value = stm.read("stock");
    if (value === undefined) return;
    stm.write("stock", String(Number(text(value)) - 1));
    stm.commit();
  };
  const both = [new Stm(), new Stm("repeatable_reads")];
  both.forEach(take);
  const log = [];
  while (log.filter((kind) => kind === "committed").length < 2) {
    for (const stm of both) {
      const output = stm.poll();
      if (output?.kind === "call") stm.answer(output.id, store.serve(output.path, output.body).body, 0);
      else if (output !== undefined) {
        log.push(output.kind);
        if (output.kind !== "committed") take(stm);
      }
    }
  }
  assert.deepEqual([text(store.get("stock")), log.filter((kind) => kind === "conflict").length], ["8", 1]);
  assert.throws(() => new Stm("none"), api.ArgumentError);
});

test("a watch misses nothing", () => {
  const etcd = new Etcd();
  etcd.store.put("k/1", "a");
  const range = { key: "k/", rangeEnd: prefixEnd("k/") };
  const [tracker, cache] = [new WatchTracker(range), new WatchCache(range)];
  const put = { type: "PUT", kv: kv("k/1", 2, 2, 1, "a"), prev_kv: null };
  const changed = { kind: "changed", revision: 2, events: [put], relisted: true };
  const start = { kind: "relisting", reason: "start" };
  assert.deepEqual(etcd.run(tracker, cache), [start, start, changed, changed]);
  assert.equal(tracker.isLive, true);

  // The connection is lost, and what happened meanwhile is forgotten.
  for (const [stream, client] of etcd.clients.entries()) {
    etcd.store.closeStream(stream);
    client.watchLost(0);
  }
  etcd.store.deleteRange("k/1");
  etcd.store.put("k/2", "b");
  etcd.store.put("other");
  etcd.store.compact(5);
  for (const client of etcd.clients) client.tick(100);
  const said = etcd.run();
  assert.equal(said.filter(({ reason }) => reason === "compacted").length, 2);
  assert.deepEqual(said.at(-1).events.map(({ type, kv }) => [type, text(kv.key)]), [["PUT", "k/2"], ["DELETE", "k/1"]]);
  assert.deepEqual([tracker.revision, cache.revision, cache.heardMs], [5, 5, 0]);

  assert.deepEqual(cache.range({ key: "k/", range_end: "k0" }).kvs.map(({ key }) => text(key)), ["k/2"]);
  cache.watch(1, { key: "k/2", start_revision: 5 });
  etcd.store.put("k/2", "c");
  etcd.run();
  assert.deepEqual(cache.drainWatches().map(({ response }) => response.events.length), [0, 1]);
});

test("clients are values", () => {
  const etcd = new Etcd();
  etcd.store.leaseGrant(60, 1, { now: 0 });
  const mutex = new Mutex("l", 1);
  mutex.lock();
  const call = mutex.poll();
  assert.equal(call.path, "/v3/kv/txn");
  for (const again of [mutex.clone(), Client.fromState(mutex.state())]) {
    assert.ok(again instanceof Mutex);
    assert.equal(again.stateHash(), mutex.stateHash());
    again.answer(call.id, undefined, 0);
    assert.equal(again.nextTickMs, 50);
    assert.notEqual(again.stateHash(), mutex.stateHash());
  }
  refused("invalid_message", undefined, () => mutex.answer(call.id, "<html>", 0));
  mutex.answer(99, "<html>", 0);
  refused("invalid_message", undefined, () => mutex.watched('{"error": {"grpc_code": 14}}', 0));
  mutex.answer(call.id, etcd.store.serve(call.path, call.body).body, 0);
  assert.deepEqual(etcd.run(mutex), [{ kind: "held", token: 2, revision: 2 }]);
  mutex.unlock();
  assert.deepEqual(etcd.run(), [{ kind: "released" }]);
});

test("it answers as etcd's gateway does", () => {
  const store = new Store();
  assert.deepEqual(store.serve("/v3/kv/put", '{"key": "Zm9v", "value": "YmFy"}'), { status: 200, body: '{"header":{"revision":"2"}}' });
  assert.equal(store.serve("/v3/kv/put", "{}").status, 400);
  assert.equal(store.serve("/v3/kv/none", "{}").status, 404);
});
