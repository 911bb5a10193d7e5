// Finds the text of the histories that a path stands for: a file, "-", or the folder of a run of gyre, Jepsen,
// Maelstrom or etcd's robustness tests. Any thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "checkers/check_options.h"

namespace gyre {

struct HistorySource {
  std::string name;       // for people
  std::string text;       // normalized (sim/base/text_file.h)
  std::string kind;       // of a stored run
  std::string test_name;  // the folder above a run's in a store, which may be named after its kind
  CheckOptions options;
};

// The folders of all runs in a store, or in its folder for one test, by name. Any other path stands for itself.
std::vector<std::string> HistoryPathsIn(const std::string& path);

// Errors name the path.
absl::StatusOr<HistorySource> OpenHistorySource(const std::string& path);

}  // namespace gyre
