// A thread looks at memory until a peer that sleeps has changed it, and computes something on the side: the peer gets
// its turn, and the run is leaky with the loop's place, for what was computed follows from real time.
#include <atomic>
#include <thread>

#include "guest.h"

int main() {
  std::atomic<int> flag{0};
  volatile unsigned long looked = 0;
  const Ns start = now_ns();
  std::thread peer([&] {
    for (int i = 1; i <= 3; ++i) {
      SleepFor(10 * kMilli);
      flag = i;
    }
  });
  for (int i = 1; i <= 3; ++i) {
    while (flag < i) looked = looked * 5 + 1;
    CHECK_GE(now_ns() - start, i * 10 * kMilli);
  }
  peer.join();
  CHECK(looked != 0);
  say("done");
}
