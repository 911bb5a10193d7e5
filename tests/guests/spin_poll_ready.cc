// A loop polls a descriptor that is always ready, until a second is over, and never blocks: its rounds get dearer, so
// that the second does not take a million stops. After a sleep they are cheap again.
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
  const int busy = RoundsIn(Native() ? kMilli : 1000 * kMilli);
  SleepFor(kMilli);
  const int rested = RoundsIn(kMilli);
  if (!Native()) {
    CHECK_LT(busy, 120'000);
    CHECK_GT(rested, 700);
  }
  say("%d rounds in a second, %d in a millisecond", Native() ? 0 : busy, Native() ? 0 : rested);
}
