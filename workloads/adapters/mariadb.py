#!/usr/bin/env python3
"""txn-list-append, bank and long-fork on MariaDB with Galera: a server on each node, which serves that node's clients.

    gyre test -w txn-list-append --bin workloads/adapters/mariadb.py --node-count 3 --rate 20 --latency 5 --nemesis kill

The first node bootstraps the cluster. The others copy its files with rsync, and again if they fall too far behind.
A list or an account is a row. To see that transactions on different nodes are not serializable:

    gyre test -w txn-list-append --bin workloads/adapters/mariadb.py --node-count 3 --rate 100 --concurrency 4n --latency 5
        --key-count 5 --time-limit 10 --seed 1

All arguments go to mariadbd: -- --transaction-isolation=REPEATABLE-READ
"""
import json
import os
import re
import shutil
import socket
import struct
import subprocess
import sys
from collections.abc import Callable

import adapter

PORT = 3306
DIRECTORY = "/var/lib/mysql"
as_user = adapter.as_user("mysql")  # rsync gives up root's rights, so that the server must not have them.
FILES = ["--no-defaults", f"--datadir={DIRECTORY}/data", "--innodb-log-file-size=4M"]
SETTINGS = {
    "bind-address": "0.0.0.0",
    "socket": f"{DIRECTORY}/socket",
    "innodb-buffer-pool-size": "16M",
    "innodb-autoinc-lock-mode": 2,
    "binlog-format": "ROW",
    "transaction-isolation": "SERIALIZABLE",
    "wsrep-on": "ON",
    "wsrep-provider": "/usr/lib/galera/libgalera_smm.so",
    "wsrep-sst-method": "rsync",
    "wsrep-sync-wait": 15,  # A node that is behind catches up before it answers.
}
DEADLOCK = 1213  # Which is also what Galera calls a conflict with a transaction of another node.


def make_files():
    shutil.rmtree("new", ignore_errors=True)  # Left by a node that was killed while it made them.
    subprocess.run(["mariadb-install-db", *FILES, f"--datadir={DIRECTORY}/new", "--skip-test-db",
                    "--auth-root-authentication-method=normal"], stdout=sys.stderr, check=True, **as_user)
    os.rename("new", "data")


def recovered_position(options):
    """Where the server's own files end: from there on others send it what it lacks."""
    log = subprocess.run(["mariadbd", *options, "--wsrep-recover"], stderr=subprocess.PIPE, text=True, check=False, **as_user)
    found = re.search(r"Recovered position:\s*(\S+)", log.stderr)
    return [f"--wsrep-start-position={found[1]}"] if found else []


def start(node):
    os.chown(DIRECTORY, 0, 0)
    os.chdir(DIRECTORY)
    settings = {**SETTINGS, "wsrep-node-name": node.name, "wsrep-node-address": socket.gethostbyname(node.name),
                "wsrep-cluster-address": "gcomm://" + ",".join(node.names)}
    options = [*FILES, *(f"--{name}={value}" for name, value in settings.items()), *sys.argv[1:]]
    if os.path.exists("data"):
        options += recovered_position(options)
    elif node.index == 0:
        make_files()
        options.append("--wsrep-new-cluster")
    else:
        os.mkdir("data")
    node.run("mariadbd", *options, **as_user)


class SqlError(Exception):
    def __init__(self, code, text):
        super().__init__(text)
        self.code = code


class Connection:
    """The text protocol of MySQL."""

    def __init__(self, host):
        self.stream = socket.create_connection((host, PORT), timeout=5).makefile("rwb")
        self.number = 0
        self.packet()  # The server's greeting.
        capabilities = 0x200 | 0x8000  # Protocol 4.1, and a password, which is empty.
        self.send(struct.pack("<IIB23x", capabilities, 1 << 24, 45) + b"root\0\0")
        self.rows()

    def send(self, content):
        self.stream.write(struct.pack("<I", len(content))[:3] + bytes([self.number]) + content)
        self.stream.flush()

    def packet(self):
        head = self.stream.read(4)
        if len(head) < 4:
            raise OSError("the connection was closed")
        self.number = head[3] + 1
        content = self.stream.read(int.from_bytes(head[:3], "little"))
        if content[0] == 0xff:
            raise SqlError(int.from_bytes(content[1:3], "little"), content[9:].decode())
        return content

    def rows(self):
        """The first column of each row of the answer."""
        if self.packet()[0] == 0:
            return []
        while self.packet()[0] != 0xfe:
            pass  # Descriptions of the columns.
        rows = []
        while (row := self.packet())[0] != 0xfe:
            start, length = 1, row[0]
            if length == 0xfc:  # It follows, in two bytes.
                start, length = 3, int.from_bytes(row[1:3], "little")
            rows.append(row[start:start + length].decode())
        return rows

    def query(self, sql):
        self.number = 0
        self.send(b"\x03" + sql.encode())
        return self.rows()


def refusal(error):
    """For a transaction that was rolled back: by the server after a deadlock, otherwise by closing the connection."""
    return adapter.DefiniteError(str(error), adapter.TXN_CONFLICT if error.code == DEADLOCK else adapter.TEMPORARILY_UNAVAILABLE)


class Client:
    def __init__(self, node):
        self.connection = Connection("127.0.0.1")

    def prepare(self):
        self.connection.query("CREATE DATABASE IF NOT EXISTS test")
        self.connection.query("CREATE TABLE IF NOT EXISTS test.lists (name VARCHAR(20) PRIMARY KEY, elements TEXT NOT NULL)")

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
        try:
            self.connection.query("BEGIN")
            done = work()
        except SqlError as error:
            raise refusal(error) from error
        except OSError as error:  # What was not asked to commit never will.
            raise adapter.DefiniteError(repr(error)) from error
        try:
            self.connection.query("COMMIT")
        except SqlError as error:
            if error.code == DEADLOCK:
                raise refusal(error) from error
            raise
        return done

    def micro_operation(self, f, key, value):
        if f == "r":
            rows = self.connection.query(f"SELECT elements FROM test.lists WHERE name = '{key}'")
            text = rows[0] if rows else "=null"  # "=7" is a number, "7,8" a list.
            return [f, key, json.loads(text[1:] if text.startswith("=") else f"[{text}]")]
        first, later = (f"'={value}'",) * 2 if f == "w" else (f"'{value}'", f"CONCAT(elements, ',{value}')")
        self.connection.query(f"INSERT INTO test.lists VALUES ('{key}', {first}) "
                              f"ON DUPLICATE KEY UPDATE elements = {later}")
        return [f, key, value]


os.environ["TMPDIR"] = "/tmp"  # The node's own directory belongs to root.
adapter.main("mariadb", start, Client)
