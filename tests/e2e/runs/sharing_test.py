#!/usr/bin/env python3
"""Packs, seed files and the action's artifact get only what is known to be shareable, or proven to be needed."""

import base64
import json
import os
import random
import re
import string
import subprocess
import unittest
from pathlib import Path

import runs
from golden import Message

ROOT = Path(__file__).resolve().parents[3]
# Reads and logs every planted file and variable, and then fails for a reason of its own.
READER = """#!/bin/sh
while read -r path; do cat "$path" >&2; done <"$PLANTED"
env >&2
echo
"""
# It also prints each in part and encoded, and one of them in the line of its failure.
TEST = READER + r"""values=$( (xargs cat <"$PLANTED"; echo; env | grep -e ^V -e ^API_TOKEN | cut -d= -f2-) | grep -aoE '[A-Za-z]{12,}')
show() { echo "$1 $(echo "$1" | cut -c3-12) $(printf %s "$1" | base64)"; }
for value in $values; do show "$value"; done
echo "error: broken $(show "$(echo "$values" | tail -n "${QUOTED:-1}" | head -n 1)")"; exit 1
"""
FORMS = (lambda secret: secret, lambda secret: json.dumps({"a": [secret]}), lambda secret: f"x = {secret}\r\n",
         lambda secret: f"\0\1{secret}\0", lambda secret: f"#!/bin/sh\n# {secret}\n", lambda secret: "\n" * 5000 + secret)
SUFFIXES = ("", ".py", ".json", ".txt", ".so", ".sh", ".yaml", ".c")


class Sharing(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        self.project = Path(self.scratch, "shop")
        for name in "shop", "home", "elsewhere", "runner":
            os.mkdir(self.path(name))
        self.env = {"PATH": os.environ["PATH"], "HOME": self.path("home"), "GYRE_IMAGES": self.path("images"),
                    **runs.PROBES}
        self.sh("git init -q")

    def sh(self, line, status=0):
        done = subprocess.run(["bash", "-c", line], cwd=self.project, env=self.env, text=True, errors="replace", check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=600)
        self.assertEqual(done.returncode, status, f"{line}\n{done.stdout}")
        return done.stdout.replace(self.scratch, "SCRATCH")

    def track(self, name, text):
        self.write(f"shop/{name}", text, 0o755)
        self.sh(f"git add {name} && git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m edit")

    def content(self, path):
        path = self.project / path
        return subprocess.check_output(["zstd", "-dc", path]) if path.suffix == ".pack" else path.read_bytes()

    def assert_lacks(self, path, secrets):
        content = self.content(path)
        forms = [secret.encode() for secret in secrets]
        forms += [part for form in forms if len(form) >= 12 for part in (form[2:12], base64.b64encode(form)[:12])]
        # A failure's site has a "#" for each number.
        forms += [re.sub(rb"\d+", b"#", form) for form in forms]
        self.assertEqual([form for form in forms if form in content], [], path)

    def plant(self, seed):
        """Returns invented secrets that are in files and variables of random names, places and forms."""
        draw = random.Random(seed)

        def word(size):
            return "".join(draw.choices(string.ascii_letters, k=size))

        self.env = {name: value for name, value in self.env.items() if not name.endswith("X_0")}  # from the previous seed
        secrets, paths = [], []
        for _ in range(12):
            secrets.append(word(draw.randint(12, 40)))
            directory = Path(self.scratch, draw.choice(["shop", "home"]), *[draw.choice([".", ""]) + word(5)] * draw.randint(0, 2))
            directory.mkdir(parents=True, exist_ok=True)
            paths.append(directory / (draw.choice([".", ""]) + word(6) + draw.choice(SUFFIXES)))
            target = paths[-1] if draw.random() < 0.7 else Path(self.scratch, "home", word(8))
            target.write_bytes(draw.choice(FORMS)(secrets[-1]).encode())
            target.chmod(draw.choice([0o600, 0o644, 0o755]))
            if target != paths[-1]:
                paths[-1].symlink_to(target)
        for _ in range(6):
            secrets.append(word(draw.randint(12, 40)))
            # The X keeps the name from ending like that of a secret, such as PW. The test would not get that variable.
            self.env["V" + word(7).upper() + "X_0"] = draw.choice(["{}", "https://example.invalid/{}", "a=1;b={}"]).format(secrets[-1])
        secrets.append(word(20))
        self.env |= {"API_TOKEN": secrets[-1], "QUOTED": str(seed * 9 % len(secrets) + 1)}
        self.track("planted", "".join(f"{path}\n" for path in paths))
        self.env["PLANTED"] = os.fspath(self.project / "planted")
        return secrets

    def test_planted_secrets_stay_out_of_packs_and_seed_files(self):
        self.track("test.sh", TEST)
        for seed in range(20 if runs.ALL else 2):
            with self.subTest(seed=seed):
                secrets = self.plant(seed)
                self.sh(f"gyre run --seed 1 --env API_TOKEN -- ./test.sh; gyre pack store/latest {seed}.pack && "
                        f"gyre save store/latest {seed}.json --nearby 0")
                # The log masks only the last one, which gyre knows.
                self.assertEqual([secret for secret in secrets if secret[2:12].encode() not in self.content("store/latest/node-logs/test.log")],
                                 secrets[-1:])
                for name in f"{seed}.pack", f"{seed}.json":
                    self.assert_lacks(name, secrets)
                    self.assertIn("error: broken", self.sh(f"gyre replay {name}", status=1))

    def test_a_message_that_is_only_an_encoded_value(self):
        self.track("test.sh", '#!/bin/sh\nprintf %s "$HOOK" | tr a-y b-z; exit 1\n')
        self.env["HOOK"] = "qkzmtwvhrbnpsdlc"
        self.sh("gyre run --seed 1 -- ./test.sh; gyre pack store/latest a.pack && gyre save store/latest a.json --nearby 0")
        for name in "a.pack", "a.json":
            self.assert_lacks(name, [self.env["HOOK"], "rlznuxwiscoqtemd"])

    def action(self, packs="true", build="", arguments="--seeds 1-1", status=1):
        self.env |= {"RUNNER_TEMP": self.path("runner"), "GITHUB_EVENT_NAME": "push"}
        self.env |= {f"GITHUB_{name}": self.write(f"runner/{name}", "") for name in ("OUTPUT", "STEP_SUMMARY")}
        inputs = {"AGAINST": "", "ARCHIVE": "", "ARGUMENTS": arguments, "BUILD": build, "PACKS": packs, "REPOSITORY": "",
                  "SHRINK_BUDGET": "0.1", "TEST": "default", "TIME_BUDGET": "60"}
        self.env |= {f"ACTIONS_GYRE_{name}": value for name, value in inputs.items()}
        self.write("runner/sudo", "#!/bin/false\n", 0o755)  # The test must not change the machine.
        self.sh(f"PATH={self.path('runner')}:$PATH bash {ROOT}/tools/ci/run-action", status)
        return sorted(Path(self.read("runner/OUTPUT").removeprefix("results=").strip()).iterdir())

    def track_cluster(self, test):
        self.track("test.sh", test)
        self.track("server.sh", "#!/bin/sh\nexec busybox httpd -f -p 8000\n")
        self.track("gyre.toml", '[default]\nserve = "./server.sh"\nclient = "./test.sh"\nnode-count = 1\n')

    def test_planted_secrets_stay_out_of_the_artifact(self):
        self.track_cluster(TEST)
        secrets = self.plant(100)
        artifact = self.action()
        self.assertEqual([path.name for path in artifact], ["failure-1.html", "failure-1.pack", "gyre.xml"])
        for path in *artifact, self.path("runner/STEP_SUMMARY"):
            self.assert_lacks(path, secrets)

    @runs.long
    def test_the_action_uploads_a_needed_file_only_on_request(self):
        self.track_cluster('#!/bin/sh\ngrep -q wanted settings || exit 0\necho "error: broken"; exit 1\n')
        self.write("shop/settings", "wanted\n")
        self.assertEqual([path.name for path in self.action()], ["gyre.xml"])
        self.assert_lacks(self.path("runner/STEP_SUMMARY"), ["broken"])
        self.assertIn("failure-1.pack", [path.name for path in self.action("all")])

    def test_each_line_of_an_input_of_the_action_counts(self):
        self.track_cluster("#!/bin/sh\n")
        self.action(build="false\ntrue")
        self.action(arguments="--seeds 1-1\n--no-such-option", status=254)

    def test_needed_inputs_are_found_and_listed_first(self):
        self.track("test.sh", '#!/bin/sh\ncat data/* >/dev/null\ngrep -q 5 data/5 && [ "$MODE" = strict-mode ] && [ "${DB##*=}" = '
                   '"$(echo invented-PASS | tr A-Z a-z)" ] || exit 0\necho "error: broken"; exit 1\n')
        self.sh("mkdir data; for i in 1 2 3 4 5 6 7 8; do echo $i > data/$i; done")
        self.env |= {"MODE": "strict-mode", "OTHER": "not needed", "DB": "Server=db;Password=invented-pass"}
        printed = self.sh("gyre run --seed 1 -- ./test.sh >/dev/null; gyre pack store/latest a.pack")
        self.assertEqual(printed.splitlines()[:4], [Message("needed-inputs"), "  SCRATCH/shop/data/5", "  $MODE", "Your files in the pack:"])
        self.assertEqual(self.sh("gyre save store/latest a.json").splitlines()[:2], [Message("needed-inputs"), "  $MODE"])
        del self.env["MODE"]
        for name in "a.pack", "a.json":
            self.assert_lacks(name, ["invented-pass", "not needed"])
            Message("reproduced").assert_in(self.sh(f"gyre replay {name}", status=1))
            self.assertIn("needs DB", self.sh(f"env -u DB gyre replay {name}", status=254))

    def test_a_fix_gets_a_blank_variable_from_the_environment(self):
        self.track("test.sh", "#!/bin/sh\nexit 1\n")
        self.env["REGION"] = "north-west"
        self.sh("gyre run --seed 1 -- ./test.sh; gyre save store/latest a.json")
        self.assert_lacks("a.json", ["north-west"])
        self.track("test.sh", '#!/bin/sh\n[ "$REGION" = north-west ]\n')
        self.sh("gyre replay a.json --nearby 0")

    def test_a_secret_in_an_argument(self):
        self.env["API_TOKEN"] = "invented-token-4711"
        printed = self.sh("""gyre run --seeds 1-1 --time-budget 0.001 -- sh -c 'echo "bad $0"; exit 1' "a '$API_TOKEN" """, status=1)
        command = printed.partition("Reproduce it:")[2].splitlines()[0]
        self.assertNotIn("invented", command)
        self.assertIn("bad a '" + "*" * len(self.env["API_TOKEN"]), self.sh(command, status=1))
        self.sh("gyre pack store/latest quoted.pack")
        self.assert_lacks("quoted.pack", ["invented"])
        self.sh("""gyre run --seed 1 -- false "$API_TOKEN"; gyre pack store/latest a.pack && gyre save store/latest a.json""")
        for name in "a.pack", "a.json", "store/latest/run.json":
            self.assert_lacks(name, ["invented"])

    def test_a_failure_that_needs_a_secret_quotes_no_output(self):
        self.env["API_TOKEN"] = "PlumOtterLantern7"
        self.track("test.sh", '#!/bin/sh\ncase $API_TOKEN in P*) printf $API_TOKEN | base64; echo "error: a-$API_TOKEN"; exit 1; esac\n')
        self.sh("gyre run --seed 1 --env API_TOKEN -- ./test.sh; gyre pack store/latest a.pack && gyre save store/latest a.json")
        self.assertEqual(json.loads(self.content("store/latest/run.json"))["result"]["site"], "test.sh: error: a-***")
        self.assertIn("command-failed (test.sh)", self.sh("gyre explain a.pack"))
        for name in "a.pack", "a.json":
            self.assert_lacks(name, [self.env["API_TOKEN"]])
            self.assertIn('"still-fails"', self.sh(f"gyre replay {name} --json", status=1))

    def test_an_inherited_connection_string_is_needed_only_if_the_failure_reads_it(self):
        self.env["DB_URL"] = "jdbc:postgresql://db/shop?password=Invented55Word"
        self.track("test.sh", '#!/bin/sh\necho "error: ${DB_URL#*=}"; case $1$DB_URL in any*|jdbc*) exit 1; esac\n')
        self.sh("gyre run --seed 1 -- ./test.sh; gyre save store/latest needs.json --nearby 0 && cp -rL store/latest store/needs")
        self.sh("gyre run --seed 1 -- ./test.sh any; gyre save store/latest any.json --nearby 0")
        self.assertNotIn("Invented55", self.sh("gyre replay any.json --store store", status=1))
        self.sh("grep -r Invented55 store *.json", status=1)
        del self.env["DB_URL"]
        self.sh("gyre replay store/latest", status=1)
        self.sh("gyre replay any.json", status=1)
        for place in "needs.json", "store/needs":
            self.assertIn("needs DB_URL", self.sh(f"gyre replay {place}", status=254))

    def test_a_stored_history_keeps_two_secrets_apart(self):
        self.env |= {"A_TOKEN": "Invented55First", "B_TOKEN": "Invented55Other"}
        self.track("ids.py", """#!/usr/bin/python3 -BS
import json, os, sys
ids = [os.environ["A_TOKEN"], os.environ["B_TOKEN"], 0]
for count, message in enumerate(map(json.loads, sys.stdin)):
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "id": ids.pop() if ids else count}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
""")
        self.sh("gyre test -w unique-ids --bin ./ids.py --node-count 1 --time-limit 1 --rate 10 --env A_TOKEN --env B_TOKEN")
        self.assertIn(b'"***(2)"', self.content("store/latest/history.jsonl"))
        self.sh("gyre check store/latest")

    def test_a_seed_file_of_a_release_that_masked_less(self):
        self.env["DB_URL"] = "postgres://app:InventedPlumWord@db"
        self.track("test.sh", '#!/bin/sh\nword=${DB_URL#*app:}; echo "error: bad ${word%@*}"; case $word in I*) exit 1; esac\n')
        self.sh("gyre run --seed 1 --env DB_URL -- ./test.sh; gyre save store/latest a.json --nearby 0")
        # Format 2 had the checksum of "error: bad InventedPlumWord".
        seed = json.loads(re.sub(r'(?<="checksum":) ?"#\w{3}"', '"#86c"', self.content("a.json").decode()))
        self.track("test.sh", self.content("test.sh").decode().replace("word=", "echo edited; word="))
        for number, answer in (2, "still-fails"), (seed["format"], "fails-differently"):
            self.write("shop/a.json", json.dumps({**seed, "format": number}))
            self.assertIn(f'"{answer}"', self.sh("gyre replay a.json --nearby 0 --json || true"))

    def test_only_the_committed_content_is_shareable(self):
        self.sh("mkdir -p node_modules/app")
        self.project /= "node_modules/app"
        self.sh("""git init -q; echo placeholder >tracked; git add .; git -c user.name=a -c user.email=a@example.com commit -qm first
                   git update-index --skip-worktree tracked; echo first-invented >tracked; echo other-invented >untracked
                   gyre run --seed 1 -- sh -c 'cat tracked untracked >/dev/null; exit 1'; gyre pack store/latest a.pack""")
        self.assert_lacks("a.pack", ["-invented"])

    def test_a_fix_deletes_a_file(self):
        self.track("old.sh", "exit 1\n")
        self.sh("gyre run --seed 1 -- sh -c '! test -e old.sh || . ./old.sh'; gyre pack store/latest ../a.pack && git rm -q old.sh")
        self.sh("gyre replay ../a.pack --project . --nearby 1")

    def test_a_tracked_file_that_looks_secret(self):
        key = base64.b64encode(b"an invented key for a test").decode()
        pem = "\r\n".join(["-----BEGIN " + "PRIVATE KEY-----", key, "-----END " + "PRIVATE KEY-----"])
        self.track("account.json", json.dumps({"key": pem}))
        self.track("key", pem)
        printed = self.sh("gyre run --seed 1 -- sh -c 'cat account.json key >/dev/null; exit 1'; gyre pack store/latest a.pack")
        Message("left-out-as-secret", path="SCRATCH/shop/account.json").assert_in(printed)
        self.assert_lacks("a.pack", [key])

    def test_a_listed_name_that_is_not_utf8(self):
        self.sh(r"""mkdir data; echo x >"data/$(printf 'r\351sum\351')"; gyre run --seed 1 -- sh -c 'ls -ln data; exit 1'
                    gyre pack store/latest a.pack""")
        Message("reproduced").assert_in(self.sh("gyre replay a.pack", status=1))

    def test_a_fix_uses_a_directory_that_the_run_did_not_read(self):
        self.track("test.sh", "#!/bin/sh\nls >/dev/null; test -d util; exit 1\n")
        self.sh("mkdir util; echo true >util/lib.sh; gyre run --seed 1 -- ./test.sh; gyre pack store/latest ../a.pack")
        self.track("test.sh", "#!/bin/sh\n. util/lib.sh\n")
        self.sh("gyre replay ../a.pack --project .")


if __name__ == "__main__":
    unittest.main()
