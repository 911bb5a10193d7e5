// CNTVCT_EL0, the counter of virtual time: it grows as CNTFRQ_EL0 says, and repeats.
#include "guest.h"

static unsigned long long Counter() {
  unsigned long long value;
  asm volatile("mrs %0, cntvct_el0" : "=r"(value));
  return value;
}

int main() {
  unsigned long long frequency;
  asm volatile("mrs %0, cntfrq_el0" : "=r"(frequency));
  if (!Native()) CHECK_EQ(frequency, 1'000'000'000);
  const unsigned long long a = Counter(), b = Counter();
  CHECK_GE(b, a);
  SleepFor(Span(3 * kSecond));
  const unsigned long long c = Counter(), d = Counter();
  CHECK_GE(d, c);
  CHECK_GE(c - b, frequency / 1000 * (Span(3 * kSecond) / kMilli));
  say("%llu: %llu %llu %llu %llu", frequency, a, b, c, d);
}
