// Proves that a loop does nothing but count its rounds: no jump and no address follows from the count. Such a loop
// never ends by itself, so a thread in it may be given any count that it would come to. Functions of values; any
// thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "sim/host/arch/data_flow.h"

namespace gyre {

// Bytes of memory and registers, by address.
using LoopValues = std::map<uint64_t, uint8_t>;

struct LoopCounter {
  uint64_t at = 0;
  uint64_t size = 0;  // in bytes
  uint64_t value = 0;
  bool counts_down = false;
};

// The bytes that a round reads before it writes them: all that it takes over from the round before.
std::set<uint64_t> InputsOf(const std::vector<DataFlow>& round);

// The one input that will ever change, if each round adds 1 to it or takes 1 away. `before` and `after` have the
// inputs at both ends of `round`.
std::optional<LoopCounter> FindLoopCounter(const std::vector<DataFlow>& round, const LoopValues& before,
                                           const LoopValues& after);

// A later count that follows from `turn` alone, and lies further on in later turns. Nothing if the counter has 64 bits
// and is beyond it; one of 32 wraps within seconds, and comes to every value.
std::optional<uint64_t> CountOfTurn(const LoopCounter& counter, uint64_t turn);

}  // namespace gyre
