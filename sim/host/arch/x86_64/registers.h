// The registers of a stopped thread: the system call that it is at, and where its code is. This is the one place that
// knows in which registers an architecture passes a call's number, arguments and result: syscall(2).
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace gyre {

class Registers {
 public:
  // Reads or writes all of them with ptrace(2). False with errno set when the thread has died meanwhile.
  bool Read(pid_t tid);
  bool Write(pid_t tid);
  // Writes them if they were changed since they were read or written.
  bool WriteChanges(pid_t tid) { return !changed_ || Write(tid); }

  // At a call, before it is made or at its exit.
  uint64_t call() const { return machine_.orig_rax; }
  std::array<uint64_t, 6> arguments() const {
    return {machine_.rdi, machine_.rsi, machine_.rdx, machine_.r10, machine_.r8, machine_.r9};
  }
  int64_t result() const { return static_cast<int64_t>(machine_.rax); }

  void SetCall(uint64_t nr) { Change().orig_rax = nr; }
  void SetArgument(size_t i, uint64_t value);
  void SetResult(int64_t result) { Change().rax = static_cast<uint64_t>(result); }
  // The kernel makes no call, and the program gets this result.
  void SkipCall(int64_t result);
  // The thread comes to its call once more.
  void RepeatCall();
  // The thread goes on at a system call instruction, with this call.
  void StartCall(uint64_t instruction, uint64_t nr, const std::array<uint64_t, 6>& arguments);

  uint64_t instruction() const { return machine_.rip; }
  uint64_t stack() const { return machine_.rsp; }
  // A place for `size` bytes below what the stack holds, aligned to 16 bytes.
  uint64_t BelowStack(size_t size) const;
  // Ends single stepping, which a thread keeps up that saved its flags while it was stepped.
  void ClearTrapFlag();

  // The general ones, by the numbers that DWARF has for them: to walk the stack.
  std::vector<uint64_t> InDwarfOrder() const {
    const user_regs_struct& r = machine_;
    return {r.rax, r.rdx, r.rcx, r.rbx, r.rsi, r.rdi, r.rbp, r.rsp, r.r8,
            r.r9,  r.r10, r.r11, r.r12, r.r13, r.r14, r.r15, r.rip};
  }
  // All of them, to emulate an instruction.
  const user_regs_struct& machine() const { return machine_; }
  user_regs_struct& Change() {
    changed_ = true;
    return machine_;
  }

 private:
  user_regs_struct machine_{};
  bool changed_ = false;
};

}  // namespace gyre
