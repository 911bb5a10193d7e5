// Copies a checkout, with its ignored dependencies, its build directories and its repositories. One thread.
#pragma once

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "tools/base/console.h"

namespace gyre {

// Returns the commit of each repository: of the main one, whose path is empty, and of the submodules, with paths such
// as
// "/lib". Each has its own directory .git in the copy, wherever the original keeps it. Omits the stored runs.
// Unless `machine` is empty, the objects are not copied: git will find the real files below that directory.
absl::StatusOr<std::map<std::string, std::string>> CopyCheckout(const std::string& from, const std::string& to,
                                                                const std::string& machine, const Console& console);

}  // namespace gyre
