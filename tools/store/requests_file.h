// Writes the decoded requests of a run into its directory. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/run/secrets.h"
#include "tools/secrets/value_masker.h"
#include "tools/trace/payloads.h"

namespace gyre {

// `secrets` and `masker` are as in MaskCalls. Masks the credentials of the requests in the nodes' logs too.
// REQUIRES: the directory has the run's complete journal.
absl::Status WriteRequestsFile(const std::string& directory, const Payloads& payloads,
                               const std::vector<Secret>& secrets, ValueMasker* masker);

}  // namespace gyre
