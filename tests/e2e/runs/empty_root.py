#!/usr/bin/python3
"""Runs gyre as another user, in a root directory that has only gyre, its libraries and one pack.

usage: empty_root.py GYRE PACK ARGUMENT...     The pack is in the working directory, under its own name.
"""

import ctypes
import os
import re
import subprocess
import sys
from pathlib import Path

USER = 1234
HOME = "/home/other"
CLONE_NEWNS, CLONE_NEWUSER = 0x20000, 0x10000000
MS_BIND, MS_REC, MNT_DETACH = 0x1000, 0x4000, 2
LIBC = ctypes.CDLL(None, use_errno=True)


def call(name: str, *arguments: object) -> None:
    if getattr(LIBC, name)(*(each.encode() if isinstance(each, str) else each for each in arguments)) != 0:
        sys.exit(f"empty_root.py: {name}{arguments}: {os.strerror(ctypes.get_errno())}")


def become(user: int) -> None:
    ids = {"setgroups": "deny", "uid_map": f"{user} {os.getuid()} 1", "gid_map": f"{user} {os.getgid()} 1"}
    call("unshare", CLONE_NEWUSER | CLONE_NEWNS)
    for name, text in ids.items():
        Path("/proc/self", name).write_text(text, encoding="ascii")


def main(gyre: str, pack: str, *arguments: str) -> None:
    libraries = re.findall(r"(/\S+) \(0x", subprocess.run(["ldd", gyre], capture_output=True, text=True, check=False).stdout)
    become(0)
    files = {"/gyre": gyre, f"{HOME}/{Path(pack).name}": pack, **{path: path for path in [*libraries, "/dev", "/proc", "/sys"]}}
    # Without ld.so.cache, the loader searches only its own directories.
    files |= {f"/usr/lib/{Path(path).name}": path for path in libraries if not path.startswith(("/lib", "/usr/lib"))}
    # The new root covers a directory that may hold these files.
    sources = {path: f"/proc/self/fd/{os.open(source, os.O_PATH)}" for path, source in files.items()}
    call("mount", "root", "/tmp", "tmpfs", 0, None)
    os.chdir("/tmp")
    for path, source in sources.items():
        target = Path("." + path)
        (target if os.path.isdir(source) else target.parent).mkdir(parents=True, exist_ok=True)
        target.touch()
        call("mount", source, str(target), None, MS_BIND | MS_REC, None)
    os.mkdir("tmp")
    call("pivot_root", ".", ".")
    call("umount2", ".", MNT_DETACH)
    os.chdir(HOME)
    become(USER)
    os.execve("/gyre", ["gyre", *arguments], {"HOME": HOME, "API_TOKEN": os.environ.get("API_TOKEN", "")})


if __name__ == "__main__":
    main(*sys.argv[1:])
