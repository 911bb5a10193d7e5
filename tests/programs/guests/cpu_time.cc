// Each thread and each process has its own CPU time. The CPU clocks, getrusage, times, wait4 and /proc agree on it.
#include <pthread.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/times.h>
#include <sys/wait.h>

#include <atomic>
#include <thread>

#include "guest.h"

namespace {

constexpr Ns kWork = 100 * kMilli;
constexpr Ns kTolerance = 30 * kMilli;

void Work() {
  const Ns end = now_ns(CLOCK_THREAD_CPUTIME_ID) + kWork;
  while (now_ns(CLOCK_THREAD_CPUTIME_ID) < end) {
    for (int i = 0; i < 1000; ++i) now_ns();
  }
}

Ns TimeOf(const rusage& usage) {
  return (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * kSecond +
         (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) * kMicro;
}

Ns UsageOf(__rusage_who who) {
  rusage usage{};
  MUST(getrusage(who, &usage));
  return TimeOf(usage);
}

Ns TimeInProc() {
  FILE* file = std::fopen("/proc/self/stat", "r");
  long user = 0, system = 0;
  CHECK_EQ(std::fscanf(file, "%*d %*s %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %ld %ld", &user, &system), 2);
  std::fclose(file);
  return (user + system) * 10 * kMilli;
}

void CheckNear(Ns time, Ns expected) { CHECK_LT(std::abs(time - expected), kTolerance); }

void Threads() {
  std::thread(Work).join();
  CheckNear(now_ns(CLOCK_THREAD_CPUTIME_ID), 0);
  CheckNear(UsageOf(RUSAGE_THREAD), 0);
  tms ticks{};
  times(&ticks);
  for (const Ns time : {now_ns(CLOCK_PROCESS_CPUTIME_ID), UsageOf(RUSAGE_SELF), TimeInProc(),
                        (ticks.tms_utime + ticks.tms_stime) * 10 * kMilli}) {
    CheckNear(time, kWork);
  }
}

void SleepOnProcessClock() {
  std::atomic<bool> is_done = false;
  std::thread worker([&] {
    while (!is_done) {
    }
  });
  const Ns before = now_ns(CLOCK_PROCESS_CPUTIME_ID);
  const timespec span = ToTimespec(kWork);
  CHECK_EQ(clock_nanosleep(CLOCK_PROCESS_CPUTIME_ID, 0, &span, nullptr), 0);
  CheckNear(now_ns(CLOCK_PROCESS_CPUTIME_ID) - before, kWork);
  is_done = true;
  worker.join();
}

pid_t StartWorkingChild() {
  const pid_t child = MUST(fork());
  if (child != 0) return child;
  CheckNear(now_ns(CLOCK_PROCESS_CPUTIME_ID), 0);
  Work();
  _exit(0);
}

void Children() {
  rusage usage{};
  int status = -1;
  MUST(wait4(StartWorkingChild(), &status, 0, &usage));
  CHECK_EQ(status, 0);
  CheckNear(TimeOf(usage), kWork);
  CheckNear(UsageOf(RUSAGE_CHILDREN), kWork);
  // Nobody waits for this child, so its time does not count.
  signal(SIGCHLD, SIG_IGN);
  StartWorkingChild();
  CHECK_ERRNO(wait(nullptr), ECHILD);
  CheckNear(UsageOf(RUSAGE_CHILDREN), kWork);
}

}  // namespace

int main() {
  LeaveStartUp();
  Threads();
  SleepOnProcessClock();
  Children();
  timespec time;
  CHECK_ERRNO(clock_gettime(-1, &time), EINVAL);
  say("%lld ns", Native() ? 0LL : static_cast<long long>(now_ns(CLOCK_PROCESS_CPUTIME_ID)));
}
