// The recovery check: after all faults have ended, the workload's operations must succeed again. The check runs after
// the final phase, so that its operations (probes) cannot repair lost data before the final reads. Probes are part of
// the history (checkers/recovery_operations.h). One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/clients/generator.h"
#include "sim/clients/service_watch.h"
#include "sim/events/findings.h"
#include "sim/faults/nemesis.h"

namespace gyre {

inline constexpr char kNoRecovery[] = "no-recovery";  // the kind of the finding

// Emits operations of `workload` in rounds of `round` operations, with growing pauses. It ends after a round without an
// outage, or at `deadline`. A kind of operation that was never answered gets a few more rounds. `watch` is borrowed.
GeneratorPtr Probes(std::shared_ptr<Generator> workload, const ServiceWatch* watch, uint64_t round, Instant deadline);

// The circumstances of a recovery check.
struct RecoveryCheck {
  Instant healed;  // when the last fault ended
  Instant now;
  std::vector<Fault> faults;  // that were injected
  bool repeats_test = false;  // its operations are runs of the user's test
};

// One finding if an operation fails at every node, or else one for each node where an operation fails.
std::vector<RunFinding> OutageFindings(const std::vector<Outage>& outages, const std::vector<std::string>& asked,
                                       const RecoveryCheck& check);
// The finding for a container whose health check no longer passes.
RunFinding UnhealthyFinding(const std::string& node, const Json& output, const RecoveryCheck& check);
// The finding for a container without a health check, whose program exits after each restart.
RunFinding CrashLoopFinding(const std::string& node, const RecoveryCheck& check);

}  // namespace gyre
