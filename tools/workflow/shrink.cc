#include "tools/workflow/shrink.h"

#include <chrono>
#include <filesystem>
#include <optional>
#include <system_error>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/base/project.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/explain/describe.h"
#include "tools/explain/search_text.h"
#include "tools/explain/told_run.h"
#include "tools/run/assumption.h"
#include "tools/run/run_files.h"
#include "tools/search/pauses.h"
#include "tools/store/store.h"
#include "tools/workflow/report_runs.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

constexpr char kSmallerFile[] = "smaller.json";

// For the page of the larger run. That run may be in a read-only store, and works without the pointer.
void PointToSmaller(const std::string& larger, const ShrunkRun& smaller) {
  const std::string& path = smaller.directory;
  const std::string id = path.substr(path.rfind('/', path.rfind('/') - 1) + 1);
  const Json pointer =
      Json::ObjectOf({{"id", id}, {"operations", smaller.after.operations}, {"faults", smaller.after.faults}});
  if (larger.empty() || !Exists(Concat(larger, "/../../", id))) return;
  WriteFileAtomically(Concat(larger, "/", kSmallerFile), pointer.Dump()).IgnoreError();
}

// The copy becomes the store's latest run. Empty if `recorded` is not a stored run, or if the copy fails.
std::string CopyOfRun(const Recorded& recorded, const std::string& store) {
  if (recorded.store.empty() || !recorded.record.config.pack.empty()) return "";
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(store, recorded.record.config.workload);
  if (!entry.ok()) return "";
  std::error_code error;
  using enum std::filesystem::copy_options;
  std::filesystem::copy(RealPathOf(recorded.store), entry->path(), recursive | copy_symlinks | skip_existing, error);
  RemoveTree(Concat(entry->path(), "/", kSmallerFile));
  const absl::StatusOr<std::string> path =
      error ? absl::UnavailableError("") : entry->Commit(recorded.record.config.seed);
  return path.ok() && PointLatest(store, *path).ok() ? *path : "";
}

// Runs the smallest run once more. The error is "out of range" if a snapshot misled the search.
absl::StatusOr<StoredRun> StoreSmallest(const Shrinker& shrinker, const Trials& trials,
                                        const std::optional<FailureRates>& reruns, const std::string& store,
                                        const Console& console) {
  StatusLine progress(console);
  progress.Show("Storing the smallest run");
  const auto complete = [&](const std::string& directory, const StoredRun& run) {
    progress.Clear();
    // A run of the search may skip its end, so its digests can differ from those of this run.
    const bool fails = shrinker.failure().IsIn(run.record.result);
    const bool is_as_tried = fails && WitnessOf(run.result).shown == shrinker.trial().witness.shown;
    if (!is_as_tried && trials.has_shared()) return absl::OutOfRangeError("");
    if (!fails) {
      return absl::AbortedError(
          "The smaller run did not fail again, so it depends on something outside the simulation. Try "
          "`gyre test --doublecheck`.");
    }
    const std::optional<PauseCause> pauses = Interrupted() ? std::nullopt : RemainingPauses(shrinker, reruns);
    const absl::Status added = pauses ? WritePauses(directory, *pauses) : absl::OkStatus();
    if (!added.ok()) console.Complain(added);
    return WriteTestedItems(directory, shrinker);
  };
  return RunAndStore(shrinker.Result(), {store, true, complete});
}

}  // namespace

absl::StatusOr<ShrunkRun> ShrinkStored(const std::string& place, const Recorded& recorded, const RunConfig& config,
                                       const ShrinkRequest& request, const Console& console) {
  const auto start = Trials::Clock::now();
  StatusLine progress(console);
  Trials trials(request.search);
  trials.describe = Describe;
  if (request.uses_snapshots) trials.ShareStarts(recorded.record.result);
  Shrinker shrinker(config, &trials);
  shrinker.keeps_subject = request.keeps_subject;
  trials.progress = [&] {
    const RunSize& size = shrinker.size();
    progress.ShowOrLog(size.nodes > 0 ? Concat("Shrinking: ", ToString(size), "; ", Counted(trials.runs(), "run"))
                                      : "Repeating the run");
  };
  // Under other rules a run need not fail as it did, so the search is for today's failure.
  const absl::Status begun = shrinker.Begin(recorded.record.rules == kRules ? &recorded.record.result : nullptr);
  progress.Clear();
  request.on_started();
  if (absl::IsAborted(begun))
    return absl::AbortedError(
        Concat(begun.message(), "\nSee what changed: ", ProgramName(), " replay ", ShellWord(place)));
  if (!begun.ok()) return begun;
  const std::optional<FailureRates> reruns = ShrinkAndTestPauses(&shrinker, &trials);
  progress.Clear();
  ShrunkRun shrunk = {.before = shrinker.original_size(),
                      .after = shrinker.size(),
                      .is_finished = shrinker.is_finished(),
                      .has_optional_fault = !AssumptionsBrokenBy(shrinker.best()).empty(),
                      .has_minimal_faults = shrinker.has_minimal_faults,
                      .search_error = trials.failure(),
                      .runs = trials.runs(),
                      .seconds = std::chrono::duration<double>(Trials::Clock::now() - start).count(),
                      .passes = shrinker.tallies(),
                      .thresholds = shrinker.thresholds};
  request.on_shrunk(shrunk);
  // If the first run has used up the time, a second one would only write the same files.
  const bool is_given = !shrinker.has_changed() && shrinker.trial().summary.digest == recorded.record.result.digest;
  if (is_given && !shrunk.is_finished) shrunk.directory = CopyOfRun(recorded, request.store);
  if (!shrunk.directory.empty()) {
    request.on_stored(shrunk);
    return shrunk;
  }
  const absl::StatusOr<StoredRun> run = StoreSmallest(shrinker, trials, reruns, request.store, console);
  if (absl::IsOutOfRange(run.status()) && request.uses_snapshots) {
    console.Print(kSnapshotDiffers);
    ShrinkRequest without_snapshots = request;
    without_snapshots.uses_snapshots = false;
    return ShrinkStored(place, recorded, config, without_snapshots, console);
  }
  const absl::StatusOr<std::string> directory = DirectoryOf(run);
  if (!directory.ok()) return directory.status();
  if (!run->files.ok()) console.Complain(run->files);
  shrunk.directory = *directory;
  PointToSmaller(recorded.store, shrunk);
  const bool was_interrupted = Interrupted();
  request.on_stored(shrunk);
  if (trials.is_overdue() || was_interrupted) return shrunk;
  progress.Show("Comparing the run with runs that pass");
  const absl::Status added = AddReportRuns(shrinker, trials, shrunk.directory, request.store);
  progress.Clear();
  if (!added.ok()) console.Complain(added);
  return shrunk;
}

}  // namespace gyre
