// The processes of nodes between two steps, for tools that inspect them from outside. One thread: the tracer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace gyre {

struct NodeState;

struct StandingProcess {
  std::string node;
  int pid = 0;       // as the machine sees it
  int node_pid = 0;  // as the node sees it
  uint32_t threads = 0;
  bool is_in_container = false;
  std::string hosts;  // the node's /etc/hosts, which only a traced process gets; may be empty
};

std::vector<StandingProcess> ProcessesOf(const std::vector<NodeState*>& nodes);

// Stops tracing the node and leaves its processes stopped, so that a debugger can attach. It can only be killed then.
void DetachStopped(NodeState& node);

}  // namespace gyre
