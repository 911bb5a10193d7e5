"""Cause: a stall of about 50 ms. The test sleeps instead of joining the thread that flushes."""

import threading
import time
import unittest


def flush(pending, written):
    time.sleep(0.005)
    while pending:
        written.append(pending.pop(0))


class FlushTest(unittest.TestCase):
    def test_flushes_in_the_background(self):
        pending, written = ["start", "stop"], []
        threading.Thread(target=flush, args=(pending, written)).start()
        time.sleep(0.055)
        self.assertTrue(len(written) == 2, "the log was not flushed")


if __name__ == "__main__":
    unittest.main()
