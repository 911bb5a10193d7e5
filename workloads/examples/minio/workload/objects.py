#!/usr/bin/env python3
"""Overwrites and reads objects in MinIO, which promises read-after-write consistency. No object is ever deleted."""

import http.client

import gyre
import s3

KEYS = 6


class Objects(gyre.Workload):
    definite = (ConnectionRefusedError,)
    final = [{"f": "get", "key": key} for key in range(KEYS)]

    def setup(self, node):
        status, text = s3.request(f"{node}:9000", "PUT", "/bucket")
        assert status in (200, 409), text
        for key in range(KEYS):  # The check assumes that each object exists from the start.
            status, text = s3.request(f"{node}:9000", "PUT", f"/bucket/object{key}", "-1")
            assert status == 200, text

    def generate(self, draw):
        op = {"f": draw.choice(["put", "get"]), "key": draw.integer(0, KEYS - 1)}
        return {**op, "n": draw.index} if op["f"] == "put" else op

    def invoke(self, node, op):
        address, path = f"{node}:9000", f"/bucket/object{op['key']}"
        if op["f"] == "put":
            status, text = s3.request(address, "PUT", path, str(op["n"]))
            if status != 200:
                raise OSError(f"{status} {text[:150]}")
            return None
        try:
            status, text = s3.request(address, "GET", path)
        except (OSError, http.client.HTTPException) as error:
            raise gyre.Unavailable(repr(error)) from None
        if status != 200 and "NoSuchKey" not in text:
            raise gyre.Unavailable(f"{status} {text[:150]}")
        return int(text) if status == 200 else None

    def check(self, history):
        for op in history:
            if op["f"] == "get" and op["outcome"] == "ok" and op["result"] is None:
                raise gyre.Violation("404 NoSuchKey for an object that was never deleted", op)


gyre.main(Objects)
