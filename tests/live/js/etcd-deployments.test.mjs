// The etcd client on ports that speak one protocol, behind a name and with many watches; and its options.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import dns from "node:dns";
import { once } from "node:events";
import http2 from "node:http2";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Etcd } from "quorate/etcd";
import { Etcd as Server, isMissing } from "./etcd.mjs";

describe("the etcd client with default settings", { skip: isMissing(), timeout: 180_000 }, () => {
  let server;
  const port = () => Number(new URL(server.url).port);
  before(async () => (server = await Server.start({ "max-concurrent-streams": 200 })));
  after(() => server.stop());

  function client(t, url = server.url) {
    const etcd = new Etcd(url).namespace(t.name);
    t.after(() => etcd.close());
    return etcd;
  }

  /** Returns the URL of a relay. It forwards a connection unless `intercept`, which gets its first bytes, returns true. */
  async function relay(t, intercept) {
    const listener = createServer((near) =>
      near
        .on("error", () => undefined)
        .once("data", (first) => {
          near.pause().unshift(first);
          if (intercept(String(first), near)) near.resume();
          else pipeline(near, connect(port(), "127.0.0.1"), near, () => undefined);
        }),
    ).listen(0, "127.0.0.1");
    await once(listener, "listening");
    t.after(() => listener.close());
    return `http://127.0.0.1:${listener.address().port}`;
  }

  for (const [refused, count] of [
    ["PRI", 3],
    ["POST", 3],
    ["nothing", 1_000],
  ]) {
    test(`has ${count} watches on few connections to a port that refuses ${refused}`, async (t) => {
      let opened = 0;
      const url = await relay(t, (first, socket) => {
        opened += 1;
        if (first.startsWith(refused)) socket.destroy();
        return socket.destroyed;
      });
      const etcd = client(t, url);
      const watches = Array.from({ length: count }, () => etcd.watch("k"));
      await Promise.all(watches.map((watch) => watch.next()));
      const revision = await etcd.put("k", "");
      for (const watch of watches) assert.equal((await watch.next()).value.revision, revision);
      assert.ok(opened < 100, `${opened} connections`);
    });
  }

  test("publishes its change to JSON", async (t) => {
    const url = await relay(t, (first) => first.startsWith("PRI"));
    const messages = [];
    const record = ({ message }) => messages.push(message);
    subscribe("quorate:etcd", record);
    t.after(() => unsubscribe("quorate:etcd", record));
    await client(t, url).put("k", "");
    assert.ok(messages.some((message) => message.includes(url) && message.includes("using the JSON gateway")));
  });

  test("lets Node end while its check of gRPC is unanswered", async (t) => {
    const program = `import { Etcd } from "quorate/etcd"; await new Etcd(process.argv[1]).get("k");
      setTimeout(() => process.exit(1), 20_000).unref();`;
    const url = await relay(t, (first) => first.startsWith("PRI"));
    const options = { cwd: import.meta.dirname };
    await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program, url], options);
  });

  test("writes only on connections that have passed a check", async (t) => {
    const firsts = [];
    // Every third connection leads to a frozen member.
    const etcd = new Etcd(await relay(t, (first) => firsts.push(first) % 3 === 0), { timeoutMs: 30_000 });
    t.after(() => etcd.close());
    await Promise.all(Array.from({ length: 30 }, () => etcd.call("/v3/kv/put", { key: "aw==" })));
    assert.deepEqual(
      firsts.filter((first) => first.includes("/kv/put")),
      [],
    );
  });

  test("leaves a silent address of its name", { skip: process.platform !== "linux" }, async (t) => {
    const silent = createServer((socket) => socket.on("error", () => undefined).resume()).listen(port(), "127.0.0.2");
    await once(silent, "listening");
    t.after(() => silent.close());
    t.mock.method(dns, "lookup", (host, options, finish) =>
      setImmediate(
        finish,
        null,
        ["127.0.0.2", "127.0.0.1"].map((address) => ({ address, family: 4 })),
      ),
    );
    assert.equal(await client(t, `http://etcd.test:${port()}`).get("k"), null);
  });

  for (const [refusal, code, sent] of [
    ["GOAWAY", "permission_denied", 2],
    ["a GOAWAY that names it", "unknown_outcome", 1],
    ["REFUSED_STREAM", "unknown_outcome", 1],
  ]) {
    test(`sends a write ${sent} times after ${refusal}`, async (t) => {
      let puts = 0;
      const proxy = http2.createServer().listen(0, "127.0.0.1");
      proxy.on("stream", (stream, headers) => {
        stream.on("error", () => undefined);
        const denied = { "grpc-status": 7, "grpc-message": "etcdserver: permission denied" };
        if (!headers[":path"].endsWith("/Put") || (puts += 1) > 1) stream.respond(denied, { endStream: true });
        else if (refusal === "GOAWAY") stream.session.goaway(0, stream.id - 2);
        else if (refusal === "REFUSED_STREAM") stream.close(http2.constants.NGHTTP2_REFUSED_STREAM);
        else {
          const { session } = stream;
          session.goaway(0, stream.id);
          setImmediate(() => session.destroy());
        }
      });
      await once(proxy, "listening");
      t.after(() => proxy.close());
      await assert.rejects(client(t, `http://127.0.0.1:${proxy.address().port}`).put("k", ""), { code });
      assert.equal(puts, sent);
    });
  }

  test("sends a write that a graceful stop has kept from leaving", async (t) => {
    let socket;
    const proxy = createServer((near) =>
      pipeline((socket = near), connect(port(), "127.0.0.1"), near, () => undefined),
    );
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    t.after(() => proxy.close());
    const etcd = client(t, `http://127.0.0.1:${proxy.address().port}`);
    await etcd.get("graceful");
    await sleep(100);
    // gRPC's first GOAWAY allows every stream. Node reads it before it writes the next call.
    socket.write(Buffer.from("0000080700000000007fffffff00000000", "hex"));
    await etcd.put("graceful", "1");
    assert.equal((await etcd.getPrefix("graceful"))[0].version, 1);
  });

  test("tries a lock", async (t) => {
    const etcd = client(t);
    const lock = await etcd.tryLock("jobs");
    for (const timeoutMs of [0, 100]) await assert.rejects(etcd.tryLock("jobs", { timeoutMs }), { code: "locked" });
    const [next] = await Promise.all([etcd.tryLock("jobs", { timeoutMs: 60_000 }), lock.release()]);
    assert.ok(next.token > lock.token);
  });

  test("sees a key with a TTL expire, from a revision", async (t) => {
    const etcd = client(t);
    const watch = etcd.watch("k", { startRevision: (await etcd.put("k", "1", { ttlS: 1 })) + 1 });
    assert.deepEqual([watch.isLive, (await watch.next()).value.events[0].type, watch.isLive], [false, "DELETE", true]);
    for (const options of [{ ttlS: 0 }, { ttlS: 1, lease: 1 }])
      await assert.rejects(etcd.put("k", "", options), { code: "invalid_argument" });
  });

  test("refuses a missing value, and a text for prefix", async (t) => {
    const etcd = client(t);
    for (const call of [() => etcd.put("k"), () => etcd.delete("k", { prefix: "false" })])
      await assert.rejects(call, { code: "invalid_argument" });
  });

  test("reads pages of one revision", async (t) => {
    const [etcd, pages] = [client(t), []];
    for (const key of "abcde") await etcd.put(key, "");
    for await (const page of etcd.pages("", { size: 2 })) {
      pages.push(String(Buffer.concat(page.map(({ key }) => key))));
      await etcd.delete("", { prefix: true });
    }
    assert.deepEqual(pages, ["ab", "cd", "e"]);
  });
});
