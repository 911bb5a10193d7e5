// SavedThread: the kernel's state of one thread. Linux keeps credentials per thread, so they are here too.
#pragma once

#include <sys/types.h>

#include <array>
#include <csignal>
#include <string>
#include <vector>

#include "sim/host/snapshot/remote_calls.h"

namespace gyre::snapshot {

enum class SignalQueue : uint8_t { kThread, kProcess };
std::vector<siginfo_t> ReadPendingSignals(pid_t tid, SignalQueue queue, Attempt& attempt);

class SavedThread {
 public:
  // Reads all that needs no system call of the thread.
  SavedThread(pid_t tid, Attempt& attempt);
  // Reads the rest. REQUIRES: the work area is mapped.
  void Ask(RemoteThread& thread);

  pid_t old_tid() const { return old_tid_; }
  const ThreadStop& stop() const { return stop_; }
  const std::string& status() const { return status_; }

  // Restores all but the stop. `new_status` is /proc/PID/status of the sandbox's first process, which has every
  // capability. In a nested user namespace the thread has its ids already.
  void Restore(pid_t tid, const std::string& new_status, bool is_nested, Attempt& attempt) const;

 private:
  void RestoreCredentials(const std::string& new_status, bool is_nested, CallBatch* batch) const;

  pid_t old_tid_;
  std::string status_;  // /proc/PID/status
  ThreadStop stop_;
  std::string extended_registers_;
  std::vector<siginfo_t> pending_;
  std::array<char, 16> name_ = {};
  uint64_t clear_tid_ = 0;
  uint64_t robust_list_ = 0;
  uint64_t robust_list_size_ = 0;
  stack_t signal_stack_ = {};
  int counter_mode_ = 0;
  int death_signal_ = 0;
  int64_t timer_slack_ = 0;
  int64_t secure_bits_ = 0;
  int niceness_ = 0;
  int policy_ = 0;
  std::array<uint32_t, 3> users_ = {};  // real, effective, saved
  std::array<uint32_t, 3> groups_ = {};
  std::vector<uint32_t> other_groups_;
};

}  // namespace gyre::snapshot
