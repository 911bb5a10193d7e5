#!/usr/bin/env python3
"""The inputs of a compose run: variables, secrets, mounted files, images and the date."""

import json
import re
import time
import unittest

from golden import Message
from stack import StackTestCase

TEST = "gyre test --compose compose.yaml --time-limit 1 --seed 1"
SWEEP = "gyre sweep --compose compose.yaml --time-limit 1 --seeds 1-2"


def app(script, more=""):
    return f"  app:\n    image: busybox\n    command: [sh, -c, {json.dumps(script + ' && exec sleep infinity')}]\n{more}"


class Stacks(StackTestCase):
    def test_variables_of_the_shell_belong_to_the_run(self):
        self.project(app('[ "${MODE:-good}" = good ]'))
        printed = self.sh(f"MODE='very bad' {TEST} --ci github", status=1)
        self.sh(re.search(r"%0AReplay: (.*)", printed).group(1), status=1)
        Message("reproduced-2").assert_in(self.sh("MODE=good gyre replay", status=1))
        self.sh(f"{SWEEP} --db s.db")
        self.assertIn("MODE=bad", self.sh(f"MODE=bad {SWEEP} --db s.db", status=254))

    def test_secrets_are_not_stored(self):
        variables = '    environment: [API_TOKEN, "URL=db://app:${DB_PASSWORD}@db"]\n    env_file: more.env\n'
        self.project(app('[ "$$(echo $$API_TOKEN $$URL $$SIGNING_KEY | wc -c)" != 30 ]', variables),
                     {".env": "DB_PASSWORD=MARK2\n", "more.env": "SIGNING_KEY=MARK3\n"})
        printed = self.sh(f"API_TOKEN=MARK1 {SWEEP} --db s.db --out out.jsonl --junit junit.xml --ci github", status=1)
        self.sh("gyre save store/latest seed.json; gyre explain > report.md; gyre explain --html report.html")
        self.assertNotIn("MARK", printed)
        self.assertEqual(self.sh("grep -rla MARK[123] store s.db seed.json out.jsonl junit.xml report.*", status=1), "")
        for command in ("replay", "shrink", "bisect"):
            Message("run-needs-api-token").assert_in(self.sh(f"gyre {command} seed.json", status=254))
        Message("reproduced-2").assert_in(self.sh("API_TOKEN=MARK1 gyre replay seed.json", status=1))
        Message("reproduced-2").assert_in(self.sh("API_TOKEN=MARK1 gyre replay seed.json --as-recorded", status=1))
        Message("environment-variable-api-token").assert_in(self.sh("API_TOKEN=another gyre replay seed.json"))
        Message("db-password").assert_in(self.sh("rm .env; API_TOKEN=MARK1 gyre replay seed.json", status=254))

    def test_mounted_files_count_by_content(self):
        self.project(app("stat -c %Y /www/a.txt && grep -q good /www/a.txt && [ ! -e /www/b.txt ]", "    volumes: ['./www:/www']\n"),
                     {"www/a.txt": "good\n"})
        self.sh(f"touch -d 2024-01-01 www/a.txt; {SWEEP} --db s.db; {TEST}")
        Message("reproduced-2").assert_in(self.sh("touch www/a.txt; gyre replay --strict"))
        Message("done-before-3").assert_in(self.sh(f"{SWEEP} --db s.db"))
        self.assertIn("/www\n", self.sh("touch www/b.txt; gyre replay", status=1))
        self.assertIn("/www/a.txt\n", self.sh("rm www/b.txt; echo bad > www/a.txt; gyre replay", status=1))
        Message("www-txt-changed-since").assert_in(self.sh(f"{SWEEP} --db s.db", status=254))

    def test_a_fixed_image_is_replayed_and_compared(self):
        self.write("compose.yaml", "services: {app: {image: 'app:1'}}\n")
        self.image("broken.tar", "app:1", "exit 3")
        self.image("fixed.tar", "app:1")
        self.sh(f"gyre images add broken.tar; {TEST}", status=1)
        Message("changed-since-image-app").assert_in(self.sh("gyre replay --images fixed.tar"))
        Message("reproduced-2").assert_in(self.sh("gyre replay", status=1))
        Message("broke-seeds").assert_in(self.sh(f"{SWEEP} --against fixed.tar --store other", status=1))
        Message("both-versions-same-images").assert_in(self.sh(f"{SWEEP} --against . --store other", status=2))
        self.sh("gyre images add fixed.tar; gyre replay")
        Message("reproduced-2").assert_in(self.sh("gyre replay --as-recorded", status=1))
        Message("runs-recorded-containers-instead").assert_in(self.sh("rm compose.yaml; gyre replay", status=1))
        self.sh("gyre replay --bisect", status=125)

    def test_versions_may_have_other_services(self):
        self.project("  a: {image: busybox}\n  b: {image: busybox, command: 'false'}\n",
                     {"old.yaml": "services: {a: {image: busybox}, c: {image: busybox}}\n"})
        Message("broke-seeds").assert_in(
            self.sh(f"{SWEEP} --nemesis kill --nemesis-interval 0.2 --against old.yaml", status=1))

    def test_seed_file_of_an_earlier_release_opens(self):
        self.project("  app: {image: busybox}\n")
        self.sh(f"{TEST}; gyre save store/latest seed.json")
        seed = json.loads(self.read("seed.json"))
        # It had absolute paths, and neither "bin" nor "stack".
        del seed["config"]["stack"]
        self.assertNotIn("bin", seed["config"])
        seed["config"]["compose"], seed["format"], seed["rules"] = [self.path("compose.yaml")], 2, 26
        self.write("seed.json", json.dumps(seed))
        Message("expected-valid").assert_in(self.sh("gyre replay seed.json"))

    def test_date(self):
        self.project(app("date +%Y-%m-%d; [ $$(date +%Y) -lt 2030 ] || ! echo certificate has expired"))
        Message("use-date-now").assert_in(self.sh(TEST, status=2))
        self.sh(f"{TEST} --date 2027-03-04 --doublecheck")
        self.assertIn("2027-03-04", self.read("store/latest/node-logs/app.log"))
        before = time.strftime("%Y-%m-%dT%H:%M", time.gmtime())
        date = re.search(r": gyre test .* --date (\S+:00) ", self.sh(f"{TEST} --date now || true")).group(1)
        self.assertTrue(before <= date <= time.strftime("%Y-%m-%dT%H:%M", time.gmtime(time.time() + 3600)), date)


if __name__ == "__main__":
    unittest.main()
