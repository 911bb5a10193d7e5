// Payloads: the bytes of a run's packets, of which the journal has only the start. They stay in memory and are never
// stored, because they may contain credentials. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_map.h"
#include "sim/history/journal.h"
#include "sim/history/packet.h"

namespace gyre {

// Bytes of packets that a run keeps in memory.
inline constexpr size_t kMaxDecodedBytes = 128u << 20;

class Payloads {
 public:
  // Packets beyond `max_bytes` are not kept.
  explicit Payloads(size_t max_bytes) : bytes_left_(max_bytes) {}

  // REQUIRES: the record comes from a running simulation, and not from a file.
  void Record(const JournalRecord& record) {
    if (record.kind != JournalRecord::Kind::kPacket) return;
    const std::string_view bytes = record.facts;
    // The journal has a short packet, unless it was masked.
    if (record.text.ends_with(bytes) || bytes.size() > bytes_left_) return;
    bytes_left_ -= bytes.size();
    by_id_.emplace(record.message.value(), bytes);
  }

  // Returns only the start of a packet that was not kept.
  std::string_view BytesOf(uint64_t id, const PacketSummary& packet) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? packet.start : found->second;
  }

 private:
  size_t bytes_left_;
  absl::flat_hash_map<uint64_t, std::string> by_id_;  // looked up only
};

}  // namespace gyre
