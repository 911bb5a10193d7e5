// TraceRecorder: records the journal, the logs and the decisions of a run in memory, for a Trace with every event. It
// belongs to the thread of its run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/net/decisions.h"
#include "tools/trace/trace.h"

namespace gyre {

inline constexpr size_t kMaxRecordedEvents = 1'000'000;

class TraceRecorder {
 public:
  explicit TraceRecorder(size_t max_events = kMaxRecordedEvents) : max_events_(max_events) {}

  void Record(const JournalRecord& record);
  void Log(size_t node, Instant time, std::string_view bytes);
  // Decisions about a message follow the call of Sending for that message.
  void Sending(MessageId message) { message_ = message.value(); }
  void Decide(const Decision& decision);

  // The endpoints and the events so far, not linked.
  Trace Take() { return std::move(trace_); }

 private:
  void Add(TraceEvent event);

  const size_t max_events_;
  Trace trace_;
  uint64_t message_ = 0;
  std::vector<std::string> open_lines_;  // of each node's log
};

// Adds the messages and all links to a recorded trace. Decisions become fields of the messages that they are about.
Trace Linked(Trace recorded);

// Serializes a recorded trace, to pass it from a child process to its parent.
Json ToJson(const Trace& recorded);
// REQUIRES: ToJson wrote it.
Trace TraceFromJson(const Json& json);

}  // namespace gyre
