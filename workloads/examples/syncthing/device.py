#!/usr/bin/env python3
"""`device.py keys` generates the keys of three devices. `device.py serve NAME` runs one device in gyre.

A device keeps Syncthing running, and appends to files in its folder when the workload requests it.
"""

import json
import os
import pathlib
import shutil
import signal
import socketserver
import subprocess
import sys
import threading
import time

NAMES = ["n0", "n1", "n2"]
DISABLED = ["globalAnnounceEnabled", "localAnnounceEnabled", "announceLANAddresses", "relaysEnabled", "natEnabled",
            "crashReportingEnabled"]


def generate_keys():
    """Keeps existing keys, because a seed replays only with the same keys."""
    for name in NAMES:
        home = pathlib.Path("keys", name)
        if not (home / "id").exists():
            subprocess.run(["syncthing", "generate", "--home", home, "--no-port-probing"], check=True,
                           stdout=subprocess.DEVNULL)
            (home / "config.xml").unlink()
            (home / "id").write_bytes(subprocess.check_output(["syncthing", "device-id", "--home", home]).strip())


def configure(name, listen, addresses):
    """Disables all traffic to other hosts, shortens the delays, and sets no limit on the number of conflict copies."""
    folder = pathlib.Path(name, "folder").absolute()
    (folder / ".stfolder").mkdir(parents=True, exist_ok=True)
    shutil.copytree(f"keys/{name}", name, dirs_exist_ok=True)
    peers = {pathlib.Path("keys", each, "id").read_text(): address for each, address in addresses.items()}
    pathlib.Path(name, "config.xml").write_text(f"""<configuration version="51">
<folder id="f" path="{folder}" type="sendreceive" rescanIntervalS="60" fsWatcherEnabled="true" fsWatcherDelayS="1">
{"".join(f'<device id="{id}"/>' for id in peers)}<maxConflicts>-1</maxConflicts></folder>
{"".join(f'<device id="{id}"><address>tcp://{address}</address></device>' for id, address in peers.items())}
<gui enabled="false"/>
<options><listenAddress>tcp://{listen}</listenAddress>{"".join(f"<{each}>false</{each}>" for each in DISABLED)}
<urAccepted>-1</urAccepted><autoUpgradeIntervalH>0</autoUpgradeIntervalH><stunKeepaliveStartS>0</stunKeepaliveStartS>
<reconnectionIntervalS>5</reconnectionIntervalS></options></configuration>""")


def start(program, name, stdout=None):
    # With STMONITORED, Syncthing runs as a single process.
    return subprocess.Popen([program, "serve", "--home", name, "--no-browser", "--no-upgrade", "--no-restart"],
                            env={**os.environ, "STMONITORED": "yes"}, stdout=stdout)


def append(name, file, line):
    with open(f"{name}/folder/{file}", "a") as stream:
        stream.write(f"{line}\n")


def files(name):
    return {path.name: path.read_text().split() for path in sorted(pathlib.Path(name, "folder").glob("[!.]*"))}


def serve(name):
    class Handler(socketserver.StreamRequestHandler):
        timeout = 2

        def handle(self):
            op = json.loads(self.rfile.readline())
            result = append(name, op["file"], op["line"]) if op["f"] == "append" else files(name)
            self.wfile.write(json.dumps(result).encode() + b"\n")

    configure(name, "0.0.0.0:22000", {each: f"{each}:22000" for each in NAMES})
    socketserver.TCPServer.allow_reuse_address = True
    threading.Thread(target=socketserver.TCPServer(("", 8000), Handler).serve_forever, args=(60,), daemon=True).start()
    stopping = []
    signal.signal(signal.SIGTERM, lambda *_: stopping.append(True))
    program = pathlib.Path(__file__).absolute().with_name("syncthing-patched")
    while (status := start(program, name).wait()) == -signal.SIGKILL and not stopping:
        time.sleep(1)
    sys.exit(status)


if __name__ == "__main__":
    {"keys": generate_keys, "serve": serve}[sys.argv[1]](*sys.argv[2:])
