#include "tools/run/upgrade.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/rng.h"
#include "tools/run/containers.h"
#include "tools/run/old_version.h"

namespace gyre {
namespace {

bool HasSameVersion(const NodeConfig& old, const NodeConfig& node, const RunConfig& config) {
  if (*old.program != ProgramOf(config, node)) return false;
  if (!old.container.has_value() || !node.container.has_value()) return true;
  const auto is_same = [](const Mount& a, const Mount& b) {
    return a.kind == Mount::Kind::kVolume ? a.target == b.target : a == b;
  };
  return old.container->digest == node.container->digest &&
         std::ranges::equal(old.container->mounts, node.container->mounts, is_same);
}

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

absl::Status ResolveUpgrade(const std::string& text, RunConfig* config) {
  const auto is_upgrade = [](const Fault& fault) { return fault.f == "start-upgrade"; };
  const bool is_scheduled =
      std::ranges::count(config->nemesis.faults, "upgrade") > 0 || std::ranges::any_of(config->faults, is_upgrade);
  if (text.empty()) {
    if (!is_scheduled) return absl::OkStatus();
    return absl::InvalidArgumentError("An upgrade needs the version to start with: add --upgrade-from OLD.");
  }
  if (!is_scheduled && config->workload != kCommandsWorkload && config->typed.clients.empty()) {
    return absl::InvalidArgumentError("--upgrade-from alone would test only the old version: add --nemesis upgrade.");
  }
  const absl::StatusOr<OldVersion> version = OldVersion::Of("--upgrade-from", text, *config);
  if (!version.ok()) return version.status();
  const RunConfig old_run = version->In(*config);
  for (NodeConfig old : old_run.nodes) {
    const NodeConfig* node = FindNode(config->nodes, old.name);
    if (node == nullptr || node->role != NodeConfig::Role::kServer) continue;
    if (node->container.has_value() && !node->container->test_commands.empty()) continue;
    old.program = ProgramOf(old_run, old);
    if (!HasSameVersion(old, *node, *config)) config->old_nodes.push_back(std::move(old));
  }
  config->typed.upgrade_from = text;
  config->secrets = old_run.secrets;  // those of both versions
  if (!config->old_nodes.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--upgrade-from: both versions are the same. Give another program, compose file or archive of images.");
}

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
    if (const NodeConfig* old = FindNode(config.old_nodes, node.name)) node = *old;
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
