#include "tools/variants/misses.h"

#include <algorithm>
#include <utility>

#include "sim/history/packet.h"
#include "tools/search/changes.h"
#include "tools/variants/cues.h"

namespace gyre {

std::set<size_t> MissedOperations(const RunConfig& config, const std::vector<uint64_t>& successes) {
  if (!config.script.has_value()) return {};
  const std::vector<Duration> steps = StepTimesOf(config);
  std::map<size_t, size_t> first_of_group;
  std::set<size_t> served_groups;
  for (size_t i = 0; i < config.script->main.size(); ++i) {
    const ScriptedOp& op = config.script->main[i];
    const size_t group = HasShortScript(config) ? i : std::ranges::upper_bound(steps, op.at) - steps.begin();
    if (op.outcome == OpType::kOk) first_of_group.try_emplace(group, i);
    if (std::ranges::binary_search(successes, op.id)) served_groups.insert(group);
  }
  std::set<size_t> missed;
  for (const auto& [group, op] : first_of_group) {
    if (!served_groups.contains(group)) missed.insert(op);
  }
  return missed;
}

void RestartWatch::Listen(RunSurroundings* surroundings) {
  surroundings->recorded = [this, earlier = std::move(surroundings->recorded)](const JournalRecord& record) {
    if (earlier) earlier(record);
    Record(record);
  };
}

void RestartWatch::Record(const JournalRecord& record) {
  Node& node = nodes_[record.node];
  if (record.kind == JournalRecord::Kind::kEndpoint) node.name = record.text;
  if (record.kind == JournalRecord::Kind::kStart && record.text != "0" && !node.restart) node.restart = record.time;
  if (record.kind != JournalRecord::Kind::kPacket || !node.restart || node.has_accepted) return;
  PacketSummary packet;
  if (!ParseSummary(record.text, &packet)) return;
  node.has_refused = node.has_refused || packet.kind == Packet::Kind::kRefuse;
  node.has_accepted = packet.kind == Packet::Kind::kAccept;
}

std::optional<MissedRestart> RestartWatch::Missed() const {
  for (const auto& [id, node] : nodes_) {
    if (node.restart && node.has_refused && !node.has_accepted) return MissedRestart{node.name, *node.restart};
  }
  return std::nullopt;
}

}  // namespace gyre
