// Whatever the functions and objects of clusters and of revisions are given, they answer or refuse with an error of the package; none stops the
// instance.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as cluster from "quorate/cluster";
import * as member from "quorate/cluster/node";
import * as revision from "quorate/revision";

const address = { host: "a", port: 1 };
const VALUES = [undefined, null, 1, -1, 1.5, NaN, "x", "", {}, [], [1], [[]], true, 10n, Symbol("s"), () => 1, new Uint8Array(3), new Map(), address, [address], { key: "a" }];
const MAKE = {
  SlotMap: () => new cluster.SlotMap(),
  ReadRouter: () => new cluster.ReadRouter("primary"),
  Router: () => new cluster.Router({ seeds: [address] }),
  ShardSubscriptions: () => new cluster.ShardSubscriptions(),
  Node: () => new member.Node({ id: "a".repeat(40), port: 1, seed: 1 }, 1),
  Store: () => new revision.Store(),
  Session: () => new revision.Session(),
  Mutex: () => new revision.Mutex("m", 1),
  Election: () => new revision.Election("e", 1),
  Observer: () => new revision.Observer("e"),
  Stm: () => new revision.Stm(),
  WatchTracker: () => new revision.WatchTracker({ key: "k" }),
  WatchCache: () => new revision.WatchCache({ key: "k" }),
  Fence: () => new revision.Fence(),
};

// Most calls throw, and capturing whole stacks is slow.
Error.stackTraceLimit = 1;

let calls = 0;
function* pairs() {
  for (const first of VALUES) for (const second of VALUES) yield [first, second];
}

function ask(name, run) {
  calls += 1;
  try {
    run();
  } catch (error) {
    const ours = error instanceof cluster.ArgumentError || (error instanceof cluster.QuorateError && !(error instanceof cluster.InternalError));
    if (!ours) assert.fail(`${name}: ${error.stack}`);
  }
}

test("functions", () => {
  for (const [name, each] of Object.entries({ ...cluster, ...member.Message, addressOf: member.addressOf, prefixEnd: revision.prefixEnd })) {
    if (typeof each !== "function" || /^[A-Z]/.test(name)) continue;
    for (const args of pairs()) for (const third of VALUES) ask(name, () => each(...args, third));
  }
  assert.ok(calls > 10_000);
});

for (const [name, make] of Object.entries(MAKE)) {
  test(name, () => {
    const Type = cluster[name] ?? member[name] ?? revision[name];
    for (const args of pairs()) ask(`new ${name}`, () => new Type(...args));
    for (const of of Object.getOwnPropertyNames(Type)) if (typeof Type[of] === "function") for (const args of pairs()) ask(`${name}.${of}`, () => Type[of](...args));
    // What the clients of etcd have in common stands in a class of its own.
    const shared = Type.prototype instanceof revision.Client ? revision.Client.prototype : {};
    const methods = { ...Object.getOwnPropertyDescriptors(shared), ...Object.getOwnPropertyDescriptors(Type.prototype) };
    for (const [method, { value }] of Object.entries(methods)) {
      if (typeof value !== "function" || ["constructor", "free"].includes(method)) continue;
      const object = make();
      for (const args of pairs()) for (const third of VALUES.slice(0, 5)) ask(`${name}.${method}`, () => object[method](...args, third));
      object.free();
    }
  });
}
