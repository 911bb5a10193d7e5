#include "tools/variants/judge.h"

#include <algorithm>

#include "tools/base/interrupt.h"

namespace gyre {
namespace {

// The system calls of the failed command, or of all nodes if the command ran inside one.
uint64_t CallsOfScript(const RunRecord& record, const Failure& failure) {
  uint64_t all = 0;
  for (const NodeDigest& node : record.nodes) {
    if (node.name == failure.source) return node.calls;
    all += node.calls;
  }
  return all;
}

// A script names no tests, so nothing else shows that it has skipped its check.
bool DidFarLess(const Recorded& recorded, const RunRecord& replay) {
  const Failure& failure = recorded.failure->identity;
  const bool is_of_script = failure.test.empty() && failure.anomaly == "command-failed";
  return is_of_script && 3 * CallsOfScript(replay, failure) < 2 * CallsOfScript(recorded.record, failure);
}

bool IsOtherBug(const Failure& saved, const RunSummary& run) {
  const Failure& now = run.failure;
  if (run.in_recovery && (!now.subject.empty() || !now.place.empty())) return true;
  return !saved.test.empty() && !now.test.empty() && run.failed_tests.is_complete &&
         MatchOf(saved, run, true) == FailureMatch::kOther;
}

}  // namespace

ScenarioRun ScenarioRunOf(const Recorded& recorded, const RunRecord& replay, const RunResult& result,
                          bool has_changed) {
  using enum ScenarioRun::End;
  const RunSummary& summary = replay.result;
  if (!recorded.failure.has_value() || !has_changed || GateOf(*recorded.failure).IsIn(summary) ||
      result.simulation.reason != EndReason::kCompleted) {
    return {summary, kDecided};
  }
  const RunSummary& saved = recorded.record.result;
  const bool is_same_run = !recorded.failure->identity.events.empty() && summary.digest == saved.digest &&
                           summary.call_digest == saved.call_digest;
  if (summary.valid == Validity::kValid) return {summary, kPasses, DidFarLess(recorded, replay), is_same_run};
  if (summary.valid == Validity::kInvalid && IsOtherBug(recorded.failure->identity, summary))
    return {summary, kOtherBug};
  const bool has_doubt = std::ranges::any_of(result.simulation.findings, &RunFinding::casts_doubt);
  return {summary, summary.valid == Validity::kUnknown && !has_doubt ? kChecksNothing : kOtherProblem};
}

RunSummary ReplayVerdict::Applied(RunSummary shown) const {
  if (answer != ReplayAnswer::kNotExercised || shown.valid != Validity::kValid || !search.has_value()) return shown;
  shown.valid = Validity::kUnknown;  // by the obligation "fix"
  shown.failure = {"not-exercised"};
  shown.text = search->not_exercised;
  return shown;
}

ReplayVerdict JudgeChange(const Recorded& recorded, const RunConfig& config, ScenarioRun run,
                          const VariantSearchOptions& options) {
  using enum ReplayAnswer;
  const RunSummary& replay = run.summary;
  const bool is_same = !recorded.failure.has_value() || GateOf(*recorded.failure).IsIn(replay);
  const ReplayAnswer alone = replay.valid == Validity::kValid     ? kPasses
                             : replay.valid == Validity::kUnknown ? kNotExercised
                             : is_same                            ? kStillFails
                                                                  : kFailsDifferently;
  if (run.end == ScenarioRun::End::kDecided) return {alone};
  const std::string file = alone == kFailsDifferently ? options.file_of(replay) : "";
  if (!file.empty() && (!options.is_for_bisect || GateOf(*recorded.failure).Match(replay) == FailureMatch::kOther))
    run.end = ScenarioRun::End::kOtherBug;
  const bool is_new = alone == kFailsDifferently && file.empty() && !options.is_for_bisect;
  if (is_new && run.end != ScenarioRun::End::kOtherBug) return {alone};
  VariantSearch search = SearchVariants(recorded, config, replay, options);
  if (Interrupted()) return {alone};
  if (run.did_less) search.doubt = "the command did far less than in the saved run, so it may have skipped its check";
  if (run.is_same_run)
    search.doubt = "the nodes did exactly what they did in the failing run, so only the check has changed";
  if (search.same.has_value()) return {kStillFails, search, search.same};
  const VariantRun saved_run = {.summary = replay, .config = config, .name = "the saved run"};
  if (!file.empty()) search.known.emplace(file, saved_run);
  if (is_new) {
    search.different = saved_run;
    search.is_new = true;
    return {kFailsDifferently, search};
  }
  if (search.is_new) return {kFailsDifferently, search, search.different};
  if (run.end == ScenarioRun::End::kOtherProblem ||
      (options.is_for_bisect && alone == kFailsDifferently && !search.passing)) {
    return {alone, search};
  }
  if (search.is_in_saved_test) return {kFailsDifferently, search, search.different};
  if (!search.not_exercised.empty()) return {kNotExercised, search};
  if (run.end == ScenarioRun::End::kOtherBug) {
    search.different = saved_run;
    search.doubt = kMayBeHidden;
  }
  if (run.end != ScenarioRun::End::kPasses && search.passing) return {kPasses, search, search.passing};
  return {alone, search};
}

Obligation::State StateOfFix(ReplayAnswer answer) {
  using enum Obligation::State;
  return answer == ReplayAnswer::kPasses ? kMet : answer == ReplayAnswer::kNotExercised ? kUnchecked : kViolated;
}

bool IsAsExpected(const Recorded& recorded, ReplayAnswer answer, const RunSummary& shown) {
  const SeedExpectation& expect = *recorded.expect;
  const bool expects_saved =
      recorded.failure && expect == SeedExpectation{Validity::kInvalid, recorded.failure->identity.anomaly};
  return expects_saved ? answer == ReplayAnswer::kStillFails : ExpectationOf(shown) == expect;
}

ExitStatus StatusOfReplay(ReplayMode mode, const Recorded& recorded, ReplayAnswer answer, const RunSummary& shown,
                          bool is_reproduced) {
  using enum ExitStatus;
  // By ReplayAnswer.
  constexpr ExitStatus kOfBisect[] = {kInvalid, kSkip, kSkip, kValid};
  if (mode == ReplayMode::kBisect) {
    const bool has_started = shown.reason != ToString(EndReason::kSetupFailed);
    return is_reproduced && has_started ? kOfBisect[static_cast<size_t>(answer)] : kSkip;
  }
  if (!is_reproduced) return kNotReproduced;
  const Validity fix = VerdictOf({{.name = "fix", .state = StateOfFix(answer)}});
  if (mode == ReplayMode::kOneRun)
    return fix == Validity::kValid ? kValid : fix == Validity::kInvalid ? kInvalid : kUnknown;
  return IsAsExpected(recorded, answer, shown) || !MustHold(*recorded.expect, recorded.record) ? kValid : kDisagrees;
}

}  // namespace gyre
