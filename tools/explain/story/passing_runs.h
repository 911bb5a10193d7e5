// Compares a failing run with passing runs that lack one of its operations or faults. Pure functions, any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/explain/story/story.h"

namespace gyre {

struct PassingRun {
  const Evidence* evidence = nullptr;
  Instant from;         // the two runs are equal before this time
  std::string without;  // as in Experiments
};

// The first of `passing` is the nearest run. REQUIRES: all runs have traces.
Experiments CompareWithPassing(const Story& story, const Evidence& failing, const std::vector<PassingRun>& passing);

// The times in the main phase at which a target of `fault` sends or receives data, ascending. `run` lacks that fault.
std::vector<Instant> EventTimesOf(const Evidence& run, const FaultSpan& fault);
// REQUIRES: `time` is one of these times.
ProgramEvent ProgramEventAt(Instant time, const Evidence& run, const FaultSpan& fault);

}  // namespace gyre
