"""Layers of container images from Debian packages that are installed on this machine."""

import glob
import os
import re
import subprocess
from typing import Iterable, Union

from make_image import File, Layer

# The top-level symlinks of Debian's merged /usr.
LINKS = {"/" + name: "usr/" + name for name in ("bin", "lib", "lib32", "lib64", "libx32", "sbin")}
NOT_USED = re.compile(r"/usr/share/(doc|doc-base|info|lintian|locale|man|bash-completion)/|/usr/lib/debug/|/(boot|dev|proc|sys)/")


def dependencies(wanted: Iterable[str], without: Iterable[str]) -> list[str]:
    """The packages and all that they need, but for those that are left out and what only they need."""
    listing = subprocess.run(
        ["dpkg-query", "--show", "--showformat", "${db:Status-Abbrev}|${Package}|${Provides}|${Pre-Depends}, ${Depends}\n"],
        capture_output=True, text=True, check=True).stdout
    needs: dict[str, str] = {}
    provided: dict[str, str] = {}
    for row in listing.splitlines():
        status, name, provides, depends = row.split("|", 3)
        if not status.startswith("ii"):
            continue
        needs[name] = depends
        for other in provides.split(","):
            provided.setdefault(other.split("(")[0].strip(), name)
    found: list[str] = []
    waiting = [*wanted]
    while waiting:
        name = waiting.pop()
        if name in found or name in without:
            continue
        found.append(name)
        for need in needs[name].split(","):
            alternatives = [re.split(r"[\s(:]", each.strip())[0] for each in need.split("|")]
            installed = [each if each in needs else provided[each] for each in alternatives if each in needs or each in provided]
            waiting.extend(installed[:1])
    return sorted(found)


def debian(*wanted: str, without: Iterable[str] = ()) -> Layer:
    """What everybody may read of installed packages and of all that they need, without documentation.

    The packages' own scripts have not run: there are no users, and no links of update-alternatives.
    """
    listing = subprocess.run(["dpkg-query", "--listfiles", *dependencies(("base-files", "bash", "dash", "libc-bin", *wanted), tuple(without))],
                             capture_output=True, text=True, check=True).stdout
    files: dict[str, Union[File, bytes, str]] = {**LINKS}
    paths = set(listing.splitlines())
    # ldconfig may have pointed a link at a newer library, which is in no package.
    paths |= {os.path.realpath(path) for path in paths if re.search(r"\.so\.\d+$", path)}
    for path in sorted(paths):
        if not path.startswith("/") or path in ("/.", *LINKS) or NOT_USED.search(path + "/"):
            continue
        top, _, rest = path[1:].partition("/")
        target = f"/usr/{top}/{rest}" if "/" + top in LINKS else path
        if os.path.islink(path):
            files[target] = os.readlink(path)
        elif os.path.isdir(path):
            files[target] = File(mode=os.stat(path).st_mode & 0o7777, directory=True)
        elif os.path.isfile(path) and (mode := os.stat(path).st_mode & 0o7777) & 0o004:
            with open(path, "rb") as file:
                files[target] = File(file.read(), mode)
    return Layer(files)


def bytecode(layer: Layer) -> Layer:
    """This machine's compiled copies of the layer's Python modules. Without them, each container compiles its imports."""
    unchecked_hash = (1).to_bytes(4, "little")  # Flags of PEP 552. The image does not keep the timestamps of the sources.
    files = {}
    for source in layer.files:
        directory, name = os.path.split(source)
        if not name.endswith(".py"):
            continue
        for path in sorted(glob.glob(f"{directory}/__pycache__/{name[:-3]}.cpython-*[0-9].pyc")):
            with open(path, "rb") as file:
                content = file.read()
            files[path] = File(content[:4] + unchecked_hash + content[8:])
    return Layer(files)
