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
#include "tools/variants/waits.h"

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
  const auto fails = [&](const Trial& trial) { return MatchOf(run.summary.failure, trial.summary) == FailureMatch::kSame; };
  return !run.was_followed || trials->First(1, [&](size_t) { return run.config; }, fails).has_value();
}

// The variants of a search run twice if the changed program is too slow for a saved operation.
class VariantRounds {
 public:
  // All are borrowed. `count` variants must pass. With `is_count_fixed`, a round has `count` runs in total.
  VariantRounds(const RunConfig* config, const SavedFailure* saved, uint64_t count, bool is_count_fixed,
                VariantSearch* search)
      : config_(*config), saved_(*saved), count_(count), is_count_fixed_(is_count_fixed), search_(*search) {}

  void RunAsSaved(Trials* trials) {
    const bool follows =
        (!saved_.cues.empty() || !saved_.messages.empty()) && !HasNode(config_, &NodeTraits::takes_aimed_pauses);
    if (follows) plain_ = RunVariantZero(trials);
    RunRound(plain_, trials);
  }

  bool MayNeedWaits() const { return has_missed_ && !search_.same && !search_.different && !search_.is_cut_short; }

  void RunWithWaits(Trials* trials) {
    if (plain_.empty()) plain_ = RunVariantZero(trials);
    const std::optional<Waits> waits = plain_.empty() ? std::nullopt : FindWaits(config_, plain_[0], maker_, trials);
    if (waits.has_value() && waits->empty()) return;
    passes_ = 0;
    search_.is_cut_short = !waits.has_value();
    if (!waits.has_value()) return;
    for (const auto& [op, wait] : *waits) search_.wait = search_.wait + wait;
    search_.unreached.clear();
    maker_.set_waits(*waits);
    RunRound(RunVariantZero(trials), trials);
  }

  // The passes that count as evidence.
  uint64_t passes() const { return passes_; }

 private:
  std::vector<VariantRun> RunVariantZero(Trials* trials) { return RunVariants(maker_, {0}, nullptr, trials); }

  // Calibration cannot measure variant 0, which repeats the saved run on an unchanged program. So it is an `extra`,
  // whose pass does not count.
  void RunRound(std::vector<VariantRun> extra, Trials* trials) {
    // A variant that checks nothing is replaced, unless the user has set the number.
    const uint64_t limit = is_count_fixed_ ? count_ - extra.size() : 2 * count_;
    Tally(std::move(extra), trials);
    const std::vector<uint64_t> order = OrderOf(saved_, limit);
    for (uint64_t next = 0; !search_.same && next < limit && passes_ < count_ && !search_.is_cut_short;) {
      const auto from = order.begin() + static_cast<ptrdiff_t>(next);
      const uint64_t size = std::min(count_ - passes_, limit - next);
      const uint64_t before = search_.tried;
      const uint64_t unrepeated = search_.unrepeated;
      passes_ += Tally(RunVariants(maker_, {from, from + static_cast<ptrdiff_t>(size)}, &failure_, trials), trials);
      search_.is_cut_short = !search_.same && search_.unrepeated == unrepeated && search_.tried - before < size;
      next += search_.tried - before;
      if (search_.different.has_value()) break;
    }
  }

  // Returns the number of passes.
  uint64_t Tally(std::vector<VariantRun> runs, Trials* trials) {
    const uint64_t before = search_.passed;
    for (VariantRun& run : runs) {
      run.number = ++search_.tried;
      has_missed_ = has_missed_ || !run.missed.empty();
      if (!run.unreached.empty()) search_.unreached = run.unreached;
      const bool is_invalid = run.summary.valid == Validity::kInvalid;
      const bool is_shown = failure_.IsIn(run.summary) || (is_invalid && !search_.different);
      if (is_shown && !IsRepeatable(run, trials)) {
        ++search_.unrepeated;
      } else if (failure_.IsIn(run.summary)) {
        search_.same = std::move(run);
      } else if (is_invalid) {
        if (!search_.different || (!IsDecisive(*search_.different) && IsDecisive(run))) {
          search_.different = std::move(run);
        }
      } else if (run.passes) {
        ++search_.passed;
        if (!search_.passing.has_value()) search_.passing = std::move(run);
      }
    }
    return search_.passed - before;
  }

  const RunConfig& config_;
  const SavedFailure& saved_;
  const uint64_t count_;
  const bool is_count_fixed_;
  VariantSearch& search_;
  const FailureGate failure_ = GateOf(saved_);
  VariantMaker maker_{&config_, &saved_};
  std::vector<VariantRun> plain_;  // variant 0 without waits, if it has run
  uint64_t passes_ = 0;
  bool has_missed_ = false;  // a variant has missed a saved operation
};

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
  VariantRounds rounds(&config, &saved, count, options.count.has_value(), &search);
  rounds.RunAsSaved(&trials);
  search.error = trials.failure();
  if (rounds.MayNeedWaits()) {
    constexpr uint64_t kRunsToFindWaits = 40;  // only sets the deadline
    Trials more(options.pool, DeadlineOf(2 * count + kRunsToFindWaits, options));
    more.describe = options.describe;
    more.progress = [&] { options.progress(trials.runs() + more.runs()); };
    rounds.RunWithWaits(&more);
    search.error.Update(more.failure());
  }
  search.is_strong =
      needed && rounds.passes() >= *needed && !search.same && !search.different && search.unrepeated == 0;
  return search;
}

bool IsDecisive(const VariantRun& different) {
  const std::string& anomaly = different.summary.failure.anomaly;
  return !HasUsersTest(different.config) && anomaly != "availability" && anomaly != kNoRecovery &&
         anomaly != ToString(EndReason::kSetupFailed);
}

}  // namespace gyre
