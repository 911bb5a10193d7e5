// Census: the tallies of all traits of a run that has no failure to explain. A sweep takes them of its first runs, so
// that an inquiry into one of its failures has runs to compare with. Plain values.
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
  std::string options;  // the same for runs that differ in their seeds alone
  bool passes = false;
  std::string anomaly;
  std::string site;
  std::map<uint64_t, Tally> tallies;  // by trait
};

// Runs of a sweep that are counted. More would slow it down and tell little more.
inline constexpr uint64_t kCountedRuns = 8;
// Events of a run; a longer one gets no census.
inline constexpr size_t kMostCountedEvents = 100'000;
// The file in the directory of a failing run.
inline constexpr char kCensusFile[] = "peers.json";

std::string OptionsOf(RunConfig config);
// REQUIRES: the trace is that of the config's run, and whole.
Census CensusOf(const RunConfig& config, const RunSummary& summary, Trace recorded);

Json ToJson(const std::vector<Census>& censuses);
// Empty if the JSON is damaged, or if other patterns were counted: the inquiry then makes runs of its own.
std::vector<Census> CensusesFromJson(const Json& json);

}  // namespace gyre
