#!/usr/bin/env python3
"""Reproduces the duplicate without gyre. It needs mosquitto_pub and mosquitto_sub.

One QoS 2 message crosses a bridge. A proxy drops the PUBCOMP and closes the connection. It also closes the bridge's
next connection. In the control, that next connection succeeds. Both brokers keep running, with default limits.
"""

import contextlib
import select
import socket
import subprocess
import tempfile
import threading
import time

REMOTE, LOCAL = 21880, 21881
PUBCOMP = b"\x70\x02"


def forward(listener, drop_pubcomp):
    with listener.accept()[0] as bridge, socket.create_connection(("127.0.0.1", REMOTE)) as remote:
        while True:
            source = select.select([bridge, remote], [], [])[0][0]
            data = source.recv(65536)
            if drop_pubcomp and data.startswith(PUBCOMP):
                print("The proxy drops the PUBCOMP.")
                return
            if not data:
                return
            (remote if source is bridge else bridge).sendall(data)


def proxy(listener, failed_reconnects):
    forward(listener, drop_pubcomp=True)
    for _ in range(failed_reconnects):
        listener.accept()[0].close()
    with contextlib.suppress(ConnectionError):  # The brokers are killed at the end.
        forward(listener, drop_pubcomp=False)


def trial(stack, failed_reconnects):
    def start(command, **options):
        process = stack.enter_context(subprocess.Popen(command, stderr=subprocess.DEVNULL, text=True, **options))
        stack.callback(process.kill)
        time.sleep(1)
        return process

    def start_broker(port, *lines):
        with open(f"{directory}/{port}.conf", "w") as file:
            print(f"listener {port} 127.0.0.1", "allow_anonymous true", *lines, sep="\n", file=file)
        start(["mosquitto", "-c", file.name])

    directory = stack.enter_context(tempfile.TemporaryDirectory())
    listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
    threading.Thread(target=proxy, args=(listener, failed_reconnects), daemon=True).start()
    start_broker(REMOTE)
    start_broker(LOCAL, "connection bridge", f"address 127.0.0.1:{listener.getsockname()[1]}", "cleansession false",
                 "restart_timeout 1", "topic test out 2")
    subscriber = start(f"mosquitto_sub -h 127.0.0.1 -p {REMOTE} -t test -q 2 -W 10".split(), stdout=subprocess.PIPE)
    subprocess.run(f"mosquitto_pub -h 127.0.0.1 -p {LOCAL} -t test -q 2 -m once".split(), check=True)
    print(f"Failed reconnects: {failed_reconnects}. The subscriber received {subscriber.stdout.read().split()}.")


for failed_reconnects in 1, 0:
    with contextlib.ExitStack() as stack:
        trial(stack, failed_reconnects)
