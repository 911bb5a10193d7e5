#!/usr/bin/env python3
"""Lin-kv in a SQLite database, on one node. Arguments: journal mode and synchronous, as SQLite's PRAGMAs take them.

WAL FULL and DELETE EXTRA lose nothing in a power failure; WAL NORMAL and DELETE FULL may lose the last transactions, as
SQLite's documentation says.
"""
import json
import sqlite3
import sys

from node import Node

journal_mode, synchronous = sys.argv[1:3] if len(sys.argv) == 3 else ("WAL", "FULL")
node = Node()
database = sqlite3.connect("kv.db", isolation_level=None)
database.execute(f"PRAGMA journal_mode = {journal_mode}")
database.execute(f"PRAGMA synchronous = {synchronous}")
database.execute("CREATE TABLE IF NOT EXISTS entries (key TEXT PRIMARY KEY, value TEXT)")


def find(key):
    row = database.execute("SELECT value FROM entries WHERE key = ?", (json.dumps(key),)).fetchone()
    return None if row is None else json.loads(row[0])


def put(key, value):
    database.execute("INSERT OR REPLACE INTO entries VALUES (?, ?)", (json.dumps(key), json.dumps(value)))


@node.on("read")
def read(request):
    value = find(request["body"]["key"])
    if value is None:
        node.reply(request, {"type": "error", "code": 20, "text": "there is no such key"})
    else:
        node.reply(request, {"type": "read_ok", "value": value})


@node.on("write")
def write(request):
    put(request["body"]["key"], request["body"]["value"])
    node.reply(request, {"type": "write_ok"})


@node.on("cas")
def cas(request):
    body = request["body"]
    value = find(body["key"])
    if value is None:
        node.reply(request, {"type": "error", "code": 20, "text": "there is no such key"})
    elif value != body["from"]:
        node.reply(request, {"type": "error", "code": 22, "text": "the value is another one"})
    else:
        put(body["key"], body["to"])
        node.reply(request, {"type": "cas_ok"})


node.run()
