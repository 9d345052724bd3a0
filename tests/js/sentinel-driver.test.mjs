// What a driver tells a sentinel and a replica about its process: clients, files, scripts and the disk.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Server } from "quorate/replication";
import { LineError, Sentinel, driverDirectives, rewriteConfig, scriptPaths } from "quorate/sentinel";

function replies(sentinel, write = "persisted") {
  const found = [];
  for (let outputs = sentinel.drain(); outputs.length > 0; outputs = sentinel.drain()) {
    for (const output of outputs) {
      if (output.kind === "persist") sentinel[write](output.ticket);
      if (output.kind === "reply") found.push([output.client, new TextDecoder().decode(output.bytes)]);
      if (output.kind === "close_client") found.push([output.client, "closed"]);
    }
  }
  return found;
}

function make(...lines) {
  const sentinel = new Sentinel(
    { id: "0".repeat(40), seed: 1 },
    { lines: ["sentinel monitor m 10.0.0.1 6379 1", ...lines] },
  );
  replies(sentinel);
  return sentinel;
}

test("a killed client is closed", () => {
  const sentinel = make();
  sentinel.accepted(2, "10.0.0.9:7", 0);
  sentinel.command(1, ["CLIENT", "KILL", "10.0.0.9:7"], 0);
  assert.deepEqual(replies(sentinel), [
    [2, "closed"],
    [1, "+OK\r\n"],
  ]);
});

test("a missing script, a failed write and the CPU time reach the client", () => {
  const sentinel = make("sentinel deny-scripts-reconfig no");
  const command = ["SENTINEL", "SET", "m", "notification-script", "/notify"];
  sentinel.scriptMissing(...scriptPaths(command));
  sentinel.cpuUsed(1_500_000, 2);
  for (const [client, argv] of [command, ["INFO", "cpu"], command].entries()) sentinel.command(client, argv, 0);
  const [missing, info, unsaved] = replies(sentinel, "persistFailed").map(([, text]) => text);
  assert.match(missing, /non existing/);
  assert.match(info, /used_cpu_sys:0.000002\r\nused_cpu_user:1.500000/);
  assert.match(unsaved, /Failed to save/);
});

test("files are split and rewritten", () => {
  assert.deepEqual(driverDirectives(["PORT 7", "requirepass a"]), [["port", "7"]]);
  assert.deepEqual(rewriteConfig(["# a", "SENTINEL myid 1"], ["sentinel myid 2"]), ["# a", "sentinel myid 2"]);
  assert.throws(() => driverDirectives(["aclfile users.acl"]), LineError);
});

test("a replica keeps the database of its stream", () => {
  const replica = new Server({ port: 6380, seed: 2 });
  replica.replicateFrom("10.0.0.1", 6379, 0);
  replica.setStreamDatabase(5);
  assert.equal(replica.streamDatabase, 5);
});

test("a sentinel takes its lines and the time as options too", () => {
  const [config, lines] = [{ id: "a".repeat(40), seed: 1 }, ["sentinel monitor m 127.0.0.1 6379 2"]];
  assert.throws(() => new Sentinel(config, lines, 5), /new Sentinel\(config, \{ lines, now \}\)/);
  assert.throws(() => new Sentinel(config, { line: lines }), /new Sentinel\(config, \{ lines, now \}\)/);
});
