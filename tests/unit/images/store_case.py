"""The base of the tests of the image store. Each test has an empty store, and no engine on its PATH."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../tools/containers"))
from make_image import File, Image, Layer, save  # noqa: E402

GYRE = os.environ["GYRE"]
FIND_IMAGE = os.environ["FIND_IMAGE"]
SMALL = Layer({"/bin/kv": b"a program", "/etc/kv.conf": File(b"port 1")})


class StoreTest(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.mkdtemp(prefix="gyre-images-")
        self.place = scratch
        self.store = os.path.join(self.place, "images")
        # No engine of this machine is on the path.
        self.path = os.path.join(self.place, "path")
        os.mkdir(self.path)
        for program in ("newuidmap", "newgidmap"):
            if found := shutil.which(program):
                os.symlink(found, os.path.join(self.path, program))
        self.env = {**os.environ, "GYRE_IMAGES": self.store, "PATH": self.path}

    def tearDown(self) -> None:
        # Files of images have owners that only the user's namespace knows.
        images = [name for name in os.listdir(self.store) if len(name) == 64] if os.path.isdir(self.store) else []
        if images:
            self.run_program(GYRE, "images", "remove", *images)
        shutil.rmtree(self.place)

    def run_program(self, *words: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(words, cwd=self.place, env=self.env, capture_output=True, text=True, check=False)

    def write(self, name: str, content: bytes) -> None:
        with open(os.path.join(self.place, name), "wb") as file:
            file.write(content)

    def find(self, name: str) -> str:
        return self.run_program(FIND_IMAGE, name).stdout.rstrip("\n")

    def add(self, name: str) -> str:
        """Adds an archive, and returns what is said about it: the names and sizes of its images, or what is wrong."""
        done = self.run_program(GYRE, "images", "add", name)
        if done.returncode != 0:
            self.assertEqual((done.returncode, done.stdout), (254, ""))
            return done.stderr.rstrip("\n")
        self.assertEqual(done.stderr, "")
        return done.stdout

    def added(self, *layers: Layer) -> str:
        """Adds an image of these layers, and returns where its files are."""
        save(os.path.join(self.place, "image.tar"), Image("test:1", layers))
        self.add("image.tar")
        return self.find("test:1")

    def read(self, path: str) -> str:
        with open(path, encoding="utf-8") as file:
            return file.read()
