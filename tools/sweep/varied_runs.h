// VariedRuns: the run that a sweep does for each seed. What differs from seed to seed follows from the seed alone, and
// is in the configuration of each run. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/options/command_line.h"
#include "tools/sweep/sweep_options.h"
#include "tools/sweep/variation.h"

namespace gyre {

class VariedRuns {
 public:
  // Those that the command line of a sweep asks for. REQUIRES: its run is resolved. An error is that an option does not
  // take what may be drawn for it.
  static absl::StatusOr<VariedRuns> Of(const CommandLine<SweepOptions>& line);
  // The same from what was typed. Errors are one sentence.
  static absl::StatusOr<VariedRuns> Parse(const Words& words);

  RunConfig At(uint64_t seed) const;
  // The same run with the program of --against, if there is one.
  std::optional<RunConfig> OldAt(uint64_t seed) const;
  // The faults that nobody asked for and that the seed draws, as they would be typed: "--p-loss 0.05".
  std::string UnaskedFaults(uint64_t seed) const;

 private:
  VariedRuns() = default;

  Words words_;
  RunConfig config_;  // as far as it is the same for all seeds
  std::vector<OptionRange> ranges_;
  std::vector<OptionChoice> choices_;
  std::optional<Program> old_;
  bool swarm_ = false;
};

}  // namespace gyre
