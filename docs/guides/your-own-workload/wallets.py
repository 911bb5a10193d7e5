#!/usr/bin/env python3
"""A threaded server that keeps each wallet in a file. It has no lock."""

from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        _, action, name = self.path.split("/")
        wallet = Path(name)
        coins = len(wallet.read_text()) if wallet.exists() else 0
        coins += {"earn": 1, "spend": -1, "balance": 0}[action]
        if coins < 0:
            self.send_error(409)
            return
        wallet.write_text("o" * coins)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"coins": %d}' % coins)


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
