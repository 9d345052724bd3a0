// Prints all that Node's clients, machines and simulated servers show of a program with a password.
import { subscribe } from "node:diagnostics_channel";
import { createRequire } from "node:module";
import process from "node:process";
import { inspect } from "node:util";
import { Client } from "quorate/client";
import { Operation } from "quorate/cluster";
import { Etcd } from "quorate/etcd";
import { connect, createClient } from "quorate/node";
import { Server } from "quorate/replication";
import { ClusterClient } from "quorate/revision";
import { Sentinel } from "quorate/sentinel";
import { Servers } from "quorate/testing";

const require = createRequire(new URL("../../bindings-js/package.json", import.meta.url));
const { ConsoleSpanExporter, SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");
const tracers = new TracerProvider({
  spanProcessors: [new SimpleSpanProcessor({ exporter: new ConsoleSpanExporter() })],
});
const telemetry = { tracer: tracers.getTracer("test") };

const { SECRET, REDIS, ETCD, CLOSED, COMMAND_LINES } = process.env;
const commands = COMMAND_LINES.trim()
  .split("\n")
  .map((line) => line.replace("SECRET", SECRET).split(" "));
const urls = [
  `redis://:${SECRET}@${REDIS}`,
  `redis://nobody:${SECRET}@${REDIS}`,
  `redis://:${SECRET}@${CLOSED}?timeout_ms=100`,
  `redis://:${SECRET}@127.0.0.1:port`,
  `redis://${REDIS}?pasword=${SECRET}`,
  `redis-cluster://:${SECRET}@${REDIS}?timeout_ms=100`,
  `redis-sentinel://:${SECRET}@${REDIS}?master=m&sentinel_password=${SECRET}&timeout_ms=100`,
];
const newUser = ["/v3/auth/user/add", { name: "root", password: SECRET }];

function show(...objects) {
  for (const object of objects) console.log(inspect(object, { depth: 8, maxArrayLength: null }));
}

async function withErrorsShown(work) {
  try {
    await work();
  } catch (error) {
    if (error instanceof ReferenceError || /is not a function/u.test(error.message)) throw error;
    show(error);
  }
}

/** Shows a machine and its outputs, until it waits for an answer. */
function drive(machine, connected) {
  for (let outputs; (outputs = machine instanceof Client ? machine.drainAll() : machine.drain()).length > 0;) {
    show(machine, ...outputs);
    for (const output of outputs) if (output.kind === "connect") connected?.(output);
  }
}

for (const channel of ["quorate:event", "quorate:etcd"]) subscribe(channel, show);

for (const url of urls) {
  await withErrorsShown(async () => {
    const redis = connect(url, { telemetry });
    for (const command of commands) await withErrorsShown(() => redis.call(...command));
    await withErrorsShown(() => redis.transaction(commands));
    redis.login(SECRET, { username: "nobody" });
    show(redis, redis.stats());
    await redis.close();
  });
}

for (const options of [{ url: urls[0] }, { url: `redis://${REDIS}`, username: "nobody", password: SECRET }]) {
  const redis = createClient(options).on("error", show);
  await withErrorsShown(() => redis.connect());
  show(redis, redis.duplicate());
  redis.destroy();
}

for (const [address, user] of [
  [ETCD, "root"],
  [ETCD, "nobody"],
  [CLOSED, "root"],
  [`root:${SECRET}@${ETCD}`, "root"],
]) {
  for (const protocol of ["grpc", "json"]) {
    await withErrorsShown(async () => {
      const etcd = new Etcd(`http://${address}`, { user, password: SECRET, timeoutMs: 1000, protocol, telemetry });
      await withErrorsShown(() => etcd.call(...newUser));
      etcd.login(SECRET);
      show(etcd, etcd.stats());
      await etcd.close();
    });
  }
}

for (const url of [urls[0], urls.at(-1)]) {
  const redis = new Client(url);
  redis.submit(commands[0], 0);
  drive(redis, ({ link }) => redis.connected(link, 0));
}

const check = new Operation({ seeds: [{ host: "127.0.0.1", port: 1 }], password: SECRET }, { kind: "check" }, 0);
drive(check);

const replica = new Server({ primaryPassword: SECRET }, 0);
replica.replicateFrom("127.0.0.1", 1, 0);
drive(replica, ({ attempt }) => replica.connected(attempt, 0));
replica.received(1, new TextEncoder().encode("+PONG\r\n"), 0);
drive(replica);

const masters = [{ name: "m", host: "127.0.0.1", port: 1, quorum: 1, authPass: SECRET }];
const settings = { id: "a".repeat(40), seed: 1, masters, requirepass: SECRET, sentinelPass: SECRET };
const watcher = new Sentinel(settings);
watcher.tick(100);
drive(watcher, ({ link }) => watcher.connected(link));
show(watcher.status());
for (const line of [`sentinel auth-pass other ${SECRET}`, `requirepass "${SECRET}`, `user bob >${SECRET} ?`]) {
  await withErrorsShown(() => new Sentinel(settings, { lines: [line] }));
}

const etcd = new ClusterClient({ endpoints: [`http://${ETCD}`], user: "root", password: SECRET });
etcd.callRaw(newUser[0], JSON.stringify(newUser[1]), 0);
drive(etcd);

{
  const servers = await Servers.start("sentinel", {
    password: SECRET,
    sentinelPassword: SECRET,
    users: [`app on >${SECRET} +@all`],
  });
  const redis = connect(servers.url);
  for (const command of commands) await withErrorsShown(() => redis.call(...command));
  await redis.close();
  show(servers);
  console.log(servers.report());
  servers.close();
}
{
  const servers = await Servers.start("etcd");
  for (const protocol of ["grpc", "json"]) {
    const client = new Etcd(servers.url, { user: "root", password: SECRET, protocol });
    await withErrorsShown(() => client.call(...newUser));
    await client.close();
  }
  console.log(servers.report());
  servers.close();
}
