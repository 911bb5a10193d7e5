#!/usr/bin/env python3
"""The CPU time of a seed of `gyre run --docker`, and of the same test with the same servers as native processes.

usage: docker_seed.py GYRE CLIENTS      CLIENTS is the directory of tests/e2e/docker/install-clients. Not as root.

The native test loads the same libraries, and pays for no container engine.
"""

import glob
import os
import resource
import statistics
import subprocess
import sys
import tempfile

TEST = """
const { spawn, execFileSync } = require("node:child_process");
const { PostgreSqlContainer } = require("@testcontainers/postgresql");
const { RedisContainer } = require("@testcontainers/redis");
const started = (words, line) => new Promise((resolve) => {
  const server = spawn(words[0], words.slice(1));
  const stop = () => new Promise((done) => server.on("exit", done).kill("SIGINT"));
  for (const out of [server.stdout, server.stderr]) out.on("data", (text) => text.includes(line) && resolve({ stop }));
});
async function native() {
  const data = require("node:fs").mkdtempSync("data-");
  const run = (...words) => execFileSync(words[0], words.slice(1), { stdio: "ignore" });
  run("initdb", "-D", data, "-U", "test", "--no-locale");
  run("pg_ctl", "-D", data, "-o", "-k /tmp -p 54329", "-w", "start");
  run("createdb", "-h", "/tmp", "-p", "54329", "-U", "test", "test");
  run("pg_ctl", "-D", data, "-w", "stop");
  return [await started(["postgres", "-D", data, "-k", "/tmp", "-p", "54329"], "ready to accept"),
    await started(["redis-server", "--port", "63799", "--save", ""], "Ready to accept"),
    "postgres://test@localhost:54329/test", "redis://localhost:63799"];
}
async function containers() {
  const [a, b] = [await new PostgreSqlContainer("postgres:15").start(), await new RedisContainer("redis:7").start()];
  return [a, b, a.getConnectionUri(), b.getConnectionUrl()];
}
(async () => {
  const [postgres, redis, databaseUrl, cacheUrl] = await (process.argv[2] === "native" ? native() : containers());
  const database = new (require("pg").Client)(databaseUrl);
  await database.connect();
  const cache = await require("redis").createClient({ url: cacheUrl }).connect();
  await database.query("create table orders (id int)");
  for (let i = 0; i < 200; i++) {
    await database.query("insert into orders values ($1)", [i]);
    await cache.incr("orders");
  }
  await Promise.all([database.end(), cache.close()]);
  await Promise.all([postgres.stop(), redis.stop()]);
})();
"""


def cpu_time(words: list[str]) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(words, check=True, stdout=subprocess.DEVNULL)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main(gyre: str, clients: str) -> None:
    maker = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../e2e/docker/server_images.py")
    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        os.environ.update(GYRE_IMAGES=scratch + "/images", NODE_PATH=clients + "/node_modules", PATH=":".join(
            [clients + "/bin", max(glob.glob("/usr/lib/postgresql/*/bin")), "/usr/bin", "/bin"]))
        subprocess.run([sys.executable, "-B", maker, "images.tar", "redis:7", "postgres:15"], check=True)
        cpu_time([gyre, "images", "add", "images.tar"])
        with open("test.cjs", "w", encoding="utf-8") as file:
            file.write(TEST)
        pairs = [(cpu_time([gyre, "run", "--docker", "--seeds", f"{seed}-{seed}", "--", "node", "test.cjs"]),
                  cpu_time(["node", "test.cjs", "native"])) for seed in (1, 3, 5, 7, 9)]
    simulated, native = map(statistics.median, zip(*pairs))
    print(f"gyre {simulated:.2f} s, native {native:.2f} s, ratio {statistics.median(a / b for a, b in pairs):.2f}")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(os.path.abspath(sys.argv[1]), os.path.abspath(sys.argv[2]))
