// RunHost: provides the nodes of one run. They start afresh or come from a saved start, and a run with a shared start
// changes its seed here (docs/internals/snapshots.md).
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tools/run/run_result.h"
#include "tools/run/saved_start.h"

namespace gyre {

enum class StartUse : uint8_t {
  kNone,
  kSave,     // the run ends as "cancelled" if its start was saved, and otherwise continues
  kCompare,  // the run ends as "cancelled" if it fits the saved start
  kRestore,  // REQUIRES: a comparison has succeeded
};

class RunHost {
 public:
  // `start` is borrowed, and is nullptr for kNone.
  RunHost(const RunConfig& config, StartUse use, SavedStart* start);
  ~RunHost();
  RunHost(const RunHost&) = delete;
  RunHost& operator=(const RunHost&) = delete;

  // The nodes borrow this object.
  absl::StatusOr<std::vector<std::unique_ptr<Node>>> MakeNodes(HostConfig config, const std::vector<NodeSpec>& specs);
  // REQUIRES: `hooks` has its decisions.
  void AddHooks(SimulationHooks* hooks);
  Host& host() const { return *start_.host; }
  bool only_compares() const { return use_ == StartUse::kCompare; }
  void Report(RunResult* result) const;

 private:
  absl::Status CreateHost(HostConfig config, const std::vector<NodeSpec>& specs);
  absl::Status AtSnapshot();
  absl::Status Thaw();
  void CopyForTest();

  const RunConfig& config_;
  const StartUse use_;
  SavedStart own_;
  SavedStart& start_;
  double start_seconds_ = 0;
  bool has_costly_start_ = false;
  std::string no_snapshot_;
  std::map<std::string, uint64_t> test_copies_;  // by outcome
};

}  // namespace gyre
