#include "tools/run/standard_faults.h"

#include <algorithm>

#include "sim/faults/fault_names.h"
#include "sim/faults/nemesis.h"
#include "tools/run/containers.h"
#include "tools/run/fault_schedule.h"

namespace gyre {

std::vector<std::string> WithStandardFaults(std::vector<std::string> faults) {
  std::erase(faults, kNoFaults);
  const bool has_standard = std::erase(faults, kStandardFaults) > 0;
  for (const Nemesis& nemesis : Nemeses()) {
    if (has_standard && nemesis.is_standard) faults.emplace_back(nemesis.name);
  }
  std::sort(faults.begin(), faults.end());
  faults.erase(std::unique(faults.begin(), faults.end()), faults.end());
  return faults;
}

bool HasTcpClients(const RunConfig& run) {
  return HasNode(run, &NodeTraits::is_client) && (HasNode(run, &NodeTraits::listens) || HasContainers(run.nodes));
}

bool CanHangUp(const RunConfig& run) {
  const bool has_test = HasNode(run, &NodeTraits::runs_test) && !HasNode(run, &NodeTraits::is_standalone);
  return HasTcpClients(run) || has_test || HasSeveralServices(run);
}

void RemoveIdleStandardFaults(const std::vector<std::string>& named, RunConfig* run) {
  std::erase_if(run->nemesis.faults, [&](const std::string& name) {
    if (std::ranges::count(named, name) > 0) return false;
    if (name == nemesis_name::kPartition) return StruckBy(name, *run).size() < 2;
    return name == nemesis_name::kHangUp && !CanHangUp(*run);
  });
}

}  // namespace gyre
