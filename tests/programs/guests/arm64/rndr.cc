// RNDR and RNDRRS: numbers that repeat, and not one another. They are there whatever the processor has.
#include <sys/auxv.h>

#include <set>

#include "guest.h"

static unsigned long long Random() {
  unsigned long long value;
  asm volatile("1: mrs %0, s3_3_c2_c4_0; b.eq 1b" : "=r"(value) : : "cc");
  return value;
}

static unsigned long long RandomSeed() {
  unsigned long long value;
  asm volatile("1: mrs %0, s3_3_c2_c4_1; b.eq 1b" : "=r"(value) : : "cc");
  return value;
}

int main() {
  constexpr unsigned long kRandomNumbers = 1 << 16;  // HWCAP2_RNG
  std::set<unsigned long long> seen;
  if (!Native() || (getauxval(AT_HWCAP2) & kRandomNumbers) != 0) {
    for (int i = 0; i < 4; ++i) {
      const unsigned long long number = i % 2 == 0 ? Random() : RandomSeed();
      CHECK(seen.insert(number).second);
      say("%016llx", number);
    }
  }
  say("%zu numbers", seen.size());
}
