#!/usr/bin/python3
"""The workload: adds unique numbers to a database, and finally reads all of them.

usage: writes.py DATABASE PORT
"""

from __future__ import annotations

import base64
import json
import socket
import sys
from collections.abc import Callable
from typing import Any, NamedTuple

import gyre


class Client(NamedTuple):
    add: Callable[[int], object]
    read: Callable[[], list[int]]


def sql_client(query: Callable[[str], Any]) -> Client:
    # A crash under an unsafe setting may lose the table too.
    query("CREATE TABLE IF NOT EXISTS numbers (n INTEGER PRIMARY KEY)")
    return Client(lambda number: query(f"INSERT INTO numbers VALUES ({number})"),
                  lambda: [row[0] for row in query("SELECT n FROM numbers")])


def cursor_client(connection: Any) -> Client:
    def query(statement: str) -> Any:
        with connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchall() if cursor.description else []
    return sql_client(query)


# Each driver imports its own library, so a database needs only that one.
def postgresql(host: str, port: int) -> Client:
    import psycopg2
    connection = psycopg2.connect(host=host, port=port, user="app", dbname="postgres")
    connection.autocommit = True
    return cursor_client(connection)


def mariadb(host: str, port: int) -> Client:
    import pymysql
    return cursor_client(pymysql.connect(host=host, port=port, user="app", database="test", autocommit=True))


def sqlite(host: str, port: int) -> Client:
    stream = socket.create_connection((host, port)).makefile("rw")

    def query(statement: str) -> Any:
        print(statement, file=stream, flush=True)
        return json.loads(stream.readline())
    return sql_client(query)


def redis(host: str, port: int) -> Client:
    from redis import Redis
    connection = Redis(host, port)
    connection.ping()
    return Client(lambda number: connection.sadd("numbers", number), lambda: sorted(map(int, connection.smembers("numbers"))))


def etcd(host: str, port: int) -> Client:
    from http.client import HTTPConnection
    connection = HTTPConnection(host, port)
    connection.connect()

    def post(method: str, **fields: str) -> Any:
        body = {name: base64.b64encode(value.encode()).decode() for name, value in fields.items()}
        connection.request("POST", f"/v3/kv/{method}", json.dumps(body))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.read())
        return json.load(response)
    # The range has all keys that start with a digit.
    return Client(lambda number: post("put", key=str(number)),
                  lambda: [int(base64.b64decode(pair["key"])) for pair in post("range", key="0", range_end=":").get("kvs", [])])


DRIVERS = {driver.__name__: driver for driver in (postgresql, mariadb, sqlite, redis, etcd)}


class Writes(gyre.Workload):
    checker = "g-set"
    final = ({"f": "read", "value": None},)

    def setup(self, node: str) -> None:
        self.connect(node)
        self.client.read()

    def connect(self, node: str) -> None:
        self.client = DRIVERS[sys.argv[1]](node, int(sys.argv[2]))

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "add", "value": draw.index}

    def invoke(self, node: str, op: gyre.Op) -> list[int] | None:
        if op["f"] == "read":
            return self.client.read()
        self.client.add(op["value"])
        return None


if __name__ == "__main__":
    gyre.main(Writes)
