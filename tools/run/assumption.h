// Assumption: a promise of the environment that a system may rely on, such as a stable address. An optional fault
// breaks the promise, and a team may rule that fault out (docs/reference/sweeps.md). Plain values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

// Assumption::fault of a crash in the first start. All others are names of a nemesis.
inline constexpr char kStartCrashFault[] = "start-crash";

struct Assumption {
  std::string fault;
  std::string node;
  // For a clock, in ns: the largest jump of the failing run, and a limit that the system tolerates. Without a limit,
  // the system tolerates no error of that clock.
  int64_t jump_ns = 0;
  int64_t limit_ns = 0;

  bool operator==(const Assumption& other) const = default;
};
using Assumptions = std::vector<Assumption>;

// One for each node and optional fault that the run has drawn. A fault from a file or from the test does not count.
// REQUIRES: the run has the faults of its episodes (WithInjectedFaults).
Assumptions AssumptionsBrokenBy(const RunConfig& config);
// The same run, in which the assumptions hold. A node that would get a new address only restarts.
RunConfig Granting(RunConfig config, const Assumptions& assumptions);

// The round limits for a clock, in ns, that are below a jump. The largest comes first.
std::vector<int64_t> LimitsBelow(int64_t jump_ns);

Json ToJson(const Assumptions& assumptions);
// `json` may be nullptr. Anything invalid gives an empty list.
Assumptions AssumptionsFromJson(const Json* json);

}  // namespace gyre
