// Saves a stored run, a pack or a seed file as a seed file. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/run/worker_pool.h"
#include "tools/store/seed_file.h"

namespace gyre {

struct SaveOptions {
  std::string story =
      Option(&story, "", {.name = "story", .takes = "TEXT", .help = "Description to save with the run"});
  bool update = Option(&update, false, {.name = "update", .help = "Replace the run in FILE, or record its fix"});
  std::string rename =
      Option(&rename, "", {.name = "rename", .takes = "OLD=NEW", .help = "With --update: the test has a new name"});
  bool regression = Option(&regression, false, {.name = "regression", .help = "Expect a valid run, as after a fix"});
  uint64_t nearby =
      Option(&nearby, 48, {.name = "nearby", .takes = "N", .help = "Maximum variants to measure", .max = 100'000});
  JobOptions pool;
};

struct SavedSeed {
  std::string path;
  SeedExpectation expect;
  std::optional<SeedExpectation> replaced;  // an update has changed this expectation
  bool awaits_fix = false;
  std::string notes;  // lines about private values and variants
};
// The lines to print.
std::string ToString(const SavedSeed& saved);

// The error is "aborted" if an update finds that the failure no longer occurs.
absl::StatusOr<SavedSeed> SaveFailure(const std::string& place, const std::string& path, const SaveOptions& options,
                                      const Console& console);

}  // namespace gyre
