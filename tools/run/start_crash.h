// `--start-crash`: a kill or power failure during the first start of a server, when it creates its files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

struct StartCrash {
  std::string node;
  Crash crash;
};

// Returns nullopt if the run has none, or the option is invalid.
std::optional<StartCrash> StartCrashOf(const RunConfig& config);
absl::Status CheckStartCrash(const RunConfig& config);

// The value of the option for a seed of a sweep; empty for most seeds. Containers and adapters get none: their start
// scripts create a database once, and are rarely the user's code.
std::string StartCrashOfSweep(uint64_t seed, RunConfig config);

}  // namespace gyre
