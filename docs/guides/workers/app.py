#!/usr/bin/python3
"""Queues a job for each request, and waits for its result."""
import http.server

import redis

db = redis.Redis("db", socket_timeout=3)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        try:
            db.lpush("jobs", self.path)
            self.send_response_only(200 if db.blpop([f"done:{self.path}"], timeout=2) else 504)
        except redis.RedisError:
            self.send_response_only(503)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
