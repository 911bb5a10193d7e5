"""Cause: the machine's order of directory listings. The test assumes that custom.conf is listed last."""

import os
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path


def load_settings(directory):
    paths = [directory / name for name in os.listdir(directory)]
    with ThreadPoolExecutor(2) as pool:
        return dict(text.split("=") for text in pool.map(Path.read_text, paths))


class SettingsTest(unittest.TestCase):
    def test_override_wins(self):
        with tempfile.TemporaryDirectory() as name:
            directory = Path(name)
            (directory / "defaults.conf").write_text("level=info")
            (directory / "custom.conf").write_text("level=debug")
            self.assertEqual(load_settings(directory)["level"], "debug")


if __name__ == "__main__":
    unittest.main()
