// How arm64 passes a system call: its number in x8, its arguments in x0 to x5, and the result in x0 as well. The kernel
// keeps the number of the call that is being made apart (NT_ARM_SYSTEM_CALL); what x8 says no longer counts then.
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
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
  uint64_t call() const { return static_cast<uint64_t>(int64_t{call_}); }
  std::array<uint64_t, 6> arguments() const {
    const auto& regs = machine_.regs;
    return {first_argument_, regs[1], regs[2], regs[3], regs[4], regs[5]};
  }
  int64_t result() const { return static_cast<int64_t>(machine_.regs[0]); }

  void SetCall(uint64_t nr);
  void SetArgument(size_t i, uint64_t value);
  void SetResult(int64_t result) { Change().regs[0] = static_cast<uint64_t>(result); }
  // The kernel makes no call, and the program gets this result.
  void SkipCall(int64_t result);
  // The thread comes to its call once more.
  void RepeatCall();
  // The thread goes on at a system call instruction, with this call.
  void StartCall(uint64_t instruction, uint64_t nr, const std::array<uint64_t, 6>& arguments);

  uint64_t instruction() const { return machine_.pc; }
  uint64_t stack() const { return machine_.sp; }
  // A place for `size` bytes below what the stack holds, aligned to 16 bytes.
  uint64_t BelowStack(size_t size) const { return (machine_.sp - size) & ~uint64_t{15}; }
  // Nothing here: no thread sees that it is stepped.
  void ClearTrapFlag() {}

  // The general ones, by the numbers that DWARF has for them: to walk the stack.
  std::vector<uint64_t> InDwarfOrder() const {
    std::vector<uint64_t> values(std::begin(machine_.regs), std::end(machine_.regs));
    values.push_back(machine_.sp);
    return values;
  }
  // All of them, to emulate an instruction.
  const user_regs_struct& machine() const { return machine_; }
  user_regs_struct& Change() {
    changed_ = true;
    return machine_;
  }

 private:
  user_regs_struct machine_{};
  // x0 as the program gave it: at the call's exit the result has replaced it.
  uint64_t first_argument_ = 0;
  int call_ = -1;
  bool changed_ = false;
  bool call_changed_ = false;
  bool made_ = false;  // the call was made: x0 is its result
};

}  // namespace gyre
