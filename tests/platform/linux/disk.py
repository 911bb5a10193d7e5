"""A disk for a real ext4 that keeps all that is written to it in order, and can fail.

It is one file of a FUSE file system, served by a child process over /dev/fuse, below a loop device. From its log of
writes follows what a disk holds if the power fails after any of them.
"""

from __future__ import annotations

import ctypes
import errno
import mmap
import os
import re
import struct
import subprocess
import time
from collections.abc import Iterator
from typing import IO

SIZE = 32 << 20
BLOCK = 4096
_LIBC = ctypes.CDLL(None, use_errno=True)

# Requests of the kernel: linux/fuse.h.
_GETATTR, _SETATTR, _OPEN, _READ, _WRITE, _STATFS, _RELEASE, _FSYNC, _FLUSH, _INIT = 3, 4, 14, 15, 16, 17, 18, 20, 25, 26
_FLUSH_HERE = -1  # in the log, in the place of an offset
_Block = tuple[int, bytes]  # its offset on the disk, and what is in it
_WITHOUT_REPLY = (2, 36, 42)  # FORGET, INTERRUPT, BATCH_FORGET
_MAX_WRITE = 1 << 20

_HEALTHY, _WRITES_FAIL, _READS_FAIL, _SLOW = range(4)
_FAULTS = {"fsync-error": _WRITES_FAIL, "read-error": _READS_FAIL, "slow": _SLOW}


def _grow_until_full(path: str) -> None:
    file, size, part = os.open(path, os.O_WRONLY | os.O_CREAT), 0, SIZE
    while part >= BLOCK:
        try:
            os.posix_fallocate(file, size, part)
            size += part
        except OSError:
            part //= 2
    os.close(file)


class Disk:
    """An ext4, mounted at `folder`. All files that it needs are in `scratch`, another folder."""

    def __init__(self, scratch: str, folder: str) -> None:
        self.image, self.blank, self.log = (os.path.join(scratch, name) for name in ("image", "blank", "log"))
        self._folder = folder
        self._fillers: list[str] = []  # paths of the files that fill the disk
        with open(self.blank, "wb") as file:
            file.truncate(SIZE)
        subprocess.run(["mkfs.ext4", "-q", "-b", str(BLOCK), "-J", "size=4", "-E", "lazy_itable_init=0", self.blank], check=True)
        subprocess.run(["cp", "--sparse=always", self.blank, self.image], check=True)
        self._data = _free_ranges(self.blank)
        self._fault = mmap.mmap(-1, 1)  # shared with the child
        device = os.path.join(scratch, "disk")
        open(device, "wb").close()
        fuse = os.open("/dev/fuse", os.O_RDWR)
        options = f"fd={fuse},rootmode=100000,user_id=0,group_id=0"
        if _LIBC.mount(b"disk", device.encode(), b"fuse", 0, options.encode()) != 0:
            raise OSError(ctypes.get_errno(), "mount of /dev/fuse")
        if os.fork() == 0:
            try:
                self._serve(fuse)
            finally:
                os._exit(0)
        os.close(fuse)
        os.makedirs(folder)
        subprocess.run(["mount", "-o", "loop,commit=600", device, folder], check=True)

    def fail(self, fault: str) -> None:
        """From now on the disk has this fault, by its name in gyre."""
        if fault == "full":
            self._fill()
        else:
            self._fault[0] = _FAULTS[fault]

    def mend(self) -> None:
        self._fault[0] = _HEALTHY
        while self._fillers:
            os.remove(self._fillers.pop())

    def _fill(self) -> None:
        """Takes all blocks that are free.

        One file may leave the last block free, because its fifth extent needs a second block for the extent tree.
        """
        while not self._fillers or os.stat(self._fillers[-1]).st_blocks > 0:
            self._fillers.append(os.path.join(self._folder, f"lost+found/filler{len(self._fillers)}"))
            _grow_until_full(self._fillers[-1])

    def written(self) -> int:
        """How many bytes of the log there are: a moment at which the power may fail."""
        return os.path.getsize(self.log)

    def write_names(self) -> None:
        """Writes names and sizes, as the kernel does by itself after 5 s."""
        other = os.open(os.path.join(self._folder, "lost+found/other"), os.O_CREAT | os.O_WRONLY | os.O_APPEND)
        os.write(other, b"x")
        os.fsync(other)
        os.close(other)

    def write_all(self) -> None:
        """Writes everything, as the kernel does by itself after half a minute."""
        subprocess.run(["sync", "-f", self._folder], capture_output=True, check=False)  # it tells of earlier errors

    def after_power_failures(self, since: int, count: int) -> Iterator[str]:
        """Disks as they can be when the power fails after `since`: up to `count` of them, evenly chosen.

        What comes between two flushes may lie in the disk's own cache, which can lose any part of it.
        """
        on_disk: list[_Block] = []
        disks: list[list[_Block]] = []
        for end, blocks in self._between_flushes():
            if end > since:
                disks += [on_disk + left for left in self._parts(blocks)]
            on_disk = on_disk + blocks
        if len(disks) > count:
            disks = [disks[i * (len(disks) - 1) // (count - 1)] for i in range(count)]
        for blocks in disks or [on_disk]:
            path = f"{self.image}-after"
            subprocess.run(["cp", "--sparse=always", self.blank, path], check=True)
            with open(path, "r+b") as file:
                for offset, data in blocks:
                    file.seek(offset)
                    file.write(data)
            yield path
            os.remove(path)

    def _parts(self, blocks: list[_Block]) -> Iterator[list[_Block]]:
        """What can be left of these: all, nothing, and of the files' own blocks all but one, and only one."""
        yield blocks
        yield []
        own = [block for block in blocks if self._is_data(block[0])]
        for one in own[:8]:
            yield [block for block in blocks if block is not one]
            yield [block for block in blocks if block is one or block not in own]

    def _between_flushes(self) -> Iterator[tuple[int, list[_Block]]]:
        """What came before each flush and after the one before it, and where in the log it ends."""
        blocks: list[_Block] = []
        with open(self.log, "rb") as log:
            while header := log.read(16):
                offset, size = struct.unpack("<qq", header)
                data = log.read(size)
                blocks += [(offset + at, data[at:at + BLOCK]) for at in range(0, size, BLOCK)]
                if offset == _FLUSH_HERE:
                    yield log.tell(), blocks
                    blocks = []
            yield log.tell(), blocks

    def _serve(self, fuse: int) -> None:
        image = os.open(self.image, os.O_RDWR)
        with open(self.log, "wb", buffering=0) as log:
            while True:
                try:
                    request = os.read(fuse, _MAX_WRITE + BLOCK)
                except OSError as error:
                    if error.errno == errno.ENODEV:
                        return  # unmounted
                    continue
                _, operation, unique = struct.unpack_from("<IIQ", request)
                if operation in _WITHOUT_REPLY:
                    continue
                try:
                    failed, reply = 0, self._answer(operation, request[40:], image, log)
                except OSError as error:
                    failed, reply = error.errno or errno.EIO, b""
                os.write(fuse, struct.pack("<IiQ", 16 + len(reply), -failed, unique) + reply)

    def _answer(self, operation: int, request: bytes, image: int, log: IO[bytes]) -> bytes:
        fault = self._fault[0]
        if operation == _INIT:
            flags = 1 << 5 | 1 << 22  # big writes, as many pages as we say
            return struct.pack("<IIIIHHIIHH8I", 7, 31, 0, flags, 16, 12, _MAX_WRITE, 1, _MAX_WRITE // BLOCK, *[0] * 9)
        if operation in (_GETATTR, _SETATTR):
            return struct.pack("<QII6Q10I", 3600, 0, 0, 1, SIZE, SIZE // 512, *[0] * 6, 0o100600, 1, 0, 0, 0, BLOCK, 0)
        if operation == _OPEN:
            return struct.pack("<QII", 0, 1, 0)  # past the page cache
        if operation == _READ:
            offset, size = struct.unpack_from("<QI", request, 8)
            if fault == _READS_FAIL and self._is_data(offset):
                raise OSError(errno.EIO, "a bad block")
            return os.pread(image, size, offset)
        if operation == _WRITE:
            offset, size = struct.unpack_from("<QI", request, 8)
            if fault == _WRITES_FAIL and self._is_data(offset):
                raise OSError(errno.EIO, "a bad block")
            data = request[40:40 + size]
            log.write(struct.pack("<qq", offset, size) + data)
            os.pwrite(image, data, offset)
            return struct.pack("<II", size, 0)
        if operation == _FSYNC:
            if fault == _SLOW:
                time.sleep(0.2)
            log.write(struct.pack("<qq", _FLUSH_HERE, 0))
            return b""
        if operation in (_RELEASE, _FLUSH):
            return b""
        if operation == _STATFS:
            return struct.pack("<5Q4I6I", *[0] * 5, BLOCK, 255, BLOCK, 0, *[0] * 6)
        raise OSError(errno.ENOSYS, "not needed")

    def _is_data(self, offset: int) -> bool:
        """Whether a file's bytes are there, and not the file system's own."""
        return any(first <= offset // BLOCK <= last for first, last in self._data)


def _free_ranges(image: str) -> list[tuple[int, int]]:
    """Blocks of a new file system that are free: (first, last)."""
    text = subprocess.run(["dumpe2fs", image], capture_output=True, text=True, check=True).stdout
    return [(int(first), int(last or first)) for line in re.findall(r"^  Free blocks: (.*)$", text, re.M)
            for first, last in re.findall(r"(\d+)(?:-(\d+))?", line)]
