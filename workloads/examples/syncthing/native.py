#!/usr/bin/env python3
"""Reproduces the loss without gyre, with the unpatched Syncthing on loopback. Exits with 1 if an edit is lost.

Three devices edit a shared file while they are offline. All edits must survive, two of them in conflict copies. The two
devices that lose the conflict come online together. `native.py control` starts them 6 s apart.
"""

import os
import sys
import tempfile
import time

import device

ADDRESSES = {name: f"127.0.0.1:{23870 + index}" for index, name in enumerate(device.NAMES)}


def sync(delays):
    """Starts each device after its delay. Stops the devices 15 s later, and returns the files that they all have."""
    processes = []
    try:
        for name, delay in delays.items():
            time.sleep(delay)
            with open(f"{name}/log", "w") as log:
                processes.append(device.start("syncthing", name, log))
        time.sleep(15)
    finally:
        for process in processes:
            process.terminate()
            process.wait()
    folders = [device.files(name) for name in device.NAMES]
    assert all(folder == folders[0] for folder in folders), f"the devices have not converged: {folders}"
    return folders[0]


with tempfile.TemporaryDirectory() as directory:
    os.chdir(directory)
    device.generate_keys()
    for name, address in ADDRESSES.items():
        device.configure(name, address, ADDRESSES)
    device.append("n2", "notes.txt", "original")
    sync({"n2": 0, "n1": 2, "n0": 0})
    for name in device.NAMES:  # n2 edits last, so n2 wins the conflict.
        device.append(name, "notes.txt", f"edit-of-{name}")
        time.sleep(0.05)
    files = sync({"n2": 0, "n1": 2, "n0": 6 if "control" in sys.argv else 0})
    print("every device has", files)
    for name in device.NAMES:
        with open(f"{name}/log") as log:
            print(*(f"{name}: {line}" for line in log if "existing conflict copy" in line), sep="", end="")
    lost = {f"edit-of-{name}" for name in device.NAMES}.difference(*files.values())
    print("lost:", ", ".join(sorted(lost)) or "nothing")
    sys.exit(bool(lost))
