// The timeline of a report, which the Markdown and the JSON of `gyre explain` both show. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/json.h"
#include "tools/explain/story/follow_values.h"

namespace gyre {

// Its texts are safe for a terminal.
struct ReportEvent {
  // Events at the same time are sorted in this order.
  enum class Kind : uint8_t { kFault, kInvoke, kMessage, kCall, kLog, kCompletion };

  int64_t time = 0;  // ns
  Kind kind = Kind::kMessage;
  std::string text;           // "n1 -> n2", "c3 at n1 invokes:"
  std::string body = {};      // of a message or a request; an operation's value; a log line
  std::string fate = {};      // "LOST: partition", "(arrives 5.1 ms later)"
  std::string note = {};      // "overtook the copy sent at 0.130515 s"
  std::string response = {};  // of a call
  uint32_t depth = 0;         // of a call
  bool is_blamed = false;
  std::optional<uint32_t> operation = {};  // of an invocation or a completion: the position of the invocation
};

// In the order of time.
std::vector<ReportEvent> ReportEventsOf(const Story& story, const Evidence& evidence);
Json ToJson(const ReportEvent& event);

// "0.130515 s"
std::string ReportTime(int64_t ns);
// Says if the message was reordered or duplicated. Otherwise returns "".
std::string DeliveryNote(const Trace& trace, uint32_t number, const ValueTrail& trail);

}  // namespace gyre
