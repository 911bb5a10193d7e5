// The health checks of a container, at the times and with the states that Docker has (lifecycle.h).
#include <csignal>
#include <memory>

#include "sim/base/concat.h"
#include "tools/containers/engine/lifecycle.h"

namespace gyre::docker {
namespace {

constexpr size_t kKeptResults = 5;
constexpr size_t kMaxCheckOutput = 4096;

class HealthWatch {
 public:
  HealthWatch(EngineState* engine, ContainerPtr container)
      : engine_(engine), container_(std::move(container)), runs_(container_->runs) {}

  void ScheduleCheck() const {
    const HealthCheck& check = container_->settings().health;
    const Duration wait = IsInStartPeriod(engine_->RealTime()) ? check.start_interval : check.interval;
    engine_->site->Later(wait, [self = *this] { self.Check(); });
  }

 private:
  struct CheckResult {
    int64_t start = 0;
    std::string output = {};
    bool is_over = false;
  };

  bool IsInStartPeriod(int64_t time) const {
    return container_->health.status == "starting" &&
           time - container_->started_at < container_->settings().health.start_period.ns();
  }

  void Check() const {
    if (container_->runs != runs_) return;
    if (container_->state == DockerContainer::State::kPaused) return ScheduleCheck();
    const Container& settings = container_->settings();
    const auto result = std::make_shared<CheckResult>(CheckResult{engine_->RealTime()});
    const Lifecycle lifecycle(engine_, container_);
    const auto keep = [result](int /*stream*/, const std::string& bytes) {
      result->output += bytes.substr(0, kMaxCheckOutput - result->output.size());
    };
    const std::string process =
        lifecycle.Run({settings.health.command, settings.user, settings.directory},
                      {keep, [self = *this, result](int status) { self.Conclude(result.get(), status); }});
    engine_->site->Later(settings.health.timeout, [self = *this, lifecycle, process, result] {
      if (result->is_over) return;
      lifecycle.Tell({"signal", process, Concat(SIGKILL)});
      result->output = "Health check exceeded timeout";
      self.Conclude(result.get(), -1);
    });
  }

  void Conclude(CheckResult* result, int status) const {
    if (std::exchange(result->is_over, true) || container_->runs != runs_) return;
    HealthState& health = container_->health;
    if (health.log.size() == kKeptResults) health.log.erase(health.log.begin());
    health.log.push_back(Json::ObjectOf({{"Start", TimeText(result->start)},
                                         {"End", TimeText(engine_->RealTime())},
                                         {"ExitCode", status},
                                         {"Output", result->output}}));
    if (status == 0) {
      health.status = "healthy";
      health.failures = 0;
    } else if (!IsInStartPeriod(result->start) && ++health.failures >= container_->settings().health.retries) {
      health.status = "unhealthy";
    }
    ScheduleCheck();
  }

  EngineState* engine_;
  ContainerPtr container_;
  uint64_t runs_;
};

}  // namespace

void WatchHealth(EngineState* engine, const ContainerPtr& container) {
  if (container->settings().health.command.empty()) return;
  container->health.status = "starting";
  container->health.failures = 0;
  HealthWatch(engine, container).ScheduleCheck();
}

}  // namespace gyre::docker
