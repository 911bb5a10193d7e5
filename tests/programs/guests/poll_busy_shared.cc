// A thread polls a pipe in a busy loop, and another thread empties the pipe now and then. The poll must never be left
// to block in the kernel, wherever a step ends.
#include <atomic>
#include <thread>

#include "guest.h"

int main() {
  int ends[2];
  MUST(pipe(ends));
  std::atomic<bool> is_done = false;
  std::thread poller([&] {
    pollfd entry{ends[0], POLLIN, 0};
    while (!is_done) CHECK_EQ(poll(&entry, 1, -1), 1);
  });
  char byte = 0;
  for (int i = 0; i < 20; ++i) {
    MUST(write(ends[1], &byte, 1));
    SleepFor(5 * kMilli + i * 101 * kMicro);
    MUST(read(ends[0], &byte, 1));
    SleepFor(kMilli);
  }
  is_done = true;
  MUST(write(ends[1], &byte, 1));
  poller.join();
  say("done");
}
