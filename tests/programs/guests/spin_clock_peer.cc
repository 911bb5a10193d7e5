// A thread reads the clock until a runnable peer sets a flag: the peer gets its turn. Go's collector waits so.
#include <atomic>
#include <thread>

#include "guest.h"

int main() {
  std::atomic<bool> done{false};
  const Ns end = now_ns() + 10 * kMilli;
  std::thread peer([&] { done = true; });
  int reads = 0;
  while (!done && now_ns() < end) ++reads;
  CHECK(done);
  say("flag %d after %d reads", done.load(), Native() ? 0 : reads);
  peer.join();
}
