// The events in the witness of a violated property, in words. Pure functions, any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "sim/base/json.h"

namespace gyre {

// 0 if the event lacks the field.
int64_t NumberInEvent(const Json& event, const char* field);
// Empty if the event lacks the field.
std::string TextInEvent(const Json& event, const char* field);

// `n1 sends {"type":"vote"} to n2`, in one line and not escaped. Each text of a node is cut after `columns`.
std::string EventInWords(const Json& event, size_t columns);

}  // namespace gyre
