#include "tools/run/standard_faults.h"

#include <algorithm>

#include "sim/faults/fault_names.h"

namespace gyre {

// Clock jumps, power failures and disk faults are left out, because many systems promise nothing under them.
std::vector<std::string> WithStandardFaults(std::vector<std::string> faults) {
  namespace name = nemesis_name;
  if (std::erase(faults, kStandardFaults) > 0) {
    faults.insert(faults.end(), {name::kChildProcess, name::kKill, name::kLag, name::kPartition, name::kPause,
                                 name::kReset, name::kRestart, name::kSlow});
  }
  std::sort(faults.begin(), faults.end());
  faults.erase(std::unique(faults.begin(), faults.end()), faults.end());
  return faults;
}

}  // namespace gyre
