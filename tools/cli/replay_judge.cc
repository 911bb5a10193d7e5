#include "tools/cli/replay_judge.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/cli/saved_test.h"
#include "tools/explain/describe.h"
#include "tools/explain/variant_text.h"
#include "tools/run/cores.h"
#include "tools/store/store.h"

namespace gyre {

ReplayOutcome OutcomeOfReplay(const Recorded& recorded, const StoredRun& run, const ReplayJudgement& judgement) {
  const RunSummary& result = run.record.result;
  // A change may leave the replay as it was, and still bring the bug back.
  const bool has_changed =
      !judgement.changed.empty() || judgement.has_other_inputs || run.record.program != recorded.record.program ||
      judgement.reproduction == Reproduction::kChanged || judgement.reproduction == Reproduction::kOtherRules;
  if (!recorded.failure.has_value() || !has_changed || GateOf(*recorded.failure).IsIn(result) ||
      run.result.simulation.reason != EndReason::kCompleted) {
    return ReplayOutcome::kDecided;
  }
  if (result.valid == Validity::kValid) return ReplayOutcome::kPasses;
  const bool has_doubt = std::ranges::any_of(run.result.simulation.findings, &RunFinding::casts_doubt);
  return result.valid == Validity::kUnknown && !has_doubt ? ReplayOutcome::kChecksNothing
                                                          : ReplayOutcome::kOtherProblem;
}

RunSummary ReplayVerdict::Applied(RunSummary shown) const {
  if (answer != ReplayAnswer::kNotExercised || shown.valid != Validity::kValid || !search.has_value()) return shown;
  shown.valid = Validity::kUnknown;
  shown.failure = {"not-exercised"};
  shown.text = search->not_exercised;
  return shown;
}

std::string ReplayVerdict::Text(const SavedFailure& saved, const RunConfig& config, const std::string& store) const {
  if (!search.has_value()) return "";
  std::string text = Concat(HeadlineOf(*search, saved), "\n");
  if (!store.empty()) text += Concat("That run: ", ProgramName(), " explain ", ShellWord(store), "\n");
  const bool has_reason = answer == ReplayAnswer::kNotExercised && !search->not_exercised.empty();
  return answer == ReplayAnswer::kPasses || has_reason ? text + EvidenceOf(*search, config) : text;
}

void ReplayVerdict::AddTo(const Recorded& recorded, const RunConfig& config, const std::string& store,
                          Json* json) const {
  constexpr const char* kAnswers[] = {"still-fails", "fails-differently", "not-exercised", "passes"};
  json->Set("answer", recorded.failure.has_value() ? Json(kAnswers[static_cast<size_t>(answer)]) : Json());
  json->Set("variants", search.has_value() ? ToJson(*search, *recorded.failure, config, store) : Json());
}

bool ReplayJudge::Searches(const RunSummary& replay, ReplayOutcome outcome) const {
  return outcome != ReplayOutcome::kDecided && (replay.valid != Validity::kInvalid || options_.is_for_bisect);
}

ReplayVerdict ReplayJudge::Judge(const Recorded& recorded, const RunConfig& config, const RunSummary& replay,
                                 ReplayOutcome outcome) {
  using enum ReplayAnswer;
  const bool is_same = !recorded.failure.has_value() || GateOf(*recorded.failure).IsIn(replay);
  const ReplayAnswer alone = replay.valid == Validity::kValid     ? kPasses
                             : replay.valid == Validity::kUnknown ? kNotExercised
                             : is_same                            ? kStillFails
                                                                  : kFailsDifferently;
  if (!Searches(replay, outcome)) return {alone};
  StatusLine progress(console_);
  const auto show = [&](uint64_t runs) {
    progress.ShowOrLog(
        Concat("The replay lacks the saved failure. Trying variants and fresh seeds: ", Counted(runs, "run")));
  };
  const auto runs_of_test = [&](uint64_t count) { return RunsOfTest(config, options_.stack, count); };
  const VariantSearch search = SearchVariants(
      recorded, config,
      {options_.pool, options_.nearby, replay.wall_seconds, Describe, show, runs_of_test, &fresh_seeds_});
  if (Interrupted()) return {alone};
  if (search.same.has_value()) return {kStillFails, search, search.same};
  if (outcome == ReplayOutcome::kOtherProblem) return {alone, search};
  // Many commits of a history have other bugs, and git cannot bisect if it must skip them all.
  if (search.is_in_saved_test || (search.is_decisive && !options_.is_for_bisect))
    return {kFailsDifferently, search, search.different};
  if (!search.not_exercised.empty()) return {kNotExercised, search};
  if (outcome == ReplayOutcome::kChecksNothing && search.passing.has_value()) return {kPasses, search, search.passing};
  return {alone, search};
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
