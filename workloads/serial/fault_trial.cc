// The serial runs come before the first fault. Afterward they could share its damage, such as a worker that is stuck.
#include <algorithm>
#include <memory>

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/nemesis.h"
#include "workloads/serial/experiments.h"
#include "workloads/serial/trials.h"

namespace gyre {
namespace {

constexpr size_t kResetsPerTrial = 6;
constexpr size_t kCrashesPerFault = 4;
constexpr int kRoundsOfRestarts = 2;               // the first may only switch a leader's name back to its first value
constexpr Duration kUsualRetryTime = Seconds(10);  // for a worker's retries and redeliveries

struct Interruption {
  TrialFault fault;
  std::string point = {};       // as in SendPoint; empty: the fault begins with the operation
  bool loses_response = false;  // the fault waits for the response to that message
  int64_t file_change = 0;
};

std::string RequestOf(const Interruption& aim) {
  if (aim.fault.kind == nemesis_name::kPartition) return Concat(aim.fault.kind, " ", aim.fault.node);
  Json json = Json::ObjectOf({{"f", NemesisOf(aim.fault.kind).begin.f}, {"nodes", Json::Array{Json(aim.fault.node)}}});
  if (aim.file_change > 0) json.Set("changes", aim.file_change);
  return json.Dump();
}

// A reset is cheap, so resets go through the messages. Each other fault of the plan gets one message.
std::vector<Interruption> InterruptionsOf(TrialStage* stage) {
  Draw draw = stage->DrawFor("interruptions");
  const std::vector<TrialFault>& faults = stage->plan().faults;
  const std::vector<SendPoint>& points = stage->recordings['a'].points;
  const auto reset_of = [&](const std::string& node) {
    return std::ranges::find_if(
        faults, [&](const TrialFault& each) { return each.kind == nemesis_name::kReset && each.node == node; });
  };
  std::vector<Interruption> all;
  for (const SendPoint& point : ChoosePoints(points, kResetsPerTrial, draw)) {
    const auto reset = reset_of(reset_of(point.dest) == faults.end() ? point.src : point.dest);
    // Before the first write, there is nothing to leave half done.
    if (reset != faults.end()) all.push_back({*reset, point.name, all.empty() || draw.Below(4) == 0});
  }
  for (const TrialFault& fault : faults) {
    if (fault.kind == nemesis_name::kReset) continue;
    std::vector<SendPoint> own = points;
    std::erase_if(own, [&](const SendPoint& point) { return point.src != fault.node && point.dest != fault.node; });
    // JSON-lines nodes have no connections to reset, so the first fault goes through the messages instead.
    for (const SendPoint& point : all.empty() ? ChoosePoints(own, kCrashesPerFault, draw) : std::vector<SendPoint>())
      all.push_back({fault, point.name});
    all.push_back({fault, own.empty() ? "" : own[draw.Below(own.size())].name});
    const bool crashes = fault.kind == nemesis_name::kKill || fault.kind == nemesis_name::kPower;
    // The server that clients use is the one whose files the application itself writes.
    if (!crashes || !stage->settings.has_crash_points || points.empty() || points[0].dest != fault.node) continue;
    const bool has_database = std::ranges::count(own, SendPoint::Effect::kWrite, &SendPoint::effect) > 0;
    int64_t change = 1;
    for (size_t i = 0; i < (has_database ? 1 : kCrashesPerFault); ++i) {
      change += draw.Between(1, has_database ? 16 : int64_t{1} << i);
      all.push_back({fault, "", false, change});
    }
  }
  if (!all.empty())
    std::rotate(all.begin(), all.begin() + static_cast<ptrdiff_t>(stage->plan().first_fault % all.size()), all.end());
  return all;
}

void InjectInterruption(TrialStage* stage, const Interruption& aim) {
  const auto request = [stage](const std::string& text) {
    const absl::Status status = stage->controls.request_fault(text, stage->now());
    if (!status.ok())
      stage->settings.mistake->Update(
          absl::InvalidArgumentError(Concat("A trial cannot inject its fault: ", status.message())));
  };
  request(RequestOf(aim));
  stage->has_had_faults = (*stage->settings.tried)[NameOf(aim.fault)] = true;
  // Silence must outlast the common timeouts.
  const bool is_silent = aim.fault.kind == nemesis_name::kPartition || aim.fault.kind == nemesis_name::kPause;
  stage->At(stage->now() + Seconds(is_silent ? 12 : 1), [request] { request("heal"); });
}

void StartInterrupted(TrialStage* stage, const Interruption& aim) {
  stage->InvokeStep('a');
  if (stage->is_abandoned()) return;
  if (aim.point.empty()) return InjectInterruption(stage, aim);
  stage->on_send = [stage, aim, namer = PointNamer(),
                    awaited = std::optional<uint64_t>()](const DataSend& send) mutable {
    const bool is_point = (send.is_request || send.is_to_client) && namer.Next(send, true).name == aim.point;
    if (is_point && aim.loses_response && send.is_request) {
      awaited = send.connection;
      return Duration();
    }
    if (!is_point && (send.is_request || awaited != send.connection)) return Duration();
    awaited.reset();
    stage->At(send.now, [stage, aim] { InjectInterruption(stage, aim); });
    return Milliseconds(1);  // the fault comes before the message
  };
}

// Repeats `task`, with growing waits, while `is_needed` and until the waits add up to `limit`.
TrialStage::Task RepeatWhile(TrialStage* stage, Duration limit, const std::function<bool()>& is_needed,
                             const TrialStage::Task& task, Duration waited = {}) {
  return [=] {
    if (waited >= limit || !is_needed()) return;
    const Duration wait = std::min(Seconds(1) + waited / 2, limit - waited);
    stage->Do({stage->Sleep(wait), task, RepeatWhile(stage, limit, is_needed, task, waited + wait)});
  };
}

// Repeats the kinds of fault of the plan between serial runs, which shows the values that change by design. A leader
// may have moved, so each node gets its turn.
void TestRestarts(TrialStage* stage) {
  const auto is_needed = [stage] { return stage->judge().MayBeOfRestart(stage->trial()); };
  if (!is_needed()) return;
  std::vector<TrialFault> faults = stage->plan().faults;
  for (const TrialFault& other : stage->settings.faults) {
    const bool is_new = std::ranges::count(faults, NameOf(other), [](const auto& each) { return NameOf(each); }) == 0;
    if (is_new && std::ranges::contains(faults, other.kind, &TrialFault::kind)) faults.push_back(other);
  }
  const TrialStage::Task run = stage->SerialRun(RunMode::kAroundFault, "a");
  const auto is_incomplete = [stage] { return stage->run() == nullptr || !IsComplete(*stage->run()); };
  const TrialStage::Task retry = RepeatWhile(stage, stage->settings.recovery, is_incomplete, run);
  const auto observe = ObserveRuns(stage, [](const KeyRun& each) { return each.mode == RunMode::kAroundFault; });
  std::vector<TrialStage::Task> tasks = {run, retry};
  for (int round = 0; round < kRoundsOfRestarts; ++round) {
    for (const TrialFault& fault : faults) {
      tasks.push_back(RunIf(stage, [=] { return !is_incomplete() && is_needed(); },
                            {[=] { InjectInterruption(stage, {fault}); }, stage->AwaitWorkers(), run, retry, observe}));
    }
  }
  stage->Do(std::move(tasks));
}

// A restart could repair real damage, so no suspect run is observed after TestRestarts.
TrialStage::Task AwaitRepair(TrialStage* stage) {
  const TrialStage::Task wait = RepeatWhile(
      stage, stage->settings.recovery, [stage] { return HasSuspect(stage); },
      ObserveRuns(stage, [stage](const KeyRun& run) { return stage->Check().IsSuspect(run); }));
  return [=] { stage->Do({wait, [stage] { TestRestarts(stage); }}); };
}

// Each dead connection in a pool may fail one operation, so a run is repeated until it gets the usual results.
void RunInterruptions(TrialStage* stage) {
  if (!stage->Check().HasModel("a") || !stage->Check().HasModel("")) return;
  std::vector<TrialStage::Task> tasks;
  const auto add = [&](const std::vector<TrialStage::Task>& run, const TrialStage::Task& settle) {
    std::vector<TrialStage::Task> repeats(kConfirmingRuns, [=] { stage->Do(run); });
    repeats.push_back(settle);
    const TrialStage::Task confirm = RunIf(stage, [stage] { return HasDoubtfulSuspect(stage); }, repeats);
    tasks.push_back(RunIf(stage, [stage] { return !HasSuspect(stage); }, {repeats[0], settle, confirm}));
  };
  const TrialStage::Task prefix = stage->Prefix(RunMode::kInterrupted, "a");
  for (const Interruption& aim : InterruptionsOf(stage)) {
    add({prefix,
         RepeatWhile(
             stage, stage->settings.patience, [stage] { return stage->is_abandoned(); }, prefix),
         [=] { StartInterrupted(stage, aim); }, stage->AwaitWorkers(), [stage] { stage->on_send = nullptr; },
         stage->Observe()},
        AwaitRepair(stage));
  }
  const TrialStage::Task last = stage->SerialRun(RunMode::kAfterFaults, "a");
  const auto is_unusual = [stage] { return stage->run() != nullptr && !stage->Check().BeginsAsUsual(*stage->run()); };
  const auto is_interrupted = [](const KeyRun& run) { return run.mode == RunMode::kInterrupted; };
  add({last, RepeatWhile(stage, stage->settings.recovery, is_unusual, last)},
      [=] { stage->Do({stage->Sleep(kUsualRetryTime), ObserveRuns(stage, is_interrupted), AwaitRepair(stage)}); });
  stage->Do(std::move(tasks));
}

}  // namespace

// A fault may do lasting damage, so the experiments about time come first.
void StartFaultTrial(TrialStage* stage) {
  const auto has_error = [stage] {
    return stage->has_had_faults && (stage->is_abandoned() || std::ranges::any_of(stage->run()->steps, IsError));
  };
  // The first key's second observation shows the fields that change by themselves.
  const auto needs_another = [stage](const KeyRun& run) {
    return &run == stage->trial().runs.data() || std::ranges::any_of(run.observations.back().calls, IsError);
  };
  std::vector<TrialStage::Task> tasks;
  for (const char* order : {"a", "a", "", ""}) {
    const TrialStage::Task run = stage->SerialRun(RunMode::kSerial, order);
    tasks.insert(tasks.end(), {run, RepeatWhile(stage, stage->settings.patience, has_error, run)});
  }
  const LateRuns late = MakeLateRuns(stage, [] { return std::set<std::string>{"a"}; });
  tasks.insert(tasks.end(), {SlowClockRuns(stage, "a", [] { return true; }), late.begin, WaitBetweenRuns(stage, "a"),
                             late.finish, ObserveSlowly(stage), WaitBetweenObservations(stage),
                             ObserveRuns(stage, needs_another), [stage] { RunInterruptions(stage); }});
  stage->Do(std::move(tasks));
}

}  // namespace gyre
