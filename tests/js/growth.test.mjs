// Deep inputs are refused, and leave the module usable.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Store } from "quorate/revision";

test("a deep or cyclic transaction is refused", () => {
  let deep = {};
  for (let level = 0; level < 20_000; level += 1) deep = { success: [{ request_txn: deep }] };
  const cyclic = { success: [] };
  cyclic.success.push({ request_txn: cyclic });
  const store = new Store();
  for (const request of [deep, cyclic]) assert.throws(() => store.txn(request), { code: "too_many_ops", message: /deeper than 256/u });
  assert.equal(store.txn({ success: [{ request_txn: {} }] }).succeeded, true);
});
