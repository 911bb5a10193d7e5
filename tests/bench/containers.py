#!/usr/bin/env python3
"""Measures what containers cost under gyre, in ms of processor time: a start, and a test command that calls curl twice.

The command also runs without gyre, right before, in the root of the same image and against the same server, which it
finds by the same name. That needs user namespaces, and no root.
"""

from __future__ import annotations

import argparse
import io
import json
import os
import resource
import statistics
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "clusters"))
from images import SHELL, TESTS, client, users
from make_image import File, Image, Layer, busybox, save
from packages import debian

COMMAND = TESTS + "serial_driver_get"
NATIVE = f"""/bin/busybox ip link set lo up
/bin/busybox chroot web:1 /bin/busybox httpd -f -h /srv & server=$!
sleep 0.1
/bin/busybox chroot client:1 sh -c 'i=0; while [ $((i += 1)) -le $0 ]; do {COMMAND}; done' "$0"
kill $server; wait"""


def images() -> list[Image]:
    own = Layer({"/etc/ld.so.cache": File(Path("/etc/ld.so.cache").read_bytes()),
                 "/etc/hosts": File(b"127.0.0.1 web\n"),
                 COMMAND: b"#!/bin/sh\ncurl -s http://web/a && curl -s http://web/a\n"})
    return [Image("web:1", [busybox(), Layer({"/srv/a": b"hello\n"})], {"Cmd": ["httpd", "-f", "-h", "/srv"]}),
            client("client:1", [debian("curl", *SHELL), users(), own])]


def unpack(image: Image) -> None:
    for layer in image.layers:
        with tarfile.open(fileobj=io.BytesIO(layer.tar())) as archive:
            archive.extractall(image.name)


def timed(*command: str) -> tuple[float, str]:
    """Its processor time in ms, and its output."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    out = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True,
                         env={"PATH": os.defpath, "GYRE_IMAGES": "images", "HOME": os.getcwd()}).stdout
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime), out


def natively(commands: int) -> tuple[float, int]:
    used, out = timed("unshare", "--map-root-user", "--net", "sh", "-c", NATIVE, str(commands))
    return used, out.count("hello") // 2


def under_gyre(gyre: str, servers: int, seconds: float) -> tuple[float, int]:
    services = {"client": {"image": "client:1"}, "web": {"image": "web:1"}}
    services.update({f"web{i}": {"image": "web:1"} for i in range(1, servers)})
    Path("compose.yaml").write_text(json.dumps({"services": services}))
    used, _ = timed(gyre, "test", "--compose", "compose.yaml", "--seed", "1", "--time-limit", str(seconds))
    return used, Path("store/latest/node-logs/client.log").read_text().count("hello") // 2


def each(few: tuple[float, int], many: tuple[float, int]) -> float:
    return (many[0] - few[0]) / (many[1] - few[1])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("gyre", type=Path)
    parser.add_argument("--rounds", type=int, default=9)
    options = parser.parse_args()
    gyre = str(options.gyre.resolve())
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    rows: dict[str, list[float]] = {"start": [], "command, native": [], "command, gyre": [], "gyre / native": []}
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        made = images()
        save("images.tar", *made)
        timed(gyre, "images", "add", "images.tar")
        for image in made:
            unpack(image)
        under_gyre(gyre, 1, 1)  # fills gyre's caches
        for _ in range(options.rounds):
            native = each(natively(5), natively(45))
            short = under_gyre(gyre, 1, 1)
            simulated = each(short, under_gyre(gyre, 1, 8))
            start = (under_gyre(gyre, 21, 1)[0] - short[0]) / 20
            for row, value in zip(rows.values(), (start, native, simulated, simulated / native)):
                row.append(value)
    for name, values in rows.items():
        print(f"{name:16} {statistics.median(values):6.2f} ({min(values):.2f} to {max(values):.2f})")


if __name__ == "__main__":
    main()
