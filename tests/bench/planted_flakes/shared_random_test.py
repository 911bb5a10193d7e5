"""Cause: random numbers. The clients share one generator, and a client may draw the same replica five times."""

import random
import threading
import time
import unittest

REPLICAS = ["east", "west"]


def send_requests(used):
    for _ in range(5):
        used.add(random.choice(REPLICAS))
        time.sleep(0.001)


class BalancerTest(unittest.TestCase):
    def test_each_client_uses_all_replicas(self):
        used = [set() for _ in range(4)]
        clients = [threading.Thread(target=send_requests, args=(replicas,)) for replicas in used]
        for client in clients:
            client.start()
        for client in clients:
            client.join()
        self.assertEqual(min(map(len, used)), len(REPLICAS))


if __name__ == "__main__":
    unittest.main()
