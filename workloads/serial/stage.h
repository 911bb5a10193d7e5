// TrialStage: runs the tasks of one trial after the other, as the operations of a generator. One thread.
//
// A task begins when no operation is in flight and no timer is set. So a task that needs a result adds another task.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/serial/serial.h"
#include "sim/clients/generator.h"
#include "sim/clients/traffic_shaper.h"
#include "workloads/serial/plan.h"
#include "workloads/serial/points.h"
#include "workloads/serial/refusals.h"

namespace gyre {

struct TrialSettings {
  SerialOptions options;
  GenerateCall generate;
  Duration latency = {};
  Duration patience = {};                        // a difference counts if it lasts this long
  Duration recovery = {};                        // the same after a fault
  std::vector<TrialFault> faults = {};           // all that the trials of the run may inject
  bool has_crash_points = false;                 // a kill can wait for a file change
  absl::Status* mistake = nullptr;               // borrowed; an error ends the trials
  std::map<std::string, bool>* tried = nullptr;  // borrowed; as in Coverage::outages
};

class TrialStage : public TrafficShaper {
 public:
  using Task = std::function<void()>;
  // The sends of one operation and of the wait after it.
  struct Recording {
    std::vector<SendPoint> points;
    Duration length;  // of the operation
    bool is_refused = false;
  };

  explicit TrialStage(TrialSettings given);

  // For the generator. Next returns nullopt if all tasks are done.
  void Begin(TrialPlan plan, Instant now);
  std::optional<Generated> Next(const GeneratorContext& context);
  void Taken() { ready_.pop_front(); }
  void Update(const Op& op);
  void Attach(Controls given) override { controls = std::move(given); }
  Duration OnSend(const DataSend& send) override { return on_send ? on_send(send) : Duration(); }

  // Runs these tasks before all that were added earlier.
  void Do(std::vector<Task> tasks);
  // Runs the task at that time, even while an operation is in flight.
  void At(Instant time, Task task);
  Task Sleep(Duration time);
  Task AwaitWorkers();
  // While an operation of `task` is in flight, each clock read of a server takes `read_delay` longer.
  Task Slowed(Duration read_delay, const Task& task);

  // Later operations use a new key.
  void BeginRun(RunMode mode, std::string_view order);
  // Returns to the key that is current now.
  Task Resume();
  // A null operation abandons the run: its later steps and observations do nothing.
  void Invoke(Json op, char role = 'a');
  void InvokeStep(char role);
  // Invokes `op`, waits for workers, and keeps the sends that all recordings of `role` have.
  void Record(Json op, char role);
  // Repeats `call` after a refusal that may end with time (refusals.h).
  Task Retried(const Task& call, bool should_succeed, Duration waited = {});
  // The steps from `begin` to before `end`, of the prefix and then of `order`. Step 0 begins a run.
  Task Steps(RunMode mode, std::string order, size_t begin, size_t end);
  Task Prefix(RunMode mode, std::string order) { return Steps(mode, std::move(order), 0, plan_.prefix.size()); }
  Task Observe(std::string key = "");  // by default, the current key
  Task SerialRun(RunMode mode, std::string order);

  // `steps` work on a new key, or did when a failure was saved.
  void AddPath(const std::vector<TrialStep>& steps);
  // The shortest such steps that end in each kind of operation.
  const std::map<std::string, std::vector<TrialStep>>& paths() const { return paths_; }

  const TrialPlan& plan() const { return plan_; }
  const SerialTrial& trial() const { return log_.trials().back(); }
  TrialCheck Check() const { return judge_.Check(&trial()); }
  const SerialJudge& judge() const { return judge_; }  // of the trials that have ended
  // nullptr before the current key's first operation.
  const KeyRun* run() const;
  const std::string& key() const { return key_; }
  bool is_abandoned() const { return is_abandoned_; }
  Instant now() const { return now_; }
  Draw DrawFor(std::string_view purpose) const { return {plan_.variant, purpose, 0}; }

  const TrialSettings settings;
  Controls controls;
  std::function<Duration(const DataSend&)> on_send;
  std::map<char, Recording> recordings;  // by role
  bool has_had_faults = false;
  std::set<std::string> has_tested_background;  // kinds of operation

 private:
  void Enqueue(Json op, const std::string& key, char role);
  std::vector<Task> PrefixStep(RunMode mode, size_t i);
  std::vector<Task> SerialStep(RunMode mode, const std::string& order, size_t i);
  bool HasObserved(const std::string& key, size_t call) const;
  Json OperationOf(const TrialStep& step) const;
  const TrialStep& StepOf(char role) const { return role == 'b' && plan_.b ? *plan_.b : *plan_.a; }

  TrialLog log_;
  SerialJudge judge_;
  RefusalWaits refusals_;
  TrialPlan plan_;
  std::map<std::string, std::vector<TrialStep>> paths_;
  std::deque<Task> tasks_;
  std::multimap<Instant, Task> timers_;
  std::deque<std::pair<Json, char>> ready_;  // operations with their roles
  size_t in_flight_ = 0;
  Duration read_delay_;
  Instant now_;
  Instant begun_;  // the current trial
  std::string key_;
  size_t keys_ = 0;  // of this trial
  bool is_abandoned_ = false;
};

}  // namespace gyre
