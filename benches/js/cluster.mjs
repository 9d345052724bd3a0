// What a client of a cluster does between its user and its sockets, beside node-redis: the workloads of `benches/src/cluster`.
//
// node-redis keeps its map to itself, so that its rows are made of the functions that it has, and of the loop by which it fills its slots.

import assert from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const PEER = "@redis/client 6.4";

/** `line` compares ours with theirs; `keep` is what the loops leave behind. */
export function cluster(dir, { SlotMap, groupBySlot, plan }, require, { line, keep }) {
  const calculateSlot = require("@redis/client/dist/lib/utils/calculate-slot.js").default;
  const { splitMultiShardCommand } = require("@redis/client/dist/lib/cluster/request-response-policies/multi-shard-splitter.js");
  const { default: slotsCommand } = require("@redis/client/dist/lib/commands/CLUSTER_SLOTS.js");
  const { Decoder } = require("@redis/client/dist/lib/RESP/decoder.js");

  const [shards, slots] = ["shards", "slots"].map((name) => readFileSync(join(dir, `cluster-${name}.resp`)));
  const keys = readFileSync(join(dir, "cluster-keys.txt"), "utf8").split("\n");
  const asked = { host: "10.0.0.0", port: 6379 };

  /** From the bytes to an array of a shard for each slot, as its `#discover` fills it. */
  const theirMap = () => {
    let reply;
    const decoder = new Decoder({ onReply: (value) => (reply = value), onErrorReply: assert.fail, onPush: assert.fail, getTypeMapping: () => ({}) });
    decoder.write(slots);
    const bySlot = new Array(16_384);
    for (const { from, to, master, replicas } of slotsCommand.transformReply(reply)) {
      const shard = { master, replicas };
      for (let slot = from; slot <= to; slot++) bySlot[slot] = shard;
    }
    return bySlot;
  };
  const map = SlotMap.fromShards(shards, asked);
  const theirs = theirMap();
  for (const key of keys) {
    const { address } = map.nodeForKey(key);
    const { host, port } = theirs[calculateSlot(key)].master;
    assert.deepStrictEqual(address, { host, port });
  }

  const all = ["key", keys.length];
  line("cluster", "slot lookup", all, PEER, () => {
    for (const key of keys) keep(map.nodeForKey(key));
  }, () => {
    for (const key of keys) keep(theirs[calculateSlot(key)].master);
  });

  // Both as far as the first lookup.
  const read = (from, bytes) => () => {
    const map = from(bytes, asked);
    keep(map.nodeForSlot(0));
    map.free();
  };
  line("cluster", "shards of 100", ["reply", 1], `${PEER}, of CLUSTER SLOTS`, read(SlotMap.fromShards, shards), () => keep(theirMap()[0]));
  line("cluster", "slots of 100", ["reply", 1], PEER, read(SlotMap.fromSlots, slots), () => keep(theirMap()[0]));

  const argv = ["MGET", ...keys];
  const specs = [{ beginSearch: { type: "index", index: 1 }, findKeys: { type: "range", lastKey: -1, keyStep: 1, limit: 0 } }];
  const split = splitMultiShardCommand(argv, specs);
  const { parts } = plan(argv, map);
  assert.strictEqual(parts.length, split.size);
  for (const part of parts) assert.deepStrictEqual(part.arguments.map((at) => argv[at]), split.get(part.slot).args);
  line("cluster", "plan 10,000", all, PEER, () => keep(plan(argv, map)), () => {
    for (const [slot, { args }] of splitMultiShardCommand(argv, specs)) keep([theirs[slot].master, args]);
  });

  line("cluster", "group 10,000", all, `${PEER} calculateSlot and a Map`, () => {
    for (const [slot, indices] of groupBySlot(keys)) keep([map.nodeForSlot(slot), indices]);
  }, () => {
    const groups = new Map();
    keys.forEach((key, index) => {
      const slot = calculateSlot(key);
      const group = groups.get(slot);
      if (group === undefined) groups.set(slot, [index]);
      else group.push(index);
    });
    for (const [slot, indices] of groups) keep([theirs[slot].master, indices]);
  });
  map.free();
}
