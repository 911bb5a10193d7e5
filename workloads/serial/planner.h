// TrialPlanner: chooses the trials of a seed. One thread.
//
// Most random operations do nothing on a new key: they delete what does not exist. So a seed begins with a *walk*,
// which keeps only the operations that succeed. Each step of a walk is a prefix and an operation for a trial.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "workloads/serial/stage.h"

namespace gyre {

class TrialPlanner {
 public:
  // `stage` is borrowed. `size` is the number of race trials in a seed without faults.
  TrialPlanner(TrialStage* stage, std::vector<TrialFault> faults, uint64_t size)
      : stage_(*stage), faults_(std::move(faults)), size_(size) {}

  // The kind and the plan of the next trial.
  std::optional<std::pair<std::string_view, TrialPlan>> Next(uint64_t seed);
  // Adds the tasks of a walk.
  void StartWalk();

 private:
  struct Setup {
    KeyState before;
    TrialStep step;
    size_t links = 0;                    // that the step used
    bool has_effect = false;             // on an observation
    std::vector<TrialStep> rivals = {};  // other operations that can follow `before`
  };

  std::vector<TrialStep> DrawSteps(const KeyState& state, Draw& draw);
  void Walk();
  void EndWalkStep(const TrialStep& step);
  bool HasChanged(size_t calls_between) const;
  void AwaitEffects(size_t first_setup);
  bool WantsWalk() const;
  bool HasSucceeded(const std::string& f) const;
  bool HasEffect(const std::string& f) const;
  std::optional<TrialPlan> NextRace(Draw& draw);
  std::optional<TrialPlan> NextInterruption(uint64_t turn, Draw& draw);

  TrialStage& stage_;
  const std::vector<TrialFault> faults_;
  const uint64_t size_;
  uint64_t walks_ = 0;
  uint64_t races_ = 0;
  uint64_t interruptions_ = 0;
  uint64_t index_ = 0;           // for `generate`
  std::set<std::string> kinds_;  // that `generate` has returned
  std::vector<Setup> setups_;
  std::map<std::string, uint64_t> uses_;  // of each kind of trial with its operations
  // The current walk.
  KeyState state_;
  std::set<std::string> tried_;  // in that state
  size_t steps_ = 0;
  size_t effects_ = 0;
  size_t extra_length_ = 0;  // differs between walks, because an even number of toggles has no effect
};

}  // namespace gyre
