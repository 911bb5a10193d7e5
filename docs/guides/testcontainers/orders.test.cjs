const assert = require("node:assert");
const { test } = require("node:test");
const { setTimeout: sleep } = require("node:timers/promises");
const { RedisContainer } = require("@testcontainers/redis");
const { createClient } = require("redis");

async function pay(redis, id) {
  await redis.set(`order:${id}`, "paid");
  // Not awaited, so that the customer does not wait for it.
  redis.rPush("audit", id);
}

test("a payment is audited", async () => {
  const container = await new RedisContainer("redis:7").start();
  const shop = await createClient({ url: container.getConnectionUrl() }).connect();
  const auditor = await shop.duplicate().connect();
  try {
    await pay(shop, "1");
    await sleep(2);
    assert.equal(await auditor.lLen("audit"), 1, "the payment has no audit record");
  } finally {
    await Promise.all([shop.close(), auditor.close()]);
    await container.stop();
  }
});
