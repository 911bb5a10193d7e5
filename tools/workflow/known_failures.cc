#include "tools/workflow/known_failures.h"

#include <algorithm>
#include <chrono>

#include "sim/base/concat.h"
#include "tools/base/progress.h"
#include "tools/store/seed_directory.h"
#include "tools/workflow/replay.h"

namespace gyre {
namespace {

// The same anomaly in another program is another bug.
bool IsOfTest(const RunConfig& saved, const RunConfig& test) {
  if (!saved.found_by.test.empty() && saved.found_by.test == test.found_by.test)
    return saved.found_by.directory == test.found_by.directory;
  const auto is_same = [](const Program* a, const Program* b) { return a->bin == b->bin && a->args == b->args; };
  return saved.workload == test.workload && std::ranges::equal(ProgramsOf(saved), ProgramsOf(test), is_same) &&
         (!HasContainers(test.nodes) || NodeNames(saved.nodes) == NodeNames(test.nodes));
}

}  // namespace

KnownFailures KnownFailures::Of(const RunConfig& test, const JobOptions& pool, const Console& console) {
  constexpr std::chrono::minutes kTimeout(15);  // only guards against a run that hangs
  std::vector<std::pair<std::string, OpenedSeed>> seeds;
  for (const std::string& path : SeedFilesIn(kSeedsDirectory).value_or(std::vector<std::string>())) {
    const absl::StatusOr<Recorded> recorded = ReadRecorded(path);
    if (recorded.ok() && (!recorded->failure.has_value() || !IsOfTest(recorded->record.config, test))) continue;
    absl::StatusOr<OpenedSeed> seed = OpenSeed(path);
    if (seed.ok()) {
      seeds.emplace_back(path, *std::move(seed));
    } else {
      console.Complain(Concat("The sweep ignores ", EscapeForTerminal(path), ": ", seed.status().message()));
    }
  }
  StatusLine progress(console);
  Trials trials(pool, Trials::Clock::now() + kTimeout);
  trials.progress = [&] { progress.ShowOrLog(Concat("Replaying seeds/: ", trials.runs(), " of ", seeds.size())); };
  const std::vector<Trials::Numbered> runs = trials.All(seeds.size(), [&](size_t i) { return seeds[i].second.config; });
  progress.Clear();
  if (!trials.failure().ok()) console.Complain(Concat("The sweep cannot replay seeds/: ", trials.failure().message()));
  KnownFailures known;
  for (const auto& [number, trial] : runs) {
    const auto& [path, seed] = seeds[number];
    if (!GateOf(*seed.recorded.failure).IsIn(trial.summary)) continue;
    known.failures_.emplace_back(path, trial.summary.failure);
  }
  for (const auto& [number, trial] : runs) {
    const auto& [path, seed] = seeds[number];
    const RunSummary& run = trial.summary;
    if (run.valid != Validity::kInvalid || GateOf(*seed.recorded.failure).IsIn(run)) continue;
    if (known.FileOf(run).empty()) known.others_.emplace_back(path, run.failure);
  }
  return known;
}

std::string KnownFailures::FileOf(const RunSummary& run) const {
  std::string file;
  for (const auto& [path, failure] : failures_) {
    if (MatchOf(failure, run) != FailureMatch::kSame) continue;
    if (failure.subject == run.failure.subject) return path;
    if (file.empty()) file = path;
  }
  return file;
}

std::vector<std::string> KnownFailures::files() const {
  std::vector<std::string> paths;
  paths.reserve(failures_.size());
  for (const auto& [path, failure] : failures_) paths.push_back(path);
  return paths;
}

}  // namespace gyre
