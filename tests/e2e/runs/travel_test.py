#!/usr/bin/env python3
"""A failure opens elsewhere: in another checkout, as another user, after an edit, on another CPU, and from a pack."""

import io
import json
import os
import platform
import re
import shutil
import subprocess
import tarfile
import unittest

import runs
from golden import Message

ROOT = runs.ROOT
FAILING_TEST = '#!/bin/sh\nid; pwd; echo "$HOME"; cat data/expected "$HOME/settings"; ls -ln data | wc -l\necho "error: broken"; exit 1\n'
on_x86 = unittest.skipUnless(platform.machine() == "x86_64", "needs x86-64")


class Travel(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        self.env = {"PATH": os.environ["PATH"], "HOME": self.path("home"), "GYRE_IMAGES": self.path("images"),
                    **runs.PROBES}
        os.makedirs(self.path("home"))
        self.write("home/settings", "settings\n")

    def sh(self, line, status=0):
        done = subprocess.run(["bash", "-c", line], cwd=self.scratch, env=self.env, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300)
        self.assertEqual(done.returncode, status, f"{line}\n{done.stdout}")
        return done.stdout.replace(self.scratch, "SCRATCH")

    def record(self, test=FAILING_TEST):
        os.makedirs(self.path("ci/data"))
        self.write("ci/test.sh", test, 0o755)
        self.write("ci/data/expected", "42\n")
        self.write("ci/data/unread", "a file that the test does not read\n")
        self.sh("cd ci && git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm test && "
                "gyre run --seed 1 -- ./test.sh", status=1)


class MovedRuns(Travel):
    def test_another_checkout_home_and_user(self):
        self.record()
        self.sh("mkdir -p a/b && cp -r ci a/b/laptop && rm -r ci && mv home a/other")
        replay = "HOME=$PWD/../../other unshare --map-user=1234 --map-group=1234 gyre replay"
        Message("reproduced").assert_in(self.sh(f"cd a/b/laptop && {replay}", status=1))

    def test_downloaded_run_finds_the_checkout(self):
        self.record()
        self.sh("cp -rL ci/store/latest download && mv ci laptop")
        Message("reproduced").assert_in(self.sh("cd laptop && gyre replay ../download", status=1))
        Message("reproduced").assert_in(self.sh("gyre replay download --project laptop", status=1))
        self.write("laptop/test.sh", "#!/bin/sh\n", 0o755)
        self.assertIn("laptop/test.sh", self.sh("gyre replay download --project laptop"))

    def test_a_pack_lets_a_node_replace_a_directory(self):
        self.record("#!/bin/sh\ncat data/expected; rm -r data; mkdir data || sleep 1; exit 1\n")
        digest = json.loads(self.read("ci/store/latest/run.json"))["result"]["digest"]
        self.assertIn(digest, self.sh("cd ci && gyre pack store/latest ../a.pack"))

    def test_newly_read_file_is_a_changed_input(self):
        self.record("#!/bin/sh\ncat plugin; exit 1\n")
        self.write("ci/plugin", "new\n")
        Message("only-the-replay-read").assert_in(self.sh("cd ci && gyre replay", status=1))

    def test_another_interpreter_is_a_changed_input(self):
        self.sh(f"mkdir one two && cp /bin/dash one/shell && cp /bin/bash two/shell && cp {ROOT}/tests/platform/travel/address_order.py .")
        self.write("node", f"#!/usr/bin/env shell\nexec {self.scratch}/address_order.py\n", 0o755)
        self.sh("PATH=$PWD/one:$PATH gyre test -w broadcast --bin ./node --node-count 1 --time-limit 1 --seed 1 && gyre save store/latest s.json")
        self.assertIn("Reproduced", self.sh("PATH=$PWD/one:$PATH gyre replay s.json"))
        self.assertIn("Changed since the run was recorded", self.sh("PATH=$PWD/two:$PATH gyre replay s.json"))


class EditedRaces(Travel):
    def build(self, old="", new="", flags=""):
        with open(f"{ROOT}/docs/guides/debugging/count.c", encoding="utf-8") as file:
            self.write("count.c", file.read().replace(old, new))
        self.sh(f"cc -g {flags} count.c -o count -pthread")

    def test_race_survives_edits_until_it_is_fixed(self):
        self.build()
        self.sh("gyre run --jobs 1 -- ./count", status=1)
        (pause,) = json.loads(self.read("store/latest/run.json"))["pauses"]
        self.assertEqual((pause["function"], pause["text"], pause["visit"]), ("add", "count = seen + (long)amount;", 1))

        self.build("  long seen", '  fputs("adding\\n", stderr);\n  long seen')
        Message("pause-moved", old=pause["line"], new=pause["line"] + 1).assert_in(self.sh("gyre replay", status=1))
        Message("no-other-schedule").assert_in(self.sh("gyre replay --nearby 0"))
        self.build("static long count", "static volatile long count", "-O1")
        self.sh("gyre replay", status=1)
        self.build("count = seen + (long)amount", "__atomic_fetch_add(&count, (long)amount + 0 * seen, __ATOMIC_SEQ_CST)")
        Message("nearby-also-pass").assert_in(self.sh("gyre replay"))


class VirtualMachine(Travel):
    @on_x86
    def test_programs_see_one_cpu_and_kernel(self):
        self.sh(f"cc {ROOT}/tests/platform/travel/machine.c -o machine")
        cores = sorted(os.sched_getaffinity(0))
        seen = []
        for prefix, option in (f"taskset -c {cores[0]}", ""), (f"taskset -c {cores[-1]}", ""), ("", "--cpu native"):
            self.sh(f"{prefix} gyre run --seed 1 {option} -- ./machine", status=1)
            seen.append(self.read("store/latest/node-logs/test.log"))
        self.assertEqual(seen[0], seen[1])
        self.assertRegex(seen[0], r"brand gyre virtual CPU.*\nmodel 306c3\ncore 0\n.*\navx512 0\nkernel 5\.15\.0-gyre ")
        with open("/proc/cpuinfo", encoding="ascii") as file:
            self.assertIn(re.search(r"model name\s*: (.*)", file.read()).group(1).split()[0], seen[2].splitlines()[0])

    @on_x86
    @runs.languages
    def test_jvm_sees_the_virtual_cpu(self):
        self.sh("gyre run --seed 1 --doublecheck -- java -Xlog:os+cpu -version")
        seen = self.read("store/latest/node-logs/test.log").splitlines()[0]
        self.assertIn("family 6 model 60 stepping 3", seen)
        self.assertNotIn("avx512", seen)
        # The JVM generates a second query, for the name from which it takes the frequency.
        self.write("Cpu.java", """class Cpu { public static void main(String[] arguments) throws Exception {
          var file = java.nio.file.Path.of("cpu.jfr");
          var recording = new jdk.jfr.Recording();
          recording.enable("jdk.CPUInformation");
          recording.start();
          recording.dump(file);
          System.out.println(jdk.jfr.consumer.RecordingFile.readAllEvents(file).get(0).getString("description"));
        } }""")
        self.sh("javac Cpu.java && gyre run --seed 1 -- java -cp . Cpu")
        self.assertIn("Brand: gyre virtual CPU", self.read("store/latest/node-logs/test.log"))

    def test_listings_do_not_depend_on_the_order_of_creation(self):
        self.sh("gyre run --seed 1 -- sh -c 'cd /tmp; mkdir d e; touch d/b d/a d/c e/c e/a e/b; ls -U d; ls -U e; exit 1'", status=1)
        self.assertEqual(self.read("store/latest/node-logs/test.log").split(), list("cbacba"))


class Packs(Travel):
    def pack(self, *test):
        self.record(*test)
        return self.sh("gyre pack ci/store/latest bug.pack --include home/settings")

    def entries(self):
        tar = subprocess.run(["zstd", "-dc", self.path("bug.pack")], capture_output=True, check=True).stdout
        with tarfile.open(fileobj=io.BytesIO(tar)) as archive:
            return [(entry, archive.extractfile(entry).read() if entry.isfile() else None) for entry in archive]

    def write_pack(self, entries):
        blocks = b"".join(entry.tobuf() + (content or b"") + bytes(-len(content or b"") % 512) for entry, content in entries)
        subprocess.run(["zstd", "-qfo", self.path("bad.pack")], input=blocks + bytes(1024), check=True)

    def test_commands_open_a_pack(self):
        printed = self.pack()
        self.assertEqual(re.findall(r"(?m)^  SCRATCH/(.*)", printed), ["home/settings", "ci/data/expected", "ci/test.sh"])
        self.assertFalse(any(b"does not read" in (content or b"") for _, content in self.entries()))
        self.sh("mv ci laptop && rm home/settings")
        Message("reproduced").assert_in(self.sh("gyre replay bug.pack --strict", status=1))
        self.assertIn("gyre replay bug.pack", self.sh("gyre explain bug.pack"))
        self.assertIn("error: broken", self.sh("gyre journal bug.pack"))
        self.sh("gyre shrink bug.pack --jobs 1", status=1)
        Message("reproduced").assert_in(self.sh("gyre replay store/latest", status=1))
        with subprocess.Popen([runs.GYRE, "serve", "bug.pack", "--port", "0"], cwd=self.scratch, env=self.env, text=True,
                              stdout=subprocess.PIPE) as server:
            try:
                address = re.search(r"http://\S+/", server.stdout.readline()).group(0)
                listed = subprocess.run(["busybox", "wget", "-Y", "off", "-qO-", f"{address}api/runs"], capture_output=True,
                                        check=False)
            finally:
                server.terminate()
        self.assertIn(b"error: broken", listed.stdout)

    def test_new_files_try_a_fix(self):
        self.pack()
        self.write("ci/test.sh", "#!/bin/sh\ncat data/expected\n", 0o755)
        self.sh("gyre replay bug.pack --project ci")
        self.sh("gyre replay bug.pack --bin ci/test.sh")
        self.sh("gyre replay bug.pack", status=1)
        # The pack has only the size of a file that the run listed but did not read.
        self.write("ci/test.sh", "#!/bin/sh\ncat data/unread\n", 0o755)
        Message("read-a-placeholder").assert_in(self.sh("gyre replay bug.pack --bin ci/test.sh", status=2))
        self.write("ci/test.sh", "#! /usr/bin/perl -w\n", 0o755)
        Message("pack-lacks-interpreter").assert_in(self.sh("gyre replay bug.pack --bin ci/test.sh", status=254))

    def test_secrets_stay_out(self):
        self.env["DEPLOY_TOKEN"] = "marked-secret-4711"
        self.write("home/.netrc", "password marked-password\n")
        self.write("home/token", "token: marked-secret-4711\n")
        printed = self.pack('#!/bin/sh\ncat ~/.netrc ~/token >/dev/null 2>&1\necho "error: broken"; exit 1\n')
        for name in ".netrc", "token":
            Message("left-out-as-secret", path=f"SCRATCH/home/{name}").assert_in(printed)
        self.assertFalse(any(b"marked-" in (content or b"") for _, content in self.entries()))

    def test_run_that_needs_a_secret_file(self):
        self.write("home/.netrc", "password marked-password\n")
        self.record("#!/bin/sh\ngrep -q password ~/.netrc || exit 0; exit 1\n")
        Message("needs-secret-file", path="SCRATCH/home/.netrc").assert_in(self.sh("gyre pack ci/store/latest bug.pack", 254))
        self.assertEqual(sorted(os.listdir(self.scratch)), ["ci", "home", "images"])
        self.sh("gyre pack ci/store/latest bug.pack --include home/.netrc")

    def test_bad_packs(self):
        self.pack()
        entries = self.entries()

        def entry(name, kind=tarfile.REGTYPE, link="", size=0):
            header = tarfile.TarInfo(name)
            header.type, header.linkname, header.size = kind, link, size
            return header, None

        outside = self.path("outside")
        os.mkdir(outside)
        cases = [
            (Message("pack-escapes"), [*entries, entry("root/../../../../outside/file")]),
            (Message("pack-escapes"), [*entries, entry(f"{outside}/file")]),
            (Message("pack-escapes"), [*entries, entry("root/link", tarfile.SYMTYPE, outside), entry("root/link/file")]),
            (Message("pack-escapes"), [*entries, entry("root/link", tarfile.LNKTYPE, self.path("home/settings"))]),
            (Message("pack-escapes"), [*entries, entry("run/link", tarfile.SYMTYPE, outside)]),
            (Message("pack-too-large"), [*entries, entry("root/large", size=1 << 40)]),
            (Message("pack-of-newer-gyre"), [entry("gyre-pack-2"), *entries[1:]]),
            (Message("not-a-pack"), entries[1:]),
            (Message("pack-incomplete"), entries[:3]),
        ]
        for message, content in cases:
            with self.subTest(message, last=content[-1][0].name):
                self.write_pack(content)
                self.assert_refused(message)
        for command in "head -c 300000 bug.pack", "head -c -2 bug.pack", "head -c 9000 bug.pack; echo; tail -c +9002 bug.pack":
            with self.subTest(command):
                self.sh(f"({command}) > bad.pack")
                self.assert_refused(Message("pack-truncated"))
        self.assertEqual(os.listdir(outside), [])

    def assert_refused(self, message):
        printed = self.sh("gyre replay bad.pack", status=254)
        message.assert_in(printed)
        self.assertEqual(printed.count("gyre: "), 1)
        self.assertEqual(os.listdir(self.path("images/packs")), [])

    @on_x86
    def test_pack_of_format_1(self):
        shutil.copy(f"{ROOT}/tests/e2e/stored/format-1.pack", self.scratch)
        self.assertIn("error: broken", self.sh("gyre explain format-1.pack"))
        self.assertIn("error: broken", self.sh("gyre replay format-1.pack", status=1))


if __name__ == "__main__":
    unittest.main()
