#include <algorithm>
#include <memory>

#include "workloads/serial/trials.h"

namespace gyre {
namespace {

using TrialTask = TrialStage::Task;

constexpr size_t kAimedOverlaps = 4;  // in each trial, after one simultaneous start

// Servers compute in almost no virtual time, so two requests with their own latencies would rarely meet. Both are
// delayed until one instant, and the second by `gap` more.
void StartTogether(TrialStage* stage, const std::string& order, Duration gap) {
  const Instant meeting = stage->now() + std::min(stage->settings.latency * 12, Milliseconds(500)) + Milliseconds(10);
  stage->on_send = [meeting, gap, first = std::optional<uint64_t>()](const DataSend& send) mutable {
    if (!send.is_from_client || send.now >= meeting) return Duration();
    first = first.value_or(send.connection);
    return std::max(Duration(), meeting + (send.connection == first ? Duration() : gap) - send.arrival);
  };
  for (const char role : order) stage->InvokeStep(role);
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

void RunOverlaps(TrialStage* stage) {
  // An operation that no order accepts has nothing to race with.
  std::set<char> accepted;
  for (const KeyRun& run : stage->trial().runs) {
    for (size_t i = stage->trial().prefix; i < run.steps.size(); ++i) {
      if (run.steps[i].outcome == OpType::kOk) accepted.insert(run.order[i - stage->trial().prefix]);
    }
  }
  const std::vector<std::string> orders =
      stage->plan().b ? std::vector<std::string>{"ab", "ba"} : std::vector<std::string>{"ab"};
  if (accepted.size() < orders.size()) return;
  Draw draw = stage->DrawFor("overlaps");
  std::vector<TrialTask> tasks;
  const auto add = [&](const std::string& order, const TrialTask& start) {
    tasks.insert(tasks.end(), {stage->Prefix(RunMode::kConcurrent, order), start, [stage] { stage->on_send = nullptr; },
                               stage->AwaitWorkers(), stage->Observe()});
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

// These serial runs cost time, so they run only while an outcome is unexplained. A second run of an order shows its
// ids.
void AddSerialRuns(TrialStage* stage) {
  const bool is_symmetric = stage->trial().is_symmetric;
  std::set<std::string> orders = {is_symmetric ? "ab" : "ba"};
  for (const KeyRun& run : stage->trial().runs) {
    if (run.mode != RunMode::kConcurrent || run.observations.empty()) continue;
    std::string accepted;
    for (size_t i = 0; i < run.order.size(); ++i) {
      if (run.steps[stage->trial().prefix + i].outcome != OpType::kFail) accepted += is_symmetric ? 'a' : run.order[i];
    }
    if (accepted.size() < run.order.size()) orders.insert(accepted);
  }
  std::vector<TrialTask> tasks;
  const auto add = [&](RunMode mode, const std::string& order) {
    tasks.emplace_back([=] {
      if (stage->Check().FirstAnomaly().has_value()) stage->Do({stage->SerialRun(mode, order)});
    });
  };
  for (const std::string& order : orders) {
    add(RunMode::kSerial, order);
    if (order.size() < 2) add(RunMode::kSerial, order);
  }
  add(RunMode::kImmediate, "ab");
  if (!is_symmetric) add(RunMode::kImmediate, "ba");
  stage->Do(std::move(tasks));
}

// A second observation in a row shows the fields that change by themselves, such as a request id.
TrialTask ObserveFirstKey(TrialStage* stage) {
  return [stage] {
    const std::vector<KeyRun>& runs = stage->trial().runs;
    if (runs.empty() || runs[0].observations.empty()) return;
    const TrialTask observe = stage->Observe(runs[0].key);
    stage->Do({observe, [=] {
                 if (stage->Check().Interference().has_value()) stage->Do({observe});
               }});
  };
}

// A slow worker or a cache looks like an anomaly, and like a key that others affect.
void SettleRaces(TrialStage* stage) {
  const bool has_changed = stage->Check().Interference().has_value();
  if (!has_changed && !stage->Check().FirstAnomaly().has_value()) return;
  std::vector<TrialTask> tasks = {stage->Sleep(stage->settings.patience)};
  for (const KeyRun& run : stage->trial().runs) {
    if (!run.observations.empty()) tasks.push_back(stage->Observe(run.key));
  }
  tasks.emplace_back([stage] {
    if (stage->Check().Interference().has_value())
      stage->Do({stage->SerialRun(RunMode::kUnchecked, "ab"), ObserveFirstKey(stage)});
  });
  stage->Do(std::move(tasks));
}

}  // namespace

void StartRaceTrial(TrialStage* stage) {
  stage->Do({[stage] { RunOverlaps(stage); }, [stage] { AddSerialRuns(stage); }, ObserveFirstKey(stage),
             [stage] { SettleRaces(stage); }});
  if (stage->plan().b.has_value()) stage->Do({stage->SerialRun(RunMode::kSerial, "ba")});
  stage->Do({stage->SerialRun(RunMode::kSerial, "ab"), stage->SerialRun(RunMode::kSerial, "ab")});
}

}  // namespace gyre
