// ServiceCall: one decoded request from a node to another, with its response. A failed run stores its calls in
// requests.jsonl (docs/reference/file-formats.md). Plain values, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "tools/trace/trace.h"

namespace gyre {

inline constexpr char kRequestsFile[] = "requests.jsonl";

struct ServiceCall {
  enum class Outcome : uint8_t {
    kOk,
    kError,      // the response reports a failure
    kOneWay,     // delivered, and the protocol has no response
    kStreaming,  // the response had not ended when the run did
    kUndecoded,  // the decoder lost its place, and the rest of the connection has no calls
    kRefused,
    kClosed,     // by the server, before the response was complete
    kAbandoned,  // the client closed the connection, or cancelled the request, before the response was complete
    kLost,       // the request never arrived
    kNoResponse,
  };
  static constexpr int64_t kNever = -1;

  uint32_t from = 0;  // endpoints
  uint32_t to = 0;
  int64_t port = 0;
  std::string protocol = {};  // "tcp" for a failed attempt to connect
  // These texts come from users' programs. Credentials are masked, but nothing is escaped.
  std::string request = {};
  std::string request_body = {};
  std::string response = {};
  std::string response_body = {};
  Outcome outcome = Outcome::kOk;
  std::string dropped = {};  // why a packet was dropped, even if TCP delivered it later: "partition"
  bool has_credentials = false;
  std::vector<std::string> masked_values = {};  // never stored
  bool is_unfinished = false;                   // the server sent only the start of the response
  bool is_cancelled = false;                    // the client abandoned this request, but not its connection
  // In ns of the journal's time. `sent` includes the time to connect.
  int64_t sent = 0;
  int64_t received = kNever;
  int64_t answered = kNever;
  int64_t ended = 0;
  // The lines at the start of each body that are HTTP headers.
  int64_t request_headers = 0;
  int64_t response_headers = 0;
  std::vector<uint32_t> packets = {};  // numbers in the trace, ascending; never empty
  // The values of an SQL or Redis call, as in WireMessage::values.
  std::string parameters = {};
  std::string rows = {};

  bool has_failed() const { return outcome == Outcome::kError || outcome >= Outcome::kRefused; }
  bool is_opaque() const { return protocol == "tls" || protocol == "tcp" || request.empty(); }
};

// The list of ServiceCall::parameters or ServiceCall::rows, and back.
Json ValuesToJson(std::string_view values);
std::string ValuesFromJson(const Json& list);

Json ToJson(const ServiceCall& call, const Trace& trace);

absl::Status WriteServiceCalls(const std::string& path, const std::vector<ServiceCall>& calls, const Trace& trace);
// Leaves out calls whose packets a truncated journal lacks.
absl::StatusOr<std::vector<ServiceCall>> ReadServiceCalls(const std::string& path, const Trace& trace);

}  // namespace gyre
