// A job that starts before its transaction commits makes equal serial runs differ. So does a timer, or a random choice.
// This experiment tells them apart: it slows the operation in some runs, and the background work in others.
#include <algorithm>
#include <memory>
#include <set>

#include "workloads/serial/experiments.h"
#include "workloads/serial/trials.h"

namespace gyre {
namespace {

// A node works in the background if it sends a request without having received one for the operation.
TrialStage::Task SlowedRun(TrialStage* stage, RunMode mode, const std::shared_ptr<bool>& has_background) {
  const auto start = [=] {
    const Duration step = stage->settings.latency * 12 + Milliseconds(10);
    const Duration hold = std::min(stage->recordings['a'].length * 2 + step, Seconds(1));
    stage->on_send = [=, foreground = std::set<std::string, std::less<>>(),
                      is_over = false](const DataSend& send) mutable {
      is_over = is_over || send.is_to_client;
      if (!send.is_request) return Duration();
      const bool is_background = !send.is_from_client && !foreground.contains(send.src);
      if (!is_background) foreground.emplace(send.dest);
      *has_background = *has_background || is_background;
      if (is_over || send.is_from_client || is_background != (mode == RunMode::kSlowWorker)) return Duration();
      return is_background ? hold : step;
    };
    stage->InvokeStep('a');
  };
  return [=] {
    stage->Do({stage->Prefix(mode, "a"), start, stage->AwaitWorkers(), [stage] { stage->on_send = nullptr; },
               stage->Observe()});
  };
}

}  // namespace

// The order of the runs is random, so that no timer can keep step with it.
void TestBackgroundWork(TrialStage* stage) {
  if (std::ranges::none_of(stage->recordings['a'].points, &SendPoint::can_hold)) return;
  if (!stage->has_tested_background.insert(stage->plan().a->f()).second) return;
  const auto has_background = std::make_shared<bool>();
  const auto differs = [stage] { return stage->Check().BackgroundRace(1).has_value(); };
  std::vector<RunMode> modes(kRunsOfBackgroundRace - 1, RunMode::kSlowOperation);
  modes.resize(2 * modes.size(), RunMode::kSlowWorker);
  Draw draw = stage->DrawFor("background");
  Shuffle(modes, draw);
  std::vector<TrialStage::Task> tasks = {
      SlowedRun(stage, RunMode::kSlowOperation, has_background),
      RunIf(stage, [=] { return *has_background; }, {SlowedRun(stage, RunMode::kSlowWorker, has_background)})};
  for (const RunMode mode : modes) tasks.push_back(RunIf(stage, differs, {SlowedRun(stage, mode, has_background)}));
  tasks.push_back(RunIf(stage, differs, {stage->Sleep(stage->settings.patience), ObserveRuns(stage)}));
  stage->Do(std::move(tasks));
}

}  // namespace gyre
