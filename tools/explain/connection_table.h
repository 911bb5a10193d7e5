// The connections that a run's nodes made to each other, as a table. One thread.
#pragma once

#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "sim/base/time.h"

namespace gyre {

// Selects the connections to show. The defaults select all.
struct ConnectionFilter {
  std::string node;  // is one of the two ends
  Instant from;      // open at some time between the two, both included
  Instant to = Instant::Max();
  bool json = false;  // each line is a JSON object, and there is no heading
};

// Calls `print` with each line of the table (without newline, escaped for terminals): its heading, and a line for each
// TCP connection and each pair of ports that exchanged datagrams, in the order in which they began.
absl::Status PrintConnections(const std::string& path, const ConnectionFilter& filter,
                              absl::FunctionRef<void(std::string_view line)> print);

}  // namespace gyre
