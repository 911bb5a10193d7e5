// The number of nodes that this machine can start.
#pragma once

#include <cstdint>

#include "absl/status/status.h"

namespace gyre {

// Fails only if the nodes certainly do not fit. Call it first, because preparing very many nodes takes minutes.
absl::Status CheckNodesFit(uint64_t count);

}  // namespace gyre
