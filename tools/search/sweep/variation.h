// Variation: how a sweep's runs differ beside their seeds. Swarms turn part of the trouble off, seed by seed, since
// much of it hides what little of it would show; ranges and lists draw options. What is drawn follows from the seed
// alone, and is in each run's configuration. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/command_line.h"
#include "tools/run/config.h"

namespace gyre {

// An option whose value is drawn from [low, high], in steps of 1 / scale.
struct OptionRange {
  std::string name;
  int64_t low = 0;
  int64_t high = 0;
  int64_t scale = 1;
};

// Of texts such as "node-count=1..7" and "latency=0..200". Errors are clauses.
absl::StatusOr<std::vector<OptionRange>> ParseRanges(const std::vector<std::string>& texts);
absl::Status CheckRange(const std::string& text);

// The options that say what a varied seed draws, in `gyre sweep` and in `gyre test --seed s7`.
struct VariationOptions {
  std::vector<std::string> vary = Option(&vary, {}, {.name = "vary",
                                                     .takes = "RANGES",
                                                     .help = "Vary by seed: node-count=1..7,latency=0..200",
                                                     .page = HelpPage::kSweeps,
                                                     .check = CheckRange});
  bool fixed = Option(&fixed, false, {.name = "fixed",
                                      .help = "Do not vary rate, clients, delays and losses",
                                      .page = HelpPage::kSweeps});
  bool swarm = Option(&swarm, false, {.name = "swarm",
                                      .help = "Disable random faults and delays in each run",
                                      .page = HelpPage::kSweeps});
};

struct DrawSeeds {
  // An option that affects the start of a cluster must be equal for all seeds that share the start.
  uint64_t For(std::string_view option) const;

  uint64_t own = 0;
  uint64_t start = 0;  // StartSeedOf
  uint64_t seeds_per_start = 1;
};

Settings DrawFromRanges(const std::vector<OptionRange>& ranges, DrawSeeds seeds);

// An option whose value is drawn from a list, in which "-" stands for the default.
struct OptionChoice {
  std::string name;
  std::vector<std::string> values;
  bool grows = false;  // the first seeds of each hundred get the cheaper values
};

// What a sweep draws unless it is told not to: load, delays, losses and the length of faults, as far as they matter to
// `config`. Options that were given, or have a range, are obeyed.
std::vector<OptionChoice> UsualChoices(const RunConfig& config, const std::vector<std::string>& given,
                                       const std::vector<OptionRange>& ranges);
Settings DrawFromChoices(const std::vector<OptionChoice>& choices, DrawSeeds seeds);

// Turns off, each with even odds, what troubles a run: each kind of fault, latencies, loss, clients beyond one a node,
// transactions of more than one operation, thread switches out of turn. The faults are to be planned afterwards.
void TurnOffSome(DrawSeeds seeds, RunConfig* config);

// Whether some seeds of a sweep get a --start-crash. `given` are the options that the user has set.
bool DrawsStartCrashes(const RunConfig& config, const std::vector<std::string>& given,
                       const std::vector<OptionRange>& ranges);

}  // namespace gyre
