// The outcome of an operation for a reader. Pure, any thread.
#pragma once

#include <string_view>

#include "sim/history/op.h"

namespace gyre {

// Histories and JSON keep Jepsen's name for an unknown outcome, which is "info".
inline std::string_view OutcomeInWords(OpType type) { return type == OpType::kInfo ? "unknown" : ToString(type); }

}  // namespace gyre
