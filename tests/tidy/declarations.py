"""Rules that keep a fact in its one table: the names of faults, and the fields of a run."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

FAULTS = "sim/faults/"
CONSTANTS = FAULTS + "fault_names.h"
HELP = "tools/cli/help.cc"  # shows examples of what users type
CONFIG = "tools/run/config.h"
CONFIG_TABLE = ("tools/run/config_fields.cc", "tools/run/config_json.cc", "tools/run/node_json.cc",
                "tools/run/docker_run.cc", "tools/run/script_json.cc")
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


def config_fields(files: Mapping[str, str]) -> Iterator[str]:
    table = "\n".join(files.get(path, "") for path in CONFIG_TABLE)
    is_inside = False
    for number, line in enumerate(files.get(CONFIG, "").splitlines(), 1):
        is_inside = line == "struct RunConfig {" or is_inside and line != "};"
        member = re.match(r"  (?! |\w*Options)[\w:<>, ]*[\w>] (\w+)(?: = (?!Option\()[^;]*)?;", line)
        if is_inside and member and "not stored" not in line and not re.search(rf"config(\.|->){member[1]}\b", table):
            yield f'{CONFIG}:{number}: {member[1]} needs a row in {CONFIG_TABLE[0]}, or the comment "not stored"'
