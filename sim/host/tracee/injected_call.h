// Calls that a thread of the node makes for us. The thread must be stopped before a call of its own (at_call): it
// makes ours instead, and is stopped before its own again, with its registers as they were. Whatever else is runnable
// stays stopped meanwhile, and signals wait. One thread: the tracer.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// While it lives, no signal but SIGKILL is delivered to the thread, so none comes between a call of ours and its own.
class SignalsBlocked {
 public:
  explicit SignalsBlocked(pid_t tid);
  ~SignalsBlocked();
  SignalsBlocked(const SignalsBlocked&) = delete;
  SignalsBlocked& operator=(const SignalsBlocked&) = delete;

 private:
  const pid_t tid_;
  uint64_t before_ = 0;
  bool known_ = false;
};

// REQUIRES: thread.at_call. The result as the kernel gives it: a negative errno on errors.
int64_t InjectCall(Thread& thread, uint64_t nr, std::initializer_list<uint64_t> args);

// A system call made by a thread that is at the start of a new program, by borrowing a syscall instruction
// at `instruction`. Leaves the registers as they were.
int64_t CallAtStart(NodeState& node, Thread& thread, uint64_t instruction, uint64_t nr,
                    const std::array<uint64_t, 6>& args);

// Memory of the thread's process for what such a call reads and writes; put back as it was at the end of the scope.
class BorrowedMemory {
 public:
  BorrowedMemory(const Thread& thread, size_t size);
  ~BorrowedMemory();
  BorrowedMemory(const BorrowedMemory&) = delete;
  BorrowedMemory& operator=(const BorrowedMemory&) = delete;
  // Where it is, aligned to 16 bytes; 0 if there is none to be had.
  uint64_t address() const { return address_; }

 private:
  const pid_t pid_;
  uint64_t address_ = 0;
  std::string before_;
};

}  // namespace gyre
