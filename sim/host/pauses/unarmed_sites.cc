#include "sim/host/pauses/unarmed_sites.h"

#include <algorithm>
#include <utility>

namespace gyre {

void UnarmedSites::Add(uint64_t site, uint64_t address) {
  std::vector<uint64_t>& all = addresses_[site];
  if (std::ranges::count(all, address) == 0) all.push_back(address);
}

// Before the first window, no site is armed, and none rests.
std::vector<uint64_t> UnarmedSites::Take(const PauseWindows& windows, bool takes_all) {
  std::vector<uint64_t> taken;
  const std::vector<uint64_t>& woken = windows.woken();
  const std::optional<size_t> seen = std::exchange(seen_, woken.size());
  if (takes_all || !seen.has_value() || !windows.ArmsOnlyWokenSites()) {
    for (const auto& [site, all] : std::exchange(addresses_, {})) taken.insert(taken.end(), all.begin(), all.end());
  }
  for (size_t i = seen.value_or(woken.size()); i < woken.size(); ++i) {
    const auto all = addresses_.extract(woken[i]);
    if (!all.empty()) taken.insert(taken.end(), all.mapped().begin(), all.mapped().end());
  }
  std::ranges::sort(taken);
  taken.erase(std::unique(taken.begin(), taken.end()), taken.end());
  return taken;
}

}  // namespace gyre
