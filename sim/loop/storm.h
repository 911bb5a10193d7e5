// Detects a storm of messages. Plain values.
#pragma once

#include <cstdint>

#include "sim/base/time.h"

namespace gyre {

// A run's totals at one moment.
struct RunTotals {
  Instant time;
  uint64_t messages = 0;
  uint64_t operations = 0;
};

// Whether the nodes have sent far more than any protocol needs. For each operation, every node may send ten messages to
// every other. It may also send one every 100 us, as in heartbeats to a hundred others every 10 ms. A node that answers
// each message with several is always busy, and sends several every 50 us.
inline bool IsStormBetween(const RunTotals& before, const RunTotals& now, uint64_t nodes) {
  constexpr uint64_t kAtLeast = 100'000;
  constexpr uint64_t kToEachOther = 10;
  constexpr uint64_t kNsForEachMessage = 100'000;
  const auto ns = static_cast<uint64_t>((now.time - before.time).ns());
  const uint64_t allowed =
      ((now.operations - before.operations) * nodes * kToEachOther + ns / kNsForEachMessage) * nodes;
  return now.messages - before.messages >= kAtLeast + allowed;
}

// Detects a backlog of unread messages that keeps growing while the nodes send at full speed. The backlog after a pause
// grows only once, and that of a node that hangs grows slowly.
class BacklogWatch {
 public:
  bool IsDue(uint64_t messages) const { return messages >= last_.messages + kMessagesBetweenChecks; }

  // For each operation, every node may send ten messages to every other.
  bool Multiplies(const RunTotals& now, uint64_t backlog, uint64_t nodes) {
    const bool is_fast =
        static_cast<uint64_t>((now.time - last_.time).ns()) < (now.messages - last_.messages) * kNsOfFastMessage;
    last_ = now;
    if (!is_fast) growths_ = 0;
    if (!is_fast || backlog > largest_ + largest_ / 5) {
      largest_ = backlog;
      growths_ += is_fast ? 1 : 0;
    }
    return growths_ >= kGrowths && backlog >= kLargeBacklog + 10 * (now.operations + 1) * nodes * nodes;
  }

 private:
  static constexpr uint64_t kMessagesBetweenChecks = 5'000;
  static constexpr uint64_t kNsOfFastMessage = 200'000;
  static constexpr uint64_t kLargeBacklog = 20'000;
  static constexpr uint64_t kGrowths = 4;

  RunTotals last_;
  uint64_t largest_ = 0;
  uint64_t growths_ = 0;
};

}  // namespace gyre
