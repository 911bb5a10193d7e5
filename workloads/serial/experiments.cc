#include "workloads/serial/experiments.h"

#include <algorithm>
#include <memory>

namespace gyre {
namespace {

Duration LongestStepOf(const KeyRun& run) {
  Duration longest;
  for (const TrialCall& step : run.steps) longest = std::max(longest, step.to - step.from);
  return longest;
}

// Most clock reads of a step lie outside the interval that it reports, so the step must be well longer than any other.
// A result that has just begun to change needs one more run, to show whether it changes again.
bool NeedsSlowerRun(TrialStage* stage) {
  constexpr Duration kLongestStep = Seconds(7);  // the next run stays within the timeout of the clients
  const KeyRun* slowed = stage->run();
  if (slowed == nullptr || std::ranges::any_of(slowed->steps, IsError) || LongestStepOf(*slowed) > kLongestStep)
    return false;
  Duration longest = Milliseconds(25);
  for (const KeyRun& run : stage->trial().runs) {
    if (run.mode != RunMode::kSlowClock) longest = std::max(longest, LongestStepOf(run));
  }
  return LongestStepOf(*slowed) < longest * 4 || !stage->Check().BeginsAsUsual(*slowed);
}

TrialStage::Task SlowClockRunsFrom(Duration delay, TrialStage* stage, const std::string& order,
                                   const std::function<bool()>& is_needed) {
  constexpr Duration kLongestDelay = Seconds(5);  // for a server that reads no clock
  return [=] {
    if (delay > kLongestDelay || !is_needed()) return;
    const size_t count = stage->plan().prefix.size() + order.size();
    stage->Do({stage->Slowed(delay, stage->Steps(RunMode::kSlowClock, order, 0, count)), stage->Observe(),
               RunIf(stage, [stage] { return NeedsSlowerRun(stage); },
                     {SlowClockRunsFrom(delay * 4, stage, order, is_needed)})});
  };
}

}  // namespace

TrialStage::Task RunIf(TrialStage* stage, std::function<bool()> condition, std::vector<TrialStage::Task> tasks) {
  return [stage, condition = std::move(condition), tasks = std::move(tasks)] {
    if (condition()) stage->Do(tasks);
  };
}

TrialStage::Task ObserveRuns(TrialStage* stage, std::function<bool(const KeyRun&)> is_wanted) {
  return [stage, is_wanted = std::move(is_wanted)] {
    for (const KeyRun& run : stage->trial().runs) {
      if (!run.observations.empty() && (!is_wanted || is_wanted(run))) stage->Do({stage->Observe(run.key)});
    }
  };
}

TrialStage::Task ObserveFirstKey(TrialStage* stage) {
  return ObserveRuns(stage, [stage](const KeyRun& run) { return &run == stage->trial().runs.data(); });
}

TrialStage::Task WaitBetweenRuns(TrialStage* stage, const std::string& order) {
  const TrialStage::Task run = stage->SerialRun(RunMode::kSerial, order);
  return [=] { stage->Do({run, stage->Sleep(stage->settings.patience), run}); };
}

TrialStage::Task WaitBetweenObservations(TrialStage* stage) {
  return [=] { stage->Do({ObserveFirstKey(stage), stage->Sleep(stage->settings.patience), ObserveRuns(stage)}); };
}

// The first delay is short, because some runtimes read the clock thousands of times for one request.
TrialStage::Task SlowClockRuns(TrialStage* stage, const std::string& order, const std::function<bool()>& is_needed) {
  return SlowClockRunsFrom(Microseconds(250), stage, order, is_needed);
}

TrialStage::Task ObserveSlowly(TrialStage* stage) {
  return [=] { stage->Do({stage->Slowed(Milliseconds(2), ObserveFirstKey(stage)), ObserveFirstKey(stage)}); };
}

LateRuns MakeLateRuns(TrialStage* stage, std::function<std::set<std::string>()> orders) {
  constexpr size_t kLateSteps = 3;  // the last ones of each order; an earlier wait shows in the results of the prefix
  const auto rest = std::make_shared<std::vector<TrialStage::Task>>();
  const auto begin_run = [=](const std::string& order, size_t late, size_t count) {
    stage->Do({stage->Steps(RunMode::kLate, order, 0, late), [=] {
                 if (stage->is_abandoned()) return;
                 rest->insert(rest->end(),
                              {stage->Resume(), stage->Steps(RunMode::kLate, order, late, count), stage->Observe()});
               }});
  };
  const auto begin = [=, orders = std::move(orders)] {
    for (const std::string& order : orders()) {
      const size_t count = stage->plan().prefix.size() + order.size();
      for (size_t late = std::max(count, kLateSteps + 1) - kLateSteps; late < count; ++late)
        begin_run(order, late, count);
    }
  };
  return {begin, [=] { stage->Do(*rest); }};
}

bool HasDoubtfulSuspect(TrialStage* stage) {
  TrialCheck check = stage->Check();
  std::set<std::string> unstable = stage->judge().unstable();
  unstable.merge(check.UnstableFields(true));
  const auto is_certain = [&](const Mismatch& each) { return !each.IsDoubtful(unstable); };
  return check.FirstSuspect() != nullptr && std::ranges::none_of(check.Mismatches(), is_certain);
}

// A second observation in a row shows a request id or a duration. A slow worker or a cache needs the first wait, and a
// countdown the second.
TrialStage::Task TestInterference(TrialStage* stage, TrialStage::Task use_other_key) {
  const auto has_changed = [stage] { return stage->Check().Interference().has_value(); };
  const TrialStage::Task observe = ObserveFirstKey(stage);
  const TrialStage::Task test = RunIf(stage, has_changed, {std::move(use_other_key), observe});
  const TrialStage::Task wait = RunIf(stage, has_changed, {stage->Sleep(stage->settings.patience), observe, test});
  return [=] { stage->Do({observe, RunIf(stage, has_changed, {ObserveSlowly(stage)}), wait, wait}); };
}

}  // namespace gyre
