#include "tools/run/upgrade.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/rng.h"
#include "tools/run/containers.h"

namespace gyre {
namespace {

// Compose gives a recreated container the old container's volume wherever the new one has an anonymous volume. A named
// volume is found by its name alone.
void ShareVolumes(const std::string& node, Container* old, Container* current) {
  for (Mount& mount : current->mounts) {
    const auto before = std::ranges::find(old->mounts, mount.target, &Mount::target);
    const bool is_anonymous = mount.kind == Mount::Kind::kVolume && mount.source.empty();
    if (!is_anonymous || before == old->mounts.end() || before->kind != mount.kind) continue;
    if (before->source.empty()) before->source = Concat(node, ":", mount.target);
    mount.source = before->source;
  }
}

void AddAfterDependencies(const RunConfig& config, const std::string& name, std::set<std::string>* seen,
                          std::vector<std::string>* order) {
  const NodeConfig* node = FindNode(config.nodes, name);
  if (node == nullptr || !seen->insert(name).second) return;
  if (node->container.has_value()) {
    for (const Dependency& each : node->container->after) AddAfterDependencies(config, each.node, seen, order);
  }
  if (FindNode(config.old_nodes, name) != nullptr) order->push_back(name);
}

}  // namespace

std::vector<std::string> UpgradeOrderOf(const RunConfig& config) {
  std::vector<std::string> names = NodeNames(config.old_nodes);
  Draw draw(config.seed, "upgrade", 0);
  Shuffle(names, draw);
  std::set<std::string> seen;
  std::vector<std::string> order;
  for (const std::string& name : names) AddAfterDependencies(config, name, &seen, &order);
  return order;
}

absl::StatusOr<std::vector<NodeSpec>> StartingNodesOf(const RunConfig& config) {
  std::vector<NodeSpec> current = NodesOf(config);
  if (const absl::Status images = FindImages(&current); !images.ok()) return images;
  if (config.old_nodes.empty()) return current;
  RunConfig old_run = config;
  for (NodeConfig& node : old_run.nodes) {
    const NodeConfig* old = FindNode(config.old_nodes, node.name);
    if (old != nullptr) node = {node.name, node.traits, old->program, old->container, {}, {}, node.service};
  }
  std::vector<NodeSpec> specs = NodesOf(old_run);
  if (const absl::Status images = FindImages(&specs); !images.ok()) return images;
  for (size_t i = 0; i < specs.size(); ++i) {
    NodeSpec& old = specs[i];
    if (FindNode(config.old_nodes, old.name) == nullptr) continue;
    if (old.container.has_value()) ShareVolumes(old.name, &*old.container, &*current[i].container);
    old.upgrade = std::make_shared<NodeSpec>(std::move(current[i]));
  }
  return specs;
}

}  // namespace gyre
