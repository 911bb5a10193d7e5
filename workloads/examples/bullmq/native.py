#!/usr/bin/env python3
"""Reproduces both bugs without gyre. Run `npm install` first. One control needs redis-server.

First connection: an application creates a Queue and a Worker while PostgreSQL is down. PostgreSQL then starts.
One control stops PostgreSQL only after the first connection. The other control uses Redis, which is down at first.

Schema check: a proxy resets the connection during a new Queue's schema check. The control resets it during `add_job`.
"""

import contextlib
import os
import select
import socket
import struct
import subprocess
import tempfile
import time

PORT = 25432

PRELUDE = """
const bullmq = require('bullmq');
const {setTimeout: sleep} = require('node:timers/promises');
const [backend, port] = process.argv.slice(1);
const {Queue, Worker} = backend === 'redis' ? bullmq : bullmq.withBackend(bullmq.createPostgresBackend);
const options = {connection: {host: '127.0.0.1', port: Number(port), user: 'postgres'}};
const open = () => new Queue('jobs', options).on('error', () => {});
const add = (queue, name) => queue.add(name, {}).then(() => 'ok', (error) => error.message);
"""
FIRST_CONNECTION = """
const queue = open();
const ran = new Promise((resolve) => {
  new Worker('jobs', async (job) => job.name === 'late' && resolve(true), options).on('error', () => {});
});
setTimeout(() => console.log('started'), 2000);
process.stdin.once('data', async () => {
  await sleep(5000);
  console.log('  add on the old Queue:', await add(queue, 'late'));
  console.log('  add on a new Queue:', await add(open(), 'late'));
  console.log('  the Worker runs a job within 60 s:', await Promise.race([ran, sleep(60000, false)]));
  process.exit();
});
"""
SCHEMA_CHECK = "add(open(), 'job').then(console.log).then(() => sleep(500)).then(() => process.exit());"


def application(script, backend, port):
    return subprocess.Popen(["node", "-e", PRELUDE + script, backend, str(port)], text=True,
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


@contextlib.contextmanager
def server(backend, directory):
    if backend == "redis":
        with subprocess.Popen(f"redis-server --bind 127.0.0.1 --port {PORT}".split(), cwd=directory,
                              stdout=subprocess.DEVNULL) as process:
            try:
                yield
            finally:
                process.kill()
        return
    pg_ctl = ["unshare", "--map-user=1", "pg_ctl", "-s", "-D", directory]
    subprocess.run([*pg_ctl, "-l", os.devnull, "-o", f"-h 127.0.0.1 -p {PORT}", "start"], check=True)
    try:
        yield
    finally:
        subprocess.run([*pg_ctl, "stop"], check=True)


def first_connection(directory, backend, up_at_first):
    with server(backend, directory) if up_at_first else contextlib.nullcontext():
        process = application(FIRST_CONNECTION, backend, PORT)
        assert (line := process.stdout.readline()) == "started\n", line
    time.sleep(1)
    with server(backend, directory):
        print(f"{backend} {'restarts later' if up_at_first else 'is down at first'}:")
        print(process.communicate("the server is up\n")[0], end="", flush=True)


def reset_during(query):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        process = application(SCHEMA_CHECK, "postgres", listener.getsockname()[1])
        with listener.accept()[0] as client, socket.create_connection(("127.0.0.1", PORT)) as database:
            while True:
                source = select.select([client, database], [], [])[0][0]
                data = source.recv(65536)
                assert data, f"the connection ended before {query}"
                if source is client and query.encode() in data:
                    break
                (database if source is client else client).sendall(data)
            client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # close() now sends RST.
        output = process.communicate()[0]
    summary = "Unhandled 'error' event" if "Unhandled 'error' event" in output else f"add returns {output.strip()!r}"
    print(f"reset during the query with {query}: exit status {process.returncode}, {summary}")


os.chdir(os.path.dirname(os.path.abspath(__file__)))  # `node -e` looks for node_modules in the current directory.
with tempfile.TemporaryDirectory() as directory:
    subprocess.run(["./create-database.sh", directory], check=True)
    first_connection(directory, "postgres", up_at_first=False)
    first_connection(directory, "postgres", up_at_first=True)
    first_connection(directory, "redis", up_at_first=False)
    with server("postgres", directory):
        reset_during("min_client_version")  # Only the schema check reads this column.
        reset_during("add_job")
