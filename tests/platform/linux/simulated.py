"""Does one row in gyre: its machines are nodes, and what they told is in their logs."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile

from row import Fault, Row, fault

HERE = os.path.dirname(os.path.abspath(__file__))
GYRE = os.path.abspath(os.environ.get("GYRE", os.path.join(HERE, "../../../build/gyre")))
SECONDS = 170  # of virtual time, for a row without a power failure of its disk

# Machines of one run that lose power, each at its moment: names are safe after 5 s, data after 35 s.
MOMENTS = (1, 1, 2, 2, 3, 3, 4, 6, 8, 12, 20, 30)
POWER_IS_BACK = 40
SECONDS_WITH_POWER = 50


def power_failures(names: list[str], earlier: tuple[Fault, ...]) -> list[Fault]:
    """Each machine loses its power at its moment; what befalls n1 before befalls all."""
    end = max((each["at"] for each in earlier), default=0) / 1e9
    faults = [{**each, "nodes": names} if "nodes" in each else each for each in earlier]
    faults += [fault(end + moment, "power-off", nodes=[name]) for moment, name in zip(MOMENTS, names)]
    return [*faults, fault(end + POWER_IS_BACK, "power-on")]


def run(subject: Row) -> tuple[list[str], str]:
    """What the programs told, and what else they and gyre said."""
    names = [f"n{i}" for i in range(1, len(MOMENTS) + 1)] if subject.finds else list(subject.programs)
    faults = power_failures(names, subject.faults) if subject.finds else subject.faults
    with tempfile.TemporaryDirectory(prefix="linux-table-") as scratch:
        words = [GYRE, "test", "-w", "echo", "--bin", os.path.join(HERE, "node.py"), "--nodes", ",".join(names), "--seed", "1",
                 "--time-limit", str(SECONDS_WITH_POWER if subject.finds else SECONDS), "--rate", "0.1", "--latency", f"{subject.latency * 1000:g}", "--jitter", "0", "--p-loss", str(subject.loss)]
        if faults:
            path = os.path.join(scratch, "faults.jsonl")
            with open(path, "w", encoding="ascii") as file:
                file.writelines(json.dumps(each) + "\n" for each in sorted(faults, key=lambda each: int(each["at"])))
            words += ["--faults", path]
        path = os.pathsep.join([os.path.dirname(sys.executable), os.environ["PATH"]])  # this Python, and no shim of pyenv
        done = subprocess.run([*words, "--", subject.name], cwd=scratch, env={**os.environ, "PATH": path}, capture_output=True, text=True,
                              check=False)
        told, noise = [], ""
        for name in names:
            log = os.path.join(scratch, "store/latest/node-logs", f"{name}.log")
            lines = open(log, encoding="utf8").read().splitlines() if os.path.exists(log) else []
            told += [line[6:] if name == "n1" or subject.finds else f"{name}: {line[6:]}" for line in lines if line.startswith("tells ")]
            noise += "".join(f"{name}: {line}\n" for line in lines if not line.startswith("tells ") and line not in ("ready", "done"))
            if name == "n1" and "done" not in lines:
                noise += f"n1 is not done\n{done.stdout}{done.stderr}"
        return told, noise
