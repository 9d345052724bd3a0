// A BullMQ worker that adds two numbers.
const { Worker } = require("bullmq");

const connection = require("./bullmq_connection.cjs");

const worker = new Worker("sums", async (job) => job.data.left + job.data.right, { connection });
worker.on("error", console.error);
