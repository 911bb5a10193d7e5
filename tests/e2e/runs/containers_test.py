#!/usr/bin/env python3
"""Clusters of containers: a compose file, its images, and the test commands in them."""

import os
import re
import sys
import unittest

import runs

sys.path.insert(0, os.path.join(runs.ROOT, "tools/containers"))
from make_image import File, Image, Layer, busybox, save  # noqa: E402  pylint: disable=wrong-import-position
from golden import Message  # noqa: E402

TESTS = "/opt/antithesis/test/v1/main/"
# Keeps one value; a client that writes it gets its answer before others can read it elsewhere.
SERVER = b"""#!/bin/sh
echo 0 > /data/value
mkdir -p /srv/cgi-bin
printf '#!/bin/sh\\necho; echo "$QUERY_STRING" > /data/value; echo saved\\n' > /srv/cgi-bin/set
printf '#!/bin/sh\\necho; cat /data/value\\n' > /srv/cgi-bin/get
chmod +x /srv/cgi-bin/*
exec httpd -f -h /srv -p 80
"""
COMPOSE = """
services:
  db:
    image: db:1
    healthcheck: {test: wget -qO- http://localhost/cgi-bin/get, interval: 1s, retries: 5}
  tests:
    image: tests:1
    depends_on: {db: {condition: service_healthy}}
"""


def command(text):
    return ("#!/bin/sh\n" + text + "\n").encode()


class Containers(runs.RunsTestCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.shell = busybox()

    def images(self, commands, **others):
        """Saves the images of COMPOSE: `commands` by name, and other images by name with their program."""
        db = Image("db:1", [self.shell, Layer({"/start": SERVER})], {"Cmd": ["/start"], "Volumes": {"/data": {}}})
        tests = Image("tests:1", [self.shell, Layer({os.path.normpath(TESTS + name): command(text) for name, text in commands.items()})],
                      {"Cmd": ["sleep", "infinity"]})
        more = [Image(name + ":1", [self.shell, Layer({"/start": command(text)})], {"Cmd": ["/start"]})
                for name, text in others.items()]
        save(self.path("images.tar"), db, tests, *more)

    def compose(self, *words, text=COMPOSE, status=0, images="images.tar"):
        self.write("compose.yaml", text)
        os.makedirs(self.path("bin"), exist_ok=True)
        env = {"HOME": self.scratch, "GYRE_IMAGES": self.path("store-of-images"), "USER": os.environ.get("USER", "root"),
               "PATH": self.path("bin") + ":/usr/sbin:/usr/bin:/bin", **runs.PROBES}
        more = ["--images", images] if images else []
        return self.gyre("test", "--compose", "compose.yaml", *more, *words, status=status, env=env)

    def operations(self):
        """[process, type, value], as history.txt has them."""
        return [line.split("\t") for line in self.read("store/latest/history.txt").splitlines() if "\t:run\t" in line]

    @runs.long
    def test_commands_run_in_the_order_that_their_names_ask_for(self):
        self.images({"first_fill.sh": "wget -qO- 'http://db/cgi-bin/set?1'", "first_or.sh": "wget -qO- 'http://db/cgi-bin/set?1'",
                     "parallel_driver_read.sh": "wget -qO- http://db/cgi-bin/get | grep 1",
                     "serial_driver_write.sh": "wget -qO- 'http://db/cgi-bin/set?1' | grep saved",
                     "anytime_look.sh": "test -n \"$ANTITHESIS_OUTPUT_DIR\"", "helper_none.sh": "exit 1",
                     "eventually_read.sh": "wget -qO- http://db/cgi-bin/get | grep 1",
                     "finally_read.sh": "wget -qO- http://db/cgi-bin/get | grep 1"})
        done = self.compose("--seed", 1, "--time-limit", 10, "--rate", 10, "--concurrency", 4, "--doublecheck")
        self.assertIn("\nVALID  commands\n", done.out)
        self.assertIn("determinism exact", done.out)
        running, names = {}, []
        for process, kind, _, value in self.operations():
            if kind == ":invoke":
                name = re.search(r"tests/([a-z]+)", value).group(1)
                others = list(running.values())
                if name == "serial":
                    self.assertFalse({"serial", "parallel"} & set(others), others)
                if name in ("first", "eventually", "finally"):
                    self.assertEqual(others, [])
                running[process] = name
                names.append(name)
            else:
                running.pop(process)
        self.assertEqual(names[0], "first")
        self.assertEqual(names.count("first"), 1)
        self.assertIn(names[-1], ("eventually", "finally"))
        self.assertLessEqual({"parallel", "serial", "anytime"}, set(names[1:-1]))
        again = self.compose("--seed", 1, "--time-limit", 10, "--rate", 10, "--concurrency", 4, images=None)
        self.assertEqual(again.digest(), done.digest())

    def test_templates_may_have_commands_of_one_name(self):
        self.images({"parallel_driver_a.sh": "echo main", "../other/parallel_driver_a.sh": "echo other"})
        printed = set()
        for seed in range(1, 7):
            self.compose("--seed", seed, "--time-limit", 1)
            said = {word for word in ("main", "other") if f'0 "{word}"' in self.read("store/latest/history.txt")}
            self.assertEqual(len(said), 1, said)
            printed |= said
        self.assertEqual(printed, {"main", "other"})

    @runs.long
    def test_a_command_that_fails_is_told_replayed_and_shrunk(self):
        self.images({"first_fill.sh": "wget -qO- 'http://db/cgi-bin/set?1'",
                     "parallel_driver_read.sh": "wget -qO- http://db/cgi-bin/get | grep 1 || { echo lost; exit 3; }",
                     "parallel_driver_spoil.sh": "wget -qO- 'http://db/cgi-bin/set?2'"})
        done = self.compose("--seed", 1, "--time-limit", 10, status=1)
        Message("command-failed-tests-parallel").assert_in(done.out)
        env = dict(os.environ, GYRE_IMAGES=self.path("store-of-images"))
        Message("reproduced-digest").assert_in(self.gyre("replay", "store/latest", status=1, env=env).out)
        shrunk = self.gyre("shrink", "store/latest", "--time-budget", 600, env=env, status=1, timeout=700).out
        self.assertRegex(shrunk, r"\n3 operations, 0 faults, 2 nodes")  # fill, spoil, read

    def test_a_container_that_ends_by_itself_convicts(self):
        self.images({}, dying="sleep 3; echo gone; exit 7", ready="exit 0")
        done = self.compose("--seed", 1, "--time-limit", 10, status=1, text="""
services:
  dying: {image: "dying:1"}
  ready: {image: "ready:1"}
""")
        Message("dying-exit-ended-exit").assert_in(done.out)
        Message("last-lines-stderr-gone").assert_in(done.out)
        self.assertNotIn("await_ok", done.out)

    def test_what_never_gets_healthy_is_told(self):
        self.images({})
        done = self.compose("--seed", 1, status=1, text=COMPOSE.replace("/cgi-bin/get", "/cgi-bin/none"))
        Message("db-not-get-ready").assert_in(done.out)

    @runs.long
    def test_power_failures_reach_what_containers_write(self):
        self.images({}, log="i=0; while sleep 0.1; do i=$((i+1)); echo $i >> /log; done")
        text = 'services: {log: {image: "log:1"}}'
        done = self.compose("--seed", 1, "--time-limit", 20, "--nemesis", "power", "--doublecheck", text=text)
        Message("log-power-lost-writes").assert_in(done.out)
        self.assertIn("determinism exact", done.out)

    def test_any_user_has_a_directory_and_low_ports(self):
        self.images({}, web="[ $(pwd) = /srv/web ] && [ $(id -u) = 1000 ] && httpd -p 80 -h / || exit 1; exec sleep 9999")
        self.compose("--seed", 1, "--time-limit", 1, text="""
services:
  web: {image: "web:1", user: "1000", working_dir: /srv/web}
""")

    def test_any_user_may_move_its_streams(self):
        self.images({}, moved="exec 3>&1 1>/tmp/log; echo hello; exec sleep 9999")
        done = self.compose("--seed", 1, "--time-limit", 1, text='services: {moved: {image: "moved:1", user: "1000"}}')
        self.assertIn("determinism exact", done.out)

    def test_any_user_may_open_a_terminal(self):
        self.images({}, pty="exec 3<>/dev/ptmx && [ -c /dev/pts/0 ] || exit 1; exec sleep 9999")
        done = self.compose("--seed", 1, "--time-limit", 1, text='services: {pty: {image: "pty:1", user: "1000"}}')
        self.assertIn("determinism exact", done.out)

    def test_setuid_programs_work(self):
        su = Layer({"/bin/su": File(self.shell.files["/bin/busybox"], 0o4755), "/etc/passwd": File(b"root::0:0::/:/bin/sh\n")})
        save(self.path("images.tar"), Image("su:1", [self.shell, su], {"User": "1000", "Cmd": ["su", "root", "-c", "[ $(id -u) = 0 ]"]}))
        for words in ((), ("--nemesis", "power")):
            self.compose("--seed", 1, "--time-limit", 1, *words, text='services: {su: {image: "su:1"}}')

    def test_what_was_written_before_the_first_fault_is_on_disk(self):
        self.images({}, store="[ -e /id ] || echo 1 > /id; grep -q 1 /id || exit 1; exec sleep 9999")
        for seed in range(1, 5):
            self.compose("--seed", seed, "--time-limit", 5, "--nemesis", "power", text='services: {store: {image: "store:1"}}')

    def test_an_existing_test_can_be_the_only_client(self):
        self.images({"parallel_driver_never.sh": "exit 1"})
        self.write("test.py", """import sys, time, urllib.request
for i in range(5):
    with urllib.request.urlopen("http://db/cgi-bin/set?" + str(i)) as answer:
        assert answer.read() == b"saved\\n"
    time.sleep(0.1)
print("collected 1 item", file=open("report", "w"))
print("collected 1 item")
with urllib.request.urlopen("http://db/cgi-bin/get") as answer:
    sys.exit(answer.read() != (sys.argv[1] + "\\n").encode())
""")
        for expected, status in ((4, 0), (3, 1)):
            done = self.compose("--seed", 1, "--client", f"python3 test.py {expected}", "--doublecheck", status=status)
            self.assertIn("determinism exact", done.out)
        Message("test-failed-collected-item").assert_in(done.out)
        self.assertFalse(os.path.exists(self.path("report")))
        env = dict(os.environ, GYRE_IMAGES=self.path("store-of-images"))
        Message("reproduced-digest").assert_in(self.gyre("replay", "store/latest", status=1, env=env).out)

    def test_an_existing_test_runs_in_the_service_that_it_names(self):
        self.images({})
        test = "tests=WORD=7 sh -c 'hostname; wget -qO- http://db/cgi-bin/get | grep $WORD'"
        done = self.compose("--seed", 1, "--client", test, status=1)
        Message("tests-sh-ended-status").assert_in(done.out)
        done = self.compose("--seed", 1, "--client", test.replace("=7", "=0"), "--nemesis", "kill")
        Message("before-first-fault").assert_in(done.out)

    def test_a_command_that_does_not_end_is_no_success(self):
        for name in ("eventually_wait.sh", "first_wait.sh", "singleton_driver_wait.sh"):
            self.images({name: "sleep 9999", "finally_never.sh": "exit 1"} if name[0] != "e" else {name: "sleep 9999"})
            done = self.compose("--seed", 1, "--time-limit", 1, status=2)
            Message("tests-not-ended-after", name=name).assert_in(done.out)

    def test_a_long_command_is_judged(self):
        self.images({"eventually_late.sh": "sleep 130; exit 1"})
        self.compose("--seed", 1, "--time-limit", 1, status=1)

    def test_drivers_that_go_on_are_stopped(self):
        self.images({"anytime_watch.sh": "exec sleep 9999", "eventually_alone.sh": "! pgrep -f 'sleep 99[9]9'"})
        self.compose("--seed", 1, "--time-limit", 1)
        self.assertIn("eventually_alone.sh", self.operations()[-1][3])
        self.images({"first_ok.sh": "true", "anytime_watch.sh": "exec sleep 9999", "finally_never.sh": "exit 1"})
        Message("no-finally-command-ran").assert_in(self.compose("--seed", 1, "--time-limit", 1).out)

    def test_a_job_that_is_done_does_not_run_again(self):
        self.images({}, job="[ ! -e /done ] && touch /done")
        done = self.compose("--seed", 1, "--time-limit", 30, "--nemesis", "kill,power", "--nemesis-schedule", "timetable",
                            text='services: {job: {image: "job:1"}}')
        Message("smoke-test").assert_in(done.err)
        self.assertIn(":kill", self.read("store/latest/history.txt"))

    def test_commands_wait_for_setup_complete(self):
        report = """echo '{"antithesis_setup": {"status": "complete"}}'"""
        script = f"{report}; sleep 40; touch /tmp/set; httpd -h /tmp; {report} >> $ANTITHESIS_OUTPUT_DIR/a.jsonl; exec sleep 9999"
        self.images({"first_look.sh": "wget -qO- http://slow/set", "finally_wait.sh": "sleep 60"}, slow=script)
        text = 'services: {slow: {image: "slow:1"}, tests: {image: "tests:1"}}'
        self.compose("--seed", 1, "--time-limit", 1, text=text)
        done = self.compose("--seed", 1, "--time-limit", 1, "--setup-timeout", 5, text=text, status=1)
        Message("setup-complete-only-reported").assert_in(done.out)

    def test_assertions_outlive_an_emptied_tmp(self):
        false = '{"antithesis_assert": {"assert_type": "always", "condition": false, "message": "heard"}}'
        self.images({"first_say.sh": f"rm -rf /tmp/*; echo '{false}' >> $ANTITHESIS_SDK_LOCAL_OUTPUT; true"})
        self.assertIn("heard", self.compose("--seed", 1, "--time-limit", 1, status=1).out)

    def test_health_checks_have_their_timeout_and_retries(self):
        self.images({}, idle="exec sleep 9999")
        for first in ("sleep 9999", "sleep 1.5; exit 1"):
            check = f"{{test: '[ -e /seen ] || {{ touch /seen; {first}; }}', interval: 100ms, timeout: 2s, retries: 3}}"
            self.compose("--seed", 1, "--time-limit", 1, text=f'services: {{idle: {{image: "idle:1", healthcheck: {check}}}}}')

    def test_an_init_that_must_be_process_1_is_refused(self):
        s6 = Layer({"/init": command("exit 100"), "/package/admin/s6-overlay/version": File(b"3")})
        save(self.path("images.tar"), Image("s6:1", [self.shell, s6], {"Entrypoint": ["/init"]}))
        done = self.compose(status=254, text='services: {app: {image: "s6:1"}}')
        Message("app-starts-overlay-must").assert_in(done.err)

    def test_containers_share_a_volume_that_both_name(self):
        self.images({}, maker="echo word > /shared/key", reader="cat /shared/key && echo more >> /shared/key; exec sleep 9999")
        text = """
services:
  maker: {image: "maker:1", volumes: ["keys:/shared"]}
  reader: {image: "reader:1", volumes: ["keys:/shared"], depends_on: {maker: {condition: service_completed_successfully}}}
volumes: {keys: {}}
"""
        done = self.compose("--seed", 1, "--time-limit", 20, "--nemesis", "kill", "--doublecheck", text=text)
        self.assertIn("determinism exact", done.out)
        self.assertTrue(self.read("store/latest/node-logs/reader.log").startswith("word\nword\nmore\n"))

    def test_what_a_container_finds(self):
        os.mkdir(self.path("files"))
        self.write("files/a", "from here\n")
        self.write("secret", "word\n")
        look = "id -u; cat /files/a /run/secrets/word; touch /files/b || echo refused; wget -qO- http://172.28.5.11/"
        text = f"""
services:
  web: {{image: "db:1", networks: {{n: {{ipv4_address: 172.28.5.11}}}}}}
  look:
    image: "look:1"
    command: ["/start", "{look}"]
    depends_on: [web]
    networks: {{n: {{ipv4_address: 172.28.5.10}}}}
    tmpfs: /run
    volumes: ["./files:/files:ro", "./secret:/run/secrets/word"]
networks: {{n: {{ipam: {{config: [{{subnet: 172.28.0.0/16}}]}}}}}}
"""
        self.images({}, look='sleep 1; sh -c "$1"; nslookup web; exec sleep infinity')
        done = self.compose("--seed", 1, "--time-limit", 5, "--doublecheck", text=text)
        self.assertIn("determinism exact", done.out)
        log = self.read("store/latest/node-logs/look.log")
        for line in ("0\nfrom here\nword\n", "Read-only file system\nrefused\n", "404 Not Found", "Address: 172.28.5.11\n"):
            self.assertIn(line, log)

    def test_commands_can_hold_faults_back(self):
        self.images({"singleton_driver_wait.sh": "sleep 5; $ANTITHESIS_STOP_FAULTS 1000 && sleep 2 && wget -qO- http://db/cgi-bin/get"})
        self.compose("--seed", 2, "--time-limit", 60, "--nemesis", "kill", "--nemesis-interval", 1)
        faults = [float(time) for time in re.findall(r"^ *([\d.]+)s? +fault", self.gyre("journal", "--type", "fault").out, re.M)]
        self.assertTrue(faults)


if __name__ == "__main__":
    unittest.main()
