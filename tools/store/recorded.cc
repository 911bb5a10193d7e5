#include "tools/store/recorded.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/resolve/stack.h"
#include "tools/run/docker_run.h"

namespace gyre {
namespace {

std::optional<SavedFailure> FailureOf(const RunSummary& run) {
  return run.valid == Validity::kInvalid ? std::optional(SavedFailure{run.anomaly, run.site}) : std::nullopt;
}

}  // namespace

absl::StatusOr<Recorded> ReadRecorded(const std::string& place, const std::string& project) {
  if (IsSeedFile(place)) {
    absl::StatusOr<SeedFile> seed = ReadSeedFile(place);
    if (!seed.ok()) return seed.status();
    if (!seed->failure.has_value()) seed->failure = FailureOf(seed->record.result);
    return Recorded{std::move(seed->record), "", seed->expect, std::move(seed->failure)};
  }
  absl::StatusOr<RunRecord> record = ReadRecord(place, project);
  if (!record.ok()) return record.status();
  std::optional<SavedFailure> failure = FailureOf(record->result);
  return Recorded{*std::move(record), place, std::nullopt, std::move(failure)};
}

absl::StatusOr<RunConfig> ConfigOfReplay(const RunConfig& stored, const StackOfReplay& stack,
                                         std::vector<std::string>* notes) {
  absl::StatusOr<RunConfig> config = WithSecrets(stored);
  if (!config.ok() || stack.is_recorded || !stored.pack.empty()) return config;
  if (stored.docker.has_value()) UseCurrentImages(&*config, notes);
  if (stored.compose.empty()) return config;
  StackVersion version{.compose = stored.compose, .is_same_project = true};
  std::copy_if(stored.stack.archives.begin(), stored.stack.archives.end(), std::back_inserter(version.archives),
               Exists);
  version.archives.insert(version.archives.end(), stack.archives.begin(), stack.archives.end());
  const absl::StatusOr<ComposeCluster> cluster = ReadStack(*config, version);
  if (cluster.ok()) {
    config->stack.archives = version.archives;
    return WithStack(*std::move(config), *cluster);
  }
  if (!stack.archives.empty()) return cluster.status();
  notes->push_back(Concat(cluster.status().message(), " The replay runs the recorded containers instead."));
  return config;
}

}  // namespace gyre
