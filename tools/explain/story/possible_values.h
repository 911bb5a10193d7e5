// What a register of lin-kv could hold at each time: the values with which some order of all that its clients had seen
// until then ends. Pure, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/check_options.h"
#include "sim/history/op.h"

namespace gyre {

struct PossibleValues {
  Instant from;
  std::vector<std::string> values;  // JSON; "absent": there was no such key
};

// Of the key, until the operation with an entry at `last` had ended. Only changes; none if there are too many orders.
std::vector<PossibleValues> PossibleValuesOf(const History& history, const Json& key, uint32_t last, Parity parity);

}  // namespace gyre
