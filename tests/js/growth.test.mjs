// Deep inputs are refused, and leave the module usable.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Message } from "quorate/cluster/node";
import { Etcd } from "quorate/etcd";
import { Store } from "quorate/revision";

test("a deep or cyclic transaction is refused", () => {
  let deep = {};
  for (let level = 0; level < 20_000; level += 1) deep = { success: [{ request_txn: deep }] };
  const cyclic = { success: [] };
  cyclic.success.push({ request_txn: cyclic });
  const store = new Store();
  for (const request of [deep, cyclic])
    assert.throws(() => store.apply({ txn: request }), { code: "too_many_ops", message: /deeper than 50/u });
  const nested = (levels) => (levels === 1 ? {} : { success: [{ request_txn: nested(levels - 1) }] });
  assert.equal(store.txn(nested(50)).succeeded, true);
  assert.throws(() => store.txn(nested(51)), { code: "too_many_ops" });
});

test("a cyclic bus message or gateway body is refused", async () => {
  const cyclic = {};
  cyclic.next = cyclic;
  assert.throws(() => Message.encode({ header: cyclic, body: { is: "ping" } }), {
    code: "invalid_argument",
    message: /more than 16 deep/u,
  });
  const etcd = new Etcd("http://127.0.0.1:1");
  await assert.rejects(etcd.call("/v3/kv/range", cyclic), { code: "invalid_argument" });
  await etcd.close();
});
