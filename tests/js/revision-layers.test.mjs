// Namespaces, roles, ranges in transactions, checkpoints, ids and the gateway, as JavaScript has them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "quorate/gateway";
import { Auth, Fence, Namespace, Snowflake, Stm, Store, WatchCache, Worker, toJson } from "quorate/revision";

const T = 1_800_000_000_000;
const text = (bytes) => new TextDecoder().decode(bytes);

/** Answers a client's requests. Returns the kind of what it said last. */
function run(store, client) {
  let last;
  for (let output; (output = client.poll()); last = output.kind) {
    if (output.kind === "call") client.answer(output.id, store.serve(output.path, output.body, 0).body, 0);
  }
  return last;
}

test("a namespace and roles stand before a store", () => {
  const [store, tenant, auth] = [new Store(), new Namespace("t/"), new Auth()];
  const { path, body } = toJson({ put: { key: "a", value: "1", prev_kv: true } });
  auth.addRole("r");
  auth.addUser("ada");
  auth.grantRole("ada", "r");
  auth.grantPermission("r", "READWRITE", "t/", "t0");
  Auth.fromState(auth.state()).check("ada", path, tenant.request(path, body), store);
  assert.throws(() => auth.check("ada", path, body, store), { code: "permission_denied" });
  assert.throws(() => auth.revokePermission("r", "t/"), { code: "permission_not_granted" });
  store.put("t/a");
  assert.equal(JSON.parse(tenant.response(path, store.serve(path, tenant.request(path, body), 0).body)).prev_kv.key, btoa("a"));
});

test("ranges are read and deleted, caches refreshed, and fences and leases written down", () => {
  const [store, stm, cache, fence] = [new Store({ profile: "v3_6" }), new Stm(), new WatchCache({ key: "a" }), new Fence()];
  store.put("a", "é");
  assert.equal(stm.readRange("a", "c"), undefined);
  run(store, stm);
  assert.deepEqual(stm.readRange("a", "c").map(({ key, value }) => [text(key), text(value)]), [["a", "é"]]);
  stm.deleteRange("a", "c");
  stm.commit();
  assert.deepEqual([run(store, stm), store.get("a")], ["committed", undefined]);
  cache.refresh();
  assert.equal(run(store, cache), "answered");
  fence.admit(5);
  assert.equal(fence.greatest, 5);
  store.serve("/v3/lease/grant", '{"ID":1,"TTL":3600}', 0);
  assert.deepEqual(store.nextLeaseCheckpoint(300_000), { id: 1, remainingS: 3_300 });
});

test("a worker makes the ids of its number", () => {
  const [worker, ids] = [new Worker({ name: "w", sequenceBits: 0 }), new Snowflake({ worker: 0, sequenceBits: 0 })];
  assert.throws(() => worker.nextId(T, 0), { code: "no_number" });
  worker.claim(T, 0);
  assert.deepEqual([run(new Store(), worker), worker.number, worker.clone().nextId(T, 0)], ["held", 0, ids.nextId(T)]);
  assert.deepEqual(ids.parts(worker.nextId(T, 0)), { unixMs: T, worker: 0, sequence: 0 });
  assert.throws(() => ids.nextId(T - 2), { code: "id_not_due", waitMs: 3 });
  assert.throws(() => new Snowflake({ worker: 1024 }), { code: "invalid_config" });
});

test("a proxy passes over a member that is down, and asks a store", () => {
  const [proxy, member] = [Gateway.ofProxyAt("http://proxy", ["http://a", "http://b"]), Gateway.ofStore(new Store({ profile: "v3_5" }), "")];
  proxy.received(proxy.accept(), "GET /version HTTP/1.1\r\n\r\n", 0);
  proxy.closed(proxy.drain()[0].link, 0);
  const [second] = proxy.drain();
  assert.equal(second.member, 1);
  proxy.connected(second.link);
  member.received(member.accept(), proxy.drain()[0].bytes, 0);
  proxy.received(second.link, member.drain()[0].bytes, 0);
  assert.match(text(proxy.drain()[0].bytes), /^HTTP\/1.1 200 .*"etcdserver":"3.5.33"/s);
});
