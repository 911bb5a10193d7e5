"""Performs the file operations of one seed in the current directory, and prints the result of each.

usage: operations.py SEED [LISTED DIFFERENCE TO AVOID...]

The next operation depends only on the seed and on earlier results, so two file systems that behave alike give the same
output. contract.py creates the files that it starts with.
"""

import ctypes
import errno
import fcntl
import mmap
import os
import random
import shutil
import stat
import sys
import tempfile
import zlib

COUNT = 400
NAMES = ["a", "b", "d", "e"]  # a and b begin as files, d and e as directories
TEMPORARY = "tmp"  # in paths, stands for a new temporary directory
ORIGINAL = stat.S_IWGRP  # only the files that the project begins with have this mode bit
AT_FDCWD, RENAME_NOREPLACE, RENAME_EXCHANGE = -100, 1, 2
LIBC = ctypes.CDLL(None, use_errno=True)


class Avoided(Exception):
    """The operation would show a difference that docs/limits.md lists."""


class Operations:
    def __init__(self, seed, avoided):
        self.random = random.Random(seed)
        self.avoided = avoided
        self.temporary = tempfile.mkdtemp()
        self.files = []  # open file descriptors
        self.locked = set()  # those that may hold a lock

    def avoid(self, difference, applies):
        if applies and difference in self.avoided:
            raise Avoided()

    def real(self, path):
        return self.temporary + path[len(TEMPORARY):] if path.startswith(TEMPORARY) else path

    def draw_path(self):
        """Mostly a name in a directory that exists."""
        path = self.random.choice([".", ".", "data", "src/modules", TEMPORARY])
        while True:
            path += "/" + self.random.choice(NAMES)
            if self.random.random() < (0.5 if os.path.isdir(self.real(path)) else 0.97):
                return path

    def draw_bytes(self):
        return self.random.randbytes(self.random.choice([1, 100, 5000]))

    def draw_file(self):
        if not self.files:
            raise Avoided()
        return self.random.choice(self.files)

    def write(self, path):
        with open(path, self.random.choice(["wb", "ab", "xb", "r+b"])) as file:
            file.write(self.draw_bytes())

    def read(self, path):
        with open(path, "rb") as file:
            return zlib.crc32(file.read())

    def truncate(self, path):
        os.truncate(path, self.random.randrange(6000))

    def mkdir(self, path):
        os.mkdir(path)

    def rmdir(self, path):
        os.rmdir(path)

    def unlink(self, path):
        os.unlink(path)

    def recreate(self, path):
        shutil.rmtree(path)
        os.mkdir(path)

    def listdir(self, path):
        return sorted((entry.name, entry.is_dir(follow_symlinks=False)) for entry in os.scandir(path))

    def stat(self, path):
        status = os.lstat(path)
        # The size and the link count of a directory depend on the file system.
        return stat.filemode(status.st_mode), () if stat.S_ISDIR(status.st_mode) else (status.st_size, status.st_nlink)

    def chmod(self, path):
        mode = self.random.choice([0o755, 0o700] if os.path.isdir(path) else [0o644, 0o600, 0o755, 0o444])
        os.chmod(path, mode | os.stat(path).st_mode & ORIGINAL)

    def utime(self, path):
        os.utime(path, (0, self.random.randrange(2**31)))
        return os.stat(path).st_mtime

    def symlink(self, path):
        os.symlink(self.random.choice(NAMES), path)

    def keeps_identity(self, path):
        before = os.stat(path)
        self.avoid("copied-file", True)
        os.chmod(path, stat.S_IMODE(before.st_mode))
        return os.path.samestat(before, os.stat(path))

    def open(self, path):
        if len(self.files) == 4:
            os.close(self.files.pop(0))
        flags = self.random.choice([os.O_RDONLY, os.O_RDWR, os.O_RDWR | os.O_CREAT])
        self.avoid("copied-file", flags == os.O_RDONLY)
        self.files.append(os.open(path, flags, 0o644))

    def read_open_file(self):
        return zlib.crc32(os.pread(self.draw_file(), 20000, 0))

    def write_open_file(self):
        return os.write(self.draw_file(), self.draw_bytes())

    def write_mapping(self):
        with mmap.mmap(self.draw_file(), 0) as mapping:
            mapping[0] ^= 1

    def lock(self):
        self.locked.add(file := self.draw_file())
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)

    def sync(self):
        os.fsync(self.draw_file())

    def file_system_of(self, path):
        """Which of the separate file systems of the view has the directory of that path."""
        real = os.path.realpath(os.path.dirname(path))
        if real.startswith(self.temporary):
            return TEMPORARY
        return "mount" if "/src/modules" in real and "mount" in self.avoided else "outside" if "/outside" in real else "project"

    def check_move(self, source, target):
        """Returns whether the two paths are on different file systems of the view."""
        systems = {self.file_system_of(source), self.file_system_of(target)}
        self.avoid("mount", len(systems) == 2 and "mount" in systems)
        return len(systems) == 2

    def check_rename(self, source, target):
        self.avoid("directory-rename", any(os.path.isdir(path) and not path.startswith(self.temporary) for path in (source, target)))
        is_across = self.check_move(source, target)
        below = [os.path.join(directory, name) for directory, subdirectories, names in os.walk(source)
                 for name in subdirectories + names] if not os.path.islink(source) else []
        for status in (os.lstat(path) for path in [source, *below] if os.path.lexists(path)):
            files = [file for file in self.files if os.path.samestat(os.fstat(file), status)]
            if stat.S_ISDIR(status.st_mode):
                self.avoid("in-use", files)
            elif is_across:
                self.avoid("hard-link", status.st_nlink > 1)
                self.avoid("in-use", len(files) > (0 if below else 1) or self.locked.intersection(files))

    def link(self, source, target):
        self.avoid("hard-link", self.check_move(source, target) or stat.S_ISREG(mode := os.lstat(source).st_mode) and mode & ORIGINAL)
        os.link(source, target, follow_symlinks=False)

    def rename(self, source, target):
        self.check_rename(source, target)
        os.rename(source, target)

    def rename_with_flag(self, source, target):
        flag = self.random.choice([RENAME_NOREPLACE, RENAME_EXCHANGE])
        self.check_rename(source, target)
        if flag == RENAME_EXCHANGE:
            self.avoid("exchange", self.check_move(source, target))
            self.check_rename(target, source)
        if LIBC.renameat2(AT_FDCWD, source.encode(), AT_FDCWD, target.encode(), flag) != 0:
            raise OSError(ctypes.get_errno(), "")

    def publish(self, target):
        """Replaces a file atomically, with a temporary file that is still open."""
        with tempfile.NamedTemporaryFile(delete=False, dir=self.temporary) as file:
            file.write(self.draw_bytes())
            try:
                self.rename(file.name, target)
            except (OSError, Avoided):
                os.unlink(file.name)
                raise

    def step(self):
        method = self.random.choice([
            *[self.write, self.read, self.mkdir, self.rename, self.rename, self.stat, self.listdir] * 2,
            self.truncate, self.rmdir, self.unlink, self.recreate, self.chmod, self.utime, self.symlink, self.keeps_identity,
            self.open, self.read_open_file, self.write_open_file, self.write_mapping, self.lock, self.sync, self.link,
            self.rename_with_flag, self.publish])
        paths = [self.draw_path() for _ in range(method.__code__.co_argcount - 1)]
        try:
            self.avoid("outside", any(path.startswith("data/") for path in paths))
            result = method(*map(self.real, paths))
        except OSError as error:
            result = errno.errorcode.get(error.errno, "refused")
            # If both paths are wrong, POSIX allows the error of either.
            result = "ENOENT" if result == "ENOTDIR" and len(paths) == 2 else result
        except ValueError:  # mmap of an empty file
            result = "empty"
        except Avoided:
            result = "avoided"
        return f"{method.__name__} {' '.join(paths)}: {result}"

    def tree(self, path):
        real = self.real(path)
        if os.path.islink(real) and path != "./data":
            return os.readlink(real)
        if not os.path.isdir(real):
            return self.stat(real), self.read(real)
        return [(name, self.tree(f"{path}/{name}")) for name in sorted(os.listdir(real)) if name in NAMES]


def write_to_large_file():
    with open("large.db", "r+b") as file:
        file.write(b"x")
        return file.seek(0, os.SEEK_END)


def main():
    os.umask(0o022)
    operations = Operations(int(sys.argv[1]), sys.argv[2:])
    lines = [f"large file: {write_to_large_file()}"] if os.path.exists("large.db") else []
    lines += [operations.step() for _ in range(COUNT)]
    for top in ".", "./data", "src/modules", TEMPORARY:
        lines.append(f"tree {top}: {operations.tree(top)}")
    shutil.rmtree(operations.temporary)
    print("".join(f"> {line}\n" for line in lines), file=sys.stderr)


if __name__ == "__main__":
    main()
