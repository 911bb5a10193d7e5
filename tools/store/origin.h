// RunOrigin: where and by whom a run was recorded, so that its directory can be replayed elsewhere. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/base/json.h"
#include "tools/run/config.h"

namespace gyre {

struct RunRecord;

struct RunOrigin {
  std::string project;  // the root of the checkout
  std::string store;    // the parent of the run's directory
  std::string home;
  uint32_t user = 0;  // as the nodes saw it
  uint32_t group = 0;
  std::string account;  // the user's line in /etc/passwd
  std::string kernel;
  std::string cpu;
};

// The origin of a run of `config` in this process, without its store.
RunOrigin OriginOf(const RunConfig& config);

// The directory, or the parent in its repository, that corresponds to the recorded project.
absl::StatusOr<std::string> CheckoutForRun(const RunRecord& record, const std::string& directory);

// Makes the run use the files of other directories. Its nodes still see them at the recorded paths.
void ApplyMoves(const Relocation& moves, RunRecord* record);

// Adapts the record of the run in `directory` to this checkout, home directory and user. `project` names the checkout.
// If it is empty, the checkout is the one around the run or around the current directory that has the run's files.
void Relocate(const std::string& directory, const std::string& project, RunRecord* record);

}  // namespace gyre
