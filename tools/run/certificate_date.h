// Chooses the date of a run from the certificates of its project, so that it is the same on any day. One thread.
#pragma once

#include <optional>
#include <string>

#include "tools/run/date.h"

namespace gyre {

// A date at which the certificates below `project` are valid. Returns nullopt if they are valid at `usual`.
std::optional<Date> DateOfCertificates(const std::string& project, Date usual);

}  // namespace gyre
