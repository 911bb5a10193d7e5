// Durations in the descriptions of faults. A history has the exact values. Pure, any thread.
#pragma once

#include <string>

#include "sim/base/time.h"

namespace gyre {

using TimeFormat = std::string (*)(Duration);

// "1.564s", or "3 days". A time below 10 ms stays exact.
inline std::string RoundedText(Duration time) {
  if (time >= Seconds(120)) return RoughTime(time);
  return ToString(time < Milliseconds(10) ? time : Milliseconds((time.ns() + 500'000) / 1'000'000));
}

}  // namespace gyre
