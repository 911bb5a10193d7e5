// A single thread that yields until a time has come: each yield adds 997 ns, so the loop ends.
#include <sched.h>

#include "guest.h"

int main() {
  LeaveStartUp();
  const Ns end = now_ns() + 2 * kMilli;
  int yields = 0;
  while (now_ns() < end) {
    MUST(sched_yield());
    ++yields;
  }
  if (!Native()) CHECK_LE(yields, 2 * kMilli / (2 * kTick) + 1);
  say("%d yields", yields);
}
