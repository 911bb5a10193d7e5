"""Creates, builds and copies the project of a case."""

from __future__ import annotations

import contextlib
import fnmatch
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import configuration
from cases import Case

HERE = Path(__file__).resolve().parent
COMPOSE_FILE = """name: shop
volumes: {data: {}}
services:
  n0:
    image: busybox:1
    command: %s server 8000
    hostname: n0
    working_dir: /data
    volumes: ['./app:/app', 'data:/data']
"""
TEST_CONTAINER = "  tests: {image: 'busybox:1', command: sleep 99999, volumes: ['./app/check:/app/check']}\n"
FILES = {
    ".gitignore": "/app/ids\n/app/check\n/load\n/images.tar\n",
    "app/data/dev.db": "A week of work\n",
    "app/notes.md": "Notes\n",
    "tests/README.md": "Tests\n",
    "faults.jsonl": '{"at": "0.7s", "f": "kill", "nodes": ["n0"], "for": "0.1s"}\n',
}
# The names of the files and directories that the commands ask gyre to write.
OUTPUTS = ("store", "build", "test results", "seeds", "seeds.db*", "*.pack", "junit.xml", "lcov.info")


def run_tool(cwd: Path, *command: str) -> None:
    # The system's compiler comes first, because the checkout may cover a place such as /opt that has another.
    env = {"PATH": "/usr/bin:" + os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
    done = subprocess.run(command, cwd=cwd, env=env, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)} failed: {done.stderr}")


def build_programs(directory: Path, gyre: Path) -> None:
    """Prepares the files that all cases use. They are copies, because a case's mount can hide gyre's own checkout."""
    shutil.copytree(HERE / "programs", directory / "sources")
    (directory / "sources").chmod(0o755)
    (directory / "bin").mkdir()
    shutil.copy(gyre, directory / "bin/gyre")
    run_tool(directory, "cc", "-s", "-pthread", "sources/load.c", "-o", "load")
    run_tool(directory, "cc", "-s", "-pthread", "-static", "sources/check.c", "-o", "check")
    if shutil.which("/bin/busybox"):
        run_tool(directory, sys.executable, str(HERE.parents[2] / "tools/containers/make_image.py"), "images.tar", "busybox:1")


@dataclass
class Checkout:
    case: Case
    top: Path  # the root of the repository, if there is one

    @property
    def project(self) -> Path:
        return self.top / "services/shop" if self.case["git"] == "above" else self.top

    @property
    def link(self) -> Path:
        return self.top.with_name(f"link-to-{self.top.name}")

    @property
    def cwd(self) -> Path:
        if self.case["cwd"] == "symlink":
            return self.link / self.project.relative_to(self.top)
        return self.project / "tests" if self.case["cwd"] == "subdirectory" else self.project

    def write(self, name: str, text: str) -> None:
        path = self.project / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        if text.startswith("#!"):
            path.chmod(0o755)

    def create(self, programs: Path) -> None:
        case, interpreter = self.case, self.case.interpreter
        shutil.copytree(programs / "sources", self.project / "app")
        shutil.copy(programs / "check", self.project / "app")
        shutil.copy(programs / "load", self.project)
        self.link.symlink_to(self.top)
        for name, text in FILES.items():
            self.write(name, text)
        if case.is_a("compose"):
            shutil.copy(programs / "images.tar", self.project)
            tests = TEST_CONTAINER if case["kind"] == "compose-inside" else ""
            self.write("compose.yaml", COMPOSE_FILE % interpreter.command.format(project="/") + tests)
        if interpreter.script:
            self.write(interpreter.script, interpreter.text)
            self.compile("none")
        self.plant(case["bug"])
        if case["config"] != "arguments":
            configuration.write_toml(case, self.cwd)
        if case["git"] != "none":
            run_tool(self.top, "git", "init")
            run_tool(self.top, "git", "add", ".")
            run_tool(self.top, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "Start")

    def compile(self, bug: str) -> None:
        linking = ["-static"] if self.case.is_a("compose") else []
        run_tool(self.project / "app", "cc", "-g", "-pthread", f'-DBUG="{bug}"', f'-DHABIT="{self.case["habit"]}"',
                 f'-DCLEARS_DATA={int(self.case["namespaces"] != "allowed")}', *linking,
                 "flaky.c" if self.case.is_a("run") else "ids.c", "-o", "ids")

    def plant(self, bug: str) -> None:
        if self.case.interpreter.module:
            self.write(self.case.interpreter.module, self.case.interpreter.assignment % bug)
        else:
            self.compile(bug)

    @property
    def file_with_bug(self) -> Path:
        return self.project / (self.case.interpreter.module or "app/ids")

    def state(self) -> dict[Path, tuple[int, ...]]:
        """The user's files. Any change to a file moves its ctime. That of a directory also moves with gyre's outputs."""
        files: dict[Path, tuple[int, ...]] = {}
        for directory, directories, names in os.walk(self.top):
            for entries in (directories, names):
                entries[:] = [name for name in entries if not any(fnmatch.fnmatch(name, each) for each in (".git", *OUTPUTS))]
                for name in entries:
                    status = Path(directory, name).lstat()
                    files[Path(directory, name)] = (status.st_mode, status.st_ino, 0 if entries is directories else status.st_ctime_ns)
        return files

    def clone(self, top: Path) -> Checkout:
        """A colleague's checkout, with the same stored runs but with other modification times and inodes."""
        shutil.copytree(self.top, top, symlinks=True, copy_function=shutil.copy)
        clone = Checkout(self.case, top)
        clone.link.symlink_to(top)
        return clone

    @contextlib.contextmanager
    def moved_away(self) -> Iterator[None]:
        away = self.top.rename(self.top.with_name("away"))
        try:
            yield
        finally:
            away.rename(self.top)


@contextlib.contextmanager
def restoring(path: Path) -> Iterator[None]:
    content = path.read_bytes() if path.exists() else None
    try:
        yield
    finally:
        if content is None:
            path.unlink(missing_ok=True)
        else:
            path.write_bytes(content)
