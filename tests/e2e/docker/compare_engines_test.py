#!/usr/bin/env python3
"""Runs clients/engine-cases against gyre's engine and against Debian 13's Docker, with the same client. Needs root."""

import os
import re
import shutil
import unittest

from docker_test import HERE, DockerTestCase
from make_image import Image, Layer, busybox, save

CASES = f"{HERE}/clients/engine-cases"
IN_DEBIAN = f"XDG_CACHE_HOME={os.environ.get('XDG_CACHE_HOME') or os.path.expanduser('~/.cache')} {HERE}/../../platform/distributions/in-debian trixie"
# docs/reference/docker.md lists each of these.
KNOWN = {
    "gyre refuses the request": "diff pspublish rename sharednet tag top update",
    "the program is not process 1": "pid1 selfkill",
    "root keeps its capabilities": "capdrop caps",
    "a bind mount is copy-on-write": "bindwrite",
    "a published port without a listener refuses connections": "loopbackonly",
    "/dev has other files": "dev",
    "/etc/hosts is not a mount point": "hostsrename",
}


@unittest.skipUnless(os.geteuid() == 0, "a real engine needs root")
class CompareEngines(DockerTestCase):
    def answers(self, command):
        return dict(re.findall(r"(?m)^(\w+) => (.*)$", self.sh(command)))

    def test_only_the_known_cases_differ(self):
        save(self.path("bb.tar"), Image("bb:1", [busybox(), Layer({"/etc/seed/first": b"first\n"})], {"Cmd": ["sh"]}))
        shutil.copy(shutil.which("docker"), self.path("docker"))
        self.write("real", f"""set -e
            docker load --quiet --input bb.tar
            install -D --target-directory /run/bin docker {CASES}
            cd / && mount -t tmpfs empty /tmp
            PATH=/run/bin:$PATH engine-cases""")
        self.sh(f"{IN_DEBIAN} {HERE}/../../../tools/install-packages --no-services curl docker-cli docker.io iproute2 iptables")
        self.sh(f"{IN_DEBIAN} rm -rf /var/tmp/compared-engine")
        real = self.answers(f"{IN_DEBIAN} {HERE}/with-engine /var/tmp/compared-engine sh real")
        simulated = self.answers(f"gyre images add bb.tar && gyre run --docker --seed 1 --late 0 -- {CASES}")
        self.assertEqual((real["hello"], real["cleanup"]), ("0 hi|", "0 n1|n2|v1|v2|"))
        different = {name for name in real if real[name] != simulated[name]}
        for name in sorted(different):
            print(f"{name}:\n  Docker: {real[name]}\n  gyre:   {simulated[name]}")
        print(f"{len(real) - len(different)} of {len(real)} cases are equal")
        self.assertEqual(different, set(" ".join(KNOWN.values()).split()))


if __name__ == "__main__":
    unittest.main()
