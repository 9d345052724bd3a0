// ioredis 4 to 6, iovalkey and node-redis 5 and 6 do on the drop-ins of their parsers what they do on their own: the same operations, in a process each, over a server,
// a cluster and a master that a sentinel knows.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Cluster, freePort, tell, until } from "./cluster-net.mjs";

const port = process.env.QUORATE_REDIS_PORT;
const skip = port ? false : "SKIPPED: QUORATE_REDIS_PORT is not set, so there are no redis-servers";
if (skip && process.env.CI === "true") throw new Error(skip);
if (skip) console.error(skip);

const CLIENT = fileURLToPath(new URL("drop-in-client.mjs", import.meta.url));

async function operate(options) {
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [CLIENT, JSON.stringify(options)], { timeout: 60_000, maxBuffer: 1 << 26 });
  assert.equal(stderr, "");
  return JSON.parse(stdout);
}

/** A master and its only sentinel. */
class Watched {
  #folder = mkdtempSync(join(tmpdir(), "quorate-live-js-"));
  #processes = [];

  async start() {
    const [master, sentinel] = [await freePort(), await freePort()];
    const config = join(this.#folder, "sentinel.conf");
    writeFileSync(config, `port ${sentinel}\nbind 127.0.0.1\nsentinel monitor mymaster 127.0.0.1 ${master} 1\n`);
    this.#processes.push(spawn("redis-server", ["--port", master, "--bind", "127.0.0.1", "--save", ""], { stdio: "ignore" }));
    await until("a master", () => tell({ host: "127.0.0.1", port: master }, "PING").catch(() => false));
    this.#processes.push(spawn("redis-server", [config, "--sentinel"], { stdio: "ignore" }));
    await until("a sentinel that sees it", async () => {
      const [, flags] = /flags,([^,]*)/.exec(String(await tell({ host: "127.0.0.1", port: sentinel }, "SENTINEL", "MASTER", "mymaster").catch(() => ""))) ?? [];
      return flags === "master";
    });
    return sentinel;
  }

  stop() {
    for (const process of this.#processes) process.kill("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

describe("drop-ins", { skip }, () => {
  let cluster;
  const watched = new Watched();
  const ports = { server: Number(port) };
  before(async () => {
    cluster = await Cluster.start(5_000);
    ports.cluster = cluster.nodes[0].port;
    ports.sentinel = await watched.start();
  });
  after(async () => {
    watched.stop();
    await cluster.stop();
  });

  for (const [client, protocols] of [["ioredis4", [2]], ["ioredis", [2]], ["ioredis6", [2, 3]], ["iovalkey", [2]], ["redis5.0", [2, 3]], ["redis5.8", [2, 3]], ["redis5", [2, 3]], ["redis", [2, 3]]]) {
    const isSampled = !process.env.QUORATE_FULL && !["ioredis6", "redis"].includes(client);
    for (const over of isSampled ? ["server"] : ["server", "cluster", "sentinel"]) {
      test(`${client} over a ${over}`, async () => {
        for (const protocol of protocols) {
          const options = { client, over, port: ports[over], protocol };
          const theirs = await operate({ ...options, ours: false });
          assert.deepEqual(await operate({ ...options, ours: true }), theirs, `protocol ${protocol}`);
          assert.ok(theirs.length > 15, String(theirs.length));
        }
      });
    }
  }
});
