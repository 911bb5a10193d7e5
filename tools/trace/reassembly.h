// Reassembles the TCP streams of a run, and decodes them into calls. Pure, any thread.
#pragma once

#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/trace/payloads.h"
#include "tools/trace/service_call.h"
#include "tools/trace/trace.h"

namespace gyre {

// Returns the calls in the order of sending. A connection is decoded up to its first packet that `payloads` lacks.
std::vector<ServiceCall> DecodeServiceCalls(const Trace& trace, const Payloads& payloads);
// The same without a journal file. `summary_of` returns the text of the record with that number in the trace.
std::vector<ServiceCall> DecodeServiceCalls(const Trace& trace, const Payloads& payloads,
                                            absl::FunctionRef<std::string_view(uint32_t)> summary_of);

}  // namespace gyre
