// A loop that reads the clock until a deadline ends, because each read adds to it: about 1.1 us on average.
#include "guest.h"

int main() {
  LeaveStartUp();
  const Ns start = now_ns();
  const Ns end = start + 5 * kMilli;
  int reads = 0;
  while (now_ns() < end) ++reads;
  if (!Native()) {
    CHECK_GT(reads, 4300);
    CHECK_LT(reads, 4600);
  }
  say("%d reads", reads);
}
