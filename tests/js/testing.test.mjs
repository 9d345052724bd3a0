// ioredis and node-redis, unchanged, against simulated servers.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { World } from "quorate/sim";
import { storm, withServers } from "quorate/testing";

const require = createRequire(new URL("../../bindings-js/package.json", import.meta.url));
const Redis = require("ioredis");
const patient = { retryStrategy: () => 1, maxRetriesPerRequest: null };
const CLIENTS = {
  redis: ({ url }) => new Redis(url, patient),
  sentinel: ({ sentinels }) => new Redis({ sentinels, name: "m1", ...patient }),
  cluster: ({ url }) => new Redis.Cluster([url], { maxRedirections: 200 }),
};

for (const [system, connect] of Object.entries(CLIENTS)) {
  test(`ioredis counts on when the master dies: ${system}`, withServers(system, async (servers) => {
    const redis = connect(servers).on("error", () => {});
    try {
      assert.deepEqual(await redis.multi().incr("b").zadd("{b}z", 1.5, "m").exec(), [[null, 1], [null, 1]]);
      servers.advance("3s");
      servers.act("crash 1");
      if (system === "redis") servers.after("2s", "restart 1");
      assert.equal(await redis.incr("b"), 2);
      assert.deepEqual([servers.lost(), servers.repeated()], [[], []]);
    } finally {
      redis.disconnect();
    }
  }));
}

test("node-redis finds all masters, in RESP3", withServers("cluster", async ({ url }) => {
  const cluster = await require("redis").createCluster({ rootNodes: [{ url }], RESP: 3 }).connect();
  assert.deepEqual(await Promise.all(["a", "b", "c"].map((key) => cluster.incr(key))), [1, 1, 1]);
  await cluster.close();
}));

test("a storm finds the one fault that a client of one member of etcd does not live through", async () => {
  const trouble = await storm("etcd", async (servers) => {
    for (let round = 0; round < 10; round++) {
      servers.advance("2s");
      await (await fetch(`${servers.url}/v3/kv/put`, { method: "POST", body: '{"key":"aw=="}' })).text();
    }
  }, { seeds: 50 });
  assert.deepEqual(trouble.faults.flat().map(([, action]) => action), ["crash 1", "restart 1"]);
  assert.ok(World.fromScript(trouble.script).run().ok);
});

test("a failure tells the faults, and mistakes are refused", async () => {
  await assert.rejects(withServers("redis", (servers) => (servers.act("crash 1"), servers.advance("soon"))), /expected a duration[^]*crash 1[^]*#run=/);
  await assert.rejects(withServers("raft", () => {}), /one of redis/);
});
