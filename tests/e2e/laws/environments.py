"""The machine of a case: the directory that holds the checkout, and the shell that runs the commands."""

from __future__ import annotations

import contextlib
import ctypes
import json
import os
import pty
import re
import shlex
import subprocess
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cases import Case, Skipped

Json = dict[str, Any]
Meanwhile = Callable[["subprocess.Popen[bytes]"], None]
PATH = "/usr/bin:/bin:/usr/local/bin"
TIMEOUT_S = 300
CLONE_NEWNS, CLONE_NEWUSER = 0x20000, 0x10000000
MS_BIND, MS_REC, MS_PRIVATE = 0x1000, 0x4000, 0x40000
# Begins a command that cannot make namespaces, as on Ubuntu 24.04. Its servers stay off the machine's network.
WITHOUT_NAMESPACES = shlex.join([
    "unshare", "--user", "--net", "--map-user=1000", "--map-group=1000", "--keep-caps", "sh", "-c",
    'echo 0 >/proc/sys/user/max_user_namespaces && exec setpriv --ambient-caps=-all --inh-caps=-all "$@"', "-"])
# Colors, and progress lines that were overwritten.
TERMINAL_CODES = re.compile(r"\x1b\[[0-9;?]*[a-zA-Z]|(?m:^.*\r)")


def mount_privately(directory: Path, target: Path) -> None:
    """Only this process and its children see the mount. They keep their user id."""
    def require(status: int) -> None:
        if status != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))

    libc, user, group = ctypes.CDLL(None, use_errno=True), os.getuid(), os.getgid()
    require(libc.unshare(CLONE_NEWNS if user == 0 else CLONE_NEWNS | CLONE_NEWUSER))
    if user != 0:
        Path("/proc/self/setgroups").write_text("deny")
        Path("/proc/self/uid_map").write_text(f"{user} {user} 1")
        Path("/proc/self/gid_map").write_text(f"{group} {group} 1")
    require(libc.mount(None, b"/", None, MS_REC | MS_PRIVATE, None))
    require(libc.mount(bytes(directory), bytes(target), None, MS_BIND, None))


def enter_place(case: Case, scratch: Path) -> Path:
    """Returns the parent of the checkout. An empty directory covers a place such as /opt."""
    (scratch / "home").mkdir()
    if case["place"] == "home":
        return scratch / "home"
    place, cover = Path(case["place"]), scratch / "place"
    if place in scratch.parents:
        raise Skipped(f"the home directory is in {place}")
    cover.mkdir()
    cover.chmod(0o1777 if case["place"] == "/tmp" else 0o755)
    try:
        mount_privately(cover, place)
    except OSError as error:
        raise Skipped(f"this machine allows no mounts in a user namespace: {place}: {error}") from error
    return place


@dataclass
class Done:
    """A command that has exited."""

    line: str
    cwd: Path
    status: int
    output: str

    @property
    def text(self) -> str:
        """The output without JSON."""
        return re.sub(r"(?m)^\{.*\n?", "", self.output)

    @property
    def json(self) -> Json:
        with contextlib.suppress(ValueError, IndexError):
            return dict(json.loads(self.output.splitlines()[-1]))
        return {}


class Shell:
    def __init__(self, case: Case, scratch: Path, programs: Path) -> None:
        self.is_terminal = case["output"] == "terminal"
        self.profile = [case["shell"]]  # runs before each command
        self.env = {
            "PATH": f"{PATH}:{programs}/bin", "HOME": f"{scratch}/home", "LANG": "C.UTF-8", "TERM": "xterm",
            "DOCKER_HOST": f"unix://{scratch}/no-engine.sock",
            **{name: value for name, value in os.environ.items() if name.startswith("GYRE_PROBES")},
        }

    def run(self, line: str, cwd: Path, meanwhile: Meanwhile | None = None) -> Done:
        script = "\n".join([f"cd {shlex.quote(str(cwd))} || exit 99", *self.profile, line])
        reader, writer = pty.openpty() if self.is_terminal else os.pipe()
        data = b""
        with subprocess.Popen(["timeout", "--kill-after=5", str(TIMEOUT_S), "bash", "-c", script], cwd="/", env=self.env,
                              stdin=subprocess.DEVNULL, stdout=writer, stderr=writer) as process:
            os.close(writer)
            thread = threading.Thread(target=meanwhile, args=[process])
            thread.start()
            with contextlib.suppress(OSError), open(reader, "rb", buffering=0) as stream:  # a terminal ends with EIO
                while chunk := stream.read(65536):
                    data += chunk
            thread.join()
        output = TERMINAL_CODES.sub("", data.decode(errors="replace").replace("\r\n", "\n"))
        return Done(line, cwd, process.returncode, output)
