// Disturbance: a delay or a fault that a seed adds to a test with containers. Each is one decision, whose value is its
// length in ns. So a search removes or shortens a disturbance as it does a thread pause. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/base/time.h"

namespace gyre {

struct Disturbance {
  enum class Kind : uint8_t { kSlowPacket, kSlowStart, kFault };

  Kind kind = Kind::kSlowPacket;
  Instant time;
  Duration length;
  std::string node = {};    // the receiver of the packet, or the container
  std::string sender = {};  // of the packet that is delayed, or that triggers the fault
  uint64_t packet = 0;      // its id in the journal
  std::string fault = {};   // Nemesis::noun
  // The step that a slow start delays once the program has begun: "exec", "listen" or "fork" (StartStep::Kind).
  std::string step = {};
  std::string program = {};
  // Set when the run's requests are decoded.
  std::string request = {};  // to which the packet belongs
  bool is_response = false;
};

// The kinds of the decisions, in the order of Disturbance::Kind. pauses.json has the same names.
inline constexpr std::string_view kDisturbanceKinds[] = {"slow-packet", "slow-start", "container-fault"};

// Until a container listens, the delays of its start add up to at most this multiple of --late.
inline constexpr int64_t kSlowStartFactor = 16;

}  // namespace gyre
