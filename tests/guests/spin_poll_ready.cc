// A loop polls a descriptor that is always ready, until 50 ms are over, and never blocks: its rounds get dearer, so
// that these do not take 50,000 stops. After a sleep they are cheap again.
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
