// Writes, publishes and subscribes through ioredis, with the settings of docs/testing/client-settings.md.
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

// `import` would ignore `NODE_PATH`, which selects the version.
const Redis = createRequire(import.meta.url)("ioredis");

/** Each master of a three-shard cluster has one of these keys. */
const KEYS = ["a", "b", "c"];

const log = (error) => console.log(String(error));

function addresses(variable) {
  return process.env[variable].split(",").map((address) => {
    const [host, port] = address.split(":");
    return { host, port: Number(port) };
  });
}

function connect(kind) {
  if (kind === "sentinel") {
    return new Redis({
      sentinels: addresses("QUORATE_SENTINELS"),
      name: process.env.QUORATE_MASTER_NAME,
      socketTimeout: 3000,
      reconnectOnError: (error) => error.message.startsWith("READONLY"),
    });
  }
  if (kind === "cluster") {
    return new Redis.Cluster(addresses("QUORATE_ADDRESSES"), {
      redisOptions: { socketTimeout: 3000 },
    });
  }
  return new Redis(process.env.QUORATE_URL, {
    socketTimeout: 3000,
    reconnectOnError: (error) => error.message.startsWith("READONLY"),
  });
}

const client = connect(process.argv[2]).on("error", log);
const subscriber = connect(process.argv[2]).on("error", log);
await subscriber.subscribe("news");
setInterval(() => subscriber.subscribe("news").catch(log), 5000);

for (;;) {
  for (const key of KEYS) await client.set(key, Date.now()).catch(log);
  await client.publish("news", Date.now()).catch(log);
  await sleep(200);
}
