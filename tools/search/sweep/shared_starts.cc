#include "tools/search/sweep/shared_starts.h"

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/run/saved_start.h"

namespace gyre {

absl::Status ResolveSharedStarts(const SweepOptions& options, RunConfig* config, std::vector<std::string>* notes) {
  uint64_t& size = config->seeds_per_start;
  if (size == 1) return absl::OkStatus();
  if (!options.coverage.empty()) {
    return absl::InvalidArgumentError("--coverage cannot use snapshots; omit --seeds-per-start.");
  }
  if (ProbeSnapshots() != 0) {
    size = 1;
    notes->emplace_back("Ignoring --seeds-per-start, because this machine has no snapshots. See `gyre doctor`.");
  }
  return absl::OkStatus();
}

void SaveSharedStart(const RunConfig& config, RunSurroundings surroundings, SavedStart* start) {
  start->always_ends_run = true;
  surroundings.save_start = start;
  Run(config, surroundings).IgnoreError();
}

Json StartAdvice::FactsOf(const RunResult& result) {
  const auto micros = [](double seconds) { return static_cast<int64_t>(seconds * 1e6); };
  return Json::Array{micros(result.start_seconds), micros(result.wall_seconds), result.no_snapshot};
}

void StartAdvice::Add(const Json& facts) {
  const Json::Array& parts = facts.AsArray();
  ++runs_;
  start_seconds_ += static_cast<double>(parts[0].AsInt()) / 1e6;
  run_seconds_ += static_cast<double>(parts[1].AsInt()) / 1e6;
  if (!parts[2].AsString().empty() && unshared_++ == 0) first_reason_ = parts[2].AsString();
}

std::string StartAdvice::Text(const SweepOptions& options, const RunConfig& config) const {
  if (unshared_ > 0) {
    return Concat("--seeds-per-start: ", unshared_, " of ", runs_, " seeds ran without a snapshot, because ",
                  EscapeForTerminal(first_reason_), ".");
  }
  // Below these a shared start saves too little to be worth the loss of variety.
  constexpr uint64_t kSuggested = 8;
  constexpr double kMinStartSeconds = 0.5;
  const bool can_share = config.seeds_per_start == 1 && config.thread_schedule != kLateSchedule &&
                         !config.allow_network && options.coverage.empty() && ProbeSnapshots() == 0;
  const bool is_slow =
      3 * start_seconds_ > run_seconds_ && start_seconds_ > kMinStartSeconds * static_cast<double>(runs_);
  if (!can_share || !is_slow || runs_ < kSuggested) return "";
  return absl::StrFormat("Starting the cluster took %.0f%% of the time. To share starts, add --seeds-per-start %d.",
                         100 * start_seconds_ / run_seconds_, kSuggested);
}

}  // namespace gyre
