#include "tools/workflow/pause_cause.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/explain/search_text.h"
#include "tools/explain/story/pause_story.h"
#include "tools/explain/told_run.h"
#include "tools/run/run_files.h"
#include "tools/search/passes.h"
#include "tools/search/pauses.h"
#include "tools/search/source_text.h"
#include "tools/store/store.h"
#include "tools/trace/service_call.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

// Names the request to which the packet of each disturbance belongs.
std::vector<Disturbance> WithRequests(std::vector<Disturbance> disturbances, const std::string& directory) {
  if (disturbances.empty()) return disturbances;
  const absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(Concat(directory, "/", kJournalFile));
  if (!trace.ok()) return disturbances;
  const std::vector<ServiceCall> calls =
      ReadServiceCalls(Concat(directory, "/", kRequestsFile), **trace).value_or(std::vector<ServiceCall>());
  for (Disturbance& each : disturbances) {
    for (const ServiceCall& call : calls) {
      const auto is_its = [&](uint32_t packet) { return (*trace)->messages[packet].id == each.packet; };
      if (!each.request.empty() || each.sender.empty() || call.is_opaque()) continue;
      if (std::ranges::none_of(call.packets, is_its)) continue;
      each.request = call.request;
      each.is_response = (*trace)->endpoints[call.to].name == each.sender;
    }
  }
  return disturbances;
}

absl::StatusOr<StoredRun> StoreWithCause(const std::string& store, FoundPauses* found) {
  StoredRunOptions options;
  options.surroundings.interrupted = InterruptFlag();
  const auto add_cause = [&](const std::string& directory, const StoredRun& run) {
    if (Interrupted()) return absl::CancelledError("Interrupted.");
    found->cause.pauses->disturbances = WithRequests(run.result.simulation.disturbances, directory);
    return WritePauses(directory, *found->cause.pauses);
  };
  return RunAndStore(found->smallest, {store, true, add_cause}, options);
}

}  // namespace

absl::StatusOr<StoredCause> FindPauseCause(const RunConfig& config, const PauseCauseRequest& request,
                                           const Console& console) {
  if (absl::Status status = StoreEntry::Create(request.store, config.workload).status(); !status.ok()) return status;
  StatusLine progress(console);
  Trials trials(request.search);
  Shrinker shrinker(config, &trials);
  trials.progress = [&] {
    const size_t pauses = shrinker.size().pauses;
    progress.ShowOrLog(Concat(
        "Looking for the pause that triggers the failure: ", pauses == 0 ? "" : Concat(Counted(pauses, "pause"), "; "),
        Counted(trials.runs(), "run")));
  };
  absl::StatusOr<FoundPauses> found = FindPauses(&shrinker, &trials, request.others, request.failure);
  progress.Clear();
  if (!found.ok()) return found.status();
  // A replay tests a fix with pauses of up to the stored --late.
  if (RunConfig wider = found->smallest; std::exchange(wider.late, request.late) < request.late) {
    const absl::StatusOr<Trial> trial = trials.Required(wider);
    if (trial.ok() && shrinker.failure().IsIn(trial->summary)) found->smallest = wider;
  }
  if (Interrupted()) return absl::CancelledError("Interrupted.");
  const absl::StatusOr<StoredRun> stored = StoreWithCause(request.store, &*found);
  const absl::StatusOr<std::string> run = DirectoryOf(stored);
  if (run.ok() && !stored->files.ok()) console.Complain(stored->files);
  const PauseCause::Kind kind = found->cause.pauses->kind;
  const bool is_unfinished =
      kind == PauseCause::Kind::kUnfinished || (kind == PauseCause::Kind::kPauses && !shrinker.is_finished());
  const std::string advice = is_unfinished && run.ok() ? AdviceToContinue(*run, request.store, request.search) : "";
  const std::string warning =
      stored.ok() ? WarningOfNewerSource(config, found->cause.pauses->events, stored->record.manifest) : "";
  return StoredCause{found->cause,
                     found->failure.digest,
                     run,
                     advice,
                     shrinker.size().pauses + MachineOf(shrinker.trial()).size(),
                     found->smallest,
                     warning};
}

absl::Status PrintPauseCause(const absl::StatusOr<StoredCause>& found, const std::string& store,
                             const Console& console) {
  if (!found.ok()) return found.status();
  console.Print(DelaySentence(*found->cause.pauses, "\n"));
  console.Print(Concat(Painted(Paint::kStrong, PauseSentence(*found->cause.pauses), console.colour), "\n",
                       PauseTable(*found->cause.pauses), found->warning));
  if (!found->run.ok()) return found->run.status();
  if (found->cause.pauses->kind == PauseCause::Kind::kPauses) {
    const char* const what = HasNode(found->smallest, &NodeTraits::creates_containers) ? "delays" : "pauses";
    console.Print(Concat("\nReplay with no other ", what, ":  ", ProgramName(), " replay",
                         RunArgument(store, *found->run), "\n"));
  }
  console.Print(found->advice + found->alone);
  return absl::OkStatus();
}

}  // namespace gyre
