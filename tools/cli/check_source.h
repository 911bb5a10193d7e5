// Reads the histories at a path: a file, "-", or a run directory of gyre, Jepsen, Maelstrom or etcd's robustness tests.
// Any thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "checkers/check_options.h"
#include "tools/run/config.h"

namespace gyre {

struct HistorySource {
  std::string name;              // shown to the user
  std::string text;              // normalized (sim/base/text_file.h)
  std::string kind;              // of a stored run
  std::string workload_command;  // of a stored run with a workload program
  std::string test_name;         // the run's parent directory in a store, which may be named after its kind
  CheckOptions options;
  std::optional<RunConfig> run;  // of a stored run; `name` is then its directory
};

// The run directories in a store or in one of its test directories, sorted by name. Any other path is returned as is.
std::vector<std::string> HistoryPathsIn(const std::string& path);

// Errors name the path.
absl::StatusOr<HistorySource> OpenHistorySource(const std::string& path);

}  // namespace gyre
