// A loop polls an always-ready file descriptor for 50 ms and never blocks. Its iterations cost more and more virtual
// time, so that the loop does not need 50,000 ptrace stops. A sleep resets the cost.
#include <poll.h>

#include "guest.h"

namespace {

int RoundsIn(Ns span) {
  pollfd always{STDOUT_FILENO, POLLOUT, 0};
  int rounds = 0;
  for (const Ns end = now_ns() + span; now_ns() < end; ++rounds) CHECK_EQ(poll(&always, 1, 1000), 1);
  return rounds;
}

}  // namespace

int main() {
  const int busy = RoundsIn(Native() ? kMilli : 50 * kMilli);
  SleepFor(kMilli);
  const int rested = RoundsIn(kMilli);
  if (!Native()) {
    CHECK_LT(busy, 7000);
    CHECK_GT(rested, 700);
  }
  say("%d rounds in 50 ms, %d in a millisecond", Native() ? 0 : busy, Native() ? 0 : rested);
}
