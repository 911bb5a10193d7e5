// The requests of a test command to other nodes over TCP, as the journal of its run shows them. Its container may run
// others at the same time, so a connection belongs to it if it was opened as the command began, or as another one of it
// had news. A command that waits by a timer, beside others, loses its trace there. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/trace/trace.h"

namespace gyre {

struct CommandRequest {
  enum class End : uint8_t { kAnswered, kRefused, kReset, kNone };

  uint32_t to = 0;    // the endpoint that was asked
  std::string words;  // "POST /v3/kv/put", or "port 5432" where it is no text
  uint32_t asked = 0;                 // its first packet; if no connection came about, the one that was to open it
  uint32_t answer = kNoMessageNumber;  // the first packet back
  End end = End::kNone;
};

// When a command ran, and whether it was alone in its container.
struct CommandSpan {
  uint32_t node = 0;   // the container's endpoint
  uint32_t order = 0;  // the message by which it was told to run the command
  int64_t to = 0;      // ns
  bool alone = false;
};

// In the order in which they began.
std::vector<CommandRequest> RequestsOf(const Trace& trace, const CommandSpan& command);

// How the news of a request got to a node: packets that followed from it in as few steps as nodes need to agree.
struct News {
  bool arrived = false;             // some of them, by `time`
  uint32_t late = kNoMessageNumber;  // the first of the others
};
News NewsOf(const Trace& trace, uint32_t request, uint32_t node, int64_t time);

}  // namespace gyre
