// A node-redis 4 client that subscribes to a channel, and another that publishes.
import { delivered, log, receive, require, run } from "./workload.mjs";

const { createClient } = require("@node-redis/client");

const publisher = createClient({ url: process.env.QUORATE_URL }).on("error", log);
const subscriber = publisher.duplicate().on("error", log);

await Promise.all([publisher.connect(), subscriber.connect()]);
await subscriber.subscribe("news", receive);
await run((number) => delivered(number, publisher.publish("news", String(number))));
