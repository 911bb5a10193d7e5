#!/usr/bin/env python3
"""Installs each package of $GYRE_PACKAGES, and uses it as the manual says. See README.md."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
GUIDE = ROOT / "docs/guides/your-own-workload"
PACKAGES = pathlib.Path(os.environ["GYRE_PACKAGES"]).resolve()
ARCHIVE = "mkdir ../gyre; tar -xf $PACKAGES/gyre-*-$(dpkg --print-architecture).tar.gz -C ../gyre --strip-components 1"


class Packages(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="packages-", dir=pathlib.Path.home())))
        self.project = self.home / "project"
        self.project.mkdir()
        self.path = "/usr/bin:/bin"

    def sh(self, line, fails=False):
        environment = {"PATH": self.path, "HOME": self.home, "PACKAGES": PACKAGES, "GUIDE": GUIDE, "LANG": "C.UTF-8",
                       "npm_config_offline": "true", "npm_config_update_notifier": "false", "GOPROXY": "off"}
        done = subprocess.run(["bash", "-ec", line], cwd=self.project, env=environment, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=1800, check=False)
        self.assertEqual(done.returncode != 0, fails, f"{line}\n{done.stdout}")
        return done.stdout

    def install(self, line, binaries):
        self.sh(line)
        self.path = f"{self.home / binaries}:{self.path}"

    def find_bug(self, gyre="gyre"):
        self.assertTrue(pathlib.Path(self.sh(f"{gyre} doc manual").strip(), "reference/workload-programs.md").is_relative_to(self.home))
        report = self.sh(f"{gyre} sweep --time-budget 600 --shrink-budget 600 --json", fails=True)
        result = json.loads(report.splitlines()[-1])
        self.assertEqual([failure["group"] for failure in result["failures"]], ["unexpected-result"], report)
        found, saved = (json.loads((self.project / path).read_text())["result"]["operations"]
                        for path in (f"{result['failures'][0]['store']}/run.json", result["seed_file"]))
        print(f"{found} operations shrank to {saved} ... ", end="", file=sys.stderr)
        self.assertLess(saved, found)
        self.assertIn(f"Replay: {gyre} replay {result['seed_file']}", report)

    def prove_fix(self, runner):
        self.assertIn("unexpected-result", self.sh(runner, fails=True))
        self.sh("sed -i 's/del holders.seat.  #.*/del holders[seat]; save()/' workload/seatd.py")
        self.sh(runner)

    def test_wheel(self):
        self.install("python3 -m venv ../venv; ../venv/bin/pip install --no-index $PACKAGES/*_$(uname -m).whl", "venv/bin")
        self.sh("gyre new python workload; test ! -e workload/gyre.py")
        self.find_bug()
        self.path = "/usr/bin:/bin"  # The test runner also works if the environment is not activated.
        self.prove_fix("cp $GUIDE/test_seats.py .; PYTHONPATH=/usr/lib/python3/dist-packages ../venv/bin/python -m pytest -q")
        self.sh("../venv/bin/pip uninstall --yes gyre-sim; test ! -e ../venv/bin/gyre")

    def test_npm_with_javascript(self):
        self.sh("npm init --yes; npm install --save-dev $PACKAGES/gyre-sim-*.tgz")
        self.sh("npx gyre new javascript workload; test ! -e workload/gyre.js")
        self.find_bug("npx gyre")
        self.prove_fix("cp $GUIDE/seats.test.mjs .; node --test seats.test.mjs")

    def test_npm_with_typescript_modules(self):
        self.sh("npm init --yes; npm pkg set type=module; npm install --save-dev $PACKAGES/gyre-sim-*.tgz")
        self.sh("npx gyre new typescript workload; test ! -e workload/gyre.js")
        self.find_bug("npx gyre")
        self.assertIn("import", (self.project / "workload/seats.js").read_text())
        self.prove_fix("cp $GUIDE/seats.test.mjs .; node --test seats.test.mjs")

    def test_debian_package(self):
        self.install("dpkg --extract $PACKAGES/gyre_*.deb ../root", "root/usr/bin")
        self.sh("gyre new python workload")
        self.find_bug()

    def test_meson_install(self):
        self.install("cp -r $PACKAGES/installed ../root", "root/usr/local/bin")
        self.sh("gyre new python workload")
        self.find_bug()

    def test_go_module(self):
        self.install(ARCHIVE, "gyre/bin")
        self.sh("gyre new go workload; go mod init service")
        self.find_bug()
        self.sh("""python3 -m zipfile --extract $PACKAGES/gyre-sim-*-go.zip third_party
                   go mod edit -require gyre-sim@v0.0.0 -replace gyre-sim=./third_party/gyre-sim
                   rm workload/gyre.go workload/seats
                   sed -i 's|"fmt"|&; . "gyre-sim"|' workload/seats.go
                   sed -i 's| workload/gyre.go||' gyre.toml
                   cp $GUIDE/seats_test.go workload""")
        self.prove_fix("go test -count=1 ./workload")

    def test_crate(self):
        self.install(ARCHIVE, "gyre/bin")
        self.sh("gyre new rust workload")
        self.find_bug()
        self.sh(r"""tar -xf $PACKAGES/gyre-sim-*.crate; rm workload/gyre.rs; mkdir workload/tests; cp $GUIDE/seats_test.rs workload/tests
                    sed -i '/^\[lib\]/,/^path/d' workload/Cargo.toml
                    printf '[dependencies]\ngyre-sim = { path = "../%s" }\n' gyre-sim-* >>workload/Cargo.toml""")
        self.prove_fix("cd workload; cargo test --offline")

    def test_maven_artifact(self):
        self.install(ARCHIVE, "gyre/bin")
        junit = "gyre.jar:tests:/usr/share/java/junit4.jar"
        self.sh(f"""mvn --offline --quiet --file $PACKAGES/gyre-sim-*.pom validate; cp $PACKAGES/gyre-sim-*[0-9].jar gyre.jar
                    gyre new java workload; rm workload/Gyre.java
                    sed -i 's| workload/Gyre.java| -cp gyre.jar|; s|-cp workload/classes|&:gyre.jar|' gyre.toml
                    javac -cp {junit} -d tests $GUIDE/SeatsTest.java""")
        self.find_bug()
        self.prove_fix(f"java -cp {junit} org.junit.runner.JUnitCore SeatsTest")


if __name__ == "__main__":
    result = unittest.main(verbosity=2, exit=False).result
    failed = len(result.failures + result.errors)
    print(f"packages: {result.testsRun - failed} passed, {failed} failed")
    sys.exit(failed > 0)
