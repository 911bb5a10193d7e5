#!/usr/bin/env python3
"""Measures what gyre can do in each runtime, prints the row, and compares it with the table in docs/results.md."""

import os
import re
import subprocess
import sys
import unittest
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/e2e/runs"))
import runs  # noqa: E402
import tiers  # noqa: E402

INSTALLED = Path(os.environ.get("GYRE_BUILD", "build")).resolve() / "runtimes"


class Language(NamedTuple):
    """The command prints "lost update" and fails if two threads race. With RACE=no, they run one after the other."""

    command: str
    files: dict
    line: str  # of the race
    prepare: str = "true"


# Each runner makes enough system calls that its start is worth sharing.
PYTHON = Language("python -BS runner.py", {"runner.py": """import os, threading
for _ in range(1200):
    os.stat(".")
import zähler
""", "zähler.py": """import os, threading
total = 0
def plus_one(value):
    return value + 1
def work():
    global total
    for _ in range(300):
        total = plus_one(total)
threads = [threading.Thread(target=work) for _ in range(2)]
for thread in threads:
    thread.start()
    if os.environ["RACE"] == "no":
        thread.join()
for thread in threads:
    thread.join()
assert total == 600, "lost update"
"""}, r"zähler\.py:[348]")
NODE = Language("node runner.js", {"runner.js": """for (let i = 0; i < 1200; i++) require("fs").statSync(".");
require("./count.js");
""", "count.js": """const fs = require("fs");
const { Worker, isMainThread, parentPort } = require("worker_threads");
function add(times) {
  const total = fs.statSync("total").size;
  fs.truncateSync("total", total + 1);
  if (times > 1) add(times - 1);
}
if (isMainThread) {
  fs.writeFileSync("total", "");
  const worker = new Worker(__filename);
  worker.once("message", () => {
    worker.postMessage(5);
    const done = new Promise((resolve) => worker.once("message", resolve));
    const turn = process.env.RACE === "no" ? done : new Promise((resolve) => setTimeout(resolve, 3));
    Promise.all([done, turn.then(() => add(1))]).then(() => {
      const isLost = fs.statSync("total").size !== 6;
      if (isLost) console.log("lost update");
      process.exit(isLost ? 1 : 0);
    });
  });
} else {
  parentPort.on("message", (times) => { add(times); parentPort.postMessage("done"); });
  parentPort.postMessage("ready");
}
"""}, r"count\.js:5")
RUBY = Language("ruby --disable-gems count.rb", {"count.rb": """total = 0
def plus_one(value) = value + 1
threads = Array.new(2) do
  thread = Thread.new { 300.times { total = plus_one(total) } }
  ENV["RACE"] == "no" ? thread.join : thread
end
threads.each(&:join)
abort "lost update" if total != 600
"""}, r"count\.rb:[24]")
GO = Language("go test -vet=off count_test.go", {"count_test.go": """package count
import ("os"; "sync"; "sync/atomic"; "testing")
func TestCount(t *testing.T) {
    var total atomic.Int32
    var done sync.WaitGroup
    for range 2 {
        done.Go(func() {
            old := total.Load()
            total.Store(old + 1)
        })
        if os.Getenv("RACE") == "no" { done.Wait() }
    }
    done.Wait()
    if total.Load() != 2 { t.Fatal("lost update") }
}
"""}, r"count_test\.go:[89]", "RACE=no go test -vet=off count_test.go")
JAVA = Language("java Count", {"Count.java": """public class Count {
  static volatile int total;
  static void add() { total = total + 1; }
  public static void main(String[] args) throws Exception {
    Thread other = new Thread(Count::add);
    other.start();
    if (System.getenv("RACE").equals("no")) other.join();
    add();
    other.join();
    if (total != 2) throw new AssertionError("lost update");
  }
}
"""}, r"Count\.java:3", "javac Count.java")
DOTNET = Language("dotnet out/count.dll", {"count.cs": """int total = 0;
void Work() { for (int i = 0; i < 300; i++) total = Volatile.Read(ref total) + 1; }
var other = new Thread(Work);
other.Start();
if (Environment.GetEnvironmentVariable("RACE") == "no") other.Join();
Work();
other.Join();
if (total != 600) throw new Exception("lost update");
""", "count.csproj": """<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>
<OutputType>Exe</OutputType><TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>
<UseAppHost>false</UseAppHost><NuGetAudit>false</NuGetAudit></PropertyGroup></Project>
"""}, r"count\.cs:2", "dotnet build --disable-build-servers --source . --output out")

NEWEST = {"Node.js 26": ("nodejs-26", NODE), "Python 3.15": ("python-3.15", PYTHON)}
OTHERS = {
    ".NET 10": ("dotnet-sdk-10", DOTNET),
    "Bun 1": ("bun-1", NODE._replace(command="bun runner.js")),
    "Go 1.26": ("go-nocgo-1.26", GO),
    "Java 25": ("openjdk-25", JAVA),
    "Node.js 22": ("nodejs-22", NODE),
    "Node.js 24": ("nodejs-24", NODE),
    "Python 3.12": ("python-3.12", PYTHON),
    "Python 3.13": ("python-3.13", PYTHON),
    "Python 3.13, free-threaded": ("python-freethreading-3.13", PYTHON),
    "Python 3.14": ("python-3.14", PYTHON),
    "Python 3.14, free-threaded": ("python-freethreading-3.14", PYTHON),
    "Ruby 4": ("ruby-4", RUBY),
}


@unittest.skipUnless(runs.has_snapshots(), "this machine has no snapshots")
class Runtimes(runs.RunsTestCase):
    def check(self, name, package, language):
        prefix = INSTALLED / package
        if not prefix.exists():
            self.skipTest(f"Debian lacks {name}, and micromamba did not install it")
        for file, text in {**language.files, "copies": ""}.items():
            self.write(file, text)
        env = {"PATH": f"{prefix}/bin:{prefix}/lib/dotnet:/usr/bin:/bin", "HOME": os.environ["HOME"], "LANG": "C.UTF-8",
               "DOTNET_CLI_TELEMETRY_OPTOUT": "1", "DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE": "1",
               "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT": "1", "GYRE_TEST_COPY_LOG": self.path("copies"), **runs.PROBES}
        subprocess.run(language.prepare, shell=True, cwd=self.scratch, env=env, check=True)

        def run(race, *options, status=None):
            return self.gyre("run", "--json", "--date", "2031-05-17", "--jobs", 1, "--time-budget", 900, *options, "--",
                             *language.command.split(), env={**env, "RACE": race}, status=status, timeout=2000)

        twice = run("no", "--seed", 1, "--doublecheck").json()
        passed = run("no", "--seeds", "2-5", status=0)
        shares = "inherited" in self.read("copies")
        warns = "unpaused" in passed.json()
        self.assertEqual(passed.out.splitlines()[1].startswith("Warning: gyre could not pause"), warns, passed)
        raced = run("yes", "--seeds", "1-300")
        is_found = raced.status == 1 and "lost update" in raced.out
        cells = [(twice["grade"], twice["doublecheck"]) == ("exact", "equal"), is_found,
                 re.search(rf"(?m)^  {language.line} ", raced.out), shares, warns]
        row = f"| {name} | {' | '.join('yes' if cell else 'no' for cell in cells)} |"
        print(row)
        self.assertTrue(row in (ROOT / "docs/results.md").read_text().splitlines(), f"{row}\n{self.read('copies')[:200]}{raced}")
        self.assertTrue(is_found or warns, "a missed race needs a warning")


for runtime, (package_name, its_language) in {**NEWEST, **OTHERS}.items():
    def case(self, arguments=(runtime, package_name, its_language)):
        self.check(*arguments)
    setattr(Runtimes, "test_" + re.sub(r"\W", "_", package_name), case if runtime in NEWEST else tiers.part("runtimes")(case))

if __name__ == "__main__":
    unittest.main()
