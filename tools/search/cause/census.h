// Census: the tallies of all traits in a run that has no failure to explain. A sweep takes a census of its first runs,
// so that a root-cause search has runs to compare with. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/run/summary.h"
#include "tools/search/cause/facts.h"

namespace gyre {

struct Census {
  uint64_t seed = 0;
  std::string options;  // equal for runs that differ only in their seeds
  bool passes = false;
  Failure failure;
  std::map<uint64_t, Tally> tallies;  // by trait
};

// The number of runs that a sweep counts. More would slow it down and add little.
inline constexpr uint64_t kCountedRuns = 8;
// A run with more events than this gets no census.
inline constexpr size_t kMaxCountedEvents = 100'000;
// The file in the directory of a failing run.
inline constexpr char kCensusFile[] = "peers.json";

std::string OptionsOf(RunConfig config);
// REQUIRES: the trace is complete, and is from the config's run.
Census CensusOf(const RunConfig& config, const RunSummary& summary, Trace recorded);

Json ToJson(const std::vector<Census>& censuses);
// Empty if the JSON is damaged or counts different patterns. The inquiry then does its own comparison runs.
std::vector<Census> CensusesFromJson(const Json& json);

}  // namespace gyre
