#!/usr/bin/python3
"""Times gdb's commands near the end of a Raft run, against one replay of that run.

usage: reverse_steps.py GYRE [PAUSE]     PAUSE is the time between two commands, in seconds (3).
"""

import re
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[1] / "programs/nodes/cpp/raft.cc"
REPETITIONS = 5
COMMANDS = ("reverse-stepi", "reverse-step", "reverse-next", "reverse-continue", "next")
# Reading a variable makes the replay catch up, so it is part of each measurement.
SCRIPT = """
import time
gdb.execute("monitor goto {seconds}")
for command in {commands}:
    gdb.execute("break Raft::OnAppend")
    gdb.execute("reverse-continue")
    if command != "reverse-continue":
        gdb.execute("delete")
    if command != "next":
        gdb.execute("next 6")
    for _ in range({repetitions}):
        time.sleep({pause})
        start = time.monotonic()
        gdb.execute(command)
        gdb.execute("x/gx $sp")
        print("took", command, time.monotonic() - start)
    gdb.execute("delete")
"""


def main(gyre: str, pause: str = "3") -> None:
    seconds = "20"  # of virtual time
    gyre = str(Path(gyre).resolve())
    with tempfile.TemporaryDirectory() as scratch:
        def run(*words: str) -> str:
            return subprocess.run(words, cwd=scratch, check=True, capture_output=True, text=True).stdout

        run("c++", "-std=c++23", "-g", str(SOURCE), "-o", "raft")
        run(gyre, "test", "-w", "lin-kv", "--bin", "./raft", "--node-count", "3", "--latency", "10", "--rate", "20",
            "--time-limit", seconds, "--seed", "1")
        replays = []
        for _ in range(REPETITIONS):
            start = time.monotonic()
            run(gyre, "replay")
            replays.append(time.monotonic() - start)
        replay = statistics.median(replays)
        print(f"{'replay':18} {replay:5.2f} s")
        script = SCRIPT.format(seconds=seconds, commands=COMMANDS, repetitions=REPETITIONS, pause=float(pause))
        Path(scratch, "steps.py").write_text(script, encoding="ascii")
        printed = run(gyre, "debug", "--", "-batch", "-x", "steps.py")
    for command in COMMANDS:
        times = [float(each) for each in re.findall(rf"(?m)^took {command} (\S+)", printed)]
        median = statistics.median(times)
        print(f"{command:18} {median:5.2f} s, {median / replay:.2f} replays; slowest {max(times) / replay:.2f}")


if __name__ == "__main__":
    main(*sys.argv[1:])
