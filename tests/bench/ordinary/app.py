#!/usr/bin/python3
"""Stores numbers in PostgreSQL, Redis or SQLite. POST /N adds a number, and GET / lists all."""

from __future__ import annotations

import contextlib
import http.server
import json
import socket
import sqlite3
import struct
import sys
from typing import BinaryIO

THIRTY_DAYS = 30 * 24 * 3600


def sql(number: int | None) -> tuple[str, str]:
    change = f"INSERT INTO entries VALUES ({number}) ON CONFLICT DO NOTHING"
    return "CREATE TABLE IF NOT EXISTS entries (n BIGINT PRIMARY KEY)", "SELECT n FROM entries" if number is None else change


def in_sqlite(number: int | None) -> list[int]:
    with contextlib.closing(sqlite3.connect("entries.db", isolation_level=None)) as db:
        return [row[0] for statement in sql(number) for row in db.execute(statement)]


def read(stream: BinaryIO, size: int) -> bytes:
    if len(data := stream.read(size)) < size:
        raise OSError("the database closed the connection")
    return data


def in_postgresql(number: int | None) -> list[int]:
    rows = []
    start = struct.pack("!i", 196608) + b"user\0app\0database\0postgres\0\0"
    with socket.create_connection(("db", 5432), timeout=2) as link, link.makefile("rb") as stream:
        for tag, body in (b"", start), (b"Q", ";".join(sql(number)).encode() + b"\0"):
            link.sendall(tag + struct.pack("!i", len(body) + 4) + body)
            kind = None
            while kind != b"Z":
                kind, size = struct.unpack("!ci", read(stream, 5))
                message = read(stream, size - 4)
                if kind == b"E":
                    raise OSError(message)
                if kind == b"D":
                    rows.append(int(message[6:]))
    return rows


def in_redis(number: int | None) -> list[int]:
    with socket.create_connection(("db", 6379), timeout=2) as link, link.makefile("rb") as stream:
        link.sendall(b"KEYS *\r\n" if number is None else f"SET {number} 1 EX {THIRTY_DAYS}\r\n".encode())
        first = stream.readline()
        if not first.startswith((b"+", b"*")):
            raise OSError(first)
        return [int(read(stream, int(stream.readline()[1:]) + 2)) for _ in range(int(first[1:]) if number is None else 0)]


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self, number: int | None) -> None:
        body: list[int] | str
        try:
            status, body = 200, {"postgresql": in_postgresql, "redis": in_redis, "sqlite": in_sqlite}[sys.argv[1]](number)
        except (OSError, ValueError, sqlite3.Error) as error:
            status, body = 503, str(error)
        with contextlib.suppress(OSError):
            self.wfile.write(f"HTTP/1.0 {status} -\r\n\r\n{json.dumps(body)}".encode())

    def do_GET(self) -> None:
        self.respond(None)

    def do_POST(self) -> None:
        self.respond(int(self.path[1:]))


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
