#!/usr/bin/env python3
"""Measures the start of three nodes of RabbitMQ, in seconds of processor time: under gyre, and right before without it.

A node is up when it accepts a connection. The native ones start one after the other in the root of the same image. That
needs `workloads/adapters/install clusters` and user namespaces, and no root.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import statistics
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "clusters"))
from containers import timed, unpack
from images import rabbitmq
from make_image import Image, save

NODES = 3
CONNECT = "exec 3<>/dev/tcp/localhost/5672"
SERVICE = {"image": "rabbitmq:3", "environment": {"RABBITMQ_DEFAULT_USER": "app", "RABBITMQ_DEFAULT_PASS": "secret"},
           "healthcheck": {"test": ["CMD", "bash", "-c", CONNECT], "interval": "1s", "retries": 120}}
# Once the node is up, prints the status of every process in its namespace.
NATIVE = f"""/bin/busybox ip link set lo up; /bin/busybox hostname localhost
echo 127.0.0.1 localhost >"$0/etc/hosts"
mkdir -p "$0/dev" "$0/proc" "$0/tmp"; mount --rbind /dev "$0/dev"; mount --rbind /proc "$0/proc"
HOME=/tmp LANG=C.UTF-8 RABBITMQ_LOGS=- /bin/busybox chroot "$0" /usr/lib/rabbitmq/bin/rabbitmq-server >/dev/null &
until bash -c '{CONNECT.replace("localhost", "127.0.0.1")}' 2>/dev/null; do kill -0 $!; sleep 0.2; done
cat /proc/[0-9]*/stat"""


def natively(image: Image) -> float:
    unpack(image)
    _, statuses = timed("unshare", "--map-root-user", "--net", "--uts", "--pid", "--fork", "--mount-proc", "sh", "-ec",
                        NATIVE, image.name)
    shutil.rmtree(image.name)
    # The times of a process and of the children that it has waited for: proc_pid_stat(5).
    ticks = sum(int(field) for line in statuses.splitlines() for field in line.rpartition(")")[2].split()[11:15])
    return ticks / os.sysconf("SC_CLK_TCK")


def under_gyre(gyre: str, seed: int) -> float:
    return timed(gyre, "test", "--compose", "compose.yaml", "--seed", str(seed), "--time-limit", "0.1")[0] / 1000


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("gyre", type=Path)
    parser.add_argument("--rounds", type=int, default=5, help="each has a seed of its own")
    options = parser.parse_args()
    gyre = str(options.gyre.resolve())
    rows: dict[str, list[float]] = {"native": [], "gyre": [], "gyre / native": []}
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        server = rabbitmq()[0]
        save("images.tar", server)
        timed(gyre, "images", "add", "images.tar")
        Path("compose.yaml").write_text(json.dumps({"services": {f"mq{i}": SERVICE for i in range(NODES)}}))
        for seed in range(1, options.rounds + 1):
            native = sum(natively(server) for _ in range(NODES))
            simulated = under_gyre(gyre, seed)
            for row, value in zip(rows.values(), (native, simulated, simulated / native)):
                row.append(value)
    for name, values in rows.items():
        print(f"{name:16} {statistics.median(values):6.2f} ({min(values):.2f} to {max(values):.2f})")


if __name__ == "__main__":
    main()
