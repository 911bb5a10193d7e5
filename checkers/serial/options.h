// The `checker_options` of the serial checker (docs/reference/serial.md). Plain values.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "sim/base/time.h"

namespace gyre {

inline constexpr char kSerialChecker[] = "serial";

struct SerialOptions {
  Json::Array observe;                        // operations without their key; never empty
  std::vector<std::string> ignore = {};       // fields, such as "size" or "look.owner"
  std::vector<std::string> exempt = {};       // operations that no fault interrupts
  std::vector<std::string> prefix_only = {};  // operations that neither overlap nor are interrupted
  Duration wait = Seconds(1);                 // for workers, after each operation
};

// REQUIRES: `json` is an object.
absl::StatusOr<SerialOptions> ReadSerialOptions(const Json& json);

}  // namespace gyre
