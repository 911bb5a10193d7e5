// Removes from a seed file everything that belongs to its author: environment variables, installed files, and output
// that may quote a private value. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/store/seed_file.h"

namespace gyre {

// Returns the names of the private variables that stay, because the run needs them.
absl::StatusOr<std::vector<std::string>> MakeShareable(SeedFile* seed, const Console& console, std::string* notes);

}  // namespace gyre
