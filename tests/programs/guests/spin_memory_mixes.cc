// A thread spins on memory until a sleeping peer changes it, and computes a value in the loop. The peer must get to
// run. The value depends on real time, so gyre must report the run as leaky and name the loop's location.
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
