#!/usr/bin/env python3
"""Measures the CPU time of programs that spin, read the cycle counter or time themselves, natively and under gyre.

The programs must be on PATH. Each run under gyre starts with an empty cache of scanned binaries.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import shutil
import subprocess
import tempfile
from pathlib import Path

MYSQL = """
server="mysqld --no-defaults --user=$(id -un) --datadir=$PWD/data --socket=$PWD/socket --skip-networking --mysqlx=0"
sql() { mysql --no-defaults --socket=socket -u root -e "$1"; }
start() { $server & until sql 'SELECT 1' 2>/dev/null; do sleep 0.2; done; }
$server --initialize-insecure
start; sql 'CREATE DATABASE d; CREATE TABLE d.t (n INT); INSERT INTO d.t VALUES (42); SHUTDOWN'; wait
start; sql 'SELECT n FROM d.t; SHUTDOWN' | grep 42; wait
"""
CHROMIUM = """
[ "$(id -u)" != 0 ] || as_root=--no-sandbox
chromium $as_root --headless --disable-gpu --no-first-run --disable-background-networking --disable-component-update \\
  --user-data-dir=profile --dump-dom 'data:text/html,hello' | grep hello
"""
SYNCTHING = """
syncthing generate --home home --no-port-probing
sed -i -E 's/Enabled>true/Enabled>false/; s|<listenAddress>default|<listenAddress>tcp://127.0.0.1:22000|' home/config.xml
STMONITORED=yes syncthing serve --home home --no-browser --no-upgrade >log &
until grep -s 'GUI and API listening' log; do sleep 0.2; done; kill $!; wait
"""
SCRIPTS = {"mysqld": MYSQL, "chromium": CHROMIUM, "syncthing": SYNCTHING, "restic": "RESTIC_PASSWORD=x restic init -r backup"}


def measure(gyre: Path | None, script: str, limit: int) -> str:
    prefix = [str(gyre.resolve()), "run", "--seed", "1", "--late", "0", "--json", "--"] if gyre else []
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with tempfile.TemporaryDirectory() as folder:
        run = subprocess.run(["timeout", "-k", "5", str(limit), *prefix, "sh", "-ec", script], cwd=folder, text=True,
                             env={**os.environ, "XDG_CACHE_HOME": f"{folder}/cache"}, capture_output=True, check=False)
    used = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
    if run.returncode in (124, 137, -9):
        return f"not finished in {limit} s"
    grade = f", {json.loads(run.stdout.splitlines()[-1])['grade']}" if gyre else ""
    return f"{used:.1f} s{grade}" + (f", exit status {run.returncode}" if run.returncode else "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", metavar="GYRE", type=Path, nargs="+")
    parser.add_argument("--only", action="append", choices=SCRIPTS)
    parser.add_argument("--limit", type=int, default=90, help="real seconds for each run (default: 90)")
    options = parser.parse_args()
    for name in options.only or SCRIPTS:
        for gyre in [None, *options.builds]:
            result = measure(gyre, SCRIPTS[name], options.limit) if shutil.which(name) else "not installed"
            print(f"{name:10} {gyre or 'native'}: {result}", flush=True)


if __name__ == "__main__":
    main()
