#!/usr/bin/env python3
"""The files that containers and commands get from the user's project, and the limits of containers."""

import json
import os
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import time
import unittest

import runs

sys.path.insert(0, os.path.join(runs.ROOT, "tools/containers"))
from make_image import File, Image, Layer, busybox, save  # noqa: E402  pylint: disable=wrong-import-position
from golden import Message  # noqa: E402

PYTHON = "/usr/bin/python3"


def with_libraries(name):
    """A layer with a program of this machine, at /NAME."""
    program = shutil.which(name)
    libraries = re.findall(r"(/\S+) \(", subprocess.run(["ldd", program], capture_output=True, text=True, check=True).stdout)
    return Layer({target: pathlib.Path(path).read_bytes() for target, path in [("/" + name, program), *zip(libraries, libraries)]})


class Project(runs.RunsTestCase):
    def put(self, name, text="", mode=0o644):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        return self.write(name, text, mode)

    def touch_all(self, seconds):
        """Gives each file its own modification time."""
        for folder, _, names in os.walk(self.scratch):
            for name in (".", *names):
                if "/store" not in folder:
                    os.utime(os.path.join(folder, name), (seconds, seconds := seconds + 7))

    def call_digests(self):
        digests = re.findall(r'"call_digest": ?"(\w+)"', self.read("store/latest/run.json"))
        self.assertTrue(digests)
        return digests


class Containers(Project):
    def setUp(self):
        super().setUp()
        save(self.path("images.tar"), Image("box:1", [busybox(), Layer({"/app/modules/installed": File(b"")})], {}))

    def compose(self, services, *words, status=0, rest="", **variables):
        """`services`: by name, the script and the other keys of each. Every run is made twice."""
        text = "services:\n"
        for name, (script, keys) in services.items():
            text += f"  {name}: {{image: 'box:1', command: [sh, -ec, {json.dumps(script.replace('$', '$$'))}], {keys}}}\n"
        self.write("compose.yaml", text + rest)
        env = {"HOME": self.scratch, "GYRE_IMAGES": self.path("store-of-images"), "PATH": "/usr/sbin:/usr/bin:/bin", **variables,
               **runs.PROBES}
        done = self.gyre("test", "--compose", "compose.yaml", "--images", "images.tar", "--seed", 1, "--time-limit", 10,
                         "--doublecheck", *words, status=status, env=env)
        self.assertIn("determinism exact", done.out)
        return done

    def log(self, name):
        return self.read(f"store/latest/node-logs/{name}.log")

    def test_an_edit_of_hosts_is_kept_and_wins_over_a_service(self):
        edit = "echo 127.0.0.7 db >> /etc/hosts; grep -E '[[:space:]]db( |$)' /etc/hosts; grep -cw cache /etc/hosts"
        self.compose({"app": (edit, ""), "db": ("sleep 99", ""), "cache": ("sleep 99", "")})
        self.assertEqual(self.log("app"), "127.0.0.7 db\n1\n")

    def test_a_new_start_discards_an_edit_of_hosts(self):
        edit = "echo 127.0.0.7 added >> /etc/hosts; grep -c added /etc/hosts; sleep 999"
        self.compose({"app": (edit, "")}, "--nemesis", "kill,power", "--nemesis-interval", 0.5)
        counts = re.findall(r"(?m)^\d+$", self.log("app"))
        self.assertEqual((set(counts), len(counts) > 2), ({"1"}, True))

    def test_a_container_sees_only_its_own_interfaces(self):
        look = "cd /sys/class/net; echo * $(ls /sys/devices/virtual/net)"
        for name in os.listdir("/sys/class/net"):
            if "/virtual/" not in (card := os.path.realpath(f"/sys/class/net/{name}")):
                look += f"; cat {card}/address 2>/dev/null || true"
        self.compose({"app": (look + "; ip link show eth0 | grep -cf eth0/address; stat eth0 >/tmp/x", ""),
                      "alone": (look, "network_mode: none")})
        self.assertEqual((self.log("app"), self.log("alone")),
                         ("eth0 lo eth0 lo\n1\n", "lo lo\n"))

    def test_a_tmpfs_runs_no_program_by_default(self):
        run = "for place in /a /b /dev/shm; do cp /bin/busybox $place/echo; $place/echo $place 2>/dev/null || true; done"
        self.compose({"app": (run, "tmpfs: [/a, '/b:exec']")})
        self.assertEqual(self.log("app"), "/b\n")

    def test_volumes_look_like_disks(self):
        look = "stat -fc %t / /data /memory /dev/shm; stat -c %d /data /dev/shm | uniq | wc -l; grep -w /data /proc/mounts"
        self.compose({"app": (look, "volumes: ['data:/data'], tmpfs: [/memory]"), "other": ("true", "volumes: ['data:/data']")},
                     rest="volumes: {data: {}}\n")
        self.assertRegex(self.log("app"), r"^ef53\nef53\n1021994\n1021994\n2\n/dev/\w+ /data ext4 rw ")

    def test_a_copy_of_the_project_looks_the_same(self):
        names = [f"www/many/{'long' * 50}{i}" for i in range(400)]  # more than one getdents call returns
        look = ("chmod 600 /www/a; stat -c '%n %x %y %z %i %u %g %h %s %o' /www /www/* /one; find /www/many > /tmp/all;"
                "sort -c /tmp/all; wc -l < /tmp/all; cat /proc/mounts /proc/self/mountinfo /proc/self/maps")
        seen = []
        for folder, order, seconds in (("first", 1, 10**9), ("second/place", -1, 4 * 10**9)):
            for name in ["www/a", "www/b", "one", *names][::order]:
                self.put(f"{folder}/{name}")
            self.touch_all(seconds if order == 1 else int(time.time()) - 10**5)
            os.utime(self.path(f"{folder}/www/b"), (seconds, seconds))
            done = self.compose({"app": (look, f"volumes: ['./{folder}/www:/www', './{folder}/one:/one']")})
            seen.append((done.digest(), self.call_digests(), self.log("app")))
        self.assertEqual(seen[0], seen[1])
        self.assertIn("\n401\n", self.log("app"))
        self.assertNotIn(self.scratch, self.log("app"))

    def test_listings_are_whole_on_the_fast_path(self):
        for i in range(200):
            self.put(f"www/{i % 50}/{i}")
        self.compose({"app": ("find /www -type f | wc -l", "volumes: ['./www:/www']")})
        self.assertEqual(self.log("app"), "200\n")

    def test_a_large_directory_can_be_emptied_while_it_is_listed(self):
        for i in range(400):
            self.put(f"www/many/{'long' * 50}{i}")
        self.compose({"app": ("rm -r /www/many; [ ! -e /www/many ]", "volumes: ['./www:/www']")})

    def test_services_share_folders_and_files(self):
        self.put("data/certs/old")
        self.put("state", "0\n")
        self.compose({
            "maker": ("sleep 2; echo made > /data/certs/ca; echo 1 >> /state; sleep 2; chmod 600 /data/certs/ca",
                      "volumes: ['./data:/data', './state:/state']"),
            "reader": ("sleep 5; cat /certs/ca /state; touch /certs/x 2>&- || echo read-only;"
                       "for time in Y Z; do echo $(( $(date +%s) - $(stat -c %$time /certs/ca) )); done",
                       "volumes: ['./data/certs:/certs:ro', './state:/state']")})
        self.assertEqual(self.log("reader"), "made\n0\n1\nread-only\n3\n1\n")
        self.assertEqual((os.listdir(self.path("data/certs")), self.read("state")), (["old"], "0\n"))

    def test_a_shared_folder_outlives_kills(self):
        self.put("data/log")
        both = ("hostname >> /data/log; wc -l < /data/log; exec sleep 999", "volumes: ['./data:/data']")
        self.compose({"a": both, "b": both}, "--nemesis", "kill,power", "--nemesis-interval", 1)
        counts = [int(count) for name in "ab" for count in self.log(name).split()]
        self.assertGreater(max(counts), 2)
        self.assertEqual(max(counts), len(counts))

    def test_a_lock_in_a_shared_folder_excludes_other_services(self):
        self.put("locks/lock")
        save(self.path("images.tar"), Image("box:1", [busybox(), with_libraries("flock")], {}))
        mount = "volumes: ['./locks:/locks']"
        self.compose({"first": ("/flock /locks/lock sleep 3", mount),
                      "second": ("sleep 1; /flock -n /locks/lock true || echo locked; /flock /locks/lock date +%S", mount)})
        self.assertEqual(self.log("second"), "locked\n03\n")

    def test_a_volume_inside_a_mount_has_the_files_of_the_image(self):
        self.put("app/modules/from-host")
        self.put("app/conf", "outer\n")
        self.put("conf", "inner\n")
        self.compose({"a": ("touch /app/modules/new; ls /app/modules; cat /app/conf",
                            "volumes: ['./app:/app:ro', /app/modules, './conf:/app/conf']"),
                      "b": ("sleep 1; ls /app/modules; cat /app/conf", "volumes: ['./app:/app']")})
        self.assertEqual((self.log("a"), self.log("b")), ("installed\nnew\ninner\n", "from-host\nouter\n"))

    def test_subpaths_of_a_volume(self):
        def part(path):
            return f"volumes: [{{type: volume, source: v, target: /d, volume: {{subpath: {path}}}}}]"
        self.compose({"a": ("touch /d/a", part("one")), "b": ("touch /d/b", part("two")),
                      "all": ("sleep 1; find /d -type f", "volumes: ['v:/d']")}, rest="volumes: {v: }")
        self.assertEqual(self.log("all"), "/d/one/a\n/d/two/b\n")

    def test_mounted_files_belong_to_the_user_of_the_service(self):
        self.put("logs/deep/old", "old\n")
        self.put("logs/asked")
        self.put("keys/key", "key\n", 0o600)
        self.put("secret", "secret\n", 0o600)
        script = ("stat -c %u:%g /logs/deep/old /logs/deep; cat /keys/key /run/secrets/s; echo new >> /logs/deep/old; mkdir /logs/deep/new;"
                  "chmod 600 /logs/asked; cat /logs/deep/old; touch /etc/x 2>&- || echo denied")
        self.compose({"app": (script, "user: '1234:55', volumes: ['./logs:/logs', './keys:/keys:ro'], secrets: [s]")},
                     rest="secrets: {s: {file: ./secret}}")
        self.assertEqual(self.log("app"), "1234:55\n1234:55\nkey\nsecret\nold\nnew\ndenied\n")

    def test_inline_configs_secrets_from_variables_and_tmpfs_volumes(self):
        rest = ("configs: {c: {content: 'a=1 '}}\nsecrets: {s: {environment: TOKEN}}\n"
                "volumes: {sockets: {driver_opts: {type: tmpfs, device: tmpfs, o: mode=750}}}")
        keys = "tmpfs: /run, volumes: ['sockets:/run/sockets'], configs: [c], secrets: [{source: s, mode: 0400, uid: '7'}]"
        services = {"a": ("touch /run/sockets/a", keys),
                    "b": ("sleep 1; cat /c /run/secrets/s; tr a-z A-Z < /run/secrets/s; "
                          "stat -c ' %a %u' /c /run/secrets/s /run/sockets; ls /run/sockets", keys)}
        self.compose(services, rest=rest, TOKEN="the-token")
        # The stored log masks the secret, so the service also prints it in capitals.
        self.assertEqual(self.log("b"), "a=1 *********THE-TOKEN 444 0\n 400 7\n 750 0\na\n")
        done = self.gyre("test", "--compose", "compose.yaml", status=254, env={"GYRE_IMAGES": self.path("store-of-images")})
        Message("secret-needs-environment").assert_in(done.err)

    def test_any_user_reaches_the_log_by_path(self):
        script = "echo a > /dev/stdout; echo b > /dev/stderr; ln -s /proc/1/fd/2 /tmp/log; (echo c > /proc/1/fd/1; echo d >> /tmp/log) > /dev/null"
        self.compose({"user": (script + "; sleep 99", "user: '1001'"), "root": (script + "; sleep 99", "")},
                     "--client", "user=sh -c 'echo e > /dev/stdout'")
        self.assertEqual((self.log("user"), self.log("root")), ("a\nb\nc\nd\ne\n", "a\nb\nc\nd\n"))

    def test_a_test_may_close_its_output(self):
        self.compose({"app": ("sleep 99", "")}, "--client", "app=sh -c 'exec >/tmp/log 2>&1; sleep 1'")
        self.assertLess(max(map(int, re.findall(r'"stops": ?(\d+)', self.read("store/latest/run.json")))), 2000)

    def test_a_health_check_may_print_much(self):
        self.compose({"app": ("sleep 99", "healthcheck: {test: 'seq 30000', timeout: 1s, retries: 1, interval: 1s}")})
        self.assertEqual(self.log("app"), "")

    def test_limits(self):
        script = ("cd /sys/fs/cgroup; cat memory.max cpu.max pids.max; grep -c cgroup2 /proc/self/mountinfo; stat -fc %t .;"
                  "ulimit -n; ulimit -Hn; grep -c 'open files  *100  *200 ' /proc/self/limits; cat /proc/sys/net/ipv4/tcp_keepalive_probes;"
                  "head -c 2000000 /dev/zero 2>&- > /dev/shm/a || stat -c %s /dev/shm/a;"
                  "(for i in 1 2 3 4 5 6; do sleep 1 & echo $i; done) 2>&- || true")
        done = self.compose({"app": (script, "mem_limit: 256m, deploy: {resources: {limits: {cpus: '0.5'}}}, pids_limit: 4, shm_size: 1m,"
                                             "ulimits: {nofile: {soft: 100, hard: 200}}, sysctls: [net.ipv4.tcp_keepalive_probes=3]")})
        self.assertEqual(self.log("app").split(), "268435456 50000 100000 4 1 63677270 100 200 1 3 1048576 1 2".split())
        Message("not-kill-container").assert_in(done.err)

    def test_sockets_get_the_keepalive_time_of_the_container(self):
        save(self.path("images.tar"), Image("box:1", [busybox(), with_libraries("perl")], {}))
        script = """/perl -e 'socket(S, 2, 1, 0); print unpack("i", getsockopt(S, 6, 4))'"""  # TCP_KEEPIDLE
        self.compose({"app": (script, "sysctls: {net.ipv4.tcp_keepalive_time: 5}")})
        self.assertEqual(self.log("app").strip(), "5")

    def test_the_limit_of_open_files_does_not_follow_the_machine(self):
        script = "ulimit -n; ulimit -Sn 30000; sh -c 'ulimit -n; ulimit -Hn'"
        done = subprocess.run([runs.GYRE, "run", "--seed", "1", "--", "sh", "-c", script], cwd=self.scratch, capture_output=True,
                              text=True, check=False, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (1000, 1000)))
        self.assertIn("65536\n30000\n65536\n", done.stdout + done.stderr)

    def test_a_read_only_root(self):
        script = ("for path in /x /etc/x /tmp/x /data/x; do touch $path 2>&- && echo $path; done; stat -c '%a %u' /tmp; ls -l / /etc > /dev/null;"
                  "cat /proc/uptime > /dev/null; while sleep 0.2; do echo more >> /data/log; done")
        done = self.compose({"app": (script, "read_only: true, working_dir: /new, tmpfs: '/tmp:mode=770,uid=7', volumes: [/data]")},
                            "--nemesis", "power", "--nemesis-interval", 2)
        self.assertTrue(self.log("app").startswith("/tmp/x\n/data/x\n770 7\n/tmp/x\n"), self.log("app"))
        Message("app-power-not-counted").assert_in(done.out)


class Commands(Project):
    def run_command(self, *words):
        done = self.gyre("run", "--seed", 1, "--date", "2031-05-17", "--", *words, status=0)
        return self.read("store/latest/node-logs/test.log"), self.call_digests(), done

    def test_new_modification_times_change_nothing(self):
        self.put("library.py")
        self.put("main.py", "import os, library\nfor name in '.', 'main.py':\n    s = os.stat(name)\n    print(s, s.st_mtime_ns, s.st_ctime_ns)")
        subprocess.run([PYTHON, "main.py"], cwd=self.scratch, capture_output=True, check=True)
        os.mkdir(self.path("store"))
        first = self.run_command(PYTHON, "main.py")[:2]
        self.touch_all(10**9)
        self.assertEqual(self.run_command(PYTHON, "main.py")[:2], first)

    def test_a_stale_pyc_file_is_not_used(self):
        for folder in (".", "venv/lib/python3.11/site-packages"):
            os.utime(self.put(f"{folder}/library.py", "print('old')"), (10**9, 10**9))
            words = [PYTHON, "-v", "-c", f"import sys; sys.path.insert(0, '{folder}'); import library"]
            subprocess.run(words, cwd=self.scratch, capture_output=True, check=True, env={})
            self.assertEqual(bool(re.search(r"library\S+\.pyc matches", self.run_command(*words)[0])), folder != ".")
            self.put(f"{folder}/library.py", "print('new')")
            self.assertIn("\nnew\n", self.run_command(*words)[0])

    def test_make_rebuilds_exactly_the_stale_targets(self):
        self.put("Makefile", "all: stale fresh\nstale fresh: source\n\t@echo built $@\n")
        for start in (10**9, 4 * 10**9):  # before and after the run's date
            for offset, name in enumerate(("stale", "source", "fresh")):
                os.utime(self.put(name), (start + offset, start + offset))
            self.assertEqual(re.findall("built .*", self.run_command("make")[0]), ["built stale"])

    def test_compiler_output_is_older_than_its_source(self):
        self.put("Main.java")
        self.put("Main.class")
        self.run_command("test", "Main.java", "-nt", "Main.class")


if __name__ == "__main__":
    unittest.main()
