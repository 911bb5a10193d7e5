// The monitor thread of Go's runtime: it rests for 10 ms until a thread blocks in a call of the program's. Then its
// brief sleeps get longer while nothing else happens in the node, and are as short as ever after something has.
#include <linux/futex.h>
#include <sched.h>
#include <sys/syscall.h>

#include <thread>

#include "go_note.h"
#include "guest.h"

namespace {

void Sleep(Ns slept) {
  const timespec t = ToTimespec(20 * kMicro);
  const Ns start = now_ns();
  MUST(static_cast<int>(syscall(SYS_nanosleep, &t, nullptr)));
  say("slept %lld ns", static_cast<long long>(CHECK_ELAPSED(start, Native() ? 0 : slept)));
}

// Waits as the runtime does, and then in a call of the program's.
void WaitThenBlock() {
  int word = 0;
  const timespec span = ToTimespec(13 * kMilli);
  CHECK_ERRNO(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &span), ETIMEDOUT);
  pause();
}

}  // namespace

int main() {
  std::thread(WaitThenBlock).detach();
  Sleep(10 * kMilli);
  Sleep(3 * kMilli + 70 * kMicro - kSlack / 2);
  for (int round = 0; round < 2; ++round) {
    for (const Ns slept : {70 * kMicro, 280 * kMicro, 1120 * kMicro, 4480 * kMicro, 10 * kMilli, 10 * kMilli}) {
      Sleep(slept);
    }
    MUST(sched_yield());
  }
}
