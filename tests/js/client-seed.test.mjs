import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "quorate/client";

const range = (first, last, host) => `*3\r\n:${first}\r\n:${last}\r\n*3\r\n+${host}\r\n:1\r\n+${host}\r\n`;
const MAP = `*2\r\n${range(0, 8191, "a")}${range(8192, 16383, "b")}`;

/** Returns the node that a new client of a cluster of two chooses for its subscriptions. */
function chosenNode() {
  const client = new Client("redis-cluster://seed:1");
  client.subscribe("news", 0);
  const [{ link }] = client.drainAll();
  client.connected(link, 0);
  for (const replies of ["%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n", MAP]) {
    client.drainAll();
    client.received(link, new TextEncoder().encode(replies), 0);
  }
  const { host } = client.drainAll().find(({ kind }) => kind === "connect");
  client.free();
  return host;
}

test("clients without a seed spread over an even number of nodes", () => {
  assert.deepEqual(new Set(Array.from({ length: 64 }, chosenNode)), new Set(["a", "b"]));
});
