#include "sim/faults/fault_scheduler.h"

#include <algorithm>
#include <utility>

#include "sim/faults/aimed_faults.h"
#include "sim/faults/fault_names.h"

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

NodeNameList AffectedIn(const NodeNameList& group, const Nemesis& nemesis, const EpisodeConfig& config,
                        const SystemView& view) {
  const std::string_view kind = nemesis.name;
  NodeNameList nodes = CandidatesIn(group, nemesis, config);
  std::erase_if(nodes, [&](const std::string& name) {
    if (kind == nemesis_name::kChildProcess) return !view.nodes.at(name).has_child;
    if (kind == nemesis_name::kReset) return !view.nodes.at(name).uses_tcp;
    return kind == nemesis_name::kHangUp && view.callers != nullptr && !view.callers->contains(name);
  });
  return nodes;
}

bool CanAct(const Nemesis& nemesis, const EpisodeConfig& config, const SystemView& view) {
  return std::ranges::any_of(
      config.groups, [&](const NodeNameList& group) { return !AffectedIn(group, nemesis, config, view).empty(); });
}

NodeNameList DependentsOf(const NodeNameList& group, const EpisodeConfig& config, const SystemView& view) {
  NodeNameList dependents = config.dependents;
  std::erase_if(dependents, [&](const std::string& other) {
    const auto is_used = [&](const std::string& node) {
      const bool is_called =
          view.callers != nullptr && view.callers->contains(node) && view.callers->at(node).contains(other);
      return is_called || std::ranges::count(config.links, std::pair(other, node)) > 0;
    };
    return std::ranges::count(group, other) > 0 || std::ranges::none_of(group, is_used);
  });
  return dependents;
}

bool HasTarget(const EpisodeConfig& config, std::string_view target) {
  return std::ranges::count(config.options.targets, target) > 0;
}

}  // namespace gyre
