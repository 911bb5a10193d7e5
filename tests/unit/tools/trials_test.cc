#include "tools/search/trials.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "tests/e2e/golden/golden.h"

namespace gyre::trials_test {
namespace {

RunConfig Echo(const std::string& bin, const std::string& node) {
  RunConfig config;
  config.workload = "echo";
  config.program.bin = bin;
  config.nodes = ServersNamed({node});
  return config;
}

// A search over 20 runs that cannot be done.
void CheckStopped(const RunConfig& config, absl::StatusCode code, std::string_view why) {
  Trials trials(JobOptions{.jobs = 1}, Trials::Clock::time_point::max());
  CHECK_FALSE(trials
                  .First(
                      20, [&](size_t) { return config; }, [](const Trial&) { return true; })
                  .has_value());
  CHECK(trials.stopped());
  CHECK(trials.runs() == 1);
  CHECK(trials.failure().code() == code);
  CHECK(std::string(trials.failure().message()) == GoldenExcerpt(why));
  // Nothing is said of runs that were not made.
  CHECK(trials.All(20, [&](size_t) { return config; }).empty());
  CHECK(trials.runs() == 1);
}

TEST_CASE("a search ends at a run without a result, which is none that passes") {
  CheckStopped(Echo("/nonexistent/node", "n1"), absl::StatusCode::kFailedPrecondition, "/nonexistent/node");
  // No command lets this through: it ends in a failed CHECK, as a bug in gyre does.
  CheckStopped(Echo("/bin/cat", "lin-kv"), absl::StatusCode::kInternal, "@bug");
}

RunSummary Failed(const std::string& anomaly, const std::string& site = "", bool at_end = false) {
  RunSummary run;
  run.valid = Validity::kInvalid;
  run.failure = {.anomaly = anomaly, .place = site, .message = site.substr(0, site.find(':'))};
  run.at_end = at_end;
  return run;
}

TEST_CASE("a different failure is neither the same nor a pass") {
  FailureGate gate = FailureGate::Of(Failed("invariant-violated", "check.py:12"));
  CHECK(gate.IsIn(Failed("invariant-violated", "check.py:12", true)));
  for (const RunSummary& other : {Failed("invariant-violated", "check.py:14"), Failed("exit", "check.py:12")}) {
    CHECK_FALSE(gate.IsIn(other));
    CHECK_FALSE(gate.IsAbsentFrom(other));
  }
  gate.is_edited = true;
  CHECK(gate.IsIn(Failed("invariant-violated", "check.py:14")));
  CHECK_FALSE(gate.IsIn(Failed("invariant-violated", "other.py:12")));
}

TEST_CASE("a failure of the final reads must be one of the final reads again") {
  const FailureGate gate = FailureGate::Of(Failed("lost", "", true));
  CHECK_FALSE(gate.IsIn(Failed("lost")));
  CHECK(gate.AtAnyTime().IsIn(Failed("lost")));
}

TEST_CASE("for one test of a suite, the other tests do not count") {
  RunSummary both = Failed("command-failed", "first");
  both.failed_tests.names = {"first", "second"};
  RunSummary first = both;
  first.failed_tests.names = {"first"};
  const FailureGate gate = FailureGate::Of(both, "second");
  CHECK((gate.IsIn(both) && !gate.IsIn(first) && gate.IsAbsentFrom(first)));
  CHECK_FALSE(gate.IsAbsentFrom(Failed("command-failed", "does not compile")));
}

TEST_CASE("a run has the failure of --match only if it has the text in the same way") {
  RunSummary run = Failed("command-failed");
  run.failed_tests = {.names = {"votes"}, .assertions = {"2 != 1"}, .signatures = {"# != #"}};
  RunSummary other = run;
  other.failed_tests.assertions = {"0 != 1"};
  FailureGate gate = FailureGate::Of(run, "votes");
  CHECK(gate.IsIn(other));
  gate.text = "2 != 1";
  gate.matches = TextMatchesOf(run, "votes: 2 != 1", gate.text);
  other.failed_tests.has_wanted_text = true;  // another test printed it
  CHECK((gate.IsIn(run) && !gate.IsIn(other) && !gate.IsAbsentFrom(other)));
  gate.matches = kTextInOutput;
  CHECK((!gate.IsIn(run) && gate.IsIn(other)));
}

TEST_CASE("a candidate runs once, in whatever order its overrides come") {
  Trials trials(JobOptions{.jobs = 1}, Trials::Clock::time_point::max());
  const auto make = [](size_t i) {
    RunConfig config = Echo("/bin/true", "n1");
    config.overrides = {{"loss", "*", 0, static_cast<int64_t>(i)}, {"delay", "*", i == 2 ? 7 : 5, 0}};
    if (i == 1) std::swap(config.overrides[0], config.overrides[1]);
    return config;
  };
  CHECK(trials.All(3, make).size() == 3);
  CHECK(trials.runs() == 2);
}

TEST_CASE("only a few runs that start alike get the same start seed") {
  std::vector<RunConfig> configs(8, Echo("/bin/true", "n0"));
  std::vector<RunConfig*> runs;
  for (RunConfig& config : configs) {
    runs.push_back(&config);
    config.seed = runs.size();
  }
  configs[2].thread_schedule = "brief";
  size_t leaders = 0;
  std::vector<uint64_t> expected = {1, 1, 3, 1, 1, 6, 6, 6};
  SUBCASE("all may join a group") {}
  SUBCASE("leaders keep their starts") {
    leaders = 2;
    expected = {1, 2, 3, 2, 2, 2, 7, 7};
  }
  GroupByStart(runs, leaders);
  for (size_t i = 0; i < configs.size(); ++i) CHECK(StartSeedOf(configs[i]) == expected[i]);
  CHECK_FALSE(configs[2].start_seed.has_value());
  CHECK(StartSeedOf(WithSeed(configs[3], 9)) == 9);
}

}  // namespace
}  // namespace gyre::trials_test
