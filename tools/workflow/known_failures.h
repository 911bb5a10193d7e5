// KnownFailures: the failures in seeds/ that a test still has. A sweep goes on past them. One thread.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "tools/base/console.h"
#include "tools/run/summary.h"
#include "tools/run/worker_pool.h"

namespace gyre {

inline constexpr char kSeedsDirectory[] = "seeds";

class KnownFailures {
 public:
  // Runs each saved scenario of the test once, and keeps those that fail. A scenario that passes is left out, so
  // that a fixed bug hides no new one.
  static KnownFailures Of(const RunConfig& test, const JobOptions& pool, const Console& console);

  // The seed file that has the run's failure, or an empty string.
  std::string FileOf(const RunSummary& run) const;
  std::vector<std::string> files() const;
  // The files whose scenario now has a failure that no file has, each with that failure.
  const std::vector<std::pair<std::string, Failure>>& others() const { return others_; }

 private:
  std::vector<std::pair<std::string, Failure>> failures_;
  std::vector<std::pair<std::string, Failure>> others_;
};

}  // namespace gyre
