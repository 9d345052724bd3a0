// Events, credentials and connection options of `quorate/client`, without a server.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ArgumentError, Client, commandName, scriptHash } from "quorate/client";

const text = (bytes) => new TextDecoder().decode(bytes);

test("a connection comes with its options", () => {
  const client = new Client("rediss://db?tls_name=other&keepalive_ms=7000");
  client.submit(["PING"], 0);
  const connect = { kind: "connect", link: 1, host: "db", port: 6379, tls: true };
  assert.deepEqual(client.drainAll(), [
    { ...connect, options: { isUnix: false, isSentinel: false, tlsName: "other", keepaliveMs: 7000 } },
  ]);
});

test("events follow the level, and drain refuses to drop them", () => {
  for (const [level, count] of [
    ["warning", 1],
    [undefined, 0],
  ]) {
    const client = new Client("redis://db");
    client.setEventLevel("debug");
    client.setEventLevel(level);
    client.submit(["PING"], 0);
    client.closed(client.drainAll()[0].link, 0, "refused");
    const event = {
      kind: "connect_failed",
      level: "warning",
      address: "db:6379",
      cause: "refused",
      message: "could not connect to db:6379: refused",
    };
    assert.deepEqual(
      client.drainAll().filter(({ kind }) => kind === "event"),
      Array(count).fill({ kind: "event", event }),
    );
    assert.equal(client.stats().connectionFailures, 1);
  }
});

test("a handshake waits for the credential provider", () => {
  const client = new Client("redis://db", {}, { credentialProvider: true });
  client.submit(["PING"], 0);
  client.connected(client.drainAll()[0].link, 0);
  assert.deepEqual(client.drainAll(), [{ kind: "credentials_needed" }]);
  for (const wrong of [
    "secret",
    { password: 1 },
    { password: "secret", lifetimeMs: 0 },
    { password: "secret", user: "app" },
  ]) {
    assert.throws(
      () => client.credentialsProvided(wrong, 0),
      (error) => error instanceof ArgumentError && !error.message.includes("secret"),
    );
  }
  client.credentialsProvided({ username: "app", password: "secret", lifetimeMs: Infinity }, 0);
  assert.match(text(client.drainAll()[0].bytes), /AUTH\r\n\$3\r\napp\r\n\$6\r\nsecret\r\n/);
});

test("command names and script hashes", () => {
  assert.deepEqual([["config", "set", "a"], ["get", "key"], ["AUTH secret"], []].map(commandName), [
    "CONFIG SET",
    "GET",
    undefined,
    undefined,
  ]);
  assert.equal(scriptHash("return 1"), "e0e1f9fabfc9d4800c877a703b823ac0578ff8db");
});

test("a request has its own timeout", () => {
  const client = new Client("redis://db?timeout_ms=100");
  for (const timeoutMs of [300, undefined]) {
    client.setTimeout(timeoutMs);
    client.submit(["PING"], 0);
    assert.equal(client.nextTickMs, timeoutMs ?? 100);
  }
  assert.throws(() => client.setTimeout(-1), ArgumentError);
});
