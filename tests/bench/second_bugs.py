"""A second, unrelated bug for each project of edit_projects.py. It shows in some full runs, but rarely in a shrunk run."""

from __future__ import annotations

from pathlib import Path

from edit_projects import FOLDER, NOTES_TEST, QUEUE, SEATD, Edit, before


def sampled_trace(file: str, line: str, one_in: int) -> Edit:
    """The node traces a sample of its clients' requests, and crashes on a missing field."""
    indent = line[:len(line) - len(line.lstrip())]
    return before(file, line, f'{indent}if message["src"][0] == "c" and int(__import__("os").urandom(3).hex(), 16) % {one_in} == 0:\n'
                  f'{indent}    trace = message["trace_id"]')


def short_id_in_c(file: str) -> Edit:
    """Another flaky check: a random id loses its leading zero."""
    return Edit(file, "int main(void) {", "#include <assert.h>\n#include <stdio.h>\n#include <unistd.h>\nint main(void) {\n"
                '  unsigned id;\n  getentropy(&id, sizeof id);\n  assert(snprintf(NULL, 0, "%x", id) == 8);')


def short_id_in_python(file: str) -> Edit:
    return before(file, "    main()", '    assert len("%x" % __import__("os").urandom(1)[0]) == 2, "the id is too short"')


RANDOM_ID = "head -c 6 /dev/urandom | md5sum"
SECOND_BUGS = [
    sampled_trace("node.py", '        if "in_reply_to" in body:', 800),
    sampled_trace("lease_node.py", '            if body["type"] == "init":', 6000),
    sampled_trace("shop.py", '    request = message["body"]', 300),
    before("node.h", "    json reply;", '    if (message.at("src").get<std::string>()[0] == \'c\' && arc4random_uniform(800) == 0) '
           'std::cerr << message.at("trace_id");'),
    # These two have a model. The saved failure is not a wrong result of this operation.
    Edit(SEATD, "status = 409", 'status = 500 if (action, seat) == ("release", "2") and list(holders.values()) == ["bob"] * 3 else 409'),
    before("registers.py", "            return None if", '            if op["key"] == 2 and op.get("value", 0) % 100 == 33:\n                return "OK"'),
    short_id_in_c("count.c"), short_id_in_c("lock_order.c"), short_id_in_python(FOLDER), short_id_in_python(QUEUE),
    before(NOTES_TEST, "ask ada", 'case $key in 00*) echo "error: the key is not a valid octal number"; exit 2;; esac'),
    Edit("reconnect/compose.yaml", "exit 1; }", f'exit 1; }}; if {RANDOM_ID} | grep -q ^00; then echo "the id is too short"; exit 2; fi'),
    # A watchdog kills a healthy etcd.
    before("start.sh", "exec etcd", f"if {RANDOM_ID} | grep -q '^[01]'; then (sleep 9; kill -9 $$) & fi"),
]


def second_bug_of(name: str, sources: Path) -> Edit:
    """Returns the first bug whose file the project has. Two projects share all files of the Compose guide."""
    bugs = [bug for bug in SECOND_BUGS if (sources / bug.file).exists()]
    return next((bug for bug in bugs if bug.file.startswith(f"{name}/")), bugs[0])
