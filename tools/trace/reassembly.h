// Reassembles the TCP streams of a run, and decodes them into calls. Pure, any thread.
#pragma once

#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/trace/payloads.h"
#include "tools/trace/service_call.h"
#include "tools/trace/trace.h"
#include "tools/trace/traffic_gap.h"

namespace gyre {

// INVARIANT: each payload of TCP or UDP is wholly in `calls`, or has a gap, or starts a message without an end.
struct DecodedTraffic {
  std::vector<ServiceCall> calls;  // in the order of sending
  TrafficGaps gaps;
};

// A connection is decoded up to its first packet that `payloads` lacks.
DecodedTraffic DecodeTraffic(const Trace& trace, const Payloads& payloads);
// The same without a journal file. `summary_of` returns the text of the record with that number in the trace.
DecodedTraffic DecodeTraffic(const Trace& trace, const Payloads& payloads,
                             absl::FunctionRef<std::string_view(uint32_t)> summary_of);

}  // namespace gyre
