#include "workloads/serial/stage.h"

#include <algorithm>
#include <memory>

namespace gyre {

TrialStage::TrialStage(TrialSettings given)
    : settings(std::move(given)),
      log_(settings.options.observe.size()),
      judge_(&settings.options),
      refusals_(settings.patience) {}

void TrialStage::AddPath(const std::vector<TrialStep>& steps) {
  std::vector<TrialStep>& path = paths_[steps.back().f()];
  if (path.empty() || steps.size() < path.size()) path = steps;
}

void TrialStage::Begin(TrialPlan plan, Instant now) {
  if (std::vector<TrialStep> steps = plan.prefix; plan.a.has_value()) {
    steps.push_back(*plan.a);
    AddPath(steps);
  }
  begun_ = now;
  plan_ = std::move(plan);
  recordings.clear();
  keys_ = 0;
  Do({[this] { ready_.emplace_back(Json::ObjectOf({{"f", kEndOfTrial}}), 'a'); }});
}

std::optional<Generated> TrialStage::Next(const GeneratorContext& context) {
  now_ = context.now;
  const auto pending = [&] { return Pending{timers_.empty() ? Instant::Max() : timers_.begin()->first}; };
  for (;;) {
    while (!timers_.empty() && timers_.begin()->first <= now_) timers_.extract(timers_.begin()).mapped()();
    if (!ready_.empty()) break;
    if (in_flight_ > 0 || !timers_.empty()) return pending();
    if (tasks_.empty()) return std::nullopt;
    const Task task = std::move(tasks_.front());
    tasks_.pop_front();
    task();
  }
  // In half of the trials, both clients use the same node.
  const bool shares_node = plan_.variant % 2 == 0 && context.concurrency > context.nodes;
  const uint64_t offset = ready_.front().second == 'a' ? 0 : shares_node ? context.nodes : 1;
  const auto thread = static_cast<int32_t>((plan_.variant / 2 % context.nodes + offset) % context.concurrency);
  if (std::ranges::count(context.free_threads, thread) == 0) return pending();
  Json value = ready_.front().first;
  const Atom f(value.Find("f")->AsString());
  std::erase_if(value.AsObject(), [](const Json::Member& field) { return field.first == "f"; });
  return Emit{.time = now_, .thread = thread, .f = f, .value = std::move(value), .path = "trial", .is_required = true};
}

void TrialStage::Update(const Op& op) {
  log_.Add(op, op.index.value());
  if (op.type == OpType::kInvoke && op.f.text() == kEndOfTrial) judge_.Add(trial());
  in_flight_ = op.type == OpType::kInvoke ? in_flight_ + 1 : in_flight_ - 1;
  if (read_delay_ > Duration()) controls.delay_clock_reads(in_flight_ > 0 ? read_delay_ : Duration(), op.time);
}

void TrialStage::Do(std::vector<Task> tasks) {
  tasks_.insert(tasks_.begin(), std::make_move_iterator(tasks.begin()), std::make_move_iterator(tasks.end()));
}

void TrialStage::At(Instant time, Task task) {
  timers_.emplace(time, std::move(task));
  controls.wake_generator(time);
}

TrialStage::Task TrialStage::Sleep(Duration time) {
  return [this, time] { timers_.emplace(now_ + time, [] {}); };
}

TrialStage::Task TrialStage::Slowed(Duration read_delay, const Task& task) {
  return [=, this] {
    read_delay_ = read_delay;
    Do({task, [this] { read_delay_ = Duration(); }});
  };
}

// The wait ends on a grid. So an overlap keeps its time, and with it its pauses, if the shrinker removes earlier pauses
// or delays.
TrialStage::Task TrialStage::AwaitWorkers() {
  return [this] {
    constexpr Duration kGrid = Milliseconds(250);
    const Duration end = now_ - begun_ + settings.options.wait;
    Do({Sleep(settings.options.wait + kGrid - Duration(end.ns() % kGrid.ns()))});
  };
}

const KeyRun* TrialStage::run() const {
  const auto run = std::ranges::find(trial().runs, key_, &KeyRun::key);
  return run == trial().runs.end() ? nullptr : &*run;
}

void TrialStage::BeginRun(RunMode mode, std::string_view order) {
  key_ = TrialKey(log_.trials().size(), ++keys_, mode, order);
  is_abandoned_ = false;
}

TrialStage::Task TrialStage::Resume() {
  return [this, key = key_] {
    key_ = key;
    is_abandoned_ = false;
  };
}

void TrialStage::Enqueue(Json op, const std::string& key, char role) {
  op.Set("key", key);
  ready_.emplace_back(std::move(op), role);
}

void TrialStage::Invoke(Json op, char role) {
  is_abandoned_ = is_abandoned_ || op.is_null();
  if (!is_abandoned_) Enqueue(std::move(op), key_, role);
}

Json TrialStage::OperationOf(const TrialStep& step) const {
  if (is_abandoned_) return {};
  return OperationAfter(settings.generate, {plan_.prefix, run() == nullptr ? std::vector<TrialCall>() : run()->steps},
                        step);
}

void TrialStage::InvokeStep(char role) { Invoke(OperationOf(StepOf(role)), role); }

void TrialStage::Record(Json op, char role) {
  constexpr size_t kMaxPoints = 500;
  const auto points = std::make_shared<std::vector<SendPoint>>();
  on_send = [this, points, namer = PointNamer()](const DataSend& send) mutable {
    if (points->size() < kMaxPoints && (send.is_request || send.is_to_client))
      points->push_back(namer.Next(send, in_flight_ > 0));
    return Duration();
  };
  Invoke(std::move(op), role);
  Do({AwaitWorkers(), [this, points, role] {
        on_send = nullptr;
        if (is_abandoned_ || IsError(run()->steps.back())) return;
        const TrialCall& call = run()->steps.back();
        const bool is_refused = call.outcome == OpType::kFail;
        const auto known = recordings.find(role);
        // A refusal sends fewer messages.
        if (known != recordings.end() && is_refused && !known->second.is_refused) return;
        std::erase_if(*points, [&](const SendPoint& point) {
          return known != recordings.end() && known->second.is_refused == is_refused &&
                 std::ranges::count(known->second.points, point.name, &SendPoint::name) == 0;
        });
        recordings[role] = {*points, call.to - call.from, is_refused};
      }});
}

TrialStage::Task TrialStage::Retried(const Task& call, bool should_succeed, Duration waited) {
  return [=, this] {
    const size_t before = log_.calls();
    Do({call, [=, this] {
          if (log_.calls() == before) return;
          // After a fault, a refusal that outlasts the patience is a finding.
          const auto wait = refusals_.After(log_.last_call(), waited, should_succeed && !has_had_faults);
          if (!wait.has_value()) return;
          ready_.emplace_back(Json::ObjectOf({{"f", kRetryOfTrial}}), 'a');
          Do({Sleep(*wait), Retried(call, should_succeed, *wait)});
        }});
  };
}

std::vector<TrialStage::Task> TrialStage::PrefixStep(RunMode mode, size_t i) {
  // After a fault, an unusual result may be an error page from a dead connection.
  const bool is_compared = mode == RunMode::kInterrupted || mode == RunMode::kAfterFaults;
  return {Retried([this, i] { Invoke(OperationOf(plan_.prefix[i])); }, mode != RunMode::kLate), [this, is_compared] {
            if (is_abandoned_) return;
            is_abandoned_ = is_compared ? !Check().BeginsAsUsual(*run()) : run()->steps.back().outcome != OpType::kOk;
            Do({AwaitWorkers()});
          }};
}

// The refusal of a second operation stands, because a limit for each key may be the rule that a race breaks.
std::vector<TrialStage::Task> TrialStage::SerialStep(RunMode mode, const std::string& order, size_t i) {
  const char role = order[i];
  const bool should_succeed = role == 'a' && mode != RunMode::kLate;
  if (i == 0 && mode == RunMode::kSerial)
    return {Retried([this, role] { Record(OperationOf(StepOf(role)), role); }, should_succeed)};
  const Task invoke = [this, role] { InvokeStep(role); };
  std::vector<Task> tasks = {i == 0 ? Retried(invoke, should_succeed) : invoke};
  if (mode != RunMode::kImmediate || i + 1 == order.size()) tasks.push_back(AwaitWorkers());
  return tasks;
}

TrialStage::Task TrialStage::Steps(RunMode mode, std::string order, size_t begin, size_t end) {
  return [=, this, order = std::move(order)] {
    if (begin == 0) BeginRun(mode, order);
    const size_t prefix = plan_.prefix.size();
    for (size_t i = end; i-- > begin;) Do(i < prefix ? PrefixStep(mode, i) : SerialStep(mode, order, i - prefix));
  };
}

// Whether that call of an observation has succeeded after the same operations as those on `key`.
bool TrialStage::HasObserved(const std::string& key, size_t call) const {
  const Json name(key);
  const std::string order = RunOfKey(&name)->order;
  return std::ranges::any_of(trial().runs, [&](const KeyRun& run) {
    return run.order == order && std::ranges::any_of(run.observations, [&](const Observation& each) {
             return call < each.calls.size() && each.calls[call].outcome == OpType::kOk;
           });
  });
}

TrialStage::Task TrialStage::Observe(std::string key) {
  return [this, given = std::move(key)] {
    if (given.empty() && is_abandoned_) return;
    const std::string& own = given.empty() ? key_ : given;
    for (size_t i = settings.options.observe.size(); i-- > 0;)
      Do({Retried([this, i, own] { Enqueue(settings.options.observe[i], own, 'a'); }, HasObserved(own, i))});
  };
}

TrialStage::Task TrialStage::SerialRun(RunMode mode, std::string order) {
  return [this, mode, order = std::move(order)] {
    if (mode != RunMode::kUnchecked) Do({Observe()});
    Do({Steps(mode, order, 0, plan_.prefix.size() + order.size())});
  };
}

}  // namespace gyre
