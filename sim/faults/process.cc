// Process faults: one child process of a node is killed or paused, while the node's main program keeps running. That is
// what an out-of-memory kill does to a database under a supervisor.
#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kSignal[] = "signal";
constexpr char kCommand[] = "command";
constexpr char kChosenProcess[] = "chance";
// A main program that cannot go on without the process may exit. It gets this long to notice, after the fault's end.
constexpr Duration kTimeToNotice = Seconds(10);
constexpr Duration kCheckSupervisorEvery = Milliseconds(250);

void DrawProcess(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  DrawOneNode(nodes, options, draw, fault);
  fault->details.Set(kSignal, draw.Below(2) == 0 ? "kill" : "stop");
  // The oldest child is usually the server itself.
  if (draw.Below(2) == 0) fault->details.Set(kChosenProcess, draw.Below(1000));
}

std::string ProblemWithProcess(const Fault& fault, const std::vector<std::string>& nodes) {
  const Json* signal = fault.details.Find(kSignal);
  const Json* command = fault.details.Find(kCommand);
  const Json* chance = fault.details.Find(kChosenProcess);
  if (signal == nullptr || (*signal != Json("kill") && *signal != Json("stop"))) {
    return "needs \"signal\", either kill or stop";
  }
  if (command != nullptr && !command->is_string()) return "needs the name of a process in \"command\"";
  if (chance != nullptr && (!chance->is_int() || chance->AsInt() < 0)) return "needs 0 or more in \"chance\"";
  return ProblemWithNodes(fault, nodes);
}

ProcessFault ProcessFaultOf(const Fault& fault) {
  const Json* command = fault.details.Find(kCommand);
  const Json* chance = fault.details.Find(kChosenProcess);
  return {*fault.details.Find(kSignal) == Json("kill") ? ProcessFault::Action::kKill : ProcessFault::Action::kPause,
          command == nullptr ? "" : command->AsString(), chance == nullptr ? 0 : chance->AsUint()};
}

// "SIGKILL to postgres in db"
std::string ProcessInWords(const Fault& fault) {
  const ProcessFault process = ProcessFaultOf(fault);
  return Concat(process.action == ProcessFault::Action::kKill ? "SIGKILL" : "SIGSTOP", " to ",
                process.command.empty() ? "a child process" : process.command, " in ", NodesInWords(fault));
}

absl::StatusOr<NemesisRecord> SignalProcesses(const Fault& fault, Cluster& cluster) {
  const ProcessFault process = ProcessFaultOf(fault);
  const char* const done = process.action == ProcessFault::Action::kKill ? "child-killed" : "child-paused";
  Json hit = ActOnNodes(fault, cluster, done, [&](uint32_t node) { return cluster.SignalProcess(node, process); });
  if (!hit.AsObject().empty()) cluster.TookPlace(Concat("child-process ", fault.kind));
  return NemesisRecord{fault.kind, std::move(hit)};
}

absl::Status RestartIfExited(uint32_t node, Duration left, Cluster& cluster) {
  if (cluster.HasExcusedExit(node)) return cluster.Start(node, Files::kKept).status();
  if (left <= Duration()) {
    cluster.EndProcessFault(node);
  } else {
    cluster.Later(kCheckSupervisorEvery,
                  [=](Cluster& later) { return RestartIfExited(node, left - kCheckSupervisorEvery, later); });
  }
  return absl::OkStatus();
}

absl::StatusOr<NemesisRecord> ResumeProcesses(const Fault&, Cluster& cluster) {
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    if (!cluster.Concerns(node) || !cluster.HasProcessFault(node)) continue;
    cluster.SignalProcess(node, {});
    if (const absl::Status status = RestartIfExited(node, kTimeToNotice, cluster); !status.ok()) return status;
  }
  return NemesisRecord{Json(), "children-resumed"};
}

}  // namespace

extern constinit const Nemesis kProcessNemesis{
    .name = nemesis_name::kChildProcess,
    .noun = "process fault",
    .effect = "Kills or pauses one process below a node's main program",
    .excluded_by = "kill",
    .coverage =
        [](const NemesisOptions& options, size_t) {
          const bool hits_leaders = std::ranges::count(options.targets, kLeaders) > 0;
          return std::vector<std::string>{hits_leaders ? "child-process leaders" : "child-process one"};
        },
    .begin = {.f = "start-process-fault",
              .example = R"({"at": 0, "f": "start-process-fault", "nodes": ["n1"], "signal": "kill"})",
              .members = "nodes signal command chance",
              .apply = SignalProcesses,
              .draw = DrawProcess,
              .problem = ProblemWithProcess,
              .words = ProcessInWords},
    .end = {.f = "stop-process-fault", .example = R"({"at": 0, "f": "stop-process-fault"})", .apply = ResumeProcesses},
    .is_standard = true,
    .is_outage = true,
};

}  // namespace gyre
