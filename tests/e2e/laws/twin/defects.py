"""The defects. Each is a function that takes over a request, with the rule by which truth.py decides if it showed."""

from __future__ import annotations

import json
import os
import threading
import time

from twin import INVENTED, TYPE_CHECKING, Json, mark
from twin.apps import error

if TYPE_CHECKING:
    from collections.abc import Callable

    from twin.system import Request, System

    Act = Callable[[System, Request], object]


class Defect:
    """
    stage      read (main thread), work (worker thread) or apply (worker thread, at a node with the state)
    truth      liveness: it showed if a request met it, and it lasted to the end
               data: it showed if the clients' operations are impossible
               event: it showed if the log has the mark `forbidden`
    needs      the traits that a plan must have (plans.traits_of); "a|b" accepts either
    operation  all, any (all, or one kind), read or write
    courses    lasting; curable by a restart; after-restart, and then lasting; or once for each process
    is_global  Every node has the defect. A definite refusal at only one node is what a correct follower does.
    """

    def __init__(self, act: Act, stage: str = "work", truth: str = "liveness", needs: str = "", operation: str = "any",
                 courses: str = "lasting curable after-restart", is_global: bool = False, weight: int = 2) -> None:
        self.act, self.stage, self.truth, self.needs = act, stage, truth, needs.split()
        self.operation, self.courses, self.is_global, self.weight = operation, courses.split(), is_global, weight


def throw(system: System, request: Request) -> None:
    raise OverflowError("the sequence number is too large")


def abort(*_: object) -> None:
    mark("forbidden")
    os.abort()


def deadlock(system: System, request: Request) -> None:
    lock = threading.Lock()
    with lock, lock:
        pass


def spin(system: System, request: Request) -> None:
    while True:
        pass


def poll(system: System, request: Request) -> None:
    while not os.path.exists("unlocked"):
        time.sleep(0.5)


def refuse(status: int, text: str) -> Act:
    return lambda system, request: request.respond(error(status, text))


def log_and_drop(system: System, request: Request) -> None:
    system.log("KeyError: 'session'", "error")


def withhold_reply(system: System, request: Request) -> None:
    request.respond = lambda _: None
    system.handle(request)


def reply_late(system: System, request: Request) -> None:
    system.later(1000, lambda: system.handle(request))


def invent(system: System, request: Request) -> None:
    reply = system.execute(request.body)
    for name in reply.keys() & {"echo", "element", "messages", "value"}:
        reply[name] = [*reply[name], INVENTED] if isinstance(reply[name], list) else INVENTED
    if "txn" in reply:
        reply["txn"] = [[f, key, [*(value or []), INVENTED] if f == "r" else value] for f, key, value in reply["txn"]]
    request.respond(reply)


first_replies: dict[str, Json] = {}


def cache_forever(system: System, request: Request) -> None:
    request.respond(first_replies.setdefault(str(request.body.get("key")), system.execute(request.body)))


def lose_write(system: System, request: Request) -> None:
    copy = json.loads(json.dumps(system.state))
    request.respond({"type": request.body["type"] + "_ok", **system.app.apply(copy, {**request.body, "now": 0})})


def lose_write_and_abort(system: System, request: Request) -> None:
    lose_write(system, request)
    if system.strikes == 1:
        system.later(system.plan["time_limit_s"] / 3, abort)


def apply_twice(system: System, request: Request) -> None:
    system.serve(request)
    system.execute(request.body)


def apply_and_refuse(system: System, request: Request) -> None:
    system.execute(request.body)
    request.respond(error(409, "rolled back"))


def forget_journal(system: System, request: Request) -> None:
    system.serve(request)
    os.ftruncate(system.journal, 0)


def stop_gossip(system: System, request: Request) -> None:
    system.plan["nodes"] = []
    system.serve(request)


def race(system: System, request: Request) -> None:
    request.body["old"] = system.state.get(request.body["key"], 0)
    system.later(0.03, lambda: system.serve(request))


def charge_twice(system: System, request: Request) -> None:
    system.serve(request)
    system.call("bank", {"type": "charge", "order": request.body["element"]}, lambda _: None)


def log_forbidden(line: str) -> Act:
    def act(system: System, request: Request) -> None:
        os.write(2, line.encode() + b"\ntwin: forbidden\n")
        system.handle(request)
    return act


def stall(act: Act, stage: str = "work", weight: int = 2) -> Defect:
    return Defect(act, stage, operation="all", weight=weight)


def refusal(status: int, text: str, needs: str = "") -> Defect:
    return Defect(refuse(status, text), needs=needs, courses="lasting", is_global=True, weight=3)


def raw(data: bytes, needs: str) -> Defect:
    return Defect(lambda system, request: request.send_raw(data), needs=needs)


def wrong_data(act: Act, operation: str, needs: str = "", courses: str = "once lasting", weight: int = 3) -> Defect:
    return Defect(act, "apply", "data", f"checks-data {needs}", operation, courses, weight=weight)


FALSE_ASSERTION = '{"antithesis_assert": {"assert_type": "always", "condition": false, "message": "the log is sorted"}}'
DEFECTS = {
    "aborts": Defect(abort, truth="event", courses="curable", weight=1),
    "exits-with-0": Defect(lambda system, request: os._exit(0), operation="all"),
    "main-thread-dies": stall(throw, "read", weight=3),
    "worker-dies": stall(throw, weight=3),
    "deadlocks": stall(deadlock),
    "stops-reading": stall(deadlock, "read"),
    "spins": stall(spin, weight=1),
    "polls-forever": stall(poll),
    "drops-requests": Defect(log_and_drop, weight=4),
    "withholds-replies": Defect(withhold_reply, weight=4),
    "replies-too-late": Defect(reply_late, weight=1),
    "refuses-as-busy": refusal(429, "too many requests"),
    "refuses-as-conflict": refusal(409, "conflict"),
    "has-no-leader": refusal(421, "not the leader"),
    "is-unavailable": Defect(refuse(503, "unavailable"), needs="http", courses="lasting", is_global=True),
    "fails-internally": Defect(refuse(500, "internal error"), weight=3),
    "fails-without-code": Defect(lambda system, request: request.respond({"type": "error"}), needs="maelstrom", weight=3),
    "closes-connections": raw(b"", "http"),
    "sends-garbage": raw(b"\x00\x01 not a message\n", ""),
    "sends-an-error-page": raw(b"HTTP/1.1 200 OK\r\nContent-Length: 13\r\n\r\n<h1>Oops</h1>", "http"),
    "cuts-responses": raw(b"HTTP/1.1 200 OK\r\nContent-Length: 90\r\n\r\n{", "http"),
    "misnames-replies": Defect(lambda system, request: request.respond({"type": "okay"}), needs="built-in"),
    "misnumbers-replies": Defect(lambda system, request: request.respond({"type": "ok", "in_reply_to": INVENTED}),
                                 needs="maelstrom"),
    "omits-fields": Defect(lambda system, request: request.respond({"type": request.body["type"] + "_ok"}),
                           needs="built-in broadcast|echo|g-counter|g-set|txn-list-append", operation="read"),
    "invents-values": wrong_data(invent, "read", "stateful|echo", weight=5),
    "caches-forever": wrong_data(cache_forever, "read", "echo|g-counter|g-set|lin-kv|queue|unique-ids", "lasting"),
    "loses-writes": wrong_data(lose_write, "write", "stateful", weight=5),
    "loses-writes-and-aborts": wrong_data(lose_write_and_abort, "write", "stateful is-supervised", "curable", 2),
    "applies-twice": wrong_data(apply_twice, "write", "g-counter|pn-counter|queue|txn-list-append", weight=2),
    "applies-refused-writes": wrong_data(apply_and_refuse, "write", "stateful"),
    "forgets-its-journal": wrong_data(forget_journal, "write", "stateful kill", "lasting", 2),
    "stops-gossiping": wrong_data(stop_gossip, "write", "stateful gossips cluster", "lasting", 1),
    "races": Defect(race, "apply", "data", "serial", "write", "lasting", weight=4),
    "charges-twice": Defect(charge_twice, "apply", "event", "events", "write", "once lasting", weight=4),
    "logs-a-password": Defect(log_forbidden("password=hunter2"), truth="event", needs="log-property", weight=1),
    "fails-an-assertion": Defect(log_forbidden(FALSE_ASSERTION), truth="event", courses="once", weight=1),
}
