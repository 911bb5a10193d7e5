// A program that reads the clock in pairs sees a millisecond begin between the two reads of a pair, whichever read it
// began with: a read costs no divisor of a millisecond. MariaDB calibrates its timers so, and waits until it has seen
// that.
#include "guest.h"

int main() {
  LeaveStartUp();
  for (int shift = 0; shift < 2; ++shift) {
    int pairs = 1, jumps = 0;
    for (; jumps < 3; ++pairs) {
      const Ns first = now_ns() / kMilli, second = now_ns() / kMilli;
      jumps += first != second;
      if (!Native()) CHECK_LT(pairs, 100'000);
    }
    if (!Native()) say("%d pairs", pairs);
    now_ns();
  }
  say("done");
}
