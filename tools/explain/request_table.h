// Lists the decoded requests of a stored run, for `gyre journal --requests`. One thread.
#pragma once

#include <string>
#include <string_view>

#include "tools/explain/journal_text.h"

namespace gyre {

// Calls `print` with one line for each request. The filter's type is a protocol.
absl::Status PrintRequests(const std::string& directory, const JournalFilter& filter,
                           absl::FunctionRef<void(std::string_view line)> print);

}  // namespace gyre
