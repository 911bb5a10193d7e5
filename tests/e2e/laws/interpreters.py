"""The ways to start the program under test.

A script imports the name of the bug from a module, and then starts the compiled program. So one program serves all
interpreters, and the fix is in a file that gyre's command line does not name.
"""

from __future__ import annotations

from dataclasses import dataclass

SHELL = """. "${0%/*}/settings.sh" || exit 6
IDS_BUG=$bug exec "${0%/*}/ids" "$@"
"""
PYTHON = """import os, sys
here = os.path.dirname(os.path.abspath(__file__))
%s
os.execve(here + "/ids", ["ids", *sys.argv[1:]], {**os.environ, "IDS_BUG": settings.bug})
"""
NODE = """const env = {...process.env, IDS_BUG: require("./settings.js").bug};
const child = require("child_process").spawn(__dirname + "/ids", process.argv.slice(2), {env, stdio: "inherit"});
process.once("SIGTERM", () => child.kill());
child.on("exit", (status, signal) => signal ? process.kill(process.pid, signal) : process.exit(status));
"""


@dataclass(frozen=True)
class Interpreter:
    command: str
    script: str = ""
    text: str = ""
    module: str = ""
    assignment: str = 'bug="%s"\n'  # the text of the module
    needs: str = "sh"
    weight: int = 2


def python(command: str, imports: str = "import settings", module: str = "app/settings.py") -> Interpreter:
    return Interpreter(command, "app/start.py", "#!/usr/bin/env python3\n" + PYTHON % imports, module, needs="python3")


INTERPRETERS = {
    "compiled": Interpreter("{project}app/ids", weight=12),
    "sh": Interpreter("{project}app/start.sh", "app/start.sh", "#!/bin/sh\n" + SHELL, "app/settings.sh", weight=4),
    "bash": Interpreter("bash {project}app/start.sh", "app/start.sh", SHELL, "app/settings.sh"),
    "env-shebang": python("{project}app/start.py"),
    "python-script": python("python3 -S {project}app/start.py"),
    "python-module": python("python3 -S -m app.start", "from app import settings"),
    "python-sibling": python("python3 -S {project}app/start.py", 'sys.path.append(here + "/../lib")\nimport settings',
                             "lib/settings.py"),
    "node": Interpreter("node {project}app/start.js", "app/start.js", NODE, "app/settings.js", 'exports.bug = "%s";\n',
                        needs="node", weight=1),
}
