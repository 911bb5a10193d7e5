// A thread yields a few hundred times before each of its sleeps, as Erlang's schedulers do, while another one sleeps
// for an hour: the sleeps end on time.
#include <sched.h>

#include <thread>

#include "guest.h"

int main() {
  constexpr int kSleeps = 10;
  LeaveStartUp();
  std::thread([] { SleepFor(kHour); }).detach();
  for (const int yields : {10, 100, 400, 2000}) {
    const Ns start = now_ns();
    for (int i = 0; i < kSleeps; ++i) {
      for (int k = 0; k < yields; ++k) MUST(sched_yield());
      SleepFor(Span(100 * kMilli));
    }
    const Ns elapsed = now_ns() - start;
    if (!Native()) CHECK_LT(elapsed, kSleeps * (100 * kMilli + (yields + 20) * kMicro));
    say("%d yields a sleep: %lld ns", yields, Native() ? 0LL : static_cast<long long>(elapsed));
  }
}
