// The rules for the names of nodes.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"

namespace gyre {

// Rejects a name that is empty, repeated or reserved for a client.
absl::Status CheckNodeNames(const std::vector<std::string>& names);

}  // namespace gyre
