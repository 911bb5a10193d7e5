// Cause: random numbers. The test checks the sum of the drawn delays, and never reads the clock.
const assert = require("node:assert");
const { test } = require("node:test");
const { setTimeout: sleep } = require("node:timers/promises");

async function connectWithRetries(refusals) {
  let backoff = 0;
  for (let attempt = 0; attempt < refusals; attempt++) {
    const jitter = Math.random() * 10;
    backoff += jitter;
    await sleep(jitter);
  }
  return backoff;
}

test("retries stay within the backoff budget", async () => {
  const backoffs = await Promise.all([3, 3, 3].map(connectWithRetries));
  assert.ok(Math.max(...backoffs) < 22, "a client exceeded its backoff budget");
});
