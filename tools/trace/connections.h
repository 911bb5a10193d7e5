// The connections that a run's nodes made to each other, from the packets in its journal. One thread.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/time.h"
#include "sim/history/message.h"

namespace gyre {

struct NodePort {
  NodeId node;
  uint16_t number = 0;
  auto operator<=>(const NodePort&) const = default;
};

// A TCP connection, or the datagrams between two ports. "from" is the side that started it.
struct TraceConnection {
  enum class End : uint8_t { kOpen, kClosed, kRefused, kReset, kTimedOut, kUnreachable, kDeath };

  NodePort from;
  NodePort to;
  std::string protocol = "tcp";
  Instant began;
  End end = End::kOpen;
  NodeId ender;       // of kReset and kDeath
  std::string death;  // how that node died
  Instant ended;      // for datagrams, the time of the last one
  uint64_t bytes_from = 0;
  uint64_t bytes_to = 0;
  uint64_t datagrams = 0;
  uint64_t lost = 0;                // of the datagrams
  std::string start;                // the first bytes in either direction
  std::array<bool, 2> closed = {};  // by from, by to; set once the peer has received the close
  // The side that last sent a close or a reset, and when.
  NodeId closer;
  Instant closer_at = Instant::Max();

  bool is_tcp() const { return datagrams == 0; }
};

struct Connections {
  Roster roster;
  std::vector<TraceConnection> all;  // in the order in which they began
};

// Reads the records and not a Trace, because the loss of an acknowledgement can end a connection.
absl::StatusOr<Connections> ReadConnections(const std::string& path);

}  // namespace gyre
