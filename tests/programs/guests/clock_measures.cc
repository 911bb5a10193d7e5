// A program measures how long it takes for ever more work, until the clock shows that a microsecond has passed: it
// does at last, though computing takes no virtual time. .NET does so before it first borrows two buffers, and counts
// on less than 2^31 rounds.
#include "guest.h"

static volatile int worked = 0;

static int Rounds() {
  int rounds = 1;
  for (Ns taken = 0; taken <= kMicro;) {
    rounds *= 2;
    const Ns start = now_ns();
    for (int i = 0; i < rounds; ++i) worked = i;
    taken = now_ns() - start;
  }
  if (!Native()) CHECK_LT(rounds, 1 << 22);
  return rounds;
}

int main() {
  const int at_start = Rounds();
  LeaveStartUp();
  int most = 0;
  for (int i = 0; i < 100; ++i) most = std::max(most, Rounds());
  say("%d rounds at the start, up to %d later", Native() ? 0 : at_start, Native() ? 0 : most);
}
