// The events of a run as check_events gets them (docs/reference/properties.md). A running simulation and a stored run
// go through the same recorder, so both give the same list, except that a stored run has lost its credentials.
// One thread.
#pragma once

#include <bitset>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/history/journal.h"
#include "sim/history/op.h"
#include "tools/run/config.h"
#include "tools/secrets/value_masker.h"
#include "tools/trace/linker.h"
#include "tools/trace/payloads.h"
#include "tools/trace/service_call.h"
#include "workloads/program.h"

namespace gyre {

inline constexpr size_t kMaxEventBytes = 128u << 20;
// The shape that each run has whose events were checked.
inline constexpr char kAnyEventShape[] = "check_events";

struct RunEvent {
  // A working system need not have the kinds from kDrop on.
  enum class Kind : uint8_t { kSend, kReceive, kRequest, kLog, kOperation, kDrop, kFault, kStart, kExit };

  Kind kind = Kind::kSend;
  Instant time;
  std::string fields = {};  // as JSON members, without `index`, `kind` and `time`
  // The kind and a few words that survive a fix and another seed: "send append", "request POST /charges".
  std::string shape = {};
  std::string masked_fields = {};        // replace `fields` in a witness; empty: those have no credentials
  Instant end = {};                      // of a request that got its response
  uint32_t invocation = History::kNone;  // of an operation: its position in the history
};

// In the order of RunEvent::Kind.
inline constexpr std::string_view kRunEventKinds[] = {"send",  "receive", "request", "log", "operation",  // traffic
                                                      "drop",  "fault",                                   // the nemesis
                                                      "start", "exit"};
using EventKinds = std::bitset<std::size(kRunEventKinds)>;
inline bool Has(const EventKinds& kinds, RunEvent::Kind kind) { return kinds[static_cast<size_t>(kind)]; }

// The kinds that the program wants; none if it has no check_events. An error is a mistake in the program.
absl::StatusOr<EventKinds> EventKindsOf(const WorkloadDescription& description);

// Appends the event as a JSON object, with `fields` in place of its own.
void AppendEvent(const RunEvent& event, size_t index, std::string_view fields, std::string* text);

class EventRecorder {
 public:
  // `config` is borrowed.
  EventRecorder(const RunConfig* config, EventKinds kinds);
  EventRecorder(const EventRecorder&) = delete;
  EventRecorder& operator=(const EventRecorder&) = delete;

  void Record(const JournalRecord& record);
  void Log(const std::string& node, Instant time, std::string_view bytes);

  // Both return the events in order. The error is "resource exhausted" if they exceed kMaxEventBytes.
  absl::StatusOr<std::vector<RunEvent>> Finish(const History& history);
  // REQUIRES: nothing was recorded.
  absl::StatusOr<std::vector<RunEvent>> ReadStored(const std::string& directory, const History& history);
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
  const EventKinds kinds_;
  Trace trace_;
  Linker linker_{&trace_};
  Payloads payloads_{kMaxDecodedBytes};
  std::vector<std::string> texts_;  // by message number: the body or packet summary, if a later event needs it
  std::vector<RunEvent> of_journal_;
  std::map<std::string, std::vector<LoggedLine>> logs_;  // by node; the last line is unfinished
  std::map<ConnectionId, uint64_t> connections_;         // their numbers
  ValueMasker masker_ = MaskerOf(config_.secrets);
  size_t bytes_ = 0;
  size_t masked_requests_ = 0;
};

}  // namespace gyre
