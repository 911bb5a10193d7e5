#!/usr/bin/python3
"""A mock of a payment service, which accepts every charge."""
import http.server


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.send_response_only(200)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
