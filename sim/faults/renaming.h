// Renaming: replaces the names of nodes in the details of a fault. Plain values, any thread.
#pragma once

#include <map>
#include <string>

#include "sim/base/json.h"

namespace gyre {

using Renaming = std::map<std::string, std::string>;

const std::string& Renamed(const std::string& name, const Renaming& renaming);
// Lists come out sorted, so that equal faults compare equal.
Json Renamed(Json json, const Renaming& renaming);

}  // namespace gyre
