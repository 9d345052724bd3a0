// A client that reads with the drop-in or with its own parser, over a server, a cluster or a master that a sentinel knows; it prints what it got.
//
//     node drop-in-client.mjs '{"client": "ioredis", "over": "server", "port": 6379, "protocol": 3, "ours": true}'
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { isActive } from "quorate/compat/node-redis";

const { client: name, over, port, protocol, ours } = JSON.parse(process.argv[2]);
const from = fileURLToPath(new URL("../../../bindings-js/package.json", import.meta.url));
const require = createRequire(from);
const KEY = "{quorate:live}";

if (ours) await import(name.startsWith("redis") ? "quorate/compat/redis" : "quorate/compat/ioredis");
const told = await (name.startsWith("redis") ? withNodeRedis() : withIoredis(require(name)));
process.stdout.write(JSON.stringify(told));

async function withIoredis(Redis) {
  const node = { host: "127.0.0.1", port };
  const options = name === "ioredis6" ? { protocol } : {};
  const make = {
    server: () => new Redis({ ...node, ...options }),
    cluster: () => new Redis.Cluster([node], { redisOptions: options }),
    sentinel: () => new Redis({ sentinels: [node], name: "mymaster", ...options }),
  }[over];
  const redis = make();
  assert.equal(await isActive(redis), ours);
  const refused = async (promise) => promise.then(String, (error) => [error.name, error.message, error instanceof Redis.ReplyError]);
  const told = [await redis.set(KEY, "v\u20ac"), await redis.get(KEY), await redis.getBuffer(KEY), await redis.get(`${KEY}:none`)];
  told.push(await refused(redis.lpush(KEY, 1)), await redis.hset(`${KEY}:h`, { a: 1, b: "two" }), await redis.hgetall(`${KEY}:h`));
  told.push("toString" in (await redis.hgetall(`${KEY}:h`)));
  told.push(await redis.rpush(`${KEY}:l`, ...Array(1000).keys()), await redis.lrange(`${KEY}:l`, 0, -1), await redis.blpop(`${KEY}:l`, 1));
  told.push(await redis.zadd(`${KEY}:z`, 1.5, "a"), await redis.zscore(`${KEY}:z`, "a"), await redis.zrange(`${KEY}:z`, 0, -1, "WITHSCORES"));
  told.push((await redis.pipeline().incr(`${KEY}:n`).incr(KEY).get(`${KEY}:n`).exec()).map(String));
  told.push(await redis.multi().set(`${KEY}:n`, 2).incr(`${KEY}:n`).exec(), await redis.eval("return {1, 'two', {3}, false}", 1, KEY));
  told.push(await redis.set(`${KEY}:large`, "x".repeat(3_000_000)), (await redis.get(`${KEY}:large`)).length);
  const subscriber = make();
  const heard = new Promise((resolve) => subscriber.on("pmessage", (...message) => resolve(message)));
  told.push(await subscriber.psubscribe(`${KEY}:*`), typeof (await redis.publish(`${KEY}:c`, "hi")), await heard, await subscriber.punsubscribe());
  await redis.del(...["", ":h", ":l", ":n", ":large", ":z"].map((end) => KEY + end));
  redis.disconnect();
  subscriber.disconnect();
  return told;
}

async function withNodeRedis() {
  const redis = require(name);
  const node = { host: "127.0.0.1", port };
  const client = {
    server: () => redis.createClient({ socket: node, RESP: protocol }),
    cluster: () => redis.createCluster({ rootNodes: [{ socket: node }], RESP: protocol }),
    sentinel: () => redis.createSentinel({ name: "mymaster", sentinelRootNodes: [node], RESP: protocol }),
  }[over]();
  client.on("error", (error) => process.stderr.write(`${error.stack}\n`));
  await client.connect();
  assert.equal(await isActive(client), ours);
  const refused = async (promise) => promise.then(String, (error) => [error.constructor.name, error.message, error instanceof redis.ErrorReply]);
  const buffers = client.withTypeMapping({ [redis.RESP_TYPES.BLOB_STRING]: Buffer });
  const told = [await client.set(KEY, "v\u20ac"), await client.get(KEY), await buffers.get(KEY), await client.get(`${KEY}:none`)];
  told.push(await refused(client.lPush(KEY, "1")), await client.hSet(`${KEY}:h`, { a: 1, b: "two" }), { ...(await client.hGetAll(`${KEY}:h`)) });
  told.push("toString" in (await client.hGetAll(`${KEY}:h`)));
  told.push(await client.rPush(`${KEY}:l`, Array.from(Array(1000).keys(), String)), await client.lRange(`${KEY}:l`, 0, -1));
  told.push(await client.zAdd(`${KEY}:z`, { score: 1.5, value: "a" }), await client.zScore(`${KEY}:z`, "a"), await client.zRangeWithScores(`${KEY}:z`, 0, -1));
  told.push(await client.multi().set(`${KEY}:n`, "2").incr(`${KEY}:n`).get(`${KEY}:n`).exec());
  // Answered together, each as it is asked for.
  told.push(await Promise.all([client.get(`${KEY}:n`), buffers.get(`${KEY}:n`), client.get(`${KEY}:n`), buffers.hGetAll(`${KEY}:h`).then((all) => ({ ...all }))]));
  told.push(await client.set(`${KEY}:large`, "x".repeat(3_000_000)), (await client.get(`${KEY}:large`)).length);
  const subscriber = over === "server" ? client.duplicate() : client;
  if (subscriber !== client) await subscriber.connect();
  const heard = new Promise((resolve) => void subscriber.pSubscribe("live:*", (...message) => resolve(message)).then(() => client.publish("live:c", "hi")));
  told.push(await heard);
  await subscriber.pUnsubscribe("live:*");
  for (const end of ["", ":h", ":l", ":n", ":large", ":z"]) await client.del(KEY + end);
  client.destroy();
  if (subscriber !== client) subscriber.destroy();
  return told;
}
