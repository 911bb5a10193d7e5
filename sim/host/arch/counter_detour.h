// Code that serves a read of the cycle counter from the clock page, with the result that its trap would have. Each
// architecture has its own file of this function. Functions of values; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/types/span.h"
#include "sim/host/arch/instructions.h"

namespace gyre {

struct CounterDetour {
  static constexpr uint64_t kJumpBytes = 5;

  std::string code;   // for the slot
  uint64_t trap = 0;  // the address in that code of a trap like the original one, for a read at the page's limit
  std::vector<uint8_t> jump;  // replaces the site and the start of the code after it
};

// `code` is at `address`, and surrounds the site. Returns nullopt if some of that code may jump into the replaced
// bytes, or if these bytes cannot move to `slot`.
std::optional<CounterDetour> DetourOfCounter(absl::Span<const uint8_t> code, uint64_t address, const TrapSite& site,
                                             uint64_t slot);

}  // namespace gyre
