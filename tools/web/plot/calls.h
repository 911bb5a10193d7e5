// What a history's pictures are drawn from, in addition to its operations: the spans of time in which a fault
// was at work. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/op.h"
#include "tools/trace/operation.h"

namespace gyre {

struct FaultWindow {
  std::string name;  // "partition", "kill"
  Instant from;
  Instant to;  // the history's last entry if it never ended
};
// In the order of their beginnings.
std::vector<FaultWindow> FaultWindowsOf(const History& history);

// The last entry's time; 0 if there is none.
Instant EndOf(const History& history);

// The sorted names of the functions that were called.
std::vector<std::string_view> FunctionsOf(const std::vector<Operation>& calls);

}  // namespace gyre
