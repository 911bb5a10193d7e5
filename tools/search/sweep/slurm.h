// Slurm's commands, as far as a sweep needs them: submit a job array, watch it, cancel it. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "absl/status/statusor.h"

namespace gyre {

// The number of task indexes that one array can use: the cluster's MaxArraySize, or its max_array_tasks if that is
// smaller. Slurm's default if scontrol does not respond. At least 1.
uint64_t SlurmArraySize();

// Submits one array that runs `sh SCRIPT JOB` for each of `jobs`, at most `at_once` at a time. Returns the array's id.
// REQUIRES: `jobs` is sorted and not empty, and its numbers differ by less than SlurmArraySize().
absl::StatusOr<std::string> SubmitSlurmArray(const std::string& script, std::span<const uint64_t> jobs,
                                             std::optional<uint64_t> at_once);

// Whether a task of the array is pending or running. If squeue fails, the error is its message.
absl::StatusOr<bool> IsSlurmArrayQueued(const std::string& id);

absl::Status CancelSlurmArray(const std::string& id);

}  // namespace gyre
