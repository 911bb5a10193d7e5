// The events in the witness of a violated property, in words. Pure functions, any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "sim/base/json.h"

namespace gyre {

// `n1 sends {"type":"vote"} to n2`, in one line and not escaped. Each text of a node is cut after `columns`.
std::string EventInWords(const Json& event, size_t columns);

}  // namespace gyre
