#!/usr/bin/python3
"""Seat reservations: a hold expires after one second unless it is confirmed."""

import http.client

import gyre


class Seats(gyre.Workload):
    definite = (ConnectionRefusedError,)
    timed = True

    def generate(self, draw):
        f = draw.choice(["hold", "confirm", "cancel"])
        return {"f": f, "key": draw.integer(0, 4), "who": draw.choice(["ann", "bob"])}

    def invoke(self, node, op):
        connection = http.client.HTTPConnection(node, 8000, timeout=2)
        connection.request("POST", f"/{op['f']}/{op['key']}/{op['who']}")
        status = connection.getresponse().status
        if status == 503:
            raise gyre.Fail("the primary is unreachable")
        if status == 504:
            raise TimeoutError("the primary did not respond")
        return status

    def step(self, seat, op):
        if seat and seat["held"] and self.elapsed(seat["held"], op["time"], 1):
            seat = None
        if op["f"] == "hold":
            return (seat, 409) if seat else ({"who": op["who"], "held": op["time"]}, 200)
        if not seat or seat["who"] != op["who"]:
            return seat, 409
        return {"who": op["who"], "held": None} if op["f"] == "confirm" else None, 200


gyre.main(Seats)
