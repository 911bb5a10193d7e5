// TrialStage: runs the tasks of one trial after the other, as the operations of a generator. One thread.
//
// A task begins when no operation is in flight and no timer is set. So a task that needs a result adds another task.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/serial/serial.h"
#include "sim/clients/generator.h"
#include "sim/clients/traffic_shaper.h"
#include "workloads/serial/plan.h"
#include "workloads/serial/points.h"

namespace gyre {

struct TrialSettings {
  SerialOptions options;
  GenerateCall generate;
  Duration latency = {};
  Duration patience = {};                        // a difference counts if it lasts this long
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
  };

  explicit TrialStage(TrialSettings given) : settings(std::move(given)), log_(settings.options.observe.size()) {}

  // For the generator. Next returns nullopt if all tasks are done.
  void Begin(TrialPlan plan);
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
  Task AwaitWorkers() { return Sleep(settings.options.wait); }

  // Later operations use a new key.
  void BeginRun(RunMode mode, std::string_view order);
  // A null operation abandons the run: its later steps and observations do nothing.
  void Invoke(Json op, char role = 'a');
  void InvokeStep(char role);
  // Invokes `op`, waits for workers, and keeps the sends that all recordings of `role` have.
  void Record(Json op, char role);
  Task Prefix(RunMode mode, std::string order);
  Task Observe(std::string key = "");  // by default, the current key
  Task SerialRun(RunMode mode, std::string order);

  const TrialPlan& plan() const { return plan_; }
  const SerialTrial& trial() const { return log_.trials().back(); }
  TrialCheck Check() const { return {&trial(), &settings.options}; }
  // nullptr before the current key's first operation.
  const KeyRun* run() const;
  bool is_abandoned() const { return is_abandoned_; }
  Instant now() const { return now_; }
  Draw DrawFor(std::string_view purpose) const { return {plan_.variant, purpose, 0}; }

  const TrialSettings settings;
  Controls controls;
  std::function<Duration(const DataSend&)> on_send;
  std::map<char, Recording> recordings;  // by role
  bool has_had_faults = false;

 private:
  void Enqueue(Json op, const std::string& key, char role);
  Json OperationOf(const TrialStep& step) const;
  const TrialStep& StepOf(char role) const { return role == 'b' && plan_.b ? *plan_.b : *plan_.a; }

  TrialLog log_;
  TrialPlan plan_;
  std::deque<Task> tasks_;
  std::multimap<Instant, Task> timers_;
  std::deque<std::pair<Json, char>> ready_;  // operations with their roles
  size_t in_flight_ = 0;
  Instant now_;
  std::string key_;
  size_t keys_ = 0;  // of this trial
  bool is_abandoned_ = false;
};

}  // namespace gyre
