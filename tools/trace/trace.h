// Trace: a finished run as linked messages, and the events that are not about messages. Stories, plots and the page all
// use it, so they agree on what followed from what. Messages have no bodies, so that millions of them fit. It is built
// once (linker.h) and then only read, by any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "sim/history/journal.h"

namespace gyre {

enum class Fate : uint8_t { kTaken, kLost, kUnderWay };

inline constexpr uint32_t kNoMessageNumber = UINT32_MAX;
inline constexpr uint32_t kNoEndpoint = UINT32_MAX;

// An index into Trace::events.
using EventId = uint32_t;

// One message, or one packet between the nodes' TCP and UDP sockets. A duplicated message ends with its first delivery.
// TCP's acknowledgements are left out: no program sent them.
struct TraceMessage {
  int64_t sent = 0;           // ns of the journal's time
  int64_t ended = 0;          // when it was delivered or lost; `sent` while it is in flight
  uint64_t position = 0;      // of the record of its sending, in the file
  uint64_t end_position = 0;  // of the record of its delivery or loss
  uint64_t id = 0;
  uint32_t from = 0;  // endpoints
  uint32_t to = 0;
  uint32_t cause = kNoMessageNumber;  // the request that it answers, or otherwise `read`
  uint32_t read = kNoMessageNumber;   // the message that its sender had just received
  uint32_t size = 0;                  // of a packet: the bytes that a program sent
  uint16_t type = 0;                  // index into Trace::types
  uint16_t lost = 0;                  // index into Trace::reasons, if kLost or `sent_again`
  Fate fate = Fate::kUnderWay;
  bool is_packet = false;
  bool is_response = false;  // `cause` is its request
  bool sent_again = false;   // a packet that was lost at first
};

struct TraceEndpoint {
  std::string name;
  NodeRole role = NodeRole::kServer;
  uint64_t messages = 0;  // from it or to it
};

struct TraceEvent {
  enum class Kind : uint8_t { kSend, kPacket, kReceive, kDrop, kStart, kDeath, kFinding, kFault, kHold, kPhase };

  Kind kind = Kind::kSend;
  Instant time;
  uint32_t node = 0;  // the endpoint at which it happened
  uint32_t peer = 0;  // the other end of a message
  uint64_t message = 0;
  std::string text = {};   // how a node ended, a fault as JSON, or a phase
  std::string facts = {};  // of a finding, as JSON
  uint64_t position = 0;   // of its record, in the file
};

// In the order of TraceEvent::Kind. The page's JSON has these names.
inline constexpr std::string_view kEventKinds[] = {"send",  "packet",  "receive", "drop", "start",
                                                   "death", "finding", "fault",   "hold", "phase"};
inline std::string_view ToString(TraceEvent::Kind kind) { return kEventKinds[static_cast<size_t>(kind)]; }

struct Trace {
  static constexpr size_t kBlock = 512;  // messages for each element of `latest_ends`

  std::vector<TraceEndpoint> endpoints;
  std::vector<TraceMessage> messages;  // in the order of sending
  std::vector<TraceEvent> events;      // in the order in which they happened
  std::vector<std::string> types;
  std::vector<std::string> reasons;
  std::vector<int64_t> latest_ends;  // of the messages up to the end of each block
  Instant main_start;                // the times of faults count from here
  int64_t end = 0;                   // the last record's time
  bool has_packets = false;          // the nodes had sockets to each other
  uint64_t records = 0;
  uint64_t events_left_out = 0;  // beyond the limit
  std::string path;              // of the journal, which has the bodies
  std::string damage;            // why the journal ends early; empty if it is complete

  const TraceEvent& operator[](EventId id) const { return events[id]; }
  EventId size() const { return static_cast<EventId>(events.size()); }
  bool IsClient(uint32_t endpoint) const { return endpoints[endpoint].role == NodeRole::kClient; }
  bool IsServer(uint32_t endpoint) const { return endpoints[endpoint].role == NodeRole::kServer; }
  // Adds the endpoint, or replaces the one that reserved the index for a container.
  void SetEndpoint(uint32_t index, TraceEndpoint endpoint) {
    (index < endpoints.size() ? endpoints[index] : endpoints.emplace_back()) = std::move(endpoint);
  }
  // The index of a node, client or service, or kNoEndpoint.
  uint32_t EndpointOf(std::string_view name) const;

  // The first message that may be in flight at `from` or later. All earlier messages have ended by then.
  size_t FirstUnderWay(int64_t from) const;
  // The first that was sent at `time` or later.
  size_t FirstSent(int64_t time) const;
  // The bytes of a message's body; of a packet its summary, as the journal has it.
  absl::StatusOr<std::string> Body(size_t message) const;
};

// Progress of ReadTrace, in bytes; other threads read it.
struct TraceProgress {
  std::atomic<uint64_t> done{0};
  std::atomic<uint64_t> all{1};
  std::atomic<bool> cancelled{false};
};

// A truncated or damaged journal is read up to the damage, and `damage` says why. A file that is not a journal of this
// version is an error.
absl::StatusOr<std::unique_ptr<Trace>> ReadTrace(const std::string& path, TraceProgress* progress = nullptr);

// Reads many bodies of one trace. In ascending order they cost one pass over the file. One thread.
class BodyReader {
 public:
  explicit BodyReader(const Trace& trace) : trace_(trace) {}
  // Valid until the next call.
  absl::StatusOr<std::string_view> Read(size_t message);

 private:
  const Trace& trace_;
  std::unique_ptr<JournalReader> reader_;
};

}  // namespace gyre
