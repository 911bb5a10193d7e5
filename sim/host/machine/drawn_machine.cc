#include "sim/host/machine/drawn_machine.h"

#include <sys/syscall.h>

#include <algorithm>

#include "sim/host/calls/socket.h"
#include "sim/host/calls/time.h"
#include "sim/host/files/private_files.h"
#include "sim/host/machine/process_delays.h"
#include "sim/host/pauses/late_threads.h"
#include "sim/host/pauses/pause_watch.h"
#include "sim/host/pauses/runner_start.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {

// With half of the seeds that second ends soon, after any span from a microsecond on.
int64_t PhaseOfClock(uint64_t seed) {
  constexpr uint64_t kHalvings = 20;
  Draw draw(seed, "phase", 0);
  const int64_t left = draw.Between(kSecond / 2, kSecond);
  return draw.Below(2) == 0 ? 2 * (kSecond - left) : kSecond - (left >> draw.Below(kHalvings));
}

DrawnMachine::DrawnMachine(NodeState* node) : node_(*node) {
  const HostConfig& config = *node_.config;
  start_.time_after_date = ChooseStartTime();
  start_.time_after_date += ChooseAndReport(MachineProperty::kClockPhase);
  start_.first_pid = static_cast<int>(ChooseAndReport(MachineProperty::kFirstPid));
  // A runtime with more CPUs has other threads than the calibration run, at which pauses are aimed.
  const bool is_calibrated = config.runner_loads > 0 || !config.draws_long_pauses;
  if (!config.machine->keeps_cpus) {
    start_.cpus = static_cast<uint32_t>(ChooseAndReport(MachineProperty::kCpus, !is_calibrated));
  }
  node_.address_salt += static_cast<uint64_t>(ChooseAndReport(MachineProperty::kAddresses));
  ScatterPorts(node_, static_cast<uint64_t>(ChooseAndReport(MachineProperty::kPorts)));
  if (const int64_t value = ChooseAndReport(MachineProperty::kCoarseClock); value >= kMillisecond) {
    node_.clock.SetCoarseTick(value - value % kMillisecond, value % kMillisecond * 1000);
  }
}

int64_t DrawnMachine::ChooseAndReport(MachineProperty property, bool may_draw) {
  const int64_t value = draws_.Choose(property, 0, may_draw);
  draws_.Report(property, value, nullptr);
  return value;
}

// The decision is a time of day, which the command gets at its next occurrence after the date.
int64_t DrawnMachine::ChooseStartTime() {
  const int64_t time = draws_.Choose(MachineProperty::kStartTime);
  if (time == 0 || !node_.spec->command.has_value()) return 0;
  const int64_t date = node_.spec->command->date.value_or(0) * kSecond;
  const int64_t period = node_.config->machine->keeps_date ? kSecond : RowOf(MachineProperty::kStartTime).max;
  const int64_t later = (time + period - date % period) % period;
  draws_.Report(MachineProperty::kStartTime, date + later, nullptr);
  return later;
}

bool DrawnMachine::IsExtraStop(const Call& call) const {
  return ClockReadBy(call).has_value() && !call.thread.lateness.resumes && node_.clock.IsReadWithinLimit();
}

bool DrawnMachine::DelaysCall(Call& call) {
  ThreadLateness& lateness = call.thread.lateness;
  if (std::exchange(lateness.was_delayed, false)) return false;
  const int64_t span = DelayOfExecOrExit(call, draws_);
  if (span == 0) return false;
  SpendTime(node_, call.thread, span);
  lateness.was_delayed = lateness.resumes = true;
  return true;
}

// A directory keeps its order, as on a real file system.
void DrawnMachine::ChooseOrder(const Call& call) {
  const SeenFile directory(*call.thread.process, static_cast<int>(call.args[0]));
  struct stat status;
  if (fstat(directory.get(), &status) != 0 || !node_.private_devices.contains(status.st_dev)) return;
  std::optional<int64_t>& salt = FileOf(node_, status).listing_salt;
  if (!salt.has_value()) {
    // The path would be a poor key, because mkdtemp derives names from the clock and from addresses.
    const uint32_t loads = node_.runner == nullptr ? 0 : node_.runner->progress().loads;
    salt = draws_.Choose(MachineProperty::kListing, Key("directory").Add(loads).Add(++directories_[loads]).hash());
  }
  draws_.Report(MachineProperty::kListing, *salt, &call.thread);
}

// The step must not end between a handler's check that its call cannot block and the call itself. So the time stays
// below the limits of the step.
void DrawnMachine::ChargeCall(const Call& call) {
  if (node_.runner->is_shared() || call.nr == SYS_sched_yield || ClockReadBy(call).has_value()) return;
  if (!call_time_.has_value()) call_time_ = ChooseAndReport(MachineProperty::kCallTime);
  const int64_t span = std::min(*call_time_, std::min(node_.clock.look_at, node_.clock.next_signal) - node_.now() - 1);
  if (span <= 0) return;
  node_.clock.AddWork(span);
  call.thread.lateness.last_point += span;
}

std::optional<Outcome> DrawnMachine::BeforeCall(Call& call) {
  if (!IsServer(*node_.spec)) {
    ChargeCall(call);
    reads_.OnCall(call);
    reuse_.OnCall(call);
    small_writes_.NoteWrite(call);
    if (const std::optional<Outcome> shortened = small_writes_.ShortenRead(call)) return shortened;
  }
  if (call.nr == SYS_getdents64) ChooseOrder(call);
  return KillSlowly(call, draws_);
}

bool DrawnMachine::RunsWokenFirst(Thread& thread) {
  const auto is_likely = [&](uint32_t, int64_t, Draw& draw) {
    return draw.Below(uint64_t{2} << Draw(node_.config->seed, "wake-ups", 0).Below(4)) != 0;
  };
  if (draws_.ChooseAt(thread, MachineProperty::kWakeUp, thread.regs.call(), is_likely) == 0) return false;
  draws_.Report(MachineProperty::kWakeUp, 1, &thread);
  if (node_.watch != nullptr) node_.watch->BeginPause(thread, {});
  thread.lateness.has_paused = true;
  return true;
}

}  // namespace gyre
