"""A compose project of busybox containers in the scratch directory of a test."""

import json
import os
import subprocess
import sys

import runs

sys.path.insert(0, os.path.join(runs.ROOT, "tools/containers"))
from make_image import Image, Layer, busybox, save  # noqa: E402  pylint: disable=wrong-import-position


class StackTestCase(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        self.env = {"HOME": self.path("home"), "GYRE_IMAGES": self.path("home/images"), "PATH": os.environ["PATH"],
                    "USER": os.environ.get("USER", "root"), **runs.PROBES}
        os.mkdir(self.path("home"))

    def sh(self, line, status=0):
        done = subprocess.run(["bash", "-c", line], cwd=self.scratch, env=self.env, text=True, errors="replace", check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=800)
        self.assertEqual(done.returncode, status, f"{line}\n{done.stdout}")
        return runs.PROGRESS.sub("", done.stdout)

    def image(self, archive, name="busybox", start="exec sleep infinity"):
        layer = Layer({"/start": f"#!/bin/sh\n{start}\n".encode()})
        save(self.path(archive), Image(name, [busybox(), layer], {"Cmd": ["/start"]}))

    def project(self, services, files=None):
        self.image("home/busybox.tar")
        self.sh("gyre images add home/busybox.tar")
        self.write("compose.yaml", "services:\n" + services)
        for name, text in (files or {}).items():
            os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
            self.write(name, text, 0o755)

    def record(self, run="store/latest"):
        return json.loads(self.read(f"{run}/run.json"))
