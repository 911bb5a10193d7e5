// Records the stacks of a node's threads in HostConfig::code_events. It only reads the node. One thread: the tracer.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "sim/host/source/source_finder.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

bool IsCrashSignal(int signal);

// Call before the signal is delivered.
void RecordIfCrash(const NodeState& node, const Thread& thread, int signal);

// Stops the thread that exceeded the wall limit, and returns its line in the user's code, if that is known.
// REQUIRES: the node is stuck.
SourceLine RecordStuckThread(const NodeState& node);

// Needs a ptrace stop for each send and each write, so only a run that is repeated for a report has one.
class CodeWatch {
 public:
  explicit CodeWatch(const NodeState* node) : node_(*node), finder_(node->config->sources, ProjectOf(*node->spec)) {}

  static void StartIfDue(NodeState& node);
  // Records the threads and the last writes of `process`, or of all processes if it is nullptr.
  static void BeforeKill(NodeState& node, const Process* process, int64_t time);

  void BeforeCall(const Call& call);
  // Does nothing unless a fault has just ended the node in a system call.
  void AtCrashPoint();

 private:
  CodeEvent EventOf(CodeEvent::Kind kind, const Thread& thread, std::string what);
  void RecordWrites(const Process* process);

  const NodeState& node_;
  SourceFinder finder_;
  std::map<uint64_t, std::pair<int, CodeEvent>> writes_;  // by the number of the ptrace stop; with the pid in the node
  uint64_t walks_ = 0;
};

}  // namespace gyre
