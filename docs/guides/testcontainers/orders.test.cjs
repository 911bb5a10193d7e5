const assert = require("node:assert");
const { test } = require("node:test");
const { setTimeout: sleep } = require("node:timers/promises");
const { PostgreSqlContainer } = require("@testcontainers/postgresql");
const { Pool } = require("pg");

async function pay(pool, id) {
  await pool.query("update orders set paid = true where id = $1", [id]);
  // Not awaited, so that the customer does not wait for it.
  pool.query("insert into audit values ($1)", [id]);
}

test("a payment is audited", async () => {
  const container = await new PostgreSqlContainer("postgres:15").start();
  const pool = new Pool({ connectionString: container.getConnectionUri() });
  try {
    await pool.query("create table orders (id int, paid bool); create table audit (id int)");
    await pay(pool, 1);
    await sleep(5);
    const { rows } = await pool.query("select id from audit");
    assert.equal(rows.length, 1, "the payment has no audit record");
  } finally {
    await pool.end();
    await container.stop();
  }
});
