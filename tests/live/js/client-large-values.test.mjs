// Large arguments and replies in `quorate/node`, which bypass the client's module.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { Socket } from "node:net";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "quorate/client";
import { freePort, until } from "./cluster-net.mjs";
import { scriptedServer } from "./scripted-server.mjs";
import { Servers, failureOf, open, skip } from "./servers.mjs";

const SIZE = 300_000;
const ascii = (size = SIZE) => randomBytes(size / 2).toString("hex");
const VALUES = {
  ASCII: ascii(),
  "text with a late non-ASCII character": `${ascii()}é`,
  "text with a byte order mark, whose characters straddle reads": `\ufeff${"€😀".repeat(SIZE / 5)}`,
  "ASCII that ends in invalid UTF-8": new Uint8Array(Buffer.from(`${ascii()}\xc3`, "latin1")),
  "bytes beyond the first allocation": new Uint8Array(randomBytes(5 << 20)),
};

/** Compares without printing megabytes. */
function assertSame(actual, expected, what = "the value") {
  assert.equal(actual?.constructor, expected.constructor, `the type of ${what}`);
  assert.ok(Buffer.from(actual).equals(Buffer.from(expected)), `${what} differs`);
}

/** Returns a function that counts the bytes that have been passed to the module. */
function countReceived(t) {
  const { mock } = t.mock.method(Client.prototype, "received");
  return () => mock.calls.reduce((sum, call) => sum + call.arguments[1].length, 0);
}

/** Writes each piece when the client has had time to read the one before. */
async function writeApart(socket, ...pieces) {
  for (const piece of pieces) {
    socket.write(piece);
    await sleep(5);
  }
}

describe("large values on a real server", { skip, timeout: 120_000 }, () => {
  let servers, server, tls;

  before(async () => {
    servers = new Servers();
    tls = await servers.certificate("data", "IP:127.0.0.1");
    server = await servers.data(...tls.lines);
  });
  after(() => servers.stop());

  for (const way of ["TCP", "TLS", "RESP2", "a cache"]) {
    test(`go there and back with ${way}`, async (t) => {
      const url =
        {
          TLS: `rediss://127.0.0.1:${tls.port}`,
          RESP2: `${server.url}?protocol=2`,
          "a cache": `${server.url}?cache_mb=32`,
        }[way] ?? server.url;
      const options = way === "TLS" ? { tls: { ca: tls.ca } } : {};
      const [asText, asBytes] = [open(t, url, options), open(t, url, { ...options, strings: "bytes" })];
      for (const [name, value] of Object.entries(VALUES)) {
        const [, before, first, second, after] = await Promise.all([
          asText.set(name, value),
          asText.call("ECHO", "before"),
          asText.get(name),
          asText.get(name),
          asText.call("ECHO", "after"),
        ]);
        assert.deepEqual([before, after], ["before", "after"]);
        for (const reply of [first, second]) assertSame(reply, value, name);
        const bytes = await asBytes.get(name);
        assertSame(bytes, new Uint8Array(Buffer.from(value)), name);
        assert.equal(bytes.buffer.byteLength, bytes.length);
      }
    });
  }

  test("leave other text intact where a socket ignores the encoding of a string, as Deno's TLS does", async (t) => {
    const { write } = Socket.prototype;
    t.mock.method(Socket.prototype, "write", function (data) {
      return write.call(this, data);
    });
    const redis = open(t, server.url);
    const replies = await Promise.all([
      redis.set("large", ascii()),
      redis.set("é", "你好世界"),
      redis.get("é"),
      redis.call("ECHO", "last"),
    ]);
    assert.deepEqual(replies.slice(2), ["你好世界", "last"]);
  });

  test("are refused if one call would exhaust the module's memory, and other clients go on", async (t) => {
    const [redis, other] = [open(t, server.url), open(t, server.url)];
    const commands = Array(1_100).fill(["SET", "huge", new Uint8Array(1 << 20)]);
    for (const call of [
      redis.pipeline(commands),
      redis.transaction(commands),
      redis.call("MSET", ...commands.flatMap((argv) => argv.slice(1))),
    ]) {
      await assert.rejects(call, { code: "full", mayBeDone: false });
    }
    assert.deepEqual([await redis.exists("huge"), await other.call("PING")], [0, "PONG"]);
  });

  test("are copied when a session's transaction is executed", async (t) => {
    const redis = open(t, server.url);
    const value = Buffer.alloc(SIZE, "a");
    await redis.session((session) => {
      const result = session.transaction().set("reused", value).exec();
      value.fill("b");
      return result;
    });
    assertSame(await redis.get("reused"), "a".repeat(SIZE));
  });

  test("stay outside the module", async (t) => {
    const redis = open(t, server.url);
    const [received, submit] = [countReceived(t), t.mock.method(Client.prototype, "submit")];
    await redis.set("outside", ascii(2_000_000));
    assert.equal(submit.mock.callCount(), 0);
    await redis.get("outside");
    assert.ok(received() < 500_000, `${received()} bytes`);
  });

  test("are copied when the call is made, each to its own memory", async (t) => {
    const redis = open(t, server.url, { strings: "bytes" });
    const bytes = new Uint8Array(SIZE);
    for (let round = 0; round < 2; round += 1) {
      await Promise.all([1, 2, 3].map((fill) => redis.set(`own${fill}`, bytes.fill(fill + round))));
      for (const fill of [1, 2, 3]) assertSame(await redis.get(`own${fill}`), bytes.fill(fill + round));
    }
  });

  test("may be several in a command, or be in one that takes no references", async (t) => {
    const redis = open(t, server.url);
    const [first, second] = [ascii(), `${ascii()}é`];
    await redis.call("HSET", "hash", "a", first, "b", 2, "c", second);
    await redis.call("MSET", "one", first, "two", second);
    const { a, b, c } = await redis.hGetAll("hash");
    assert.equal(b, "2");
    for (const reply of [a, await redis.get("one")]) assertSame(reply, first);
    for (const reply of [c, await redis.get("two")]) assertSame(reply, second);
    await assert.rejects(redis.set("one", `${first}\ud800`), /surrogate/);
  });

  test("count towards max_waiting_mb", async (t) => {
    const redis = open(t, `${server.url}?max_waiting_mb=1`);
    const first = redis.set("full", ascii(2_000_000));
    await assert.rejects(redis.set("full", ascii()), { code: "full" });
    await first;
    await redis.set("full", ascii());
  });

  test("answer a blocking command, a session and a script", async (t) => {
    const redis = open(t, server.url);
    const value = ascii();
    await redis.rPush("from", value);
    assertSame(await redis.call("BLMOVE", "from", "to", "LEFT", "LEFT", 1), value);
    assertSame(await redis.session((own) => own.lIndex("to", 0)), value);
    assertSame(await redis.script("return redis.call('LINDEX', KEYS[1], 0)").run({ keys: ["to"] }), value);
  });

  test("follow a cluster's redirect", async (t) => {
    const nodes = [];
    for (const name of ["first", "second"]) {
      const node = await servers.data(
        "cluster-enabled yes",
        `cluster-config-file ${name}.conf`,
        `cluster-port ${await freePort()}`,
      );
      await node.call("CLUSTER", "SET-CONFIG-EPOCH", nodes.length + 1);
      nodes.push({ ...node, id: await node.call("CLUSTER", "MYID") });
    }
    const [from, to] = nodes;
    await from.call("CLUSTER", "ADDSLOTSRANGE", 0, 16_383);
    await from.call("CLUSTER", "MEET", "127.0.0.1", to.port, (await to.call("CONFIG", "GET", "cluster-port"))[1]);
    for (const node of nodes)
      await until("a formed cluster", async () =>
        /cluster_state:ok[^]*known_nodes:2/.test(await node.call("CLUSTER", "INFO")),
      );
    await until("a finished handshake", async () => String(await from.call("CLUSTER", "NODES")).includes(to.id));
    const redis = open(t, `redis-cluster://${from.address}`);
    await redis.get("b");
    await to.call("CLUSTER", "SETSLOT", 3300, "IMPORTING", from.id);
    await from.call("CLUSTER", "SETSLOT", 3300, "MIGRATING", to.id);
    const value = ascii();
    await redis.set("b", value);
    assertSame(await redis.get("b"), value);
    assert.equal(redis.stats().redirects, 2);
  });
});

describe("large values on a scripted server", { timeout: 120_000 }, () => {
  const value = ascii();
  const wire = Buffer.from(`$${SIZE}\r\n${value}\r\n`);
  const [head, tail] = [wire.subarray(0, 100_000), wire.subarray(100_000)];
  const PUSH = ">2\r\n$10\r\ninvalidate\r\n_\r\n";

  for (const strings of ["utf8", "bytes"]) {
    const expected = strings === "utf8" ? value : new Uint8Array(Buffer.from(value));

    test(`arrive in any pieces, between pushes, as ${strings}`, async (t) => {
      const server = await scriptedServer(t);
      const redis = open(t, server.url, { strings });
      for (const cuts of [[1], [4], [9], [9, 5_000], [5_000, -3], [-2], [-1], [-3, -2, -1]]) {
        const replies = Promise.all([redis.get("large"), redis.incr("next")]);
        const [{ socket }] = [await server.next(), await server.next()];
        const pieces = [0, ...cuts].map((from, index) => wire.subarray(from, cuts[index]));
        socket.write(PUSH);
        await writeApart(socket, ...pieces.slice(0, -1), Buffer.concat([pieces.at(-1), Buffer.from(`${PUSH}:7\r\n`)]));
        const [large, next] = await replies;
        assertSame(large, expected, `the value cut at ${cuts}`);
        assert.equal(next, 7);
      }
    });

    test(`are read again after a close in the middle, as ${strings}`, async (t) => {
      const server = await scriptedServer(t);
      const reply = open(t, server.url, { strings }).get("large");
      (await server.next()).socket.end(Buffer.from(`$${SIZE}\r\n${"x".repeat(100_000)}`));
      (await server.next()).socket.write(wire);
      assertSame(await reply, expected);
    });

    test(`are skipped after an abort in the middle, as ${strings}`, async (t) => {
      const server = await scriptedServer(t);
      const [redis, controller, received] = [open(t, server.url, { strings }), new AbortController(), countReceived(t)];
      const [aborted, next] = [failureOf(redis.withAbortSignal(controller.signal).get("large")), redis.incr("next")];
      const [{ socket }] = [await server.next(), await server.next()];
      socket.write(head);
      await until("the start of the value", () => received() > 4_096);
      controller.abort();
      await writeApart(socket, tail, ":7\r\n");
      assert.deepEqual([(await aborted).code, await next], ["aborted", 7]);
    });

    test(`must end in CR LF, as ${strings}`, async (t) => {
      const server = await scriptedServer(t);
      const failure = failureOf(open(t, server.url, { strings }).getDel("large"));
      await writeApart((await server.next()).socket, head, tail.subarray(0, -1), "x");
      assert.equal((await failure).code, "protocol_error");
    });
  }

  test("time out in the middle", async (t) => {
    const server = await scriptedServer(t);
    const failure = failureOf(open(t, `${server.url}?timeout_ms=500`).get("large"));
    (await server.next()).socket.write(head);
    assert.equal((await failure).code, "timed_out");
  });

  test("are not silence while they arrive", async (t) => {
    const server = await scriptedServer(t);
    const redis = open(t, `${server.url}?silence_ms=500&timeout_ms=0`);
    const reply = redis.getDel("large");
    const { socket } = await server.next();
    socket.write(head);
    for (let at = 0; at < 150; at += 1) await writeApart(socket, tail.subarray(at, at + 1));
    socket.write(tail.subarray(150));
    assertSame(await reply, value);
  });

  test("are sent unchanged on a retry", async (t) => {
    const server = await scriptedServer(t);
    const bytes = Buffer.from(value);
    const reply = open(t, server.url).set("large", bytes);
    bytes.fill(0);
    for (const answer of ["-LOADING wait\r\n", "+OK\r\n"]) {
      const { argv, socket } = await server.next();
      assertSame(String(argv[2]), value);
      socket.write(answer);
    }
    await reply;
  });

  test("are sent unchanged after an abort in the middle", async (t) => {
    const server = await scriptedServer(t);
    const [redis, controller] = [open(t, server.url), new AbortController()];
    const ready = redis.call("PING");
    const { socket } = await server.next();
    socket.pause().write("+PONG\r\n");
    await ready;
    // It is more than the system's buffers take.
    const [first, second] = ["a".repeat(16 << 20), "b".repeat(16 << 20)];
    const aborted = failureOf(redis.withAbortSignal(controller.signal).set("large", first));
    await sleep(1);
    controller.abort();
    assert.equal((await aborted).mayBeDone, true);
    await sleep(1);
    const reply = redis.set("large", second);
    socket.resume();
    for (const expected of [first, second]) assertSame(String((await server.next()).argv[2]), expected);
    socket.write("+OK\r\n+OK\r\n");
    await reply;
  });
});
