// gyre replaces an RDTSC that traps often by a jump to code that reads the clock page. The values must not change.
// The runner's second run has no clock page, so the output compares the two paths.
#include <x86intrin.h>

#include <atomic>
#include <thread>

#include "guest.h"

int main() {
  LeaveStartUp();
  uint64_t hash = 0;
  uint64_t last = 0;
  for (int i = 0; i < 2000; ++i) {
    const uint64_t count = __rdtsc();
    CHECK_GT(count, last);
    last = count;
    hash = hash * 31 + count + (i % 7 == 0 ? static_cast<uint64_t>(now_ns()) : 0);
  }
  // A thread that only reads the counter must still give up its turn.
  std::atomic<bool> is_done = false;
  std::thread other([&] {
    SleepFor(kMilli);
    is_done = true;
  });
  while (!is_done) hash += __rdtsc();
  other.join();
  say("%llx", Native() ? 0 : static_cast<unsigned long long>(hash));
}
