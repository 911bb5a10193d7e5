// FreshSeeds: runs of the whole test that found a failure. A shrunk scenario sits on its threshold, so one edit can
// make all of its variants pass together. These runs do not depend on the scenario. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/variants/calibration.h"

namespace gyre {

// `factor` times the number of seeds that the search needed, within limits.
uint64_t FreshSeedsNeeded(const FoundBy& found_by, uint64_t factor = 4);

// Keeps its results, so that the seed files of one test pay for each run once.
class FreshSeeds {
 public:
  struct Budget {
    size_t min_runs = SIZE_MAX;  // however slow they are
    double first_seconds = 0;    // for the fewest seeds that FreshSeedsNeeded returns
    double seconds = 0;
  };

  // Returns an unbroken prefix of the runs. It ends with the first run that has `saved` or fails in its test. It
  // may also end once the runs have used the budget.
  std::vector<VariantRun> Run(const std::vector<RunConfig>& configs, const Failure& saved, Budget budget,
                              Trials* trials);

 private:
  std::map<std::string, VariantRun> known_;  // by a hash of the configuration
  std::set<std::string> too_slow_;           // runs that a deadline has stopped
};

}  // namespace gyre
