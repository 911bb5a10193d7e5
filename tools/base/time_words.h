// Virtual times for a reader. `gyre journal` and JSON have the exact times. Pure functions, any thread.
#pragma once

#include <string>

#include "absl/strings/str_format.h"
#include "sim/base/time.h"

namespace gyre {

// "1.024749s", for a list in which the order of events matters.
inline std::string TimeInList(Instant time) { return absl::StrFormat("%.6fs", static_cast<double>(time.ns()) / 1e9); }

// "4.689 s", as reports write a time.
inline std::string RoundedTime(int64_t ns, int decimals = 3) {
  return absl::StrFormat("%.*f s", decimals, static_cast<double>(ns) / 1e9);
}
inline std::string ReportTime(int64_t ns) { return RoundedTime(ns, 6); }

// "1.025s", for a sentence. A time within the first millisecond has more decimals, so that it is not shown as zero.
inline std::string TimeInWords(Instant time) {
  if (time.ns() < 1'000) return ToString(time);
  if (time.ns() < 1'000'000) return TimeInList(time);
  return absl::StrFormat("%.3fs", static_cast<double>(time.ns()) / 1e9);
}

}  // namespace gyre
