// PauseWatch: reports what the threads of a node do around each pause, by lines of their source. It watches from the
// start of a pause until the late thread has had a second turn, since Python hands its lock over only when the late
// thread runs again. It stops threads more often, and decides nothing. One thread: the tracer.
#pragma once

#include <cstdint>
#include <map>

#include "sim/host/source/source_finder.h"
#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

class PauseWatch {
 public:
  // `node` is borrowed. Events go to its HostConfig::watch.
  explicit PauseWatch(const NodeState* node) : node_(*node) {}

  // A pause lies some instructions ahead.
  void PlanPause(const Thread& thread);
  void BeginPause(const Thread& thread, const PlannedPause& pause);
  void BeginTurn(const Thread& thread);
  // The thread is held, or another one's turn comes.
  void EndTurn(const Thread& thread);
  // The thread is stopped at a call, or between two bytecodes.
  void Look(const Thread& thread);

  // Whether the running thread is to make single steps, each followed by Stepped.
  bool wants_steps() const { return steps_of_turn_ > 0; }
  void Stepped(const Thread& thread);
  // The number of the bytecode at which to Look next, when `count` have run; kNever for none.
  int64_t NextLook(int64_t count) const;

 private:
  struct TimedWait {
    int64_t since = 0;
    int64_t deadline = 0;
  };

  bool is_open() const { return !turns_left_.empty() && looks_left_ > 0; }
  void Report(ThreadEvent::Kind kind, const Thread& thread, SourceLine line, int64_t span = 0);
  void ReportLine(const Thread& thread, SourceLine line);

  const NodeState& node_;
  SourceFinder finder_;
  std::map<uint32_t, int> turns_left_;      // by late thread
  std::map<uint32_t, TimedWait> waits_;     // by thread
  std::map<uint32_t, std::string> names_;   // by thread, as last read: a dead one has none
  std::map<uint32_t, SourceLine> planned_;  // by thread: where its pause was planned
  ThreadEvent last_;
  int64_t looks_left_ = 0;  // for this pause
  int64_t looks_of_turn_ = 0;
  int64_t steps_left_ = 0;  // for this pause
  int64_t steps_of_turn_ = 0;
};

}  // namespace gyre
