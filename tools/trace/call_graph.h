// CallGraph: the calls of a run, each linked to the call that it was made for, like the spans of a distributed trace.
// Built once and then only read, by any thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "tools/trace/service_call.h"

namespace gyre {

inline constexpr uint32_t kNoCall = UINT32_MAX;

struct CallLinks {
  uint32_t parent = kNoCall;
  uint32_t previous = kNoCall;  // the call whose response the same node had just received
  std::vector<uint32_t> children = {};
  bool takes_job = false;  // it received a job from a queue
};

struct CallGraph {
  std::vector<ServiceCall> calls;        // in the order of sending
  std::vector<CallLinks> links;          // for each call; the parents form a forest
  std::vector<uint32_t> call_of_packet;  // for each message of the trace; empty if there are no calls

  uint32_t CallOf(uint32_t packet) const { return packet < call_of_packet.size() ? call_of_packet[packet] : kNoCall; }
  // A worker may wait long for a job. Its call only counts from the moment at which it gets one.
  int64_t StartOf(uint32_t call) const {
    return links[call].takes_job ? std::max(calls[call].sent, calls[call].answered) : calls[call].sent;
  }
};

CallGraph LinkCalls(std::vector<ServiceCall> calls, const Trace& trace);

// The distinct tokens of the request and the response, sorted. They point into the call.
std::vector<std::string_view> TokensOf(const ServiceCall& call);

}  // namespace gyre
