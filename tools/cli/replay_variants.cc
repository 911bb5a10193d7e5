#include "tools/cli/replay_variants.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/explain/describe.h"
#include "tools/run/cores.h"
#include "tools/store/store.h"

namespace gyre {

ReplayOutcome OutcomeOfReplay(const Recorded& recorded, const StoredRun& run, const ReplayJudgement& judgement) {
  const RunSummary& result = run.record.result;
  // A change may leave the replay as it was, and still bring the bug back.
  const bool has_changed = !judgement.changed.empty() || run.record.program != recorded.record.program ||
                           judgement.reproduction == Reproduction::kChanged ||
                           judgement.reproduction == Reproduction::kOtherRules;
  if (!recorded.failure.has_value() || !has_changed || GateOf(*recorded.failure).IsIn(result) ||
      run.result.simulation.reason != EndReason::kCompleted) {
    return ReplayOutcome::kDecided;
  }
  if (result.valid == Validity::kValid) return ReplayOutcome::kPasses;
  const bool has_doubt = std::ranges::any_of(run.result.simulation.findings, &RunFinding::casts_doubt);
  return result.valid == Validity::kUnknown && !has_doubt ? ReplayOutcome::kChecksNothing
                                                          : ReplayOutcome::kOtherProblem;
}

VariantSearch RunVariantsOfReplay(const Recorded& recorded, const RunConfig& config, VariantSearchOptions options,
                                  const Console& console) {
  StatusLine progress(console);
  options.describe = Describe;
  options.progress = [&](uint64_t runs) {
    progress.ShowOrLog(Concat("The replay lacks the saved failure. Trying variants: ", runs, " runs"));
  };
  return SearchVariants(recorded, config, options);
}

const VariantRun* DecidingVariant(const VariantSearch& search, ReplayOutcome outcome, bool is_for_bisect) {
  if (search.same.has_value()) return &*search.same;
  if (outcome == ReplayOutcome::kOtherProblem) return nullptr;
  if (search.different.has_value() && IsDecisive(*search.different) && !is_for_bisect) return &*search.different;
  return outcome == ReplayOutcome::kChecksNothing && search.passing.has_value() ? &*search.passing : nullptr;
}

std::string StoreVariant(const RunConfig& config) {
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(DefaultStore(), config.workload);
  if (!entry.ok()) return "";
  StoredRunOptions options;
  options.surroundings.directory = entry->path();
  options.surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
  Unpin();
  return run.ok() && run->files.ok() && !Interrupted() ? entry->Commit(config.seed).value_or("") : "";
}

}  // namespace gyre
