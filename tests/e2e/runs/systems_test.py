#!/usr/bin/env python3
"""Real servers as nodes (workloads/adapters): short runs with faults, each made twice; what is not installed is named.

The quick version partitions etcd and Redis; with --all the known weaknesses of seven servers are shown, too."""

import os
import re
import shutil
import unittest

import runs
from golden import Message

SYSTEMS = os.path.join(runs.ROOT, "workloads/adapters")
CLUSTER = ("--node-count", "3", "--rate", "20", "--latency", "5", "--time-limit", "10", "--nemesis-interval", "3")

# Stops a node for longer than a lease. In which seeds its client has the lock then, and is about to write, depends on how often
# the adapter's Python reads the clock.
LEASE = ("--node-count", "3", "--rate", "20", "--latency", "5", "--time-limit", "10", "--fixed", *runs.FIRST_FAILURE,
         "--doublecheck-ratio", "0", "--faults", os.path.join(SYSTEMS, "pause-holder.jsonl"))

# Enough clients at once for transactions to meet.
CROWD = ("--rate", "200", "--concurrency", "8n", "--time-limit", "3")


def system(name, program):
    """An adapter; the test is skipped, loudly, where its server is not installed: a program in PATH, or a file."""
    # Debian has servers in /usr/sbin, where ordinary users do not look for programs, but nodes do.
    if not shutil.which(program, path=os.environ["PATH"] + ":/usr/sbin") and not os.path.exists(program):
        raise unittest.SkipTest(f"SKIPPED: {program} is not installed: workloads/adapters/install {name}")
    return os.path.join(SYSTEMS, f"{name}.py")


class Systems(runs.RunsTestCase):
    def twice_the_same(self, adapter, nemesis, statuses, workload="lin-kv"):
        done = self.gyre("test", "-w", workload, "--bin", adapter, "--seed", "1", *CLUSTER, "--nemesis", nemesis,
                         "--doublecheck", "--json", timeout=280)
        self.assertIn(done.status, statuses, str(done))
        self.assertIn("determinism exact", done.out)
        Message("exactly-same").assert_in(done.out)
        succeeded = sum(op["type"] == "ok" and op["process"] != "nemesis" for op in self.history())
        self.assertGreater(succeeded, 20, str(done))

    def holds(self, workload: str, *words: str) -> None:
        """A crowd finds nothing wrong, although many of its reads and of its writes succeed."""
        self.gyre("test", "-w", workload, "--seed", "1", *CROWD, *words, status=0, timeout=280)
        done = [op for op in self.history() if op["type"] == "ok"]
        reads = sum(op["f"] == "read" if workload == "bank" else all(f == "r" for f, _, _ in op["value"])
                    for op in done)
        self.assertGreater(reads, 20)
        self.assertGreater(len(done) - reads, 20)

    def breaks(self, workload: str, anomaly: str, *words: str) -> None:
        """A crowd finds the anomaly in some seed."""
        done = self.gyre("sweep", "-w", workload, "--seeds", "1-10", "--fixed", "--doublecheck-ratio", "0",
                         *runs.FIRST_FAILURE, *CROWD, *words, status=1, timeout=800)
        self.assertIn(f"invalid  {anomaly}: ", done.out)

    @runs.long
    def test_etcd(self):
        adapter = system("etcd", "etcd")
        for nemesis in ("partition", "kill", "member") if runs.ALL else ("partition",):
            with self.subTest(nemesis):
                self.twice_the_same(adapter, nemesis, [0])

    @runs.wide
    def test_a_stale_read_of_etcd(self):
        # In which seeds n2 leads, and a read comes at the right moment, depends on the version of Python, which the adapter
        # runs on.
        found = self.gyre("sweep", "--fixed", "-w", "lin-kv", "--bin", system("etcd", "etcd"), "--node-count", "3", "--latency", "5",
                          "--latency-dist", "constant", "--rate", "120", "--concurrency", "20n", "--rpc-timeout", "4",
                          "--time-limit", "16", "--seeds", "1-30", *runs.FIRST_FAILURE, "--doublecheck",
                          "--faults", os.path.join(SYSTEMS, "etcd-stale-read.jsonl"), status=1, timeout=800)
        Message("invalid-nonlinearizable-key").assert_in(found.out)
        Message("run-twice").assert_in(found.out)
        self.assertNotIn("leaky", found.out)
        store = re.search(r"gyre replay (store/\S+)", found.out).group(1)
        told = self.gyre("explain", store, status=0).out
        self.assertRegex(told, r"n\d -> n2  port 2380: \d+ B  \(\D*3\.5 s\D*\)")
        self.assertRegex(told, r"\n    n0 -> n1  port 2380: \d+ packets, \d+ kB")

    @runs.wide
    def test_etcd_trusts_a_log_whose_fsync_failed(self):
        found = self.gyre("sweep", "--fixed", "-w", "lin-kv", "--bin", system("etcd", "etcd"), "--node-count", "1", "--latency", "5",
                          "--rate", "60", "--concurrency", "12", "--time-limit", "30", "--seeds", "1-40", *runs.FIRST_FAILURE,
                          "--doublecheck-ratio", "0", "--faults", os.path.join(SYSTEMS, "etcd-failed-sync.jsonl"),
                          "--", "--backend-batch-interval", "2s", status=1, timeout=800)
        Message("invalid-nonlinearizable-key").assert_in(
            found.out)  # and not because a server ended when its disk failed

    @runs.wide
    def test_a_lease_of_etcd_does_not_exclude_but_its_token_protects(self):
        run = ("sweep", "-w", "lock", "--bin", system("etcd", "etcd"), *LEASE)
        fencing = ("--lock-promise", "fencing")
        for seeds, words, anomaly in (("1-32", (), "two-holders"), ("1-8", fencing, None),
                                      ("1-32", (*fencing, "--", "--unfenced"), "stale-write")):
            with self.subTest(anomaly):
                done = self.gyre(*run, "--seeds", seeds, *words, status=1 if anomaly else 0, timeout=280)
                self.assertIn(f"{anomaly}: " if anomaly else "8 seeds: 8 valid", done.out)

    @runs.wide
    def test_transactions_of_etcd_are_isolated(self) -> None:
        cluster = ("--bin", system("etcd", "etcd"), "--node-count", "3", "--latency", "5", "--rate", "100")
        for workload in ("bank", "long-fork", "txn-list-append"):
            with self.subTest(workload):
                self.holds(workload, *cluster)

    @runs.wide
    def test_redis_gives_a_fencing_token_twice(self):
        done = self.gyre("sweep", "-w", "lock", "--bin", system("redis", "redis-server"), *LEASE, "--seeds", "1-16",
                         "--lock-promise", "fencing", status=1, timeout=280)
        self.assertIn("old-token: ", done.out)

    @runs.long
    def test_redis(self):
        adapter = system("redis", "redis-server")
        for nemesis in ("partition", "kill", "member") if runs.ALL else ("partition",):
            with self.subTest(nemesis):
                self.twice_the_same(adapter, nemesis, [0, 1])  # A failover may lose writes.

    @runs.wide
    def test_ovsdb_is_linearizable_for_those_who_write(self):
        adapter = system("ovsdb", "ovsdb-server")
        self.twice_the_same(adapter, "partition", [0])
        done = self.gyre("sweep", "--fixed", "-w", "lin-kv", "--bin", adapter, *CLUSTER, "--nemesis", "partition", "--seeds", "1-8",
                         *runs.FIRST_FAILURE, "--doublecheck-ratio", "0", "--", "--read-only", status=1, timeout=280)
        self.assertIn("invalid  nonlinearizable: ", done.out)

    @runs.wide
    def test_zookeeper(self):
        self.twice_the_same(system("zookeeper", "/usr/share/java/zookeeper.jar"), "partition", [0])

    @runs.wide
    def test_zookeeper_reads_old_values_at_a_leader_that_was_replaced(self):
        sweep = ("sweep", "--fixed", "-w", "lin-kv", "--bin", system("zookeeper", "/usr/share/java/zookeeper.jar"), "--node-count", "3",
                 "--rate", "60", "--concurrency", "10n", "--latency", "5", "--time-limit", "14", "--doublecheck-ratio", "0",
                 "--faults", os.path.join(SYSTEMS, "zookeeper-pause-leader.jsonl"), "--seeds")
        done = self.gyre(*sweep, "1-20", *runs.FIRST_FAILURE, status=1, timeout=580)
        seed = re.search(r"seed (s?\d+)  invalid  nonlinearizable: ", done.out).group(1)
        self.gyre(*sweep, seed, "--", "--write-first", status=0, timeout=280)

    @runs.wide
    def test_postgresql(self):
        self.twice_the_same(system("postgresql", "pg_ctlcluster"), "partition", [0], "txn-list-append")

    @runs.wide
    def test_postgresql_starts_despite_a_stale_socket_lock(self):
        adapter = system("postgresql", "pg_ctlcluster")
        self.write("node", f"#!/bin/sh\ntouch /var/lib/postgresql/.s.PGSQL.5432.lock\nexec {adapter}\n", 0o755)
        self.gyre("test", "-w", "txn-list-append", "--bin", "./node", "--node-count", 1, "--time-limit", 2, "--seed", 1, status=0)

    @runs.wide
    def test_postgresql_isolates_from_repeatable_read_on(self) -> None:
        cluster = ("--bin", system("postgresql", "pg_ctlcluster"), "--node-count", "2", "--latency", "5", "--")
        for workload, anomaly in (("bank", "wrong-total"), ("long-fork", "long-fork")):
            with self.subTest(workload):
                self.holds(workload, *cluster)
                self.holds(workload, *cluster, "--isolation=repeatable-read")
                self.breaks(workload, anomaly, *cluster, "--isolation=read-committed")

    @runs.wide
    def test_mariadb_loses_updates_at_repeatable_read(self) -> None:
        cluster = ("--bin", system("mariadb", "mariadbd"), "--node-count", "3", "--latency", "5", "--")
        self.holds("bank", *cluster)
        self.breaks("bank", "wrong-total", *cluster, "--transaction-isolation=REPEATABLE-READ")

    @runs.wide
    def test_mariadb_has_no_long_fork(self) -> None:
        self.holds("long-fork", "--bin", system("mariadb", "mariadbd"), "--node-count", "3", "--latency", "5")

    @runs.wide
    def test_mariadb_keeps_snapshot_isolation_if_it_is_told_to(self):
        sweep = ("sweep", "--fixed", "-w", "txn-list-append", "--bin", system("mariadb", "mariadbd"), "--node-count", "3", "--rate", "100",
                 "--concurrency", "4n", "--latency", "5", "--key-count", "5", "--time-limit", "10", "--doublecheck-ratio", "0",
                 *runs.FIRST_FAILURE, "--seeds")
        weaker = ("--consistency-models", "snapshot-isolation", "--", "--transaction-isolation=REPEATABLE-READ")
        self.assertIn("G2-item: ", self.gyre(*sweep, "1-2", status=1, timeout=280).out)
        self.assertIn("G-single", self.gyre(*sweep, "1-2", *weaker, status=1, timeout=280).out)
        self.gyre(*sweep, "1", *weaker, "--innodb-snapshot-isolation=ON", status=0, timeout=280)

    @runs.wide
    def test_nats_loses_messages_with_the_power_but_not_when_it_is_killed(self):
        sweep = ("sweep", "--fixed", "-w", "kafka", "--bin", system("nats", "nats-server"), "--node-count", "3", "--rate", "30", "--latency", "5",
                 "--time-limit", "20", "--doublecheck-ratio", "0")
        # Where the cluster takes long to work again, some messages are not polled any more: unknown.
        killed = self.gyre(*sweep, "--seeds", "1-3", "--nemesis", "kill", "--jobs", "1", timeout=280).out
        Message("seeds-valid").assert_in(killed)
        done = self.gyre(*sweep, "--seeds", "1-8", "--stop-after", "4", "--jobs", "1", "--nemesis", "power", status=1, timeout=280)
        self.assertRegex(done.out, "inconsistent-offsets|lost-write|unseen")

    @runs.wide
    def test_pysyncobj_loses_elements_because_it_forgets_its_votes(self):
        if not os.path.exists("/usr/lib/python3/dist-packages/pysyncobj"):
            self.skipTest("SKIPPED: PySyncObj is not installed: workloads/adapters/install pysyncobj")
        sweep = ("sweep", "--fixed", "-w", "g-set", "--bin", os.path.join(SYSTEMS, "pysyncobj_set.py"), "--node-count", "3", "--rate", "10",
                 "--latency", "5", "--time-limit", "20", "--seeds", "7-9", *runs.FIRST_FAILURE, "--doublecheck-ratio", "0",
                 "--nemesis", "kill,partition", "--nemesis-interval", "2")
        Message("lost-element").assert_in(self.gyre(*sweep, status=1, timeout=280).out)
        self.gyre(*sweep, "--", "--keep-votes", status=0, timeout=280)

    @runs.wide
    def test_the_readme_s_example_with_redis(self):
        system("redis", "redis-server")
        with open(os.path.join(runs.ROOT, "docs/reference/adapters.md"), encoding="utf-8") as file:
            code = re.search(r"```python\n(.*?)```", file.read(), re.S).group(1)
        shutil.copy(os.path.join(SYSTEMS, "adapter.py"), self.scratch)
        for name, text, status in (("copies.py", code, 1), ("durable.py", code.replace('"no",', '"no", "--appendonly", "yes",'), 0)):
            with self.subTest(name):
                self.gyre("sweep", "-w", "g-set", "--bin", self.write(name, text, 0o755), "--seeds", "1-5", *runs.FIRST_FAILURE,
                          "--jobs", "1", "--doublecheck-ratio", "0", "--fixed", *CLUSTER, "--time-limit", "20", "--nemesis", "kill", "--nemesis-interval", "5",
                          status=status, timeout=280)

    def test_a_server_that_is_not_installed(self):
        adapter = self.write("absent.py", "#!/usr/bin/python3\nimport adapter\n"
                             "adapter.main('etcd', lambda node: node.run('no-such-server'), None)\n", 0o755)
        shutil.copy(os.path.join(SYSTEMS, "adapter.py"), self.scratch)
        shutil.copy(os.path.join(SYSTEMS, "install"), self.scratch)
        done = self.gyre("test", "-w", "lin-kv", "--bin", adapter, "--nodes", "n1", "--seed", "1", status=1)
        Message("no-such-server-not").assert_in(done.out)

    def test_a_server_that_ends_says_why(self):
        done = self.gyre("test", "-w", "lin-kv", "--bin", system("etcd", "etcd"), "--node-count", "1", "--time-limit", "1",
                         "--seed", "1", "--", "--no-such-flag", status=1)
        self.assertIn("flag provided but not defined: -no-such-flag", done.out)

    def test_a_workload_that_an_adapter_does_not_serve(self):
        adapter = system("redis", "redis-server")
        done = self.gyre("test", "-w", "echo", "--bin", adapter, *CLUSTER, "--seed", "1", status=1)
        Message("adapter-redis-no-method").assert_in(done.out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
