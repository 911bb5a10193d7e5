// Writes a run with every file that it needs into one file, and replays that file to find the private inputs that the
// run can do without. One thread.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/store/run_record.h"

namespace gyre {

struct PackedRun {
  RunRecord record;           // of the pack's replay, with the values of secrets
  bool is_other_run = false;  // the blanks have changed the digest
  bool has_same_calls = false;
  bool has_output = true;
  std::vector<std::string> needed;  // private files and variables that the pack stores
  std::vector<std::string> own_files;
  std::vector<std::string> blanks;        // files, and variables as "$NAME"
  std::vector<std::string> secret_files;  // left out
  size_t system_files = 0;
  size_t images = 0;
};

// Packs the stored run or seed file `place` into the new file `path`. The files in `included` are packed as they are.
absl::StatusOr<PackedRun> PackRun(const std::string& place, const std::string& path,
                                  const std::vector<std::string>& included, const Console& console);

}  // namespace gyre
