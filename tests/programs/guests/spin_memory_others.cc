// Threads that spin on memory without system calls must make progress, deterministically. Cases: two threads wait for a
// sleeper; a spinner holds a lock for part of each iteration, as MongoDB does at shutdown; two threads take turns.
#include <atomic>
#include <mutex>
#include <thread>

#include "guest.h"

namespace {

void TwoWaitForSleeper() {
  std::atomic<bool> is_set{false};
  const auto wait = [&] {
    while (!is_set) {
    }
  };
  std::thread first(wait);
  std::thread second(wait);
  SleepFor(100 * kMilli);
  is_set = true;
  first.join();
  second.join();
}

// gyre first parks the spinner at the loop's lowest address, which is inside the critical section.
void WaitWithinLock() {
  std::mutex mutex;
  volatile bool is_set = false;
  std::unique_lock lock(mutex);
  std::thread peer([&] {
    const std::lock_guard guard(mutex);
    is_set = true;
  });
  while (!is_set) {
    pthread_mutex_unlock(mutex.native_handle());
    pthread_mutex_lock(mutex.native_handle());
  }
  lock.unlock();
  peer.join();
}

void TakeTurns() {
  std::atomic<int> ball{0};
  const auto play = [&](int mine) {
    for (int i = 0; i < 8; ++i) {
      while (ball != mine) {
      }
      ball = 1 - mine;
    }
  };
  std::thread other(play, 1);
  play(0);
  other.join();
}

}  // namespace

int main() {
  const Ns start = now_ns();
  TwoWaitForSleeper();
  WaitWithinLock();
  TakeTurns();
  say("done after %lld ns", Native() ? 0LL : static_cast<long long>(now_ns() - start));
}
