// Submits one job and waits for its result.
const assert = require("node:assert");
const { Queue, QueueEvents } = require("bullmq");

async function main() {
  const options = { connection: { host: "redis" } };
  const events = new QueueEvents("sums", options);
  await events.waitUntilReady();
  const job = await new Queue("sums", options).add("add", { a: 2, b: 3 });
  assert.equal(await job.waitUntilFinished(events, 10000), 5);
  process.exit(0);
}

main();
