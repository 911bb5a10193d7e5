#include "tools/variants/variant_search.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "sim/base/check.h"
#include "sim/clients/recovery.h"
#include "tools/base/interrupt.h"
#include "tools/run/cores.h"
#include "tools/run/run_script.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

// The deadline only guards against variants that hang, and against a hundred runs of a slow system.
Trials::Clock::time_point DeadlineOf(uint64_t count, const VariantSearchOptions& options) {
  constexpr double kMinSecondsPerRun = 3;
  constexpr double kDefaultSeconds = 120;
  const double each = std::max(kMinSecondsPerRun, 4 * options.wall_seconds);
  const double all = static_cast<double>(count + 1) * each;
  const double seconds = options.count.has_value() ? all : std::min(all, std::max(kDefaultSeconds, 10 * each));
  return Trials::Clock::now() + std::chrono::ceil<Trials::Clock::duration>(std::chrono::duration<double>(seconds));
}

// A stored run or an older seed file has no script. Another seed would then change the operations.
RunConfig WithScript(RunConfig config) {
  if (config.script.has_value() || HasNode(config, &NodeTraits::is_standalone)) return config;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.records_script = true;
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  Unpin();
  return result.ok() ? WithRecordedScript(std::move(config), *result) : config;
}

// Variants that failed before the change come first.
std::vector<uint64_t> OrderOf(const SavedFailure& failure, size_t count) {
  std::vector<uint64_t> numbers = failure.failing;
  for (uint64_t number = 1; numbers.size() < count; ++number) {
    if (!std::ranges::binary_search(failure.failing, number)) numbers.push_back(number);
  }
  return numbers;
}

// A Follower's run and its plain configuration have the same events. If they should ever differ, gyre has no run to
// show, and the search goes on.
bool IsRepeatable(const VariantRun& run, Trials* trials) {
  const auto fails = [&](const Trial& trial) { return IsSameFailure(run.summary, trial.summary); };
  return !run.was_followed || trials
                                  ->First(
                                      1, [&](size_t) { return run.config; }, fails)
                                  .has_value();
}

void Tally(std::vector<VariantRun> runs, const FailureGate& failure, Trials* trials, VariantSearch* search) {
  for (VariantRun& run : runs) {
    run.number = ++search->tried;
    const bool is_shown = failure.IsIn(run.summary) || (run.summary.valid == Validity::kInvalid && !search->different);
    if (is_shown && !IsRepeatable(run, trials)) {
      ++search->unrepeated;
    } else if (failure.IsIn(run.summary)) {
      search->same = std::move(run);
    } else if (run.summary.valid == Validity::kInvalid) {
      if (!search->different || (!IsDecisive(*search->different) && IsDecisive(run))) {
        search->different = std::move(run);
      }
    } else if (run.passes) {
      ++search->passed;
      if (!search->passing.has_value()) search->passing = std::move(run);
    }
  }
}

}  // namespace

VariantSearch SearchVariants(const Recorded& recorded, RunConfig config, const VariantSearchOptions& options) {
  CHECK(recorded.failure.has_value());
  const SavedFailure& saved = *recorded.failure;
  const FailureGate failure = GateOf(saved);
  const std::optional<uint64_t> needed = PassesNeeded(saved);
  const uint64_t count = options.count.value_or(std::min(needed.value_or(kUnmeasuredVariants), kMaxDefaultVariants));
  VariantSearch search;
  if (count == 0) return search;
  Unpin();
  // Moved pauses and variants get half of the time each.
  const bool has_pauses = config.thread_schedule == kLateSchedule;
  Trials trials(options.pool, DeadlineOf(has_pauses ? 2 * std::max(count, kUnmeasuredVariants) : 2 * count, options));
  trials.describe = options.describe;
  trials.progress = [&] { options.progress(trials.runs()); };
  trials.BeginPhase(0.5);
  search.pauses = SearchMovedPauses(recorded.record, config, failure, &trials);
  if (search.pauses.failing.has_value()) {
    search.same = {.summary = search.pauses.summary, .config = *search.pauses.failing};
    return search;
  }
  trials.BeginPhase(1);
  config = WithScript(std::move(config));
  VariantMaker maker(&config, &saved);
  // Calibration cannot measure variant 0, which repeats the saved run on an unchanged program. So it is an extra.
  const bool follows =
      (!saved.cues.empty() || !saved.messages.empty()) && !HasNode(config, &NodeTraits::takes_aimed_pauses);
  if (follows) Tally(RunVariants(maker, {0}, &failure, &trials), failure, &trials, &search);
  const uint64_t extra = search.passed;
  // A variant that checks nothing is replaced, unless the user has set the number.
  const uint64_t limit = options.count.has_value() ? count - search.tried : 2 * count;
  const std::vector<uint64_t> order = OrderOf(saved, limit);
  for (uint64_t next = 0; !search.same && next < limit && search.passed - extra < count && !search.is_cut_short;) {
    const auto from = order.begin() + static_cast<ptrdiff_t>(next);
    const uint64_t size = std::min(count - (search.passed - extra), limit - next);
    const uint64_t before = search.tried;
    const uint64_t unrepeated = search.unrepeated;
    Tally(RunVariants(maker, {from, from + static_cast<ptrdiff_t>(size)}, &failure, &trials), failure, &trials,
          &search);
    search.is_cut_short = !search.same && search.unrepeated == unrepeated && search.tried - before < size;
    next += search.tried - before;
    if (search.different.has_value()) break;
  }
  search.error = trials.failure();
  search.is_strong =
      needed && search.passed - extra >= *needed && !search.same && !search.different && search.unrepeated == 0;
  return search;
}

bool IsDecisive(const VariantRun& different) {
  const std::string& anomaly = different.summary.anomaly;
  return !HasUsersTest(different.config) && anomaly != "availability" && anomaly != kNoRecovery &&
         anomaly != ToString(EndReason::kSetupFailed);
}

}  // namespace gyre
