"""Serves SQLite over TCP. A request is a line of SQL, and the response is a line with the rows as JSON.

usage: sqlite_server.py ADDRESS PORT SYNCHRONOUS
"""

import json
import socketserver
import sqlite3
import sys
import threading

address, port, synchronous = sys.argv[1:]
database = sqlite3.connect("data/sqlite.db", isolation_level=None, check_same_thread=False)
database.execute(f"PRAGMA synchronous = {synchronous}")
# With a rollback journal, only EXTRA promises that a commit survives a power failure.
database.execute("PRAGMA journal_mode = WAL")
lock = threading.Lock()


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            with lock:
                rows = database.execute(line.decode()).fetchall()
            self.wfile.write(json.dumps(rows).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((address, int(port)), Handler).serve_forever()
