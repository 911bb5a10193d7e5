// EventScope: the events that a program's check_events is about, by its event_kinds and its event_services
// (docs/reference/properties.md). Plain values.
#pragma once

#include <bitset>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/trace/trace.h"
#include "workloads/program.h"

namespace gyre {

// A working system need not have the kinds from kDrop on.
enum class RunEventKind : uint8_t { kSend, kReceive, kRequest, kLog, kOperation, kDrop, kFault, kStart, kExit };

// In the order of RunEventKind.
inline constexpr std::string_view kRunEventKinds[] = {"send",  "receive", "request", "log", "operation",  // traffic
                                                      "drop",  "fault",                                   // the nemesis
                                                      "start", "exit"};
using EventKinds = std::bitset<std::size(kRunEventKinds)>;
inline bool Has(const EventKinds& kinds, RunEventKind kind) { return kinds[static_cast<size_t>(kind)]; }

// The endpoints of an event. Operations and faults have none, and belong to each scope.
struct EventPlace {
  uint32_t node = kNoEndpoint;  // of a request: its server
  uint32_t peer = kNoEndpoint;  // of a request: its client; of a message: its other end
  int64_t port = 0;             // of a request
};

struct EventScope {
  // An entry of event_services: "[CLIENT->]NAME[:PORT]".
  struct Service {
    std::string name;
    std::string client = {};  // empty: any
    int64_t port = 0;         // 0: any
  };

  EventKinds kinds;
  std::vector<Service> services = {};  // empty: all

  bool Contains(RunEventKind kind, const EventPlace& place, const Trace& trace) const;
  // Says which listed name is not a node of the run. Empty if all are nodes.
  std::string MissingNode(const Trace& trace) const;
};

// The scope has no kinds if the program has no check_events. An error is a mistake in the program.
absl::StatusOr<EventScope> EventScopeOf(const WorkloadDescription& description);

}  // namespace gyre
