// A spinning thread is not woken by a turn of another thread that leaves its memory alone. It must still make progress
// in each case in which another thread depends on it.
#include <pthread.h>

#include <atomic>
#include <csignal>
#include <thread>

#include "guest.h"

namespace {

std::atomic<bool> is_done{false};

// Runs `round` in another thread until `meanwhile` has returned. The spinner must see the end at once.
template <typename Round, typename Meanwhile>
void SpinDuring(const char* name, Round round, Meanwhile meanwhile) {
  is_done = false;
  const Ns start = now_ns();
  std::thread spinner([&] {
    while (!is_done) round();
  });
  for (int i = 0; i < 100; ++i) SleepFor(kMilli);
  meanwhile(spinner);
  const Ns end = now_ns();
  is_done = true;
  spinner.join();
  if (!Native()) CHECK_GE(kMilli, now_ns() - end);
  say("%s: %lld ns", name, Native() ? 0LL : static_cast<long long>(end - start));
}

template <typename Condition>
void SleepUntil(Condition condition) {
  while (!condition()) SleepFor(kMilli);
}

// The loop writes this byte, but never reads it.
void Heartbeat() {
  static volatile bool is_alive = false;
  const auto check = [](std::thread&) {
    for (int i = 0; i < 10; ++i) {
      is_alive = false;
      SleepFor(kMilli);
      if (!Native()) CHECK(is_alive);
    }
  };
  SpinDuring("heartbeat", [] { is_alive = true; }, check);
}

// The waiting thread changes no memory while the spinner holds the lock.
void LockInEachRound() {
  static std::atomic<bool> is_locked{false};
  const auto round = [] {
    if (!is_locked.exchange(true)) is_locked = false;
  };
  const auto take_lock = [](std::thread&) {
    const Ns start = now_ns();
    SleepUntil([] { return is_locked.load(); });
    SleepUntil([] { return !is_locked.load(); });
    if (!Native()) CHECK_GE(kSecond, now_ns() - start);
  };
  SpinDuring("lock", round, take_lock);
}

void ValueOfAMoment() {
  static volatile int phase = 0;
  const auto round = [] {
    phase = 1;
    phase = 2;
  };
  const auto see_both = [](std::thread&) {
    const Ns start = now_ns();
    SleepUntil([] { return phase == 1; });
    SleepUntil([] { return phase == 2; });
    if (!Native()) CHECK_GE(kSecond, now_ns() - start);
  };
  SpinDuring("moment", round, see_both);
}

// gyre takes memory near the stack pointer for private, so only the turns that the spinner gets anyway help here.
void LocalValueOfAMoment() {
  static std::atomic<volatile int*> shared{nullptr};
  const auto round = [] {
    static thread_local volatile int phase = 0;
    shared.store(&phase, std::memory_order_relaxed);
    phase = 1;
    phase = 2;
  };
  const auto see_both = [](std::thread&) {
    for (const int value : {1, 2}) {
      while (*shared != value) SleepFor(Span(kSecond));
    }
  };
  SpinDuring("local", round, see_both);
}

void Signals() {
  static std::atomic<int> handled{0};
  signal(SIGUSR1, [](int) { ++handled; });
  const auto send = [](std::thread& spinner) {
    for (int i = 1; i <= 10; ++i) {
      pthread_kill(spinner.native_handle(), SIGUSR1);
      SleepUntil([i] { return handled == i; });
    }
  };
  SpinDuring("signals", [] {}, send);
}

// The loop ends while the registers are the same as in its endless rounds, and later it is endless again.
void SameLoopAgain() {
  static std::atomic<int> asked{0};
  static std::atomic<int> answered{0};
  const auto round = [] {
    if (asked != 0) answered += asked.exchange(0);
  };
  const auto ask = [](std::thread&) {
    for (int i = 1; i <= 10; ++i) {
      asked = 1;
      SleepFor(kMilli);
      if (!Native()) CHECK_EQ(answered.load(), i);
    }
  };
  SpinDuring("again", round, ask);
}

}  // namespace

int main() {
  Heartbeat();
  LockInEachRound();
  ValueOfAMoment();
  LocalValueOfAMoment();
  Signals();
  SameLoopAgain();
}
