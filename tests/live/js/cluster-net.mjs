// A real Redis Cluster on loopback, made and changed by our own plans.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SlotMap, createCluster, creationSteps, moveSlot } from "quorate/cluster";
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

/** Whose slots are whose, and who copies whom, as text that can be compared. */
function owners(map) {
  const name = (place) => map.node(place).id;
  return map.ranges().map(({ slots, shard }) => {
    const { primary, replicas } = map.shards()[shard];
    return `${slots.start}-${slots.end} ${name(primary)} ${replicas.map(name).sort()}`;
  }).join("\n");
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
    const creation = createCluster(this.nodes, 1, 1);
    await this.run(creationSteps(creation, this.nodes, this.ids));
    await until("a cluster that is well", async () => {
      const infos = await Promise.all(this.nodes.map((node) => tell(node, "CLUSTER", "INFO")));
      // A replica is among the answers to `CLUSTER SLOTS` once it has its data.
      const maps = await Promise.all(this.nodes.map(async (node) => SlotMap.fromSlots(await tell(node, "CLUSTER", "SLOTS"), node)));
      return infos.every((info) => info.includes("cluster_state:ok")) && maps.every((map) => map.nodes().length === 6);
    });
  }

  /** Carries out steps of a plan, in order. */
  async run(steps) {
    for (const step of steps) {
      if (step.kind === "command") await tell(step.node, ...step.argv);
      else if (step.kind === "migrate_keys") while ((await this.migrate(step.slot, step.from, step.to, 10)) > 0);
      else {
        assert.equal(step.kind, "await_agreement");
        await until("agreement", async () => {
          const views = await Promise.all(step.nodes.map(view));
          const [first, ...others] = views.map(owners);
          return views.every((map) => map.nodes().length === step.nodes.length) && others.every((each) => each === first);
        });
      }
    }
  }

  /** Moves some keys of a slot, and says how many. */
  async migrate(slot, from, to, most) {
    const keys = await tell(from, "CLUSTER", "GETKEYSINSLOT", slot, most);
    if (keys.length > 0) await tell(from, "MIGRATE", to.host, to.port, "", 0, 60_000, "KEYS", ...keys);
    return keys.length;
  }

  /** The steps that move a slot from a node to another; nodes go by their places. */
  steps(slot, from, to) {
    const named = (place) => ({ address: this.nodes[place], name: this.ids[place] });
    const others = this.primaries.filter((place) => place !== from && place !== to).map((place) => this.nodes[place]);
    // Clients are running, so the new owner must be told first: otherwise a slow step would use up their redirects.
    return moveSlot(slot, named(from), named(to), others, 1);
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
