// Until the program asks for stdin a clock read adds 1 ns, so that a few reads more or less do not decide in which
// millisecond its timers begin; but not after 8 of them without another call, nor after 100 us of that.
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "guest.h"

int main() {
  int word = 0;
  Ns last = now_ns();
  int fine = 0;
  if (!Native()) CHECK_LT(last, kMonotonicStart + 10 * kMicro);
  for (int call = 0; call < 100; ++call) {
    CHECK_EQ(syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1, nullptr, nullptr, 0), 0);
    for (int read = 0; read < 7; ++read) {
      const Ns now = now_ns();
      fine += now - last == 1;
      last = now;
    }
  }
  int in_row = 0;
  for (Ns now = now_ns(); now - last == 1; now = now_ns()) {
    last = now;
    ++in_row;
  }
  if (!Native()) {
    CHECK_EQ(fine, 700);
    CHECK_LE(in_row, 8);
    CHECK_GE(now_ns() - last, kTick);
  }
  say("%d fine reads, %d more in a row", fine, in_row);
}
