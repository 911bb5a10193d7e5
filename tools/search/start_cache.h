// StartCache: owns the saved starts and the idle workload programs that the searches of one command share
// (docs/internals/snapshots.md). One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "absl/types/span.h"
#include "tools/run/run.h"

namespace gyre {

// Programs seed their random generators during a start, so only a few runs of a search may have the same one.
inline constexpr size_t kRunsPerStart = 4;

// Gives runs that would start alike the start seed of the first of them, in groups of at most kRunsPerStart. The first
// `leaders` runs keep their own start seeds. A run that ends up alone is unchanged.
void GroupByStart(absl::Span<RunConfig* const> runs, size_t leaders = 0);

class StartCache {
 public:
  StartCache();
  ~StartCache();
  StartCache(const StartCache&) = delete;
  StartCache& operator=(const StartCache&) = delete;

  // The saved start with the run's start seed, or nullptr. Run restores it only if it fits.
  SavedStart* Find(const RunConfig& config) const;
  // Replaces the start with the same seed. The oldest start makes room.
  void Add(std::unique_ptr<SavedStart> start);
  // Returns nullptr if there is none.
  std::unique_ptr<SavedStart> Remove(const RunConfig& config);
  // Each start seed gets one attempt at a snapshot. Returns whether the caller may make it.
  bool ClaimSave(const RunConfig& config) { return can_save_ && claimed_.insert(StartSeedOf(config)).second; }
  void StopSaving() { can_save_ = false; }

  // Returns nullptr if the run has no workload program, or must start its own.
  std::unique_ptr<WorkloadProgram> TakeProgram(const RunConfig& config);
  // REQUIRES: the program's last run has ended normally.
  void KeepProgram(std::unique_ptr<WorkloadProgram> program);
  bool has_reused_program() const { return has_reused_program_; }

 private:
  std::vector<std::unique_ptr<SavedStart>> starts_;  // oldest first
  std::set<uint64_t> claimed_;
  bool can_save_ = true;
  std::vector<std::unique_ptr<WorkloadProgram>> idle_programs_;
  bool shares_programs_ = true;
  bool has_reused_program_ = false;
};

}  // namespace gyre
