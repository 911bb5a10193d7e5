"""Allows a worker 2 ms for each job. The start takes most of a second of CPU time, as that of a test runner does."""

import hashlib
import queue
import threading
import time

hashlib.pbkdf2_hmac("sha256", b"x", b"y", 600_000)
jobs, done = queue.Queue(), []


def work():
    while True:
        done.append(jobs.get())


threading.Thread(target=work, daemon=True).start()
for n in range(100):
    jobs.put(n)
    time.sleep(0.002)
    assert len(done) == n + 1
