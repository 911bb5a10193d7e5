"""Rules that keep a fact in its one table: the names of faults and system calls, and the fields and kind of a run."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

import source_text

FAULTS = "sim/faults/"
CONSTANTS = FAULTS + "fault_names.h"
HELP = "tools/cli/help.cc"  # shows examples of what users type
CALL_NUMBERS = "sim/host/arch/call_numbers.h"
ABSENT_CALLS = "sim/host/arch/arm64/absent_calls.h"
ARCHITECTURES = ("sim/host/arch/arm64/", "sim/host/arch/x86_64/")
CONFIG = "tools/run/config.h"
CONFIG_TABLE = ("tools/run/config_fields.cc", "tools/run/config_json.cc", "tools/run/node_json.cc",
                "tools/run/script_json.cc")
# The resolver, and the code that declares, writes, reads and migrates run.json's config.
KNOWS_KIND = re.compile(r"tools/resolve/|tools/store/migrate\.cc|tools/run/(\w*config\.h|config_fields\.cc|\w+_json\.(cc|h))$")
# A kind of run is only visible through these names, whatever expression they are part of.
REVEALS_KIND = re.compile(r'\b([pP]rovenance|node_kind)\b(?!\.h")|\bnode_json\.h\b')
# The fields of run.json that only one kind of run has.
KIND_FIELDS = re.compile(r'"(client-place|command|compose|docker|serve|stack|test|workload-program)"')
# Where a word such as "stop" or "disk" means a fault, and not a message or a finding.
ABOUT_FAULTS = re.compile(r"(?i)\bf [!=]=|nemesis|\bfaults?_?\b[.\[]|Fault\b|asked_for|StruckBy")


def fault_names(files: Mapping[str, str]) -> Iterator[str]:
    rows = "\n".join(text for path, text in files.items() if path.startswith(FAULTS))
    names = set(re.findall(r'\.(?:name|f) = "([\w-]+)"', rows) + re.findall(r'= "([\w-]+)";', files.get(CONSTANTS, "")))
    for path, text in files.items():
        if path.startswith((FAULTS, HELP, "tests/")) or not path.endswith((".cc", ".h")):
            continue
        for number, line in enumerate(text.splitlines(), 1):
            code = line.split("//")[0]
            for name in sorted(names.intersection(re.findall(r'"([\w-]+)"', code))):
                if "-" in name or ABOUT_FAULTS.search(code):
                    yield f'{path}:{number}: "{name}" names a fault: use a trait of Nemesis, or {CONSTANTS}'


def call_numbers(files: Mapping[str, str]) -> Iterator[str]:
    """A unity build hides the missing include until the files of a unit change, and then only the arm64 build fails."""
    absent = set(re.findall(r"SYS_\w+", files.get(ABSENT_CALLS, "")))
    for path, text in files.items():
        names = absent.intersection(re.findall(r"SYS_\w+", text))
        if not names or not source_text.is_product_cpp(path) or path.startswith(ARCHITECTURES):
            continue
        included = [path]
        for each in included:
            included += set(re.findall(r'#include "([^"]+)"', files.get(each, ""))).difference(included)
        if CALL_NUMBERS not in included:
            yield f"{path}: arm64 lacks {min(names)}: include {CALL_NUMBERS}"


def config_fields(files: Mapping[str, str]) -> Iterator[str]:
    table = "\n".join(files.get(path, "") for path in CONFIG_TABLE)
    is_inside = False
    for number, line in enumerate(files.get(CONFIG, "").splitlines(), 1):
        is_inside = line == "struct RunConfig {" or is_inside and line != "};"
        member = re.match(r"  (?! |\w*Options)[\w:<>, ]*[\w>] (\w+)(?: = (?!Option\()[^;]*)?;", line)
        if is_inside and member and "not stored" not in line and not re.search(rf"config(\.|->){member[1]}\b", table):
            yield f'{CONFIG}:{number}: {member[1]} needs a row in {CONFIG_TABLE[0]}, or the comment "not stored"'


def kind_of_run(files: Mapping[str, str]) -> Iterator[str]:
    for path, text in files.items():
        if not path.startswith("tools/") or not source_text.is_product_cpp(path) or KNOWS_KIND.match(path):
            continue
        code = source_text.CPP_TOKEN.sub(lambda token: source_text.blank(token) if token["comment"] else token[0], text)
        has_json = re.search(r"\bConfigFields\b|\bConfigToJson\b(?!\(\w+\)\.Dump\(\))", code)
        for found in (*REVEALS_KIND.finditer(code), *(KIND_FIELDS.finditer(code) if has_json else ())):
            yield (f"{path}:{source_text.line_of(code, found.start())}: {found[0]}: only tools/resolve knows the kind "
                   "of run: ask the nodes for one of their NodeTraits")
