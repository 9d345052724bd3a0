/* global afterEach, expect, jest, test */
const { setTimeout: sleep } = require("node:timers/promises");
const { ReplyError, encode } = require("quorate");
const { withDrill } = require("quorate/testing");

jest.setTimeout(60_000);
afterEach(() => jest.useRealTimers());

const withClient = (use, query = "") =>
  require("quorate/testing").withServers("redis", async (servers) => {
    const redis = require("quorate/node").connect(servers.url + query);
    try {
      await use(redis, servers);
    } finally {
      redis.close();
    }
  });

test("every entry loads", () => {
  for (const entry of Object.keys(require("quorate/package.json").exports)) {
    if (!entry.endsWith(".wasm")) expect(Object.keys(require(`quorate${entry.slice(1)}`))).not.toEqual([]);
  }
  expect(require("quorate/compat/cluster-key-slot")("foo")).toBe(12182);
  expect(require("quorate/compat/redis-parser")).toBeInstanceOf(Function);
});

test("an export can be spied on", () => {
  const spy = jest.spyOn(require("quorate/node"), "connect").mockReturnValue("mock");
  expect(require("quorate/node").connect()).toBe("mock");
  spy.mockRestore();
});

test(
  "replies and errors have the test's own classes",
  withClient(async (redis) => {
    await redis.hSet("hash", new Map([["field", Buffer.from("value")]]));
    expect(await redis.call("HKEYS", "hash")).toStrictEqual(["field"]);
    expect(await redis.hGetAll("hash")).toEqual({ field: "value" });
    for (const type of [ReplyError, Error]) await expect(redis.incr("hash")).rejects.toBeInstanceOf(type);
    await redis.set("large", Buffer.alloc(200_000, "v"));
    expect(await redis.get("large")).toBe("v".repeat(200_000));
  }),
);

test("values from Node's own realm are encoded", () => {
  const value = [{ a: 1 }, new Map([[1, 2]]), new Set([3]), new Error("ERR no")];
  expect(encode(structuredClone(value))).toStrictEqual(encode(value));
});

test("withDrill fails without subtests too", async () => {
  let runs = 0;
  const body = withDrill(
    "managed",
    async ({ url }) => {
      const redis = require("quorate/node").connect(url);
      // The failover can cut a write off.
      for (let count = 0; count < 5; count++) await Promise.allSettled([redis.set("key", count), sleep(10)]);
      redis.close();
      if (++runs > 1) throw new Error("the scenario's error");
    },
    { incidents: ["planned-failover"] },
  );
  // Jest would take a parameter for a `done` callback.
  expect(body).toHaveLength(0);
  await expect(body()).rejects.toThrow("the scenario's error");
});

test.each(["after", "before"])(
  "fake timers that start %s loading stop neither the client nor the servers",
  async (when) => {
    jest.useFakeTimers();
    if (when === "before") jest.resetModules();
    await withClient(async (redis, servers) => {
      await redis.set("n", 0);
      expect(
        await redis.pipeline([
          ["INCR", "n"],
          ["INCR", "n"],
        ]),
      ).toEqual([1, 2]);
      expect(await redis.call("BLPOP", "list", 0.05)).toBe(null);
      const event = new Promise((resolve) => redis.onEvent(resolve, { level: "debug" }));
      servers.close();
      await event;
      await expect(redis.get("n")).rejects.toThrow(require("quorate/client").ClientError);
      expect(jest.getTimerCount()).toBe(0);
    }, "?timeout_ms=1000")();
  },
);
