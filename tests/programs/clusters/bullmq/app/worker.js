const { Worker } = require("bullmq");

const worker = new Worker("sums", async (job) => job.data.a + job.data.b, { connection: { host: "redis" } });
worker.on("error", (error) => console.error(error.message));
