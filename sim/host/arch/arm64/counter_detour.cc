#include "sim/host/arch/counter_detour.h"

namespace gyre {

// Each read traps on this architecture.
std::optional<CounterDetour> DetourOfCounter(absl::Span<const uint8_t>, uint64_t, const TrapSite&, uint64_t) {
  return std::nullopt;
}

}  // namespace gyre
