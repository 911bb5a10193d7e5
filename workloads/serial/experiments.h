// Experiments that all kinds of trial share. They test whether time explains a difference. One thread.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "workloads/serial/stage.h"

namespace gyre {

// Runs `tasks` if the condition holds at that moment.
TrialStage::Task RunIf(TrialStage* stage, std::function<bool()> condition, std::vector<TrialStage::Task> tasks);

// Observes again each wanted key that has been observed. The first key comes last.
TrialStage::Task ObserveRuns(TrialStage* stage, std::function<bool(const KeyRun&)> is_wanted = nullptr);
TrialStage::Task ObserveFirstKey(TrialStage* stage);

// Waits between two equal serial runs, which tells counters from times. Workers and caches finish meanwhile.
TrialStage::Task WaitBetweenRuns(TrialStage* stage, const std::string& order);

// Waits between two observations of the first key, which shows the values that change by themselves.
TrialStage::Task WaitBetweenObservations(TrialStage* stage);

// Shows which values are durations. A server measures a duration between two clock reads, so the runs of `order` get
// ever slower reads. That goes on while `is_needed`, and until a step takes longer than it does in any other run.
TrialStage::Task SlowClockRuns(TrialStage* stage, const std::string& order, const std::function<bool()>& is_needed);
// Shows the durations in an observation of the first key.
TrialStage::Task ObserveSlowly(TrialStage* stage);

// Serial runs that stop before one step each, and continue after a long wait. A worker on a timer then runs exactly
// before that step, as it may by coincidence in any other run.
struct LateRuns {
  TrialStage::Task begin;
  TrialStage::Task finish;
};
LateRuns MakeLateRuns(TrialStage* stage, std::function<std::set<std::string>()> orders);

inline bool HasSuspect(TrialStage* stage) { return stage->Check().FirstSuspect() != nullptr; }
// Whether the trial has a mismatch that only its repetition can confirm, because serial runs differ in its fields.
bool HasDoubtfulSuspect(TrialStage* stage);

// If the first key's observations have changed, tests whether other keys are the cause.
TrialStage::Task TestInterference(TrialStage* stage, TrialStage::Task use_other_key);

}  // namespace gyre
