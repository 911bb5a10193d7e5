// Reassembles the TCP streams of a run, and decodes them into calls. Pure, any thread.
#pragma once

#include <vector>

#include "tools/trace/payloads.h"
#include "tools/trace/service_call.h"
#include "tools/trace/trace.h"

namespace gyre {

// Returns the calls in the order of sending. A connection is decoded up to its first packet that `payloads` lacks.
std::vector<ServiceCall> DecodeServiceCalls(const Trace& trace, const Payloads& payloads);

}  // namespace gyre
