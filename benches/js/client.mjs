// `quorate/node` beside ioredis, node-redis, valkey-glide and a bare socket, on the servers of `benches/servers.py`.
//
// Each caller sends its next command when it has its reply. QUORATE_BENCH_ONLY selects the workloads whose names contain it.

import assert from "node:assert";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { bareSocket } from "./client-bare.mjs";
import { peers, quorate } from "./client-peers.mjs";

const ROUNDS = 15;
/** The least CPU time of a turn. It is long enough for most garbage to be collected in the turn that made it. */
const TURN_US = 30_000;
const BARE = "limit: a bare socket";
/** A client that lets its caller reuse a buffer has to keep a copy for retries. */
const BARE_WITH_COPY = "limit: a bare socket and one copy";

const SHORT = "v".repeat(20);
const LARGE = Buffer.alloc(1_000_000, "v");
const SHORT_KEYS = Array.from({ length: 100 }, (_, index) => `short:${index}`);
const numbered = (name, count) => Array.from({ length: count }, (_, index) => `${name}:${index}`.padEnd(SHORT.length, "v"));

/** Runs both in turns, and prints the medians and that of the turns' ratios. */
export async function line(workload, count, peer, ours, theirs, tools) {
  await compare(workload, "command", cpuTime(ours, count, tools), { [peer]: cpuTime(theirs, count, tools) }, { ...tools, warmUpRounds: 5 });
}

/** Lets all take turns, and prints a line for each peer. Each is a function that measures once. */
async function compare(workload, unit, ours, others, { median, print, suite = "client", warmUpRounds = 1, rounds = ROUNDS }) {
  const all = [ours, ...Object.values(others)].map((measure) => ({ measure, figures: [] }));
  for (let round = -warmUpRounds; round < rounds; round++) {
    // The order changes, so that none always inherits the same one's garbage.
    const order = round % 2 ? all.toReversed() : all;
    for (let turn = 0; turn < all.length; turn++) {
      const { measure, figures } = order.at((turn + round) % all.length);
      const figure = await measure();
      if (round >= 0) figures.push(figure);
    }
  }
  const [our, ...their] = all.map(({ figures }) => figures);
  Object.keys(others).forEach((peer, index) => {
    print(suite, workload, unit, peer, median(our), median(their[index]), median(our.map((figure, round) => figure / their[index][round])));
  });
}

/** Returns a function that measures the process's CPU nanoseconds for each of the `count` commands of `run`. */
function cpuTime(run, count, { microseconds }) {
  return async () => {
    const start = process.cpuUsage();
    let runs = 0;
    do {
      await run();
      runs += 1;
    } while (microseconds(start) < TURN_US);
    return (microseconds(start) * 1_000) / runs / count;
  };
}

/** Returns a function that measures the 99th percentile of the latency of `send`, in nanoseconds. */
function percentile(send, { callers, commands }) {
  return async () => {
    const latencies = new Float64Array(commands);
    await inParallel(callers, commands, async (index) => {
      const start = performance.now();
      await send(index);
      latencies[index] = performance.now() - start;
    });
    return latencies.sort()[Math.floor(commands * 0.99)] * 1e6;
  };
}

function inParallel(callers, commands, send) {
  let sent = 0;
  const caller = async () => {
    while (sent < commands) await send(sent++);
  };
  return Promise.all(Array.from({ length: callers }, caller));
}

/** `send` is called `warmUp` times at first, then `commands` times in each run, and sends `batch` commands. `bare` is the key and the value's size for a bare socket. */
function workloads() {
  const short = (client, index) => client.get(SHORT_KEYS[index % SHORT_KEYS.length]);
  const many = { send: short, callers: 50, commands: 2_500 };
  // V8 collects buffers after dozens of megabytes. A run has to be longer, or it would pay for the garbage of others.
  const large = { send: (client) => client.get("large"), commands: 128, warmUp: 100, rounds: 5, bare: ["large", LARGE.length] };
  const text = LARGE.toString();
  const inBothTypes = (name, workload, asBytes) => [
    { name: `${name}, as text`, ...workload },
    { name: `${name}, as bytes`, ...workload, isBytes: true, ...asBytes },
  ];
  return [
    { name: "GET, 1 caller", send: short, commands: 200, warmUp: 20_000, bare: [SHORT_KEYS[0], SHORT.length] },
    { name: "GET, 50 callers", ...many },
    { name: "GET, 1000 callers", ...many, callers: 1_000, commands: 5_000 },
    { name: "GET, pipelines of 100", send: (client) => client.pipeline(SHORT_KEYS), commands: 10, batch: SHORT_KEYS.length },
    ...inBothTypes("HGETALL of 100 fields", { send: (client) => client.hash("hash"), commands: 50 }),
    ...inBothTypes("LRANGE of 1000 items", { send: (client) => client.list("list"), commands: 20 }),
    ...inBothTypes("GET of 1 MB", large),
    ...inBothTypes("SET of 1 MB", { ...large, send: (client) => client.set("large", text) }, { send: (client) => client.set("large", LARGE), copiesBytes: true }),
    { name: "cluster GET, 50 callers", ...many, server: "cluster" },
    { name: "TLS GET, 50 callers", ...many, server: "tls" },
    ...inBothTypes("TLS GET of 1 MB", { ...large, server: "tls" }),
    { name: "p99 of GET, 50 callers", ...many, isLatency: true },
  ];
}

function serversOf(environment) {
  for (const name of ["QUORATE_REDIS_PORT", "QUORATE_TLS_PORT", "QUORATE_TLS_CA", "QUORATE_CLUSTER_PORT"]) {
    if (!environment[name]) throw new Error(`${name} is not set: run this under benches/servers.py`);
  }
  return {
    plain: { port: Number(environment.QUORATE_REDIS_PORT) },
    tls: { port: Number(environment.QUORATE_TLS_PORT), ca: readFileSync(environment.QUORATE_TLS_CA) },
    cluster: { port: Number(environment.QUORATE_CLUSTER_PORT), isCluster: true },
  };
}

async function fill({ connect }, { plain, cluster }) {
  const [one, all] = [connect(`redis://127.0.0.1:${plain.port}`), connect(`redis-cluster://127.0.0.1:${cluster.port}`)];
  for (const client of [one, all]) await client.pipeline(SHORT_KEYS.map((key) => ["SET", key, SHORT]));
  await one.del(["hash", "list"]);
  await one.call("HSET", "hash", ...numbered("value", 100).flatMap((value, index) => [`field:${index}`, value]));
  await one.rPush("list", numbered("item", 1_000));
  await one.set("large", LARGE);
  one.close();
  all.close();
}

/** Returns a result in a form that can be compared. Text and bytes stay distinct. */
function comparable(value) {
  if (value instanceof Uint8Array) return { bytes: Buffer.from(value).toString("latin1") };
  if (Array.isArray(value)) return value.map(comparable);
  return typeof value === "object" ? Object.entries(value).map(([field, item]) => [field, comparable(item)]) : value;
}

async function run(workload, ours, others, tools) {
  const { name, send, callers = 1, commands, batch = 1, warmUp = 10 * commands, rounds, isLatency } = workload;
  const resultOf = async (client) => comparable(client.plain(await send(client, 0)));
  const expected = await resultOf(ours);
  for (const [peer, client] of Object.entries(others)) assert.deepStrictEqual(await resultOf(client), expected, `${name}: ${peer}`);
  // The compiler's threads count as CPU time too, so it has to be done with each client.
  for (const client of [ours, ...Object.values(others)]) await inParallel(callers, warmUp, (index) => send(client, index));
  const measure = (client) => {
    const sendOne = (index) => send(client, index);
    return isLatency ? percentile(sendOne, workload) : cpuTime(() => inParallel(callers, commands, sendOne), commands * batch, tools);
  };
  const measures = Object.fromEntries(Object.entries(others).map(([peer, client]) => [peer, measure(client)]));
  await compare(name, isLatency ? "p99" : "command", measure(ours), measures, { ...tools, rounds });
}

/** Prints the memory after a million commands, and its ratio to that after a tenth of them. */
function memory(workload, url) {
  const [few, many] = [100_000, 1_000_000];
  const program = fileURLToPath(new URL("client-memory.mjs", import.meta.url));
  const [small, large] = JSON.parse(execFileSync(process.execPath, ["--expose-gc", program, url, few, many]));
  const row = { suite: "client", workload, language: "javascript", peer: `a tenth: ${few.toLocaleString("en")}`, unit: "run" };
  const times = { ours_ns: large.nanoseconds, peer_ns: small.nanoseconds, ratio: large.nanoseconds / small.nanoseconds };
  console.log(JSON.stringify({ ...row, ...times, megabytes: large.bytes / 1e6, memory_ratio: large.bytes / small.bytes }));
}

/** `url` is that of the module `quorate/node`. */
export async function client(url, require, tools) {
  const isSelected = (name) => name.includes(process.env.QUORATE_BENCH_ONLY ?? "");
  const module = await import(url);
  const servers = serversOf(process.env);
  await fill(module, servers);
  // Workloads share their clients, because new ones make the compiler discard code.
  const clients = new Map();
  for (const workload of workloads().filter(({ name }) => isSelected(name))) {
    const { server = "plain", isBytes = false } = workload;
    const [target, key] = [{ ...servers[server], isBytes }, `${server} ${isBytes}`];
    if (!clients.has(key)) clients.set(key, { ours: quorate(module, target), ...(await peers(require, target)) });
    const { ours, ...others } = clients.get(key);
    if (workload.bare) others[BARE] = await bareSocket(target, ...workload.bare);
    if (workload.copiesBytes) others[BARE_WITH_COPY] = await bareSocket({ ...target, copiesBytes: true }, ...workload.bare);
    await run(workload, ours, others, tools);
    for (const limit of [BARE, BARE_WITH_COPY]) others[limit]?.close();
  }
  for (const each of [...clients.values()].flatMap(Object.values)) each.close();
  const name = "memory after 1,000,000 commands";
  if (isSelected(name)) memory(name, url);
}
