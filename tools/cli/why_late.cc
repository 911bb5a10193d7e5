#include "tools/cli/why_late.h"

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/cli/stored_run.h"
#include "tools/explain/story/cause_words.h"
#include "tools/run/store/store.h"
#include "tools/search/pauses.h"

namespace gyre {
namespace {

absl::StatusOr<std::string> StoreWithCause(const FoundPauses& found, const std::string& store, StoreEntry* entry) {
  StoredRunOptions options;
  options.surroundings.directory = entry->path();
  options.surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<StoredRun> run = RunAndWrite(found.smallest, options);
  if (!run.ok() || !run->files.ok()) return run.ok() ? run->files : run.status();
  if (Interrupted()) return absl::CancelledError("Interrupted.");
  absl::Status written =
      WriteFileAtomically(Concat(entry->path(), "/", kPausesFile), ToJson(*found.cause.pauses).Dump());
  if (!written.ok()) return written;
  absl::StatusOr<std::string> path = entry->Commit(found.smallest.seed);
  written = path.ok() ? PointLatest(store, *path) : path.status();
  if (!written.ok()) return written;
  return path;
}

}  // namespace

absl::StatusOr<StoredCause> FindWhyLate(const RunConfig& config, const WhyLateRequest& request,
                                        const Console& console) {
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(request.store, config.workload);
  if (!entry.ok()) return entry.status();
  StatusLine progress(console);
  Trials trials(request.search);
  trials.progress = [&] {
    progress.Show(Concat("Looking for the pause that triggers the failure: ", trials.runs(), " runs"));
  };
  const absl::StatusOr<FoundPauses> found = FindPauses(config, request.others_pass, &trials, request.test);
  progress.Clear();
  if (!found.ok()) return found.status();
  if (Interrupted()) return absl::CancelledError("Interrupted.");
  return StoredCause{found->cause, found->failure.digest, StoreWithCause(*found, request.store, &*entry)};
}

absl::StatusOr<Cause> TellWhyLate(const RunConfig& config, const WhyLateRequest& request, const Console& console) {
  const absl::StatusOr<StoredCause> found = FindWhyLate(config, request, console);
  if (!found.ok()) return found.status();
  const CauseWords words = InWords(found->cause);
  console.Print(Concat(Painted(Paint::kStrong, words.why, console.colour), "\n", words.evidence));
  if (!found->run.ok()) return found->run.status();
  if (found->cause.pauses->kind == PauseCause::Kind::kPauses) {
    const std::string run = request.store == DefaultStore() ? "" : Concat(" ", ShellWord(LatestIn(request.store)));
    console.Print(Concat("\nReplay with no other pauses:  ", ProgramName(), " replay", run, "\n"));
  }
  return found->cause;
}

}  // namespace gyre
