// RunScript: plays the script of one run, and records one if the caller wants that. One thread.
#pragma once

#include "tools/run/run.h"
#include "tools/run/workload_program.h"

namespace gyre {

class RunScript {
 public:
  // Both are borrowed.
  RunScript(const RunConfig* config, const RunSurroundings* surroundings)
      : config_(*config), surroundings_(*surroundings) {}

  // Fails if the run has a script that the workload does not accept.
  absl::Status Check(const Workload& workload) const;
  // The load refers to this object.
  SimulationLoad LoadOf(const WorkloadOptions& options, Workload workload);
  // `program` is nullptr for a built-in workload.
  void Report(ProgramRun* program, RunResult* result);

 private:
  const RunConfig& config_;
  const RunSurroundings& surroundings_;
  Workload::Scripting scripting_ = Workload::Scripting::kNever;
  decltype(Workload::link_results) link_results_ = nullptr;
  ScriptFeed played_;
  ScriptPlay play_;
  ScriptFeed recorded_;
};

// The run of `config` with the script that `result` has recorded, if any. Its final phase is complete again, so that
// a fixed program gets all its checks. REQUIRES: `config` has the faults that were injected.
RunConfig WithRecordedScript(RunConfig config, const RunResult& result);

}  // namespace gyre
