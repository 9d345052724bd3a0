// `createClient` has node-redis' defaults; a client can give `Buffer`s; the lock has one owner.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { after, before, describe, test } from "node:test";
import { ArgumentError, createClient } from "quorate/node";
import { freePort, until } from "./cluster-net.mjs";
import { Servers, eventsOf, open, skip } from "./servers.mjs";

const peer = createRequire(new URL("../../../bindings-js/", import.meta.url))("redis");

describe("porting", { skip, timeout: 120_000 }, () => {
  const servers = new Servers();
  let server;
  before(async () => (server = await servers.data("user ann on >p@ss:/ ~* &* +@all")));
  after(() => servers.stop());

  async function program(t, create) {
    const client = create({
      socket: { host: "127.0.0.1", port: server.port, connectTimeout: 60_000 },
      database: 2,
      username: "ann",
      password: "p@ss:/",
      name: "app",
    });
    const subscriber = client.duplicate();
    t.after(() => [client, subscriber].forEach((one) => one.isOpen && one.destroy()));
    const seen = [client.isOpen];
    await client.on("ready", () => seen.push("ready")).connect();
    seen.push(
      client.isReady,
      await client.set("a", "1"),
      await client.set("a", "2", { NX: true }),
      await client.multi().set("a", "3").get("a").exec(),
    );
    seen.push(await client.withAbortSignal(new AbortController().signal).set("a", "4"));
    seen.push(String(await client.sendCommand(["CLIENT", "INFO"])).match(/ (db|name|user)=\S+/g));
    const heard = [];
    const listener = (...message) => heard.push(message);
    await subscriber.connect();
    await Promise.all([
      subscriber.subscribe(["news", "old"], listener),
      subscriber.subscribe("news", listener),
      subscriber.pSubscribe("j*", listener),
    ]);
    await subscriber.unsubscribe("old");
    for (const channel of ["old", "news", "jobs"]) seen.push(await client.publish(channel, "x"));
    await until("two messages", () => heard.length >= 2);
    subscriber.destroy();
    const pending = client.get("a");
    await client.close();
    return [...seen, heard, await pending, client.isOpen, await client.get("a").catch((error) => error.message)];
  }

  test("a program sees the same as with node-redis", async (t) => {
    assert.deepEqual(await program(t, createClient), await program(t, peer.createClient));
  });

  test("createClient refuses unknown options, and reports a server that is down", async (t) => {
    const url = `redis://127.0.0.1:${await freePort()}`;
    for (const wrong of [
      { legacyMode: true },
      { socket: { reconnectStrategy: false } },
      { socket: { port: 1 } },
      { socket: { ca: "" } },
    ]) {
      assert.throws(() => createClient({ url, ...wrong }), ArgumentError);
    }
    const errors = [];
    const client = createClient({ url }).on("error", (error) => errors.push(error));
    t.after(() => client.destroy());
    assert.throws(() => client.on("message", () => {}), ArgumentError);
    await assert.rejects(client.connect(), { code: "unreachable" });
    await until("an error event", () => errors.length > 0);
    assert.equal(client.isOpen, false);
  });

  test("an unreachable spare sentinel is no error of a connected client", async (t) => {
    const sentinel = await servers.sentinel(server);
    const client = createClient({
      url: `redis-sentinel://${sentinel.address},127.0.0.1:${await freePort()}?master=main&sentinel_timeout_ms=5000`,
    });
    t.after(() => client.destroy());
    await client.connect();
    const [events, errors] = [eventsOf(client), []];
    client.on("error", (error) => errors.push(error));
    await sentinel.call("CLIENT", "KILL", "TYPE", "pubsub");
    await until("a failed attempt", () => events.some(({ kind }) => kind === "connect_failed"));
    assert.deepEqual(errors, []);
  });

  test("a client of Buffers gives them on every path", async (t) => {
    const redis = open(t, server.url, { strings: "buffer" });
    const messages = await redis.subscribe("bytes");
    for (const value of [Buffer.from("text"), Buffer.alloc(1 << 20, 255)]) {
      await redis.multi().set("b", value).hSet("h", "f", value).publish("bytes", value).exec();
      const found = [
        await redis.get("b"),
        (await redis.hGetAll("h")).f,
        (await redis.call("HGETALL", "h")).get("f"),
        (await redis.pipeline().mGet(["b"]).exec())[0][0],
        await redis.session((own) => own.get("b")),
        await redis.script("return ARGV[1]").run({ arguments: [value] }),
        await redis.withAbortSignal(new AbortController().signal).callOn(server.address, "GET", "b"),
        (await redis.callOnEach("primaries", "GET", "b")).get(server.address),
        (await messages.receive()).payload,
      ];
      assert.deepEqual(
        found.map((one) => Buffer.isBuffer(one) && one.equals(value)),
        found.map(() => true),
      );
    }
  });

  test("a session watches and unwatches", async (t) => {
    await open(t, server.url).session(async (own) => {
      await Promise.all([own.watch(["w"]), own.incr("w")]);
      assert.equal(await own.multi().incr("w").exec(), null);
      await Promise.all([own.watch("w"), own.incr("w"), own.unwatch()]);
      assert.deepEqual(await own.multi().incr("w").exec(), [3]);
    });
  });

  test("only its owner extends or releases a lock", async (t) => {
    const redis = open(t, server.url);
    const expired = await redis.lock("job", { ttlMs: 50 });
    const held = await redis.lock("job", { ttlMs: 60_000 });
    await assert.rejects(expired.extend(), { code: "lock_not_owned" });
    await assert.rejects(expired.release(), { code: "lock_not_owned" });
    await assert.rejects(redis.lock("job", { ttlMs: 1, waitMs: 20 }), { code: "lock_not_acquired" });
    await assert.rejects(redis.withAbortSignal(AbortSignal.timeout(20)).lock("job", { ttlMs: 1 }), { code: "aborted" });
    await assert.rejects(held.extend(0), ArgumentError);
    await held.extend(600_000);
    assert.deepEqual(
      [await expired.isOwned(), await held.isOwned(), (await redis.ttl("job")) > 60],
      [false, true, true],
    );
    await held.release();
    await held[Symbol.asyncDispose]();
    assert.equal(await redis.exists("job"), 0);
  });

  test("an attempt that is aborted after it was sent leaves no lock", async (t) => {
    // A pause of the shared server would also block the sentinel that monitors it.
    const paused = await servers.data();
    const redis = open(t, paused.url);
    const controller = new AbortController();
    await paused.call("CLIENT", "PAUSE", "60000", "WRITE");
    const attempt = redis.withAbortSignal(controller.signal).lock("aborted", { ttlMs: 600_000 });
    await until("the server has the command", async () =>
      /blocked_clients:1/.test(await paused.call("INFO", "clients")),
    );
    controller.abort();
    await assert.rejects(attempt, { code: "aborted", mayBeDone: true });
    await paused.call("CLIENT", "UNPAUSE");
    assert.equal(await redis.exists("aborted"), 0);
  });
});
