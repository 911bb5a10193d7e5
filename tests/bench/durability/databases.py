"""The databases, and what their manuals promise for acknowledged writes. Change a promise only with evidence from outside gyre."""

from __future__ import annotations

from enum import Enum
from typing import NamedTuple


class Promise(Enum):
    KEEPS = "keeps all"
    LOSES = "may lose"
    CORRUPTS = "may lose or corrupt"


class Setting(NamedTuple):
    option: str  # The last words of the server's command.
    kill: Promise
    power: Promise


class Database(NamedTuple):
    packages: tuple[str, ...]  # Debian's packages of the server.
    client: str  # Debian's package of the driver's library.
    setup: str  # A shell command that creates the directory `data`.
    server: str  # A command with the placeholders {address} and {port}.
    safe: Setting
    unsafe: Setting


DATABASES = {
    # The manual of version 15, section 30.4, "Asynchronous Commit": a synchronous commit is preserved, even if the server
    # crashes right after it. An asynchronous commit may be lost "if the database should crash", without corruption.
    "postgresql": Database(
        ("postgresql",), "python3-psycopg2",
        "initdb -U app --wal-segsize=1 --locale=C data && echo 'host all all all trust' >>data/pg_hba.conf",
        "postgres -D data -h {address} -p {port} -k '' -c shared_buffers=8MB",
        Setting("-c synchronous_commit=on", kill=Promise.KEEPS, power=Promise.KEEPS),
        Setting("-c synchronous_commit=off", kill=Promise.LOSES, power=Promise.LOSES)),
    # System variables, "innodb_flush_log_at_trx_commit": 1 writes and syncs the log at each commit. 0 does nothing at a
    # commit, so "a server crash can erase the last second of transactions".
    "mariadb": Database(
        ("mariadb-server",), "python3-pymysql",
        "mariadb-install-db --no-defaults --datadir=./data --innodb-log-file-size=4M --skip-name-resolve",
        "mariadbd --no-defaults --datadir=./data --innodb-log-file-size=4M --innodb-buffer-pool-size=16M --socket=socket "
        "--bind-address={address} --port={port} --skip-grant-tables --skip-name-resolve",
        Setting("--innodb-flush-log-at-trx-commit=1", kill=Promise.KEEPS, power=Promise.KEEPS),
        Setting("--innodb-flush-log-at-trx-commit=0", kill=Promise.LOSES, power=Promise.LOSES)),
    # "PRAGMA synchronous": in WAL mode, FULL syncs each commit, which makes it durable across a power loss. With OFF, "the
    # data will be safe" if the application crashes, but a power loss may corrupt the database.
    "sqlite": Database(
        ("python3",), "python3",
        "mkdir data",
        "python3 sqlite_server.py {address} {port}",
        Setting("FULL", kill=Promise.KEEPS, power=Promise.KEEPS),
        Setting("OFF", kill=Promise.KEEPS, power=Promise.CORRUPTS)),
    # redis.conf, "APPEND ONLY MODE": `always` syncs after every write to the log, and `no` leaves the flush to the operating
    # system. A crash of the process alone can lose "a single write", which is read here as the write in flight.
    # The manual describes only a truncated log after a power failure. But ext4 can end the log with NUL bytes, and Redis then
    # does not start, also without gyre (https://github.com/redis/redis/issues/5177).
    "redis": Database(
        ("redis-server",), "python3-redis",
        "mkdir data",
        "redis-server --dir data --bind {address} --port {port} --protected-mode no --save '' --appendonly yes",
        Setting("--appendfsync always", kill=Promise.KEEPS, power=Promise.KEEPS),
        Setting("--appendfsync no", kill=Promise.KEEPS, power=Promise.CORRUPTS)),
    # "API guarantees", Durability: "Any completed operations are durable". `etcd --help` says that --unsafe-no-fsync "will
    # cause data loss", and names no fault. The promise for a kill is from the changelog of 3.4.16: the data is still written.
    "etcd": Database(
        ("etcd-server",), "python3",
        "mkdir -m 700 data",
        "etcd --data-dir data --listen-client-urls http://{address}:{port} --advertise-client-urls http://{address}:{port} "
        "--listen-peer-urls http://127.0.0.1:0",
        Setting("--unsafe-no-fsync=false", kill=Promise.KEEPS, power=Promise.KEEPS),
        Setting("--unsafe-no-fsync=true", kill=Promise.KEEPS, power=Promise.CORRUPTS)),
}
