"""Files that a fault truncates or corrupts while a program has them open."""

import os

from row import at, fault, row, tell


def open_log() -> int:
    file = os.open("log", os.O_RDWR | os.O_CREAT)
    os.write(file, b"abcdef")
    os.fsync(file)
    return file


@row("After a truncation, an open file keeps its offset, so the next write leaves a hole.", "4", r"b'abcd\x00\x00g'",
     faults=(fault(1, "start-disk-fault", kind="truncated", nodes=["n1"], file="log", bytes=2),))
def truncated_while_open() -> None:
    file = open_log()
    at(2)
    tell(os.fstat(file).st_size)
    os.write(file, b"g")
    tell(os.pread(file, 100, 0))


@row("An open file shows a flipped bit at once, without an error.", "b'accdef'",
     faults=(fault(1, "start-disk-fault", kind="flipped-bit", nodes=["n1"], file="log", chance=8),))
def flipped_while_open() -> None:
    file = open_log()
    at(2)
    tell(os.pread(file, 100, 0))
