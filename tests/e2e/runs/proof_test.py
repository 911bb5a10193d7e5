#!/usr/bin/env python3
"""A failure is proven before it is reported: late data, paged polls, drawn faults, restarts and shrunk runs."""

import json
import shutil
import unittest

import runs

NODE = ("--bin", "./node.py", "--node-count", 1, "--seed", 1)
JOBS = ("test", "-w", "./load.py jobs", *NODE, "--rate", 5, "--time-limit", 2)
KAFKA = ("test", "-w", "kafka", *NODE, "--concurrency", 2, "--key-count", 2)


def flat(done):
    return " ".join(done.out.split())


class Proof(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(f"{runs.HERE}/proof", self.scratch, dirs_exist_ok=True)
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)

    def run_as(self, design, *words, status):
        self.write("design", design)
        return self.gyre(*words, status=status)

    def final_lists(self):
        return [op["time"] / 1e9 for op in self.history() if op.get("final") and (op["f"], op["type"]) == ("list", "ok")]

    def test_a_system_that_converges_at_once_gets_one_final_phase(self):
        self.assertNotIn("Warning", self.run_as("jobs prompt", *JOBS, status=0).out)
        self.assertEqual(len(self.final_lists()), 1)

    def test_late_data_passes_with_a_warning(self):
        self.assertIn("the final check failed at first, and passed 80 s after", flat(self.run_as("jobs late", *JOBS, status=0)))
        self.gyre("check", "-w", "./load.py jobs", "store/latest", status=0)

    def test_a_lasting_violation_names_its_deadline(self):
        done = self.run_as("jobs loses", *JOBS, "--recover-within", 100, status=1)
        self.assertAlmostEqual(self.final_lists()[-1], 102, delta=1)
        for text in flat(done), flat(self.gyre("explain")):
            self.assertRegex(text, "job was never done.* 100 s to converge .* raise --recover-within")

    def test_a_typed_deadline_stays(self):
        done = self.run_as("jobs late", *JOBS, "--converge-within", 20, status=1)
        self.assertRegex(flat(done), "20 s to converge .* raise --converge-within")
        self.assertEqual(len(self.final_lists()), 1)

    def test_a_repetition_hides_no_result_from_check(self):
        self.assertIn("a job was invented", self.run_as("jobs invents", *JOBS, status=1).out)

    def test_final_polls_go_on_while_they_make_progress(self):
        self.run_as("log prompt", *KAFKA, "--rate", 60, "--time-limit", 4, status=0)
        polls = [op["time"] / 1e9 for op in self.history() if op.get("final")]
        self.assertGreater(polls[-1] - polls[0], 15)

    def assert_shrunk_failure_passes_after_its_fix(self, system, fix, *words):
        self.run_as(f"{system} loses", *words, status=1)
        self.assertRegex(self.gyre("shrink", "--jobs", 1, "--time-budget", 100, status=1).out, r"\n[2-4] operations?, 0 faults")
        saved = self.gyre("save", "--regression", "--nearby", 0, "store/latest", "seed.json", status=0)
        self.assertNotIn("saved as it was", saved.out)
        self.gyre("replay", "seed.json", status=1)
        self.run_as(f"{system} {fix}", "replay", "seed.json", "--jobs", 1, status=0)

    @runs.long
    def test_shrinking_keeps_the_final_operations(self):
        self.assert_shrunk_failure_passes_after_its_fix("jobs", "late", *JOBS)

    @runs.long
    def test_shrinking_keeps_the_final_polls(self):
        self.assert_shrunk_failure_passes_after_its_fix("log", "lagging", *KAFKA, "--rate", 10, "--time-limit", 3)

    def test_drawn_loss_spares_the_services(self):
        test = ("-w", "unique-ids", "--bin", "./node.py", "--node-count", 2, "--nemesis", "partition", "--time-limit", 2, "--rate", 50)
        self.run_as("ids prompt", "sweep", *test, "--seeds", "1-4", "--jobs", 1, status=0)
        self.gyre("test", *test, "--seed", "s1", status=0)
        config = json.loads(self.read("store/latest/run.json"))["config"]
        self.assertEqual((config["p-loss"], config["loss-scope"]), ("0.01", "partitions"))
        for scope, is_lost in ("partitions", False), ("all", True):
            self.gyre("test", *test, "--seed", 1, "--p-loss", 0.2, "--loss-scope", scope)
            self.assertEqual(any(op.get("error") == "net-timeout" for op in self.history()), is_lost)

    def serial(self, behavior, status):
        return flat(self.run_as(f"wallets {behavior}", "test", "-w", "./load.py wallets", *NODE[:-1], 2, "--nemesis", "kill",
                                "--time-limit", 2, status=status))

    def test_a_term_may_change_in_a_restart(self):
        self.assertRegex(self.serial("prompt", 0), r"masked .*add\.instance, add\.term, look\.instance, look\.term")

    def test_a_name_may_alternate_between_restarts(self):
        self.assertRegex(self.serial("alternates", 0), r"masked .*look\.leader")

    def test_a_counter_of_all_keys_proves_nothing(self):
        self.assertIn("look.revision", self.serial("counts-writes", 2))

    def test_data_must_not_change_in_a_restart(self):
        for behavior in "forgets", "inflates":
            with self.subTest(behavior):
                self.assertIn("bonus", self.serial(behavior, 1))


if __name__ == "__main__":
    unittest.main()
