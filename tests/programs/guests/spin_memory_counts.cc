// A thread looks at memory until a peer that sleeps has changed it, and counts how often it looked: the peer gets its
// turn, and the count is the same in each run, wherever it is kept. A count that ends its loop is left alone.
#include <atomic>
#include <cstdint>
#include <thread>

#include "guest.h"

namespace {

std::atomic<int> flag{0};

[[gnu::noinline, maybe_unused]] bool HasCome(int value) { return flag.load() >= value; }

// Waits for `value` by `loop`, which returns its count.
template <typename Loop>
void Await(int value, const char* where, Loop loop) {
  const Ns start = now_ns();
  std::thread peer([value] {
    for (const int next : {value - 1, value}) {
      SleepFor(10 * kMilli);
      flag = next;
    }
  });
  const long long count = loop(value);
  CHECK_GE(now_ns() - start, 20 * kMilli);
  peer.join();
  CHECK_GT(count, 0);
  say("%s: %lld", where, Native() ? 0LL : count);
}

}  // namespace

int main() {
#if defined(__x86_64__)  // Elsewhere these loops are leaky, as that of spin_memory_mixes.
  Await(2, "in memory", [](int value) {
    static volatile int64_t count = 0;
    while (flag < value) count = count + 1;
    return count;
  });
  Await(4, "on the stack, around a call", [](int value) {
    int64_t count = 0;
    while (!HasCome(value)) ++count;
    return count;
  });
  Await(6, "in a register", [](int value) {
    int64_t count = 0;
    asm volatile("1: pause; lea 1(%0), %0; cmp %2, %1; jl 1b" : "+r"(count) : "m"(flag), "r"(value) : "cc");
    return count;
  });
  Await(8, "atomic, 32 bits", [](int value) {
    static std::atomic<uint32_t> count{0};
    while (flag < value) ++count;
    return count.load();
  });
  Await(10, "downward, for each thread", [](int value) {
    static thread_local volatile int64_t count = 0;
    while (flag < value) count = count - 1;
    return -count;
  });
#endif
  constexpr int64_t kLimit = 200'000'000;
  std::thread sleeper([] { SleepFor(10 * kMilli); });
  volatile int64_t count = 0;
  while (flag != -1 && count != kLimit) count = count + 1;
  sleeper.join();
  CHECK_EQ(count, kLimit);
  say("done");
}
