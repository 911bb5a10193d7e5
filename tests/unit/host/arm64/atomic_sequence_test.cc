// Single steps through code with loads and stores exclusive, in a child.

#include <doctest/doctest.h>
#include <elf.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "sim/host/arch/architecture.h"

namespace gyre::atomic_sequence_test {
namespace {

struct Shared {
  uint32_t number;
  uint32_t lock;
};

// Adds 1 to the number and takes the lock if it is free, between two breakpoints.
[[gnu::noinline]] void AddAndLock(Shared* shared) {
  uint32_t value, failed;
  __asm__ volatile(
      "   brk #1\n"
      "1: ldaxr %w0, [%2]\n"
      "   add %w0, %w0, #1\n"
      "   stlxr %w1, %w0, [%2]\n"
      "   cbnz %w1, 1b\n"
      "   mov %w1, #1\n"
      "2: ldaxr %w0, [%3]\n"
      "   cbnz %w0, 3f\n"
      "   stxr %w0, %w1, [%3]\n"
      "   cbnz %w0, 2b\n"
      "3: brk #2\n"
      : "=&r"(value), "=&r"(failed)
      : "r"(&shared->number), "r"(&shared->lock)
      : "memory");
}

user_regs_struct RegistersOf(pid_t tid) {
  user_regs_struct regs{};
  iovec data{&regs, sizeof regs};
  REQUIRE(ptrace(PTRACE_GETREGSET, tid, NT_PRSTATUS, &data) == 0);
  return regs;
}

void MoveTo(pid_t tid, uint64_t instruction) {
  user_regs_struct regs = RegistersOf(tid);
  regs.pc = instruction;
  iovec data{&regs, sizeof regs};
  REQUIRE(ptrace(PTRACE_SETREGSET, tid, NT_PRSTATUS, &data) == 0);
}

// The steps from the first breakpoint to the second one, and how many were of several instructions.
struct Steps {
  int all = 0;
  int atomic = 0;
};

Steps StepThrough(pid_t child) {
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  REQUIRE(WSTOPSIG(status) == SIGTRAP);
  MoveTo(child, RegistersOf(child).pc + 4);
  Steps steps;
  for (; steps.all < 100; ++steps.all) {
    int ended = 0;
    if (StepAtomically(child, &ended)) {
      CHECK(ended == 0);
      ++steps.atomic;
      continue;
    }
    REQUIRE(ptrace(PTRACE_SINGLESTEP, child, nullptr, nullptr) == 0);
    REQUIRE(waitpid(child, &status, 0) == child);
    siginfo_t info;
    REQUIRE(ptrace(PTRACE_GETSIGINFO, child, nullptr, &info) == 0);
    if (!IsSingleStep(info)) break;
  }
  MoveTo(child, RegistersOf(child).pc + 4);
  return steps;
}

}  // namespace

TEST_CASE("a load exclusive and its store are one step") {
  auto* shared = static_cast<Shared*>(
      mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  const pid_t child = fork();
  if (child == 0) {
    ptrace(PTRACE_TRACEME, 0, nullptr, nullptr);
    AddAndLock(shared);
    AddAndLock(shared);
    _exit(0);
  }
  const Steps free = StepThrough(child);
  CHECK(shared->number == 1);
  CHECK(shared->lock == 1);
  CHECK(free.atomic == 2);
  CHECK(free.all == 5);
  REQUIRE(ptrace(PTRACE_CONT, child, nullptr, nullptr) == 0);
  // The lock is taken now: a branch leaves the sequence.
  const Steps taken = StepThrough(child);
  CHECK(shared->number == 2);
  CHECK(taken.atomic == 2);
  CHECK(taken.all == 4);
  REQUIRE(ptrace(PTRACE_CONT, child, nullptr, nullptr) == 0);
  int status = 1;
  waitpid(child, &status, 0);
  CHECK(status == 0);
  munmap(shared, sizeof(Shared));
}

}  // namespace gyre::atomic_sequence_test
