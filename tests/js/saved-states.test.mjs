// The states of tests/core/saved, which all four languages open and save again.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { URL } from "node:url";
import { Router, ShardSubscriptions } from "quorate/cluster";
import * as cluster from "quorate/cluster/node";
import * as raft from "quorate/raft";
import { Ledger, Server } from "quorate/replication";
import { Auth, Client, Store } from "quorate/revision";
import { Discovery, Sentinel } from "quorate/sentinel";

const SAVED = new URL("../core/saved/", import.meta.url);
const ANSWERS = Buffer.from("*2\r\n$8\r\n10.0.0.1\r\n$4\r\n6379\r\n*0\r\n");
const KINDS = {
  auth: Auth,
  client: Client,
  discovery: Discovery,
  ledger: Ledger,
  node: cluster.Node,
  raft_node: raft.Node,
  raft_ready_node: raft.ReadyNode,
  router: Router,
  sentinel: Sentinel,
  server: Server,
  shard_subscriptions: ShardSubscriptions,
  store: Store,
};

const sample = (name) => readFileSync(new URL(`${name}.state`, SAVED));
/** Returns a state without its first line, whose hash depends on the release that wrote it. */
const fields = (state) => state.subarray(state.includes("quorate") ? state.indexOf("\n") : 0);

test("every sample has a class", () => {
  const files = Object.keys(KINDS).map((kind) => `${kind}.state`);
  assert.deepEqual(readdirSync(new URL("checksummed", SAVED)).sort(), files.sort());
});

for (const [kind, type] of Object.entries(KINDS)) {
  test(`a state is saved as it was read: ${kind}`, () => {
    const state = sample(`checksummed/${kind}`);
    assert.deepEqual(fields(Buffer.from(type.fromState(state).state())), fields(state));
    state[state.length - 1] ^= 1;
    assert.throws(() => type.fromState(state), { code: "invalid_state" });
  });
}

for (const [name, received] of [
  ["checksummed/discovery", 12],
  ["3/discovery-checksummed", 12],
  ["3/discovery-from-rust", 0],
  ["3/discovery-from-c", 0],
  ["3/discovery-unicode-16", 0],
]) {
  test(`a restored discovery reads its open link: ${name}`, () => {
    const discovery = Discovery.fromState(sample(name));
    discovery.received(1, ANSWERS.subarray(received), 1);
    assert.ok(discovery.drain().some((output) => output.kind === "connect" && output.host === "10.0.0.1"));
  });
}

test("a pipelined HELLO does not change earlier replies", () => {
  const sentinel = Sentinel.fromState(sample("checksummed/sentinel"));
  for (const command of [["UNSUBSCRIBE"], ["HELLO", "3"], ["UNSUBSCRIBE"]]) sentinel.command(1, command, 100);
  const [before, , after] = sentinel.drain().map((output) => Buffer.from(output.bytes).toString());
  assert.equal(before, "*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0\r\n");
  assert.equal(after, ">3\r\n$11\r\nunsubscribe\r\n_\r\n:0\r\n");
});

test("the defaults of Raft's settings are those of the core", () => {
  const node = new raft.Node({ id: 1, seed: 1 }, raft.Stored.group([1]), { groupId: undefined });
  assert.deepEqual(Buffer.from(node.state()), sample("defaults/raft_node"));
});
