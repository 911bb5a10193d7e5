// Writes the decoded requests of a run into its directory. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/run/secrets.h"
#include "tools/secrets/masking.h"
#include "tools/trace/payloads.h"

namespace gyre {

// `secrets` and `masker` are as in MaskCalls.
// REQUIRES: the directory has the run's complete journal.
absl::Status WriteRequestsFile(const std::string& directory, const Payloads& payloads,
                               const std::vector<Secret>& secrets, ValueMasker* masker);

// Masks those values in the logs of the nodes.
absl::Status MaskNodeLogs(const std::string& directory, const ValueMasker& masker);

}  // namespace gyre
