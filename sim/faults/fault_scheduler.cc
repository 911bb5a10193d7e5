#include "sim/faults/fault_scheduler.h"

#include <algorithm>
#include <utility>

#include "sim/faults/aimed_faults.h"

namespace gyre {

std::optional<std::string> LeaderOf(const NodeNameList& nodes, const SystemView& view,
                                    const std::map<std::string, uint64_t>& sent_before) {
  std::optional<std::string> leader;
  std::pair<bool, uint64_t> best = {false, 0};
  for (const std::string& name : nodes) {
    const SystemView::NodeView& node = view.nodes.at(name);
    const auto before = sent_before.find(name);
    const std::pair<bool, uint64_t> rank = {node.leads, node.sent - (before == sent_before.end() ? 0 : before->second)};
    if (rank <= best) continue;
    best = rank;
    leader = name;
  }
  return leader;
}

std::vector<const Nemesis*> UsableKinds(const EpisodeConfig& config) {
  std::vector<const Nemesis*> kinds;
  for (const Nemesis& nemesis : Nemeses()) {
    if (std::ranges::count(config.options.faults, nemesis.name) == 0 || nemesis.changes_version) continue;
    const auto has_candidates = [&](const NodeNameList& group) {
      return !CandidatesIn(group, nemesis, config).empty();
    };
    if (std::ranges::any_of(config.groups, has_candidates)) kinds.push_back(&nemesis);
  }
  return kinds;
}

bool HasTarget(const EpisodeConfig& config, std::string_view target) {
  return std::ranges::count(config.options.targets, target) > 0;
}

}  // namespace gyre
