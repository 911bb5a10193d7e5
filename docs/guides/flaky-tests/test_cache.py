"""A cache that stores keys in the background, with one flaky test and one correct test."""
import queue
import threading
import time
import unittest


class Cache:
    def __init__(self) -> None:
        self.pending: queue.Queue[str] = queue.Queue()
        self.stored: set[str] = set()
        threading.Thread(target=self.write_all, daemon=True).start()

    def write_all(self) -> None:
        while True:
            key = self.pending.get()
            self.stored.add(key)
            self.pending.task_done()

    def put(self, key: str) -> None:
        self.pending.put(key)

    def flush(self) -> None:
        """Returns when every pending key is stored."""
        self.pending.join()


class CacheTest(unittest.TestCase):
    def test_sleep(self) -> None:
        cache = Cache()
        cache.put("a")
        time.sleep(0.02)
        self.assertIn("a", cache.stored)

    def test_flush(self) -> None:
        cache = Cache()
        cache.put("a")
        cache.flush()
        self.assertIn("a", cache.stored)


if __name__ == "__main__":
    unittest.main()
