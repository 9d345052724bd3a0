// Writes, publishes and subscribes through node-redis, with the settings of docs/testing/client-settings.md.
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

// `import` would ignore `NODE_PATH`, which selects the version.
const { createClient, createCluster, createSentinel } = createRequire(import.meta.url)("redis");

/** Each master of a three-shard cluster has one of these keys. */
const KEYS = ["a", "b", "c"];

const log = (error) => console.log(String(error));

function addresses(variable) {
  return process.env[variable].split(",").map((address) => {
    const [host, port] = address.split(":");
    return { host, port: Number(port) };
  });
}

function create(kind) {
  const options = {
    pingInterval: 1000,
    socket: { socketTimeout: 3000, reconnectStrategy: 500 },
  };
  if (kind === "sentinel") {
    return createSentinel({
      name: process.env.QUORATE_MASTER_NAME,
      sentinelRootNodes: addresses("QUORATE_SENTINELS"),
      nodeClientOptions: options,
    });
  }
  if (kind === "cluster") {
    return createCluster({
      rootNodes: addresses("QUORATE_ADDRESSES").map((socket) => ({ socket })),
      defaults: options,
    });
  }
  return createClient({ url: process.env.QUORATE_URL, ...options });
}

const kind = process.argv[2];
const client = create(kind).on("error", log);
await client.connect();
// The clients for Sentinel and for a cluster open a separate connection for subscriptions themselves.
const subscriber = kind === "managed" ? await create(kind).on("error", log).connect() : client;
await subscriber.subscribe("news", () => {});

for (;;) {
  for (const key of KEYS) await client.set(key, Date.now()).catch(log);
  await client.publish("news", String(Date.now())).catch(log);
  await sleep(200);
}
