// A thread that computes between its looks at a flag is preempted at a reproducible point if it takes a lock to look.
// Both threads block all signals, as those of servers do, and the preemption does not change that.
#include <signal.h>

#include <mutex>
#include <thread>

#include "guest.h"

namespace {

std::mutex outer, inner;
int flag = 0;

// Holds one lock while it takes the other, so gyre must not always stop it at the same one.
int Flag() {
  const std::lock_guard first(outer);
  const std::lock_guard second(inner);
  return flag;
}

void SetFlagAfter(Ns span, int value) {
  SleepFor(span);
  const std::lock_guard first(outer);
  flag = value;
}

}  // namespace

int main() {
  sigset_t signals;
  sigfillset(&signals);
  MUST(sigprocmask(SIG_BLOCK, &signals, nullptr));
  std::thread peer([] {
    SetFlagAfter(50 * kMilli, 1);
    SetFlagAfter(Span(kHour), 2);
  });
  unsigned long mixed = 0;
  while (Flag() < 1) mixed = mixed * 5 + 1;
  CHECK_GE(now_ns(CLOCK_THREAD_CPUTIME_ID), 10 * kMilli);
  // This loop changes nothing, so an hour of it must cost little real time.
  while (Flag() < 2) {
  }
  peer.join();
  MUST(sigprocmask(SIG_BLOCK, nullptr, &signals));
  CHECK_EQ(sigismember(&signals, SIGTRAP), 1);
  say("%lx", Native() ? 0 : mixed);
}
