"""The test polls every 20 ms until a child's pid file exists, and may read it between its creation and its write.

Report: kirodotdev/KiroCrew#10954. With "fixed" it polls until the file has content.
"""

import subprocess
import sys
import tempfile
import time
from pathlib import Path

CHILD = "import os, pathlib, sys; pathlib.Path(sys.argv[1]).write_text(str(os.getpid())); sys.stdin.read()"


def main() -> None:
    fixed = sys.argv[1:] == ["fixed"]
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "child.pid")
        with subprocess.Popen([sys.executable, "-c", CHILD, path], stdin=subprocess.PIPE) as child:
            deadline = time.monotonic() + 5
            while not path.exists() or (fixed and not path.read_text()):
                if not fixed and time.monotonic() > deadline:
                    sys.exit("no pid file after 5 s")
                time.sleep(0.02)
            text = path.read_text()
            if text != str(child.pid):
                sys.exit(f"the pid file holds {text!r}")


if __name__ == "__main__":
    main()
