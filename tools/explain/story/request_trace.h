// RequestTrace: a request with all the calls that were made for it, and the faults that hit them. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/explain/story/evidence.h"

namespace gyre {

struct CallSpan {
  uint32_t call = 0;  // in the evidence's call graph
  uint32_t depth = 0;
  std::optional<size_t> fault = {};  // of the evidence's faults
  bool has_value = false;            // it carries a value that the failure names
  uint32_t skipped = kNoEndpoint;    // a container that similar requests call, and that `fault` had stopped
};

struct RequestTrace {
  std::vector<CallSpan> spans;  // each parent before its children; never empty
  int64_t from = 0;             // ns
  int64_t to = 0;
  uint64_t repeats = 0;     // later requests with the same calls and responses
  uint64_t left_out = 0;    // calls
  bool is_on_path = false;  // it wrote or passed on the failing value, or its response is the one that was wrong
};

// One trace for each call without a parent that started by `until`, in order. Of a long run, only the last ones.
std::vector<RequestTrace> RequestTracesOf(const Evidence& evidence, Instant until);

// "front did not call store, which was down". REQUIRES: span.skipped is an endpoint.
std::string SkippedCallInWords(const CallSpan& span, const Evidence& evidence);

// The first decoded call, which names the request.
const ServiceCall& MainCallOf(const RequestTrace& request, const Evidence& evidence);

}  // namespace gyre
