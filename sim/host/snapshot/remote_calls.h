// System calls that a stopped thread of a node makes for a snapshot. They go in batches, because a restore takes
// thousands and a ptrace stop costs more than most of them. gyre's handlers do not see these calls.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/registers.h"
#include "sim/host/snapshot/attempt.h"

namespace gyre::snapshot {

// The temporary mapping for a batch's code, calls and data.
inline constexpr uint64_t kWorkArea = kClockPageAddress + 0x10000000;
inline constexpr uint64_t kWorkAreaBytes = 4 << 20;

class CallBatch {
 public:
  // These copy an argument to the work area, and return its address there.
  uint64_t In(const void* bytes, size_t size);
  uint64_t InText(const std::string& text) { return In(text.c_str(), text.size() + 1); }
  template <typename T>
  uint64_t In(const T& value) {
    return In(&value, sizeof value);
  }
  // These also copy the argument back when the batch has run.
  uint64_t Out(void* bytes, size_t size);
  template <typename T>
  uint64_t Out(T* value) {
    return Out(value, sizeof *value);
  }

  // A call that must succeed.
  template <typename... Arguments>
  void Add(uint64_t nr, Arguments... arguments) {
    AddWithResult(nullptr, nr, arguments...);
  }
  // The caller gets the result, or a negative errno.
  template <typename... Arguments>
  void AddWithResult(int64_t* result, uint64_t nr, Arguments... arguments) {
    calls_.push_back({nr, static_cast<uint64_t>(arguments)...});
    results_.push_back(result);
  }

 private:
  friend class RemoteThread;
  using Words = std::array<uint64_t, 7>;  // as BatchCode reads them
  struct Output {
    uint64_t address;
    void* bytes;
    size_t size;
  };

  std::vector<Words> calls_;
  std::vector<int64_t*> results_;  // by call; nullptr: not wanted
  std::string data_;
  std::vector<Output> outputs_;
};

// The state in which gyre has left a thread.
struct ThreadStop {
  Registers registers;
  uint64_t blocked_signals = 0;
  bool is_before_call = false;  // in a seccomp stop
};

// Declines a stop that Park cannot recreate.
ThreadStop ReadStop(pid_t tid, Attempt& attempt);
// The address of a system call instruction in the process's vDSO.
uint64_t FindCallInstruction(pid_t pid, Attempt& attempt);

class RemoteThread {
 public:
  // Blocks all signals of the thread. `instruction` is from FindCallInstruction; Run does not use it.
  RemoteThread(pid_t tid, uint64_t instruction, Attempt& attempt);

  // Returns whether the area must be unmapped.
  bool MapWorkArea();
  void UnmapWorkArea();
  // Does nothing if the attempt has failed. Returns the real id of the last thread that the batch created, or 0.
  pid_t Run(const CallBatch& batch);
  // Ends the process with a status as in waitpid(2).
  void Exit(int status);
  // Leaves the thread in that stop. Also works after the attempt has failed.
  void Park(ThreadStop stop);

 private:
  int64_t Call(uint64_t nr, const std::array<uint64_t, 6>& arguments);
  void Jump(uint64_t address, uint64_t nr, const std::array<uint64_t, 6>& arguments);
  // Returns the status of the next stop, or 0 after an error.
  int Resume(bool stops_at_calls);
  pid_t RunToEndMarker();

  const pid_t tid_;
  const uint64_t instruction_;
  Attempt& attempt_;
};

}  // namespace gyre::snapshot
