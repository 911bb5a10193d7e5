// TrafficGap: traffic from one node to a port of another that the decoded calls do not wholly show. A run that stores
// its calls stores its gaps in gaps.json (docs/reference/file-formats.md). Plain values, any thread.
#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "tools/trace/trace.h"
#include "tools/wire/wire_gap.h"

namespace gyre {

inline constexpr char kGapsFile[] = "gaps.json";

struct TrafficGap {
  WireGap reason = WireGap::kUnknownProtocol;  // never kNone
  uint32_t client = 0;                         // endpoints
  uint32_t server = 0;
  int64_t port = 0;

  auto operator<=>(const TrafficGap&) const = default;
};
using TrafficGaps = std::set<TrafficGap>;

// Both are clauses: "the traffic is encrypted" and "Turn TLS off in this test". A remedy may be empty.
struct GapWords {
  const char* cause;
  const char* remedy;
};
GapWords WordsOfGap(WireGap reason);

absl::Status WriteTrafficGaps(const std::string& path, const TrafficGaps& gaps, const Trace& trace);
absl::StatusOr<TrafficGaps> ReadTrafficGaps(const std::string& path, const Trace& trace);

}  // namespace gyre
