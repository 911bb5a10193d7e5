// The objects that the transit of messages and packets borrows, and the counts that it returns. Plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "sim/base/time.h"
#include "sim/history/journal.h"
#include "sim/history/message.h"
#include "sim/net/decisions.h"

namespace gyre {

// A message, or a packet with data, when it is first sent. The texts are valid only during the call.
struct DataSend {
  std::string_view src = {};
  std::string_view dest = {};
  bool is_from_client = false;
  bool is_to_client = false;
  bool is_request = false;  // its sender opened the connection, or the message is not a reply
  uint64_t connection = 0;  // equal in both directions
  std::string_view bytes;   // of a packet, or the type of a message
  Instant now;
  Instant arrival;
};

struct TransitHooks {
  JournalWriter* journal = nullptr;  // required
  Decisions* decisions = nullptr;    // required
  // Optional: each complete send and receive, for --log-net-send and --log-net-recv.
  std::function<void(bool send, Instant time, const Message& message, const Roster& roster)> net_log;
};

// Message counts, in the form that Maelstrom's net checker uses.
struct NetCounts {
  uint64_t send = 0;
  uint64_t recv = 0;
  uint64_t messages = 0;  // distinct message ids seen
};
struct NetStats {
  NetCounts all, clients, servers;
};

}  // namespace gyre
