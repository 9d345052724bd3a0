// Enqueues one job, and fails unless its result arrives.
const assert = require("node:assert");

const { Queue, QueueEvents } = require("bullmq");

const connection = require("./bullmq_connection.cjs");

async function main() {
  const queue = new Queue("sums", { connection });
  // By default it gets only the events after its first read, which a quick job can precede.
  const events = new QueueEvents("sums", { connection, lastEventId: "0" });
  await events.waitUntilReady();
  const job = await queue.add("add", { left: 2, right: 3 });
  assert.equal(await job.waitUntilFinished(events, 5000), 5);
  await Promise.all([queue.close(), events.close()]);
}

main();
