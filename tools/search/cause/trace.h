// Trace: the journal, the logs and the decisions of a run as one list of events, each linked to those that it followed
// from. Plain values; a recorder belongs to the thread of its run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/run/run.h"
#include "tools/search/cause/fields.h"

namespace gyre {

// A place in Trace::events.
using EventId = uint32_t;
inline constexpr EventId kNoEvent = UINT32_MAX;

struct TraceEvent {
  enum class Kind : uint8_t { kSend, kPacket, kReceive, kDrop, kLog, kStart, kDeath, kFinding, kFault, kDecision };

  // As recorded.
  Kind kind = Kind::kSend;
  Instant time;
  uint32_t node = 0;  // the endpoint at which it happened
  uint32_t peer = 0;  // the other end of a message
  uint64_t message = 0;
  // A body, a packet's type, the reason for a drop, a log line, how a node ended, a finding's facts, a fault as
  // JSON, or the kind of a decision.
  std::string text = {};
  std::string key = {};  // of a decision; once linked also of a message's fate
  int64_t value = 0;     // of a decision; once linked also a message's delay in ns

  // As linked.
  Utterance said = {};         // of outputs
  uint64_t shape = 0;          // hash of type, booleans and the receiver's role; a delivery has that of its message
  std::string operation = {};  // of a client's request: the key of the decision to invoke it
  EventId send = kNoEvent;     // of a delivery or a drop
  EventId end = kNoEvent;      // of a message: its first delivery, or else its drop
  EventId request = kNoEvent;  // of a message: the one that it answers
  EventId answer = kNoEvent;   // of a message: the first one that answers it
  EventId repeats = kNoEvent;  // of a message: the last one with the same content, if it is sent again
  EventId trigger = kNoEvent;  // the delivery that the node had just read
  EventId root = kNoEvent;     // the client's request that it followed from
  bool is_overtaken = false;   // of a delivery: a later message of the same sender was there first

  bool is_sent() const { return kind == Kind::kSend || kind == Kind::kPacket; }
  bool is_output() const { return is_sent() || kind == Kind::kLog; }
};

struct Trace {
  std::vector<std::string> names;  // of endpoints
  std::vector<NodeRole> roles;
  std::vector<TraceEvent> events;  // in the order in which they happened
  Instant main_start;
  bool is_whole = true;  // false: the run had more events than its recorder takes

  const TraceEvent& operator[](EventId id) const { return events[id]; }
  EventId size() const { return static_cast<EventId>(events.size()); }
  bool IsClient(uint32_t endpoint) const { return roles[endpoint] == NodeRole::kClient; }
  bool IsServer(uint32_t endpoint) const { return roles[endpoint] == NodeRole::kServer; }
  // REQUIRES: the event is a message, a delivery or a drop.
  bool IsBetweenNodes(const TraceEvent& event) const { return !IsClient(event.node) && !IsClient(event.peer); }
  // The request of the operation with that key, or kNoEvent.
  EventId RequestOf(const std::string& operation) const;
  // The place of an endpoint, or names.size().
  uint32_t EndpointOf(const std::string& name) const;
};

inline constexpr size_t kMostTraceEvents = 1'000'000;

class TraceRecorder {
 public:
  explicit TraceRecorder(size_t most_events = kMostTraceEvents) : most_events_(most_events) {}

  // The recorder must outlive the run.
  void Listen(RunSurroundings* surroundings);
  // The events so far, not linked.
  Trace Take() { return std::move(trace_); }

 private:
  void Add(TraceEvent event);
  void Record(const JournalRecord& record);
  void Log(size_t node, Instant time, std::string_view bytes);

  const size_t most_events_;
  Trace trace_;
  uint64_t message_ = 0;                 // whose fate is being decided
  std::vector<std::string> open_lines_;  // of each node's log
};

// Fills in the links. They are guesses where a node reads several messages at once or acts later, by a timer.
Trace Linked(Trace trace);

// The recorded part, for the way from a child process to its parent.
Json ToJson(const Trace& trace);
// REQUIRES: ToJson wrote it.
Trace TraceFromJson(const Json& json);

}  // namespace gyre
