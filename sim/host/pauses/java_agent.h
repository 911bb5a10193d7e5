// Adds gyre's agent (sim/agent) to a Java process, and reads the agent's requests. One thread: the tracer.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Empty if gyre was built without a JDK. The build generates the definition.
std::string_view JavaAgentJar();

// Returns false unless the thread runs the `java` launcher and got the agent.
// REQUIRES: the thread is at the start of a new program, and its registers were read.
bool AddJavaAgent(const NodeState& node, Thread& thread);

struct AgentRequest {
  enum class Kind : char {
    kOwnClass = 'o',      // whether to instrument the class of `line.file`, which is the user's by default
    kLibraryClass = 'l',  // the same for any other class
    kSite = 's',          // the thread is about to access a field, call a method or enter a monitor
    kTick = 't',          // the threads have passed very many sites
  };
  Kind kind = Kind::kTick;
  uint64_t name = 0;  // of the site, for decisions
  SourceLine line;
};

// nullopt for any other system call. REQUIRES: the thread is stopped before a call, and its registers were read.
std::optional<AgentRequest> ReadAgentRequest(const Thread& thread);

}  // namespace gyre
