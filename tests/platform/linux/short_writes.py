"""A full disk takes the part of a write that fits into the last block of the file."""

import os
import resource

from files import FULL, synced
from row import at, result, row, tell

BEFORE = bytes(3000)  # leaves 1096 bytes in the block


@row("A full disk accepts the part of a write that fits into the last block, and rejects the next write.",
     "1096", "ENOSPC", "4096", "3000", "True", faults=FULL)
def short_write() -> None:
    file = synced("log", BEFORE, os.O_APPEND)
    limit = resource.getrlimit(resource.RLIMIT_FSIZE)
    at(2)
    tell(result(os.write, file, BEFORE))
    tell(result(os.write, file, BEFORE))
    tell(str(os.fstat(file).st_size))
    at(4)
    tell(result(os.write, file, BEFORE))
    tell(str(resource.getrlimit(resource.RLIMIT_FSIZE) == limit))


@row("The same holds for pwrite, writev and pwritev, even if the write begins within the file.",
     "3096", "1096", "b'aab'", "596", faults=FULL)
def short_write_at_offset_or_of_buffers() -> None:
    files = [synced(name, BEFORE) for name in "abc"]
    at(2)
    tell(result(os.pwrite, files[0], bytes(10000), 1000))
    tell(result(os.writev, files[1], [b"a" * 1095, b"b" * 2000, b"c"]))
    tell(result(os.pread, files[1], 10, 4093))
    tell(result(os.pwritev, files[2], [BEFORE, BEFORE], 3500, os.RWF_DSYNC))


@row("The same holds for sendfile, splice and copy_file_range. A source that ends within the block is copied whole.",
     "1096", "1096", "1096", "10", faults=FULL)
def short_copy() -> None:
    source = synced("source", BEFORE)
    files = [synced(name, BEFORE) for name in "abcd"]
    pipe_out, pipe_in = os.pipe()
    os.write(pipe_in, BEFORE)
    at(2)
    tell(result(os.sendfile, files[0], source, 0, 3000))
    tell(result(os.splice, pipe_out, files[1], 3000))
    tell(result(os.copy_file_range, source, files[2], 3000, 0))
    tell(result(os.sendfile, files[3], source, 2990, 1 << 20))
