#!/usr/bin/env python3
"""txn-list-append, bank and long-fork on PostgreSQL: a primary on the first node, and hot standbys, one synchronous.

    gyre test -w txn-list-append --bin workloads/adapters/postgresql.py --node-count 2 --rate 20 --latency 5 --nemesis pause

Each standby starts from a pg_basebackup copy. All transactions go to the primary. There is no failover, so no
transaction succeeds while the primary is down. A list or an account is a row.

--isolation=LEVEL: serializable, which is the default, repeatable-read or read-committed.

--read-standby: read-only transactions go to the node's own server. This is not serializable, because a standby makes a
transaction visible before the primary does and does not detect conflicts. To reproduce:

    gyre test -w txn-list-append --bin workloads/adapters/postgresql.py --node-count 2 --rate 200 --concurrency 8n --latency 20
        --max-txn-length 2 --key-count 5 --time-limit 10 --seed 1 -- --read-standby

All other arguments go to postgres: -- -c synchronous_commit=remote_apply
"""
import glob
import json
import os
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Callable

import adapter

PORT = 5432
DIRECTORY = "/var/lib/postgresql"
SETTINGS = {
    "listen_addresses": "*",
    "unix_socket_directories": DIRECTORY,
    "max_wal_size": "32MB",
    # A connection that a partition has cut is noticed after these.
    "wal_sender_timeout": "2s",
    "wal_receiver_timeout": "2s",
    # A transaction that scans the table conflicts with all that append, one that uses the index only with some.
    "enable_seqscan": "off",
}
as_user = adapter.as_user("postgres")  # PostgreSQL refuses to run as root.
SERIALIZATION_FAILURE, DEADLOCK = "40001", "40P01"
read_standby = "--read-standby" in sys.argv
levels = [argument.partition("=")[2] for argument in sys.argv if argument.startswith("--isolation=")]
isolation = levels[-1].replace("-", " ").upper() if levels else "SERIALIZABLE"
if isolation not in ("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"):
    adapter.end(f"--isolation must be serializable, repeatable-read or read-committed, not {levels[-1]}")
postgres_arguments = [word for word in sys.argv[1:] if word != "--read-standby" and not word.startswith("--isolation=")]


def make_primary():
    subprocess.run(["initdb", "--pgdata", "new", "--username", "postgres", "--auth", "trust", "--no-locale", "--no-sync",
                    "--wal-segsize", "1"], stdout=sys.stderr, check=True, **as_user)
    with open("new/pg_hba.conf", "a", encoding="utf-8") as file:
        file.write("host all all all trust\nhost replication all all trust\n")


def make_standby(primary):
    """Copies the primary as soon as that is up, with what makes the copy follow it."""
    copy = ["pg_basebackup", "--pgdata", "new", "--dbname", f"host={primary} port={PORT} user=postgres",
            "--checkpoint", "fast", "--write-recovery-conf", "--no-sync"]
    while subprocess.run(copy, stdout=sys.stderr, check=False, **as_user).returncode != 0:
        time.sleep(0.2)


def start(node):
    os.chown(DIRECTORY, 0, 0)
    os.chdir(DIRECTORY)
    if not os.path.exists("data"):
        if node.index == 0:
            make_primary()
        else:
            make_standby(node.names[0])
        os.rename("new", "data")
        os.sync()  # Once for all files.
    # A killed server leaves its lock files, and another process may have its pid by now.
    for lock in ("data/postmaster.pid", f".s.PGSQL.{PORT}.lock"):
        if os.path.exists(lock):
            os.remove(lock)
    settings = {**SETTINGS, "synchronous_standby_names": "*" if len(node.names) > 1 else ""}
    node.run("postgres", "-D", "data", "-p", PORT, *(f"--{name}={value}" for name, value in settings.items()),
             *postgres_arguments, **as_user)


class SqlError(Exception):
    def __init__(self, fields):
        super().__init__(fields["M"])
        self.code = fields["C"]


class Connection:
    """The simple queries of PostgreSQL's protocol, version 3."""

    def __init__(self, host):
        self.stream = socket.create_connection((host, PORT), timeout=5).makefile("rwb")
        hello = struct.pack(">i", 3 << 16) + b"user\0postgres\0database\0postgres\0\0"
        self.stream.write(struct.pack(">i", 4 + len(hello)) + hello)
        self.rows()

    def query(self, sql):
        text = sql.encode() + b"\0"
        self.stream.write(b"Q" + struct.pack(">i", 4 + len(text)) + text)
        return self.rows()

    def rows(self):
        """The first column of each row that comes before the server is ready again."""
        self.stream.flush()
        rows, error = [], None
        while True:
            head = self.stream.read(5)
            if len(head) < 5:
                raise OSError(str(error) if error else "the connection was closed")
            kind, length = struct.unpack(">ci", head)
            content = self.stream.read(length - 4)
            if kind == b"D":  # The number of columns, then each one's length and text.
                rows.append(content[6:6 + struct.unpack(">i", content[2:6])[0]].decode())
            elif kind == b"E":
                error = SqlError({field[:1]: field[1:] for field in content.decode().split("\0")})
            elif kind == b"Z":
                if error:
                    raise error
                return rows


class Client:
    def __init__(self, node):
        self.primary = Connection(node.names[0])
        self.standby = Connection("127.0.0.1") if read_standby and node.index > 0 else None
        self.connection = self.primary  # Of the present transaction.

    def prepare(self):
        """Ends when a standby has the table, too."""
        self.primary.query("CREATE TABLE IF NOT EXISTS lists (key text PRIMARY KEY, elements text NOT NULL)")

    def read(self, _: dict) -> dict:
        import accounts
        return accounts.read(self)

    def transfer(self, request: dict) -> None:
        import accounts
        accounts.transfer(self, request)

    def txn(self, request):
        writes = any(f != "r" for f, _, _ in request["txn"])
        return {"txn": self.transact(lambda: [self.micro_operation(*each) for each in request["txn"]], writes)}

    def transact(self, work: Callable[[], object], writes: bool) -> object:
        connection, level = self.primary, isolation
        if self.standby and not writes:
            connection, level = self.standby, isolation.replace("SERIALIZABLE", "REPEATABLE READ")  # Its highest.
        self.connection = connection
        try:
            connection.query(f"BEGIN ISOLATION LEVEL {level}")
            done = work()
        except SqlError as error:
            connection.query("ROLLBACK")
            raise adapter.DefiniteError(str(error), adapter.TXN_CONFLICT) from error
        except OSError as error:  # What was not asked to commit never will.
            raise adapter.DefiniteError(repr(error)) from error
        try:
            connection.query("COMMIT")
        except SqlError as error:
            if error.code in (SERIALIZATION_FAILURE, DEADLOCK):
                raise adapter.DefiniteError(str(error), adapter.TXN_CONFLICT) from error
            raise
        return done

    def micro_operation(self, f, key, value):
        if f == "r":
            rows = self.connection.query(f"SELECT elements FROM lists WHERE key = '{key}'")
            text = rows[0] if rows else "=null"  # "=7" is a number, "7,8" a list.
            return [f, key, json.loads(text[1:] if text.startswith("=") else f"[{text}]")]
        first, later = (f"'={value}'",) * 2 if f == "w" else (f"'{value}'", f"lists.elements || ',{value}'")
        self.connection.query(f"INSERT INTO lists VALUES ('{key}', {first}) ON CONFLICT (key) "
                              f"DO UPDATE SET elements = {later}")
        return [f, key, value]


os.environ["PATH"] = ":".join([*sorted(glob.glob("/usr/lib/postgresql/*/bin"), reverse=True), os.environ["PATH"]])
adapter.main("postgresql", start, Client)
