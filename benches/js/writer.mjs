// Starts an `INCR` every 10 ms until it is killed. See ../failover/run.py.
//
//     node writer.mjs CLIENT sentinel|cluster PORT,PORT... KEY [CROWD]

import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";

const require = createRequire(import.meta.url);
const [client, kind, ports, key, crowd] = process.argv.slice(2);
const addresses = ports.split(",").map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const ignore = () => {};

const clients = {
  async quorate() {
    const { connect } = await import(
      pathToFileURL(createRequire(new URL("../../tests/", import.meta.url)).resolve("quorate/node")).href
    );
    const hosts = addresses.map(({ host, port }) => `${host}:${port}`);
    return connect(`redis-${kind}://${hosts}?timeout_ms=1000${kind === "sentinel" ? "&master=bench" : ""}`);
  },
  ioredis() {
    const { Cluster, Redis } = require("ioredis");
    const timeouts = { commandTimeout: 1000, socketTimeout: 1000, connectTimeout: 1000 };
    const redis =
      kind === "sentinel"
        ? new Redis({ sentinels: addresses, name: "bench", failoverDetector: true, ...timeouts })
        : new Cluster(addresses, { slotsRefreshInterval: 1000, redisOptions: timeouts });
    return redis.on("error", ignore);
  },
  async "node-redis"() {
    const { createCluster, createSentinel } = require("@redis/client");
    const commandOptions = { timeout: 1000 };
    const defaults = { socket: { connectTimeout: 1000 } };
    const redis =
      kind === "sentinel"
        ? createSentinel({
            name: "bench",
            sentinelRootNodes: addresses,
            nodeClientOptions: defaults,
            scanInterval: 1000,
            commandOptions,
          })
        : createCluster({
            rootNodes: addresses.map((socket) => ({ socket })),
            defaults,
            commandOptions,
            topologyRefreshOnReconnectionAttemptStrategy: 1,
          });
    await redis.on("error", ignore).connect();
    return redis;
  },
  "valkey-glide"() {
    // By default it fetches the slot map once a minute.
    const periodicChecks = { duration_in_sec: 1 };
    return require("@valkey/valkey-glide").GlideClusterClient.createClient({
      addresses,
      requestTimeout: 1000,
      periodicChecks,
    });
  },
};

async function writeInTurn(redis, number) {
  for (;;)
    await sleep(
      await redis.incr(key + number).then(
        () => 510,
        () => 10,
      ),
    );
}

if (crowd) {
  for (let number = 0; number < Number(crowd); number++) {
    writeInTurn(await clients[client](), number);
    await sleep(5);
  }
} else {
  const redis = await clients[client]();
  setInterval(() => redis.incr(key).catch(ignore), 10);
}
