// Time passes while a process is in an endless loop, so a timeout, an alarm and a CPU limit can end the loop.
#include <signal.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>

#include "guest.h"

namespace {

volatile sig_atomic_t signals = 0;

void SpinUntilSignal(int number) {
  signals = 0;
  signal(number, [](int) { signals = 1; });
  while (signals == 0) {
  }
}

void TimeoutOfParent() {
  const pid_t child = MUST(fork());
  if (child == 0) SpinUntilSignal(SIGUSR1);
  const Ns start = now_ns();
  SleepFor(200 * kMilli);
  CHECK_ELAPSED(start, 200 * kMilli);
  MUST(kill(child, SIGKILL));
  int status = 0;
  rusage usage{};
  MUST(wait4(child, &status, 0, &usage));
  CHECK_EQ(status, SIGKILL);
  if (!Native()) CHECK_EQ(usage.ru_utime.tv_usec / 1000, 200);
}

void OwnTimer() {
  const itimerval once = {{}, {0, 300'000}};
  const Ns before = now_ns(CLOCK_PROCESS_CPUTIME_ID);
  MUST(setitimer(ITIMER_VIRTUAL, &once, nullptr));
  SpinUntilSignal(SIGVTALRM);
  CHECK_GE(now_ns(CLOCK_PROCESS_CPUTIME_ID) - before, 290 * kMilli);
}

void CpuLimit() {
  const pid_t child = MUST(fork());
  if (child == 0) {
    const rlimit limit = {1, 2};
    MUST(setrlimit(RLIMIT_CPU, &limit));
    SpinUntilSignal(SIGXCPU);
    say("SIGXCPU after %lld s", static_cast<long long>((now_ns(CLOCK_PROCESS_CPUTIME_ID) + kSecond / 2) / kSecond));
    SpinUntilSignal(SIGUSR1);
  }
  int status = 0;
  rusage usage{};
  MUST(wait4(child, &status, 0, &usage));
  CHECK_EQ(status, SIGKILL);
  if (!Native()) CHECK_EQ(usage.ru_utime.tv_sec, 2);
}

}  // namespace

int main() {
  LeaveStartUp();
  TimeoutOfParent();
  OwnTimer();
  CpuLimit();
  say("done");
}
