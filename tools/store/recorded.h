// What replay and the searches start from: a run in the store, or one that was kept in a file. Plain values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/store/seed_file.h"

namespace gyre {

struct Recorded {
  RunRecord record;
  std::string store;                      // its directory; empty: it is a seed file
  std::optional<SeedExpectation> expect;  // of a seed file
  std::optional<SavedFailure> failure;    // of the seed file, or else of the run if it is invalid
};

// `place` is a directory of the store or a seed file. `project` is as for Relocate. Errors are one sentence.
absl::StatusOr<Recorded> ReadRecorded(const std::string& place, const std::string& project = "");

// How a replay gets the containers of a compose run.
struct StackOfReplay {
  std::vector<std::string> archives = {};  // of --images
  bool is_recorded = false;                // run the recorded containers, whatever the project has now
};

// The configuration that replays a stored one: with its secrets, and with the services and images that its compose
// project has now, as a replay of nodes runs the programs that are there now. If the project cannot be read, it has the
// recorded containers, and `notes` says why.
absl::StatusOr<RunConfig> ConfigOfReplay(const RunConfig& stored, const StackOfReplay& stack,
                                         std::vector<std::string>* notes);

}  // namespace gyre
