// The results of a run as a person reads them: the verdict, what to look at first, counts, where to look. Pure.
#pragma once

#include <string>
#include <string_view>

#include "tools/explain/comparison.h"
#include "tools/run/run_result.h"
#include "tools/run/summary.h"

namespace gyre {

// The line before a run: what is run, its seed, and the command that does it again.
std::string FormatStart(const RunConfig& config);

// What the last lines call a run.
struct RunNames {
  std::string latest;  // the link that leads to it, "store/latest", where there is one: short, until the next run
  std::string again;   // the command that does it again, where that is not HowToReplay
  std::string keep = {};  // the command that stores it, where it is not stored
  std::string picture = {};  // of its first anomaly that has one: "/anomalies/G1c/0.svg"
};

// What came of it, and of its doublecheck if there was one. Ends with the seed and the command that replays it.
// `colour`: for a terminal.
std::string FormatResults(const RunConfig& config, const RunResult& result, const RunSummary& summary,
                          const Comparison& doublecheck, bool colour, const RunNames& names = {});

// What a doublecheck found; nothing when there was none.
std::string FormatDoublecheck(const RunSummary& summary, const Comparison& comparison);

// How to do the run again: from the store, or from its options when it was not stored.
std::string HowToReplay(const RunConfig& config, const RunSummary& summary);

}  // namespace gyre
