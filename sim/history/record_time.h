// Parses the times in users' own histories: numbers in any unit, durations and dates. Pure functions, any thread.
#pragma once

#include "absl/status/statusor.h"
#include "sim/base/json.h"

namespace gyre {

struct RecordTime {
  long double value = 0;  // holds every integer of 64 bits
  bool has_unit = false;  // `value` is in nanoseconds; otherwise its unit is unknown
};

// Reads 12, 1.5, "1.5", "250ms", "11:00:01.250" and dates of ISO 8601. Errors quote the value and say what to write.
absl::StatusOr<RecordTime> ReadRecordTime(const Json& json);

}  // namespace gyre
