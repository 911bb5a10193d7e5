"""Machines of one network: each has a kernel's network of its own, and what it sends passes through our hands."""

from __future__ import annotations

import ctypes
import fcntl
import os
import socket
import struct
import subprocess
from typing import Any

_LIBC = ctypes.CDLL(None, use_errno=True)
_NEW_NETWORK, _NEW_HOST_NAME = 0x40000000, 0x04000000
_TUNSETIFF, _TAP_WITHOUT_HEADER = 0x400454CA, 0x1002
_IP = b"\x08\x00"


def _enter(namespace: int, kind: int) -> None:
    if _LIBC.setns(namespace, kind) != 0:
        raise OSError(ctypes.get_errno(), "setns")


def address(number: int) -> str:
    return f"10.0.0.{number}"


class Network:
    """The network of the machine with this number and name, and the cable to it."""

    def __init__(self, number: int, name: str) -> None:
        self.number = number
        self._home = [(os.open(f"/proc/thread-self/ns/{file}", os.O_RDONLY | os.O_CLOEXEC), kind)
                      for file, kind in (("net", _NEW_NETWORK), ("uts", _NEW_HOST_NAME))]
        if _LIBC.unshare(_NEW_NETWORK | _NEW_HOST_NAME) != 0:
            raise OSError(ctypes.get_errno(), "unshare")
        socket.sethostname(name)
        self.cable = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK | os.O_CLOEXEC)
        fcntl.ioctl(self.cable, _TUNSETIFF, struct.pack("16sH22x", b"eth0", _TAP_WITHOUT_HEADER))
        with open("/proc/sys/net/ipv6/conf/eth0/disable_ipv6", "w", encoding="ascii") as file:
            file.write("1")
        settings = ["link set lo up", f"addr add {address(number)}/24 brd + dev eth0",
                    f"link set eth0 address 02:00:00:00:00:{number:02x} up"]
        subprocess.run(["ip", "-batch", "-"], input="\n".join(settings), text=True, check=True)
        self._own = [(os.open(f"/proc/thread-self/ns/{file}", os.O_RDONLY | os.O_CLOEXEC), kind)
                     for file, kind in (("net", _NEW_NETWORK), ("uts", _NEW_HOST_NAME))]
        self._leave()

    def _leave(self) -> None:
        for namespace, kind in self._home:
            _enter(namespace, kind)

    def start(self, command: list[str], **options: Any) -> subprocess.Popen[bytes]:
        """Starts a program on this machine."""
        for namespace, kind in self._own:
            _enter(namespace, kind)
        try:
            program: subprocess.Popen[bytes] = subprocess.Popen(command, **options)
            return program
        finally:
            self._leave()

    def unplug(self) -> None:
        """Nothing comes from this machine any more, and it is forgotten when its programs have ended."""
        for descriptor, _ in [(self.cable, 0), *self._own, *self._home]:
            os.close(descriptor)


def _checksum(data: bytes) -> bytes:
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    return struct.pack("!H", -total % 0xffff)


def reset_after(frame: bytes) -> bytes | None:
    """The reset that a middlebox would send back to the sender of a TCP segment. None for other frames."""
    if not is_ip(frame) or frame[23] != socket.IPPROTO_TCP:
        return None
    addresses, segment = frame[30:34] + frame[26:30], frame[34:]
    tcp = segment[2:4] + segment[0:2] + segment[8:12] + struct.pack("!IBBH", 0, 0x50, 0x04, 0)
    tcp += _checksum(addresses + struct.pack("!HH", socket.IPPROTO_TCP, 20) + tcp) + bytes(2)
    header = struct.pack("!BBHIBB", 0x45, 0, 40, 0, 64, socket.IPPROTO_TCP)
    return frame[6:12] + frame[0:6] + _IP + header + _checksum(header + addresses) + addresses + tcp


def speaker(frame: bytes) -> int:
    return frame[11]


def hearers(frame: bytes, numbers: list[int]) -> list[int]:
    """The machines that a frame is for."""
    return [n for n in numbers if n != frame[11] and (frame[5] == n or frame[0] & 1)]


def is_ip(frame: bytes) -> bool:
    """Whether a filter of IP packets would see it; questions for an Ethernet address pass."""
    return frame[12:14] == _IP
