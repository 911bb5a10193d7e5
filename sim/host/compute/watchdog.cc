#include "sim/host/compute/watchdog.h"

#include <sched.h>
#include <signal.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <string>

#include "sim/host/clock/step_clock.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr timespec kMoment{0, 5'000'000};

// Times the limit that a step may take which is not given a processor.
constexpr int64_t kPatience = 6;
// In ns.
constexpr int64_t kNoticed = 100'000'000;

void Ignore(int) {}

// Processor time of this thread.
int64_t ComputedByUs() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

}  // namespace

Watchdog::Watchdog() : tracer_(pthread_self()) {
  struct sigaction action {};
  action.sa_handler = Ignore;  // without SA_RESTART: its only effect is EINTR
  sigaction(SIGUSR2, &action, nullptr);
  thread_ = std::thread([this] { Loop(); });
}

Watchdog::~Watchdog() {
  stop_.store(true);
  thread_.join();
}

void Watchdog::Loop() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, nullptr);
  uint64_t seen = 0;
  while (!stop_.load()) {
    clock_nanosleep(CLOCK_MONOTONIC, 0, &kMoment, nullptr);
    moment_.store(true, std::memory_order_relaxed);
    is_looking_.store(true);
    const uint64_t now = waits_.load();
    // The same wait as a moment ago.
    if ((now & 1) != 0 && now == seen) {
      signals_.fetch_add(1);
      pthread_kill(tracer_, SIGUSR2);
    }
    is_looking_.store(false);
    seen = now;
  }
}

void Watchdog::TakeSignal() {
  while (is_looking_.load()) sched_yield();  // it may need this core
  taken_ = signals_.load();
  syscall(SYS_getppid);  // The kernel delivers a pending signal at the end of a call at the latest.
}

Patience::Patience(int64_t limit) : limit_(limit), start_(StepClockNow()) {}

bool Patience::IsTried() const { return StepClockNow() - start_ > kNoticed; }

bool Patience::IsOver(pid_t process, pid_t thread) {
  const int64_t taken = StepClockNow() - start_;
  if (taken <= limit_ / 16) return false;  // nearly all steps end before their CPU time matters
  if (process_ == 0) traced_before_ = ComputedByUs();
  if (process != process_) {
    process_ = process;
    computed_before_ = ComputedBy(process);
  }
  if (taken <= limit_) return false;
  const int64_t computed = std::max(ComputedBy(process) - computed_before_, ComputedByUs() - traced_before_);
  return taken > kPatience * limit_ || computed > limit_ / 2 ||
         StatusField(process, thread, "State").starts_with('S');
}

int64_t ComputedBy(pid_t process) {
  clockid_t clock;
  timespec time{};
  if (clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &time) != 0) return 0;
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

int64_t WallNow() {
  timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

}  // namespace gyre
