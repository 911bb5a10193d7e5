#include "sim/faults/crash_tour.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace gyre {

void CrashTour::Observe(const SystemView& view, bool is_steady) {
  for (const auto& [name, node] : view.nodes) {
    if (node.crash_sites == nullptr) continue;
    std::map<std::string, Visits>& sites = sites_[name];
    for (const auto& [site, count] : *node.crash_sites) {
      Visits& visits = sites[site];
      if (is_steady) visits.steady += count - visits.all;
      visits.all = count;
    }
  }
}

void CrashTour::Begin(const std::string& node, bool only_new) {
  // A site that was reached this often belongs to ordinary operations.
  constexpr uint64_t kFrequentVisits = 4;
  node_ = node;
  done_.clear();
  for (const auto& [site, visits] : sites_[node]) {
    if (only_new && visits.steady >= kFrequentVisits) done_.insert(site);
  }
}

std::optional<std::string> CrashTour::Next(Draw& draw) {
  std::vector<std::string> open;
  for (const auto& [site, visits] : sites_[node_]) {
    if (visits.steady > 0 && !done_.contains(site)) open.push_back(site);
  }
  if (open.empty()) return std::nullopt;
  Shuffle(open, draw);
  // A site that was reached only once may never be reached again.
  const auto recurs =
      std::ranges::find_if(open, [&](const std::string& site) { return sites_[node_][site].steady > 1; });
  return *done_.insert(recurs == open.end() ? open.front() : *recurs).first;
}

}  // namespace gyre
