// Two threads change one number by loads and stores exclusive, which fail when anything comes between them, and yield
// now and then: they get on, and no change is lost, also where a preemption is counted out in single steps.
#include <sched.h>

#include <thread>

#include "guest.h"

namespace {

constexpr int kRounds = 20'000;
unsigned number = 0;

void Add() {
  unsigned value, failed;
  asm volatile(
      "1: ldaxr %w0, [%2]\n"
      "   add %w0, %w0, #1\n"
      "   stlxr %w1, %w0, [%2]\n"
      "   cbnz %w1, 1b\n"
      : "=&r"(value), "=&r"(failed)
      : "r"(&number)
      : "memory");
}

// Sets the number if it is even, as a lock is taken: a branch leaves the sequence if it is not.
bool AddToEven() {
  unsigned value, failed = 1;
  asm volatile(
      "1: ldaxr %w0, [%2]\n"
      "   tbnz %w0, #0, 2f\n"
      "   add %w0, %w0, #2\n"
      "   stlxr %w1, %w0, [%2]\n"
      "   cbnz %w1, 1b\n"
      "2:\n"
      : "=&r"(value), "+&r"(failed)
      : "r"(&number)
      : "memory", "cc");
  return failed == 0;
}

unsigned Work() {
  unsigned added = 0;
  for (int i = 0; i < kRounds; ++i) {
    Add();
    added += AddToEven() ? 3 : 1;
    if (i % 50 == 0) sched_yield();
  }
  return added;
}

}  // namespace

int main() {
  unsigned first = 0;
  std::thread thread([&] { first = Work(); });
  const unsigned second = Work();
  thread.join();
  CHECK_EQ(number, first + second);
  say("done");
}
