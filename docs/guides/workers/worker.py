#!/usr/bin/python3
"""Takes jobs from Redis in a background thread."""
import signal
import threading
import time

import redis

db = redis.Redis("db", socket_timeout=3)


def consume() -> None:
    failures = 0
    while failures < 20:  # the bug
        try:
            if job := db.blpop(["jobs"], timeout=2):
                db.rpush(b"done:" + job[1], 1)
            failures = 0
        except redis.RedisError as error:
            failures += 1
            print(f"attempt {failures}: {error}", flush=True)
            time.sleep(1)


threading.Thread(target=consume).start()
signal.pause()
