#include "tools/search/listing_run.h"

#include <algorithm>

#include "tools/base/interrupt.h"
#include "tools/run/cores.h"
#include "tools/search/changes.h"

namespace gyre {

ListingRun RunAndListTests(const RunConfig& config) {
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.lists_tests = true;
  AllowedCores();
  const absl::StatusOr<RunResult> result = Run(PlainRun(config), surroundings);
  Unpin();
  if (!result.ok()) return {};
  return {result->tests, std::ranges::count(result->simulation.findings, kNoTests, &RunFinding::kind) > 0,
          result->valid == Validity::kValid};
}

}  // namespace gyre
