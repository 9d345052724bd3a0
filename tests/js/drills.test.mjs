// Drills, and the limits of a storm's runs.
import assert from "node:assert/strict";
import { connect } from "node:net";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { DrillError, NoFaultsError, drill, storm, withDrill, withServers } from "quorate/testing";

/** Returns the reply to a command on a new connection, or nothing after a failure. */
const send = (port, command) =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1").setTimeout(300);
    for (const event of ["data", "error", "close", "timeout"])
      socket.on(event, (data) => (socket.destroy(), resolve(event === "data" ? String(data) : "")));
    socket.write(`${command}\r\n`);
  });

async function work({ port }) {
  for (let done = 0; done < 12; await sleep(20)) {
    const reply = await send(port, "INCR n");
    if (reply.startsWith("-")) throw new RangeError("gave up");
    if (reply) done += 1;
  }
}

const incidents = ["half-open", "restart"];

test("a drill throws unless an incident passed and none failed", async () => {
  const error = await drill("redis", work, { incidents }).catch((error) => error);
  assert.ok(error instanceof DrillError && error.cause instanceof RangeError, error);
  assert.deepEqual(
    error.rows.map(({ incident, verdict }) => `${incident} ${verdict}`),
    ["restart failed", "half-open passed"],
  );
  assert.match(error.message, /after LOADING from machine 1[^]*#run=/);
  await assert.rejects(
    drill("redis", () => {}),
    NoFaultsError,
  );
  await assert.rejects(drill("redis", work, { incidents: ["fire"] }), /long-outage/);
});

test("withDrill passes under node:test", withDrill("managed", work, { incidents: ["half-open"] }));

test("withDrill fails only the subtest of a failed incident", async () => {
  const results = [];
  const context = {
    diagnostic() {},
    test: (name, _, run) =>
      Promise.resolve()
        .then(run)
        .then(
          () => results.push(name),
          (error) => results.push(error.cause.message),
        ),
  };
  await withDrill("redis", work, { incidents })(context);
  assert.deepEqual(results, ["gave up", "half-open"]);
});

test("an incident that was not judged fails the drill and its subtest", async () => {
  const brief = async ({ port }) => {
    for (let count = 0; count < 30; count++) await Promise.all([send(port, "INCR n"), sleep(20)]);
  };
  const options = { incidents: ["long-outage", "half-open", "restart"], skip: ["restart"] };
  await assert.rejects(drill("redis", brief, options), { name: "NoFaultsError", message: /1 passed, 0 failed, 1 inc/ });
  const context = { diagnostic() {}, test: async (name, { skip }, run) => skip || run() };
  await assert.rejects(withDrill("redis", brief, options)(context), { name: "NoFaultsError", message: /^long-outage/ });
});

test("withDrill skips an incident that does not apply, and throws if none applies", async () => {
  const publish = async (servers) => {
    for (let count = 0; count < 30; count++, servers.advance("300ms")) await send(servers.port, "PUBLISH news 1");
  };
  const skipped = [];
  const context = { diagnostic() {}, test: async (name, { skip }, run) => (skip ? skipped.push(name) : run()) };
  await withDrill("cluster", publish, { incidents: ["slot-move", "idle-restart"] })(context);
  assert.deepEqual(skipped, ["slot-move"]);
  await assert.rejects(withDrill("cluster", publish, { incidents: ["slot-move"] })(context), NoFaultsError);
});

test("a cluster's incident is run for each shard with an activity, and has one row", async () => {
  let runs = 0;
  const scenario = async (servers) => {
    runs += 1;
    for (let count = 0; count < 30; count++, servers.advance("500ms"))
      await Promise.all([send(servers.ports[0], "INCR b"), send(servers.ports[2], "INCR a")]);
  };
  const rows = await drill("cluster", scenario, { incidents: ["restart"] });
  assert.deepEqual([runs, rows.map(({ verdict }) => verdict)], [3, ["passed"]]);
});

test("a storm reports a hang with its faults", async () => {
  const scenario = async (servers) => {
    await send(servers.port, "INCR n");
    if (servers.ask("up 1") === "no") await new Promise(() => {});
  };
  const trouble = await storm("redis", scenario, { seeds: 8, timeout: "3s" });
  assert.match(trouble.report, /did not end within 3s[^]*crash 1/);
});

test("a refused plan fails its test", async () => {
  const body = withServers("redis", (servers) => (servers.after("1s", "command 1 explode"), servers.advance("2s")));
  await assert.rejects(body(), /planned action "command 1 explode"/);
});

test(
  "users and the sentinels' password are options",
  withServers(
    "sentinel",
    async ({ port, sentinels }) => {
      assert.match(await send(sentinels[0].port, "PING"), /^-NOAUTH/);
      assert.match(await send(port, "AUTH app mistaken"), /^-WRONGPASS/);
    },
    { users: ["app on >secret ~* +@all"], sentinelPassword: "watch" },
  ),
);
