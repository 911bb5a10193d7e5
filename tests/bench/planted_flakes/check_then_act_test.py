"""Cause: a short pause between the check for the directory and its creation."""

import os
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor


def store(cache, key):
    if not os.path.isdir(cache):
        os.mkdir(cache)
    with open(os.path.join(cache, key), "w") as entry:
        entry.write(key)


class CacheTest(unittest.TestCase):
    def test_concurrent_stores(self):
        with tempfile.TemporaryDirectory() as root, ThreadPoolExecutor(2) as pool:
            cache = os.path.join(root, "cache")
            for stored in [pool.submit(store, cache, key) for key in ("a", "b")]:
                stored.result()
            self.assertEqual(sorted(os.listdir(cache)), ["a", "b"])


if __name__ == "__main__":
    unittest.main()
