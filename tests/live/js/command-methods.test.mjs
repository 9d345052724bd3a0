// The command methods of `quorate/node` give node-redis' results, and leave the same data.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, before, describe, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { ArgumentError, ReplyError, connect } from "quorate/node";
import { Cluster, freePort, tell, until } from "./cluster-net.mjs";
import { CASES } from "./command-cases.mjs";

const skip = process.env.QUORATE_REDIS_PORT
  ? false
  : "SKIPPED: QUORATE_REDIS_PORT is not set, so redis-server may be missing";
if (skip && process.env.CI === "true") throw new Error(skip);

const { createClient } = createRequire(new URL("../../../bindings-js/", import.meta.url))("redis");
const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");

const DATA = read("../command-data.txt")
  .trim()
  .split("\n")
  .map((line) => line.split(" "));
const TABLE = read("../../../xtask/commands.txt").split("\n[commands]\n")[1];
const METHODS = new Set(Array.from(TABLE.matchAll(/^(?!#)[^;\n]*; (\w+)(?:\(.*?\))? ;/gm), ([, name]) => name));
// Times to live, in units that are long enough for two runs to agree.
const EXPIRIES = `local found = {}
for _, key in ipairs({'text', 'brief', 'new'}) do
  local seconds = redis.call('TTL', key)
  table.insert(found, seconds > 1e6 and redis.call('EXPIRETIME', key) or math.floor((seconds + 100) / 200))
end
return found`;
const SHAPES = [{}, { maps: "object", sets: "set" }, { maps: "pairs" }];
const BYTE_SHAPES = SHAPES.map((shape) => ({ ...shape, strings: "bytes" }));

const NAMES = Array.from({ length: 700 }, (_, number) => `item:${number}`);
const SCANS = {
  scanIterator: [[], NAMES],
  hScanIterator: [["big hash"], NAMES.map((field) => ({ field, value: "x" }))],
  sScanIterator: [["big set"], NAMES],
  zScanIterator: [["big zset"], NAMES.map((value) => ({ value, score: 1.5 }))],
};

const FORMS = {
  client: (redis, run) => run(redis),
  session: (redis, run) => redis.session(run),
  pipeline: async (redis, run) => (await run(redis.pipeline()).exec())[0],
  transaction: async (redis, run) => (await run(redis.multi()).exec())[0],
  "session's transaction": (redis, run) => redis.session(async (own) => (await run(own.multi()).exec())[0]),
};

/** Returns a result without idle times and null prototypes. `bytes` maps each `Uint8Array`. */
function plain(value, bytes = (same) => same) {
  if (value instanceof Uint8Array) return bytes(value);
  if (value?.constructor === Array) return value.map((item) => plain(item, bytes));
  if (value === null || typeof value !== "object" || Symbol.iterator in value) return value;
  const clocks = ["idle", "inactive", "millisecondsSinceLastDelivery"];
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      name,
      clocks.includes(name) && typeof item === "number" ? 0 : plain(item, bytes),
    ]),
  );
}

/** Runs each case on fresh data. Returns its result, and the data that it leaves. */
async function outcomes(admin, run) {
  const found = [];
  const [hasFieldExpiry] = await admin.call("COMMAND", "INFO", "HEXPIRE");
  for (const [method, ...parameters] of CASES) {
    if (["hExpire", "hTTL"].includes(method) && !hasFieldExpiry) continue;
    const replies = await admin.pipeline(method === "randomKey" ? [["FLUSHALL"], ["SET", "only", 1]] : DATA);
    assert.ok(!replies.some((reply) => reply instanceof ReplyError));
    const result = plain(await run(method, parameters));
    found.push({
      method,
      parameters,
      result,
      data: await admin.pipeline([
        ["DEBUG", "DIGEST"],
        ["EVAL", EXPIRIES, 0],
      ]),
    });
  }
  return found;
}

function assertSame(found, expected) {
  assert.deepEqual(
    found.flatMap((ours, index) => (isDeepStrictEqual(ours, expected[index]) ? [] : [ours, expected[index]])),
    [],
  );
}

function open(t, url, options) {
  const redis = connect(url, options);
  t.after(() => redis.close());
  return redis;
}

async function checkIterators(redis) {
  const batch = redis.pipeline();
  for (const name of [...NAMES, "unmatched"]) {
    batch
      .set(name, "x")
      .hSet("big hash", name, "x")
      .sAdd("big set", name)
      .zAdd("big zset", { value: name, score: 1.5 });
  }
  await batch.exec();
  const distinct = (items) =>
    [...new Set(items.map((item) => JSON.stringify(plain(item, (bytes) => String(Buffer.from(bytes))))))].sort();
  for (const [method, [parameters, items]] of Object.entries(SCANS)) {
    const pages = [];
    for await (const page of redis[method](...parameters, { MATCH: "item:*", COUNT: 20 })) pages.push(page);
    assert.ok(pages.length > 1, method);
    assert.deepEqual(distinct(pages.flat()), distinct(items));
  }
}

test("every method of the table is called", () => {
  assert.deepEqual(new Set([...CASES.map(([method]) => method), ...Object.keys(SCANS)]), METHODS);
});

test("an iterator passes on a cursor of 64 bits", async (t) => {
  const redis = open(t, `redis://127.0.0.1:${await freePort()}`);
  const replies = {
    0: { cursor: "18446744073709551615", keys: [] },
    "18446744073709551615": { cursor: "0", keys: ["last"] },
  };
  redis.scan = async (cursor) => replies[cursor];
  const pages = [];
  for await (const page of redis.scanIterator()) pages.push(page);
  assert.deepEqual(pages, [[], ["last"]]);
});

describe("command methods", { skip, timeout: 600_000 }, () => {
  const servers = {};
  let expected;

  before(async () => {
    for (const [protocol, extra] of [
      [2, ["--rename-command", "HELLO", ""]],
      [3, []],
    ]) {
      const port = await freePort();
      const options = [
        "--port",
        port,
        "--bind",
        "127.0.0.1",
        "--save",
        "",
        "--enable-debug-command",
        "local",
        ...extra,
      ];
      const child = spawn("redis-server", options, { stdio: "ignore" });
      const url = `redis://127.0.0.1:${port}`;
      servers[protocol] = { child, exited: once(child, "exit"), url, admin: connect(url) };
      await until("the server answers", () => tell({ host: "127.0.0.1", port }, "PING").catch(() => undefined));
      await servers[protocol].admin.subscribe("news", { patterns: ["jobs:*"], sharded: ["shard"] });
    }
    const peer = await createClient({ url: servers[3].url, RESP: 3 }).connect();
    try {
      expected = await outcomes(servers[3].admin, (method, parameters) => peer[method](...parameters));
    } finally {
      peer.destroy();
    }
  });

  after(async () => {
    for (const { child, exited, admin } of Object.values(servers)) {
      admin.close();
      child.kill("SIGKILL");
      await exited;
    }
  });

  function run(t, protocol, shape, form) {
    const { url, admin } = servers[protocol];
    const redis = open(t, url, shape);
    return outcomes(admin, (method, parameters) =>
      form(redis, (target) => target[method](...parameters)).catch((error) => {
        assert.match(error.message, /does not wait inside a transaction/);
        return redis[method](...parameters);
      }),
    );
  }

  async function fresh(t, protocol, shape) {
    await servers[protocol].admin.pipeline(DATA);
    return open(t, servers[protocol].url, shape);
  }

  test("with bytes, results have one type under both protocols and all shapes", async (t) => {
    const first = await run(t, 2, BYTE_SHAPES[0], FORMS.client);
    assert.ok(first.find(({ method }) => method === "hGetAll").result.a instanceof Uint8Array);
    assertSame(
      first.map((one) => ({ ...one, result: plain(one.result, (bytes) => String(Buffer.from(bytes))) })),
      expected,
    );
    for (const shape of BYTE_SHAPES) assertSame(await run(t, 3, shape, FORMS.client), first);
  });

  for (const protocol of [2, 3]) {
    test(`RESP${protocol} is in use`, async () => {
      assert.equal((await servers[protocol].admin.call("CONFIG", "GET", "port")) instanceof Map, protocol === 3);
    });

    for (const [name, form] of Object.entries(FORMS)) {
      test(`RESP${protocol}, ${name}: results and data are those of node-redis`, async (t) => {
        for (const shape of name === "client" ? SHAPES : [{}])
          assertSame(await run(t, protocol, shape, form), expected);
      });
    }

    test(`RESP${protocol}: any field's name is data`, async (t) => {
      for (const shape of [...SHAPES, ...BYTE_SHAPES]) {
        const redis = await fresh(t, protocol, shape);
        await redis.hSet("new", JSON.parse('{ "__proto__": "3" }'));
        const [{ message }] = await redis.xRange("stream", "2", "2");
        for (const fields of [await redis.hGetAll("hash"), await redis.hGetAll("new"), message]) {
          assert.equal(Object.getPrototypeOf(fields), Object.prototype);
          assert.equal(String(Buffer.from(Object.getOwnPropertyDescriptor(fields, "__proto__").value)), "3");
        }
        await redis.hSet("field", Uint8Array.of(255), "x");
        assert.deepEqual([...(await redis.hGetAll("field")).keys()], ["a", Uint8Array.of(255)]);
      }
    });

    test(`RESP${protocol}: iterators return every item`, async (t) => {
      for (const shape of [{}, { strings: "bytes" }]) await checkIterators(await fresh(t, protocol, shape));
    });
  }

  test("iterators return every item of a cluster", async (t) => {
    const cluster = await Cluster.start(30_000);
    t.after(() => cluster.stop());
    const redis = open(t, `redis-cluster://127.0.0.1:${cluster.nodes[0].port}`);
    await checkIterators(redis);
    const labelled = (await redis.info("server")).matchAll(/# Node (\S+:(\d+))\r\n# Server[^#]*tcp_port:\2\r/g);
    assert.deepEqual(
      Array.from(labelled, ([, node]) => node),
      await redis.nodes("primaries"),
    );
    assert.deepEqual([await redis.ping(), await redis.flushDb(), await redis.dbSize()], ["PONG", "OK", 0]);
  });

  test("a client of connect has its own forms of set and delete", async (t) => {
    const redis = await fresh(t, 3);
    assert.equal(await redis.set("lease", 1, { ex: 1000.5 }), "OK");
    const left = await redis.pTTL("lease");
    assert.ok(left > 900_000 && left <= 1_000_500);
    assert.equal(await redis.delete("lease", "text"), 2);
    assert.equal(await redis.session(({ call }) => call("GET", "number")), "10");
    for (const method of ["pipeline", "transaction"]) await assert.rejects(redis[method](undefined), ArgumentError);
  });

  test("a list may be longer than a call's arguments", async (t) => {
    const redis = await fresh(t, 3);
    assert.equal(await redis.rPush("new", new Array(300_000).fill("x")), 300_000);
  });

  test("a batch keeps its order, reports errors and is reusable", async (t) => {
    for (const form of ["pipeline", "transaction", "multi"]) {
      const redis = await fresh(t, 2);
      await redis.call("CONFIG", "RESETSTAT");
      const batch = redis[form]();
      assert.deepEqual(await batch.exec(), []);
      assert.deepEqual(await batch.hGetAll("field").call("ECHO", "x").zScore("zset", "b").exec(), [
        { a: "1" },
        "x",
        2.5,
      ]);
      await assert.rejects(batch.hGetAll("text").incr("number").exec(), { code: "WRONGTYPE" });
      const [error, number] = await batch.hGetAll("text").incr("number").exec({ throwOnError: false });
      assert.deepEqual([error.code, number], ["WRONGTYPE", 12]);
      assert.equal((await redis.call("INFO", "commandstats")).includes("cmdstat_multi"), form !== "pipeline");
    }
  });

  test("a session refuses methods after MULTI", async (t) => {
    const redis = await fresh(t, 3);
    await redis.session(async (own) => {
      await own.call(Buffer.from("multi"));
      await assert.rejects(own.incr("number"), /QUEUED/);
      await assert.rejects(own.multi().incr("number").exec(), /QUEUED/);
      assert.equal(await own.call("INCR", "number"), "QUEUED");
      assert.deepEqual(await own.call("EXEC"), [11]);
      await assert.rejects(own.call("MULTI", "wrong"), ReplyError);
      assert.equal(await own.get("number"), "11");
    });
  });

  test("connect gives the client of createClient, and a handle shares its state", async (t) => {
    const redis = await fresh(t, 3);
    const [handle, duplicate] = [redis.withAbortSignal(new AbortController().signal), redis.duplicate()];
    t.after(() => duplicate.close());
    await redis.connect();
    assert.deepEqual([handle.constructor, handle.isReady], [redis.constructor, true]);
    assert.equal(await duplicate.sendCommand(["GET", "number"]), "10");
    await assert.rejects(redis.pipeline([["INCR", "hash"]]), /WRONGTYPE/);
    await assert.rejects(redis.incrBy("number", 2 ** 53), /bigint/);
  });

  test("a concurrent call does not join a session's transaction", async (t) => {
    const redis = await fresh(t, 3);
    await redis.session(async (own) => {
      const results = own.multi().incr("number").exec();
      assert.deepEqual([await own.call("INCRBY", "number", 50), await results], [61, [11]]);
    });
  });

  test("no command joins a transaction whose MULTI has timed out", async (t) => {
    const admin = await fresh(t, 3);
    const url = new URL(servers[3].url);
    url.searchParams.set("timeout_ms", "1000");
    await open(t, url.href).session(async (own) => {
      await own.get("number");
      await admin.call("CLIENT", "PAUSE", 2500);
      await assert.rejects(own.multi().incr("number").exec(), { code: "timed_out" });
      await admin.call("PING");
      await assert.rejects(own.call("INCR", "number"), { code: "session_lost" });
      assert.equal(await admin.get("number"), "10");
    });
  });

  test("a session's transaction obeys WATCH, and is discarded after an error", async (t) => {
    const redis = await fresh(t, 3);
    await redis.session(async (own) => {
      await own.call("WATCH", "number");
      await redis.incr("number");
      assert.equal(await own.transaction().set("number", 0).exec(), null);
      for (const [command, error] of [
        [["GET"], ReplyError],
        [["GET", null], ArgumentError],
      ]) {
        await assert.rejects(
          own
            .multi()
            .set("number", 0)
            .call(...command)
            .exec(),
          error,
        );
        assert.equal(await own.get("number"), "11");
      }
    });
  });

  test("wrong arguments are refused before anything is sent", async (t) => {
    const redis = await fresh(t, 3);
    const digest = await redis.call("DEBUG", "DIGEST");
    for (const [method, ...parameters] of [
      ["del", "text", "hash"],
      ["lPush", "list", "x", "y"],
      ["lPop", "list", 2],
      ["incrBy", "number"],
      ["set", "text", 1, { TTL: 5 }],
      ["set", "text", 1, { NX: true, XX: true }],
      ["set", "text", 1, { ex: 5, PX: 5 }],
      ["set", "text", 1, { NX: "yes" }],
      ["set", "text", 1, { condition: "IFEQ" }],
      ["set", "text", 1, { expiration: { type: "KEEPTTL", value: 5 } }],
      ["getEx", "text", { value: 5 }],
      ["getEx", "text", { type: "EX", value: 5, PERSIST: true }],
      ["expire", "text", 5, { NX: true }],
      ["hSet", "hash", "c"],
      ["hSet", "hash", { c: 1 }, "x"],
      ["hSet", "hash", "c", 1, "d", 2],
      ["mSet", [["text", 1, 2]]],
      ["zAdd", "zset", { value: "z", score: 1, NX: true }],
      ["zRange", "zset", 0, 1, { BY: "SCORE", LIMIT: { offset: 0, limit: 1 } }],
      ["xAdd", "stream", "*", { a: 1 }, { TRIM: { maxlen: 1 } }],
      ["scan", 2 ** 60],
    ]) {
      await assert.rejects(redis[method](...parameters), ArgumentError, method);
      const batch = redis.multi();
      await assert.rejects(async () => batch[method](...parameters).exec(), ArgumentError, method);
    }
    await assert.rejects(redis.scanIterator({ match: "*" }).next(), ArgumentError);
    await assert.rejects(redis.multi().del("text").exec({ raise: false }), ArgumentError);
    assert.equal(await redis.call("DEBUG", "DIGEST"), digest);
  });
});
