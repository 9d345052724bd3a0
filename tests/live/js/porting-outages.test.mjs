// The options and events of `createClient` beside node-redis', while a server is down at the start, up, and lost.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, describe, test } from "node:test";
import { ArgumentError, createClient } from "quorate/node";
import { freePort, until } from "./cluster-net.mjs";
import { Servers, open, runProgram, skip } from "./servers.mjs";

const require = createRequire(new URL("../../../bindings-js/", import.meta.url));
const peer = require("redis");
const GUIDE = readFileSync(new URL("../../../docs/clients/migrating.md", import.meta.url), "utf8");
const USER = "user ann on >secret ~* &* +@all";
const SAME = [
  { database: 3 },
  { username: "ann", password: "secret" },
  { name: "app" },
  { RESP: 2 },
  { pingInterval: 60_000 },
  { disableOfflineQueue: true },
  { keyPrefix: "app:" },
  { socket: { connectTimeout: 60_000 } },
];

describe("porting through outages", { skip, timeout: 120_000, concurrency: 4 }, () => {
  const servers = new Servers();
  after(() => servers.stop());
  const startAt = (port) => servers.startAt(port, ['save ""', USER]);

  /** Returns the events of each phase, without repetitions, and what the server knows of the client. */
  async function story(t, create, options) {
    const port = await freePort();
    const client = create({ url: `redis://127.0.0.1:${port}`, ...options });
    t.after(() => client.isOpen && client.destroy());
    const [events, seen] = [new Set(), []];
    for (const name of ["connect", "ready", "error", "reconnecting", "end"]) client.on(name, () => events.add(name));
    client.connect().catch(() => {});
    seen.push(client.isReady);
    for (const phase of ["start", "loss"]) {
      await until(`an attempt after the ${phase}`, () => events.has("reconnecting") && events.has("error"));
      const server = await startAt(port);
      await until("the event ready", () => events.has("ready"));
      seen.push([...events].sort(), client.isOpen, client.isReady, await client.set("a", "1"), await client.get("a"));
      seen.push(String(await client.sendCommand(["CLIENT", "INFO"])).match(/ (db|name|user|resp)=\S*/g));
      seen.push(String(await server.call("KEYS", "*")));
      events.clear();
      await server.stop();
    }
    client.destroy();
    await until("the event end", () => events.has("end"));
    return seen;
  }

  for (const options of SAME)
    test(`a program with ${JSON.stringify(options)} sees the same`, async (t) => {
      const [ours, theirs] = await Promise.all([createClient, peer.createClient].map((it) => story(t, it, options)));
      assert.deepEqual(ours, theirs);
    });

  for (const [name, create] of Object.entries({ quorate: createClient, "node-redis": peer.createClient })) {
    test(`pingInterval and disableOfflineQueue have their effects in ${name}`, async (t) => {
      const server = await servers.data();
      const client = create({ url: server.url, pingInterval: 20, disableOfflineQueue: true });
      t.after(() => client.destroy());
      let hasFailed = false;
      await client.on("error", () => (hasFailed = true)).connect();
      await until("ten pings", async () => /cmdstat_ping:calls=\d\d/.test(await server.call("INFO", "commandstats")));
      await server.stop();
      await until("an error", () => hasFailed);
      await assert.rejects(client.get("a"));
    });

    test(`connect opens a destroyed client again, and waits for its server, in ${name}`, async (t) => {
      const server = await servers.data();
      let hasFailed = false;
      const client = create({ url: server.url }).addListener("error", () => (hasFailed = true));
      t.after(() => client.destroy());
      await client.connect();
      const pop = client.blPop("jobs", 0);
      client.destroy();
      await assert.rejects(pop, { message: "Disconnects client" });
      await server.stop();
      const connected = client.connect();
      await until("an error", () => hasFailed);
      await startAt(server.port);
      await connected;
      assert.deepEqual([client.isReady, await client.incr("n"), client.listenerCount("error")], [true, 1, 1]);
    });

    test(`clientSetName names one connection in ${name}`, async (t) => {
      const server = await servers.data();
      const client = await create({ url: server.url }).connect();
      t.after(() => client.destroy());
      assert.equal(await client.clientSetName("worker"), "OK");
      await assert.rejects(client.clientSetName("a b"));
      await client.blPop("jobs", 0.01);
      assert.equal(String(await server.call("CLIENT", "LIST")).match(/ name=worker /g).length, 1);
    });
  }

  test("the guide has a row for each option and event with a difference", () => {
    const rows = GUIDE.match(/^\|.*/gm).join();
    const names = ["keyPrefix", "database", "disableOfflineQueue", "pingInterval", "isReady", "error", "connect()"];
    assert.deepEqual(
      names.filter((name) => !rows.includes(`\`${name}\``)),
      [],
    );
  });

  test("a name outlasts its connection", async (t) => {
    const server = await servers.data();
    const client = createClient({ url: server.url });
    t.after(() => client.destroy());
    await client.clientSetName("worker");
    await server.call("CLIENT", "KILL", "TYPE", "normal");
    await client.ping();
    assert.equal(await client.sendCommand(["CLIENT", "GETNAME"]), "worker");
  });

  test("a database that contradicts the URL is refused", () => {
    assert.throws(() => createClient({ url: "redis://127.0.0.1:1/1", database: 0 }), ArgumentError);
    for (const url of ["redis://127.0.0.1:1/1", "redis://127.0.0.1:1/"]) createClient({ url, database: 1 }).destroy();
  });

  test("a pattern that repeats keyPrefix is refused, also in a batch", async (t) => {
    const client = createClient({ url: (await servers.data()).url, keyPrefix: "app:" });
    t.after(() => client.destroy());
    for (const call of [
      () => client.keys("app:*"),
      () => client.scanIterator({ MATCH: "app:user:*" }).next(),
      () => client.multi().keys("app:*").exec(),
      () => client.pipeline().keys("app:*").exec(),
    ]) {
      await assert.rejects(call, /leave it out of "app:/);
    }
  });

  test("a function under WATCH runs until its transaction succeeds", async (t) => {
    const { url } = await servers.data();
    const [client, other] = [createClient({ url }), createClient({ url })];
    t.after(() => [client, other].forEach((one) => one.destroy()));
    await other.set("stock", 10);
    const disturbances = [() => other.decr("stock"), () => other.call("CLIENT", "KILL", "TYPE", "normal"), () => {}];
    const buy = async (session, writes) => {
      const stock = Number(await session.get("stock"));
      await disturbances.shift()();
      await session.ping();
      writes.set("stock", stock - 1).incr("sold");
    };
    assert.deepEqual([await client.transaction(buy, "stock"), await other.get("stock")], [["OK", 1], "8"]);
    assert.deepEqual(await client.pipeline().incr("sold").wait(0, 1).exec(), [2, 0]);
  });

  test("closing delivers the accepted writes, and drops a call that blocks for ever", async () => {
    const client = createClient({ url: (await servers.data()).url });
    await client.call("CLIENT", "PAUSE", 300, "WRITE");
    const endless = assert.rejects(client.blPop("absent", 0), { code: "closed" });
    const writes = Array.from({ length: 100 }, () => client.incr("delivered"));
    await client.close();
    assert.equal((await Promise.all(writes)).at(-1), 100);
    await endless;
  });

  test("a range of no entries is empty", async (t) => {
    const client = open(t, (await servers.data()).url);
    await client.xAdd("events", "*", { at: "1" });
    assert.deepEqual(await client.xRange("events", "-", "+", { COUNT: 0 }), []);
  });

  test("a retry of a failed exec rejects until the batch has commands again", async (t) => {
    const server = await servers.data("maxmemory 1");
    const batch = open(t, server.url).multi().incr("orders");
    await assert.rejects(batch.exec(), { code: "EXECABORT" });
    await server.call("CONFIG", "SET", "maxmemory", "0");
    for (let attempt = 0; attempt < 2; attempt++) await assert.rejects(batch.exec(), ArgumentError);
    assert.deepEqual([await batch.incr("orders").exec(), await batch.exec()], [[1], []]);
  });

  test("a spare address that is down at the start is no error", async (t) => {
    const sentinel = await servers.sentinel(await servers.data());
    const url = `redis-sentinel://127.0.0.1:${await freePort()},${sentinel.address}?master=main`;
    const errors = [];
    const client = createClient({ url }).on("error", (error) => errors.push(error));
    t.after(() => client.destroy());
    await client.connect();
    assert.deepEqual([errors, client.stats().connectionFailures > 0], [[], true]);
  });

  test("a program that catches a failed connect exits", async (t) => {
    const code = `const client = (await import("quorate/node")).createClient({ url: "redis://127.0.0.1:${await freePort()}" });
      await client.on("ready", () => {}).connect().catch((error) => console.log(error.code));`;
    assert.deepEqual(await runProgram(t, code), [0, "unreachable\n"]);
  });

  test("the limit of a lock holds in an outage", async (t) => {
    const server = await servers.data();
    const redis = open(t, `${server.url}?timeout_ms=600000`);
    await redis.ping();
    await server.stop();
    for (const waitMs of [0, 200])
      await assert.rejects(redis.lock("job", { ttlMs: 1_000, waitMs }), { code: /^(timed_out|unknown_outcome)$/ });
  });

  test("BullMQ runs unchanged, with QueueEvents, in a process that starts before its server", async (t) => {
    const port = await freePort();
    const program = runProgram(
      t,
      `import { createRequire } from "node:module";
       import { createClient } from "quorate/node";
       const { Queue, QueueEvents, Worker, createNodeRedisClient } = createRequire(${JSON.stringify(require.resolve("redis"))})("bullmq");
       const clients = [];
       const options = () => {
         clients.push(createClient({ url: "redis://127.0.0.1:${port}" }));
         return { connection: createNodeRedisClient(clients.at(-1)).on("error", () => {}) };
       };
       const worker = new Worker("mail", async (job) => {
         if (job.attemptsMade === 0) throw new Error("once more");
         return job.data.to;
       }, options());
       const [queue, events] = [new Queue("mail", options()), new QueueEvents("mail", options())];
       for (const part of [worker, queue, events]) part.on("error", () => {});
       await new Promise((resolve) => clients[0].once("reconnecting", resolve));
       (await import("node:fs")).writeFileSync(${JSON.stringify(`${servers.folder}/${port}.failed`)}, "");
       await events.waitUntilReady();
       await worker.pause();
       worker.resume();
       const job = await queue.add("send", { to: "ada" }, { delay: 20, attempts: 2 });
       console.log(await job.waitUntilFinished(events), (await queue.getWorkers()).length);
       await Promise.all([worker.close(), queue.close(), events.close()]);
       clients.forEach((client) => client.destroy());`,
    );
    await until("a failed attempt", () => existsSync(`${servers.folder}/${port}.failed`));
    await startAt(port);
    assert.deepEqual(await program, [0, "ada 1\n"]);
  });
});
