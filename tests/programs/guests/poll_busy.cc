// Each poll with timeout 0 and each O_NONBLOCK read that finds nothing adds 997 ns, and twice as much after each
// 64 of them in a row, up to 64 times as much: who asks again and again does not need to know to the microsecond.
#include <fcntl.h>
#include <poll.h>

#include "guest.h"

// What the `first`th question in vain and the 999 after it cost.
static Ns Cost(int first) {
  Ns sum = 0;
  for (int i = first; i < first + 1000; ++i) sum += kTick << std::min(i / 64, 6);
  return sum;
}

int main() {
  LeaveStartUp();
  int ends[2];
  MUST(pipe2(ends, O_NONBLOCK));
  pollfd p = {ends[0], POLLIN, 0};
  Ns start = now_ns();
  for (int i = 0; i < 1000; ++i) CHECK_EQ(poll(&p, 1, 0), 0);
  const Ns polling = now_ns() - start;
  start = now_ns();
  char byte;
  for (int i = 0; i < 1000; ++i) CHECK_ERRNO(read(ends[0], &byte, 1), EAGAIN);
  const Ns reading = now_ns() - start;
  if (!Native()) {
    // LeaveStartUp asked once, and the clock is read after them.
    CHECK_GE(polling, Cost(1) + kTick);
    CHECK_LE(polling, Cost(1) + kMostRead);
    CHECK_GE(reading, Cost(1001) + kTick);
    CHECK_LE(reading, Cost(1001) + kMostRead);
  }
  say("1000 polls %lld ns, 1000 reads %lld ns", static_cast<long long>(polling),
      static_cast<long long>(reading));
}
