// The driver's share of the guarantees in docs/reference/client.md, against real servers.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import dns from "node:dns";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { after, before, describe, test } from "node:test";
import { setImmediate as nextIteration, setTimeout as sleep } from "node:timers/promises";
import tls from "node:tls";
import { inspect } from "node:util";
import { Client } from "quorate/client";
import { ArgumentError, connect } from "quorate/node";
import { freePort } from "./cluster-net.mjs";

const skip = process.env.QUORATE_REDIS_PORT
  ? false
  : "SKIPPED: QUORATE_REDIS_PORT is not set, so redis-server may be missing";
if (skip && process.env.CI === "true") throw new Error(skip);

const bytes = (text) => new TextEncoder().encode(text);
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

async function until(condition) {
  for (let attempt = 0; !(await condition()); attempt += 1) {
    assert.ok(attempt < 2000, `still false: ${condition}`);
    await sleep(10);
  }
}

async function startServer(port, ...options) {
  const child = spawn("redis-server", ["--port", port, "--bind", "127.0.0.1", "--save", "", ...options], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  let log = "";
  child.stdout.on("data", (text) => (log += text));
  await until(() => log.includes("Ready to accept") || child.exitCode !== null);
  assert.equal(child.exitCode, null, log);
  return { port, url: `redis://127.0.0.1:${port}`, stop: () => (child.kill("SIGKILL"), exited) };
}

/** Connects a client that is closed when the test ends. */
function open(t, url, options) {
  const redis = connect(url, options);
  t.after(() => redis.close());
  return redis;
}

/** Runs a program in a process of its own, in which `redis` is a client of `url`. */
function runProgram(t, url, code) {
  const source = `import { connect } from "quorate/node"; const redis = connect(${JSON.stringify(url)}); ${code}`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", source], { cwd: new URL(".", import.meta.url) });
  t.after(() => child.kill("SIGKILL"));
  const program = { output: "", exitCode: once(child, "close").then(([exitCode]) => exitCode) };
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (program.output += text));
  return program;
}

describe("the Node driver", { skip, timeout: 120_000 }, () => {
  let folder, server, admin, tlsPort, cert, key;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "quorate-driver-"));
    const request =
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key -out cert -subj /CN=test";
    execFileSync("openssl", [...request.split(" "), "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost"], {
      cwd: folder,
      stdio: "ignore",
    });
    const [certFile, keyFile] = [join(folder, "cert"), join(folder, "key")];
    [cert, key] = [readFileSync(certFile), readFileSync(keyFile)];
    const port = await freePort();
    tlsPort = await freePort();
    server = await startServer(
      port,
      "--tls-port",
      tlsPort,
      "--tls-cert-file",
      certFile,
      "--tls-key-file",
      keyFile,
      "--tls-ca-cert-file",
      certFile,
    );
    admin = connect(server.url);
  });

  after(async () => {
    admin?.close();
    await server?.stop();
    rmSync(folder, { recursive: true });
  });

  /** Returns the lines of CLIENT LIST that contain all of `parts`. */
  async function clients(...parts) {
    return (await admin.call("CLIENT", "LIST"))
      .split("\n")
      .filter((line) => parts.every((part) => line.includes(part)));
  }

  /** Creates a user who may do anything, and returns a URL that logs in as that user. */
  async function userUrl(name, ...rules) {
    await admin.call("ACL", "SETUSER", name, "reset", "on", ">top-secret", "~*", "&*", "+@all", ...rules);
    return `redis://${name}:top-secret@127.0.0.1:${server.port}`;
  }

  describe("the process", () => {
    test("stays alive for a subscription while the server restarts", async (t) => {
      let own = await startServer(await freePort());
      t.after(() => own.stop());
      const program = runProgram(
        t,
        own.url,
        `
        const messages = await redis.subscribe("news");
        console.log("subscribed");
        for await (const { payload } of messages) { console.log(payload, messages.interruptions > 0); break; }
        redis.close();`,
      );
      await until(() => program.output !== "");
      await own.stop();
      own = await startServer(own.port);
      const publisher = open(t, own.url);
      await Promise.race([program.exitCode, until(() => publisher.call("PUBLISH", "news", "back"))]);
      assert.deepEqual([await program.exitCode, program.output], [0, "subscribed\nback true\n"]);
    });

    test("exits when its server is gone and nothing waits", async (t) => {
      const own = await startServer(await freePort());
      t.after(own.stop);
      const program = runProgram(
        t,
        own.url,
        `
        await redis.call("BLPOP", "jobs", 0.01);
        (await redis.monitor()).close();
        const messages = await redis.subscribe("news");
        console.log("subscribed");
        while (messages.interruptions === 0) await new Promise((resolve) => setTimeout(resolve, 10));
        messages.close();`,
      );
      await until(() => program.output !== "");
      await own.stop();
      assert.deepEqual([await program.exitCode, program.output], [0, "subscribed\n"]);
    });
  });

  describe("arguments", () => {
    test("an option that is not obeyed is refused, and nothing is sent", async (t) => {
      const redis = open(t, server.url);
      await redis.set("lock", "theirs", { ex: 100 });
      const callback = () => assert.fail("called");
      const calls = [
        () => redis.set("lock", "mine", "EX", 30, "NX"),
        () => redis.set("lock", "mine", "NX"),
        () => redis.set("lock", "mine", 30),
        () => redis.set("lock", "mine", ["NX"]),
        () => redis.set("lock", "mine", new Map([["nx", true]])),
        () => redis.set("lock", "mine", { EX: 30, PX: 30 }),
        () => redis.set("lock", "mine", { ex: 30, nx: true }),
        () => redis.set("lock", "mine", { ex: 30 }, "NX"),
        () => redis.set("lock", "mine", { ex: new Date() }),
        () => redis.set("lock", "mine", callback),
        () => redis.get("lock", callback),
        () => redis.pipeline([["DEL", "lock"]], { transaction: true }),
        () => redis.transaction([["DEL", "lock"]], { watch: "lock" }),
        () => redis.session((own) => own.call("DEL", "lock"), { retries: 3 }),
        () => redis.subscribe("one", "two"),
        () => redis.subscribe("one", {}, callback),
        () => redis.subscribe("one", { pattern: ["t*"] }),
        () => redis.subscribe("one", { patterns: "t*" }),
        () => redis.subscribe("one", { limit: NaN }),
        () => redis.subscribe(["one", 2]),
        () => redis.monitor(callback),
        () => redis.monitor({ limit: -1 }),
        () => redis.monitor({ node: "a" }),
        () => redis.login("user", "password"),
        () => redis.login("password", { user: "app" }),
        () => redis.login("password", {}, "app"),
        () => connect(server.url, 5),
        () => connect(server.url, { password: "a" }),
        () => connect(server.url, {}, { tls: {} }),
        () => connect(server.url, { tls: "yes" }),
        () => connect(server.url, { tls: { path: join(folder, "socket") } }),
        () => connect(`rediss://127.0.0.1:${tlsPort}`, { tls: false }),
      ];
      for (const call of calls) await assert.rejects(async () => call(), ArgumentError, String(call));
      assert.equal(await redis.get("lock"), "theirs");
      const [other] = [server.url].map(connect);
      assert.deepEqual(await Promise.all(["lock"].map(other.get, other)).finally(() => other.close()), ["theirs"]);
      assert.ok((await redis.call("TTL", "lock")) > 0);
      assert.equal(await redis.call("PUBLISH", "one", ""), 0);
    });

    test("absent options and numbers from the environment are accepted", async (t) => {
      const redis = open(t, server.url, { tls: false, strings: undefined });
      await redis.set("lease", "mine", { ex: "100", nx: undefined }, undefined);
      assert.ok((await redis.call("TTL", "lease")) > 0);
    });

    test("a large number reads back as itself, or the server refuses it", async () => {
      for (const number of [2 ** 70, -1e23, 2 ** 62]) {
        await admin.call("ZADD", "scores", number, "member");
        assert.equal(await admin.call("ZSCORE", "scores", "member"), number);
        assert.equal(Number(await admin.call("INCRBYFLOAT", `sum ${number}`, number)), number);
      }
      await assert.rejects(admin.call("INCRBY", "count", 2 ** 70), /not an integer or out of range/);
    });

    test("a NUL in a login is refused, and the old login stays", async (t) => {
      const redis = open(t, await userUrl("nul"));
      assert.throws(() => redis.login("top-secret\0default"), ArgumentError);
      assert.throws(() => redis.login("top-secret", { username: "a\0b" }), ArgumentError);
      assert.equal(await redis.call("ACL", "WHOAMI"), "nul");
    });

    test("neither objects nor errors show a password", async (t) => {
      const url = await userUrl("shown");
      const redis = open(t, url);
      const objects = [redis, new Client(url), await redis.subscribe("news"), await redis.session(async (own) => own)];
      const failures = [
        () => redis.login(73313370),
        () => redis.login("shown", 73313370),
        () => redis.login("shown", "top-secret"),
        () => redis.login("a", {}, 73313370),
        () => connect(url, { password: "top-secret" }),
        () => connect(`${url}?unknown=1`),
        () => open(t, url.replace("top-secret", "top-secret-2")).call("PING"),
        () => open(t, url, { tls: { cert, key, passphrase: 73313370 } }).call("PING"),
        () => open(t, url, { tls: { cert, key: "bad", passphrase: "top-secret" } }).call("PING"),
      ];
      for (const failure of failures)
        await assert.rejects(
          async () => failure(),
          (error) => objects.push(error) > 0,
          String(failure),
        );
      assert.doesNotMatch(
        inspect(objects, { depth: Infinity, showHidden: true, getters: true }),
        /top-secret|73313370/,
      );
    });
  });

  describe("subscriptions", () => {
    for (const [strings, shape] of [
      ["utf8", String],
      ["bytes", bytes],
    ]) {
      test(`messages and monitor lines follow strings: ${strings}, on any channel`, async (t) => {
        const redis = open(t, server.url, { strings });
        const messages = await redis.subscribe("café", { patterns: ["ÿ*"], sharded: ["日本"] });
        // These Latin-1 bytes spell the same characters, but are other channels.
        const [latin1, matched] = [Uint8Array.of(99, 97, 102, 233), Uint8Array.of(195, 191, 255)];
        const other = await redis.subscribe([latin1]);
        const lines = await redis.monitor();
        for (const channel of [latin1, "café", matched]) await admin.call("PUBLISH", channel, "é");
        await admin.call("SPUBLISH", "日本", "é");
        const expected = [
          [shape("café"), undefined],
          [matched, shape("ÿ*")],
          [shape("日本"), undefined],
        ];
        for (const [channel, pattern] of expected) {
          const { value } = await messages.next();
          assert.deepEqual([value.channel, value.pattern, value.payload], [channel, pattern, shape("é")]);
        }
        assert.deepEqual((await other.next()).value.channel, latin1);
        assert.equal((await lines.next()).value.constructor, shape("").constructor);
      });
    }

    test("a second subscriber waits for the server, and shares a refusal", async (t) => {
      const redis = open(t, await userUrl("second", "resetchannels", "&open"));
      const results = await Promise.allSettled([
        redis.subscribe("closed"),
        redis.subscribe(["open", "closed"]),
        redis.subscribe("closed"),
      ]);
      assert.deepEqual(
        results.map(({ reason }) => reason?.code),
        ["NOPERM", "NOPERM", "NOPERM"],
      );
      await until(async () => (await admin.call("PUBLISH", "open", "")) === 0);

      await admin.call("ACL", "SETUSER", "second", "&closed");
      const first = redis.subscribe("closed");
      const second = await redis.subscribe("closed");
      (await first).close();
      assert.equal(await admin.call("PUBLISH", "closed", "hello"), 1);
      assert.equal((await second.next()).value.payload, "hello");
    });

    test("a failed subscriber leaves another's channel subscribed", async (t) => {
      const redis = open(t, await userUrl("shared", "resetchannels", "&kept"));
      const messages = await redis.subscribe("kept");
      await assert.rejects(redis.subscribe(["closed", "kept"]), { code: "NOPERM" });
      await admin.call("CLIENT", "KILL", "USER", "shared");
      await until(() => admin.call("PUBLISH", "kept", "hello"));
      assert.equal((await messages.next()).value.payload, "hello");
    });

    for (const [user, revoke, restore, reason] of [
      ["revoked", "resetchannels", "&*", /NOPERM/],
      ["disabled", "off", "on", /WRONGPASS/],
    ]) {
      test(
        `a ${user} subscriber gets its queued messages, then the error once, and resumes`,
        { timeout: 20_000 },
        async (t) => {
          const redis = open(t, await userUrl(user));
          const messages = await redis.subscribe(user);
          const probe = await redis.subscribe(user);
          await admin.call("PUBLISH", user, "before");
          await probe.next();
          await admin.call("ACL", "SETUSER", user, revoke);
          await admin.call("CLIENT", "KILL", "USER", user);
          await assert.rejects(probe.next(), reason);
          await assert.rejects(redis.subscribe(user), reason);

          await admin.call("ACL", "SETUSER", user, restore);
          await until(() => admin.call("PUBLISH", user, "after"));
          assert.equal((await probe.next()).value.payload, "after");
          assert.equal((await messages.next()).value.payload, "before");
          await assert.rejects(messages.next(), reason);
          assert.equal((await messages.next()).value.payload, "after");
          assert.ok(messages.interruptions > 0);
        },
      );
    }
  });

  describe("commands from separate callbacks of one iteration, while another call waits", () => {
    async function openBusy(t, query = "") {
      const redis = open(t, `${server.url}?client_name=busy${query}`);
      await until(() => redis.call("PING").catch(() => false));
      await until(async () => (await clients("name=busy", "cmd=blpop")).length === 0);
      redis.call("BLPOP", "never", 0).catch(() => {});
      await until(async () => (await clients("name=busy", "cmd=blpop")).length === 1);
      return redis;
    }

    /** Runs each function in a timer of its own, all in one iteration, and returns their results. */
    function inCallbacks(...functions) {
      const results = functions.map((run) => new Promise((resolve) => setTimeout(() => resolve(run()), 20)));
      block(40);
      return results;
    }

    test("share one write", async (t) => {
      const redis = await openBusy(t);
      await nextIteration();
      const write = t.mock.method(net.Socket.prototype, "write");
      const replies = inCallbacks(...Array(10).fill(() => redis.call("INCR", "shared-write")));
      assert.deepEqual(await Promise.all(replies), [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
      assert.equal(
        write.mock.calls.filter((call) => Buffer.from(call.arguments[0]).includes("shared-write")).length,
        1,
      );
    });

    test("are sent although fake timers were active at the import", async (t) => {
      const own = await startServer(await freePort());
      t.after(own.stop);
      const source = `
        const { mock } = require("node:test");
        mock.timers.enable();
        import("quorate/node").then(async ({ connect }) => {
          mock.timers.reset();
          const redis = connect("${own.url}");
          await redis.ping();
          console.log(...(await Promise.all([redis.call("ECHO", "a"), redis.call("ECHO", "b")])));
          redis.close();
        });`;
      const options = { cwd: new URL(".", import.meta.url), encoding: "utf8", timeout: 30_000 };
      assert.match(execFileSync(process.execPath, ["--no-warnings", "-e", source], options), /^a b$/m);
    });

    test("do not time out because a later callback is slow", async (t) => {
      const redis = await openBusy(t, "&timeout_ms=400");
      const [reply] = inCallbacks(
        () => redis.call("INCR", "before-slow"),
        () => block(800),
      );
      assert.equal(await reply, 1);
    });

    test("keep their order and their arguments, whatever their kind", async (t) => {
      const redis = await openBusy(t);
      const buffer = bytes("b");
      const replies = inCallbacks(
        () => redis.call("APPEND", "ordered", "a"),
        () => redis.call("APPEND", "ordered", buffer),
        () => (buffer.fill(0), redis.call("APPEND", "ordered", "c")),
        () => redis.pipeline([["APPEND", "ordered", "d"]]),
        () => redis.call("APPEND", "ordered", "e"),
        () => redis.transaction([["APPEND", "ordered", "f"]]),
      );
      await Promise.all(replies);
      assert.equal(await admin.get("ordered"), "abcdef");
    });

    test("fail alone if they are refused or aborted", async (t) => {
      const redis = await openBusy(t);
      const controller = new AbortController();
      const [refused, aborted, , accepted] = await Promise.allSettled(
        inCallbacks(
          () => redis.call("SELECT", 1),
          () => redis.withAbortSignal(controller.signal).call("INCR", "aborted-early"),
          () => controller.abort(),
          () => redis.call("ECHO", "accepted"),
        ),
      );
      assert.equal(refused.reason.code, "changes_connection");
      assert.deepEqual([aborted.reason.code, aborted.reason.mayBeDone], ["aborted", false]);
      assert.deepEqual([accepted.value, await admin.get("aborted-early")], ["accepted", null]);
    });

    test("are answered after quit", async (t) => {
      const redis = await openBusy(t);
      const [reply] = inCallbacks(
        () => redis.call("INCR", "before-quit"),
        () => void redis.quit(),
      );
      assert.equal(await reply, 1);
    });

    test("are rejected as not sent by destroy", async (t) => {
      const redis = await openBusy(t);
      const [reply] = inCallbacks(
        () => redis.call("INCR", "before-close"),
        () => redis.destroy(),
      );
      await assert.rejects(reply, { code: "closed", mayBeDone: false });
      assert.equal(await admin.get("before-close"), null);
    });
  });

  describe("deadlines", () => {
    test("a reply that arrived while the event loop was blocked is not late", async (t) => {
      const redis = open(t, `${server.url}?timeout_ms=400`);
      await until(() => redis.call("PING").catch(() => false));
      // Timers run next after an immediate, before sockets are read.
      await nextIteration();
      const reply = redis.call("INCR", "busy");
      block(800);
      assert.equal(await reply, 1);
    });

    test("a reply beyond the socket's buffer is not late either", async (t) => {
      const redis = open(t, `${server.url}?timeout_ms=400`);
      await admin.call("SET", "busy-large", "x".repeat(5_000_000));
      await until(() => redis.call("PING").catch(() => false));
      await nextIteration();
      const reply = redis.call("GETDEL", "busy-large");
      process.nextTick(() => {
        block(800);
        // The clock then stands still, because a busy machine may need more than the 100 ms that the rest has.
        const now = performance.now();
        t.mock.method(performance, "now", () => now);
      });
      assert.equal((await reply).length, 5_000_000);
    });

    test("a deadline beyond 2^31 ms does not overflow the timer", async (t) => {
      const program = runProgram(
        t,
        `${server.url}?timeout_ms=${2 ** 32}&connect_timeout_ms=${2 ** 32}`,
        `
        console.log(await redis.call("BLPOP", "none", 0.05));
        redis.close();`,
      );
      assert.deepEqual([await program.exitCode, program.output], [0, "null\n"]);
    });

    test("a loop of cache hits lets the event loop run", async (t) => {
      const redis = open(t, `${server.url}?cache_mb=1`);
      await redis.get("cached");
      let hasRun = false;
      void nextIteration().then(() => (hasRun = true));
      for (let hits = 0; hits < 20 && !hasRun; hits += 1) {
        await redis.get("cached");
        block(2);
      }
      assert.ok(hasRun);
    });
  });

  describe("abandoned requests", () => {
    test("a failed pipeline leaves no command waiting", async (t) => {
      const redis = open(t, `${server.url}?client_name=pipeline`);
      const failure = assert.rejects(
        redis.pipeline([
          ["BLPOP", "first", 0],
          ["BLPOP", "second", 0],
        ]),
        { mayBeDone: true },
      );
      await until(async () => (await clients("name=pipeline ", "flags=b")).length > 0);
      const [blocked] = await clients("name=pipeline ", "flags=b");
      await admin.call("CLIENT", "KILL", "ID", /^id=(\d+)/.exec(blocked)[1]);
      await failure;
      await until(async () => (await clients("name=pipeline ", "flags=b")).length === 0);
    });

    test("a call that outlives its session fails, and need not be awaited", { timeout: 20_000 }, async (t) => {
      const redis = open(t, server.url);
      const { pending } = await redis.session(async (own) => {
        await own.call("PING");
        void own.call("UNWATCH");
        return { pending: own.call("BLPOP", "none", 0) };
      });
      await nextIteration();
      await assert.rejects(pending, { code: "closed", mayBeDone: true });
    });

    test("a lost monitor or session ends, and the client goes on", async (t) => {
      const redis = open(t, await userUrl("lost"));
      const lines = await redis.monitor();
      await redis.session(async (own) => {
        await own.call("WATCH", "a");
        await admin.call("CLIENT", "KILL", "USER", "lost");
        while (!(await lines.next()).done);
        await assert.rejects(own.call("GET", "a"), { name: "ClientError" });
      });
      assert.equal(await redis.call("PING"), "PONG");
    });

    test("a failure inside the client fails its calls and subscriptions, not the process", async (t) => {
      const program = runProgram(
        t,
        server.url,
        `
        import { Client } from "quorate/client";
        const messages = await redis.subscribe("news");
        Client.prototype.received = () => { throw new RangeError("out of memory"); };
        const results = await Promise.allSettled([redis.call("PING"), messages.next()]);
        console.log(results.map(({ reason }) => reason.code + " " + reason.cause.name).join());`,
      );
      assert.deepEqual([await program.exitCode, program.output], [0, "closed RangeError,closed RangeError\n"]);
    });
  });

  describe("connections", () => {
    const credentials = () => ({ ca: cert, cert, key });

    /** Resolves every name to both loopback addresses, IPv6 first. Servers listen only on the second. */
    function mockResolver(t) {
      const addresses = [
        { address: "::1", family: 6 },
        { address: "127.0.0.1", family: 4 },
      ];
      t.mock.method(dns, "lookup", (_, { all }, callback) =>
        process.nextTick(callback, null, ...(all ? [addresses] : ["::1", 6])),
      );
    }

    test("tls turns TLS on, whatever the scheme", async (t) => {
      assert.equal(await open(t, `redis://127.0.0.1:${tlsPort}`, { tls: credentials() }).call("PING"), "PONG");
      await assert.rejects(
        open(t, `redis://127.0.0.1:${tlsPort}`, { tls: true }).call("PING"),
        /self.signed certificate/,
      );
    });

    test("the secure context is built once, and again when an option is replaced", async (t) => {
      const build = t.mock.method(tls, "createSecureContext");
      syncBuiltinESMExports();
      t.after(() => (build.mock.restore(), syncBuiltinESMExports()));
      const options = credentials();
      const redis = open(t, `rediss://127.0.0.1:${tlsPort}`, { tls: options });
      await Promise.all([redis.call("PING"), redis.subscribe("news"), redis.monitor()]);
      assert.equal(build.mock.callCount(), 1);
      options.cert = cert.toString();
      await redis.monitor();
      assert.equal(build.mock.callCount(), 2);
    });

    test("tls cannot redirect a connection", async (t) => {
      const url = `rediss://127.0.0.1:${tlsPort}`;
      await assert.rejects(open(t, url, { tls: { ...credentials(), host: "localhost" } }).call("PING"), /tls\.host/);
      await assert.rejects(
        open(t, `rediss://127.0.0.1:${server.port}`, { tls: { ...credentials(), port: tlsPort } }).call("PING"),
        /tls\.port/,
      );
      assert.equal(
        await open(t, url, { tls: { ...credentials(), host: "127.0.0.1", port: tlsPort } }).call("PING"),
        "PONG",
      );
    });

    test("a bad key fails the call", async (t) => {
      const redis = open(t, `rediss://127.0.0.1:${tlsPort}`, { tls: { cert: "bad", key: "bad" } });
      await assert.rejects(redis.pipeline([["PING"]]), { code: "unreachable", message: /PEM/, mayBeDone: false });
      await assert.rejects(redis.call("PING"), ({ cause }) => /PEM/.test(cause.code));
    });

    test("an error after the TLS handshake is named", async (t) => {
      // In TLS 1.3 a server rejects a client without a certificate only after the client has finished. This server shares the event loop, so
      // its reset cannot overtake its alert, as that of Redis can.
      const strict = tls.createServer({ ...credentials(), requestCert: true, minVersion: "TLSv1.3" });
      await once(strict.listen(0, "127.0.0.1"), "listening");
      t.after(() => strict.close());
      const redis = open(t, `rediss://127.0.0.1:${strict.address().port}`, { tls: { ca: cert } });
      await assert.rejects(
        redis.call("PING"),
        ({ message, cause }) => /certificate required/.test(message) && /CERTIFICATE_REQUIRED/.test(cause.code),
      );
    });

    test("each address of a name is tried", async (t) => {
      mockResolver(t);
      const usual = net.getDefaultAutoSelectFamily();
      net.setDefaultAutoSelectFamily(false);
      t.after(() => net.setDefaultAutoSelectFamily(usual));
      assert.equal(await open(t, `redis://localhost:${server.port}`).call("PING"), "PONG");
      assert.equal(await open(t, `rediss://localhost:${tlsPort}`, { tls: credentials() }).call("PING"), "PONG");
    });

    test("the failure of each address is named", async (t) => {
      const redis = open(t, `redis://localhost:${await freePort()}`);
      mockResolver(t);
      await assert.rejects(
        redis.call("PING"),
        ({ message, cause }) => /::1.*ECONNREFUSED 127\.0\.0\.1/.test(message) && cause instanceof AggregateError,
      );
    });

    test(
      "sockets have TCP keepalive",
      { skip: process.platform !== "linux" && "SKIPPED: needs /proc/net/tcp" },
      async (t) => {
        mockResolver(t);
        for (const redis of [
          open(t, `redis://localhost:${server.port}`),
          open(t, `rediss://localhost:${tlsPort}`, { tls: credentials() }),
        ]) {
          const [, port] = / addr=\S+:(\d+)/.exec(await redis.call("CLIENT", "INFO"));
          const local = Number(port).toString(16).toUpperCase().padStart(4, "0");
          // After the addresses come the state (01, established), the queues, and the kind of timer (02, keepalive).
          await until(() => new RegExp(`:${local} \\S+ 01 \\S+ 02:`).test(readFileSync("/proc/net/tcp", "utf8")));
        }
      },
    );
  });
});
