// Reads and writes the stacks.json of a stored run (docs/reference/file-formats.md). Any thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/tracee/code_event.h"

namespace gyre {

inline constexpr char kStacksFile[] = "stacks.json";

// A run without events has no such file.
absl::Status WriteStacks(const std::string& directory, const std::vector<CodeEvent>& events);
absl::StatusOr<std::vector<CodeEvent>> ReadStacks(const std::string& directory);

}  // namespace gyre
