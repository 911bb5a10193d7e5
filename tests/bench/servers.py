#!/usr/bin/env python3
"""What gyre costs with real servers: a cluster of three by itself, on a network of namespaces, and the same under gyre, with
the same adapter and the same requests. Everything is processor time, of all processes. It needs root, and
`workloads/adapters/install SYSTEM...`.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import re
import resource
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

ADAPTERS = os.path.normpath(os.path.join(os.path.abspath(__file__), "../../../workloads/adapters"))
NAMES = ("n0", "n1", "n2")
RATE, RARE = 50, 0.2  # Operations a second.
SETTLE = 3  # Seconds after the start that are in no figure: runtimes still compile, and servers still meet.
WORKLOADS = {"etcd": "lin-kv", "nats": "kafka", "postgresql": "txn-list-append", "redis": "lin-kv", "zookeeper": "lin-kv"}
ROWS = ("start", "idle second", f"second with {RATE} operations", "operation")


class Request(NamedTuple):
    at: float  # Seconds after the first.
    node: str
    body: dict[str, Any]


class Costs(NamedTuple):
    """Seconds of processor time."""

    start: float  # Until all nodes have answered init.
    idle: float  # A second.
    busy: float  # A second with RATE operations.

    def rows(self) -> tuple[float, ...]:
        return (*self, (self.busy - self.idle) / RATE)


def run(*command: str) -> None:
    subprocess.run(command, check=True)


class Machine:
    """Namespaces for an adapter, behind a cable to the switch."""

    def __init__(self, index: int, switch: int, folder: str) -> None:
        self.name = NAMES[index]
        self.replies: list[str] = []
        self.ids = 0
        self.holder = subprocess.Popen(["unshare", "--net", "--uts", "--mount", "sleep", "infinity"])
        time.sleep(0.2)  # Until unshare has made them.
        run("ip", "link", "add", "eth0", "netns", str(self.holder.pid), "type", "veth", "peer", "name", f"port{index}",
            "netns", str(switch))
        run("nsenter", "-t", str(switch), "-n", "ip", "link", "set", f"port{index}", "master", "switch", "up")
        self.enter = ["nsenter", "-t", str(self.holder.pid), "--net", "--uts", "--mount"]
        self.home = f"{folder}/{self.name}"
        os.makedirs(f"{self.home}/lib/postgresql")
        run(*self.enter, "sh", "-ec",
            f"hostname {self.name}; ip link set lo up; ip addr add 10.0.0.{index + 1}/24 dev eth0; ip link set eth0 up; "
            f"mount --make-rprivate /; mount --bind {folder}/hosts /etc/hosts; mount --bind {self.home}/lib /var/lib")

    def start(self, adapter: str) -> None:
        self.adapter = subprocess.Popen([*self.enter, f"--wd={self.home}", adapter], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        threading.Thread(target=self.read, daemon=True).start()
        self.send({"type": "init", "node_id": self.name, "node_ids": NAMES})

    def send(self, body: dict[str, Any]) -> None:
        self.ids += 1
        message = {"src": "c1", "dest": self.name, "body": {**body, "msg_id": self.ids}}
        print(json.dumps(message), file=self.adapter.stdin, flush=True)

    def read(self) -> None:
        for line in self.adapter.stdout or ():
            self.replies.append(json.loads(line)["body"]["type"])

    def processes(self) -> Iterator[int]:
        """The numbers of all that runs in its network."""
        network = os.stat(f"/proc/{self.holder.pid}/ns/net").st_ino
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if os.stat(f"/proc/{pid}/ns/net").st_ino == network:
                    yield int(pid)

    def processor_seconds(self) -> float:
        """Of its processes, by their clocks (clock_getcpuclockid(3)), and of the children that they have waited for."""
        seconds = 0.0
        for pid in set(self.processes()) - {self.holder.pid}:
            with contextlib.suppress(OSError), open(f"/proc/{pid}/stat", encoding="utf-8") as file:
                ticks_of_children = sum(map(int, file.read().rpartition(")")[2].split()[13:15]))
                seconds += time.clock_gettime(~pid << 3 | 2) + ticks_of_children / os.sysconf("SC_CLK_TCK")
        return seconds

    def end(self) -> None:
        for pid in list(self.processes()):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        self.holder.wait()


@contextlib.contextmanager
def network() -> Iterator[dict[str, Machine]]:
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        with open(f"{folder}/hosts", "w", encoding="utf-8") as file:
            file.write("127.0.0.1 localhost\n" + "".join(f"10.0.0.{i + 1} {name}\n" for i, name in enumerate(NAMES)))
        switch = stack.enter_context(subprocess.Popen(["unshare", "--net", "sleep", "infinity"]))
        stack.callback(switch.kill)
        time.sleep(0.2)
        run("nsenter", "-t", str(switch.pid), "-n", "sh", "-ec", "ip link add switch type bridge; ip link set switch up")
        machines = {}
        for index, name in enumerate(NAMES):
            machines[name] = Machine(index, switch.pid, folder)
            stack.callback(machines[name].end)
        yield machines


def natively(adapter: str, seconds: int, requests: Sequence[Request]) -> Costs:
    with network() as machines:
        def used() -> float:
            return sum(machine.processor_seconds() for machine in machines.values())

        for machine in machines.values():
            machine.start(adapter)
        while not all("init_ok" in machine.replies for machine in machines.values()):
            if any(machine.adapter.poll() is not None for machine in machines.values()):
                sys.exit(f"{adapter} has ended by itself")
            time.sleep(0.01)
        start = used()
        time.sleep(SETTLE)
        settled = used()
        time.sleep(seconds)
        rested = used()
        begin = time.monotonic()
        for request in requests:
            time.sleep(max(0, begin + request.at - time.monotonic()))
            machines[request.node].send(request.body)
        time.sleep(max(0, begin + seconds - time.monotonic()))
        busy = used() - rested
        succeeded = sum(reply.endswith("_ok") for machine in machines.values() for reply in machine.replies)
        if succeeded < len(requests) / 3:
            sys.exit(f"{adapter}: only {succeeded} of {len(requests)} requests succeeded")
        idle = (rested - settled) / seconds
        return Costs(start, idle, idle + RATE * (busy - idle * seconds) / len(requests))


def children_seconds() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


class Run(NamedTuple):
    processor_seconds: float
    virtual_seconds: float
    operations: int


def in_gyre(gyre: str, adapter: str, workload: str, seconds: int) -> tuple[Costs, list[Request]]:
    """The costs, of which those of a second are the difference of a longer and a shorter run; and the requests."""
    with tempfile.TemporaryDirectory() as store:
        def measure(rate: float, length: float) -> Run:
            begin = children_seconds()
            done = subprocess.run([gyre, "test", "-w", workload, "--bin", adapter, "--node-count", str(len(NAMES)), "--seed", "7",
                                   "--rate", str(rate), "--time-limit", str(length), "--latency", "1", "--store", store],
                                  capture_output=True, text=True, check=False)
            found = re.search(r"operations +(\d+) .* ([\d.]+) s virtual.*determinism exact", done.stdout, re.DOTALL)
            # A cluster that never comes up costs little, too.
            if not found or (rate == RATE and "no operation succeeded" in done.stdout):
                sys.exit(done.stdout + done.stderr)
            return Run(children_seconds() - begin, float(found[2]), int(found[1]))

        def between(short: Run, long: Run) -> tuple[float, float]:
            """Processor time and operations, each a virtual second."""
            span = long.virtual_seconds - short.virtual_seconds
            return (long.processor_seconds - short.processor_seconds) / span, (long.operations - short.operations) / span

        # A run ends with its last operation, so an idle one has a few, whose cost is taken off. It is long, to drown the
        # noise of the start.
        start = measure(RARE, 0.001)
        calm, few = between(measure(RARE, 4 * SETTLE), measure(RARE, 4 * (SETTLE + seconds)))
        busy, many = between(start, measure(RATE, seconds))
        operation = (busy - calm) / (many - few)
        idle = calm - few * operation
        return Costs(start.processor_seconds, idle, idle + RATE * operation), requests_in(gyre, f"{store}/latest", seconds)


def requests_in(gyre: str, stored: str, seconds: int) -> list[Request]:
    journal = subprocess.run([gyre, "journal", stored, "--type", "send"], capture_output=True, text=True, check=True).stdout
    sent = re.findall(r"^ *([\d.]+)s  send +c[1-9]\d* -> (n\d) +#\d+  (.*)$", journal, re.MULTILINE)
    requests = [Request(float(at) - float(sent[0][0]), node, json.loads(body)) for at, node, body in sent]
    return [request for request in requests if request.at < seconds]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("gyre", nargs="+", help="several are compared; GYRE:FOLDER takes its adapters from another folder")
    parser.add_argument("--systems", nargs="+", default=["etcd", "redis"], choices=WORKLOADS)
    parser.add_argument("--seconds", type=int, default=15, help="of each idle and each busy span")
    parser.add_argument("--rounds", type=int, default=3, help="the table has the medians")
    options = parser.parse_args()
    builds = [(os.path.abspath(gyre), os.path.abspath(folder or ADAPTERS))
              for gyre, _, folder in (word.partition(":") for word in options.gyre)]
    print("| system | ms of | natively |" + "".join(f" {word} | ratio |" for word in options.gyre))
    print("|---" * (3 + 2 * len(builds)) + "|")
    for system in options.systems:
        rounds = []
        for _ in range(options.rounds):
            runs = [in_gyre(gyre, f"{folder}/{system}.py", WORKLOADS[system], options.seconds) for gyre, folder in builds]
            native = natively(f"{builds[0][1]}/{system}.py", options.seconds, runs[0][1])
            rounds.append([native.rows(), *(costs.rows() for costs, _ in runs)])
        for row, name in enumerate(ROWS):
            alone, *others = (statistics.median(each[row] for each in column) for column in zip(*rounds))
            cells = "".join(f" {1000 * other:.1f} | {other / alone:.2f} |" for other in others)
            print(f"| {system} | {name} | {1000 * alone:.1f} |{cells}", flush=True)


if __name__ == "__main__":
    main()
