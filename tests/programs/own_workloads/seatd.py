#!/usr/bin/python3
"""Seat reservations. The first node is the primary, and the others forward requests to it. usage: seatd.py [BUG]"""

import http.client
import http.server
import json
import os
import sys
import threading
import time

BUG = sys.argv[1:]
PRIMARY = os.environ["GYRE_NODES"].split(",")[0]
lock = threading.Lock()
seats = json.load(open("seats.json", encoding="utf-8")) if os.path.exists("seats.json") else {}


def apply(action, number, who):
    owner, expires = seats.get(number, (None, None))
    if expires is not None and time.time() >= expires and not (action == "confirm" and BUG == ["late-confirm"]):
        owner = None
    if owner != (None if action == "hold" else who):
        return 409
    seats[number] = {"hold": (who, time.time() + 1), "confirm": (who, None), "cancel": (None, None)}[action]
    with open("seats.tmp", "w", encoding="utf-8") as file:
        json.dump(seats, file)
    os.replace("seats.tmp", "seats.json")
    return 200


def forward(path):
    connection = http.client.HTTPConnection(PRIMARY, 8000, timeout=0.5)
    try:
        connection.connect()
    except OSError:
        return None if BUG == ["failover"] else 503
    try:
        connection.request("POST", path)
        return connection.getresponse().status
    except OSError:
        return 504


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        status = None if os.environ["GYRE_NODE"] == PRIMARY else forward(self.path)
        with lock:
            status = status or apply(*self.path.split("/")[1:])
        self.send_response(status)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
