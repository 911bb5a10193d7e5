#!/usr/bin/env python3
"""The contract of a node's private view: file operations give the same results as in the real project, which never changes.

Each seed has one layout of a project. Its operations run natively, and then in each of the ways below.
"""

import argparse
import concurrent.futures
import functools
import glob
import itertools
import os
import shlex
import shutil
import subprocess
import sys
import tempfile

GYRE = os.path.abspath(os.environ.get("GYRE", "build/gyre"))
OPERATIONS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "operations.py")
LAYOUTS = ["plain", "link-to-outside", "mount-inside", "large-file", "bytecode-cache"]
AS_COMMAND = '{gyre} run --seed 1 --store ../store -- {program}'
AS_SERVICE = '{gyre} test --seed 1 --store ../store --serve-as user --files . --service "app=sh -c \'{program}; sleep 99\'" --client true'
IN_CACHE = 'env -C ../tmp APP_CACHE=$PWD {gyre} run --seed 1 --store ../store -- sh -c \'cd $APP_CACHE && {program}\''
WAYS = {"command": (AS_COMMAND, True), "service": (AS_SERVICE, True), "command-without-namespaces": (AS_COMMAND, False),
        "service-without-namespaces": (AS_SERVICE, False), "cache-without-namespaces": (IN_CACHE, False)}
# The script becomes an ordinary user again after it has mounted or denied what needs root.
AS_ROOT = ["unshare", "--user", "--map-root-user", "--mount", "--net", "sh", "-ec"]
DROP_ROOT = "setpriv --ambient-caps=-all --inh-caps=-all --bounding-set=-all"


def write(path, content):
    with open(path, "wb") as file:
        file.write(content)
    os.chmod(path, 0o664)


def fill(directory, depth=2):
    os.makedirs(directory, exist_ok=True)
    write(f"{directory}/a", b"old" * depth)
    write(f"{directory}/b", b"older" * 1000)
    for name in "de"[:depth]:
        fill(f"{directory}/{name}", depth - 1)


def create(top, layout):
    """Returns a shell command that completes the project in top/project."""
    project = f"{top}/project"
    data = f"{top}/outside" if layout == "link-to-outside" else f"{project}/data"
    for directory in project, data, f"{project}/src/modules":
        fill(directory)
    shutil.copy(OPERATIONS, project)
    if layout == "link-to-outside":
        os.symlink("../outside", f"{project}/data")
    elif layout == "large-file":
        with open(f"{project}/large.db", "wb") as file:
            file.seek(300 << 20)
            file.write(b"end")
    elif layout == "bytecode-cache":
        subprocess.run([sys.executable, "-m", "compileall", "-q", project], check=True)
    elif layout == "mount-inside":
        fill(f"{top}/volume")
        return "mount --bind ../volume src/modules"
    return "true"


def state_of(top):
    paths = sorted(glob.glob(f"{top}/[pov]*/**", recursive=True))
    return [(path, status.st_mode, status.st_size, status.st_ctime_ns) for path in paths for status in [os.lstat(path)]]


def results(layout, program, way=None):
    """The lines that the program prints natively, or in that way. Also says whether the real files have changed."""
    with tempfile.TemporaryDirectory(dir=os.environ["HOME"], prefix="view") as top:
        template, has_namespaces = WAYS[way] if way else ("TMPDIR=$PWD/../tmp {program}", True)
        os.mkdir(f"{top}/tmp")
        setup = create(top, layout)
        command = template.format(gyre=shlex.quote(GYRE), program=program)
        if not has_namespaces:
            setup += "; echo 0 >/proc/sys/user/max_user_namespaces"
            words = [*AS_ROOT, f"{setup}; {DROP_ROOT} {command}"]
        elif setup != "true":
            user = f"unshare --user --map-user={os.getuid()} --map-group={os.getgid()}"
            words = [*AS_ROOT, f"{setup}; {user} env {command}"]
        else:
            words = ["sh", "-ec", command]
        before = state_of(top)
        done = subprocess.run(words, cwd=f"{top}/project", capture_output=True, text=True, check=False)
        output = done.stdout + done.stderr
        for path in glob.glob(f"{top}/store/latest/node-logs/*"):
            with open(path, encoding="utf-8") as log:
                output = log.read() + output
        lines = [line for line in output.splitlines() if line.startswith("> ")]
        return lines or [output], before != state_of(top)


def listed_differences(layout, way):
    """The differences that docs/limits.md lists for this case, by their names in operations.py."""
    template, has_namespaces = WAYS[way]
    listed = ["hard-link", "exchange", "in-use"] if has_namespaces else []
    listed += ["copied-file", "directory-rename"] if template == IN_CACHE else []
    listed += ["mount"] if layout == "mount-inside" else []
    return listed + (["outside"] if layout == "link-to-outside" and not has_namespaces and template != IN_CACHE else [])


def differences(seed, avoids_listed):
    """The first difference of each way."""
    layout = LAYOUTS[seed % len(LAYOUTS)]
    natively = functools.cache(lambda program: results(layout, program))
    found = []
    for way in WAYS:
        avoided = listed_differences(layout, way) if avoids_listed else []
        program = " ".join(["/usr/bin/python3 operations.py", str(seed), *avoided])
        native, has_changed = natively(program)
        assert has_changed and native[-1].startswith("> tree "), native
        lines, has_changed = results(layout, program, way)
        pairs = enumerate(itertools.zip_longest(native, lines[:len(native)]))
        first = next((f"operation {i}\n  natively {a}\n  in view  {b}" for i, (a, b) in pairs if a != b), None)
        if has_changed or first:
            found.append(f"seed {seed}, {layout}, {way}: {'THE REAL FILES CHANGED' if has_changed else first}")
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", default="1-5", metavar="FIRST-LAST")
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--listed", action="store_true", help="also try the operations with a listed difference")
    options = parser.parse_args()
    if subprocess.run([*AS_ROOT, "mount --bind . ."], check=False).returncode != 0:
        print("SKIPPED: this machine allows no mounts in a user namespace")
        return 77
    first, last = map(int, options.seeds.split("-"))
    seeds = range(first, last + 1)
    count = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for found in pool.map(lambda seed: differences(seed, not options.listed), seeds):
            count += len(found)
            print("".join(f"{each}\n" for each in found), end="", flush=True)
    print(f"{count} of {len(seeds) * len(WAYS)} runs differ from the native run")
    return 1 if count else 0


if __name__ == "__main__":
    sys.exit(main())
