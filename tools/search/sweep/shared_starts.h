// The parts of `gyre sweep` that concern --seeds-per-start.
#pragma once

#include <string>
#include <vector>

#include "sim/base/json.h"
#include "tools/run/run.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {

// Rejects options that conflict with shared starts. Turns shared starts off if this machine has no snapshots.
absl::Status ResolveSharedStarts(const SweepOptions& options, RunConfig* config, std::vector<std::string>* notes);

// Starts the cluster of `config` and saves it, if a snapshot can hold it. Errors are left to the runs that follow.
void SaveSharedStart(const RunConfig& config, RunSurroundings surroundings, SavedStart* start);

// Collects the cost of a sweep's starts.
class StartAdvice {
 public:
  static Json FactsOf(const RunResult& result);
  void Add(const Json& facts);
  // A note for the end of the sweep, or empty.
  std::string Text(const SweepOptions& options, const RunConfig& config) const;

 private:
  uint64_t runs_ = 0;
  double start_seconds_ = 0;
  double run_seconds_ = 0;
  uint64_t unshared_ = 0;
  std::string first_reason_;
};

}  // namespace gyre
