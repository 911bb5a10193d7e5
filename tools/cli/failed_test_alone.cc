// In a whole suite, the pauses of the runner and of earlier tests shift all that follows, so a search can remove few of
// them. The failed test alone is cheaper to run, and usually fails with a single pause. But the failure may need the
// other tests, so the whole command comes first, and gets back the time that the test alone does not use.
#include "tools/cli/failed_test_alone.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/test_output/single_test.h"
#include "sim/test_output/test_failure.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/explain/search_text.h"
#include "tools/resolve/run_options.h"
#include "tools/resolve/user_command.h"
#include "tools/run/cores.h"
#include "tools/run/run.h"
#include "tools/search/aim.h"
#include "tools/search/listing_run.h"
#include "tools/store/store.h"

namespace gyre {
namespace {

constexpr size_t kMaxReadablePauses = 3;
constexpr size_t kSeedsOfTestAlone = 200;

std::string OutputOfRun(const RunConfig& config) {
  std::string output;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.logged = [&](size_t node, Instant, std::string_view bytes) {
    if (node == 0) output += bytes;  // the other nodes are containers
    if (output.size() > 2 * kMaxSearchedOutput) output.erase(0, output.size() - kMaxSearchedOutput);
  };
  AllowedCores();
  const bool has_run = Run(config, surroundings).ok();
  Unpin();
  return has_run ? output : "";
}

std::optional<RunConfig> WithOnlyTest(const RunConfig& command, std::string_view output, const std::string& test) {
  const Words typed = TestCommandOf(command);
  const auto read = [&](const std::string& path) {
    return ReadFile(path == typed[0] ? command.program.bin : path).value_or("");
  };
  const Words single = CommandOfSingleTest(typed, output, test, read);
  if (single.empty()) return std::nullopt;
  // A new version of the runner may read the filter differently.
  RunConfig alone = WithTestCommand(command, single);
  const ListingRun run = RunAndListTests(alone);
  const bool works = !run.ran_no_test && (run.passes || !run.tests.ran.empty());
  return works ? std::optional(std::move(alone)) : std::nullopt;
}

bool NeedsPauses(const absl::StatusOr<StoredCause>& found) {
  return found.ok() && found->run.ok() && found->cause.pauses->kind == PauseCause::Kind::kPauses;
}

bool IsUnfinished(const StoredCause& found) { return !found.advice.empty(); }

class TestAloneSearch {
 public:
  TestAloneSearch(const WhyLateRequest& request, const Console& console) : request_(request), console_(console) {}

  absl::StatusOr<StoredCause> Explain(const RunConfig& failing, const RunConfig& alone, const std::string& test) {
    const absl::StatusOr<StoredCause> whole = FindWhyLate(failing, WithTime(2), console_);
    if (!whole.ok()) return whole;
    StoredCause best = *whole;
    const bool is_hard = NeedsPauses(whole) && (IsUnfinished(best) || best.pauses > kMaxReadablePauses);
    std::optional<StoredCause> of_test = is_hard ? ExplainAlone(alone, test) : std::nullopt;
    if (of_test.has_value() && (of_test->pauses < best.pauses || (IsUnfinished(best) && !IsUnfinished(*of_test)))) {
      best = *std::move(of_test);
    } else {
      if (IsUnfinished(best) && HasTime()) {
        if (const auto more = FindWhyLate(best.smallest, WithTime(1), console_); NeedsPauses(more)) best = *more;
      }
      best.alone = Concat("Search only this test:  ", ShellCommand(alone, "1-100"), "\n");
    }
    best.digest = whole->digest;
    if (IsUnfinished(best)) best.advice = AdviceToContinue(*best.run, request_.store, request_.search);
    const absl::Status pointed = best.run.ok() ? PointLatest(request_.store, *best.run) : absl::OkStatus();
    if (!pointed.ok()) best.run = pointed;
    return best;
  }

 private:
  bool HasTime() const { return Trials::Clock::now() < deadline_ && !Interrupted(); }

  // The request with one in `shares` of the remaining time.
  WhyLateRequest WithTime(int64_t shares) const {
    WhyLateRequest request = request_;
    const std::chrono::nanoseconds left = deadline_ - Trials::Clock::now();
    request.search.time_budget = Duration(std::max<int64_t>(left.count(), 0) / shares);
    return request;
  }

  std::optional<RunConfig> FindFailingSeed(const RunConfig& alone, const std::string& test) const {
    StatusLine progress(console_);
    Trials trials(WithTime(2).search);
    trials.progress = [&] { progress.ShowOrLog(Concat("Running only the failed test: ", trials.runs(), " seeds")); };
    PauseAimer aimer(alone);
    aimer.Calibrate();
    const auto make = [&](size_t i) { return aimer.ConfigOf(i + 1); };
    const FailureGate gate = {.test = test};
    const std::optional<size_t> found =
        trials.First(kSeedsOfTestAlone, make, [&](const Trial& trial) { return gate.IsIn(trial.summary); });
    return found.has_value() ? std::optional(make(*found)) : std::nullopt;
  }

  // A test that fails alone without any pause depends on the other tests, which is not the failure to explain.
  std::optional<StoredCause> ExplainAlone(const RunConfig& alone, const std::string& test) const {
    const std::optional<RunConfig> failing = HasTime() ? FindFailingSeed(alone, test) : std::nullopt;
    if (!failing.has_value()) return std::nullopt;
    WhyLateRequest request = WithTime(1);
    request.test = test;
    request.others_pass = true;
    absl::StatusOr<StoredCause> found = FindWhyLate(*failing, request, console_);
    if (!NeedsPauses(found)) return std::nullopt;
    found->alone = Concat("This explains the failed test alone:  ", ShellCommand(*failing), "\n");
    return *std::move(found);
  }

  const WhyLateRequest& request_;
  const Console& console_;
  const Trials::Clock::time_point deadline_ =
      Trials::Clock::now() + std::chrono::nanoseconds(request_.search.time_budget.ns());
};

}  // namespace

absl::StatusOr<StoredCause> FindWhyTestFails(const RunConfig& command, const RunConfig& failing, const RunSummary& run,
                                             const WhyLateRequest& request, const Console& console) {
  const FailedTests& failed = run.failed_tests;
  // A run that hangs or crashes after a failed test has a failure that is not that test's.
  const bool is_of_test = !request.test.empty() || (!failed.names.empty() && run.failure.anomaly == "command-failed");
  if (!is_of_test || failed.runner.empty()) return FindWhyLate(failing, request, console);
  const std::string& test = request.test.empty() ? failed.names[0] : request.test;
  TestAloneSearch search(request, console);  // its time budget begins here
  const std::optional<RunConfig> alone = WithOnlyTest(command, OutputOfRun(failing), test);
  return alone.has_value() ? search.Explain(failing, *alone, test) : FindWhyLate(failing, request, console);
}

}  // namespace gyre
