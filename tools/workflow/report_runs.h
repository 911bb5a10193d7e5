// Makes the extra runs whose results a report shows: the failing run with stacks, and similar runs that pass. One
// thread.
#pragma once

#include <optional>
#include <string>

#include "tools/explain/story/experiments.h"
#include "tools/search/cause/cause.h"
#include "tools/search/removals.h"
#include "tools/search/shrinker.h"

namespace gyre {

// Adds stacks.json and experiments.json to the shrinker's result, which is stored in `directory`. It costs at most four
// runs, and only the first starts once `search` is overdue. `store` has room for their files.
absl::Status AddReportRuns(const Shrinker& shrinker, const Trials& search, const std::string& directory,
                           const std::string& store);

struct NeededFault {
  const RunConfig& config;  // of the failing run
  const Removal& removal;
  FailureGate failure;
  std::string directory;  // of the failing run; empty if it is not stored
};

// Finds the fault's window. A stored run gets the window, and the same files as from AddReportRuns. `stored` gets any
// error of that.
std::optional<FailureWindow> ExamineFault(const NeededFault& needed, const std::string& store, Trials* trials,
                                          absl::Status* stored);

}  // namespace gyre
