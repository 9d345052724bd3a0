// A real Redis Cluster on loopback.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { SlotMap } from "quorate/cluster";
import { Decoder, ReplyError, encodeCommand } from "quorate/resp";

/** How long anything is waited for, in milliseconds. It is a limit for what hangs, and no measure. */
const PATIENCE = 60_000;

/** Asks until there is an answer. */
export async function until(what, ask) {
  const end = Date.now() + PATIENCE;
  for (;;) {
    const answer = await ask();
    if (answer) return answer;
    assert.ok(Date.now() < end, `waited in vain: ${what}`);
    await sleep(25);
  }
}

/** Sends a command to a node, which must not refuse it. */
export async function tell({ host, port }, ...argv) {
  const socket = connect(port, host);
  const decoder = new Decoder();
  try {
    socket.write(encodeCommand(...argv));
    for await (const chunk of socket) {
      decoder.feed(chunk);
      const reply = decoder.poll();
      if (reply === undefined) continue;
      assert.ok(!(reply instanceof ReplyError), `${argv.join(" ")}: ${reply?.message}`);
      return reply;
    }
    throw new Error(`${port} closed the connection`);
  } finally {
    socket.destroy();
    decoder.free();
  }
}

/** What a node says in `CLUSTER NODES`. */
async function view(node) {
  return SlotMap.fromNodes(await tell(node, "CLUSTER", "NODES"), node);
}

/** Resolves to whether a socket could bind its port. */
const binds = (socket) => once(socket, "listening").then(() => true, () => false);

async function isFree(port) {
  const server = createServer().listen(port, "127.0.0.1");
  if (!(await binds(server))) return false;
  await once(server.close(), "close");
  return true;
}

/**
 * Returns a port that stays free, as does its cluster bus port. Both are below the range of outgoing connections, and a
 * UDP socket reserves the port against other test processes, as in `free_port` of the Python tests.
 */
export async function freePort() {
  for (let port = 19_400; port < 22_700; port += 1) {
    const mark = createSocket("udp4").unref();
    const isMarked = binds(mark);
    mark.bind(port, "127.0.0.1");
    if ((await isMarked) && (await isFree(port)) && (await isFree(port + 10_000))) return port;
    mark.close();
  }
  throw new Error("no port is free");
}

/** Six nodes of redis-server, three of them replicas. */
export class Cluster {
  #folder = mkdtempSync(join(tmpdir(), "quorate-live-js-"));
  #servers = [];
  nodes = [];
  ids = [];

  static async start(nodeTimeout) {
    const cluster = new Cluster();
    try {
      for (let place = 0; place < 6; place += 1) await cluster.#server(nodeTimeout);
      await cluster.#create();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async #server(nodeTimeout) {
    const port = await freePort();
    const settings = {
      port, bind: "127.0.0.1", dir: this.#folder, save: "", appendonly: "no", loglevel: "warning",
      "cluster-enabled": "yes", "cluster-config-file": `nodes-${port}.conf`, "cluster-node-timeout": nodeTimeout,
      "cluster-replica-validity-factor": 0, "repl-diskless-sync-delay": 0, "repl-ping-replica-period": 1,
    };
    const server = spawn("redis-server", Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]), { stdio: "ignore" });
    this.#servers.push(server);
    const node = { host: "127.0.0.1", port };
    this.nodes.push(node);
    this.ids.push(await until("a server that answers", () => tell(node, "CLUSTER", "MYID").catch(() => undefined)));
  }

  async #create() {
    const addresses = this.nodes.map(({ host, port }) => `${host}:${port}`);
    await promisify(execFile)("redis-cli", ["--cluster", "create", ...addresses, "--cluster-replicas", "1", "--cluster-yes"]);
    await until("a cluster that is well", async () => {
      const infos = await Promise.all(this.nodes.map((node) => tell(node, "CLUSTER", "INFO")));
      // A replica is among the answers to `CLUSTER SLOTS` once it has its data.
      const maps = await Promise.all(this.nodes.map(async (node) => SlotMap.fromSlots(await tell(node, "CLUSTER", "SLOTS"), node)));
      return infos.every((info) => info.includes("cluster_state:ok")) && maps.every((map) => map.nodes().length === 6);
    });
  }

  /** Moves some keys of a slot, and says how many. */
  async migrate(slot, from, to, most) {
    const keys = await tell(from, "CLUSTER", "GETKEYSINSLOT", slot, most);
    if (keys.length > 0) await tell(from, "MIGRATE", to.host, to.port, "", 0, 60_000, "KEYS", ...keys);
    return keys.length;
  }

  /** Begins to move a slot, and leaves all its keys at the source. Nodes go by their places. */
  async openSlot(slot, from, to) {
    await tell(this.nodes[to], "CLUSTER", "SETSLOT", slot, "IMPORTING", this.ids[from]);
    await tell(this.nodes[from], "CLUSTER", "SETSLOT", slot, "MIGRATING", this.ids[to]);
  }

  /** Moves an open slot's remaining keys. The new owner is told first, so that clients are not sent in a circle. */
  async finishMove(slot, from, to) {
    while ((await this.migrate(slot, this.nodes[from], this.nodes[to], 10)) > 0);
    for (const place of new Set([to, from, ...this.primaries])) await tell(this.nodes[place], "CLUSTER", "SETSLOT", slot, "NODE", this.ids[to]);
  }

  async moveSlot(slot, from, to) {
    await this.openSlot(slot, from, to);
    await this.finishMove(slot, from, to);
  }

  /** Learns who is a primary, and which replica each has. */
  async look(asked = 0) {
    const map = await view(this.nodes[asked]);
    const place = (node) => this.ids.indexOf(map.node(node).id);
    const shards = map.shards().filter(({ primary }) => primary !== null);
    this.primaries = shards.map(({ primary }) => place(primary));
    this.replicas = new Map(shards.map(({ primary, replicas }) => [place(primary), replicas.map(place)]));
    this.slotsOf = (node, count) => [...Array(16_384).keys()].filter((slot) => map.nodeForSlot(slot)?.id === this.ids[node]).slice(0, count);
    return map;
  }

  /** Who serves a slot, as a node sees it. */
  async owner(slot, asked = 0) {
    return this.ids.indexOf((await view(this.nodes[asked])).nodeForSlot(slot).id);
  }

  /** Makes a node stand still: its connections stay, and nothing is answered. */
  halt(place) {
    this.#servers[place].kill("SIGSTOP");
  }

  async stop() {
    for (const server of this.#servers) {
      if (server.exitCode !== null || server.signalCode !== null) continue;
      server.kill("SIGKILL");
      await once(server, "exit");
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
