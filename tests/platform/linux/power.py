"""What a program finds in its files when the machine had no power."""

import mmap
import os
import re
import time
from collections.abc import Callable

from row import at, bad_disk, good_disk, power_row, result

BLOCK = 4096
OLD = b"old\n"


def write(name: str, data: bytes = b"new\n", flags: int = os.O_WRONLY | os.O_CREAT, sync: bool = False, offset: int | None = None) -> None:
    """Opens a file, writes to it, at its end or at `offset`, and closes it."""
    file = os.open(name, flags)
    if offset is None:
        os.write(file, data)
    else:
        os.pwrite(file, data, offset)
    if sync:
        os.fsync(file)
    os.close(file)


def append(name: str, data: bytes = b"new\n", sync: bool = False) -> None:
    write(name, data, os.O_WRONLY | os.O_APPEND, sync)


def sync_folder(name: str = ".") -> None:
    folder = os.open(name, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def in_words(data: bytes) -> str:
    """A file of lines such as "old" and "new", and what is in place of lost ones."""
    return " + ".join(re.sub(rb"\0+", b"NULs\n", data).decode().split()) or "empty"


def content(name: str) -> Callable[[], str]:
    """Says what is in the file."""

    def finds() -> str:
        if not os.path.exists(name):
            return "absent"
        with open(name, "rb") as file:
            return in_words(file.read())

    return finds


def names(*which: str) -> Callable[[], str]:
    """Says which of these exist."""
    return lambda: " and ".join(name for name in which if os.path.exists(name)) or "none"


def blocks(*which: int) -> Callable[[], str]:
    """Says what these blocks of `data` begin with."""

    def finds() -> str:
        with open("data", "rb") as file:
            return " ".join(os.pread(file.fileno(), 3, number * BLOCK).replace(b"\0", b"0").decode() for number in which)

    return finds


def lines_at_border() -> str:
    """What `log` has at the end of its first block and behind it."""
    with open("log", "rb") as file:
        data = file.read()[BLOCK - 11:]
    parts = [(len(data.rstrip(b"n\0")), "old"), (data.count(b"\0"), "NULs"), (data.count(b"n"), "new")]
    return " + ".join(f"{size} {name}" for size, name in parts if size)


def old_blocks(count: int) -> None:
    """`data` has so many blocks, and is on the disk."""
    write("data", b"old".ljust(BLOCK, b".") * count, sync=True)


# Data


@power_row("An append without fsync survives, is lost, or is replaced by NULs.", content("log"), "old", "old + NULs", "old + new",
           often=("old + NULs",))
def append_without_fsync() -> None:
    write("log", OLD, sync=True)
    append("log")


@power_row("An append survives after an fsync.", content("log"), "old + new")
def append_with_fsync() -> None:
    write("log", OLD, sync=True)
    append("log", sync=True)


@power_row("fdatasync is enough for an append: the file's new size is on the disk, too.", content("log"), "old + new")
def append_with_fdatasync() -> None:
    write("log", OLD, sync=True)
    file = os.open("log", os.O_WRONLY | os.O_APPEND)
    os.write(file, b"new\n")
    os.fdatasync(file)


@power_row("A write with O_DSYNC survives.", content("log"), "old + new")
def append_with_dsync() -> None:
    write("log", OLD, sync=True)
    write("log", flags=os.O_WRONLY | os.O_APPEND | os.O_DSYNC)


@power_row("Blocks that were written over without fsync reach the disk in any order.", blocks(0, 10), "old old", "new old", "old new", "new new",
           often=("new old", "old new"))
def two_blocks_in_any_order() -> None:
    old_blocks(11)
    write("data", b"new", os.O_WRONLY, offset=10 * BLOCK)
    write("data", b"new", os.O_WRONLY, offset=0)


@power_row("An fsync between two writes keeps their order.", blocks(0, 1), "old new", "new new")
def two_blocks_in_order() -> None:
    old_blocks(2)
    write("data", b"new", os.O_WRONLY, offset=BLOCK, sync=True)
    write("data", b"new", os.O_WRONLY, offset=0)


@power_row("One write of several blocks can reach the disk in part.", blocks(0, 1), "old old", "new old", "old new", "new new")
def torn_write() -> None:
    old_blocks(2)
    write("data", b"new".ljust(BLOCK, b".") * 2, os.O_WRONLY, offset=0)


@power_row("A write to a mapped file without msync may be lost.", blocks(0), "old", "new")
def mapped_without_msync() -> None:
    old_blocks(1)
    mmap.mmap(os.open("data", os.O_RDWR), BLOCK)[:3] = b"new"


@power_row("A write to a mapped file survives after an msync.", blocks(0), "new")
def mapped_with_msync() -> None:
    old_blocks(1)
    memory = mmap.mmap(os.open("data", os.O_RDWR), BLOCK)
    memory[:3] = b"new"
    memory.flush()


# Names


@power_row("A new file without fsync is absent, empty, or whole.", content("file"), "absent", "empty", "new", rarely=("NULs",))
def new_file_without_fsync() -> None:
    write("file")


@power_row("An fsync of a new file also makes its name durable, without an fsync of the directory.", content("file"), "new")
def new_file_with_fsync() -> None:
    write("file", sync=True)


@power_row("An fsync of one file keeps all names that were made before it.", names("first", "second"), "first and second")
def fsync_keeps_earlier_names() -> None:
    write("first")
    write("second", sync=True)


@power_row("A rename over a file leaves the old content or the new one, even if the new one was not synced.", content("conf"), "old", "new",
           rarely=("NULs",))
def rename_without_fsync() -> None:
    write("conf", OLD, sync=True)
    write("conf.new")
    os.rename("conf.new", "conf")


@power_row("A rename can be lost unless its directory is synced.", content("conf"), "old", "new")
def rename_of_synced_file() -> None:
    write("conf", OLD, sync=True)
    write("conf.new", sync=True)
    os.rename("conf.new", "conf")


@power_row("A rename is there after an fsync of its directory.", content("conf"), "new")
def rename_and_synced_directory() -> None:
    write("conf", OLD, sync=True)
    write("conf.new", sync=True)
    os.rename("conf.new", "conf")
    sync_folder()


@power_row("Renames are lost from the newest back, never out of order.", names("a2", "b2", "c2"), "none", "a2", "a2 and b2", "a2 and b2 and c2",
           while_running=True)
def renames_in_order() -> None:
    for name in "abc":
        write(name, sync=True)
    for name in "abc":
        os.rename(name, name + "2")
        time.sleep(3)


@power_row("A file that is emptied, written and closed holds the old content or the new one.", content("conf"), "old", "new",
           rarely=("NULs",))
def rewritten_file() -> None:
    write("conf", OLD, sync=True)
    write("conf", flags=os.O_WRONLY | os.O_TRUNC)


@power_row("A removed file can reappear.", names("file"), "file", "none")
def removed_file_without_fsync() -> None:
    write("file", sync=True)
    os.remove("file")


@power_row("A removed file stays away after an fsync of its directory.", names("file"), "none")
def removed_file_with_fsync() -> None:
    write("file", sync=True)
    os.remove("file")
    sync_folder()


# Blocks that have their place on the disk, and new ones


@power_row("Data appended to a renamed file's last block since its fsync may be NULs.", content("conf"), "old", "new + NULs",
           "new + new", often=("new + NULs",))
def rename_after_append() -> None:
    write("conf", OLD, sync=True)
    write("conf.new", sync=True)
    append("conf.new")
    os.rename("conf.new", "conf")


@power_row("An append over the border of a block has its first part or NULs there, and then its second.", lines_at_border, "5 old", "5 old + 6 NULs",
           "5 old + 6 new", "5 old + 10 new", often=("5 old + 6 NULs",))
def append_over_border() -> None:
    write("log", b"-" * (BLOCK - 11) + b"o" * 5, sync=True)
    append("log", b"n" * 10)


@power_row("A write to preallocated space survives, or is replaced by NULs.", blocks(0, 1), "000 000", "new new",
           rarely=("new 000",))
def write_to_allocated_space() -> None:
    file = os.open("data", os.O_WRONLY | os.O_CREAT)
    os.posix_fallocate(file, 0, 4 * BLOCK)
    os.fsync(file)
    os.write(file, b"new".ljust(BLOCK, b".") * 2)


@power_row("An fdatasync that only writes over old data keeps no new names.", names("file"), "none", "file", often=("none",))
def fdatasync_keeps_no_names() -> None:
    old_blocks(1)
    write("file", b"")
    file = os.open("data", os.O_WRONLY)
    os.write(file, b"new")
    os.fdatasync(file)


@power_row("A file that is truncated within a block keeps the earlier writes to that block.", blocks(0, 1), "old old", "old new", "new new",
           often=("old new",), rarely=("new old",))
def cut_file() -> None:
    for _ in range(2):  # the kernel keeps them apart
        write("data", b"old".ljust(BLOCK, b"."), os.O_WRONLY | os.O_CREAT | os.O_APPEND, sync=True)
    file = os.open("data", os.O_WRONLY)
    os.write(file, b"new")
    os.pwrite(file, b"new", BLOCK)
    os.ftruncate(file, BLOCK + 100)


@power_row("A removed file that reappears may contain data written after its removal.", content("log"), "absent", "old", rarely=("new",))
def write_to_removed_file() -> None:
    write("log", OLD, sync=True)
    file = os.open("log", os.O_WRONLY)
    os.remove("log")
    os.write(file, b"new\n")


# While the program runs


def conf_is_whole() -> str:
    if not os.path.exists("conf"):
        return "absent"
    with open("conf", "rb") as file:
        lines = file.read().splitlines()
    return "whole" if len(lines) == 5 and len(set(lines)) == 1 else "empty" if not lines else "NULs" if not b"".join(lines).strip(b"\0") else "torn"


@power_row("A file that is replaced again and again by rename, without fsync, is whole, once it was synced.", conf_is_whole, "absent", "whole",
           rarely=("NULs",), while_running=True)
def replaced_by_rename() -> None:
    write("conf", b"0\n" * 5, sync=True)
    for number in range(100):
        write("conf.new", b"%d\n" % number * 5)
        os.rename("conf.new", "conf")
        time.sleep(0.1)


@power_row("A file that is emptied and written anew again and again is nearly always whole.", conf_is_whole, "absent", "whole",
           rarely=("empty", "NULs"), while_running=True)
def rewritten_in_place() -> None:
    write("conf", b"0\n" * 5, sync=True)
    for number in range(100):
        write("conf", b"%d\n" % number * 5, flags=os.O_WRONLY | os.O_TRUNC)
        time.sleep(0.1)


def lines_of_log() -> str:
    if not os.path.exists("log"):
        return "absent"
    with open("log", "rb") as file:
        data = file.read()
    whole = b"".join(b"%99d\n" % number for number in range(len(data) // 100 + 1))[:len(data)]
    lost = [at for at in range(len(data)) if data[at] != whole[at]]
    if any(data[at] for at in lost):
        return "other bytes"
    return "whole lines" if not lost else "NULs at the end" if lost[-1] == len(data) - 1 else "NULs in the middle"


@power_row("A log that grows without fsync has all lines up to a point, and there can be NULs at its end.", lines_of_log, "absent",
           "whole lines", "NULs at the end", often=("NULs at the end",), rarely=("NULs in the middle",), while_running=True)
def growing_log() -> None:
    file = os.open("log", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    for number in range(500):
        os.write(file, b"%99d\n" % number)
        time.sleep(0.02)


# After a failed fsync


@power_row("Data that a failed fsync did not write reaches the disk with the next change of its block.", content("log"), "old + failed + new",
           faults=(bad_disk(1, "fsync-error"), good_disk(3)))
def failed_fsync_and_next_append() -> None:
    write("log", OLD, sync=True)
    at(2)
    result(append, "log", b"failed\n", True)
    at(3.5)
    append("log", sync=True)


@power_row("Data that a failed fsync did not write is lost if its blocks do not change again, although the next fsync succeeds.", blocks(0, 1), "old new",
           faults=(bad_disk(1, "fsync-error"), good_disk(3)))
def failed_fsync_and_other_block() -> None:
    old_blocks(2)
    at(2)
    result(lambda: write("data", b"new", os.O_WRONLY, sync=True, offset=0))
    at(3.5)
    write("data", b"new", os.O_WRONLY, sync=True, offset=BLOCK)


# Linux 6.15 to 6.18 leave NULs, and 7.3 does not. gyre shows both, since programs run on both.
_LEAVES_NULS = (6, 15) <= tuple(int(part) for part in re.findall(r"\d+", os.uname().release)[:2]) <= (6, 18)


@power_row("Blocks that a failed fsync should have allocated may be NULs, even if they are written and synced later.", content("log"),
           *["NULs"] * _LEAVES_NULS, often=("NULs",), rarely=("NULs", "failed + new"), faults=(bad_disk(1, "fsync-error"), good_disk(3)))
def failed_fsync_of_new_block() -> None:
    write("log", b"", sync=True)
    at(2)
    result(append, "log", b"failed\n", True)
    at(3.5)
    append("log", sync=True)
