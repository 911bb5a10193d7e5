// Sorts the failures that a search of `gyre run` has found, and explains them in that order. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/explain/suite_report.h"
#include "tools/search/failure_sorter.h"
#include "tools/workflow/pause_cause.h"

namespace gyre {

struct SuiteFailure {
  SuiteReport::Entry* entry;  // borrowed
  SortedFailure sorted;
};

// Sorts within one time budget. A single failure of a single seed is left to its explanation.
std::vector<SuiteFailure> SortFailures(const std::vector<SuiteReport::Entry*>& entries,
                                       const std::map<uint64_t, RunSummary>& runs, PauseAimer* aimer,
                                       const SearchOptions& search, const Console& console);

// Finds the cause, and writes it to the entry. The error is "aborted" if the run does not repeat.
absl::StatusOr<StoredCause> ExplainFailure(const SuiteFailure& failure, PauseCauseRequest request,
                                           const Console& console);

// Each possible bug gets a time budget. The stalls share one, to find their margins. Returns false if a run does not
// repeat.
bool ExplainFailures(const std::vector<SuiteFailure>& failures, const PauseCauseRequest& request,
                     const Console& console);

}  // namespace gyre
