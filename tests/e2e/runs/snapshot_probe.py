#!/usr/bin/python3 -BS
"""An echo node that builds up kernel state during its init, and logs what it finds of it at its first request.

Each probe is a generator. The snapshot happens at its first yield, and it then yields its observations. The arguments
name the probes; the default is all but those in SPECIAL.
"""

import ctypes
import fcntl
import json
import mmap
import os
import select
import signal
import socket
import sys
import threading
import time
from pathlib import Path


def outcome(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return error.strerror


def in_child(work):
    child = os.fork()
    if child == 0:
        os._exit(work() or 0)
    return child


def connections(host, port):
    listener = socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True) if socket.has_dualstack_ipv6() else socket.create_server(("", port))
    time.sleep(0.1)
    pairs = [(socket.create_connection((host, port)), listener.accept()[0]) for _ in range(4)]
    for client, _ in pairs:
        client.send(b"unread")
    pairs[0][0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    pairs[1][0].shutdown(socket.SHUT_WR)
    pairs[2][0].close()
    pairs[3][1].recv(10)
    pairs[3][1].close()
    time.sleep(0.1)
    yield
    for _ in range(3):
        for end in (end for pair in pairs for end in pair if end.fileno() >= 0):
            yield (end.getsockname(), end.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY),
                   outcome(end.recv, 100, socket.MSG_DONTWAIT), outcome(end.send, b"more"))
        time.sleep(0.1)
    yield outcome(lambda: socket.create_connection((host, port)).getsockname())


def remote_tcp():
    yield from connections(PEER, 7000)


def local_tcp():
    yield from connections("127.0.0.1", 7001)


def large_transfer():
    listener = socket.create_server(("", 7002))
    time.sleep(0.1)
    client, server = socket.create_connection((PEER, 7002)), listener.accept()[0]
    client.sendall(bytes(300_000))
    server.recv(300_000, socket.MSG_WAITALL)
    yield
    client.setblocking(False)
    yield [outcome(client.send, bytes(100_000)) for _ in range(100)]


def unix_sockets():
    os.mkdir("sockets")
    listener, client = socket.socket(socket.AF_UNIX), socket.socket(socket.AF_UNIX)
    listener.bind("sockets/first")
    listener.listen()
    os.rename("sockets/first", "sockets/second")
    client.connect("sockets/second")
    server = listener.accept()[0]
    client.send(b"unread")
    client.shutdown(socket.SHUT_WR)
    yield
    later = socket.socket(socket.AF_UNIX)
    later.connect("sockets/second")
    yield server.getsockname(), server.recv(10), server.recv(10), later.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12)


def epoll_order():
    poller = select.epoll()
    events = [os.eventfd(0) for _ in range(5)]
    for event, mode in zip(events, (select.EPOLLET, select.EPOLLONESHOT, select.EPOLLET, 0, select.EPOLLET)):
        poller.register(event, select.EPOLLIN | mode)
    for event in events[:2]:
        os.eventfd_write(event, 1)
    poller.poll(0)
    for event in reversed(events[1:]):
        os.eventfd_write(event, 2)
    yield
    yield poller.poll(0), poller.poll(0), [os.eventfd_read(event) for event in events]


def stale_epoll_item():
    poller, drained, other = select.epoll(), os.eventfd(1), os.eventfd(0)
    for event in (drained, other):
        poller.register(event, select.EPOLLIN)
    poller.poll(0)
    os.eventfd_read(drained)
    yield
    for event in (other, drained):
        os.eventfd_write(event, 1)
    yield poller.poll(0)


def files():
    for directory in (".", os.path.dirname(__file__)):
        os.mkdir(f"{directory}/files")
        for name in "dbca":
            with open(f"{directory}/files/{name}", "w", encoding="utf-8") as file:
                file.write(name)
    os.link("files/a", "files/linked")
    os.symlink("nowhere", "files/dangling")
    os.chmod("files/b", 0)
    os.remove(__file__)
    deleted = os.open("files/c", os.O_RDWR)
    os.pwrite(deleted, b"far", 1 << 20)
    os.remove("files/c")
    shared = mmap.mmap(deleted, 4096)
    locked = os.open("files/d", os.O_RDWR | os.O_APPEND)
    fcntl.lockf(locked, fcntl.LOCK_EX, 5, 2)
    os.posix_fallocate(locked, 0, 100_000)
    yield
    shared[:1] = b"x"
    yield os.read(deleted, 1), os.lseek(deleted, 0, os.SEEK_HOLE), os.fstat(deleted), os.path.exists(__file__), os.statvfs(".").f_bfree
    for directory in (".", os.path.dirname(__file__)):
        yield [(entry.name, entry.inode(), entry.stat(follow_symlinks=False)) for entry in os.scandir(f"{directory}/files")]
    yield os.waitpid(in_child(lambda: outcome(fcntl.lockf, locked, fcntl.LOCK_EX | fcntl.LOCK_NB) is None), 0)


def memory():
    private, shared = mmap.mmap(-1, 8192, mmap.MAP_PRIVATE), mmap.mmap(-1, 8192)
    private[0] = private[4096] = shared[0] = 7
    key = ctypes.CDLL(None).pkey_alloc(0, 0)
    yield
    yield key, ctypes.CDLL(None).pkey_alloc(0, 0)
    private.madvise(mmap.MADV_DONTNEED, 0, 4096)
    os.waitpid(in_child(lambda: shared.__setitem__(4096, 8)), 0)
    yield private[0], private[4096], shared[0], shared[4096], id(bytes(1 << 20))


def processes():
    first = in_child(lambda: os.setsid() or in_child(signal.pause) and 0)
    os.waitpid(first, 0)
    zombies = [in_child(lambda: 3), in_child(lambda: os.kill(os.getpid(), signal.SIGTERM))]
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    os.kill(os.getpid(), signal.SIGUSR1)
    done = threading.Event()
    thread = threading.Thread(target=lambda: (in_child(signal.pause), done.wait()))
    thread.start()
    time.sleep(0.1)
    yield
    yield [(pid, os.getsid(int(pid)), os.getpgid(int(pid))) for pid in os.listdir("/proc") if pid.isdigit()]
    yield [os.waitpid(zombie, 0) for zombie in zombies], signal.sigtimedwait([signal.SIGUSR1], 0), os.listdir("/proc/self/fd")
    done.set()
    thread.join()


def user_namespace():
    def work():
        ctypes.CDLL(None).unshare(0x10000000)
        Path("/proc/self/uid_map").write_text("7 0 1")
        thread = threading.Thread(target=lambda: os.write(write, str((os.eventfd_read(go), threading.get_native_id(), os.getuid())).encode()))
        thread.start()
        thread.join()
    go, (read, write) = os.eventfd(0), os.pipe()
    in_child(work)
    time.sleep(0.1)
    yield
    os.eventfd_write(go, 1)
    yield os.read(read, 100)


def randomness():
    before = os.urandom(8).hex()
    yield
    yield f"before={before} after={os.urandom(8).hex()}"


def unsynced():
    print("found", *(f"{path}={path.read_text()}" for path in sorted(Path().rglob("[abc]"))), file=sys.stderr)
    os.makedirs("gone", exist_ok=True)
    for name in ("gone/a", "b"):
        Path(name).write_text("old")
    os.sync()
    os.remove("gone/a")
    os.rmdir("gone")
    Path("c").write_text("new")
    os.rename("c", "b")
    yield


def inotify():
    libc, created = ctypes.CDLL(None), 0x100
    instance = libc.inotify_init()
    for name in (b"dropped", b"watched"):
        os.mkdir(name)
        libc.inotify_add_watch(instance, name, created)
    libc.inotify_rm_watch(instance, 1)
    os.read(instance, 100)
    yield
    os.mkdir("watched/new")
    yield os.read(instance, 100), libc.inotify_add_watch(instance, b"dropped", created)


def netlink():
    with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM):
        yield


def peer_credentials():
    """A known difference: the node exits if it finds itself in the original, and so only a copy survives."""
    ends = socket.socketpair()
    yield
    if ends[0].getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED) != 0:
        sys.exit("this is the original")


USUAL = (user_namespace, processes, remote_tcp, local_tcp, unix_sockets, epoll_order, stale_epoll_item, files, inotify, memory, randomness)
SPECIAL = (large_transfer, netlink, peer_credentials, unsynced)
probes = [probe() for probe in USUAL + SPECIAL if probe.__name__ in sys.argv] or [probe() for probe in USUAL]
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    for probe in probes:
        if request["type"] == "init":
            PEER = request["node_ids"][request["node_ids"].index(request["node_id"]) - 1]
            next(probe)
        else:
            for seen in probe:
                print(probe.__name__, seen, file=sys.stderr)
    body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], "echo": request.get("echo")}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
