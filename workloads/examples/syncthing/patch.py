#!/usr/bin/env python3
"""Copies `syncthing` from PATH to ./syncthing-patched, without its start-up benchmark. Supports x86-64 only.

The benchmark hashes data until 450 ms have passed. Computation takes almost no virtual time, so in gyre the loop costs
about 10 s of CPU time at each start. The original works too, but a sweep starts it hundreds of times.
"""

import pathlib
import re
import shutil
import struct
import subprocess
import sys

RETURN_ZERO = b"\x0f\x57\xc0\xc3"  # xorps xmm0, xmm0; ret

original = shutil.which("syncthing") or sys.exit("syncthing is not on PATH")
headers = subprocess.check_output(["readelf", "-hSW", original], text=True, stderr=subprocess.DEVNULL)
if "X86-64" not in headers:
    sys.exit(f"{original} is not an x86-64 program")
sections = {name: int(offset, 16) for name, offset in re.findall(r"(\.\S+) +PROGBITS +\w+ (\w+)", headers)}
data = bytearray(pathlib.Path(original).read_bytes())

# Go's function table is also present in a stripped binary.
table = sections[".gopclntab"]
count, _, _, names, _, _, _, functions = struct.unpack_from("<8Q", data, table + 8)
for index in range(count):
    entry, record = struct.unpack_from("<2I", data, table + functions + 8 * index)
    name = table + names + struct.unpack_from("<i", data, table + functions + record + 4)[0]
    if data[name:data.index(0, name)].endswith(b"/lib/ur.CpuBench"):
        struct.pack_into("4s", data, sections[".text"] + entry, RETURN_ZERO)
        break
else:
    sys.exit(f"{original} has no function ur.CpuBench")

copy = pathlib.Path("syncthing-patched")
copy.write_bytes(data)
copy.chmod(0o755)
