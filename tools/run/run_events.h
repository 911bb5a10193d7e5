// The events of a run as check_events gets them (docs/reference/properties.md). A running simulation and a stored run
// go through the same recorder, so both give the same list, except that a stored run has lost its credentials.
// One thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/history/journal.h"
#include "sim/history/op.h"
#include "tools/run/config.h"
#include "tools/run/event_scope.h"
#include "tools/secrets/value_masker.h"
#include "tools/trace/linker.h"
#include "tools/trace/payloads.h"
#include "tools/trace/service_call.h"
#include "tools/trace/traffic_gap.h"

namespace gyre {

inline constexpr size_t kMaxEventBytes = 128u << 20;
// The shape that each run has whose events were checked.
inline constexpr char kAnyEventShape[] = "check_events";

struct RunEvent {
  using Kind = RunEventKind;

  Kind kind = Kind::kSend;
  Instant time;
  std::string fields = {};  // as JSON members, without `index`, `kind` and `time`
  // The kind and a few words that survive a fix and another seed: "send append", "request POST /charges".
  std::string shape = {};
  EventPlace place = {};
  std::string masked_fields = {};        // replace `fields` in a witness; empty: those have no credentials
  Instant end = {};                      // of a request that got its response
  uint32_t invocation = History::kNone;  // of an operation: its position in the history
};

// Appends the event as a JSON object, with `fields` in place of its own.
void AppendEvent(const RunEvent& event, size_t index, std::string_view fields, std::string* text);

class EventRecorder {
 public:
  // `config` is borrowed. The recorder keeps the events of all `scopes`.
  EventRecorder(const RunConfig* config, std::vector<EventScope> scopes);
  EventRecorder(const EventRecorder&) = delete;
  EventRecorder& operator=(const EventRecorder&) = delete;

  void Record(const JournalRecord& record);
  void Log(const std::string& node, Instant time, std::string_view bytes);

  // Both return the events in order. The error is "resource exhausted" if they exceed kMaxEventBytes.
  absl::StatusOr<std::vector<RunEvent>> Finish(const History& history);
  // REQUIRES: nothing was recorded.
  absl::StatusOr<std::vector<RunEvent>> ReadStored(const std::string& directory, const History& history);
  bool IsIn(const EventScope& scope, const RunEvent& event) const {
    return scope.Contains(event.kind, event.place, trace_);
  }
  // After those calls: why the events lack something that happened in the scope, with the remedy. Otherwise empty.
  std::string WhyIncomplete(const EventScope& scope) const;
  // After those calls, it has the credentials of the requests, and the secrets that a program can read.
  const ValueMasker& masker() const { return masker_; }
  // The requests that were masked before they were stored.
  size_t masked_requests() const { return masked_requests_; }

 private:
  struct LoggedLine {
    Instant time;  // of its first byte
    std::string text;
  };

  bool IsNode(uint32_t endpoint) const;
  std::string NameField(std::string_view field, uint32_t endpoint) const;
  void RecordMessage(const RawEvent& event, uint32_t number);
  void Add(RunEvent event, std::vector<RunEvent>* events);
  std::string FieldsOfRequest(const ServiceCall& call);
  void AddRequest(const ServiceCall& masked, const ServiceCall& plain, std::vector<RunEvent>* events);
  void AddLines(std::vector<RunEvent>* events);
  void AddOperations(const History& history, std::vector<RunEvent>* events);
  // `masked` and `plain` are the same calls.
  absl::StatusOr<std::vector<RunEvent>> Merge(const std::vector<ServiceCall>& masked,
                                              const std::vector<ServiceCall>& plain, const History& history);

  const RunConfig& config_;
  const std::vector<EventScope> scopes_;
  EventKinds kinds_;  // of all scopes
  Trace trace_;
  Linker linker_{&trace_};
  Payloads payloads_{kMaxDecodedBytes};
  std::vector<std::string> texts_;  // by message number: the body or packet summary, if a later event needs it
  std::vector<RunEvent> of_journal_;
  std::map<std::string, std::vector<LoggedLine>> logs_;  // by node; the last line is unfinished
  std::map<ConnectionId, uint64_t> connections_;         // their numbers
  std::map<uint32_t, std::set<int64_t>> ports_;          // that got requests, by server
  std::map<std::string, uint64_t> log_bytes_;            // by node
  absl::StatusOr<TrafficGaps> gaps_ = TrafficGaps();     // an error if a stored run does not have them
  ValueMasker masker_ = MaskerOf(config_.secrets);
  size_t bytes_ = 0;
  size_t masked_requests_ = 0;
};

}  // namespace gyre
