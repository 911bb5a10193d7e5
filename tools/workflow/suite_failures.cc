#include "tools/workflow/suite_failures.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/explain/story/pause_story.h"
#include "tools/store/store.h"
#include "tools/workflow/failed_test_alone.h"

namespace gyre {

std::vector<SuiteFailure> SortFailures(const std::vector<SuiteReport::Entry*>& entries,
                                       const std::map<uint64_t, RunSummary>& runs, PauseAimer* aimer,
                                       const SearchOptions& search, const Console& console) {
  StatusLine progress(console);
  Trials trials(search);
  trials.progress = [&] {
    progress.ShowOrLog(Concat("Sorting ", Counted(entries.size(), "failure"), ": ", Counted(trials.runs(), "run")));
  };
  if (!entries.empty()) trials.wanted_text = entries[0]->gate.text;
  FailureSorter sorter(&runs, aimer, &trials);
  std::vector<SuiteFailure> failures;
  for (SuiteReport::Entry* each : entries) {
    const bool is_single = entries.size() == 1 && (each->seeds == 1 || each->first.seed == kCalibrationSeed);
    failures.push_back(
        {each, is_single ? sorter.Unsorted(each->gate, each->first) : sorter.Sort(each->gate, each->first)});
    each->kind = failures.back().sorted.kind;
  }
  // A run that hangs after a failed test has two failures. Its verdict is that of the hang.
  std::ranges::stable_sort(failures, {}, [](const SuiteFailure& each) {
    return std::tuple(each.sorted.run.valid != Validity::kInvalid, each.sorted.config.late, each.sorted.kind,
                      !each.entry->gate.test.empty());
  });
  return failures;
}

absl::StatusOr<StoredCause> ExplainFailure(const SuiteFailure& failure, PauseCauseRequest request,
                                           const Console& console) {
  const auto& [entry, sorted] = failure;
  request.others = sorted.others;
  request.failure = entry->gate;
  absl::StatusOr<StoredCause> found = FindWhyTestFails(sorted.command, sorted.config, sorted.run, request, console);
  const bool differs = found.ok() ? found->digest != sorted.run.digest : IsPassingRun(found.status());
  if (differs && sorted.run.leak.empty()) {
    entry->kind = FailureClass::kUnsorted;
    entry->why = "NOT REPRODUCED: a second run of this seed behaved differently.";
    return absl::AbortedError(entry->why);
  }
  if (!found.ok()) return found;
  const PauseCause& cause = *found->cause.pauses;
  entry->delay = NeededDelay(cause);
  entry->is_delay_smallest = cause.is_smallest;
  entry->kind = ClassOf(sorted, cause, entry->delay);
  entry->why = DelaySentence(cause, " ") + PauseSentence(cause);
  entry->run = found->run.value_or("");
  entry->details = PauseTable(cause) + found->warning + found->advice;
  if (found->run.ok())
    entry->details += Concat("  Replay it:  ", ProgramName(), " replay ", ShellWord(entry->run), "\n");
  if (!found->alone.empty()) entry->details += Concat("  ", found->alone);
  return found;
}

bool ExplainFailures(const std::vector<SuiteFailure>& failures, const PauseCauseRequest& request,
                     const Console& console) {
  const auto kind_of = [](const SuiteFailure& each) { return each.sorted.kind; };
  int64_t stalls = std::ranges::count(failures, FailureClass::kStall, kind_of);
  Duration time_for_stalls = request.search.time_budget;
  std::optional<FailureClass> previous;
  bool repeats = true;
  for (const SuiteFailure& each : failures) {
    if (each.sorted.run.valid != Validity::kInvalid || Interrupted()) continue;
    // The failures of each later class all have the same explanation.
    if (std::exchange(previous, kind_of(each)) == kind_of(each) && kind_of(each) > FailureClass::kStall) continue;
    const bool is_stall = kind_of(each) == FailureClass::kStall;
    if (is_stall && time_for_stalls <= Duration()) continue;
    PauseCauseRequest own = request;
    if (is_stall) own.search.time_budget = time_for_stalls / stalls--;
    const Trials::Clock::time_point begun = Trials::Clock::now();
    const absl::StatusOr<StoredCause> found = ExplainFailure(each, own, console);
    if (is_stall)
      time_for_stalls = time_for_stalls - Duration(std::chrono::nanoseconds(Trials::Clock::now() - begun).count());
    const absl::Status status = found.ok() ? found->run.status() : found.status();
    repeats = repeats && !absl::IsAborted(status);
    if (!status.ok() && !absl::IsAborted(status) && !Interrupted()) console.Complain(status);
  }
  if (!failures[0].entry->run.empty()) PointLatest(request.store, failures[0].entry->run).IgnoreError();
  return repeats;
}

}  // namespace gyre
