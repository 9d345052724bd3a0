// Runs a transaction on every shard with node-redis' cluster client.
import { KEYS, addresses, log, require, run } from "./workload.mjs";

const { createCluster } = require("@redis/client");

const client = createCluster({
  rootNodes: addresses().map((address) => ({ socket: address })),
  defaults: { pingInterval: 1000, socket: { connectTimeout: 2000, socketTimeout: 3000, reconnectStrategy: 500 } },
});

await client.on("error", log).connect();
await run((number) => {
  const key = KEYS[number % KEYS.length];
  return client.multi().set(key, number).expire(key, 60).exec();
});
