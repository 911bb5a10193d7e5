#include "tools/workflow/scenario.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <numeric>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/progress.h"
#include "tools/run/cores.h"
#include "tools/run/figures.h"
#include "tools/run/run_script.h"
#include "tools/search/changes.h"
#include "tools/variants/calibration.h"
#include "tools/variants/cues.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

constexpr double kMinBudgetSeconds = 20;
constexpr double kMinBudgetRuns = 16;
constexpr uint64_t kFewPasses = 15;  // a scenario that needs more has rivals
constexpr size_t kMaxRivals = 2;

struct RecordedScenario {
  Scenario scenario;
  RunConfig scripted;  // with the script of this run
  bool fails = false;
};

absl::StatusOr<RecordedScenario> RecordScenario(const RunConfig& config, const FailureGate& failure) {
  StoredRunOptions options;
  options.surroundings.interrupted = InterruptFlag();
  options.surroundings.records_script = true;
  CueRecorder cues(&config, &options.surroundings);
  absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
  Unpin();
  if (!run.ok()) return run.status();
  const RunSummary& result = run->record.result;
  RecordedScenario recorded = {
      {run->record, {result.failure}, config}, WithRecordedScript(config, run->result), failure.IsIn(result)};
  cues.Finish(&recorded.scenario.failure);
  return recorded;
}

// The script has fewer events than the generator had, and gyre's rules may have changed. Either can shift a failure.
absl::StatusOr<RecordedScenario> FindFailingVariant(const RunConfig& config, const SavedFailure& saved,
                                                    uint64_t variants, Trials* trials) {
  const FailureGate failure = GateOf(saved);
  std::vector<uint64_t> numbers(variants);
  std::iota(numbers.begin(), numbers.end(), 1);
  VariantMaker maker(&config, &saved);
  const std::vector<VariantRun> runs = RunVariants(maker, numbers, &failure, trials);
  if (runs.empty() || !failure.IsIn(runs.back().summary)) return absl::AbortedError("");
  return RecordScenario(runs.back().config, failure);
}

// `progress` is borrowed.
std::unique_ptr<Trials> TrialsOfVariants(const Scenario& scenario, const JobOptions& pool, StatusLine* progress) {
  const std::chrono::duration<double> budget(
      std::max(kMinBudgetSeconds, kMinBudgetRuns * scenario.record.result.wall_seconds));
  auto trials =
      std::make_unique<Trials>(pool, Trials::Clock::now() + std::chrono::ceil<Trials::Clock::duration>(budget));
  // Only the workload program is shared. Each variant needs its own start, to measure whether the start matters.
  trials->ShareUnchecked(std::make_shared<StartCache>());
  trials->progress = [=, own = trials.get()] {
    progress->ShowOrLog(Concat("Measuring how often variants fail, for up to ", static_cast<int64_t>(budget.count()),
                               " s: ", Counted(own->runs(), "run")));
  };
  return trials;
}

}  // namespace

absl::StatusOr<Scenario> MakeScenario(const RunConfig& config, const RunSummary& recorded, uint64_t variants,
                                      const JobOptions& pool, const Console& console) {
  const SavedFailure saved = {recorded.failure};
  StatusLine progress(console);
  progress.Show("Recording the operations");
  absl::StatusOr<RecordedScenario> best = RecordScenario(config, GateOf(saved));
  if (!best.ok()) return best.status();
  const RunConfig scripted = recorded.failure.anomaly == kLimitExceeded ? config : best->scripted;  // as in FiguresOf
  const bool is_complete = std::ranges::count(config.overrides, kOperationKind, &Decision::kind) == 0;
  if (scripted.script.has_value() && !(config.script.has_value() && is_complete)) {
    best = RecordScenario(scripted, GateOf(saved));
  }
  if (!best.ok()) return best.status();
  if (!best->fails)
    best = FindFailingVariant(scripted, saved, variants, TrialsOfVariants(best->scenario, pool, &progress).get());
  if (!best.ok() || !best->fails) return best.ok() ? absl::AbortedError("") : best.status();
  return std::move(best->scenario);
}

bool CalibrateScenario(uint64_t variants, const JobOptions& pool, const Console& console, Scenario* scenario) {
  StatusLine progress(console);
  const std::unique_ptr<Trials> trials = TrialsOfVariants(*scenario, pool, &progress);
  const auto needed = [](const Scenario& each) {
    return each.failure.failing.empty() ? UINT64_MAX : PassesNeeded(each.failure);
  };
  const auto pinned = [](const RunConfig& config) {
    return std::ranges::count(config.overrides, kAnyKey, &Decision::key);
  };
  size_t rivals = 0;
  bool is_replaced = false;
  // A shrunk run is often at the edge of its failure. A variant with longer faults is as small, and may be far from it.
  for (const VariantRun& run : Calibrate(scenario->config, variants, trials.get(), &scenario->failure)) {
    if (needed(*scenario) <= kFewPasses || rivals == kMaxRivals || trials->stopped()) break;
    // A variant that draws its decisions again is less readable.
    if (pinned(run.config) < pinned(scenario->config) || HasNode(run.config, &NodeTraits::takes_aimed_pauses)) continue;
    if (run.summary.failure.subject != scenario->failure.identity.subject) continue;
    ++rivals;
    absl::StatusOr<RecordedScenario> rival = RecordScenario(run.config, GateOf(scenario->failure));
    if (!rival.ok() || !rival->fails) continue;
    Calibrate(run.config, variants, trials.get(), &rival->scenario.failure);
    // The best of several measurements is too high, so a rival must be clearly better.
    if (trials->stopped() || needed(rival->scenario) >= needed(*scenario) / 3 * 2) continue;
    *scenario = std::move(rival->scenario);
    is_replaced = true;
  }
  return is_replaced;
}

}  // namespace gyre
