// The client as a machine: the same steps as in the core's documentation, and what it refuses.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ArgumentError, Client, ClientError, FreedError, ReplyError } from "quorate/client";

const text = (bytes) => new TextDecoder().decode(bytes);
const bytes = (text) => new TextEncoder().encode(text);

/** A client whose first connection stands. */
function ready(url = "redis://10.0.0.1:7000", replies = {}) {
  const client = new Client(url, replies);
  client.submit(["PING"], 0);
  const options = { isSentinel: false, isUnix: false, keepaliveMs: 15_000, tlsName: "10.0.0.1" };
  assert.deepEqual(client.drainAll(), [{ kind: "connect", link: 1, host: "10.0.0.1", port: 7000, tls: url.startsWith("rediss"), options }]);
  client.connected(1, 0);
  assert.match(text(client.drainAll()[0].bytes), /^\*2\r\n\$5\r\nHELLO/);
  client.received(1, bytes("%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n"), 0);
  assert.equal(text(client.drainAll()[0].bytes), "*1\r\n$4\r\nPING\r\n");
  client.received(1, bytes("+PONG\r\n"), 0);
  assert.deepEqual(client.drainAll(), [{ kind: "done", request: 1, reply: "PONG" }]);
  return client;
}

test("commands leave in one write, and each has its reply", () => {
  const client = ready("rediss://10.0.0.1:7000", { maps: "object" });
  const [get, all, wrong] = [["GET", "a"], ["HGETALL", new Uint8Array([104])], ["LPUSH", "a", 1.5]].map((argv) => client.submit(argv, 1));
  const [sent, ...none] = client.drainAll();
  assert.deepEqual([sent.kind, sent.link, none], ["send", 1, []]);
  assert.equal(client.waiting, sent.bytes.length);
  client.received(1, bytes("$1\r\n1\r\n%1\r\n+x\r\n:2\r\n-WRONGTYPE no\r\n"), 2);
  const [one, two, three] = client.drainAll();
  assert.deepEqual([one, two], [{ kind: "done", request: get, reply: "1" }, { kind: "done", request: all, reply: { x: 2 } }]);
  assert.deepEqual([three.request, three.reply instanceof ReplyError, three.reply.code], [wrong, true, "WRONGTYPE"]);
});

test("what was on its way when a connection broke is told honestly", () => {
  const client = ready();
  const write = client.submit(["INCR", "a"], 1);
  client.drainAll();
  client.closed(1, 2);
  const [{ request, error }] = client.drainAll();
  assert.deepEqual([request, error.code, error.mayBeDone, error instanceof ClientError], [write, "unknown_outcome", true, true]);
  assert.throws(() => client.received(1, bytes("+OK\r\n"), 3), { code: "unknown_link" });
});

test("subscriptions, sessions and the clock", () => {
  const client = ready();
  const begun = client.subscribe("news", 1);
  client.submitIn(client.session(), ["WATCH", "a"], 1);
  assert.deepEqual(client.drainAll().map(({ kind, link }) => [kind, link]), [["connect", 2], ["connect", 3]]);
  client.connected(2, 1);
  client.drainAll();
  client.received(2, bytes("%0\r\n+OK\r\n+OK\r\n"), 1);
  client.drainAll();
  client.received(2, bytes(">3\r\n+subscribe\r\n+news\r\n:1\r\n>3\r\n+message\r\n+news\r\n$2\r\nhi\r\n"), 2);
  const [done, message] = client.drainAll();
  assert.deepEqual([done.request, message.channel, message.pattern], [begun, "news", undefined]);
  // The other connection was never made, so the session tries again.
  assert.equal(client.nextTickMs, 5001);
  client.tick(5001);
  assert.deepEqual(client.drainAll().map(({ kind }) => kind), ["close", "connect"]);
});

test("what is no URL, no command or no client any more", () => {
  assert.throws(() => new Client("http://a"), { code: "invalid_url" });
  assert.throws(() => new Client("redis-sentinel://a"), /master=NAME/);
  assert.throws(() => new Client(7), ArgumentError);
  assert.throws(() => new Client("redis://a", { map: "object" }), ArgumentError);
  const client = new Client("redis://a");
  assert.throws(() => client.submit([], 0), { code: "invalid_argument" });
  assert.throws(() => client.submit(["GET", {}], 0), ArgumentError);
  assert.throws(() => client.submit(["MULTI"], 0), { code: "changes_connection" });
  assert.throws(() => client.submitAll([["PING"], ["MULTI"]], 0), { code: "changes_connection" });
  assert.deepEqual(client.submitAll([], 0), []);
  assert.throws(() => client.submit(["PING"], -1), ArgumentError);
  client.free();
  client.free();
  assert.throws(() => client.drainAll(), FreedError);
});
