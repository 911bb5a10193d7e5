// Testcontainers for Node.js, with Redis, PostgreSQL and each wait strategy. Runs inside `gyre run --docker`.
const assert = require("node:assert");
const { test } = require("node:test");
const { PostgreSqlContainer } = require("@testcontainers/postgresql");
const { RedisContainer } = require("@testcontainers/redis");
const { Client } = require("pg");
const { createClient } = require("redis");
const { GenericContainer, Network, StartupCheckStrategy, Wait } = require("testcontainers");

const WEB = "sleep 1; echo hello > /tmp/index.html; httpd -p 80 -h /tmp; touch /ready; echo ready; exec sleep 1000";
const shell = (script) => new GenericContainer("busybox").withCommand(["sh", "-c", script]);

class ReadyFile extends StartupCheckStrategy {
  async checkStartupState(docker, id) {
    return docker.getContainer(id).infoArchive({ path: "/ready" }).then((body) => body.resume() && "SUCCESS", () => "PENDING");
  }
}

test("Redis", async () => {
  const container = await new RedisContainer("redis:7").withPassword("word").start();
  const client = await createClient({ url: container.getConnectionUrl() }).connect();
  await client.set("key", "value");
  assert.equal(await client.get("key"), "value");
  await client.close();
  await container.stop();
});

test("PostgreSQL, with a snapshot", async () => {
  const container = await new PostgreSqlContainer("postgres:15").start();
  const query = async (sql) => {
    const client = new Client(container.getConnectionUri());
    await client.connect();
    return client.query(sql).finally(() => client.end());
  };
  await query("create table orders (id int); insert into orders values (1)");
  await container.snapshot();
  await query("insert into orders values (2)");
  await container.restoreSnapshot();
  assert.deepEqual((await query("select id from orders")).rows, [{ id: 1 }]);
  await container.stop();
});

for (const [name, strategy] of Object.entries({
  ports: Wait.forListeningPorts(),
  log: Wait.forLogMessage("ready"),
  health: Wait.forHealthCheck(),
  http: Wait.forHttp("/", 80).forStatusCode(200),
  command: Wait.forSuccessfulCommand("test -e /ready"),
  all: Wait.forAll([Wait.forListeningPorts(), Wait.forLogMessage("ready")]),
  custom: new ReadyFile(),
})) {
  test(`wait for ${name}`, async () => {
    const check = { test: ["CMD-SHELL", "test -e /ready"], interval: 200, retries: 50 };
    const container = await shell(WEB).withExposedPorts(80).withHealthCheck(check).withWaitStrategy(strategy).start();
    const response = await fetch(`http://${container.getHost()}:${container.getMappedPort(80)}/`);
    assert.equal(await response.text(), "hello\n");
    await container.stop();
  });
}

test("wait for an exit", async () => {
  await shell("sleep 1").withWaitStrategy(Wait.forOneShotStartup()).start();
  await assert.rejects(shell("exit 1").withWaitStrategy(Wait.forOneShotStartup()).start());
});

test("exec, copies and a restart", async () => {
  const container = await shell("exec sleep 1000").withCopyContentToContainer([{ content: "a", target: "/x/a" }]).start();
  await container.copyFilesToContainer([{ source: __filename, target: "/x/b" }]);
  await container.restart();
  const result = await container.exec(["sh", "-c", "cat /x/a; head -c 2 /x/b >&2; exit 3"]);
  assert.deepEqual([result.stdout, result.stderr, result.exitCode], ["a", "//", 3]);
  const archive = Buffer.concat(await (await container.copyArchiveFromContainer("/x")).toArray());
  assert.ok(archive.includes("Testcontainers for Node.js"));
  await container.stop();
});

test("network", async () => {
  const network = await new Network().start();
  const server = await new RedisContainer("redis:7").withNetwork(network).withNetworkAliases("cache").start();
  const client = await new GenericContainer("redis:7").withNetwork(network).withCommand(["sleep", "1000"]).start();
  assert.equal((await client.exec(["redis-cli", "-h", "cache", "ping"])).stdout, "PONG\n");
  await Promise.all([server.stop(), client.stop()]);
  await network.stop();
});
