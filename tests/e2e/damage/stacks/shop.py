"""A shop that queues its shipments in Redis, which does not persist them."""

import sys
import threading
import time

import service
from service import post, redis

shipped = set()


@service.route
def order(name):
    redis("RPUSH", "to-ship", name)


@service.route
def shipments():
    return sorted(shipped)


def ship_in_batches():
    while True:
        time.sleep(3)
        try:
            shipped.update(redis("LRANGE", "to-ship", 0, -1))
        except Exception as error:
            print("cannot ship:", error, file=sys.stderr)


def test():
    orders = [f"order-{number}" for number in range(1, 21)]
    for name in orders:
        post("order", name)
        time.sleep(0.4)
    time.sleep(10)
    done = post("shipments")
    for name in orders:
        assert name in done, f"{name} was never shipped"


if sys.argv[1] == "serve":
    threading.Thread(target=ship_in_batches, daemon=True).start()
service.main(test)
