#!/usr/bin/python3
"""A workload for Patroni: the primary must have every row whose insert was acknowledged."""

from __future__ import annotations

import time
from typing import Any

import psycopg2

import gyre

MEMBERS = ("pg0", "pg1")


def connect_to_primary(first: str, user: str = "app") -> Any:
    """Clients must not be superusers. A commit that waits for the standby keeps its connection after the client has left,
    so a long outage would use up the connections that PostgreSQL reserves for Patroni."""
    hosts = ",".join(sorted(MEMBERS, key=lambda member: member != first))
    connection = psycopg2.connect(host=hosts, user=user, dbname="postgres", target_session_attrs="read-write",
                                  connect_timeout=2, sslmode="disable", gssencmode="disable")
    connection.autocommit = True
    return connection.cursor()


class Rows(gyre.Workload):
    nodes = MEMBERS
    final = ({"f": "read"},)
    cursor: Any = None

    def setup(self, node: str) -> None:
        """Waits for a streaming standby, because there is no failover without one."""
        time.sleep(1)
        cursor = connect_to_primary(node, "postgres")
        cursor.execute("SELECT 1 FROM pg_stat_replication WHERE state = 'streaming' AND application_name LIKE 'pg_'")
        assert cursor.rowcount, "no standby is streaming"
        cursor.execute("SELECT 1 FROM pg_roles WHERE rolname = 'app'")
        if not cursor.rowcount:
            cursor.execute("CREATE ROLE app LOGIN; CREATE TABLE rows (id bigint); GRANT ALL ON rows TO app")

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "insert", "id": draw.index}

    def invoke(self, node: str, op: gyre.Op) -> Any:
        time.sleep(0.5)  # Limits the load, and above all the number of backends that reconnects fork during an outage.
        if self.cursor is None:
            try:
                self.cursor = connect_to_primary(node)
            except psycopg2.OperationalError as error:
                raise gyre.Unavailable("no primary") from error
        if op["f"] == "insert":
            self.cursor.execute("INSERT INTO rows VALUES (%s)", [op["id"]])
            return None
        # The insert prevents a stale read: a deposed primary has no synchronous standby, so it cannot commit.
        self.cursor.execute("INSERT INTO rows VALUES (-1); SELECT id FROM rows WHERE id >= 0")
        return [row[0] for row in self.cursor]

    def check_final(self, history: list[gyre.Op], read: gyre.Op) -> None:
        present = set(read["result"])
        lost = [op for op in history if op["f"] == "insert" and op["outcome"] == "ok" and op["id"] not in present]
        if lost:
            raise gyre.Violation(f"{len(lost)} acknowledged rows are lost, starting with row {lost[0]['id']}", lost[0])


gyre.main(Rows)
