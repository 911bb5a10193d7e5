// SeedFile: a run worth running again, in one file: what run.json has, what must come of it, and its story. Paths in
// the file are relative to it, so that it can be kept beside the program. Its reader and writer. Plain values.
#pragma once

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "tools/store/run_record.h"
#include "tools/store/saved_failure.h"

namespace gyre {

// What must come of a run: its verdict, and the kind of its first anomaly.
struct SeedExpectation {
  Validity valid = Validity::kUnknown;
  std::string anomaly;  // "": none

  bool operator==(const SeedExpectation& other) const = default;
};
SeedExpectation ExpectationOf(const RunSummary& summary);
std::string ToString(const SeedExpectation& expectation);  // "invalid (lost)", "valid"
// Whether the result of a replay must be the expected one. A failure need not come again if gyre's rules have changed;
// but a program that is expected to be right must be right under any rules.
bool MustHold(const SeedExpectation& expectation, const RunRecord& recorded);

struct SeedFile {
  RunRecord record;  // its paths absolute; its environment without what is the caller's
  SeedExpectation expect;
  std::string story;
  std::optional<SavedFailure> failure;  // stays when a passing run replaces the failing one
};

// The text of a seed file at `path`, a line for each member so that changes can be read.
std::string ToText(const SeedFile& seed, const std::string& path);
// Paths and the caller's variables (PATH, LD_LIBRARY_PATH) are filled in. Errors name the file.
absl::StatusOr<SeedFile> ReadSeedFile(const std::string& path);
// The same for a file at `path` that has this text. The file need not exist.
absl::StatusOr<SeedFile> ParseSeedFile(const std::string& text, const std::string& path);

// Changes the stored JSON, in the current format. Writing the result of ReadSeedFile would store this shell's
// environment variables.
absl::Status EditSeedFile(const std::string& path, absl::FunctionRef<void(Json*)> edit);

// A file and no directory: what is there is to be a seed file.
bool IsSeedFile(const std::string& path);

}  // namespace gyre
