#include "tools/workflow/report_runs.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "sim/base/concat.h"
#include "sim/faults/crash_point.h"
#include "tools/base/console.h"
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
constexpr Trials::Clock::duration kLongestReportRun = std::chrono::hours(1);

// A run whose files are removed with it.
struct TemporaryRun {
  StoreEntry entry;
  std::unique_ptr<ToldRun> told;
};

// Makes one run from the saved starts of `search`, but after its deadline too. Returns whether the run ended within
// `limit` of real time and `is_wanted`.
bool RunAfterSearch(const RunConfig& config, const TrialRequest& request, const Trials& search,
                    Trials::Clock::duration limit, absl::FunctionRef<bool(const Trial&)> is_wanted) {
  Trials trials(JobOptions(), Trials::Clock::now() + limit);
  trials.ShareUnchecked(search.starts());
  bool result = false;
  trials.RunEach(
      1, [&](size_t) { return config; }, request,
      [&](size_t, const Trial& trial) { return result = is_wanted(trial); });
  return result;
}

// Returns nullopt unless the run passes within `limit` of real time.
std::optional<TemporaryRun> RunIfPassing(const RunConfig& config, absl::FunctionRef<bool(const Trial&)> is_passing,
                                         const std::string& store, std::optional<int64_t> watches_code_from,
                                         const Trials& search, Trials::Clock::duration limit) {
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(store, config.workload);
  if (!entry.ok()) return std::nullopt;
  TrialRequest request = {.wants_details = true};
  request.run = [&](size_t, const RunConfig&, RunSurroundings given, Json*) -> absl::StatusOr<RunResult> {
    StoredRunOptions options;
    options.decode_valid = true;
    options.keeps_calls = false;
    options.surroundings = std::move(given);
    options.surroundings.directory = entry->path();
    options.surroundings.watches_code_from = watches_code_from;
    absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
    if (!run.ok()) return run.status();
    return std::move(run->result);
  };
  if (!RunAfterSearch(config, request, search, limit, is_passing)) return std::nullopt;
  absl::StatusOr<std::unique_ptr<ToldRun>> told = TellRun(entry->path());
  if (!told.ok() || (*told)->trace == nullptr) return std::nullopt;
  return TemporaryRun{*std::move(entry), *std::move(told)};
}

// A snapshot could change the run, and so could extra ptrace stops if threads are preempted by instruction counts. So
// the digest is checked.
absl::Status RecordStacks(const RunConfig& config, Instant from, const std::string& directory, const Trials& search) {
  const absl::StatusOr<RunRecord> stored = ReadRecord(directory);
  if (!stored.ok()) return stored.status();
  TrialRequest request;
  request.run = [&](size_t, const RunConfig&, RunSurroundings surroundings, Json* error) {
    surroundings.watches_code_from = from.ns();
    absl::StatusOr<RunResult> result = Run(config, surroundings);
    if (!result.ok() || result->simulation.digest.Hex() != stored->result.digest) return result;
    const absl::Status written = WriteStacks(directory, result->code_events);
    if (!written.ok()) *error = std::string(written.message());
    return result;
  };
  absl::Status status;
  RunAfterSearch(config, request, search, kLongestReportRun, [&](const Trial& trial) {
    if (trial.report.is_string()) status = absl::UnavailableError(trial.report.AsString());
    return true;
  });
  return status;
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
                        const std::optional<FailureWindow>& window, const Trials& search) {
  absl::StatusOr<Experiments> experiments = ReadExperiments(needed.directory);
  if (!experiments.ok() || experiments->without.empty()) {
    if (absl::Status status = RecordStacks(needed.config, watched, needed.directory, search); !status.ok())
      return status;
    const std::string item = ItemName(needed.removal.noun, needed.removal.at);
    experiments = CompareStoredRun(needed.directory, {{&passing, needed.removal.at, item}});
  }
  if (!experiments.ok()) return experiments.status();
  if (window.has_value()) experiments->window = window;
  return StoreExperiments(needed.directory, *experiments);
}

}  // namespace

absl::Status AddReportRuns(const Shrinker& shrinker, const Trials& search, const std::string& directory,
                           const std::string& store) {
  const RunConfig config = shrinker.Result();
  const auto begun = Trials::Clock::now();
  const Instant start = shrinker.trial().main_start;
  if (absl::Status status = RecordStacks(config, start, directory, search); !status.ok()) return status;
  // One of these runs may hang.
  const Trials::Clock::duration limit = 5 * (Trials::Clock::now() - begun) + std::chrono::seconds(5);
  std::vector<TemporaryRun> runs;
  std::vector<PassingRun> passing;
  for (const Removal& item : ItemsToCompare(RemovalsOf(config, shrinker.trial()))) {
    if (search.is_overdue()) break;
    const auto passes = [&](const Trial& other) { return PassesWithout(item, config, shrinker.trial(), other); };
    std::optional<TemporaryRun> run = RunIfPassing(
        Without(config, item), passes, store, runs.empty() ? std::optional(item.at.ns()) : std::nullopt, search, limit);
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
      RunIfPassing(Without(needed.config, removal), passes, store, watched.ns(), *trials, kLongestReportRun);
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
  if (!needed.directory.empty()) *stored = StoreFault(needed, watched, passing, window, *trials);
  return window;
}

}  // namespace gyre
