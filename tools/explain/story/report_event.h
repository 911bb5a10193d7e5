// ReportEvent: one row of a report's timeline. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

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
  std::string tags = {};    // the unusual parts of `fate` and `note`, for a short report: " (4.1 s)"
  std::string source = {};  // the code that sent a request: "jobs.py:12 take < work"
  uint32_t connection = 0;  // of a call, among those of its client and server; 0: it does not matter
  uint32_t novelty = 0;     // 0, or 1 plus the number of compared passing runs that never have such an event
  double relevance = 1;     // a short report keeps the events with the highest
  std::optional<uint32_t> operation = {};  // of an invocation or a completion: the position of the invocation
  std::optional<std::pair<int64_t, std::string>> request = {};  // of a reply: the time and the body of its request
};

// In the order of ReportEvent::Kind.
inline constexpr const char* kReportEventKinds[] = {"fault", "invoke", "message", "call", "log", "completion"};

// Values of ReportEvent::relevance.
namespace relevance {
inline constexpr double kRepeatsSummary = 0.3;
inline constexpr double kNearFault = 2;
inline constexpr double kCarriesValue = 2.5;
inline constexpr double kDisturbed = 3;
inline constexpr double kDiffers = 1.5;  // times the novelty
inline constexpr double kWarning = 6;
inline constexpr double kCodeWithValue = 7;
inline constexpr double kRequired = 10;
}  // namespace relevance

}  // namespace gyre
