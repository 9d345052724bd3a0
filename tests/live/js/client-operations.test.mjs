// The features of docs/reference/operations.md in `quorate/node`, against one real server.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import diagnostics from "node:diagnostics_channel";
import { getEventListeners, once } from "node:events";
import net from "node:net";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setImmediate as nextIteration } from "node:timers/promises";
import { ArgumentError, connect } from "quorate/node";
import { freePort, until } from "./cluster-net.mjs";
import { scriptedServer } from "./scripted-server.mjs";
import { Servers, eventsOf, failureOf, open, runProgram, skip } from "./servers.mjs";

describe("operating a client of one server", { skip, timeout: 120_000 }, () => {
  let servers, server, socketPath, tls;

  before(async () => {
    servers = new Servers();
    socketPath = join(servers.folder, "redis.sock");
    tls = await servers.certificate("data", "DNS:db.example,DNS:localhost,IP:127.0.0.9");
    server = await servers.data(`unixsocket ${socketPath}`, ...tls.lines);
  });
  after(() => servers.stop());

  const blocked = (count) =>
    until(`${count} blocked`, async () =>
      String(await server.call("INFO", "clients")).includes(`blocked_clients:${count}\r`),
    );
  const cut = async (redis) => server.call("CLIENT", "KILL", "ID", await redis.call("CLIENT", "ID"));
  const setUser = (name, password) =>
    server.call("ACL", "SETUSER", name, "reset", "on", `>${password}`, "~*", "&*", "+@all");
  const callsOf = async (command) =>
    Number(new RegExp(`cmdstat_${command}:calls=(\\d+)`).exec(await server.call("INFO", "commandstats"))?.[1] ?? 0);

  test("a write after a long computation avoids a connection that was closed meanwhile", async (t) => {
    const redis = open(t, server.url);
    execFileSync("redis-cli", ["-s", socketPath, "CLIENT", "KILL", "ID", String(await redis.call("CLIENT", "ID"))]);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
    assert.equal(await redis.incr("after the computation"), 1);
  });

  describe("events", () => {
    test("a burst is kept, and a loss is bounded and reported", async (t) => {
      const redis = open(t, server.url);
      const [events, messages] = [eventsOf(redis, { level: "warning" }), await redis.subscribe("burst")];
      const publish = async (count, size) => {
        await server.call(
          "EVAL",
          `for i = 1, ${count} do redis.call('PUBLISH', 'burst', string.rep('x', ${size})) end`,
          0,
        );
        // The confirmation follows the messages.
        await messages.subscribe("other");
      };
      await publish(30_000, 1);
      assert.equal(messages.missed, 0);
      for (let round = 0; round < 13; round += 1) await publish(10, 2 ** 20);
      assert.equal(messages.missed, 30_002);
      await assert.rejects(messages.next(), { code: "full" });
      assert.equal((await messages.next()).value.payload.length, 2 ** 20);
      await until("all are reported", () => events.reduce((sum, { count }) => sum + count, 0) === 30_002);
    });

    test("a busy reader of queued messages lets replies arrive", async (t) => {
      const redis = open(t, server.url);
      const messages = await redis.subscribe("busy");
      await redis.call("EVAL", "for i = 1, 3000 do redis.call('PUBLISH', 'busy', i) end", 0);
      await messages.subscribe("other");
      let pong;
      redis.call("PING").then((reply) => (pong = reply));
      for (let read = 0; read < 3000 && !pong; read += 1) {
        await messages.next();
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
      }
      assert.equal(pong, "PONG");
    });

    test("a listener gets those of its level until it is removed", async (t) => {
      const redis = open(t, server.url);
      const [all, warnings] = [[], eventsOf(redis, { level: "warning" })];
      const listener = (event) => all.push(event);
      redis.onEvent(listener);
      await redis.call("PING");
      assert.deepEqual(all, [
        { kind: "connect", level: "debug", address: server.address, message: `connected to ${server.address}` },
      ]);
      redis.offEvent(listener);
      await cut(redis);
      await until("the disconnect", () => warnings.length > 0);
      await redis.call("PING");
      assert.deepEqual(
        [all.length, warnings.map(({ kind, address }) => [kind, address])],
        [1, [["disconnect", server.address]]],
      );
    });

    test("report a retry, with its first command", async (t) => {
      const scripted = await scriptedServer(t);
      const redis = open(t, scripted.url);
      const events = eventsOf(redis, { level: "info" });
      const reply = redis.get("key");
      (await scripted.next()).socket.destroy();
      (await scripted.next()).socket.write("_\r\n");
      await reply;
      const retries = events.filter(({ kind }) => kind === "retry");
      assert.deepEqual(
        retries.map(({ level, address, command, count }) => [level, address, command, count]),
        [["info", scripted.address, "GET", 1]],
      );
    });

    test("report a flush of the cache", async (t) => {
      const redis = open(t, `${server.url}?cache_mb=1`);
      const events = eventsOf(redis, { level: "info" });
      await Promise.all([redis.get("first"), redis.get("second")]);
      await server.call("FLUSHALL");
      const { kind, level, count } = await until("the flush", () => events[0]);
      assert.deepEqual([kind, level, count], ["cache_flush", "info", 2]);
    });

    test("report a maintenance notice, and go to the endpoint that it names", async (t) => {
      const [old, next] = [await scriptedServer(t), await scriptedServer(t)];
      const redis = open(t, `${old.url}?maintenance_notices=internal-ip`);
      const events = eventsOf(redis, { level: "info" });
      const first = redis.call("PING");
      (await old.next()).socket.write(`>4\r\n+MOVING\r\n:1\r\n:60\r\n+${next.address}\r\n+OLD\r\n`);
      assert.equal(await first, "OLD");
      const { level, address, target, cause } = await until("the notice", () =>
        events.find(({ kind }) => kind === "maintenance"),
      );
      assert.deepEqual([level, address, target, cause], ["info", old.address, next.address, "MOVING"]);
      const second = redis.call("PING");
      (await next.next()).socket.write("+NEW\r\n");
      assert.equal(await second, "NEW");
    });

    test("reach a late subscriber of the channel", async (t) => {
      const redis = open(t, server.url);
      await redis.call("PING");
      const published = [];
      const subscriber = (message) => published.push(message);
      const id = await redis.call("CLIENT", "ID");
      diagnostics.subscribe("quorate:event", subscriber);
      await server.call("CLIENT", "KILL", "ID", id);
      await until("the disconnect", () => published.length > 0);
      diagnostics.unsubscribe("quorate:event", subscriber);
      await redis.call("PING");
      assert.equal(published[0].client, redis);
      assert.equal(published[0].event.kind, "disconnect");
    });

    test("a listener may throw, reject or call the client", async (t) => {
      const program = await runProgram(
        t,
        `
        process.removeAllListeners("warning").on("warning", (warning) => console.log(warning.name, warning.cause.message));
        const redis = connect("${server.url}");
        let inner;
        redis.onEvent(() => { throw new Error("thrown"); });
        redis.onEvent(async () => { throw new Error("rejected"); });
        redis.onEvent(() => (inner = redis.call("ECHO", "inner")));
        console.log(await redis.call("ECHO", "outer"), await inner);
        redis.close();`,
      );
      assert.deepEqual(program, [0, "QuorateWarning thrown\nQuorateWarning rejected\nouter inner\n"]);
    });
  });

  test("statistics count requests and cache hits, and outlast the client", async (t) => {
    const redis = open(t, `${server.url}?cache_mb=1&cache_stale_ms=0`);
    await redis.set("counted", "1");
    for (let read = 0; read < 3; read += 1) await redis.get("counted");
    const pending = redis.call("PING");
    const { cacheBytes, ...stats } = redis.stats();
    const counters = {
      failures: 0,
      timeouts: 0,
      retries: 0,
      redirects: 0,
      failovers: 0,
      connectionFailures: 0,
      cacheHits: 2,
      cacheMisses: 1,
    };
    assert.deepEqual(stats, {
      ...counters,
      replies: 4,
      connections: 1,
      inFlight: 1,
      inFlightBytes: 14,
      cacheEntries: 1,
    });
    assert.ok(cacheBytes > 0);
    await pending;
    redis.close();
    assert.deepEqual(redis.stats(), {
      ...counters,
      replies: 5,
      connections: 0,
      inFlight: 0,
      inFlightBytes: 0,
      cacheEntries: 0,
      cacheBytes: 0,
    });
  });

  test("callers that were answered together send their next commands in one write", async (t) => {
    const redis = open(t, server.url);
    await Promise.all([redis.get("first"), redis.get("second")]);
    await nextIteration();
    let write;
    await Promise.all(
      ["first", "second", "third"].map(async (key) => {
        await redis.get(key);
        write ??= t.mock.method(net.Socket.prototype, "write");
        await redis.get(key);
      }),
    );
    assert.equal(write.mock.calls.filter((call) => call.this.remotePort === server.port).length, 1);
  });

  test("calls that wait for long are found among thousands of later ones", async (t) => {
    const redis = open(t, server.url);
    const [popped, never] = [redis.call("BLPOP", "late", 0), failureOf(redis.call("BLPOP", "never", 0))];
    for (const count of [20, 20, 20, 20, 5_000, 20]) {
      const words = Array.from({ length: count }, (_, index) => `word ${index}`);
      assert.deepEqual(await Promise.all(words.map((word) => redis.call("ECHO", word))), words);
    }
    await redis.rPush("late", "job");
    assert.deepEqual(await popped, ["late", "job"]);
    redis.close();
    assert.equal((await never).code, "closed");
  });

  describe("connections", () => {
    test("a Unix socket", async (t) => {
      const redis = open(t, `unix://${socketPath}?db=2`);
      assert.match(await redis.call("CLIENT", "INFO"), / flags=U .*\bdb=2 /);
      assert.deepEqual(await redis.callOnEach("primaries", "PING"), new Map([[socketPath, "PONG"]]));
      assert.equal((await failureOf(open(t, `unix://${socketPath}.missing`).call("PING"))).cause.code, "ENOENT");
    });

    test("the certificate must have tls_name, or else the mapped host", async (t) => {
      const ping = (query, options) =>
        open(t, `rediss://127.0.0.1:${tls.port}${query}`, { tls: { ca: tls.ca }, ...options }).call("PING");
      for (const name of ["db.example", "127.0.0.9"]) assert.equal(await ping(`?tls_name=${name}`), "PONG");
      for (const query of ["", "?tls_name=other.example", "?tls_name=127.0.0.8"]) {
        assert.equal((await failureOf(ping(query))).cause.code, "ERR_TLS_CERT_ALTNAME_INVALID");
      }
      const closed = await freePort();
      const mapped = (query) =>
        open(t, `rediss://localhost:${closed}${query}`, {
          tls: { ca: tls.ca },
          addressMap: () => ({ host: "127.0.0.1", port: tls.port }),
        }).call("PING");
      assert.equal(await mapped("?tls_name=localhost"), "PONG");
      assert.equal((await failureOf(mapped(""))).cause.code, "ERR_TLS_CERT_ALTNAME_INVALID");
    });

    test("keepalive_ms reaches the socket, rounded up to seconds", async (t) => {
      const spy = t.mock.method(net.Socket.prototype, "setKeepAlive");
      for (const query of ["", "?keepalive_ms=200", "?keepalive_ms=0"]) await open(t, server.url + query).call("PING");
      assert.deepEqual(
        spy.mock.calls.map((call) => call.arguments),
        [
          [true, 15_000],
          [true, 1_000],
          [false, 0],
        ],
      );
    });

    test("a server's refusal that reads like an earlier exception has no cause", async (t) => {
      const port = await freePort();
      const redis = open(t, `redis://:secret@127.0.0.1:${port}`);
      const first = await failureOf(redis.call("PING"));
      assert.equal(first.cause.code, "ECONNREFUSED");
      const reply = `-WRONGPASS ${first.message}\r\n`;
      const refusing = net.createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end(reply)));
      t.after(() => refusing.close());
      await once(refusing.listen(port, "127.0.0.1"), "listening");
      const refusal = await failureOf(redis.call("PING"));
      assert.deepEqual([refusal.code, refusal.cause], ["refused", undefined]);
      assert.ok(refusal.message.includes(first.message));
    });

    test("a failure of addressMap fails only that attempt", async (t) => {
      const thrown = new Error("no route");
      const answers = [
        () => {
          throw thrown;
        },
        () => "elsewhere",
        () => null,
      ];
      const redis = open(t, server.url, { addressMap: () => answers.shift()() });
      const error = await failureOf(redis.call("PING"));
      assert.deepEqual(
        [error.code, error.message, error.cause],
        ["unreachable", `${server.address} cannot be reached: addressMap failed: no route`, thrown],
      );
      assert.ok((await failureOf(redis.call("PING"))).cause instanceof ArgumentError);
      assert.equal(await redis.call("PING"), "PONG");
    });

    test("contradictory and malformed options are refused", async (t) => {
      const sentinels = `redis-sentinel://${server.address}?master=main`;
      for (const [url, options] of [
        [`${server.url}?tls_name=db.example`, {}],
        [server.url, { sentinelTls: {} }],
        [`${sentinels}&sentinel_tls=0`, { sentinelTls: {} }],
        [`unix://${socketPath}`, { tls: {} }],
        [`redis://:secret@${server.address}`, { credentials: () => "other" }],
      ])
        assert.throws(() => connect(url, options), { code: "invalid_url" }, url);
      for (const [url, options] of [
        [`${server.url}?tls_name=db.example`, { tls: { servername: "other.example" } }],
        [`${server.url}?keepalive_ms=5000`, { tls: { keepAlive: false } }],
        [sentinels, { sentinelTls: false }],
        [sentinels, { sentinelTls: { socket: {} } }],
        [`unix://${socketPath}`, { addressMap: () => null }],
        [server.url, { addressMap: {} }],
        [server.url, { credentials: "secret" }],
        [server.url, { telemetry: {} }],
        [server.url, { telemetry: { tracer: {} } }],
        [server.url, { telemetry: { meter: null } }],
      ])
        assert.throws(() => connect(url, options), ArgumentError, JSON.stringify(options));
      const redis = open(t, server.url);
      const messages = await redis.subscribe([]);
      for (const misuse of [
        () => redis.onEvent("connect", () => {}),
        () => redis.onEvent(() => {}, { level: "error" }),
        () => redis.withAbortSignal(new AbortController()),
        () => redis.quit({ timeout: 5 }),
        () => redis.quit({ timeoutMs: 2 ** 31 }),
        () => redis.nodes("masters"),
        () => redis.callOnEach("replicas"),
        () => redis.script("return 1", { readonly: true }),
        () => redis.script("return 1").run({ args: [1] }),
        () => redis.script("return 1").run({ keys: "key" }),
        () => redis.script("return 1").run(["key"], [1]),
        () => redis.runScript("return 1"),
        () => messages.poll(100),
        () => messages.receive(100),
        () => messages.subscribe("a", { limit: 1 }),
        () => messages.unsubscribe(),
      ])
        await assert.rejects(async () => misuse(), ArgumentError, String(misuse));
      assert.equal(await redis.call("PING"), "PONG");
    });
  });

  describe("a credential provider", () => {
    test("is asked again when the password has been rotated", async (t) => {
      let [password, calls] = ["first", 0];
      await setUser("rotated", password);
      const redis = open(t, `redis://rotated@${server.address}`, { credentials: () => ((calls += 1), password) });
      assert.equal(await redis.call("ACL", "WHOAMI"), "rotated");
      await setUser("rotated", (password = "second"));
      await cut(redis);
      assert.deepEqual([await redis.call("ECHO", "again"), calls], ["again", 2]);
    });

    test("renews an open connection before the lifetime ends", async (t) => {
      await Promise.all([setUser("early", "one"), setUser("late", "two")]);
      let answer = { username: "early", password: "one", lifetimeMs: 100 };
      const redis = open(t, server.url, { credentials: async () => answer });
      const id = await redis.call("CLIENT", "ID");
      answer = { username: "late", password: "two" };
      await until("the renewal", async () => (await redis.call("ACL", "WHOAMI")) === "late");
      assert.equal(await redis.call("CLIENT", "ID"), id);
    });

    test("fails with its exception as the cause, and its text nowhere", async (t) => {
      const thrown = new Error("token hunter2 has expired");
      const answers = [
        () => Promise.reject(thrown),
        () => ({ token: "hunter2" }),
        () => ({ password: "hunter2", lifetimeMs: -1 }),
        () => undefined,
      ];
      const redis = open(t, server.url, { credentials: () => answers.shift()() });
      const events = eventsOf(redis);
      const error = await failureOf(redis.call("PING"));
      assert.equal(
        error.message,
        `${server.address} cannot be reached: the credential provider failed: it threw an exception`,
      );
      assert.equal(error.cause, thrown);
      while (answers.length > 0) assert.ok((await failureOf(redis.call("PING"))).cause instanceof ArgumentError);
      assert.equal(events.filter(({ kind }) => kind === "credentials_failed").length, 4);
      assert.doesNotMatch(JSON.stringify(events), /hunter2/);
    });

    test("a late answer does not replace a newer one", async (t) => {
      await Promise.all([setUser("stale", "one"), setUser("fresh", "two")]);
      let answerLate;
      const credentials = () =>
        answerLate ? { username: "fresh", password: "two" } : new Promise((resolve) => (answerLate = resolve));
      const redis = open(t, `${server.url}?connect_timeout_ms=300`, { credentials });
      await until("a second call of the provider", () => redis.call("PING").catch(() => false));
      answerLate({ username: "stale", password: "one" });
      await nextIteration();
      assert.equal(await redis.call("ACL", "WHOAMI"), "fresh");
    });

    test("a waiting call keeps the process alive, and a renewal does not", async (t) => {
      await setUser("brief", "one");
      const program = await runProgram(
        t,
        `
        const later = (value) => new Promise((resolve) => setTimeout(resolve, 50, value).unref());
        const credentials = () => later({ username: "brief", password: "one", lifetimeMs: 3_600_000 });
        const redis = connect("${server.url}", { credentials, addressMap: () => later(null) });
        console.log(await redis.call("CLIENT", "KILL", "USER", "brief", "SKIPME", "no"));`,
      );
      assert.deepEqual(program, [0, "1\n"]);
    });
  });

  describe("quit", () => {
    test("waits for 100 writes, and refuses new calls", async () => {
      const redis = connect(server.url);
      const writes = Array.from({ length: 100 }, () => redis.call("INCR", "drained"));
      const each = redis.callOnEach("all", "PING");
      const closed = redis.quit({ timeoutMs: Infinity });
      await assert.rejects(redis.call("INCR", "drained"), {
        code: "closed",
        mayBeDone: false,
        message: "the client is closing",
      });
      await closed;
      assert.deepEqual([(await Promise.all(writes)).at(-1), await server.call("GET", "drained")], [100, "100"]);
      assert.deepEqual(await each, new Map([[server.address, "PONG"]]));
      await assert.rejects(redis.call("PING"), { message: "the client was closed" });
      await redis.quit();
    });

    test("gives up at its limit, and ends subscriptions", async () => {
      const redis = connect(server.url);
      const messages = await redis.subscribe("ending");
      const popped = failureOf(redis.call("BLPOP", "never", 0));
      await redis.quit({ timeoutMs: 20 });
      assert.deepEqual(
        [(await popped).code, (await popped).mayBeDone, (await messages.next()).done],
        ["closed", true, true],
      );
    });

    test("reads a reply that arrived while the event loop was blocked", async () => {
      const redis = connect(server.url);
      await redis.call("PING");
      await nextIteration();
      const [written, closed] = [redis.call("INCR", "overdue"), redis.quit({ timeoutMs: 1 })];
      // This blocks until the server has answered later commands.
      execFileSync("redis-cli", [
        "-h",
        "127.0.0.1",
        "-p",
        String(server.port),
        "-r",
        "2",
        "-i",
        "0.01",
        "INCR",
        "overdue:other",
      ]);
      assert.deepEqual(await Promise.all([written, closed]), [1, undefined]);
    });

    test("await using lets writes finish, but does not wait for ever", async () => {
      const redis = connect(server.url);
      await redis.call("PING");
      const [popped, written] = [failureOf(redis.call("BLPOP", "never", 0)), redis.call("INCR", "disposed")];
      await redis[Symbol.asyncDispose]();
      assert.deepEqual([await written, (await popped).code], [1, "closed"]);
    });
  });

  describe("an abort signal", () => {
    test("keeps unsent commands from being sent", async (t) => {
      const redis = open(t, server.url);
      await redis.call("PING");
      const controller = new AbortController();
      const handle = redis.withAbortSignal(controller.signal).withAbortSignal(new AbortController().signal);
      const start = () => [
        handle.call("INCR", "unsent"),
        handle.set("unsent", 1),
        handle.hGetAll("unsent"),
        handle.pipeline().incr("unsent").exec(),
        handle.multi().incr("unsent").exec(),
        handle.pipeline([
          ["INCR", "unsent"],
          ["INCR", "unsent"],
        ]),
        handle.transaction([["INCR", "unsent"]]),
        handle.script("return redis.call('INCR', KEYS[1])").run({ keys: ["unsent"] }),
        handle.callOn(server.address, "INCR", "unsent"),
        handle.callOnEach("all", "INCR", "unsent"),
        handle.session((own) => own.call("INCR", "unsent")),
        handle.subscribe("unsent"),
        handle.monitor(),
      ];
      // With another call in flight, commands wait for the end of the turn.
      const other = redis.call("PING");
      const started = start();
      controller.abort("enough");
      for (const error of await Promise.all([...started, ...start()].map(failureOf))) {
        assert.deepEqual([error.code, error.mayBeDone, error.cause], ["aborted", false, "enough"]);
      }
      await other;
      assert.deepEqual([await redis.get("unsent"), await redis.call("PUBLISH", "unsent", "x")], [null, 0]);
    });

    test("closes the connection of a blocked command, also in a session", async (t) => {
      await blocked(0);
      const redis = open(t, server.url);
      const controller = new AbortController();
      const handle = redis.withAbortSignal(controller.signal);
      const popped = failureOf(handle.call("BLPOP", "jobs", 0));
      const session = handle.session(async (own) => {
        const error = await failureOf(own.call("BLPOP", "jobs", 0));
        await blocked(0);
        return error;
      });
      await blocked(2);
      controller.abort();
      for (const error of [await popped, await session])
        assert.deepEqual([error.code, error.mayBeDone], ["aborted", true]);
      assert.deepEqual([await redis.call("RPUSH", "jobs", "job"), await redis.call("LLEN", "jobs")], [1, 1]);
    });

    test("has one listener while calls wait, and none afterwards", async (t) => {
      const { signal } = new AbortController();
      const [handle, closing] = [
        open(t, server.url).withAbortSignal(signal),
        connect(server.url).withAbortSignal(signal),
      ];
      const calls = [
        ...Array.from({ length: 20 }, () => handle.call("PING")),
        handle.call("NO-SUCH-COMMAND"),
        handle.pipeline([["PING"], ["PING"]]),
        handle.session((own) => own.call("PING")),
        open(t, `redis://127.0.0.1:${await freePort()}`)
          .withAbortSignal(signal)
          .pipeline([["PING"], ["PING"]]),
        closing.call("BLPOP", "never", 0),
      ].map((call) => call.catch(() => {}));
      assert.equal(getEventListeners(signal, "abort").length, 1);
      closing.close();
      await Promise.all(calls);
      assert.equal(getEventListeners(signal, "abort").length, 0);
    });
  });

  describe("a subscription", () => {
    test("can be changed, without affecting another", async (t) => {
      const redis = open(t, server.url);
      const [messages, other] = [await redis.subscribe(["a", "shared"]), await redis.subscribe("shared")];
      await messages.subscribe("b", { patterns: ["p*"] });
      await messages.unsubscribe(["a", "shared", "unknown"]);
      const receivers = [];
      for (const channel of ["a", "shared", "b", "p1"]) receivers.push(await redis.call("PUBLISH", channel, "x"));
      assert.deepEqual(receivers, [0, 1, 1, 1]);
      assert.deepEqual(
        [await messages.receive(), await messages.receive(), await other.receive()].map(({ channel }) => channel),
        ["b", "p1", "shared"],
      );
      messages.close();
      await until(
        "no subscriber",
        async () => (await redis.call("PUBLISH", "b", "x")) + (await redis.call("PUBLISH", "p1", "x")) === 0,
      );
      await assert.rejects(messages.subscribe("c"), { code: "closed" });
    });

    test("keeps its channels if a new one is refused", async (t) => {
      await server.call("ACL", "SETUSER", "reader", "reset", "on", ">one", "&ok*", "+@all");
      const messages = await open(t, `redis://reader:one@${server.address}`).subscribe("ok1");
      await assert.rejects(messages.subscribe(["ok1", "ok2", "forbidden"]), { code: "NOPERM" });
      await until("no subscriber", async () => (await server.call("PUBSUB", "NUMSUB", "ok2"))[1] === 0);
      await server.call("PUBLISH", "ok1", "still");
      assert.equal((await messages.receive()).payload, "still");
    });

    test("can be polled, and a read that timed out takes no message", async (t) => {
      const redis = open(t, server.url);
      const messages = await redis.subscribe("polled");
      assert.deepEqual([messages.poll(), await messages.receive({ timeoutMs: 5 })], [undefined, undefined]);
      await redis.call("PUBLISH", "polled", "one");
      assert.equal((await until("a message", () => messages.poll())).payload, "one");
      const [second, third] = [
        messages.receive({ timeoutMs: 60_000 }),
        failureOf(messages.receive({ timeoutMs: 60_000 })),
      ];
      await redis.call("PUBLISH", "polled", "two");
      assert.equal((await second).payload, "two");
      messages.close();
      assert.equal((await third).code, "closed");
      assert.throws(() => messages.poll(), { code: "closed" });
    });
  });

  describe("a script", () => {
    const SOURCE = "return redis.call('INCRBY', KEYS[1], ARGV[1])";

    test("is sent by its hash, and survives SCRIPT FLUSH", async (t) => {
      const script = open(t, server.url).script(SOURCE);
      assert.equal(script.sha, await server.call("SCRIPT", "LOAD", SOURCE));
      const [before, run] = [await callsOf("eval"), () => script.run({ keys: ["scripted"], arguments: [2] })];
      assert.deepEqual([await run(), await callsOf("eval")], [2, before]);
      await server.call("SCRIPT", "FLUSH");
      assert.deepEqual([await run(), await run(), await callsOf("eval")], [4, 6, before + 1]);
    });

    test("cannot write if it is read-only", async (t) => {
      const redis = open(t, server.url);
      assert.equal(await redis.script("return ARGV[1]", { readOnly: true }).run({ arguments: ["read"] }), "read");
      await assert.rejects(
        redis.script(SOURCE, { readOnly: true }).run({ keys: ["unwritten"], arguments: [1] }),
        /read-only scripts/,
      );
    });

    test("sends its source in pipelines, transactions and sessions", async (t) => {
      const redis = open(t, server.url);
      const [script, input] = [redis.script(SOURCE), { keys: ["batched"], arguments: [1] }];
      const results = [];
      for (const run of [
        () => redis.pipeline([script.command(input)]),
        () => redis.pipeline().runScript(script, input).get("batched").exec(),
        () => redis.multi().runScript(script, input).exec(),
        () => redis.session((own) => own.runScript(script, input)),
        () => redis.session((own) => own.multi().runScript(script, input).exec()),
      ]) {
        await server.call("SCRIPT", "FLUSH");
        results.push(await run());
      }
      assert.deepEqual(results, [[1], [2, "2"], [3], 4, [5]]);
    });
  });
});
