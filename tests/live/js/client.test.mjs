// `quorate/node` with real servers: what callers share, what they wait for, and servers and nodes that go away.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { tagForSlot } from "quorate/cluster";
import { ClientError, ReplyError, connect } from "quorate/node";
import { Cluster, freePort, until } from "./cluster-net.mjs";

const port = process.env.QUORATE_REDIS_PORT;
const skip = port ? false : "SKIPPED: QUORATE_REDIS_PORT is not set, so there is no redis-server to talk to";
if (skip && process.env.CI === "true") throw new Error(skip);
if (skip) console.error(skip);

const KEY = "quorate:live:node";

describe("a server", { skip }, () => {
  let redis;
  before(() => (redis = connect(`redis://127.0.0.1:${port}/4?client_name=quorate-node`)));
  after(async () => {
    await redis.delete(KEY);
    redis.close();
  });

  test("first lines", async () => {
    await redis.set(KEY, "café");
    assert.equal(await redis.get(KEY), "café");
    assert.match(await redis.call("CLIENT", "INFO"), / db=4 /);
    assert.equal(await redis.delete(KEY, `${KEY}:none`), 1);
    const [one, wrong, two] = await redis.pipeline([["INCR", KEY], ["LPUSH", KEY, 1], ["INCR", KEY]], { throwOnError: false });
    assert.deepEqual([one, wrong instanceof ReplyError, two], [1, true, 2]);
    assert.deepEqual(await redis.transaction([["INCR", KEY], ["GET", KEY]]), [3, "3"]);
    await assert.rejects(redis.call("LPUSH", KEY, 1), { code: "WRONGTYPE" });
    await assert.rejects(redis.call("SELECT", 1), { code: "changes_connection" });
    await assert.rejects(redis.pipeline([["INCR", KEY], ["SELECT", 1]]), { code: "changes_connection" });
    assert.equal(await redis.get(KEY), "3", "of a pipeline that is refused nothing is done");
  });

  test("a thousand callers share a connection, and each has its own reply", async () => {
    const echo = async (text) => assert.equal(await redis.call("ECHO", text), text);
    await Promise.all(Array.from({ length: 1000 }, (_, number) => echo(`${number}`)));
    const connections = await redis.call("CLIENT", "LIST");
    assert.equal(connections.split("name=quorate-node").length, 2);
  });

  test("who waits for others holds nobody up", async () => {
    const popped = redis.call("BLPOP", `${KEY}:queue`, 0);
    assert.equal(await redis.call("ECHO", "a"), "a");
    await redis.call("RPUSH", `${KEY}:queue`, "job");
    assert.deepEqual(await popped, [`${KEY}:queue`, "job"]);
  });

  test("what is published comes until one has enough", async () => {
    const messages = await redis.subscribe("quorate:node", { patterns: ["quorate:n*"] });
    await redis.call("PUBLISH", "quorate:node", "hello");
    const patterns = [];
    for await (const { channel, pattern, payload } of messages) {
      assert.deepEqual([channel, payload], ["quorate:node", "hello"]);
      if (patterns.push(pattern) === 2) break;
    }
    assert.deepEqual(patterns.sort(), ["quorate:n*", undefined]);
    await until("nobody listens", async () => (await redis.call("PUBLISH", "quorate:node", "again")) === 0);
  });

  test("what is watched is of one session", async () => {
    await redis.set(KEY, 1);
    const taken = await redis.session(async (own) => {
      await own.call("WATCH", KEY);
      await redis.call("INCR", KEY);
      await own.call("MULTI");
      await own.call("SET", KEY, 0);
      return own.call("EXEC");
    });
    assert.equal(taken, null);
    assert.equal(await redis.get(KEY), "2");
  });

  test("who waits as the client closes is told", async () => {
    const other = connect(`redis://127.0.0.1:${port}`);
    const waiting = other.call("BLPOP", `${KEY}:none`, 0);
    await other.call("PING");
    other.close();
    await assert.rejects(waiting, { code: "closed" });
    await assert.rejects(other.get(KEY), { code: "closed" });
  });
});

test("nobody there is told with the reason", async () => {
  const redis = connect(`redis://127.0.0.1:${await freePort()}`);
  await assert.rejects(redis.get("a"), (error) => error instanceof ClientError && error.code === "unreachable" && error.cause.code === "ECONNREFUSED");
  redis.close();
});

test("who waits for a server that went away is told, and the process lives until then", async () => {
  // It greets once, answers once, and is gone.
  const server = createServer((socket) => {
    socket.once("data", () => {
      socket.write("%0\r\n+OK\r\n+OK\r\n");
      socket.once("data", () => (server.close(), socket.end("+PONG\r\n")));
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const program = `import { connect } from "quorate/node";
    const redis = connect("redis://127.0.0.1:${server.address().port}?timeout_ms=500");
    await redis.call("PING");
    await new Promise((done) => setTimeout(done, 100));
    console.log(await redis.get("a").catch(({ code }) => code));`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", program], { cwd: new URL(".", import.meta.url), stdio: ["ignore", "pipe", "inherit"] });
  let said = "";
  child.stdout.on("data", (text) => (said += text));
  const [code] = await once(child, "close");
  assert.deepEqual([said, code], ["timed_out\n", 0]);
});

/** Counts in a key until it is told to stop. */
class Counter {
  done = 0;
  unknown = 0;
  #stopped = false;
  #running;

  constructor(redis, key) {
    this.#running = this.#run(redis, key);
  }

  async #run(redis, key) {
    while (!this.#stopped) {
      try {
        await redis.call("INCR", key);
        this.done += 1;
      } catch (error) {
        if (!error.mayBeDone) throw error;
        this.unknown += 1;
      }
      await sleep(1);
    }
  }

  async goOn(more = 20) {
    const wanted = this.done + more;
    await Promise.race([this.#running, until("it counts on", async () => this.done >= wanted)]);
  }

  async stop() {
    this.#stopped = true;
    await this.#running;
  }
}

test("a server that comes back is gone on with", { skip }, async () => {
  const port = await freePort();
  const start = () => spawn("redis-server", ["--port", port, "--bind", "127.0.0.1", "--save", ""], { stdio: "ignore" });
  let server = start();
  const redis = connect(`redis://127.0.0.1:${port}`);
  try {
    await until("it is there", () => redis.call("PING").catch(() => false));
    const counter = new Counter(redis, "n");
    await counter.goOn();
    server.kill("SIGKILL");
    await once(server, "exit");
    server = start();
    await counter.goOn();
    await counter.stop();
    assert.ok(counter.unknown <= 1);
  } finally {
    redis.close();
    server.kill("SIGKILL");
  }
});

test("over TLS, who is known is spoken to and nobody else", { skip }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-tls-"));
  const [key, cert] = ["key.pem", "cert.pem"].map((name) => join(folder, name));
  execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", cert, "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost"], { stdio: "ignore" });
  const port = await freePort();
  const server = spawn("redis-server", ["--port", 0, "--tls-port", port, "--bind", "127.0.0.1", "--save", "", "--tls-auth-clients", "no", "--tls-cert-file", cert, "--tls-key-file", key, "--tls-ca-cert-file", cert], { stdio: "ignore" });
  const ca = readFileSync(cert);
  const redis = connect(`rediss://localhost:${port}`, { tls: { ca } });
  const [stranger, elsewhere] = [connect(`rediss://localhost:${port}`), connect(`rediss://127.0.0.1:${port}`, { tls: { ca } })];
  try {
    await until("it is there", () => redis.call("PING").catch(() => false));
    const large = "x".repeat(3_000_000);
    await redis.set("k", large);
    assert.equal(await redis.get("k"), large);
    await assert.rejects(stranger.get("k"), ({ code, cause }) => code === "unreachable" && cause.code === "DEPTH_ZERO_SELF_SIGNED_CERT");
    await assert.rejects(elsewhere.get("k"), ({ cause }) => cause.code === "ERR_TLS_CERT_ALTNAME_INVALID");
  } finally {
    for (const client of [redis, stranger, elsewhere]) client.close();
    server.kill("SIGKILL");
    rmSync(folder, { recursive: true });
  }
});

test("a cluster is gone on with when a primary stands still", { skip }, async () => {
  const cluster = await Cluster.start(2_000);
  const [{ host, port }] = cluster.nodes;
  const redis = connect(`redis-cluster://${host}:${port}`);
  try {
    const keys = [100, 6_000, 12_000].map((slot) => `{${tagForSlot(slot)}}n`);
    await redis.mSetNonAtomic(Object.fromEntries(keys.map((key) => [key, 0])));
    assert.deepEqual(await redis.call("MGET", ...keys), ["0", "0", "0"]);
    const counters = keys.map((key) => new Counter(redis, key));
    await Promise.all(counters.map((counter) => counter.goOn()));
    cluster.halt(await cluster.owner(12_000));
    await Promise.all(counters.map((counter) => counter.goOn()));
    await Promise.all(counters.map((counter) => counter.stop()));
    assert.ok(counters.reduce((sum, { unknown }) => sum + unknown, 0) <= 1);
  } finally {
    redis.close();
    await cluster.stop();
  }
});
