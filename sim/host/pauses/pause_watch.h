// PauseWatch: reports what the threads of a node do around each pause, by lines of their source. It watches from the
// start of a pause until the late thread has had a second turn, since Python hands its lock over only when the late
// thread runs again. It stops threads more often, and decides nothing. One thread: the tracer.
#pragma once

#include <cstdint>
#include <deque>
#include <map>

#include "sim/host/source/goroutine.h"
#include "sim/host/source/source_finder.h"
#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

class PauseWatch {
 public:
  // `node` is borrowed. Events go to its HostConfig::watch.
  explicit PauseWatch(const NodeState* node) : node_(*node), finder_(node->config->sources, ProjectOf(*node->spec)) {}

  // A pause lies some instructions ahead.
  void PlanPause(const Thread& thread);
  void BeginPause(const Thread& thread, const PlannedPause& pause);
  void BeginTurn(const Thread& thread);
  // The thread is held, or another one's turn comes.
  void EndTurn(const Thread& thread);
  // The thread is stopped at a call, or between two bytecodes.
  void Look(const Thread& thread);

  // The thread is about to run one of the user's lines (line_stops.h).
  void AtLine(const Thread& thread, SourceLine line, const Goroutine& goroutine);
  // The command has deadlocked or reached its time limit.
  void Hang();

  // The number of the bytecode at which to Look next, when `count` have run; kNever for none.
  int64_t NextLook(int64_t count) const;

 private:
  struct TimedWait {
    int64_t since = 0;
    int64_t deadline = 0;
  };
  struct LastLine {
    ThreadEvent event;
    Goroutine goroutine;
    uint64_t turn = 0;
    uint64_t address = 0;
  };

  SourceLine LineOf(const Thread& thread);
  ThreadEvent EventOf(ThreadEvent::Kind kind, const Thread& thread, SourceLine line, int64_t span = 0);
  void ReportBlockedGoroutines(const Process& process);
  bool is_open() const { return !turns_left_.empty() && looks_left_ > 0; }
  void Report(ThreadEvent::Kind kind, const Thread& thread, SourceLine line, int64_t span = 0, std::string code = "");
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

  int pauses_ = 0;
  std::map<uint32_t, SourceLine> last_pauses_;                   // by thread, until it runs again
  int64_t lines_left_ = 0;                                       // to report, since a pause last began or ended
  std::deque<ThreadEvent> recent_;                               // the last lines that were not reported
  std::map<uint32_t, LastLine> of_thread_;                       // by thread
  std::map<std::pair<pid_t, uint64_t>, LastLine> of_goroutine_;  // by process and id
};

}  // namespace gyre
