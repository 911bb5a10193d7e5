// Writes the decoded requests of a run into its directory. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/run/secrets.h"
#include "tools/trace/payloads.h"

namespace gyre {

// Masks the values of `secrets` wherever they appear. REQUIRES: the directory has the run's complete journal.
absl::Status WriteRequestsFile(const std::string& directory, const Payloads& payloads,
                               const std::vector<Secret>& secrets);

}  // namespace gyre
