#include "sim/host/tracee/injected_call.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <cerrno>

#include "sim/base/check.h"

namespace gyre {
namespace {

// False if the thread has died.
bool WaitForStop(pid_t tid) {
  int status = 0;
  while (waitpid(tid, &status, __WALL) < 0) {
    if (errno != EINTR) return false;
  }
  return WIFSTOPPED(status);
}

}  // namespace

SignalsBlocked::SignalsBlocked(pid_t tid) : tid_(tid) {
  const uint64_t all = ~uint64_t{0};
  known_ = ptrace(PTRACE_GETSIGMASK, tid_, sizeof before_, &before_) == 0;
  if (known_) ptrace(PTRACE_SETSIGMASK, tid_, sizeof all, &all);
}

SignalsBlocked::~SignalsBlocked() {
  if (known_) ptrace(PTRACE_SETSIGMASK, tid_, sizeof before_, &before_);
}

int64_t InjectCall(Thread& thread, uint64_t nr, std::initializer_list<uint64_t> args) {
  CHECK(thread.at_call);
  const SignalsBlocked blocked(thread.tid);
  Registers regs = thread.regs;
  size_t i = 0;
  for (const uint64_t arg : args) regs.SetArgument(i++, arg);
  regs.SetCall(nr);
  int64_t result = -EIO;
  // The seccomp stop comes before the call: the kernel makes what the registers say now. It stops at the exit.
  if (regs.Write(thread.tid) && ptrace(PTRACE_SYSCALL, thread.tid, nullptr, nullptr) == 0) {
    if (!WaitForStop(thread.tid) || !regs.Read(thread.tid)) return -ESRCH;
    result = regs.result();
  }
  // The thread comes to its own call once more, and the filter stops it there.
  Registers again = thread.regs;
  again.RepeatCall();
  if (again.Write(thread.tid) && ptrace(PTRACE_CONT, thread.tid, nullptr, nullptr) == 0) {
    if (!WaitForStop(thread.tid)) return -ESRCH;
  }
  return result;
}

int64_t CallAtStart(NodeState& node, Thread& thread, uint64_t instruction, uint64_t nr,
                    const std::array<uint64_t, 6>& args) {
  Registers regs = thread.regs;
  regs.StartCall(instruction, nr, args);
  int64_t result = -EIO;
  if (!regs.Write(thread.tid)) return result;
  // Stops at the entry, at the filter's trace, and at the exit.
  for (int stops = 0; stops < 8; ++stops) {
    int status = 0;
    if (ptrace(PTRACE_SYSCALL, thread.tid, nullptr, nullptr) != 0) break;
    while (waitpid(thread.tid, &status, __WALL) < 0 && errno == EINTR) {
    }
    ++node.stops;
    if (!WIFSTOPPED(status)) return result;
    __ptrace_syscall_info info{};
    if (ptrace(PTRACE_GET_SYSCALL_INFO, thread.tid, sizeof info, &info) > 0 && info.op == PTRACE_SYSCALL_INFO_EXIT) {
      result = info.exit.rval;
      break;
    }
  }
  thread.regs.Write(thread.tid);
  return result;
}

BorrowedMemory::BorrowedMemory(const Thread& thread, size_t size) : pid_(thread.process->pid), before_(size, '\0') {
  // At the top of the stack, in use but for us; where that is the end of a mapping, below it.
  const uint64_t top = (thread.regs.stack() + 15) & ~uint64_t{15};
  for (const uint64_t place : {top, thread.regs.BelowStack(size)}) {
    if (!ReadMemory(pid_, place, before_.data(), size) || !WriteMemory(pid_, place, before_.data(), size)) continue;
    address_ = place;
    return;
  }
}

BorrowedMemory::~BorrowedMemory() {
  if (address_ != 0) WriteMemory(pid_, address_, before_.data(), before_.size());
}

}  // namespace gyre
