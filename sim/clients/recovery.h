// The recovery check: at the end of a run, the workload's operations must still succeed. The check runs after
// the final phase, so that its operations (probes) cannot repair lost data before the final reads. Probes are part of
// the history (checkers/recovery_operations.h). One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/clients/generator.h"
#include "sim/clients/recovery_watch.h"
#include "sim/events/findings.h"
#include "sim/faults/nemesis.h"

namespace gyre {

// The kinds of finding.
inline constexpr char kNoRecovery[] = "no-recovery";
inline constexpr char kEndlessTraffic[] = "endless-traffic";
inline constexpr char kFailedAgain[] = "failed-again";
inline constexpr char kReconnectLoop[] = "reconnect-loop";
inline constexpr char kSlowConvergence[] = "slow-convergence";
inline constexpr char kStall[] = "stall";
inline constexpr char kThreadDied[] = "thread-died";
// Whether the finding is the outage of an operation that has never worked.
bool NeverAnswers(const RunFinding& finding);
// Whether the finding says what did not work in a run that may be valid.
bool IsWarningOfPass(const RunFinding& finding);
// Such a finding has one of several kinds. Coverage::warnings has them all under this key.
inline constexpr char kMalformedReply[] = "malformed-reply";
bool IsMalformedReply(const RunFinding& finding);

struct ProbePlan {
  uint64_t per_node = 0;        // as in SimulationLoad
  bool follows_faults = false;  // otherwise the load has just shown which operations work
  bool is_per_client = false;   // each client must recover, and not only each node
  Instant deadline;
  Duration patience = {};  // of a patient probe, which tells a slow operation from one that never ends
};
// Emits operations of `workload` until `watch`, which is borrowed, has no outage, or until the deadline.
GeneratorPtr Probes(std::shared_ptr<Generator> workload, const RecoveryWatch* watch, const ProbePlan& plan);

// The circumstances of a recovery check.
struct RecoveryCheck {
  Instant healed;  // when the last fault ended, or the load of a run without faults
  Instant now;
  std::vector<Fault> faults;  // that were injected
  bool repeats_test = false;  // its operations are runs of the user's test
};

// `nodes` are those that clients ask.
RunFinding OutageFinding(const Outage& outage, const std::vector<std::string>& nodes, const RecoveryCheck& check);
// The finding for a server that has ignored a request of a user's test.
RunFinding IgnoredRequestFinding(const std::string& node, bool is_test_unfinished, const RecoveryCheck& check);
// The finding for a container whose health check no longer passes.
RunFinding UnhealthyFinding(const std::string& node, const Json& output, const RecoveryCheck& check);
// The finding for a container without a health check, whose program exits after each restart.
RunFinding CrashLoopFinding(const std::string& node, const RecoveryCheck& check);

// The kinds and targets of the faults that may have caused an outage, such as "kill db": the faults that were active
// after `served`, and the last one before. Replicas count as one target. Sorted.
std::vector<std::string> FaultsSince(const std::vector<Fault>& faults, Duration served,
                                     const std::vector<std::string>& nodes);
// ["temporarily-unavailable", "no leader"] becomes "temporarily-unavailable: no leader".
std::string ErrorAsText(const Json& error);

}  // namespace gyre
