#include <algorithm>
#include <memory>

#include "workloads/serial/experiments.h"
#include "workloads/serial/trials.h"

namespace gyre {
namespace {

using TrialTask = TrialStage::Task;

using Overlaps = std::map<std::string, TrialTask>;  // by key: the task that repeats that overlap on a new key

constexpr size_t kAimedOverlaps = 4;  // in each trial, after one simultaneous start

// Servers compute in almost no virtual time, so two requests with their own latencies would rarely meet. Both are
// delayed until one instant, and the second by `gap` more.
void StartTogether(TrialStage* stage, const std::string& order, Duration gap) {
  const Instant meeting = stage->now() + std::min(stage->settings.latency * 12, Milliseconds(500)) + Milliseconds(10);
  stage->on_send = [meeting, gap, first = std::optional<uint64_t>()](const DataSend& send) mutable {
    if (!send.is_from_client || send.now >= meeting + gap) return Duration();
    first = first.value_or(send.connection);
    return std::max(Duration(), meeting + (send.connection == first ? Duration() : gap) - send.arrival);
  };
  stage->InvokeStep(order[0]);
  stage->At(stage->now() + gap, [stage, role = order[1]] { stage->InvokeStep(role); });
  stage->At(meeting - Microseconds(1), [stage] { stage->controls.favor_pauses(stage->now()); });
}

// Delays one message of the first operation for as long as the second needs. The delay does not depend on the second
// operation, which may wait for a lock of the first.
void StartWithHold(TrialStage* stage, const std::string& order, const SendPoint& point) {
  const Duration other = stage->recordings[stage->plan().b ? order[1] : 'a'].length;
  const Duration hold = std::min(other * 2 + stage->settings.latency * 8 + Milliseconds(20), Seconds(1));
  const auto has_started = std::make_shared<bool>();
  const TrialTask start_second = [=] {
    if (!std::exchange(*has_started, true)) stage->InvokeStep(order[1]);
  };
  stage->on_send = [=, namer = PointNamer()](const DataSend& send) mutable {
    if (*has_started || !send.is_request || namer.Next(send, true).name != point.name) return Duration();
    stage->At(send.now, start_second);
    return hold;
  };
  stage->InvokeStep(order[0]);
  stage->Do({start_second});
}

std::vector<std::string> OrdersOfPair(const TrialStage& stage) {
  return stage.plan().b ? std::vector<std::string>{"ab", "ba"} : std::vector<std::string>{"ab"};
}

void RunOverlaps(TrialStage* stage, const std::shared_ptr<Overlaps>& overlaps) {
  // An operation that no order accepts has nothing to race with.
  std::set<char> accepted;
  for (const KeyRun& run : stage->trial().runs) {
    for (size_t i = stage->trial().prefix; i < run.steps.size(); ++i) {
      if (run.steps[i].outcome == OpType::kOk) accepted.insert(run.order[i - stage->trial().prefix]);
    }
  }
  const std::vector<std::string> orders = OrdersOfPair(*stage);
  if (accepted.size() < orders.size()) return;
  Draw draw = stage->DrawFor("overlaps");
  std::vector<TrialTask> tasks;
  const auto add = [&](const std::string& order, const TrialTask& start) {
    const TrialTask overlap = [=] {
      stage->Do({stage->Prefix(RunMode::kConcurrent, order), start, [stage] { stage->on_send = nullptr; },
                 stage->AwaitWorkers(), stage->Observe()});
    };
    const auto is_limited = [stage] { return stage->run() != nullptr && stage->Check().IsLimited(*stage->run()); };
    const TrialTask note = [=] { (*overlaps)[stage->key()] = overlap; };
    tasks.insert(tasks.end(), {overlap, note, RunIf(stage, is_limited, {overlap, note})});
  };
  for (const std::string& order : orders) {
    const size_t count = kAimedOverlaps / orders.size();
    std::vector<SendPoint> points = stage->recordings[order[0]].points;
    std::erase_if(points, [](const SendPoint& point) { return !point.can_hold; });
    points = ChoosePoints(std::move(points), count, draw);
    for (const SendPoint& point : points) add(order, [=] { StartWithHold(stage, order, point); });
    for (size_t i = points.size(); i < count; ++i) {
      const Duration gap(draw.Between(0, stage->recordings[order[0]].length.ns() >> draw.Below(8)));
      add(order, [=] { StartTogether(stage, order, gap); });
    }
  }
  const std::string& order = orders[draw.Below(orders.size())];
  add(order, [=] { StartTogether(stage, order, Duration()); });
  stage->Do(std::move(tasks));
}

// Both orders, and for each overlap with a refusal the order without that operation.
std::set<std::string> OrdersToCompare(const TrialStage* stage) {
  std::set<std::string> orders = {"ab", stage->plan().b ? "ba" : "ab"};
  for (const KeyRun& run : stage->trial().runs) {
    if (run.mode == RunMode::kConcurrent && !run.observations.empty())
      orders.insert(AcceptedOrderOf(run, stage->trial()));
  }
  return orders;
}

// These serial runs cost time, so they run only while an outcome is unexplained. A second run of an order shows its
// ids.
void AddSerialRuns(TrialStage* stage) {
  std::vector<TrialTask> tasks;
  const auto add = [&](RunMode mode, const std::string& order, ptrdiff_t wanted) {
    const auto is_same = [&](const KeyRun& run) { return run.mode == mode && run.order == order; };
    for (ptrdiff_t i = std::ranges::count_if(stage->trial().runs, is_same); i < wanted; ++i)
      tasks.push_back(RunIf(stage, [stage] { return HasSuspect(stage); }, {stage->SerialRun(mode, order)}));
  };
  add(RunMode::kImmediate, "ab", 2);
  for (const std::string& order : OrdersToCompare(stage)) add(RunMode::kSerial, order, order == "ab" ? 3 : 2);
  if (stage->plan().b.has_value()) add(RunMode::kImmediate, "ba", 2);
  stage->Do(std::move(tasks));
}

// A race recurs with its overlap, and a coincidence does not. A random outcome soon shows in a serial run too.
void RepeatSuspect(TrialStage* stage, const Overlaps& overlaps) {
  constexpr size_t kSerialRepeats = 24;
  const auto is_unconfirmed = [stage] {
    TrialCheck check = stage->Check();
    const KeyRun* suspect = check.FirstSuspect();
    return suspect != nullptr && check.CountEqualRuns(*suspect) < kConfirmingRuns;
  };
  const TrialTask overlap = overlaps.at(stage->Check().FirstSuspect()->key);
  std::vector<TrialTask> tasks(kConfirmingRuns + 2, RunIf(stage, is_unconfirmed, {overlap}));
  for (size_t i = 0; i < kSerialRepeats; ++i) {
    tasks.emplace_back([stage, i] {
      const KeyRun* suspect = stage->Check().FirstSuspect();
      if (suspect == nullptr) return;
      std::string order = AcceptedOrderOf(*suspect, stage->trial());
      if (stage->plan().b.has_value() && i % 2 == 1) std::ranges::reverse(order);
      stage->Do({stage->SerialRun(i % 4 < 2 ? RunMode::kSerial : RunMode::kImmediate, order)});
    });
  }
  stage->Do(std::move(tasks));
}

// A rate limit may have refused the second operation of each serial run. After a rest, only a rule for each key does.
void RunAfterRest(TrialStage* stage) {
  const TrialCheck check = stage->Check();
  if (std::ranges::none_of(stage->trial().runs, [&](const KeyRun& run) { return check.IsLimited(run); })) return;
  const size_t prefix = stage->plan().prefix.size();
  for (const std::string& order : OrdersOfPair(*stage)) {
    stage->Do({stage->Prefix(RunMode::kImmediate, order), stage->Sleep(stage->settings.patience),
               stage->Steps(RunMode::kImmediate, order, prefix, prefix + 2), stage->Observe()});
  }
}

// Each experiment runs only while a difference remains, so a correct application rarely pays for all of them.
void TestDifferences(TrialStage* stage, const std::shared_ptr<Overlaps>& overlaps) {
  const auto has_suspect = [stage] { return HasSuspect(stage); };
  const auto differs = [stage] {
    return HasSuspect(stage) || !std::ranges::includes(stage->judge().unstable(), stage->Check().UnstableFields(false));
  };
  const LateRuns late = MakeLateRuns(stage, [stage] { return OrdersToCompare(stage); });
  const TrialTask repeat =
      RunIf(stage, [stage] { return HasDoubtfulSuspect(stage); }, {[=] { RepeatSuspect(stage, *overlaps); }});
  const TrialTask settle = RunIf(stage, has_suspect, {stage->Sleep(stage->settings.patience), ObserveRuns(stage)});
  // An experiment can change the masks, and so reveal a difference that the earlier ones did not see.
  const TrialTask add_runs = [stage] { AddSerialRuns(stage); };
  const TrialTask begin_late = RunIf(stage, has_suspect, {late.begin});
  const TrialTask slow = [=] {
    for (const std::string& order : OrdersOfPair(*stage)) stage->Do({SlowClockRuns(stage, order, differs)});
  };
  stage->Do(
      {add_runs, RunIf(stage, differs, {WaitBetweenRuns(stage, "ab"), ObserveRuns(stage)}), add_runs,
       RunIf(stage, differs, {ObserveSlowly(stage), slow, begin_late, WaitBetweenObservations(stage)}),
       RunIf(stage, has_suspect, {late.finish, [stage] { RunAfterRest(stage); }, add_runs, repeat, add_runs, settle})});
}

}  // namespace

void StartRaceTrial(TrialStage* stage) {
  const auto overlaps = std::make_shared<Overlaps>();
  const TrialTask test = [=] { TestDifferences(stage, overlaps); };
  const TrialTask interference = TestInterference(stage, stage->SerialRun(RunMode::kUnchecked, "ab"));
  // A later observation can reveal a difference, which then needs its experiments too.
  const auto is_untested = [stage] {
    return std::ranges::count(stage->trial().runs, RunMode::kLate, &KeyRun::mode) == 0 && HasSuspect(stage);
  };
  stage->Do({[=] { RunOverlaps(stage, overlaps); }, test, [=] { TestBackgroundWork(stage); }, interference,
             RunIf(stage, is_untested, {test, interference})});
  if (stage->plan().b.has_value()) stage->Do({stage->SerialRun(RunMode::kSerial, "ba")});
  stage->Do({stage->SerialRun(RunMode::kSerial, "ab"), stage->SerialRun(RunMode::kSerial, "ab")});
}

}  // namespace gyre
