// Runs a Lua script in a pipeline with ioredis.
import { log, require, run } from "./workload.mjs";

const Redis = require("ioredis");

const client = new Redis(process.env.QUORATE_URL, { connectTimeout: 2000 }).on("error", log);
client.defineCommand("store", { numberOfKeys: 1, lua: "return redis.call('SET', KEYS[1], ARGV[1])" });

await run(async (number) => {
  const replies = await client.pipeline().store("counter", number).get("counter").exec();
  for (const [error] of replies) if (error) throw error;
});
