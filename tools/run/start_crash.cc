#include "tools/run/start_crash.h"

#include <cstdint>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/outage_plan.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/standard_faults.h"

namespace gyre {

std::optional<StartCrash> StartCrashOf(const RunConfig& config) {
  const std::vector<std::string> parts = absl::StrSplit(config.start_crash, ':');
  Crash crash = {.loses_power = parts[0] == nemesis_name::kPower};
  if (parts.size() != 3 || !absl::SimpleAtoi(parts[2], &crash.changes) || crash.changes == 0) return std::nullopt;
  if (!crash.loses_power && parts[0] != nemesis_name::kKill) return std::nullopt;
  return StartCrash{parts[1], crash};
}

absl::Status CheckStartCrash(const RunConfig& config) {
  if (config.start_crash.empty() || config.start_crash == kNoFaults) return absl::OkStatus();
  const std::optional<StartCrash> start = StartCrashOf(config);
  const NodeConfig* node = start.has_value() ? FindNode(config.nodes, start->node) : nullptr;
  if (node != nullptr && node->traits.listens) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--start-crash needs kill or power, a node of a service, and a number, such as kill:db:16.");
}

std::string StartCrashOfSweep(uint64_t seed, RunConfig config) {
  // The number of changes is unknown, so each round halves the gaps on a logarithmic scale.
  constexpr int kChanges[] = {16, 4,  2, 64, 8,  32, 3,  128, 6,  23, 11, 45,  256, 5,    90, 7,
                              13, 19, 9, 27, 38, 10, 54, 512, 12, 76, 14, 181, 15,  1024, 17, 21};
  std::vector<std::string> targets;
  for (const char* kind : {nemesis_name::kKill, nemesis_name::kPower}) {
    for (const std::string& node : TargetsOfFault(config, kind)) {
      // A setup command has already created the files. PostgreSQL needs an operator if it dies over its new lock file.
      const NodeConfig& server = *FindNode(config.nodes, node);
      if (server.traits.listens && !(server.service && server.service->setup))
        targets.push_back(Concat(kind, ":", node, ":"));
    }
  }
  if (targets.empty()) return "";
  // Seeds with another schedule count like those that follow the plan.
  config.awaits_episodes = true;
  const std::optional<uint64_t> number = StartCrashNumberOf(seed, *EpisodeConfigOf(config));
  if (!number.has_value()) return "";
  return Concat(targets[*number % targets.size()], kChanges[*number / targets.size() % std::size(kChanges)]);
}

}  // namespace gyre
