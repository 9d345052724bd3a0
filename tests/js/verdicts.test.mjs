// A program gets from simulated servers the verdict that real servers would give. The findings are tested in Python.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createRequire } from "node:module";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { NoFaultsError, Servers, storm, withServers } from "quorate/testing";
import { freePort } from "../live/js/cluster-net.mjs";

const Redis = createRequire(new URL("../../bindings-js/package.json", import.meta.url))("ioredis");

/** Calls `use` with a client that never retries. */
async function withClient(options, use) {
  const client = new Redis({ host: "127.0.0.1", retryStrategy: null, lazyConnect: true, ...options }).on(
    "error",
    () => {},
  );
  try {
    await client.connect();
    return await use(client);
  } finally {
    client.disconnect();
  }
}

test(
  "a paused server trips a timeout, and runs the command later",
  withServers("redis", (servers) =>
    withClient({ port: servers.port, commandTimeout: 500 }, async (client) => {
      servers.act("pause 1");
      servers.after("10s", "resume 1");
      await assert.rejects(client.incr("n"), /timed out/);
      servers.act("cut 1 c200");
      servers.advance("11s");
      assert.match(servers.unanswered().join(), /^incr n \(connection 1/);
    }),
  ),
);

test(
  "the servers' clock is the real one for a program that polls",
  withServers("redis", ({ port }) =>
    withClient({ port }, async (client) => {
      const offsets = async () => {
        const before = Date.now();
        const [seconds, microseconds] = await client.time();
        return [Date.now(), before].map((now) => seconds * 1e3 + microseconds / 1e3 - now);
      };
      const [least, most] = await offsets();
      assert.ok(least < 10 && most > -250, `${least} to ${most} ms`);
      for (let round = 0; round < 12; round++) await Promise.all([client.incr("n"), sleep(25)]);
      const [laterLeast, laterMost] = await offsets();
      assert.ok(laterMost > least - 6 && laterLeast < most + 6, `${laterLeast} to ${laterMost} ms`);
    }),
  ),
);

test("fake timers do not stop the servers", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  return withServers("redis", ({ port }) =>
    withClient({ port }, async (client) => {
      assert.equal(await client.blpop("empty", 0.05), null);
    }),
  )();
});

test(
  "a crashed server refuses connections until it restarts",
  withServers("redis", async (servers) => {
    for (const actions of [["crash 1"], ["crash 1", "restart 1", "crash 1"]]) {
      for (const action of actions) servers.act(action);
      await assert.rejects(once(connect(servers.port, servers.host), "connect"), { code: "ECONNREFUSED" });
      servers.act("restart 1");
      assert.equal(await withClient({ port: servers.port }, (client) => client.ping()), "PONG");
    }
  }),
);

test("a program keeps its master's name, its port and its password", async () => {
  const port = await freePort();
  const free = createServer().listen(port, "127.0.0.1");
  await once(free, "listening");
  await assert.rejects(Servers.start("redis", { ports: [0, port] }), { code: "EADDRINUSE" });
  free.close();
  const password = "p@ss word";
  await withServers(
    "sentinel",
    async (servers) => {
      assert.equal(
        await withClient({ sentinels: [{ host: "127.0.0.1", port }], name: "mymaster", password }, (client) =>
          client.set("k", 1),
        ),
        "OK",
      );
      await assert.rejects(
        withClient({ port: servers.port, enableReadyCheck: false }, (client) => client.get("k")),
        /NOAUTH/,
      );
      // redis-cli would send an empty user name.
      assert.deepEqual(
        [new URL(servers.url).username, decodeURIComponent(new URL(servers.url).password)],
        ["default", password],
      );
    },
    { ports: [0, 0, 0, port], masterName: "mymaster", password },
  )();
  await assert.rejects(Servers.start("etcd", { password }), /no password setting/);
  await assert.rejects(Servers.start("redis", { ports: ["6379"] }), /ports must be/);
});

const fragile = ({ port }) =>
  withClient({ port, commandTimeout: 500 }, async (client) => {
    for (let expected = 1; expected <= 10; expected++) assert.equal(await client.incr("n"), expected);
  });

test("a storm hits a program that ends at once, and repeats one seed", async () => {
  const trouble = await storm("redis", fragile, { seeds: 20 });
  const [[[, action]], ...others] = trouble.faults;
  assert.deepEqual(others, []);
  assert.match(
    trouble.report,
    new RegExp(`^seed ${trouble.seed}: .*\\nfaults \\(1\\):\\n  at \\d\\.\\d{3}s ${action}\\n`),
  );
  const runs = [];
  const again = await storm("redis", fragile, { seed: trouble.seed, jobs: 1, progress: (...run) => runs.push(run) });
  assert.deepEqual([runs, again.seed, again.faults[0][0][1]], [[[1, 10]], trouble.seed, action]);
  assert.ok(trouble.recurred);
});

test("a storm that passes counts its faults, and one without any fails", async () => {
  const summaries = [];
  assert.equal(
    await storm("redis", (servers) => fragile(servers).catch(() => {}), {
      seeds: 8,
      summary: (...summary) => summaries.push(summary),
    }),
    undefined,
  );
  const [[runs, faults]] = summaries;
  assert.equal(runs, 8);
  assert.ok(Object.values(faults).reduce((sum, count) => sum + count) >= 8);
  await assert.rejects(
    storm("redis", function* () {
      yield;
    }),
    /generator/,
  );
  let calls = 0;
  await assert.rejects(
    storm("redis", (servers) => calls++ === 0 && fragile(servers), { seeds: 1 }),
    NoFaultsError,
  );
  await assert.rejects(
    storm("redis", (servers) => servers.advance("30s"), { seeds: 2 }),
    { name: "NoFaultsError", message: /none of the scenario's commands succeeded/ },
  );
});

test("a failure that does not recur is called one", async () => {
  let runs = 0;
  const trouble = await storm(
    "redis",
    async (servers) => {
      await fragile(servers).catch(() => {});
      assert.ok(runs++ !== 1);
    },
    { seeds: 1 },
  );
  assert.deepEqual([trouble.recurred, /did not recur/.test(trouble.report)], [false, true]);
});
