#include "tools/workflow/report_runs.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "sim/base/concat.h"
#include "sim/faults/crash_point.h"
#include "tools/base/console.h"
#include "tools/base/interrupt.h"
#include "tools/explain/story/passing_runs.h"
#include "tools/explain/told_run.h"
#include "tools/search/changes.h"
#include "tools/search/fault_window.h"
#include "tools/store/store.h"
#include "tools/trace/stacks_file.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

constexpr size_t kMaxComparedRuns = 3;

// A run whose files are removed with it.
struct TemporaryRun {
  StoreEntry entry;
  std::unique_ptr<ToldRun> told;
};

// Returns nullopt unless the run passes within `limit` of real time.
std::optional<TemporaryRun> RunIfPassing(const RunConfig& config, absl::FunctionRef<bool(const Trial&)> is_passing,
                                         const std::string& store, std::optional<int64_t> watches_code_from,
                                         Trials::Clock::duration limit) {
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(store, config.workload);
  if (!entry.ok()) return std::nullopt;
  TrialRequest request = {.wants_details = true};
  request.run = [&](size_t, const RunConfig&, RunSurroundings given, Json*) -> absl::StatusOr<RunResult> {
    StoredRunOptions options;
    options.decode_valid = true;
    options.surroundings = std::move(given);
    options.surroundings.directory = entry->path();
    options.surroundings.watches_code_from = watches_code_from;
    absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
    if (!run.ok()) return run.status();
    return std::move(run->result);
  };
  bool passes = false;
  const auto check = [&](size_t, const Trial& trial) { return passes = is_passing(trial); };
  Trials(JobOptions(), Trials::Clock::now() + limit).RunEach(1, [&](size_t) { return config; }, request, check);
  if (!passes) return std::nullopt;
  absl::StatusOr<std::unique_ptr<ToldRun>> told = TellRun(entry->path());
  if (!told.ok() || (*told)->trace == nullptr) return std::nullopt;
  return TemporaryRun{*std::move(entry), *std::move(told)};
}

// Extra ptrace stops could change a run whose threads are preempted by instruction counts, so the digest is checked.
absl::Status RecordStacks(const RunConfig& config, Instant from, const std::string& directory) {
  const absl::StatusOr<RunRecord> stored = ReadRecord(directory);
  if (!stored.ok() || Interrupted()) return stored.status();
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.watches_code_from = from.ns();
  absl::StatusOr<RunResult> result = Run(config, surroundings);
  if (!result.ok() || result->simulation.digest.Hex() != stored->result.digest) return result.status();
  const ValueMasker secrets = MaskerOf(config.secrets);
  for (CodeEvent& event : result->code_events) secrets.Mask(&event.what);
  return WriteStacks(directory, result->code_events);
}

absl::StatusOr<Experiments> CompareStoredRun(const std::string& directory, const std::vector<PassingRun>& passing) {
  const absl::StatusOr<std::unique_ptr<ToldRun>> told = TellRun(directory);
  if (!told.ok()) return told.status();
  if ((*told)->stories.empty() || (*told)->trace == nullptr) return Experiments();
  return CompareWithPassing((*told)->stories[0], *(*told)->evidence, passing);
}

absl::Status StoreExperiments(const std::string& directory, const Experiments& experiments) {
  const absl::Status written = WriteExperiments(directory, experiments);
  return written.ok() ? UpdateStories(directory) : written;
}

// The last fault, and then the last other items.
std::vector<Removal> ItemsToCompare(std::vector<Removal> items) {
  const auto fault = std::ranges::find_if(items, [](const Removal& each) { return each.fault.has_value(); });
  if (fault != items.end()) std::rotate(items.begin(), fault, fault + 1);
  items.resize(std::min(items.size(), kMaxComparedRuns));
  return items;
}

// The comparison of `gyre shrink` has more runs, so it is kept.
absl::Status StoreFault(const NeededFault& needed, Instant watched, const Evidence& passing,
                        const std::optional<FailureWindow>& window) {
  absl::StatusOr<Experiments> experiments = ReadExperiments(needed.directory);
  if (!experiments.ok() || experiments->without.empty()) {
    if (absl::Status status = RecordStacks(needed.config, watched, needed.directory); !status.ok()) return status;
    const std::string item = ItemName(needed.removal.noun, needed.removal.at);
    experiments = CompareStoredRun(needed.directory, {{&passing, needed.removal.at, item}});
  }
  if (!experiments.ok()) return experiments.status();
  if (window.has_value()) experiments->window = window;
  return StoreExperiments(needed.directory, *experiments);
}

}  // namespace

absl::Status AddReportRuns(const Shrinker& shrinker, const std::string& directory, const std::string& store) {
  const RunConfig config = shrinker.Result();
  const auto begun = Trials::Clock::now();
  const Instant start = shrinker.trial().main_start;
  if (absl::Status status = RecordStacks(config, start, directory); !status.ok()) return status;
  // The time budget does not cover these runs, and one of them may hang.
  const Trials::Clock::duration limit = 5 * (Trials::Clock::now() - begun) + std::chrono::seconds(5);
  std::vector<TemporaryRun> runs;
  std::vector<PassingRun> passing;
  for (const Removal& item : ItemsToCompare(RemovalsOf(config, shrinker.trial()))) {
    const auto passes = [&](const Trial& other) { return PassesWithout(item, config, shrinker.trial(), other); };
    std::optional<TemporaryRun> run = RunIfPassing(Without(config, item), passes, store,
                                                   runs.empty() ? std::optional(item.at.ns()) : std::nullopt, limit);
    if (!run.has_value()) continue;
    passing.push_back({run->told->evidence.get(), item.at, ItemName(item.noun, item.at)});
    runs.push_back(*std::move(run));
  }
  const absl::StatusOr<Experiments> experiments = CompareStoredRun(directory, passing);
  return experiments.ok() ? StoreExperiments(directory, *experiments) : experiments.status();
}

std::optional<FailureWindow> ExamineFault(const NeededFault& needed, const std::string& store, Trials* trials,
                                          absl::Status* stored) {
  // A long run has more sends than gyre records stacks for.
  constexpr Duration kWatchedBefore = Seconds(5);
  const Removal& removal = needed.removal;
  const Nemesis& nemesis = NemesisOf(removal.applied);
  const Instant start = removal.at - needed.config.faults[*removal.fault].at;
  const Instant watched = std::max(start, removal.at - kWatchedBefore);
  const auto passes = [&](const Trial& trial) { return needed.failure.IsAbsentFrom(trial.summary); };
  const std::optional<TemporaryRun> run =
      RunIfPassing(Without(needed.config, removal), passes, store, watched.ns(), std::chrono::hours(1));
  std::optional<FailureWindow> window;
  if (!run.has_value()) return window;
  const Evidence& passing = *run->told->evidence;
  const FaultSpan span = {removal.at, removal.at, nemesis.name, removal.applied};
  std::vector<Duration> times;
  // A fault with a crash point waits for a system call, which the stacks show.
  for (const Instant time : CrashPointOf(span.fault) == 0 ? EventTimesOf(passing, span) : std::vector<Instant>()) {
    times.push_back(time - start);
  }
  if (const auto bounds = FindFaultWindow(needed.config, *removal.fault, times, needed.failure, trials)) {
    window = {nemesis.noun, removal.at};
    if (bounds->after.has_value()) window->after = ProgramEventAt(start + *bounds->after, passing, span);
    if (bounds->before.has_value()) window->before = ProgramEventAt(start + *bounds->before, passing, span);
  }
  if (!needed.directory.empty()) *stored = StoreFault(needed, watched, passing, window);
  return window;
}

}  // namespace gyre
