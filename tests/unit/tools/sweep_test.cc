#include <doctest/doctest.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <set>
#include <string>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/explain/sweep_coverage.h"
#include "tools/explain/sweep_report.h"
#include "tools/run/cores.h"
#include "tools/run/saved_start.h"
#include "tools/run/worker_pool.h"
#include "tools/search/sweep/record.h"
#include "tools/search/sweep/shared_starts.h"

namespace gyre::sweep_test {
namespace {

SweepOutcome Outcome(uint64_t seed, ExitStatus status, std::string anomaly, std::string text) {
  SweepOutcome outcome;
  outcome.seed = seed;
  outcome.status = status;
  outcome.rules = 2;
  outcome.summary.seed = seed;
  outcome.summary.valid = status == ExitStatus::kValid     ? Validity::kValid
                          : status == ExitStatus::kInvalid ? Validity::kInvalid
                                                           : Validity::kUnknown;
  outcome.summary.failure.anomaly = std::move(anomaly);
  outcome.summary.wall_seconds = 0.25;
  outcome.text = std::move(text);
  outcome.replay = Concat("gyre replay store/echo/", seed);
  outcome.command = Concat("gyre test --seed ", seed);
  return outcome;
}

TEST_CASE("a sweep's reports") {
  SweepReport report(true);
  CHECK(report.Summary() == Golden("@seeds-none-ended-run"));
  const SweepOutcome outcomes[] = {
      Outcome(1, ExitStatus::kValid, "", ""),
      Outcome(4, ExitStatus::kInvalid, "lost", "Element 4 was lost"),
      Outcome(3, ExitStatus::kInvalid, "lost", "Element 3 <was> lost\x1b[2J"),
      Outcome(5, ExitStatus::kNotReproduced, "", "The first difference is record 9"),
      Outcome(6, ExitStatus::kBug, "", "the simulation ended with status 255; its message is above"),
      Outcome(7, ExitStatus::kUnknown, "", ""),
  };
  std::string text;
  for (const SweepOutcome& outcome : outcomes) {
    report.Add(outcome);
    if (IsFailure(outcome)) text += FormatFailure(outcome);
  }
  CHECK(report.count() == 6);
  CHECK(report.failures() == 5);
  CHECK(report.GroupSize(outcomes[1]) == 2);
  CHECK(report.status() == ExitStatus::kBug);
  CheckGolden("sweep.txt", Concat(text, report.Summary(), "\n", report.JUnit("echo"), "\n",
                                  report.GithubAnnotations("echo"), "\n", ToJsonLine(outcomes[2])));
}

TEST_CASE("a loss that nobody asked for is named") {
  SweepOutcome outcome = Outcome(4, ExitStatus::kInvalid, "lost", "Element 4 was lost");
  outcome.drawn = "--p-loss 0.05";
  CHECK(FormatFailure(outcome) == Golden("@seed-invalid-lost-loss"));
  SweepReport report(false);
  report.Add(outcome);
  CHECK(report.Summary() == GoldenExcerpt("@lost-seed-instance-seed"));
}

TEST_CASE("what a sweep covered does not depend on the order in which its seeds ended") {
  // Of 250 seeds: one pair in all, one in a single early seed, one in seed 151 and later; loss in every third.
  const auto of = [](uint64_t seed) {
    Coverage coverage{{{"a", "b"}}, {}};
    if (seed == 60) coverage.pairs.push_back({"b\x1b", "a"});
    if (seed > 150 && seed % 50 == 1) coverage.pairs.push_back({"c", "a"});
    if (seed % 3 == 0) coverage.faults = {"kill one", "loss"};
    return coverage;
  };
  for (const uint64_t step : {1, 7, 249}) {
    SweepCoverage coverage;
    for (uint64_t i = 0; i < 250; ++i) coverage.Add(i * step % 250 + 1, of(i * step % 250 + 1));
    CHECK(coverage.Text() == Golden("@orders-messages-kind-loss"));
    CHECK(coverage.Unseen() == "");
    coverage.Expect({"kill all", "kill one", "loss", "pause one"});
    CHECK(coverage.Text() == Golden("@orders-messages-kinds-loss"));
    CHECK(coverage.Unseen() == "pause");
    CHECK(coverage.Table() ==
          "   seeds   for example\n"
          "       1            60  b\\x1b, then a\n"
          "       2           151  c, then a\n"
          "      83             3  fault: kill one\n"
          "      83             3  fault: loss\n"
          "     250             1  a, then b\n");
  }
}

TEST_CASE("commands that never succeeded") {
  SweepReport report(false);
  for (const uint64_t seed : {1, 2}) {
    SweepOutcome outcome = Outcome(seed, ExitStatus::kValid, "", "");
    outcome.summary.coverage.commands = {{"a/first_fill.sh", seed == 1, seed == 1},
                                         {"a/parallel_driver_read.sh", seed == 2, false},
                                         {"b/finally_read.sh", false, false}};
    const absl::StatusOr<Coverage> read = CoverageFromJson(ToJson(outcome.summary.coverage));
    REQUIRE(read.ok());
    CHECK(*read == outcome.summary.coverage);
    report.Add(outcome);
  }
  CHECK(report.Summary() == Golden("@seeds-valid-commands-never"));
  CHECK(report.status() == ExitStatus::kUnknown);
  CHECK(!CoverageFromJson(*ParseJson(R"({"types":[],"next":[],"faults":[],"commands":[["a",true]]})")).ok());
}

TEST_CASE("assertions that no run met") {
  SweepReport report(false);
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    SweepOutcome outcome = Outcome(seed, ExitStatus::kValid, "", "");
    outcome.summary.coverage.assertions = {{"always", "a", "x.py:1", seed == 2},
                                           {"always or unreachable", "b", "", false},
                                           {"reachable", "c", "x.py:3", false},
                                           {"sometimes", "d\x1b", "", false},
                                           {"unreachable", "e", "", false}};
    report.Add(outcome);
  }
  CHECK(report.Summary() == Golden("@seeds-valid-assertions-no-run"));
  CHECK(report.coverage().Table() ==
        "   seeds   for example\n"
        "       0          none  assertion: always or unreachable \"b\"\n"
        "       0          none  assertion: reachable \"c\" (x.py:3)\n"
        "       0          none  assertion: sometimes \"d\\x1b\"\n"
        "       0          none  assertion: unreachable \"e\"\n"
        "       1             2  assertion: always \"a\" (x.py:1)\n");
}

TEST_CASE("coverage of few seeds, and of none") {
  SweepCoverage coverage;
  CHECK(coverage.Text() == "");
  coverage.Add(1, {});
  CHECK(coverage.Text() == "");
  coverage.Add(2, {{{"a", "b"}}, {}});
  CHECK(coverage.Text() == "");  // The number of pairs alone says nothing.
  coverage.Expect(std::vector<std::string>());
  CHECK(coverage.Text() == "");
  coverage.Expect({"loss"});
  CHECK(coverage.Text() == Golden("@no-fault-took-effect"));
  SweepReport report(false);
  report.coverage().Expect({"loss", "wipe"});
  CHECK(report.Summary() == Golden("@seeds-none-ended-run-2"));
  SweepOutcome outcome = Outcome(1, ExitStatus::kValid, "", "");
  outcome.summary.coverage = {{{"a", "b"}, {"b", "b"}}, {"wipe"}};
  report.Add(outcome);
  CHECK(report.Progress() == "0 failures in 0 groups; faults: wipe");
  CHECK(report.Summary() == Golden("@seed-valid-run-twice"));
}

TEST_CASE("the faults that a configuration may have") {
  RunConfig config;
  CHECK(PossibleFaults(config).empty());
  config.network.loss = Ratio{1, 20};
  config.network.reorder = Ratio{1, 20};
  config.faults_by_hand = {{Duration(), "pause", "mine"}, {Duration(), "resume", ""}};
  config.nemesis.faults = {"kill", "partition"};
  config.nemesis.partition_kinds = {"bridge", "one"};
  config.nemesis.restart_files = "wiped";
  CHECK(PossibleFaults(config) == std::vector<std::string>{"kill all", "kill majority", "kill minority", "kill one",
                                                           "loss", "partition bridge", "partition one", "pause mine",
                                                           "reorder", "wipe"});
}

TEST_CASE("a sweep's record in the store") {
  const TemporaryDirectory directory;
  const std::string store = directory.path();
  SweepOutcome stored = Outcome(4, ExitStatus::kInvalid, "lost", "Element 4 was lost");
  stored.summary.store = store + "/echo/20300101T120000-4-abcdef";
  stored.replay = "gyre replay it";
  const SweepOutcome outcomes[] = {Outcome(1, ExitStatus::kValid, "", ""), stored,
                                   Outcome(6, ExitStatus::kBug, "", "the simulation ended with status 255")};
  const SweepSubject subject{"echo", "echo.py", "5f", "gyre sweep -w echo --seeds 1-9", {1, 9}};
  // Of two in one second each has a file of its own.
  for (int i = 0; i < 2; ++i) {
    const auto record = SweepRecord::Create(store, subject);
    REQUIRE(record.ok());
    for (const SweepOutcome& outcome : outcomes) REQUIRE((*record)->Add(outcome).ok());
  }
  const std::vector<std::string> names = *ListDirectory(store + "/sweeps");
  REQUIRE(names.size() == 2);
  for (const std::string& name : names) {
    CHECK(name.find("-echo") == 15);
    CHECK(*ReadFile(store + "/sweeps/" + name) ==
          R"({"gyre-sweep":1,"workload":"echo","program":"echo.py","settings":"5f","first":1,"last":9,)"
          R"("command":"gyre sweep -w echo --seeds 1-9","varies":"","version":""})"
          "\n"
          R"({"seed":1,"state":"valid"})"
          "\n"
          R"({"seed":4,"state":"invalid","group":"lost","text":"Element 4 was lost","replay":"gyre replay it",)"
          R"("run":"echo/20300101T120000-4-abcdef"})"
          "\n"
          R"({"seed":6,"state":"broken","group":"internal-error","text":"the simulation ended with status 255",)"
          R"("replay":"gyre replay store/echo/6"})"
          "\n");
  }
  REQUIRE(WriteFileAtomically(store + "/file", "").ok());
  const absl::Status refused = SweepRecord::Create(store + "/file", subject).status();
  CHECK(refused.message() == GoldenExcerpt("@run-cannot-stored"));
}

TEST_CASE("an annotation is one command, whatever a node printed") {
  SweepReport report(true);
  report.Add(Outcome(8, ExitStatus::kInvalid, "lost,a::b", "100% of it\n::error::and more\r\n##[error]x"));
  const std::string text = report.GithubAnnotations("echo");
  CHECK(text ==
        "::error title=gyre echo%3A lost%2Ca%3A%3Ab::seed 8: 100%25 of it%0A::error::and more\\r%0A##[error]x%0A"
        "Replay: gyre test --seed 8\n");
}

TEST_CASE("children: lines come back, one that dies costs its seed only") {
  WorkerPool pool(2, [](uint64_t seed, int core) -> std::string {
    if (seed == 3) _exit(255);
    if (seed == 4) kill(getpid(), SIGKILL);
    return seed == 5 ? std::string(300'000, 'x') : Concat("seed ", seed, core >= 0 ? "" : " nowhere");
  });
  std::set<std::string> seen;
  uint64_t next = 1;
  while (next <= 6 || !pool.idle()) {
    if (next <= 6 && !pool.full()) {
      REQUIRE(pool.Start(next++).ok());
      continue;
    }
    WorkerPool::Ended ended;
    REQUIRE(pool.WaitOne(&ended));
    seen.insert(Concat(ended.job, ": ", ended.line.substr(0, 10), " of ", ended.line.size(), ", ", ended.wait_status));
  }
  CHECK(seen == std::set<std::string>{"1: seed 1 of 6, 0", "2: seed 2 of 6, 0", Concat("3:  of 0, ", 255 << 8),
                                      "4:  of 0, 9", "5: xxxxxxxxxx of 300000, 0", "6: seed 6 of 6, 0"});
}

TEST_CASE("a simulation is on the core of its sweep, and the next beside it on another") {
  const std::vector<int> cores = AllowedCores();
  cpu_set_t before;
  REQUIRE(sched_getaffinity(0, sizeof before, &before) == 0);
  for (const int core : cores) {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(core, &one);
    REQUIRE(sched_setaffinity(0, sizeof one, &one) == 0);
    WorkerPool pool(cores.size(), [](uint64_t, int on) { return Concat(on); });
    std::set<std::string> seen;
    REQUIRE(pool.Start(1).ok());
    for (uint64_t seed = 2; seed <= cores.size(); ++seed) REQUIRE(pool.Start(seed).ok());
    while (!pool.idle()) {
      WorkerPool::Ended ended;
      REQUIRE(pool.WaitOne(&ended));
      if (ended.job == 1) CHECK(ended.line == Concat(core));
      seen.insert(ended.line);
    }
    CHECK(seen.size() == cores.size());
  }
  REQUIRE(sched_setaffinity(0, sizeof before, &before) == 0);
}

TEST_CASE("a sweep suggests shared starts only if its starts are slow") {
  RunConfig config;
  const auto suggests = [&](int runs, double start_seconds, double run_seconds) {
    RunResult result;
    result.start_seconds = start_seconds;
    result.wall_seconds = run_seconds;
    StartAdvice advice;
    for (int i = 0; i < runs; ++i) advice.Add(StartAdvice::FactsOf(result));
    return advice.Text(SweepOptions(), config).find("--seeds-per-start") != std::string::npos;
  };
  CHECK(suggests(8, 2, 5) == (ProbeSnapshots() == 0));
  CHECK(!suggests(8, 2, 7));
  CHECK(!suggests(8, 0.02, 0.05));
  CHECK(!suggests(2, 2, 5));
  config.seeds_per_start = 8;
  CHECK(!suggests(8, 2, 5));
}

TEST_CASE("what still runs is killed with the pool") {
  std::vector<pid_t> pids;
  {
    WorkerPool pool(AllowedCores().size(), [](uint64_t, int) -> std::string {
      pause();
      return "";
    });
    REQUIRE(pool.Start(1).ok());
    pids = pool.Running();
  }
  REQUIRE(pids.size() == 1);
  CHECK(kill(pids[0], 0) != 0);
}

}  // namespace
}  // namespace gyre::sweep_test
