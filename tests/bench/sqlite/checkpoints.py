"""Three processes insert rows into one SQLite database in WAL mode, and checkpoint it. No committed row may be lost."""

import os
import random
import sqlite3
import tempfile
import time

WRITERS = 3
ROUNDS = 60
PATH = os.path.join(tempfile.mkdtemp(), "db")


def connect() -> sqlite3.Connection:
    db = sqlite3.connect(PATH, isolation_level=None, timeout=60)
    db.execute("pragma synchronous=normal")
    return db


def write(table: str) -> None:
    db = connect()
    for n in range(ROUNDS):
        db.execute(f"insert into {table} values(?, zeroblob(?))", (n, random.choice([10, 500, 5000])))
        while random.random() < 0.5:
            db.execute("pragma wal_checkpoint(passive)").fetchall()
        time.sleep(random.random() / 500)
    db.close()


def main() -> None:
    tables = [f"t{writer}" for writer in range(WRITERS)]
    db = connect()
    db.execute("pragma journal_mode=wal")
    for table in tables:
        db.execute(f"create table {table}(n integer primary key, pad)")
    db.close()
    for table in tables:
        if os.fork() == 0:
            write(table)
            os._exit(0)
    assert all(os.wait()[1] == 0 for _ in tables), "a writer failed"
    db = connect()
    assert db.execute("pragma integrity_check").fetchall() == [("ok",)], "the database is corrupt"
    counts = [db.execute(f"select count(*) from {table}").fetchone()[0] for table in tables]
    assert counts == [ROUNDS] * WRITERS, "committed rows are lost"


if __name__ == "__main__":
    main()
