#!/usr/bin/python3
"""Takes orders from Redis, and charges each one at the payment service."""
import time
import urllib.request

import redis

db = redis.Redis("db", socket_timeout=3)


def charge(order: bytes) -> None:
    for _ in range(3):  # the bug
        try:
            urllib.request.urlopen(f"http://payments:8000/charges{order.decode()}", data=b"", timeout=1).close()
            db.rpush(b"done:" + order, 1)
            return
        except OSError as error:
            print(f"{order.decode()}: {error}", flush=True)


while True:
    try:
        if job := db.blpop(["jobs"], timeout=2):
            charge(job[1])
    except redis.RedisError:
        time.sleep(1)
