#!/usr/bin/env python3
"""A seat reservation server with one bug. usage: seatd.py PORT"""

from __future__ import annotations

import http.server
import json
import os
import sys

holders: dict[str, str] = {}


def save() -> None:
    with open("seats.tmp", "w", encoding="utf-8") as file:
        json.dump(holders, file)
    os.replace("seats.tmp", "seats.json")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        _, action, seat, who = self.path.split("/")
        status = 200
        if action == "hold" and seat not in holders:
            holders[seat] = who
            save()
        elif action == "release" and holders.get(seat) == who:
            del holders[seat]  # The bug: save() is missing, so a restart brings the hold back.
        else:
            status = 409
        self.send_response(status)
        self.end_headers()


if os.path.exists("seats.json"):
    with open("seats.json", encoding="utf-8") as saved:
        holders = json.load(saved)
http.server.HTTPServer(("", int(sys.argv[1])), Handler).serve_forever()
