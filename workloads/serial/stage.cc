#include "workloads/serial/stage.h"

#include <algorithm>
#include <memory>

namespace gyre {

void TrialStage::Begin(TrialPlan plan) {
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
  in_flight_ = op.type == OpType::kInvoke ? in_flight_ + 1 : in_flight_ - 1;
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

const KeyRun* TrialStage::run() const {
  return !trial().runs.empty() && trial().runs.back().key == key_ ? &trial().runs.back() : nullptr;
}

void TrialStage::BeginRun(RunMode mode, std::string_view order) {
  key_ = TrialKey(log_.trials().size(), ++keys_, mode, order);
  is_abandoned_ = false;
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
        std::erase_if(*points, [&](const SendPoint& point) {
          return recordings.contains(role) &&
                 std::ranges::count(recordings[role].points, point.name, &SendPoint::name) == 0;
        });
        recordings[role] = {*points, run()->steps.back().to - run()->steps.back().from};
      }});
}

TrialStage::Task TrialStage::Prefix(RunMode mode, std::string order) {
  return [this, mode, order = std::move(order)] {
    BeginRun(mode, order);
    // After a fault, an unusual result may be an error page from a dead connection.
    const bool is_compared = mode == RunMode::kInterrupted || mode == RunMode::kAfterFaults;
    const Task check = [this, is_compared] {
      if (is_abandoned_) return;
      is_abandoned_ = is_compared ? !Check().BeginsAsUsual(*run()) : run()->steps.back().outcome != OpType::kOk;
      Do({AwaitWorkers()});
    };
    for (size_t i = plan_.prefix.size(); i-- > 0;) Do({[this, i] { Invoke(OperationOf(plan_.prefix[i])); }, check});
  };
}

TrialStage::Task TrialStage::Observe(std::string key) {
  return [this, key = std::move(key)] {
    if (key.empty() && is_abandoned_) return;
    const Json::Array& ops = settings.options.observe;
    for (auto op = ops.rbegin(); op != ops.rend(); ++op)
      Do({[this, op, key] { Enqueue(*op, key.empty() ? key_ : key, 'a'); }});
  };
}

TrialStage::Task TrialStage::SerialRun(RunMode mode, std::string order) {
  return [this, mode, order = std::move(order)] {
    std::vector<Task> tasks = {Prefix(mode, order)};
    for (const char role : order) {
      if (role == order[0] && mode == RunMode::kSerial) {
        tasks.emplace_back([this, role] { Record(OperationOf(StepOf(role)), role); });
        continue;
      }
      tasks.emplace_back([this, role] { InvokeStep(role); });
      if (mode != RunMode::kImmediate || role == order.back()) tasks.push_back(AwaitWorkers());
    }
    if (mode != RunMode::kUnchecked) tasks.push_back(Observe());
    Do(std::move(tasks));
  };
}

}  // namespace gyre
