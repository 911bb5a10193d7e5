// A test command's TCP requests to other nodes, reconstructed from the journal. A container may run several commands at
// once, so a connection belongs to a command if it opened when the command started, or when another of the command's
// connections received data. The trace is lost if a command waits on a timer while others run. Pure functions, any
// thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/trace/trace.h"

namespace gyre {

struct CommandRequest {
  enum class End : uint8_t { kAnswered, kRefused, kReset, kNone };

  uint32_t to = 0;                     // the endpoint that received the request
  std::string words;                   // "POST /v3/kv/put", or "port 5432" for a binary protocol
  uint32_t asked = 0;                  // its first packet, or the connection attempt if that failed
  uint32_t answer = kNoMessageNumber;  // the first packet back
  End end = End::kNone;
};

// When a command ran, and whether it was alone in its container.
struct CommandSpan {
  uint32_t node = 0;   // the container's endpoint
  uint32_t order = 0;  // the message that started the command
  int64_t to = 0;      // ns
  bool alone = false;
};

// In the order in which they began.
std::vector<CommandRequest> RequestsOf(const Trace& trace, const CommandSpan& command);

// How a request propagated to a node: the packets that followed from it, within the hops that consensus needs.
struct News {
  bool arrived = false;              // some of them, by `time`
  uint32_t late = kNoMessageNumber;  // the first of the others
};
News NewsOf(const Trace& trace, uint32_t request, uint32_t node, int64_t time);

}  // namespace gyre
