"""What rows are written with: what befalls the machines, what a program does on one, and what it tells.

The programs of a row run on two real machines' worth of Linux and as nodes of gyre; nothing here knows which.
"""

from __future__ import annotations

import errno
import socket
import sys
import threading
import time
from collections.abc import Callable
from typing import Any, NamedTuple

Program = Callable[[], None]
Fault = dict[str, Any]  # as in a file of `gyre test --faults`

PORT = 7000


class Row(NamedTuple):
    """A sentence that is true on Linux, and what shows it.

    A time in what is told ("after 3 s") may be off by `within` seconds and a tenth.
    """

    name: str
    group: str
    title: str
    programs: dict[str, Program]  # by the machine's name
    tells: tuple[str, ...]  # on Linux; of n1 first, then "n2: ..."
    faults: tuple[Fault, ...] = ()
    within: float = 0.5
    latency: float = 0.001  # seconds from one machine to another
    loss: float = 0.0  # the chance of a packet to be lost
    differs: str = ""  # why gyre tells something else
    # After a power failure: what is found; the endings that Linux shows; which of them gyre must show, too; and those that are
    # possible, but so rare that no test can wait for them.
    finds: Callable[[], str] | None = None
    endings: frozenset[str] = frozenset()
    often: frozenset[str] = frozenset()
    rarely: frozenset[str] = frozenset()
    while_running: bool = False  # the power fails then, and not after the program's end


ROWS: dict[str, Row] = {}


def row(title: str, *tells: str, faults: tuple[Fault, ...] = (), within: float = 0.5, latency: float = 0.001, loss: float = 0.0,
        differs: str = "", **others: Program) -> Callable[[Program], Program]:
    """Adds a row: the function is n1's program; those of other machines are given by name."""

    def add(program: Program) -> Program:
        _add(Row(name=program.__name__.replace("_", "-"), group=program.__module__, title=title, programs={"n1": program, **others},
                 tells=tells, faults=faults, within=within, latency=latency, loss=loss, differs=differs))
        return program

    return add


def power_row(title: str, finds: Callable[[], str], *endings: str, often: tuple[str, ...] = (), rarely: tuple[str, ...] = (),
              faults: tuple[Fault, ...] = (), while_running: bool = False, differs: str = "") -> Callable[[Program], Program]:
    """Adds a row about a power failure, after its program and its faults or while it runs: `finds` says what is left.

    Linux shows all the endings, if it is asked long enough. gyre shows no other ones, and those in `often` it does show.
    """

    def add(program: Program) -> Program:
        _add(Row(name=program.__name__.replace("_", "-"), group=program.__module__, title=title, programs={"n1": program}, tells=(),
                 faults=faults, differs=differs, finds=finds, endings=frozenset(endings), often=frozenset(often), rarely=frozenset(rarely),
                 while_running=while_running))
        return program

    return add


def _add(new: Row) -> None:
    assert new.name not in ROWS, f"two rows are called {new.name}"
    ROWS[new.name] = new


# What befalls machines, at a second of the run. The other end of each has the same names in gyre.


def fault(at: float, what: str, **members: object) -> Fault:
    return {"at": round(at * 1e9), "f": what, **members}


def deaf(at: float, **hears_not: str) -> Fault:
    """deaf(1, n1="n2"): from 1 s on nothing comes to n1 from n2."""
    return fault(at, "start-partition", grudge={name: others.split() for name, others in hears_not.items()})


def apart(at: float) -> Fault:
    """Neither of n1 and n2 hears the other."""
    return deaf(at, n1="n2", n2="n1")


def joined(at: float) -> Fault:
    return fault(at, "stop-partition")


def killed(at: float, *nodes: str) -> Fault:
    return fault(at, "kill", nodes=list(nodes))


def started(at: float) -> Fault:
    return fault(at, "start", files="kept")


def paused(at: float, *nodes: str) -> Fault:
    return fault(at, "pause", nodes=list(nodes))


def resumed(at: float) -> Fault:
    return fault(at, "resume")


def power_off(at: float, *nodes: str) -> Fault:
    return fault(at, "power-off", nodes=list(nodes))


def power_on(at: float) -> Fault:
    return fault(at, "power-on")


def bad_disk(at: float, kind: str) -> Fault:
    return fault(at, "start-disk-fault", kind=kind, nodes=["n1"])


def good_disk(at: float) -> Fault:
    return fault(at, "stop-disk-fault")


# What programs do.

_began = 0.0


def begin() -> None:
    """The run begins now."""
    global _began
    _began = time.monotonic()


def now() -> float:
    """Seconds since the run began, or since this program did if it was started again."""
    return time.monotonic() - _began


def at(second: float) -> None:
    """Sleeps until then."""
    time.sleep(max(0.0, second - now()))


def tell(text: object) -> None:
    print(f"tells {text}", file=sys.stderr, flush=True)


def result(call: Callable[..., object], *arguments: object) -> str:
    """What a call returns, or the name of its error."""
    try:
        value = call(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno or 0) or type(error).__name__
    return "ok" if value is None else str(value)


def timed(call: Callable[..., object], *arguments: object) -> str:
    """The same, with the time that it took."""
    begun = time.monotonic()
    text = result(call, *arguments)
    return f"{text} after {time.monotonic() - begun:.1f} s"


def connect(name: str = "n2", port: int = PORT) -> socket.socket:
    """A blocking connection to the machine of that name."""
    return socket.create_connection((socket.gethostbyname(name), port))


def serving(talk: Callable[[socket.socket], object]) -> Program:
    """A program that accepts connections, and talks on each as the function says."""

    def serve() -> None:
        server, kept = socket.create_server(("0.0.0.0", PORT)), []
        while True:
            kept.append(server.accept()[0])
            threading.Thread(target=talk, args=(kept[-1],), daemon=True).start()

    return serve


accept_all = serving(lambda connection: None)


def echo(connection: socket.socket) -> None:
    while data := connection.recv(1 << 16):
        connection.sendall(data)
