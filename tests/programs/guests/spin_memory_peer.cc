// A thread looks at memory, without a call, until a peer has changed it: the peer gets its turn, even if it sleeps
// first, and the run is the same each time. A loop that computes is left alone, also if it does so in memory.
#include <atomic>
#include <thread>

#include "guest.h"

namespace {

std::atomic<int> flag{0};
std::atomic<int> lock{0};
volatile long counted = 0;

// Like Go's sweeper: each round takes a lock and gives it back.
void WaitWithLock(int value) {
  for (;;) {
    ++lock;
    const bool is_set = flag.load() == value;
    --lock;
    if (is_set) return;
  }
}

}  // namespace

int main() {
  std::thread peer([] { flag = 1; });
  while (flag.load(std::memory_order_relaxed) != 1) {
  }
  peer.join();
  const int64_t begin = now_ns(CLOCK_MONOTONIC);
  peer = std::thread([] {
    SleepFor(300'000'000);
    flag = 2;
    while (flag.load() != 3) {
    }
    flag = 4;
  });
  WaitWithLock(2);
  const int64_t after = now_ns(CLOCK_MONOTONIC) - begin;
  CHECK_GE(after, 300'000'000);
  for (long i = 0; i < 300'000'000; ++i) counted = counted + 1;
  flag = 3;
  WaitWithLock(4);
  peer.join();
  say("waited %lld ns, counted to %ld", Native() ? 0LL : static_cast<long long>(after), counted);
}
