// Simulation: the one event loop. It moves messages between nodes and clients in virtual time, and returns the
// history, the journal's digest and why it ended. It knows no workload: the clients and the generator are values.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/digest.h"
#include "sim/base/time.h"
#include "sim/clients/client.h"
#include "sim/clients/generator.h"
#include "sim/clients/service_watch.h"
#include "sim/clients/traffic_shaper.h"
#include "sim/events/findings.h"
#include "sim/history/op.h"
#include "sim/loop/coverage.h"
#include "sim/loop/disturbance.h"
#include "sim/loop/simulation_config.h"
#include "sim/nodes/node.h"

namespace gyre {

// What the workload brings. Consumed by the run.
struct SimulationLoad {
  ClientSpec client;
  GeneratorPtr opening;          // before the main phase, while no fault strikes; nullptr: none
  GeneratorPtr generator;        // the main phase (time limit included)
  GeneratorPtr final_generator;  // nullptr: none
  // Whether nodes may need time to agree. If not, the final phase of a run without faults begins at once.
  bool converges = true;
  // Optional. Gets the history after the final phase. If a check fails that later results might pass, it returns the
  // final operations again. Otherwise it returns nullptr.
  std::function<GeneratorPtr(const std::vector<Op>&)> repeat_final;
  std::vector<SetupRequest> setup;
  std::shared_ptr<Generator> probes;  // the operations of the recovery check; nullptr: none
  uint64_t probes_per_node = 10;      // the unit of that check's effort
  std::shared_ptr<TrafficShaper> shaper;  // optional
};

enum class EndReason : uint8_t {
  kCompleted,     // the generator ended and every operation completed
  kSetupFailed,   // a node did not answer init or setup: see `end_facts`
  kMessageLimit,  // max_messages
  kMessageStorm,  // the nodes sent ever more messages
  kLivelock,      // max_events_at_one_instant
  kStuck,         // a step's wall limit: no digest
  kInterrupted,   // the caller's `interrupted` flag, or its `until`
  kWorkLimit,     // max_work
};
inline std::string_view ToString(EndReason reason) {
  constexpr std::string_view kNames[] = {"completed", "setup-failed", "message-limit", "message-storm",
                                         "livelock",  "stuck",        "interrupted",   "work-limit"};
  return kNames[static_cast<size_t>(reason)];
}

struct SimulationResult {
  History history;
  Instant main_start;         // when the main phase began; never, if it is 0
  std::optional<Instant> setup_complete_at;  // as in assertions.h
  Instant end;                // virtual time at the end
  EndReason reason = EndReason::kCompleted;
  bool skips_final = false;   // a crash decided the verdict, so final operations may be missing
  bool converges = true;      // as in SimulationLoad
  // From the end of the load and the faults until the final operations began for the last time.
  std::optional<Duration> final_wait;
  bool repeats_final = false;
  // Whether the recovery check has probed each node to its end; nullopt: the run has no such check.
  std::optional<bool> has_checked_recovery;
  Json end_facts;             // why, as the facts of a finding, for any reason but kCompleted
  std::vector<RunFinding> findings;
  std::vector<Fault> faults;  // SimulationConfig::faults, with those that episodes have added
  std::vector<Duration> pace_changes;  // likewise; the last slow period may lack its end
  std::set<std::string> answered_kinds;  // as in ServiceWatch
  ServiceWatch::Tallies tallies;
  NetStats net;
  uint64_t packets = 0;       // sent by the sockets of nodes
  Coverage coverage;
  std::vector<Disturbance> disturbances;
  uint64_t events = 0;
  Digest digest;              // of journal and history; absent meaning for kStuck and kInterrupted
  Roster roster;
};

// Runs `load` on `nodes` (one for each of config.nodes, then of config.others, not started). Nodes are killed at
// the end. An error is the user's or the machine's (a program that cannot be started); whatever the nodes do wrong is
// in the result.
absl::StatusOr<SimulationResult> Simulate(const SimulationConfig& config,
                                          std::vector<std::unique_ptr<Node>>& nodes, SimulationLoad load,
                                          const SimulationHooks& hooks);

// The virtual time of the run under way in this process, or of the last one: for the context line of a failed CHECK.
Instant CurrentVirtualTime();

}  // namespace gyre
