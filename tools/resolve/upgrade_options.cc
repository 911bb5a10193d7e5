#include "tools/resolve/upgrade_options.h"

#include <algorithm>
#include <utility>

#include "tools/resolve/old_version.h"

namespace gyre {
namespace {

bool HasSameVersion(const NodeConfig& old, const NodeConfig& node, const RunConfig& config) {
  if (*old.program != ProgramOf(config, node)) return false;
  if (!old.container.has_value() || !node.container.has_value()) return true;
  const auto is_same = [](const Mount& a, const Mount& b) {
    return a.kind == Mount::Kind::kVolume ? a.target == b.target && a.source == b.source : a == b;
  };
  return old.container->digest == node.container->digest &&
         std::ranges::equal(old.container->mounts, node.container->mounts, is_same);
}

}  // namespace

absl::Status ResolveUpgrade(const std::string& text, RunConfig* config) {
  const bool is_scheduled = AnyFaultHas(&Nemesis::changes_version, config->nemesis, config->faults);
  if (text.empty()) {
    if (!is_scheduled) return absl::OkStatus();
    return absl::InvalidArgumentError("An upgrade needs the version to start with: add --upgrade-from OLD.");
  }
  if (!is_scheduled && config->workload != kCommandsWorkload && config->provenance.clients.empty()) {
    return absl::InvalidArgumentError("--upgrade-from alone would test only the old version: add --nemesis upgrade.");
  }
  const absl::StatusOr<OldVersion> version = OldVersion::Of("--upgrade-from", text, *config);
  if (!version.ok()) return version.status();
  const RunConfig old_run = version->In(*config);
  for (NodeConfig old : old_run.nodes) {
    const NodeConfig* node = FindNode(config->nodes, old.name);
    if (node == nullptr || !node->traits.is_server) continue;
    if (node->container.has_value() && !node->container->test_commands.empty()) continue;
    old.program = ProgramOf(old_run, old);
    if (!HasSameVersion(old, *node, *config)) config->old_nodes.push_back(std::move(old));
  }
  config->provenance.upgrade_from = text;
  config->secrets = old_run.secrets;  // those of both versions
  if (!config->old_nodes.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--upgrade-from: both versions are the same. Give another program, compose file or archive of images.");
}

}  // namespace gyre
