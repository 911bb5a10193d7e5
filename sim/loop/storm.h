// Detects a storm of messages in a run that is already invalid. Pure functions.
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

}  // namespace gyre
