// Two BullMQ 1 queues with a worker each, set up for a managed service.
import { delivered, log, receive, require, run } from "./workload.mjs";

const { Queue, Worker } = require("bullmq");
const Redis = require("ioredis");

/** Returns a connection with a socket timeout, for which ioredis 4 has no option. */
function connect() {
  const redis = new Redis(process.env.QUORATE_URL, {
    connectTimeout: 2000,
    maxRetriesPerRequest: null,
    reconnectOnError: (error) => error.message.includes("READONLY"),
  });
  redis.on("error", log).on("connect", () => {
    const { stream } = redis;
    const silence = setTimeout(() => stream.destroy(), 8000);
    stream.on("data", () => silence.refresh());
  });
  return Object.assign(redis, { duplicate: connect });
}

const queues = ["mail", "reports"].map((name) => {
  new Worker(name, async (job) => receive(job.data.number), { connection: connect() }).on("error", log);
  return new Queue(name, { connection: connect() }).on("error", log);
});
await run((number) =>
  delivered(number, queues[number % queues.length].add("job", { number }, { removeOnComplete: true })),
);
