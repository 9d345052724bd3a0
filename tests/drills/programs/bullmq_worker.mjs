// Two BullMQ queues with a worker each, on one server or behind sentinels.
import { addresses, delivered, log, receive, require, run } from "./workload.mjs";

const { Queue, Worker } = require("bullmq");

const target = process.env.QUORATE_SENTINELS
  ? {
      sentinels: addresses("QUORATE_SENTINELS"),
      name: process.env.QUORATE_MASTER_NAME,
      sentinelCommandTimeout: 1000,
      failoverDetector: true,
    }
  : addresses("QUORATE_URL")[0];
const connection = {
  ...target,
  connectTimeout: 2000,
  socketTimeout: 8000, // Longer than a worker's blocking command.
  retryStrategy: () => 1000,
  reconnectOnError: (error) => error.message.includes("READONLY"),
};

const queues = ["mail", "reports"].map((name) => {
  new Worker(name, async (job) => receive(job.data.number), { connection }).on("error", log);
  return new Queue(name, { connection }).on("error", log);
});
await run((number) =>
  delivered(number, queues[number % queues.length].add("job", { number }, { removeOnComplete: true })),
);
