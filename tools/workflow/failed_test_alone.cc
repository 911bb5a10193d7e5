// In a whole suite, the pauses of the runner and of earlier tests shift all that follows, so a search can remove few of
// them. The failed test alone is cheaper to run, and usually fails with a single pause. But the failure may need the
// other tests, so the whole command comes first if it has few pauses, and gets the time that the test alone does not
// use.
#include "tools/workflow/failed_test_alone.h"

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
#include "tools/base/plural.h"
#include "tools/base/progress.h"
#include "tools/explain/search_text.h"
#include "tools/resolve/run_options.h"
#include "tools/resolve/user_command.h"
#include "tools/run/cores.h"
#include "tools/run/run.h"
#include "tools/search/aim.h"
#include "tools/search/command_seeds.h"
#include "tools/search/listing_run.h"
#include "tools/store/store.h"

namespace gyre {
namespace {

constexpr size_t kMaxReadablePauses = 3;
constexpr size_t kMaxDecisionsOfWholeFirst = 100;  // about pauses and the machine
constexpr size_t kSeedsOfTestAlone = 200;

struct WholeRun {
  std::string output;
  std::string digest;
  size_t decisions = 0;
};

WholeRun RunWhole(const RunConfig& config) {
  WholeRun run;
  std::string& output = run.output;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.logged = [&](size_t node, Instant, std::string_view bytes) {
    if (node == 0) output += bytes;  // the other nodes are containers
    if (output.size() > 2 * kMaxSearchedOutput) output.erase(0, output.size() - kMaxSearchedOutput);
  };
  surroundings.decided = [&](const Decision& each) {
    if (each.kind == kPauseKind || (each.kind == kMachineKind && !MachineRowOfKey(each.key)->is_of_start))
      ++run.decisions;
  };
  AllowedCores();
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  Unpin();
  if (!result.ok()) return {};
  run.digest = Summarize(config, *result).digest;
  return run;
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
  TestAloneSearch(const PauseCauseRequest& request, const Console& console) : request_(request), console_(console) {}

  absl::StatusOr<StoredCause> Explain(const RunConfig& failing, const WholeRun& run, const RunConfig& alone) {
    const bool is_large = run.decisions > kMaxDecisionsOfWholeFirst;
    std::optional<StoredCause> of_test = is_large ? ExplainAlone(alone) : std::nullopt;
    const absl::StatusOr<StoredCause> first =
        of_test.has_value() ? *of_test : FindPauseCause(failing, WithTime(is_large ? 1 : 2), console_);
    if (!first.ok()) return first;
    StoredCause best = *first;
    const bool is_hard = NeedsPauses(first) && (IsUnfinished(best) || best.pauses > kMaxReadablePauses);
    if (is_hard && !is_large) of_test = ExplainAlone(alone);
    if (of_test.has_value() &&
        (is_large || of_test->pauses < best.pauses || (IsUnfinished(best) && !IsUnfinished(*of_test)))) {
      best = *std::move(of_test);
    } else {
      if (IsUnfinished(best) && !is_large && HasTime()) {
        if (const auto more = FindPauseCause(best.smallest, WithTime(1), console_); NeedsPauses(more)) best = *more;
      }
      best.alone = Concat("Search only this test:  ", ShellCommand(alone, "1-100"), "\n");
    }
    best.digest = run.digest;
    if (IsUnfinished(best)) best.advice = AdviceToContinue(*best.run, request_.store, request_.search);
    const absl::Status pointed = best.run.ok() ? PointLatest(request_.store, *best.run) : absl::OkStatus();
    if (!pointed.ok()) console_.Complain(pointed);
    return best;
  }

 private:
  bool HasTime() const { return Trials::Clock::now() < deadline_ && !Interrupted(); }

  // The request with one in `shares` of the remaining time.
  PauseCauseRequest WithTime(int64_t shares) const {
    PauseCauseRequest request = request_;
    const std::chrono::nanoseconds left = deadline_ - Trials::Clock::now();
    request.search.time_budget = Duration(std::max<int64_t>(left.count(), 0) / shares);
    return request;
  }

  std::optional<RunConfig> FindFailingSeed(const RunConfig& alone) const {
    StatusLine progress(console_);
    Trials trials(WithTime(2).search);
    trials.wanted_text = request_.failure->text;
    trials.progress = [&] {
      progress.ShowOrLog(Concat("Running only the failed test: ", Counted(trials.runs(), "seed")));
    };
    PauseAimer aimer(alone);
    const auto fails = [&](const RunSummary& run) { return request_.failure->IsIn(run); };
    const TriedSeeds tried =
        TrySeeds({.count = kSeedsOfTestAlone, .jobs = request_.search.pool.count(), .is_last = fails}, &aimer, &trials);
    if (tried.runs.empty() || !fails(tried.runs.rbegin()->second)) return std::nullopt;
    return aimer.ConfigOf(tried.runs.rbegin()->first);
  }

  // A test that fails alone without any pause depends on the other tests, which is not the failure to explain.
  std::optional<StoredCause> ExplainAlone(const RunConfig& alone) const {
    const std::optional<RunConfig> failing = HasTime() ? FindFailingSeed(alone) : std::nullopt;
    if (!failing.has_value()) return std::nullopt;
    PauseCauseRequest request = WithTime(1);
    request.others = {.has_pass = true};
    absl::StatusOr<StoredCause> found = FindPauseCause(*failing, request, console_);
    if (!NeedsPauses(found)) return std::nullopt;
    found->alone = Concat("This explains the failed test alone:  ", ShellCommand(*failing), "\n");
    return *std::move(found);
  }

  const PauseCauseRequest& request_;
  const Console& console_;
  const Trials::Clock::time_point deadline_ =
      Trials::Clock::now() + std::chrono::nanoseconds(request_.search.time_budget.ns());
};

}  // namespace

absl::StatusOr<StoredCause> FindWhyTestFails(const RunConfig& command, const RunConfig& failing, const RunSummary& run,
                                             const PauseCauseRequest& request, const Console& console) {
  const std::string& test = request.failure->test;
  if (test.empty() || run.failed_tests.runner.empty()) return FindPauseCause(failing, request, console);
  TestAloneSearch search(request, console);  // its time budget begins here
  const WholeRun whole = RunWhole(failing);
  const std::optional<RunConfig> alone = WithOnlyTest(command, whole.output, test);
  return alone.has_value() ? search.Explain(failing, whole, *alone) : FindPauseCause(failing, request, console);
}

}  // namespace gyre
