// `-w PROGRAM`: a run whose workload is the user's program. The program runs twice: inside the simulation as the node
// that defines the operations, and outside as a WorkloadProgram. Errors are escaped for a terminal. One thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "tools/run/config.h"
#include "workloads/program.h"
#include "workloads/program_script.h"
#include "workloads/workload.h"

namespace gyre {

// `limit` is the wall time for one response; 0: none.
absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartProgramOf(const NodeConfig& node, Duration limit);
// REQUIRES: a node defines the operations. `before_exec` is as in WorkloadProgram::Start.
absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartWorkloadProgram(const RunConfig& config,
                                                                      const std::function<void()>& before_exec = {});

// The end of a node's log as a paragraph, without a final newline. Empty if the log has no text.
std::string DescribeLogTail(const std::string& node, std::string_view log);

// The workload program's part in one run.
class ProgramRun {
 public:
  // Both are borrowed.
  ProgramRun(const RunConfig* config, WorkloadProgram* program) : config_(*config), program_(program) {}

  // The workload and the hooks refer to this object. `records_script` prepares for LinkResults.
  Workload MakeWorkload(const WorkloadOptions& options, Decisions* decisions, bool records_script);
  void WatchLog(SimulationHooks* hooks);
  // The verdict of the program's checks. An error is a mistake in the workload, at any time of the run.
  // Adds the lines of the model to the coverage.
  absl::StatusOr<Verdict> Check(SimulationResult* simulation);
  // REQUIRES: Check has returned, and no other run uses the program.
  void LinkResults(Script* script) { gyre::LinkResults(*program_, derived_, script); }

 private:
  // Fails if the workload's node exited, or never got ready although the servers were fine.
  absl::Status CheckWorkloadNode(const SimulationResult& simulation) const;
  std::string DescribeFailedSetup() const;
  size_t own_node() const { return static_cast<size_t>(node_ - config_.nodes.data()); }

  const RunConfig& config_;
  const NodeConfig* const node_ = FindNode(config_.nodes, &NodeTraits::defines_operations);
  WorkloadProgram* const program_;
  CheckOptions check_options_;
  absl::Status mistake_;
  std::vector<DerivedOp> derived_;
  std::map<std::string, bool> tried_faults_;
  std::vector<std::string> logs_;  // the end of each configured node's log
};

// REQUIRES: `status` is an error of workloads/program.h.
absl::Status EscapedMistake(const absl::Status& status);
// Whether an error of Run is a mistake in the workload, and not a problem of the machine.
inline bool IsWorkloadMistake(const absl::Status& status) { return absl::IsUnknown(status); }
// Whether the mistake is that the workload's setup timed out.
bool IsSetupTimeout(const absl::Status& status);

}  // namespace gyre
