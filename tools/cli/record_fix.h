// `gyre save --update FILE` after a change: proves the fix, and records the proof in the seed file. One thread.
#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "tools/base/console.h"
#include "tools/base/exit_status.h"
#include "tools/variants/variant_search.h"

namespace gyre {

// Returns nullopt if the program is unchanged, or if it still has the failure. An empty `story` keeps the old one.
std::optional<ExitStatus> RecordFix(const std::string& path, const std::string& story, VariantSearchOptions options,
                                    const Console& console);

// `rename` is OLD=NEW. It applies to the test of gyre.toml, the failed test, and the arguments that select that test.
absl::Status RenameTest(const std::string& path, const std::string& rename);

}  // namespace gyre
