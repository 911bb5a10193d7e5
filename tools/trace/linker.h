// Linker: builds the messages of a Trace from events in the order in which they happened, and decides what each message
// followed from. These are gyre's only rules for that. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "tools/trace/trace.h"

namespace gyre {

// The recorded part of a TraceEvent, without copies of its texts.
struct RawEvent {
  TraceEvent::Kind kind = TraceEvent::Kind::kSend;
  Instant time;
  uint32_t node = 0;
  uint32_t peer = 0;
  uint64_t message = 0;
  std::string_view text = {};
  uint64_t position = 0;
  // Packets only.
  std::string packet_type = {};
  uint32_t size = 0;
  bool has_payload = false;  // data or a datagram, and not empty

  bool is_transfer() const { return kind <= TraceEvent::Kind::kDrop; }
};

// Fills in all of `event` except its position. Returns false for an endpoint, and for a packet that no program sent.
bool ToRawEvent(const JournalRecord& record, RawEvent* event);

class Linker {
 public:
  // `trace` is borrowed. An endpoint must be in it before the first event that names the endpoint.
  explicit Linker(Trace* trace) : trace_(*trace) {}

  // Returns the number of the message that the event sends, ends or retransmits. Otherwise returns kNoMessageNumber.
  uint32_t Add(const RawEvent& event);
  void Finish();

  // The message that `node` is reacting to at `time`, or kNoMessageNumber.
  uint32_t JustRead(uint32_t node, Instant time) const;

 private:
  // Maps IDs to message numbers. IDs mostly ascend and recent ones are looked up, so a vector beats a hash table.
  class NumberIndex {
   public:
    // Returns false, and adds nothing, unless `id` is greater than all earlier IDs.
    bool Append(uint64_t id, uint32_t number);
    uint32_t Find(uint64_t id) const;

   private:
    std::vector<std::pair<uint64_t, uint32_t>> entries_;
  };
  struct EndpointState {
    uint32_t last_read = kNoMessageNumber;
    Instant read_at;
    Instant reacted_at = Instant::Max();  // its first message after `read_at`
    NumberIndex by_id;                    // of the messages that it sent
    NumberIndex by_msg_id;
  };
  using NameNumbers = absl::flat_hash_map<std::string, uint16_t>;  // looked up only

  uint32_t Send(const RawEvent& event);
  void LinkToRequest(int64_t in_reply_to, TraceMessage* message) const;
  uint32_t End(const RawEvent& event);
  static uint16_t NumberOf(std::string_view name, NameNumbers* numbers, std::vector<std::string>* names);

  Trace& trace_;
  std::vector<EndpointState> endpoints_;
  NameNumbers types_;
  NameNumbers reasons_;
  // For IDs that are out of order, as after a restart. Looked up only.
  absl::flat_hash_map<uint64_t, uint32_t> other_ids_;
  absl::flat_hash_map<std::tuple<uint32_t, uint32_t, int64_t>, uint32_t> other_requests_;  // from, to, msg_id
};

}  // namespace gyre
