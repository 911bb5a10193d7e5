// The sizes of faults that a shrinker can reduce: the length of an outage, and the distance of a clock jump. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

// Shorter faults are easy to read as they are.
inline constexpr Duration kLongFault = Seconds(10);

struct FaultSize {
  enum class Kind : uint8_t { kLength, kJump };
  Kind kind = Kind::kLength;
  size_t fault = 0;  // the index of its beginning
  std::string node;  // whose clock jumps
  Duration size;     // of a jump: in either direction
};

// The smallest size that was found to fail, and the largest size below it that was tried and did not fail.
struct Threshold {
  FaultSize failing;
  Duration passing;
  std::string noun;  // of the fault: "kill"
  bool is_backwards = false;
};

// Sizes that are large enough to be worth a search.
std::vector<FaultSize> LargeSizesOf(const RunConfig& config);

// The ways to make a fault shorter. A failure may depend on what happens early in the fault, or late.
enum class Cut : uint8_t {
  kScale,  // everything during the fault moves closer together
  kTail,   // everything after the new end happens at that end, or is dropped if it is an operation
};
// Later faults and operations move up by the removed time. `main_start` is when the main phase began.
RunConfig WithSize(RunConfig config, const FaultSize& fault, Duration size, Cut cut, Instant main_start);
// The same for any span of the main phase.
RunConfig WithStretch(RunConfig config, std::pair<Duration, Duration> span, Duration size, Cut cut, Instant main_start);

Threshold ThresholdOf(const RunConfig& config, const FaultSize& failing, Duration passing);

}  // namespace gyre
