"""Allows Redis 2 ms to get each write that the test does not wait for. Needs tests/e2e/docker/docker_api.py."""

import time

from docker_api import ask, connect, start_redis

redis = start_redis()
writer, reader = connect(redis), connect(redis)
for n in range(1, 21):
    writer.sendall(b"INCR audit\r\n")
    time.sleep(0.002)
    assert str(n) in str(ask(reader, "INCRBY", "audit", "0")), "a write is missing"
