#!/usr/bin/env python3
"""Does one row on this machine's Linux, and prints what its programs told as JSON.

usage: native.py ROW    as process 1 of namespaces of its own (pid, mount, network): when it ends, all is gone
"""

from __future__ import annotations

import functools
import heapq
import json
import os
import random
import selectors
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from typing import IO

import disk
import table
import wire
from row import Fault, Row

HERE = os.path.dirname(os.path.abspath(__file__))
LATENCY_BELOW_IP = 0.001  # seconds: who has this address?
LONGEST = 170.0  # seconds that a row may take
DISKS = 40  # that are looked at after power failures


class Machine:
    def __init__(self, number: int, name: str, subject: Row, scratch: str) -> None:
        self.number, self.name, self._subject = number, name, subject
        self.disk = None
        self.folder = os.path.join(scratch, name, "files")
        os.makedirs(os.path.dirname(self.folder))
        if subject.group in ("files", "short_writes", "damage", "power"):
            self.disk = disk.Disk(os.path.dirname(self.folder), self.folder)
        else:
            os.makedirs(self.folder)
        self.network: wire.Network | None = None
        self.program: subprocess.Popen[bytes] | None = None

    def power_on(self) -> None:
        self.network = wire.Network(self.number, self.name)
        self.start()

    def start(self) -> None:
        assert self.network
        self.program = self.network.start(
            [sys.executable, "-B", os.path.join(HERE, "node.py"), self._subject.name], cwd=self.folder, start_new_session=True,
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)

    def begin(self) -> None:
        assert self.program and self.program.stdin
        init = {"type": "init", "msg_id": 1, "node_id": self.name, "node_ids": list(self._subject.programs)}
        self.program.stdin.write(json.dumps({"src": "c0", "dest": self.name, "body": init}).encode() + b"\n")
        self.program.stdin.flush()

    def signal(self, number: int) -> None:
        assert self.program
        os.killpg(self.program.pid, number)

    def damage(self, fault: Fault) -> None:
        with open(os.path.join(self.folder, fault["file"]), "r+b") as file:
            data = file.read()
            if fault["kind"] == "truncated":
                file.truncate(len(data) - fault["bytes"])
            else:
                offset, bit = divmod(fault["chance"], 8)
                os.pwrite(file.fileno(), bytes([data[offset] ^ 1 << bit]), offset)

    def power_off(self) -> None:
        assert self.network
        self.network.unplug()  # first: nobody hears how the programs end
        self.network = None
        self.signal(signal.SIGKILL)


class World:
    """The machines of a row, their cables, and what befalls them."""

    def __init__(self, subject: Row, scratch: str) -> None:
        self._machines = {name: Machine(number, name, subject, scratch) for number, name in enumerate(subject.programs, 1)}
        self._subject = subject
        self._selector = selectors.DefaultSelector()
        self._due: list[tuple[float, int, Callable[[], None]]] = []
        self._count = 0
        self.power_fails_since = 0  # a moment of n1's disk
        self._chance = random.Random(1)
        self._hears_not: set[tuple[int, int]] = set()  # (hearer, speaker)
        self._resets: dict[bytes, bytes] = {}  # by addresses and ports
        self._lag: Fault | None = None
        self._link_free_at = 0.0
        self._befallen: list[Machine] = []
        self.told: dict[str, list[str]] = {name: [] for name in self._machines}
        self._parts: dict[str, str] = {}  # the beginning of a line
        self.noise = ""
        self._waiting = set(self._machines)  # until they are ready
        self._done: set[str] = set()

    def run(self) -> None:
        for machine in self._machines.values():
            machine.power_on()
            self._listen(machine)
        while self._waiting:
            self._turn()
        for machine in self._machines.values():
            machine.begin()
        begun = time.monotonic()
        if self._subject.while_running:
            self.power_fails_since = self.disk().written()
            self._write_by_itself(1)
        for fault in self._subject.faults:
            self._at(begun + fault["at"] / 1e9, functools.partial(self._strike, fault))
        while "n1" not in self._done and time.monotonic() < begun + LONGEST:
            self._turn()
        if "n1" not in self._done:
            self.noise += "n1 is not done"
        if self._subject.finds and not self._subject.while_running:
            self.power_fails_since = self.disk().written()

    def _write_by_itself(self, turn: int) -> None:
        """What the kernel does every 5 s, and with all data after half a minute; here it is in a hurry."""
        self.disk().write_all() if turn % 7 == 0 else self.disk().write_names()
        self._at(time.monotonic() + 0.4, lambda: self._write_by_itself(turn + 1))

    def disk(self) -> disk.Disk:
        found = self._machines["n1"].disk
        assert found
        return found

    def _at(self, when: float, action: Callable[[], None]) -> None:
        self._count += 1
        heapq.heappush(self._due, (when, self._count, action))

    def _turn(self) -> None:
        """Waits for something to do, and does it."""
        wait = max(0.0, self._due[0][0] - time.monotonic()) if self._due else 1.0
        for key, _ in self._selector.select(min(wait, 1.0)):
            key.data()
        while self._due and self._due[0][0] <= time.monotonic():
            heapq.heappop(self._due)[2]()

    def _listen(self, machine: Machine) -> None:
        assert machine.program and machine.program.stderr and machine.network
        log, cable = machine.program.stderr, machine.network.cable
        self._selector.register(log, selectors.EVENT_READ, lambda: self._hear(machine, log))
        if cable not in self._selector.get_map():
            self._selector.register(cable, selectors.EVENT_READ, lambda: self._carry(cable))

    def _hear(self, machine: Machine, log: IO[bytes]) -> None:
        part = os.read(log.fileno(), 1 << 16).decode()
        if not part:
            self._selector.unregister(log)
        *lines, self._parts[machine.name] = (self._parts.get(machine.name, "") + part).split("\n")
        for line in lines:
            if line.startswith("tells "):
                self.told[machine.name].append(line[6:])
            elif line == "done":
                self._done.add(machine.name)
            elif line == "ready":
                self._waiting.discard(machine.name)
                if machine in self._befallen:
                    machine.begin()
            else:
                self.noise += f"{machine.name}: {line}\n"

    def _carry(self, cable: int) -> None:
        """Takes all frames from a cable; each comes to the others a little later, or is lost."""
        while True:
            try:
                frame = os.read(cable, 1 << 16)
            except BlockingIOError:
                return
            if wire.is_ip(frame) and self._chance.random() < self._subject.loss:
                continue
            latency = self._subject.latency if wire.is_ip(frame) else LATENCY_BELOW_IP
            if reset := wire.reset_after(frame):
                self._resets[frame[26:38]] = reset
            self._at(self._departure(frame) + latency, functools.partial(self._deliver, frame))

    def _departure(self, frame: bytes) -> float:
        """When the frame has passed a slow link. Rows use only lags out of one machine."""
        lag = self._lag
        if not lag or not wire.is_ip(frame) or wire.speaker(frame) != self._machines[lag["nodes"][0]].number:
            return time.monotonic()
        if not wire.hearers(frame, [self._machines[name].number for name in lag.get("peers", self._machines)]):
            return time.monotonic()
        self._link_free_at = max(self._link_free_at, time.monotonic()) + len(frame) / lag.get("bytes-per-second", float("inf"))
        return self._link_free_at + int(lag.get("by", 0)) / 1e9

    def write_hosts(self) -> None:
        lines = [f"{wire.address(machine.number)} {name}\n" for name, machine in self._machines.items()]
        with open("/tmp/hosts", "w", encoding="ascii") as hosts:
            hosts.writelines(["127.0.0.1 localhost\n", *lines])

    def _deliver(self, frame: bytes) -> None:
        networks = {machine.number: machine.network for machine in self._machines.values() if machine.network}
        for hearer in wire.hearers(frame, list(networks)):
            if not wire.is_ip(frame) or (hearer, wire.speaker(frame)) not in self._hears_not:
                os.write(networks[hearer].cable, frame)

    def _strike(self, fault: Fault) -> None:
        what = fault["f"]
        if "nodes" in fault:
            self._befallen = [self._machines[name] for name in fault["nodes"]]
        if what == "start-partition":
            self._hears_not = {(self._machines[hearer].number, self._machines[name].number)
                               for hearer, names in fault["grudge"].items() for name in names}
        elif what == "stop-partition":
            self._hears_not = set()
        elif what == "start-lag":
            self._lag = fault
        elif what == "start-resets":
            for reset in self._resets.values():
                self._deliver(reset)
        elif "file" in fault:
            self._befallen[0].damage(fault)
        elif what == "start-disk-fault":
            self.disk().fail(fault["kind"])
        elif what == "stop-disk-fault":
            self.disk().mend()
        else:
            for machine in self._befallen:
                self._befall(machine, what)

    def _befall(self, machine: Machine, what: str) -> None:
        if what in ("kill", "pause", "resume"):
            machine.signal({"kill": signal.SIGKILL, "pause": signal.SIGSTOP, "resume": signal.SIGCONT}[what])
        elif what in ("stop", "remove"):
            machine.signal(signal.SIGTERM)
        elif what == "recreate":
            self._befall(machine, "power-off")
            machine.number = max(each.number for each in self._machines.values()) + 1
            self.write_hosts()
            self._befall(machine, "power-on")
        elif what == "power-off":
            assert machine.network
            self._selector.unregister(machine.network.cable)
            machine.power_off()
        elif what in ("power-on", "start"):
            machine.power_on() if what == "power-on" else machine.start()
            self._listen(machine)
        else:
            raise ValueError(f"no such fault here: {what}")


def found_after_power_failures(subject: Row, ours: disk.Disk, since: int, scratch: str) -> tuple[list[str], str]:
    """What the row's program finds on the disks that power failures leave, and what else it says."""
    ours.write_names()
    ours.write_all()
    folders = []
    for number, image in enumerate(ours.after_power_failures(since, DISKS)):
        folder = os.path.join(scratch, f"after-{number}")
        os.makedirs(folder)
        subprocess.run(["mount", "-o", "loop", image, folder], check=True)
        folders.append(folder)
    lines = subprocess.run([sys.executable, "-B", os.path.join(HERE, "node.py"), subject.name, *folders],
                           stderr=subprocess.PIPE, text=True, check=False).stderr.splitlines()
    for folder in folders:
        subprocess.run(["umount", folder], check=True)
    return [line[6:] for line in lines if line.startswith("tells ")], "\n".join(line for line in lines if not line.startswith("tells "))


def main() -> None:
    threading.Thread(target=lambda: (sys.stdin.read(), os._exit(1)), daemon=True).start()  # who started us is gone
    subject = table.rows()[sys.argv[1]]
    scratch = "/tmp"
    subprocess.run(["mount", "-t", "tmpfs", "scratch", scratch], check=True)
    world = World(subject, scratch)
    world.write_hosts()
    subprocess.run(["mount", "--bind", "/tmp/hosts", "/etc/hosts"], check=True)
    world.run()
    told, noise = [line if name == "n1" else f"{name}: {line}" for name, lines in world.told.items() for line in lines], ""
    if subject.finds:
        told, noise = found_after_power_failures(subject, world.disk(), world.power_fails_since, scratch)
    print(json.dumps({"told": told, "noise": world.noise + noise}), flush=True)
    os._exit(0)


if __name__ == "__main__":
    main()
