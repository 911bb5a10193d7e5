// Directories of seed files. Any thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/run/config.h"

namespace gyre {

// The JSON files of the directory, and the seed files below it, sorted by path. An error if there are none.
absl::StatusOr<std::vector<std::string>> SeedFilesIn(const std::string& directory);

// A test runner lists the project's directories, so each new seed file would change every run. The directory of the
// seed file therefore looks empty, for as long as it has only seed files. REQUIRES: the directory exists.
void HideSeedDirectory(const std::string& seed_file, RunConfig* config);
// Undoes that if the directory now has other files too.
void ShowMixedSeedDirectory(const std::string& seed_file, RunConfig* config);

}  // namespace gyre
