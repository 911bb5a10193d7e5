// RunnerStart: detects where the start of a test runner ends, and the user's tests begin (docs/internals/snapshots.md).
// NodeState owns it. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "sim/host/source/source_finder.h"

namespace gyre {

class RunnerStart {
 public:
  // `node` is borrowed.
  explicit RunnerStart(NodeState* node);

  void OnExec(const Thread& thread);
  // All threads have been blocked for `span` ns.
  void OnIdle(int64_t span);
  // The time in ns for which the thread must wait before its system call, because the start ends there.
  // REQUIRES: thread.at_call.
  std::optional<int64_t> DelayOfCall(const Thread& thread);
  // Continues with the seed of the tests. REQUIRES: has_just_ended().
  void BeginTests();

  // No thread pauses while this is true.
  bool is_shared() const { return phase_ != Phase::kTests; }
  // The step must end now, so that a snapshot can be taken.
  bool has_just_ended() const { return phase_ == Phase::kEnded; }
  // Whether the process only builds and starts the user's programs.
  bool IsRunner(const Process& process) const { return runners_.contains(process.address_space); }
  const RunnerProgress& progress() const { return progress_; }
  // Whether the process is an interpreter whose frames gyre can read.
  bool HasReadableStack(const Process& process);
  // Decisions count threads and system calls from the last load. So they keep their keys if the start runs differently.
  uint64_t NameOf(const Thread& thread) const;
  uint64_t calls_since_load() const { return node_.call_count - last_load_.calls; }

 private:
  enum class Phase : uint8_t { kStart, kSettling, kEnded, kTests };

  void Observe(const Thread& thread);
  std::string OwnScriptOpenedBy(const Thread& thread) const;
  void CountLoad(const Thread& thread);

  NodeState& node_;
  const OwnCode own_;
  Phase phase_;
  RunnerProgress progress_;
  struct {
    uint32_t loader = 0;   // a thread's ordinal
    uint32_t threads = 0;  // started until then
    uint64_t calls = 0;
  } last_load_;
  uint32_t last_thread_ = 0;                     // the ordinal of the thread that ends the start
  int delays_ = 0;                               // of that thread
  std::optional<SourceFinder> finder_;           // made on first use
  std::map<uint64_t, bool> has_readable_stack_;  // by address space
  uint64_t program_ = 0;                         // the address space of the user's first program
  uint64_t program_random_at_ = 0;               // its AT_RANDOM
  std::set<uint64_t> runners_;                   // address spaces
};

}  // namespace gyre
