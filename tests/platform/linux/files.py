"""What a program meets when it writes and syncs files, on a good disk and on a bad one."""

import fcntl
import mmap
import os
import struct
import time
from collections.abc import Callable

from row import at, bad_disk, good_disk, result, row, tell

SYNCS_FAIL = (bad_disk(1, "fsync-error"), good_disk(3))
READS_FAIL = (bad_disk(1, "read-error"), good_disk(3))
FULL = (bad_disk(1, "full"), good_disk(3))


def synced(name: str, data: bytes = b"first\n", flags: int = 0) -> int:
    """A descriptor of a new file with this on disk."""
    file = os.open(name, os.O_RDWR | os.O_CREAT | flags)
    os.write(file, data)
    os.fsync(file)
    return file


def in_child(work: Callable[[], object]) -> int:
    """Does something in another process; returns its id at once."""
    child = os.fork()
    if child == 0:
        work()
        os._exit(0)
    return child


@row("A failed fsync is reported once to each file descriptor that has the file open.", "EIO", "EIO", "ok", "ok", faults=SYNCS_FAIL)
def failed_fsync_and_two_descriptors() -> None:
    files = [synced("log"), os.open("log", os.O_RDWR)]
    at(2)
    os.write(files[0], b"second\n")
    tell(result(os.fsync, files[0]))
    at(4)
    for file in (files[1], *files):
        tell(result(os.fsync, file))


@row("A failed fsync is not reported to a file descriptor that is opened later.", "EIO", "ok", faults=SYNCS_FAIL)
def failed_fsync_and_later_descriptor() -> None:
    file = synced("log")
    at(2)
    os.write(file, b"second\n")
    tell(result(os.fsync, file))
    tell(result(os.fsync, os.open("log", os.O_RDWR)))


@row("Data that a failed fsync did not write can still be read.", "EIO", "b'first\\nsecond\\n'", faults=SYNCS_FAIL)
def failed_fsync_and_read() -> None:
    file = synced("log")
    at(2)
    os.write(file, b"second\n")
    tell(result(os.fsync, file))
    at(4)
    tell(os.pread(file, 100, 0))


@row("fdatasync fails as fsync does.", "EIO", "ok", faults=SYNCS_FAIL)
def failed_fdatasync() -> None:
    file = synced("log")
    at(2)
    os.write(file, b"second\n")
    tell(result(os.fdatasync, file))
    at(4)
    tell(result(os.fdatasync, file))


@row("A write to a file with O_DSYNC fails with the disk.", "EIO", "7", faults=SYNCS_FAIL)
def failed_synchronous_write() -> None:
    file = synced("log", flags=os.O_DSYNC)
    at(2)
    tell(result(os.write, file, b"second\n"))
    at(4)
    tell(result(os.write, file, b"second\n"))


@row("msync of a mapped file fails as fsync does.", "EIO", "ok", faults=SYNCS_FAIL)
def failed_msync() -> None:
    file = synced("data", bytes(4096))
    memory = mmap.mmap(file, 4096)
    at(2)
    memory[:6] = b"second"
    tell(result(memory.flush))
    at(4)
    memory[:6] = b"third."
    tell(result(memory.flush))


@row("A close does not report data that the disk failed to write.", "ok", faults=SYNCS_FAIL)
def close_on_bad_disk() -> None:
    file = synced("log")
    at(2)
    os.write(file, b"second\n")
    tell(result(os.close, file))


@row("A full disk rejects new blocks with ENOSPC at the write, not at the fsync. Existing blocks can be overwritten.",
     "ENOSPC", "5", "ok", "10000", faults=FULL)
def full_disk() -> None:
    file = synced("data")
    at(2)
    tell(result(os.pwrite, file, bytes(10000), 4096))
    tell(result(os.pwrite, file, b"other", 0))
    tell(result(os.fsync, file))
    at(4)
    tell(result(os.pwrite, file, bytes(10000), 4096))


@row("On a full disk a file still grows within its last block.", "7", "ok", faults=FULL)
def full_disk_and_last_block() -> None:
    file = synced("log")
    at(2)
    tell(result(os.write, file, b"second\n"))
    tell(result(os.fsync, file))


@row("On a full disk files can be renamed and removed.", "ok", "ok", faults=FULL)
def full_disk_and_names() -> None:
    synced("a")
    synced("b")
    at(2)
    tell(result(os.rename, "a", "c"))
    tell(result(os.remove, "b"))


@row("Reads of a bad block fail with EIO.", "EIO", "b'first'", faults=READS_FAIL)
def bad_block() -> None:
    file = synced("data")
    at(2)
    os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
    tell(result(os.pread, file, 5, 0))
    at(4)
    tell(result(os.pread, file, 5, 0))


@row("Cached data can be read even if its block is bad.", "b'first'", faults=READS_FAIL,
     differs="The read fails with EIO. gyre does not model the page cache, so that the fault always reaches the program.")
def bad_block_in_memory() -> None:
    file = synced("data")
    at(2)
    tell(result(os.pread, file, 5, 0))


@row("On a slow disk fsync waits, and write does not.", "write: at once", "fsync: later", faults=(bad_disk(1, "slow"), good_disk(5)))
def slow_disk() -> None:
    file = synced("log")
    at(2)
    for name, call in (("write", lambda: os.write(file, b"second\n")), ("fsync", lambda: os.fsync(file))):
        begun = time.monotonic()
        call()
        tell(f"{name}: {'at once' if time.monotonic() - begun < 0.15 else 'later'}")


@row("Appends from several processes arrive intact and once.", "300 lines, 3 different")
def appends_of_several_processes() -> None:
    def append(line: bytes) -> None:
        file = os.open("log", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
        for _ in range(100):
            os.write(file, line)

    children = [in_child(lambda line=line: append(line)) for line in (b"a\n", b"bb\n", b"ccc\n")]  # type: ignore[misc]
    for child in children:
        os.waitpid(child, 0)
    with open("log", "rb") as file:
        lines = file.read().splitlines()
    tell(f"{len(lines)} lines, {len(set(lines))} different")


@row("A file that was removed can be read and written as long as it is open.", "0 names", "b'first\\nsecond\\n'", "ENOENT")
def removed_file() -> None:
    file = synced("log")
    os.remove("log")
    tell(f"{os.fstat(file).st_nlink} names")
    os.write(file, b"second\n")
    tell(os.pread(file, 100, 0))
    tell(result(os.stat, "log"))


@row("After a rename over a file, open file descriptors still read the old file.", "b'old'", "b'new'")
def rename_over_open_file() -> None:
    file = synced("conf", b"old")
    synced("conf.new", b"new")
    os.rename("conf.new", "conf")
    tell(os.pread(file, 10, 0))
    tell(os.pread(os.open("conf", os.O_RDONLY), 10, 0))


@row("A lock by flock is free when its process is killed.", "EAGAIN", "ok")
def lock_of_killed_process() -> None:
    def lock() -> None:
        fcntl.flock(os.open("lock", os.O_RDWR | os.O_CREAT), fcntl.LOCK_EX)
        time.sleep(100)

    child = in_child(lock)
    time.sleep(0.5)
    file = os.open("lock", os.O_RDWR | os.O_CREAT)
    tell(result(fcntl.flock, file, fcntl.LOCK_EX | fcntl.LOCK_NB))
    os.kill(child, 9)
    os.waitpid(child, 0)
    tell(result(fcntl.flock, file, fcntl.LOCK_EX | fcntl.LOCK_NB))


@row("A record lock is released when its process closes any file descriptor of the file.", "another process: EAGAIN", "another process: ok")
def record_lock_and_close() -> None:
    file = synced("data")

    def try_lock() -> None:
        other = os.open("data", os.O_RDWR)
        tell(f"another process: {result(fcntl.lockf, other, fcntl.LOCK_EX | fcntl.LOCK_NB)}")

    fcntl.lockf(file, fcntl.LOCK_EX)
    os.waitpid(in_child(try_lock), 0)
    os.close(os.open("data", os.O_RDWR))
    os.waitpid(in_child(try_lock), 0)


@row("A write far past the end of a file leaves a hole that reads as zeros and takes no space.", "1000003 bytes", "0", "less than 100 blocks",
     differs="The hole's blocks are counted too, because the real count depends on writeback.")
def hole() -> None:
    file = synced("data", b"abc")
    os.pwrite(file, b"end", 1_000_000)
    os.fsync(file)
    tell(f"{os.fstat(file).st_size} bytes")
    tell(sum(os.pread(file, 999_997, 3)))
    tell("less than 100 blocks" if os.fstat(file).st_blocks < 100 else "all blocks")


@row("O_DIRECT accepts whole blocks from aligned memory, and rejects other writes with EINVAL.", "4096", "EINVAL",
     differs="Both writes succeed, because a node's files are on a tmpfs.")
def direct_writes() -> None:
    file = os.open("data", os.O_RDWR | os.O_CREAT | os.O_DIRECT)
    memory = mmap.mmap(-1, 4096)
    tell(result(os.write, file, memory))
    tell(result(os.write, file, memoryview(memory)[:100]))


@row("A directory with files can neither be removed nor replaced; an empty one can be replaced.", "ENOTEMPTY", "ENOTEMPTY", "ok")
def directory_with_files() -> None:
    for name in ("full", "empty", "new"):
        os.mkdir(name)
    synced("full/file")
    tell(result(os.rmdir, "full"))
    tell(result(os.rename, "new", "full"))
    tell(result(os.rename, "full", "empty"))


@row("fsync works on directories and on files that are open to be read, and not on pipes.", "ok", "ok", "EINVAL")
def what_can_be_synced() -> None:
    synced("log")
    tell(result(os.fsync, os.open(".", os.O_RDONLY)))
    tell(result(os.fsync, os.open("log", os.O_RDONLY)))
    tell(result(os.fsync, os.pipe()[1]))


def ctimes_after(*changes: Callable[[str], object]) -> None:
    """Applies each change to its own file at 2 s, and tells at 4 s when the file's status last changed."""
    names = [f"file{i}" for i in range(len(changes))]
    files = [synced(name) for name in names]
    for name in names:
        os.link(name, name + ".link")
    before = [os.fstat(file) for file in files]
    at(2)
    now = time.time()
    for change, name in zip(changes, names):
        result(change, name)
    at(4)
    for file, old in zip(files, before):
        new = os.fstat(file)
        moved = "ctime stays" if new.st_ctime == old.st_ctime else "ctime moves" if abs(new.st_ctime - now) < 1 else "ctime is off"
        tell(moved + ("" if new.st_mtime == old.st_mtime else ", mtime too"))


def opened(name: str) -> int:
    return os.open(name, os.O_RDWR)


@row("chmod and chown move a file's ctime to the time of the call, even if they change nothing.", *["ctime moves"] * 5)
def ctime_after_chmod() -> None:
    ctimes_after(lambda name: os.chmod(name, 0o600), lambda name: os.fchmod(opened(name), os.stat(name).st_mode),
                 lambda name: os.chown(name, os.getuid(), -1), lambda name: os.fchown(opened(name), -1, os.getgid()),
                 lambda name: os.chmod(name, 0o600, dir_fd=os.open(".", os.O_RDONLY)))


@row("link, unlink and rename move the ctime of each file whose names they change.", *["ctime moves"] * 4)
def ctime_after_new_name() -> None:
    def replace(name: str) -> None:
        synced("other")
        os.rename("other", name)

    ctimes_after(lambda name: os.link(name, "new"), os.unlink, lambda name: os.rename(name, "moved"), replace)


@row("utime and truncate move both ctime and mtime.", *["ctime moves, mtime too"] * 4)
def ctime_after_utime() -> None:
    ctimes_after(lambda name: os.utime(name, (5, 5)), lambda name: os.truncate(name, 2), lambda name: os.ftruncate(opened(name), 2),
                 lambda name: os.open(name, os.O_WRONLY | os.O_TRUNC))


@row("Setting an access control list, an extended attribute, moves the ctime.", "ctime moves")
def ctime_after_setxattr() -> None:
    entries = b"".join(struct.pack("<HHi", tag, 6, -1) for tag in (1, 4, 32))  # owner, group and others: acl(5)
    ctimes_after(lambda name: os.setxattr(name, "system.posix_acl_access", struct.pack("<I", 2) + entries))


@row("A system call that fails or only reads does not change the ctime.", *["ctime stays"] * 3)
def ctime_after_failure() -> None:
    ctimes_after(lambda name: os.link(name, name + ".link"), lambda name: os.read(opened(name), 1), lambda name: os.access(name, os.W_OK))
