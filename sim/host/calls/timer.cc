// Timers: POSIX timers, interval timers, alarm, timerfd. All are recorded here and fire at their virtual deadline.
#include "sim/host/calls/timer.h"

#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/signal.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/cpu_time.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/injected_call.h"
#include "sim/host/tracee/pending_signals.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

SignalTimer* FindTimer(NodeState& node, const Process* process, int id) {
  for (SignalTimer& timer : node.signal_timers) {
    if (timer.process == process && timer.id == id) return &timer;
  }
  return nullptr;
}

// The timer that a call of the timer_create family names: ids below zero are those of interval timers.
SignalTimer* NamedTimer(Call& call) {
  const int id = static_cast<int>(call.args[0]);
  return id < 0 ? nullptr : FindTimer(call.node, call.thread.process, id);
}

// A disarmed timer keeps the interval that it was given, and that is where the real one carries the timer's number:
// seconds beyond this. So a copy of the descriptor, a child's or one that was sent is known for the same timer.
constexpr int64_t kMark = 1'000'000'000;

// 0 if it is no timer of ours.
int64_t TimerNumberAt(const Process& process, int fd) {
  if (!IsNamed(process, fd, "anon_inode:[timerfd]")) return 0;
  const std::shared_ptr<DescriptorCopy> copy = KeptCopy(process, fd);
  if (copy != nullptr && copy->timer_number.has_value()) return *copy->timer_number;
  const std::string interval = FieldOf(absl::StrCat("/proc/", process.pid, "/fdinfo/", fd), "it_interval");  // "(1, 0)"
  const size_t start = interval.find('(');
  const int64_t seconds = start == std::string::npos ? 0 : std::strtoll(interval.c_str() + start + 1, nullptr, 10);
  const int64_t number = std::max<int64_t>(seconds - kMark, 0);
  if (copy != nullptr) copy->timer_number = number;
  return number;
}

DescriptorTimer* FindTimerfd(NodeState& node, Process* process, int fd) {
  const int64_t number = node.descriptor_timers.empty() ? 0 : TimerNumberAt(*process, fd);
  for (DescriptorTimer& timer : node.descriptor_timers) {
    if (number == 0 || timer.number != number) continue;
    timer.process = process;
    timer.fd = fd;
    return &timer;
  }
  return nullptr;
}

int64_t Remaining(int64_t deadline, int64_t now) {
  return deadline == kNever ? 0 : std::max<int64_t>(deadline - now, 1);
}
int64_t Remaining(const NodeState& node, const DescriptorTimer& timer) { return Remaining(timer.deadline, node.now()); }
int64_t Remaining(const NodeState& node, const SignalTimer& timer) {
  if (timer.meter == nullptr) return Remaining(timer.deadline, node.now());
  return Remaining(timer.cpu_deadline, timer.meter->At(node.now()));
}

template <typename Timer>
itimerspec SpecOf(const NodeState& node, const Timer& timer) {
  return {ToTimespec(timer.interval), ToTimespec(Remaining(node, timer))};
}

// Arms the timer for a time on its clock, from now on or absolute, and then for each interval; or disarms it.
template <typename Timer>
void ArmTimer(NodeState& node, const itimerspec& spec, bool absolute, Timer* timer) {
  const int64_t ns = FromTimespec(spec.it_value);
  const Deadline first = ns == 0    ? Deadline()
                         : absolute ? node.clock.DeadlineAt(timer->clock, ns)
                                    : Deadline(node.clock.DeadlineAfter(ns));
  timer->interval = FromTimespec(spec.it_interval);
  timer->deadline = first.at;
  timer->of_real_time = first.of_real_time;
  timer->armed = node.clock.Arm();
}

void ArmSignalTimer(NodeState& node, const itimerspec& spec, bool absolute, SignalTimer* timer) {
  ArmTimer(node, spec, absolute, timer);
  if (timer->meter != nullptr) {
    const int64_t ns = FromTimespec(spec.it_value);
    const int64_t from = absolute ? 0 : timer->meter->At(node.now());
    timer->cpu_deadline = ns == 0 ? kNever : from + std::min(ns, kNever - from);
    timer->deadline = timer->meter->Reaches(timer->cpu_deadline, node.now());
  }
  node.SetClockRate();
}

bool IsValidTimer(const itimerspec& spec) { return IsValidSpan(spec.it_value) && IsValidSpan(spec.it_interval); }

bool IsValidTimer(const itimerval& value) {
  const auto valid = [](const timeval& t) { return t.tv_sec >= 0 && t.tv_usec >= 0 && t.tv_usec < 1'000'000; };
  return valid(value.it_value) && valid(value.it_interval);
}

timespec FromTimeval(const timeval& time) { return {time.tv_sec, time.tv_usec * 1000}; }
timeval ToTimeval(int64_t ns) { return {ns / kSecond, ns % kSecond / 1000}; }

// The next expiry of a periodic timer after `now`, counting those that were missed.
int64_t Advance(int64_t deadline, int64_t interval, int64_t now, int64_t* missed) {
  *missed = (now - deadline) / interval;
  const int64_t last = deadline + *missed * interval;
  return interval >= kNever - last ? kNever : last + interval;
}

// struct sigevent as the kernel sees it.
struct SignalEvent {
  uint64_t value;
  int32_t signal, notify, thread_id, pad[11];
};

// As the kernel judges it: sigevent(7).
bool IsValidTimer(const NodeState& node, const Process* process, const SignalEvent& event) {
  if (event.notify == SIGEV_NONE) return true;
  const Thread* thread = event.notify == SIGEV_THREAD_ID ? FindThread(node, event.thread_id) : nullptr;
  const bool known = event.notify == SIGEV_SIGNAL || event.notify == SIGEV_THREAD ||
                     (thread != nullptr && thread->process == process);
  return known && event.signal > 0 && event.signal <= kLastSignal;
}

Outcome OnTimerCreate(Call& call) {
  if (const int error = WhyNoTimer(static_cast<int>(call.args[0])); error != 0) return Return(-error);
  SignalEvent event{};
  SignalTimer timer;
  timer.process = call.thread.process;
  timer.id = call.node.next_timer_id++;
  timer.clock = static_cast<int>(call.args[0]);
  if (IsCpuClock(timer.clock)) {
    timer.meter = MeterOfClock(call.node, call.thread, timer.clock);
    if (timer.meter == nullptr) return Return(-EINVAL);
  }
  timer.signal = SIGALRM;
  timer.value = static_cast<uint64_t>(timer.id);
  if (call.args[1] != 0) {
    if (!ReadValue(call.pid(), call.args[1], &event)) return Return(-EFAULT);
    if (!IsValidTimer(call.node, timer.process, event)) return Return(-EINVAL);
    timer.signal = event.notify == SIGEV_NONE ? 0 : event.signal;
    timer.thread_id = event.notify == SIGEV_THREAD_ID ? event.thread_id : 0;
    timer.value = event.value;
  }
  if (!WriteValue(call.pid(), call.args[2], timer.id)) return Return(-EFAULT);
  call.node.signal_timers.push_back(timer);
  return Return(0);
}

Outcome OnTimerSettime(Call& call) {
  SignalTimer* timer = NamedTimer(call);
  itimerspec spec;
  if (timer == nullptr) return Return(-EINVAL);
  if (!ReadValue(call.pid(), call.args[2], &spec)) return Return(-EFAULT);
  if (!IsValidTimer(spec)) return Return(-EINVAL);
  const bool is_told = call.args[3] == 0 || WriteValue(call.pid(), call.args[3], SpecOf(call.node, *timer));
  ArmSignalTimer(call.node, spec, (call.args[1] & TIMER_ABSTIME) != 0, timer);
  timer->missed = timer->overrun = 0;
  return Return(is_told ? 0 : -EFAULT);
}

Outcome OnTimerGettime(Call& call) {
  const SignalTimer* timer = NamedTimer(call);
  if (timer == nullptr) return Return(-EINVAL);
  const itimerspec spec = SpecOf(call.node, *timer);
  return Return(WriteValue(call.pid(), call.args[1], spec) ? 0 : -EFAULT);
}

Outcome OnTimerGetoverrun(Call& call) {
  const SignalTimer* timer = NamedTimer(call);
  return Return(timer == nullptr ? -EINVAL : timer->overrun);
}

Outcome OnTimerDelete(Call& call) {
  const SignalTimer* timer = NamedTimer(call);
  if (timer == nullptr) return Return(-EINVAL);
  call.node.signal_timers.erase(call.node.signal_timers.begin() + (timer - call.node.signal_timers.data()));
  call.node.SetClockRate();
  return Return(0);
}

SignalTimer& IntervalTimer(NodeState& node, Process* process, int which) {
  SignalTimer* found = FindTimer(node, process, -1 - which);
  if (found != nullptr) return *found;
  SignalTimer timer;
  timer.process = process;
  timer.id = -1 - which;
  if (which != ITIMER_REAL) timer.meter = process->cpu;
  timer.signal = which == ITIMER_REAL ? SIGALRM : which == ITIMER_VIRTUAL ? SIGVTALRM : SIGPROF;
  node.signal_timers.push_back(timer);
  return node.signal_timers.back();
}

itimerval ValueOf(const NodeState& node, const SignalTimer& timer) {
  return {ToTimeval(timer.interval), ToTimeval(Remaining(node, timer))};
}

Outcome OnSetitimer(Call& call) {
  if (call.args[0] > 2) return Return(-EINVAL);
  itimerval value{};
  if (call.args[1] != 0 && !ReadValue(call.pid(), call.args[1], &value)) return Return(-EFAULT);
  if (!IsValidTimer(value)) return Return(-EINVAL);
  SignalTimer& timer = IntervalTimer(call.node, call.thread.process, static_cast<int>(call.args[0]));
  const bool is_told = call.args[2] == 0 || WriteValue(call.pid(), call.args[2], ValueOf(call.node, timer));
  ArmSignalTimer(call.node, {FromTimeval(value.it_interval), FromTimeval(value.it_value)}, false, &timer);
  return Return(is_told ? 0 : -EFAULT);
}

Outcome OnGetitimer(Call& call) {
  if (call.args[0] > 2) return Return(-EINVAL);
  const SignalTimer& timer = IntervalTimer(call.node, call.thread.process, static_cast<int>(call.args[0]));
  return Return(WriteValue(call.pid(), call.args[1], ValueOf(call.node, timer)) ? 0 : -EFAULT);
}

Outcome OnAlarm(Call& call) {
  SignalTimer& timer = IntervalTimer(call.node, call.thread.process, ITIMER_REAL);
  const int64_t left = Remaining(call.node, timer);
  ArmSignalTimer(call.node, {{}, {static_cast<uint32_t>(call.args[0]), 0}}, false, &timer);
  // The kernel rounds to the nearest second, but never to 0.
  return Return(left == 0 ? 0 : std::max<int64_t>((left + kSecond / 2) / kSecond, 1));
}

// Arms the real timer so that it is readable, and waits until it is; or disarms it.
void SetReal(Thread& thread, DescriptorTimer& timer, bool due) {
  timer.unshown = false;
  if (!due && timer.at_rest) return;
  const ScopedFd real = BorrowDescriptor(thread, timer.fd);
  timer.unshown = due && !real.valid();
  if (!real.valid()) return;
  timer.at_rest = !due;
  itimerspec spec{};
  spec.it_interval.tv_sec = kMark + timer.number;
  spec.it_value.tv_nsec = due ? 1 : 0;
  timerfd_settime(real.get(), 0, &spec, nullptr);
  if (!due) return;
  pollfd entry{real.get(), POLLIN, 0};
  while (poll(&entry, 1, 1000) < 0 && errno == EINTR) {
  }
}

// Where the process has the timer, -1: nowhere.
int DescriptorIn(const Process& process, const DescriptorTimer& timer) {
  if (TimerNumberAt(process, timer.fd) == timer.number) return timer.fd;
  std::set<int> descriptors;
  std::error_code error;
  for (std::filesystem::directory_iterator at(absl::StrCat("/proc/", process.pid, "/fd"), error), end;
       !error && at != end; at.increment(error)) {
    descriptors.insert(std::atoi(at->path().filename().c_str()));
  }
  for (const int fd : descriptors) {
    if (TimerNumberAt(process, fd) == timer.number) return fd;
  }
  return -1;
}

// Looks for a process that has the timer, first where it was seen. False if there is none.
bool Locate(const NodeState& node, DescriptorTimer* timer) {
  std::vector<Process*> processes = {timer->process};
  for (const auto& process : node.processes) processes.push_back(process.get());
  for (Process* process : processes) {
    const int fd = process->alive ? DescriptorIn(*process, *timer) : -1;
    if (fd < 0) continue;
    timer->process = process;
    timer->fd = fd;
    return true;
  }
  return false;
}

// Made by the thread, for us to write its number into it.
Outcome OnTimerfdCreate(Call& call) {
  const int64_t fd = InjectCall(call.thread, SYS_timerfd_create, {call.args[0], call.args[1]});
  if (fd < 0) return Return(fd);
  DescriptorTimer timer;
  timer.number = ++call.node.timer_numbers;
  timer.process = call.thread.process;
  timer.fd = static_cast<int>(fd);
  timer.clock = static_cast<int>(call.args[0]);
  SetReal(call.thread, timer, false);
  // Those that are closed are forgotten now and then.
  constexpr int64_t kBetween = 64;
  std::vector<DescriptorTimer>& timers = call.node.descriptor_timers;
  if (timer.number % kBetween == 0) {
    std::erase_if(timers, [&](DescriptorTimer& old) { return !Locate(call.node, &old); });
  }
  timers.push_back(timer);
  return Return(fd);
}

Outcome OnTimerfdSettime(Call& call) {
  DescriptorTimer* timer = FindTimerfd(call.node, call.thread.process, static_cast<int>(call.args[0]));
  itimerspec spec;
  if (timer == nullptr) return Pass();  // not a timer: the kernel says what is wrong
  if (!ReadValue(call.pid(), call.args[2], &spec)) return Return(-EFAULT);
  constexpr uint32_t kFlags = TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET;
  if (!IsValidTimer(spec) || (static_cast<uint32_t>(call.args[1]) & ~kFlags) != 0) return Return(-EINVAL);
  const bool is_told = call.args[3] == 0 || WriteValue(call.pid(), call.args[3], SpecOf(call.node, *timer));
  const bool absolute = (call.args[1] & TFD_TIMER_ABSTIME) != 0;
  ArmTimer(call.node, spec, absolute, timer);
  timer->expirations = 0;
  SetReal(call.thread, *timer, false);
  const bool of_real_time = timer->clock == CLOCK_REALTIME || timer->clock == CLOCK_REALTIME_ALARM;
  timer->cancels = absolute && of_real_time && (call.args[1] & TFD_TIMER_CANCEL_ON_SET) != 0;
  // It is armed all the same.
  const bool was_cancelled = std::exchange(timer->cancelled, false);
  if (!is_told) return Return(-EFAULT);
  return Return(was_cancelled && timer->cancels && FromTimespec(spec.it_value) != 0 ? -ECANCELED : 0);
}

Outcome OnTimerfdGettime(Call& call) {
  const DescriptorTimer* timer = FindTimerfd(call.node, call.thread.process, static_cast<int>(call.args[0]));
  if (timer == nullptr) return Pass();
  const itimerspec spec = SpecOf(call.node, *timer);
  return Return(WriteValue(call.pid(), call.args[1], spec) ? 0 : -EFAULT);
}

}  // namespace

bool ReadTimerfd(Call& call, Outcome* outcome) {
  DescriptorTimer* timer = FindTimerfd(call.node, call.thread.process, static_cast<int>(call.args[0]));
  if (timer == nullptr) return false;
  const std::vector<Buffer> buffers = Buffers(call);
  if (TotalSize(buffers) < sizeof timer->expirations) {
    *outcome = Return(-EINVAL);
    return true;
  }
  if (timer->expirations == 0 && !timer->cancelled) return false;
  const uint64_t count = std::exchange(timer->expirations, 0);
  SetReal(call.thread, *timer, false);
  if (std::exchange(timer->cancelled, false)) {
    *outcome = Return(-ECANCELED);
    return true;
  }
  *outcome = Return(WriteToBuffers(call, buffers, &count, sizeof count) ? int64_t{sizeof count} : -EFAULT);
  return true;
}

namespace {

// Whether the timer's signal still waits to be taken. timer_getoverrun(2): it is not queued twice.
bool IsQueued(const NodeState& node, const SignalTimer& timer) {
  if (!timer.queued) return false;
  for (const auto& thread : node.threads) {
    if (thread->process != timer.process || thread->state == ThreadState::kDead) continue;
    if (HasPending(*thread, uint64_t{1} << (timer.signal - 1))) return true;
  }
  return false;
}

void FireSignal(NodeState& node, SignalTimer& timer) {
  int64_t missed = 0;
  if (timer.meter == nullptr) {
    timer.deadline = timer.interval == 0 ? kNever : Advance(timer.deadline, timer.interval, node.now(), &missed);
  } else {
    const int64_t used = timer.meter->At(node.now());
    timer.cpu_deadline = timer.interval == 0 ? kNever : Advance(timer.cpu_deadline, timer.interval, used, &missed);
    timer.deadline = timer.meter->Reaches(timer.cpu_deadline, node.now());
  }
  if (timer.id == kCpuSleepTimer) node.probe_needed = true;
  // Linux raises the soft limit with each SIGXCPU.
  rlimit& limit = timer.process->processor_limit;
  if (timer.id == kCpuLimitTimer && limit.rlim_cur < limit.rlim_max) ++limit.rlim_cur;
  if (timer.signal == 0 || !timer.process->alive) return;
  if (timer.id >= 0 && IsQueued(node, timer)) {
    timer.missed += 1 + missed;
    return;
  }
  timer.missed = missed;
  Thread* target = nullptr;
  if (timer.thread_id != 0) {
    for (const auto& thread : node.threads) {
      if (thread->process == timer.process && thread->ns_tid == timer.thread_id &&
          thread->state != ThreadState::kDead) {
        target = thread.get();
      }
    }
    if (target == nullptr) return;
  }
  timer.queued = true;
  SendTimerSignal(node, timer, target);
}

void FireDescriptor(NodeState& node, DescriptorTimer& timer) {
  int64_t missed = 0;
  timer.deadline = timer.interval == 0 ? kNever : Advance(timer.deadline, timer.interval, node.now(), &missed);
  timer.expirations += static_cast<uint64_t>(1 + missed);
  if (!Locate(node, &timer)) {
    timer.deadline = kNever;  // closed
    return;
  }
  // Through one of its threads that is stopped before a call, if there is one.
  Thread* hand = nullptr;
  for (const auto& thread : node.threads) {
    if (thread->process != timer.process || thread->state == ThreadState::kDead) continue;
    if (hand == nullptr || !hand->at_call) hand = thread.get();
  }
  if (hand != nullptr) SetReal(*hand, timer, true);
  node.probe_needed = true;
}

}  // namespace

void RemoveSignalTimers(NodeState& node, const Process& process) {
  std::erase_if(node.signal_timers, [&](const SignalTimer& timer) { return timer.process == &process; });
  node.SetClockRate();
}

void ShowTimerfds(NodeState& node, Thread& thread) {
  for (DescriptorTimer& timer : node.descriptor_timers) {
    if (!timer.unshown) continue;
    const int fd = DescriptorIn(*thread.process, timer);
    if (fd < 0) continue;
    timer.process = thread.process;
    timer.fd = fd;
    SetReal(thread, timer, true);
    ++node.changes;
  }
}

bool HasTimerfdsToShow(const NodeState& node) {
  const auto& timers = node.descriptor_timers;
  return std::any_of(timers.begin(), timers.end(), [](const DescriptorTimer& timer) { return timer.unshown; });
}

// A descriptor whose copy is kept cannot be closed without a stop.
uint64_t RestingTimerfds(const NodeState& node, const Process& process) {
  uint64_t resting = 0;
  for (const DescriptorTimer& timer : node.descriptor_timers) {
    if (timer.process != &process || timer.fd >= 64 || !timer.at_rest || timer.unshown || timer.cancelled) continue;
    const std::shared_ptr<DescriptorCopy> copy = KeptCopy(process, timer.fd);
    if (copy != nullptr && copy->timer_number == timer.number) resting |= uint64_t{1} << timer.fd;
  }
  return resting;
}

void SetTimerfd(NodeState& node, const Process& process, int fd, int64_t ns, bool absolute) {
  const std::shared_ptr<DescriptorCopy> copy = KeptCopy(process, fd);
  for (DescriptorTimer& timer : node.descriptor_timers) {
    if (copy == nullptr || copy->timer_number != timer.number) continue;
    ArmTimer(node, {{}, ToTimespec(ns)}, absolute, &timer);
    timer.expirations = 0;
    timer.cancels = false;
  }
}

bool SettleOverrun(NodeState& node, siginfo_t* info) {
  if (info->si_code != SI_TIMER) return false;
  for (SignalTimer& timer : node.signal_timers) {
    if (timer.id < 0 || timer.id != info->si_timerid || timer.signal != info->si_signo) continue;
    timer.overrun = std::min<int64_t>(timer.missed, INT32_MAX);
    timer.missed = 0;
    timer.queued = false;
    info->si_overrun = static_cast<int>(timer.overrun);
    return true;
  }
  return false;
}

namespace {

// The thread's deadline came: ends its pause, or wakes it with what the call returns then.
void Expire(NodeState& node, Thread& thread) {
  if (std::exchange(thread.lateness.until, kNever) != kNever) return node.run_queue.push_back(&thread);
  Wait& wait = *thread.wait;
  Call call = CallOf(node, thread, &wait);
  WakeWith(node, thread, wait.moved > 0 ? static_cast<int64_t>(wait.moved) : wait.Expired(call));
}

}  // namespace

bool FireDue(NodeState& node) {
  bool fired = false;
  for (;;) {
    // The earliest by (deadline, arming), of threads and timers together.
    Thread* thread_due = nullptr;
    SignalTimer* signal_due = nullptr;
    DescriptorTimer* descriptor_due = nullptr;
    std::pair<int64_t, uint64_t> best{kNever, UINT64_MAX};
    const auto earlier = [&](int64_t deadline, const Arming& armed) {
      if (deadline > node.now() || std::pair(deadline, armed.number) >= best) return false;
      best = {deadline, armed.number};
      thread_due = nullptr;
      signal_due = nullptr;
      descriptor_due = nullptr;
      return true;
    };
    for (const auto& thread : node.threads) {
      const bool is_due = thread->state == ThreadState::kHeld ? earlier(thread->wait->deadline, thread->wait->armed)
                                                              : earlier(thread->lateness.until, thread->lateness.armed);
      if (is_due) thread_due = thread.get();
    }
    for (SignalTimer& timer : node.signal_timers) {
      if (earlier(timer.deadline, timer.armed)) signal_due = &timer;
    }
    for (DescriptorTimer& timer : node.descriptor_timers) {
      if (earlier(timer.deadline, timer.armed)) descriptor_due = &timer;
    }
    if (best.first == kNever) {
      if (fired) node.SetClockRate();
      return fired;
    }
    fired = true;
    if (thread_due != nullptr) Expire(node, *thread_due);
    if (signal_due != nullptr) FireSignal(node, *signal_due);
    if (descriptor_due != nullptr) FireDescriptor(node, *descriptor_due);
  }
}

namespace {

constexpr char kTimer[] = "fires at a virtual deadline";

}  // namespace

absl::Span<const CallRow> TimerCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(alarm, OnAlarm, kTimer),
      TRAP(getitimer, OnGetitimer, kTimer),
      TRAP(setitimer, OnSetitimer, kTimer),
      TRAP(timer_create, OnTimerCreate, kTimer),
      TRAP(timer_delete, OnTimerDelete, kTimer),
      TRAP(timer_getoverrun, OnTimerGetoverrun, kTimer),
      TRAP(timer_gettime, OnTimerGettime, kTimer),
      TRAP(timer_settime, OnTimerSettime, kTimer),
      TRAP(timerfd_create, OnTimerfdCreate, kTimer),
      TRAP(timerfd_gettime, OnTimerfdGettime, kTimer),
      TRAP(timerfd_settime, OnTimerfdSettime, kTimer),
  };
  return kRows;
}

}  // namespace gyre
