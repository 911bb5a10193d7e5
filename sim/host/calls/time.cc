// Clocks, sleeping, and what would reveal the machine: all virtual.
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <optional>
#include <utility>

#include "sim/host/calls/call_row.h"
#include "sim/host/calls/go_runtime.h"
#include "sim/host/calls/time.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/cpu_time.h"

namespace gyre {
namespace {

// Returns nullopt for an invalid clock.
std::optional<int64_t> ValueOfClock(const Call& call, int clock) {
  if (!IsCpuClock(clock)) return IsKnownClock(clock) ? std::optional(call.node.clock.Value(clock)) : std::nullopt;
  const std::shared_ptr<CpuMeter> meter = MeterOfClock(call.node, call.thread, clock);
  return meter == nullptr ? std::nullopt : std::optional(meter->At(call.node.now()));
}

Outcome OnClockGettime(Call& call) {
  const int clock = static_cast<int>(call.args[0]);
  if (IsCpuClock(clock)) {
    TickForTrappedRead(call.node, call.thread);
  } else {
    call.node.clock.TickForRead();
  }
  const std::optional<int64_t> value = ValueOfClock(call, clock);
  if (!value.has_value()) return Return(-EINVAL);
  return Return(WriteValue(call.pid(), call.args[1], ToTimespec(*value)) ? 0 : -EFAULT);
}

Outcome OnClockGetres(Call& call) {
  if (!ValueOfClock(call, static_cast<int>(call.args[0])).has_value()) return Return(-EINVAL);
  if (call.args[1] == 0) return Return(0);
  const timespec resolution = ToTimespec(call.node.clock.Resolution(static_cast<int>(call.args[0])));
  return Return(WriteValue(call.pid(), call.args[1], resolution) ? 0 : -EFAULT);
}

Outcome OnGettimeofday(Call& call) {
  call.node.clock.TickForRead();
  const int64_t now = call.node.clock.Value(CLOCK_REALTIME);
  const timeval time{now / kSecond, now % kSecond / 1000};
  const struct timezone zone {};
  if (call.args[0] != 0 && !WriteValue(call.pid(), call.args[0], time)) return Return(-EFAULT);
  if (call.args[1] != 0 && !WriteValue(call.pid(), call.args[1], zone)) return Return(-EFAULT);
  return Return(0);
}

Outcome OnTime(Call& call) {
  call.node.clock.TickForRead();
  const int64_t seconds = call.node.clock.Value(CLOCK_REALTIME) / kSecond;
  if (call.args[0] != 0 && !WriteValue(call.pid(), call.args[0], seconds)) return Return(-EFAULT);
  return Return(seconds);
}

Outcome OnTimes(Call& call) {
  TickForTrappedRead(call.node, call.thread);
  const Process& process = *call.thread.process;
  const int64_t values[4] = {process.cpu->At(call.node.now()) / kClockTick, 0, process.cpu_of_children / kClockTick, 0};
  if (call.args[0] != 0 && !WriteMemory(call.pid(), call.args[0], values, sizeof values)) return Return(-EFAULT);
  return Return(call.node.clock.Value(CLOCK_MONOTONIC) / kClockTick);
}

// A thread's timer slack where it never set one (prctl(2), PR_SET_TIMERSLACK): the kernel ends a sleep up to so much
// later, and on an idle machine it is just so much. Without it a runtime's shortest pauses would end where they end on
// no machine: Go's monitor sleeps for 20 us and counts on it that this is longer than a read whose answer is near. Of
// long sleeps it would change little. A longer one never ends before a shorter one.
constexpr int64_t kTimerSlack = 50'000;

int64_t WithSlack(int64_t span) {
  return span <= 0 || span >= 2 * kTimerSlack ? span : std::max(span, std::min(span + kTimerSlack, 2 * kTimerSlack));
}

// Go's runtime has a thread that looks after the others and sleeps for 20 us between two looks as long as a timer is
// due, and only the runtime makes these calls. While no other thread runs there is nothing new to see.
int64_t LengthOfSleep(const Call& call, const timespec& time) {
  const int64_t asked = FromTimespec(time);
  const int64_t span = WithSlack(asked);
  const bool is_monitor = call.thread.process->linked_by_go && asked > 0 && asked < kTimerSlack;
  return is_monitor ? call.node.clock.MonitorSleep(span, call.node.digested_calls) : span;
}

class SleepWait : public Wait {
 public:
  // The time that remains is a virtual one. An absolute sleep does not report it.
  std::optional<int64_t> Interrupted(Call& call) override {
    const bool relative = call.nr == SYS_nanosleep || (call.args[1] & TIMER_ABSTIME) == 0;
    const uint64_t address = call.nr == SYS_nanosleep ? call.args[1] : call.args[3];
    const int64_t left = std::max<int64_t>(deadline - call.node.now(), 0);
    return !relative || address == 0 || WriteValue(call.pid(), address, ToTimespec(left)) ? -EINTR : -EFAULT;
  }
};

Outcome Sleep(Call& call, Deadline deadline) {
  if (deadline.at > call.node.now()) return Hold(call, std::make_unique<SleepWait>(), deadline);
  call.node.clock.Tick();
  return YieldAndReturn(0);
}

bool ReadTimespec(Call& call, uint64_t address, timespec* time) {
  return ReadValue(call.pid(), address, time);
}

Outcome OnNanosleep(Call& call) {
  timespec time;
  if (!ReadTimespec(call, call.args[0], &time)) return Return(-EFAULT);
  if (!IsValidSpan(time)) return Return(-EINVAL);
  if (MayMonitorRest(call, FromTimespec(time))) {
    auto rest = std::make_unique<SleepWait>();
    rest->is_rest = true;
    return Hold(call, std::move(rest), call.node.clock.DeadlineAfter(kMonitorRest));
  }
  return Sleep(call, call.node.clock.DeadlineAfter(LengthOfSleep(call, time)));
}

// A sleep on a CPU clock, which ends only if other threads compute.
class CpuSleepWait : public Wait {
 public:
  CpuSleepWait(std::shared_ptr<CpuMeter> meter, int64_t end) : meter_(std::move(meter)), end_(end) {}

  bool Ready(Call& call) override { return meter_->At(call.node.now()) >= end_; }
  std::optional<int64_t> Interrupted(Call& call) override {
    const bool tells = (call.args[1] & TIMER_ABSTIME) == 0 && call.args[3] != 0;
    if (tells) WriteValue(call.pid(), call.args[3], ToTimespec(end_ - meter_->At(call.node.now())));
    return -EINTR;
  }
  int64_t end() const { return end_; }

 private:
  const std::shared_ptr<CpuMeter> meter_;
  const int64_t end_;
};

Outcome SleepOnCpuClock(Call& call, int clock, int64_t time, bool absolute) {
  const std::shared_ptr<CpuMeter> meter = MeterOfClock(call.node, call.thread, clock);
  if (meter == nullptr || meter == call.thread.cpu) return Return(-EINVAL);
  const int64_t used = meter->At(call.node.now());
  const auto* waited = dynamic_cast<const CpuSleepWait*>(call.waited);
  const int64_t end = waited != nullptr ? waited->end() : absolute ? time : used + std::min(time, kNever - used);
  if (used >= end) return Return(0);
  ProbeAtCpuTime(call.node, *call.thread.process, meter, end);
  return Hold(call, std::make_unique<CpuSleepWait>(meter, end));
}

Outcome OnClockNanosleep(Call& call) {
  timespec time;
  const int clock = static_cast<int>(call.args[0]);
  if (clock == CLOCK_THREAD_CPUTIME_ID) return Return(-EINVAL);
  if (const int error = WhyNoTimer(clock); error != 0) return Return(-error);
  if (!ReadTimespec(call, call.args[2], &time)) return Return(-EFAULT);
  if (!IsValidSpan(time)) return Return(-EINVAL);
  const bool absolute = (call.args[1] & TIMER_ABSTIME) != 0;
  if (IsCpuClock(clock)) return SleepOnCpuClock(call, clock, FromTimespec(time), absolute);
  return Sleep(call, absolute ? call.node.clock.DeadlineAt(clock, FromTimespec(time))
                              : Deadline(call.node.clock.DeadlineAfter(WithSlack(FromTimespec(time)))));
}

Outcome OnSchedYield(Call& call) {
  call.node.clock.Tick();
  call.thread.yielded = true;
  return YieldAndReturn(0);
}

constexpr char kClock[] = "virtual time";

}  // namespace

std::optional<int> ClockReadBy(const Call& call) {
  if (call.nr == SYS_gettimeofday || call.nr == SYS_time) return CLOCK_REALTIME;
  const auto clock = static_cast<int>(call.args[0]);
  if (call.nr != SYS_clock_gettime || IsCpuClock(clock) || !IsKnownClock(clock)) return std::nullopt;
  return clock;
}

absl::Span<const CallRow> TimeCalls() {
  static constexpr CallRow kRows[] = {
      UNDIGESTED(clock_getres, OnClockGetres, kClock),
      UNDIGESTED(clock_gettime, OnClockGettime, kClock),
      TRAP(clock_nanosleep, OnClockNanosleep, kMayBlock),
      UNDIGESTED(gettimeofday, OnGettimeofday, kClock),
      TRAP(nanosleep, OnNanosleep, kMayBlock),
      TRAP(sched_yield, OnSchedYield, kMayBlock),
      UNDIGESTED(time, OnTime, kClock),
      UNDIGESTED(times, OnTimes, kClock),
  };
  return kRows;
}

}  // namespace gyre
