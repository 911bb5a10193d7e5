// VariedRuns: the run that a varied seed stands for, in a sweep and in `gyre test --seed s7`. The differences between
// two such runs follow from their seeds alone, and are in the configuration of each run. Plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/command_line.h"
#include "tools/resolve/run_options.h"
#include "tools/search/sweep/variation.h"

namespace gyre {

class VariedRuns {
 public:
  // The runs of a command line. `Options` has the fields `run`, `place` and `variation`. REQUIRES: its run is
  // resolved. An error is that an option does not take what may be drawn for it.
  template <typename Options>
  static absl::StatusOr<VariedRuns> Of(const char* command, const CommandLine<Options>& line) {
    const auto resolve = [command, typed = line.typed](const Words& drawn) -> absl::StatusOr<RunConfig> {
      absl::StatusOr<CommandLine<Options>> again = ParseCommandLine<Options>(command, AppendOptions(typed, drawn));
      if (!again.ok()) return again.status();
      const absl::Status resolved = ResolveRun(&*again, &again->options.run, again->options.place.store);
      if (!resolved.ok()) return resolved;
      return std::move(again->options.run.config);
    };
    return Make(line.options.run.config, line.options.variation, line.given, resolve);
  }
  // The same from the words of a sweep. Errors are one sentence.
  static absl::StatusOr<VariedRuns> Parse(const Words& words);

  RunConfig At(uint64_t seed) const;
  // Whether anything is drawn. Otherwise each seed does the same as `gyre test --seed N`.
  bool varies() const { return swarm_ || !ranges_.empty() || !choices_.empty(); }
  // The faults that nobody asked for and that the seed draws, as they would be typed: "--p-loss 0.05".
  std::string UnaskedFaults(uint64_t seed) const;

 private:
  // The run of the command line with more options, as if they had been typed last.
  using Resolver = std::function<absl::StatusOr<RunConfig>(const Words& drawn)>;

  VariedRuns() = default;
  static absl::StatusOr<VariedRuns> Make(const RunConfig& config, const VariationOptions& options,
                                         const std::vector<std::string>& given, Resolver resolve);

  Resolver resolve_;
  RunConfig config_;  // as far as it is the same for all seeds
  std::vector<OptionRange> ranges_;
  std::vector<OptionChoice> choices_;
  bool swarm_ = false;
};

}  // namespace gyre
