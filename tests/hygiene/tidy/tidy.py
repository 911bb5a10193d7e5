#!/usr/bin/env python3
"""Checks what the compiler does not: include directions, bans, sizes, names, links and wording. See README.md."""

import argparse
import functools
import os
import re
import sys

sys.dont_write_bytecode = True  # The imports below must leave nothing in the source tree.

import declarations
import definitions
import documents
import planted
import wording

TOP_LEVEL = {"LICENSE", "README.md", "checkers", "docs", "meson.build", "meson_options.txt", "seeds", "sim", "tests", "tools",
             "workloads"}

# What the files of a folder may include, beside their own folder's. The longest matching name counts.
# The directories of the simulation, each of which may include those before it.
LAYERS = [f"sim/{name}" for name in ("base", "history", "events", "net", "test_output", "nodes", "faults", "clients", "loop")]
# Plain values of the host. Other directories include them without host.h, which reaches most of the host's headers.
HOST_VALUES = ["sim/host/source/line_report.h"] + [f"sim/host/tracee/{name}.h" for name in (
    "brief_pauses", "code_event", "logged_call", "machine_properties", "pause_points", "relocation", "thread_event")]
SIM = LAYERS + ["sim", "sim/host", "sim/host/debug", "sim/services"] + HOST_VALUES
CHECKERS = ["checkers", "checkers/kafka", "checkers/linearizable", "checkers/serial", "checkers/transactions"]
NODE = ["sim/init/fault_command.h", "sim/init/random_key.h", "sim/nodes", "sim/voidstar",
        "sim/test_output/report_options.h", "sim/test_output/sanitizer_report.h"]
# The rooms of the host, each of which may include those before it.
HOST = [f"sim/host/{room}" for room in ("arch", "clock", "tracee", "source", "files", "disk", "network", "code", "calls", "compute", "pauses", "machine",
                                        "threads", "start", "snapshot", "debug")]
# The directories of tools/, each of which may include those before it.
TOOLS = [f"tools/{name}" for name in (
    "secrets", "base", "containers/images", "containers/compose", "containers/engine", "wire", "trace", "run", "resolve", "store", "pack", "debug", "search/cause",
    "search/sweep", "search", "variants", "explain/words", "explain/story", "explain", "web/plot", "web", "workflow",
    "commits", "cli")]
MAY_INCLUDE = {
    "checkers": ["sim/base", "sim/history"],
    "checkers/kafka": ["sim/base", "sim/history", "checkers", "checkers/transactions"],
    "checkers/linearizable": ["sim/base", "sim/history", "checkers"],
    "checkers/serial": ["sim/base", "sim/history", "checkers"],
    "checkers/transactions": ["sim/base", "sim/history", "checkers"],
    "sim": [],
    **{room: LAYERS[:number] for number, room in enumerate(LAYERS)},
    "sim/host": ["sim/base", "sim/history"] + NODE + HOST,
    **{room: ["sim/base", "sim/history"] + NODE + HOST[:number] for number, room in enumerate(HOST)},
    "sim/init": ["sim/base/utf8.h"],
    "sim/loop": LAYERS[:-1] + ["sim/init/restart_policy.h"],
    "sim/voidstar": [],
    "sim/services": ["sim/base", "sim/history", "sim/nodes"],
    "tools": [],
    **{room: SIM + CHECKERS + ["workloads"] + TOOLS[:number] for number, room in enumerate(TOOLS)},
    "tools/containers/engine": SIM + ["sim/init/restart_policy.h", "sim/init/runtime_line.h"] + TOOLS[:4],
    "tools/trace": SIM + CHECKERS + ["workloads", "tools/base", "tools/secrets", "tools/wire"],
    "tools/secrets": ["sim/base"],
    "tools/wire": ["sim/base", "tools/secrets"],
    "workloads": SIM + CHECKERS,
}

# (what, where it is banned, where it is not, why)
BANS = [
    (r"#include <random>|std::(\w+_distribution|mt19937\w*|minstd_rand0?|default_random_engine|random_device)\b",
     "checkers sim tools workloads", "", "differs between standard libraries: use Draw (sim/base/rng.h)"),
    (r"std::(shuffle|sample|random_shuffle)\b|(?<![\w:.])s?rand\(", "checkers sim tools workloads", "",
     "differs between standard libraries: use Shuffle (sim/base/rng.h)"),
    (r"#include <chrono>|std::chrono|\b(clock_gettime|gettimeofday)\(|(?<![\w:.>])(std::)?time\((nullptr|NULL|0|&)",
     "checkers sim workloads", "sim/base/input_watch.cc sim/host sim/init workloads/own_time.cc workloads/own_time.h workloads/sdk",
     "wall time must not reach a record"),
    (r"std::hash<", "checkers sim workloads", "", "differs between standard libraries: use Hash64 (sim/base/digest.h)"),
    (r"(?<=[.>])(text|headline|reason|why)(\.text)?\.(r?find|starts_with|ends_with|contains)\((?!')"
     r"|\b(r?find|starts_with|ends_with|contains|StartsWith|EndsWith|StrContains)\(([^\"()]*, )?\" ?[a-z]+ [^\"]*\"",
     "tools/explain tools/resolve tools/run tools/search tools/variants tools/web", "tools/explain/words tools/run/histories tools/web/plot",
     "a text is not searched for what it says: ask tools/explain/words for the part, or whoever wrote it for the fact"),
    (r"\b(text|label|reason|words|why)\.(startsWith|endsWith|includes|match|search|indexOf)\("
     r"|\.(text|label|reason|words|why)\.split\((?!\"\\n\")|\.test\(([\w.]+\.)?(text|label|reason|words|why)\)",
     "tools/web/page", "", "a text is not searched for what it says: have the server send the fact"),
    (r"\bRunCommand\(", "tools", "tools/cli/command.cc tools/cli/command.h tools/cli/help.cc tools/cli/main.cc",
     "a command does not run another command: call a function of tools/workflow"),
    (r"\b(LatestIn|BehindLink)\(", "tools/workflow", "", "the latest run may be an older one: use the path from RunAndStore"),
    (r"\b(TODO|FIXME|XXX)\b", "checkers seeds sim tests tools workloads", "tests/hygiene/tidy tools/store/store.cc tools/web/vendor",
     "finish it or leave it out"),
]

MAX_LINES = 600
MAX_COLUMNS = 120
BAD_NAMES = re.compile(r"(^|[_-])(utils?|helpers?|managers?|commons?|misc)([_.-]|$)")
HASH_TABLE = re.compile(r"\b(?:flat_hash_(?:map|set)|unordered_(?:map|set|multimap|multiset))<")
SOURCES = (".cc", ".h")
CODE = SOURCES + (".py", ".build", ".sh", ".js")
TEXT = CODE + (".html", ".md", ".txt")


def files_of(root):
    """All files that are part of the tree, relative to root. A link to a directory counts as a file."""
    for folder, folders, names in os.walk(root):
        made = ("store", "__pycache__") if folder == root else ("__pycache__",)
        folders[:] = sorted(f for f in folders
                            if f in (".ci", ".github") or not f.startswith((".", "build")) and f not in made)
        for name in sorted(names + [f for f in folders if os.path.islink(os.path.join(folder, f))]):
            yield os.path.relpath(os.path.join(folder, name), root)


def read_tree(root):
    """The contents of each file by its path. They are empty for links, and for files that no rule reads."""
    files = dict.fromkeys(files_of(root), "")
    for path in files:
        if path.endswith(TEXT) and not os.path.islink(os.path.join(root, path)):
            with open(os.path.join(root, path), encoding="utf-8", errors="replace") as file:
                files[path] = file.read()
    return files


def within(path, folder):
    return path == folder or path.startswith(folder + "/")


@functools.cache
def room_of(path):
    """The folder of MAY_INCLUDE that a file is in, or None."""
    rooms = [room for room in MAY_INCLUDE if within(path, room)]
    return max(rooms, key=len) if rooms else None


def check_includes(path, lines, exists):
    room = room_of(path)
    for number, line in enumerate(lines, 1):
        found = re.match(r'\s*#include "([^"]+)"', line)
        if not found:
            continue
        target = found.group(1)
        if target.startswith("absl/"):
            continue
        if not exists(target) and not path.startswith("tests/"):
            yield f"{path}:{number}: \"{target}\": name a header by its path from the root"
            continue
        if room is None or room_of(target) == room:
            continue
        allowed = [entry for entry in MAY_INCLUDE[room] if entry == target or room_of(target) == entry]
        if not allowed:
            yield f"{path}:{number}: {room} may not include {target}: see docs/internals/architecture.md"


def check_bans(path, lines):
    for pattern, where, but, why in BANS:
        if not any(within(path, folder) for folder in where.split()):
            continue
        if any(within(path, folder) for folder in but.split()):
            continue
        for number, line in enumerate(lines, 1):
            code = line if "TODO" in pattern else line.split("//")[0]
            found = re.search(pattern, code)
            if found:
                yield f"{path}:{number}: {found.group(0).strip()}: {why}"


def hash_tables(lines):
    """Names that are declared as hash tables, as far as a regular expression can tell."""
    text = re.sub(r"//[^\n]*", "", "\n".join(lines))
    for found in HASH_TABLE.finditer(text):
        depth, at = 1, found.end()
        while at < len(text) and depth > 0:
            depth += {"<": 1, ">": -1}.get(text[at], 0)
            at += 1
        name = re.match(r"[&\s]*(\w+)\s*[;{=,)]", text[at:])
        if name:
            yield name.group(1)


def check_hash_order(path, lines, header_lines):
    names = set(hash_tables(lines)) | set(hash_tables(header_lines))
    for number, line in enumerate(lines, 1):
        loop = re.search(r"for \(.*[^:]:\s*(?:\w+(?:\.|->))*(\w+)\)", line.split("//")[0])
        begin = re.search(r"\b(\w+)(?:\.|->)c?begin\(\)", line.split("//")[0])
        for found in (loop, begin):
            if not found or found.group(1) not in names:
                continue
            near = lines[max(0, number - 3):number]
            if not any("any order:" in each for each in near):
                yield f"{path}:{number}: {found.group(1)} is a hash table: its order must not escape"


def check_citations(path, lines, paths):
    """A document that a comment cites must exist: named by its path from the root, or from the file's own folder."""
    for number, line in enumerate(lines, 1):
        for cited in re.findall(r"[\w./-]+\.md\b", line.partition("//")[2]):
            near = os.path.normpath(os.path.join(os.path.dirname(path), cited))
            if cited not in paths and near not in paths:
                yield f"{path}:{number}: {cited}: there is no such file"


def check_shape(path, lines):
    if BAD_NAMES.search(os.path.basename(path)):
        yield f"{path}: the name says nothing: name the thing"
    if not path.endswith(SOURCES + (".py",)):
        return
    if len(lines) > MAX_LINES and "Longer than 600 lines:" not in "\n".join(lines[:40]):
        yield f"{path}: {len(lines)} lines, more than {MAX_LINES}, and does not say why"
    for number, line in enumerate(lines, 1):
        if len(line) > MAX_COLUMNS and path.endswith(SOURCES):
            yield f"{path}:{number}: {len(line)} columns, more than {MAX_COLUMNS}"


def check_top_level(paths):
    names = {path.split("/")[0] for path in paths if not path.startswith(".")}
    for name in sorted(names - TOP_LEVEL):
        yield f"{name}: not a name of the top level"
    for name in sorted(TOP_LEVEL - names):
        yield f"{name}: missing from the top level"


def each_file(endings, check):
    """Makes a rule from check(path, lines, files)."""
    return lambda files: (breach for path, text in files.items() if path.endswith(endings)
                          for breach in check(path, text.splitlines(), files))


def header_of(path, files):
    return files.get(path[:-3] + ".h", "").splitlines() if path.endswith(".cc") else []


# A rule takes the result of read_tree, and yields one line for each breach.
RULES = {
    "bans": each_file(CODE, lambda path, lines, files: check_bans(path, lines)),
    "call-numbers": declarations.call_numbers,
    "citations": each_file(SOURCES, check_citations),
    "config-fields": declarations.config_fields,
    "fault-names": declarations.fault_names,
    "function-length": definitions.check_function_length,
    "hash-order": each_file(SOURCES, lambda path, lines, files: check_hash_order(path, lines, header_of(path, files))),
    "includes": each_file(SOURCES, lambda path, lines, files: check_includes(path, lines, files.__contains__)),
    "journal-readers": definitions.check_journal_readers,
    "kind-of-run": declarations.kind_of_run,
    "links": documents.check_links,
    "readme-length": documents.check_readme_length,
    "shape": each_file("", lambda path, lines, files: check_shape(path, lines)),
    "top-level": check_top_level,
    "type-names": definitions.check_type_names,
    "words": wording.check_words,
}


def self_test():
    failures = planted.self_test(RULES)
    for failure in failures:
        print(f"tidy --self-test: {failure}")
    print(f"tidy --self-test: {len(planted.PLANTED)} planted breaches, {len(failures)} failures")
    return 1 if failures else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    what = parser.add_mutually_exclusive_group(required=True)
    what.add_argument("root", nargs="?", metavar="ROOT", help="print each breach in this tree; exit with 1 if there is any")
    what.add_argument("--self-test", action="store_true", help="only check that each rule finds its planted breaches")
    parser.add_argument("--only", action="append", choices=RULES, metavar="RULE",
                        help=f"check only this rule (repeatable): {', '.join(RULES)}")
    arguments = parser.parse_args()
    if arguments.self_test:
        return self_test()
    files = read_tree(arguments.root)
    breaches = [f"{breach} [{name}]" for name in arguments.only or RULES for breach in RULES[name](files)]
    for breach in breaches:
        print(breach)
    print(f"tidy: {len(breaches)} breaches")
    return 1 if breaches or (not arguments.only and self_test()) else 0


if __name__ == "__main__":
    sys.exit(main())
